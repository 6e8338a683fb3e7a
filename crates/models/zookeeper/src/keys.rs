//! ZooKeeper configuration keys. System properties omit their `zookeeper.` prefix, and keys that
//! upstream lacks start with `hadr.`.
//!
//! Defaults follow ZooKeeper 3.8.4 `QuorumPeerConfig` and conf/zoo_sample.cfg.

use hadr_core::engine::config::{Millionths, Profile, RandomDuration};
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

pub use crate::packet_size::PacketSize;

/// ZooKeeper 3.8.4 defaults, with `tickTime`, `initLimit` and `syncLimit` from conf/zoo_sample.cfg.
pub const ZOOKEEPER_3_8: Profile = Profile("zookeeper-3.8");
/// ZooKeeper 3.9.4, which has the same defaults but orders its disk writes differently.
pub const ZOOKEEPER_3_9: Profile = Profile("zookeeper-3.9");

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

const fn us(us: u64) -> SimDuration {
    SimDuration::from_micros(us)
}

/// The sweep range of a randomly sampled duration.
const fn fixed(low: SimDuration, high: SimDuration) -> (RandomDuration, RandomDuration) {
    (RandomDuration::fixed(low), RandomDuration::fixed(high))
}

key_table! {
    /// Length of a tick, the unit of other ZooKeeper timeouts (milliseconds). The default of 2000
    /// comes from `conf/zoo_sample.cfg`; ZooKeeper's built-in default is 3000.
    TICK_TIME: SimDuration {
        name: "tickTime",
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, ms(2_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "zookeeper/ticks",
    }
    /// Ticks allowed for a follower to connect to the leader and sync. The default of 10 comes from
    /// `conf/zoo_sample.cfg`; ZooKeeper has no built-in default.
    INIT_LIMIT: u64 {
        name: "initLimit",
        unit: Plain,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, 10)],
        sweep: (1, 100),
        mechanism: "zookeeper/quorum",
    }
    /// Ticks without a message before a leader and follower disconnect. The default of 5 comes from
    /// `conf/zoo_sample.cfg`; ZooKeeper has no built-in default.
    SYNC_LIMIT: u64 {
        name: "syncLimit",
        unit: Plain,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, 5)],
        sweep: (1, 50),
        mechanism: "zookeeper/quorum",
    }
    /// Ticks allowed for a follower to connect to the leader. 0 uses `initLimit`.
    CONNECT_TO_LEARNER_MASTER_LIMIT: u64 {
        name: "connectToLearnerMasterLimit",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 0)],
        sweep: (1, 100),
        mechanism: "zookeeper/quorum",
    }
    /// Minimum session timeout that a server grants (milliseconds). 0 (-1 in ZooKeeper) means 2
    /// ticks.
    MIN_SESSION_TIMEOUT: SimDuration {
        name: "minSessionTimeout",
        unit: Millis,
        read_as: Int,
        default: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/sessions",
    }
    /// Maximum session timeout that a server grants (milliseconds). 0 (-1 in ZooKeeper) means 20
    /// ticks.
    MAX_SESSION_TIMEOUT: SimDuration {
        name: "maxSessionTimeout",
        unit: Millis,
        read_as: Int,
        default: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(5_000), ms(600_000)),
        mechanism: "zookeeper/sessions",
    }
    /// Maximum connections from one client host to one server. 0 means unlimited.
    MAX_CLIENT_CNXNS: u64 {
        name: "maxClientCnxns",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 60)],
        sweep: (1, 1_000),
        mechanism: "zookeeper/client-port",
    }
    /// Maximum client connections to one server. 0 means unlimited.
    MAX_CNXNS: u64 {
        name: "maxCnxns",
        unit: Plain,
        zero: Unlimited,
        default: &[(ZOOKEEPER_3_8, 0)],
        sweep: (1, 10_000),
        mechanism: "zookeeper/client-port",
    }
    /// Largest packet that a server or client reads (bytes), which limits the size of a znode. The
    /// reader of a larger packet closes the connection.
    JUTE_MAXBUFFER: PacketSize {
        name: "jute.maxbuffer",
        unit: Bytes,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, PacketSize(0xf_ffff))],
        sweep: (PacketSize(1 << 16), PacketSize(1 << 26)),
        mechanism: "zookeeper/client-port",
    }
    /// Whether the leader serves clients: yes or no.
    LEADER_SERVES: &'static str {
        name: "leaderServes",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, "yes")],
        sweep: ("no", "yes"),
        mechanism: "zookeeper/client-port",
    }
    /// Timeout for connecting to an election port (milliseconds). 0 disables the timeout.
    CNX_TIMEOUT: SimDuration {
        name: "cnxTimeout",
        unit: Millis,
        zero: Unlimited,
        default: &[(ZOOKEEPER_3_8, ms(5_000))],
        sweep: (ms(500), ms(60_000)),
        mechanism: "zookeeper/election-port",
    }
    /// Timeout for the first message on an election connection (milliseconds). 0 (-1 in ZooKeeper)
    /// means `syncLimit` ticks.
    QUORUM_CNXN_TIMEOUT_MS: SimDuration {
        name: "quorumCnxnTimeoutMs",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/election-port",
    }
    /// Transactions between snapshots and log rolls. The actual count is random, between half and
    /// all of this value.
    SNAP_COUNT: u64 {
        name: "snapCount",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 100_000)],
        sweep: (100, 1_000_000),
        mechanism: "zookeeper/log",
    }
    /// Interval between deletions of old snapshots and logs (hours). 0 disables them. Simulated
    /// only on a disk with a capacity.
    AUTOPURGE_PURGE_INTERVAL: u64 {
        name: "autopurge.purgeInterval",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 0)],
        sweep: (1, 24),
        mechanism: "zookeeper/log",
    }
    /// Snapshots that a purge keeps, with their logs. Values below 3 count as 3.
    AUTOPURGE_SNAP_RETAIN_COUNT: u64 {
        name: "autopurge.snapRetainCount",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 3)],
        sweep: (3, 30),
        mechanism: "zookeeper/log",
    }
    /// Rate at which a server writes a snapshot (bytes per second).
    SERVER_SNAPSHOT_RATE: u64 {
        name: "hadr.server.snapshot-rate",
        unit: Bytes,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, crate::options::SNAPSHOT_BYTES_S)],
        sweep: (10_000_000, 400_000_000),
        mechanism: "zookeeper/log",
    }
    /// Maximum rate at which a leader sends `zk-tree-bytes` to a learner (bytes per second). The
    /// default is an assumption.
    SERVER_SNAPSHOT_TRANSFER_RATE: u64 {
        name: "hadr.server.snapshot-transfer-rate",
        unit: Bytes,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, 35_000_000)],
        sweep: (5_000_000, 400_000_000),
        mechanism: "zookeeper/sync",
    }
    /// Committed transactions kept in memory to bring a follower up to date.
    COMMIT_LOG_COUNT: u64 {
        name: "commitLogCount",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 500)],
        sweep: (500, 100_000),
        mechanism: "zookeeper/sync",
    }
    /// Maximum size of the on-disk log, as a fraction of the snapshot size, that is sent to a
    /// follower instead of a snapshot.
    SNAPSHOT_SIZE_FACTOR: Millionths {
        name: "snapshotSizeFactor",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, Millionths(330_000))],
        sweep: (Millionths(0), Millionths(1_000_000)),
        mechanism: "zookeeper/sync",
    }
    /// Whether a server with an empty data directory may vote. It always may on its first start,
    /// because the model assumes that `zkServer-initialize.sh` was run.
    DB_AUTOCREATE: bool {
        name: "db.autocreate",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, true)],
        sweep: (false, true),
        mechanism: "zookeeper/election",
    }
    /// Whether a server with a log but no snapshot starts and treats the log as its complete
    /// history.
    SNAPSHOT_TRUST_EMPTY: bool {
        name: "snapshot.trust.empty",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/log",
    }
    /// Servers of a quorum group, written as `group.N` with N up to 255: `1:2:3` means zk1, zk2 and
    /// zk3. A quorum needs a majority of the weight in a majority of the groups.
    GROUP: &'static str {
        name: "group",
        suffix: Nameservice,
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/quorum",
    }
    /// Voting weight of server N within its group, written as `weight.N`.
    WEIGHT: u64 {
        name: "weight",
        suffix: Nameservice,
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 1)],
        sweep: (1, 10),
        mechanism: "zookeeper/quorum",
    }
    /// Oracle file that decides whether one of two servers may continue alone. Empty disables the
    /// oracle.
    ORACLE_PATH: &'static str {
        name: "oraclePath",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/quorum",
    }
    /// Whether the `oraclePath` file on this server's host starts with 1 (may continue alone). The
    /// file never changes.
    SERVER_ORACLE_SAYS_YES: bool {
        name: "hadr.server.oracle-grants-quorum",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server runs standalone, as if its zoo.cfg listed no peers. Clients still connect
    /// to all servers.
    SERVER_STANDS_ALONE: bool {
        name: "hadr.server.standalone",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server accepts SASL authentication from other servers.
    QUORUM_AUTH_ENABLE_SASL: bool {
        name: "quorum.auth.enableSasl",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server authenticates with SASL when it connects to another server.
    QUORUM_AUTH_LEARNER_REQUIRE_SASL: bool {
        name: "quorum.auth.learnerRequireSasl",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Whether a server rejects unauthenticated connections from other servers.
    QUORUM_AUTH_SERVER_REQUIRE_SASL: bool {
        name: "quorum.auth.serverRequireSasl",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/quorum",
    }
    /// Kerberos principal in the server's `QuorumLearner` JAAS section. The optional instance is
    /// `_HOST` for the server's own host, or a process name for that process's host.
    SERVER_PRINCIPAL: &'static str {
        name: "hadr.server.principal",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, "zookeeper/_HOST@EXAMPLE.COM")],
        sweep: ("zookeeper@EXAMPLE.COM", "zookeeper/_HOST@EXAMPLE.COM"),
        mechanism: "zookeeper/quorum",
    }
    /// Server that this one impersonates by using its myid and server list. It must be the last
    /// server of another group, whose members and clients never connect to the impersonator. Empty
    /// disables impersonation.
    SERVER_POSES_AS: &'static str {
        name: "hadr.server.impersonates",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/quorum",
    }
    /// Whether `zk-reconfig` may change the voting members. Ignored with groups or an oracle.
    RECONFIG_ENABLED: bool {
        name: "reconfigEnabled",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/reconfig",
    }
    /// Comma-separated servers that are not in the initial configuration, such as `zk4`. Each lists
    /// the initial members and itself, and follows without voting until it is added.
    ENSEMBLE_JOINERS: &'static str {
        name: "hadr.ensemble.joiners",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, "")],
        sweep: ("", ""),
        mechanism: "zookeeper/reconfig",
    }
    /// Whether the operator adds a server to its own dynamic configuration as a joiner, if missing,
    /// before starting it. If false, a server that was removed or not yet added cannot restart.
    SERVER_LISTED_AGAIN: bool {
        name: "hadr.server.re-add-on-start",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, false)],
        sweep: (false, true),
        mechanism: "zookeeper/reconfig",
    }
    /// Whether a transaction is synced to disk before it is acknowledged: yes or no.
    FORCE_SYNC: &'static str {
        name: "forceSync",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, "yes")],
        sweep: ("no", "yes"),
        mechanism: "zookeeper/log",
    }
    /// Maximum number of transactions per log sync. 0 means unlimited.
    MAX_BATCH_SIZE: u64 {
        name: "maxBatchSize",
        unit: Plain,
        zero: Unlimited,
        default: &[(ZOOKEEPER_3_8, 1_000)],
        sweep: (1, 10_000),
        mechanism: "zookeeper/log",
    }
    /// Time that a log sync waits for more transactions (milliseconds).
    FLUSH_DELAY: SimDuration {
        name: "flushDelay",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(0), ms(100)),
        mechanism: "zookeeper/log",
    }
    /// Number of outstanding requests across the ensemble above which clients are throttled.
    /// Simulated only if it is set.
    GLOBAL_OUTSTANDING_LIMIT: u64 {
        name: "globalOutstandingLimit",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 1_000)],
        sweep: (10, 100_000),
        mechanism: "zookeeper/requests",
    }
    /// Maximum time that a leader waits for voters that have left (milliseconds). 0 (-1 in
    /// ZooKeeper) disables the limit.
    LEADER_MAX_TIME_TO_WAIT_FOR_EPOCH: SimDuration {
        name: "leader.maxTimeToWaitForEpoch",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/quorum",
    }
    /// Initial delay before votes are resent (milliseconds). Doubles with each attempt.
    FASTLEADER_MIN_NOTIFICATION_INTERVAL: SimDuration {
        name: "fastleader.minNotificationInterval",
        unit: Millis,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, ms(200))],
        sweep: (ms(50), ms(5_000)),
        mechanism: "zookeeper/election",
    }
    /// Maximum delay before votes are resent (milliseconds).
    FASTLEADER_MAX_NOTIFICATION_INTERVAL: SimDuration {
        name: "fastleader.maxNotificationInterval",
        unit: Millis,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, ms(60_000))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "zookeeper/election",
    }
    /// Delay between a follower's attempts to connect to the leader (milliseconds). It makes at
    /// most five attempts.
    LEADER_CONNECT_DELAY_DURING_RETRY_MS: SimDuration {
        name: "leaderConnectDelayDuringRetryMs",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, ms(100))],
        sweep: (ms(10), ms(5_000)),
        mechanism: "zookeeper/quorum",
    }
    /// Session timeout requested by ZooKeeper clients, owners and watchers (milliseconds).
    CLIENT_SESSION_TIMEOUT: SimDuration {
        name: "hadr.client.session-timeout",
        unit: Millis,
        zero: Refused,
        default: &[(ZOOKEEPER_3_8, ms(10_000))],
        sweep: (ms(4_000), ms(40_000)),
        mechanism: "zookeeper/sessions",
    }
    /// Size of the data that a `zk-write` client writes (bytes).
    CLIENT_ZNODE_BYTES: PacketSize {
        name: "hadr.client.znode-bytes",
        unit: Bytes,
        default: &[(ZOOKEEPER_3_8, PacketSize(16))],
        sweep: (PacketSize(16), PacketSize(1 << 21)),
        mechanism: "zookeeper/client-port",
    }
    /// Interval between reads by the owner of an ephemeral znode (milliseconds). With 0, it only
    /// pings to keep its session alive.
    OWNER_PACE: SimDuration {
        name: "hadr.owner.pace",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(0), ms(1_000)),
        mechanism: "zookeeper/sessions",
    }
    /// Attempts to bind the election port, one per second, before the server exits. 0 means
    /// unlimited.
    ELECTION_PORT_BIND_RETRY: u64 {
        name: "electionPortBindRetry",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, 3)],
        sweep: (1, 99),
        mechanism: "zookeeper/election-port",
    }
    /// Time from server start until its ports are open, excluding disk reads (milliseconds).
    SERVER_START: RandomDuration {
        name: "hadr.server.start",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::new(ms(700), ms(50)))],
        sweep: fixed(ms(200), ms(10_000)),
        mechanism: "zookeeper/quorum",
    }
    /// Time to leave a role, including stopping processors and threads and replaying the log
    /// (milliseconds).
    SERVER_SHUTDOWN: RandomDuration {
        name: "hadr.server.shutdown",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::new(ms(4), ms(8)))],
        sweep: fixed(ms(1), ms(200)),
        mechanism: "zookeeper/quorum",
    }
    /// Time to leave a role in which the server never started serving (milliseconds).
    SERVER_SHUTDOWN_UNSERVED: RandomDuration {
        name: "hadr.server.shutdown-unserved",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::new(ms(1), ms(2)))],
        sweep: fixed(us(100), ms(50)),
        mechanism: "zookeeper/quorum",
    }
    /// Time from winning an election until the quorum port is bound (milliseconds).
    SERVER_BIND: RandomDuration {
        name: "hadr.server.bind",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::new(us(300), ms(2)))],
        sweep: fixed(us(100), ms(50)),
        mechanism: "zookeeper/quorum",
    }
    /// Time from the end of an election until a follower first connects (milliseconds). The
    /// connection is refused if the leader's `hadr.server.bind` has not elapsed.
    SERVER_CONNECT: RandomDuration {
        name: "hadr.server.connect",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::new(us(300), us(1_200)))],
        sweep: fixed(us(100), ms(50)),
        mechanism: "zookeeper/quorum",
    }
    /// Time from reaching a quorum until the leader serves clients, spent in `startZkServer`
    /// (milliseconds).
    SERVER_STARTUP: RandomDuration {
        name: "hadr.server.startup",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::new(ms(1), ms(8)))],
        sweep: fixed(ms(1), ms(200)),
        mechanism: "zookeeper/quorum",
    }
    /// Processing delay of a vote in the sender's and receiver's threads (milliseconds).
    SERVER_HOP: RandomDuration {
        name: "hadr.server.hop",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::new(us(50), us(600)))],
        sweep: fixed(us(10), ms(20)),
        mechanism: "zookeeper/election",
    }
    /// Time from the start of a client, owner or watcher until it first connects (milliseconds).
    CLIENT_JVM_START: RandomDuration {
        name: "hadr.client.jvm-start",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, RandomDuration::fixed(ms(0)))],
        sweep: fixed(ms(0), ms(5_000)),
        mechanism: "zookeeper/sessions",
    }
    /// With Raft, the longest random delay between losing the leader and starting an election
    /// (milliseconds). The default averages the 200 ms that a ZAB election waits for better votes.
    RAFT_ELECTION_JITTER: SimDuration {
        name: "hadr.raft.election-jitter",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, ms(400))],
        sweep: (ms(50), ms(10_000)),
        mechanism: "zookeeper/raft",
    }
    /// With Raft, whether a closed connection counts as the loss of a peer, as it does in ZAB. If
    /// false, only `syncLimit` ticks of silence do.
    RAFT_DETECT_DISCONNECT: bool {
        name: "hadr.raft.detect-disconnect",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, true)],
        sweep: (false, true),
        mechanism: "zookeeper/raft",
    }
    /// With Raft, how long a server without a leader keeps its client connections (milliseconds).
    /// 0 closes them immediately, as ZooKeeper does.
    RAFT_KEEP_CLIENTS: SimDuration {
        name: "hadr.raft.keep-clients",
        unit: Millis,
        default: &[(ZOOKEEPER_3_8, ms(0))],
        sweep: (ms(0), ms(10_000)),
        mechanism: "zookeeper/raft",
    }
    /// With Raft, whether a candidate raises its term only after a majority has agreed to vote.
    RAFT_PRE_VOTE: bool {
        name: "hadr.raft.pre-vote",
        unit: Plain,
        default: &[(ZOOKEEPER_3_8, true)],
        sweep: (false, true),
        mechanism: "zookeeper/raft",
    }
}
