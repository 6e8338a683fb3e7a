//! Translates consumer groups' offsets, and commits them at the target: `MirrorCheckpointTask`.
//!
//! Upstream follows the topic of offset syncs continuously. This task reads the new ones just
//! before it uses them.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

use super::clusters::{CheckpointStep, Clusters, Step};
use crate::broker::storage::FIRST_OFFSET;
use crate::protocol::offset_syncs::{Mapping, SyncStore};
use crate::protocol::record::{GroupId, Offsets, Value};
use crate::topics::Internal;
use crate::wire::{Batch, Error, GroupRequest, Response, Seek};
use crate::{events, mirror_keys as keys, tags};

const FETCH_OFFSETS: GroupRequest = GroupRequest::FetchOffsets { acknowledged: None };

#[derive(Clone)]
pub(super) struct CheckpointOptions {
    groups: Arc<[GroupId]>,
    emit_interval: SimDuration,
    sync_interval: Option<SimDuration>,
}

impl CheckpointOptions {
    /// `None` if the connector has no task.
    pub(super) fn new(groups: Arc<[GroupId]>, config: &Config) -> Option<CheckpointOptions> {
        let syncs = config.get(keys::SYNC_GROUP_OFFSETS_ENABLED);
        (config.get(keys::EMIT_CHECKPOINTS_ENABLED) && !groups.is_empty()).then(|| {
            CheckpointOptions {
                groups,
                emit_interval: config.get(keys::EMIT_CHECKPOINTS_INTERVAL).max(super::INTERVAL_MIN),
                sync_interval: syncs.then(|| config.get(keys::SYNC_GROUP_OFFSETS_INTERVAL)),
            }
        })
    }
}

#[derive(Clone)]
pub(super) struct CheckpointTask {
    options: CheckpointOptions,
    /// By source partition.
    syncs: OrdMap<usize, SyncStore>,
    syncs_read: usize,
    /// The last of each group and target partition.
    checkpoints: OrdMap<(GroupId, usize), Mapping>,
    is_loaded: bool,
    /// `None` while checkpoints are being made. The next interval begins afterwards.
    emit: Option<Timer>,
    sync: Timer,
}

/// The offset syncs or checkpoints in a batch, each with its group and partition.
fn mappings(batch: &Batch) -> impl Iterator<Item = (GroupId, usize, Mapping)> {
    let lists = batch.entries.iter().filter_map(|entry| {
        let Value::Mappings(group, list) = &entry.value.value else { return None };
        Some(list.iter().map(|(partition, mapping)| (*group, *partition, *mapping)))
    });
    lists.flatten()
}

impl CheckpointTask {
    pub(super) fn start(
        options: CheckpointOptions,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) -> CheckpointTask {
        CheckpointTask::load_checkpoints(clusters, ctx);
        CheckpointTask {
            syncs: OrdMap::new(),
            syncs_read: FIRST_OFFSET,
            checkpoints: OrdMap::new(),
            is_loaded: false,
            emit: Some(ctx.arm(options.emit_interval, Tag::new(tags::EMIT_CHECKPOINTS))),
            sync: Timer::NONE,
            options,
        }
    }

