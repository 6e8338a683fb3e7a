//! Audits the documents and the metadata that each cluster held before the run.

use hadr_core::model::existing_data::{Cluster, DataAudit, Tally};

use crate::coordinator::storage::{PersistedState, STATE_FILE};
use crate::settings::shard_count;
use crate::shard::store::{EXISTING, translog};
use crate::system::NODE;
use crate::wire::Op;

/// A stale copy counts, because an operator can still promote or import it.
pub fn audit(audit: &mut DataAudit<'_>) {
    for group in audit.groups(NODE) {
        let nodes = audit.members(NODE, group);
        let first = audit.population.of_group(NODE, group).next();
        let shards = first.and_then(|node| shard_count(node).ok()).unwrap_or(0);
        let lost = (0..shards).filter(|shard| {
            audit.is_destroyed(&nodes, |disks, node| {
                disks.of(node).records::<Op>(translog(*shard)).next() == Some(&EXISTING)
            })
        });
        let is_state_lost = audit.is_destroyed(&nodes, |disks, node| {
            disks
                .of(node)
                .records::<PersistedState>(STATE_FILE)
                .any(|state| state.accepted.is_original)
        });
        let tallies = [
            Tally::new("shards", &[NODE], lost.count() as u64, shards as u64),
            Tally::new("cluster states", &[NODE], is_state_lost.into(), 1),
        ];
        audit.tallies.extend(tallies.map(|tally| (Cluster::new(NODE, group), tally)));
    }
}
