//! Multiplexes a process's calls over shared connections.
//!
//! Follows Hadoop `ipc/Client.java` (`getConnection`, `setupIOstreams`, `PingInputStream`).
//! Failover is in `retry`, and SASL in `hadr_kerberos`. Not modelled: the connection header's
//! bytes, and blocking on a full socket buffer.

use std::collections::VecDeque;

use super::connection::{Connection, Step};
use super::linear_retry::LinearRetry;
use super::policy::ConnectionKey;
use super::wire::{Attempt, CallId, CallOutcome, ClientId, Completion, LocalFailure, RpcInterface};
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::random::rng::Purpose;

const CLIENT_ID: Purpose = Purpose::named("ipc/client-id");

/// The number of `Tag::kind` values that a client uses, starting at its `tag_base`.
pub const TAG_KINDS: u32 = 3;

/// A client timer, encoded as an offset from `tag_base`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TimerKind {
    /// The connect timeout.
    Connect,
    /// The sleep before the next attempt.
    Pause,
    /// The read or idle timeout of an open connection.
    Read,
}

impl TimerKind {
    const ALL: [TimerKind; 3] = [TimerKind::Connect, TimerKind::Pause, TimerKind::Read];

    pub(super) const fn offset(self) -> u32 {
        match self {
            TimerKind::Connect => 0,
            TimerKind::Pause => 1,
            TimerKind::Read => 2,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            TimerKind::Connect => "ipc connect time-out",
            TimerKind::Pause => "ipc connect retry interval",
            TimerKind::Read => "ipc rpc time-out",
        }
    }
}

/// A Hadoop IPC client for one interface.
///
/// The owning process passes it every `Connection` and `Timer` input, then drains `completed`.
#[derive(Clone)]
pub struct IpcClient<P: RpcInterface> {
    tag_base: u32,
    client: Option<ClientId>,
    calls: u32,
    serials: u64,
    /// Sorted by serial. An outage can produce hundreds, of which the oldest end first.
    #[expect(clippy::vec_box, reason = "boxes are cheap to shift on removal")]
    connections: Vec<Box<Connection<P>>>,
    completions: VecDeque<Completion<P>>,
    /// `connectionRetryPolicy`. If set, it replaces the fixed connect retries on all connections.
    pub(in crate::rpc) connect_retry: Option<LinearRetry>,
}

impl<P: RpcInterface> IpcClient<P> {
    /// A client whose timers have tags of kind `tag_base .. tag_base + TAG_KINDS`.
    pub const fn new(tag_base: u32) -> IpcClient<P> {
        IpcClient {
            tag_base,
            client: None,
            calls: 0,
            serials: 0,
            connections: Vec::new(),
            completions: VecDeque::new(),
            connect_retry: None,
        }
    }

    /// Calls a server. The outcome comes as a completion, perhaps at once.
    #[inline(always)]
    pub fn call(&mut self, key: ConnectionKey, request: P::Request, ctx: &mut Ctx<'_>) -> CallId {
        let call = self.next_call();
        self.repeat(key, (Attempt { call, retry: 0 }, P::StateId::default()), request, ctx);
        call
    }

    /// Like `call`, from a periodic task. The connection becomes idle only when the task ends.
    pub fn call_periodic(
        &mut self,
        key: ConnectionKey,
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) -> CallId {
        let call = self.call(key, request, ctx);
        let matching = self.connections.iter_mut().filter(|connection| connection.key == key);
        matching.for_each(|connection| connection.is_periodic = true);
        call
    }

    /// Allocates a call id for use with `repeat`.
    pub fn next_call(&mut self) -> CallId {
        self.calls += 1;
        CallId(self.calls)
    }

    /// Sends an attempt of an existing call to any server, with the last state id that the caller
    /// has seen.
    #[inline(always)]
    pub fn repeat(
        &mut self,
        key: ConnectionKey,
        header: (Attempt, P::StateId),
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) {
        let client = self.client.unwrap_or_else(|| self.init_client_id(ctx));
        self.repeat_as(client, key, header, request, ctx);
    }

    /// Like `repeat`, for a proxy that calls on behalf of `client`.
    #[inline(always)]
    pub fn repeat_as(
        &mut self,
        client: ClientId,
        key: ConnectionKey,
        header: (Attempt, P::StateId),
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) {
        let index = self.connection_of(&key);
        let step = self.connections[index].add(client, header, request, ctx);
        self.apply_step(index, step, ctx);
    }

