//! Audits the records and the KRaft metadata that each cluster held before the run.

use hadr_core::model::existing_data::{Cluster, DataAudit, Tally};

use crate::broker::storage::{EXISTING, log_file};
use crate::kraft::storage::METADATA_LOG;
use crate::protocol::log::Entry;
use crate::protocol::record::LogRecord;
use crate::system::{BROKER, CONTROLLER, PARTITIONS};

/// A partition's old records survive if any broker still has the start of its log.
pub fn audit(audit: &mut DataAudit<'_>) {
    for group in audit.groups(BROKER) {
        let (brokers, voters) = (audit.members(BROKER, group), audit.members(CONTROLLER, group));
        let partitions = audit.sizes.get(PARTITIONS).copied().unwrap_or_default();
        let is_lost = |partition: &u64| {
            audit.is_destroyed(&brokers, |disks, broker| {
                disks.of(broker).records::<Entry<LogRecord>>(log_file(*partition)).next()
                    == Some(&EXISTING)
            })
        };
        let lost = (0..partitions).filter(is_lost).count() as u64;
        let cluster = Cluster::new("kafka", group);
        audit
            .tallies
            .push((cluster.clone(), Tally::new("partitions", &[BROKER], lost, partitions)));
        if !voters.is_empty() {
            let is_lost = audit.is_destroyed(&voters, |disks, voter| {
                !disks.of(voter).files(METADATA_LOG.0).is_empty()
            });
            audit
                .tallies
                .push((cluster, Tally::new("metadata logs", &[BROKER], is_lost.into(), 1)));
        }
    }
}
