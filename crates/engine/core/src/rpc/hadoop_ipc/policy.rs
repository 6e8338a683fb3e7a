//! Connection timeouts and retry counts: Hadoop's `ipc/Client.ConnectionId` and
//! `RetryUpToMaximumCountWithFixedSleep`.

use crate::engine::config::Config;
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::rpc::hadoop_ipc_keys as keys;

/// A proxy's connection settings. As upstream, proxies with different settings do not share
/// connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallPolicy {
    /// `rpcTimeout`: all calls on a connection fail after this long without data. Zero disables it.
    pub rpc_timeout: SimDuration,
    /// `ipc.client.connect.timeout`, per attempt. Zero leaves only the kernel's timeout.
    pub connect_timeout: SimDuration,
    /// `maxRetriesOnSocketTimeouts`: immediate retries after a connect timeout.
    pub max_retries_on_timeouts: u32,
    /// Retries after a refused or unroutable connect.
    pub max_retries: u32,
    /// `ipc.client.connect.retry.interval`: the sleep before each of `max_retries`.
    pub retry_interval: SimDuration,
    /// `ipc.ping.interval`, or `None` to disable pings. Zero becomes the socket timeout and so
    /// disables the RPC timeout too.
    pub ping_interval: Option<SimDuration>,
    /// Idle time after which the client closes the connection (`maxIdleTime`).
    pub max_idle: SimDuration,
}

impl CallPolicy {
    /// The policy given by the generic `ipc.client.*` keys.
    pub fn generic(config: &Config) -> CallPolicy {
        let count = |key| u32::try_from(config.get(key)).unwrap_or(u32::MAX);
        let ping = config.get(keys::IPC_CLIENT_PING);
        CallPolicy {
            rpc_timeout: config.get(keys::IPC_CLIENT_RPC_TIMEOUT_MS),
            connect_timeout: config.get(keys::IPC_CLIENT_CONNECT_TIMEOUT),
            max_retries_on_timeouts: count(keys::IPC_CLIENT_CONNECT_MAX_RETRIES_ON_TIMEOUTS),
            max_retries: count(keys::IPC_CLIENT_CONNECT_MAX_RETRIES),
            retry_interval: config.get(keys::IPC_CLIENT_CONNECT_RETRY_INTERVAL),
            ping_interval: ping.then(|| config.get(keys::IPC_PING_INTERVAL)),
            max_idle: config.get(keys::IPC_CLIENT_CONNECTION_MAXIDLETIME),
        }
    }

    /// The policy of a client's NameNode proxy. With no RPC timeout and pings disabled, the ping
    /// interval is the timeout (`ipc.Client.getTimeout`).
    pub fn of_client(config: &Config) -> CallPolicy {
        let generic = CallPolicy::generic(config);
        if generic.rpc_timeout.is_zero() && !config.get(keys::IPC_CLIENT_PING) {
            return generic.with_rpc_timeout(config.get(keys::IPC_PING_INTERVAL));
        }
        generic
    }

    #[must_use]
    pub const fn with_rpc_timeout(self, rpc_timeout: SimDuration) -> CallPolicy {
        CallPolicy { rpc_timeout, ..self }
    }

    /// Overrides the connect retry counts for timeouts and refusals.
    #[must_use]
    pub const fn with_retries(self, on_timeouts: u32, refused: u32) -> CallPolicy {
        CallPolicy { max_retries_on_timeouts: on_timeouts, max_retries: refused, ..self }
    }

    /// `soTimeout`: how long a read blocks before the RPC timeout is checked. Zero means forever.
    pub fn socket_timeout(&self) -> SimDuration {
        let is_first = |ping: &SimDuration| self.rpc_timeout.is_zero() || *ping < self.rpc_timeout;
        self.ping_interval.filter(is_first).unwrap_or(self.rpc_timeout)
    }
}

/// Where a server listens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServerAddress {
    pub process: ProcessId,
    pub port: u16,
}

/// Calls with equal keys share a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectionKey {
    pub server: ServerAddress,
    /// The user (`UserGroupInformation`): separate users have separate connections.
    pub user: u32,
    pub policy: CallPolicy,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rpc::hadoop_ipc_keys::{HADOOP_3_3, HADOOP_3_4};

    /// The socket timeout is the 60 s ping interval, or the RPC timeout if that is shorter.
    #[test]
    fn socket_timeout_is_min_of_ping_and_rpc_timeout() {
        let generic = CallPolicy::generic(&Config::defaults(HADOOP_3_4));
        let secs = SimDuration::from_secs;
        assert_eq!(generic.rpc_timeout, secs(120));
        for (rpc_timeout, wakes) in [(0, 60), (5, 5), (45, 45), (60, 60), (61, 60), (120, 60)] {
            let policy = generic.with_rpc_timeout(secs(rpc_timeout));
            assert_eq!(policy.socket_timeout(), secs(wakes), "{rpc_timeout}");
        }
        let no_pings = CallPolicy { ping_interval: None, ..generic };
        assert_eq!(no_pings.socket_timeout(), secs(120));
        assert!(no_pings.with_rpc_timeout(SimDuration::ZERO).socket_timeout().is_zero());
        let at_zero = CallPolicy { ping_interval: Some(SimDuration::ZERO), ..generic };
        assert!(at_zero.socket_timeout().is_zero(), "the timeout is never checked");
    }

    #[test]
    fn hadoop_3_3_has_no_default_rpc_timeout() {
        assert!(CallPolicy::generic(&Config::defaults(HADOOP_3_3)).rpc_timeout.is_zero());
    }

    #[test]
    fn ping_interval_is_timeout_when_pings_disabled() {
        let of_client = |profile, ping| {
            let config = Config::defaults(profile).with("ipc.client.ping", ping);
            CallPolicy::of_client(&config).socket_timeout()
        };
        assert_eq!(of_client(HADOOP_3_3, "false"), SimDuration::from_secs(60));
        assert_eq!(of_client(HADOOP_3_4, "false"), SimDuration::from_secs(120));
        assert!(CallPolicy::of_client(&Config::defaults(HADOOP_3_3)).rpc_timeout.is_zero());
    }
}
