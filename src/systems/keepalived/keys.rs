//! Keys of keepalived: what an operator may say in keepalived.conf.
//!
//! Here: one row per keyword that is read; those of a script have its block's name before them.
//! Never here: peers, addresses and real servers (topology), how a key is read.
//! Modelled on: keepalived 2.3 `vrrp_parser.c`, `check_parser.c`; the stock values of a virtual
//! server and its `TCP_CHECK` stand in `check_data.c` (`alloc_vs`) and `check_api.c`.

use crate::engine::config::{Profile, key_table};
use crate::engine::time::SimDuration;

/// Stock values of keepalived 2.3.
pub const KEEPALIVED_2_3: Profile = Profile("keepalived-2.3");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// From one advertisement to the next; seconds.
    ADVERT_INT: SimDuration {
        name: "advert_int",
        unit: Secs,
        zero: Refused,
        stock: &[(KEEPALIVED_2_3, s(1))],
        sweep: (s(1), s(20)),
        mechanism: "keepalived/vrrp",
    }
    /// Who has more takes the address back when it returns; 1 to 254.
    PRIORITY: u64 {
        name: "priority",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, 100)],
        sweep: (1, 254),
        mechanism: "keepalived/vrrp",
    }
    /// Whether the address stays where it is when somebody with more priority returns.
    NOPREEMPT: bool {
        name: "nopreempt",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/vrrp",
    }
    /// How long somebody with more priority leaves it there all the same; seconds.
    PREEMPT_DELAY: SimDuration {
        name: "preempt_delay",
        unit: Secs,
        stock: &[(KEEPALIVED_2_3, SimDuration::ZERO)],
        sweep: (s(0), s(60)),
        mechanism: "keepalived/vrrp",
    }
    /// From one check of the server to the next; seconds. The check is a connect to its port.
    SCRIPT_INTERVAL: SimDuration {
        name: "vrrp_script interval",
        unit: Secs,
        zero: Refused,
        stock: &[(KEEPALIVED_2_3, s(1))],
        sweep: (s(1), s(30)),
        mechanism: "keepalived/checks",
    }
    /// Failed checks in a row after which the address is given up.
    SCRIPT_FALL: u64 {
        name: "vrrp_script fall",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, 1)],
        sweep: (1, 10),
        mechanism: "keepalived/checks",
    }
    /// Whether a script watches the server on its host; else the address stays with a dead one.
    TRACK_SCRIPT: bool {
        name: "track_script",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, true)],
        sweep: (false, true),
        mechanism: "keepalived/checks",
    }
    /// Good checks in a row after which a host takes part again.
    SCRIPT_RISE: u64 {
        name: "vrrp_script rise",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, 1)],
        sweep: (1, 10),
        mechanism: "keepalived/checks",
    }
    /// Who gets a client: one server after the other (`rr`), or who has fewest (`lc`, `wlc`).
    LB_ALGO: &'static str {
        name: "lb_algo",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, "wlc")],
        sweep: ("rr", "lc"),
        mechanism: "keepalived/lvs",
    }
    /// From the end of a check of a real server to the next; seconds. A dead server gets clients
    /// until then.
    DELAY_LOOP: SimDuration {
        name: "delay_loop",
        unit: Secs,
        zero: Refused,
        stock: &[(KEEPALIVED_2_3, s(60))],
        sweep: (s(1), s(60)),
        mechanism: "keepalived/lvs",
    }
    /// How long a real server may take to accept a check's connection; seconds.
    CONNECT_TIMEOUT: SimDuration {
        name: "connect_timeout",
        unit: Secs,
        zero: Refused,
        stock: &[(KEEPALIVED_2_3, s(5))],
        sweep: (s(1), s(30)),
        mechanism: "keepalived/lvs",
    }
    /// How often a check that failed is repeated before the server is taken out.
    RETRY: u64 {
        name: "retry",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, 1)],
        sweep: (0, 10),
        mechanism: "keepalived/lvs",
    }
    /// How long a repetition waits; seconds.
    DELAY_BEFORE_RETRY: SimDuration {
        name: "delay_before_retry",
        unit: Secs,
        stock: &[(KEEPALIVED_2_3, s(1))],
        sweep: (s(1), s(30)),
        mechanism: "keepalived/lvs",
    }
    /// Whether a real server gets clients only after its first good check.
    ALPHA: bool {
        name: "alpha",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/lvs",
    }
    /// Whether a server that fails its checks stays in the table with weight 0, so that who is
    /// connected to it goes on.
    INHIBIT_ON_FAILURE: bool {
        name: "inhibit_on_failure",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/lvs",
    }
    /// The Metastore that serves, alone, when fewer others than `quorum` do; `none`: nobody does.
    SORRY_SERVER: &'static str {
        name: "sorry_server",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, "none")],
        sweep: ("none", "hms2"),
        mechanism: "keepalived/lvs",
    }
    /// How many real servers there have to be; matters only to a `sorry_server`.
    QUORUM: u64 {
        name: "quorum",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, 1)],
        sweep: (1, 3),
        mechanism: "keepalived/lvs",
    }
    /// Whether directors tell each other of their connections, so that these outlive a failover.
    LVS_SYNC_DAEMON: bool {
        name: "lvs_sync_daemon",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, false)],
        sweep: (false, true),
        mechanism: "keepalived/lvs",
    }
    /// What the director's kernel does with a packet for a server that was taken out: 0 drops it
    /// without a word, 1 resets the connection. A sysctl, not a keyword of keepalived.
    EXPIRE_NODEST_CONN: u64 {
        name: "net.ipv4.vs.expire_nodest_conn",
        unit: Plain,
        stock: &[(KEEPALIVED_2_3, 0)],
        sweep: (0, 1),
        mechanism: "keepalived/lvs",
    }
}
