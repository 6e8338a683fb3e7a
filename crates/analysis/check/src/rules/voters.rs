//! Rules for the size and fault tolerance of quorums, mainly of JournalNodes and ZooKeeper.
//!
//! Based on Hadoop's `AsyncLoggerSet.getMajoritySize`, and ZooKeeper's `QuorumMaj` and
//! `QuorumHierarchical`.

use std::collections::{BTreeMap, BTreeSet};

use hadr_import::host_and_port;
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;

use crate::analysis::ensemble::{
    ORACLE_PATH, ORACLE_SAYS_YES, groups, have_oracle, is_in_separate_ensemble, miscased_servers,
    numbered, unlisted,
};
use crate::analysis::fencing;
use crate::analysis::quorum::Quorum;
use crate::analysis::quorum_size::{OversizedQuorum, VOTERS_MAX, oversized_quorums};
use crate::design::{Design, Nameservice, Origin};
use crate::family::Family;
use crate::finding::{Finding, Rule, Severity};
use crate::fixes::add_processes;
use crate::reproduction::{Reproduction, Symptom, Workload, fault, zookeeper};

const JOURNALS_FEW: Rule = Rule {
    id: "voters/journals-without-spare",
    severity: Severity::Lethal,
    title: "the JournalNode quorum tolerates no failure",
    because: "each edit needs a majority of the JournalNodes; without one the active NameNode \
              exits, and so does the NameNode that takes over",
};
const JOURNALS_EVEN: Rule = Rule {
    id: "voters/journals-even",
    severity: Severity::Warning,
    title: "the number of JournalNodes is even",
    because: "four JournalNodes need a quorum of three, so they tolerate one failure, the same as \
              three, with one more node that can fail",
};
const SERVERS_FEW: Rule = Rule {
    id: "voters/zookeeper-without-spare",
    severity: Severity::Warning,
    title: "the ZooKeeper ensemble tolerates no failure",
    because: "without a quorum no system that uses ZooKeeper can elect a leader; an active \
              NameNode keeps serving, but cannot fail over",
};
const SERVERS_EVEN: Rule = Rule {
    id: "voters/zookeeper-even",
    severity: Severity::Warning,
    title: "the number of ZooKeeper servers is even",
    because: "four servers need a quorum of three, so they tolerate one failure, the same as three",
};
const SERVERS_IGNORED: Rule = Rule {
    id: "voters/servers-ignored",
    severity: Severity::Lethal,
    title: "the ZooKeeper servers run standalone, not as an ensemble",
    because: "a server without a server list runs standalone; the keys must start with lower-case \
              `server.`, and other spellings become system properties (QuorumPeerConfig)",
};
const WEIGHTS: Rule = Rule {
    id: "voters/one-outweighs-all",
    severity: Severity::Lethal,
    title: "every ZooKeeper quorum depends on the same server",
    because: "when groups are configured, a quorum is a majority by weight, not by number of \
              servers (QuorumHierarchical)",
};
const ORACLE: Rule = Rule {
    id: "voters/oracle",
    severity: Severity::Warning,
    title: "a two-server ensemble relies on an oracle file",
    because: "a server consults its oracle file when its peer is unreachable; if both files allow \
              it, both sides of a network partition have a leader",
};
const LISTED_TWICE: Rule = Rule {
    id: "voters/listed-twice",
    severity: Severity::Warning,
    title: "a server is listed twice",
    because: "a repeated address adds no redundancy, and usually stands in place of another server",
};
const TOO_MANY: Rule = Rule {
    id: "voters/too-many",
    severity: Severity::Warning,
    title: "a quorum has more than 25 voters",
    because: "each decision waits for a majority, so every voter adds traffic and latency; \
              production quorums have three to nine",
};

pub(super) const FAMILY: Family = Family {
    name: "voters",
    about: "size and fault tolerance of quorums",
    rules: &[
        &JOURNALS_FEW,
        &JOURNALS_EVEN,
        &SERVERS_FEW,
        &SERVERS_EVEN,
        &SERVERS_IGNORED,
        &WEIGHTS,
        &ORACLE,
        &LISTED_TWICE,
        &TOO_MANY,
    ],
    find,
};

const SHARED: &str = "dfs.namenode.shared.edits.dir";
/// Keys that list redundant servers, with their default ports.
const ADDRESS_LISTS: [(&str, &str); 4] = [
    ("ha.zookeeper.quorum", "2181"),
    (SHARED, "8485"),
    ("hive.metastore.uris", "9083"),
    ("metastore.thrift.uris", "9083"),
];
const JOURNALNODE: &str = "journalnode";
const ZOOKEEPER: &str = "zookeeper";
/// The scenario equivalent of an ignored server list.
const STANDALONE: &str = "hadr.server.standalone";

