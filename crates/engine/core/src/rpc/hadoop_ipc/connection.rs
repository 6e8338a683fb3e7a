//! One client connection: connecting under its monitor, read timeouts, pings and idle close.
//!
//! Follows Hadoop `ipc/Client.Connection` (`setupConnection`, `waitForWork`, `markClosed`).

use std::collections::VecDeque;

use super::client::TimerKind;
use super::linear_retry::LinearRetry;
use super::policy::ConnectionKey;
use super::reversible_queue::ReversibleQueue;
use super::wire::{
    Attempt, CallId, CallOutcome, ClientId, Completion, FATAL_CALL, LocalFailure, RemoteException,
    Rpc, RpcInterface,
};
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Port, Slot, Tag, Timer};
use crate::engine::random::rng::Purpose;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;
use crate::rpc::selector::with_timer_slack;

const PAUSE: Purpose = Purpose::named("ipc/connect-pause");

/// A caller that holds or waits for the connection's monitor, its request not sent yet.
#[derive(Clone)]
pub(super) struct Caller<P: RpcInterface> {
    client: ClientId,
    attempt: Attempt,
    state_id: P::StateId,
    request: P::Request,
}

/// A call waiting for its response.
#[derive(Clone, Copy)]
struct PendingCall {
    call: CallId,
    abandoned: bool,
}

/// The state of an open connection's reader thread.
#[derive(Clone, Copy)]
struct Reader {
    /// When the current read began or, if idle, when the last response arrived.
    since: Monotonic,
    /// Time waited so far, in whole socket timeouts.
    waited: SimDuration,
    /// Serves both the read and idle timeouts. It is rearmed if it fires early, so responses need
    /// not reset it, except for periodic calls.
    timer: Timer,
    due: Monotonic,
    /// The peer closed the connection while it was idle.
    ended: Option<LocalFailure>,
}

impl Reader {
    #[inline]
    fn wakes_by(&self, deadline: Monotonic) -> bool {
        self.timer != Timer::NONE && self.due <= deadline
    }
}

#[derive(Clone, Copy)]
enum State {
    /// No call has been made yet.
    New,
    /// The first queued caller holds the monitor while connecting or sleeping between attempts.
    Connecting {
        timeouts: u32,
        failures: u32,
        timer: Timer,
    },
    Open(Reader),
}

/// A connection's status after an input.
pub(super) enum Step {
    Continue,
    /// The connection failed, along with `calls`. Queued callers need a new one.
    Ended {
        failure: LocalFailure,
        calls: Vec<CallId>,
    },
    /// The connection closed with no calls pending.
    ClosedIdle,
}

#[derive(Clone)]
pub(super) struct Connection<P: RpcInterface> {
    pub(super) key: ConnectionKey,
    pub(super) serial: u64,
    pub(super) conn: Option<Conn>,
    pub(super) queue: ReversibleQueue<Caller<P>>,
    tag_base: u32,
    /// The read timeout while calls are pending. Zero means none.
    read_timeout: SimDuration,
    state: State,
    open: VecDeque<PendingCall>,
    /// Calls come from a periodic task.
    pub(super) is_periodic: bool,
}

impl<P: RpcInterface> Connection<P> {
    pub(super) fn new(key: ConnectionKey, serial: u64, tag_base: u32) -> Connection<P> {
        Connection {
            key,
            serial,
            conn: None,
            queue: ReversibleQueue::new(),
            tag_base,
            read_timeout: with_timer_slack(key.policy.socket_timeout()),
            state: State::New,
            open: VecDeque::new(),
            is_periodic: false,
        }
    }

    /// Creates the next caller's connection after a failed connect.
    ///
    /// HotSpot wakes monitor waiters newest first, and each finds the connection closed and queues
    /// on the next, which reverses the queue. In FIFO order, old calls would hold all callers at a
    /// dead server for hours.
    pub(super) fn successor(self, serial: u64, ctx: &mut Ctx<'_>) -> Connection<P> {
        let mut next = Connection::new(self.key, serial, self.tag_base);
        next.queue = self.queue.reversed();
        next.connect(0, 0, ctx);
        next
    }

