//! TCP connections addressed by peer. Messages can be lost, so protocols must retransmit.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Interface, Monotonic, Port, SimDuration};

/// The connect timeout and `TCP_USER_TIMEOUT`.
const TIMEOUT: SimDuration = SimDuration::from_secs(3);
/// The minimum time between connection attempts.
const RECONNECT_INTERVAL: SimDuration = SimDuration::from_millis(250);
/// Messages that may wait for a connection to be established.
const QUEUED_MAX: usize = 1_024;

#[derive(Clone)]
struct Outgoing<M> {
    conn: Option<Conn>,
    attempted_at: Monotonic,
    /// `None` once connected.
    queued: Option<Vec<M>>,
}

pub(crate) enum LinkEvent<M> {
    Message(ProcessId, M),
    /// A connection with the peer ended or was replaced.
    Closed(ProcessId),
    Handled,
    /// The connection belongs to another part of the process.
    Unrelated,
}

#[derive(Clone)]
pub(crate) struct Links<I: Interface> {
    port: Port,
    outgoing: OrdMap<ProcessId, Outgoing<I::Message>>,
    accepted: OrdMap<ProcessId, Conn>,
    peers: OrdMap<Conn, ProcessId>,
}

impl<I: Interface> Links<I> {
    pub(crate) const fn new(port: Port) -> Links<I> {
        Links { port, outgoing: OrdMap::new(), accepted: OrdMap::new(), peers: OrdMap::new() }
    }

    /// Whether a connection to the peer is open or being established.
    pub(crate) fn has_connection(&self, to: ProcessId) -> bool {
        self.outgoing.get(&to).is_some_and(|link| link.conn.is_some())
    }

    /// Sends on this process's connection to the peer, which is opened if necessary.
    pub(crate) fn send(&mut self, to: ProcessId, message: I::Message, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if let Some(link) = self.outgoing.get_mut(&to) {
            let age = now.since(link.attempted_at);
            match (link.conn, &mut link.queued) {
                (None, _) if age < RECONNECT_INTERVAL => return,
                (None, _) => {}
                (Some(_), Some(queued)) if age < TIMEOUT => {
                    return queued.extend((queued.len() < QUEUED_MAX).then_some(message));
                }
                (Some(conn), None) if ctx.unacknowledged_for(conn) < Some(TIMEOUT) => {
                    return Self::write(conn, message, ctx);
                }
                (Some(conn), _) => {
                    self.peers.remove(&conn);
                    ctx.abort(conn);
                }
            }
        }
        let conn = ctx.connect_by_name::<I>(to, self.port);
        self.peers.insert(conn, to);
        let link = Outgoing { conn: Some(conn), attempted_at: now, queued: Some(vec![message]) };
        self.outgoing.insert(to, link);
    }

    /// Sends on the connection that the peer opened, if there is one.
    pub(crate) fn reply(&self, to: ProcessId, message: I::Message, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.accepted.get(&to) {
            Self::write(*conn, message, ctx);
        }
    }

    fn write(conn: Conn, message: I::Message, ctx: &mut Ctx<'_>) {
        if !ctx.is_blocked(conn) {
            ctx.send::<I>(conn, message);
        }
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> LinkEvent<I::Message> {
        if let ConnEvent::Accepted { port, from } = event
            && port == self.port
        {
            self.peers.insert(conn, from);
            let Some(old) = self.accepted.insert(from, conn) else { return LinkEvent::Handled };
            self.peers.remove(&old);
            ctx.abort(old);
            return LinkEvent::Closed(from);
        }
        let Some(&peer) = self.peers.get(&conn) else {
            if let ConnEvent::Message(slot) = event
                && ctx.is::<I>(slot)
            {
                ctx.discard(slot);
                return LinkEvent::Handled;
            }
            return LinkEvent::Unrelated;
        };
        let link = self.outgoing.get_mut(&peer).filter(|link| link.conn == Some(conn));
        match event {
            ConnEvent::Message(slot) => LinkEvent::Message(peer, ctx.take::<I>(slot)),
            ConnEvent::Connected => {
                for message in link.and_then(|link| link.queued.take()).unwrap_or_default() {
                    ctx.send::<I>(conn, message);
                }
                LinkEvent::Handled
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => LinkEvent::Handled,
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.peers.remove(&conn);
                match link {
                    Some(link) => (link.conn, link.queued) = (None, None),
                    None => _ = self.accepted.remove(&peer),
                }
                LinkEvent::Closed(peer)
            }
        }
    }
}
