//! Assigns replicas to brokers, like `AdminUtils.assignReplicasToBrokers`.

use hadr_core::engine::id::ProcessId;

use super::partition::ReplicaSet;

/// Where the assignment of a topic begins. Upstream draws both numbers for each topic.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Origin {
    /// The position of the first partition's leader among the brokers.
    pub(crate) start_index: usize,
    /// Decides how far the followers are from their leader.
    pub(crate) replica_shift: usize,
}

/// The brokers of a cluster, each with its rack, in an order that alternates between the racks.
pub(crate) struct Placer {
    brokers: Vec<(usize, ProcessId)>,
    racks: usize,
}

impl Placer {
    /// `racks` lists the brokers of each rack.
    pub(crate) fn new(racks: &[Vec<ProcessId>]) -> Placer {
        let depth = racks.iter().map(Vec::len).max().unwrap_or(0);
        let layer = |nth: usize| {
            racks.iter().enumerate().filter_map(move |(rack, all)| Some((rack, *all.get(nth)?)))
        };
        Placer { brokers: (0..depth).flat_map(layer).collect(), racks: racks.len() }
    }

    /// The number of partitions after which a topic's assignment repeats.
    pub(crate) fn period(&self) -> usize {
        (self.brokers.len() * (self.brokers.len() - 1)).max(1)
    }

    /// The replicas of a topic's partition. There must be at least `factor` brokers.
    pub(crate) fn replicas(
        &self,
        origin: Origin,
        partition: usize,
        factor: usize,
    ) -> Vec<ProcessId> {
        let count = self.brokers.len();
        assert!(factor <= count, "there are enough brokers");
        let leader = (origin.start_index + partition) % count;
        let mut distance = (origin.replica_shift + partition / count) * self.racks;
        let mut chosen = vec![self.brokers[leader]];
        while chosen.len() < factor {
            let (rack, broker) = self.brokers[(leader + 1 + distance % (count - 1)) % count];
            distance += 1;

            // A rack gets a second replica only when every rack has one.
            let is_rack_allowed =
                self.racks <= chosen.len() || chosen.iter().all(|(used, _)| *used != rack);
            if is_rack_allowed && !chosen.contains(&(rack, broker)) {
                chosen.push((rack, broker));
            }
        }
        chosen.into_iter().map(|(_, broker)| broker).collect()
    }
}

/// The replicas of every partition, preferred leader first.
#[derive(Debug)]
pub(crate) struct Assignment {
    /// Of the partitions that have records.
    pub(crate) written: Vec<Vec<ProcessId>>,
    /// The pattern that the idle partitions repeat.
    pub(crate) idle: Vec<Vec<ProcessId>>,
}

impl Assignment {
    pub(crate) fn replicas(&self, partition: usize) -> &[ProcessId] {
        match partition.checked_sub(self.written.len()) {
            None => &self.written[partition],
            Some(index) => &self.idle[index % self.idle.len()],
        }
    }

    pub(crate) fn all_replicas(&self, partition: usize) -> ReplicaSet {
        ReplicaSet::of((0..).zip(self.replicas(partition)).map(|(slot, _)| slot))
    }

    /// A broker's position among the replicas of a partition.
    pub(crate) fn slot(&self, partition: usize, broker: ProcessId) -> Option<u8> {
        (0..).zip(self.replicas(partition)).find(|(_, id)| **id == broker).map(|(slot, _)| slot)
    }

    pub(crate) fn broker(&self, partition: usize, slot: u8) -> ProcessId {
        self.replicas(partition)[usize::from(slot)]
    }
}
