//! Connections and pending requests: `TransportService`, or a client's connection pool.
//!
//! Most requests between nodes have no timeout, and fail only when their connection closes.

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Port, SimDuration, Tag, Timer};

use crate::tags;
use crate::wire::{Error, Message, Reply, Request};

pub(crate) const PORT: Port = Port(9_300);

/// A connection's peer and number. A client has one for each thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Link {
    pub(crate) peer: ProcessId,
    pub(crate) lane: usize,
}

impl Link {
    pub(crate) const fn to(peer: ProcessId) -> Link {
        Link { peer, lane: 0 }
    }

    /// Discovery has its own connections, so that it finds a node that has moved.
    pub(crate) const fn probe(peer: ProcessId) -> Link {
        Link { peer, lane: 1 }
    }
}

/// Where a response goes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Caller {
    pub(crate) process: ProcessId,
    /// `None` for a node's request to itself.
    conn: Option<Conn>,
    id: u32,
}

/// `T` tells the sender which request a response belongs to.
#[derive(Clone)]
pub(crate) enum Received<T> {
    Request(Caller, Request),
    Response(ProcessId, T, Reply),
    Disconnected(ProcessId),
}

#[derive(Clone)]
struct Pending<T> {
    link: Link,
    token: T,
    timeout: Option<SimDuration>,
    timer: Timer,
}

#[derive(Clone)]
struct Connection {
    conn: Conn,
    id: u32,
    timer: Timer,
    /// From the handshake.
    ephemeral_id: Option<u32>,
    /// `None` once the connection is established.
    unsent: Option<Vec<(u32, Request)>>,
}

#[derive(Clone)]
pub(crate) struct Transport<T> {
    is_node: bool,
    connect_timeout: SimDuration,
    outgoing: OrdMap<Link, Connection>,
    links: OrdMap<Conn, Link>,
    accepted: OrdSet<Conn>,
    pending: OrdMap<u32, Pending<T>>,
    last_id: u32,
    pub(crate) received: VecDeque<Received<T>>,
}

impl<T> Transport<T> {
    pub(crate) fn of_node(connect_timeout: SimDuration) -> Transport<T> {
        Transport { is_node: true, ..Transport::of_client(connect_timeout) }
    }

    pub(crate) const fn of_client(connect_timeout: SimDuration) -> Transport<T> {
        Transport {
            is_node: false,
            connect_timeout,
            outgoing: OrdMap::new(),
            links: OrdMap::new(),
            accepted: OrdSet::new(),
            pending: OrdMap::new(),
            last_id: 0,
            received: VecDeque::new(),
        }
    }

    pub(crate) fn connect(&mut self, link: Link, ctx: &mut Ctx<'_>) {
        if link.peer != ctx.me() && !self.outgoing.contains_key(&link) {
            self.last_id = self.last_id.wrapping_add(1);
            let (id, conn) = (self.last_id, ctx.connect_by_name::<Message>(link.peer, PORT));
            let timer = ctx.arm(self.connect_timeout, Tag::with(tags::CONNECT_TIMEOUT, id.into()));
            self.links.insert(conn, link);
            self.outgoing.insert(
                link,
                Connection { conn, id, timer, ephemeral_id: None, unsent: Some(Vec::new()) },
            );
        }
    }

    /// Whether this is a node's lasting connection to another, which outlives request timeouts.
    fn is_managed(&self, link: Link) -> bool {
        self.is_node && link == Link::to(link.peer)
    }

    /// Connects if necessary. The timeout starts when the request is sent.
    pub(crate) fn call(
        &mut self,
        link: Link,
        request: Request,
        token: T,
        timeout: Option<SimDuration>,
        ctx: &mut Ctx<'_>,
    ) {
        self.last_id = self.last_id.wrapping_add(1);
        let id = self.last_id;
        self.pending.insert(id, Pending { link, token, timeout, timer: Timer::NONE });
        if link.peer == ctx.me() {
            let caller = Caller { process: link.peer, conn: None, id };
            return self.received.push_back(Received::Request(caller, request));
        }
        self.connect(link, ctx);
        let connection = self.outgoing.get_mut(&link).expect("it has just connected");
        let conn = connection.conn;
        match &mut connection.unsent {
            Some(unsent) => unsent.push((id, request)),
            None => self.send(conn, id, request, ctx),
        }
    }

