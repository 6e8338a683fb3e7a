//! One JournalNode's replica of the shared edit log: epoch promises, request checks and the order
//! of disk writes.
//!
//! Follows Hadoop 3.4.1 `qjournal/server/Journal.java`; see docs/systems/hdfs-journal.md. Storage
//! upgrade and rollback are not modelled, nor is Java `assert`, which is off in production.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::protocol::Sink;
use hadr_core::{log_reason, mutation};

use super::cache::Cache;
pub use super::journal_types::{
    Accepted, BatchPosition, Effect, Fence, Input, JournalRules, JournalSettings, Open, Stored,
    in_order, in_segment,
};
use super::segments::{LogFile, Segments};
use super::{Answer, Call, Epoch, Refusal, RequestInfo, TxId};
use crate::invariants;

/// How the current call continues once its I/O completes.
#[derive(Clone, Debug)]
pub(super) enum Continuation<E> {
    Fencing {
        epoch: Epoch,
        call: Box<Call<E>>,
    },
    NewEpoch {
        epoch: Epoch,
    },
    Writer {
        epoch: Epoch,
        txid: TxId,
    },
    Creating {
        txid: TxId,
    },
    /// `batch` is set if it may only be cached for readers after the sync.
    Syncing {
        last: TxId,
        batch: Option<Batch<E>>,
    },
    Finalizing {
        start: TxId,
        end: TxId,
    },
    SyncingAgain(Accepted),
    Downloading {
        accepted: Accepted,
    },
    Accepting {
        accepted: Accepted,
        downloaded: Option<u64>,
    },
    Formatting {
        namespace: u64,
    },
}

/// One replica of the shared edit log.
#[derive(Clone, Debug)]
pub struct Journal<E> {
    pub(super) settings: JournalSettings,
    // On disk.
    pub(super) namespace: Option<u64>,
    pub(super) is_copied: bool,
    pub(super) promised: Epoch,
    pub(super) writer: Epoch,
    pub(super) committed: Option<TxId>,
    pub(super) segments: Segments,
    pub(super) accepted: OrdMap<TxId, Accepted>,
    pub(super) downloads: OrdMap<(TxId, Epoch), u64>,
    // In memory.
    pub(super) serial: Option<u64>,
    pub(super) open: Option<Open>,
    /// `FileJournalManager#currentInProgress`: the segment that this process started last.
    pub(super) current: Option<TxId>,
    /// Segments whose tail may not be durable: the sync was skipped because a quorum had the edits,
    /// the sync failed, or the file was written before a restart.
    pub(super) unsynced: OrdSet<TxId>,
    pub(super) highest: TxId,
    pub(super) cache: Option<Cache<E>>,
    pub(super) waiting: Option<Continuation<E>>,
}

impl<E: Clone> Journal<E> {
    /// The journal of a JournalNode that has just started.
    #[cold]
    pub fn recovered(
        settings: JournalSettings,
        stored: Stored,
        out: &mut impl Sink<Effect<E>>,
    ) -> Journal<E> {
        let Stored { namespace, is_copied, promised, writer, committed, .. } = stored;
        let mut segments = Segments::found(stored.segments);
        if settings.rules.whole_counts_alone {
            segments.drop_superseded_in_progress();
        }
        let downloads = stored.downloads.into_iter().map(|(at, epoch, n)| ((at, epoch), n));
        let mut journal = Journal {
            settings,
            namespace,
            is_copied,
            promised,
            writer,
            committed,
            segments,
            accepted: stored.accepted.into_iter().collect(),
            downloads: downloads.collect(),
            serial: None,
            open: None,
            current: None,
            unsynced: OrdSet::new(),
            highest: TxId::default(),
            cache: settings.cache_bytes.map(Cache::new),
            waiting: None,
        };
        if let Ok(Some(latest)) = journal.scan_for_latest(out)
            && !mutation!("journalnode/forget-highest-txid")
        {
            journal.highest = latest.last().unwrap_or_default();
        }
        let left_open = journal.segments.iter().filter(|file| file.in_progress);
        journal.unsynced = left_open.map(|file| file.start).collect();
        journal
    }

