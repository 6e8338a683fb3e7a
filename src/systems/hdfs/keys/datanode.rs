//! Keys of DataNodes and blocks: heartbeats, reports, copies.
//!
//! Here: one row per key that a DataNode reads, or a NameNode about DataNodes.
//! Never here: what a client reads of its way to them (`client`).
//! Modelled on: Hadoop `DFSConfigKeys`, `hdfs-default.xml`.

use crate::clients::hadoop_ipc_keys::HADOOP_3_4;
use crate::engine::config::key_table;
use crate::engine::time::SimDuration;

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// From one heartbeat of a DataNode to the next; seconds.
    DFS_HEARTBEAT_INTERVAL: SimDuration {
        name: "dfs.heartbeat.interval",
        unit: Secs,
        zero: Refused,
        stock: &[(HADOOP_3_4, s(3))],
        sweep: (s(1), s(30)),
        mechanism: "hdfs/datanodes",
    }
    /// How often a NameNode looks for dead DataNodes; one is dead after twice this and ten
    /// heartbeats; milliseconds.
    DFS_NAMENODE_HEARTBEAT_RECHECK_INTERVAL: SimDuration {
        name: "dfs.namenode.heartbeat.recheck-interval",
        deprecated: &["heartbeat.recheck.interval"],
        unit: Millis,
        read_as: Int,
        stock: &[(HADOOP_3_4, ms(300_000))],
        sweep: (ms(10_000), ms(600_000)),
        mechanism: "hdfs/datanodes",
    }
    /// Silence after which a DataNode is stale; milliseconds.
    DFS_NAMENODE_STALE_DATANODE_INTERVAL: SimDuration {
        name: "dfs.namenode.stale.datanode.interval",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        stock: &[(HADOOP_3_4, ms(30_000))],
        sweep: (ms(9_000), ms(300_000)),
        mechanism: "hdfs/datanodes",
    }
    /// Whether new blocks avoid stale DataNodes.
    DFS_NAMENODE_AVOID_WRITE_STALE_DATANODE: bool {
        name: "dfs.namenode.avoid.write.stale.datanode",
        unit: Plain,
        stock: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/datanodes",
    }
    /// Whether readers are sent to stale DataNodes last.
    DFS_NAMENODE_AVOID_READ_STALE_DATANODE: bool {
        name: "dfs.namenode.avoid.read.stale.datanode",
        unit: Plain,
        stock: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/datanodes",
    }
    /// How long a writer may be silent before its files are closed for it; seconds.
    DFS_NAMENODE_LEASE_HARD_LIMIT_SEC: SimDuration {
        name: "dfs.namenode.lease-hard-limit-sec",
        unit: Secs,
        read_as: Long,
        stock: &[(HADOOP_3_4, s(1_200))],
        sweep: (s(60), s(3_600)),
        mechanism: "hdfs/leases",
    }
    /// DataNodes that may send a full report at one time.
    DFS_NAMENODE_MAX_FULL_BLOCK_REPORT_LEASES: u64 {
        name: "dfs.namenode.max.full.block.report.leases",
        unit: Plain,
        zero: Refused,
        stock: &[(HADOOP_3_4, 6)],
        sweep: (1, 100),
        mechanism: "hdfs/block-reports",
    }
    /// For how long one of them may; milliseconds.
    DFS_NAMENODE_FULL_BLOCK_REPORT_LEASE_LENGTH_MS: SimDuration {
        name: "dfs.namenode.full.block.report.lease.length.ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        stock: &[(HADOOP_3_4, ms(300_000))],
        sweep: (ms(1_000), ms(3_600_000)),
        mechanism: "hdfs/block-reports",
    }
    /// From one full report to the next; milliseconds.
    DFS_BLOCKREPORT_INTERVAL_MSEC: SimDuration {
        name: "dfs.blockreport.intervalMsec",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        stock: &[(HADOOP_3_4, ms(21_600_000))],
        sweep: (ms(60_000), ms(86_400_000)),
        mechanism: "hdfs/block-reports",
    }
    /// Blocks that are given to DataNodes to copy in a round, for each live DataNode.
    DFS_NAMENODE_REPLICATION_WORK_MULTIPLIER_PER_ITERATION: u64 {
        name: "dfs.namenode.replication.work.multiplier.per.iteration",
        unit: Plain,
        zero: Refused,
        stock: &[(HADOOP_3_4, 2)],
        sweep: (1, 100),
        mechanism: "hdfs/redundancy",
    }
    /// Blocks that a DataNode copies at one time.
    DFS_NAMENODE_REPLICATION_MAX_STREAMS: u64 {
        name: "dfs.namenode.replication.max-streams",
        deprecated: &["dfs.max-repl-streams"],
        unit: Plain,
        stock: &[(HADOOP_3_4, 2)],
        sweep: (1, 100),
        mechanism: "hdfs/redundancy",
    }
    /// The same where a block has one copy left.
    DFS_NAMENODE_REPLICATION_MAX_STREAMS_HARD_LIMIT: u64 {
        name: "dfs.namenode.replication.max-streams-hard-limit",
        unit: Plain,
        stock: &[(HADOOP_3_4, 4)],
        sweep: (1, 200),
        mechanism: "hdfs/redundancy",
    }
    /// From one round to the next; seconds.
    DFS_NAMENODE_REDUNDANCY_INTERVAL_SECONDS: SimDuration {
        name: "dfs.namenode.redundancy.interval.seconds",
        deprecated: &["dfs.namenode.replication.interval", "dfs.replication.interval"],
        unit: Secs,
        zero: Refused,
        stock: &[(HADOOP_3_4, s(3))],
        sweep: (s(1), s(60)),
        mechanism: "hdfs/redundancy",
    }
    /// How long a copy may take before it is ordered anew; seconds.
    DFS_NAMENODE_RECONSTRUCTION_PENDING_TIMEOUT_SEC: SimDuration {
        name: "dfs.namenode.reconstruction.pending.timeout-sec",
        deprecated: &[
            "dfs.namenode.replication.pending.timeout-sec",
            "dfs.replication.pending.timeout.sec",
        ],
        unit: Secs,
        zero: Stock,
        stock: &[(HADOOP_3_4, s(300))],
        sweep: (s(10), s(3_600)),
        mechanism: "hdfs/redundancy",
    }
    /// Copies that a DataNode is told to remove with one heartbeat.
    DFS_BLOCK_INVALIDATE_LIMIT: u64 {
        name: "dfs.block.invalidate.limit",
        unit: Plain,
        stock: &[(HADOOP_3_4, 1_000)],
        sweep: (1, 10_000),
        mechanism: "hdfs/redundancy",
    }
    /// Whether a DataNode syncs a block to its disk before the last acknowledgement.
    DFS_DATANODE_SYNCONCLOSE: bool {
        name: "dfs.datanode.synconclose",
        unit: Plain,
        stock: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/pipeline",
    }
    /// How long a DataNode waits for another one that takes nothing from it; milliseconds. 0 is no
    /// limit here; clients of 3.4.1 fail at once with it (`DataStreamer.waitForAckedSeqno`).
    DFS_DATANODE_SOCKET_WRITE_TIMEOUT: SimDuration {
        name: "dfs.datanode.socket.write.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        stock: &[(HADOOP_3_4, ms(480_000))],
        sweep: (ms(10_000), ms(960_000)),
        mechanism: "hdfs/redundancy",
    }
    /// The script that tells racks; without one all DataNodes are in one.
    NET_TOPOLOGY_SCRIPT_FILE_NAME: &'static str {
        name: "net.topology.script.file.name",
        deprecated: &["topology.script.file.name"],
        unit: Plain,
        stock: &[(HADOOP_3_4, "")],
        sweep: ("", "/etc/hadoop/conf/topology.sh"),
        mechanism: "hdfs/placement",
    }
    /// What the topology script answers for a host: its `rack`, or its `region`, so that copies lie
    /// in two cities.
    HADR_TOPOLOGY_LEVEL: &'static str {
        name: "hadr.topology.level",
        unit: Plain,
        stock: &[(HADOOP_3_4, "rack")],
        sweep: ("rack", "region"),
        mechanism: "hdfs/placement",
    }
    /// How many DataNodes of a rack a process stands for: they live and die together.
    HADR_DATANODE_STANDS_FOR: u64 {
        name: "hadr.datanode.stands-for",
        unit: Plain,
        stock: &[(HADOOP_3_4, 1)],
        sweep: (1, 1_000),
        mechanism: "hdfs/datanodes",
    }
    /// From a DataNode's start to its first call of a NameNode; assumption.
    HADR_DATANODE_START: SimDuration {
        name: "hadr.datanode.start",
        unit: Millis,
        stock: &[(HADOOP_3_4, ms(2_000))],
        sweep: (ms(0), ms(600_000)),
        mechanism: "hdfs/datanodes",
    }
    /// Mean time until a DataNode's threads tell of a block that has come. Where the writer is
    /// faster, its file cannot be closed yet: one in seven of 885 measured ones.
    HADR_DATANODE_REPORT_WAKE: SimDuration {
        name: "hadr.datanode.report-wake",
        unit: Millis,
        stock: &[(HADOOP_3_4, SimDuration::from_micros(300))],
        sweep: (ms(0), ms(100)),
        mechanism: "hdfs/block-reports",
    }
    /// A NameNode's work on a copy in a report, under the namesystem lock; assumption.
    HADR_NAMENODE_REPORT_WORK: SimDuration {
        name: "hadr.namenode.report-work",
        unit: Millis,
        stock: &[(HADOOP_3_4, SimDuration::from_micros(1))],
        sweep: (ms(0), ms(1)),
        mechanism: "hdfs/block-reports",
    }
}
