//! The patched profile as one fix per known bug, so that the fuzzer can tell which bug a failure
//! needs. Together they turn `Rules::V3_8_4` into `Rules::V3_9`.

use hadr_core::protocol::{Bug, Difficulty};

use crate::protocol::zab::Rules;

const PATCHED: Rules = Rules::V3_9;

const fn fix<R>(name: &'static str, meaning: &'static str, inject: fn(&mut R)) -> Bug<R> {
    Bug { name, entry: "", difficulty: Difficulty::F2, meaning, inject }
}

pub(crate) const FIXES: [Bug<Rules>; 13] = [
    fix(
        "fix:ZOOKEEPER-4643",
        "a follower writes currentEpoch and acknowledges NEWLEADER before its log is \
         durable (also ZOOKEEPER-4646)",
        |rules| {
            rules.sync.at_new_leader = PATCHED.sync.at_new_leader;
            rules.disk.log_synced_before_epoch = true;
        },
    ),
    fix(
        "fix:ZOOKEEPER-4712",
        "a follower's log thread keeps writing after it has left its leader",
        |rules| rules.disk.log_end = PATCHED.disk.log_end,
    ),
    fix(
        "fix:ZOOKEEPER-4837",
        "after a truncation, a follower loads a snapshot that is newer than its log",
        |rules| rules.disk.newer = PATCHED.disk.newer,
    ),
    fix(
        "fix:ZOOKEEPER-4882",
        "a server that steps down keeps unlogged transactions in memory (also \
         ZOOKEEPER-5094)",
        |rules| (rules.disk.ahead, rules.disk.keep) = (PATCHED.disk.ahead, PATCHED.disk.keep),
    ),
    fix(
        "fix:ZOOKEEPER-4925",
        "transactions applied during a sync are missing from what the server later \
         sends as a leader",
        |rules| (rules.sync.remembered, rules.sync.minds_gaps) = (true, true),
    ),
    fix(
        "fix:zookeeper-ack-of-truncated-proposal",
        "the leader counts an ACK for a proposal that the follower has truncated",
        |rules| rules.leading.recounts = true,
    ),
    fix(
        "fix:zookeeper-higher-accepted-epoch",
        "a server with a higher acceptedEpoch than the leader's cannot rejoin",
        |rules| rules.leading.minds_promises = true,
    ),
    fix(
        "fix:zookeeper-best-vote-not-resent",
        "an election takes minutes because the best vote is not resent",
        |rules| rules.election.answers_worse = true,
    ),
    fix(
        "fix:zookeeper-crash-while-joining",
        "a server that crashes before it writes currentEpoch cannot start again",
        |rules| rules.disk.epoch_found = PATCHED.disk.epoch_found,
    ),
    fix(
        "fix:zookeeper-unsynced-log-at-start",
        "a kill followed by a power loss leaves a gap in the log",
        |rules| rules.disk.log_synced_at_start = true,
    ),
    fix(
        "fix:zookeeper-crash-during-truncation",
        "a crash during log truncation leaves a gap",
        |rules| rules.disk.cuts_from_end = true,
    ),
    fix(
        "fix:zookeeper-stale-data-after-snap",
        "a server's older logs and newer snapshots outlive a SNAP, so that it \
         diverges",
        |rules| {
            (rules.disk.snap_begins_log, rules.disk.snap_cuts) = (true, true);
            rules.disk.snapshot_synced = PATCHED.disk.snapshot_synced;
        },
    ),
    fix(
        "fix:zookeeper-interrupted-reconfig",
        "a reconfiguration that overlaps a sync or an election leaves a server with \
         the wrong voters",
        |rules| {
            rules.election.joins_by_next = false;
            (rules.sync.activates, rules.sync.sends_open_config) = (PATCHED.sync.activates, false);
        },
    ),
];
