//! Keys of backups: what a scheduler on the backup host runs, and how.
//!
//! Here: one row per option that is read.
//! Never here: what the server itself keeps of its log (`keys`).
//! Modelled on: `mariadb-binlog --raw --read-from-remote-server`, `mariabackup`, under cron.

use super::keys::MARIADB_10_11;
use crate::engine::config::key_table;
use crate::engine::time::SimDuration;

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Whether `mariadb-binlog` waits for more at the log's end, or is run each
    /// `hadr.database-backup.log-interval`.
    STOP_NEVER: bool {
        name: "stop-never",
        unit: Plain,
        stock: &[(MARIADB_10_11, false)],
        sweep: (false, true),
        mechanism: "rdbms/backup",
    }
    /// From one FLUSH BINARY LOGS, after which complete files are fetched, to the next; seconds; an
    /// operator's choice, by stock that of Amazon RDS.
    HADR_LOG_INTERVAL: SimDuration {
        name: "hadr.database-backup.log-interval",
        unit: Secs,
        zero: Refused,
        stock: &[(MARIADB_10_11, s(300))],
        sweep: (s(60), s(3_600)),
        mechanism: "rdbms/backup",
    }
    /// From the beginning of one base backup to that of the next; seconds; an operator's choice.
    HADR_BACKUP_INTERVAL: SimDuration {
        name: "hadr.database-backup.interval",
        unit: Secs,
        zero: Refused,
        stock: &[(MARIADB_10_11, s(86_400))],
        sweep: (s(3_600), s(604_800)),
        mechanism: "rdbms/backup",
    }
    /// How many base backups are kept; an operator's choice.
    HADR_BACKUPS_KEPT: u64 {
        name: "hadr.database-backup.kept",
        unit: Plain,
        stock: &[(MARIADB_10_11, 7)],
        sweep: (1, 35),
        mechanism: "rdbms/backup",
    }
    /// What one thread of `mariabackup` copies in a second, there and back; bytes; assumption.
    HADR_BACKUP_RATE: u64 {
        name: "hadr.database-backup.rate",
        unit: Bytes,
        stock: &[(MARIADB_10_11, 100_000_000)],
        sweep: (10_000_000, 1_000_000_000),
        mechanism: "rdbms/backup",
    }
    /// Files of the database; bytes; assumption.
    HADR_DATABASE_SIZE: u64 {
        name: "hadr.database.size",
        unit: Bytes,
        stock: &[(MARIADB_10_11, 10_000_000_000)],
        sweep: (100_000_000, 1_000_000_000_000),
        mechanism: "rdbms/backup",
    }
}
