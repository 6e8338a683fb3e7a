//! YARN's configuration keys, from Hadoop 3.4.1 `YarnConfiguration` and yarn-default.xml.

use hadr_core::engine::SimDuration;
use hadr_core::key_table;
use hadr_core::rpc::hadoop_ipc_keys::{HADOOP_3_3, HADOOP_3_4};

use crate::values::{NodePort, Optional, Percent, StoreClass};

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

const fn set<T>(value: T) -> Optional<T> {
    Optional(Some(value))
}

key_table! {
    /// Whether ResourceManager HA is on. If unset, it is on for two or more ResourceManagers.
    HA_ENABLED: Optional<bool> {
        name: "yarn.resourcemanager.ha.enabled",
        unit: Plain,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(false), set(true)),
        mechanism: "yarn/election",
    }
    /// Whether the ResourceManagers elect the active one through ZooKeeper.
    AUTOMATIC_FAILOVER: bool {
        name: "yarn.resourcemanager.ha.automatic-failover.enabled",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "yarn/election",
    }
    /// Whether the election uses Curator's LeaderLatch instead of the embedded elector.
    CURATOR_ELECTOR: bool {
        name: "yarn.resourcemanager.ha.curator-leader-elector.enabled",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "yarn/election",
    }
    /// Attempts per ZooKeeper operation of the embedded elector. Defaults to the ZKFC's setting.
    ELECTOR_RETRIES: Optional<u64> {
        name: "yarn.resourcemanager.ha.failover-controller.active-standby-elector.zk.retries",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(1), set(10)),
        mechanism: "yarn/election",
    }
    /// The ResourceManager's ZooKeeper session timeout (milliseconds).
    ZK_TIMEOUT: SimDuration {
        name: "hadoop.zk.timeout-ms",
        deprecated: &["yarn.resourcemanager.zk-timeout-ms"],
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(10_000))],
        sweep: (ms(4_000), ms(40_000)),
        mechanism: "yarn/election",
    }
    /// Retries of a ZooKeeper operation of the state store.
    ZK_RETRIES: u64 {
        name: "hadoop.zk.num-retries",
        deprecated: &["yarn.resourcemanager.zk-num-retries"],
        unit: Plain,
        default: &[(HADOOP_3_4, 1_000)],
        sweep: (0, 1_000),
        mechanism: "yarn/store",
    }
    /// Delay before the state store retries a ZooKeeper operation (milliseconds).
    ZK_RETRY_INTERVAL: SimDuration {
        name: "hadoop.zk.retry-interval-ms",
        deprecated: &["yarn.resourcemanager.zk-retry-interval-ms"],
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "yarn/store",
    }
    /// Whether applications are stored, and recovered after a restart or failover.
    RECOVERY_ENABLED: bool {
        name: "yarn.resourcemanager.recovery.enabled",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "yarn/store",
    }
    /// The state store: ZKRMStateStore, FileSystemRMStateStore, LeveldbRMStateStore,
    /// MemoryRMStateStore or NullRMStateStore.
    STORE_CLASS: StoreClass {
        name: "yarn.resourcemanager.store.class",
        unit: Plain,
        default: &[(HADOOP_3_4, StoreClass::FileSystem)],
        sweep: (StoreClass::FileSystem, StoreClass::ZooKeeper),
        mechanism: "yarn/store",
    }
    /// Size above which the ZooKeeper store rejects a new application (bytes).
    ZNODE_SIZE_MAX: u64 {
        name: "yarn.resourcemanager.zk-max-znode-size.bytes",
        unit: Plain,
        default: &[(HADOOP_3_4, 1_048_576)],
        sweep: (1_024, 8_388_608),
        mechanism: "yarn/store",
    }
    /// Location of the file system store. A file: URI is on the local disk; others are in HDFS.
    FS_STORE_URI: &'static str {
        name: "yarn.resourcemanager.fs.state-store.uri",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("file:///var/rmstore", "hdfs:///rmstore"),
        mechanism: "yarn/store",
    }
    /// Retries of an operation of the file system store, after the HDFS client's own.
    FS_STORE_RETRIES: u64 {
        name: "yarn.resourcemanager.fs.state-store.num-retries",
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (0, 100),
        mechanism: "yarn/store",
    }
    /// Delay before the file system store retries an operation (milliseconds).
    FS_STORE_RETRY_INTERVAL: SimDuration {
        name: "yarn.resourcemanager.fs.state-store.retry-interval-ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "yarn/store",
    }
    /// Whether a ResourceManager without HA exits on a store error. Defaults to yarn.fail-fast.
    FAIL_FAST: Optional<bool> {
        name: "yarn.resourcemanager.fail-fast",
        unit: Plain,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(false), set(true)),
        mechanism: "yarn/store",
    }
    /// The default of yarn.resourcemanager.fail-fast.
    YARN_FAIL_FAST: bool {
        name: "yarn.fail-fast",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "yarn/store",
    }
    /// Time that a transition to standby waits for queued store operations (milliseconds).
    DRAIN_TIMEOUT: SimDuration {
        name: "yarn.dispatcher.drain-events.timeout",
        unit: Millis,
        read_as: Long,
        default: &[(HADOOP_3_4, ms(300_000))],
        sweep: (ms(1_000), ms(300_000)),
        mechanism: "yarn/store",
    }
    /// Applications completed during the run that stay in memory and in the store.
    COMPLETED_MAX: u64 {
        name: "yarn.resourcemanager.max-completed-applications",
        unit: Plain,
        default: &[(HADOOP_3_4, 1_000)],
        sweep: (1, 10_000),
        mechanism: "yarn/store",
    }
    /// Whether containers keep running when the ResourceManager changes.
    WORK_PRESERVING: bool {
        name: "yarn.resourcemanager.work-preserving-recovery.enabled",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "yarn/recovery",
    }
    /// Time after a recovery during which no container is allocated (milliseconds).
    SCHEDULING_WAIT: SimDuration {
        name: "yarn.resourcemanager.work-preserving-recovery.scheduling-wait-ms",
        unit: Millis,
        read_as: Long,
        default: &[(HADOOP_3_4, ms(10_000))],
        sweep: (ms(0), ms(60_000)),
        mechanism: "yarn/recovery",
    }
    /// Failed ApplicationMaster attempts after which an application fails.
    AM_ATTEMPTS_MAX: u64 {
        name: "yarn.resourcemanager.am.max-attempts",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 2)],
        sweep: (1, 10),
        mechanism: "yarn/attempts",
    }
    /// Time without a heartbeat after which an ApplicationMaster expires (milliseconds).
    AM_EXPIRY: SimDuration {
        name: "yarn.am.liveness-monitor.expiry-interval-ms",
        unit: Millis,
        zero: Refused,
        default: &[(HADOOP_3_3, ms(600_000)), (HADOOP_3_4, ms(900_000))],
        sweep: (ms(10_000), ms(900_000)),
        mechanism: "yarn/attempts",
    }
    /// Validity of a container's token, which a NodeManager compares with its own clock
    /// (milliseconds).
    CONTAINER_EXPIRY: SimDuration {
        name: "yarn.resourcemanager.rm.container-allocation.expiry-interval-ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(600_000))],
        sweep: (ms(10_000), ms(3_600_000)),
        mechanism: "yarn/attempts",
    }
    /// A NodeManager's address. With port 0, each start gives it a new port and node ID.
    NM_ADDRESS: NodePort {
        name: "yarn.nodemanager.address",
        unit: Plain,
        default: &[(HADOOP_3_4, NodePort(0))],
        sweep: (NodePort(0), NodePort(8_041)),
        mechanism: "yarn/nodes",
    }
    /// Whether a NodeManager that is short of disk space reports itself unhealthy.
    DISK_CHECK_ENABLED: bool {
        name: "yarn.nodemanager.disk-health-checker.enable",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "yarn/nodes",
    }
    /// Interval between checks of a NodeManager's disk (milliseconds).
    DISK_CHECK_INTERVAL: SimDuration {
        name: "yarn.nodemanager.disk-health-checker.interval-ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(120_000))],
        sweep: (ms(10_000), ms(600_000)),
        mechanism: "yarn/nodes",
    }
    /// Disk usage above which a NodeManager is unhealthy (percent).
    DISK_USED_MAX: Percent {
        name: "yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage",
        unit: Plain,
        default: &[(HADOOP_3_4, Percent::whole(90))],
        sweep: (Percent::whole(50), Percent::whole(100)),
        mechanism: "yarn/nodes",
    }
    /// Free disk space below which a NodeManager is unhealthy (MiB).
    DISK_FREE_MIN_MB: u64 {
        name: "yarn.nodemanager.disk-health-checker.min-free-space-per-disk-mb",
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (0, 102_400),
        mechanism: "yarn/nodes",
    }
    /// Time without a heartbeat after which a NodeManager is lost (milliseconds).
    NM_EXPIRY: SimDuration {
        name: "yarn.nm.liveness-monitor.expiry-interval-ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(600_000))],
        sweep: (ms(10_000), ms(600_000)),
        mechanism: "yarn/nodes",
    }
    /// Interval between NodeManager heartbeats (milliseconds).
    NM_HEARTBEAT: SimDuration {
        name: "yarn.resourcemanager.nodemanagers.heartbeat-interval-ms",
        unit: Millis,
        read_as: Long,
        zero: Stock,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(200), ms(5_000)),
        mechanism: "yarn/nodes",
    }
    /// Time for which callers retry a ResourceManager (milliseconds). -1 retries without limit.
    CONNECT_WAIT: Optional<SimDuration> {
        name: "yarn.resourcemanager.connect.max-wait.ms",
        unit: Millis,
        read_as: Long,
        default: &[(HADOOP_3_4, set(ms(900_000)))],
        sweep: (set(ms(1_000)), set(ms(3_600_000))),
        mechanism: "yarn/client",
    }
    /// Delay between attempts to reach a ResourceManager (milliseconds).
    CONNECT_RETRY_INTERVAL: SimDuration {
        name: "yarn.resourcemanager.connect.retry-interval.ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(30_000))],
        sweep: (ms(500), ms(30_000)),
        mechanism: "yarn/client",
    }
    /// Replaces yarn.resourcemanager.connect.max-wait.ms for NodeManagers (milliseconds).
    NM_CONNECT_WAIT: Optional<SimDuration> {
        name: "yarn.nodemanager.resourcemanager.connect.max-wait.ms",
        unit: Millis,
        read_as: Long,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(ms(1_000)), set(ms(3_600_000))),
        mechanism: "yarn/client",
    }
    /// Replaces yarn.resourcemanager.connect.retry-interval.ms for NodeManagers (milliseconds).
    NM_CONNECT_RETRY_INTERVAL: Optional<SimDuration> {
        name: "yarn.nodemanager.resourcemanager.connect.retry-interval.ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(ms(500)), set(ms(30_000))),
        mechanism: "yarn/client",
    }
    /// Failovers per call. Defaults to the maximum wait divided by the base delay.
    FAILOVER_ATTEMPTS: Optional<u64> {
        name: "yarn.client.failover-max-attempts",
        unit: Plain,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(1), set(100)),
        mechanism: "yarn/client",
    }
    /// Base of the delay between failovers (milliseconds). Defaults to the connect retry interval.
    FAILOVER_SLEEP_BASE: Optional<SimDuration> {
        name: "yarn.client.failover-sleep-base-ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(ms(100)), set(ms(30_000))),
        mechanism: "yarn/client",
    }
    /// Cap on the delay between failovers (milliseconds). Defaults to the connect retry interval.
    FAILOVER_SLEEP_MAX: Optional<SimDuration> {
        name: "yarn.client.failover-sleep-max-ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, Optional(None))],
        sweep: (set(ms(500)), set(ms(30_000))),
        mechanism: "yarn/client",
    }
    /// Retries of a refused connection before a failover.
    FAILOVER_RETRIES: u64 {
        name: "yarn.client.failover-retries",
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (0, 10),
        mechanism: "yarn/client",
    }
    /// Retries of a connect timeout before a failover.
    FAILOVER_RETRIES_ON_TIMEOUTS: u64 {
        name: "yarn.client.failover-retries-on-socket-timeouts",
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (0, 10),
        mechanism: "yarn/client",
    }
    /// Start-up time of a ResourceManager or NodeManager.
    HADR_START: SimDuration {
        name: "hadr.yarn.start",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(4_000))],
        sweep: (ms(1_000), ms(30_000)),
        mechanism: "yarn/costs",
    }
    /// CPU time to refresh the configuration and start the active services.
    HADR_ACTIVATION: SimDuration {
        name: "hadr.resourcemanager.activation",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "yarn/costs",
    }
    /// CPU time to recover one stored application, in addition to reading it.
    HADR_RECOVER_WORK: SimDuration {
        name: "hadr.resourcemanager.recover-work",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(1))],
        sweep: (ms(0), ms(20)),
        mechanism: "yarn/costs",
    }
    /// Containers that fit on a NodeManager.
    HADR_CONTAINERS: u64 {
        name: "hadr.nodemanager.containers",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 8)],
        sweep: (1, 64),
        mechanism: "yarn/nodes",
    }
    /// Executor containers per job. Each runs one task at a time.
    HADR_EXECUTORS: u64 {
        name: "hadr.yarn-job.executors",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 2)],
        sweep: (1, 16),
        mechanism: "yarn/job",
    }
    /// Tasks per stage of a job.
    HADR_TASKS: u64 {
        name: "hadr.yarn-job.tasks",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 4)],
        sweep: (1, 100),
        mechanism: "yarn/job",
    }
    /// Computation time of a task.
    HADR_TASK_TIME: SimDuration {
        name: "hadr.yarn-job.task-time",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(4_000))],
        sweep: (ms(100), ms(60_000)),
        mechanism: "yarn/job",
    }
    /// Whether tasks write files to HDFS, and a second stage reads the first stage's files.
    HADR_USES_HDFS: bool {
        name: "hadr.yarn-job.hdfs",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "yarn/job",
    }
    /// Whether a client fetches one ResourceManager delegation token and submits with it.
    HADR_USES_TOKEN: bool {
        name: "hadr.yarn-client.delegation-token",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "yarn/client",
    }
    /// Whether a client submits its unfinished applications again after a site failover.
    HADR_RESUBMIT: bool {
        name: "hadr.yarn-client.resubmit",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "yarn/client",
    }
}
