//! Audits the namespace that stateless NameNodes served before the run.

use hadr_core::model::existing_data::{Cluster, DataAudit};
use hadr_etcd::system::ETCD;

use super::system::{NAMENODE, STATELESS};

/// A namespace is lost with its etcd keyspace, whatever is on the NameNodes' disks. This revises
/// the result of HDFS's audit, so it must run after it.
pub fn audit(audit: &mut DataAudit<'_>) {
    let population = audit.population;
    for namenode in population.of_role(NAMENODE).filter(|placed| placed.built_by == STATELESS) {
        let group = namenode.group.as_deref();
        let is_lost = (population.serving_or_first(ETCD, group).first()).is_some_and(|member| {
            hadr_etcd::existing_data::is_lost(audit, member.group.as_deref())
        });
        let nameservice = Cluster::new("hdfs", group);
        for (_, tally) in audit.tallies.iter_mut().filter(|(cluster, _)| *cluster == nameservice) {
            tally.lost = is_lost.into();
        }
    }
}
