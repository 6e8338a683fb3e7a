//! Configuration keys of MHA, from mha4mysql-manager 0.58 `Config.pm` and the options of
//! `masterha_manager`.
//!
//! Keys of a `[server]` block go in that server's `[override]`.

use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

use super::keys::MARIADB_10_11;

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Interval and timeout of MHA's pings to the primary (seconds).
    PING_INTERVAL: SimDuration {
        name: "ping_interval",
        unit: Secs,
        read_as: Long,
        zero: Refused,
        default: &[(MARIADB_10_11, s(3))],
        sweep: (s(1), s(30)),
        mechanism: "rdbms/masterha",
    }
    /// Ping method: SELECT, CONNECT (a new connection each time) or INSERT.
    PING_TYPE: &'static str {
        name: "ping_type",
        unit: Plain,
        default: &[(MARIADB_10_11, "SELECT")],
        sweep: ("CONNECT", "INSERT"),
        mechanism: "rdbms/masterha",
    }
    /// Check from other hosts that the primary is unreachable: `masterha_secondary_check -s HOST`,
    /// with any number of hosts. Empty disables it.
    SECONDARY_CHECK_SCRIPT: &'static str {
        name: "secondary_check_script",
        unit: Plain,
        default: &[(MARIADB_10_11, "")],
        sweep: ("", "masterha_secondary_check -s db2"),
        mechanism: "rdbms/masterha",
    }
    /// SSH connect timeout (seconds).
    SSH_CONNECTION_TIMEOUT: SimDuration {
        name: "ssh_connection_timeout",
        unit: Secs,
        read_as: Long,
        zero: Refused,
        default: &[(MARIADB_10_11, s(5))],
        sweep: (s(1), s(60)),
        mechanism: "rdbms/masterha",
    }
    /// Script that moves the virtual IP to the new primary. If empty, the address does not move.
    MASTER_IP_FAILOVER_SCRIPT: &'static str {
        name: "master_ip_failover_script",
        unit: Plain,
        default: &[(MARIADB_10_11, "")],
        sweep: ("", "master_ip_failover"),
        mechanism: "rdbms/masterha",
    }
    /// Script that fences the old primary by killing its processes over SSH or powering off its
    /// host. Empty disables fencing.
    SHUTDOWN_SCRIPT: &'static str {
        name: "shutdown_script",
        unit: Plain,
        default: &[(MARIADB_10_11, "")],
        sweep: ("", "power_manager"),
        mechanism: "rdbms/masterha",
    }
    /// Minimum time between failovers (minutes).
    LAST_FAILOVER_MINUTE: u64 {
        name: "last_failover_minute",
        unit: Plain,
        default: &[(MARIADB_10_11, 480)],
        sweep: (0, 1_440),
        mechanism: "rdbms/masterha",
    }
    /// Whether this server is preferred as the next primary: 1 or 0.
    CANDIDATE_MASTER: u64 {
        name: "candidate_master",
        unit: Plain,
        default: &[(MARIADB_10_11, 0)],
        sweep: (0, 1),
        mechanism: "rdbms/masterha",
    }
    /// Whether this server is excluded from promotion: 1 or 0.
    NO_MASTER: u64 {
        name: "no_master",
        unit: Plain,
        default: &[(MARIADB_10_11, 0)],
        sweep: (0, 1),
        mechanism: "rdbms/masterha",
    }
    /// Whether failover proceeds even if this server is also down: 1 or 0.
    IGNORE_FAIL: u64 {
        name: "ignore_fail",
        unit: Plain,
        default: &[(MARIADB_10_11, 0)],
        sweep: (0, 1),
        mechanism: "rdbms/masterha",
    }
    /// Time that a host's management controller takes to power it off (milliseconds). 0 means
    /// power-off is unavailable.
    HADR_POWER_OFF: SimDuration {
        name: "hadr.masterha.power-off",
        unit: Millis,
        default: &[(MARIADB_10_11, s(7))],
        sweep: (s(1), s(60)),
        mechanism: "rdbms/masterha",
    }
    /// Time to log in over SSH and run one MHA command (milliseconds).
    HADR_COMMAND_SPAN: SimDuration {
        name: "hadr.masterha.command-duration",
        unit: Millis,
        default: &[(MARIADB_10_11, SimDuration::from_millis(200))],
        sweep: (s(0), s(10)),
        mechanism: "rdbms/masterha",
    }
}