    pub(super) fn stop(&self, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.emit.unwrap_or(Timer::NONE));
        ctx.cancel(self.sync);
        clusters.cancel_calls(|step| matches!(step, Step::Checkpoint(_)), ctx);
    }

    fn load_checkpoints(clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        let (step, flow) = (Step::Checkpoint(CheckpointStep::LoadCheckpoints), clusters.flow);
        clusters.target.read_topic(step, Internal::Checkpoints(flow), Seek::Everything, ctx);
    }

    fn read_syncs(&self, step: CheckpointStep, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        let (topic, seek) = (Internal::OffsetSyncs(clusters.flow), Seek::Offset(self.syncs_read));
        clusters.of_syncs().read_topic(Step::Checkpoint(step), topic, seek, ctx);
    }

    pub(super) fn emit_checkpoints(&self, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        // Translating before all syncs are loaded could move a group backwards.
        if self.is_loaded {
            self.read_syncs(CheckpointStep::ReadSyncs, clusters, ctx);
        }
    }

    pub(super) fn sync_group_offsets(&self, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        for group in self.options.groups.iter().copied() {
            let step = Step::Checkpoint(CheckpointStep::ListTargetOffsets(group));
            if !clusters.has_call(|pending| *pending == step) {
                clusters.target.administer(step, group, FETCH_OFFSETS, ctx);
            }
        }
    }

    fn await_sync(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(interval) = self.options.sync_interval {
            self.sync = ctx.arm(interval, Tag::new(tags::SYNC_GROUP_OFFSETS));
        }
    }

    pub(super) fn on_timer(&mut self, tag: Tag, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        if tag.kind == tags::EMIT_CHECKPOINTS {
            self.emit = None;
            self.emit_checkpoints(clusters, ctx);
        } else if tag.kind == tags::SYNC_GROUP_OFFSETS {
            self.sync_group_offsets(clusters, ctx);
            self.await_sync(ctx);
        }
    }

    fn on_syncs(
        &mut self,
        step: CheckpointStep,
        batch: &Batch,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) {
        if batch.offset == self.syncs_read {
            self.syncs_read += batch.entries.len();
            for (_, partition, sync) in mappings(batch) {
                self.syncs.entry(partition).or_insert_with(|| SyncStore::new(sync)).insert(sync);
            }
        }
        if self.syncs_read < batch.high_watermark {
            self.read_syncs(step, clusters, ctx);
        } else if step == CheckpointStep::LoadSyncs {
            self.is_loaded = true;
            self.await_sync(ctx);
        } else {
            for group in self.options.groups.iter().copied() {
                let step = Step::Checkpoint(CheckpointStep::ListSourceOffsets(group));
                clusters.source.administer(step, group, FETCH_OFFSETS, ctx);
            }
        }
    }

    /// A copy in the source has no syncs in this flow, so its offsets are not translated back.
    fn on_source_offsets(
        &mut self,
        group: GroupId,
        offsets: &Offsets,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) {
        let (flow, mut emitted) = (clusters.flow, Vec::new());
        for (partition, upstream) in offsets.iter().copied() {
            let store = self.syncs.get(&partition);
            let Some(downstream) = store.and_then(|it| it.translate(upstream)) else { continue };
            let (copy, checkpoint) =
                (clusters.target.topics.copy_of(flow, partition), Mapping { upstream, downstream });
            // The store forgets syncs, so a later translation can be worse. Only a rewind of the
            // group may lower its checkpoint.
            let last = self.checkpoints.get(&(group, copy));
            if last.is_none_or(|last| upstream < last.upstream || last.downstream < downstream) {
                self.checkpoints.insert((group, copy), checkpoint);
                emitted.push((copy, checkpoint));
            }
        }
        if !emitted.is_empty() {
            let (step, value) = (
                Step::Checkpoint(CheckpointStep::WriteCheckpoints),
                Value::Mappings(group, emitted.into()),
            );
            clusters.target.write(step, Internal::Checkpoints(flow), value, ctx);
        }
    }

    /// A group that has run at the target may be further than its checkpoints.
    fn on_target_offsets(
        &self,
        group: GroupId,
        current: &Offsets,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) {
        let own = self.checkpoints.range((group, 0)..=(group, usize::MAX));
        let translated = own.map(|((_, partition), mapping)| (*partition, mapping.downstream));
        let offsets = Offsets::from_iter(translated.filter(|(partition, offset)| {
            current.iter().all(|(known, committed)| known != partition || committed < offset)
        }));
        if !offsets.is_empty() {
            let step = Step::Checkpoint(CheckpointStep::AlterOffsets(group));
            clusters.target.administer(
                step,
                group,
                GroupRequest::Commit { by: None, offsets },
                ctx,
            );
        }
    }

    pub(super) fn on_completed(
        &mut self,
        step: CheckpointStep,
        response: &Response,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) {
        match (step, response, response.batch()) {
            (CheckpointStep::LoadCheckpoints, _, Some(batch)) => {
                let stored = mappings(batch).map(|(group, partition, it)| ((group, partition), it));
                self.checkpoints.extend(stored);
                self.read_syncs(CheckpointStep::LoadSyncs, clusters, ctx);
            }
            (CheckpointStep::LoadCheckpoints, _, None) => {
                CheckpointTask::load_checkpoints(clusters, ctx)
            }
            (CheckpointStep::LoadSyncs | CheckpointStep::ReadSyncs, _, Some(batch)) => {
                self.on_syncs(step, batch, clusters, ctx)
            }
            // The topic has lost records.
            (_, _, None) if response.error() == Some(Error::OffsetOutOfRange) => {
                self.syncs_read = FIRST_OFFSET;
                self.read_syncs(step, clusters, ctx);
            }
            (CheckpointStep::LoadSyncs, _, None) => self.read_syncs(step, clusters, ctx),
            (CheckpointStep::ListSourceOffsets(group), Response::Offsets(offsets), _) => {
                self.on_source_offsets(group, offsets, clusters, ctx)
            }
            (CheckpointStep::ListTargetOffsets(group), Response::Offsets(offsets), _) => {
                self.on_target_offsets(group, offsets, clusters, ctx)
            }
            (CheckpointStep::AlterOffsets(group), Response::Offsets(_), _) => {
                events::record(events::GROUP_SYNCED, &[group.0.into()], ctx)
            }
            // The next interval tries again.
            (_, _, _) => {}
        }
    }

    pub(super) fn poll(&mut self, clusters: &Clusters, ctx: &mut Ctx<'_>) {
        let is_emitting = |step: &Step| {
            matches!(
                step,
                Step::Checkpoint(CheckpointStep::ReadSyncs | CheckpointStep::ListSourceOffsets(_))
            )
        };
        if self.emit.is_none() && !clusters.has_call(is_emitting) {
            self.emit = Some(ctx.arm(self.options.emit_interval, Tag::new(tags::EMIT_CHECKPOINTS)));
        }
    }
}
