//! Audits the data tree that each ensemble held before the run.

use hadr_core::model::existing_data::{Cluster, DataAudit, Tally};

const SERVER: &str = "zookeeper";

/// A wiped server has a copy again once it has stored a leader's snapshot or transactions.
pub fn audit(audit: &mut DataAudit<'_>) {
    for group in audit.groups(SERVER) {
        let is_lost = audit.is_destroyed(&audit.members(SERVER, group), |disks, server| {
            // Files are named by zxid. An empty server writes the snapshot of zxid 0.
            let files = ["snapshot", "log"].map(|kind| disks.of(server).files(kind));
            disks.is_original(server) || files.iter().flatten().any(|file| file.1 != 0)
        });
        let tally = Tally::new("data trees", &[SERVER], is_lost.into(), 1);
        audit.tallies.push((Cluster::new(SERVER, group), tally));
    }
}
