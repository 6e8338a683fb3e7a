//! Router configuration keys.
//!
//! Upstream: Hadoop `RBFConfigKeys`, `hdfs-rbf-default.xml` (3.4.1).

use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

use crate::keys::HADOOP_3_4;

const ZOOKEEPER_STORE: &str =
    "org.apache.hadoop.hdfs.server.federation.store.driver.impl.StateStoreZooKeeperImpl";
const NO_FAIRNESS: &str =
    "org.apache.hadoop.hdfs.server.federation.fairness.NoRouterRpcFairnessPolicyController";
pub const STATIC_FAIRNESS: &str =
    "org.apache.hadoop.hdfs.server.federation.fairness.StaticRouterRpcFairnessPolicyController";

const fn secs(secs: u64) -> SimDuration {
    SimDuration::from_secs(secs)
}

key_table! {
    /// Number of a router's RPC handlers. Each waits for the NameNode's response.
    HANDLER_COUNT: u64 {
        name: "dfs.federation.router.handler.count",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 10)],
        sweep: (1, 100),
        mechanism: "hdfs/router",
    }
    /// Interval at which a router reloads the NameNode states from the state store (milliseconds).
    CACHE_TTL: SimDuration {
        name: "dfs.federation.router.cache.ttl",
        unit: Millis,
        zero: Refused,
        default: &[(HADOOP_3_4, secs(60))],
        sweep: (secs(5), secs(600)),
        mechanism: "hdfs/router",
    }
    /// Interval at which a router polls each NameNode that it monitors (milliseconds).
    HEARTBEAT_INTERVAL: SimDuration {
        name: "dfs.federation.router.heartbeat.interval",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, secs(5))],
        sweep: (secs(1), secs(60)),
        mechanism: "hdfs/router",
    }
    /// RPC timeout for polling a NameNode (milliseconds). 0 disables it.
    HEALTH_MONITOR_TIMEOUT: SimDuration {
        name: "dfs.federation.router.health.monitor.timeout",
        unit: Millis,
        default: &[(HADOOP_3_4, secs(30))],
        sweep: (secs(1), secs(120)),
        mechanism: "hdfs/router",
    }
    /// NameNodes that a router monitors, as a comma-separated list of NAMESERVICE.NAMENODE.
    MONITOR_NAMENODE: &'static str {
        name: "dfs.federation.router.monitor.namenode",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/router",
    }
    /// Whether a router monitors the NameNode on its own host.
    MONITOR_LOCAL_NAMENODE: bool {
        name: "dfs.federation.router.monitor.localnamenode.enable",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "hdfs/router",
    }
    /// Age at which a NameNode's record in the state store is ignored (milliseconds). 0 means
    /// never.
    MEMBERSHIP_EXPIRATION: SimDuration {
        name: "dfs.federation.router.store.membership.expiration",
        unit: Millis,
        zero: Unlimited,
        default: &[(HADOOP_3_4, secs(300))],
        sweep: (secs(1), secs(3_600)),
        mechanism: "hdfs/router",
    }
    /// State store class. `StateStoreFileImpl` is private to each router. Any other is modelled as
    /// ZooKeeper.
    STORE_DRIVER: &'static str {
        name: "dfs.federation.router.store.driver.class",
        unit: Plain,
        default: &[(HADOOP_3_4, ZOOKEEPER_STORE)],
        sweep: ("StateStoreFileImpl", ZOOKEEPER_STORE),
        mechanism: "hdfs/router",
    }
    /// Whether a router rejects writes after it starts and while its cache is stale.
    SAFEMODE_ENABLE: bool {
        name: "dfs.federation.router.safemode.enable",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "hdfs/router",
    }
    /// Minimum time that a restarted router spends in safe mode (milliseconds).
    SAFEMODE_EXTENSION: SimDuration {
        name: "dfs.federation.router.safemode.extension",
        unit: Millis,
        default: &[(HADOOP_3_4, secs(30))],
        sweep: (secs(1), secs(120)),
        mechanism: "hdfs/router",
    }
    /// Age of its cache at which a router enters safe mode (milliseconds).
    SAFEMODE_EXPIRATION: SimDuration {
        name: "dfs.federation.router.safemode.expiration",
        unit: Millis,
        default: &[(HADOOP_3_4, secs(180))],
        sweep: (secs(10), secs(3_600)),
        mechanism: "hdfs/router",
    }
    /// Limit on a router's retries of a call that a NameNode answers with a retriable error.
    RETRY_MAX_ATTEMPTS: u64 {
        name: "dfs.federation.router.client.retry.max.attempts",
        unit: Plain,
        default: &[(HADOOP_3_4, 3)],
        sweep: (0, 10),
        mechanism: "hdfs/router",
    }
    /// Connect timeout from a router to a NameNode (milliseconds).
    CONNECT_TIMEOUT: SimDuration {
        name: "dfs.federation.router.connect.timeout",
        unit: Millis,
        default: &[(HADOOP_3_4, secs(2))],
        sweep: (secs(1), secs(20)),
        mechanism: "hdfs/router",
    }
    /// Retries after a connect timeout before a router tries the next NameNode.
    CONNECT_RETRIES_ON_TIMEOUTS: u64 {
        name: "dfs.federation.router.connect.max.retries.on.timeouts",
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (0, 45),
        mechanism: "hdfs/router",
    }
    /// With `StaticRouterRpcFairnessPolicyController`, each nameservice may use only its share of
    /// the handlers.
    FAIRNESS_CONTROLLER: &'static str {
        name: "dfs.federation.router.fairness.policy.controller.class",
        unit: Plain,
        default: &[(HADOOP_3_4, NO_FAIRNESS)],
        sweep: (NO_FAIRNESS, STATIC_FAIRNESS),
        mechanism: "hdfs/router",
    }
    /// A nameservice's share of the handlers. With 0, it gets an equal part of the remainder.
    FAIRNESS_HANDLER_COUNT: u64 {
        name: "dfs.federation.router.fairness.handler.count",
        suffix: Nameservice,
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (0, 1),
        mechanism: "hdfs/router",
    }
    /// Time for which a handler waits for a nameservice's permit (milliseconds).
    FAIRNESS_ACQUIRE_TIMEOUT: SimDuration {
        name: "dfs.federation.router.fairness.acquire.timeout",
        unit: Millis,
        default: &[(HADOOP_3_4, secs(1))],
        sweep: (secs(0), secs(10)),
        mechanism: "hdfs/router",
    }
    /// Whether a router sends reads that carry a state id to observers.
    OBSERVER_READ_DEFAULT: bool {
        name: "dfs.federation.router.observer.read.default",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/router",
    }
    /// Nameservices for which the default for observer reads is inverted, separated by commas.
    OBSERVER_READ_OVERRIDES: &'static str {
        name: "dfs.federation.router.observer.read.overrides",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/router",
    }
    /// Time without a call to the active NameNode after which a router sends it a read
    /// (milliseconds).
    STATE_ID_REFRESH_PERIOD: SimDuration {
        name: "dfs.federation.router.observer.state.id.refresh.period",
        unit: Millis,
        default: &[(HADOOP_3_4, secs(15))],
        sweep: (secs(0), secs(60)),
        mechanism: "hdfs/router",
    }
    /// Whether a client sends state ids to routers without an observer read provider.
    CLIENT_OBSERVER_READ: bool {
        name: "dfs.client.rbf.observer.read.enable",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/router",
    }
    /// Users whose calls may carry another client's call id. If set, it is assumed to include the
    /// routers' user, so the retry cache recognizes calls that routers repeat.
    IP_PROXY_USERS: &'static str {
        name: "dfs.namenode.ip-proxy-users",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", "hdfs"),
        mechanism: "hdfs/router",
    }
    /// Whether workload clients call the routers, if there are any.
    CLIENT_USES_ROUTERS: bool {
        name: "hadr.client.uses-routers",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "hdfs/router",
    }
    /// The nameservice under which clients list the routers. Client keys with this suffix apply to
    /// calls to routers.
    CLIENT_ROUTER_NAMESERVICE: &'static str {
        name: "hadr.client.router-nameservice",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/router",
    }
}
