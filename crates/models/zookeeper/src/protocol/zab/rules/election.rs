//! Election rules: vote ordering, vote equality, leader validation and connection handling.
//!
//! Follows ZooKeeper 3.8.4 `FastLeaderElection#totalOrderPredicate`, `#checkLeader`, `Vote#equals`,
//! `QuorumPeer#updateElectionVote` and `QuorumCnxManager`. They are unchanged in 3.9.4.

use hadr_core::collections::{OrdMap, OrdSet};

use crate::protocol::zab::types::{Ballot, PeerState, Round, Sid, Vote};

/// Received votes, by sender.
pub type Votes = OrdMap<Sid, Vote>;

/// How a server connects to its peers' election ports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DialMode {
    /// Concurrently, with one thread per connection.
    AtOnce,
    /// Sequentially, blocking the sender thread.
    InTurn,
}

/// The switchable decisions of leader election.
#[derive(Clone, Copy, Debug)]
pub struct ElectionRules {
    /// Whether the first ballot beats the second.
    pub better: fn(&Ballot, &Ballot) -> bool,
    /// Whether two votes agree.
    pub agree: fn(&Vote, &Vote) -> bool,
    /// `checkLeader`: whether to accept a leader, given the votes, the leader, the vote's round,
    /// and this server's id and round.
    pub believed: fn(&Votes, Sid, Round, (Sid, Round)) -> bool,
    /// Whether the advertised vote is updated to the epoch that the server synchronised to.
    pub vote_takes_epoch: bool,
    /// Whether a LOOKING server replies to a worse vote of the same round with its own.
    pub answers_worse: bool,
    /// How many ports are dialled at a time.
    pub dials: DialMode,
    /// Whether the larger sid dials back a smaller one that called.
    pub dials_back: bool,
    /// Whether a server that has seen a proposed reconfiguration needs a quorum of the new voters
    /// even to join an established leader.
    pub joins_by_next: bool,
}

impl ElectionRules {
    /// As upstream since 3.6.
    pub const UPSTREAM: ElectionRules = ElectionRules {
        better,
        agree,
        believed: check_leader,
        vote_takes_epoch: true,
        answers_worse: false,
        dials: DialMode::AtOnce,
        dials_back: true,
        joins_by_next: true,
    };

    /// Fixes the election that stalls because the best vote is not resent, and the server that
    /// cannot rejoin after a lost reconfiguration (docs/upstream-bugs/README.md).
    pub const PATCHED: ElectionRules =
        ElectionRules { answers_worse: true, joins_by_next: false, ..ElectionRules::UPSTREAM };
}

/// `totalOrderPredicate`: strictly greater by (peerEpoch, zxid, sid). The round is ignored.
fn better(new: &Ballot, current: &Ballot) -> bool {
    current < new
}

/// `Vote#equals`: compares all four fields if either vote is LOOKING. Otherwise compares leader and
/// epoch, or only the leader if exactly one vote has a version.
fn agree(vote: &Vote, other: &Vote) -> bool {
    if vote.state == PeerState::Looking || other.state == PeerState::Looking {
        return vote.ballot == other.ballot && vote.round == other.round;
    }
    let same_leader = vote.ballot.leader == other.ballot.leader;
    if vote.versioned != other.versioned {
        return same_leader;
    }
    same_leader && vote.ballot.epoch == other.ballot.epoch
}

/// `checkLeader`: another server must itself have reported LEADING. A vote for this server must be
/// from the current round.
fn check_leader(
    votes: &OrdMap<Sid, Vote>,
    leader: Sid,
    vote_round: Round,
    me: (Sid, Round),
) -> bool {
    if leader == me.0 {
        return vote_round == me.1;
    }
    votes.get(&leader).is_some_and(|vote| vote.state == PeerState::Leading)
}

/// The servers whose votes equal `vote`.
pub fn agreeing(votes: &Votes, vote: &Vote, agree: fn(&Vote, &Vote) -> bool) -> OrdSet<Sid> {
    votes.iter().filter(|(_, cast)| agree(vote, cast)).map(|(sid, _)| *sid).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::zab::types::{Epoch, Zxid};

    fn ballot(epoch: u32, zxid: u64, leader: u32) -> Ballot {
        Ballot { epoch: Epoch(epoch), zxid: Zxid(zxid), leader: Sid(leader) }
    }

    #[test]
    fn orders_ballots_by_epoch_zxid_sid() {
        assert!(better(&ballot(2, 0, 1), &ballot(1, 9, 3)));
        assert!(better(&ballot(1, 9, 1), &ballot(1, 8, 3)));
        assert!(better(&ballot(1, 9, 3), &ballot(1, 9, 2)));
        assert!(!better(&ballot(1, 9, 3), &ballot(1, 9, 3)));
    }

    #[test]
    fn vote_equality_matches_upstream() {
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
    fn check_leader_requires_leading_notification() {
        let vote =
            |state| Vote { ballot: ballot(1, 5, 2), round: Round(4), state, versioned: true };
        let mut votes = OrdMap::from([(Sid(3), vote(PeerState::Following))]);
        let me = (Sid(1), Round(4));
        assert!(!check_leader(&votes, Sid(2), Round(4), me));
        votes.insert(Sid(2), vote(PeerState::Leading));
        assert!(check_leader(&votes, Sid(2), Round(4), me));
        assert!(check_leader(&votes, Sid(1), Round(4), me));
        assert!(!check_leader(&votes, Sid(1), Round(3), me));
    }
}
