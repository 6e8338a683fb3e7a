//! Selects edit streams and replays them, for tailing, failover catch-up and startup.
//!
//! Upstream: Hadoop `EditLogTailer.doTailEdits`, `FSImage.loadEdits`, `FSEditLogLoader` (3.4.1).

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::history::{ContentHash, HistoryEvent, Position};

use super::procedures::UNREAD_EDITS;
use super::shared_journal::{Selection, SharedJournal, Stream};
use super::{NameNode, tags};
use crate::protocol::namenode::edit::{Edit, EditOp};
use crate::protocol::namenode::transition::StepOutcome;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    Tail,
    /// A round of `catchupDuringFailover`, with the namesystem lock held.
    CatchUp,
    Start,
    /// `openForWrite`: there must be nothing to read beyond the end.
    CheckStreams,
}

impl Purpose {
    const fn is_promotion(self) -> bool {
        matches!(self, Purpose::CatchUp | Purpose::CheckStreams)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LoadOutcome {
    /// The number of edits applied.
    Loaded(u64),
    /// `EditLogInputException`: a stream failed. The tailer retries.
    StreamError(&'static str),
    /// Any other error, such as an edit that cannot be applied.
    Fatal(&'static str),
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Stage {
    Selecting,
    /// Waiting for the namesystem lock. 3.3.6 instead takes it before selecting.
    Locking(Vec<Stream>),
    Fetching,
    Applying(Arc<[Edit]>),
}

#[derive(Clone, Debug)]
struct Load {
    purpose: Purpose,
    stage: Stage,
    streams: VecDeque<Stream>,
    /// `lastApplied` when the streams were selected.
    from: u64,
    applied: u64,
    /// Whether this load took the namesystem lock.
    locked: bool,
    /// Whether the current stream ended prematurely.
    is_truncated: bool,
}

/// The current load. Loads are numbered so that stale events can be ignored.
#[derive(Clone, Debug, Default)]
pub(super) struct Loader {
    load: Option<Load>,
    number: u64,
    /// Edits that the rounds of a catch-up have applied so far.
    caught_up: u64,
}

impl Loader {
    /// Returns and resets the number of edits applied by catch-up.
    pub(super) const fn take_caught_up(&mut self) -> u64 {
        std::mem::replace(&mut self.caught_up, 0)
    }
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    pub(super) fn begin_load(&mut self, purpose: Purpose, ctx: &mut Ctx<'_>) {
        assert!(self.loader.load.is_none(), "one load at a time");
        self.loader.number += 1;
        self.loader.load = Some(Load {
            purpose,
            stage: Stage::Selecting,
            streams: VecDeque::new(),
            from: self.last_applied,
            applied: 0,
            locked: false,
            is_truncated: false,
        });
        if purpose == Purpose::Tail && self.options.release_3_3 {
            let tag = Tag::with(tags::LOAD_LOCK, self.loader.number);
            ctx.acquire(self.threads().namesystem, tag);
        } else {
            self.select_streams(purpose, ctx);
        }
    }

    /// Replays local edits at startup, when there is no shared journal.
    pub(super) fn begin_local_load(&mut self, edits: Arc<[Edit]>) {
        self.loader.number += 1;
        let new = edits.iter().filter(|edit| self.last_applied < edit.txid).count();
        self.loader.load = Some(Load {
            purpose: Purpose::Start,
            stage: Stage::Applying(edits),
            streams: VecDeque::new(),
            from: self.last_applied,
            applied: 0,
            locked: false,
            is_truncated: false,
        });
        let tag = Tag::with(tags::LOAD_WORK, self.loader.number);
        self.compute(self.options.costs.replay.times(new as u64), tag);
    }

    fn select_streams(&mut self, purpose: Purpose, ctx: &mut Ctx<'_>) {
        let catch_up = self.options.rules.catch_up;
        let (in_progress_ok, only_durable) = match purpose {
            Purpose::Tail => (self.options.in_progress, true),
            Purpose::CatchUp => {
                (self.options.in_progress && catch_up.in_progress, catch_up.only_durable)
            }
            Purpose::Start => (false, false),
            Purpose::CheckStreams => (true, false),
        };
        let from = self.last_applied + 1;
        let shared = self.journals.shared.as_mut().expect("a shared journal exists");
        shared.select(Selection { from, in_progress_ok, only_durable }, ctx);
    }

    /// The tailer has the namesystem lock.
    pub(super) fn on_load_locked(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let current = number == self.loader.number;
        let Some(load) = self.loader.load.as_mut().filter(|_| current) else {
            ctx.release(self.threads().namesystem); // granted to a thread that was interrupted
            return;
        };
        load.locked = true;
        match std::mem::replace(&mut load.stage, Stage::Selecting) {
            Stage::Selecting => self.select_streams(Purpose::Tail, ctx), // 3.3.6
            Stage::Locking(streams) => {
                if load.from == self.last_applied {
                    load.streams = streams.into();
                }
                self.next_stream(ctx);
            }
            Stage::Fetching | Stage::Applying(_) => {
                unreachable!("these stages already hold the lock")
            }
        }
    }

    /// Handles the selected streams. Without a quorum there are none, since `JournalSet` only logs
    /// a warning.
    pub(super) fn on_selected(
        &mut self,
        found: Result<Vec<Stream>, &'static str>,
        ctx: &mut Ctx<'_>,
    ) {
        let number = self.loader.number;
        let Some(load) = &mut self.loader.load else { return };
        let streams = match found {
            Err(reason)
                if load.purpose == Purpose::Tail && !self.options.rules.outlives_lost_quorum =>
            {
                return self.end_load(LoadOutcome::Fatal(reason), ctx);
            }
            Err(reason) if load.purpose.is_promotion() && self.options.rules.reads_or_fails => {
                self.loader.load = None;
                return self.finish_current_step(StepOutcome::Failed(reason), ctx);
            }
            found => found.unwrap_or_default(),
        };
        match load.purpose {
            Purpose::CheckStreams => {
                self.loader.load = None;
                let outcome = if streams.is_empty() { StepOutcome::Done } else { UNREAD_EDITS };
                self.finish_current_step(outcome, ctx);
            }
            Purpose::Tail if !load.locked && !streams.is_empty() => {
                load.stage = Stage::Locking(streams);
                ctx.acquire(self.threads().namesystem, Tag::with(tags::LOAD_LOCK, number));
            }
            Purpose::Tail | Purpose::CatchUp | Purpose::Start => {
                load.streams = streams.into();
                self.next_stream(ctx);
            }
        }
    }

    fn next_stream(&mut self, ctx: &mut Ctx<'_>) {
        let last_applied = self.last_applied;
        let limit = self.options.txns_per_lock;
        let Some(load) = &mut self.loader.load else { return };
        while load.streams.front().is_some_and(|stream| stream.last <= last_applied) {
            load.streams.pop_front();
        }
        match load.streams.pop_front() {
            Some(stream) if load.applied < limit => {
                load.stage = Stage::Fetching;
                let shared = self.journals.shared.as_mut().expect("a shared journal exists");
                shared.fetch(stream, ctx);
            }
            Some(_) | None => {
                let applied = load.applied;
                self.end_load(LoadOutcome::Loaded(applied), ctx);
            }
        }
    }

    pub(super) fn on_fetched(
        &mut self,
        result: Result<Arc<[Edit]>, &'static str>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(load) = &mut self.loader.load else { return };
        match result {
            Err(reason) => self.end_load(LoadOutcome::StreamError(reason), ctx),
            Ok(edits) => {
                let new = edits.iter().filter(|edit| self.last_applied < edit.txid).count();
                load.stage = Stage::Applying(edits);
                let tag = Tag::with(tags::LOAD_WORK, self.loader.number);
                self.compute(self.options.costs.replay.times(new as u64), tag);
            }
        }
    }

    /// Applies the edits read before a stream failed. The next load resumes after them.
    pub(super) fn on_stream_truncated(&mut self, edits: Arc<[Edit]>, ctx: &mut Ctx<'_>) {
        if let Some(load) = &mut self.loader.load {
            load.is_truncated = true;
        }
        self.on_fetched(Ok(edits), ctx);
    }

    /// Applies a stream's edits once their processing time has elapsed.
    pub(super) fn on_replay_timer(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let limit = self.options.txns_per_lock;
        let Some(load) = self.loader.load.as_mut().filter(|_| number == self.loader.number) else {
            return;
        };
        let stage = std::mem::replace(&mut load.stage, Stage::Fetching);
        let Stage::Applying(edits) = stage else { unreachable!("only edit replay uses CPU time") };
        let (max_edits, is_truncated) = (limit.saturating_sub(load.applied), load.is_truncated);
        let before = self.last_applied;
        match self.replay(&edits, max_edits, ctx) {
            Ok(applied) if is_truncated && applied < max_edits => {
                self.fail_stream(
                    before,
                    LoadOutcome::StreamError("an edit log segment ended prematurely"),
                    ctx,
                );
            }
            Ok(applied) => {
                if let Some(load) = &mut self.loader.load {
                    load.applied += applied;
                }
                self.next_stream(ctx);
            }
            Err(reason) => self.fail_stream(before, LoadOutcome::Fatal(reason), ctx),
        }
    }

    /// `loadEditRecords`: applies up to `max_edits` new edits and returns the count.
    fn replay(
        &mut self,
        edits: &[Edit],
        max_edits: u64,
        ctx: &mut Ctx<'_>,
    ) -> Result<u64, &'static str> {
        let first_new = edits.partition_point(|edit| edit.txid <= self.last_applied);
        let mut applied = 0;
        for edit in &edits[first_new..] {
            if applied == max_edits {
                break;
            }
            if edit.txid != self.last_applied + 1 {
                return Err("There is a gap in the edit log");
            }
            if !self.apply(edit, ctx) {
                return Err("an edit could not be applied");
            }
            applied += 1;
        }
        Ok(applied)
    }

    /// Ends a load that failed mid-stream. `before` is the last txid applied before that stream.
    fn fail_stream(&mut self, before: u64, end: LoadOutcome, ctx: &mut Ctx<'_>) {
        if !self.options.rules.counts_part_of_a_stream {
            self.last_applied = before;
        }
        self.end_load(end, ctx);
    }

    /// `applyEditLogOp`.
    pub(super) fn apply(&mut self, edit: &Edit, ctx: &mut Ctx<'_>) -> bool {
        let applied = match edit.op {
            EditOp::StartLogSegment | EditOp::EndLogSegment => true,
            EditOp::Change(change) => {
                let applied = self.namespace.apply(change);
                self.apply_block_change(change, edit.call, ctx.now().monotonic);
                applied
            }
        };
        if let Some(call) = edit.call {
            self.retry_cache.replayed(call, 1, ctx.now().monotonic);
        }
        self.last_applied = edit.txid;
        let (resource, term) = (self.setup.resource, self.log_term());
        let (position, content) = (Position(edit.txid), ContentHash(edit.content()));
        ctx.record(HistoryEvent::Applied { resource, term, position, content });
        self.record_executed(edit.call.map(|call| (call, edit.txid)), ctx);
        if edit.op == EditOp::EndLogSegment {
            self.record_state(ctx);
        }
        applied
    }

    fn end_load(&mut self, end: LoadOutcome, ctx: &mut Ctx<'_>) {
        let load = self.loader.load.take().expect("a load is in progress");
        if load.locked {
            ctx.release(self.threads().namesystem);
        }
        match load.purpose {
            Purpose::Tail => {
                self.count_after_edits(ctx);
                self.on_tailed(end, ctx);
            }
            Purpose::CatchUp => {
                let outcome = match end {
                    LoadOutcome::Loaded(edits) => {
                        self.loader.caught_up += edits;
                        StepOutcome::Applied(edits)
                    }
                    LoadOutcome::StreamError(reason) | LoadOutcome::Fatal(reason) => {
                        StepOutcome::Failed(reason)
                    }
                };
                self.finish_current_step(outcome, ctx);
            }
            Purpose::Start => self.on_start_loaded(end, ctx),
            Purpose::CheckStreams => unreachable!("nothing is loaded"),
        }
    }

    /// Interrupts the tailer's load. The caller holds the namesystem lock, so no edits are being
    /// applied.
    pub(super) fn cancel_load(&mut self, ctx: &mut Ctx<'_>) {
        let Some(load) = self.loader.load.take() else { return };
        assert!(!load.locked, "the interrupting thread holds the namesystem lock");
        let tag = Tag::with(tags::LOAD_LOCK, self.loader.number);
        ctx.cancel_acquire(self.threads().namesystem, tag);
        if load.stage == Stage::Selecting
            && let Some(shared) = &mut self.journals.shared
        {
            shared.cancel_read(ctx);
        }
    }
}
