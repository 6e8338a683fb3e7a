//! The quorums that HDFS writes and NameNode failover require.

use std::collections::BTreeSet;

use hadr_check::cut_sets::goal;
use hadr_check::quorum::{Quorum, all_met, any_one, majority};
use hadr_check::{Design, Goal};

use super::{custom_journal, fencing};
use crate::hdfs::nameservices::{Nameservice, Nameservices};
use crate::zookeeper::ensemble::election_quorums;

/// Whether the nameservice survives the loss of `lost`, whichever NameNode was active.
pub(crate) fn serves_without(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    lost: &BTreeSet<usize>,
) -> bool {
    let replaced = service.namenodes.iter().any(|namenode| lost.contains(&namenode.host));
    let elects = !replaced || !service.automatic || all_met(&lock_quorums(design, service), lost);
    elects && all_met(&write_quorums(design, service), lost)
}

/// The quorums required to write edits.
pub(crate) fn write_quorums(design: &Design<'_>, service: &Nameservice<'_>) -> Vec<Quorum> {
    let log = service.filer.map_or_else(|| majority(&service.journals), |filer| any_one(&[filer]));
    let mut quorums = custom_journal::quorums(design, service).unwrap_or_else(|| vec![log]);
    quorums.push(any_one(&service.namenodes));
    quorums
}

/// To acquire the lock, a ZKFC needs a leader and a live server in its connect string.
pub(crate) fn lock_quorums(design: &Design<'_>, service: &Nameservice<'_>) -> Vec<Quorum> {
    let mut quorums = election_quorums(design, &service.servers);
    quorums.extend(design.partial_connect_string(service).map(|named| any_one(&named)));
    quorums
}

/// Writing and failover, for each nameservice.
pub(crate) fn goals(design: &Design<'_>) -> Vec<Goal> {
    let topology = &design.scenario.topology;
    let namespaces = design.namespaces();
    let mut goals = Vec::new();
    for service in &namespaces {
        let of = service.name.filter(|_| 1 < namespaces.len()).map(str::to_string);
        if service.namenodes.len() + service.observers.len() == 1 {
            goals.push(goal("writing", of, &[any_one(&service.namenodes)], topology));
            continue;
        }

        let write = write_quorums(design, service);
        goals.push(goal("writing", of.clone(), &write, topology));
        if service.automatic {
            let mut all = [write, lock_quorums(design, service)].concat();
            if fencing::needs_old_host(design, service) {
                all.extend(service.namenodes.iter().map(|namenode| any_one(&[namenode])));
            }
            goals.push(goal("failover", of, &all, topology));
        }
    }
    goals
}
