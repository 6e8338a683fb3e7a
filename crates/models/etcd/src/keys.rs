//! Flags of etcd and etcdctl, from `server/embed/config.go` and `etcdctl/ctlv3/ctl.go`.

use hadr_core::engine::config::Profile;
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

/// Defaults of etcd 3.5 and 3.6.
pub const ETCD_3_5: Profile = Profile("etcd-3.5");
/// etcd 3.5 with a sync of the WAL at every start. No release has that.
pub(crate) const ETCD_3_5_PATCHED: Profile = Profile("etcd-3.5-patched");
/// etcd 3.4.16, which has pre-vote off and does not retry ReadIndex requests.
pub const ETCD_3_4: Profile = Profile("etcd-3.4");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Interval between a leader's heartbeats, and the length of a Raft tick (milliseconds).
    HEARTBEAT_INTERVAL: SimDuration {
        name: "heartbeat-interval",
        unit: Millis,
        zero: Refused,
        default: &[(ETCD_3_5, ms(100))],
        sweep: (ms(20), ms(200)),
        mechanism: "etcd/raft",
    }
    /// Minimum time without a leader's message before an election (milliseconds).
    ELECTION_TIMEOUT: SimDuration {
        name: "election-timeout",
        unit: Millis,
        zero: Refused,
        default: &[(ETCD_3_5, s(1))],
        sweep: (ms(500), s(10)),
        mechanism: "etcd/raft",
    }
    /// Whether a member raises its term only after a majority has agreed to vote for it.
    PRE_VOTE: bool {
        name: "pre-vote",
        unit: Plain,
        default: &[(ETCD_3_4, false), (ETCD_3_5, true)],
        sweep: (false, true),
        mechanism: "etcd/raft",
    }
    /// Comma-separated process names of the members that a client uses. Empty means all.
    ENDPOINTS: &'static str {
        name: "endpoints",
        unit: Plain,
        default: &[(ETCD_3_5, "")],
        sweep: ("", ""),
        mechanism: "etcd/client",
    }
    /// Deadline of a client's request (seconds).
    COMMAND_TIMEOUT: SimDuration {
        name: "command-timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ETCD_3_5, s(5))],
        sweep: (ms(200), s(30)),
        mechanism: "etcd/client",
    }
    /// Time for a member to start and open its data directory (seconds).
    HADR_START: SimDuration {
        name: "hadr.etcd.start",
        unit: Secs,
        default: &[(ETCD_3_5, ms(200))],
        sweep: (ms(50), s(10)),
        mechanism: "etcd/server",
    }
}
