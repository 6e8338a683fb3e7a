//! Retrying RPC proxies: `RMProxy`, `ConfiguredRMFailoverProxyProvider` and `NMProxy`.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Monotonic, Purpose, SimDuration, Tag};
use hadr_core::rpc::hadoop_ipc::{
    CallId, CallOutcome, CallPolicy, ConnectionKey, IpcClient, LocalFailure, ServerAddress,
};
use hadr_core::rpc::retry::{
    CallCounters, FailoverOnNetworkException, Failure, MethodClass, RetryAction,
};

use crate::addresses::Addresses;
use crate::api::{ContainerManagementProtocol, Protocol, StartContainer};
use crate::keys;

const BACK_OFF: Purpose = Purpose::named("yarn/back-off");
/// The offset of the back-off timer from a proxy's first tag kind.
const BACK_OFF_TIMER: u32 = 0xf;
/// All daemons of a run start together. For this long, a caller that has never reached a
/// ResourceManager retries quickly, so that the warm-up ends with a working cluster.
const INSTALLATION: SimDuration = SimDuration::from_secs(90);
const INSTALLATION_RETRY: SimDuration = SimDuration::from_millis(500);
/// In sparse mode, the connections of this many former users may stay open.
const FORMER_USERS_MAX: u32 = 32;

#[derive(Clone, Copy, Debug)]
enum Retry {
    Failover(FailoverOnNetworkException),
    Fixed { times: u32, delay: SimDuration },
}

#[derive(Clone, Debug)]
pub(crate) struct Policy {
    /// The ResourceManagers in order. Empty if each call names its server.
    servers: Vec<ProcessId>,
    call: CallPolicy,
    retry: Retry,
    /// Whether `servers` are DNS names whose records can change.
    resolves_names: bool,
}

fn saturate(count: u64) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

impl Policy {
    /// `RMProxy.createRetryPolicy`. One server means that HA is off.
    pub(crate) fn resource_manager(config: &Config, servers: Vec<ProcessId>) -> Policy {
        let interval = config.get(keys::CONNECT_RETRY_INTERVAL);
        Policy::with_wait(config, servers, config.get(keys::CONNECT_WAIT), interval)
    }

    /// `ServerRMProxy`, which prefers the NodeManager's own keys.
    pub(crate) fn resource_tracker(config: &Config, servers: Vec<ProcessId>) -> Policy {
        let has_own =
            config.written(keys::NM_CONNECT_WAIT.name).is_some_and(|text| !text.is_empty());
        let wait = config.get(if has_own { keys::NM_CONNECT_WAIT } else { keys::CONNECT_WAIT });
        let interval = config
            .get(keys::NM_CONNECT_RETRY_INTERVAL)
            .unwrap_or_else(|| config.get(keys::CONNECT_RETRY_INTERVAL));
        Policy::with_wait(config, servers, wait, interval)
    }

    fn with_wait(
        config: &Config,
        servers: Vec<ProcessId>,
        wait: Option<SimDuration>,
        interval: SimDuration,
    ) -> Policy {
        let times = |delay: SimDuration| match wait {
            None => u32::MAX,
            Some(wait) if wait < interval => 0,
            Some(wait) => saturate(wait.as_nanos() / delay.as_nanos()),
        };
        let call = CallPolicy::generic(config);
        if servers.len() == 1 {
            return Policy {
                servers,
                call,
                retry: Retry::Fixed { times: times(interval), delay: interval },
                resolves_names: false,
            };
        }
        let delay = config.get(keys::FAILOVER_SLEEP_BASE).unwrap_or(interval);
        let retry = Retry::Failover(FailoverOnNetworkException {
            max_failovers: config.get(keys::FAILOVER_ATTEMPTS).map_or(times(delay), saturate),
            max_retries: 0,
            delay,
            max_delay: config.get(keys::FAILOVER_SLEEP_MAX).unwrap_or(interval),
        });
        let on_timeouts = saturate(config.get(keys::FAILOVER_RETRIES_ON_TIMEOUTS));
        let call = call.with_retries(on_timeouts, saturate(config.get(keys::FAILOVER_RETRIES)));
        Policy { servers, call, retry, resolves_names: false }
    }

    pub(crate) fn resolving_names(self, resolves_names: bool) -> Policy {
        Policy { resolves_names, ..self }
    }

    /// `NMProxy` with its defaults: a 60 s timeout, and a retry every 10 s for 3 minutes.
    pub(crate) fn node_manager(config: &Config) -> Policy {
        let retry = Retry::Fixed { times: 18, delay: SimDuration::from_secs(10) };
        Policy { retry, ..Policy::once(config, SimDuration::from_secs(60)) }
    }

    pub(crate) fn once(config: &Config, timeout: SimDuration) -> Policy {
        let call = CallPolicy::generic(config).with_retries(0, 0).with_rpc_timeout(timeout);
        Policy {
            servers: Vec::new(),
            call,
            retry: Retry::Fixed { times: 0, delay: SimDuration::ZERO },
            resolves_names: false,
        }
    }
}

