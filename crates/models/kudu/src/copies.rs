//! Finds the backup jobs between clusters, so that their lag can be measured.

use hadr_core::model::{Placed, Population};
use hadr_status::delivery::{Copies, CopySpec};

use crate::keys;
use crate::system::MASTER;

pub(crate) const BACKUP: &str = "kudu-backup";

/// A job whose source setting names its own group runs the other way, and only on request.
pub(crate) fn is_for_failback(job: &Placed) -> bool {
    job.group == Some(job.config.get(keys::HADR_KUDU_BACKUP_SOURCE))
}

/// The first master of the cluster that a job reads.
pub(crate) fn source_of<'a>(population: &'a Population, job: &Placed) -> Option<&'a Placed> {
    let named = job.config.get(keys::HADR_KUDU_BACKUP_SOURCE);
    let accepts_any = named.is_empty() || is_for_failback(job);
    let mut others = population.of_role(MASTER).filter(|master| master.group != job.group);
    others.find(|master| accepts_any || master.group.as_ref() == Some(&named))
}

fn scheduled_jobs(population: &Population) -> impl Iterator<Item = &Placed> {
    population.of_role(BACKUP).filter(|job| !is_for_failback(job))
}

pub(crate) fn copies_of(population: &Population, server: &Placed) -> Copies {
    let reads_own =
        |job: &&Placed| source_of(population, job).is_some_and(|it| it.group == server.group);
    let outgoing = scheduled_jobs(population).filter(reads_own);
    let incoming = scheduled_jobs(population).filter(|job| job.group == server.group);
    Copies {
        outgoing: outgoing.map(|job| job.process).collect(),
        incoming: incoming.map(|job| job.process).collect(),
    }
}

pub fn copy_specs(population: &Population) -> Vec<CopySpec> {
    let spec = |job: &Placed| {
        let interval = job.config.get(keys::HADR_KUDU_BACKUP_INTERVAL);
        let cycle = interval.saturating_add(job.config.get(keys::HADR_KUDU_BACKUP_START));
        CopySpec::periodic(job.process, "row", cycle)
    };
    scheduled_jobs(population).map(spec).collect()
}
