//! The keys of `hbase-site.xml`, with the defaults of HBase 2.6.4.

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::Profile;
use hadr_core::key_table;

pub(crate) const HBASE_2_6: Profile = Profile("hbase-2.6");

pub(crate) const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

pub(crate) const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Requested session timeout, which ZooKeeper limits to maxSessionTimeout (milliseconds).
    ZOOKEEPER_SESSION_TIMEOUT: SimDuration {
        name: "zookeeper.session.timeout",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HBASE_2_6, s(90))],
        sweep: (s(4), s(180)),
        mechanism: "hbase/sessions",
    }
    /// Interval between a RegionServer's reports to the Master (milliseconds).
    MSG_INTERVAL: SimDuration {
        name: "hbase.regionserver.msginterval",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HBASE_2_6, s(3))],
        sweep: (ms(500), s(10)),
        mechanism: "hbase/sessions",
    }
    /// Timeout of a RegionServer's calls to the Master (milliseconds). 0 means none.
    SHORT_OPERATION_TIMEOUT: SimDuration {
        name: "hbase.rpc.shortoperation.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HBASE_2_6, s(10))],
        sweep: (s(1), s(60)),
        mechanism: "hbase/sessions",
    }
    /// Number of RegionServers that a new Master waits for.
    WAIT_MIN_TO_START: u64 {
        name: "hbase.master.wait.on.regionservers.mintostart",
        unit: Plain,
        zero: Stock,
        default: &[(HBASE_2_6, 1)],
        sweep: (1, 3),
        mechanism: "hbase/master",
    }
    /// Minimum time for which a new Master waits for RegionServers (milliseconds).
    WAIT_TIMEOUT: SimDuration {
        name: "hbase.master.wait.on.regionservers.timeout",
        unit: Millis,
        read_as: Long,
        default: &[(HBASE_2_6, ms(4_500))],
        sweep: (s(1), s(30)),
        mechanism: "hbase/master",
    }
    /// Time without a change in their number that ends the wait for RegionServers (milliseconds).
    WAIT_INTERVAL: SimDuration {
        name: "hbase.master.wait.on.regionservers.interval",
        unit: Millis,
        read_as: Long,
        default: &[(HBASE_2_6, ms(1_500))],
        sweep: (ms(500), s(10)),
        mechanism: "hbase/master",
    }
    /// Interval between runs of the balancer (milliseconds). 0 disables it.
    BALANCER_PERIOD: SimDuration {
        name: "hbase.balancer.period",
        unit: Millis,
        read_as: Int,
        default: &[(HBASE_2_6, s(300))],
        sweep: (s(10), s(600)),
        mechanism: "hbase/master",
    }
    /// After a DataNode failure, asyncfs starts a new WAL file and filesystem recovers the
    /// pipeline.
    WAL_PROVIDER: &'static str {
        name: "hbase.wal.provider",
        unit: Plain,
        default: &[(HBASE_2_6, "asyncfs")],
        sweep: ("asyncfs", "filesystem"),
        mechanism: "hbase/wal",
    }
    /// Whether DataNodes sync a WAL entry to disk before it is acknowledged.
    WAL_HSYNC: bool {
        name: "hbase.wal.hsync",
        unit: Plain,
        default: &[(HBASE_2_6, false)],
        sweep: (false, true),
        mechanism: "hbase/wal",
    }
    /// Time after which a blocked WAL write aborts the server (milliseconds).
    WAL_SYNC_TIMEOUT: SimDuration {
        name: "hbase.regionserver.wal.sync.timeout",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HBASE_2_6, s(300))],
        sweep: (s(10), s(600)),
        mechanism: "hbase/wal",
    }
    /// Age at which a WAL file is replaced (milliseconds).
    LOG_ROLL_PERIOD: SimDuration {
        name: "hbase.regionserver.logroll.period",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HBASE_2_6, s(3_600))],
        sweep: (s(10), s(3_600)),
        mechanism: "hbase/wal",
    }
    /// Number of old WAL files above which regions are flushed and the files removed.
    MAX_LOGS: u64 {
        name: "hbase.regionserver.maxlogs",
        unit: Plain,
        default: &[(HBASE_2_6, 32)],
        sweep: (1, 64),
        mechanism: "hbase/wal",
    }
    /// Number of WAL files that one RegionServer splits at a time.
    MAX_SPLITTERS: u64 {
        name: "hbase.regionserver.wal.max.splitters",
        unit: Plain,
        zero: Refused,
        default: &[(HBASE_2_6, 2)],
        sweep: (1, 8),
        mechanism: "hbase/recovery",
    }
    /// Timeout of one attempt of a call (milliseconds). 0 means none.
    RPC_TIMEOUT: SimDuration {
        name: "hbase.rpc.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HBASE_2_6, s(60))],
        sweep: (s(2), s(120)),
        mechanism: "hbase/client",
    }
    /// Timeout of one attempt of a get or scan (milliseconds). Unless it is set, hbase.rpc.timeout
    /// applies. 0 means none.
    RPC_READ_TIMEOUT: SimDuration {
        name: "hbase.rpc.read.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HBASE_2_6, s(60))],
        sweep: (s(2), s(120)),
        mechanism: "hbase/client",
    }
    /// Timeout of one attempt to change rows (milliseconds). Unless it is set, hbase.rpc.timeout
    /// applies. 0 means none.
    RPC_WRITE_TIMEOUT: SimDuration {
        name: "hbase.rpc.write.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HBASE_2_6, s(60))],
        sweep: (s(2), s(120)),
        mechanism: "hbase/client",
    }
    /// Timeout for connecting to an HBase server (milliseconds). 0 means none.
    CONNECT_TIMEOUT: SimDuration {
        name: "hbase.ipc.client.socket.timeout.connect",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HBASE_2_6, s(10))],
        sweep: (s(1), s(30)),
        mechanism: "hbase/client",
    }
    /// First pause between attempts. Later pauses are up to 200 times as long (milliseconds).
    CLIENT_PAUSE: SimDuration {
        name: "hbase.client.pause",
        unit: Millis,
        read_as: Long,
        default: &[(HBASE_2_6, ms(100))],
        sweep: (ms(10), s(1)),
        mechanism: "hbase/client",
    }
    /// Number of retries of an operation.
    CLIENT_RETRIES: u64 {
        name: "hbase.client.retries.number",
        unit: Plain,
        default: &[(HBASE_2_6, 15)],
        sweep: (3, 35),
        mechanism: "hbase/client",
    }
    /// Timeout of an operation, including its retries (milliseconds).
    OPERATION_TIMEOUT: SimDuration {
        name: "hbase.client.operation.timeout",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HBASE_2_6, s(1_200))],
        sweep: (s(10), s(1_200)),
        mechanism: "hbase/client",
    }
    /// Unit of the pauses of an idle WAL reader and of a failing shipper (milliseconds).
    SLEEP_FOR_RETRIES: SimDuration {
        name: "replication.source.sleepforretries",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HBASE_2_6, s(1))],
        sweep: (ms(100), s(5)),
        mechanism: "hbase/replication",
    }
    /// Longest pause of a replication source, as a multiple of replication.source.sleepforretries.
    MAX_RETRIES_MULTIPLIER: u64 {
        name: "replication.source.maxretriesmultiplier",
        unit: Plain,
        default: &[(HBASE_2_6, 300)],
        sweep: (1, 300),
        mechanism: "hbase/replication",
    }
    /// Number of WAL entries that a replication source ships in one call.
    BATCH_CAPACITY: u64 {
        name: "replication.source.nb.capacity",
        unit: Plain,
        default: &[(HBASE_2_6, 25_000)],
        sweep: (1, 25_000),
        mechanism: "hbase/replication",
    }
    /// Whether a replication source skips a closed WAL file that has no header. If not, its queue
    /// is stuck until an operator removes the file.
    EOF_AUTO_RECOVERY: bool {
        name: "replication.source.eof.autorecovery",
        unit: Plain,
        default: &[(HBASE_2_6, false)],
        sweep: (false, true),
        mechanism: "hbase/replication",
    }
    /// Timeout of the first call with a batch. Repeated calls get longer (milliseconds). 0 means
    /// none.
    SHIP_EDITS_TIMEOUT: SimDuration {
        name: "replication.source.shipedits.timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HBASE_2_6, s(60))],
        sweep: (s(5), s(120)),
        mechanism: "hbase/replication",
    }
    /// A RegionServer waits between once and twice this long before it claims the replication
    /// queues of a dead one (milliseconds).
    SLEEP_BEFORE_FAILOVER: SimDuration {
        name: "replication.sleep.before.failover",
        unit: Millis,
        read_as: Long,
        default: &[(HBASE_2_6, s(30))],
        sweep: (s(1), s(60)),
        mechanism: "hbase/replication",
    }
    /// Interval between removals of the old WAL files that replication has shipped (milliseconds).
    /// 0 disables them.
    CLEANER_INTERVAL: SimDuration {
        name: "hbase.master.cleaner.interval",
        unit: Millis,
        read_as: Int,
        default: &[(HBASE_2_6, s(600))],
        sweep: (s(20), s(600)),
        mechanism: "hbase/replication",
    }
    /// The group whose HBase replicates to that of an hbase-replication process. Empty means the
    /// only other group with HBase.
    HADR_REPLICATION_SOURCE: &'static str {
        name: "hadr.hbase-replication.source",
        unit: Plain,
        default: &[(HBASE_2_6, "")],
        sweep: ("", ""),
        mechanism: "hbase/replication",
    }
    /// Whether the peer is enabled at first. A disabled peer keeps its WAL files for later.
    HADR_REPLICATION_ENABLED: bool {
        name: "hadr.hbase-replication.enabled",
        unit: Plain,
        default: &[(HBASE_2_6, true)],
        sweep: (false, true),
        mechanism: "hbase/replication",
    }
    /// Number of rows that all clients of hbase-shared write, at most 65,535.
    HADR_SHARED_ROWS: u64 {
        name: "hadr.hbase.shared-rows",
        unit: Plain,
        zero: Refused,
        default: &[(HBASE_2_6, 100)],
        sweep: (1, 10_000),
        mechanism: "hbase/client",
    }
    /// The processes of hbase.zookeeper.quorum, separated by commas. Empty means the group's
    /// ensemble.
    HADR_ZOOKEEPER_SERVERS: &'static str {
        name: "hadr.hbase.zookeeper-servers",
        unit: Plain,
        default: &[(HBASE_2_6, "")],
        sweep: ("", "zk1"),
        mechanism: "hbase/sessions",
    }
    /// Number of user regions, at most 1,000. The default is an assumption.
    HADR_REGIONS: u64 {
        name: "hadr.hbase.regions",
        unit: Plain,
        zero: Refused,
        default: &[(HBASE_2_6, 3)],
        sweep: (1, 30),
        mechanism: "hbase/recovery",
    }
    /// Difference from the Master's clock above which a starting RegionServer is rejected and
    /// aborts (milliseconds).
    MAX_CLOCK_SKEW: SimDuration {
        name: "hbase.master.maxclockskew",
        unit: Millis,
        read_as: Long,
        default: &[(HBASE_2_6, s(30))],
        sweep: (s(1), s(3_600)),
        mechanism: "hbase/sessions",
    }
    /// Whether hbase-daemon.sh runs the daemon, and deletes its znode when the JVM ends.
    HADR_START_SCRIPT: bool {
        name: "hadr.hbase.start-script",
        unit: Plain,
        default: &[(HBASE_2_6, false)],
        sweep: (false, true),
        mechanism: "hbase/sessions",
    }
    /// Start-up time of a daemon (milliseconds). The default is an assumption.
    HADR_START: SimDuration {
        name: "hadr.hbase.start",
        unit: Millis,
        zero: Refused,
        default: &[(HBASE_2_6, s(5))],
        sweep: (s(1), s(30)),
        mechanism: "hbase/sessions",
    }
    /// Time to split one WAL file, apart from simulated I/O (milliseconds). The default assumes a
    /// nearly empty file.
    HADR_SPLIT_WORK: SimDuration {
        name: "hadr.hbase.split-work",
        unit: Millis,
        default: &[(HBASE_2_6, ms(100))],
        sweep: (ms(10), s(30)),
        mechanism: "hbase/recovery",
    }
    /// Time to open one region, apart from simulated I/O (milliseconds). The default is an
    /// assumption.
    HADR_OPEN_WORK: SimDuration {
        name: "hadr.hbase.open-work",
        unit: Millis,
        default: &[(HBASE_2_6, ms(200))],
        sweep: (ms(10), s(10)),
        mechanism: "hbase/recovery",
    }
}