#[derive(Clone)]
struct Call<P: Protocol, T> {
    user: u32,
    context: T,
    server: Option<ServerAddress>,
    request: P::Request,
    counters: CallCounters,
    /// The user's failover count at the last attempt. Concurrent failures cause one failover.
    failovers_seen: usize,
    /// When the last attempt began.
    sent: Monotonic,
}

pub(crate) struct Finished<P: Protocol, T> {
    pub(crate) user: u32,
    pub(crate) context: T,
    pub(crate) request: P::Request,
    pub(crate) result: Result<P::Response, Failure>,
    /// The server or name to which the last attempt connected.
    pub(crate) target: ProcessId,
    /// The server that responded, or else `target`.
    pub(crate) server: ProcessId,
    /// The duration of the last attempt.
    pub(crate) round_trip: SimDuration,
}

/// A process's proxies for one protocol. Each user has its own connections and current server.
/// `T` is returned with the result of a call.
#[derive(Clone)]
pub(crate) struct Proxies<P: Protocol, T = ()> {
    policy: Policy,
    ipc: IpcClient<P>,
    failovers: OrdMap<u32, usize>,
    /// By the ID of the latest attempt.
    calls: OrdMap<CallId, Call<P, T>>,
    installing_until: Option<Monotonic>,
    addresses: Addresses,
    /// The connection and sender of the latest message.
    last_received: Option<(Conn, ProcessId)>,
    /// In sparse mode, the users that have called a ResourceManager and are not closed.
    users: OrdSet<u32>,
    former_users: u32,
}

impl<P: Protocol, T> Proxies<P, T> {
    /// Each protocol has sixteen tag kinds.
    const TAG_BASE: u32 = (P::PORT as u32) << 4;

    pub(crate) fn new(policy: Policy) -> Proxies<P, T> {
        Proxies {
            policy,
            ipc: IpcClient::new(Self::TAG_BASE),
            failovers: OrdMap::new(),
            calls: OrdMap::new(),
            installing_until: None,
            addresses: Addresses::default(),
            last_received: None,
            users: OrdSet::new(),
            former_users: 0,
        }
    }

    pub(crate) fn on_process_started(&mut self, ctx: &Ctx<'_>) {
        self.installing_until = (ctx.starts() == 1).then(|| ctx.now().monotonic + INSTALLATION);
    }

    /// Calls the user's current ResourceManager.
    pub(crate) fn call(&mut self, user: u32, context: T, request: P::Request, ctx: &mut Ctx<'_>) {
        if ctx.is_sparse() {
            self.users.insert(user);
        }
        let counters = CallCounters::default();
        self.send(
            Call {
                user,
                context,
                server: None,
                request,
                counters,
                failovers_seen: 0,
                sent: ctx.now().monotonic,
            },
            ctx,
        );
    }

    pub(crate) fn call_server(
        &mut self,
        server: ProcessId,
        user: u32,
        context: T,
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) {
        let server = ServerAddress { process: server, port: P::PORT };
        self.call_address(server, user, context, request, ctx);
    }

    fn call_address(
        &mut self,
        server: ServerAddress,
        user: u32,
        context: T,
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) {
        let (server, counters) = (Some(server), CallCounters::default());
        self.send(
            Call {
                user,
                context,
                server,
                request,
                counters,
                failovers_seen: 0,
                sent: ctx.now().monotonic,
            },
            ctx,
        );
    }

    /// The server or name of a call's latest attempt.
    fn destination(&self, call: &Call<P, T>) -> ProcessId {
        let servers = &self.policy.servers;
        call.server.map_or_else(|| servers[call.failovers_seen % servers.len()], |to| to.process)
    }

    fn send(&mut self, mut call: Call<P, T>, ctx: &mut Ctx<'_>) {
        call.failovers_seen = self.failovers.get(&call.user).copied().unwrap_or(0);
        call.sent = ctx.now().monotonic;
        let process = self.addresses.target(call.user, self.destination(&call), ctx);
        let server = ServerAddress { process, port: call.server.map_or(P::PORT, |to| to.port) };
        let key = ConnectionKey { server, user: call.user, policy: self.policy.call };
        let id = self.ipc.call(key, call.request.clone(), ctx);
        self.calls.insert(id, call);
    }

    /// The users and contexts of the calls that have failed at least once.
    pub(crate) fn retrying(&self) -> impl Iterator<Item = (u32, &T)> {
        let failed = self.calls.values().filter(|call| call.counters.retries != 0);
        failed.map(|call| (call.user, &call.context))
    }

