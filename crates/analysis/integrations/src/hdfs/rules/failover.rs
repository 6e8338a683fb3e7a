//! Rules for the election of the active NameNode.
//!
//! Based on Hadoop's `ZKFailoverController.doRun` and `NameNode.transitionToActive`.

use hadr_check::overrides::{role_count, run_setting};
use hadr_check::quorum::all_met;
use hadr_check::{
    Design, Family, Fault, Finding, Origin, Reproduction, Rule, Severity, Symptom, fault,
};
use hadr_core::engine::time::SimDuration;
use hadr_import::{host_and_port, same_host};
use hadr_scenario::RawSetting;

use super::fixes::{all_servers, hadoop, partial_quorum_finding};
use super::scenarios::{on_actives, without_controllers};
use super::symptoms::DISCONNECTION;
use crate::hdfs::analysis::connect_string::{
    QUORUM, connect_strings, has_bad_separator, is_bad_separator, is_malformed, malformed_quorum,
};
use crate::hdfs::analysis::failover::can_fail_over;
use crate::hdfs::analysis::fencing;
use crate::hdfs::analysis::timeouts::{SESSION, session_range};
use crate::hdfs::nameservices::{Nameservice, Nameservices, ZKFC_SERVERS};
use crate::hdfs::workloads::{readers, writers};
use crate::zookeeper::ensemble::election_quorums;

const AUTOMATIC: &str = "dfs.ha.automatic-failover.enabled";
const NOT_IN_SAFEMODE: &str = "dfs.ha.nn.not-become-active-in-safemode";

