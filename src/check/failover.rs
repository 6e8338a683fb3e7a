//! Failover: whether anybody decides who is active.
//!
//! Here: automatic failover that is off, cannot reach ZooKeeper, or waits for itself.
//! Never here: fencing; timers.
//! Modelled on: Hadoop `ZKFailoverController.doRun`, `NameNode.transitionToActive`.

use std::collections::{BTreeMap, BTreeSet};

use super::Family;
use super::cuts::{met, to_elect};
use super::design::{Design, LIST, Nameservice, Origin};
use super::drill::{Drill, Load, Shows, fault, hadoop};
use super::finding::{Finding, Rule, Severity};
use super::timeouts::{SESSION, granted};
use super::{fencing, places, voters};
use crate::engine::time::SimDuration;
use crate::scenario::Said;
use crate::scenario::import::{host_and_port, same_host};

const AUTOMATIC: &str = "dfs.ha.automatic-failover.enabled";
const QUORUM: &str = "ha.zookeeper.quorum";
const NOT_IN_SAFEMODE: &str = "dfs.ha.nn.not-become-active-in-safemode";

const MANUAL: Rule = Rule {
    id: "failover/manual",
    severity: Severity::Warning,
    title: "automatic failover is disabled",
    because: "without automatic failover, NameNodes start as standbys and change state only when \
              an operator runs `hdfs haadmin`",
};
const ALONE: Rule = Rule {
    id: "failover/one-namenode",
    severity: Severity::Warning,
    title: "the NameNode has no standby",
    because: "only a standby can take over; a Secondary NameNode writes checkpoints but does not \
              serve clients",
};
const QUORUM_UNREADABLE: Rule = Rule {
    id: "failover/zookeeper-unreachable",
    severity: Severity::Lethal,
    title: "ha.zookeeper.quorum is missing or malformed",
    because: "the list must be comma-separated; any other separator becomes part of a host name, \
              and a failover controller exits if it cannot connect at start-up",
};
const STRANGERS: Rule = Rule {
    id: "failover/zookeeper-strangers",
    severity: Severity::Warning,
    title: "ha.zookeeper.quorum lists hosts that are not in zoo.cfg",
    because: "a ZooKeeper client tries the listed hosts in random order and waits for a timeout \
              on each unreachable one",
};
const LEFT_OUT: Rule = Rule {
    id: "failover/zookeeper-left-out",
    severity: Severity::Warning,
    title: "ha.zookeeper.quorum lists too few servers",
    because: "a ZooKeeper client connects only to the listed hosts and does not discover other \
              servers (StaticHostProvider)",
};
pub(super) const TWO_LOCKS: Rule = Rule {
    id: "failover/two-locks",
    severity: Severity::Lethal,
    title: "the failover controllers of a nameservice use different locks",
    because: "each failover controller reads ha.zookeeper.parent-znode with its own NameNode's \
              suffix (DFSZKFailoverController.create)",
};
pub(super) const ALL_OBSERVE: Rule = Rule {
    id: "failover/observers-only",
    severity: Severity::Lethal,
    title: "every NameNode starts as an observer",
    because: "an observer's failover controller does not join the election (ZKFailoverController)",
};
const SAFEMODE: Rule = Rule {
    id: "failover/waits-for-safe-mode",
    severity: Severity::Warning,
    title: "NameNodes cannot become active in safe mode",
    because: "with this setting, monitorHealth fails in safe mode and the failover controller \
              does not join the election; after a full restart every NameNode is in safe mode",
};

pub(super) const FAMILY: Family = Family {
    name: "failover",
    about: "election of the active NameNode",
    rules: &[
        &MANUAL,
        &ALONE,
        &QUORUM_UNREADABLE,
        &STRANGERS,
        &LEFT_OUT,
        &TWO_LOCKS,
        &ALL_OBSERVE,
        &SAFEMODE,
    ],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    if design.origin != Origin::Client {
        found.extend(design.namespaces().iter().filter_map(|service| alone(design, service)));
    }
    for service in &design.nameservices() {
        found.extend(manual(design, service));
        found.extend(unreachable_quorum(design, service));
        found.extend(unnamed_quorum(design, service));
        found.extend(left_out(design, service));
        found.extend(all_observe(design, service));
        found.extend(two_locks(design, service));
        found.extend(waits_for_safe_mode(design, service));
    }
    found.extend(strangers(design));
    found
}