    /// Generates a new client id per incarnation, so that its calls are not mistaken for retries of
    /// earlier ones.
    #[cold]
    fn init_client_id(&mut self, ctx: &Ctx<'_>) -> ClientId {
        *self.client.insert(ClientId(ctx.random(CLIENT_ID, u64::from(ctx.starts())).first()))
    }

    #[inline(always)]
    fn connection_of(&mut self, key: &ConnectionKey) -> usize {
        for (index, connection) in self.connections.iter().enumerate().rev() {
            if connection.key == *key {
                return index;
            }
        }
        self.open(*key)
    }

    #[cold]
    fn open(&mut self, key: ConnectionKey) -> usize {
        self.serials += 1;
        self.connections.push(Box::new(Connection::new(key, self.serials, self.tag_base)));
        self.connections.len() - 1
    }

    /// Drops a call's completion, as if its thread were interrupted. A request already sent still
    /// executes.
    pub fn abandon(&mut self, call: CallId, ctx: &mut Ctx<'_>) {
        self.completions.retain(|done| done.call != call);
        let mut index = self.connections.len();
        while index > 0 {
            index -= 1;
            let step = self.connections[index].abandon(call, ctx);
            self.apply_step(index, step, ctx);
        }
    }

    /// Whether the client has made any call.
    pub const fn is_used(&self) -> bool {
        self.client.is_some()
    }

    /// `Client#stop`: closes all connections. Calls in flight never complete.
    pub fn stop(&mut self, ctx: &mut Ctx<'_>) {
        self.connections.drain(..).for_each(|connection| connection.stop(ctx));
    }

    /// Handles a connection event. Returns `false` if the connection is not this client's, in which
    /// case the owner must pass on or discard any message.
    #[inline(always)]
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        if matches!(event, ConnEvent::Message(slot) if !ctx.is::<P>(slot)) {
            return false;
        }
        let Some(index) = self.connections.iter().rposition(|c| c.conn == Some(conn)) else {
            return false;
        };
        if let ConnEvent::Message(slot) = event {
            if !self.connections[index].on_message(slot, &mut self.completions, ctx) {
                std::hint::cold_path();
                self.connections.remove(index).stop(ctx);
            }
        } else {
            let step = self.connections[index].on_event(event, self.connect_retry.as_ref(), ctx);
            self.apply_step(index, step, ctx);
        }
        true
    }

    /// Handles a timer. Returns `false` if it is not this client's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let Some(kind) = self.kind_of(tag) else { return false };
        if let Ok(index) = self.connections.binary_search_by_key(&tag.arg, |c| c.serial) {
            let step = self.connections[index].on_timer(kind, ctx);
            self.apply_step(index, step, ctx);
        }
        true
    }

    /// Whether a call has ended.
    #[inline(always)]
    pub fn has_completed(&self) -> bool {
        !self.completions.is_empty()
    }

    /// Pops the oldest completion.
    #[inline]
    pub fn completed(&mut self) -> Option<Completion<P>> {
        self.completions.pop_front()
    }

    /// The name of a timer of this client, for phases.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.kind_of(tag).map(TimerKind::name)
    }

    fn kind_of(&self, tag: Tag) -> Option<TimerKind> {
        let offset = tag.kind.checked_sub(self.tag_base)?;
        TimerKind::ALL.into_iter().find(|kind| kind.offset() == offset)
    }

    #[inline]
    fn apply_step(&mut self, index: usize, step: Step, ctx: &mut Ctx<'_>) {
        match step {
            Step::Continue => {}
            Step::Ended { failure, calls } => self.fail(index, failure, calls, ctx),
            Step::ClosedIdle => {
                self.connections.remove(index);
            }
        }
    }

    #[inline(never)]
    fn fail(&mut self, index: usize, failure: LocalFailure, calls: Vec<CallId>, ctx: &mut Ctx<'_>) {
        let ended = self.connections.remove(index);
        let server = ended.key.server.process;
        self.completions.extend(calls.into_iter().map(|call| Completion {
            call,
            server,
            state_id: P::StateId::default(),
            outcome: CallOutcome::Failed(failure),
        }));
        // Callers queued behind the failed connect each try again in turn.
        if !ended.queue.is_empty() {
            self.serials += 1;
            let next = ended.successor(self.serials, ctx);
            self.connections.push(Box::new(next));
        }
    }
}