    /// Starts a call, or continues the current one after its I/O.
    #[inline(always)]
    pub fn step(&mut self, input: Input<E>, out: &mut impl Sink<Effect<E>>) {
        let is_free = self.waiting.is_none();
        match input {
            Input::Called(call) if is_free => self.on_call(call, out),
            Input::Stored { ok } if !is_free => self.on_disk(ok, out),
            Input::Downloaded { edits }
                if let Some(Continuation::Downloading { accepted }) = self.waiting.take() =>
            {
                self.on_downloaded(accepted, edits, out);
            }
            Input::Called(_) | Input::Stored { .. } | Input::Downloaded { .. } => {
                unreachable!("the monitor admits one call at a time")
            }
        }
    }

    /// Marks a segment found at startup as durable.
    pub fn mark_synced(&mut self, start: TxId) {
        self.unsynced.remove(&start);
    }

    /// Corrects the number of edits in the segment at `start` after a failed write.
    pub fn recount(&mut self, start: TxId, edits: u64) {
        self.segments.put(LogFile { start, edits, in_progress: true });
    }

    #[inline(always)]
    fn on_call(&mut self, call: Call<E>, out: &mut impl Sink<Effect<E>>) {
        let unformatted_ok = match &call {
            Call::Heartbeat { .. }
            | Call::IsFormatted
            | Call::Format { .. }
            | Call::JournaledEdits { .. } => true,
            Call::JournalState
            | Call::NewEpoch { .. }
            | Call::StartLogSegment { .. }
            | Call::Journal { .. }
            | Call::FinalizeLogSegment { .. }
            | Call::PrepareRecovery { .. }
            | Call::AcceptRecovery { .. }
            | Call::PurgeLogsOlderThan { .. }
            | Call::EditLogManifest { .. } => false,
        };
        let rejects_unformatted = self.settings.rules.empty_abstains;
        if self.namespace.is_none() && !unformatted_ok && rejects_unformatted {
            return refuse(Refusal::NotFormatted, out);
        }
        let Some(info) = call.info().copied() else { return self.dispatch(call, out) };
        match (self.settings.rules.fence)(info.epoch, self.promised) {
            Fence::Refuse => {
                log_reason!(
                    "refused: epoch {} is below the promised epoch {}",
                    info.epoch.0,
                    self.promised.0
                );
                refuse(Refusal::EpochBelowPromise { promised: self.promised }, out);
            }
            Fence::Keep => self.on_fenced(&info, call, out),
            Fence::Adopt => {
                self.waiting =
                    Some(Continuation::Fencing { epoch: info.epoch, call: Box::new(call) });
                out.ask(Effect::Promise(info.epoch));
            }
        }
    }

    /// The rest of `checkRequest`. The serial and committed txid stay updated even if a later check
    /// fails.
    #[inline(always)]
    fn on_fenced(&mut self, info: &RequestInfo, call: Call<E>, out: &mut impl Sink<Effect<E>>) {
        if let Some(last) = self.serial.filter(|last| info.serial <= *last) {
            log_reason!("refused: IPC serial {} is not above the last one, {last}", info.serial);
            return refuse(Refusal::SerialNotNewer { last }, out);
        }
        self.serial = Some(info.serial);
        if let Some(committed) = info.committed {
            if let Some(stored) = self.committed.filter(|stored| committed < *stored) {
                return refuse(Refusal::CommittedMovedBack { stored }, out);
            }
            self.committed = Some(committed);
            out.ask(Effect::Committed(committed));
        }
        self.dispatch(call, out);
    }

