//! ZKFC setup and configuration.
//!
//! Upstream: `ZKFailoverController.initZK`, `HealthMonitor`, `DFSZKFailoverController.create`.

use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Port;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::ResourceName;
use hadr_core::rpc::hadoop_ipc::{CallPolicy, listen_backlog};
use hadr_elector::health::Pace;
use hadr_elector::{Contents, Rules};
use hadr_zookeeper::client_lib::ZkOptions;
use hadr_zookeeper::client_lib::wire::ZnodePath;

use super::node_info::HaTarget;
use super::tags;
use crate::api::namenode_protocol::LIFELINE_PORT;
use crate::fencing::{FencerSettings, graceful_fence_timeout};
use crate::keys;

/// A ZKFC's nameservice, NameNodes and ZooKeeper ensemble.
#[derive(Clone, Debug)]
pub struct ZkfcSetup<'a> {
    pub nameservice: &'a str,
    /// The history resource for the election lock.
    pub resource: ResourceName,
    /// All NameNodes of the nameservice.
    pub nodes: &'a [HaTarget],
    /// The index of the local NameNode in `nodes`.
    pub me: usize,
    /// `ha.zookeeper.quorum`.
    pub zookeeper: &'a [(ProcessId, Port)],
    /// Whether `hdfs zkfc -formatZK` was run before the first start.
    pub format: bool,
    /// Controller behaviour, including any injected bugs.
    pub rules: Rules,
}

/// A ZKFC's resolved configuration.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The history resource for the election lock.
    pub resource: ResourceName,
    /// All NameNodes of the nameservice.
    pub nodes: Vec<HaTarget>,
    /// The index of the local NameNode in `nodes`.
    pub me: usize,
    /// Whether `hdfs zkfc -formatZK` was run before the first start.
    pub format: bool,
    /// `dfs.ha.automatic-failover.enabled`.
    pub automatic: bool,
    /// The port on which peers and `haadmin` call.
    pub port: Port,
    /// The listen backlog.
    pub backlog: u32,
    /// The ZooKeeper client.
    pub zookeeper: ZkOptions,
    /// `<ha.zookeeper.parent-znode>/<nameservice>`.
    pub parent: ZnodePath,
    /// The ephemeral lock znode.
    pub lock: ZnodePath,
    /// The persistent breadcrumb znode.
    pub breadcrumb: ZnodePath,
    /// `ha.failover-controller.active-standby-elector.zk.op.retries`.
    pub op_retries: u32,
    pub fencer: Arc<FencerSettings>,
    /// Health monitor intervals.
    pub pace: Pace,
    /// RPC policy for health checks.
    pub health: CallPolicy,
    /// The health check port, if separate (`getHealthMonitorAddress`).
    pub lifeline: Option<u16>,
    /// `transitionToActive` of the local NameNode.
    pub promotion: CallPolicy,
    /// `transitionToStandby` of the local NameNode.
    pub demotion: CallPolicy,
    /// CPU time spent before fencing, promoting or demoting.
    pub callback_work: SimDuration,
    /// RPC policy for other ZKFCs. The timeout is twice the graceful fence timeout.
    pub peers: CallPolicy,
    /// Connect and read timeout for a thread dump. Zero disables dumps.
    pub http_timeout: SimDuration,
    pub rules: Rules,
}

/// `ActiveStandbyElector.LOCK_FILENAME`.
const LOCK: &str = "ActiveStandbyElectorLock";
/// `ActiveStandbyElector.BREADCRUMB_FILENAME`.
const BREADCRUMB: &str = "ActiveBreadCrumb";

impl Settings {
    /// Reads a configuration scoped to the nameservice and the NameNode.
    ///
    /// # Errors
    /// The shell command outcomes are malformed, or the parent znode is not an absolute path.
    pub fn from_config(config: &Config, setup: &ZkfcSetup<'_>) -> Result<Settings, String> {
        let parent_key = config.get(keys::HA_ZOOKEEPER_PARENT_ZNODE);
        let parent = format!("{}/{}", parent_key.trim_end_matches('/'), setup.nameservice);
        if !parent.starts_with('/') {
            let key = keys::HA_ZOOKEEPER_PARENT_ZNODE.name;
            return Err(format!("{key}: expected a path that begins with /, found {parent_key}"));
        }
        let count = |key| u32::try_from(config.get(key)).unwrap_or(u32::MAX);
        let generic = CallPolicy::generic(config);
        // `HAServiceTarget` overrides the key, so a refused connection is retried once.
        let proxy = |timeout: SimDuration, refused: u32| {
            generic.with_rpc_timeout(timeout).with_retries(generic.max_retries_on_timeouts, refused)
        };
        let graceful = graceful_fence_timeout(config);
        let duration = |key| config.get(key);
        Ok(Settings {
            resource: setup.resource,
            nodes: setup.nodes.to_vec(),
            me: setup.me,
            format: setup.format,
            automatic: config.get(keys::DFS_HA_AUTOMATIC_FAILOVER_ENABLED),
            port: Port(u16::try_from(config.get(keys::DFS_HA_ZKFC_PORT)).unwrap_or(u16::MAX)),
            backlog: listen_backlog(config),
            zookeeper: ZkOptions {
                servers: setup.zookeeper.to_vec(),
                session_timeout: duration(keys::HA_ZOOKEEPER_SESSION_TIMEOUT_MS),
                silence_max: None,
                base_kind: tags::ZOOKEEPER,
            },
            lock: format!("{parent}/{LOCK}").into(),
            breadcrumb: format!("{parent}/{BREADCRUMB}").into(),
            parent: parent.into(),
            op_retries: count(keys::HA_FAILOVER_CONTROLLER_ACTIVE_STANDBY_ELECTOR_ZK_OP_RETRIES),
            callback_work: duration(keys::HADR_ZKFC_CALLBACK_WORK),
            fencer: Arc::new(FencerSettings::from_config(config, &setup.rules)?),
            pace: Pace {
                check_interval: duration(keys::HA_HEALTH_MONITOR_CHECK_INTERVAL_MS),
                sleep_after_disconnect: duration(keys::HA_HEALTH_MONITOR_SLEEP_AFTER_DISCONNECT_MS),
            },
            health: proxy(
                duration(keys::HA_HEALTH_MONITOR_RPC_TIMEOUT_MS),
                count(keys::HA_HEALTH_MONITOR_RPC_CONNECT_MAX_RETRIES),
            ),
            lifeline: (!config.get(keys::DFS_NAMENODE_LIFELINE_RPC_ADDRESS).is_empty())
                .then_some(LIFELINE_PORT),
            promotion: proxy(duration(keys::HA_FAILOVER_CONTROLLER_NEW_ACTIVE_RPC_TIMEOUT_MS), 1),
            demotion: proxy(graceful, 1),
            peers: proxy(graceful.times(2), 1),
            http_timeout: duration(keys::DFS_HA_ZKFC_NN_HTTP_TIMEOUT_MS),
            rules: setup.rules,
        })
    }

    /// The NameNode identified by a lock or breadcrumb (`dataToTarget`).
    pub fn target(&self, data: Contents) -> Option<&HaTarget> {
        self.nodes.iter().find(|node| node.info.word == data.0)
    }

    /// This controller's own NameNode.
    pub fn local(&self) -> &HaTarget {
        &self.nodes[self.me]
    }
}
