//! Audits the tablets and the catalog that each Kudu cluster held before the run.

use hadr_core::model::existing_data::{Cluster, DataAudit, Tally};

use crate::keys::HADR_KUDU_BACKUP_SOURCE;
use crate::system::{MASTER, TABLETS, TSERVER};

const KUDU: &str = "kudu";
/// The tablet that the masters replicate.
const CATALOG: u64 = 0;

/// One replica is enough for a tablet to survive, although it cannot serve without a majority.
pub fn audit(audit: &mut DataAudit<'_>) {
    for group in audit.groups(MASTER) {
        let is_lost = |role, tablet| {
            let servers = audit.population.serving(role, group);
            let servers = Vec::from_iter(servers.iter().map(|placed| placed.process));
            audit.is_destroyed(&servers, |disks, server| {
                // A replica that was created again after a wipe is empty until it has a log.
                let kind = if disks.is_original(server) { "cmeta" } else { "wal" };
                disks.of(server).files(kind).iter().any(|file| file.1 == tablet)
            })
        };
        let tablets = audit.sizes.get(TABLETS).copied().unwrap_or_default();
        let lost = (1..=tablets).filter(|tablet| is_lost(TSERVER, *tablet)).count() as u64;
        let tallies = [
            Tally::new("catalogs", &[TSERVER], is_lost(MASTER, CATALOG).into(), 1),
            Tally::new("tablets", &[TSERVER], lost, tablets),
        ];
        audit.tallies.extend(tallies.map(|tally| (Cluster::new(KUDU, group), tally)));
    }
    for job in audit.population.of_role("kudu-backup") {
        let (named, own) = (job.config.get(HADR_KUDU_BACKUP_SOURCE), job.group.as_deref());
        let groups = audit.population.of_role(MASTER).map(|master| master.group.as_deref());
        // A job that names no other group copies the first one.
        let others = groups.filter(|group| *group != own);
        if let Some(source) = others.min_by_key(|group| *group != Some(named.as_str())) {
            audit.mirrors.push([source, own].map(|group| Cluster::new(KUDU, group)));
        }
    }
}
