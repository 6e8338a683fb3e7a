//! Warns when a fault can come before the first periodic copy.

use hadr_faults::{Fault, Kind};
use hadr_scenario::Vocabulary;
use hadr_scenario::warm_up::{COPY_TIME, PeriodicCopy, periodic_copies};
use hadr_text::{Phrase, phrase};

use super::plan::{Plan, is_failure};

/// The commands that put a copy to use.
const RESTORES: [&str; 5] = [
    "hdfs-restore-written",
    "database-promote",
    "database-restore",
    "database-recover",
    "kdc-promote",
];

pub(super) fn warning(plan: &Plan<'_>) -> Option<Phrase> {
    let faults = || plan.scenario.faults.iter().filter(|fault| !fault.is_setup());
    let first = faults().map(|fault| fault.when.window.since + fault.when.after).min()?;
    let age = plan.scenario.run.warm_up + first;

    let copies = periodic_copies(plan.scenario, &Vocabulary::of(&plan.registry));
    let late = copies.iter().filter(|copy| age < copy.interval);
    let needed = late.filter(|copy| faults().any(|fault| may_need(plan, fault, copy)));
    let PeriodicCopy { key, interval, .. } = needed.max_by_key(|copy| copy.interval)?;
    let minutes = (*interval + COPY_TIME).as_millis().div_ceil(60_000);
    Some(phrase!(
        "the fault can precede the first copy ({key}), so the data loss may differ from that of a \
         system that has run for longer; set run.warm_up to {minutes}m",
        "故障可能发生在第一次复制（{key}）之前，因此数据丢失量可能与长期运行的系统不同；请把 \
         run.warm_up 设为 {minutes}m",
    ))
}

fn may_need(plan: &Plan<'_>, fault: &Fault, copy: &PeriodicCopy<'_>) -> bool {
    let restores = matches!(fault.kind, Kind::Restore(_) | Kind::DiskWipe { .. })
        || matches!(&fault.kind, Kind::Admin { command, .. } if RESTORES.contains(&&**command));
    let source = match copy.process.role.as_str() {
        "kdc" if plan.scenario.loads.iter().all(|it| it.service != "kerberos-admin") => {
            return false;
        }
        "kdc" => "kdc",
        "database" | "hive-repl" => "database",
        "distcp" => "namenode",
        "kudu-backup" => "kudu-tserver",
        // Only an operator uses the other copies.
        _ => return restores,
    };
    let mut sources = plan.processes().filter(|process| process.role == source);
    restores || is_failure(fault) && sources.any(|process| plan.hits(fault, process))
}
