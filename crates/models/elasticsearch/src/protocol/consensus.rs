//! The safety rules of elections and publications: `CoordinationState` and `Reconfigurator`.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::mutation;

use super::bugs::Rules;
use super::state::{ClusterState, Member, NodeId, Stamp, VotingConfig, has_majority};

/// A vote (`Join`) or pre-vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Vote {
    pub(crate) voter: Member,
    pub(crate) term: u64,
    pub(crate) accepted: Stamp,
}

pub(crate) type Votes = OrdMap<NodeId, Vote>;

#[derive(Clone)]
pub(crate) struct Consensus {
    rules: Rules,
    pub(crate) me: Member,
    pub(crate) term: u64,
    pub(crate) accepted: Arc<ClusterState>,
    /// `term` or `accepted` must be stored before the next message is sent.
    pub(crate) is_dirty: bool,
    /// This term's candidate and vote. `None` after a restart, when the node may have published
    /// versions in this term that it does not remember.
    last_vote: Option<(ProcessId, Vote)>,
    pub(crate) votes: Votes,
}

impl Consensus {
    pub(crate) const fn new(
        rules: Rules,
        me: Member,
        term: u64,
        accepted: Arc<ClusterState>,
    ) -> Consensus {
        Consensus {
            rules,
            me,
            term,
            accepted,
            is_dirty: false,
            last_vote: None,
            votes: Votes::new(),
        }
    }

    /// A vote that is not exclusive also disregards the state from the node's current `master`.
    pub(crate) fn ballot(&self, master: Option<ProcessId>) -> Vote {
        let is_binding = self.rules.votes_are_exclusive || master.is_none();
        let accepted = if is_binding { self.accepted.stamp } else { Stamp::default() };
        Vote { voter: self.me, term: self.term, accepted }
    }

    pub(crate) fn grants_pre_vote(&self, candidate: ProcessId, master: Option<ProcessId>) -> bool {
        master.is_none_or(|master| master == candidate) || !self.rules.votes_are_exclusive
    }

    /// Moves to a new term and votes for `candidate`. Returns whether it did.
    pub(crate) fn start_join(
        &mut self,
        candidate: ProcessId,
        term: u64,
        master: Option<ProcessId>,
    ) -> bool {
        let forgets = !self.rules.votes_are_exclusive && candidate != self.me.id.process;
        let is_new = self.term < term || forgets && self.term != term;
        if is_new {
            (self.term, self.is_dirty) = (term, true);
            self.votes.clear();
            self.last_vote = Some((candidate, self.ballot(master)));
        }
        is_new
    }

    pub(crate) fn vote_for(&self, candidate: ProcessId) -> Option<Vote> {
        self.last_vote.filter(|(chosen, _)| *chosen == candidate).map(|(_, vote)| vote)
    }

    /// Counts a vote, unless the voter has a fresher state, which might be committed.
    pub(crate) fn on_vote(&mut self, vote: Vote) -> bool {
        let is_valid = vote.term == self.term
            && self.last_vote.is_some()
            && mutation!(
                "elasticsearch/count-fresher-voter",
                vote.accepted <= self.accepted.stamp,
                true
            );
        if is_valid && vote.voter.roles.master {
            self.votes.insert(vote.voter.id, vote);
        }
        is_valid
    }

    /// A voting-only node wins only to pass on a state that its voters lack.
    pub(crate) fn is_election_quorum(&self, votes: &Votes) -> bool {
        let can_lead =
            |vote: &Vote| vote.voter.roles.is_full_master() && vote.accepted == self.accepted.stamp;
        self.accepted.is_quorum(|id| votes.contains_key(id))
            && !(self.me.roles.voting_only && votes.values().any(can_lead))
    }

    /// The first phase of a publication.
    pub(crate) fn accept(&mut self, state: Arc<ClusterState>) -> bool {
        let (old, new) = (self.accepted.stamp, state.stamp);
        // The candidate that has this node's vote would not know of a state from an earlier term.
        let is_current = mutation!("elasticsearch/accept-old-term", new.term == self.term, true);
        let is_valid = is_current && (old.term != new.term || old.version < new.version);
        if is_valid {
            (self.accepted, self.is_dirty) = (state, true);
        }
        is_valid
    }

    /// The second phase, which also completes a reconfiguration.
    pub(crate) fn commit(&mut self, stamp: Stamp) -> bool {
        let is_valid = stamp.term == self.term && stamp == self.accepted.stamp;
        if is_valid && self.accepted.committed_config != self.accepted.accepted_config {
            let state = Arc::make_mut(&mut self.accepted);
            state.committed_config = state.accepted_config.clone();
            self.is_dirty = true;
        }
        is_valid
    }

    /// The best voting configuration for `state`: an odd number of nodes, preferably live ones.
    pub(crate) fn best_config(&self, state: &ClusterState, auto_shrink: bool) -> VotingConfig {
        let current = &state.accepted_config;
        let ids = state.nodes.values().map(|node| node.id);
        let live: VotingConfig =
            ids.filter(|id| self.votes.contains_key(id) || *id == self.me.id).collect();
        let minimum = match current.len() {
            size if !auto_shrink => size,
            0..3 => 1,
            _ => 3,
        };
        let size = minimum.max(live.len().saturating_sub(1) | 1);
        let mut ranked = Vec::from_iter(live.iter().chain(current.difference(&live)).copied());
        ranked
            .sort_by_key(|id| (*id != self.me.id, !live.contains(id), !current.contains(id), *id));
        let best = ranked.into_iter().take(size).collect();
        let may_change = *current == state.committed_config
            && has_majority(&best, |id| self.votes.contains_key(id));
        if mutation!("elasticsearch/fixed-voters", may_change, false) {
            best
        } else {
            current.clone()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::state::Roles;

    /// A node that has voted for itself in term 2.
    fn candidate() -> Consensus {
        let id = NodeId { uuid: 1, process: ProcessId(0) };
        let roles = Roles { master: true, voting_only: false, data: false };
        let me = Member { id, ephemeral_id: 1, roles, zone: None };
        let mut consensus = Consensus::new(Rules::CORRECT, me, 1, Arc::default());
        assert!(consensus.start_join(id.process, 2, None));
        consensus
    }

    #[test]
    fn es_candidate_refuses_a_voter_with_a_fresher_state() {
        let mut candidate = candidate();
        let vote = candidate.ballot(None);
        assert!(!candidate.on_vote(Vote { accepted: Stamp { term: 1, version: 1 }, ..vote }));
        assert!(candidate.on_vote(vote));
    }

    #[test]
    fn es_node_refuses_a_state_from_before_its_vote() {
        let state =
            |term| ClusterState { stamp: Stamp { term, version: 1 }, ..ClusterState::default() };
        assert_eq!([1, 2].map(|term| candidate().accept(state(term).into())), [false, true]);
    }
}
