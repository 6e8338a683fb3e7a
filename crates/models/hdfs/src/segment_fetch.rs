//! Downloads one edit log segment from a JournalNode over HTTP.
//!
//! Upstream: Hadoop `TransferFsImage.doGetUrl`, `EditLogFileInputStream.URLLog` (3.4.1). Not
//! modelled: body checksums, keep-alive connections.

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use hadr_core::engine::time::SimDuration;

use super::api::journal_http::{JournalHttp, JournalHttpMessage, WantedSegment};
use super::api::qjournal::JOURNAL_HTTP_PORT;
use crate::protocol::namenode::edit::Edit;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FetchTimeouts {
    /// Connect timeout.
    pub open: SimDuration,
    /// Timeout for each chunk of the response.
    pub read: SimDuration,
}

/// Why a fetch failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FetchFailure {
    /// The connection was refused or the host is unreachable.
    NoConnection,
    OpenTimedOut,
    ReadTimedOut,
    /// The segment is missing or ambiguous on the source.
    NotFound,
    /// The connection failed during the transfer.
    Broken,
}

/// The result of passing an input to a [`SegmentFetch`].
#[derive(Clone, Debug)]
pub enum FetchStep {
    /// The input is unrelated to this fetch.
    NotMine,
    /// The fetch is still in progress.
    Goes,
    Ended(Result<Arc<[Edit]>, FetchFailure>),
}

/// A segment download in progress.
#[derive(Clone, Debug)]
pub struct SegmentFetch {
    conn: Conn,
    timer: Timer,
    tag: Tag,
    timeouts: FetchTimeouts,
    wanted: WantedSegment,
    edits: Vec<Edit>,
    connected: bool,
}

impl SegmentFetch {
    /// Starts to fetch a segment. Its timers have the tag `tag`.
    pub fn start(
        from: ProcessId,
        wanted: WantedSegment,
        timeouts: FetchTimeouts,
        tag: Tag,
        ctx: &mut Ctx<'_>,
    ) -> SegmentFetch {
        SegmentFetch {
            conn: ctx.connect_by_name::<JournalHttp>(from, Port(JOURNAL_HTTP_PORT)),
            timer: ctx.arm(timeouts.open, tag),
            tag,
            timeouts,
            wanted,
            edits: Vec::new(),
            connected: false,
        }
    }

    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> FetchStep {
        if conn != self.conn {
            return FetchStep::NotMine;
        }
        ctx.cancel(self.timer);
        match event {
            ConnEvent::Connected => {
                self.connected = true;
                ctx.send::<JournalHttp>(conn, JournalHttpMessage::Get(self.wanted));
                self.await_next_chunk(ctx)
            }
            ConnEvent::Message(slot) => match ctx.take::<JournalHttp>(slot) {
                JournalHttpMessage::Part(edits) => {
                    self.edits.extend_from_slice(&edits);
                    self.await_next_chunk(ctx)
                }
                JournalHttpMessage::End => {
                    ctx.close(conn);
                    FetchStep::Ended(Ok(std::mem::take(&mut self.edits).into()))
                }
                JournalHttpMessage::NotFound => {
                    ctx.close(conn);
                    FetchStep::Ended(Err(FetchFailure::NotFound))
                }
                JournalHttpMessage::Get(_) => self.await_next_chunk(ctx), // no server sends it
            },
            ConnEvent::Drained | ConnEvent::Accepted { .. } => self.await_next_chunk(ctx),
            ConnEvent::Refused | ConnEvent::Unreachable | ConnEvent::TimedOut
                if !self.connected =>
            {
                FetchStep::Ended(Err(FetchFailure::NoConnection))
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => FetchStep::Ended(Err(FetchFailure::Broken)),
        }
    }

    fn await_next_chunk(&mut self, ctx: &mut Ctx<'_>) -> FetchStep {
        self.timer = ctx.arm(self.timeouts.read, self.tag);
        FetchStep::Goes
    }

    /// Aborts the fetch on timeout. The caller must check the timer's tag.
    pub fn on_timer(&self, ctx: &mut Ctx<'_>) -> FetchFailure {
        ctx.abort(self.conn);
        if self.connected { FetchFailure::ReadTimedOut } else { FetchFailure::OpenTimedOut }
    }

    /// The edits received before a failure.
    pub fn into_received(self) -> Vec<Edit> {
        self.edits
    }

    /// Cancels the fetch.
    pub fn stop(&self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        ctx.abort(self.conn);
    }
}