    #[inline(never)]
    fn dispatch(&mut self, call: Call<E>, out: &mut impl Sink<Effect<E>>) {
        match call {
            Call::JournalState => answer(Answer::State { promised: self.promised }, out),
            Call::NewEpoch { namespace, epoch } => self.on_new_epoch(namespace, epoch, out),
            Call::StartLogSegment { info, txid } => self.on_start(&info, txid, out),
            Call::Journal { info, segment, first, edits, bytes } => {
                let position = BatchPosition { segment, first };
                self.on_batch(&info, Batch { position, edits, bytes }, out);
            }
            Call::Heartbeat { .. } => answer(Answer::Done, out),
            Call::FinalizeLogSegment { start, end, .. } => self.on_finalize(start, end, out),
            Call::PrepareRecovery { segment, .. } => self.on_prepare(segment, out),
            Call::AcceptRecovery { info, segment, from } => {
                self.on_accept(Accepted { epoch: info.epoch, segment }, from, out);
            }
            Call::PurgeLogsOlderThan { min, .. } => self.on_purge(min, out),
            Call::IsFormatted => answer(Answer::Formatted(self.namespace.is_some()), out),
            Call::Format { namespace } => self.on_format(namespace, out),
            Call::EditLogManifest { since, in_progress_ok } => {
                let found = self.manifest(since, in_progress_ok, out);
                out.ask(Effect::Answer(found.map(Box::new).map(Answer::Manifest)));
            }
            Call::JournaledEdits { since, max } => {
                let found = self.journaled_edits(since, max);
                out.ask(Effect::Answer(found.map(|edits| Answer::Edits { edits })));
            }
        }
    }

    #[inline(always)]
    fn on_disk(&mut self, ok: bool, out: &mut impl Sink<Effect<E>>) {
        match (ok, self.waiting.take().expect("a call waits")) {
            (true, Continuation::Syncing { last, batch }) => self.on_synced(last, batch, out),
            (true, waiting) => self.on_stored(waiting, out),
            (false, Continuation::Creating { .. }) => mutation!(
                "journalnode/refuse-without-exit",
                out.ask(Effect::Exit),
                refuse(Refusal::DiskFailed, out)
            ),
            (false, Continuation::Syncing { .. }) => {
                self.unsynced.extend(self.open.map(|open| open.start));
                refuse(Refusal::DiskFailed, out);
            }
            (false, _) => refuse(Refusal::DiskFailed, out),
        }
    }

    #[inline(always)]
    fn on_synced(&mut self, last: TxId, batch: Option<Batch<E>>, out: &mut impl Sink<Effect<E>>) {
        self.cache_batch(batch);
        self.finish_batch(last, out);
    }

    #[cold]
    fn on_stored(&mut self, waiting: Continuation<E>, out: &mut impl Sink<Effect<E>>) {
        match waiting {
            Continuation::Fencing { epoch, call } => {
                self.promise(epoch, out);
                let info = *call.info().expect("only requests with an epoch are fenced");
                self.on_fenced(&info, *call, out);
            }
            Continuation::NewEpoch { epoch } => {
                self.promise(epoch, out);
                self.after_new_epoch(out);
            }
            Continuation::Writer { epoch, txid } => {
                self.writer = epoch;
                self.create(txid, out);
            }
            Continuation::Creating { txid } => {
                self.segments.put(LogFile { start: txid, edits: 0, in_progress: true });
                self.open = Some(Open { start: txid, next: txid });
                answer(Answer::Done, out);
            }
            Continuation::Syncing { last, batch } => self.on_synced(last, batch, out),
            Continuation::Finalizing { start, end } => {
                self.unsynced.remove(&start);
                self.on_finalize(start, end, out);
            }
            Continuation::SyncingAgain(accepted) => {
                self.unsynced.remove(&accepted.segment.start);
                self.persist_paxos_data(accepted, None, out);
            }
            Continuation::Accepting { accepted, downloaded } => {
                self.after_accept(accepted, downloaded, out);
            }
            Continuation::Formatting { namespace } => {
                let mut fresh = Stored { namespace: Some(namespace), ..Stored::default() };
                if !self.settings.rules.format_forgets {
                    let Journal { promised, writer, committed, .. } = *self;
                    fresh = Stored { promised, writer, committed, ..fresh };
                }
                *self = Journal::recovered(self.settings, fresh, out);
                answer(Answer::Done, out);
            }
            Continuation::Downloading { .. } => unreachable!("a download is not a disk operation"),
        }
    }

