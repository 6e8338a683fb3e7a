//! Assigns replicas to brokers, like `AdminUtils.assignReplicasToBrokers` with a start index of 0.

use hadr_core::engine::id::ProcessId;

/// The replicas of every partition, preferred leader first.
#[derive(Debug)]
pub(crate) struct Assignment {
    /// The pattern repeats after this many partitions.
    cycle: Vec<Vec<ProcessId>>,
}

impl Assignment {
    /// `racks` lists the brokers of each rack. There must be at least `factor` brokers.
    pub(crate) fn new(racks: &[Vec<ProcessId>], factor: usize, partitions: usize) -> Assignment {
        let depth = racks.iter().map(Vec::len).max().unwrap_or(0);
        let layer = |nth: usize| {
            racks.iter().enumerate().filter_map(move |(rack, all)| Some((rack, *all.get(nth)?)))
        };
        let brokers = Vec::from_iter((0..depth).flat_map(layer));
        let count = brokers.len();
        let replicas = |partition: usize| {
            let shift = partition / count * racks.len();
            let other = |nth| brokers[(partition + 1 + (shift + nth) % (count - 1)) % count];
            let mut chosen = vec![brokers[partition % count]];
            while chosen.len() < factor {
                let mut free = (0..count - 1).map(other).filter(|broker| !chosen.contains(broker));
                let next = free.find(|(rack, _)| {
                    racks.len() <= chosen.len() || chosen.iter().all(|(used, _)| used != rack)
                });
                chosen.push(next.expect("there are enough brokers"));
            }
            chosen.into_iter().map(|(_, broker)| broker).collect()
        };
        let period = (count * (count - 1)).clamp(1, partitions);
        Assignment { cycle: (0..period).map(replicas).collect() }
    }

    pub(crate) fn replicas(&self, partition: usize) -> &[ProcessId] {
        &self.cycle[partition % self.cycle.len()]
    }

    /// A broker's position among the replicas of a partition.
    pub(crate) fn slot(&self, partition: usize, broker: ProcessId) -> Option<u8> {
        (0..).zip(self.replicas(partition)).find(|(_, id)| **id == broker).map(|(slot, _)| slot)
    }

    pub(crate) fn broker(&self, partition: usize, slot: u8) -> ProcessId {
        self.replicas(partition)[usize::from(slot)]
    }
}
