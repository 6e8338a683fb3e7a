//! Finds the connections on which a process waits for the kernel to give up.

use super::other;
use crate::engine::id::ProcessId;
use crate::engine::time::SimTime;
use crate::engine::world::World;

/// An open connection whose data is being retransmitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StalledConnection {
    pub from: ProcessId,
    pub to: ProcessId,
    pub since: SimTime,
    /// Whether one end uses an address that its host no longer has.
    pub has_old_address: bool,
}

#[doc(hidden)]
impl World {
    pub fn stalled_connections(&self) -> Vec<StalledConnection> {
        let mut found = Vec::new();
        for connection in self.core.conns.iter().filter(|connection| !connection.freed) {
            for (side, stream) in connection.streams.iter().enumerate() {
                if let Some(waiting) = &stream.waiting
                    && connection.open[side]
                    && stream.is_stalled()
                {
                    found.push(StalledConnection {
                        from: connection.processes[side],
                        to: connection.processes[other(side)],
                        since: waiting.since,
                        has_old_address: stream.stale_address,
                    });
                }
            }
        }
        found
    }

    /// Whether `server` keeps a connection open whose other end, in `client`, is gone or has an old
    /// address. Only a keep-alive probe or a timeout can end it.
    pub fn is_half_open(&self, server: ProcessId, client: ProcessId) -> bool {
        self.core.conns.iter().any(|connection| {
            !connection.freed
                && connection.processes == [client, server]
                && connection.open[1]
                && (!connection.open[0] || connection.streams[0].stale_address)
        })
    }
}
