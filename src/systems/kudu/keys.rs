//! Keys of Kudu: what an operator may say in the flag files of masters and tablet servers.
//!
//! Here: one row per flag that is read.
//! Never here: addresses (topology), how a flag is read.
//! Modelled on: Kudu 1.18 (22028a2): `DEFINE_` in consensus, tserver, master; options of clients.

use crate::engine::config::{Profile, key_table};
use crate::engine::time::SimDuration;

/// Stock values of Kudu 1.18.
pub const KUDU_1_18: Profile = Profile("kudu-1.18");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// How often a leader tells its followers that it is there; milliseconds.
    RAFT_HEARTBEAT_INTERVAL: SimDuration {
        name: "raft_heartbeat_interval_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(KUDU_1_18, ms(500))],
        sweep: (ms(50), s(5)),
        mechanism: "kudu/consensus",
    }
    /// After how many missed heartbeats a leader is taken for dead; tenths are read.
    LEADER_FAILURE_MAX_MISSED_HEARTBEAT_PERIODS: &'static str {
        name: "leader_failure_max_missed_heartbeat_periods",
        unit: Plain,
        zero: Refused,
        stock: &[(KUDU_1_18, "3.0")],
        sweep: ("1.5", "20"),
        mechanism: "kudu/consensus",
    }
    /// The longest pause between two elections; milliseconds.
    LEADER_FAILURE_EXP_BACKOFF_MAX_DELTA: SimDuration {
        name: "leader_failure_exp_backoff_max_delta_ms",
        unit: Millis,
        stock: &[(KUDU_1_18, s(20))],
        sweep: (s(1), s(120)),
        mechanism: "kudu/consensus",
    }
    /// Whether somebody who misses its leader first asks whether it would be elected.
    RAFT_ENABLE_PRE_ELECTION: bool {
        name: "raft_enable_pre_election",
        unit: Plain,
        stock: &[(KUDU_1_18, true)],
        sweep: (false, true),
        mechanism: "kudu/consensus",
    }
    /// After how long a silence a replica is replaced; seconds.
    FOLLOWER_UNAVAILABLE_CONSIDERED_FAILED: SimDuration {
        name: "follower_unavailable_considered_failed_sec",
        unit: Secs,
        zero: Refused,
        stock: &[(KUDU_1_18, s(300))],
        sweep: (s(30), s(3_600)),
        mechanism: "kudu/replacement",
    }
    /// How long a server waits for another one's answer; milliseconds.
    CONSENSUS_RPC_TIMEOUT: SimDuration {
        name: "consensus_rpc_timeout_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(KUDU_1_18, s(30))],
        sweep: (s(1), s(120)),
        mechanism: "kudu/consensus",
    }
    /// Whether a write is on the disks of a majority, not only in their memory, when it is
    /// acknowledged.
    LOG_FORCE_FSYNC_ALL: bool {
        name: "log_force_fsync_all",
        unit: Plain,
        stock: &[(KUDU_1_18, false)],
        sweep: (false, true),
        mechanism: "kudu/log",
    }
    /// Whether a vote is on a disk when it is given, even if writes are not.
    CMETA_FORCE_FSYNC: bool {
        name: "cmeta_force_fsync",
        unit: Plain,
        stock: &[(KUDU_1_18, false)],
        sweep: (false, true),
        mechanism: "kudu/log",
    }
    /// Replicas of each tablet.
    DEFAULT_NUM_REPLICAS: u64 {
        name: "default_num_replicas",
        unit: Plain,
        zero: Refused,
        stock: &[(KUDU_1_18, 3)],
        sweep: (1, 7),
        mechanism: "kudu/placement",
    }
    /// The program that tells masters where a tablet server stands: with one, each rack is a
    /// location; without, all are one.
    LOCATION_MAPPING_CMD: &'static str {
        name: "location_mapping_cmd",
        unit: Plain,
        stock: &[(KUDU_1_18, "")],
        sweep: ("", "/etc/kudu/location.sh"),
        mechanism: "kudu/placement",
    }
    /// How often a tablet server tells the masters that it is there; milliseconds.
    HEARTBEAT_INTERVAL: SimDuration {
        name: "heartbeat_interval_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(KUDU_1_18, s(1))],
        sweep: (ms(100), s(10)),
        mechanism: "kudu/heartbeats",
    }
    /// How long it waits for their answer; milliseconds.
    HEARTBEAT_RPC_TIMEOUT: SimDuration {
        name: "heartbeat_rpc_timeout_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(KUDU_1_18, s(15))],
        sweep: (s(1), s(60)),
        mechanism: "kudu/heartbeats",
    }
    /// After how long a silence a tablet server gets no new replicas; milliseconds.
    TSERVER_UNRESPONSIVE_TIMEOUT: SimDuration {
        name: "tserver_unresponsive_timeout_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(KUDU_1_18, s(60))],
        sweep: (s(5), s(600)),
        mechanism: "kudu/placement",
    }
    /// How long a client waits for a master's answer; milliseconds.
    DEFAULT_RPC_TIMEOUT: SimDuration {
        name: "default_rpc_timeout",
        unit: Millis,
        zero: Refused,
        stock: &[(KUDU_1_18, s(10))],
        sweep: (s(2), s(180)),
        mechanism: "kudu/client",
    }
    /// How long it tries to carry out an operation; milliseconds. 0, as in a bare session: as long
    /// as it waits for a master. Impala, whose flag this is, says 180 s.
    OPERATION_TIMEOUT: SimDuration {
        name: "kudu_operation_timeout_ms",
        unit: Millis,
        stock: &[(KUDU_1_18, s(0))],
        sweep: (s(2), s(180)),
        mechanism: "kudu/client",
    }
    /// How long masters let a client remember where tablets are; milliseconds.
    TABLE_LOCATIONS_TTL: SimDuration {
        name: "table_locations_ttl_ms",
        unit: Millis,
        stock: &[(KUDU_1_18, s(300))],
        sweep: (s(5), s(3_600)),
        mechanism: "kudu/client",
    }
    /// Group of servers whose rows are copied; empty: the other one. A job of this group itself is
    /// the way back: it copies from the other one, when somebody asks. An operator's choice.
    HADR_KUDU_BACKUP_SOURCE: &'static str {
        name: "hadr.kudu-backup.source",
        unit: Plain,
        stock: &[(KUDU_1_18, "")],
        sweep: ("", ""),
        mechanism: "kudu/backup",
    }
    /// From the beginning of one backup to that of the next; milliseconds; an operator's choice.
    HADR_KUDU_BACKUP_INTERVAL: SimDuration {
        name: "hadr.kudu-backup.interval",
        unit: Millis,
        zero: Refused,
        stock: &[(KUDU_1_18, s(3_600))],
        sweep: (s(300), s(86_400)),
        mechanism: "kudu/backup",
    }
    /// Longest time in which Spark starts, a third of it the shortest; milliseconds; assumption.
    HADR_KUDU_BACKUP_START: SimDuration {
        name: "hadr.kudu-backup.start",
        unit: Millis,
        stock: &[(KUDU_1_18, s(60))],
        sweep: (s(0), s(600)),
        mechanism: "kudu/backup",
    }
    /// From a server's start to its open ports.
    HADR_START: SimDuration {
        name: "hadr.kudu.start",
        unit: Millis,
        stock: &[(KUDU_1_18, s(2))],
        sweep: (s(0), s(120)),
        mechanism: "kudu/start",
    }
}