const MANUAL: Rule = Rule {
    id: "failover/manual",
    severity: Severity::Warning,
    title: "automatic failover is disabled",
    because: "without automatic failover, NameNodes start as standbys and change state only when \
              an operator runs `hdfs haadmin`",
};
const NO_STANDBY: Rule = Rule {
    id: "failover/one-namenode",
    severity: Severity::Warning,
    title: "the NameNode has no standby",
    because: "only a standby can take over; a Secondary NameNode writes checkpoints but does not \
              serve clients",
};
const QUORUM_MALFORMED: Rule = Rule {
    id: "failover/zookeeper-unreachable",
    severity: Severity::Critical,
    title: "ha.zookeeper.quorum is missing or malformed",
    because: "the list must be comma-separated; any other separator becomes part of a host name, \
              and a failover controller exits if it cannot connect at start-up",
};
const UNKNOWN_SERVERS: Rule = Rule {
    id: "failover/zookeeper-strangers",
    severity: Severity::Warning,
    title: "ha.zookeeper.quorum lists hosts that are not in zoo.cfg",
    because: "a ZooKeeper client tries the listed hosts in random order and waits for a timeout \
              on each unreachable one",
};
const OMITTED_SERVERS: Rule = Rule {
    id: "failover/zookeeper-left-out",
    severity: Severity::Warning,
    title: "ha.zookeeper.quorum lists too few servers",
    because: "a ZooKeeper client connects only to the listed hosts and does not discover other \
              servers (StaticHostProvider)",
};
pub(super) const TWO_LOCKS: Rule = Rule {
    id: "failover/two-locks",
    severity: Severity::Critical,
    title: "the failover controllers of a nameservice use different locks",
    because: "each failover controller reads ha.zookeeper.parent-znode with its own NameNode's \
              suffix (DFSZKFailoverController.create)",
};
pub(super) const OBSERVERS_ONLY: Rule = Rule {
    id: "failover/observers-only",
    severity: Severity::Critical,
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

pub(crate) const FAMILY: Family = Family {
    name: "failover",
    about: "election of the active NameNode",
    rules: &[
        &MANUAL,
        &NO_STANDBY,
        &QUORUM_MALFORMED,
        &UNKNOWN_SERVERS,
        &OMITTED_SERVERS,
        &TWO_LOCKS,
        &OBSERVERS_ONLY,
        &SAFEMODE,
    ],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    if design.origin != Origin::Client {
        found.extend(design.namespaces().iter().filter_map(|service| no_standby(design, service)));
    }
    for service in &design.nameservices() {
        found.extend(manual(design, service));
        found.extend(unreachable_quorum(design, service));
        found.extend(missing_quorum(design, service));
        found.extend(omitted_servers(design, service));
        found.extend(observers_only(design, service));
        found.extend(two_locks(design, service));
        found.extend(waits_for_safe_mode(design, service));
    }
    found.extend(unknown_servers(design));
    found
}

fn observers_only(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    if !service.automatic || !service.namenodes.iter().all(|placed| design.is_observer(placed)) {
        return None;
    }
    let effective = design.effective_value(service.namenodes[0], "dfs.namenode.observer.enabled");
    let finding = Finding::about(&OBSERVERS_ONLY, design.source_of(&effective)).explain(
        "No NameNode becomes active, so all writes fail.",
        format!("{} = false\n(Set this on at least two NameNodes.)", design.name_of(&effective)),
    );
    let repro = Reproduction::new("all daemons start", writers(service.name), &[], Symptom::Outage);
    let repro = repro.with_fix(vec![hadoop(&effective.name, "false")]);
    Some(Finding { drill: can_fail_over(design, service).then_some(repro), ..finding })
}

fn two_locks(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let each = service.namenodes.iter().filter(|_| service.automatic);
    let mut parents =
        Vec::from_iter(each.map(|placed| design.zkfc_value(placed, "ha.zookeeper.parent-znode")));
    parents.sort_by_key(|effective| effective.name.len()); // Least specific key first.
    let common = parents.first()?.text.clone();
    parents.retain(|own| own.text.trim_end_matches('/') != common.trim_end_matches('/'));
    let fix = parents.iter().map(|own| format!("{} = {common}", design.name_of(own)));
    let finding = Finding::about(&TWO_LOCKS, design.source_of(parents.first()?)).explain(
        "Each failover controller wins a separate election and makes its NameNode active without \
         fencing the other (split brain).",
        Vec::from_iter(fix).join("\n"),
    );
    // The JournalNodes accept the later writer, so the earlier one exits.
    let repro = Reproduction::new("all daemons start", writers(service.name), &[], Symptom::Exit);
    let repro = repro.with_fix(parents.iter().map(|own| hadoop(&own.name, &common)).collect());
    let is_reproducible = can_fail_over(design, service) && service.filer.is_none();
    Some(Finding { drill: is_reproducible.then_some(repro), ..finding })
}

fn no_standby(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let &[namenode] = service.namenodes.as_slice() else { return None };
    let place = design.first_of(&["dfs.namenode.rpc-address", "fs.defaultFS", "namenode"]);
    let killed = [fault("kill", &namenode.name, "10s", "never")];
    let load = writers(service.name);
    let repro = Reproduction::new("the NameNode is killed", load, &killed, Symptom::Outage);
    let finding = Finding::missing(&NO_STANDBY, place).explain(
        "While the NameNode is down, all reads and writes fail. If its disks are lost, all \
         changes since the last copy of the fsimage are lost too.",
        "Run two NameNodes, three JournalNodes and three ZooKeeper servers, and enable automatic \
         failover.",
    );
    Some(finding.with_reproduction(repro))
}

fn manual(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    if service.automatic {
        return None;
    }
    let effective = design.effective_value(service.namenodes[0], AUTOMATIC);
    let namenodes = service.suffixed("dfs.ha.namenodes");
    let finding = match design.source_of(&effective) {
        setting @ Some(_) => Finding::about(&MANUAL, setting),
        None => Finding::missing(&MANUAL, design.first_of(&[&namenodes, "namenode", "zkfc"])),
    };
    let first = &service.namenodes[0].name;
    let faults = [fault("kill", first, "40s", "never")];
    let description = "the first NameNode is made active manually and then killed";
    let repro = Reproduction::new(description, writers(service.name), &faults, Symptom::Outage);
    let repro = repro.set(hadoop(&effective.name, "false"));
    let mut lines = vec![format!("{} = true", design.name_of(&effective))];
    if design.first_of(&[QUORUM]).is_none() {
        let known: Vec<&str> =
            design.of_role("zookeeper").map(|placed| design.host(placed)).collect();
        let servers = if known.is_empty() { vec!["zk1", "zk2", "zk3"] } else { known };
        lines.push(format!("{QUORUM} = {}:2181", servers.join(":2181,")));
    }
    if fencing::lacks_method(design, service) {
        lines.push(format!("dfs.ha.fencing.methods = {}", fencing::minimal_method(service)));
    }
    let of = service.name.map_or(String::new(), |name| format!(" of {name}"));
    let finding = finding.explain(
        format!(
            "If the active NameNode{of} fails, HDFS is unavailable until an operator fails over \
             manually. To automate this, restart the NameNodes with the settings below, run `hdfs \
             zkfc -formatZK` once, and start a failover controller (ZKFC) on each NameNode host."
        ),
        lines.join("\n"),
    );
    // No reproduction if ZKFCs are present: they exit, and they interfere with the operator's
    // command.
    let has_controllers = design.of_role("zkfc").next().is_some();
    Some(if has_controllers { finding } else { finding.with_reproduction(repro) })
}

fn unreachable_quorum(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let setting = malformed_quorum(design, service)?;
    if !service.automatic {
        return None;
    }
    let entries = setting
        .value
        .split(|c: char| c == ',' || is_bad_separator(c))
        .filter(|one| !one.is_empty());
    let finding = Finding::about(&QUORUM_MALFORMED, Some(setting)).explain(
        "The list is not comma-separated, so it is parsed as one host name. The failover \
         controllers cannot start, and no NameNode becomes active.",
        format!("{} = {}", setting.name, entries.collect::<Vec<_>>().join(",")),
    );
    Some(finding.with_reproduction(without_controllers(service)))
}

/// The key belongs in `core-site.xml`, so it is reported as missing only if that file seems to be
/// present.
fn missing_quorum(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let anchor =
        design.first_of(&["fs.defaultFS"]).filter(|_| design.origin == Origin::Upstream)?;
    let connect_strings = connect_strings(design, service);
    let lacking = connect_strings.iter().position(Option::is_none).filter(|_| service.automatic)?;
    let consequence = match connect_strings.iter().any(Option::is_some) {
        // A file that is tied to one NameNode need not configure the others.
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
    let servers: Vec<&str> = service.servers.iter().map(|placed| design.host(placed)).collect();
    let finding = Finding::missing(&QUORUM_MALFORMED, Some(anchor))
        .explain(consequence, format!("{QUORUM} = {}:2181", servers.join(":2181,")));
    Some(finding.with_reproduction(without_controllers(service)))
}

/// Reports a connect string whose servers can all fail while the ensemble keeps its quorum.
fn omitted_servers(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let named = design.partial_connect_string(service).filter(|_| service.automatic)?;
    let hosts = named.iter().map(|server| server.host).collect();
    if !all_met(&election_quorums(design, &service.servers), &hosts) {
        return None;
    }
    let names = Vec::from_iter(named.iter().map(|server| design.host(server))).join(" and ");
    let consequence = format!(
        "ZooKeeper has {} servers, but the failover controllers use only {names}. Losing {names} \
         disables automatic failover, although ZooKeeper still has a quorum.",
        service.servers.len()
    );
    let killed = named.iter().map(|server| fault("kill", &server.name, "10s", "never"));
    let faults = Vec::from_iter(killed.chain([on_actives("kill").timed("60s", "never")]));
    let description =
        format!("ZooKeeper is killed on {names}, and the active NameNode is killed 50 s later");
    let repro = Reproduction::new(&description, writers(service.name), &faults, Symptom::Outage);
    let repro = can_fail_over(design, service).then(|| repro.with_fix(all_servers()));
    Some(Finding {
        drill: repro,
        ..partial_quorum_finding(design, service, &OMITTED_SERVERS, consequence)
    })
}

/// Reports hosts in the connect string that are not in `zoo.cfg`.
fn unknown_servers(design: &Design<'_>) -> Option<Finding> {
    let quorum = design.first_of(&[QUORUM]).filter(|list| !is_malformed(list))?;
    design.all_of("server").next()?;
    let hosts: Vec<&str> = design.of_role("zookeeper").map(|server| design.host(server)).collect();
    let listed = design.all_of("server").map(|setting| host_and_port(&setting.value).0);
    let known: Vec<&str> = hosts.iter().copied().chain(listed).collect();
    let named = quorum.value.split('/').next().unwrap_or_default().split(',').map(str::trim);
    let named = named.map(|one| if has_bad_separator(one) { one } else { host_and_port(one).0 });
    let named: Vec<&str> = named.collect();
    let unknown = named
        .iter()
        .copied()
        .filter(|host| !known.iter().any(|known| same_host(known, quorum.host(host))));
    let unknown: Vec<&str> = unknown.filter(|host| !host.is_empty()).collect();
    let count = quorum.value.split(',').count();
    // One name may resolve to all servers, and a server's own line may use `0.0.0.0`.
    if unknown.is_empty() || unknown.len() == count || known.contains(&"0.0.0.0") {
        return None;
    }
    let names = unknown.join(", ");
    let repro = reconnect_reproduction(design, quorum, &named, &unknown);
    let finding = Finding { drill: repro, ..Finding::about(&UNKNOWN_SERVERS, Some(quorum)) };
    Some(finding.naming(&unknown).explain(
        format!(
            "zoo.cfg defines no server on {names}. When a failover controller reconnects, it may \
             spend 1/{count} of its session timeout on each such host."
        ),
        format!("In {}, list only the hosts in zoo.cfg: {}", quorum.name, hosts.join(",")),
    ))
}

/// The client shuffles its server list, so disconnect it from each server in turn to make it try
/// every host.
fn reconnect_reproduction(
    design: &Design<'_>,
    quorum: &RawSetting,
    named: &[&str],
    unknown: &[&str],
) -> Option<Reproduction> {
    /// Any process on its own host that is not a ZooKeeper server.
    const NON_SERVER: &str = "zkowner1";
    let services = design.nameservices();
    let service = services.iter().find(|service| can_fail_over(design, service))?;
    let controller =
        design.of_role("zkfc").find(|placed| placed.group.as_deref() == service.name)?;
    let process = |host: &&str| {
        let server =
            service.servers.iter().find(|placed| same_host(design.host(placed), quorum.host(host)));
        server.map(|placed| placed.name.as_str()).or(unknown.contains(host).then_some(NON_SERVER))
    };
    let list: Vec<&str> = named.iter().map(process).collect::<Option<_>>()?;
    let (min, max) = session_range(design)?;
    let session = design.effective_value(controller, SESSION).span?.max(min).min(max);
    let share = session.scaled(1, list.len() as u64);
    // The client sleeps for up to 1 s, and for another second before retrying the server that it
    // lost.
    let pauses = SimDuration::from_millis(if service.servers.len() == 1 { 2_200 } else { 1_200 });
    if share < pauses {
        return None;
    }
    let at = |nth: usize| session.times(2 * nth as u64 + 1);
    let reset = |nth| {
        Fault::new("message-lost")
            .with("message", "ZkClient.ping")
            .with("nth", 1)
            .with("target", &controller.name)
            .with("at", format!("{}s", at(nth)))
            .with("give_up", format!("{session}s"))
    };
    let resets = list.len() - unknown.len();
    let faults = Vec::from_iter(
        [fault("power-loss", NON_SERVER, "0s", "never")].into_iter().chain((0..resets).map(reset)),
    );
    let description = "the extra host is down, and a failover controller is disconnected from each \
                  ZooKeeper server in turn";
    let repro =
        Reproduction::new(description, readers(service.name), &faults, DISCONNECTION.lasts(share));
    let sets = [
        role_count("zk-owner", 1),
        hadoop(ZKFC_SERVERS, &list.join(",")),
        run_setting("stability", &format!("{}s", at(1))),
        run_setting("horizon", &format!("{}s", at(resets + 2))),
    ];
    Some(sets.into_iter().fold(repro, Reproduction::set).with_fix(all_servers()))
}

fn waits_for_safe_mode(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let effective = design.effective_value(service.namenodes[0], NOT_IN_SAFEMODE);
    if effective.text != "true" || !service.automatic {
        return None;
    }
    let description = "all NameNodes start, and no DataNode has reported yet";
    let repro = Reproduction::new(description, readers(service.name), &[], Symptom::Outage);
    let too_many = (design.of_role("datanode").count() + 1).to_string();
    let repro = repro.set(hadoop("dfs.namenode.safemode.min.datanodes", &too_many));
    let finding = Finding::about(&SAFEMODE, design.source_of(&effective)).explain(
        "After all NameNodes restart, for example after a power failure or an upgrade, none \
         becomes active and reads fail until one leaves safe mode. If blocks are missing, none \
         leaves safe mode automatically.",
        format!("{NOT_IN_SAFEMODE} = false"),
    );
    Some(finding.with_reproduction(repro.with_fix(vec![hadoop(&effective.name, "false")])))
}