    /// Sends a call, or queues it until the connection is open.
    #[inline(always)]
    pub(super) fn add(
        &mut self,
        client: ClientId,
        (attempt, state_id): (Attempt, P::StateId),
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) -> Step {
        let caller = Caller { client, attempt, state_id, request };
        match self.state {
            State::New => {
                self.queue.push_back(caller);
                self.connect(0, 0, ctx);
                Step::Continue
            }
            State::Connecting { .. } => {
                self.queue.push_back(caller);
                Step::Continue
            }
            // An idle connection notices that it was closed only at its next call.
            State::Open(Reader { ended: Some(failure), timer, .. }) => {
                ctx.cancel(timer);
                Step::Ended { failure, calls: vec![attempt.call] }
            }
            State::Open(_) => {
                let was_idle = self.open.is_empty();
                self.send(caller, ctx);
                self.continue_reading(was_idle, ctx);
                Step::Continue
            }
        }
    }

    pub(super) fn abandon(&mut self, call: CallId, ctx: &mut Ctx<'_>) -> Step {
        for open in self.open.iter_mut().filter(|open| open.call == call) {
            open.abandoned = true;
        }
        let Some(position) = self.queue.remove(|caller| caller.attempt.call == call) else {
            return Step::Continue;
        };
        let State::Connecting { timer, .. } = self.state else { return Step::Continue };
        if position > 0 {
            return Step::Continue;
        }
        // The interrupted thread was the one connecting.
        ctx.cancel(timer);
        if let Some(conn) = self.conn.take() {
            ctx.abort(conn);
        }
        Step::Ended { failure: LocalFailure::ConnectTimedOut, calls: Vec::new() }
    }

    pub(super) fn stop(self, ctx: &mut Ctx<'_>) {
        match self.state {
            State::New => {}
            State::Connecting { timer, .. } => {
                ctx.cancel(timer);
                self.conn.into_iter().for_each(|conn| ctx.abort(conn));
            }
            State::Open(reader) => {
                ctx.cancel(reader.timer);
                self.conn.into_iter().for_each(|conn| ctx.close(conn));
            }
        }
    }

    /// Handles any connection event except a message.
    #[inline(never)]
    pub(super) fn on_event(
        &mut self,
        event: ConnEvent,
        retry: Option<&LinearRetry>,
        ctx: &mut Ctx<'_>,
    ) -> Step {
        match (self.state, event) {
            (State::Connecting { timer, .. }, ConnEvent::Connected) => {
                ctx.cancel(timer);
                let since = ctx.now().monotonic;
                let reader = Reader {
                    since,
                    waited: SimDuration::ZERO,
                    timer: Timer::NONE,
                    due: since,
                    ended: None,
                };
                while let Some(caller) = self.queue.pop_front() {
                    self.send(caller, ctx);
                }
                self.arm_read_timer(reader, ctx);
                Step::Continue
            }
            (State::Connecting { .. }, ConnEvent::Unreachable) => {
                self.attempt_failed(LocalFailure::NoRoute, retry, ctx)
            }
            // "Connection timed out" of the kernel is an IOException like a refusal.
            (State::Connecting { .. }, ConnEvent::TimedOut) => {
                self.attempt_failed(LocalFailure::ConnectTimedOut, retry, ctx)
            }
            (
                State::Connecting { .. },
                ConnEvent::Refused | ConnEvent::Reset | ConnEvent::Closed,
            ) => self.attempt_failed(LocalFailure::ConnectRefused, retry, ctx),
            (State::Open(reader), ConnEvent::Closed) => {
                self.on_closed(reader, LocalFailure::Eof, ctx)
            }
            (State::Open(reader), ConnEvent::Reset) => {
                self.on_closed(reader, LocalFailure::Reset, ctx)
            }
            (State::Open(reader), ConnEvent::TimedOut | ConnEvent::Unreachable) => {
                self.on_closed(reader, LocalFailure::ConnectionTimedOut, ctx)
            }
            (State::Open(_), ConnEvent::Drained) => Step::Continue,
            (State::New, _)
            | (_, ConnEvent::Accepted { .. } | ConnEvent::Message(_))
            | (State::Connecting { .. }, ConnEvent::Drained)
            | (State::Open(_), ConnEvent::Connected | ConnEvent::Refused) => {
                unreachable!("{event:?} on a connection that is not in that state")
            }
        }
    }

