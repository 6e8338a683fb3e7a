//! Keys of the database: what an operator may say in my.cnf.
//!
//! Here: one row per variable that the server reads.
//! Never here: addresses of peers (topology), how a key is read.
//! Modelled on: MariaDB 10.11 server system variables; MySQL 8.4, which says `source` and `replica`
//! where the rows say `master` and `slave` and takes no older name.

use crate::engine::config::{Profile, key_table};
use crate::engine::time::SimDuration;

/// Stock values of MariaDB 10.11, `sync_binlog` and the log as a Metastore's database has them.
pub const MARIADB_10_11: Profile = Profile("mariadb-10.11");
/// Stock values of MySQL 8.4, where they differ, and of its group replication.
pub const MYSQL_8_4: Profile = Profile("mysql-8.4");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Whether commits wait for a replica: ON or OFF.
    SEMI_SYNC_ENABLED: &'static str {
        name: "rpl_semi_sync_master_enabled",
        deprecated: &["rpl_semi_sync_source_enabled"],
        unit: Plain,
        stock: &[(MARIADB_10_11, "OFF")],
        sweep: ("OFF", "ON"),
        mechanism: "rdbms/semi-sync",
    }
    /// How long a commit waits for a replica before nobody does any more; milliseconds.
    SEMI_SYNC_TIMEOUT: SimDuration {
        name: "rpl_semi_sync_master_timeout",
        deprecated: &["rpl_semi_sync_source_timeout"],
        unit: Millis,
        read_as: Long,
        stock: &[(MARIADB_10_11, s(10))],
        sweep: (s(1), s(3_600)),
        mechanism: "rdbms/semi-sync",
    }
    /// When a commit waits for a replica: AFTER_COMMIT (others see it meanwhile) or AFTER_SYNC.
    SEMI_SYNC_WAIT_POINT: &'static str {
        name: "rpl_semi_sync_master_wait_point",
        deprecated: &["rpl_semi_sync_source_wait_point"],
        unit: Plain,
        stock: &[(MYSQL_8_4, "AFTER_SYNC"), (MARIADB_10_11, "AFTER_COMMIT")],
        sweep: ("AFTER_COMMIT", "AFTER_SYNC"),
        mechanism: "rdbms/semi-sync",
    }
    /// Whether a server that starts accepts no writes until somebody lets it: ON or OFF.
    READ_ONLY: &'static str {
        name: "read_only",
        unit: Plain,
        stock: &[(MARIADB_10_11, "OFF")],
        sweep: ("OFF", "ON"),
        mechanism: "rdbms/primary",
    }
    /// How long a statement waits for a row that another transaction has locked; seconds.
    LOCK_WAIT_TIMEOUT: SimDuration {
        name: "innodb_lock_wait_timeout",
        unit: Secs,
        read_as: Long,
        stock: &[(MARIADB_10_11, s(50))],
        sweep: (s(1), s(600)),
        mechanism: "rdbms/locks",
    }
    /// How long a replica hears nothing before it connects anew; seconds.
    SLAVE_NET_TIMEOUT: SimDuration {
        name: "slave_net_timeout",
        deprecated: &["replica_net_timeout"],
        unit: Secs,
        read_as: Long,
        zero: Refused,
        stock: &[(MARIADB_10_11, s(60))],
        sweep: (s(4), s(3_600)),
        mechanism: "rdbms/replica",
    }
    /// How long a replica waits after a failed connect (`MASTER_CONNECT_RETRY`); seconds.
    CONNECT_RETRY: SimDuration {
        name: "master_connect_retry",
        unit: Secs,
        read_as: Long,
        stock: &[(MARIADB_10_11, s(60))],
        sweep: (s(1), s(600)),
        mechanism: "rdbms/replica",
    }
    /// After so many failed connects in a row it copies nothing until it is told to; 0: no limit.
    RETRY_COUNT: u64 {
        name: "master_retry_count",
        unit: Plain,
        stock: &[(MYSQL_8_4, 10), (MARIADB_10_11, 100_000)],
        sweep: (1, 100_000),
        mechanism: "rdbms/replica",
    }
    /// A file of the binlog that has grown so large is followed by another one; bytes.
    MAX_BINLOG_SIZE: u64 {
        name: "max_binlog_size",
        unit: Bytes,
        stock: &[(MARIADB_10_11, 1_073_741_824)],
        sweep: (4_096, 1_073_741_824),
        mechanism: "rdbms/backup",
    }
    /// How old a file of the binlog is when the next rotation deletes it; 0: it is kept; seconds.
    BINLOG_EXPIRE: SimDuration {
        name: "binlog_expire_logs_seconds",
        unit: Secs,
        read_as: Long,
        stock: &[(MYSQL_8_4, s(2_592_000)), (MARIADB_10_11, s(0))],
        sweep: (s(60), s(2_592_000)),
        mechanism: "rdbms/backup",
    }
    /// A name (a UUID) makes the servers members of one replication group; empty: there is none.
    GROUP_NAME: &'static str {
        name: "group_replication_group_name",
        unit: Plain,
        stock: &[(MYSQL_8_4, "")],
        sweep: ("", "a1b2c3d4-0000-4000-8000-00000000cafe"),
        mechanism: "rdbms/group",
    }
    /// How long somebody is suspected before it is expelled from the group; seconds.
    MEMBER_EXPEL_TIMEOUT: SimDuration {
        name: "group_replication_member_expel_timeout",
        unit: Secs,
        read_as: Long,
        stock: &[(MYSQL_8_4, s(5))],
        sweep: (s(0), s(3_600)),
        mechanism: "rdbms/group",
    }
    /// How long a member that sees no majority waits before it gives up; 0: for ever; seconds.
    UNREACHABLE_MAJORITY_TIMEOUT: SimDuration {
        name: "group_replication_unreachable_majority_timeout",
        unit: Secs,
        read_as: Long,
        stock: &[(MYSQL_8_4, s(0))],
        sweep: (s(1), s(60)),
        mechanism: "rdbms/group",
    }
    /// How often a member that was expelled tries to belong again, five minutes apart.
    AUTOREJOIN_TRIES: u64 {
        name: "group_replication_autorejoin_tries",
        unit: Plain,
        stock: &[(MYSQL_8_4, 3)],
        sweep: (0, 2_016),
        mechanism: "rdbms/group",
    }
    /// What a member does that has given up: READ_ONLY, OFFLINE_MODE or ABORT_SERVER.
    EXIT_STATE_ACTION: &'static str {
        name: "group_replication_exit_state_action",
        unit: Plain,
        stock: &[(MYSQL_8_4, "OFFLINE_MODE")],
        sweep: ("READ_ONLY", "ABORT_SERVER"),
        mechanism: "rdbms/group",
    }
    /// Who of those that live becomes the primary: the heaviest.
    MEMBER_WEIGHT: u64 {
        name: "group_replication_member_weight",
        unit: Plain,
        stock: &[(MYSQL_8_4, 50)],
        sweep: (0, 100),
        mechanism: "rdbms/group",
    }
    /// How often a manager looks at each server (`InstancePollSeconds` of Orchestrator); seconds.
    INSTANCE_POLL: SimDuration {
        name: "InstancePollSeconds",
        unit: Secs,
        read_as: Long,
        zero: Refused,
        stock: &[(MARIADB_10_11, s(5))],
        sweep: (s(1), s(60)),
        mechanism: "rdbms/manager",
    }
    /// How long a manager leaves a cluster alone once it has promoted a server
    /// (`RecoveryPeriodBlockSeconds` of Orchestrator); seconds.
    RECOVERY_BLOCK: SimDuration {
        name: "RecoveryPeriodBlockSeconds",
        unit: Secs,
        read_as: Long,
        stock: &[(MARIADB_10_11, s(3_600))],
        sweep: (s(1), s(3_600)),
        mechanism: "rdbms/manager",
    }
    /// Whether a manager makes a primary writable that is read-only (`RecoverNonWriteableMaster` of
    /// Orchestrator).
    RECOVER_READ_ONLY: bool {
        name: "RecoverNonWriteableMaster",
        unit: Plain,
        stock: &[(MARIADB_10_11, false)],
        sweep: (false, true),
        mechanism: "rdbms/manager",
    }
    /// Whether a manager lets a replica apply what it has received before it promotes it; else that
    /// is thrown away, though a commit may have waited for it.
    DELAY_PROMOTION: bool {
        name: "DelayMasterPromotionIfSQLThreadNotUpToDate",
        unit: Plain,
        stock: &[(MARIADB_10_11, false)],
        sweep: (false, true),
        mechanism: "rdbms/manager",
    }
    /// A server that is no replica, but is restored each so many seconds from a copy of the
    /// primary; 0: it follows all the time.
    HADR_COPIED_EACH: SimDuration {
        name: "hadr.database.copied-each",
        unit: Secs,
        stock: &[(MARIADB_10_11, s(0))],
        sweep: (s(0), s(86_400)),
        mechanism: "rdbms/replica",
    }
    /// At a promotion no host has the primary's virtual address for so long; who connects
    /// meanwhile is not heard, and asks again after a second.
    HADR_ADDRESS_MOVE: SimDuration {
        name: "hadr.database.address-move",
        unit: Millis,
        stock: &[(MARIADB_10_11, s(0))],
        sweep: (s(0), s(30)),
        mechanism: "rdbms/replica",
    }
    /// Whether one process at a time may open the database, as Derby does it inside a JVM.
    HADR_SINGLE_PROCESS: bool {
        name: "hadr.database.single-process",
        unit: Plain,
        stock: &[(MARIADB_10_11, false)],
        sweep: (false, true),
        mechanism: "rdbms/sessions",
    }
    /// From a server's start to its first statement, crash recovery included.
    HADR_START: SimDuration {
        name: "hadr.mysqld.start",
        unit: Millis,
        stock: &[(MARIADB_10_11, SimDuration::from_millis(800))],
        sweep: (s(0), s(600)),
        mechanism: "rdbms/start",
    }
    /// Work of a statement on a core of the server.
    HADR_STATEMENT_WORK: SimDuration {
        name: "hadr.mysqld.statement-work",
        unit: Millis,
        stock: &[(MARIADB_10_11, SimDuration::from_micros(150))],
        sweep: (s(0), SimDuration::from_millis(100)),
        mechanism: "rdbms/statements",
    }
    /// Work of a replica that applies one transaction.
    HADR_APPLY_WORK: SimDuration {
        name: "hadr.mysqld.apply-work",
        unit: Millis,
        stock: &[(MARIADB_10_11, SimDuration::from_millis(1))],
        sweep: (s(0), s(10)),
        mechanism: "rdbms/replica",
    }
    /// Transactions differ: that work is exponential of that mean. It doubles the wait for others.
    HADR_APPLY_WORK_VARIES: bool {
        name: "hadr.mysqld.apply-work-varies",
        unit: Plain,
        stock: &[(MARIADB_10_11, false)],
        sweep: (false, true),
        mechanism: "rdbms/replica",
    }
}
