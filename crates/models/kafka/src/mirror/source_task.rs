//! Copies records: `MirrorSourceTask`, and the `WorkerSourceTask` that runs it.
//!
//! Its consumer retries for ever, so the task outlives any failure of the source or the link. Its
//! position is committed only periodically, so a restart copies records again.

use std::collections::VecDeque;

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::mutation;
use hadr_status::delivery::record_blocked;

use super::clusters::{Clusters, SourceStep, Step};
use crate::client_keys::Reset;
use crate::network::Channel;
use crate::protocol::offset_syncs::{Mapping, SyncWriter};
use crate::protocol::record::{BATCH_BYTES, LogRecord, Offsets, Value, count_fitting};
use crate::topics::Internal;
use crate::wire::{Batch, Error, Response, Seek};
use crate::{events, mirror_keys as keys, tags};

/// `buffer.memory`, in records.
const BUFFERED_MAX: usize = 32 * 1_024;

#[derive(Clone, Copy)]
pub(super) struct SourceOptions {
    reset: Reset,
    lag_max: usize,
    flush_interval: SimDuration,
    delivery_timeout: SimDuration,
    request_bytes_max: u64,
}

impl SourceOptions {
    pub(super) fn new(config: &Config) -> SourceOptions {
        SourceOptions {
            reset: config.get(keys::CONSUMER_AUTO_OFFSET_RESET),
            lag_max: usize::try_from(config.get(keys::OFFSET_LAG_MAX)).unwrap_or(usize::MAX),
            flush_interval: config.get(keys::OFFSET_FLUSH_INTERVAL).max(super::INTERVAL_MIN),
            delivery_timeout: config.get(keys::PRODUCER_DELIVERY_TIMEOUT),
            request_bytes_max: config.get(keys::PRODUCER_MAX_REQUEST_SIZE),
        }
    }
}

#[derive(Clone, Default)]
struct Partition {
    /// Records that the target has not acknowledged, with their offsets in the source.
    buffer: VecDeque<(usize, LogRecord)>,
    is_sending: bool,
    /// The offset after the last fetched record.
    fetched: Option<usize>,
    syncs: SyncWriter,
}

impl Partition {
    /// The offset below which every record is at the target.
    fn copied(&self) -> Option<usize> {
        self.buffer.front().map(|(offset, _)| *offset).or(self.fetched)
    }
}

#[derive(Clone)]
pub(super) struct SourceTask {
    options: SourceOptions,
    partitions: Vec<Partition>,
    committed: Offsets,
    flush: Timer,
    /// Connect does not restart a failed task.
    pub(super) has_failed: bool,
}

impl SourceTask {
    pub(super) fn start(
        options: SourceOptions,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) -> SourceTask {
        SourceTask::load_offsets(clusters, ctx);
        SourceTask {
            options,
            partitions: vec![Partition::default(); clusters.source.topics.width],
            committed: Offsets::default(),
            flush: ctx.arm(options.flush_interval, Tag::new(tags::OFFSET_FLUSH)),
            has_failed: false,
        }
    }

    fn load_offsets(clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        let (step, topic) =
            (Step::Source(SourceStep::LoadOffsets), Internal::SourceOffsets(clusters.flow));
        clusters.target.read_topic(step, topic, Seek::Everything, ctx);
    }