    pub(super) fn on_timer(&mut self, kind: TimerKind, ctx: &mut Ctx<'_>) -> Step {
        match (kind, self.state) {
            (TimerKind::Connect, State::Connecting { timeouts, failures, .. }) => {
                if let Some(conn) = self.conn.take() {
                    ctx.abort(conn);
                }
                if timeouts >= self.key.policy.max_retries_on_timeouts {
                    return self.fail_head(LocalFailure::ConnectTimedOut);
                }
                self.connect(timeouts + 1, failures, ctx);
                Step::Continue
            }
            (TimerKind::Pause, State::Connecting { timeouts, failures, .. }) => {
                self.connect(timeouts, failures, ctx);
                Step::Continue
            }
            (TimerKind::Read, State::Open(reader)) => self.on_read_timer(reader, ctx),
            // Each state cancels its timer on exit, so these do not occur.
            (TimerKind::Connect | TimerKind::Pause, State::New | State::Open(_))
            | (TimerKind::Read, State::New | State::Connecting { .. }) => Step::Continue,
        }
    }

    /// `setupConnection`: makes one attempt. Timeouts and other failures are counted separately.
    #[cold]
    fn connect(&mut self, timeouts: u32, failures: u32, ctx: &mut Ctx<'_>) {
        let server = self.key.server;
        self.conn = Some(ctx.connect::<P>(server.process, Port(server.port)));
        let limit = self.key.policy.connect_timeout;
        let timer = if limit.is_zero() {
            Timer::NONE
        } else {
            self.arm(with_timer_slack(limit), TimerKind::Connect, ctx)
        };
        self.state = State::Connecting { timeouts, failures, timer };
    }

    /// `handleConnectionFailure`: refused, no route. Sleeps before it tries again.
    fn attempt_failed(
        &mut self,
        failure: LocalFailure,
        retry: Option<&LinearRetry>,
        ctx: &mut Ctx<'_>,
    ) -> Step {
        let State::Connecting { timeouts, failures, timer } = self.state else {
            unreachable!("an attempt fails while connecting")
        };
        ctx.cancel(timer);
        self.conn = None;
        let policy = &self.key.policy;
        let pause = match retry {
            Some(retry) => {
                let word = ctx.random(PAUSE, self.serial << 32 | u64::from(failures)).first();
                retry.pause(failures, word)
            }
            None => (mutation!("ipc/no-connect-retry", failures < policy.max_retries, false))
                .then_some(policy.retry_interval),
        };
        let Some(pause) = pause else { return self.fail_head(failure) };
        let timer = self.arm(pause, TimerKind::Pause, ctx);
        self.state = State::Connecting { timeouts, failures: failures + 1, timer };
        Step::Continue
    }

    fn fail_head(&mut self, failure: LocalFailure) -> Step {
        let head = self.queue.pop_front().expect("the caller that connects is in the queue");
        Step::Ended { failure, calls: vec![head.attempt.call] }
    }

    #[inline(always)]
    fn send(&mut self, caller: Caller<P>, ctx: &mut Ctx<'_>) {
        let Caller { client, attempt, state_id, request } = caller;
        let conn = self.conn.expect("an open connection has a socket");
        ctx.send::<P>(conn, Rpc::Request { client, attempt, state_id, request });
        self.open.push_back(PendingCall { call: attempt.call, abandoned: false });
    }

    /// Returns whether the connection is still usable.
    #[inline]
    pub(super) fn on_message(
        &mut self,
        slot: Slot,
        completions: &mut VecDeque<Completion<P>>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Rpc::Response { call, state_id, result } = ctx.take::<P>(slot) else {
            unreachable!("servers send only responses")
        };
        if call == FATAL_CALL
            && let Err(exception) = result
        {
            self.on_fatal_error(exception, completions);
            return false;
        }
        let open = self.open.pop_front_if(|open| open.call == call).or_else(|| {
            std::hint::cold_path();
            self.open.remove(self.open.iter().position(|open| open.call == call)?)
        });
        if open.is_some_and(|open| !open.abandoned) {
            let outcome = match result {
                Ok(response) => CallOutcome::Reply(response),
                Err(exception) => CallOutcome::Remote(exception),
            };
            let server = self.key.server.process;
            completions.push_back(Completion { call, server, state_id, outcome });
        }
        self.continue_reading(true, ctx);
        true
    }

    #[cold]
    fn on_fatal_error(
        &self,
        exception: RemoteException,
        completions: &mut VecDeque<Completion<P>>,
    ) {
        completions.extend(self.open.iter().filter(|open| !open.abandoned).map(|open| {
            Completion {
                call: open.call,
                server: self.key.server.process,
                state_id: P::StateId::default(),
                outcome: CallOutcome::Remote(exception),
            }
        }));
    }

