//! A router's cached view of the NameNodes, which decides the order in which it tries them.
//!
//! Upstream: Hadoop `MembershipStoreImpl`, `MembershipNamenodeResolver` (3.4.1).

use std::cmp::Reverse;

use hadr_core::engine::id::ProcessId;

/// `FederationNamenodeServiceState`, in order of preference.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum State {
    Active,
    Observer,
    Standby,
    Unavailable,
}

/// `MembershipState`: what one router last saw of one NameNode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Registration {
    pub(super) namenode: ProcessId,
    pub(super) state: State,
    /// By the wall clock of the reporting router.
    pub(super) modified_ms: u64,
}

/// The registered NameNodes of one nameservice, in order of preference.
#[derive(Clone, Debug, Default)]
pub(super) struct Membership(Vec<Registration>);

impl Membership {
    /// Each NameNode gets the state that most routers report, or else the latest.
    pub(super) fn from_records(namenodes: &[ProcessId], records: &[Registration]) -> Membership {
        let representative = |namenode: &ProcessId| {
            let own = || records.iter().filter(|record| record.namenode == *namenode);
            let votes = |state| own().filter(|record| record.state == state).count();
            own().max_by_key(|one| (own().count() < 2 * votes(one.state), one.modified_ms)).copied()
        };
        let mut membership = Membership(namenodes.iter().filter_map(representative).collect());
        membership.sort();
        membership
    }

    fn sort(&mut self) {
        self.0.sort_by_key(|record| (record.state, Reverse(record.modified_ms)));
    }

    pub(super) fn active(&self) -> Option<ProcessId> {
        self.0.first().filter(|first| first.state == State::Active).map(|first| first.namenode)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Registration> {
        self.0.iter().copied()
    }

    /// Overrides a state until the next reload. A previous active keeps its state, so it may still
    /// be tried first.
    pub(super) fn set_state(&mut self, namenode: ProcessId, state: State) {
        self.0.iter_mut().filter(|one| one.namenode == namenode).for_each(|one| one.state = state);
        self.sort();
    }

    /// `rotateCache`: with no known active, moves a NameNode that failed a call to the end.
    pub(super) fn rotate(&mut self, failed: ProcessId) {
        self.0.sort_by_key(|record| record.namenode == failed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn majority_of_routers_outweighs_latest_report() {
        let namenode = ProcessId(1);
        let records = [(State::Active, 1), (State::Active, 2), (State::Unavailable, 3)]
            .map(|(state, modified_ms)| Registration { namenode, state, modified_ms });
        assert_eq!(Membership::from_records(&[namenode], &records).active(), Some(namenode));
        assert_eq!(Membership::from_records(&[namenode], &records[1..]).active(), None);
    }
}