fn find(design: &Design<'_>) -> Vec<Finding> {
    let services = design.nameservices();
    let mut found: Vec<Finding> =
        services.iter().filter_map(|service| journals(design, service)).collect();
    let list_finding = ignored(design).or_else(|| weights(design));
    let is_simple_majority = list_finding.is_none() && groups(design).is_empty();
    found.extend(list_finding);
    for (key, port) in ADDRESS_LISTS {
        found.extend(design.all_of(key).filter_map(|list| listed_twice(list, port)));
    }
    let ensembles = design.groups(ZOOKEEPER).into_iter().filter(|_| !design.lacks_server_list());
    let counted =
        ensembles.filter(|(_, all)| is_simple_majority || is_in_separate_ensemble(all[0]));
    found.extend(counted.filter_map(|(_, all)| servers(design, &services, &all)));
    let oversized = oversized_quorums(design.scenario, design.words);
    found.extend(oversized.iter().map(|quorum| too_many(design, quorum)));
    found
}

fn too_many(design: &Design<'_>, quorum: &OversizedQuorum<'_>) -> Finding {
    let fix = match quorum.role {
        "elasticsearch" => "Keep master in node.roles on three or five nodes only.",
        "pbft-replica" => "Run four or seven replicas.",
        _ => "Run three or five voters.",
    };
    Finding::about(&TOO_MANY, design.first_of(&[quorum.role])).explain(
        format!("Elections and commits are slow, and so is the simulation, because {quorum}."),
        fix,
    )
}

fn listed_twice(list: &RawSetting, default_port: &str) -> Option<Finding> {
    let items = list
        .value
        .split([',', ';'])
        .filter_map(|item| item.rsplit("://").next()?.split('/').next());
    let addresses = items.map(host_and_port).filter(|(host, _)| !host.is_empty());
    let mut addresses = addresses.map(|(host, port)| {
        format!("{}:{}", list.host(host).to_lowercase(), port.unwrap_or(default_port))
    });
    let mut seen = BTreeSet::new();
    let address = addresses.find(|address| !seen.insert(address.clone()))?;
    Some(Finding::about(&LISTED_TWICE, Some(list)).explain(
        format!("{address} appears more than once, so the list has fewer servers than entries."),
        "Replace the repeated address with that of the missing server.",
    ))
}

fn oracle(design: &Design<'_>, servers: &[&ProcessSpec]) -> Finding {
    let finding = Finding::about(&ORACLE, design.first_of(&[ORACLE_PATH])).explain(
        "If the two servers are partitioned and both oracle files contain 1, both become leader, \
         and two failover controllers may hold the lock. A server whose file contains 0 cannot \
         serve without its peer.",
        "Add a third server (a small one is enough) and remove oraclePath.",
    );
    let (one, other) = (servers[0], servers[1]);
    if one.host == other.host || one.group.is_some() {
        return finding;
    }
    let ends = format!("target=\"{}\",from=[\"{}\"]", one.name, other.name);
    let cut = [format!("{{kind=\"cut\",{ends},at=\"10s\",until=\"never\"}}")];
    let description = "both oracle files contain 1, and the two servers are partitioned";
    let repro = Reproduction::new(description, Workload::Ensemble, &cut, Symptom::TwoLeaders);
    let repro = design
        .with_overrides(&zookeeper(ORACLE_SAYS_YES, "true"))
        .into_iter()
        .fold(repro, Reproduction::set);
    let without = |third| [third, vec![zookeeper(ORACLE_PATH, "")]].concat();
    finding.with_reproduction(Reproduction {
        advice: add_processes(design, ZOOKEEPER, 1).map(without),
        ..repro
    })
}

/// Whether one more voter, or two, would tolerate another failure in a quorum of sensible size.
fn is_badly_sized(voters: usize) -> bool {
    (1..=VOTERS_MAX).contains(&voters) && (voters == 1 || voters.is_multiple_of(2))
}

