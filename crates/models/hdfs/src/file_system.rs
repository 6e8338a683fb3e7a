//! Builds a client's NameNode proxy and retry policy from its configuration.
//!
//! Upstream: Hadoop `hdfs/NameNodeProxiesClient.java`.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::random::rng;
use hadr_core::engine::random::rng::below;
use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;
use hadr_core::protocol::{Bug, Difficulty, with_injected_bugs};
use hadr_core::rpc::hadoop_ipc::{CallPolicy, LinearRetry, ServerAddress};
use hadr_core::rpc::hadoop_ipc_keys;
use hadr_core::rpc::retry::{
    ConfiguredFailover, FailoverOnNetworkException, ObserverOptions, ObserverRead, Proxy, ProxyId,
    ProxyProvider, RequestHedging,
};

use super::keys;

const NAMENODE_ORDER: rng::Purpose = rng::Purpose::named("hdfs-client/namenode-order");
const OBSERVER_ORDER: rng::Purpose = rng::Purpose::named("hdfs-client/observer-order");

/// Known client bugs.
pub(super) const BUGS: [Bug<ObserverOptions>; 1] = [Bug {
    name: "HDFS-13688",
    entry: "H32",
    difficulty: Difficulty::F1,
    meaning: "a new client reads from an observer without msync and misses other clients' writes",
    inject: |rules| rules.syncs_first = false,
}];

/// How a client finds the active NameNode.
#[derive(Clone, Copy, Debug)]
enum Provider {
    /// `ConfiguredFailoverProxyProvider`, wrapped in `ObserverReadProxyProvider` if `observers` is
    /// set.
    Configured {
        random_order: bool,
        observers: Option<ObserverOptions>,
    },
    Hedging,
}

/// How the `FileSystem`s of a process behave.
#[derive(Clone, Debug)]
pub struct ClientOptions {
    namenodes: Vec<ServerAddress>,
    policy: CallPolicy,
    refused: Option<LinearRetry>,
    retry: FailoverOnNetworkException,
    provider: Provider,
    /// The servers are routers, which choose observers themselves.
    pub(super) is_routed: bool,
    /// The error that prevents creating a `FileSystem`, if any.
    pub(super) startup_error: Option<&'static str>,
}

impl ClientOptions {
    /// Reads the same keys as `NameNodeProxiesClient`.
    ///
    /// Refused connections are retried only under `dfs.client.retry.policy.*`, regardless of
    /// `dfs.client.failover.connection.retries`. With a single NameNode (`createNonHAProxy`), the
    /// only other retries are for connect timeouts.
    pub fn new(config: &Config, namenodes: Vec<ServerAddress>) -> ClientOptions {
        let count = |key| u32::try_from(config.get(key)).unwrap_or(u32::MAX);
        let (on_timeouts, max_failovers) =
            if mutation!("hdfs-client/ha-retries-without-ha", namenodes.len() == 1, false) {
                (count(hadoop_ipc_keys::IPC_CLIENT_CONNECT_MAX_RETRIES_ON_TIMEOUTS), 0)
            } else {
                let on_timeouts = count(keys::DFS_CLIENT_FAILOVER_CONNECTION_RETRIES_ON_TIMEOUTS);
                (on_timeouts, count(keys::DFS_CLIENT_FAILOVER_MAX_ATTEMPTS))
            };
        let class = config.get(keys::DFS_CLIENT_FAILOVER_PROXY_PROVIDER);
        let observes = class.rsplit('.').next() == Some("ObserverReadProxyProvider");
        let observers = (observes && 1 < namenodes.len()).then(|| ObserverOptions {
            auto_msync_period: config.get(keys::DFS_CLIENT_FAILOVER_OBSERVER_AUTO_MSYNC_PERIOD),
            probe_retry_period: config.get(keys::DFS_CLIENT_FAILOVER_OBSERVER_PROBE_RETRY_PERIOD),
            syncs_first: true,
        });
        ClientOptions {
            startup_error: startup_error(config).filter(|_| 1 < namenodes.len()),
            namenodes,
            policy: CallPolicy::of_client(config).with_retries(on_timeouts, 0),
            refused: linear_retry(config),
            is_routed: false,
            retry: FailoverOnNetworkException {
                max_failovers,
                max_retries: count(keys::DFS_CLIENT_RETRY_MAX_ATTEMPTS),
                delay: config.get(keys::DFS_CLIENT_FAILOVER_SLEEP_BASE_MILLIS),
                max_delay: config.get(keys::DFS_CLIENT_FAILOVER_SLEEP_MAX_MILLIS),
            },
            provider: if class.ends_with("RequestHedgingProxyProvider") {
                Provider::Hedging
            } else {
                let random_order = config.get(keys::DFS_CLIENT_FAILOVER_RANDOM_ORDER);
                Provider::Configured { random_order, observers }
            },
        }
    }

