//! JournalNode's HTTP: segments to whoever fetches them.
//!
//! Here: connections, and how far each answer has been sent.
//! Never here: which file a segment is (the JournalNode looks it up).
//! Modelled on: Hadoop `qjournal/server/GetJournalEditServlet.java` (3.4.1).
//! Left out: Jetty's thread pool; the file is read from the page cache, at no cost.

use std::sync::Arc;

use super::HTTP_THROTTLE;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::log::Log;
use crate::engine::process::{Conn, ConnEvent, Port, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;
use crate::protocols::namenode::edit::Edit;
use crate::systems::hdfs::api::journal_http::{JournalHttp, JournalHttpMessage, WantedSegment};
use crate::systems::hdfs::api::qjournal::JOURNAL_HTTP_PORT;

/// `DataTransferThrottler` lets the bytes of so long go at once, and then waits for its end.
const PERIOD: SimDuration = SimDuration::from_millis(500);
/// A part of an answer holds the bytes of a period, within these: the stock `io.file.buffer.size`,
/// and what lets a reader hear something while a long segment comes.
const PART_BYTES: (u64, u64) = (4_096, 1_048_576);

/// What remains of an answer: the file as it was opened, and the next edit.
#[derive(Clone, Debug)]
struct Body {
    edits: Log<Edit>,
    next: usize,
    began: Monotonic,
    sent_bytes: u64,
    /// The number of the pause that it is in.
    paused: Option<u64>,
}

/// A connection's input, understood.
pub(super) enum HttpStep {
    NotMine,
    Goes,
    Asked(Conn, WantedSegment),
}

/// The accept side.
#[derive(Clone, Debug)]
pub(super) struct HttpServer {
    period_bytes: u64,
    /// Counts pauses.
    pauses: u64,
    connections: OrdMap<Conn, Option<Body>>,
}

impl HttpServer {
    /// Each answer goes at `rate` bytes a second at most; 0 is no limit.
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
            return HttpStep::Goes;
        }
        if !self.connections.contains_key(&conn) {
            return HttpStep::NotMine;
        }
        match event {
            ConnEvent::Message(slot) => match ctx.take::<JournalHttp>(slot) {
                JournalHttpMessage::Get(wanted) => HttpStep::Asked(conn, wanted),
                JournalHttpMessage::Part(_)
                | JournalHttpMessage::End
                | JournalHttpMessage::NotFound => HttpStep::Goes, // no client sends it
            },
            ConnEvent::Drained => {
                self.send_on(conn, ctx);
                HttpStep::Goes
            }
            ConnEvent::Accepted { .. } | ConnEvent::Connected => HttpStep::Goes,
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.connections.remove(&conn);
                HttpStep::Goes
            }
        }
    }

    /// Answers with the file, or that there is none.
    pub(super) fn answer(&mut self, conn: Conn, edits: Option<Log<Edit>>, ctx: &mut Ctx<'_>) {
        match edits {
            Some(edits) => {
                let began = ctx.now().monotonic;
                let body = Body { edits, next: 0, began, sent_bytes: 0, paused: None };
                self.connections.insert(conn, Some(body));
                self.send_on(conn, ctx);
            }
            None => ctx.send::<JournalHttp>(conn, JournalHttpMessage::NotFound),
        }
    }

    /// An answer goes on, if its reader is still there.
    pub(super) fn on_pause_over(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let mut bodies =
            self.connections.iter_mut().filter_map(|(conn, body)| Some((*conn, body.as_mut()?)));
        if let Some((conn, body)) = bodies.find(|(_, body)| body.paused == Some(number)) {
            body.paused = None;
            self.send_on(conn, ctx);
        }
    }

    fn send_on(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let Some(Some(body)) = self.connections.get_mut(&conn) else { return };
        while body.next < body.edits.len() {
            if body.paused.is_some() || ctx.is_blocked(conn) {
                return;
            }
            let full = body.sent_bytes + self.period_bytes.clamp(PART_BYTES.0, PART_BYTES.1);
            let part: Arc<[Edit]> = body
                .edits
                .iter_from(body.next)
                .take_while(|edit| {
                    let fits = body.sent_bytes < full;
                    body.sent_bytes += if fits { u64::from(edit.bytes()) } else { 0 };
                    fits
                })
                .copied()
                .collect();
            body.next += part.len();
            if !mutation!("journalnode/no-segment-transfer") {
                ctx.send::<JournalHttp>(conn, JournalHttpMessage::Part(part));
            }
            let due = PERIOD.times(body.sent_bytes / self.period_bytes);
            let pause = due.saturating_sub(ctx.now().monotonic.since(body.began));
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
