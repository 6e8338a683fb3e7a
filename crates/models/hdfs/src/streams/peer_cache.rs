//! A cache of DataNode connections for reuse between reads.
//!
//! A cached connection to an unresponsive DataNode costs two timeouts: one for the read and one for
//! the reconnect.
//!
//! Upstream: Hadoop `PeerCache` (3.4.1). The model expires entries on access rather than in a
//! thread.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Conn;
use hadr_core::engine::time::{Monotonic, SimDuration};

/// `dfs.client.socketcache.capacity`
const CAPACITY: usize = 16;
/// `dfs.client.socketcache.expiryMsec`
const EXPIRY: SimDuration = SimDuration::from_secs(3);

/// One process's idle connections, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct PeerCache {
    peers: VecDeque<(ProcessId, Conn, Monotonic)>,
}

impl PeerCache {
    pub(super) fn put(&mut self, node: ProcessId, conn: Conn, ctx: &mut Ctx<'_>) {
        self.expire(CAPACITY - 1, ctx);
        self.peers.push_back((node, conn, ctx.now().monotonic));
    }

    pub(super) fn get(&mut self, node: ProcessId, ctx: &mut Ctx<'_>) -> Option<Conn> {
        self.expire(CAPACITY, ctx);
        let index = self.peers.iter().position(|(peer, ..)| *peer == node)?;
        self.peers.remove(index).map(|(_, conn, _)| conn)
    }

    fn expire(&mut self, count: usize, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let is_old = |(.., since): &(ProcessId, Conn, Monotonic)| EXPIRY <= now.since(*since);
        while count < self.peers.len() || self.peers.front().is_some_and(is_old) {
            let Some((_, conn, _)) = self.peers.pop_front() else { return };
            ctx.close(conn);
        }
    }

    /// Removes a closed connection.
    pub(super) fn forget(&mut self, conn: Conn) {
        self.peers.retain(|(_, other, _)| *other != conn);
    }
}
