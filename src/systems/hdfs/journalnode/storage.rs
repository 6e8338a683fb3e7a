//! Storage: what one journal of a JournalNode does on its disk, and what the history hears of it.
//!
//! Here: carrying the journal's wishes out, in order; batches that are not synced yet.
//! Never here: guards and decisions (`protocols::qjm`); callers and the monitor (`held`).
//! Modelled on: Hadoop `qjournal/server/JNStorage.java`, `FileJournalManager.java` (3.4.1).

use std::sync::Arc;

use super::disk::{Files, Number};
use super::options::{JournalSetup, Options};
use super::{ACCEPT_FETCH, DOWNLOAD_DISK, JOURNAL_DISK, WRITEBACK, marks};
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::history::{ContentHash, Fact, Position, ResourceName, Term};
use crate::protocols::namenode::edit::Edit;
use crate::protocols::qjm::journal::Ask;
use crate::protocols::qjm::{Epoch, Reply, SegmentState, TxId};
use crate::systems::hdfs::api::journal_http::WantedSegment;
use crate::systems::hdfs::segment_fetch::SegmentFetch;

/// A batch in the page cache.
#[derive(Clone, Debug)]
struct Unsynced {
    edits: Arc<[Edit]>,
    term: Epoch,
}

/// What the call under way waits for, where the history or a mark wants to know.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Waits {
    Promise(Epoch),
    /// The sync of the segment that begins there.
    Batch(TxId),
    Decision,
    Other,
}