    /// Keeps the read timer armed. `restart` begins a new wait.
    #[inline(always)]
    fn continue_reading(&mut self, restart: bool, ctx: &mut Ctx<'_>) {
        let timeout = self.timeout();
        let State::Open(reader) = &mut self.state else {
            unreachable!("the connection is not open")
        };
        if restart {
            (reader.since, reader.waited) = (ctx.now().monotonic, SimDuration::ZERO);
        }
        if self.is_periodic
            || timeout.is_some_and(|duration| !reader.wakes_by(reader.since + duration))
        {
            let reader = *reader;
            self.arm_read_timer(reader, ctx);
        }
    }

    /// The peer, or the kernel, ended an open connection.
    fn on_closed(&mut self, reader: Reader, failure: LocalFailure, ctx: &mut Ctx<'_>) -> Step {
        if self.open.is_empty() {
            self.conn = None;
            self.state = State::Open(Reader { ended: Some(failure), ..reader });
            return Step::Continue;
        }
        ctx.cancel(reader.timer);
        self.fail_open(failure)
    }

    fn fail_open(&mut self, failure: LocalFailure) -> Step {
        let waiting = self.open.iter().filter(|open| !open.abandoned);
        Step::Ended { failure, calls: waiting.map(|open| open.call).collect() }
    }

    /// When the read or idle timeout expires, if there is one.
    fn deadline(&self, reader: Reader) -> Option<Monotonic> {
        self.timeout().map(|duration| reader.since + duration)
    }

    #[inline]
    fn timeout(&self) -> Option<SimDuration> {
        let duration =
            if self.open.is_empty() { self.key.policy.max_idle } else { self.read_timeout };
        (!duration.is_zero() || self.open.is_empty()).then_some(duration)
    }

    /// Ensures that a timer fires by the deadline. Periodic calls always reset it, as
    /// `Ctx::arm_watch` requires.
    #[inline(never)]
    fn arm_read_timer(&mut self, mut reader: Reader, ctx: &mut Ctx<'_>) {
        if let Some(deadline) = self.deadline(reader)
            && (self.is_periodic || !reader.wakes_by(deadline))
        {
            ctx.cancel(reader.timer);
            reader.timer = self.arm(deadline.since(ctx.now().monotonic), TimerKind::Read, ctx);
            reader.due = deadline;
        }
        self.state = State::Open(reader);
    }

    fn on_read_timer(&mut self, reader: Reader, ctx: &mut Ctx<'_>) -> Step {
        let now = ctx.now().monotonic;
        let mut reader = Reader { timer: Timer::NONE, ..reader };
        if self.open.is_empty()
            && let Some(omitted) = ctx.last_omitted_to(self.key.server.process)
        {
            reader.since = reader.since.max(omitted);
        }
        if self.deadline(reader).is_none_or(|deadline| now < deadline) {
            self.arm_read_timer(reader, ctx);
            return Step::Continue;
        }
        if self.open.is_empty() {
            if let Some(conn) = self.conn.take() {
                ctx.close(conn);
            }
            return Step::ClosedIdle;
        }
        // This also applies after SIGCONT: the interrupted `epoll_wait` times out without checking
        // the socket.
        let policy = &self.key.policy;
        reader.waited += policy.socket_timeout();
        if mutation!(
            "ipc/no-rpc-timeout",
            !policy.rpc_timeout.is_zero() && policy.rpc_timeout <= reader.waited,
            false
        ) {
            if let Some(conn) = self.conn.take() {
                ctx.close(conn);
            }
            return self.fail_open(LocalFailure::SocketTimeout);
        }
        if let Some(conn) = self.conn {
            ctx.send::<P>(conn, Rpc::Ping);
        }
        reader.since = now;
        self.arm_read_timer(reader, ctx);
        Step::Continue
    }

    fn arm(&self, duration: SimDuration, kind: TimerKind, ctx: &mut Ctx<'_>) -> Timer {
        let tag = Tag::with(self.tag_base + kind.offset(), self.serial);
        let is_watchdog = self.is_periodic && kind == TimerKind::Read;
        if is_watchdog { ctx.arm_watch(duration, tag) } else { ctx.arm(duration, tag) }
    }
}