fn all_observe(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    if !service.automatic || !service.namenodes.iter().all(|one| design.is_observer(one)) {
        return None;
    }
    let reads = design.reads(service.namenodes[0], "dfs.namenode.observer.enabled");
    let finding = Finding::about(&ALL_OBSERVE, design.written(&reads)).says(
        "No NameNode becomes active, so all writes fail.",
        format!("{} = false\n(Set this on at least two NameNodes.)", design.name_of(&reads)),
    );
    let drill = Drill::new("all daemons start", Load::Writers(service.name), &[], Shows::Outage);
    let drill = drill.advice(vec![hadoop(&reads.name, "false")]);
    Some(Finding { drill: works(design, service).then_some(drill), ..finding })
}

fn two_locks(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let each = service.namenodes.iter().filter(|_| service.automatic);
    let mut parents =
        Vec::from_iter(each.map(|one| design.controller_reads(one, "ha.zookeeper.parent-znode")));
    parents.sort_by_key(|reads| reads.name.len()); // the most general line first
    let common = parents.first()?.text.clone();
    parents.retain(|own| own.text.trim_end_matches('/') != common.trim_end_matches('/'));
    let instead = parents.iter().map(|own| format!("{} = {common}", design.name_of(own)));
    let finding = Finding::about(&TWO_LOCKS, design.written(parents.first()?)).says(
        "Each failover controller wins a separate election and makes its NameNode active without \
         fencing the other (split brain).",
        Vec::from_iter(instead).join("\n"),
    );
    // Journals let the later one in, and the earlier one ends itself.
    let drill = Drill::new("all daemons start", Load::Writers(service.name), &[], Shows::Exit);
    let drill = drill.advice(parents.iter().map(|own| hadoop(&own.name, &common)).collect());
    let is_shown = works(design, service) && service.filer.is_none();
    Some(Finding { drill: is_shown.then_some(drill), ..finding })
}

/// Whether another NameNode is promoted when the process of the active dies.
pub(super) fn works(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    let has_locks = unreadable(design, service).is_none() && !voters::stand_alone(design);
    let has_successor = 1 < service.namenodes.len();
    service.automatic && has_successor && has_locks && fencing::succeeds(design, service)
}

/// The same when its host is lost, whichever of them was active.
pub(super) fn outlives_a_host(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    works(design, service)
        && !fencing::needs_the_old_host(design, service)
        && service.namenodes.iter().all(|namenode| {
            places::serves_without(design, service, &BTreeSet::from([namenode.host]))
        })
}

/// The list of servers that each controller reads: that with the longest suffix.
fn lists<'a>(design: &Design<'a>, service: &Nameservice<'_>) -> Vec<Option<&'a Said>> {
    let said = design.all_of(QUORUM).filter(|said| !said.value.is_empty());
    let said = BTreeMap::from_iter(said.map(|said| (said.key.as_str(), said)));
    let of_all = service.suffixed(QUORUM);
    let own = service.namenodes.iter().map(|namenode| format!("{of_all}.{}", namenode.name));
    own.map(|own| [&own, &of_all, QUORUM].iter().find_map(|key| said.get(key).copied())).collect()
}

fn unreadable<'a>(design: &Design<'a>, service: &Nameservice<'_>) -> Option<&'a Said> {
    lists(design, service).into_iter().flatten().find(|list| is_unreadable(list))
}

/// A list of servers of which none can be read: only commas part it.
fn is_unreadable(list: &Said) -> bool {
    list.value.split(',').all(is_run_together)
}

fn is_run_together(part: &str) -> bool {
    part.trim().contains(parts_nothing)
}

fn parts_nothing(c: char) -> bool {
    c == ';' || c.is_whitespace()
}

fn alone(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let &[namenode] = service.namenodes.as_slice() else { return None };
    let place = design.first_of(&["dfs.namenode.rpc-address", "fs.defaultFS", "namenode"]);
    let killed = [fault("kill", &namenode.name, "10s", "never")];
    let load = Load::Writers(service.name);
    let drill = Drill::new("the NameNode is killed", load, &killed, Shows::Outage);
    let finding = Finding::missing(&ALONE, place).says(
        "While the NameNode is down, all reads and writes fail. If its disks are lost, all \
         changes since the last copy of the fsimage are lost too.",
        "Run two NameNodes, three JournalNodes and three ZooKeeper servers, and enable automatic \
         failover.",
    );
    Some(finding.shown_by(drill))
}

