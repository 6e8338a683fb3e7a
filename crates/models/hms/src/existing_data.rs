//! Declares which databases hold the same old metadata through Hive replication.

use hadr_core::model::existing_data::{Cluster, DataAudit};

use crate::keys::HADR_HIVE_REPL_SOURCE;
use crate::system::DATABASE;

/// Assumes that each replication job was bootstrapped before the run.
pub fn audit(audit: &mut DataAudit<'_>) {
    let population = audit.population;
    for job in population.of_role("hive-repl") {
        let source = job.config.get(HADR_HIVE_REPL_SOURCE);
        audit.mirrors.push([Some(source.as_str()), job.group.as_deref()].map(|group| {
            let servers = population.serving(DATABASE, group);
            Cluster::new(DATABASE, servers.first().and_then(|server| server.group.as_deref()))
        }));
    }
}
