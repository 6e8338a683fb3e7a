//! Rules of the election: which vote is better, when votes agree, who may be believed to lead.
//!
//! Here: the order of ballots, the comparison of votes, how the election port connects.
//! Never here: tallies, rounds, sockets.
//! Modelled on: 3.8.4 `FastLeaderElection#totalOrderPredicate`, `#checkLeader`, `Vote#equals`,
//! `QuorumPeer#updateElectionVote`, `QuorumCnxManager`; 3.9.4 is the same.

use crate::collections::{OrdMap, OrdSet};
use crate::protocols::zab::types::{Ballot, PeerState, Round, Sid, Vote};

/// What was heard, by who said it.
pub type Votes = OrdMap<Sid, Vote>;

/// How many election ports a server dials at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dials {
    /// Each in a thread of its own.
    AtOnce,
    /// In the thread that sends: whatever is to be sent waits for it.
    InTurn,
}

/// What an election decides by.
#[derive(Clone, Copy, Debug)]
pub struct ElectionRules {
    /// Whether the first ballot beats the second.
    pub better: fn(&Ballot, &Ballot) -> bool,
    /// Whether two votes agree.
    pub agree: fn(&Vote, &Vote) -> bool,
    /// Whether votes for a leader, cast in a round, may be believed by a server in another.
    pub believed: fn(&Votes, Sid, Round, (Sid, Round)) -> bool,
    /// Whether the vote that a server tells to others takes on the epoch that it synced to.
    pub vote_takes_epoch: bool,
    /// Whether who looks tells its vote to one that has a worse one in the same round.
    pub answers_worse: bool,
    /// How many ports are dialled at a time.
    pub dials: Dials,
    /// Whether the larger sid dials back a smaller one that called.
    pub dials_back: bool,
    /// Whether who has seen a change of the voters proposed needs their quorum even to believe in a
    /// leader that others follow.
    pub joins_by_next: bool,
}

impl ElectionRules {
    /// As upstream since 3.6.
    pub const UPSTREAM: ElectionRules = ElectionRules {
        better,
        agree,
        believed,
        vote_takes_epoch: true,
        answers_worse: false,
        dials: Dials::AtOnce,
        dials_back: true,
        joins_by_next: true,
    };

    /// Without the election in which the best vote is not repeated, and without the server that a
    /// lost change of the voters keeps outside (docs/upstream-bugs/README.md).
    pub const MENDED: ElectionRules =
        ElectionRules { answers_worse: true, joins_by_next: false, ..ElectionRules::UPSTREAM };
}

/// `totalOrderPredicate`: (peerEpoch, zxid, sid), strictly greater. The round is no part of it.
fn better(new: &Ballot, current: &Ballot) -> bool {
    current < new
}

/// `Vote#equals`: all four fields while one of the two looks; else leader and epoch, or only the
/// leader if exactly one of the two has a version.
fn agree(one: &Vote, other: &Vote) -> bool {
    if one.state == PeerState::Looking || other.state == PeerState::Looking {
        return one.ballot == other.ballot && one.round == other.round;
    }
    let same_leader = one.ballot.leader == other.ballot.leader;
    if one.versioned != other.versioned {
        return same_leader;
    }
    same_leader && one.ballot.epoch == other.ballot.epoch
}

/// `checkLeader`: another leader must have said itself that it leads; oneself must be of this
/// round.
fn believed(votes: &OrdMap<Sid, Vote>, leader: Sid, vote_round: Round, me: (Sid, Round)) -> bool {
    if leader == me.0 {
        return vote_round == me.1;
    }
    votes.get(&leader).is_some_and(|vote| vote.state == PeerState::Leading)
}

/// Who of `votes` agrees with `vote`.
pub fn agreeing(votes: &Votes, vote: &Vote, agree: fn(&Vote, &Vote) -> bool) -> OrdSet<Sid> {
    votes.iter().filter(|(_, cast)| agree(vote, cast)).map(|(sid, _)| *sid).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocols::zab::types::{Epoch, Zxid};

    fn ballot(epoch: u32, zxid: u64, leader: u32) -> Ballot {
        Ballot { epoch: Epoch(epoch), zxid: Zxid(zxid), leader: Sid(leader) }
    }

    #[test]
    fn epoch_before_zxid_before_sid() {
        assert!(better(&ballot(2, 0, 1), &ballot(1, 9, 3)));
        assert!(better(&ballot(1, 9, 1), &ballot(1, 8, 3)));
        assert!(better(&ballot(1, 9, 3), &ballot(1, 9, 2)));
        assert!(!better(&ballot(1, 9, 3), &ballot(1, 9, 3)));
    }

    #[test]
    fn votes_agree_as_vote_equals_says() {
        let vote = |round: u64, epoch: u32, state, versioned| Vote {
            ballot: ballot(epoch, 5, 2),
            round: Round(round),
            state,
            versioned,
        };
        let (looking, following) = (PeerState::Looking, PeerState::Following);
        assert!(!agree(&vote(1, 3, looking, false), &vote(2, 3, looking, false)));
        assert!(!agree(&vote(1, 3, looking, false), &vote(1, 4, following, true)));
        // Out of election: round and zxid do not matter, the epoch does, unless unversioned.
        assert!(agree(&vote(1, 3, following, true), &vote(7, 3, following, true)));
        assert!(!agree(&vote(1, 3, following, true), &vote(1, 4, following, true)));
        assert!(agree(&vote(1, 3, following, false), &vote(1, 4, following, true)));
    }

    #[test]
    fn another_leader_is_believed_only_out_of_its_own_mouth() {
        let vote =
            |state| Vote { ballot: ballot(1, 5, 2), round: Round(4), state, versioned: true };
        let mut votes = OrdMap::from([(Sid(3), vote(PeerState::Following))]);
        let me = (Sid(1), Round(4));
        assert!(!believed(&votes, Sid(2), Round(4), me));
        votes.insert(Sid(2), vote(PeerState::Leading));
        assert!(believed(&votes, Sid(2), Round(4), me));
        assert!(believed(&votes, Sid(1), Round(4), me));
        assert!(!believed(&votes, Sid(1), Round(3), me));
    }
}
