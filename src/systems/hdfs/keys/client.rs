//! Keys of the HDFS client: which NameNode is tried, and how long.
//!
//! Here: one row per `dfs.client.*` key of the failover proxy.
//! Never here: how it is read; keys of the write pipeline.
//! Modelled on: Hadoop `HdfsClientConfigKeys`.

use crate::clients::hadoop_ipc_keys::{HADOOP_3_3, HADOOP_3_4};
use crate::engine::config::key_table;
use crate::engine::time::SimDuration;

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Class that finds the active: `ConfiguredFailoverProxyProvider`,
    /// `RequestHedgingProxyProvider`, `ObserverReadProxyProvider`.
    DFS_CLIENT_FAILOVER_PROXY_PROVIDER: &'static str {
        name: "dfs.client.failover.proxy.provider",
        suffix: Nameservice,
        unit: Plain,
        stock: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/client",
    }
    /// Whether a client calls a NameNode that refuses it again and again, before it fails over.
    DFS_CLIENT_RETRY_POLICY_ENABLED: bool {
        name: "dfs.client.retry.policy.enabled",
        unit: Plain,
        stock: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/client",
    }
    /// Its pauses then: pairs of milliseconds and how often.
    DFS_CLIENT_RETRY_POLICY_SPEC: &'static str {
        name: "dfs.client.retry.policy.spec",
        unit: Plain,
        stock: &[(HADOOP_3_4, "10000,6,60000,10")],
        sweep: ("1000,1", "10000,6,60000,10"),
        mechanism: "hdfs/client",
    }
    /// Failovers after which a client's call fails.
    DFS_CLIENT_FAILOVER_MAX_ATTEMPTS: u64 {
        name: "dfs.client.failover.max.attempts",
        unit: Plain,
        stock: &[(HADOOP_3_4, 15)],
        sweep: (1, 100),
        mechanism: "hdfs/client",
    }
    /// First back-off of a client between failovers; doubles each time; milliseconds.
    DFS_CLIENT_FAILOVER_SLEEP_BASE_MILLIS: SimDuration {
        name: "dfs.client.failover.sleep.base.millis",
        unit: Millis,
        read_as: Int,
        stock: &[(HADOOP_3_4, ms(500))],
        sweep: (ms(10), ms(5_000)),
        mechanism: "hdfs/client",
    }
    /// Longest back-off of a client between failovers; milliseconds.
    DFS_CLIENT_FAILOVER_SLEEP_MAX_MILLIS: SimDuration {
        name: "dfs.client.failover.sleep.max.millis",
        unit: Millis,
        read_as: Int,
        stock: &[(HADOOP_3_4, ms(15_000))],
        sweep: (ms(500), ms(60_000)),
        mechanism: "hdfs/client",
    }
    /// Repeats of a client's connection that timed out, before it fails over.
    DFS_CLIENT_FAILOVER_CONNECTION_RETRIES_ON_TIMEOUTS: u64 {
        name: "dfs.client.failover.connection.retries.on.timeouts",
        unit: Plain,
        stock: &[(HADOOP_3_4, 0)],
        sweep: (0, 45),
        mechanism: "hdfs/client",
    }
    /// Repeats of a client's refused connection; without effect on HDFS clients.
    DFS_CLIENT_FAILOVER_CONNECTION_RETRIES: u64 {
        name: "dfs.client.failover.connection.retries",
        unit: Plain,
        stock: &[(HADOOP_3_4, 0)],
        sweep: (0, 10),
        mechanism: "hdfs/client",
    }
    /// Whether each client shuffles the list of NameNodes once.
    DFS_CLIENT_FAILOVER_RANDOM_ORDER: bool {
        name: "dfs.client.failover.random.order",
        suffix: Nameservice,
        unit: Plain,
        stock: &[(HADOOP_3_3, false), (HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "hdfs/client",
    }
    /// How long after its last word from the active NameNode a client reads from an observer
    /// without `msync`; milliseconds; 0: each read has one. By stock for ever, upstream's -1.
    DFS_CLIENT_FAILOVER_OBSERVER_AUTO_MSYNC_PERIOD: SimDuration {
        name: "dfs.client.failover.observer.auto-msync-period",
        suffix: Nameservice,
        unit: Millis,
        stock: &[(HADOOP_3_4, ms(u32::MAX as u64))],
        sweep: (ms(0), ms(60_000)),
        mechanism: "hdfs/observer",
    }
    /// How long a client that has found no observer does not look for one; milliseconds.
    DFS_CLIENT_FAILOVER_OBSERVER_PROBE_RETRY_PERIOD: SimDuration {
        name: "dfs.client.failover.observer.probe.retry.period",
        unit: Millis,
        stock: &[(HADOOP_3_4, ms(600_000))],
        sweep: (ms(1_000), ms(600_000)),
        mechanism: "hdfs/observer",
    }
    /// Repeats at one NameNode that asks for a retry, after which a call fails.
    DFS_CLIENT_RETRY_MAX_ATTEMPTS: u64 {
        name: "dfs.client.retry.max.attempts",
        unit: Plain,
        stock: &[(HADOOP_3_4, 10)],
        sweep: (1, 50),
        mechanism: "hdfs/client",
    }
    /// How many copies a client's files get.
    DFS_REPLICATION: u64 {
        name: "dfs.replication",
        unit: Plain,
        zero: Refused,
        stock: &[(HADOOP_3_4, 3)],
        sweep: (1, 5),
        mechanism: "hdfs/placement",
    }
    /// Most bytes of a block.
    DFS_BLOCKSIZE: u64 {
        name: "dfs.blocksize",
        deprecated: &["dfs.block.size"],
        unit: Bytes,
        zero: Refused,
        stock: &[(HADOOP_3_4, 134_217_728)],
        sweep: (1_048_576, 1_073_741_824),
        mechanism: "hdfs/pipeline",
    }
    /// How long a client waits for a DataNode, and a DataNode for the next; milliseconds. Five
    /// seconds more for each DataNode behind. 0 is no limit to a client, and leaves a DataNode
    /// those seconds alone.
    DFS_CLIENT_SOCKET_TIMEOUT: SimDuration {
        name: "dfs.client.socket-timeout",
        deprecated: &["dfs.socket.timeout"],
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        stock: &[(HADOOP_3_4, SimDuration::from_secs(60))],
        sweep: (SimDuration::from_secs(3), SimDuration::from_secs(600)),
        mechanism: "hdfs/pipeline",
    }
    /// Pipelines that a client tries for a new block before it gives up.
    DFS_CLIENT_BLOCK_WRITE_RETRIES: u64 {
        name: "dfs.client.block.write.retries",
        unit: Plain,
        stock: &[(HADOOP_3_4, 3)],
        sweep: (0, 10),
        mechanism: "hdfs/pipeline",
    }
    /// First pause of a client whose file cannot be closed yet; it doubles; milliseconds.
    DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_INITIAL_DELAY_MS: SimDuration {
        name: "dfs.client.block.write.locateFollowingBlock.initial.delay.ms",
        unit: Millis,
        read_as: Int,
        stock: &[(HADOOP_3_4, SimDuration::from_millis(400))],
        sweep: (SimDuration::from_millis(10), SimDuration::from_secs(10)),
        mechanism: "hdfs/pipeline",
    }
    /// How often it tries again.
    DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_RETRIES: u64 {
        name: "dfs.client.block.write.locateFollowingBlock.retries",
        unit: Plain,
        stock: &[(HADOOP_3_4, 5)],
        sweep: (0, 20),
        mechanism: "hdfs/pipeline",
    }
    /// When a client asks for another DataNode in the place of one that failed: NEVER, DEFAULT (one
    /// is left of three), ALWAYS.
    DFS_CLIENT_REPLACE_DATANODE_POLICY: &'static str {
        name: "dfs.client.block.write.replace-datanode-on-failure.policy",
        unit: Plain,
        stock: &[(HADOOP_3_4, "DEFAULT")],
        sweep: ("NEVER", "ALWAYS"),
        mechanism: "hdfs/pipeline",
    }
    /// Whether it goes on if there is none.
    DFS_CLIENT_REPLACE_DATANODE_BEST_EFFORT: bool {
        name: "dfs.client.block.write.replace-datanode-on-failure.best-effort",
        unit: Plain,
        stock: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/pipeline",
    }
    /// Rounds through all copies of a block before a reader gives up.
    DFS_CLIENT_MAX_BLOCK_ACQUIRE_FAILURES: u64 {
        name: "dfs.client.max.block.acquire.failures",
        unit: Plain,
        stock: &[(HADOOP_3_4, 3)],
        sweep: (0, 10),
        mechanism: "hdfs/reader",
    }
    /// What the pauses between them grow by; milliseconds.
    DFS_CLIENT_RETRY_WINDOW_BASE: SimDuration {
        name: "dfs.client.retry.window.base",
        unit: Millis,
        read_as: Int,
        stock: &[(HADOOP_3_4, SimDuration::from_secs(3))],
        sweep: (SimDuration::from_millis(100), SimDuration::from_secs(30)),
        mechanism: "hdfs/reader",
    }
    /// The one NameNode that measured clients call, as when `fs.defaultFS` names its host; empty:
    /// they call the nameservice.
    HADR_CLIENT_NAMENODE: &'static str {
        name: "hadr.client.namenode",
        unit: Plain,
        stock: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/client",
    }
    /// Whether measured clients of the namespace end unless their nameservice has a proxy provider
    /// with its package, as real ones do; else they take `ConfiguredFailoverProxyProvider`.
    HADR_CLIENT_NEEDS_PROVIDER: bool {
        name: "hadr.client.needs-provider",
        unit: Plain,
        stock: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/client",
    }
    /// How much a measured client writes into a file; assumption.
    HADR_CLIENT_FILE_BYTES: u64 {
        name: "hadr.client.file-bytes",
        unit: Bytes,
        stock: &[(HADOOP_3_4, 65_536)],
        sweep: (1, 134_217_728),
        mechanism: "hdfs/pipeline",
    }
    /// How many of its files a measured client keeps; it deletes the oldest, as whoever rotates
    /// logs. 0: all of them.
    HADR_CLIENT_FILES_KEPT: u64 {
        name: "hadr.client.files-kept",
        unit: Plain,
        stock: &[(HADOOP_3_4, 0)],
        sweep: (1, 10),
        mechanism: "hdfs/pipeline",
    }
}
