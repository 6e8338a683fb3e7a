//! The topics of a cluster, and the numbers of their partitions.
//!
//! The producers' topic comes first, then its copies from other clusters, then the partitions of
//! the internal topics. A partition exists only if the scenario has a process that uses it.

use std::ops::Range;

use hadr_core::engine::id::ProcessId;
use hadr_core::model::Population;

use crate::mirror::flow::Flow;
use crate::mirror_keys::{Location, Policy};
use crate::protocol::record::GroupId;
use crate::protocol::topic_config::TopicKind;
use crate::system::{BROKER, CLIENT, CONSUME};

/// `offsets.topic.num.partitions`
const OFFSETS_PARTITIONS: usize = 50;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Topic {
    Data,
    /// The idle partitions.
    Idle,
    /// `SOURCE.TOPIC` of a mirror.
    Copy(GroupId),
    Internal(Internal),
}

impl Topic {
    pub(crate) const fn kind(self) -> TopicKind {
        match self {
            Topic::Data | Topic::Idle => TopicKind::Data,
            Topic::Copy(_) => TopicKind::Copies,
            Topic::Internal(Internal::Groups(_)) => TopicKind::ConsumerOffsets,
            Topic::Internal(_) => TopicKind::MirrorInternal,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Internal {
    /// A partition of `__consumer_offsets`. Its leader coordinates the groups that hash to it.
    Groups(usize),
    /// `mm2-offsets.SOURCE.internal`
    SourceOffsets(GroupId),
    /// `SOURCE.checkpoints.internal`
    Checkpoints(GroupId),
    /// `mm2-offset-syncs.TARGET.internal`
    OffsetSyncs(GroupId),
}

#[derive(Debug)]
pub(crate) struct Topics {
    /// The first broker, which stands for the cluster ID.
    pub(crate) cluster: ProcessId,
    /// The number of partitions of the producers' topic, and of each copy.
    pub(crate) width: usize,
    /// The mirrors that write to a topic of their own, `SOURCE.TOPIC`.
    copies: Vec<GroupId>,
    internal: Vec<Internal>,
    /// The groups of consumers and of mirror workers, each with its coordinator's partition.
    groups: Vec<(GroupId, Internal)>,
    /// The partitions in which consumers commit their offsets.
    pub(crate) of_consumers: Vec<usize>,
    /// The enabled mirrors that read this cluster.
    pub(crate) readers: Vec<GroupId>,
}

/// The consumer groups and their names. The consumers of one `group` of the scenario form one.
pub(crate) fn consumer_groups(population: &Population) -> Vec<(Option<&str>, GroupId)> {
    let mut groups: Vec<(Option<&str>, GroupId)> = Vec::new();
    for client in population.of_role(CLIENT) {
        let name = client.group.as_deref();
        if client.load.as_ref().is_some_and(|load| load.service == CONSUME)
            && groups.iter().all(|(known, _)| *known != name)
        {
            groups.push((name, client.process));
        }
    }
    groups
}

/// `GroupMetadataManager.partitionFor`, which uses Java's `String.hashCode`.
fn offsets_partition(group_name: &str) -> Internal {
    let step = |hash: i32, unit: u16| hash.wrapping_mul(31).wrapping_add(unit.into());
    let hash = group_name.encode_utf16().fold(0, step);
    Internal::Groups(hash.checked_abs().unwrap_or(0).unsigned_abs() as usize % OFFSETS_PARTITIONS)
}

impl Topics {
    /// The group must have a broker.
    pub(crate) fn of(population: &Population, group: Option<&str>, width: usize) -> Topics {
        let first = population.of_group(BROKER, group).next().expect("the group has a broker");
        let (mut copies, mut internal, mut readers) = (Vec::new(), Vec::new(), Vec::new());
        let mut groups = Vec::new();
        for flow in Flow::all(population) {
            let (is_source, is_target) = (flow.source == group, flow.target == group);
            if is_target {
                copies.extend((flow.policy == Policy::Default).then_some(flow.id));
                internal.extend([Internal::SourceOffsets(flow.id), Internal::Checkpoints(flow.id)]);
                let name = format!("{}-mm2", flow.source.unwrap_or_default());
                groups.push((flow.id, offsets_partition(&name)));
            }
            if if flow.syncs_at == Location::Source { is_source } else { is_target } {
                internal.push(Internal::OffsetSyncs(flow.id));
            }
            readers.extend((is_source && flow.is_enabled).then_some(flow.id));
        }

        // A consumer group may move to any cluster.
        let consumers = consumer_groups(population);
        groups.extend(
            consumers.iter().map(|(name, id)| (*id, offsets_partition(name.unwrap_or_default()))),
        );
        for (_, partition) in &groups {
            if !internal.contains(partition) {
                internal.push(*partition);
            }
        }

        let (cluster, of_consumers) = (first.process, Vec::new());
        let topics = Topics { cluster, width, copies, internal, groups, of_consumers, readers };
        let of_consumers = consumers.iter().filter_map(|(_, id)| topics.of_group(*id)).collect();
        Topics { of_consumers, ..topics }
    }

    /// The partitions that hold the applications' records.
    pub(crate) const fn data(&self) -> Range<usize> {
        0..self.width * (1 + self.copies.len())
    }

    pub(crate) const fn partitions(&self) -> usize {
        self.data().end + self.internal.len()
    }

    pub(crate) fn find(&self, topic: Internal) -> Option<usize> {
        Some(self.data().end + self.internal.iter().position(|known| *known == topic)?)
    }

    /// The partition whose leader is the coordinator of a group.
    pub(crate) fn of_group(&self, group: GroupId) -> Option<usize> {
        self.find(self.groups.iter().find(|(known, _)| *known == group)?.1)
    }

    /// The topic of a partition, and the partition's number within it.
    pub(crate) fn locate(&self, partition: usize) -> (Topic, usize) {
        let Some(index) = partition.checked_sub(self.data().end) else {
            let mirror = (partition / self.width).checked_sub(1).map(|nth| self.copies[nth]);
            return (mirror.map_or(Topic::Data, Topic::Copy), partition % self.width);
        };
        match self.internal.get(index).copied() {
            Some(topic @ Internal::Groups(number)) => (Topic::Internal(topic), number),
            Some(topic) => (Topic::Internal(topic), 0),
            None => (Topic::Idle, index - self.internal.len()),
        }
    }

    /// The partition to which a mirror copies a partition of its source.
    pub(crate) fn copy_of(&self, mirror: GroupId, partition: usize) -> usize {
        let topic = self.copies.iter().position(|known| *known == mirror);
        topic.map_or(0, |index| index + 1) * self.width + partition
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_hash_as_in_java() {
        // Their hash codes are 3556498, -1008770331 and `Integer.MIN_VALUE`.
        let partitions = ["test", "orders", "polygenelubricants"].map(offsets_partition);
        assert_eq!(partitions, [48, 31, 0].map(Internal::Groups));
    }
}
