//! Adapts `QuorumJournal` to the `SharedJournal` trait.
//!
//! Upstream: Hadoop `QuorumJournalManager implements JournalManager`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::process::{Input, Tag};

use super::shared_journal::{FlushBatch, JournalEvent, Selection, SharedJournal, Stream};
use crate::protocol::qjm::TxId;
use crate::protocol::qjm::writer::{Outcome, QuorumFailure};
use crate::quorum_journal::{QuorumEvent, QuorumJournal, Readable};

const fn write_result(outcome: Outcome) -> Result<(), &'static str> {
    match outcome {
        Outcome::Recovered { .. }
        | Outcome::SegmentStarted
        | Outcome::Flushed { .. }
        | Outcome::Finalized
        | Outcome::Formatted => Ok(()),
        Outcome::Failed(QuorumFailure::TimedOut) => Err("timed out waiting for a quorum"),
        Outcome::Failed(QuorumFailure::TooManyFailures { .. }) => {
            Err("too many exceptions to achieve quorum size")
        }
        Outcome::Failed(QuorumFailure::Assertion(_)) => Err("AssertionError in recovery"),
    }
}

const fn stream(readable: Readable) -> Stream {
    Stream { first: readable.start.0, last: readable.end.0, in_progress: readable.in_progress }
}

impl SharedJournal for QuorumJournal {
    fn servers(&self) -> &[ProcessId] {
        self.journal_nodes()
    }

    fn open_for_write(&mut self, ctx: &mut Ctx<'_>) {
        self.open_for_write(ctx);
    }

    fn close_writer(&mut self, ctx: &mut Ctx<'_>) {
        self.close_writer(ctx);
    }

    fn stop_client(&mut self, ctx: &mut Ctx<'_>) {
        self.stop_client(ctx);
    }

    fn format(&mut self, ctx: &mut Ctx<'_>) {
        self.format(ctx);
    }

    fn recover(&mut self, ctx: &mut Ctx<'_>) {
        self.recover(ctx);
    }

    fn term(&self) -> u64 {
        self.epoch().0
    }

    fn start_segment(&mut self, txid: u64, ctx: &mut Ctx<'_>) {
        self.start_log_segment(TxId(txid), ctx);
    }

    fn flush(&mut self, batch: FlushBatch, ctx: &mut Ctx<'_>) {
        let FlushBatch { segment, first, edits, bytes } = batch;
        self.flush(TxId(segment), (TxId(first), edits), bytes, ctx);
    }

    fn finalize(&mut self, first: u64, last: u64, ctx: &mut Ctx<'_>) {
        self.finalize(TxId(first), TxId(last), ctx);
    }

    fn purge(&mut self, min: u64, ctx: &mut Ctx<'_>) {
        self.purge(TxId(min), ctx);
    }

    fn select(&mut self, selection: Selection, ctx: &mut Ctx<'_>) {
        let Selection { from, in_progress_ok, only_durable } = selection;
        self.select(TxId(from), in_progress_ok, only_durable, ctx);
    }

    fn fetch(&mut self, stream: Stream, ctx: &mut Ctx<'_>) {
        let Stream { first, last, in_progress } = stream;
        self.fetch(Readable { start: TxId(first), end: TxId(last), in_progress }, ctx);
    }

    fn cancel_read(&mut self, ctx: &mut Ctx<'_>) {
        self.cancel_read(ctx);
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        self.on_input(input, ctx)
    }

    #[inline]
    fn event(&mut self) -> Option<JournalEvent> {
        self.event().map(|event| match event {
            QuorumEvent::Written(outcome) => JournalEvent::Ended(write_result(outcome)),
            QuorumEvent::Selected(found) => {
                let found = found.map(|found| found.into_iter().map(stream).collect());
                JournalEvent::Selected(
                    found.map_err(|_| "could not read from a quorum of JournalNodes"),
                )
            }
            QuorumEvent::BrokeOff(edits) => JournalEvent::BrokeOff(edits),
            QuorumEvent::Fetched(edits) => {
                JournalEvent::Fetched(edits.map_err(|_| "no JournalNode has the segment"))
            }
        })
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.scrape(scrape);
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.tag_name(tag)
    }
}
