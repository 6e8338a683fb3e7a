//! Checks elections, commits and acknowledgements against what a node has received.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::consensus::Vote;
use crate::protocol::state::{AllocationId, ClusterState, NodeId, Routing, Stamp};

/// The last state that each node has accepted from this master.
#[derive(Clone, Default)]
pub(crate) struct Acceptances(OrdMap<ProcessId, Stamp>);

impl Acceptances {
    pub(crate) fn on_response(&mut self, node: ProcessId, stamp: Stamp) {
        let last = self.0.entry(node).or_default();
        *last = stamp.max(*last);
    }

    pub(crate) fn may_commit(&self, state: &ClusterState) -> Checked {
        let holds = [&state.committed_config, &state.accepted_config].iter().all(|config| {
            let accepted = config.iter().filter(|id| self.0.get(&id.process) == Some(&state.stamp));
            config.len() / 2 < accepted.count()
        });
        require(invariants::ES_COMMIT_HAS_QUORUM, holds)
    }
}

/// How many operations each copy has confirmed to this primary. A copy that the master has marked
/// as stale counts as having all.
#[derive(Clone, Default)]
pub(crate) struct Confirmations(OrdMap<AllocationId, usize>);

impl Confirmations {
    pub(crate) fn on_response(&mut self, copy: AllocationId, end: usize) {
        let last = self.0.entry(copy).or_default();
        *last = end.max(*last);
    }

    pub(crate) fn may_acknowledge(&self, end: usize, in_sync: &OrdSet<AllocationId>) -> Checked {
        let holds = in_sync.iter().all(|copy| Some(&end) <= self.0.get(copy));
        require(invariants::ES_WRITE_REACHES_IN_SYNC_COPIES, holds)
    }
}

/// The votes that a node has cast and received.
#[derive(Clone, Default)]
pub(crate) struct Elections {
    /// The latest term in which this node has voted since it started.
    voted_in: u64,
    /// The term of each node's latest vote for this one, and the state that it had accepted.
    received: OrdMap<NodeId, (u64, Stamp)>,
}

impl Elections {
    pub(crate) fn on_vote(&mut self, vote: &Vote) {
        let last = self.received.entry(vote.voter.id).or_default();
        *last = (vote.term, vote.accepted).max(*last);
    }

    pub(crate) fn may_vote(&mut self, term: u64) -> Checked {
        require(
            invariants::ES_OBEYS_NEWEST_TERM,
            std::mem::replace(&mut self.voted_in, term) < term,
        )
    }

    /// The candidate that has this node's vote would not know of a state from an earlier term.
    pub(crate) const fn may_accept(&self, stamp: Stamp) -> Checked {
        require(invariants::ES_OBEYS_NEWEST_TERM, self.voted_in <= stamp.term)
    }

    /// A voter with a fresher state does not count, because that state may be committed.
    pub(crate) fn may_lead(&self, term: u64, state: &ClusterState) -> Checked {
        let supports = |id: &&NodeId| {
            self.received.get(id).is_some_and(|vote| vote.0 == term && vote.1 <= state.stamp)
        };
        let configs = [&state.committed_config, &state.accepted_config];
        let holds = configs.iter().all(|it| it.len() / 2 < it.iter().filter(supports).count());
        require(invariants::ES_ELECTION_HAS_QUORUM, holds)
    }
}

/// A shard that has had writes gets its primary from the copies that have all of them.
pub(crate) fn may_allocate(before: &[Routing], after: &[Routing]) -> Checked {
    let holds = before.iter().zip(after).all(|(old, new)| {
        let is_new = old.primary.is_none() && !old.in_sync.is_empty();
        new.primary.filter(|_| is_new).is_none_or(|id| old.in_sync.contains(&id))
    });
    require(invariants::ES_PRIMARY_IS_IN_SYNC, holds)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::state::{Member, Roles};

    #[test]
    fn commit_needs_a_majority_of_both_configurations() {
        let config =
            |nodes: [u32; 3]| nodes.map(|node| NodeId { uuid: 0, process: ProcessId(node) }).into();
        let state = ClusterState {
            committed_config: config([0, 1, 2]),
            accepted_config: config([0, 3, 4]),
            ..ClusterState::default()
        };
        let mut acceptances = Acceptances::default();
        for node in 0..4 {
            acceptances.on_response(ProcessId(node), state.stamp);
            assert_eq!(acceptances.may_commit(&state).is_ok(), node == 3);
        }
    }

    #[test]
    fn write_needs_every_in_sync_copy() {
        let copies =
            [0, 1].map(|node| AllocationId { node: ProcessId(node), created: Stamp::default() });
        let mut confirmations = Confirmations::default();
        for (copy, end, holds) in [(0, 5, false), (1, 4, false), (1, 5, true)] {
            confirmations.on_response(copies[copy], end);
            assert_eq!(confirmations.may_acknowledge(5, &copies.into()).is_ok(), holds);
        }
    }

    #[test]
    fn election_counts_no_voter_with_a_fresher_state() {
        let ids = [0, 1, 2].map(|node| NodeId { uuid: 0, process: ProcessId(node) });
        let state = ClusterState {
            committed_config: ids.into(),
            accepted_config: ids.into(),
            ..ClusterState::default()
        };
        let roles = Roles { master: true, voting_only: false, data: false };
        let mut elections = Elections::default();
        for (id, version, holds) in [(ids[0], 0, false), (ids[1], 1, false), (ids[2], 0, true)] {
            let voter = Member { id, ephemeral_id: 1, roles, zone: None };
            elections.on_vote(&Vote { voter, term: 2, accepted: Stamp { term: 0, version } });
            assert_eq!(elections.may_lead(2, &state).is_ok(), holds);
        }
    }

    #[test]
    fn vote_excludes_a_second_one_and_earlier_terms() {
        let mut elections = Elections::default();
        assert!(elections.may_vote(2).is_ok() && elections.may_vote(2).is_err());
        let accepts = |term| elections.may_accept(Stamp { term, version: 1 }).is_ok();
        assert_eq!([1, 2].map(accepts), [false, true]);
    }

    #[test]
    fn rejects_a_stale_primary() {
        let [in_sync, stale] =
            [0, 1].map(|node| AllocationId { node: ProcessId(node), created: Stamp::default() });
        let routing =
            |primary| [Routing { in_sync: [in_sync].into(), primary, ..Routing::default() }];
        assert!(may_allocate(&routing(None), &routing(Some(stale))).is_err());
        assert_eq!(may_allocate(&routing(None), &routing(Some(in_sync))), Ok(()));
    }
}
