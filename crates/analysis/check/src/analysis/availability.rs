//! The quorums that writes, elections and failover require.

use std::collections::BTreeSet;

use hadr_scenario::model::ProcessSpec;

use super::custom_journal;
use super::ensemble::{allowed_by_oracle, are_standalone, groups};
use super::quorum::Quorum;
use crate::design::{Design, Nameservice};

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

fn majority(of: &[&ProcessSpec]) -> Quorum {
    Quorum::majority(of.iter().map(|process| process.host))
}

pub(crate) fn any_one(of: &[&ProcessSpec]) -> Quorum {
    Quorum::any_one(of.iter().map(|process| process.host))
}

/// The quorums required to write edits.
pub(crate) fn write_quorums(design: &Design<'_>, service: &Nameservice<'_>) -> Vec<Quorum> {
    let log = service.filer.map_or_else(|| majority(&service.journals), |filer| any_one(&[filer]));
    let mut quorums = custom_journal::quorums(design, service).unwrap_or_else(|| vec![log]);
    quorums.push(any_one(&service.namenodes));
    quorums
}

/// The quorums required to elect a leader among `servers`.
pub(crate) fn election_quorums(design: &Design<'_>, servers: &[&ProcessSpec]) -> Vec<Quorum> {
    if servers.is_empty() || are_standalone(design) {
        return Vec::new(); // There is no election.
    }
    let alone = allowed_by_oracle(design, servers);
    if !alone.is_empty() {
        return vec![any_one(&alone)];
    }
    let host_of = |id: usize| {
        let name = format!("zk{id}"); // The name that the importer assigns.
        servers.iter().find(|server| server.name == name).map(|server| server.host)
    };
    let groups = groups(design).into_iter().map(|group| {
        group.into_iter().filter_map(|(id, votes)| Some((host_of(id)?, votes))).collect()
    });
    // `zoo.cfg` does not describe other ensembles.
    let groups = Vec::from_iter(groups.filter(|group: &Vec<(usize, u64)>| !group.is_empty()));
    vec![if groups.is_empty() { majority(servers) } else { Quorum::hierarchy(groups) }]
}

/// To acquire the lock, a ZKFC needs a leader and a live server in its connect string.
pub(crate) fn lock_quorums(design: &Design<'_>, service: &Nameservice<'_>) -> Vec<Quorum> {
    let mut quorums = election_quorums(design, &service.servers);
    quorums.extend(design.partial_connect_string(service).map(|named| any_one(&named)));
    quorums
}

/// Whether all quorums survive the loss of `lost`.
pub(crate) fn all_met(quorums: &[Quorum], lost: &BTreeSet<usize>) -> bool {
    quorums.iter().all(|quorum| quorum.is_met(lost))
}