fn manual(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    if service.automatic {
        return None;
    }
    let reads = design.reads(service.namenodes[0], AUTOMATIC);
    let namenodes = service.suffixed("dfs.ha.namenodes");
    let finding = match design.written(&reads) {
        said @ Some(_) => Finding::about(&MANUAL, said),
        None => Finding::missing(&MANUAL, design.first_of(&[&namenodes, "namenode", "zkfc"])),
    };
    let first = &service.namenodes[0].name;
    let faults = [fault("kill", first, "40s", "never")];
    let injury = "the first NameNode is made active manually and then killed";
    let drill = Drill::new(injury, Load::Writers(service.name), &faults, Shows::Outage);
    let drill = drill.set(hadoop(&reads.name, "false"));
    let mut lines = vec![format!("{} = true", design.name_of(&reads))];
    if design.first_of(&[QUORUM]).is_none() {
        let known: Vec<&str> = design.of_role("zookeeper").map(|one| design.host(one)).collect();
        let servers = if known.is_empty() { vec!["zk1", "zk2", "zk3"] } else { known };
        lines.push(format!("{QUORUM} = {}:2181", servers.join(":2181,")));
    }
    if fencing::lacks_method(design, service) {
        lines.push(format!("dfs.ha.fencing.methods = {}", fencing::first_method(service)));
    }
    let of = service.name.map_or(String::new(), |name| format!(" of {name}"));
    let finding = finding.says(
        format!(
            "If the active NameNode{of} fails, HDFS is unavailable until an operator fails over \
             manually. To automate this, restart the NameNodes with the settings below, run `hdfs \
             zkfc -formatZK` once, and start a failover controller (ZKFC) on each NameNode host."
        ),
        lines.join("\n"),
    );
    // Controllers that stand there end themselves, and take the operator's command for theirs.
    let has_controllers = design.of_role("zkfc").next().is_some();
    Some(if has_controllers { finding } else { finding.shown_by(drill) })
}

/// The commands without which a design has no active NameNode.
pub(super) fn promotions(design: &Design<'_>) -> Vec<String> {
    let promotion = |service: &Nameservice<'_>| {
        let first = &service.namenodes[0].name;
        format!(
            "{{kind=\"admin\",target=\"{first}\",command=\"haadmin-transition-to-active\",\
             arguments=[\"{first}\"],at=\"0s\"}}"
        )
    };
    design.nameservices().iter().filter(|service| !service.automatic).map(promotion).collect()
}

fn unreachable_quorum(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let said = unreadable(design, service)?;
    if !service.automatic {
        return None;
    }
    let parted =
        said.value.split(|c: char| c == ',' || parts_nothing(c)).filter(|one| !one.is_empty());
    let finding = Finding::about(&QUORUM_UNREADABLE, Some(said)).says(
        "The list is not comma-separated, so it is parsed as one host name. The failover \
         controllers cannot start, and no NameNode becomes active.",
        format!("{} = {}", said.name, parted.collect::<Vec<_>>().join(",")),
    );
    Some(finding.shown_by(without_controllers(service)))
}

/// The list belongs into core-site.xml: who has not shown that file may well have it.
fn unnamed_quorum(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let beside =
        design.first_of(&["fs.defaultFS"]).filter(|_| design.origin == Origin::Upstream)?;
    let lists = lists(design, service);
    let lacking = lists.iter().position(Option::is_none).filter(|_| service.automatic)?;
    let consequence = match lists.iter().any(Option::is_some) {
        // A file that says whose it is need not tell of the others.
        true if design.first_of(&["dfs.ha.namenode.id"]).is_some() => return None,
        true => format!(
            "No ZooKeeper servers are listed for {0}. Its failover controller cannot start, so \
             {0} never becomes active.",
            service.namenodes[lacking].name
        ),
        false => "No ZooKeeper servers are listed for the failover controllers, which do not read \
                  zoo.cfg. They cannot start, and no NameNode becomes active."
            .to_string(),
    };
    let servers: Vec<&str> = service.servers.iter().map(|one| design.host(one)).collect();
    let finding = Finding::missing(&QUORUM_UNREADABLE, Some(beside))
        .says(consequence, format!("{QUORUM} = {}:2181", servers.join(":2181,")));
    Some(finding.shown_by(without_controllers(service)))
}