    fn promise(&mut self, epoch: Epoch, out: &mut impl Sink<Effect<E>>) {
        out.invariant(invariants::QJM_PROMISE_NEVER_RETREATS, self.promised <= epoch);
        self.promised = epoch;
        self.serial = None; // a new writer counts from 0 again
    }

    /// `startLogSegment`.
    #[cold]
    fn on_start(&mut self, info: &RequestInfo, txid: TxId, out: &mut impl Sink<Effect<E>>) {
        self.open = None; // aborts any open segment
        match self.check_start(txid) {
            Err(refusal) => return refuse(refusal, out),
            Ok(None) => {}
            Ok(Some(existing)) => out.ask(Effect::Scan { edits: existing.edits }),
        }

        if self.writer == info.epoch {
            self.create(txid, out);
        } else {
            self.waiting = Some(Continuation::Writer { epoch: info.epoch, txid });
            out.ask(Effect::Writer(info.epoch));
        }
    }

    /// An in-progress segment may be replaced only if it holds just its start-of-segment edit.
    fn check_start(&self, txid: TxId) -> Result<Option<LogFile>, Refusal> {
        let existing = self.segments.at(txid)?;
        match existing {
            Some(file) if !file.in_progress => Err(Refusal::SegmentFinalized),
            Some(file) if file.edits != 1 => Err(Refusal::SegmentHasEdits),
            Some(_) | None => Ok(existing),
        }
    }

    fn create(&mut self, txid: TxId, out: &mut impl Sink<Effect<E>>) {
        if self.settings.rules.start_forgets_decision {
            self.forget_accepted(txid, out);
        }
        self.current = Some(txid);
        self.waiting = Some(Continuation::Creating { txid });
        out.ask(Effect::Create(txid));
    }

    pub(super) fn forget_accepted(&mut self, start: TxId, out: &mut impl Sink<Effect<E>>) {
        if self.accepted.remove(&start).is_some() {
            out.ask(Effect::ForgetAccepted(start));
        }
    }

    /// `journal`: append a batch to the open segment.
    fn on_batch(&mut self, info: &RequestInfo, batch: Batch<E>, out: &mut impl Sink<Effect<E>>) {
        let segment = match self.check_batch(info, &batch) {
            Ok(None) => return answer(Answer::Done, out),
            Ok(Some(segment)) => segment,
            Err(refusal) => {
                if let Refusal::WrongSegment { .. } = refusal {
                    self.open = None;
                }
                return refuse(refusal, out);
            }
        };

        out.invariant(invariants::QJM_BATCH_IN_ITS_SEGMENT, segment == batch.position.segment);
        let first = batch.position.first;
        let count = batch.edits.len() as u64;
        let last = first.last_of(count).expect("the batch is not empty");
        let needs_sync = mutation!(
            "journalnode/sync-while-lagging",
            (self.settings.rules.needs_sync)(last, self.committed),
            true
        );
        let waits = needs_sync && self.settings.rules.serves_durable_only;
        let mut to_cache = self.cache.is_some().then(|| batch.clone());
        self.cache_batch(to_cache.take_if(|_| !waits));
        self.segments.grow(segment, count);
        out.ask(Effect::Append { writer: info.epoch, segment, first, edits: batch.edits });

        if needs_sync {
            self.unsynced.remove(&segment);
            self.waiting = Some(Continuation::Syncing { last, batch: to_cache });
            out.ask(Effect::Sync(segment));
        } else {
            self.unsynced.insert(segment);
            self.finish_batch(last, out); // already on a quorum, so skip the fsync
        }
    }

    /// Makes the batch visible to standbys that tail over RPC.
    #[inline(always)]
    fn cache_batch(&mut self, batch: Option<Batch<E>>) {
        if let (Some(cache), Some(batch)) = (&mut self.cache, batch) {
            cache.store(batch.position.first, batch.edits, batch.bytes);
        }
    }

