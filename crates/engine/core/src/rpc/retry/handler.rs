//! Retries calls until they succeed or the policy gives up: Hadoop
//! `io/retry/RetryInvocationHandler.java` and `RequestHedgingProxyProvider`.

use std::collections::VecDeque;

use super::failover::{
    CallCounters, FailoverOnNetworkException, Failure, MethodClass, RetryAction,
};
use super::observer::{NextRpc, Observed, ObserverRead};
use super::proxies::{ProxyProvider, Servers};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::random::rng::Purpose;
use crate::mutation;
use crate::rpc::hadoop_ipc::client::IpcClient;
use crate::rpc::hadoop_ipc::{
    Attempt, CallId, CallOutcome, CallPolicy, Completion, ConnectionKey, LinearRetry,
    RemoteException, RpcInterface, ServerAddress, client,
};

const BACK_OFF: Purpose = Purpose::named("retry/back-off");

/// The number of `Tag::kind` values that a handler uses, starting at its `tag_base`.
pub const TAG_KINDS: u32 = client::TAG_KINDS + 1;

/// One client of a nameservice: upstream's proxy, shared by the threads that use it.
#[derive(Clone)]
pub struct Proxy {
    /// The servers of the nameservice.
    pub servers: Vec<ServerAddress>,
    /// The calling user. Each user has separate connections.
    pub user: u32,
    /// Connection timeouts and retries.
    pub policy: CallPolicy,
    /// Overrides `policy` for refused connects. Must be the same for all proxies of a handler.
    pub refused: Option<LinearRetry>,
    /// The retry policy for failed calls.
    pub retry: FailoverOnNetworkException,
    /// Selects the server to call.
    pub provider: ProxyProvider,
    /// Where reads go first, with `ObserverReadProxyProvider`.
    pub observers: Option<Box<ObserverRead>>,
}

/// Identifies a proxy within its handler.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProxyId(pub u32);

/// A completed call.
#[derive(Clone, Debug)]
pub struct Finished<R> {
    pub call: CallId,
    /// The response, or the last failure.
    pub result: Result<R, Failure>,
    /// Whether an attempt without an answer may have been executed.
    pub maybe_executed: bool,
    /// The responding observer's state id or, for other servers, the highest that the proxy has
    /// seen. 0 if state ids are not sent or not tracked.
    pub state_id: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum AttemptState {
    New,
    InProgress,
}

#[derive(Clone)]
struct Invocation<P: RpcInterface> {
    proxy: ProxyId,
    class: MethodClass,
    request: P::Request,
    counters: CallCounters,
    /// The proxy's failover count when this attempt began.
    expected_failover_count: u64,
    /// Servers of this attempt that have not answered.
    awaited: u32,
    /// The failures of this attempt so far.
    failures: Vec<Failure>,
    /// The action to take after the backoff.
    next: RetryAction,
    maybe_executed: bool,
}

/// A process's proxies for one interface.
///
/// The process passes it every `Connection` and `Timer` input, then drains `finished`.
#[derive(Clone)]
pub struct RetryInvocationHandler<P: RpcInterface> {
    ipc: IpcClient<P>,
    back_off_tag: u32,
    proxies: OrdMap<ProxyId, Proxy>,
    /// Whether any proxy has ever had `observers`.
    has_observers: bool,
    calls: OrdMap<CallId, Invocation<P>>,
    finished: VecDeque<Finished<P::Response>>,
}

impl<P: Observed> RetryInvocationHandler<P> {
    /// A handler whose timers have tags of kind `tag_base .. tag_base + TAG_KINDS`.
    pub const fn new(tag_base: u32) -> RetryInvocationHandler<P> {
        RetryInvocationHandler {
            ipc: IpcClient::new(tag_base),
            back_off_tag: tag_base + client::TAG_KINDS,
            proxies: OrdMap::new(),
            has_observers: false,
            calls: OrdMap::new(),
            finished: VecDeque::new(),
        }
    }

    /// Registers a proxy without connecting.
    pub fn open(&mut self, id: ProxyId, proxy: Proxy) {
        self.ipc.connect_retry.clone_from(&proxy.refused);
        self.has_observers |= proxy.observers.is_some();
        let before = self.proxies.insert(id, proxy);
        assert!(before.is_none(), "{id:?} is open already");
    }

