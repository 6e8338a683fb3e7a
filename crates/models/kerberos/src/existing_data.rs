//! Audits the principals that the realm held before the run.

use hadr_core::model::existing_data::{Cluster, DataAudit, Tally};

use crate::kdc::DATABASE;
use crate::system::KDC;

/// The database of any one KDC is enough.
pub fn audit(audit: &mut DataAudit<'_>) {
    let kdcs = Vec::from_iter(audit.population.of_role(KDC).map(|kdc| kdc.process));
    if !kdcs.is_empty() {
        let is_lost =
            audit.is_destroyed(&kdcs, |disks, kdc| !disks.of(kdc).files(DATABASE.0).is_empty());
        let tally = Tally::new("principal databases", &[KDC], is_lost.into(), 1);
        audit.tallies.push((Cluster::new("kerberos", None), tally));
    }
}
