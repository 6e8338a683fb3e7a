//! The QJM client embedded in a NameNode. Connects the `protocol::qjm` writer and reader to RPC,
//! HTTP and timers.
//!
//! Upstream: Hadoop `qjournal/client/QuorumJournalManager.java`, `IPCLoggerChannel.java` (3.4.1).

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Tag, Timer};
use hadr_core::mutation;
use hadr_core::protocol::Outbox;
use hadr_core::rpc::hadoop_ipc::client::TAG_KINDS;

use self::action_checks::ActionChecks;
use self::loggers::{CallOrigin, Loggers};
use self::options::Options;
pub use self::options::QuorumJournalSetup;
use self::writer_sink::WriterSink;
use crate::api::journal_http::WantedSegment;
use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::select::{SelectRequest, Selection, Selector, Stream};
use crate::protocol::qjm::writer::{Outcome, QuorumFailure, Writer};
use crate::protocol::qjm::{Epoch, LoggerId, TxId, select, writer};
use crate::segment_fetch::{FetchFailure, FetchStep, SegmentFetch};

mod action_checks;
mod loggers;
mod metrics;
mod options;
#[cfg(test)]
mod tests;
pub mod tracepoints;
mod writer_sink;

const WRITER_WAIT: u32 = TAG_KINDS;
const READER_WAIT: u32 = TAG_KINDS + 1;
const FETCH: u32 = TAG_KINDS + 2;

/// The number of consecutive `Tag::kind` values that a [`QuorumJournal`] reserves.
pub const QUORUM_JOURNAL_TAG_KINDS: u32 = TAG_KINDS + 3;

/// A readable range of edits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Readable {
    /// First edit.
    pub start: TxId,
    /// Last edit that may be read.
    pub end: TxId,
    /// Whether more may follow.
    pub in_progress: bool,
}

/// The result of a journal operation.
#[derive(Clone, Debug)]
pub enum QuorumEvent {
    /// Recover, start, flush, finalize or format has ended.
    Written(Outcome),
    /// The readable ranges, or an error if no quorum responded.
    Selected(Result<Vec<Readable>, QuorumFailure>),
    /// All edits of a range, or an error if no JournalNode served any.
    Fetched(Result<Arc<[Edit]>, FetchFailure>),
    /// A prefix of a range that no JournalNode served in full.
    BrokeOff(Arc<[Edit]>),
}

/// A fetch in progress, with its fallback sources.
#[derive(Clone, Debug)]
struct Fetching {
    start: TxId,
    end: TxId,
    fallbacks: VecDeque<(LoggerId, TxId)>,
    /// The longest prefix received from a failed source.
    prefix: Arc<[Edit]>,
    fetch: SegmentFetch,
}

/// Edits returned directly by `getJournaledEdits`.
#[derive(Clone, Debug)]
struct RpcEdits {
    start: TxId,
    edits: Arc<[Edit]>,
}

/// A NameNode's QJM client. Supports one write and one read at a time.
///
/// The owner passes it every `Connection` and `Timer` input and then drains
/// [`QuorumJournal::event`].
#[derive(Clone)]
pub struct QuorumJournal {
    setup: Arc<QuorumJournalSetup>,
    options: Arc<Options>,
    tag_base: u32,
    loggers: Loggers,
    writer: Option<Writer<Edit>>,
    checks: ActionChecks,
    /// Incremented for each new writer.
    writer_id: u64,
    /// Closed writers that still have queued calls.
    closed: OrdMap<u64, Writer<Edit>>,
    writer_timer: Timer,
    selector: Selector<Edit>,
    selector_timer: Timer,
    wanted_from: TxId,
    streams: Vec<Stream>,
    rpc_edits: Option<RpcEdits>,
    fetching: Option<Fetching>,
    events: VecDeque<QuorumEvent>,
}

impl QuorumJournal {
    /// Creates an idle client that uses [`QUORUM_JOURNAL_TAG_KINDS`] tag kinds, starting at
    /// `tag_base`.
    pub fn new(setup: QuorumJournalSetup, tag_base: u32) -> QuorumJournal {
        let options = Options::read(&setup);
        QuorumJournal {
            tag_base,
            loggers: Loggers::new(&setup, options.policy, tag_base),
            writer: None,
            checks: ActionChecks::default(),
            writer_id: 0,
            closed: OrdMap::new(),
            writer_timer: Timer::NONE,
            selector: Selector::new(options.select),
            selector_timer: Timer::NONE,
            wanted_from: TxId::default(),
            streams: Vec::new(),
            rpc_edits: None,
            fetching: None,
            events: VecDeque::new(),
            setup: Arc::new(setup),
            options: Arc::new(options),
        }
    }

