//! Voters: how many there are, and how many may be lost.
//!
//! Here: JournalNodes and ZooKeeper servers that are too few, even, or no voters at all.
//! Never here: where they stand (`places`).
//! Modelled on: Hadoop `AsyncLoggerSet.getMajoritySize`, ZooKeeper `QuorumMaj`,
//! `QuorumHierarchical`.

use std::collections::{BTreeMap, BTreeSet};

use super::Family;
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, Load, Shows, fault, zookeeper};
use super::fencing;
use super::finding::{Finding, Rule, Severity};
use super::need::Need;
use crate::scenario::Said;
use crate::scenario::import::host_and_port;
use crate::scenario::model::Placed;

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
    because: "without a quorum no failover controller can acquire the lock; the active NameNode \
              keeps serving, but cannot fail over",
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

pub(super) const FAMILY: Family = Family {
    name: "voters",
    about: "size and fault tolerance of the JournalNode and ZooKeeper quorums",
    rules: &[
        &JOURNALS_FEW,
        &JOURNALS_EVEN,
        &SERVERS_FEW,
        &SERVERS_EVEN,
        &SERVERS_IGNORED,
        &WEIGHTS,
        &ORACLE,
    ],
    find,
};

const SHARED: &str = "dfs.namenode.shared.edits.dir";
const JOURNALNODE: &str = "journalnode";
const ZOOKEEPER: &str = "zookeeper";
const ORACLE_PATH: &str = "oraclePath";
const ORACLE_SAYS_YES: &str = "hadr.server.oracle-says-yes";
/// What a list of servers that is not read comes to in a scenario.
const STANDS_ALONE: &str = "hadr.server.stands-alone";

fn find(design: &Design<'_>) -> Vec<Finding> {
    let services = design.nameservices();
    let mut found: Vec<Finding> =
        services.iter().filter_map(|service| journals(design, service)).collect();
    let of_list = ignored(design).or_else(|| weights(design));
    let counts_heads = of_list.is_none() && groups(design).is_empty();
    found.extend(of_list);
    let ensembles = design.groups(ZOOKEEPER).into_iter();
    let counted = ensembles.filter(|(_, all)| counts_heads || is_apart(all[0]));
    found.extend(counted.filter_map(|(_, all)| servers(design, &services, &all)));
    found
}

/// Whether it is of an ensemble that zoo.cfg does not list: one nameservice's own, after which an
/// import names it.
fn is_apart(server: &Placed) -> bool {
    server.group.as_ref().is_some_and(|group| server.name.starts_with(&format!("{group}-zk")))
}

/// Whether these servers ask a file where they have no majority: only two do.
fn have_oracle(design: &Design<'_>, servers: &[&Placed]) -> bool {
    servers.len() == 2 && servers.iter().all(|one| !design.reads(one, ORACLE_PATH).text.is_empty())
}

