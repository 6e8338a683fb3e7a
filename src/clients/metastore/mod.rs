//! Metastore client: one thread's way to whichever Metastore answers.
//!
//! Here: the order of the addresses, rounds of connects, the one repetition of a call.
//! Never here: what a call means; a Metastore's own patience with its database.
//! Modelled on: Hive 4.0.1 `RetryingMetaStoreClient`, `HiveMetaStoreClient.open`,
//! `promoteRandomMetaStoreURI`.
//! Left out: resolvers, methods that are never repeated.

pub mod transactions;
pub mod wire;

use std::collections::VecDeque;

use super::resolver::Resolver;
use super::selector::given_up_after;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, below};
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;
use wire::{HmsMessage, HmsRequest, HmsResponse, ThriftHiveMetastore};

const ORDER: Purpose = Purpose::named("metastore-client/uri-order");

const CONNECT: u32 = 0;
const SOCKET: u32 = 1;
const PAUSE: u32 = 2;

/// What a client is made with.
#[derive(Clone, Debug)]
pub struct MetaStoreOptions {
    /// `metastore.thrift.uris`
    pub uris: Vec<(ProcessId, Port)>,
    /// `metastore.thrift.uri.selection`: RANDOM, not SEQUENTIAL.
    pub random: bool,
    /// `metastore.connect.retries`: rounds over the list.
    pub connect_retries: u32,
    /// `metastore.client.connect.retry.delay`: between rounds, and before a call is repeated.
    pub retry_delay: SimDuration,
    /// `metastore.failure.retries`: repetitions of a call.
    pub failure_retries: u32,
    /// `metastore.client.socket.timeout`
    pub socket_timeout: SimDuration,
    /// `metastore.client.socket.lifetime`; zero: no limit.
    pub socket_lifetime: SimDuration,
    /// `metastore.client.connection.timeout`
    pub connection_timeout: SimDuration,
    /// The address is a name: who resolves it, and how long an answer is kept (none: for ever).
    pub name: Option<(ProcessId, Option<SimDuration>)>,
    /// The first of [`MetaStoreClient::TIMER_KINDS`] tag kinds that belong to it.
    pub base_kind: u32,
}

/// How a call ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Called {
    /// The reply; none: `TTransportException`.
    pub reply: Option<HmsResponse>,
    /// Whether an earlier attempt may have been carried out as well, or the last one.
    pub maybe_executed: bool,
}

#[derive(Clone, Copy, Debug)]
enum Phase {
    /// Nothing under way.
    Rests,
    /// Asking where the n-th address is, in this round.
    Resolves { at: usize, round: u32 },
    /// Connecting to it.
    Connects { conn: Conn, at: usize, round: u32, limit: Timer },
    /// Between two rounds.
    PausesInRound(u32),
    /// The connection is made, and says whose it is.
    Greets { limit: Timer },
    /// The call was sent.
    Calls { limit: Timer },
    /// Before the call is repeated.
    PausesBeforeRepeat,
}

/// One `RetryingMetaStoreClient`. It makes one call at a time.
#[derive(Clone, Debug)]
pub struct MetaStoreClient {
    options: MetaStoreOptions,
    /// The addresses in the present order.
    order: Vec<usize>,
    conn: Option<Conn>,
    phase: Phase,
    call: Option<HmsRequest>,
    number: u32,
    failures: u32,
    sent: bool,
    /// `lastConnectionTime`
    opened: Option<Monotonic>,
    shuffles: u64,
    resolver: Option<Resolver>,
    ended: VecDeque<Called>,
}

impl MetaStoreClient {
    /// Tag kinds that belong to one client.
    pub const TIMER_KINDS: u32 = 3;

    /// A client that has no connection yet.
    pub fn new(options: MetaStoreOptions) -> MetaStoreClient {
        let tag = Tag::new(options.base_kind + CONNECT);
        MetaStoreClient {
            order: (0..options.uris.len()).collect(),
            resolver: options.name.map(|(server, keeps)| Resolver::new(server, keeps, tag)),
            options,
            conn: None,
            phase: Phase::Rests,
            call: None,
            number: 0,
            failures: 0,
            sent: false,
            opened: None,
            shuffles: 0,
            ended: VecDeque::new(),
        }
    }

