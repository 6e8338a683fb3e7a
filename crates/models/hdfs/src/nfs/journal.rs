//! Implements `SharedJournal` with NFS file operations.
//!
//! Upstream: Hadoop `FileJournalManager`, `EditLogFileOutputStream` (3.4.1).

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Input, Tag};
use hadr_core::model::registry::TracepointSpec;

use super::mount::Mount;
use crate::api::nfs::{FileHandle, NfsOp, NfsResult, NfsSegment};
use crate::namenode::SHARED_JOURNAL_TAGS;
use crate::namenode::shared_journal::{FlushBatch, JournalEvent, Selection, SharedJournal, Stream};

/// What the writing thread waits for.
#[derive(Clone, Debug)]
enum WriteState {
    Idle,
    /// The list of open segments.
    Scanning(u64),
    /// Finalizing them, one after the other.
    Recovering(u64, VecDeque<NfsSegment>),
    /// Any other call.
    Calling(u64),
}

/// What the reading thread waits for.
#[derive(Clone, Copy, Debug)]
enum ReadState {
    Idle,
    Listing(u64, Selection),
    Fetching(u64, Stream),
}

/// A shared edits directory on a filer.
#[derive(Clone, Debug)]
pub struct NfsJournal {
    mount: Mount,
    writing: WriteState,
    reading: ReadState,
    probing: Option<u64>,
    /// The open segment's file.
    open: Option<FileHandle>,
    events: VecDeque<JournalEvent>,
}

pub const RECOVERED: TracepointSpec = TracepointSpec {
    name: "nfs/recovered",
    ends_phase: Some("journal recovery"),
    meaning: "a new writer has finalized the in-progress segments in the shared edits directory",
};

const FAILED: JournalEvent = JournalEvent::Ended(Err("the shared edits directory failed"));

impl NfsJournal {
    /// The directory that `filer` serves.
    pub const fn new(filer: ProcessId) -> NfsJournal {
        NfsJournal {
            mount: Mount::new(filer, SHARED_JOURNAL_TAGS),
            writing: WriteState::Idle,
            reading: ReadState::Idle,
            probing: None,
            open: None,
            events: VecDeque::new(),
        }
    }

    fn write(&mut self, op: NfsOp, ctx: &mut Ctx<'_>) {
        let xid = self.mount.call(op, ctx);
        self.writing = WriteState::Calling(xid);
    }

    fn on_reply(&mut self, xid: u64, result: NfsResult, ctx: &mut Ctx<'_>) {
        if self.probing == Some(xid) {
            self.probing = None;
            return self.events.push_back(JournalEvent::Probed(result == NfsResult::Done));
        }
        match self.reading {
            ReadState::Listing(expected, selection) if expected == xid => {
                self.reading = ReadState::Idle;
                return self
                    .events
                    .push_back(JournalEvent::Selected(Ok(select(result, selection))));
            }
            ReadState::Fetching(expected, stream) if expected == xid => {
                self.reading = ReadState::Idle;
                return self.events.push_back(JournalEvent::Fetched(content(result, stream)));
            }
            ReadState::Idle | ReadState::Listing(..) | ReadState::Fetching(..) => {}
        }
        match std::mem::replace(&mut self.writing, WriteState::Idle) {
            WriteState::Scanning(expected) if expected == xid => match result {
                NfsResult::Listing(segments) => {
                    let open = segments.into_iter().filter(|segment| segment.in_progress);
                    self.recover_next(open.collect(), ctx);
                }
                NfsResult::Created(_)
                | NfsResult::Done
                | NfsResult::Content(_)
                | NfsResult::NoEntry
                | NfsResult::Failed => self.events.push_back(FAILED),
            },
            WriteState::Recovering(expected, rest) if expected == xid => {
                if result == NfsResult::Done {
                    self.recover_next(rest, ctx);
                } else {
                    self.events.push_back(FAILED);
                }
            }
            WriteState::Calling(expected) if expected == xid => self.on_write_reply(&result),
            // A purge, or a read that was interrupted.
            waiting @ (WriteState::Idle
            | WriteState::Scanning(_)
            | WriteState::Recovering(..)
            | WriteState::Calling(_)) => self.writing = waiting,
        }
    }