    fn send(&mut self, conn: Conn, id: u32, request: Request, ctx: &mut Ctx<'_>) {
        ctx.send::<Message>(conn, Message::Request(id, request));
        if let Some(Pending { timeout: Some(timeout), timer, .. }) = self.pending.get_mut(&id) {
            *timer = ctx.arm(*timeout, Tag::with(tags::REQUEST_TIMEOUT, id.into()));
        }
    }

    pub(crate) fn respond(&mut self, caller: Caller, reply: Reply, ctx: &mut Ctx<'_>) {
        match caller.conn {
            None => self.complete(caller.id, reply, ctx),
            Some(conn) if self.accepted.contains(&conn) => {
                ctx.send::<Message>(conn, Message::Response(caller.id, reply));
            }
            Some(_) => {}
        }
    }

    fn complete(&mut self, id: u32, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(Pending { link, token, timer, .. }) = self.pending.remove(&id) else { return };
        ctx.cancel(timer);
        if let Err(error) = reply {
            ctx.log_call_error(link.peer, error.name());
        }
        self.received.push_back(Received::Response(link.peer, token, reply));
    }

    /// Closes a connection and fails its requests.
    pub(crate) fn close(&mut self, link: Link, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.remove(link, ctx) {
            ctx.close(conn);
        }
    }

    fn remove(&mut self, link: Link, ctx: &mut Ctx<'_>) -> Option<Conn> {
        let Connection { conn, timer, unsent, .. } = self.outgoing.remove(&link)?;
        self.links.remove(&conn);
        ctx.cancel(timer);
        if self.is_managed(link) {
            self.received.push_back(Received::Disconnected(link.peer));
        }
        let error = unsent.map_or(Error::Disconnected, |_| Error::NotConnected);
        let failed = self.pending.iter().filter(|(_, pending)| pending.link == link);
        for id in Vec::from_iter(failed.map(|(id, _)| *id)) {
            self.complete(id, Err(error), ctx);
        }
        Some(conn)
    }

    fn establish(&mut self, conn: Conn, ephemeral_id: Option<u32>, ctx: &mut Ctx<'_>) {
        if let Some(connection) = self.links.get(&conn).and_then(|link| self.outgoing.get_mut(link))
        {
            ctx.cancel(connection.timer);
            connection.ephemeral_id = ephemeral_id;
            for (id, request) in connection.unsent.take().unwrap_or_default() {
                self.send(conn, id, request, ctx);
            }
        }
    }

    fn on_handshake(&mut self, conn: Conn, ephemeral_id: u32, ctx: &mut Ctx<'_>) {
        // A connection belongs to one incarnation of a node.
        let link = Link::to(ctx.peer(conn));
        let known = self.outgoing.get(&link).and_then(|connection| connection.ephemeral_id);
        if known.is_some_and(|known| known < ephemeral_id) {
            self.close(link, ctx);
        }
        if self.accepted.contains(&conn) {
            ctx.send::<Message>(conn, Message::Handshake(ctx.starts()));
        }
        self.establish(conn, Some(ephemeral_id), ctx);
    }

    pub(crate) fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Accepted { .. } => _ = self.accepted.insert(conn),
            ConnEvent::Connected if self.is_node => {
                ctx.send::<Message>(conn, Message::Handshake(ctx.starts()))
            }
            ConnEvent::Connected => self.establish(conn, None, ctx),
            ConnEvent::Message(slot) => match ctx.take::<Message>(slot) {
                Message::Handshake(ephemeral_id) => self.on_handshake(conn, ephemeral_id, ctx),
                Message::Request(id, request) => {
                    let caller = Caller { process: ctx.peer(conn), conn: Some(conn), id };
                    self.received.push_back(Received::Request(caller, request));
                }
                Message::Response(id, reply) => self.complete(id, reply, ctx),
            },
            ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.accepted.remove(&conn);
                if let Some(&link) = self.links.get(&conn) {
                    self.remove(link, ctx);
                }
            }
        }
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let id = u32::try_from(tag.arg).expect("the tag holds an ID");
        let failed = if tag.kind == tags::REQUEST_TIMEOUT {
            let link = self.pending.get(&id).map(|pending| pending.link);
            self.complete(id, Err(Error::TimedOut), ctx);
            link.filter(|link| !self.is_managed(*link))
        } else {
            let mut connecting = self.outgoing.iter().filter(|(_, it)| it.unsent.is_some());
            connecting.find(|(_, connection)| connection.id == id).map(|(link, _)| *link)
        };
        if let Some(link) = failed {
            self.close(link, ctx);
        }
    }
}
