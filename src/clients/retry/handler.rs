//! Handler: calls that are repeated until they succeed or the policy gives up.
//!
//! Here: the proxies of one process, their calls under way, and the sleeps between attempts.
//! Never here: the decision itself (`failover`), the choice of a server (`proxies`, `observer`).
//! Modelled on: Hadoop `io/retry/RetryInvocationHandler.java`, `RequestHedgingProxyProvider`.

use std::collections::VecDeque;

use super::failover::{
    CallCounters, FailoverOnNetworkException, Failure, MethodClass, RetryAction,
};
use super::observer::{Ask, Observed, ObserverRead};
use super::proxies::{ProxyProvider, Servers};
use crate::clients::hadoop_ipc::client::{self, IpcClient};
use crate::clients::hadoop_ipc::{
    Attempt, CallId, CallOutcome, CallPolicy, Completion, ConnectionKey, LinearRetry,
    RemoteException, RpcInterface, ServerAddress,
};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::mutation;

const BACK_OFF: Purpose = Purpose::named("retry/back-off");

/// How many values of `Tag::kind` a handler claims, from the base that its owner gives it.
pub const TAG_KINDS: u32 = client::TAG_KINDS + 1;

/// One client of a nameservice: upstream's proxy, shared by the threads that use it.
#[derive(Clone)]
pub struct Proxy {
    /// The servers of the nameservice.
    pub servers: Vec<ServerAddress>,
    /// Who calls: separate users have separate connections.
    pub user: u32,
    /// Time-outs of each connection.
    pub policy: CallPolicy,
    /// What a refused connect does, if not what `policy` says; the same for all of one handler.
    pub refused: Option<LinearRetry>,
    /// What a failed call does.
    pub retry: FailoverOnNetworkException,
    /// Which server is called.
    pub provider: ProxyProvider,
    /// Where reads go first, with `ObserverReadProxyProvider`.
    pub observers: Option<Box<ObserverRead>>,
}

/// A proxy of a handler.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProxyId(pub u32);

/// A call that came to its end.
#[derive(Clone, Debug)]
pub struct Finished<R> {
    /// Which.
    pub call: CallId,
    /// The answer, or why the policy gave up.
    pub result: Result<R, Failure>,
    /// Whether an attempt without an answer may have been executed.
    pub maybe_executed: bool,
    /// How far the observer had come that answered; if another server did, the most that the proxy
    /// has seen. 0: nobody tells, or the proxy does not listen.
    pub state_id: u64,
}

/// Of an attempt.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Is {
    New,
    UnderWay,
}

#[derive(Clone)]
struct Invocation<P: RpcInterface> {
    proxy: ProxyId,
    class: MethodClass,
    request: P::Request,
    counters: CallCounters,
    /// The proxy's failover count when this attempt began.
    remembered: u64,
    /// Servers of this attempt that have not answered.
    awaited: u32,
    /// What this attempt met so far.
    failures: Vec<Failure>,
    /// What follows the sleep.
    next: RetryAction,
    maybe_executed: bool,
}

