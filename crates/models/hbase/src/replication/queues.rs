//! The znodes of the replication queues: `ZKReplicationQueueStorage`.
//!
//! A znode stands for a WAL file that has not been fully shipped, and holds the shipped position.
//! Upstream nests them by server and queue, and repeats a listing until the root's `cversion` is
//! stable. Here they are siblings, so that one listing is consistent.

use hadr_core::engine::id::ProcessId;
use hadr_zookeeper::api::ZkResult;

use crate::names::ServerName;
use crate::zk;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Queue {
    pub(crate) peer: ProcessId,
    /// The server that ships the files.
    pub(crate) owner: ServerName,
    /// The server that wrote them.
    pub(crate) origin: ServerName,
}

impl Queue {
    pub(crate) fn is_recovered(self) -> bool {
        self.owner != self.origin
    }

    pub(crate) fn znode(self, wal: u64) -> String {
        format!("{}/{}-{}-{}-{wal}", zk::QUEUES, self.peer.0, self.owner.0, self.origin.0)
    }
}

/// The queued WAL files of a listing, by queue and then by age.
pub(crate) fn listed(result: &ZkResult) -> Vec<(Queue, u64)> {
    let mut files = Vec::from_iter(zk::children(result).filter_map(|name| {
        let mut parts = name.split('-');
        let peer = ProcessId(parts.next()?.parse().ok()?);
        let mut next = || parts.next()?.parse().ok();
        Some((Queue { peer, owner: ServerName(next()?), origin: ServerName(next()?) }, next()?))
    }));
    files.sort_unstable();
    files
}
