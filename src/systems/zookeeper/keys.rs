//! Keys of ZooKeeper: what an operator may say in zoo.cfg, and what a scenario's own clients ask.
//!
//! Here: one row per key that a server reads, system properties without their `zookeeper.`; rows
//! that upstream does not have begin with `hadr.`.
//! Never here: the server list (topology), how a key is read.
//! Modelled on: ZooKeeper 3.8.4 `QuorumPeerConfig`; conf/zoo_sample.cfg for the three ticks;
//! reference 12.2 and 12.4 for a server's stock spans.

use crate::engine::config::{DrawnSpan, Millionths, Profile, key_table};
use crate::engine::time::SimDuration;

/// Stock values of ZooKeeper 3.8.4, `tickTime`, `initLimit` and `syncLimit` as in its
/// conf/zoo_sample.cfg.
pub const ZOOKEEPER_3_8: Profile = Profile("zookeeper-3.8");
/// ZooKeeper 3.9.4: its stock values are the same, its order of writes is not.
pub const ZOOKEEPER_3_9: Profile = Profile("zookeeper-3.9");

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

const fn us(us: u64) -> SimDuration {
    SimDuration::from_micros(us)
}

/// The range of a drawn span.
const fn fixed(low: SimDuration, high: SimDuration) -> (DrawnSpan, DrawnSpan) {
    (DrawnSpan::fixed(low), DrawnSpan::fixed(high))
}