pub(super) fn without_controllers(service: &Nameservice<'_>) -> Drill {
    let faults =
        [fault("kill", "zkfc", "0s", "never"), fault("kill", "active-namenode", "10s", "never")];
    let injury = "the active NameNode is killed while no failover controller is running";
    let drill = Drill::new(injury, Load::Writers(service.name), &faults, Shows::Outage);
    drill.advice(vec![format!("fault=[{}]", faults[1])])
}

/// A list whose servers can all be lost while the others still have a leader.
fn left_out(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let named = design.short_list(service).filter(|_| service.automatic)?;
    let hosts = named.iter().map(|server| server.host).collect();
    if !met(&to_elect(design, &service.servers), &hosts) {
        return None;
    }
    let names = Vec::from_iter(named.iter().map(|server| design.host(server))).join(" and ");
    let consequence = format!(
        "ZooKeeper has {} servers, but the failover controllers use only {names}. Losing {names} \
         disables automatic failover, although ZooKeeper still has a quorum.",
        service.servers.len()
    );
    let killed = named.iter().map(|server| fault("kill", &server.name, "10s", "never"));
    let faults = Vec::from_iter(killed.chain([fault("kill", "active-namenode", "60s", "never")]));
    let injury =
        format!("ZooKeeper is killed on {names}, and the active NameNode is killed 50 s later");
    let drill = Drill::new(&injury, Load::Writers(service.name), &faults, Shows::Outage);
    let drill = works(design, service).then(|| drill.advice(all_servers()));
    Some(Finding { drill, ..list_is_short(design, service, &LEFT_OUT, consequence) })
}

/// The line from which the controllers of a nameservice take their servers.
pub(super) fn quorum_of<'a>(design: &Design<'a>, service: &Nameservice<'_>) -> Option<&'a Said> {
    design.servers_named(Some(service)).filter(|said| said.key.starts_with(QUORUM))
}

/// A finding at the controllers' list, which is mended by naming all servers there.
pub(super) fn list_is_short(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    rule: &'static Rule,
    consequence: String,
) -> Finding {
    let Some(said) = quorum_of(design, service) else {
        let said = design.written(&design.controller_reads(service.namenodes[0], LIST));
        return Finding::about(rule, said)
            .says(consequence, format!("{LIST} = \"\"\n(An empty list selects all servers.)"));
    };
    let (addresses, root) = said.value.split_at(said.value.find('/').unwrap_or(said.value.len()));
    let root = root.split(',').next().unwrap_or_default(); // once, behind the last host
    let first = addresses.split(',').next().unwrap_or_default();
    let port = host_and_port(first).1.unwrap_or("2181");
    // A server's line may have a port for clients, and an address that is no name.
    let all = service.servers.iter().map(|server| {
        let key = server.name.replacen("zk", "server.", 1);
        let line = design.said.iter().find(|said| said.name == key).map_or("", |said| &said.value);
        let own = line.split_once(';').and_then(|(_, clients)| clients.rsplit(':').next());
        let six = line.split_inclusive(']').next().filter(|host| host.starts_with('['));
        format!("{}:{}", six.unwrap_or(design.host(server)), own.map_or(port, str::trim))
    });
    let instead = format!("{} = {}{root}", said.name, Vec::from_iter(all).join(","));
    Finding::about(rule, Some(said)).says(consequence, instead)
}

/// What tells the controllers of all servers.
pub(super) fn all_servers() -> Vec<String> {
    vec![hadoop(LIST, "")]
}