/// The servers whose oracle lets them go on alone.
pub(super) fn go_on_alone<'a>(design: &Design<'_>, servers: &[&'a Placed]) -> Vec<&'a Placed> {
    let may = |one: &&Placed| {
        have_oracle(design, servers) && design.reads(one, ORACLE_SAYS_YES).text == "true"
    };
    servers.iter().copied().filter(may).collect()
}

fn oracle(design: &Design<'_>, servers: &[&Placed]) -> Finding {
    let finding = Finding::about(&ORACLE, design.first_of(&[ORACLE_PATH])).says(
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
    let injury = "both oracle files contain 1, and the two servers are partitioned";
    let drill = Drill::new(injury, Load::Ensemble, &cut, Shows::TwoLeaders);
    let drill = design
        .for_everybody(&zookeeper(ORACLE_SAYS_YES, "true"))
        .into_iter()
        .fold(drill, Drill::set);
    let without = |third| [third, vec![zookeeper(ORACLE_PATH, "")]].concat();
    finding.shown_by(Drill { advice: more(design, ZOOKEEPER, 1).map(without), ..drill })
}

/// So many more processes of a role, each on a host of its own. `None`: the role is a list, of
/// clusters say, which one number would replace as a whole; or its hosts have groups, of which the
/// new ones would be in none.
pub(super) fn more(design: &Design<'_>, role: &'static str, count: usize) -> Option<Vec<String>> {
    let counted = design.all_of(role).find_map(|said| said.value.parse::<usize>().ok());
    let is_list = design.all_of(role).any(|said| said.value.is_empty());
    let has_groups = counted.is_none() && design.of_role(role).any(|one| one.group.is_some());
    (!is_list && !has_groups)
        .then(|| vec![format!("topology.roles.{role}={}", counted.unwrap_or(0) + count)])
}

fn journals(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let count = service.journals.len();
    if service.filer.is_some() || count == 0 || (count % 2 == 1 && 1 < count) {
        return None;
    }
    let said = design.first_of(&[&service.suffixed(SHARED), SHARED, JOURNALNODE]);
    let rule = if count < 3 { &JOURNALS_FEW } else { &JOURNALS_EVEN };
    let lost = count - count / 2; // the fewest that break the majority
    let faults = service.journals.iter().take(lost);
    let faults: Vec<String> =
        faults.map(|journal| fault("kill", &journal.name, "10s", "never")).collect();
    let injury = match lost {
        1 => "one JournalNode is killed".to_string(),
        _ => format!("{lost} JournalNodes are killed"),
    };
    let (consequence, advice) = match count {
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
    let instead = format!("Run {} JournalNodes on separate hosts.", count + advice);
    let drill = Drill::new(&injury, Load::Writers(service.name), &faults, Shows::Outage);
    let drill = Drill { advice: more(design, JOURNALNODE, advice), ..drill };
    Some(Finding::about(rule, said).says(consequence, instead).shown_by(drill))
}

fn servers(
    design: &Design<'_>,
    services: &[Nameservice<'_>],
    servers: &[&Placed],
) -> Option<Finding> {
    if have_oracle(design, servers) {
        return Some(oracle(design, servers));
    }
    let count = servers.len();
    let uses = |service: &&Nameservice<'_>| service.automatic && service.servers == servers;
    let service = services.iter().find(uses);
    let alone = design.of_role("namenode").next().is_none();
    if count == 0 || (count % 2 == 1 && 1 < count) || !(alone || service.is_some()) {
        return None;
    }
    let listed = || design.all_of("server").filter(|_| !is_apart(servers[0]));
    let observer = listed().find(|said| said.value.to_ascii_lowercase().contains(":observer"));
    let said = observer.or_else(|| design.servers_named(service));
    let rule = if count < 3 { &SERVERS_FEW } else { &SERVERS_EVEN };
    let lost = count - count / 2;
    let mut faults: Vec<String> = Vec::new();
    for server in servers.iter().take(lost) {
        faults.push(fault("kill", &server.name, "10s", "never"));
    }
    let who = match lost {
        1 => "one ZooKeeper server is killed".to_string(),
        _ => format!("{lost} ZooKeeper servers are killed"),
    };
    let drill = if alone {
        Drill::new(&who, Load::Ensemble, &faults, Shows::Outage)
    } else {
        faults.push(fault("kill", "active-namenode", "60s", "never"));
        let injury = format!("{who}, and the active NameNode is killed 50 s later");
        let load = Load::Writers(service.and_then(|service| service.name));
        Drill::new(&injury, load, &faults, Shows::Outage)
    };
    // One name may stand for a whole ensemble; only zoo.cfg tells.
    let one_name = design.origin == Origin::Upstream && listed().next().is_none();
    let seats = match observer {
        Some(_) => format!("The number of voting servers is {count} (observers do not vote)"),
        None if count == 1 && one_name => {
            "Only one address is listed, so hadr assumes a single server".to_string()
        }
        None if count == 1 => "The ensemble has one server".to_string(),
        None => format!("The ensemble has {count} servers"),
    };
    let then = match alone {
        true => "ZooKeeper is unavailable",
        false => "automatic NameNode failover cannot happen",
    };
    let consequence = match count {
        1 => format!("{seats}. While that server is down, {then}."),
        2 => format!("{seats}. While either one is down, {then}."),
        _ => format!(
            "{seats}. While {lost} are down, {then}. This is no better than {} servers.",
            count - 1
        ),
    };
    let advice = if count == 1 { 2 } else { 1 };
    let instead = format!("Run {} voting ZooKeeper servers on separate hosts.", count + advice);
    let drill = Drill { advice: more(design, ZOOKEEPER, advice), ..drill };
    Some(Finding::about(rule, said).says(consequence, instead).shown_by(drill))
}

/// `Server.1=…`: read by nobody. Where two other lines are, these servers are an ensemble.
fn unread<'a>(design: &Design<'a>) -> impl Iterator<Item = &'a Said> {
    let is_ensemble = design.all_of("server").nth(1).is_some();
    design.said.iter().filter(move |said| {
        let start = said.name.get(..7).unwrap_or_default();
        !is_ensemble && start != "server." && start.eq_ignore_ascii_case("server.")
    })
}

/// A zoo.cfg without a list of servers, and the list of several that clients have.
fn unlisted<'a>(design: &Design<'a>) -> Option<(&'a Said, &'a str)> {
    let listed = design.first_of(&["server", "dynamicConfigFile"]).is_some();
    let services = design.namespaces();
    let served = services.iter().find(|service| !service.servers.iter().any(|one| is_apart(one)));
    let quorum = design.servers_named(served)?.value.as_str();
    let file = design.first_of(&["dataDir"])?;
    (!listed && quorum.contains(',')).then_some((file, quorum))
}

/// Whether each ZooKeeper server knows nothing of the others.
pub(super) fn stand_alone(design: &Design<'_>) -> bool {
    unread(design).next().is_some() || unlisted(design).is_some()
}

fn ignored(design: &Design<'_>) -> Option<Finding> {
    let mut lines = unread(design);
    let (finding, who, instead) = match lines.next() {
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
    Some(finding.says(
        format!(
            "{who} runs standalone. Two failover controllers can each acquire the lock on a \
             different server, making two NameNodes active (split brain)."
        ),
        instead,
    ))
}

/// An import places one server; two more join it. Which one a controller calls is chance, so cuts
/// choose; they leave a majority to servers that are an ensemble.
fn two_actives(design: &Design<'_>) -> Option<Drill> {
    let [service] = &design.nameservices()[..] else { return None };
    let [first] = service.servers[..] else { return None };
    let mut controllers: Vec<&Placed> = design.of_role("zkfc").collect();
    controllers.sort_by_key(|controller| controller.host != first.host);
    let [near, far, ..] = controllers[..] else { return None };
    // Hosts are cut, and the far NameNode must still write.
    let beside = service.journals.iter().filter(|journal| journal.host == first.host).count();
    let writes = beside * 2 < service.journals.len();
    if first.name != "zk1" || !writes || !fencing::is_read(design, service) {
        return None;
    }
    let cut = |controller: &Placed, from: &str| {
        let (name, when) = (&controller.name, "at=\"0s\",until=\"never\"");
        format!("{{kind=\"cut\",target=\"{name}\",from=[{from}],{when}}}")
    };
    let faults = [cut(near, "\"zk3\""), cut(far, "\"zk1\",\"zk2\"")];
    let injury = "two failover controllers each run -formatZK and connect to different servers";
    let drill = Drill::new(injury, Load::Writers(service.name), &faults, Shows::TwoActives);
    let sets = ["run.warm_up=\"0s\"".to_string(), zookeeper(STANDS_ALONE, "true")];
    let drill = more(design, ZOOKEEPER, 2)?.into_iter().chain(sets).fold(drill, Drill::set);
    Some(drill.advice(vec![zookeeper(STANDS_ALONE, "false")]))
}

/// The votes of each server, group by group; empty without groups, when each server has one.
pub(super) fn groups(design: &Design<'_>) -> Vec<Vec<(usize, u64)>> {
    if design.all_of(ORACLE_PATH).any(|said| !said.value.is_empty()) {
        return Vec::new(); // `createQuorumVerifier` passes them over
    }
    let weights: BTreeMap<usize, u64> = numbered(design, "weight")
        .filter_map(|(of, said)| Some((of, said.value.parse().ok()?)))
        .collect();
    let votes = |server: usize| (server, weights.get(&server).copied().unwrap_or(1));
    let listed = |said: &Said| {
        said.value.split(':').filter_map(|one| one.trim().parse().ok()).map(votes).collect()
    };
    let groups = numbered(design, "group").filter(|(_, said)| !said.value.is_empty());
    groups.map(|(_, said)| listed(said)).collect()
}

/// `weight.1=…` as 1 and what was written.
fn numbered<'a>(design: &Design<'a>, of: &'static str) -> impl Iterator<Item = (usize, &'a Said)> {
    design.all_of(of).filter_map(move |said| {
        let number: usize = said.key.strip_prefix(of)?.strip_prefix('.')?.parse().ok()?;
        Some((number, said))
    })
}

/// Groups and weights that make one server indispensable.
fn weights(design: &Design<'_>) -> Option<Finding> {
    let groups = groups(design);
    let all: BTreeMap<usize, u64> = groups.iter().flatten().copied().collect();
    if all.len() < 3 {
        return None; // as without weights
    }
    let need = Need::hierarchy(groups);
    let (needed, own) = all.iter().find(|(server, _)| !need.met(&BTreeSet::from([**server])))?;
    let said = numbered(design, "weight").find(|(of, _)| of == needed).map(|(_, said)| said);
    let sum = all.values().fold(0_u64, |sum, own| sum.saturating_add(*own));
    let finding = Finding::about(&WEIGHTS, said.or_else(|| design.first_of(&["group"]))).says(
        format!(
            "Server {needed} has {own} of {sum} votes, and no quorum can form while it is down. \
             The {} servers are no more available than one.",
            all.len()
        ),
        "Remove the `group.` and `weight.` settings, so that each server has one vote.",
    );
    let name = format!("zk{needed}");
    let servers = Vec::from_iter(design.of_role(ZOOKEEPER).filter(|one| !is_apart(one)));
    if servers.len() != all.len() || servers.iter().all(|server| server.name != name) {
        return Some(finding);
    }
    let killed = [fault("kill", &name, "10s", "never")];
    let drill = Drill::new(&format!("{name} is killed"), Load::Ensemble, &killed, Shows::Outage);
    let advice = numbered(design, "group").map(|(_, said)| zookeeper(&said.key, "")).collect();
    Some(finding.shown_by(drill.advice(advice)))
}