    /// Removes a proxy that has no pending calls. Its connections close at their idle timeout.
    pub fn close(&mut self, id: ProxyId) {
        self.proxies.remove(&id);
    }

    /// Calls `setObserverReadEnabled(false)` on all open proxies.
    pub fn disable_observer_reads(&mut self) {
        let all = self.proxies.values_mut().filter_map(|proxy| proxy.observers.as_mut());
        all.for_each(|observers| observers.is_enabled = false);
    }

    /// Calls through a proxy.
    #[inline]
    pub fn invoke(
        &mut self,
        proxy: ProxyId,
        class: MethodClass,
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) -> CallId {
        let call = self.ipc.next_call();
        let invocation = Invocation {
            proxy,
            class,
            request,
            counters: CallCounters::default(),
            expected_failover_count: 0,
            awaited: 0,
            failures: Vec::new(),
            next: RetryAction::Fail,
            maybe_executed: false,
        };
        self.calls.insert(call, invocation);
        self.send(call, AttemptState::New, ctx);
        self.drain(ctx);
        call
    }

    /// Handles a connection event. Returns `false` if the connection is not this handler's.
    #[inline]
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let mine = self.ipc.on_connection(conn, event, ctx);
        self.drain(ctx);
        mine
    }

    /// Handles a timer. Returns `false` if it is not this handler's.
    #[inline]
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let mine = if tag.kind == self.back_off_tag {
            self.on_backoff_elapsed(tag.arg, ctx);
            true
        } else {
            self.ipc.on_timer(tag, ctx)
        };
        self.drain(ctx);
        mine
    }

    /// Pops the oldest completed call.
    pub fn finished(&mut self) -> Option<Finished<P::Response>> {
        self.finished.pop_front()
    }

    /// The name of a timer of this handler, for phases.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        if tag.kind == self.back_off_tag {
            return Some("client back-off");
        }
        self.ipc.tag_name(tag)
    }

    /// `invokeOnce`: calls the current server, or several when hedging. An observer read may need
    /// several RPCs per attempt.
    fn send(&mut self, call: CallId, attempt: AttemptState, ctx: &mut Ctx<'_>) {
        let invocation = self.calls.get_mut(&call).expect("a call is known until it ends");
        let proxy = self.proxies.get_mut(&invocation.proxy).expect("a proxy outlives its calls");
        if attempt == AttemptState::New {
            invocation.expected_failover_count = proxy.provider.failover_count();
            invocation.failures.clear();
            if let Some(observers) = &mut proxy.observers
                && mutation!(
                    "hdfs-client/no-observer-reads",
                    P::is_read(&invocation.request),
                    false
                )
            {
                observers.begin(call, ctx.now().monotonic);
            }
        }
        let (next_call, seen) = match &mut proxy.observers {
            Some(observers) => (observers.next(call, ctx.now().monotonic), observers.last_seen),
            None => (NextRpc::Active, None),
        };
        let (targets, request) = match next_call {
            NextRpc::Active => (proxy.provider.targets(), &invocation.request),
            NextRpc::Msync => (proxy.provider.targets(), &P::MSYNC),
            NextRpc::State(server) => (Servers::one(server), &P::GET_HA_SERVICE_STATE),
            NextRpc::Observer(server) => (Servers::one(server), &invocation.request),
            NextRpc::Wait => return,
        };
        invocation.awaited = targets.len();
        if targets.is_empty() {
            let failure = Failure::Remote(RemoteException::Other("No valid proxies left"));
            ctx.log_error(failure.exception());
            return self.finish(call, Err(failure), 0);
        }
        let attempt = Attempt { call, retry: invocation.counters.retries };
        for target in targets.iter() {
            if targets.len() == 1 {
                proxy.provider.used(target, invocation.expected_failover_count);
            }
            let (user, policy) = (proxy.user, proxy.policy);
            let key = ConnectionKey { server: proxy.servers[target], user, policy };
            self.ipc.repeat(key, (attempt, seen), request.clone(), ctx);
        }
    }

    #[inline]
    fn drain(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(completion) = self.ipc.completed() {
            self.on_completion(completion, ctx);
        }
    }

    /// Passes a completion to the observer provider. Returns the state id if the attempt has ended,
    /// otherwise `None`.
    fn observe(&mut self, completion: &Completion<P>, ctx: &mut Ctx<'_>) -> Option<u64> {
        let Completion { call, state_id, ref outcome, .. } = *completion;
        let id = self.calls.get(&call).expect("a call completes while it is known").proxy;
        let Some(observers) = self.observers_of(id) else { return Some(0) };
        let was_observer_read = observers.is_observer_read(call);
        let continues = observers.on_outcome::<P>(call, (outcome, state_id), ctx.now().monotonic);
        let reported = if was_observer_read { state_id } else { observers.last_seen };
        if continues {
            self.send(call, AttemptState::InProgress, ctx);
        }
        while let Some(woken) = self.observers_of(id).and_then(ObserverRead::next_waiter) {
            self.send(woken, AttemptState::InProgress, ctx);
        }
        (!continues).then(|| reported.unwrap_or(0))
    }

    fn observers_of(&mut self, id: ProxyId) -> Option<&mut ObserverRead> {
        self.proxies.get_mut(&id)?.observers.as_deref_mut()
    }

    #[inline(never)] // most inputs complete nothing
    fn on_completion(&mut self, completion: Completion<P>, ctx: &mut Ctx<'_>) {
        let reported = if self.has_observers { self.observe(&completion, ctx) } else { Some(0) };
        let Some(state_id) = reported else { return };
        let Completion { call, server, outcome, .. } = completion;
        let invocation = self.calls.get_mut(&call).expect("a call completes while it is known");
        let proxy = self.proxies.get_mut(&invocation.proxy).expect("a proxy outlives its calls");
        let at = proxy.servers.iter().position(|address| address.process == server);
        proxy.provider.used(
            at.expect("a call goes to a server of its proxy"),
            invocation.expected_failover_count,
        );
        invocation.awaited -= 1;
        let failure = match outcome {
            CallOutcome::Reply(response) => {
                if invocation.awaited > 0 {
                    self.ipc.abandon(call, ctx); // the slower servers of a hedged call
                }
                return self.finish(call, Ok(response), state_id);
            }
            CallOutcome::Remote(exception) => Failure::Remote(exception),
            CallOutcome::Failed(local) => {
                invocation.maybe_executed |= !local.not_sent();
                Failure::Local(local)
            }
        };
        ctx.log_call_error(server, failure.exception());
        invocation.failures.push(failure);
        if invocation.awaited > 0 {
            return;
        }
        let counters = invocation.counters;
        let word =
            ctx.random(BACK_OFF, u64::from(call.0) << 8 | u64::from(counters.retries)).first();
        let action =
            proxy.retry.decide_many(&invocation.failures, counters, invocation.class, word);
        let (RetryAction::Retry { delay } | RetryAction::FailoverAndRetry { delay }) = action
        else {
            return self.finish(call, Err(failure), 0);
        };
        invocation.next = action;
        if delay.is_zero() {
            self.on_backoff_elapsed(u64::from(call.0), ctx);
        } else {
            ctx.arm(delay, Tag::with(self.back_off_tag, u64::from(call.0)));
        }
    }

    /// Retries after the backoff. A requested failover is skipped if another thread has already
    /// done it.
    fn on_backoff_elapsed(&mut self, call: u64, ctx: &mut Ctx<'_>) {
        let call = CallId(u32::try_from(call).expect("armed with a call id"));
        let invocation = self.calls.get_mut(&call).expect("a sleeping call is known");
        let proxy = self.proxies.get_mut(&invocation.proxy).expect("a proxy outlives its calls");
        if let RetryAction::FailoverAndRetry { .. } = invocation.next {
            proxy.provider.fail_over(invocation.expected_failover_count);
        }
        invocation.counters = invocation.counters.after(invocation.next);
        self.send(call, AttemptState::New, ctx);
    }

    #[inline]
    fn finish(&mut self, call: CallId, result: Result<P::Response, Failure>, state_id: u64) {
        let Invocation { maybe_executed, .. } = self.calls.remove(&call).expect("a call ends once");
        self.finished.push_back(Finished { call, result, maybe_executed, state_id });
    }
}