    /// The checks of `journal` after `checkRequest`, in upstream's order. Returns the target
    /// segment, or `None` for an empty batch.
    fn check_batch(&self, info: &RequestInfo, batch: &Batch<E>) -> Result<Option<TxId>, Refusal> {
        if mutation!("journalnode/ignore-writer-epoch", info.epoch != self.writer, false) {
            log_reason!(
                "refused: epoch {} is not the writer's epoch {}",
                info.epoch.0,
                self.writer.0
            );
            return Err(Refusal::NotTheCurrentWriter { writer: self.writer });
        }
        if batch.edits.is_empty() {
            return Ok(None);
        }
        let Some(open) = self.open else { return Err(Refusal::NoSegmentOpen) };
        (self.settings.rules.follows)(open, batch.position)?;
        Ok(Some(open.start))
    }

    #[inline(always)]
    fn finish_batch(&mut self, last: TxId, out: &mut impl Sink<Effect<E>>) {
        let open = self.open.as_mut().expect("a batch is written to an open segment");
        assert!(open.next <= last, "edits are written in order");
        open.next = last.plus(1);
        self.highest = last;
        answer(Answer::Done, out);
    }

    /// `finalizeLogSegment`.
    #[cold]
    fn on_finalize(&mut self, start: TxId, end: TxId, out: &mut impl Sink<Effect<E>>) {
        let is_in_progress = matches!(self.segments.at(start), Ok(Some(file)) if file.in_progress);
        if self.settings.rules.finalize_syncs && self.unsynced.contains(&start) && is_in_progress {
            self.waiting = Some(Continuation::Finalizing { start, end });
            return out.ask(Effect::Sync(start));
        }
        let mut needs_scan = true;
        if let Some(open) = self.open.filter(|open| open.start == start) {
            self.open = None;
            if open.next != end.plus(1) {
                let written = start.last_of(open.next.0 - start.0);
                return refuse(Refusal::WrongEnd { written }, out);
            }
            needs_scan = false;
        }
        match self.segments.at(start) {
            Err(refusal) => return refuse(refusal, out),
            Ok(None) => return refuse(Refusal::NoSuchSegment, out),
            Ok(Some(file)) if file.in_progress => {
                if needs_scan {
                    out.ask(Effect::Scan { edits: file.edits });
                    if file.last() != Some(end) {
                        return refuse(Refusal::WrongEnd { written: file.last() }, out);
                    }
                }
                self.segments.finalize(start, end);
                self.unsynced.remove(&start);
                self.current = self.current.filter(|current| *current != start);
                out.ask(Effect::Finalize { start, end });
            }
            Ok(Some(file)) => {
                let last = file.last().unwrap_or_default();
                if last != end {
                    return refuse(Refusal::FinalizedOtherwise { end: last }, out);
                }
            }
        }
        self.forget_accepted(start, out);
        answer(Answer::Done, out);
    }

    /// All log files, for the syncer and the HTTP side.
    pub const fn segments(&self) -> &Segments {
        &self.segments
    }

    /// Whether `format` was ever done.
    pub const fn is_formatted(&self) -> bool {
        self.namespace.is_some()
    }

    /// `lastPromisedEpoch`.
    pub const fn promised(&self) -> Epoch {
        self.promised
    }

    /// `lastWriterEpoch`.
    pub const fn last_writer(&self) -> Epoch {
        self.writer
    }

    /// `committedTxId`.
    pub const fn committed(&self) -> Option<TxId> {
        self.committed
    }

    /// `highestWrittenTxId`; 0 before the first edit.
    pub const fn highest(&self) -> TxId {
        self.highest
    }

    /// The segment that is open for writing.
    pub const fn open(&self) -> Option<Open> {
        self.open
    }
}

/// The edits of a `journal` call.
#[derive(Clone, Debug)]
pub(super) struct Batch<E> {
    position: BatchPosition,
    edits: Arc<[E]>,
    bytes: u64,
}

#[inline(always)]
pub(super) fn answer<E>(answer: Answer<E>, out: &mut impl Sink<Effect<E>>) {
    out.ask(Effect::Answer(Ok(answer)));
}

#[cold]
pub(super) fn refuse<E>(refusal: Refusal, out: &mut impl Sink<Effect<E>>) {
    out.ask(Effect::Answer(Err(refusal)));
}
