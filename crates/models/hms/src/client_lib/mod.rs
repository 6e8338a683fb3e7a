//! The Hive Metastore client: URI selection, connect retries and call retries.
//!
//! Follows Hive 4.0.1 `RetryingMetaStoreClient`, `HiveMetaStoreClient.open` and
//! `promoteRandomMetaStoreURI`. URI resolver hooks and non-retriable methods are not modelled.

pub mod transactions;
pub mod wire;

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;
use hadr_core::rpc::resolver::Resolver;
use hadr_core::rpc::selector::with_timer_slack;
use wire::{HmsMessage, HmsRequest, HmsResponse, ThriftHiveMetastore};

const ORDER: Purpose = Purpose::named("metastore-client/uri-order");

const CONNECT: u32 = 0;
const SOCKET: u32 = 1;
const PAUSE: u32 = 2;

#[derive(Clone, Debug)]
pub struct MetaStoreOptions {
    /// `metastore.thrift.uris`
    pub uris: Vec<(ProcessId, Port)>,
    /// `metastore.thrift.uri.selection`: RANDOM, not SEQUENTIAL.
    pub random: bool,
    /// `metastore.connect.retries`: passes over the URI list.
    pub connect_retries: u32,
    /// `metastore.client.connect.retry.delay`: the pause between passes and before a call is
    /// retried.
    pub retry_delay: SimDuration,
    /// `metastore.failure.retries`: retries per call.
    pub failure_retries: u32,
    /// `metastore.client.socket.timeout`
    pub socket_timeout: SimDuration,
    /// `metastore.client.socket.lifetime`; zero: no limit.
    pub socket_lifetime: SimDuration,
    /// `metastore.client.connection.timeout`
    pub connection_timeout: SimDuration,
    /// If the URI is a DNS name: the DNS server and the cache TTL (`None` caches forever).
    pub name: Option<(ProcessId, Option<SimDuration>)>,
    /// The first of the `MetaStoreClient::TIMER_KINDS` tag kinds reserved for the client.
    pub base_kind: u32,
}

/// How a call ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallResult {
    /// The reply, or `None` for a `TTransportException`.
    pub reply: Option<HmsResponse>,
    /// Whether an attempt that got no reply may have executed.
    pub maybe_executed: bool,
}

#[derive(Clone, Copy, Debug)]
enum Phase {
    Idle,
    /// Resolving the URI at index `at`.
    Resolving {
        at: usize,
        round: u32,
    },
    Connecting {
        conn: Conn,
        at: usize,
        round: u32,
        timer: Timer,
    },
    /// Sleeping before the given pass over the URIs.
    ConnectBackoff(u32),
    /// Connected and waiting for the reply to `set_ugi`.
    SettingUgi {
        at: usize,
        round: u32,
        timer: Timer,
    },
    Calling {
        timer: Timer,
    },
    RetryBackoff,
}

/// One `RetryingMetaStoreClient`. It makes one call at a time.
#[derive(Clone, Debug)]
pub struct MetaStoreClient {
    options: MetaStoreOptions,
    /// Indices into `uris`, in the order to try them.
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
    ended: VecDeque<CallResult>,
}

impl MetaStoreClient {
    /// Tag kinds that belong to one client.
    pub const TIMER_KINDS: u32 = 3;

    /// A client that has no connection yet.
    pub fn new(options: MetaStoreOptions) -> MetaStoreClient {
        let tag = Tag::new(options.base_kind + CONNECT);
        MetaStoreClient {
            order: (0..options.uris.len()).collect(),
            resolver: options.name.map(|(server, ttl)| Resolver::new(server, ttl, tag)),
            options,
            conn: None,
            phase: Phase::Idle,
            call: None,
            number: 0,
            failures: 0,
            sent: false,
            opened: None,
            shuffles: 0,
            ended: VecDeque::new(),
        }
    }

    /// Takes the result of a completed call.
    pub fn ended(&mut self) -> Option<CallResult> {
        self.ended.pop_front()
    }

