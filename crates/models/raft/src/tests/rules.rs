//! One short test for each rule of voting and commitment.

use hadr_core::engine::time::Monotonic;

use super::SETTINGS;
use crate::{
    Ballot, Config, Content, Effect, Entry, LeaderEpoch, OpId, PersistentState, Replica, Response,
    Server, Update, UpdateResponse, UpdateStatus, Vote,
};

const NOW: Monotonic = Monotonic::from_nanos(0);
const OLD: OpId = OpId { term: 1, index: 1 };
const BALLOT: Ballot = Ballot { term: 3, is_trial: false, round: 1 };

/// Server 0 of three, in term 2, with one uncommitted entry of term 1.
fn follower() -> Replica<u8> {
    let state = PersistentState { term: 2, vote: None, config: Config::of([0, 1, 2].map(Server)) };
    let log = vec![Entry { id: OLD, content: Content::NoOp }];
    Replica::new((Server(0), SETTINGS), state, log, 0)
}

fn grants(replica: &mut Replica<u8>, candidate: u32, last: OpId) -> bool {
    let mut out = Vec::new();
    replica.on_vote_request(Server(candidate), (BALLOT, last), NOW, &mut out);
    matches!(out.last(), Some(Effect::Answer(Response::Vote(vote))) if vote.is_granted)
}

#[test]
fn raft_voter_supports_one_candidate_with_a_current_log() {
    let mut voter = follower();
    assert!(!grants(&mut voter, 1, OpId::NONE));
    assert!(grants(&mut voter, 2, OLD));
    assert!(!grants(&mut voter, 1, OLD));
}

#[test]
fn raft_follower_rejects_a_deposed_leader() {
    let (mut follower, mut out) = (follower(), Vec::new());
    let reign = LeaderEpoch { term: 1, peers: 1 };
    let update = Update { reign, before: OLD, entries: Vec::new(), committed: 1 };
    follower.on_update_request(Server(1), update, NOW, &mut out);
    assert_eq!((follower.leader(), follower.committed()), (None, 0));
}

#[test]
fn raft_leader_needs_a_majority_in_its_own_term() {
    let (mut leader, mut out) = (follower(), Vec::new());
    leader.on_election_timeout(NOW, &mut out);
    assert!(!leader.is_leader());
    let vote = Vote { ballot: BALLOT, is_granted: true, term: Some(3) };
    leader.on_vote_response(Server(1), vote, NOW, &mut out);

    let first = leader.last();
    leader.logged(first, NOW, &mut out);
    for (last, committed) in [(OLD, 0), (first, 2)] {
        let response = UpdateResponse {
            reign: LeaderEpoch { term: 3, peers: 1 },
            verdict: UpdateStatus::Accepted,
            term: 3,
            last,
            last_from_leader: last,
            committed: 0,
        };
        leader.on_update_response(Server(1), response, NOW, &mut out);
        assert_eq!(leader.committed(), committed);
    }
}
