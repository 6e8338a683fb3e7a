//! Keys of the Metastore: what an operator may say in hive-site.xml, for servers and clients.
//!
//! Here: one row per key that is read; `metastore.` names with the `hive.metastore.` that Hive
//! still takes.
//! Never here: the list of Metastores (topology), how a key is read.
//! Modelled on: Hive 4.0.1 `MetastoreConf`.

use crate::engine::config::{Profile, key_table};
use crate::engine::time::SimDuration;

/// Stock values of Hive 4.0.1.
pub const HIVE_4_0: Profile = Profile("hive-4.0");
/// The same, but no session keeps a dead connection (docs/FINDINGS.md); there is no such release.
pub const HIVE_4_0_MENDED: Profile = Profile("hive-4.0-mended");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// In which order a client tries the Metastores: RANDOM or SEQUENTIAL.
    THRIFT_URI_SELECTION: &'static str {
        name: "metastore.thrift.uri.selection",
        deprecated: &["hive.metastore.uri.selection"],
        unit: Plain,
        stock: &[(HIVE_4_0, "RANDOM")],
        sweep: ("RANDOM", "SEQUENTIAL"),
        mechanism: "hms/client",
    }
    /// Rounds over the list of Metastores before a client gives a connect up.
    CONNECT_RETRIES: u64 {
        name: "metastore.connect.retries",
        deprecated: &["hive.metastore.connect.retries"],
        unit: Plain,
        stock: &[(HIVE_4_0, 3)],
        sweep: (1, 20),
        mechanism: "hms/client",
    }
    /// How long a client waits before another round, and before it repeats a call; seconds.
    CLIENT_CONNECT_RETRY_DELAY: SimDuration {
        name: "metastore.client.connect.retry.delay",
        deprecated: &["hive.metastore.client.connect.retry.delay"],
        unit: Secs,
        stock: &[(HIVE_4_0, s(1))],
        sweep: (s(0), s(60)),
        mechanism: "hms/client",
    }
    /// How often a client repeats a call whose connection failed.
    FAILURE_RETRIES: u64 {
        name: "metastore.failure.retries",
        deprecated: &["hive.metastore.failure.retries"],
        unit: Plain,
        stock: &[(HIVE_4_0, 1)],
        sweep: (0, 10),
        mechanism: "hms/client",
    }
    /// How long a client waits for an answer; seconds. 0 is no limit.
    CLIENT_SOCKET_TIMEOUT: SimDuration {
        name: "metastore.client.socket.timeout",
        deprecated: &["hive.metastore.client.socket.timeout"],
        unit: Secs,
        zero: Unlimited,
        stock: &[(HIVE_4_0, s(600))],
        sweep: (s(5), s(3_600)),
        mechanism: "hms/client",
    }
    /// At which age a client replaces its connection, before its next call; seconds. 0: never.
    CLIENT_SOCKET_LIFETIME: SimDuration {
        name: "metastore.client.socket.lifetime",
        deprecated: &["hive.metastore.client.socket.lifetime"],
        unit: Secs,
        stock: &[(HIVE_4_0, s(0))],
        sweep: (s(10), s(3_600)),
        mechanism: "hms/client",
    }
    /// How long a client waits for a connect; seconds. 0 is no limit.
    CLIENT_CONNECTION_TIMEOUT: SimDuration {
        name: "metastore.client.connection.timeout",
        deprecated: &["hive.metastore.client.connection.timeout"],
        unit: Secs,
        zero: Unlimited,
        stock: &[(HIVE_4_0, s(600))],
        sweep: (s(5), s(3_600)),
        mechanism: "hms/client",
    }
    /// How long a client's JVM keeps the address of a name, a property of its java.security;
    /// seconds, or -1: for ever, as with a security manager.
    ADDRESS_CACHE_TTL: &'static str {
        name: "networkaddress.cache.ttl",
        unit: Plain,
        stock: &[(HIVE_4_0, "30")],
        sweep: ("0", "-1"),
        mechanism: "hms/client",
    }
    /// How often a Metastore repeats what its database failed to do.
    HMSHANDLER_RETRY_ATTEMPTS: u64 {
        name: "metastore.hmshandler.retry.attempts",
        deprecated: &["hive.hmshandler.retry.attempts"],
        unit: Plain,
        stock: &[(HIVE_4_0, 10)],
        sweep: (0, 100),
        mechanism: "hms/handler",
    }
    /// How long it waits before; milliseconds.
    HMSHANDLER_RETRY_INTERVAL: SimDuration {
        name: "metastore.hmshandler.retry.interval",
        deprecated: &["hive.hmshandler.retry.interval"],
        unit: Millis,
        stock: &[(HIVE_4_0, s(2))],
        sweep: (s(0), s(60)),
        mechanism: "hms/handler",
    }
    /// How a Metastore keeps its rows: with ObjectStore in transactions of a relational database,
    /// with any other (HBaseStore of Hive 2 and 3) each row by itself.
    RAW_STORE_IMPL: &'static str {
        name: "metastore.rawstore.impl",
        deprecated: &["hive.metastore.rawstore.impl"],
        unit: Plain,
        stock: &[(HIVE_4_0, "org.apache.hadoop.hive.metastore.ObjectStore")],
        sweep: (
            "org.apache.hadoop.hive.metastore.ObjectStore",
            "org.apache.hadoop.hive.metastore.hbase.HBaseStore",
        ),
        mechanism: "hms/store",
    }
    /// Where a Metastore's database is. Its servers are those of the topology; read are its
    /// driver and how long that waits: `connectTimeout` and `socketTimeout`, in milliseconds,
    /// PostgreSQL's in seconds. Without a `socketTimeout` a lost database is waited for for ever.
    CONNECT_URL_KEY: &'static str {
        name: "javax.jdo.option.ConnectionURL",
        unit: Plain,
        stock: &[(HIVE_4_0, "jdbc:derby:;databaseName=metastore_db;create=true")],
        sweep: (
            "jdbc:mysql://database/hive?socketTimeout=5000",
            "jdbc:mysql://database/hive?socketTimeout=600000",
        ),
        mechanism: "hms/pool",
    }
    /// The databases whose hosts stand in its JDBC address, with commas; empty: what stands before
    /// them, or else all.
    HADR_DATABASES: &'static str {
        name: "hadr.metastore.databases",
        unit: Plain,
        stock: &[(HIVE_4_0, "")],
        sweep: ("", ""),
        mechanism: "hms/pool",
    }
    /// Connections of a Metastore to its database.
    CONNECTION_POOLING_MAX_CONNECTIONS: u64 {
        name: "datanucleus.connectionPool.maxPoolSize",
        unit: Plain,
        zero: Refused,
        stock: &[(HIVE_4_0, 10)],
        sweep: (1, 200),
        mechanism: "hms/pool",
    }
    /// How long a call waits for one of them; milliseconds. 0 is no limit.
    CONNECTION_TIMEOUT: SimDuration {
        name: "hikaricp.connectionTimeout",
        unit: Millis,
        zero: Unlimited,
        stock: &[(HIVE_4_0, s(30))],
        sweep: (SimDuration::from_millis(250), s(600)),
        mechanism: "hms/pool",
    }
    /// After which time a connection is replaced, be it in order or not; 0: never; milliseconds.
    CONNECTION_LIFETIME: SimDuration {
        name: "hikaricp.maxLifetime",
        unit: Millis,
        stock: &[(HIVE_4_0, s(1_800))],
        sweep: (s(30), s(7_200)),
        mechanism: "hms/pool",
    }
    /// How long events are kept where `repl.cm.enabled` is, as replication demands; seconds.
    EVENT_DB_LISTENER_TTL: SimDuration {
        name: "metastore.repl.event.db.listener.timetolive",
        deprecated: &["hive.repl.event.db.listener.timetolive"],
        unit: Secs,
        stock: &[(HIVE_4_0, s(864_000))],
        sweep: (s(60), s(864_000)),
        mechanism: "hms/repl",
    }
    /// After which silence a transaction is aborted and a lock taken away; who has one makes a
    /// heartbeat each half of it; seconds.
    TXN_TIMEOUT: SimDuration {
        name: "metastore.txn.timeout",
        deprecated: &["hive.txn.timeout"],
        unit: Secs,
        zero: Refused,
        stock: &[(HIVE_4_0, s(300))],
        sweep: (s(30), s(3_600)),
        mechanism: "hms/txns",
    }
    /// Whether who keeps the house looks for such silence at all.
    HOUSEKEEPING_THREADS_ON: bool {
        name: "metastore.housekeeping.threads.on",
        deprecated: &["hive.metastore.housekeeping.threads.on"],
        unit: Plain,
        stock: &[(HIVE_4_0, false)],
        sweep: (false, true),
        mechanism: "hms/housekeeping",
    }
    /// How often a Metastore that keeps the house looks for such silence; seconds.
    ACID_HOUSEKEEPER_INTERVAL: SimDuration {
        name: "metastore.acid.housekeeper.interval",
        deprecated: &["hive.metastore.acid.housekeeper.interval"],
        unit: Secs,
        zero: Refused,
        stock: &[(HIVE_4_0, s(60))],
        sweep: (s(5), s(600)),
        mechanism: "hms/housekeeping",
    }
    /// Who keeps the house: host, as configured, or lock, whoever has the lease.
    HOUSEKEEPING_LEADER_ELECTION: &'static str {
        name: "metastore.housekeeping.leader.election",
        unit: Plain,
        stock: &[(HIVE_4_0, "host")],
        sweep: ("host", "lock"),
        mechanism: "hms/housekeeping",
    }
    /// With host: which Metastore; none named: every one.
    HOUSEKEEPING_LEADER_HOSTNAME: &'static str {
        name: "metastore.housekeeping.leader.hostname",
        deprecated: &["hive.metastore.housekeeping.leader.hostname"],
        unit: Plain,
        stock: &[(HIVE_4_0, "")],
        sweep: ("", ""),
        mechanism: "hms/housekeeping",
    }
    /// How often a lock is asked for before that is given up.
    LOCK_NUMRETRIES: u64 {
        name: "metastore.lock.numretries",
        deprecated: &["hive.lock.numretries"],
        unit: Plain,
        stock: &[(HIVE_4_0, 100)],
        sweep: (1, 1_000),
        mechanism: "hms/txns",
    }
    /// The longest sleep between; seconds.
    LOCK_SLEEP_BETWEEN_RETRIES: SimDuration {
        name: "metastore.lock.sleep.between.retries",
        deprecated: &["hive.lock.sleep.between.retries"],
        unit: Secs,
        stock: &[(HIVE_4_0, s(60))],
        sweep: (s(1), s(600)),
        mechanism: "hms/txns",
    }
    /// How often compactions are initiated; seconds.
    COMPACTOR_CHECK_INTERVAL: SimDuration {
        name: "hive.compactor.check.interval",
        unit: Secs,
        zero: Refused,
        stock: &[(HIVE_4_0, s(300))],
        sweep: (s(5), s(3_600)),
        mechanism: "hms/compactor",
    }
    /// After how long a compaction is taken from its worker, dead or not; seconds.
    COMPACTOR_WORKER_TIMEOUT: SimDuration {
        name: "hive.compactor.worker.timeout",
        unit: Secs,
        stock: &[(HIVE_4_0, s(86_400))],
        sweep: (s(5), s(86_400)),
        mechanism: "hms/compactor",
    }
    /// How long a worker without work sleeps; milliseconds.
    COMPACTOR_WORKER_SLEEP_TIME: SimDuration {
        name: "hive.compactor.worker.sleep.time",
        unit: Millis,
        zero: Refused,
        stock: &[(HIVE_4_0, s(10))],
        sweep: (s(1), s(60)),
        mechanism: "hms/compactor",
    }
    /// How long a job runs that overwrites or compacts a table; seconds.
    HADR_HIVE_JOB: SimDuration {
        name: "hadr.hive.job",
        unit: Secs,
        stock: &[(HIVE_4_0, s(10))],
        sweep: (s(1), s(600)),
        mechanism: "hms/txns",
    }
    /// Group of Metastores whose tables are copied; an operator's choice.
    HADR_HIVE_REPL_SOURCE: &'static str {
        name: "hadr.hive-repl.source",
        unit: Plain,
        stock: &[(HIVE_4_0, "")],
        sweep: ("", ""),
        mechanism: "hms/repl",
    }
    /// From the beginning of one copy to that of the next; seconds; an operator's choice.
    HADR_HIVE_REPL_INTERVAL: SimDuration {
        name: "hadr.hive-repl.interval",
        unit: Secs,
        zero: Refused,
        stock: &[(HIVE_4_0, s(900))],
        sweep: (s(60), s(86_400)),
        mechanism: "hms/repl",
    }
    /// Whether a Metastore acts as its client's user, as with Kerberos it always does: each call
    /// then has a new HDFS client, which does not know who is active.
    EXECUTE_SETUGI: bool {
        name: "metastore.execute.setugi",
        deprecated: &["hive.metastore.execute.setugi"],
        unit: Plain,
        stock: &[(HIVE_4_0, true)],
        sweep: (false, true),
        mechanism: "hms/warehouse",
    }
    /// Whether its own file names `RequestHedgingProxyProvider`, whatever other clients of HDFS do.
    HADR_HEDGES: bool {
        name: "hadr.metastore.hedges",
        unit: Plain,
        stock: &[(HIVE_4_0, false)],
        sweep: (false, true),
        mechanism: "hms/warehouse",
    }
    /// From a Metastore's start to its open port.
    HADR_START: SimDuration {
        name: "hadr.metastore.start",
        unit: Millis,
        stock: &[(HIVE_4_0, s(6))],
        sweep: (s(0), s(120)),
        mechanism: "hms/start",
    }
    /// Work of a call on a core of the Metastore, beside its statements.
    HADR_CALL_WORK: SimDuration {
        name: "hadr.metastore.call-work",
        unit: Millis,
        stock: &[(HIVE_4_0, SimDuration::from_millis(4))],
        sweep: (s(0), s(1)),
        mechanism: "hms/handler",
    }
}
