//! Settings of `redis.conf` and `sentinel.conf`, with the defaults of Redis 7.

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::Profile;
use hadr_core::key_table;

use super::values::{Fsync, SavePoints, YesNo};

pub(super) const REDIS_7: Profile = Profile("redis-7");

const fn s(seconds: u64) -> SimDuration {
    SimDuration::from_secs(seconds)
}

key_table! {
    /// Whether a server logs each write to an append-only file (AOF).
    APPENDONLY: YesNo {
        name: "appendonly",
        unit: Plain,
        default: &[(REDIS_7, YesNo::No)],
        sweep: (YesNo::No, YesNo::Yes),
        mechanism: "redis/persistence",
    }
    /// When the AOF is synced: `always` (before the reply), `everysec` or `no` (by the kernel).
    APPENDFSYNC: Fsync {
        name: "appendfsync",
        unit: Plain,
        default: &[(REDIS_7, Fsync::EverySec)],
        sweep: (Fsync::No, Fsync::Always),
        mechanism: "redis/persistence",
    }
    /// Pairs of seconds and changes after which a server without an AOF saves a snapshot.
    SAVE: SavePoints {
        name: "save",
        unit: Plain,
        default: &[(REDIS_7, SavePoints("3600 1 300 100 60 10000"))],
        sweep: (SavePoints(""), SavePoints("1 1")),
        mechanism: "redis/persistence",
    }
    /// The master refuses writes unless this many replicas are within `min-replicas-max-lag`.
    MIN_REPLICAS_TO_WRITE: u64 {
        name: "min-replicas-to-write",
        unit: Plain,
        default: &[(REDIS_7, 0)],
        sweep: (0, 2),
        mechanism: "redis/replication",
    }
    /// Maximum age of a replica's last acknowledgement (seconds). 0 disables the check.
    MIN_REPLICAS_MAX_LAG: SimDuration {
        name: "min-replicas-max-lag",
        unit: Secs,
        default: &[(REDIS_7, s(10))],
        sweep: (s(1), s(30)),
        mechanism: "redis/replication",
    }
    /// Recent writes that are kept for partial resynchronization (bytes).
    REPL_BACKLOG_SIZE: u64 {
        name: "repl-backlog-size",
        unit: Bytes,
        zero: Refused,
        default: &[(REDIS_7, 1 << 20)],
        sweep: (16 << 10, 64 << 20),
        mechanism: "redis/replication",
    }
    /// Delay before the master sends a snapshot for a full resynchronization (seconds).
    REPL_DISKLESS_SYNC_DELAY: SimDuration {
        name: "repl-diskless-sync-delay",
        unit: Secs,
        default: &[(REDIS_7, s(5))],
        sweep: (s(0), s(30)),
        mechanism: "redis/replication",
    }
    /// Interval between the master's pings to its replicas (seconds).
    REPL_PING_REPLICA_PERIOD: SimDuration {
        name: "repl-ping-replica-period",
        unit: Secs,
        zero: Refused,
        default: &[(REDIS_7, s(10))],
        sweep: (s(1), s(30)),
        mechanism: "redis/replication",
    }
    /// Time without a message after which either side ends replication (seconds).
    REPL_TIMEOUT: SimDuration {
        name: "repl-timeout",
        unit: Secs,
        zero: Refused,
        default: &[(REDIS_7, s(60))],
        sweep: (s(15), s(120)),
        mechanism: "redis/replication",
    }
    /// Sentinel promotes the replica with the lowest priority, but never one with 0.
    REPLICA_PRIORITY: u64 {
        name: "replica-priority",
        unit: Plain,
        default: &[(REDIS_7, 100)],
        sweep: (0, 100),
        mechanism: "redis/sentinel",
    }
    /// Sentinels that must agree that the master is down: the last argument of `sentinel monitor`.
    QUORUM: u64 {
        name: "quorum",
        unit: Plain,
        zero: Refused,
        default: &[(REDIS_7, 2)],
        sweep: (1, 3),
        mechanism: "redis/sentinel",
    }
    /// Time without a reply to PING after which a Sentinel considers a server down (milliseconds).
    DOWN_AFTER_MILLISECONDS: SimDuration {
        name: "down-after-milliseconds",
        unit: Millis,
        zero: Refused,
        default: &[(REDIS_7, s(30))],
        sweep: (s(1), s(60)),
        mechanism: "redis/sentinel",
    }
    /// Limit for each step of a failover (milliseconds). A Sentinel retries after twice this time.
    FAILOVER_TIMEOUT: SimDuration {
        name: "failover-timeout",
        unit: Millis,
        zero: Refused,
        default: &[(REDIS_7, s(180))],
        sweep: (s(5), s(300)),
        mechanism: "redis/sentinel",
    }
    /// Replicas that Sentinel points at a new master at the same time.
    PARALLEL_SYNCS: u64 {
        name: "parallel-syncs",
        unit: Plain,
        zero: Refused,
        default: &[(REDIS_7, 1)],
        sweep: (1, 4),
        mechanism: "redis/sentinel",
    }
    /// Replicas that must acknowledge a journal request before the reply, as with `WAIT`.
    WAIT_REPLICAS: u64 {
        name: "hadr.redis.wait-replicas",
        unit: Plain,
        default: &[(REDIS_7, 0)],
        sweep: (0, 2),
        mechanism: "redis/replication",
    }
    /// Time to execute a journal request (milliseconds). Assumed to equal a JournalNode's.
    COMMAND_WORK: SimDuration {
        name: "hadr.redis.command-work",
        unit: Millis,
        default: &[(REDIS_7, SimDuration::from_micros(40))],
        sweep: (SimDuration::from_micros(1), SimDuration::from_millis(1)),
        mechanism: "redis/server",
    }
}
