//! Clients that resolve a DNS name once, and again only after a connection has failed.
//!
//! Follows Hadoop's `ipc.Client.updateAddress`. Such a client stays with a live server, wherever
//! the name points.

use super::{Core, end_of};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::process::Conn;

#[derive(Clone, Copy, Debug)]
struct Kept {
    /// The target, and the event that published it.
    resolved: (ProcessId, EventId),
    /// The latest connection to the name.
    conn: Conn,
    /// Whether the server has answered on that connection.
    has_answered: bool,
}

/// By client and name.
#[derive(Clone, Debug, Default)]
pub(super) struct KeptAddresses(OrdMap<ProcessId, OrdMap<ProcessId, Kept>>);

impl KeptAddresses {
    pub(super) fn get(&self, client: ProcessId, name: ProcessId) -> Option<(ProcessId, EventId)> {
        let kept = self.0.get(&client)?.get(&name)?;
        kept.has_answered.then_some(kept.resolved)
    }

    pub(super) fn on_connect(
        &mut self,
        (client, name): (ProcessId, ProcessId),
        resolved: (ProcessId, EventId),
        conn: Conn,
    ) {
        if let Some(names) = self.0.get_mut(&client).filter(|_| resolved.0 != name) {
            names.insert(name, Kept { resolved, conn, has_answered: false });
        }
    }
}

#[doc(hidden)]
impl Ctx<'_> {
    /// Makes this process keep the addresses that it resolves, and forgets those that it had. If
    /// any of their names has changed, returns the connections that the process has opened.
    pub fn keep_addresses(&mut self) -> Vec<Conn> {
        let me = self.me();
        let before = self.core.names.kept.0.insert(me, OrdMap::new()).unwrap_or_default();
        let core: &Core = self.core;
        if before.iter().all(|(name, kept)| core.published(*name) == kept.resolved.1) {
            return Vec::new();
        }
        let own = core
            .conns
            .iter()
            .enumerate()
            .filter(|(_, conn)| conn.processes[0] == me && conn.open[0]);
        own.map(|(slot, conn)| Conn { end: end_of(slot, 0), generation: conn.generation }).collect()
    }

    /// Notes that the server has answered. A firewall that resets a connection does not count.
    pub fn confirm_address(&mut self, conn: Conn) {
        let me = self.me();
        let names = self.core.names.kept.0.get_mut(&me).into_iter();
        for kept in names.flat_map(OrdMap::values_mut).filter(|kept| kept.conn == conn) {
            kept.has_answered = true;
        }
    }
}
