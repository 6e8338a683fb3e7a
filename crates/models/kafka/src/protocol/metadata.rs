//! The cluster's metadata, as cached by controllers and brokers.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;

use super::assignment::Assignment;
use super::partition::{PartitionState, ReplicaSet};
use super::topic_config::TopicConfigs;

/// States by partition number, in ascending order.
pub(crate) type States = Arc<[(usize, PartitionState)]>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Registration {
    /// The zxid or metadata offset of the registration.
    pub(crate) epoch: u64,
    /// Distinguishes the starts of a broker. KRaft only.
    pub(crate) incarnation: u32,
    /// A fenced broker may not lead a partition or join an ISR.
    pub(crate) is_fenced: bool,
}

/// A batch of the KRaft metadata log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum MetadataRecord {
    NoOp,
    /// A broker's new state, and the partition changes that follow from it.
    Broker(ProcessId, Registration, States),
    Partitions(States),
    /// A topic that an admin client created.
    Topic(u64),
    /// Changes to the settings of topics.
    Configs(TopicConfigs),
}

impl MetadataRecord {
    pub(crate) fn states(&self) -> &[(usize, PartitionState)] {
        match self {
            MetadataRecord::Broker(_, _, states) | MetadataRecord::Partitions(states) => states,
            MetadataRecord::NoOp | MetadataRecord::Topic(_) | MetadataRecord::Configs(_) => &[],
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Image {
    pub(crate) brokers: OrdMap<ProcessId, Registration>,
    /// Empty until the partitions have been created.
    pub(crate) partitions: Vec<PartitionState>,
    pub(crate) configs: TopicConfigs,
}

impl Image {
    pub(crate) fn is_live(&self, broker: ProcessId) -> bool {
        self.brokers.get(&broker).is_some_and(|registration| !registration.is_fenced)
    }

    pub(crate) fn live_brokers(&self) -> impl Iterator<Item = ProcessId> {
        self.brokers.keys().copied().filter(|broker| self.is_live(*broker))
    }

    pub(crate) fn live_replicas(&self, assignment: &Assignment, partition: usize) -> ReplicaSet {
        let slots = (0..).zip(assignment.replicas(partition));
        ReplicaSet::of(slots.filter(|(_, broker)| self.is_live(**broker)).map(|(slot, _)| slot))
    }

    pub(crate) fn state(&self, partition: usize) -> PartitionState {
        self.partitions.get(partition).copied().unwrap_or_default()
    }

    pub(crate) fn states(&self) -> impl Iterator<Item = (usize, PartitionState)> {
        self.partitions.iter().copied().enumerate()
    }

    /// The current states of the partitions in a request.
    pub(crate) fn current(&self, asked: &States) -> States {
        asked.iter().map(|(partition, _)| (*partition, self.state(*partition))).collect()
    }

    /// Stores the states that are newer than the cached ones.
    pub(crate) fn update(&mut self, states: &[(usize, PartitionState)]) {
        for (partition, state) in states.iter().copied() {
            if self.partitions.len() <= partition {
                self.partitions.resize(partition + 1, PartitionState::default());
            }
            if self.partitions[partition].partition_epoch < state.partition_epoch {
                self.partitions[partition] = state;
            }
        }
    }

    pub(crate) fn replay(&mut self, record: &MetadataRecord) {
        if let MetadataRecord::Broker(broker, registration, _) = record {
            self.brokers.insert(*broker, *registration);
        } else if let MetadataRecord::Configs(changes) = record {
            self.configs = self.configs.altered(*changes);
        }
        self.update(record.states());
    }
}
