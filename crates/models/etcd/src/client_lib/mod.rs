//! The client library, which any process can embed.
//!
//! The owner passes every input to [`Client::on_input`] first, starts calls with [`Client::call`],
//! and collects their replies with [`Client::poll`]. Follows etcd `client/v3/retry.go`.

mod transport;

use std::collections::VecDeque;
use std::marker::PhantomData;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{ConnEvent, Ctx, Input, Purpose, SimDuration, Tag, Timer};
use transport::Transport;

use crate::api::{Error, Frame, Http2, Reply, Request, Response, Service, is_disconnect};

/// The number of timer kinds that a client uses, from its `base_kind`.
pub const TIMER_KINDS: u32 = 8;
const RETRY_WAIT: SimDuration = SimDuration::from_millis(25);
const FIRST_ENDPOINT: Purpose = Purpose::named("etcd/first-endpoint");

/// Which library's behaviour to follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Policy {
    /// clientv3: connects to all endpoints and uses them in turn. Calls wait for a connection.
    /// Reads are retried, but a write is sent at most once.
    Etcd,
    /// client-go: one connection, opened on demand. A failure ends its calls, and the next call
    /// tries the next address.
    Kubernetes,
}

impl Policy {
    const fn connect_timeout(self) -> SimDuration {
        SimDuration::from_secs(if matches!(self, Policy::Etcd) { 20 } else { 10 })
    }

    const fn ping_timeout(self) -> SimDuration {
        SimDuration::from_secs(if matches!(self, Policy::Etcd) { 10 } else { 15 })
    }
}

#[derive(Clone, Copy, Debug)]
enum TimerKind {
    Deadline,
    Retry,
    Connect,
    Backoff,
    Ping,
    PingAck,
    User,
    Hedge,
}

const TIMERS: [(TimerKind, &str); 8] = [
    (TimerKind::Deadline, "request deadline"),
    (TimerKind::Retry, "read retry wait"),
    (TimerKind::Connect, "dial timeout"),
    (TimerKind::Backoff, "reconnection back-off"),
    (TimerKind::Ping, "HTTP/2 ping interval"),
    (TimerKind::PingAck, "HTTP/2 ping timeout"),
    (TimerKind::User, "TCP_USER_TIMEOUT"),
    (TimerKind::Hedge, "etcd request timeout"),
];

fn timer(base_kind: u32, tag: Tag) -> Option<(TimerKind, &'static str)> {
    TIMERS.get(tag.kind.checked_sub(base_kind)? as usize).copied()
}

/// Like [`Client::tag_name`], for an owner that has not created its client yet.
pub fn timer_name(base_kind: u32, tag: Tag) -> Option<&'static str> {
    timer(base_kind, tag).map(|(_, name)| name)
}

#[derive(Clone, Debug)]
struct Call<T> {
    token: T,
    request: Request,
    deadline: Timer,
    hedge: Timer,
    /// The sum of the hedging delays so far.
    hedged_for: SimDuration,
    /// The transport on which it is in flight.
    sent_on: Option<usize>,
}

/// A client of service `S`. Each call carries a token `T`, which is returned with its reply.
#[derive(Clone, Debug)]
pub struct Client<S, T> {
    policy: Policy,
    base_kind: u32,
    transports: Vec<Transport>,
    /// The transport to try first.
    next: usize,
    hedge_after: Option<SimDuration>,
    calls: OrdMap<u32, Call<T>>,
    last_stream: u32,
    replies: VecDeque<(T, Reply)>,
    service: PhantomData<S>,
}

impl<S: Service, T: Clone> Client<S, T> {
    /// # Panics
    /// If there are no endpoints.
    pub fn new(policy: Policy, endpoints: &[ProcessId], base_kind: u32) -> Client<S, T> {
        assert!(!endpoints.is_empty(), "builders check that there is a server");
        let transport =
            |(at, server): (u64, &ProcessId)| Transport::new(*server, Tag::with(base_kind, at));
        Client {
            policy,
            base_kind,
            transports: (0..).zip(endpoints).map(transport).collect(),
            next: 0,
            hedge_after: None,
            calls: OrdMap::new(),
            last_stream: 0,
            replies: VecDeque::new(),
            service: PhantomData,
        }
    }

