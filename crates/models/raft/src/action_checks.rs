//! Checks a replica's responses against its earlier ones and its completed disk writes.
//!
//! Kudu and etcd share these checks, and each reports them under its own names.

use hadr_core::protocol::action_check::{Checked, require};

use crate::{Ballot, OpId, Replica, Response, Server, UpdateResponse, UpdateStatus};

/// What a replica has promised to candidates and leaders.
#[derive(Clone, Debug)]
pub struct VoterChecks {
    votes: &'static str,
    follows: &'static str,
    /// The latest term in which the replica has voted or accepted an update.
    term: u64,
    vote: Option<(u64, Server)>,
}

impl VoterChecks {
    /// Takes the names of the two checks, and a replica as it was loaded from the disk.
    pub fn new<C>(votes: &'static str, follows: &'static str, replica: &Replica<C>) -> VoterChecks {
        let term = replica.persistent.term;
        VoterChecks { votes, follows, term, vote: replica.persistent.vote.map(|vote| (term, vote)) }
    }

    /// A candidate votes for itself.
    pub fn on_campaign(&mut self, ballot: Ballot, me: Server) {
        if !ballot.is_trial {
            (self.term, self.vote) = (ballot.term, Some((ballot.term, me)));
        }
    }

    /// Checks a vote for a candidate, given the last entries of its log and of the voter's.
    pub fn may_vote(
        &mut self,
        ballot: Ballot,
        candidate: Server,
        candidate_last: OpId,
        own_last: OpId,
    ) -> Checked {
        // A request can be repeated after its sender has won and extended this log.
        let vote = Some((ballot.term, candidate));
        if ballot.is_trial || self.vote == vote {
            return Ok(());
        }

        let is_first = self.vote.is_none_or(|(term, _)| term < ballot.term);
        let is_current = self.term <= ballot.term;
        (self.term, self.vote) = (self.term.max(ballot.term), vote);
        require(self.votes, is_first && is_current && own_last <= candidate_last)
    }

    /// An update from an earlier term could overwrite what a later leader has committed.
    pub fn may_respond(&mut self, response: &UpdateResponse) -> Checked {
        if response.verdict != UpdateStatus::Accepted {
            return Ok(());
        }
        self.term = self.term.max(response.reign.term);
        require(self.follows, self.term == response.reign.term)
    }
}

/// Whether the disk holds what a response promises.
#[derive(Clone, Debug)]
pub struct DurabilityCheck {
    name: &'static str,
    /// The term of the last vote that was written.
    voted_in: Option<u64>,
    has_unsynced: bool,
}

impl DurabilityCheck {
    /// Takes the name of the check, and a replica as it was loaded from the disk.
    pub fn new<C>(name: &'static str, replica: &Replica<C>) -> DurabilityCheck {
        let voted_in = replica.persistent.vote.map(|_| replica.persistent.term);
        DurabilityCheck { name, voted_in, has_unsynced: false }
    }

    pub fn on_state_written(&mut self, term: u64, vote: Option<Server>) {
        self.voted_in = self.voted_in.max(vote.map(|_| term));
    }

    /// The replica has made a write that its configuration requires it to sync.
    pub const fn on_sync_needed(&mut self) {
        self.has_unsynced = true;
    }

    pub const fn on_synced(&mut self) {
        self.has_unsynced = false;
    }

    /// A restart must undo neither a vote nor an acknowledgement.
    pub fn may_send(&self, response: &Response) -> Checked {
        let holds = match response {
            Response::Vote(vote) if vote.is_granted && !vote.ballot.is_trial => {
                !self.has_unsynced && Some(vote.ballot.term) <= self.voted_in
            }
            Response::Updated(updated) if updated.verdict == UpdateStatus::Accepted => {
                !self.has_unsynced
            }
            Response::Vote(_) | Response::Updated(_) => true,
        };
        require(self.name, holds)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{LeaderEpoch, Vote};

    const LAST: OpId = OpId { term: 1, index: 5 };

    const fn ballot(term: u64) -> Ballot {
        Ballot { term, is_trial: false, round: 1 }
    }

    fn voter() -> VoterChecks {
        VoterChecks { votes: "votes", follows: "follows", term: 1, vote: None }
    }

    const fn accepted(term: u64) -> UpdateResponse {
        UpdateResponse {
            reign: LeaderEpoch { term, peers: 1 },
            verdict: UpdateStatus::Accepted,
            term,
            last: LAST,
            last_from_leader: LAST,
            committed: 0,
        }
    }

    #[test]
    fn rejects_a_second_vote_and_a_vote_for_an_older_log() {
        let mut checks = voter();
        assert_eq!(checks.may_vote(ballot(2), Server(1), LAST, LAST), Ok(()));
        assert_eq!(checks.may_vote(ballot(2), Server(1), OpId::NONE, LAST), Ok(()));
        assert_eq!(checks.may_vote(ballot(2), Server(2), LAST, LAST), Err("votes"));
        assert_eq!(checks.may_vote(ballot(3), Server(2), OpId::NONE, LAST), Err("votes"));

        checks.on_campaign(ballot(4), Server(0));
        assert_eq!(checks.may_vote(ballot(4), Server(2), LAST, LAST), Err("votes"));
    }

    #[test]
    fn rejects_an_update_from_before_the_last_vote() {
        let mut checks = voter();
        assert_eq!(checks.may_respond(&accepted(1)), Ok(()));
        checks.on_campaign(ballot(2), Server(0));
        assert_eq!(checks.may_respond(&accepted(1)), Err("follows"));
    }

    #[test]
    fn rejects_a_response_before_its_write_is_synced() {
        let mut check = DurabilityCheck { name: "durable", voted_in: None, has_unsynced: false };
        let vote = Response::Vote(Vote { ballot: ballot(2), is_granted: true, term: Some(2) });
        assert!(check.may_send(&vote).is_err());

        check.on_state_written(2, Some(Server(1)));
        for response in [vote, Response::Updated(accepted(2))] {
            check.on_sync_needed();
            assert!(check.may_send(&response).is_err());
            check.on_synced();
            assert_eq!(check.may_send(&response), Ok(()));
        }
    }
}