fn journals(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let count = service.journals.len();
    if service.filer.is_some() || !is_badly_sized(count) {
        return None;
    }
    let setting = design.first_of(&[&service.suffixed(SHARED), SHARED, JOURNALNODE]);
    let rule = if count < 3 { &JOURNALS_FEW } else { &JOURNALS_EVEN };
    let lost = count - count / 2; // The fewest failures that break the majority.
    let faults = service.journals.iter().take(lost);
    let faults: Vec<String> =
        faults.map(|journal| fault("kill", &journal.name, "10s", "never")).collect();
    let description = match lost {
        1 => "one JournalNode is killed".to_string(),
        _ => format!("{lost} JournalNodes are killed"),
    };
    let (consequence, extra) = match count {
        1 => ("If the only JournalNode fails, both NameNodes exit.".to_string(), 2),
        2 => (
            "If either JournalNode fails, both NameNodes exit. Two JournalNodes are less \
             available than one."
                .to_string(),
            1,
        ),
        _ => (
            format!(
                "With {count} JournalNodes the quorum survives the loss of only {}, the same as \
                 with {}.",
                lost - 1,
                count - 1
            ),
            1,
        ),
    };
    let fix = format!("Run {} JournalNodes on separate hosts.", count + extra);
    let repro =
        Reproduction::new(&description, Workload::Writers(service.name), &faults, Symptom::Outage);
    let repro = Reproduction { advice: add_processes(design, JOURNALNODE, extra), ..repro };
    Some(Finding::about(rule, setting).explain(consequence, fix).with_reproduction(repro))
}

