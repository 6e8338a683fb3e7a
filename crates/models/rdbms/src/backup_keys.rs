//! Configuration keys of the backup host, which runs `mariadb-binlog --raw
//! --read-from-remote-server` and `mariabackup` from cron.

use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

use super::keys::MARIADB_10_11;

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Whether `mariadb-binlog` streams the log continuously. If false, it runs every
    /// `hadr.database-backup.log-interval`.
    STOP_NEVER: bool {
        name: "stop-never",
        unit: Plain,
        default: &[(MARIADB_10_11, false)],
        sweep: (false, true),
        mechanism: "rdbms/backup",
    }
    /// Interval between log backups, which run FLUSH BINARY LOGS and fetch the completed files
    /// (seconds). The default matches Amazon RDS.
    HADR_LOG_INTERVAL: SimDuration {
        name: "hadr.database-backup.log-interval",
        unit: Secs,
        zero: Refused,
        default: &[(MARIADB_10_11, s(300))],
        sweep: (s(60), s(3_600)),
        mechanism: "rdbms/backup",
    }
    /// Interval between the starts of base backups (seconds).
    HADR_BACKUP_INTERVAL: SimDuration {
        name: "hadr.database-backup.interval",
        unit: Secs,
        zero: Refused,
        default: &[(MARIADB_10_11, s(86_400))],
        sweep: (s(3_600), s(604_800)),
        mechanism: "rdbms/backup",
    }
    /// Number of base backups to retain.
    HADR_BACKUPS_KEPT: u64 {
        name: "hadr.database-backup.kept",
        unit: Plain,
        default: &[(MARIADB_10_11, 7)],
        sweep: (1, 35),
        mechanism: "rdbms/backup",
    }
    /// Backup and restore throughput of one `mariabackup` thread (bytes per second). The default is
    /// an assumption.
    HADR_BACKUP_RATE: u64 {
        name: "hadr.database-backup.rate",
        unit: Bytes,
        default: &[(MARIADB_10_11, 100_000_000)],
        sweep: (10_000_000, 1_000_000_000),
        mechanism: "rdbms/backup",
    }
    /// Total size of the database files (bytes). The default is an assumption.
    HADR_DATABASE_SIZE: u64 {
        name: "hadr.database.size",
        unit: Bytes,
        default: &[(MARIADB_10_11, 10_000_000_000)],
        sweep: (100_000_000, 1_000_000_000_000),
        mechanism: "rdbms/backup",
    }
}