    /// `recoverUnfinalizedSegments`: finalizes the next open segment at its last edit, or removes
    /// it if empty.
    fn recover_next(&mut self, mut open: VecDeque<NfsSegment>, ctx: &mut Ctx<'_>) {
        let Some(segment) = open.pop_front() else {
            ctx.tracepoint(RECOVERED.tracepoint());
            return self.events.push_back(JournalEvent::Ended(Ok(())));
        };
        let first = segment.first;
        let op = match segment.last {
            Some(last) => NfsOp::Finalize { first, last },
            None => NfsOp::RemoveEmpty { first },
        };
        let xid = self.mount.call(op, ctx);
        self.writing = WriteState::Recovering(xid, open);
    }

    fn on_write_reply(&mut self, result: &NfsResult) {
        let event = match result {
            NfsResult::Created(handle) => {
                self.open = Some(*handle);
                JournalEvent::Ended(Ok(()))
            }
            NfsResult::Done => JournalEvent::Ended(Ok(())),
            NfsResult::Listing(_)
            | NfsResult::Content(_)
            | NfsResult::NoEntry
            | NfsResult::Failed => FAILED,
        };
        self.events.push_back(event);
    }
}

fn select(result: NfsResult, selection: Selection) -> Vec<Stream> {
    let NfsResult::Listing(segments) = result else { return Vec::new() };
    let wanted = segments.into_iter().filter_map(|segment| {
        let NfsSegment { first, last, in_progress } = segment;
        let last = last.filter(|last| selection.from <= *last)?;
        (!in_progress || selection.in_progress_ok).then_some(Stream { first, last, in_progress })
    });
    wanted.collect()
}

fn content(
    result: NfsResult,
    stream: Stream,
) -> Result<std::sync::Arc<[crate::protocol::namenode::edit::Edit]>, &'static str> {
    match result {
        // Ignore edits that an unfenced writer appended after the segment's end.
        NfsResult::Content(edits) => {
            Ok(edits.iter().filter(|edit| edit.txid <= stream.last).copied().collect())
        }
        NfsResult::Created(_)
        | NfsResult::Done
        | NfsResult::Listing(_)
        | NfsResult::NoEntry
        | NfsResult::Failed => Err("a segment of the shared edits directory cannot be read"),
    }
}

impl SharedJournal for NfsJournal {
    fn open_for_write(&mut self, _ctx: &mut Ctx<'_>) {
        self.open = None;
    }

    fn close_writer(&mut self, _ctx: &mut Ctx<'_>) {
        self.open = None;
    }

    fn recover(&mut self, ctx: &mut Ctx<'_>) {
        let xid = self.mount.call(NfsOp::List, ctx);
        self.writing = WriteState::Scanning(xid);
    }

    fn term(&self) -> u64 {
        0
    }

    fn start_segment(&mut self, txid: u64, ctx: &mut Ctx<'_>) {
        self.write(NfsOp::Create { first: txid }, ctx);
    }

    fn flush(&mut self, batch: FlushBatch, ctx: &mut Ctx<'_>) {
        let handle = self.open.expect("a segment is open");
        self.write(NfsOp::Write { handle, edits: batch.edits }, ctx);
    }

    fn finalize(&mut self, first: u64, last: u64, ctx: &mut Ctx<'_>) {
        self.open = None;
        self.write(NfsOp::Finalize { first, last }, ctx);
    }

    fn purge(&mut self, min: u64, ctx: &mut Ctx<'_>) {
        self.mount.call(NfsOp::Purge { min }, ctx);
    }

    fn select(&mut self, selection: Selection, ctx: &mut Ctx<'_>) {
        let xid = self.mount.call(NfsOp::List, ctx);
        self.reading = ReadState::Listing(xid, selection);
    }

    fn fetch(&mut self, stream: Stream, ctx: &mut Ctx<'_>) {
        let xid = self.mount.call(NfsOp::Read { first: stream.first }, ctx);
        self.reading = ReadState::Fetching(xid, stream);
    }

    fn cancel_read(&mut self, _ctx: &mut Ctx<'_>) {
        self.reading = ReadState::Idle;
    }

    fn probe(&mut self, ctx: &mut Ctx<'_>) -> bool {
        self.probing = Some(self.mount.call(NfsOp::Stat, ctx));
        true
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        match input {
            Input::Connection(conn, event) => match self.mount.on_connection(conn, event, ctx) {
                Some(reply) => {
                    if let Some((xid, result)) = reply {
                        self.on_reply(xid, result, ctx);
                    }
                    true
                }
                None => false,
            },
            Input::Timer(tag) => self.mount.on_timer(tag, ctx),
            Input::Started
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => false,
        }
    }

    fn event(&mut self) -> Option<JournalEvent> {
        self.events.pop_front()
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.mount.tag_name(tag)
    }
}
