//! Rules for the durability of ZooKeeper's transactions, in the family `disks`.
//!
//! Based on ZooKeeper's `FileTxnLog.commit` and `FileTxnSnapLog`.

use hadr_check::{Design, Fault, Finding, Reproduction, Rule, Severity, Symptom, fault};
use hadr_scenario::{Override, RawSetting};

use super::znode_writers;
use crate::storage::{is_ephemeral, temporary_directory};
use crate::zookeeper::ensemble::groups;

pub(crate) const NO_SYNC: Rule = Rule {
    id: "disks/zookeeper-without-sync",
    severity: Severity::Critical,
    title: "ZooKeeper acknowledges writes without fsync",
    because: "with forceSync=no, a transaction is acknowledged while it is only in the page cache",
};
pub(crate) const TRUST_EMPTY: Rule = Rule {
    id: "disks/zookeeper-trusts-empty",
    severity: Severity::Warning,
    title: "ZooKeeper starts even if its snapshots are missing",
    because: "snapshot.trust.empty is meant for a single upgrade; if it stays on, a server with a \
              transaction log but no snapshot starts and votes",
};
const TRUST: &str = "snapshot.trust.empty";

pub(crate) fn no_sync(design: &Design<'_>) -> Option<Finding> {
    let server = design.of_role("zookeeper").next()?;
    let effective = design.effective_value(server, "forceSync");
    if effective.text != "no" {
        return None;
    }
    let lost = [fault("power-loss", "zookeeper", "10s", "20s")];
    let description = "all ZooKeeper servers lose power";
    let repro = Reproduction::new(description, znode_writers(), &lost, Symptom::Forgotten);
    let finding = Finding::about(&NO_SYNC, design.source_of(&effective)).explain(
        "If a majority of servers lose power at once, the latest acknowledged writes are lost, \
         including locks, failover breadcrumbs and application data.",
        "forceSync = yes\n(Also put dataLogDir on a dedicated disk. Move the existing transaction \
         logs there first.)",
    );
    let corrected = Override::config("zookeeper", "forceSync", "yes");
    Some(finding.with_reproduction(repro.with_fix(vec![corrected])))
}

pub(crate) fn trust_empty(design: &Design<'_>) -> Option<Finding> {
    let is_on =
        |setting: &&RawSetting| setting.counts && setting.value.eq_ignore_ascii_case("true");
    let mut setting = design.said.iter().filter(is_on);
    let setting = setting.find(|setting| setting.name == TRUST)?;
    let finding = Finding::about(&TRUST_EMPTY, Some(setting)).explain(
        "A server that loses its snapshots restarts with incomplete data and still votes. If a \
         second server is lost, the incomplete data becomes the ensemble's state.",
        format!(
            "{} = false\n(Change this after every server has written a snapshot.)",
            setting.name
        ),
    );
    Some(Finding { drill: snapshots_lost(design), ..finding })
}

/// Logs are not purged in this run, so the server first syncs from a snapshot to get a log without
/// its beginning.
fn snapshots_lost(design: &Design<'_>) -> Option<Reproduction> {
    let [(None, servers)] = &design.groups("zookeeper")[..] else { return None };
    // The other servers must keep a quorum without it.
    let server = servers.get(2).filter(|_| groups(design).is_empty())?;
    if design.effective_value(server, TRUST).text != "true" {
        return None;
    }
    let name = &server.name;
    let snapshots = Fault::on("disk-wipe", name).with("files", "snapshot").timed("60s", "10s");
    let faults = [fault("disk-wipe", name, "10s", "10s"), snapshots];
    let description = format!("{name} gets a new disk, catches up, and later loses its snapshots");
    let repro = Reproduction::new(&description, znode_writers(), &faults, Symptom::Diverged);
    Some(repro.with_fix(vec![Override::config("zookeeper", TRUST, "false")]))
}

/// `written` finds the setting of a key whose directories are all temporary.
pub(crate) fn temporary_data_dir<'a>(
    design: &Design<'_>,
    written: impl Fn(&str) -> Option<&'a RawSetting>,
) -> Option<Finding> {
    let setting = written("dataDir").or_else(|| written("dataLogDir"))?;
    // Another directory of the same container would be lost just the same.
    if is_ephemeral(design, "zookeeper") {
        return None;
    }

    let lost = [fault("disk-wipe", "zookeeper", "10s", "20s")];
    let description = "all ZooKeeper servers reboot with empty data directories";
    let repro = Reproduction::new(description, znode_writers(), &lost, Symptom::Forgotten);
    let finding = temporary_directory(setting, "A ZooKeeper server", "/var/lib/zookeeper");
    Some(finding.with_reproduction(repro))
}
