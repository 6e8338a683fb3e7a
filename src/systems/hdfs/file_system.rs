//! File system: how a process finds and calls the NameNodes of a nameservice.
//!
//! Here: what `NameNodeProxiesClient` reads of a configuration, the proxy that comes of it.
//! Never here: what is asked.
//! Modelled on: Hadoop `hdfs/NameNodeProxiesClient.java`.

use super::keys;
use crate::clients::hadoop_ipc::{CallPolicy, ServerAddress};
use crate::clients::hadoop_ipc_keys;
use crate::clients::retry::{
    ConfiguredFailover, FailoverOnNetworkException, Proxy, ProxyId, ProxyProvider, RequestHedging,
};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{self, below};

const NAMENODE_ORDER: dice::Purpose = dice::Purpose::named("hdfs-client/namenode-order");

/// How a client finds the active NameNode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Provider {
    Configured { random_order: bool },
    Hedging,
}

/// How the `FileSystem`s of a process behave.
#[derive(Clone, Debug)]
pub struct ClientOptions {
    namenodes: Vec<ServerAddress>,
    policy: CallPolicy,
    retry: FailoverOnNetworkException,
    provider: Provider,
    /// Why none can be made.
    pub(super) refusal: Option<&'static str>,
}

impl ClientOptions {
    /// Reads what `NameNodeProxiesClient` reads. Refused connects are never retried
    /// (`TRY_ONCE_THEN_FAIL`), whatever `dfs.client.failover.connection.retries` says. With one
    /// NameNode nothing is (`createNonHAProxy`), but for connects that timed out.
    pub fn new(config: &Config, namenodes: Vec<ServerAddress>) -> ClientOptions {
        let count = |key| u32::try_from(config.get(key)).unwrap_or(u32::MAX);
        let (on_timeouts, max_failovers) = if namenodes.len() == 1 {
            (count(hadoop_ipc_keys::IPC_CLIENT_CONNECT_MAX_RETRIES_ON_TIMEOUTS), 0)
        } else {
            let on_timeouts = count(keys::DFS_CLIENT_FAILOVER_CONNECTION_RETRIES_ON_TIMEOUTS);
            (on_timeouts, count(keys::DFS_CLIENT_FAILOVER_MAX_ATTEMPTS))
        };
        let class = config.get(keys::DFS_CLIENT_FAILOVER_PROXY_PROVIDER);
        ClientOptions {
            refusal: refusal(config).filter(|_| 1 < namenodes.len()),
            namenodes,
            policy: CallPolicy::of_client(config).with_retries(on_timeouts, 0),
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
                Provider::Configured { random_order }
            },
        }
    }

    /// The same with `RequestHedgingProxyProvider`.
    pub(super) fn hedging(self) -> ClientOptions {
        ClientOptions { provider: Provider::Hedging, ..self }
    }

    /// The proxy of a `FileSystem`.
    pub fn proxy(&self, id: ProxyId, ctx: &Ctx<'_>) -> Proxy {
        let count = self.namenodes.len();
        let provider = match self.provider {
            Provider::Hedging => ProxyProvider::Hedging(RequestHedging::new(count)),
            Provider::Configured { random_order } => {
                let mut order: Vec<usize> = (0..count).collect();
                if random_order {
                    shuffle(&mut order, |step| {
                        ctx.dice(NAMENODE_ORDER, u64::from(id.0) << 8 | step).first()
                    });
                }
                ProxyProvider::Configured(ConfiguredFailover::new(order))
            }
        };
        Proxy {
            servers: self.namenodes.clone(),
            user: id.0,
            policy: self.policy,
            retry: self.retry,
            provider,
        }
    }
}

/// `getFailoverProxyProviderClass`: the key counts only with the nameservice behind it.
fn refusal(config: &Config) -> Option<&'static str> {
    if !config.get(keys::HADR_CLIENT_NEEDS_PROVIDER) {
        return None;
    }
    let key = keys::DFS_CLIENT_FAILOVER_PROXY_PROVIDER;
    match config.said(key).filter(|(name, _)| *name != key.name) {
        None => Some("UnknownHostException: the nameservice"),
        Some((_, class)) => {
            (!class.contains('.')).then_some("ClassNotFoundException: the proxy provider")
        }
    }
}

/// Fisher and Yates; `word` draws for a step.
fn shuffle(order: &mut [usize], word: impl Fn(u64) -> u64) {
    for (step, last) in (1..order.len()).rev().enumerate() {
        let bound = last as u64 + 1;
        let with = usize::try_from(below(word(step as u64), bound)).expect("below a length");
        order.swap(last, with);
    }
}
