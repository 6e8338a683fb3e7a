//! The interface to a nameservice's shared edit log, implemented by QJM and NFS.
//!
//! Upstream: Hadoop `JournalManager`, `FileJournalManager`, `QuorumJournalManager`.

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::process::{Input, Tag};

use crate::protocol::namenode::edit::Edit;

/// A readable range of edits (`EditLogInputStream`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stream {
    /// First transaction.
    pub first: u64,
    /// Last transaction that may be read.
    pub last: u64,
    /// Whether more may follow.
    pub in_progress: bool,
}

/// Edits to be flushed.
#[derive(Clone, Debug)]
pub struct FlushBatch {
    /// First txid of the open segment.
    pub segment: u64,
    /// First transaction.
    pub first: u64,
    /// At least one, in order.
    pub edits: Arc<[Edit]>,
    pub bytes: u64,
}

/// Arguments of `selectInputStreams`.
#[derive(Clone, Copy, Debug)]
pub struct Selection {
    /// First transaction wanted.
    pub from: u64,
    /// Whether to include the in-progress segment.
    pub in_progress_ok: bool,
    /// Whether only what a quorum holds may be read.
    pub only_durable: bool,
}

/// The result of a shared journal operation.
#[derive(Clone, Debug)]
pub enum JournalEvent {
    /// Format, recover, start, flush or finalize has ended.
    Ended(Result<(), &'static str>),
    /// The readable streams, or an error if no quorum responded.
    Selected(Result<Vec<Stream>, &'static str>),
    /// The edits of a stream, in order; an error is an `EditLogInputException`.
    Fetched(Result<Arc<[Edit]>, &'static str>),
    /// The edits read before an `EditLogInputException`.
    BrokeOff(Arc<[Edit]>),
    /// Whether the shared volume has free space.
    Probed(bool),
}

/// A journal shared by NameNodes. One write operation and one read at a time; each ends with one
/// event.
pub trait SharedJournal {
    /// The servers whose host names a new instance resolves (`Util.getAddressesList`).
    fn servers(&self) -> &[ProcessId] {
        &[]
    }
    /// A new instance for writing, with new connections (`initJournalsForWrite`).
    fn open_for_write(&mut self, ctx: &mut Ctx<'_>);
    /// The writer is done (`close`, after its last segment was finalized).
    fn close_writer(&mut self, ctx: &mut Ctx<'_>);
    /// Stops the JVM's IPC client, after the journal is closed and no other proxy uses it.
    fn stop_client(&mut self, _ctx: &mut Ctx<'_>) {}
    /// `format`. Does nothing for a file-based journal.
    fn format(&mut self, _ctx: &mut Ctx<'_>) {}
    /// `recoverUnfinalizedSegments`.
    fn recover(&mut self, ctx: &mut Ctx<'_>);
    /// The writer's epoch after recovery, or 0 if the journal has no epochs.
    fn term(&self) -> u64;

    /// Adds the journal's own metrics to the NameNode's.
    fn export_metrics(&self, _scrape: &mut Scrape) {}
    /// `startLogSegment`.
    fn start_segment(&mut self, txid: u64, ctx: &mut Ctx<'_>);
    /// `flushAndSync` of a non-empty buffer.
    fn flush(&mut self, batch: FlushBatch, ctx: &mut Ctx<'_>);
    /// `finalizeLogSegment`.
    fn finalize(&mut self, first: u64, last: u64, ctx: &mut Ctx<'_>);
    /// `purgeLogsOlderThan`. Produces no event.
    fn purge(&mut self, min: u64, ctx: &mut Ctx<'_>);
    /// `selectInputStreams`.
    fn select(&mut self, selection: Selection, ctx: &mut Ctx<'_>);
    /// Reads a stream that was selected.
    fn fetch(&mut self, stream: Stream, ctx: &mut Ctx<'_>);
    /// Cancels the current read, which then produces no event.
    fn cancel_read(&mut self, ctx: &mut Ctx<'_>);
    /// `NameNodeResourceChecker`: starts a free space check. Returns false if the journal is not a
    /// mounted volume.
    fn probe(&mut self, _ctx: &mut Ctx<'_>) -> bool {
        false
    }
    /// Handles an input. Returns false if it is not this journal's.
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool;
    /// The next event.
    fn event(&mut self) -> Option<JournalEvent>;
    /// The name of one of its tags.
    fn tag_name(&self, tag: Tag) -> Option<&'static str>;
}