    /// The options of a client of routers. It sends state ids, and so allows observer reads, with
    /// an observer read provider or `dfs.client.rbf.observer.read.enable`.
    pub(super) fn for_routers(config: &Config, routers: Vec<ServerAddress>) -> ClientOptions {
        let name = config.get(crate::router::keys::CLIENT_ROUTER_NAMESERVICE);
        let config =
            if name.is_empty() { config } else { &config.clone().scoped(Some(&name), None) };
        let mut options = ClientOptions { is_routed: true, ..ClientOptions::new(config, routers) };
        let has_provider =
            config.get(keys::DFS_CLIENT_FAILOVER_PROXY_PROVIDER).contains("ObserverRead");
        if let Provider::Configured { observers, .. } = &mut options.provider
            && (has_provider || config.get(crate::router::keys::CLIENT_OBSERVER_READ))
        {
            let period = config.get(keys::DFS_CLIENT_FAILOVER_OBSERVER_AUTO_MSYNC_PERIOD);
            *observers = Some(ObserverOptions {
                auto_msync_period: if has_provider { period } else { SimDuration::MAX },
                probe_retry_period: SimDuration::ZERO,
                syncs_first: false,
            });
        }
        options
    }

    /// Switches to `RequestHedgingProxyProvider`.
    pub(super) fn hedging(self) -> ClientOptions {
        ClientOptions { provider: Provider::Hedging, ..self }
    }

    /// Injects the selected [`BUGS`].
    pub(super) fn with_injected_bugs(
        mut self,
        is_injected: impl Fn(&str) -> bool,
    ) -> ClientOptions {
        if let Provider::Configured { observers: Some(options), .. } = &mut self.provider {
            *options = with_injected_bugs(*options, &BUGS, is_injected);
        }
        self
    }

    /// Whether each read is to follow an `msync`.
    pub(super) const fn syncs_always(&self) -> bool {
        matches!(self.provider, Provider::Configured { observers: Some(options), .. }
            if options.auto_msync_period.is_zero())
    }

    /// The proxy of a `FileSystem`.
    pub fn proxy(&self, id: ProxyId, ctx: &Ctx<'_>) -> Proxy {
        let count = self.namenodes.len();
        let (provider, observers) = match self.provider {
            Provider::Hedging => (ProxyProvider::Hedging(RequestHedging::new(count)), None),
            Provider::Configured { random_order, observers } => {
                let order = |purpose| {
                    let mut order: Vec<usize> = (0..count).collect();
                    if random_order {
                        let random =
                            |step| ctx.random(purpose, u64::from(id.0) << 8 | step).first();
                        shuffle(&mut order, random);
                    }
                    order
                };
                let reads = |options| {
                    let probed = if self.is_routed { Vec::new() } else { order(OBSERVER_ORDER) };
                    Box::new(ObserverRead::new(options, probed))
                };
                let failover = ConfiguredFailover::new(order(NAMENODE_ORDER));
                (ProxyProvider::Configured(failover), observers.map(reads))
            }
        };
        Proxy {
            servers: self.namenodes.clone(),
            user: id.0,
            policy: self.policy,
            refused: self.refused.clone(),
            retry: self.retry,
            provider,
            observers,
        }
    }
}

/// `RetryUtils.getMultipleLinearRandomRetry`. An invalid spec falls back to the default.
pub fn linear_retry(config: &Config) -> Option<LinearRetry> {
    if !config.get(keys::DFS_CLIENT_RETRY_POLICY_ENABLED) {
        return None;
    }
    let stages =
        |source: &Config| LinearRetry::parse(&source.get(keys::DFS_CLIENT_RETRY_POLICY_SPEC));
    stages(config).or_else(|| stages(&Config::defaults(config.profile())))
}

/// `getFailoverProxyProviderClass`: the key only takes effect with a nameservice suffix.
fn startup_error(config: &Config) -> Option<&'static str> {
    if mutation!(
        "hdfs-client/provider-optional",
        !config.get(keys::HADR_CLIENT_NEEDS_PROVIDER),
        true
    ) {
        return None;
    }
    let key = keys::DFS_CLIENT_FAILOVER_PROXY_PROVIDER;
    match config.explicit_setting(key).filter(|(name, _)| *name != key.name) {
        None => Some("UnknownHostException: cannot resolve the nameservice"),
        Some((_, class)) => (!class.contains('.'))
            .then_some("ClassNotFoundException: cannot load the failover proxy provider"),
    }
}

/// Fisher-Yates shuffle. `random` supplies the bits for each step.
fn shuffle(order: &mut [usize], random: impl Fn(u64) -> u64) {
    for (step, last) in (1..order.len()).rev().enumerate() {
        let bound = last as u64 + 1;
        let with =
            usize::try_from(below(random(step as u64), bound)).expect("the index is in range");
        order.swap(last, with);
    }
}
