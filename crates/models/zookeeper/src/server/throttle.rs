//! Stops reading from clients while too many requests are outstanding (`globalOutstandingLimit`).
//!
//! Follows ZooKeeper 3.8.4 `ZooKeeperServer#shouldThrottle`: a connection that has no outstanding
//! request is always read.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Conn;

use super::ZooKeeperServer;
use crate::api::ZkMessage;

#[derive(Clone, Default)]
pub(super) struct Throttle {
    connections: OrdMap<Conn, Backlog>,
}

#[derive(Clone, Default)]
struct Backlog {
    outstanding: u64,
    /// Packets that are still in the socket.
    unread: VecDeque<ZkMessage>,
}

impl Throttle {
    pub(super) fn push(&mut self, conn: Conn, message: ZkMessage) {
        self.connections.entry(conn).or_default().unread.push_back(message);
    }

    pub(super) fn on_response(&mut self, conn: Conn) {
        if let Some(backlog) = self.connections.get_mut(&conn) {
            backlog.outstanding = backlog.outstanding.saturating_sub(1);
        }
    }

    pub(super) fn forget(&mut self, conn: Conn) {
        self.connections.remove(&conn);
    }

    /// Takes the next packet that may be read.
    fn pop(&mut self, limit: u64) -> Option<(Conn, ZkMessage)> {
        let total: u64 = self.connections.values().map(|backlog| backlog.outstanding).sum();
        let waiting = self.connections.iter().filter(|(_, backlog)| !backlog.unread.is_empty());
        let conn = *waiting.min_by_key(|(_, backlog)| backlog.outstanding)?.0;
        let backlog = self.connections.get_mut(&conn)?;
        let message =
            backlog.unread.pop_front_if(|_| total <= limit || backlog.outstanding == 0)?;
        backlog.outstanding += u64::from(matches!(message, ZkMessage::Request { .. }));
        Some((conn, message))
    }
}

impl ZooKeeperServer {
    /// Reads the packets that this server's share of the ensemble's limit allows.
    #[cold]
    pub(super) fn read_throttled(&mut self, global_limit: u64, ctx: &mut Ctx<'_>) {
        let followers = (self.options.ensemble.len() as u64 - 1).max(1);
        while let Some((conn, message)) = self.clients.throttle.pop(global_limit / followers) {
            self.on_client_message(conn, message, ctx);
            self.run_follow_ups(ctx);
        }
    }
}