    /// Abandons a user's calls and forgets its current server.
    pub(crate) fn close(&mut self, user: u32, ctx: &mut Ctx<'_>) {
        self.failovers.remove(&user);
        self.calls.retain(|id, call| {
            if call.user == user {
                self.ipc.abandon(*id, ctx);
            }
            call.user != user
        });
        self.addresses.forget(user);

        // Omitted heartbeats keep every connection to their receiver from becoming idle, so those
        // of former users would never close.
        self.former_users += u32::from(self.users.remove(&user));
        let limit = if self.users.is_empty() { 1 } else { FORMER_USERS_MAX };
        if limit <= self.former_users && self.calls.is_empty() {
            self.former_users = 0;
            self.ipc.stop(ctx);
        }
    }

    /// Abandons all calls, connections and addresses, as a restart of the JVM does.
    pub(crate) fn restart(&mut self, ctx: &mut Ctx<'_>) {
        self.ipc.stop(ctx);
        self.calls.clear();
        self.failovers.clear();
        self.users.clear();
        self.addresses = Addresses::default();
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if matches!(event, ConnEvent::Message(_)) {
            self.last_received = Some((conn, ctx.peer(conn)));
        }
        self.ipc.on_connection(conn, event, ctx)
    }

    /// Ignores the timers of other components.
    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if tag.kind != Self::TAG_BASE + BACK_OFF_TIMER {
            self.ipc.on_timer(tag, ctx);
        } else if let Some(call) = self.calls.remove(&CallId(saturate(tag.arg))) {
            let failovers = self.failovers.entry(call.user).or_default();
            *failovers += usize::from(*failovers == call.failovers_seen);
            self.send(call, ctx);
        }
    }

    /// Schedules retries, and returns the next call that has ended.
    pub(crate) fn finished(&mut self, ctx: &mut Ctx<'_>) -> Option<Finished<P, T>> {
        while let Some(done) = self.ipc.completed() {
            let Some(mut call) = self.calls.remove(&done.call) else { continue };
            let result = match done.outcome {
                CallOutcome::Reply(response) => Ok(response),
                CallOutcome::Remote(exception) => Err(Failure::Remote(exception)),
                CallOutcome::Failed(failure) => Err(Failure::Local(failure)),
            };
            let (name, target) = (self.destination(&call), done.server);
            let from = self.last_received.filter(|_| !matches!(result, Err(Failure::Local(_))));
            if let Some(from) = from.filter(|_| self.policy.resolves_names && target == name) {
                self.addresses.on_response(call.user, name, from);
            }
            if let Err(failure) = result {
                ctx.log_call_error(target, failure.exception());
                // After a refusal, a new address is tried at once (HADOOP-17068).
                if let (true, Failure::Local(local)) = (self.policy.resolves_names, failure)
                    && self.addresses.on_failure((call.user, name), target, local, ctx)
                    && local != LocalFailure::ConnectTimedOut
                {
                    self.send(call, ctx);
                    continue;
                }
                if let Some(delay) = self.retry_delay(failure, done.call, &mut call.counters, ctx) {
                    ctx.arm(delay, Tag::with(Self::TAG_BASE + BACK_OFF_TIMER, done.call.0.into()));
                    self.calls.insert(done.call, call);
                    continue;
                }
            }
            self.installing_until = None;
            let Call { user, context, request, sent, .. } = call;
            let round_trip = ctx.now().monotonic.since(sent);
            let server = from.map_or(target, |(_, server)| server);
            return Some(Finished { user, context, request, result, target, server, round_trip });
        }
        None
    }

    fn retry_delay(
        &self,
        failure: Failure,
        id: CallId,
        counters: &mut CallCounters,
        ctx: &Ctx<'_>,
    ) -> Option<SimDuration> {
        let is_local = matches!(failure, Failure::Local(_));
        if is_local && Some(ctx.now().monotonic) < self.installing_until {
            return Some(INSTALLATION_RETRY);
        }
        let action = match self.policy.retry {
            Retry::Failover(policy) => {
                let ordinal =
                    u64::from(ctx.starts()) << 48 | u64::from(P::PORT) << 32 | u64::from(id.0);
                policy.decide(
                    failure,
                    *counters,
                    MethodClass::Idempotent,
                    ctx.random(BACK_OFF, ordinal).first(),
                )
            }
            Retry::Fixed { times, delay } if is_local && counters.retries < times => {
                RetryAction::Retry { delay }
            }
            Retry::Fixed { .. } => RetryAction::Fail,
        };
        *counters = counters.after(action);
        match action {
            RetryAction::Fail => None,
            RetryAction::Retry { delay } | RetryAction::FailoverAndRetry { delay } => Some(delay),
        }
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        if tag.kind == Self::TAG_BASE + BACK_OFF_TIMER {
            Some("client back-off")
        } else {
            self.ipc.tag_name(tag)
        }
    }
}

impl Proxies<ContainerManagementProtocol> {
    /// Calls the port on which the container's node was registered.
    pub(crate) fn launch(&mut self, user: u32, start: StartContainer, ctx: &mut Ctx<'_>) {
        let node = start.container.node;
        let server = ServerAddress { process: node.process, port: node.port };
        self.call_address(server, user, (), start, ctx);
    }
}
