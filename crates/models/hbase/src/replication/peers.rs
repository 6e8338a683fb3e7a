//! Finds the flows between clusters. Each `hbase-replication` process stands for one.

use hadr_core::engine::id::ProcessId;
use hadr_core::model::{Placed, Population};

use crate::keys;
use crate::system::{MASTER, REPLICATION};
use crate::zk::PEER_STATE;

/// A cluster to which another ships its WALs.
#[derive(Clone, Copy)]
pub(crate) struct Peer {
    /// The `hbase-replication` process.
    pub(crate) id: ProcessId,
    /// The first Master of the peer cluster.
    pub(crate) target: ProcessId,
    /// The cluster IDs, as bits of `Stamp::clusters`.
    pub(crate) source_bit: u64,
    pub(crate) target_bit: u64,
    pub(crate) starts_enabled: bool,
}

pub(crate) fn state_znode(peer: ProcessId) -> String {
    format!("{PEER_STATE}{}", peer.0)
}

/// The first Master of each cluster.
pub(crate) fn clusters(population: &Population) -> Vec<&Placed> {
    let mut firsts: Vec<&Placed> = Vec::new();
    for master in population.of_role(MASTER) {
        if firsts.iter().all(|first| first.group != master.group) {
            firsts.push(master);
        }
    }
    firsts
}

/// Returns the first Master of the source cluster, and its peer.
pub(crate) fn flow<'a>(
    population: &'a Population,
    process: &Placed,
) -> Result<(&'a Placed, Peer), String> {
    let clusters = clusters(population);
    if u64::BITS as usize <= clusters.len() {
        return Err(format!("it supports fewer than {} HBase clusters; remove some", u64::BITS));
    }
    let Some(target) = clusters.iter().position(|first| first.group == process.group) else {
        return Err(format!("its group has no {MASTER}; give it the group of the target cluster"));
    };

    let key = keys::HADR_REPLICATION_SOURCE;
    let name = process.config.get(key);
    let is_named =
        |index: &usize| name.is_empty() || clusters[*index].group.as_ref() == Some(&name);
    let sources = (0..clusters.len()).filter(|index| *index != target).filter(is_named);
    let [source] = Vec::from_iter(sources)[..] else {
        return Err(format!("set {} to another group that has an {MASTER}", key.name));
    };

    let peer = Peer {
        id: process.process,
        target: clusters[target].process,
        source_bit: 1 << source,
        target_bit: 1 << target,
        starts_enabled: process.config.get(keys::HADR_REPLICATION_ENABLED),
    };
    Ok((clusters[source], peer))
}

/// An invalid flow is reported when its own process is built.
pub(super) fn flows(population: &Population) -> impl Iterator<Item = (&Placed, Peer)> {
    population.of_role(REPLICATION).filter_map(|process| flow(population, process).ok())
}

/// The peers of the cluster of this first Master.
pub(crate) fn of(population: &Population, master: &Placed) -> Vec<Peer> {
    let own = flows(population).filter(|(source, _)| source.process == master.process);
    own.map(|(_, peer)| peer).collect()
}

/// The flows into the cluster of this first Master.
pub(crate) fn incoming(population: &Population, master: &Placed) -> Vec<ProcessId> {
    let peers = flows(population).map(|(_, peer)| peer);
    peers.filter(|peer| peer.target == master.process).map(|peer| peer.id).collect()
}

pub(crate) fn is_replicated(population: &Population, master: &Placed) -> bool {
    flows(population).any(|(source, peer)| [source.process, peer.target].contains(&master.process))
}