fn servers(
    design: &Design<'_>,
    services: &[Nameservice<'_>],
    servers: &[&ProcessSpec],
) -> Option<Finding> {
    if have_oracle(design, servers) {
        return Some(oracle(design, servers));
    }
    let count = servers.len();
    let uses = |service: &&Nameservice<'_>| service.automatic && service.servers == servers;
    let service = services.iter().find(uses);
    let zookeeper_only = service.is_none();
    // A scenario's spare ensemble may serve nothing, whereas the user's files describe one in use.
    let is_unused = zookeeper_only
        && design.origin == Origin::Scenario
        && design.of_role("namenode").next().is_some();
    if !is_badly_sized(count) || is_unused {
        return None;
    }
    let listed = || design.all_of("server").filter(|_| !is_in_separate_ensemble(servers[0]));
    let observer =
        listed().find(|setting| setting.value.to_ascii_lowercase().contains(":observer"));
    let setting = observer.or_else(|| design.quorum_setting(service));
    let rule = if count < 3 { &SERVERS_FEW } else { &SERVERS_EVEN };
    let lost = count - count / 2;
    let mut faults: Vec<String> = Vec::new();
    for server in servers.iter().take(lost) {
        faults.push(fault("kill", &server.name, "10s", "never"));
    }
    let subject = match lost {
        1 => "one ZooKeeper server is killed".to_string(),
        _ => format!("{lost} ZooKeeper servers are killed"),
    };
    let repro = if zookeeper_only {
        Reproduction::new(&subject, Workload::Ensemble, &faults, Symptom::Outage)
    } else {
        faults.push(fault("kill", "active-namenode", "60s", "never"));
        let description = format!("{subject}, and the active NameNode is killed 50 s later");
        let load = Workload::Writers(service.and_then(|service| service.name));
        Reproduction::new(&description, load, &faults, Symptom::Outage)
    };
    // One name may resolve to a whole ensemble. Only `zoo.cfg` shows that.
    let one_name = design.origin == Origin::Upstream && listed().next().is_none();
    let size = match observer {
        Some(_) => format!("The number of voting servers is {count} (observers do not vote)"),
        None if count == 1 && one_name => {
            "Only one address is listed, so hadr assumes a single server".to_string()
        }
        None if count == 1 => "The ensemble has one server".to_string(),
        None => format!("The ensemble has {count} servers"),
    };
    let effect = match zookeeper_only {
        true => "ZooKeeper is unavailable",
        false => "automatic NameNode failover cannot happen",
    };
    let consequence = match count {
        1 => format!("{size}. While that server is down, {effect}."),
        2 => format!("{size}. While either one is down, {effect}."),
        _ => format!(
            "{size}. While {lost} are down, {effect}. This is no better than {} servers.",
            count - 1
        ),
    };
    let extra = if count == 1 { 2 } else { 1 };
    let fix = format!("Run {} voting ZooKeeper servers on separate hosts.", count + extra);
    let repro = Reproduction { advice: add_processes(design, ZOOKEEPER, extra), ..repro };
    // The workload of a plain ensemble cannot choose among several.
    let has_workload = !zookeeper_only || design.groups(ZOOKEEPER).len() == 1;
    let finding = Finding::about(rule, setting).explain(consequence, fix);
    Some(Finding { drill: has_workload.then_some(repro), ..finding })
}

fn ignored(design: &Design<'_>) -> Option<Finding> {
    let mut lines = miscased_servers(design);
    let (finding, subject, fix) = match lines.next() {
        Some(first) => (
            Finding::about(&SERVERS_IGNORED, Some(first)),
            format!("Server keys must be lower case, so each of the {} servers", lines.count() + 1),
            format!("{} = {}", first.name.to_lowercase(), first.value),
        ),
        None => {
            let (file, quorum) = unlisted(design)?;
            let hosts = quorum.split('/').next().unwrap_or_default().split(',').enumerate();
            let line =
                |(at, one)| format!("server.{} = {}:2888:3888", at + 1, host_and_port(one).0);
            (
                Finding::missing(&SERVERS_IGNORED, Some(file)),
                "This file has no server list, so each server".to_string(),
                hosts.map(line).collect::<Vec<_>>().join("\n"),
            )
        }
    };
    let finding = Finding { drill: two_actives(design), ..finding };
    Some(finding.explain(
        format!(
            "{subject} runs standalone. Two failover controllers can each acquire the lock on a \
             different server, making two NameNodes active (split brain)."
        ),
        fix,
    ))
}

/// Adds two servers to the imported one. ZKFCs pick a server at random, so partitions force the
/// choice while leaving a majority to a real ensemble.
fn two_actives(design: &Design<'_>) -> Option<Reproduction> {
    let [service] = &design.nameservices()[..] else { return None };
    let [first] = service.servers[..] else { return None };
    let mut controllers: Vec<&ProcessSpec> = design.of_role("zkfc").collect();
    controllers.sort_by_key(|controller| controller.host != first.host);
    let [near, far, ..] = controllers[..] else { return None };
    // Partitions affect whole hosts, and the far NameNode must still reach a JournalNode majority.
    let colocated = service.journals.iter().filter(|journal| journal.host == first.host).count();
    let writes = colocated * 2 < service.journals.len();
    if first.name != "zk1" || !writes || !fencing::is_valid(design, service) {
        return None;
    }
    let cut = |controller: &ProcessSpec, from: &str| {
        let (name, when) = (&controller.name, "at=\"0s\",until=\"never\"");
        format!("{{kind=\"cut\",target=\"{name}\",from=[{from}],{when}}}")
    };
    let faults = [cut(near, "\"zk3\""), cut(far, "\"zk1\",\"zk2\"")];
    let description =
        "two failover controllers each run -formatZK and connect to different servers";
    let repro = Reproduction::new(
        description,
        Workload::Writers(service.name),
        &faults,
        Symptom::TwoActives,
    );
    let sets = ["run.warm_up=\"0s\"".to_string(), zookeeper(STANDALONE, "true")];
    let repro =
        add_processes(design, ZOOKEEPER, 2)?.into_iter().chain(sets).fold(repro, Reproduction::set);
    Some(repro.with_fix(vec![zookeeper(STANDALONE, "false")]))
}

/// Groups and weights that make one server indispensable.
fn weights(design: &Design<'_>) -> Option<Finding> {
    let groups = groups(design);
    let all: BTreeMap<usize, u64> = groups.iter().flatten().copied().collect();
    if all.len() < 3 {
        return None; // No worse than without weights.
    }
    let quorum = Quorum::hierarchy(groups);
    let (needed, own) =
        all.iter().find(|(server, _)| !quorum.is_met(&BTreeSet::from([**server])))?;
    let setting =
        numbered(design, "weight").find(|(id, _)| id == needed).map(|(_, setting)| setting);
    let sum = all.values().fold(0_u64, |sum, own| sum.saturating_add(*own));
    let finding = Finding::about(&WEIGHTS, setting.or_else(|| design.first_of(&["group"]))).explain(
        format!(
            "Server {needed} has {own} of {sum} votes, and no quorum can form while it is down. \
             The {} servers are no more available than one.",
            all.len()
        ),
        "Remove the `group.` and `weight.` settings, so that each server has one vote.",
    );
    let name = format!("zk{needed}");
    let servers = Vec::from_iter(
        design.of_role(ZOOKEEPER).filter(|process| !is_in_separate_ensemble(process)),
    );
    if servers.len() != all.len() || servers.iter().all(|server| server.name != name) {
        return Some(finding);
    }
    let killed = [fault("kill", &name, "10s", "never")];
    let repro = Reproduction::new(
        &format!("{name} is killed"),
        Workload::Ensemble,
        &killed,
        Symptom::Outage,
    );
    let overrides =
        numbered(design, "group").map(|(_, setting)| zookeeper(&setting.key, "")).collect();
    Some(finding.with_reproduction(repro.with_fix(overrides)))
}