    /// Closes the connection, so that the next call behaves like a new client's.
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
            ctx.log_error("TTransportException: the socket is closed");
            return self.on_transport_error(ctx); // the first attempt hits the closed socket
        }
        if self.shuffles == 0 && self.options.random {
            for last in (1..self.order.len()).rev() {
                let other = self.random_index(last as u64 + 1, ctx);
                self.order.swap(last, other);
            }
        }
        self.connect(0, 0, ctx);
    }

    fn random_index(&mut self, bound: u64, ctx: &Ctx<'_>) -> usize {
        self.shuffles += 1;
        let ordinal = u64::from(self.options.base_kind) << 32 | self.shuffles;
        usize::try_from(below(ctx.random(ORDER, ordinal).first(), bound)).expect("the index fits")
    }

    const fn tag(&self, kind: u32) -> Tag {
        Tag::new(self.options.base_kind + kind)
    }

    fn send(&mut self, ctx: &mut Ctx<'_>) {
        let Some(request) = self.call else { return };
        self.sent = true;
        self.phase = Phase::Calling { timer: self.send_request(request, ctx) };
    }

    fn send_request(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) -> Timer {
        self.number += 1;
        if let Some(conn) = self.conn {
            ctx.send::<ThriftHiveMetastore>(conn, HmsMessage::Call(self.number, request));
        }
        ctx.arm(with_timer_slack(self.options.socket_timeout), self.tag(SOCKET))
    }

    fn reconnect(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
        if self.options.random && 1 < self.order.len() {
            let other = 1 + self.random_index(self.order.len() as u64 - 1, ctx);
            self.order.swap(0, other); // `promoteRandomMetaStoreURI`
        }
        self.connect(0, 0, ctx);
    }

    /// `open`: tries each URI in turn, pausing between passes.
    fn connect(&mut self, at: usize, round: u32, ctx: &mut Ctx<'_>) {
        let Some((process, port)) = self.order.get(at).map(|at| self.options.uris[*at]) else {
            if round + 1 < self.options.connect_retries {
                self.phase = Phase::ConnectBackoff(round + 1);
                ctx.arm(self.options.retry_delay, self.tag(PAUSE));
            } else {
                self.on_transport_error(ctx);
            }
            return;
        };
        let process = match &mut self.resolver {
            None => process,
            Some(resolver) => match resolver.resolve(ctx) {
                Some(process) => process,
                None => return self.phase = Phase::Resolving { at, round },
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
        let conn = ctx.connect_by_name::<ThriftHiveMetastore>(process, port);
        let timer = ctx.arm(with_timer_slack(self.options.connection_timeout), self.tag(CONNECT));
        self.phase = Phase::Connecting { conn, at, round, timer };
    }

    fn log_connect_error(&self, at: usize, error: &str, ctx: &mut Ctx<'_>) {
        let error = format_args!("TTransportException: {error}");
        match self.resolver {
            None => ctx.log_call_error(self.options.uris[self.order[at]].0, error),
            Some(_) => ctx.log_error(error),
        }
    }

    /// A `TTransportException`: reconnects and calls again, or gives up.
    fn on_transport_error(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
        if mutation!("hms/no-client-retry", self.failures < self.options.failure_retries, false) {
            self.failures += 1;
            self.phase = Phase::RetryBackoff;
            ctx.arm(self.options.retry_delay, self.tag(PAUSE));
            return;
        }
        self.end(None);
    }

    fn end(&mut self, reply: Option<HmsResponse>) {
        let maybe_executed = self.sent && (reply.is_none() || 0 < self.failures);
        self.phase = Phase::Idle;
        self.call = None;
        self.ended.push_back(CallResult { reply, maybe_executed });
    }

    /// Handles a connection event. Returns `false` if the connection is not this client's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        if let Phase::Resolving { at, round } = self.phase
            && let Some(resolver) = &mut self.resolver
            && let Some(answer) = resolver.on_connection((conn, event), ctx)
        {
            match answer {
                Some(process) => {
                    let (_, port) = self.options.uris[self.order[at]];
                    self.open((process, port), (at, round), ctx);
                }
                None => {
                    ctx.log_error("UnknownHostException");
                    self.connect(at + 1, round, ctx);
                }
            }
            return true;
        }
        if let Phase::Connecting { conn: new, at, round, timer } = self.phase
            && new == conn
        {
            match event {
                ConnEvent::Connected => {
                    ctx.cancel(timer);
                    (self.conn, self.opened) = (Some(conn), Some(ctx.now().monotonic));
                    let timer = self.send_request(HmsRequest::SetUgi, ctx);
                    self.phase = Phase::SettingUgi { at, round, timer };
                }
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => {
                    ctx.cancel(timer);
                    self.log_connect_error(at, event.error_message(), ctx);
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
                    (HmsMessage::Reply(number, _), Phase::SettingUgi { timer, .. })
                        if number == self.number =>
                    {
                        ctx.cancel(timer);
                        self.send(ctx);
                    }
                    (HmsMessage::Reply(number, reply), Phase::Calling { timer })
                        if number == self.number =>
                    {
                        ctx.cancel(timer);
                        if let Some(exception) = reply.exception() {
                            ctx.log_error(exception);
                        }
                        self.end(Some(reply));
                    }
                    // `BAD_SEQUENCE_ID`: a late reply to an abandoned call has desynchronised the
                    // stream.
                    (_, phase) => {
                        self.conn = None;
                        ctx.close(conn);
                        if let Phase::Calling { timer } = phase {
                            ctx.log_error("TApplicationException: out of sequence response");
                            ctx.cancel(timer);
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
                // A rejected token fails `open` for this URI only, and the next server may know it.
                if let (ConnEvent::Refused, Phase::SettingUgi { at, round, timer }) =
                    (event, self.phase)
                {
                    ctx.cancel(timer);
                    self.connect(at + 1, round, ctx);
                } else if let Phase::Calling { timer } | Phase::SettingUgi { timer, .. } =
                    self.phase
                {
                    ctx.log_error(format_args!("TTransportException: {}", event.error_message()));
                    ctx.cancel(timer);
                    self.on_transport_error(ctx);
                }
            }
            ConnEvent::Connected | ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        true
    }

    /// Handles a timer. Returns `false` if it is not this client's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let Some(kind) = tag.kind.checked_sub(self.options.base_kind) else { return false };
        if let (SOCKET, Phase::Calling { .. } | Phase::SettingUgi { .. }) = (kind, self.phase) {
            ctx.log_error("TTransportException: Read timed out");
        }
        match (kind, self.phase) {
            (CONNECT, Phase::Connecting { conn, at, round, .. }) => {
                ctx.abort(conn);
                self.log_connect_error(at, "connect timeout", ctx);
                self.connect(at + 1, round, ctx);
            }
            (CONNECT, Phase::Resolving { at, round }) => {
                if self.resolver.as_mut().is_none_or(|resolver| resolver.on_timer(ctx)) {
                    ctx.log_error("UnknownHostException");
                    self.connect(at + 1, round, ctx);
                }
            }
            // `RetryingMetaStoreClient` closes a socket only to repeat a call.
            (SOCKET, Phase::Calling { .. })
                if mutation!(
                    "hms/close-on-last-timeout",
                    self.options.failure_retries <= self.failures,
                    false
                ) =>
            {
                self.end(None);
            }
            (SOCKET, Phase::Calling { .. } | Phase::SettingUgi { .. }) => {
                self.on_transport_error(ctx)
            }
            (PAUSE, Phase::ConnectBackoff(round)) => self.connect(0, round, ctx),
            (PAUSE, Phase::RetryBackoff) => self.reconnect(ctx),
            _ => return kind < MetaStoreClient::TIMER_KINDS,
        }
        true
    }

    /// The display name of one of this client's timers.
    pub const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind) {
            Some(CONNECT) => Some("metastore client connect time-out"),
            Some(SOCKET) => Some("metastore client socket time-out"),
            Some(PAUSE) => Some("metastore client retry delay"),
            Some(_) | None => None,
        }
    }
}