    /// Repeats a call that fails or is unanswered after `delay`, avoiding slow endpoints, and
    /// accepts the first response to any attempt. Only for idempotent requests, and not for
    /// watches. clientv3 has no such mode.
    #[must_use]
    pub const fn hedging(mut self, delay: SimDuration) -> Client<S, T> {
        self.hedge_after = Some(delay);
        self
    }

    /// Starts a call, which yields exactly one reply. A watch yields events until an error.
    pub fn call(
        &mut self,
        token: T,
        request: Request,
        timeout: Option<SimDuration>,
        ctx: &mut Ctx<'_>,
    ) {
        self.last_stream += 1;
        let tag = self.tag(TimerKind::Deadline, self.last_stream);
        let deadline = timeout.map_or(Timer::NONE, |timeout| ctx.arm(timeout, tag));
        let (hedge, hedged_for) = (Timer::NONE, SimDuration::ZERO);
        let call = Call { token, request, deadline, hedge, hedged_for, sent_on: None };
        self.calls.insert(self.last_stream, call);
        self.arm_hedge(self.last_stream, ctx);
        self.send(self.last_stream, ctx);
    }

    /// Whether any server has completed the HTTP/2 handshake.
    pub fn is_connected(&self) -> bool {
        self.transports.iter().any(|transport| transport.is_ready)
    }

