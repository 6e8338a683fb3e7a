//! Known ZooKeeper bugs, each expressed as a change to the `Rules`. `Rules::V3_9` has their fixes.

use hadr_core::protocol::{Bug, Difficulty};

use super::auth::{Principal, is_member_principal};
use super::rules::{
    DialMode, LogEnd, LogScope, NewLeaderStep, NewerSnapshots, Progress, Rules, ShutdownPhase,
    SyncMode, SyncStep, SyncStrategy, TreeRecovery, keep_consistent,
};
use super::types::{PeerState, Vote, Zxid};

/// The injectable bugs. Each changes one rule, or two if one would mask the other.
pub const BUGS: [Bug<Rules>; 37] = [
    Bug {
        name: "ZOOKEEPER-335",
        entry: "Z01",
        difficulty: Difficulty::F2,
        meaning: "a leader derives the new epoch from the last zxid and ignores acceptedEpoch",
        inject: |rules| rules.leading.promised = |_, last| last.epoch(),
    },
    Bug {
        name: "ZOOKEEPER-1154",
        entry: "Z02",
        difficulty: Difficulty::F2,
        meaning: "a leader sends a DIFF from a learner's last zxid although that zxid is not in \
                  the leader's history",
        inject: |rules| rules.sync.remedy = |_, _| SyncStrategy::Diff,
    },
    Bug {
        name: "ZOOKEEPER-1282",
        entry: "Z03",
        difficulty: Difficulty::F3,
        meaning: "a follower acknowledges NEWLEADER but does not write currentEpoch until UPTODATE",
        inject: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::Log(LogScope::Committed),
                NewLeaderStep::AwaitLog,
                NewLeaderStep::Acknowledge,
                NewLeaderStep::PersistEpoch,
            ];
        },
    },
    Bug {
        name: "ZOOKEEPER-1291",
        entry: "Z04",
        difficulty: Difficulty::F2,
        meaning: "a leader proposes an epoch before persisting it, and may propose the same epoch \
                  again",
        inject: |rules| rules.leading.may_propose = |_| true,
    },
    Bug {
        name: "ZOOKEEPER-1319",
        entry: "Z05",
        difficulty: Difficulty::F1,
        meaning: "a server with no history is treated as up to date",
        inject: |rules| {
            rules.sync.level = |learner, leader| learner == leader || learner == Zxid::ZERO;
        },
    },
    Bug {
        name: "ZOOKEEPER-1514",
        entry: "Z06",
        difficulty: Difficulty::F1,
        meaning: "a restarted leader accepts stale votes from its former followers and leads \
                  without any follower",
        inject: |rules| {
            rules.election.believed = |votes, leader, _, (me, _)| {
                let leads = |state| state == PeerState::Leading;
                leader == me || votes.get(&leader).is_some_and(|vote| leads(vote.state))
            };
            rules.election.agree = all_fields_equal; // vote comparison at that time
        },
    },
    Bug {
        name: "ZOOKEEPER-1732",
        entry: "Z07",
        difficulty: Difficulty::F3,
        meaning: "followers report different epochs depending on when they joined, so a returning \
                  server finds no matching quorum",
        inject: |rules| rules.election.vote_takes_epoch = false,
    },
    Bug {
        name: "ZOOKEEPER-1805",
        entry: "Z07",
        difficulty: Difficulty::F3,
        meaning: "votes for an established leader match only if all fields match, including \
                  election round and zxid",
        inject: |rules| {
            rules.election.agree = all_fields_equal;
        },
    },
    Bug {
        name: "ZOOKEEPER-1558",
        entry: "Z09",
        difficulty: Difficulty::F2,
        meaning: "a prospective leader saves uncommitted transactions, which reappear after a \
                  restart",
        inject: |rules| rules.disk.newer = NewerSnapshots::PassedOver,
    },
    Bug {
        name: "ZOOKEEPER-1489",
        entry: "Z10",
        difficulty: Difficulty::F2,
        meaning: "after log truncation, a follower keeps writing at the old offset and leaves a \
                  gap",
        inject: |rules| rules.disk.reopens = false,
    },
    Bug {
        name: "ZOOKEEPER-2872",
        entry: "Z11",
        difficulty: Difficulty::F2,
        meaning: "a received snapshot is not synced to disk before later transactions are logged",
        inject: |rules| rules.disk.snapshot_synced = |mode| mode != SyncMode::Snap,
    },
    Bug {
        name: "ZOOKEEPER-3104",
        entry: "Z12",
        difficulty: Difficulty::F2,
        meaning: "a leader queues NEWLEADER before reading the state to send, so a learner saves \
                  a state whose newest changes it has undone",
        inject: |rules| {
            rules.sync.of_leader = &[
                SyncStep::Plan,
                SyncStep::Forward,
                SyncStep::Yield,
                SyncStep::NewLeader,
                SyncStep::Yield,
                SyncStep::State,
            ];
        },
    },
    Bug {
        name: "ZOOKEEPER-3642",
        entry: "Z13",
        difficulty: Difficulty::F2,
        meaning: "a received snapshot stays in memory without being saved, and the next leader \
                  sends only later transactions",
        inject: |rules| {
            rules.disk.keep = |ending| match ending {
                ShutdownPhase::Syncing(SyncMode::Snap) => TreeRecovery::AsIs,
                ShutdownPhase::Syncing(_)
                | ShutdownPhase::Served
                | ShutdownPhase::Unserved
                | ShutdownPhase::Early => keep_consistent(ending),
            };
        },
    },
    Bug {
        name: "ZOOKEEPER-2845",
        entry: "Z14",
        difficulty: Difficulty::F3,
        meaning: "a server that steps down votes with the zxid of its data tree, although its log \
                  is ahead",
        inject: |rules| {
            rules.disk.keep = |ending| match ending {
                ShutdownPhase::Syncing(_) => TreeRecovery::Clear,
                ShutdownPhase::Served | ShutdownPhase::Unserved | ShutdownPhase::Early => {
                    TreeRecovery::AsIs
                }
            };
        },
    },
    Bug {
        name: "ZOOKEEPER-3911",
        entry: "Z15",
        difficulty: Difficulty::F3,
        meaning: "a follower acknowledges NEWLEADER before logging the transactions it received",
        inject: |rules| {
            rules.sync.at_new_leader = &[NewLeaderStep::PersistEpoch, NewLeaderStep::Acknowledge];
        },
    },
    Bug {
        name: "ZOOKEEPER-4646",
        entry: "Z15",
        difficulty: Difficulty::F3,
        meaning: "a follower acknowledges NEWLEADER while the received transactions are still \
                  being written to disk",
        inject: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::PersistEpoch,
                NewLeaderStep::Log(LogScope::Committed),
                NewLeaderStep::Acknowledge,
            ];
        },
    },
    Bug {
        name: "ZOOKEEPER-4643",
        entry: "Z16",
        difficulty: Difficulty::F2,
        meaning: "a follower writes currentEpoch before that epoch's history, and can win an \
                  election without the history",
        inject: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::PersistEpoch,
                NewLeaderStep::Log(LogScope::Committed),
                NewLeaderStep::AwaitLog,
                NewLeaderStep::Acknowledge,
            ];
        },
    },
    Bug {
        name: "ZOOKEEPER-4685",
        entry: "Z17",
        difficulty: Difficulty::F1,
        meaning: "a transaction ACK overtakes the NEWLEADER ACK, which the leader then ignores",
        inject: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::Log(LogScope::All),
                NewLeaderStep::AwaitLog,
                NewLeaderStep::PersistEpoch,
                NewLeaderStep::Acknowledge,
            ];
        },
    },
    Bug {
        name: "ZOOKEEPER-4925",
        entry: "Z18",
        difficulty: Difficulty::F3,
        meaning: "transactions that a follower applied during sync are missing from what it later \
                  sends as leader",
        inject: |rules| {
            rules.sync.remembered = false;
            rules.sync.minds_gaps = false;
        },
    },
    Bug {
        name: "ZOOKEEPER-4882",
        entry: "Z19",
        difficulty: Difficulty::F2,
        meaning: "after a temporary disk failure, a server keeps unlogged transactions in memory \
                  and receives only later ones",
        inject: |rules| rules.disk.ahead = |_, _| false,
    },
    Bug {
        name: "ZOOKEEPER-3701",
        entry: "Z20",
        difficulty: Difficulty::F2,
        meaning: "a follower that cannot truncate its log on a full disk stops persisting \
                  transactions but still acknowledges them",
        inject: |rules| rules.disk.minds_failed_cut = false,
    },
    Bug {
        name: "ZOOKEEPER-4712",
        entry: "Z21",
        difficulty: Difficulty::F2,
        meaning: "a follower's log thread keeps running after it leaves its leader, and writes \
                  queued transactions after newer ones",
        inject: |rules| rules.disk.log_end = LogEnd::LivesOn,
    },
    Bug {
        name: "ZOOKEEPER-261",
        entry: "Z22",
        difficulty: Difficulty::F2,
        meaning: "a server that lost its disk votes as a new server although db.autocreate is off",
        inject: |rules| rules.disk.amnesiac_votes = true,
    },
    Bug {
        name: "ZOOKEEPER-2325",
        entry: "Z23",
        difficulty: Difficulty::F1,
        meaning: "a server with a log but no snapshot treats the log as its complete history",
        inject: |rules| rules.disk.trusts_log_alone = true,
    },
    Bug {
        name: "ZOOKEEPER-4837",
        entry: "Z25",
        difficulty: Difficulty::F2,
        meaning: "after log truncation, a follower loads a snapshot newer than the truncation \
                  point",
        inject: |rules| rules.disk.newer = NewerSnapshots::Loaded,
    },
    Bug {
        name: "ZOOKEEPER-3127",
        entry: "Z27",
        difficulty: Difficulty::F1,
        meaning: "a snapshot is named with the zxid of a multi but contains only its first \
                  operation",
        inject: |rules| rules.disk.processed_at = Progress::FirstPart,
    },
    Bug {
        name: "ZOOKEEPER-3144",
        entry: "Z27",
        difficulty: Difficulty::F1,
        meaning: "a snapshot is named with the zxid of a transaction that it does not contain yet",
        inject: |rules| rules.disk.processed_at = Progress::Begun,
    },
    Bug {
        name: "ZOOKEEPER-2247",
        entry: "Z28",
        difficulty: Difficulty::F1,
        meaning: "a server whose log thread has died keeps its role and continues to ping",
        inject: |rules| rules.leading.minds_its_log = false,
    },
    Bug {
        name: "ZOOKEEPER-2930",
        entry: "Z29",
        difficulty: Difficulty::F2,
        meaning: "connecting to an unresponsive server blocks the sending of votes",
        inject: |rules| rules.election.dials = DialMode::InTurn,
    },
    Bug {
        name: "ZOOKEEPER-2164",
        entry: "Z30",
        difficulty: Difficulty::F1,
        meaning: "a joining server sends an address at which its peer cannot connect back to it",
        inject: |rules| rules.election.dials_back = false,
    },
    Bug {
        name: "ZOOKEEPER-1277",
        entry: "Z31",
        difficulty: Difficulty::F0,
        meaning: "the zxid counter (shortened in the model) overflows into the next epoch without \
                  an election",
        inject: |rules| rules.leading.next = next_with_overflow,
    },
    Bug {
        name: "ZOOKEEPER-1653",
        entry: "Z32",
        difficulty: Difficulty::F2,
        meaning: "a server that crashes between writing its history and its epoch cannot restart",
        inject: |rules| rules.disk.epoch_found = |file, _, _| file,
    },
    Bug {
        name: "ZOOKEEPER-2307",
        entry: "Z32",
        difficulty: Difficulty::F2,
        meaning: "a server keeps an acceptedEpoch that it failed to persist, and at restart finds \
                  an epoch that it never accepted",
        inject: |rules| rules.disk.epoch_after_file = false,
    },
    Bug {
        name: "ZOOKEEPER-2172",
        entry: "Z34",
        difficulty: Difficulty::F2,
        meaning: "a learner treats a reconfig committed between NEWLEADER and UPTODATE as an \
                  ordinary commit and keeps the old voters",
        inject: |rules| rules.sync.activates = |_| false,
    },
    Bug {
        name: "ZOOKEEPER-962",
        entry: "Z35",
        difficulty: Difficulty::F1,
        meaning: "a learner misses a transaction that commits after the leader reads its log but \
                  before forwarding starts",
        inject: |rules| {
            rules.sync.minds_gaps = false;
            rules.sync.of_leader = &[
                SyncStep::Plan,
                SyncStep::Yield,
                SyncStep::Forward,
                SyncStep::State,
                SyncStep::NewLeader,
            ];
        },
    },
    Bug {
        name: "CVE-2023-44981",
        entry: "Z36",
        difficulty: Difficulty::F1,
        meaning: "a principal without a host name is not checked against the members' hosts, so a \
                  non-member can join",
        inject: |rules| {
            rules.authorized = |principal, hosts| {
                principal == Principal::Bare || is_member_principal(principal, hosts)
            };
        },
    },
    Bug {
        name: "ZOOKEEPER-5094",
        entry: "9.3/15",
        difficulty: Difficulty::F2,
        meaning: "transactions that a follower applied after log truncation remain only in memory \
                  if the sync is interrupted",
        inject: |rules| {
            // Every release has this gap. Without it no COMMIT comes between TRUNC and NEWLEADER.
            rules.sync.of_leader = &[
                SyncStep::Plan,
                SyncStep::Forward,
                SyncStep::Yield,
                SyncStep::State,
                SyncStep::NewLeader,
            ];
            rules.disk.keep = |ending| match ending {
                ShutdownPhase::Syncing(SyncMode::Trunc) => TreeRecovery::AsIs,
                ShutdownPhase::Syncing(_)
                | ShutdownPhase::Served
                | ShutdownPhase::Unserved
                | ShutdownPhase::Early => keep_consistent(ending),
            };
        },
    },
];

/// `Vote#equals` up to 3.4: votes match only if all fields do.
fn all_fields_equal(vote: &Vote, other: &Vote) -> bool {
    vote.ballot == other.ballot && vote.round == other.round
}

/// Overflows the zxid counter into the epoch, using five bits instead of 32.
fn next_with_overflow(last: Zxid) -> Option<Zxid> {
    const LAST: u32 = 31;
    Some(if last.counter() == LAST { Zxid::of(last.epoch().next(), 1) } else { last.next() })
}
