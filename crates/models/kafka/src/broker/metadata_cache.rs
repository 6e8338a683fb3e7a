//! A broker's copy of the metadata, and the updates that it has yet to apply.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::{Ctx, Tag};

use crate::cluster::Cluster;
use crate::protocol::metadata::{Image, MetadataRecord};
use crate::protocol::partition::PartitionState;
use crate::wire::{ClusterView, LeaderAndIsr};
use crate::{metrics, tags};

#[derive(Clone)]
pub(super) enum Update {
    Pushed(LeaderAndIsr),
    Fetched(Vec<MetadataRecord>),
}

#[derive(Clone)]
pub(super) struct MetadataCache {
    cluster: Arc<Cluster>,
    pub(super) me: ProcessId,
    pub(super) image: Image,
    updates: VecDeque<Update>,
    has_changed: bool,
}

impl MetadataCache {
    pub(super) fn new(cluster: Arc<Cluster>, me: ProcessId) -> MetadataCache {
        MetadataCache {
            cluster,
            me,
            image: Image::default(),
            updates: VecDeque::new(),
            has_changed: false,
        }
    }

    pub(super) fn push(&mut self, update: Update, ctx: &mut Ctx<'_>) {
        self.updates.push_back(update);
        if self.updates.len() == 1 {
            self.start_next(ctx);
        }
    }

    fn start_next(&self, ctx: &mut Ctx<'_>) {
        let changes_replica = |(partition, state): &&(usize, PartitionState)| {
            self.cluster.assignment.slot(*partition, self.me).is_some()
                && self.image.state(*partition).partition_epoch < state.partition_epoch
        };
        let count = match self.updates.front() {
            Some(Update::Pushed(request)) => request.states.iter().filter(changes_replica).count(),
            Some(Update::Fetched(records)) => {
                records.iter().flat_map(MetadataRecord::states).filter(changes_replica).count()
            }
            None => return,
        };
        let work = self.cluster.replica_work.times(count.min(self.cluster.partitions) as u64);
        let work = ctx.stretched(work);
        ctx.arm(work, Tag::new(tags::REPLICA_WORK));
    }

    /// Applies the update whose work has ended.
    pub(super) fn apply_next(&mut self, ctx: &mut Ctx<'_>) {
        match self.updates.pop_front().expect("an update is in progress") {
            Update::Pushed(request) => {
                self.image.brokers = request.brokers;
                self.image.configs = request.configs;
                self.image.update(&request.states);
            }
            Update::Fetched(records) => records.iter().for_each(|record| self.image.replay(record)),
        }
        self.has_changed = true;
        self.start_next(ctx);
    }

    fn leader(&self, partition: usize) -> Option<ProcessId> {
        Some(self.cluster.assignment.broker(partition, self.image.state(partition).leader?))
    }

    fn led(&self) -> impl Iterator<Item = (usize, PartitionState)> {
        self.image.states().filter(|(partition, _)| self.leader(*partition) == Some(self.me))
    }

    /// ISR expansions of idle partitions. They have no records, so every live replica is in sync.
    pub(super) fn take_idle_proposals(&mut self) -> Vec<(usize, PartitionState)> {
        if !std::mem::take(&mut self.has_changed) {
            return Vec::new();
        }
        let idle = self.led().filter(|(partition, _)| self.cluster.logs.len() <= *partition);
        let expanded = idle.filter_map(|(partition, state)| {
            let isr =
                state.isr.union(self.image.live_replicas(&self.cluster.assignment, partition));
            (isr != state.isr).then_some((partition, PartitionState { isr, ..state }))
        });
        expanded.collect()
    }

    pub(super) fn view(&self, controller: Option<ProcessId>) -> ClusterView {
        let leader = |partition| {
            let leader = self.leader(partition).filter(|leader| self.image.is_live(*leader));
            (self.image.state(partition).leader_epoch, leader)
        };
        let leaders = (0..self.cluster.logs.len()).map(leader).collect();
        let topics = Some(self.cluster.topics.clone());
        ClusterView { brokers: self.image.live_brokers().collect(), controller, leaders, topics }
    }

    pub(super) fn export_metrics(&self, scrape: &mut Scrape) {
        let (mut led, mut under_replicated, mut under_min_isr) = (0_usize, 0, 0);
        for (partition, PartitionState { isr, .. }) in self.led() {
            led += 1;
            under_replicated += usize::from(isr != self.cluster.assignment.all_replicas(partition));
            under_min_isr +=
                usize::from(isr.count() < self.cluster.min_isr(&self.image, partition));
        }
        scrape.add(metrics::LEADERS, led);
        scrape.add(metrics::UNDER_REPLICATED, under_replicated);
        scrape.add(metrics::UNDER_MIN_ISR, under_min_isr);
    }
}