    /// Drops all calls and connections, as the end of the process does. `Input::Started` opens the
    /// client again.
    pub fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.transports.iter_mut().for_each(|transport| transport.reset(ctx));
        for call in std::mem::take(&mut self.calls).into_values() {
            ctx.cancel(call.deadline);
            ctx.cancel(call.hedge);
        }
        self.replies.clear();
    }

    /// Returns the next reply.
    pub fn poll(&mut self) -> Option<(T, Reply)> {
        self.replies.pop_front()
    }

    /// Returns whether the input was the client's own. `Started` is used but not consumed.
    pub fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        if input == Input::Started && self.policy == Policy::Etcd {
            let word = ctx.random(FIRST_ENDPOINT, self.base_kind.into()).first();
            self.next = usize::from(word.to_le_bytes()[0]) % self.transports.len();
            self.transports.iter_mut().for_each(|it| it.dial::<S>(self.policy, ctx));
        } else if let Input::Connection(conn, event) = input
            && let Some(at) = self.transports.iter().position(|it| it.conn == Some(conn))
        {
            self.on_connection(at, event, ctx);
            return true;
        } else if let Input::Timer(tag) = input
            && let Some((kind, _)) = timer(self.base_kind, tag)
        {
            self.on_timer(kind, u32::try_from(tag.arg).expect("the tag holds an index"), ctx);
            return true;
        }
        false
    }

    /// The name of one of the client's timers.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        timer_name(self.base_kind, tag)
    }

    fn tag(&self, kind: TimerKind, stream: u32) -> Tag {
        Tag::with(self.base_kind + kind as u32, stream.into())
    }

    fn arm_hedge(&mut self, stream: u32, ctx: &mut Ctx<'_>) {
        let tag = self.tag(TimerKind::Hedge, stream);
        if let Some(delay) = self.hedge_after
            && let Some(call) = self.calls.get_mut(&stream)
        {
            // Back off, so that repeated requests do not overload a slow cluster.
            let delay = delay.max(call.hedged_for.scaled(1, 4));
            call.hedged_for = call.hedged_for.saturating_add(delay);
            call.hedge = ctx.arm(delay, tag);
        }
    }

    fn hedge(&mut self, stream: u32, ctx: &mut Ctx<'_>) {
        if let Some(at) = self.calls.get_mut(&stream).and_then(|call| call.sent_on.take()) {
            self.transports[at].slow_at = Some(ctx.now().monotonic);
            self.send(stream, ctx);
        }
        self.arm_hedge(stream, ctx);
    }

    fn send(&mut self, stream: u32, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get_mut(&stream).filter(|call| call.sent_on.is_none()) else {
            return;
        };
        let count = self.transports.len();
        let order = (0..count).map(|offset| (self.next + offset) % count);
        let ready = order.filter(|at| self.transports[*at].is_ready);
        call.sent_on = ready.min_by_key(|at| self.transports[*at].slow_at);
        if let Some(at) = call.sent_on {
            self.next = (at + 1) % count;
            self.transports[at].send::<S>(
                Frame::Request(stream, call.request.clone()),
                self.policy,
                ctx,
            );
        } else if self.policy == Policy::Kubernetes && self.transports[self.next].conn.is_none() {
            self.transports[self.next].dial::<S>(self.policy, ctx);
        }
    }

    fn streams_on(&self, transport: Option<usize>) -> Vec<u32> {
        let calls = self.calls.iter().filter(|(_, call)| call.sent_on == transport);
        calls.map(|(stream, _)| *stream).collect()
    }

    fn on_connection(&mut self, at: usize, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if is_disconnect(event) {
            return self.on_failure(at, ctx);
        }
        let ConnEvent::Message(slot) = event else { return };
        self.transports[at].on_frame(ctx);
        match ctx.take::<Http2<S>>(slot) {
            Frame::Settings => self.streams_on(None).into_iter().for_each(|it| self.send(it, ctx)),
            Frame::Reply(stream, reply) => {
                if reply.is_ok() {
                    self.transports[at].slow_at = None;
                }
                self.on_reply(stream, reply, ctx);
            }
            Frame::Request(..) | Frame::Ping | Frame::PingAck => {}
        }
    }

    fn on_failure(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        let was_ready = self.transports[at].is_ready;
        self.transports[at].close(ctx);
        for stream in self.streams_on(Some(at)) {
            self.on_reply(stream, Err(Error::ConnectionLost), ctx);
        }
        match self.policy {
            Policy::Etcd if was_ready => self.transports[at].dial::<S>(self.policy, ctx),
            Policy::Etcd => self.transports[at].back_off(ctx),
            Policy::Kubernetes => {
                self.next = (at + 1) % self.transports.len();
                for stream in self.streams_on(None) {
                    self.finish(stream, Err(Error::NotSent), ctx);
                }
            }
        }
    }

    fn on_reply(&mut self, stream: u32, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get_mut(&stream) else { return };
        let is_read =
            matches!(call.request, Request::Range(_) | Request::Page(..) | Request::Health);
        match reply {
            Ok(Response::Events(_)) => self.replies.push_back((call.token.clone(), reply)),
            Err(_) if is_read && self.policy == Policy::Etcd || self.hedge_after.is_some() => {
                call.sent_on = None;
                ctx.arm(RETRY_WAIT, self.tag(TimerKind::Retry, stream));
            }
            Ok(_) | Err(_) => self.finish(stream, reply, ctx),
        }
    }

    fn finish(&mut self, stream: u32, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.remove(&stream) else { return };
        ctx.cancel(call.deadline);
        if self.hedge_after.is_some() {
            ctx.cancel(call.hedge);
        }
        match (&reply, call.sent_on) {
            (Err(error), Some(at)) => ctx.log_call_error(self.transports[at].server, error),
            (Err(error), None) => ctx.log_error(error),
            (Ok(_), _) => {}
        }
        self.replies.push_back((call.token, reply));
    }

    /// `index` is that of a stream or a transport, depending on the kind.
    fn on_timer(&mut self, kind: TimerKind, index: u32, ctx: &mut Ctx<'_>) {
        let at = index as usize;
        match kind {
            TimerKind::Deadline => {
                let sent_on = self.calls.get(&index).and_then(|call| call.sent_on);
                let may_be_sent = sent_on.is_some() || self.hedge_after.is_some();
                self.finish(
                    index,
                    Err(if may_be_sent { Error::DeadlineExceeded } else { Error::NotSent }),
                    ctx,
                );
            }
            TimerKind::Retry => self.send(index, ctx),
            TimerKind::Hedge => self.hedge(index, ctx),
            TimerKind::Backoff => self.transports[at].dial::<S>(self.policy, ctx),
            TimerKind::Ping => self.transports[at].ping::<S>(self.policy, ctx),
            TimerKind::User if !self.transports[at].on_user_timeout(self.policy, ctx) => {}
            TimerKind::Connect | TimerKind::PingAck | TimerKind::User => self.on_failure(at, ctx),
        }
    }
}