/// The proxies of one process on one interface. Its owner hands it every `Connection` and `Timer`
/// input and then drains [`RetryInvocationHandler::finished`].
#[derive(Clone)]
pub struct RetryInvocationHandler<P: RpcInterface> {
    ipc: IpcClient<P>,
    back_off_tag: u32,
    proxies: OrdMap<ProxyId, Proxy>,
    /// Whether one of them ever had `observers`.
    observes: bool,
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
            observes: false,
            calls: OrdMap::new(),
            finished: VecDeque::new(),
        }
    }

    /// Makes a proxy; connects to nobody yet.
    pub fn open(&mut self, id: ProxyId, proxy: Proxy) {
        self.ipc.refused.clone_from(&proxy.refused);
        self.observes |= proxy.observers.is_some();
        let before = self.proxies.insert(id, proxy);
        assert!(before.is_none(), "{id:?} is open already");
    }

    /// Forgets a proxy without calls; its connections end when they have idled long enough.
    pub fn close(&mut self, id: ProxyId) {
        self.proxies.remove(&id);
    }

    /// `setObserverReadEnabled(false)`, of all proxies that are open.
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
            remembered: 0,
            awaited: 0,
            failures: Vec::new(),
            next: RetryAction::Fail,
            maybe_executed: false,
        };
        self.calls.insert(call, invocation);
        self.send(call, Is::New, ctx);
        self.drain(ctx);
        call
    }

    /// A connection's input. False: it is none of this handler's.
    #[inline]
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let mine = self.ipc.on_connection(conn, event, ctx);
        self.drain(ctx);
        mine
    }

    /// A timer's input. False: it is none of this handler's.
    #[inline]
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let mine = if tag.kind == self.back_off_tag {
            self.on_slept(tag.arg, ctx);
            true
        } else {
            self.ipc.on_timer(tag, ctx)
        };
        self.drain(ctx);
        mine
    }

    /// The next call that came to its end, in the order in which they did.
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

    /// `invokeOnce`: to the current server, or to several at once. A read that seeks an observer
    /// asks several things in one attempt.
    fn send(&mut self, call: CallId, attempt: Is, ctx: &mut Ctx<'_>) {
        let invocation = self.calls.get_mut(&call).expect("a call is known until it ends");
        let proxy = self.proxies.get_mut(&invocation.proxy).expect("a proxy outlives its calls");
        if attempt == Is::New {
            invocation.remembered = proxy.provider.failover_count();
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
        let (ask, seen) = match &mut proxy.observers {
            Some(observers) => (observers.next(call, ctx.now().monotonic), observers.last_seen),
            None => (Ask::Active, None),
        };
        let (targets, request) = match ask {
            Ask::Active => (proxy.provider.targets(), &invocation.request),
            Ask::Msync => (proxy.provider.targets(), &P::MSYNC),
            Ask::State(server) => (Servers::one(server), &P::GET_HA_SERVICE_STATE),
            Ask::Observer(server) => (Servers::one(server), &invocation.request),
            Ask::Nothing => return,
        };
        invocation.awaited = targets.len();
        if targets.is_empty() {
            let failure = Failure::Remote(RemoteException::Other("No valid proxies left"));
            return self.finish(call, Err(failure), 0);
        }
        let attempt = Attempt { call, retry: invocation.counters.retries };
        for target in targets.iter() {
            if targets.len() == 1 {
                proxy.provider.used(target, invocation.remembered);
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

    /// What a proxy with observers makes of a completion. None: the attempt goes on. Else it ends,
    /// with that state.
    fn observe(&mut self, completion: &Completion<P>, ctx: &mut Ctx<'_>) -> Option<u64> {
        let Completion { call, state_id, ref outcome, .. } = *completion;
        let id = self.calls.get(&call).expect("a call completes while it is known").proxy;
        let Some(observers) = self.observers_of(id) else { return Some(0) };
        let was_led = observers.leads(call);
        let goes_on = observers.heard::<P>(call, (outcome, state_id), ctx.now().monotonic);
        let told = if was_led { state_id } else { observers.last_seen };
        if goes_on {
            self.send(call, Is::UnderWay, ctx);
        }
        while let Some(woken) = self.observers_of(id).and_then(ObserverRead::woken) {
            self.send(woken, Is::UnderWay, ctx);
        }
        (!goes_on).then(|| told.unwrap_or(0))
    }

    fn observers_of(&mut self, id: ProxyId) -> Option<&mut ObserverRead> {
        self.proxies.get_mut(&id)?.observers.as_deref_mut()
    }

    #[inline(never)] // most inputs complete nothing
    fn on_completion(&mut self, completion: Completion<P>, ctx: &mut Ctx<'_>) {
        let told = if self.observes { self.observe(&completion, ctx) } else { Some(0) };
        let Some(state_id) = told else { return };
        let Completion { call, server, outcome, .. } = completion;
        let invocation = self.calls.get_mut(&call).expect("a call completes while it is known");
        let proxy = self.proxies.get_mut(&invocation.proxy).expect("a proxy outlives its calls");
        let at = proxy.servers.iter().position(|address| address.process == server);
        proxy
            .provider
            .used(at.expect("a call goes to a server of its proxy"), invocation.remembered);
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
        invocation.failures.push(failure);
        if invocation.awaited > 0 {
            return;
        }
        let counters = invocation.counters;
        let word = ctx.dice(BACK_OFF, u64::from(call.0) << 8 | u64::from(counters.retries)).first();
        let action =
            proxy.retry.decide_many(&invocation.failures, counters, invocation.class, word);
        let (RetryAction::Retry { delay } | RetryAction::FailoverAndRetry { delay }) = action
        else {
            return self.finish(call, Err(failure), 0);
        };
        invocation.next = action;
        if delay.is_zero() {
            self.on_slept(u64::from(call.0), ctx);
        } else {
            ctx.arm(delay, Tag::with(self.back_off_tag, u64::from(call.0)));
        }
    }

    /// The thread has slept and fails over, unless another thread did meanwhile.
    fn on_slept(&mut self, call: u64, ctx: &mut Ctx<'_>) {
        let call = CallId(u32::try_from(call).expect("armed with a call id"));
        let invocation = self.calls.get_mut(&call).expect("a sleeping call is known");
        let proxy = self.proxies.get_mut(&invocation.proxy).expect("a proxy outlives its calls");
        if let RetryAction::FailoverAndRetry { .. } = invocation.next {
            proxy.provider.fail_over(invocation.remembered);
        }
        invocation.counters = invocation.counters.after(invocation.next);
        self.send(call, Is::New, ctx);
    }

    #[inline]
    fn finish(&mut self, call: CallId, result: Result<P::Response, Failure>, state_id: u64) {
        let Invocation { maybe_executed, .. } = self.calls.remove(&call).expect("a call ends once");
        self.finished.push_back(Finished { call, result, maybe_executed, state_id });
    }
}
