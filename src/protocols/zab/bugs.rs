//! Bugs: what ZAB once got wrong, each as the rules that bring it back.
//!
//! Here: names and rules.
//! Never here: who plants one, what it costs (`tests::ablations` shows it).
//! Modelled on: ZooKeeper's issues; their fixes are the rules of 3.9 here.

use super::auth::{Principal, is_of_a_member};
use super::rules::{
    Dials, Ending, Keep, LogEnd, NewLeaderStep, Newer, Part, Progress, Remedy, Rules, SyncMode,
    SyncStep, keep_level,
};
use super::types::{PeerState, Vote, Zxid};
use crate::protocols::{Bug, Difficulty};

/// Those that are one changed rule, or two where each guards what the other misses.
pub const BUGS: [Bug<Rules>; 37] = [
    Bug {
        name: "ZOOKEEPER-335",
        entry: "Z01",
        difficulty: Difficulty::F2,
        meaning: "a new epoch is one more than that of the last transaction, whatever was promised",
        plant: |rules| rules.leading.promised = |_, last| last.epoch(),
    },
    Bug {
        name: "ZOOKEEPER-1154",
        entry: "Z02",
        difficulty: Difficulty::F2,
        meaning: "a leader sends a learner what follows its last transaction, though it does not \
                  know that one",
        plant: |rules| rules.sync.remedy = |_, _| Remedy::Diff,
    },
    Bug {
        name: "ZOOKEEPER-1282",
        entry: "Z03",
        difficulty: Difficulty::F3,
        meaning: "a follower acknowledges NEWLEADER and writes the epoch that it then follows at \
                  UPTODATE",
        plant: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::Log(Part::Committed),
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
        meaning: "a leader proposes an epoch before its own file has it, and may propose it again",
        plant: |rules| rules.leading.may_propose = |_| true,
    },
    Bug {
        name: "ZOOKEEPER-1319",
        entry: "Z05",
        difficulty: Difficulty::F1,
        meaning: "a server without any history is taken for one that has all of it",
        plant: |rules| {
            rules.sync.level = |learner, leader| learner == leader || learner == Zxid::ZERO;
        },
    },
    Bug {
        name: "ZOOKEEPER-1514",
        entry: "Z06",
        difficulty: Difficulty::F1,
        meaning: "a leader that restarts believes followers who have not noticed, and leads nobody",
        plant: |rules| {
            rules.election.believed = |votes, leader, _, (me, _)| {
                let leads = |state| state == PeerState::Leading;
                leader == me || votes.get(&leader).is_some_and(|vote| leads(vote.state))
            };
            rules.election.agree = in_all_fields; // as votes were compared then
        },
    },
    Bug {
        name: "ZOOKEEPER-1732",
        entry: "Z07",
        difficulty: Difficulty::F3,
        meaning: "followers go on telling the epoch that they voted with, later ones the epoch \
                  that they joined: who comes back finds no quorum that agrees",
        plant: |rules| rules.election.vote_takes_epoch = false,
    },
    Bug {
        name: "ZOOKEEPER-1805",
        entry: "Z07",
        difficulty: Difficulty::F3,
        meaning: "votes for an established leader agree only if all of their fields do, round and \
                  transaction included",
        plant: |rules| {
            rules.election.agree = in_all_fields;
        },
    },
    Bug {
        name: "ZOOKEEPER-1558",
        entry: "Z09",
        difficulty: Difficulty::F2,
        meaning: "what a leader-to-be had saved of transactions that never committed is found \
                  again by a later start",
        plant: |rules| rules.disk.newer = Newer::PassedOver,
    },
    Bug {
        name: "ZOOKEEPER-1489",
        entry: "Z10",
        difficulty: Difficulty::F2,
        meaning: "a follower whose log was cut goes on writing where it had ended, behind a hole",
        plant: |rules| rules.disk.reopens = false,
    },
    Bug {
        name: "ZOOKEEPER-2872",
        entry: "Z11",
        difficulty: Difficulty::F2,
        meaning: "a state that was received is not synced before transactions are logged on top",
        plant: |rules| rules.disk.snapshot_synced = |mode| mode != SyncMode::Snap,
    },
    Bug {
        name: "ZOOKEEPER-3104",
        entry: "Z12",
        difficulty: Difficulty::F2,
        meaning: "NEWLEADER is queued before the state is read that it is to end: a learner saves \
                  a state of which it has undone the newest part",
        plant: |rules| {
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
        meaning: "a state that was received and never saved stays in memory, and the next leader \
                  sends only what follows it",
        plant: |rules| {
            rules.disk.keep = |ending| match ending {
                Ending::Syncing(SyncMode::Snap) => Keep::AsIs,
                Ending::Syncing(_) | Ending::Served | Ending::Unserved | Ending::Early => {
                    keep_level(ending)
                }
            };
        },
    },
    Bug {
        name: "ZOOKEEPER-2845",
        entry: "Z14",
        difficulty: Difficulty::F3,
        meaning: "a server that steps down votes with its tree, though its log is ahead of it",
        plant: |rules| {
            rules.disk.keep = |ending| match ending {
                Ending::Syncing(_) => Keep::Clear,
                Ending::Served | Ending::Unserved | Ending::Early => Keep::AsIs,
            };
        },
    },
    Bug {
        name: "ZOOKEEPER-3911",
        entry: "Z15",
        difficulty: Difficulty::F3,
        meaning: "a follower acknowledges NEWLEADER before it has logged what it was sent",
        plant: |rules| {
            rules.sync.at_new_leader = &[NewLeaderStep::PersistEpoch, NewLeaderStep::Acknowledge];
        },
    },
    Bug {
        name: "ZOOKEEPER-4646",
        entry: "Z15",
        difficulty: Difficulty::F3,
        meaning: "a follower acknowledges NEWLEADER while what it was sent is on its way to the \
                  disk",
        plant: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::PersistEpoch,
                NewLeaderStep::Log(Part::Committed),
                NewLeaderStep::Acknowledge,
            ];
        },
    },
    Bug {
        name: "ZOOKEEPER-4643",
        entry: "Z16",
        difficulty: Difficulty::F2,
        meaning: "a follower writes the new epoch before the history that it stands for, and wins \
                  an election without it",
        plant: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::PersistEpoch,
                NewLeaderStep::Log(Part::Committed),
                NewLeaderStep::AwaitLog,
                NewLeaderStep::Acknowledge,
            ];
        },
    },
    Bug {
        name: "ZOOKEEPER-4685",
        entry: "Z17",
        difficulty: Difficulty::F1,
        meaning: "the acknowledgement of a transaction overtakes that of NEWLEADER, which the \
                  leader then does not count",
        plant: |rules| {
            rules.sync.at_new_leader = &[
                NewLeaderStep::Log(Part::All),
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
        meaning: "what a follower applied in its sync is missing in what it sends to others as a \
                  leader",
        plant: |rules| {
            rules.sync.remembered = false;
            rules.sync.minds_gaps = false;
        },
    },
    Bug {
        name: "ZOOKEEPER-4882",
        entry: "Z19",
        difficulty: Difficulty::F2,
        meaning: "a server whose disk failed for a while keeps in memory what its log lacks, and \
                  is sent only what follows",
        plant: |rules| rules.disk.ahead = |_, _| false,
    },
    Bug {
        name: "ZOOKEEPER-3701",
        entry: "Z20",
        difficulty: Difficulty::F2,
        meaning: "a follower that found no room to cut its log saves nothing more, and says yes \
                  all the same",
        plant: |rules| rules.disk.minds_failed_cut = false,
    },
    Bug {
        name: "ZOOKEEPER-4712",
        entry: "Z21",
        difficulty: Difficulty::F2,
        meaning: "the log thread of a follower that left its leader lives on, and writes what was \
                  queued behind what came later",
        plant: |rules| rules.disk.log_end = LogEnd::LivesOn,
    },
    Bug {
        name: "ZOOKEEPER-261",
        entry: "Z22",
        difficulty: Difficulty::F2,
        meaning: "a server that has lost its disk votes as a new one, though db.autocreate is off",
        plant: |rules| rules.disk.amnesiac_votes = true,
    },
    Bug {
        name: "ZOOKEEPER-2325",
        entry: "Z23",
        difficulty: Difficulty::F1,
        meaning: "a server that finds a log and no snapshot takes the log for its whole history",
        plant: |rules| rules.disk.trusts_log_alone = true,
    },
    Bug {
        name: "ZOOKEEPER-4837",
        entry: "Z25",
        difficulty: Difficulty::F2,
        meaning: "a follower whose log was cut loads a snapshot that is newer than the cut",
        plant: |rules| rules.disk.newer = Newer::Loaded,
    },
    Bug {
        name: "ZOOKEEPER-3127",
        entry: "Z27",
        difficulty: Difficulty::F1,
        meaning: "a snapshot is named after a multi of which it holds the first part alone",
        plant: |rules| rules.disk.processed_at = Progress::FirstPart,
    },
    Bug {
        name: "ZOOKEEPER-3144",
        entry: "Z27",
        difficulty: Difficulty::F1,
        meaning: "a snapshot is named after a transaction whose effects it does not hold yet",
        plant: |rules| rules.disk.processed_at = Progress::Begun,
    },
    Bug {
        name: "ZOOKEEPER-2247",
        entry: "Z28",
        difficulty: Difficulty::F1,
        meaning: "a server whose log thread has ended keeps its role, and pings as if nothing were \
                  amiss",
        plant: |rules| rules.leading.minds_its_log = false,
    },
    Bug {
        name: "ZOOKEEPER-2930",
        entry: "Z29",
        difficulty: Difficulty::F2,
        meaning: "votes wait while a server that does not answer is dialled",
        plant: |rules| rules.election.dials = Dials::InTurn,
    },
    Bug {
        name: "ZOOKEEPER-2164",
        entry: "Z30",
        difficulty: Difficulty::F1,
        meaning: "a server is given an address at which it cannot call back one that wants to join",
        plant: |rules| rules.election.dials_back = false,
    },
    Bug {
        name: "ZOOKEEPER-1277",
        entry: "Z31",
        difficulty: Difficulty::F0,
        meaning: "the counter of transactions (a short one here) runs over into the next epoch, \
                  which nobody was elected for",
        plant: |rules| rules.leading.next = runs_over,
    },
    Bug {
        name: "ZOOKEEPER-1653",
        entry: "Z32",
        difficulty: Difficulty::F2,
        meaning: "a server that died between its history and its epoch never starts again",
        plant: |rules| rules.disk.epoch_found = |file, _, _| file,
    },
    Bug {
        name: "ZOOKEEPER-2307",
        entry: "Z32",
        difficulty: Difficulty::F2,
        meaning: "a promise that did not reach its file is remembered as if it had, and the next \
                  start finds an epoch that was never promised",
        plant: |rules| rules.disk.epoch_after_file = false,
    },
    Bug {
        name: "ZOOKEEPER-2172",
        entry: "Z34",
        difficulty: Difficulty::F2,
        meaning: "a change of the voters that commits between NEWLEADER and UPTODATE is a plain \
                  commit to the learner, which serves with the old ones",
        plant: |rules| rules.sync.activates = |_| false,
    },
    Bug {
        name: "ZOOKEEPER-962",
        entry: "Z35",
        difficulty: Difficulty::F1,
        meaning: "a transaction that commits between the reading of the log and the first packet \
                  that is forwarded reaches a learner in neither",
        plant: |rules| {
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
        meaning: "a principal that names no host is not held against the members' hosts, and a \
                  stranger that has one is let in",
        plant: |rules| {
            rules.authorized = |who, hosts| who == Principal::Bare || is_of_a_member(who, hosts);
        },
    },
    Bug {
        name: "ZOOKEEPER-5094",
        entry: "9.3/15",
        difficulty: Difficulty::F2,
        meaning: "what a follower applied after its log was cut stays in memory when the sync \
                  breaks off, and no disk has it",
        plant: |rules| {
            // Every release has this gap. Without it no COMMIT comes between TRUNC and NEWLEADER.
            rules.sync.of_leader = &[
                SyncStep::Plan,
                SyncStep::Forward,
                SyncStep::Yield,
                SyncStep::State,
                SyncStep::NewLeader,
            ];
            rules.disk.keep = |ending| match ending {
                Ending::Syncing(SyncMode::Trunc) => Keep::AsIs,
                Ending::Syncing(_) | Ending::Served | Ending::Unserved | Ending::Early => {
                    keep_level(ending)
                }
            };
        },
    },
];

/// `Vote#equals` up to 3.4: joiners found a quorum only where nothing at all differed.
fn in_all_fields(one: &Vote, other: &Vote) -> bool {
    one.ballot == other.ballot && one.round == other.round
}

/// A counter of five bits instead of 32.
fn runs_over(last: Zxid) -> Option<Zxid> {
    const LAST: u32 = 31;
    Some(if last.counter() == LAST { Zxid::of(last.epoch().next(), 1) } else { last.next() })
}
