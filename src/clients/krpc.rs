//! Kudu RPC: calls over one connection a server, each with a limit of its own.
//!
//! Here: connections that are made and negotiated when they are needed, calls, how they end.
//! Never here: what is called; whether anybody tries again.
//! Modelled on: Kudu `src/kudu/rpc`: `proxy.cc`, `connection.cc`, `negotiation.cc`.
//! Left out: what is negotiated, calls that a busy server refuses. The server closes a connection
//! that is idle; here its client drops it at the next call, whether the server lived to do so or
//! not.

use std::collections::VecDeque;
use std::marker::PhantomData;

use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Interface, Port, Slot, Tag, Timer, Turn};
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// `kRpcNegotiationTimeoutMs`: until then a connection is there, or it failed.
const NEGOTIATION_MAX: SimDuration = SimDuration::from_secs(3);
/// `ClientNegotiation::Negotiate`: NEGOTIATE, TLS, authentication. The server's process answers
/// them, not its kernel.
const NEGOTIATION_ROUNDS: u8 = 3;

/// `rpc_default_keepalive_time_ms`: for so long a connection may be idle.
const IDLE_MAX: SimDuration = SimDuration::from_secs(65);

const NEGOTIATION: u32 = 0;
const CALL: u32 = 1;

/// What a server can be asked for.
pub trait Service: Clone + 'static {
    /// As upstream calls it.
    const NAME: &'static str;
    /// What is asked.
    type Request: Clone + Send + 'static;
    /// What is answered.
    type Response: Clone + Send + 'static;
    /// Name of the method.
    fn method(request: &Self::Request) -> &'static str;
    /// Bytes on the wire.
    fn request_bytes(request: &Self::Request) -> u32;
    /// Bytes on the wire.
    fn response_bytes(response: &Self::Response) -> u32;
}

/// A service on a connection.
#[derive(Clone, Copy, Debug)]
pub struct Krpc<S>(PhantomData<S>);

/// What travels.
#[derive(Clone)]
pub enum Packet<S: Service> {
    /// A round of a new connection's negotiation, there and back.
    Negotiate(u8),
    /// A call by its number.
    Call(u32, S::Request),
    /// Its answer.
    Reply(u32, S::Response),
}

impl<S: Service> Interface for Krpc<S> {
    const NAME: &'static str = S::NAME;
    const PINGPONG: bool = true;
    type Message = Packet<S>;

    fn kind(packet: &Packet<S>) -> &'static str {
        match packet {
            Packet::Negotiate(_) => "negotiate",
            Packet::Call(_, request) => S::method(request),
            Packet::Reply(..) => "response",
        }
    }

    fn bytes(packet: &Packet<S>) -> u32 {
        match packet {
            Packet::Negotiate(_) => 500,
            Packet::Call(_, request) => S::request_bytes(request),
            Packet::Reply(_, response) => S::response_bytes(response),
        }
    }

    fn turn(packet: &Packet<S>) -> Option<Turn> {
        match packet {
            Packet::Negotiate(_) => None,
            Packet::Call(number, _) => Some(Turn::Asks(*number)),
            Packet::Reply(number, _) => Some(Turn::Answers(*number)),
        }
    }
}

/// A server takes what has arrived: a call with its number, or a step of a negotiation, which is
/// answered here.
pub fn take_call<S: Service>(
    conn: Conn,
    slot: Slot,
    ctx: &mut Ctx<'_>,
) -> Option<(u32, S::Request)> {
    match ctx.take::<Krpc<S>>(slot) {
        Packet::Call(number, request) => return Some((number, request)),
        Packet::Negotiate(round) => ctx.send::<Krpc<S>>(conn, Packet::Negotiate(round)),
        Packet::Reply(..) => {}
    }
    None
}

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ended<R> {
    /// It was answered.
    Answered(R),
    /// `NetworkError`: there is no connection, or no longer; whether the call had been sent.
    Broken(bool),
    /// `TimedOut`: the server may still carry it out.
    TimedOut,
}

#[derive(Clone)]
struct Link<S: Service> {
    conn: Conn,
    /// Until when it has to be there; none: it is.
    limit: Option<Timer>,
    waiting: Vec<Packet<S>>,
    /// Calls that have not been answered, in time or late; and when one last was.
    unanswered: u32,
    heard: Monotonic,
}

impl<S: Service> Link<S> {
    /// So many rounds are over; behind the last one the calls leave that have waited.
    fn negotiate(&mut self, rounds: u8, ctx: &mut Ctx<'_>) {
        if mutation!("kudu/no-negotiation", rounds < NEGOTIATION_ROUNDS, false) {
            return ctx.send::<Krpc<S>>(self.conn, Packet::Negotiate(rounds + 1));
        }
        ctx.cancel(self.limit.take().unwrap_or(Timer::NONE));
        for packet in std::mem::take(&mut self.waiting) {
            ctx.send::<Krpc<S>>(self.conn, packet);
        }
    }
}

