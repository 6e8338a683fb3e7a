//! The JournalNode's HTTP server, which streams segments with throttling.
//!
//! Upstream: Hadoop `qjournal/server/GetJournalEditServlet.java` (3.4.1). Jetty's thread pool is
//! not modelled, and reads come from the page cache at no cost.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag};
use hadr_core::engine::storage::log::Log;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::HTTP_THROTTLE;
use super::stored_edit::StoredEdit;
use crate::api::journal_http::{JournalHttp, JournalHttpMessage, WantedSegment};
use crate::api::qjournal::JOURNAL_HTTP_PORT;
use crate::protocol::namenode::edit::Edit;

/// `DataTransferThrottler` sends one period's bytes at once, then sleeps until the period ends.
const PERIOD: SimDuration = SimDuration::from_millis(500);
/// Bounds on the chunk size. The minimum is the default `io.file.buffer.size`. The maximum lets a
/// reader see progress during a long segment.
const PART_BYTES: (u64, u64) = (4_096, 1_048_576);

/// A response in progress, using the file's contents at the time it was opened.
#[derive(Clone, Debug)]
struct Body {
    edits: Log<StoredEdit>,
    next: usize,
    started_at: Monotonic,
    sent_bytes: u64,
    /// The id of the current throttle pause.
    paused: Option<u64>,
}

pub(super) enum HttpStep {
    Unrelated,
    Handled,
    Request(Conn, WantedSegment),
}

#[derive(Clone, Debug)]
pub(super) struct HttpServer {
    period_bytes: u64,
    /// The last pause id allocated.
    pauses: u64,
    connections: OrdMap<Conn, Option<Body>>,
}

impl HttpServer {
    /// `rate` limits each response, in bytes/s. 0 means unlimited.
    pub(super) fn listen(rate: u64, ctx: &mut Ctx<'_>) -> HttpServer {
        ctx.listen::<JournalHttp>(Port(JOURNAL_HTTP_PORT));
        let period_bytes = if rate == 0 { u64::MAX } else { rate.div_ceil(2) };
        HttpServer { period_bytes, pauses: 0, connections: OrdMap::new() }
    }

    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> HttpStep {
        if let ConnEvent::Accepted { port: Port(JOURNAL_HTTP_PORT), .. } = event {
            self.connections.insert(conn, None);
            return HttpStep::Handled;
        }
        if !self.connections.contains_key(&conn) {
            return HttpStep::Unrelated;
        }
        match event {
            ConnEvent::Message(slot) => match ctx.take::<JournalHttp>(slot) {
                JournalHttpMessage::Get(wanted) => HttpStep::Request(conn, wanted),
                JournalHttpMessage::Part(_)
                | JournalHttpMessage::End
                | JournalHttpMessage::NotFound => HttpStep::Handled, // no client sends it
            },
            ConnEvent::Drained => {
                self.send_chunks(conn, ctx);
                HttpStep::Handled
            }
            ConnEvent::Accepted { .. } | ConnEvent::Connected => HttpStep::Handled,
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.connections.remove(&conn);
                HttpStep::Handled
            }
        }
    }

    /// Streams `edits`, or responds with 404.
    pub(super) fn respond(
        &mut self,
        conn: Conn,
        edits: Option<Log<StoredEdit>>,
        ctx: &mut Ctx<'_>,
    ) {
        match edits {
            Some(edits) => {
                let started_at = ctx.now().monotonic;
                let body = Body { edits, next: 0, started_at, sent_bytes: 0, paused: None };
                self.connections.insert(conn, Some(body));
                self.send_chunks(conn, ctx);
            }
            None => ctx.send::<JournalHttp>(conn, JournalHttpMessage::NotFound),
        }
    }

    /// Resumes a throttled response if its connection is still open.
    pub(super) fn on_throttle_timer(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let mut bodies =
            self.connections.iter_mut().filter_map(|(conn, body)| Some((*conn, body.as_mut()?)));
        if let Some((conn, body)) = bodies.find(|(_, body)| body.paused == Some(number)) {
            body.paused = None;
            self.send_chunks(conn, ctx);
        }
    }

    fn send_chunks(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let Some(Some(body)) = self.connections.get_mut(&conn) else { return };
        while body.next < body.edits.len() {
            if body.paused.is_some() || ctx.is_blocked(conn) {
                return;
            }
            let full = body.sent_bytes + self.period_bytes.clamp(PART_BYTES.0, PART_BYTES.1);
            let part: Arc<[Edit]> = body
                .edits
                .iter_from(body.next)
                .map(StoredEdit::edit)
                .take_while(|edit| {
                    let fits = body.sent_bytes < full;
                    body.sent_bytes += if fits { u64::from(edit.bytes()) } else { 0 };
                    fits
                })
                .collect();
            body.next += part.len();
            if !mutation!("journalnode/no-segment-transfer") {
                ctx.send::<JournalHttp>(conn, JournalHttpMessage::Part(part));
            }
            let due = PERIOD.times(body.sent_bytes / self.period_bytes);
            let pause = due.saturating_sub(ctx.now().monotonic.since(body.started_at));
            if !pause.is_zero() && body.next < body.edits.len() {
                self.pauses += 1;
                body.paused = Some(self.pauses);
                ctx.arm(pause, Tag::with(HTTP_THROTTLE, self.pauses));
            }
        }
        ctx.send::<JournalHttp>(conn, JournalHttpMessage::End);
        self.connections.insert(conn, None);
    }
}
