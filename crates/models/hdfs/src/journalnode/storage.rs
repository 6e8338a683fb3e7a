//! Executes a journal's disk effects in order, and records in the history when edits become
//! durable.
//!
//! Upstream: Hadoop `qjournal/server/JNStorage.java`, `FileJournalManager.java` (3.4.1).

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::history::{ContentHash, HistoryEvent, Position, ResourceName, Term};

use super::disk::{Files, Number};
use super::options::{JournalSetup, Options};
use super::stored_edit::StoredEdit;
use super::{ACCEPT_FETCH, DOWNLOAD_DISK, JOURNAL_DISK, WRITEBACK, tracepoints};
use crate::api::journal_http::WantedSegment;
use crate::invariants;
use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::journal::Effect;
use crate::protocol::qjm::{Epoch, Reply, SegmentState, TxId};
use crate::segment_fetch::SegmentFetch;

/// A batch in the page cache.
#[derive(Clone, Debug)]
struct Unsynced {
    edits: Arc<[Edit]>,
    term: Epoch,
}

/// The pending disk write, which determines the event or tracepoint to record on completion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PendingWrite {
    Promise(Epoch),
    /// A sync of the segment that starts at this txid.
    Batch(TxId),
    Decision,
    Other,
}

/// A journal's files and pending writes.
#[derive(Clone)]
pub(super) struct Storage {
    pub(super) files: Files,
    pub(super) resource: ResourceName,
    /// acceptRecovery's download.
    pub(super) fetch: Option<SegmentFetch>,
    options: Arc<Options>,
    pending: PendingWrite,
    download: Option<(TxId, Epoch)>,
    unsynced: Vec<Unsynced>,
    /// Batches of a finalized segment that the kernel writes back by itself.
    writeback: Vec<Unsynced>,
}

impl Storage {
    pub(super) const fn new(setup: &JournalSetup, options: Arc<Options>) -> Storage {
        Storage {
            files: Files(setup.id),
            resource: setup.resource,
            fetch: None,
            options,
            pending: PendingWrite::Other,
            download: None,
            unsynced: Vec::new(),
            writeback: Vec::new(),
        }
    }

    pub(super) fn tag(&self, kind: u32) -> Tag {
        Tag::with(kind, u64::from(self.files.0.0))
    }

    /// Handles a disk completion. If a batch failed to sync, returns its segment and the number of
    /// edits actually stored.
    #[inline(always)]
    pub(super) fn on_disk(&mut self, ok: bool, ctx: &mut Ctx<'_>) -> Option<(TxId, u64)> {
        match std::mem::replace(&mut self.pending, PendingWrite::Other) {
            PendingWrite::Promise(epoch) => {
                ctx.tracepoint(const { tracepoints::PROMISED.tracepoint() });
                if ok {
                    let (resource, term) = (self.resource, Term(epoch.0));
                    ctx.record(HistoryEvent::Promised { resource, term });
                }
            }
            PendingWrite::Batch(start) => {
                ctx.tracepoint(const { tracepoints::SYNCED.tracepoint() });
                if !ok {
                    return Some((start, self.forget_unwritten(start, ctx)));
                }
                self.record_durable(&self.unsynced, ctx);
                self.unsynced.clear();
            }
            PendingWrite::Decision => ctx.tracepoint(const { tracepoints::DECIDED.tracepoint() }),
            PendingWrite::Other => {}
        }
        None
    }

    #[cold]
    fn forget_unwritten(&mut self, start: TxId, ctx: &Ctx<'_>) -> u64 {
        let file = ctx.records::<StoredEdit>(self.files.in_progress(start));
        let edits = file.map_or(0, |edits| edits.len() as u64);
        let is_stored = |edit: &Edit| edit.txid < start.0 + edits;
        self.unsynced.retain(|batch| batch.edits.last().is_none_or(is_stored));
        edits
    }

    /// The kernel wrote the rest of a finalized segment back.
    pub(super) fn on_writeback(&mut self, ctx: &mut Ctx<'_>) {
        let written = std::mem::take(&mut self.writeback);
        self.record_durable(&written, ctx);
    }

    /// Writes a downloaded segment to a temporary file and syncs it.
    pub(super) fn on_fetched(&mut self, edits: &[Edit], ctx: &mut Ctx<'_>) {
        self.fetch = None;
        let (start, epoch) = self.download.expect("a download is pending");
        let file = self.files.download(start, epoch);
        ctx.remove(file);
        for edit in StoredEdit::each_of(edits.into()) {
            ctx.append(file, edit);
        }
        ctx.sync(file, self.tag(DOWNLOAD_DISK));
    }

    /// Returns the downloaded edit count, or deletes the temporary file on failure.
    pub(super) fn end_download(&mut self, succeeded: bool, ctx: &mut Ctx<'_>) -> Option<u64> {
        self.fetch = None;
        let (start, epoch) = self.download.take().expect("a download is pending");
        let file = self.files.download(start, epoch);
        let edits =
            ctx.records::<StoredEdit>(file).filter(|_| succeeded).map(|edits| edits.len() as u64);
        if edits.is_none() {
            ctx.remove(file);
        }
        edits
    }

