//! Checks a replica's Raft decisions against the messages and disk writes that it has seen.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::action_check::{Checked, require};
use hadr_raft::{
    Config, DurabilityCheck, Effect, OpId, Replica, Request, Response, Server, VoterChecks,
};

use super::consensus_api::Op;
use crate::invariants;

#[derive(Clone)]
pub(super) struct ActionChecks {
    me: Server,
    quorums: Quorums,
    voter: VoterChecks,
    pub(super) durability: DurabilityCheck,
    /// The sender of the latest vote request, and its last entry.
    candidate: (Server, OpId),
}

impl ActionChecks {
    pub(super) fn new(me: Server, replica: &Replica<Op>) -> ActionChecks {
        ActionChecks {
            me,
            quorums: Quorums::default(),
            voter: VoterChecks::new(
                invariants::KUDU_VOTE_IS_SAFE,
                invariants::KUDU_FOLLOWS_NEWEST_TERM,
                replica,
            ),
            durability: DurabilityCheck::new(invariants::KUDU_RESPONSE_IS_DURABLE, replica),
            candidate: (me, OpId::NONE),
        }
    }

    pub(super) const fn on_request(&mut self, from: Server, request: &Request<Op>) {
        if let Request::Vote(_, last) = request {
            self.candidate = (from, *last);
        }
    }

    pub(super) fn on_response(&mut self, from: Server, response: &Response) {
        match response {
            Response::Updated(updated) => self.quorums.on_logged(from, updated.last),
            Response::Vote(vote) if vote.is_granted && !vote.ballot.is_trial => {
                self.quorums.on_vote(from, vote.ballot.term);
            }
            Response::Vote(_) => {}
        }
    }

    pub(super) fn on_logged(&mut self, id: OpId) {
        self.quorums.on_logged(self.me, id);
    }

    /// Call it when the effect is emitted. By the time of its execution, which may wait for the
    /// disk, the replica can have another term or configuration.
    pub(super) fn on_effect(&mut self, effect: &Effect<Op>, replica: &Replica<Op>) -> Checked {
        if let Effect::Commit(entry) = effect
            && replica.is_leader()
        {
            self.quorums.may_commit(entry.id.index, replica.term(), replica.config())
        } else if let Effect::Leads = effect {
            self.quorums.on_vote(self.me, replica.term());
            self.quorums.may_lead(replica.term(), replica.config())
        } else if let Effect::Answer(Response::Updated(response)) = effect {
            self.voter.may_respond(response)
        } else if let Effect::Answer(Response::Vote(vote)) = effect
            && vote.is_granted
        {
            let (candidate, last) = self.candidate;
            self.voter.may_vote(vote.ballot, candidate, last, replica.last())
        } else {
            if let Effect::Ask(_, Request::Vote(ballot, _)) = effect {
                self.voter.on_campaign(*ballot, self.me);
            }
            Ok(())
        }
    }
}

/// The support that each member, including this one, has given.
#[derive(Clone, Default)]
struct Quorums {
    /// The last term in which it voted for this replica.
    votes: OrdMap<Server, u64>,
    /// The last entry that it has logged.
    logged: OrdMap<Server, OpId>,
}

/// Non-voters do not count, because a later leader needs none of their votes.
fn is_majority(config: &Config, counts: impl Fn(&Server) -> bool) -> bool {
    config.voters().count() < 2 * config.voters().filter(counts).count()
}

impl Quorums {
    fn on_vote(&mut self, voter: Server, term: u64) {
        let last = self.votes.entry(voter).or_default();
        *last = term.max(*last);
    }

    fn on_logged(&mut self, member: Server, id: OpId) {
        let last = self.logged.entry(member).or_default();
        *last = id.max(*last);
    }

    fn may_lead(&self, term: u64, config: &Config) -> Checked {
        let has_voted = |voter: &Server| self.votes.get(voter) == Some(&term);
        require(invariants::KUDU_ELECTION_HAS_QUORUM, is_majority(config, has_voted))
    }

    /// A log that ends in an earlier term can still be overwritten (Raft, figure 8).
    fn may_commit(&self, index: u64, term: u64, config: &Config) -> Checked {
        let has_entry = |voter: &Server| self.logged.get(voter) >= Some(&OpId { term, index });
        require(invariants::KUDU_COMMIT_HAS_QUORUM, is_majority(config, has_entry))
    }
}

#[cfg(test)]
mod tests {
    use hadr_raft::Member;

    use super::*;

    /// Servers 0 to 2 vote, and server 3 does not.
    fn config() -> Config {
        let mut config = Config::of([0, 1, 2].map(Server));
        config.members.push(Member { server: Server(3), is_voter: false });
        config
    }

    #[test]
    fn election_counts_only_voters_of_its_term() {
        let mut quorums = Quorums::default();
        for (voter, term, holds) in [(0, 2, false), (1, 1, false), (3, 2, false), (1, 2, true)] {
            quorums.on_vote(Server(voter), term);
            assert_eq!(quorums.may_lead(2, &config()).is_ok(), holds);
        }
    }

    #[test]
    fn commit_counts_only_voters_with_an_entry_of_its_term() {
        let mut quorums = Quorums::default();
        for (member, term, holds) in [(0, 2, false), (1, 1, false), (3, 2, false), (1, 2, true)] {
            quorums.on_logged(Server(member), OpId { term, index: 6 });
            assert_eq!(quorums.may_commit(5, 2, &config()).is_ok(), holds);
        }
    }
}