/// The files of one journal, and what is under way to them.
#[derive(Clone)]
pub(super) struct Storage {
    pub(super) files: Files,
    pub(super) resource: ResourceName,
    /// acceptRecovery's download.
    pub(super) fetch: Option<SegmentFetch>,
    options: Arc<Options>,
    waits: Waits,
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
            waits: Waits::Other,
            download: None,
            unsynced: Vec::new(),
            writeback: Vec::new(),
        }
    }

    pub(super) fn tag(&self, kind: u32) -> Tag {
        Tag::with(kind, u64::from(self.files.0.0))
    }

    /// The disk has, or has not, done what the call waits for. If a batch found no room: its
    /// segment, and how many edits that holds.
    #[inline(always)]
    pub(super) fn on_disk(&mut self, ok: bool, ctx: &mut Ctx<'_>) -> Option<(TxId, u64)> {
        match std::mem::replace(&mut self.waits, Waits::Other) {
            Waits::Promise(epoch) => {
                ctx.mark(const { marks::PROMISED.mark() });
                if ok {
                    let (resource, term) = (self.resource, Term(epoch.0));
                    ctx.note(Fact::Promised { resource, term });
                }
            }
            Waits::Batch(start) => {
                ctx.mark(const { marks::SYNCED.mark() });
                if !ok {
                    return Some((start, self.forget_unwritten(start, ctx)));
                }
                self.note_durable(&self.unsynced, ctx);
                self.unsynced.clear();
            }
            Waits::Decision => ctx.mark(const { marks::DECIDED.mark() }),
            Waits::Other => {}
        }
        None
    }

    #[cold]
    fn forget_unwritten(&mut self, start: TxId, ctx: &Ctx<'_>) -> u64 {
        let file = ctx.records::<Edit>(self.files.in_progress(start));
        let edits = file.map_or(0, |edits| edits.len() as u64);
        let is_there = |edit: &Edit| edit.txid < start.0 + edits;
        self.unsynced.retain(|batch| batch.edits.last().is_none_or(is_there));
        edits
    }

    /// The kernel wrote the rest of a finalized segment back.
    pub(super) fn on_writeback(&mut self, ctx: &mut Ctx<'_>) {
        let written = std::mem::take(&mut self.writeback);
        self.note_durable(&written, ctx);
    }

    /// The download lies beside the log; it is synced before it counts.
    pub(super) fn on_fetched(&mut self, edits: &[Edit], ctx: &mut Ctx<'_>) {
        self.fetch = None;
        let (start, epoch) = self.download.expect("a download was asked for");
        let file = self.files.download(start, epoch);
        ctx.remove(file);
        for edit in edits {
            ctx.append(file, *edit);
        }
        ctx.sync(file, self.tag(DOWNLOAD_DISK));
    }

    /// The download is over; how many edits it has, if it `came`. If not, it leaves nothing.
    pub(super) fn end_download(&mut self, came: bool, ctx: &mut Ctx<'_>) -> Option<u64> {
        self.fetch = None;
        let (start, epoch) = self.download.take().expect("a download was asked for");
        let file = self.files.download(start, epoch);
        let edits = ctx.records::<Edit>(file).filter(|_| came).map(|edits| edits.len() as u64);
        if edits.is_none() {
            ctx.remove(file);
        }
        edits
    }

    /// Does what a journal asks of its disk; an answer is given back.
    #[inline(always)] // only the one arm is left where it is asked for
    pub(super) fn perform(&mut self, ask: Ask<Edit>, ctx: &mut Ctx<'_>) -> Option<Reply<Edit>> {
        let (files, disk) = (self.files, self.tag(JOURNAL_DISK));
        match ask {
            Ask::Committed(txid) => ctx.overwrite(files.committed(), Number(txid.0)),
            Ask::Append { writer, segment, first, edits } => {
                let placed = edits.iter().zip(first.0..).all(|(edit, txid)| edit.txid == txid);
                ctx.invariant("model/qjm-edits-at-their-place", placed);
                ctx.append_all(files.in_progress(segment), &edits);
                self.unsynced.push(Unsynced { edits, term: writer });
            }
            Ask::Sync(segment) => {
                self.waits = Waits::Batch(segment);
                ctx.sync(files.in_progress(segment), disk);
            }
            Ask::Scan { edits } => ctx.work_on(self.options.scan_work.times(edits)),
            Ask::MoveAside(start) => ctx.remove(files.in_progress(start)),
            Ask::Finalize { start, end } => {
                let finalized = files.finalized(start, start.through(end));
                ctx.rename(files.in_progress(start), finalized);
                ctx.mark(const { marks::FINALIZED.mark() });
                if !self.unsynced.is_empty() {
                    self.writeback.append(&mut self.unsynced);
                    ctx.sync(finalized, self.tag(WRITEBACK));
                }
            }
            Ask::TakeDownload { start, epoch } => self.take_download(start, epoch, ctx),
            Ask::ForgetAccepted(start) => ctx.remove(files.paxos(start)),
            Ask::Purge(file) => ctx.remove(files.log(&file)),
            Ask::PurgeDownload { start, epoch } => ctx.remove(files.download(start, epoch)),
            Ask::Promise(epoch) => {
                self.waits = Waits::Promise(epoch);
                ctx.replace(files.promised(), Number(epoch.0), disk);
            }
            Ask::Writer(epoch) => ctx.replace(files.writer(), Number(epoch.0), disk),
            Ask::Create(start) => {
                let file = files.in_progress(start);
                if ctx.records::<Edit>(file).is_some() {
                    self.note_truncated(TxId(start.0 - 1), ctx);
                }
                self.unsynced.clear();
                ctx.remove(file);
                ctx.sync(file, disk);
            }
            Ask::Download { from, segment, epoch } => {
                self.download = Some((segment.start, epoch));
                let wanted =
                    WantedSegment { journal: files.0, start: segment.start, in_progress_ok: true };
                let tag = self.tag(ACCEPT_FETCH);
                let timeouts = self.options.accept_timeouts;
                self.fetch = Some(SegmentFetch::start(from, wanted, timeouts, tag, ctx));
            }
            Ask::Accept(accepted) => {
                self.waits = Waits::Decision;
                ctx.replace(files.paxos(accepted.segment.start), accepted, disk);
            }
            Ask::Format { namespace } => {
                files.clear(ctx);
                self.unsynced.clear();
                ctx.replace(files.version(), Number(namespace), disk);
            }
            Ask::Answer(reply) => return Some(reply),
            Ask::Exit => ctx.exit("exit(1): I/O error on a new edit log segment"),
        }
        None
    }

    /// The decided segment replaces what was written here.
    #[cold]
    fn take_download(&mut self, start: TxId, epoch: Epoch, ctx: &mut Ctx<'_>) {
        let (download, log) = (self.files.download(start, epoch), self.files.in_progress(start));
        let before = ctx.records::<Edit>(log).map_or(0, |edits| edits.len());
        let edits: Arc<[Edit]> = match ctx.records::<Edit>(download) {
            Some(edits) => edits.iter().copied().collect(),
            None => Arc::from([]),
        };
        self.unsynced.clear();
        ctx.rename(download, log);
        if edits.len() < before {
            self.note_truncated(TxId(start.0 + edits.len() as u64 - 1), ctx);
        }
        self.note_durable(&[Unsynced { edits, term: epoch }], ctx);
    }

    /// The syncer's download becomes a finalized segment: under the name that the peer listed,
    /// whatever it holds.
    pub(super) fn take_synced(
        &mut self,
        segment: SegmentState,
        promised: Epoch,
        ctx: &mut Ctx<'_>,
    ) {
        let synced = self.files.synced(segment.start);
        let edits = ctx.records::<Edit>(synced);
        let edits: Arc<[Edit]> = edits.map_or(Arc::from([]), |log| log.iter().copied().collect());
        ctx.rename(synced, self.files.finalized(segment.start, segment.edits()));
        // It is no writer's, and must not make a batch look late that was taken in its time.
        let waiting = self.writeback.iter().chain(&self.unsynced).next();
        let term = waiting.map_or(promised, |batch| batch.term);
        self.note_durable(&[Unsynced { edits, term }], ctx);
    }

    #[inline]
    fn note_durable(&self, batches: &[Unsynced], ctx: &mut Ctx<'_>) {
        for batch in batches {
            for edit in batch.edits.iter() {
                ctx.note(Fact::Durable {
                    resource: self.resource,
                    term: Term(batch.term.0),
                    position: Position(edit.txid),
                    content: ContentHash(edit.content()),
                });
            }
        }
    }

    fn note_truncated(&self, keep: TxId, ctx: &mut Ctx<'_>) {
        ctx.note(Fact::Truncated { resource: self.resource, position: Position(keep.0) });
    }
}