/// Hosts of the quorum string that run no server, where the servers are known.
fn strangers(design: &Design<'_>) -> Option<Finding> {
    let quorum = design.first_of(&[QUORUM]).filter(|list| !is_unreadable(list))?;
    design.all_of("server").next()?;
    let hosts: Vec<&str> = design.of_role("zookeeper").map(|server| design.host(server)).collect();
    let listed = design.all_of("server").map(|said| host_and_port(&said.value).0);
    let known: Vec<&str> = hosts.iter().copied().chain(listed).collect();
    let named = quorum.value.split('/').next().unwrap_or_default().split(',').map(str::trim);
    let named = named.map(|one| if is_run_together(one) { one } else { host_and_port(one).0 });
    let named: Vec<&str> = named.collect();
    let strange = named
        .iter()
        .copied()
        .filter(|host| !known.iter().any(|known| same_host(known, quorum.host(host))));
    let strange: Vec<&str> = strange.filter(|host| !host.is_empty()).collect();
    let count = quorum.value.split(',').count();
    // One name may stand for all of them, and a server's own line may have none.
    if strange.is_empty() || strange.len() == count || known.contains(&"0.0.0.0") {
        return None;
    }
    let names = strange.join(", ");
    let drill = round_of_the_list(design, quorum, &named, &strange);
    Some(Finding { drill, ..Finding::about(&STRANGERS, Some(quorum)) }.says(
        format!(
            "zoo.cfg defines no server on {names}. When a failover controller reconnects, it may \
             spend 1/{count} of its session timeout on each such host."
        ),
        format!("In {}, list only the hosts in zoo.cfg: {}", quorum.name, hosts.join(",")),
    ))
}

/// The order of a list is drawn; who loses each of its servers in turn comes by every host.
fn round_of_the_list(
    design: &Design<'_>,
    quorum: &Said,
    named: &[&str],
    strange: &[&str],
) -> Option<Drill> {
    /// Any process that is no server, on a host of its own.
    const STRANGER: &str = "zkowner1";
    let services = design.nameservices();
    let service = services.iter().find(|service| works(design, service))?;
    let controller = design.of_role("zkfc").find(|one| one.group.as_deref() == service.name)?;
    let process = |host: &&str| {
        let server =
            service.servers.iter().find(|one| same_host(design.host(one), quorum.host(host)));
        server.map(|one| one.name.as_str()).or(strange.contains(host).then_some(STRANGER))
    };
    let list: Vec<&str> = named.iter().map(process).collect::<Option<_>>()?;
    let (least, most) = granted(design)?;
    let session = design.reads(controller, SESSION).span?.max(least).min(most);
    let share = session.scaled(1, list.len() as u64);
    // A client pauses for up to a second, and for another one before the server that it has lost.
    let pauses = SimDuration::from_millis(if service.servers.len() == 1 { 2_200 } else { 1_200 });
    if share < pauses {
        return None;
    }
    let at = |nth: usize| session.times(2 * nth as u64 + 1);
    let reset = |nth| {
        let ping = "kind=\"message-lost\",message=\"ZkClient.ping\",nth=1";
        format!(
            "{{{ping},target=\"{}\",at=\"{}s\",give_up=\"{session}s\"}}",
            controller.name,
            at(nth)
        )
    };
    let resets = list.len() - strange.len();
    let faults = Vec::from_iter(
        [fault("power-loss", STRANGER, "0s", "never")].into_iter().chain((0..resets).map(reset)),
    );
    let injury = "the extra host is down, and a failover controller is disconnected from each \
                  ZooKeeper server in turn";
    let drill = Drill::new(injury, Load::Readers(service.name), &faults, Shows::Adrift(share));
    let sets = [
        "topology.roles.zk-owner=1".to_string(),
        hadoop(LIST, &list.join(",")),
        format!("run.stability={}s", at(1)),
        format!("run.horizon={}s", at(resets + 2)),
    ];
    Some(sets.into_iter().fold(drill, Drill::set).advice(all_servers()))
}

fn waits_for_safe_mode(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let reads = design.reads(service.namenodes[0], NOT_IN_SAFEMODE);
    if reads.text != "true" || !service.automatic {
        return None;
    }
    let injury = "all NameNodes start, and no DataNode has reported yet";
    let drill = Drill::new(injury, Load::Readers(service.name), &[], Shows::Outage);
    let drill = drill.set(hadoop("dfs.namenode.safemode.min.datanodes", "1"));
    let finding = Finding::about(&SAFEMODE, design.written(&reads)).says(
        "After all NameNodes restart, for example after a power failure or an upgrade, none \
         becomes active and reads fail until one leaves safe mode. If blocks are missing, none \
         leaves safe mode automatically.",
        format!("{NOT_IN_SAFEMODE} = false"),
    );
    Some(finding.shown_by(drill.advice(vec![hadoop(&reads.name, "false")])))
}
