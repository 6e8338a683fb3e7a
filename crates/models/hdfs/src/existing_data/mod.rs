//! Audits the namespace and the blocks that each nameservice held before the run.

mod blocks;
mod loss_probability;
pub(crate) mod reachable;

use hadr_core::model::existing_data::{Cluster, DataAudit, Tally};

use crate::datanode_roles::{DATANODE, NAMENODE};
use crate::distcp::HADR_DISTCP_SOURCE;
use crate::dual_ingest::HADR_DUAL_INGEST_OTHER;
use crate::namenode::storage::FSIMAGE;

/// HBase keeps all its data in HDFS.
const REGION_SERVER: &str = "hbase-regionserver";
const HDFS: &str = "hdfs";
/// JournalNodes hold only recent edits, from which a namespace cannot be rebuilt.
const IMAGE_HOLDERS: [&str; 3] = [NAMENODE, "secondary-namenode", "fsimage-backup"];

/// Assumes that checkpoints, backups, DistCp and dual ingest were already running before the run.
pub fn audit(audit: &mut DataAudit<'_>) {
    for group in audit.groups(NAMENODE) {
        let holders = IMAGE_HOLDERS.map(|role| audit.members(role, group)).concat();
        let is_lost = audit.is_destroyed(&holders, |disks, holder| {
            disks.is_original(holder) || !disks.of(holder).files(FSIMAGE).is_empty()
        });
        let namespace =
            Tally::new("namespaces", &[NAMENODE, DATANODE, REGION_SERVER], is_lost.into(), 1);
        let tallies = [namespace].into_iter().chain(blocks::tally(audit, group));
        audit.tallies.extend(tallies.map(|tally| (Cluster::new(HDFS, group), tally)));
    }
    for (role, key) in [("distcp", HADR_DISTCP_SOURCE), ("hdfs-client", HADR_DUAL_INGEST_OTHER)] {
        for placed in audit.population.of_role(role) {
            let other = placed.config.get(key);
            if !other.is_empty() {
                let groups = [Some(other.as_str()), placed.group.as_deref()];
                audit.mirrors.push(groups.map(|group| Cluster::new(HDFS, group)));
            }
        }
    }
}
