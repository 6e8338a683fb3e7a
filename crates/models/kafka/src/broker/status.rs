//! Reports the partitions that a broker leads or could be elected to lead, and who needs them.

use std::collections::BTreeMap;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_status::{Access, Condition, Report, ShardSet};

use crate::cluster::Cluster;
use crate::protocol::metadata::Image;
use crate::protocol::partition::{Election, ReplicaSet};
use crate::protocol::topic_config::TopicKind;

/// What decides the conditions under which a broker serves a partition.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Duty<'a> {
    replicas: &'a [ProcessId],
    min_isr: usize,
    /// The bits of the ISR, if this broker leads.
    led_isr: Option<u16>,
    /// Whether consumers commit their offsets to it, which they do with acks=all.
    has_commits: bool,
}

impl Duty<'_> {
    fn conditions(&self) -> Vec<Condition> {
        let mut conditions = Vec::new();
        for (access, waits_for_isr) in [
            (Access::Single, false),
            (Access::Replicated, true),
            (Access::Subscribed, self.has_commits),
        ] {
            let (eligible, serving) = (Condition::eligible(access), Condition::serving(access));
            let led_isr = self.led_isr.map(ReplicaSet);
            if waits_for_isr {
                conditions.push(eligible.with(self.min_isr, self.replicas.iter().copied()));
                // A write waits for a dead follower until it leaves the ISR.
                conditions.extend(led_isr.map(|isr| {
                    let members = isr.slots().map(|slot| self.replicas[usize::from(slot)]);
                    serving.with(self.min_isr.max(isr.slots().count()), members)
                }));
            } else {
                conditions.push(eligible);
                conditions.extend(led_isr.map(|_| serving));
            }
        }
        conditions
    }
}

/// Producers write only to their own topic. Consumers also read its copies, and commit offsets.
fn export_unneeded(cluster: &Cluster, scrape: &mut Scrape) {
    let topics = &cluster.topics;
    let internal = topics.data().end..topics.partitions();
    let unread = internal.filter(|partition| !topics.of_consumers.contains(partition));
    Report::Unneeded { access: Access::Subscribed, shards: ShardSet::of(unread) }.export(scrape);
    for access in [Access::Single, Access::Replicated] {
        let shards = ShardSet::of(topics.width..topics.partitions());
        Report::Unneeded { access, shards }.export(scrape);
    }
}

pub(super) fn export(cluster: &Cluster, image: &Image, me: ProcessId, scrape: &mut Scrape) {
    if image.partitions.is_empty() {
        return;
    }
    Report::Loaded { shards: cluster.partitions as u64 }.export(scrape);
    if cluster.topics.width < cluster.topics.partitions() {
        export_unneeded(cluster, scrape);
    }

    let mut alike = BTreeMap::<_, ShardSet>::new();
    for (partition, state) in image.states() {
        let Some(slot) = cluster.assignment.slot(partition, me) else { continue };
        if state.isr.has(slot) || cluster.election(image, partition) == Election::Unclean {
            let (topic, _) = cluster.topics.locate(partition);
            let duty = Duty {
                replicas: cluster.assignment.replicas(partition),
                min_isr: usize::try_from(cluster.min_isr(image, partition)).unwrap_or(usize::MAX),
                led_isr: (state.leader == Some(slot)).then_some(state.isr.0),
                has_commits: topic.kind() == TopicKind::ConsumerOffsets,
            };
            alike.entry(duty).or_default().insert(partition);
        }
    }
    for (duty, shards) in alike {
        Report::Shards { shards, conditions: duty.conditions() }.export(scrape);
    }
}