/// The calls of one process to servers of a kind.
#[derive(Clone)]
pub struct Calls<S: Service> {
    /// The first of [`Calls::TIMER_KINDS`] tag kinds that belong to it.
    base_kind: u32,
    links: OrdMap<ProcessId, Link<S>>,
    open: OrdMap<u32, (ProcessId, Timer)>,
    last: u32,
    ended: VecDeque<(u32, Ended<S::Response>)>,
}

impl<S: Service> Calls<S> {
    /// Tag kinds that belong to one of them.
    pub const TIMER_KINDS: u32 = 2;

    /// None yet.
    pub fn new(base_kind: u32) -> Calls<S> {
        let (links, open, ended) = (OrdMap::new(), OrdMap::new(), VecDeque::new());
        Calls { base_kind, links, open, last: 0, ended }
    }

    /// Begins a call. Gives its number, under which [`Calls::ended`] tells the end.
    pub fn call(
        &mut self,
        (server, port): (ProcessId, Port),
        request: S::Request,
        patience: SimDuration,
        ctx: &mut Ctx<'_>,
    ) -> u32 {
        self.last += 1;
        let (number, base_kind) = (self.last, self.base_kind);
        let limit = ctx.arm(patience, Tag::with(base_kind + CALL, number.into()));
        self.open.insert(number, (server, limit));
        let heard = ctx.now().monotonic;
        let was_idle =
            |link: &&Link<S>| link.unanswered == 0 && IDLE_MAX <= heard.since(link.heard);
        if let Some(idle) = self.links.get(&server).filter(was_idle) {
            ctx.close(idle.conn);
            self.links.remove(&server);
        }
        let link = self.links.entry(server).or_insert_with(|| {
            let conn = ctx.connect::<Krpc<S>>(server, port);
            let negotiation = Tag::with(base_kind + NEGOTIATION, server.0.into());
            let limit = Some(ctx.arm(NEGOTIATION_MAX, negotiation));
            Link { conn, limit, waiting: Vec::new(), unanswered: 0, heard }
        });
        link.unanswered += 1;
        let packet = Packet::Call(number, request);
        match link.limit {
            None => ctx.send::<Krpc<S>>(link.conn, packet),
            Some(_) => link.waiting.push(packet),
        }
        number
    }

    /// Closes the connections on which nothing is awaited any more: their names are looked up anew.
    pub fn leave_idle(&mut self, ctx: &mut Ctx<'_>) {
        let is_idle = |server: &ProcessId| self.open.iter().all(|(_, (to, _))| to != server);
        for (_, link) in self.links.extract(|server, _| is_idle(server)) {
            ctx.cancel(link.limit.unwrap_or(Timer::NONE));
            ctx.abort(link.conn);
        }
    }

    /// A call that has ended.
    pub fn ended(&mut self) -> Option<(u32, Ended<S::Response>)> {
        self.ended.pop_front()
    }

    fn end(&mut self, number: u32, how: Ended<S::Response>, ctx: &mut Ctx<'_>) {
        if let Some((_, limit)) = self.open.remove(&number) {
            ctx.cancel(limit);
            self.ended.push_back((number, how));
        }
    }

    fn breaks(&mut self, server: ProcessId, ctx: &mut Ctx<'_>) {
        let Some(link) = self.links.remove(&server) else { return };
        let was_there = link.limit.is_none();
        if let Some(limit) = link.limit {
            ctx.cancel(limit);
        }
        let calls = self.open.iter().filter(|(_, (to, _))| *to == server);
        for number in calls.map(|(number, _)| *number).collect::<Vec<_>>() {
            self.end(number, Ended::Broken(was_there), ctx);
        }
    }

    /// What happened to a connection. `false`: it is not one of these.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let Some((server, link)) = self.links.iter_mut().find(|(_, link)| link.conn == conn) else {
            return false;
        };
        match event {
            ConnEvent::Connected => link.negotiate(0, ctx),
            ConnEvent::Message(slot) => match ctx.take::<Krpc<S>>(slot) {
                Packet::Negotiate(round) => link.negotiate(round, ctx),
                Packet::Reply(number, response) => {
                    link.unanswered = link.unanswered.saturating_sub(1);
                    link.heard = ctx.now().monotonic;
                    self.end(number, Ended::Answered(response), ctx);
                }
                Packet::Call(..) => {}
            },
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                let server = *server;
                self.breaks(server, ctx);
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        true
    }

    /// One of its timers went off. `false`: it is not one of these.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let number = u32::try_from(tag.arg).unwrap_or(u32::MAX);
        match tag.kind.checked_sub(self.base_kind) {
            Some(NEGOTIATION) => {
                let server = ProcessId(number);
                if let Some(link) = self.links.get(&server) {
                    ctx.abort(link.conn);
                }
                self.breaks(server, ctx);
            }
            Some(CALL) => self.end(number, Ended::TimedOut, ctx),
            Some(_) | None => return false,
        }
        true
    }

    /// What its timers are called.
    pub const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.base_kind) {
            Some(NEGOTIATION) => Some("connection negotiation time-out"),
            Some(CALL) => Some("RPC time-out"),
            Some(_) | None => None,
        }
    }
}
