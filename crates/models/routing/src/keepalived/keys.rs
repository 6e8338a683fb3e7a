//! Configuration keys of `keepalived.conf`. Script keys are prefixed with their block's name.
//!
//! Follows keepalived 2.3 `vrrp_parser.c` and `check_parser.c`. Virtual server and `TCP_CHECK`
//! defaults come from `check_data.c` (`alloc_vs`) and `check_api.c`.

use hadr_core::engine::config::Profile;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

use super::weight::Weight;

/// Defaults of keepalived 2.3.
pub const KEEPALIVED_2_3: Profile = Profile("keepalived-2.3");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Interval between VRRP advertisements (seconds).
    ADVERT_INT: SimDuration {
        name: "advert_int",
        unit: Secs,
        zero: Refused,
        default: &[(KEEPALIVED_2_3, s(1))],
        sweep: (s(1), s(20)),
        mechanism: "keepalived/vrrp",
    }
    /// VRRP priority, from 1 to 255. A returning host with a higher priority takes the virtual IP
    /// back. 255 marks the address owner, which always preempts and ignores script weights.
    PRIORITY: u64 {
        name: "priority",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, 100)],
        sweep: (1, 254),
        mechanism: "keepalived/vrrp",
    }
    /// Whether the virtual IP stays on its current host when a host with a higher priority returns.
    NOPREEMPT: bool {
        name: "nopreempt",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/vrrp",
    }
    /// Delay before a host with a higher priority takes the virtual IP back (seconds).
    PREEMPT_DELAY: SimDuration {
        name: "preempt_delay",
        unit: Secs,
        default: &[(KEEPALIVED_2_3, SimDuration::ZERO)],
        sweep: (s(0), s(60)),
        mechanism: "keepalived/vrrp",
    }
    /// Interval between health checks, which connect to the server's port (seconds).
    SCRIPT_INTERVAL: SimDuration {
        name: "vrrp_script interval",
        unit: Secs,
        zero: Refused,
        default: &[(KEEPALIVED_2_3, s(1))],
        sweep: (s(1), s(30)),
        mechanism: "keepalived/checks",
    }
    /// Consecutive failed checks before the host releases the virtual IP.
    SCRIPT_FALL: u64 {
        name: "vrrp_script fall",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, 1)],
        sweep: (1, 10),
        mechanism: "keepalived/checks",
    }
    /// Whether a script monitors the local server. If false, the host keeps the virtual IP when its
    /// server fails.
    TRACK_SCRIPT: bool {
        name: "track_script",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, true)],
        sweep: (false, true),
        mechanism: "keepalived/checks",
    }
    /// Consecutive successful checks before the host is eligible for the virtual IP again.
    SCRIPT_RISE: u64 {
        name: "vrrp_script rise",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, 1)],
        sweep: (1, 10),
        mechanism: "keepalived/checks",
    }
    /// Added to the priority while the check fails (if negative) or passes (if positive). Only with
    /// 0 does a failed check release the virtual IP.
    SCRIPT_WEIGHT: Weight {
        name: "vrrp_script weight",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, Weight::of(0))],
        sweep: (Weight::of(-50), Weight::of(50)),
        mechanism: "keepalived/checks",
    }
    /// Load balancing algorithm: round robin (`rr`) or least connections (`lc`, `wlc`).
    LB_ALGO: &'static str {
        name: "lb_algo",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, "wlc")],
        sweep: ("rr", "lc"),
        mechanism: "keepalived/lvs",
    }
    /// Delay between health checks of a real server (seconds). A failed server receives clients
    /// until it is checked.
    DELAY_LOOP: SimDuration {
        name: "delay_loop",
        unit: Secs,
        zero: Refused,
        default: &[(KEEPALIVED_2_3, s(60))],
        sweep: (s(1), s(60)),
        mechanism: "keepalived/lvs",
    }
    /// Connect timeout for a health check of a real server (seconds).
    CONNECT_TIMEOUT: SimDuration {
        name: "connect_timeout",
        unit: Secs,
        zero: Refused,
        default: &[(KEEPALIVED_2_3, s(5))],
        sweep: (s(1), s(30)),
        mechanism: "keepalived/lvs",
    }
    /// Retries of a failed health check before the server is removed.
    RETRY: u64 {
        name: "retry",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, 1)],
        sweep: (0, 10),
        mechanism: "keepalived/lvs",
    }
    /// Delay before retrying a failed health check (seconds).
    DELAY_BEFORE_RETRY: SimDuration {
        name: "delay_before_retry",
        unit: Secs,
        default: &[(KEEPALIVED_2_3, s(1))],
        sweep: (s(1), s(30)),
        mechanism: "keepalived/lvs",
    }
    /// Whether a real server receives clients only after its first successful check.
    ALPHA: bool {
        name: "alpha",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/lvs",
    }
    /// Whether a failed server stays in the IPVS table with weight 0, which preserves its existing
    /// connections.
    INHIBIT_ON_FAILURE: bool {
        name: "inhibit_on_failure",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/lvs",
    }
    /// Fallback Metastore that receives all traffic when fewer than `quorum` real servers are up.
    /// `none` disables it.
    SORRY_SERVER: &'static str {
        name: "sorry_server",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, "none")],
        sweep: ("none", "hms2"),
        mechanism: "keepalived/lvs",
    }
    /// Minimum number of healthy real servers. Used only with `sorry_server`.
    QUORUM: u64 {
        name: "quorum",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, 1)],
        sweep: (1, 3),
        mechanism: "keepalived/lvs",
    }
    /// Whether directors synchronize their connection tables, so that connections survive a
    /// failover.
    LVS_SYNC_DAEMON: bool {
        name: "lvs_sync_daemon",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/lvs",
    }
    /// How the director handles a packet for a removed server: 0 drops it silently, 1 resets the
    /// connection. This is a sysctl, not a keepalived keyword.
    EXPIRE_NODEST_CONN: u64 {
        name: "net.ipv4.vs.expire_nodest_conn",
        unit: Plain,
        default: &[(KEEPALIVED_2_3, 0)],
        sweep: (0, 1),
        mechanism: "keepalived/lvs",
    }
}
