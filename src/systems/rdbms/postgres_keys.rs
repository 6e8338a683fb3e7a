//! Keys of PostgreSQL and Patroni: postgresql.conf and the dynamic configuration.
//!
//! Here: one row per parameter that is read.
//! Never here: addresses of peers (topology).
//! Modelled on: PostgreSQL 17 `guc_tables.c`; Patroni 4 `docs/dynamic_configuration.rst`.

use crate::engine::config::{Profile, key_table};
use crate::engine::time::SimDuration;

/// Stock values of PostgreSQL 17 and Patroni 4.
pub const POSTGRESQL_17: Profile = Profile("postgresql-17");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// What a commit waits for: off, local, remote_write, on or remote_apply.
    SYNCHRONOUS_COMMIT: &'static str {
        name: "synchronous_commit",
        unit: Plain,
        stock: &[(POSTGRESQL_17, "on")],
        sweep: ("off", "remote_apply"),
        mechanism: "rdbms/postgres",
    }
    /// Which standbys: `db2, db3`, `FIRST 1 (db2, db3)`, `ANY 1 (*)`; empty: none. Patroni's in
    /// `synchronous_mode`.
    SYNCHRONOUS_STANDBY_NAMES: &'static str {
        name: "synchronous_standby_names",
        unit: Plain,
        stock: &[(POSTGRESQL_17, "")],
        sweep: ("", "*"),
        mechanism: "rdbms/postgres",
    }
    /// How long a commit that nobody waits for may stay in memory; milliseconds.
    WAL_WRITER_DELAY: SimDuration {
        name: "wal_writer_delay",
        unit: Millis,
        zero: Refused,
        stock: &[(POSTGRESQL_17, SimDuration::from_millis(200))],
        sweep: (SimDuration::from_millis(1), s(10)),
        mechanism: "rdbms/postgres",
    }
    /// How long a primary hears nothing of a standby before it hangs up; milliseconds.
    WAL_SENDER_TIMEOUT: SimDuration {
        name: "wal_sender_timeout",
        unit: Millis,
        stock: &[(POSTGRESQL_17, s(60))],
        sweep: (s(11), s(600)),
        mechanism: "rdbms/postgres",
    }
    /// How long a standby hears nothing of its primary before it connects anew; milliseconds. 0 is
    /// no limit.
    WAL_RECEIVER_TIMEOUT: SimDuration {
        name: "wal_receiver_timeout",
        unit: Millis,
        zero: Unlimited,
        stock: &[(POSTGRESQL_17, s(60))],
        sweep: (s(11), s(600)),
        mechanism: "rdbms/postgres",
    }
    /// How long a standby waits after a failed connect; milliseconds.
    WAL_RETRIEVE_RETRY_INTERVAL: SimDuration {
        name: "wal_retrieve_retry_interval",
        unit: Millis,
        zero: Refused,
        stock: &[(POSTGRESQL_17, s(5))],
        sweep: (SimDuration::from_millis(100), s(60)),
        mechanism: "rdbms/postgres",
    }
    /// How long a server that was promoted reads what it is asked for from its disk.
    HADR_COLD_CACHE: SimDuration {
        name: "hadr.postgres.cold-cache",
        unit: Millis,
        stock: &[(POSTGRESQL_17, s(60))],
        sweep: (s(0), s(600)),
        mechanism: "rdbms/postgres",
    }
}

/// Those of Patroni.
pub mod patroni {
    use super::{POSTGRESQL_17, SimDuration, key_table, s};

    key_table! {
        /// How long a lock outlives its holder: the time-out of a ZooKeeper session; seconds.
        TTL: SimDuration {
            name: "ttl",
            unit: Secs,
            read_as: Long,
            zero: Refused,
            stock: &[(POSTGRESQL_17, s(30))],
            sweep: (s(20), s(40)),
            mechanism: "rdbms/patroni",
        }
        /// From one round of a controller to the next; seconds.
        LOOP_WAIT: SimDuration {
            name: "loop_wait",
            unit: Secs,
            read_as: Long,
            zero: Refused,
            stock: &[(POSTGRESQL_17, s(10))],
            sweep: (s(1), s(20)),
            mechanism: "rdbms/patroni",
        }
        /// How long a leader tries to reach the store before it demotes itself; seconds.
        RETRY_TIMEOUT: SimDuration {
            name: "retry_timeout",
            unit: Secs,
            read_as: Long,
            zero: Refused,
            stock: &[(POSTGRESQL_17, s(10))],
            sweep: (s(3), s(20)),
            mechanism: "rdbms/patroni",
        }
        /// How much of the log a copy may lack and still be promoted; bytes.
        MAXIMUM_LAG_ON_FAILOVER: u64 {
            name: "maximum_lag_on_failover",
            unit: Bytes,
            stock: &[(POSTGRESQL_17, 1_048_576)],
            sweep: (0, 1_073_741_824),
            mechanism: "rdbms/patroni",
        }
        /// Whether one standby has every commit, and only it may be promoted.
        SYNCHRONOUS_MODE: bool {
            name: "synchronous_mode",
            unit: Plain,
            stock: &[(POSTGRESQL_17, false)],
            sweep: (false, true),
            mechanism: "rdbms/patroni",
        }
        /// Of one member: as a copy it never asks for the lock.
        TAGS_NOFAILOVER: bool {
            name: "tags.nofailover",
            unit: Plain,
            stock: &[(POSTGRESQL_17, false)],
            sweep: (false, true),
            mechanism: "rdbms/patroni",
        }
        /// Of one member: among copies with the same log the highest leads. 0 is `tags.nofailover`,
        /// unless that is set to false.
        TAGS_FAILOVER_PRIORITY: u64 {
            name: "tags.failover_priority",
            unit: Plain,
            stock: &[(POSTGRESQL_17, 1)],
            sweep: (0, 2),
            mechanism: "rdbms/patroni",
        }
        /// Of one member: it is never the standby of `synchronous_mode`, and so not promoted there.
        TAGS_NOSYNC: bool {
            name: "tags.nosync",
            unit: Plain,
            stock: &[(POSTGRESQL_17, false)],
            sweep: (false, true),
            mechanism: "rdbms/patroni",
        }
        /// With `required`, a watchdog ends a leader whose server hangs; `automatic` has no device.
        WATCHDOG_MODE: &'static str {
            name: "watchdog.mode",
            unit: Plain,
            stock: &[(POSTGRESQL_17, "automatic")],
            sweep: ("off", "required"),
            mechanism: "rdbms/patroni",
        }
        /// Whether commits wait when there is no such standby.
        SYNCHRONOUS_MODE_STRICT: bool {
            name: "synchronous_mode_strict",
            unit: Plain,
            stock: &[(POSTGRESQL_17, false)],
            sweep: (false, true),
            mechanism: "rdbms/patroni",
        }
    }
}