    /// Executes an effect. Returns the reply if the effect is a response.
    #[inline(always)] // reduces to a single match arm at each call site
    pub(super) fn perform(
        &mut self,
        effect: Effect<Edit>,
        ctx: &mut Ctx<'_>,
    ) -> Option<Reply<Edit>> {
        let (files, disk) = (self.files, self.tag(JOURNAL_DISK));
        match effect {
            Effect::Committed(txid) => ctx.overwrite(files.committed(), Number(txid.0)),
            Effect::Append { writer, segment, first, edits } => {
                let txids_match = edits.iter().zip(first.0..).all(|(edit, txid)| edit.txid == txid);
                ctx.invariant(invariants::QJM_EDITS_AT_THEIR_PLACE, txids_match);
                StoredEdit::append_batch(files.in_progress(segment), Arc::clone(&edits), ctx);
                self.unsynced.push(Unsynced { edits, term: writer });
            }
            Effect::Sync(segment) => {
                self.pending = PendingWrite::Batch(segment);
                ctx.sync(files.in_progress(segment), disk);
            }
            Effect::Scan { edits } => ctx.work_on(self.options.scan_work.times(edits)),
            Effect::MoveAside(start) => ctx.remove(files.in_progress(start)),
            Effect::Finalize { start, end } => {
                let finalized = files.finalized(start, start.through(end));
                ctx.rename(files.in_progress(start), finalized);
                ctx.tracepoint(const { tracepoints::FINALIZED.tracepoint() });
                if !self.unsynced.is_empty() {
                    self.writeback.append(&mut self.unsynced);
                    ctx.sync(finalized, self.tag(WRITEBACK));
                }
            }
            Effect::TakeDownload { start, epoch } => self.take_download(start, epoch, ctx),
            Effect::ForgetAccepted(start) => ctx.remove(files.paxos(start)),
            Effect::Purge(file) => ctx.remove(files.log(&file)),
            Effect::PurgeDownload { start, epoch } => ctx.remove(files.download(start, epoch)),
            Effect::Promise(epoch) => {
                self.pending = PendingWrite::Promise(epoch);
                ctx.replace(files.promised(), Number(epoch.0), disk);
            }
            Effect::Writer(epoch) => ctx.replace(files.writer(), Number(epoch.0), disk),
            Effect::Create(start) => {
                let file = files.in_progress(start);
                if ctx.records::<StoredEdit>(file).is_some() {
                    self.record_truncated(TxId(start.0 - 1), ctx);
                }
                self.unsynced.clear();
                ctx.remove(file);
                ctx.sync(file, disk);
            }
            Effect::Download { from, segment, epoch } => {
                self.download = Some((segment.start, epoch));
                let wanted =
                    WantedSegment { journal: files.0, start: segment.start, in_progress_ok: true };
                let tag = self.tag(ACCEPT_FETCH);
                let timeouts = self.options.accept_timeouts;
                self.fetch = Some(SegmentFetch::start(from, wanted, timeouts, tag, ctx));
            }
            Effect::Accept(accepted) => {
                self.pending = PendingWrite::Decision;
                ctx.replace(files.paxos(accepted.segment.start), accepted, disk);
            }
            Effect::Format { namespace } => {
                files.clear(ctx);
                self.unsynced.clear();
                ctx.replace(files.version(), Number(namespace), disk);
            }
            Effect::Answer(reply) => return Some(reply),
            Effect::Exit => ctx.exit("exit(1): I/O error on a new edit log segment"),
        }
        None
    }

    /// Replaces the local segment with the one chosen by recovery.
    #[cold]
    fn take_download(&mut self, start: TxId, epoch: Epoch, ctx: &mut Ctx<'_>) {
        let (download, log) = (self.files.download(start, epoch), self.files.in_progress(start));
        let before = ctx.records::<StoredEdit>(log).map_or(0, |edits| edits.len());
        let edits: Arc<[Edit]> = match ctx.records::<StoredEdit>(download) {
            Some(edits) => edits.iter().map(StoredEdit::edit).collect(),
            None => Arc::from([]),
        };
        self.unsynced.clear();
        ctx.rename(download, log);
        if edits.len() < before {
            self.record_truncated(TxId(start.0 + edits.len() as u64 - 1), ctx);
        }
        self.record_durable(&[Unsynced { edits, term: epoch }], ctx);
    }

    /// Finalizes the syncer's download under the name that the peer listed, without checking its
    /// contents.
    pub(super) fn take_synced(
        &mut self,
        segment: SegmentState,
        promised: Epoch,
        ctx: &mut Ctx<'_>,
    ) {
        let synced = self.files.synced(segment.start);
        let edits = ctx.records::<StoredEdit>(synced);
        let edits: Arc<[Edit]> =
            edits.map_or(Arc::from([]), |log| log.iter().map(StoredEdit::edit).collect());
        ctx.rename(synced, self.files.finalized(segment.start, segment.edits()));
        // These edits have no writer epoch. Use that of the oldest unsynced batch, so that the
        // batch does not appear stale when it becomes durable.
        let waiting = self.writeback.iter().chain(&self.unsynced).next();
        let term = waiting.map_or(promised, |batch| batch.term);
        self.record_durable(&[Unsynced { edits, term }], ctx);
    }

    #[inline]
    fn record_durable(&self, batches: &[Unsynced], ctx: &mut Ctx<'_>) {
        for batch in batches {
            for edit in batch.edits.iter() {
                ctx.record(HistoryEvent::Durable {
                    resource: self.resource,
                    term: Term(batch.term.0),
                    position: Position(edit.txid),
                    content: ContentHash(edit.content()),
                });
            }
        }
    }

    fn record_truncated(&self, keep: TxId, ctx: &mut Ctx<'_>) {
        ctx.record(HistoryEvent::Truncated { resource: self.resource, position: Position(keep.0) });
    }
}