key_table! {
    /// The unit of all other limits; milliseconds. Stock is the 2000 of conf/zoo_sample.cfg,
    /// which every installation starts from; the code's own default is 3000.
    TICK_TIME: SimDuration {
        name: "tickTime",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        stock: &[(ZOOKEEPER_3_8, ms(2_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "zookeeper/ticks",
    }
    /// Ticks that a follower may take to connect to a leader and to catch up; the 10 of
    /// conf/zoo_sample.cfg, the code has no default.
    INIT_LIMIT: u64 {
        name: "initLimit",
        unit: Plain,
        zero: Refused,
        stock: &[(ZOOKEEPER_3_8, 10)],
        sweep: (1, 100),
        mechanism: "zookeeper/quorum",
    }
    /// Ticks of silence after which leader and follower part; the 5 of conf/zoo_sample.cfg, the
    /// code has no default.
    SYNC_LIMIT: u64 {
        name: "syncLimit",
        unit: Plain,
        zero: Refused,
        stock: &[(ZOOKEEPER_3_8, 5)],
        sweep: (1, 50),
        mechanism: "zookeeper/quorum",
    }
    /// Ticks that a follower may take to connect to a leader; 0 means `initLimit`.
    CONNECT_TO_LEARNER_MASTER_LIMIT: u64 {
        name: "connectToLearnerMasterLimit",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, 0)],
        sweep: (1, 100),
        mechanism: "zookeeper/quorum",
    }
    /// Shortest session that a server grants; milliseconds; 0 (upstream's -1) means 2 ticks.
    MIN_SESSION_TIMEOUT: SimDuration {
        name: "minSessionTimeout",
        unit: Millis,
        read_as: Int,
        stock: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/sessions",
    }
    /// Longest session that a server grants; milliseconds; 0 (upstream's -1) means 20 ticks.
    MAX_SESSION_TIMEOUT: SimDuration {
        name: "maxSessionTimeout",
        unit: Millis,
        read_as: Int,
        stock: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(5_000), ms(600_000)),
        mechanism: "zookeeper/sessions",
    }
    /// Most connections of one client host to one server; 0 is no limit.
    MAX_CLIENT_CNXNS: u64 {
        name: "maxClientCnxns",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, 60)],
        sweep: (1, 1_000),
        mechanism: "zookeeper/client-port",
    }
    /// Whether the leader serves clients: yes or no.
    LEADER_SERVES: &'static str {
        name: "leaderServes",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, "yes")],
        sweep: ("no", "yes"),
        mechanism: "zookeeper/client-port",
    }
    /// Limit of opening a connection to an election port; milliseconds. 0 is no limit.
    CNX_TIMEOUT: SimDuration {
        name: "cnxTimeout",
        unit: Millis,
        zero: Unlimited,
        stock: &[(ZOOKEEPER_3_8, ms(5_000))],
        sweep: (ms(500), ms(60_000)),
        mechanism: "zookeeper/election-port",
    }
    /// Limit of the first message on an election connection; milliseconds; 0 (upstream's -1)
    /// means `syncLimit` ticks.
    QUORUM_CNXN_TIMEOUT_MS: SimDuration {
        name: "quorumCnxnTimeoutMs",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/election-port",
    }
    /// Transactions after which a server writes a snapshot and rolls its log, a random half to
    /// whole of them.
    SNAP_COUNT: u64 {
        name: "snapCount",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, 100_000)],
        sweep: (100, 1_000_000),
        mechanism: "zookeeper/log",
    }
    /// Committed transactions kept in memory to bring a follower up to date.
    COMMIT_LOG_COUNT: u64 {
        name: "commitLogCount",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, 500)],
        sweep: (500, 100_000),
        mechanism: "zookeeper/sync",
    }
    /// Share of the snapshot's size up to which the log on disk is sent instead of the snapshot.
    SNAPSHOT_SIZE_FACTOR: Millionths {
        name: "snapshotSizeFactor",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, Millionths(330_000))],
        sweep: (Millionths(0), Millionths(1_000_000)),
        mechanism: "zookeeper/sync",
    }
    /// Whether a server without any files may vote as a new one; the first start of a server here
    /// follows `zkServer-initialize.sh`, after which it may in any case.
    DB_AUTOCREATE: bool {
        name: "db.autocreate",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, true)],
        sweep: (false, true),
        mechanism: "zookeeper/election",
    }
    /// Whether a server that finds a log and no snapshot starts, and takes the log for all there
    /// was.
    SNAPSHOT_TRUST_EMPTY: bool {
        name: "snapshot.trust.empty",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/log",
    }
    /// With a number up to 255 behind it, the servers of a group: `1:2:3` for zk1, zk2 and zk3. A
    /// quorum is then most of the weight in most of the groups.
    GROUP: &'static str {
        name: "group",
        suffix: Nameservice,
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/quorum",
    }
    /// With a server's number behind it, its weight within its group.
    WEIGHT: u64 {
        name: "weight",
        suffix: Nameservice,
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, 1)],
        sweep: (1, 10),
        mechanism: "zookeeper/quorum",
    }
    /// The file that one of two servers asks whether it may go on alone; empty: there is none.
    ORACLE_PATH: &'static str {
        name: "oraclePath",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/quorum",
    }
    /// Whether the file of `oraclePath` begins with 1 on a server's host, all through its life.
    SERVER_ORACLE_SAYS_YES: bool {
        name: "hadr.server.oracle-says-yes",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server knows of no other, as when its zoo.cfg lists none; clients still call all.
    SERVER_STANDS_ALONE: bool {
        name: "hadr.server.stands-alone",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server takes part in SASL with other servers that begin it.
    QUORUM_AUTH_ENABLE_SASL: bool {
        name: "quorum.auth.enableSasl",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server authenticates itself to each other one that it calls.
    QUORUM_AUTH_LEARNER_REQUIRE_SASL: bool {
        name: "quorum.auth.learnerRequireSasl",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server refuses others that call it and do not authenticate themselves.
    QUORUM_AUTH_SERVER_REQUIRE_SASL: bool {
        name: "quorum.auth.serverRequireSasl",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// The Kerberos principal of a server's JAAS section `QuorumLearner`. Its instance, if it has
    /// one, is `_HOST` for the server's own host, or the name of a process for that one's.
    SERVER_PRINCIPAL: &'static str {
        name: "hadr.server.principal",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, "zookeeper/_HOST@EXAMPLE.COM")],
        sweep: ("zookeeper@EXAMPLE.COM", "zookeeper/_HOST@EXAMPLE.COM"),
        mechanism: "zookeeper/quorum",
    }
    /// The last server of another group, whose myid and list of servers a stranger has; that list
    /// does not lead to the stranger, and no client of that group does. Empty: it is no stranger.
    SERVER_POSES_AS: &'static str {
        name: "hadr.server.poses-as",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/quorum",
    }
    /// Whether `zk-reconfig` may change who votes. Beside groups or an oracle it is not read.
    RECONFIG_ENABLED: bool {
        name: "reconfigEnabled",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/reconfig",
    }
    /// Servers that the others' first list does not name, with commas between them: `zk4`. Each
    /// lists those and itself, and follows without a vote until it is added.
    ENSEMBLE_JOINERS: &'static str {
        name: "hadr.ensemble.joiners",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/reconfig",
    }
    /// Whether whoever starts a server enters it into its dynamic file as a joiner, if it is not
    /// there: else a server that was removed, or not added yet, refuses to start again.
    SERVER_LISTED_AGAIN: bool {
        name: "hadr.server.listed-again",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/reconfig",
    }
    /// Whether a transaction is synced to disk before it is acknowledged: yes or no.
    FORCE_SYNC: &'static str {
        name: "forceSync",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, "yes")],
        sweep: ("no", "yes"),
        mechanism: "zookeeper/log",
    }
    /// Most transactions synced together. 0 is no limit.
    MAX_BATCH_SIZE: u64 {
        name: "maxBatchSize",
        unit: Plain,
        zero: Unlimited,
        stock: &[(ZOOKEEPER_3_8, 1_000)],
        sweep: (1, 10_000),
        mechanism: "zookeeper/log",
    }
    /// How long a sync waits for more transactions; milliseconds.
    FLUSH_DELAY: SimDuration {
        name: "flushDelay",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(0), ms(100)),
        mechanism: "zookeeper/log",
    }
    /// Requests in progress, in the whole ensemble, above which clients are throttled.
    GLOBAL_OUTSTANDING_LIMIT: u64 {
        name: "globalOutstandingLimit",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, 1_000)],
        sweep: (10, 100_000),
        mechanism: "zookeeper/requests",
    }
    /// After how long a leader gives up waiting for voters that left; milliseconds; 0 (upstream's
    /// -1) is off.
    LEADER_MAX_TIME_TO_WAIT_FOR_EPOCH: SimDuration {
        name: "leader.maxTimeToWaitForEpoch",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/quorum",
    }
    /// First pause before votes are sent again; doubles each time; milliseconds.
    FASTLEADER_MIN_NOTIFICATION_INTERVAL: SimDuration {
        name: "fastleader.minNotificationInterval",
        unit: Millis,
        zero: Refused,
        stock: &[(ZOOKEEPER_3_8, ms(200))],
        sweep: (ms(50), ms(5_000)),
        mechanism: "zookeeper/election",
    }
    /// Longest pause before votes are sent again; milliseconds.
    FASTLEADER_MAX_NOTIFICATION_INTERVAL: SimDuration {
        name: "fastleader.maxNotificationInterval",
        unit: Millis,
        zero: Refused,
        stock: &[(ZOOKEEPER_3_8, ms(60_000))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/election",
    }
    /// Pause before a follower tries again to connect to its leader, five times at most;
    /// milliseconds.
    LEADER_CONNECT_DELAY_DURING_RETRY_MS: SimDuration {
        name: "leaderConnectDelayDuringRetryMs",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, ms(100))],
        sweep: (ms(10), ms(5_000)),
        mechanism: "zookeeper/quorum",
    }
    /// Session time-out that clients, owners and watchers ask for; milliseconds.
    CLIENT_SESSION_TIMEOUT: SimDuration {
        name: "hadr.client.session-timeout",
        unit: Millis,
        zero: Refused,
        stock: &[(ZOOKEEPER_3_8, ms(10_000))],
        sweep: (ms(4_000), ms(40_000)),
        mechanism: "zookeeper/sessions",
    }
    /// From one read of an owner of an ephemeral node to its next; milliseconds; 0: it reads
    /// nothing, only pings keep its session.
    OWNER_PACE: SimDuration {
        name: "hadr.owner.pace",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(0), ms(1_000)),
        mechanism: "zookeeper/sessions",
    }
    /// Attempts to bind the election port, one a second, before the server ends itself; 0 means
    /// no limit.
    ELECTION_PORT_BIND_RETRY: u64 {
        name: "electionPortBindRetry",
        unit: Plain,
        stock: &[(ZOOKEEPER_3_8, 3)],
        sweep: (1, 99),
        mechanism: "zookeeper/election-port",
    }
    /// From a server's process start to its open ports, beside reading its disk; milliseconds.
    SERVER_START: DrawnSpan {
        name: "hadr.server.start",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::new(ms(700), ms(50)))],
        sweep: fixed(ms(200), ms(10_000)),
        mechanism: "zookeeper/quorum",
    }
    /// Ending a role: processors, threads, replay of the log; milliseconds.
    SERVER_SHUTDOWN: DrawnSpan {
        name: "hadr.server.shutdown",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::new(ms(4), ms(8)))],
        sweep: fixed(ms(1), ms(200)),
        mechanism: "zookeeper/quorum",
    }
    /// Ending a role in which it never served, so that there is nothing to stop; milliseconds.
    SERVER_SHUTDOWN_UNSERVED: DrawnSpan {
        name: "hadr.server.shutdown-unserved",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::new(ms(1), ms(2)))],
        sweep: fixed(us(100), ms(50)),
        mechanism: "zookeeper/quorum",
    }
    /// From winning an election to the bound quorum port; milliseconds.
    SERVER_BIND: DrawnSpan {
        name: "hadr.server.bind",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::new(us(300), ms(2)))],
        sweep: fixed(us(100), ms(50)),
        mechanism: "zookeeper/quorum",
    }
    /// From the end of an election to a follower's first connect, which is refused if it comes
    /// before the leader's `hadr.server.bind`; milliseconds.
    SERVER_CONNECT: DrawnSpan {
        name: "hadr.server.connect",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::new(us(300), us(1_200)))],
        sweep: fixed(us(100), ms(50)),
        mechanism: "zookeeper/quorum",
    }
    /// From a leader's quorum to its first client (`startZkServer`); milliseconds.
    SERVER_STARTUP: DrawnSpan {
        name: "hadr.server.startup",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::new(ms(1), ms(8)))],
        sweep: fixed(ms(1), ms(200)),
        mechanism: "zookeeper/quorum",
    }
    /// A vote's way through the threads of who sends and who gets it; milliseconds.
    SERVER_HOP: DrawnSpan {
        name: "hadr.server.hop",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::new(us(50), us(600)))],
        sweep: fixed(us(10), ms(20)),
        mechanism: "zookeeper/election",
    }
    /// From the process start of a client, owner or watcher to its first connect; milliseconds.
    CLIENT_JVM_START: DrawnSpan {
        name: "hadr.client.jvm-start",
        unit: Millis,
        stock: &[(ZOOKEEPER_3_8, DrawnSpan::fixed(ms(0)))],
        sweep: fixed(ms(0), ms(5_000)),
        mechanism: "zookeeper/sessions",
    }
}