    pub(crate) fn journal_nodes(&self) -> &[ProcessId] {
        &self.setup.journal_nodes
    }

    /// The next event, in the order in which they happened.
    #[inline]
    pub fn event(&mut self) -> Option<QuorumEvent> {
        self.events.pop_front()
    }

    /// The name of one of its tags, for phases.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.tag_base)? {
            WRITER_WAIT => Some("quorum write time-out"),
            READER_WAIT => Some("quorum read time-out"),
            FETCH => Some("segment transfer time-out"),
            _ => self.loggers.ipc.tag_name(tag),
        }
    }

    // Writing.

    /// `initJournalsForWrite`: a new writer, with new channels and without an epoch.
    pub fn open_for_write(&mut self, ctx: &mut Ctx<'_>) {
        self.close_writer(ctx);
        self.writer_id += 1;
        self.checks = ActionChecks::new(self.setup.journal_nodes.len());
        self.writer = Some(Writer::new(self.options.writer.clone()));
    }

    /// Closes the writer. Calls queued for a slow JournalNode are still delivered, unless it has
    /// since promised a newer epoch.
    pub fn close_writer(&mut self, ctx: &mut Ctx<'_>) {
        let Some(mut writer) = self.writer.take() else { return };
        ctx.cancel(self.writer_timer);
        writer.close();
        if mutation!("qjm/close-drops-queue", !writer.is_idle(), false) {
            self.closed.insert(self.writer_id, writer);
        }
    }

    /// `RPC.stopProxy` on the JVM's last proxy: closes connections and drops queued calls.
    pub fn stop_client(&mut self, ctx: &mut Ctx<'_>) {
        self.loggers.stop(ctx);
        self.closed.clear();
    }

    /// Handles a closed writer's completed call by sending the next one on that channel.
    #[cold]
    fn step_closed_writer(&mut self, number: u64, ended: writer::Input<Edit>, ctx: &mut Ctx<'_>) {
        let Some(writer) = self.closed.get_mut(&number) else { return };
        let mut out = Outbox::default();
        writer.step(ended, ctx.now().monotonic, &mut out);
        if writer.is_idle() {
            self.closed.remove(&number);
        }
        for effect in out.effects {
            if let writer::Effect::Call { logger, call } = effect {
                self.loggers.call(CallOrigin::Writer { writer: number, logger }, call, ctx);
            }
        }
    }

    /// The writer's epoch, or `Epoch::NONE` until a quorum has promised one.
    pub fn epoch(&self) -> Epoch {
        self.writer.as_ref().map_or(Epoch::NONE, Writer::epoch)
    }

    /// `recoverUnfinalizedSegments`.
    pub fn recover(&mut self, ctx: &mut Ctx<'_>) {
        self.write(writer::Input::Recover, ctx);
    }

    /// `startLogSegment`.
    pub fn start_log_segment(&mut self, txid: TxId, ctx: &mut Ctx<'_>) {
        self.write(writer::Input::StartLogSegment { txid }, ctx);
    }

    /// `flushAndSync` of a ready buffer that holds at least one edit.
    pub fn flush(
        &mut self,
        segment: TxId,
        (first, edits): (TxId, Arc<[Edit]>),
        bytes: u64,
        ctx: &mut Ctx<'_>,
    ) {
        self.step_writer(writer::Input::Flush { segment, first, edits, bytes }, ctx);
        self.drain_completed(ctx);
    }

    /// `finalizeLogSegment`.
    pub fn finalize(&mut self, start: TxId, end: TxId, ctx: &mut Ctx<'_>) {
        self.write(writer::Input::Finalize { start, end }, ctx);
    }

    /// `purgeLogsOlderThan`: no event follows.
    pub fn purge(&mut self, min: TxId, ctx: &mut Ctx<'_>) {
        self.write(writer::Input::Purge { min }, ctx);
    }

    /// `format`. Requires an open writer.
    pub fn format(&mut self, ctx: &mut Ctx<'_>) {
        self.write(writer::Input::Format, ctx);
    }

    #[inline(never)]
    fn write(&mut self, input: writer::Input<Edit>, ctx: &mut Ctx<'_>) {
        self.step_writer(input, ctx);
        self.drain_completed(ctx);
    }

    #[inline(always)]
    fn step_writer(&mut self, input: writer::Input<Edit>, ctx: &mut Ctx<'_>) {
        let Some(writer) = &mut self.writer else { return };
        let now = ctx.now().monotonic;
        self.checks.on_input(&input);
        let mut writing = WriterSink {
            checks: &mut self.checks,
            writer: self.writer_id,
            resource: self.setup.resource,
            loggers: &mut self.loggers,
            timer: (&mut self.writer_timer, Tag::new(self.tag_base + WRITER_WAIT)),
            events: &mut self.events,
            ctx,
        };
        writer.step(input, now, &mut writing);
    }

    // Reading.

    /// `selectInputStreams`. Cancels any read in progress.
    pub fn select(
        &mut self,
        from: TxId,
        in_progress_ok: bool,
        only_durable: bool,
        ctx: &mut Ctx<'_>,
    ) {
        self.cancel_read(ctx);
        self.wanted_from = from;
        let over_rpc = self.options.over_rpc;
        let wanted = SelectRequest { from, in_progress_ok, only_durable, over_rpc };
        let mut out = Outbox::default();
        self.selector.select(wanted, ctx.now().monotonic, &mut out);
        self.perform_reads(out, ctx);
        self.drain_completed(ctx);
    }

    /// Reads a range from the last selection, trying its sources in order.
    pub fn fetch(&mut self, range: Readable, ctx: &mut Ctx<'_>) {
        if let Some(rpc_edits) =
            self.rpc_edits.as_ref().filter(|cached| cached.start == range.start)
        {
            let edits = Arc::clone(&rpc_edits.edits);
            return self.events.push_back(QuorumEvent::Fetched(Ok(edits)));
        }
        let stream = self.streams.iter().find(|stream| stream.start == range.start);
        let mut fallbacks: VecDeque<_> =
            stream.map_or(&[][..], |found| &found.sources).to_vec().into();
        let Some(source) = fallbacks.pop_front() else {
            return self.events.push_back(QuorumEvent::Fetched(Err(FetchFailure::NotFound)));
        };
        self.fetch_from(source, (range.start, Arc::default()), fallbacks, ctx);
    }

    fn fetch_from(
        &mut self,
        (logger, end): (LoggerId, TxId),
        (start, prefix): (TxId, Arc<[Edit]>),
        fallbacks: VecDeque<(LoggerId, TxId)>,
        ctx: &mut Ctx<'_>,
    ) {
        let from = self.setup.journal_nodes[logger.index()];
        let wanted = WantedSegment { journal: self.setup.journal, start, in_progress_ok: true };
        let tag = Tag::new(self.tag_base + FETCH);
        let fetch = SegmentFetch::start(from, wanted, self.options.fetch, tag, ctx);
        self.fetching = Some(Fetching { start, end, fallbacks, prefix, fetch });
    }

    /// `RedundantEditLogInputStream`: falls back to the next source after a failure.
    fn on_fetched(&mut self, result: Result<Arc<[Edit]>, FetchFailure>, ctx: &mut Ctx<'_>) {
        let Fetching { start, end, mut fallbacks, mut prefix, fetch } =
            self.fetching.take().expect("a fetch is in flight");
        let wanted = self.wanted_from.0..=end.0;
        let within = |edits: &[Edit]| -> Arc<[Edit]> {
            edits.iter().filter(|edit| wanted.contains(&edit.txid)).copied().collect()
        };
        let (received, failure) = match result {
            // applies if the segment is shorter than listed
            Ok(edits) => (edits, FetchFailure::Broken),
            Err(failure) => (fetch.into_received().into(), failure),
        };
        if received.last().is_some_and(|last| end.0 <= last.txid) {
            return self.events.push_back(QuorumEvent::Fetched(Ok(within(&received))));
        }
        if mutation!("qjm/discard-partial-read", prefix.len() < received.len(), false) {
            prefix = received;
        }
        match fallbacks.pop_front() {
            Some(source) => self.fetch_from(source, (start, prefix), fallbacks, ctx),
            None if prefix.is_empty() => self.events.push_back(QuorumEvent::Fetched(Err(failure))),
            None => self.events.push_back(QuorumEvent::BrokeOff(within(&prefix))),
        }
    }

    /// Cancels the current read, which then produces no event.
    pub fn cancel_read(&mut self, ctx: &mut Ctx<'_>) {
        let mut out = Outbox::default();
        self.selector.stop(&mut out);
        self.perform_reads(out, ctx);
        if let Some(fetching) = self.fetching.take() {
            fetching.fetch.stop(ctx);
        }
        self.events.retain(|event| matches!(event, QuorumEvent::Written(_)));
    }

    fn perform_reads(&mut self, out: Outbox<select::Effect<Edit>>, ctx: &mut Ctx<'_>) {
        for effect in out.effects {
            match effect {
                select::Effect::CallAll { number, call } => {
                    for logger in (0..).map(LoggerId).take(self.setup.journal_nodes.len()) {
                        self.loggers.call(CallOrigin::Reader { number, logger }, call.clone(), ctx);
                    }
                }
                select::Effect::CancelCalls { number } => {
                    let same = |origin: &CallOrigin| match origin {
                        CallOrigin::Reader { number: call_number, .. } => *call_number == number,
                        CallOrigin::Writer { .. } => false,
                    };
                    self.loggers.abandon(same, ctx);
                }
                select::Effect::Arm(duration) => {
                    ctx.rearm(
                        &mut self.selector_timer,
                        duration,
                        Tag::new(self.tag_base + READER_WAIT),
                    );
                }
                select::Effect::Disarm => {
                    ctx.cancel(self.selector_timer);
                }
                select::Effect::Done(result) => {
                    let found = result.map(|selection| self.on_selected(selection));
                    self.events.push_back(QuorumEvent::Selected(found));
                }
            }
        }
    }

    fn on_selected(&mut self, selection: Selection<Edit>) -> Vec<Readable> {
        (self.streams, self.rpc_edits) = (Vec::new(), None);
        match selection {
            Selection::Streams(streams) => {
                self.streams = streams;
                let readable = |stream: &Stream| Readable {
                    start: stream.start,
                    end: stream.end(),
                    in_progress: stream.in_progress,
                };
                self.streams.iter().map(readable).collect()
            }
            Selection::Edits(edits) => {
                let start = self.wanted_from;
                let Some(end) = start.last_of(edits.len() as u64) else { return Vec::new() };
                self.rpc_edits = Some(RpcEdits { start, edits: edits.into() });
                vec![Readable { start, end, in_progress: true }]
            }
        }
    }

    // Inputs.

    /// Handles an input. Returns false if it is not this journal's.
    #[inline(always)]
    pub fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        let handled = match input {
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Started
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => false,
        };
        if handled {
            self.drain_completed(ctx);
        }
        handled
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        if self.loggers.ipc.on_connection(conn, event, ctx) {
            return true;
        }
        let Some(fetching) = &mut self.fetching else { return false };
        match fetching.fetch.on_connection(conn, event, ctx) {
            FetchStep::NotMine => return false,
            FetchStep::Goes => {}
            FetchStep::Ended(result) => self.on_fetched(result, ctx),
        }
        true
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        match tag.kind.checked_sub(self.tag_base) {
            Some(WRITER_WAIT) => self.write(writer::Input::Woke, ctx),
            Some(READER_WAIT) => {
                let mut out = Outbox::default();
                self.selector.step(select::Input::Woke, ctx.now().monotonic, &mut out);
                self.perform_reads(out, ctx);
            }
            Some(FETCH) => {
                if let Some(fetching) = &self.fetching {
                    let failure = fetching.fetch.on_timer(ctx);
                    self.on_fetched(Err(failure), ctx);
                }
            }
            Some(_) | None => return self.loggers.ipc.on_timer(tag, ctx),
        }
        true
    }

    /// Handles completed calls until none remain.
    #[inline(always)]
    fn drain_completed(&mut self, ctx: &mut Ctx<'_>) {
        if self.loggers.ipc.has_completed() {
            self.drain_completed_slow(ctx);
        }
    }

    fn drain_completed_slow(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((origin, result)) = self.loggers.next_completed() {
            match origin {
                CallOrigin::Writer { writer, logger } => {
                    ctx.meter(|meters| metrics::on_response(meters, logger, result.is_ok()));
                    let ended = writer::Input::RpcEnded { logger, result };
                    if writer == self.writer_id && self.writer.is_some() {
                        self.step_writer(ended, ctx);
                    } else {
                        self.step_closed_writer(writer, ended, ctx);
                    }
                }
                CallOrigin::Reader { number, logger } => {
                    let input = select::Input::RpcEnded { number, logger, result };
                    let mut out = Outbox::default();
                    self.selector.step(input, ctx.now().monotonic, &mut out);
                    self.perform_reads(out, ctx);
                }
            }
        }
    }
}
