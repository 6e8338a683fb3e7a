//! A partition's leader and in-sync replicas (ISR), and the changes that a controller makes.
//!
//! Follows `PartitionLeaderElectionAlgorithms` and `PartitionChangeBuilder`. A replica is named by
//! its *slot*, its position in the partition's assignment.

/// A set of slots.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ReplicaSet(pub(crate) u16);

impl ReplicaSet {
    pub(crate) const CAPACITY: u8 = 16;

    pub(crate) fn of(slots: impl IntoIterator<Item = u8>) -> ReplicaSet {
        ReplicaSet(slots.into_iter().fold(0, |bits, slot| bits | 1 << slot))
    }

    pub(crate) const fn has(self, slot: u8) -> bool {
        self.0 >> slot & 1 == 1
    }

    pub(crate) fn slots(self) -> impl Iterator<Item = u8> {
        (0..Self::CAPACITY).filter(move |slot| self.has(*slot))
    }

    pub(crate) fn count(self) -> u64 {
        self.0.count_ones().into()
    }

    pub(crate) const fn union(self, other: ReplicaSet) -> ReplicaSet {
        ReplicaSet(self.0 | other.0)
    }

    pub(crate) const fn intersection(self, other: ReplicaSet) -> ReplicaSet {
        ReplicaSet(self.0 & other.0)
    }
}

/// The default value stands for a partition that is not known yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PartitionState {
    pub(crate) leader: Option<u8>,
    pub(crate) isr: ReplicaSet,
    pub(crate) leader_epoch: u32,
    /// Counts all changes from 1. With ZooKeeper, it is the znode's version plus one.
    pub(crate) partition_epoch: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Election {
    /// Replaces an offline leader with an in-sync replica.
    Clean,
    /// Falls back to any live replica.
    Unclean,
    /// Returns leadership to the first replica.
    Preferred,
}

impl PartitionState {
    pub(crate) fn created(isr: ReplicaSet) -> PartitionState {
        PartitionState { leader: isr.slots().next(), isr, leader_epoch: 1, partition_epoch: 1 }
    }

    fn changed(self, leader: Option<u8>, isr: ReplicaSet) -> Option<PartitionState> {
        ((leader, isr) != (self.leader, self.isr)).then_some(PartitionState {
            leader,
            isr,
            leader_epoch: self.leader_epoch + u32::from(leader != self.leader),
            partition_epoch: self.partition_epoch + 1,
        })
    }

    /// Returns the state after an election, or `None` if it changes nothing.
    pub(crate) fn elect(self, election: Election, live: ReplicaSet) -> Option<PartitionState> {
        let isr = self.isr.intersection(live);
        if election == Election::Preferred {
            return self.changed(Some(0), self.isr).filter(|_| isr.has(0));
        }
        if self.leader.is_some_and(|leader| live.has(leader)) {
            return None;
        }

        // Only an in-sync replica is known to have every committed record.
        if let Some(leader) = isr.slots().next() {
            return self.changed(Some(leader), isr);
        }

        let leader = live.slots().next().filter(|_| election == Election::Unclean)?;
        self.changed(Some(leader), ReplicaSet::of([leader]))
    }

    /// Removes offline replicas. The last in-sync replica stays, because only it may lead again.
    pub(crate) fn without_offline(self, live: ReplicaSet) -> Option<PartitionState> {
        let mut isr = self.isr.intersection(live);
        if isr.count() == 0 {
            isr = ReplicaSet::of(self.leader.or_else(|| self.isr.slots().next()));
        }
        self.changed(self.leader.filter(|leader| live.has(*leader)), isr)
    }

    /// `AlterPartition`: accepts the ISR of a leader that knows the current state.
    pub(crate) fn alter(
        self,
        proposed: PartitionState,
        live: ReplicaSet,
    ) -> Option<PartitionState> {
        // Otherwise a deposed leader could shrink the ISR to itself and acknowledge writes alone.
        let is_current = PartitionState { isr: self.isr, ..proposed } == self;
        // A replica that went offline after its last fetch may return without its records.
        let is_eligible = proposed.isr.intersection(live) == proposed.isr;

        self.changed(self.leader, proposed.isr).filter(|_| is_current && is_eligible)
    }
}
