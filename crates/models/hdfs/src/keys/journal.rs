//! Configuration keys for the QJM client and the JournalNode.
//!
//! Upstream: Hadoop `DFSConfigKeys`, `hdfs-default.xml`.

use hadr_core::engine::config::Millionths;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;
use hadr_core::rpc::hadoop_ipc_keys::{HADOOP_3_3, HADOOP_3_4};

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Quorum timeout for starting a segment (milliseconds).
    DFS_QJOURNAL_START_SEGMENT_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.start-segment.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(20_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/qjm",
    }
    /// Quorum timeout for writing edits (milliseconds). The NameNode exits when it expires.
    DFS_QJOURNAL_WRITE_TXNS_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.write-txns.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(20_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/qjm",
    }
    /// Quorum timeout for listing segments or reading edits (milliseconds).
    DFS_QJOURNAL_SELECT_INPUT_STREAMS_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.select-input-streams.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(20_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/qjm",
    }
    /// Quorum timeout for reading the state of the last segment during recovery (milliseconds).
    DFS_QJOURNAL_PREPARE_RECOVERY_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.prepare-recovery.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(120_000))],
        sweep: (ms(1_000), ms(300_000)),
        mechanism: "hdfs/qjm",
    }
    /// Quorum timeout for accepting the recovered segment (milliseconds).
    DFS_QJOURNAL_ACCEPT_RECOVERY_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.accept-recovery.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(120_000))],
        sweep: (ms(1_000), ms(300_000)),
        mechanism: "hdfs/qjm",
    }
    /// Quorum timeout for finalizing a segment during a log roll or state transition
    /// (milliseconds).
    DFS_QJOURNAL_FINALIZE_SEGMENT_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.finalize-segment.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(120_000))],
        sweep: (ms(1_000), ms(300_000)),
        mechanism: "hdfs/qjm",
    }
    /// Quorum timeout for reading the promised epochs during a transition to active (milliseconds).
    DFS_QJOURNAL_GET_JOURNAL_STATE_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.get-journal-state.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(120_000))],
        sweep: (ms(1_000), ms(300_000)),
        mechanism: "hdfs/qjm",
    }
    /// Quorum timeout for establishing a new epoch (milliseconds).
    DFS_QJOURNAL_NEW_EPOCH_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.new-epoch.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(120_000))],
        sweep: (ms(1_000), ms(300_000)),
        mechanism: "hdfs/qjm",
    }
    /// Maximum size of edits queued for one JournalNode before it is considered out of sync (MiB).
    DFS_QJOURNAL_QUEUED_EDITS_LIMIT_MB: u64 {
        name: "dfs.qjournal.queued-edits.limit.mb",
        unit: Mebibytes,
        default: &[(HADOOP_3_4, 10)],
        sweep: (1, 256),
        mechanism: "hdfs/qjm",
    }
    /// Timeout for opening an edit stream over HTTP (milliseconds). 0 disables the timeout.
    DFS_QJOURNAL_HTTP_OPEN_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.http.open.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HADOOP_3_4, ms(60_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/edits-http",
    }
    /// Read timeout on an edit stream over HTTP (milliseconds). 0 disables the timeout.
    DFS_QJOURNAL_HTTP_READ_TIMEOUT_MS: SimDuration {
        name: "dfs.qjournal.http.read.timeout.ms",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HADOOP_3_4, ms(60_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/edits-http",
    }
    /// Reader threads per JournalNode. Hadoop 3.3 behaves as if this were 1.
    DFS_QJOURNAL_PARALLEL_READ_NUM_THREADS: u64 {
        name: "dfs.qjournal.parallel-read.num-threads",
        unit: Plain,
        default: &[(HADOOP_3_3, 1), (HADOOP_3_4, 5)],
        sweep: (1, 10),
        mechanism: "hdfs/qjm",
    }
    /// Time that format and upgrade operations wait for all JournalNodes (milliseconds).
    DFS_QJM_OPERATIONS_TIMEOUT: SimDuration {
        name: "dfs.qjm.operations.timeout",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(60_000))],
        sweep: (ms(1_000), ms(300_000)),
        mechanism: "hdfs/qjm",
    }
    /// Maximum transactions returned by one RPC for in-progress edits.
    DFS_HA_TAIL_EDITS_QJM_RPC_MAX_TXNS: u64 {
        name: "dfs.ha.tail-edits.qjm.rpc.max-txns",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 5_000)],
        sweep: (100, 50_000),
        mechanism: "hdfs/qjm",
    }
    /// Whether a JournalNode fetches missing segments from its peers.
    DFS_JOURNALNODE_ENABLE_SYNC: bool {
        name: "dfs.journalnode.enable.sync",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "hdfs/journalnode-syncer",
    }
    /// Interval between checks for missing segments (milliseconds).
    DFS_JOURNALNODE_SYNC_INTERVAL: SimDuration {
        name: "dfs.journalnode.sync.interval",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(120_000))],
        sweep: (ms(10_000), ms(600_000)),
        mechanism: "hdfs/journalnode-syncer",
    }
    /// Size of a JournalNode's cache of recent edits (bytes). Hadoop 3.3 always uses it; 3.4 only
    /// if it is set.
    DFS_JOURNALNODE_EDIT_CACHE_SIZE_BYTES: u64 {
        name: "dfs.journalnode.edit-cache-size.bytes",
        unit: Bytes,
        default: &[(HADOOP_3_4, 1_048_576)],
        sweep: (0, 1_073_741_824),
        mechanism: "hdfs/journalnode-cache",
    }
    /// Fraction of the JournalNode heap used to cache recent edits (Hadoop 3.4 and later).
    DFS_JOURNALNODE_EDIT_CACHE_SIZE_FRACTION: Millionths {
        name: "dfs.journalnode.edit-cache-size.fraction",
        unit: Plain,
        default: &[(HADOOP_3_4, Millionths(500_000))],
        sweep: (Millionths(10_000), Millionths(900_000)),
        mechanism: "hdfs/journalnode-cache",
    }
    /// Number of JournalNode RPC handler threads.
    DFS_JOURNALNODE_HANDLER_COUNT: u64 {
        name: "dfs.journalnode.handler.count",
        unit: Plain,
        zero: Stock,
        default: &[(HADOOP_3_4, 5)],
        sweep: (1, 64),
        mechanism: "hdfs/journalnode",
    }
    /// Timeout for a segment transfer between JournalNodes (milliseconds). 0 disables the timeout.
    DFS_EDIT_LOG_TRANSFER_TIMEOUT: SimDuration {
        name: "dfs.edit.log.transfer.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HADOOP_3_4, ms(30_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/journalnode-syncer",
    }
}