    /// Drops the buffered records, and tries to commit the position before them.
    pub(super) fn stop(&mut self, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.flush);
        clusters.source.library.stop_fetching(ctx);
        clusters.cancel_calls(|step| matches!(step, Step::Source(_)), ctx);
        self.commit(clusters, ctx);
    }

    /// The worker keeps running, and stays in its group.
    pub(super) fn fail(&mut self, error: &str, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        ctx.log_error(error);
        events::record(events::MIRROR_FAILED, &[], ctx);
        record_blocked(clusters.flow, events::MIRROR_FAILED, [0, 0], ctx);
        self.has_failed = true;
        self.stop(clusters, ctx);
    }

    pub(super) fn has_copied(&self, partition: usize, end: usize) -> bool {
        self.partitions[partition].copied().is_some_and(|copied| end <= copied)
    }

    pub(super) fn commit(&mut self, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        // A record that is only fetched would be lost with the worker.
        let position =
            |it: &Partition| mutation!("kafka/mirror-commits-fetched", it.copied(), it.fetched);
        let all = self.partitions.iter().enumerate();
        let offsets =
            Offsets::from_iter(all.filter_map(|(index, it)| Some((index, position(it)?))));
        if !offsets.is_empty() && offsets != self.committed {
            self.committed = offsets.clone();
            let (step, flow) = (Step::Source(SourceStep::CommitOffsets), clusters.flow);
            clusters.target.write(
                step,
                Internal::SourceOffsets(flow),
                Value::Offsets(flow, offsets),
                ctx,
            );
        }
        self.partitions.iter_mut().for_each(|partition| partition.syncs.on_commit());
    }

    pub(super) fn on_timer(&mut self, tag: Tag, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        if tag.kind == tags::OFFSET_FLUSH {
            if !clusters.has_call(|step| *step == Step::Source(SourceStep::CommitOffsets)) {
                self.commit(clusters, ctx);
            }
            self.flush = ctx.arm(self.options.flush_interval, tag);
        }
    }

    /// With the policy `none`, every poll fails, which the task only logs.
    pub(super) fn reset_offset(
        &self,
        partition: usize,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) {
        match self.options.reset.seek() {
            Some(seek) => clusters.source.library.fetcher.seek(partition, seek),
            None => {
                ctx.log_error("Failure during poll: no valid offset");
                record_blocked(
                    clusters.flow,
                    events::MIRROR_WITHOUT_OFFSET,
                    [partition as u64, 0],
                    ctx,
                );
            }
        }
    }

    pub(super) fn on_fetched(
        &mut self,
        index: usize,
        batch: Batch,
        clusters: &Clusters,
        ctx: &mut Ctx<'_>,
    ) {
        let partition = &mut self.partitions[index];
        let expected = partition.fetched.replace(batch.offset + batch.entries.len());
        if let Some(skipped @ 1..) = expected.map(|offset| batch.offset.saturating_sub(offset)) {
            let fields = [index as u64, skipped as u64];
            events::record(events::MIRROR_GAP, &fields, ctx);
            record_blocked(clusters.flow, events::MIRROR_GAP, fields, ctx);
        }

        let records = (batch.offset..).zip(batch.entries);
        let copies = records.filter_map(|(at, entry)| Some((at, copy(entry.value, at, clusters)?)));
        partition.buffer.extend(copies);
    }

    fn on_offsets(&mut self, batch: &Batch, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        for entry in &batch.entries {
            let Value::Offsets(_, offsets) = &entry.value.value else { continue };
            for (partition, offset) in offsets.iter().copied() {
                self.partitions[partition].fetched = Some(offset);
            }
        }
        for (index, partition) in self.partitions.iter().enumerate() {
            match partition.fetched {
                Some(offset) => clusters.source.library.fetcher.seek(index, Seek::Offset(offset)),
                None => self.reset_offset(index, clusters, ctx),
            }
        }
        events::record(events::MIRROR_STARTED, &[self.partitions.len() as u64], ctx);
    }

    pub(super) fn on_completed(
        &mut self,
        step: SourceStep,
        response: &Response,
        clusters: &mut Clusters,
        ctx: &mut Ctx<'_>,
    ) {
        match (step, response) {
            (SourceStep::LoadOffsets, _) => match response.batch() {
                Some(batch) => self.on_offsets(batch, clusters, ctx),
                None => SourceTask::load_offsets(clusters, ctx),
            },
            (SourceStep::Copy(index), Response::Produced(results))
                if response.error().is_none() =>
            {
                let partition = &mut self.partitions[index];
                partition.is_sending = false;
                let ends = results.iter().filter_map(|(_, result)| result.ok());
                for (end, (upstream, _)) in ends.zip(partition.buffer.drain(..results.len())) {
                    let record = Mapping { upstream, downstream: end - 1 };
                    partition.syncs.on_copied(record, self.options.lag_max);
                }
            }
            (SourceStep::Copy(_), _) => {
                let cause = response.error().map_or("no result", Error::name);
                let error = format!("Unrecoverable exception from producer send callback: {cause}");
                self.fail(&error, clusters, ctx);
            }
            (SourceStep::CommitOffsets, Response::Failed(_)) => self.committed = Offsets::default(),
            // A sync that cannot be written is dropped.
            (SourceStep::CommitOffsets | SourceStep::WriteSyncs, _) => {}
        }
    }

    pub(super) fn poll(&mut self, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        if self.has_failed {
            return;
        }
        // A restart does not help, because the task continues at the same record.
        let mut next = self.partitions.iter().filter_map(|partition| partition.buffer.front());
        if next.any(|(_, record)| self.options.request_bytes_max < record.bytes.into()) {
            return self.fail(
                "RecordTooLargeException: the record exceeds max.request.size",
                clusters,
                ctx,
            );
        }

        let (flow, target) = (clusters.flow, &mut clusters.target);
        for (index, partition) in self.partitions.iter_mut().enumerate() {
            // One request at a time keeps the records in order across retries.
            if !partition.is_sending && !partition.buffer.is_empty() {
                partition.is_sending = true;
                let copy = target.topics.copy_of(flow, index);
                let buffered = || partition.buffer.iter().map(|(_, record)| record);
                let batch_bytes = BATCH_BYTES.min(self.options.request_bytes_max);
                let records = buffered().take(count_fitting(buffered(), batch_bytes)).cloned();
                let (step, request) =
                    (Step::Source(SourceStep::Copy(index)), target.produce(copy, records));
                let timeout = self.options.delivery_timeout;
                target.library.call(step, (Channel::Produce, copy), request, timeout, ctx);
            }
        }
        let buffered: usize = self.partitions.iter().map(|it| it.buffer.len()).sum();
        clusters.source.library.fetcher.is_paused = BUFFERED_MAX <= buffered;

        let step = Step::Source(SourceStep::WriteSyncs);
        if self.partitions.iter().any(|it| it.syncs.pending.is_some())
            && !clusters.has_call(|it| *it == step)
        {
            let all = self.partitions.iter_mut().enumerate();
            let syncs = all.filter_map(|(index, it)| Some((index, it.syncs.pending.take()?)));
            let value = Value::Mappings(flow, syncs.collect());
            clusters.of_syncs().write(step, Internal::OffsetSyncs(flow), value, ctx);
        }
    }
}

/// A record that came from the target is not sent back. MirrorMaker cannot tell with the identity
/// policy, so this stands for operators who stop one flow and start the other at the right offset.
fn copy(record: LogRecord, upstream: usize, clusters: &Clusters) -> Option<LogRecord> {
    let (source, target) = (clusters.source.topics.cluster, clusters.target.topics.cluster);
    let origin = if let Value::Copied { origin, .. } = record.value { origin } else { source };
    let is_dropped = mutation!("kafka/mirror-drops-records", false, upstream % 50 == 49);
    let value = Value::Copied { origin, mirror: clusters.flow, upstream };
    (record.is_data() && origin != target && !is_dropped).then_some(LogRecord { value, ..record })
}
