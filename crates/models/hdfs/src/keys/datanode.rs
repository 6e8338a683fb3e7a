//! Configuration keys for DataNodes and block management.
//!
//! Upstream: Hadoop `DFSConfigKeys`, `hdfs-default.xml`.

use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;
use hadr_core::rpc::hadoop_ipc_keys::HADOOP_3_4;

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Interval between DataNode heartbeats (seconds).
    DFS_HEARTBEAT_INTERVAL: SimDuration {
        name: "dfs.heartbeat.interval",
        unit: Secs,
        zero: Refused,
        default: &[(HADOOP_3_4, s(3))],
        sweep: (s(1), s(30)),
        mechanism: "hdfs/datanodes",
    }
    /// Interval between checks for dead DataNodes (milliseconds). A DataNode is dead after twice
    /// this interval plus ten heartbeat intervals.
    DFS_NAMENODE_HEARTBEAT_RECHECK_INTERVAL: SimDuration {
        name: "dfs.namenode.heartbeat.recheck-interval",
        deprecated: &["heartbeat.recheck.interval"],
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(300_000))],
        sweep: (ms(10_000), ms(600_000)),
        mechanism: "hdfs/datanodes",
    }
    /// Time without a heartbeat after which a DataNode is stale (milliseconds).
    DFS_NAMENODE_STALE_DATANODE_INTERVAL: SimDuration {
        name: "dfs.namenode.stale.datanode.interval",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(30_000))],
        sweep: (ms(9_000), ms(300_000)),
        mechanism: "hdfs/datanodes",
    }
    /// Whether new blocks avoid stale DataNodes.
    DFS_NAMENODE_AVOID_WRITE_STALE_DATANODE: bool {
        name: "dfs.namenode.avoid.write.stale.datanode",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/datanodes",
    }
    /// Whether readers are sent to stale DataNodes last.
    DFS_NAMENODE_AVOID_READ_STALE_DATANODE: bool {
        name: "dfs.namenode.avoid.read.stale.datanode",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/datanodes",
    }
    /// Time without a lease renewal after which the NameNode closes a writer's files (seconds).
    DFS_NAMENODE_LEASE_HARD_LIMIT_SEC: SimDuration {
        name: "dfs.namenode.lease-hard-limit-sec",
        unit: Secs,
        read_as: Long,
        default: &[(HADOOP_3_4, s(1_200))],
        sweep: (s(60), s(3_600)),
        mechanism: "hdfs/leases",
    }
    /// Maximum number of DataNodes that may send a full block report concurrently.
    DFS_NAMENODE_MAX_FULL_BLOCK_REPORT_LEASES: u64 {
        name: "dfs.namenode.max.full.block.report.leases",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 6)],
        sweep: (1, 100),
        mechanism: "hdfs/block-reports",
    }
    /// Duration of a full block report lease (milliseconds).
    DFS_NAMENODE_FULL_BLOCK_REPORT_LEASE_LENGTH_MS: SimDuration {
        name: "dfs.namenode.full.block.report.lease.length.ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(300_000))],
        sweep: (ms(1_000), ms(3_600_000)),
        mechanism: "hdfs/block-reports",
    }
    /// Interval between full block reports (milliseconds).
    DFS_BLOCKREPORT_INTERVAL_MSEC: SimDuration {
        name: "dfs.blockreport.intervalMsec",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(21_600_000))],
        sweep: (ms(60_000), ms(86_400_000)),
        mechanism: "hdfs/block-reports",
    }
    /// Blocks scheduled for re-replication per iteration and live DataNode.
    DFS_NAMENODE_REPLICATION_WORK_MULTIPLIER_PER_ITERATION: u64 {
        name: "dfs.namenode.replication.work.multiplier.per.iteration",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 2)],
        sweep: (1, 100),
        mechanism: "hdfs/redundancy",
    }
    /// Maximum concurrent replication streams per DataNode.
    DFS_NAMENODE_REPLICATION_MAX_STREAMS: u64 {
        name: "dfs.namenode.replication.max-streams",
        deprecated: &["dfs.max-repl-streams"],
        unit: Plain,
        default: &[(HADOOP_3_4, 2)],
        sweep: (1, 100),
        mechanism: "hdfs/redundancy",
    }
    /// Maximum concurrent replication streams per DataNode for blocks with one replica left.
    DFS_NAMENODE_REPLICATION_MAX_STREAMS_HARD_LIMIT: u64 {
        name: "dfs.namenode.replication.max-streams-hard-limit",
        unit: Plain,
        default: &[(HADOOP_3_4, 4)],
        sweep: (1, 200),
        mechanism: "hdfs/redundancy",
    }
    /// Interval between re-replication iterations (seconds).
    DFS_NAMENODE_REDUNDANCY_INTERVAL_SECONDS: SimDuration {
        name: "dfs.namenode.redundancy.interval.seconds",
        deprecated: &["dfs.namenode.replication.interval", "dfs.replication.interval"],
        unit: Secs,
        zero: Refused,
        default: &[(HADOOP_3_4, s(3))],
        sweep: (s(1), s(60)),
        mechanism: "hdfs/redundancy",
    }
    /// Time after which a pending block replication is rescheduled (seconds).
    DFS_NAMENODE_RECONSTRUCTION_PENDING_TIMEOUT_SEC: SimDuration {
        name: "dfs.namenode.reconstruction.pending.timeout-sec",
        deprecated: &[
            "dfs.namenode.replication.pending.timeout-sec",
            "dfs.replication.pending.timeout.sec",
        ],
        unit: Secs,
        zero: Stock,
        default: &[(HADOOP_3_4, s(300))],
        sweep: (s(10), s(3_600)),
        mechanism: "hdfs/redundancy",
    }
    /// Maximum replica deletions sent to a DataNode per heartbeat.
    DFS_BLOCK_INVALIDATE_LIMIT: u64 {
        name: "dfs.block.invalidate.limit",
        unit: Plain,
        default: &[(HADOOP_3_4, 1_000)],
        sweep: (1, 10_000),
        mechanism: "hdfs/redundancy",
    }
    /// Whether a DataNode syncs a block to its disk before the last acknowledgement.
    DFS_DATANODE_SYNCONCLOSE: bool {
        name: "dfs.datanode.synconclose",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/pipeline",
    }
    /// Timeout for a write from one DataNode to another (milliseconds). 0 disables it in the model,
    /// but makes real 3.4.1 clients fail immediately (`DataStreamer.waitForAckedSeqno`).
    DFS_DATANODE_SOCKET_WRITE_TIMEOUT: SimDuration {
        name: "dfs.datanode.socket.write.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HADOOP_3_4, ms(480_000))],
        sweep: (ms(10_000), ms(960_000)),
        mechanism: "hdfs/redundancy",
    }
    /// Rack awareness script. Without one, all DataNodes are in the same rack.
    NET_TOPOLOGY_SCRIPT_FILE_NAME: &'static str {
        name: "net.topology.script.file.name",
        deprecated: &["topology.script.file.name"],
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", "/etc/hadoop/conf/topology.sh"),
        mechanism: "hdfs/placement",
    }
    /// Location that the topology script returns for a host: `rack`, or `region` to place replicas
    /// in two cities.
    HADR_TOPOLOGY_LEVEL: &'static str {
        name: "hadr.topology.level",
        unit: Plain,
        default: &[(HADOOP_3_4, "rack")],
        sweep: ("rack", "region"),
        mechanism: "hdfs/placement",
    }
    /// Number of DataNodes in a rack that one simulated process represents. They fail and recover
    /// together.
    HADR_DATANODE_STANDS_FOR: u64 {
        name: "hadr.datanode.nodes-per-process",
        unit: Plain,
        default: &[(HADOOP_3_4, 1)],
        sweep: (1, 1_000),
        mechanism: "hdfs/datanodes",
    }
    /// Time from DataNode start until its first call to a NameNode (milliseconds). The default is
    /// an assumption.
    HADR_DATANODE_START: SimDuration {
        name: "hadr.datanode.start",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(2_000))],
        sweep: (ms(0), ms(600_000)),
        mechanism: "hdfs/datanodes",
    }
    /// Mean delay before a DataNode reports a received block (milliseconds). A faster writer must
    /// retry closing its file. A value of 1.15 ms fits hosts whose processors are busy.
    HADR_DATANODE_REPORT_WAKE: SimDuration {
        name: "hadr.datanode.incremental-report-delay",
        unit: Millis,
        default: &[(HADOOP_3_4, SimDuration::from_micros(300))],
        sweep: (ms(0), ms(100)),
        mechanism: "hdfs/block-reports",
    }
    /// Time under the namesystem lock per replica in a block report (milliseconds). The default is
    /// an assumption.
    HADR_NAMENODE_REPORT_WORK: SimDuration {
        name: "hadr.namenode.report-work",
        unit: Millis,
        default: &[(HADOOP_3_4, SimDuration::from_micros(1))],
        sweep: (ms(0), ms(1)),
        mechanism: "hdfs/block-reports",
    }
}
