//! HAProxy options from haproxy.cfg. See HAProxy 2.6 configuration.txt.

use hadr_core::engine::config::Profile;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

/// Defaults of HAProxy 2.6, with `timeout connect` from Impala's documentation.
pub const HAPROXY_2_6: Profile = Profile("haproxy-2.6");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Whether servers are health-checked (`check` on a `server` line): yes or no. Real HAProxy
    /// runs no checks unless this is set.
    CHECK: &'static str {
        name: "check",
        unit: Plain,
        default: &[(HAPROXY_2_6, "yes")],
        sweep: ("no", "yes"),
        mechanism: "proxy/checks",
    }
    /// Whether a database health check asks an agent if the server is the primary (`option httpchk`
    /// with `clustercheck` or Patroni): yes or no. With no, a TCP connection is enough to pass.
    HTTPCHK: &'static str {
        name: "httpchk",
        unit: Plain,
        default: &[(HAPROXY_2_6, "no")],
        sweep: ("no", "yes"),
        mechanism: "proxy/checks",
    }
    /// Interval between health checks (milliseconds).
    INTER: SimDuration {
        name: "inter",
        unit: Millis,
        zero: Refused,
        default: &[(HAPROXY_2_6, s(2))],
        sweep: (SimDuration::from_millis(100), s(60)),
        mechanism: "proxy/checks",
    }
    /// Consecutive failed checks before a server is marked DOWN.
    FALL: u64 {
        name: "fall",
        unit: Plain,
        default: &[(HAPROXY_2_6, 3)],
        sweep: (1, 20),
        mechanism: "proxy/checks",
    }
    /// Consecutive successful checks before a server is marked UP.
    RISE: u64 {
        name: "rise",
        unit: Plain,
        default: &[(HAPROXY_2_6, 2)],
        sweep: (1, 20),
        mechanism: "proxy/checks",
    }
    /// Number of connection retries. Retries to the same server are 1 s apart.
    RETRIES: u64 {
        name: "retries",
        unit: Plain,
        default: &[(HAPROXY_2_6, 3)],
        sweep: (0, 20),
        mechanism: "proxy/sessions",
    }
    /// Timeout for connecting to a server (milliseconds). 0 disables the timeout.
    TIMEOUT_CONNECT: SimDuration {
        name: "timeout connect",
        unit: Millis,
        zero: Unlimited,
        default: &[(HAPROXY_2_6, s(5))],
        sweep: (SimDuration::from_millis(100), s(60)),
        mechanism: "proxy/sessions",
    }
    /// Client inactivity after which the session is closed (milliseconds). 0 disables the timeout.
    TIMEOUT_CLIENT: SimDuration {
        name: "timeout client",
        unit: Millis,
        default: &[(HAPROXY_2_6, SimDuration::ZERO)],
        sweep: (s(10), s(3_600)),
        mechanism: "proxy/sessions",
    }
    /// Server inactivity after which the session is closed (milliseconds). 0 disables the timeout.
    TIMEOUT_SERVER: SimDuration {
        name: "timeout server",
        unit: Millis,
        default: &[(HAPROXY_2_6, SimDuration::ZERO)],
        sweep: (s(10), s(3_600)),
        mechanism: "proxy/sessions",
    }
    /// Whether a failed connection is retried on another server (`option redispatch`): yes or no.
    REDISPATCH: &'static str {
        name: "redispatch",
        unit: Plain,
        default: &[(HAPROXY_2_6, "no")],
        sweep: ("no", "yes"),
        mechanism: "proxy/sessions",
    }
    /// Comma-separated process names of backup servers (`backup` on a `server` line). The first
    /// healthy one is used while all other servers are down.
    BACKUP: &'static str {
        name: "backup",
        unit: Plain,
        default: &[(HAPROXY_2_6, "")],
        sweep: ("", ""),
        mechanism: "proxy/sessions",
    }
    /// Action on existing sessions when a server is marked DOWN: `none` or `shutdown-sessions`.
    ON_MARKED_DOWN: &'static str {
        name: "on-marked-down",
        unit: Plain,
        default: &[(HAPROXY_2_6, "none")],
        sweep: ("none", "shutdown-sessions"),
        mechanism: "proxy/sessions",
    }
}