    /// How the last call ended.
    pub fn ended(&mut self) -> Option<Called> {
        self.ended.pop_front()
    }

    /// The next call has a new session, as that of a new client would.
    pub fn end_session(&mut self, ctx: &mut Ctx<'_>) {
        self.opened = None;
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
    }

    /// Makes a call.
    pub fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) {
        (self.call, self.failures, self.sent) = (Some(request), 0, false);
        let (now, lifetime) = (ctx.now().monotonic, self.options.socket_lifetime);
        if !lifetime.is_zero()
            && self.opened.is_some_and(|opened| {
                mutation!("hms/no-socket-lifetime", lifetime <= now.since(opened), false)
            })
        {
            return self.reconnect(ctx);
        }
        if self.conn.is_some() {
            return self.send(ctx);
        }
        if self.opened.is_some() {
            return self.fails(ctx); // it writes to a closed socket first
        }
        if self.shuffles == 0 && self.options.random {
            for last in (1..self.order.len()).rev() {
                let other = self.draw(last as u64 + 1, ctx);
                self.order.swap(last, other);
            }
        }
        self.connect(0, 0, ctx);
    }

    fn draw(&mut self, bound: u64, ctx: &Ctx<'_>) -> usize {
        self.shuffles += 1;
        let ordinal = u64::from(self.options.base_kind) << 32 | self.shuffles;
        usize::try_from(below(ctx.dice(ORDER, ordinal).first(), bound)).expect("an address")
    }

    const fn tag(&self, kind: u32) -> Tag {
        Tag::new(self.options.base_kind + kind)
    }

    fn send(&mut self, ctx: &mut Ctx<'_>) {
        let Some(request) = self.call else { return };
        self.sent = true;
        self.phase = Phase::Calls { limit: self.ask(request, ctx) };
    }

    fn ask(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) -> Timer {
        self.number += 1;
        if let Some(conn) = self.conn {
            ctx.send::<ThriftHiveMetastore>(conn, HmsMessage::Call(self.number, request));
        }
        ctx.arm(given_up_after(self.options.socket_timeout), self.tag(SOCKET))
    }

    fn reconnect(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
        if self.options.random && 1 < self.order.len() {
            let other = 1 + self.draw(self.order.len() as u64 - 1, ctx);
            self.order.swap(0, other); // `promoteRandomMetaStoreURI`
        }
        self.connect(0, 0, ctx);
    }

    /// `open`: every address, and all of them again after a pause.
    fn connect(&mut self, at: usize, round: u32, ctx: &mut Ctx<'_>) {
        let Some((process, port)) = self.order.get(at).map(|at| self.options.uris[*at]) else {
            if round + 1 < self.options.connect_retries {
                self.phase = Phase::PausesInRound(round + 1);
                ctx.arm(self.options.retry_delay, self.tag(PAUSE));
            } else {
                self.fails(ctx);
            }
            return;
        };
        let process = match &mut self.resolver {
            None => process,
            Some(resolver) => match resolver.resolve(ctx) {
                Some(process) => process,
                None => return self.phase = Phase::Resolves { at, round },
            },
        };
        self.open((process, port), (at, round), ctx);
    }

    fn open(
        &mut self,
        (process, port): (ProcessId, Port),
        (at, round): (usize, u32),
        ctx: &mut Ctx<'_>,
    ) {
        let conn = ctx.connect::<ThriftHiveMetastore>(process, port);
        let limit = ctx.arm(given_up_after(self.options.connection_timeout), self.tag(CONNECT));
        self.phase = Phase::Connects { conn, at, round, limit };
    }

    /// A `TTransportException`: reconnects and calls again, or gives up.
    fn fails(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
        if mutation!("hms/no-client-retry", self.failures < self.options.failure_retries, false) {
            self.failures += 1;
            self.phase = Phase::PausesBeforeRepeat;
            ctx.arm(self.options.retry_delay, self.tag(PAUSE));
            return;
        }
        self.end(None);
    }

    fn end(&mut self, reply: Option<HmsResponse>) {
        let maybe_executed = self.sent && (reply.is_none() || 0 < self.failures);
        self.phase = Phase::Rests;
        self.call = None;
        self.ended.push_back(Called { reply, maybe_executed });
    }

    /// What happened to a connection. False: it is not this client's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        if let Phase::Resolves { at, round } = self.phase
            && let Some(resolver) = &mut self.resolver
            && let Some(answer) = resolver.on_connection((conn, event), ctx)
        {
            match answer {
                Some(process) => {
                    let (_, port) = self.options.uris[self.order[at]];
                    self.open((process, port), (at, round), ctx);
                }
                None => self.connect(at + 1, round, ctx), // `UnknownHostException`
            }
            return true;
        }
        if let Phase::Connects { conn: new, at, round, limit } = self.phase
            && new == conn
        {
            match event {
                ConnEvent::Connected => {
                    ctx.cancel(limit);
                    (self.conn, self.opened) = (Some(conn), Some(ctx.now().monotonic));
                    self.phase = Phase::Greets { limit: self.ask(HmsRequest::SetUgi, ctx) };
                }
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => {
                    ctx.cancel(limit);
                    self.connect(at + 1, round, ctx);
                }
                ConnEvent::Accepted { .. } | ConnEvent::Message(_) | ConnEvent::Drained => {}
            }
            return true;
        }
        if self.conn != Some(conn) {
            return false;
        }
        match event {
            ConnEvent::Message(slot) => {
                let message = ctx.take::<ThriftHiveMetastore>(slot);
                match (message, self.phase) {
                    (HmsMessage::Reply(number, _), Phase::Greets { limit })
                        if number == self.number =>
                    {
                        ctx.cancel(limit);
                        self.send(ctx);
                    }
                    (HmsMessage::Reply(number, reply), Phase::Calls { limit })
                        if number == self.number =>
                    {
                        ctx.cancel(limit);
                        self.end(Some(reply));
                    }
                    // `BAD_SEQUENCE_ID`: of a call that was given up. What follows is garbage.
                    (_, phase) => {
                        self.conn = None;
                        ctx.close(conn);
                        if let Phase::Calls { limit } = phase {
                            ctx.cancel(limit);
                            self.end(None);
                        }
                    }
                }
            }
            ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed
            | ConnEvent::Refused
            | ConnEvent::Unreachable => {
                self.conn = None;
                if let Phase::Calls { limit } | Phase::Greets { limit } = self.phase {
                    ctx.cancel(limit);
                    self.fails(ctx);
                }
            }
            ConnEvent::Connected | ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        true
    }

    /// A timer went off. False: it is not this client's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let Some(kind) = tag.kind.checked_sub(self.options.base_kind) else { return false };
        match (kind, self.phase) {
            (CONNECT, Phase::Connects { conn, at, round, .. }) => {
                ctx.abort(conn);
                self.connect(at + 1, round, ctx);
            }
            (CONNECT, Phase::Resolves { at, round }) => {
                if self.resolver.as_mut().is_none_or(|resolver| resolver.on_timer(ctx)) {
                    self.connect(at + 1, round, ctx);
                }
            }
            // `RetryingMetaStoreClient` closes a socket only to repeat a call.
            (SOCKET, Phase::Calls { .. })
                if mutation!(
                    "hms/close-on-last-timeout",
                    self.options.failure_retries <= self.failures,
                    false
                ) =>
            {
                self.end(None);
            }
            (SOCKET, Phase::Calls { .. } | Phase::Greets { .. }) => self.fails(ctx),
            (PAUSE, Phase::PausesInRound(round)) => self.connect(0, round, ctx),
            (PAUSE, Phase::PausesBeforeRepeat) => self.reconnect(ctx),
            _ => return kind < MetaStoreClient::TIMER_KINDS,
        }
        true
    }

    /// What its timers are called.
    pub const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind) {
            Some(CONNECT) => Some("metastore client connect time-out"),
            Some(SOCKET) => Some("metastore client socket time-out"),
            Some(PAUSE) => Some("metastore client retry delay"),
            Some(_) | None => None,
        }
    }
}
