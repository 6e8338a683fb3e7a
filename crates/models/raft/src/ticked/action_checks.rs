//! Checks a member's leadership and commits against the responses that it has received.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::action_check::{Checked, require};

use super::Message;
use crate::{OpId, UpdateStatus};

#[derive(Clone, Debug)]
pub struct ActionChecks {
    election: &'static str,
    commit: &'static str,
    /// The last term in which each peer voted for this member.
    votes: OrdMap<ProcessId, u64>,
    /// The last entry that each member, including this one, has synced.
    synced: OrdMap<ProcessId, OpId>,
}

impl ActionChecks {
    /// Takes the names under which the two checks are reported.
    pub fn new(election: &'static str, commit: &'static str) -> ActionChecks {
        ActionChecks { election, commit, votes: OrdMap::new(), synced: OrdMap::new() }
    }

    pub fn on_message<C>(&mut self, from: ProcessId, message: &Message<C>) {
        if let Message::VoteResponse(vote) = message
            && vote.is_granted
            && !vote.ballot.is_trial
        {
            self.votes.insert(from, vote.ballot.term);
        } else if let Message::AppendResponse(response) = message
            && response.verdict == UpdateStatus::Accepted
        {
            self.on_synced(from, response.last);
        }
    }

    pub fn on_synced(&mut self, member: ProcessId, id: OpId) {
        let last = self.synced.entry(member).or_default();
        *last = id.max(*last);
    }

    pub fn may_lead(&self, term: u64, members: usize) -> Checked {
        let votes = 1 + self.votes.values().filter(|voted| term <= **voted).count();
        require(self.election, members < 2 * votes)
    }

    pub fn may_commit(&self, id: OpId, members: usize) -> Checked {
        let copies = self.synced.values().filter(|last| id <= **last).count();
        require(self.commit, members < 2 * copies)
    }
}

#[cfg(test)]
mod tests {
    use crate::{Ballot, Vote};

    use super::*;

    #[test]
    fn pre_votes_do_not_elect() {
        let mut checks = ActionChecks::new("election", "commit");
        for is_trial in [true, false] {
            let ballot = Ballot { term: 2, is_trial, round: 1 };
            let vote = Vote { ballot, is_granted: true, term: None };
            checks.on_message(ProcessId(1), &Message::<()>::VoteResponse(vote));
            assert_eq!(checks.may_lead(2, 3).is_err(), is_trial);
        }
        assert!(checks.may_lead(2, 4).is_err() && checks.may_lead(3, 3).is_err());
    }

    #[test]
    fn commit_needs_a_majority_of_copies() {
        let (mut checks, id) =
            (ActionChecks::new("election", "commit"), OpId { term: 2, index: 5 });
        checks.on_synced(ProcessId(0), id);
        checks.on_synced(ProcessId(1), OpId { term: 1, index: 9 });
        assert!(checks.may_commit(id, 3).is_err());
        checks.on_synced(ProcessId(2), id);
        assert_eq!(checks.may_commit(id, 3), Ok(()));
    }
}
