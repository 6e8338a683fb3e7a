//! Audits the keyspace that each etcd cluster held before the run.

use hadr_core::model::existing_data::{Cluster, DataAudit, Tally};

use crate::server::WAL;
use crate::system::ETCD;

/// One member's data directory is enough to restore a cluster (`--force-new-cluster`).
pub fn is_lost(audit: &DataAudit<'_>, group: Option<&str>) -> bool {
    audit.is_destroyed(&audit.members(ETCD, group), |disks, member| {
        disks.is_original(member) || !disks.of(member).files(WAL.0).is_empty()
    })
}

pub fn audit(audit: &mut DataAudit<'_>) {
    for group in audit.groups(ETCD) {
        let is_lost = is_lost(audit, group);
        let tally = Tally::new("keyspaces", &[ETCD, "kube-apiserver"], is_lost.into(), 1);
        audit.tallies.push((Cluster::new(ETCD, group), tally));
    }
}
