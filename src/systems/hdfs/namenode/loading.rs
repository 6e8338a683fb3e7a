//! Loading: selecting streams of the shared journal and applying their edits.
//!
//! Here: one load at a time, for a tail round, a catch-up, a start, or the check before writing.
//! Never here: when to tail (`tailing`), how streams are found (the shared journal).
//! Modelled on: Hadoop `EditLogTailer.doTailEdits`, `FSImage.loadEdits`, `FSEditLogLoader` (3.4.1).

use std::collections::VecDeque;
use std::sync::Arc;

use super::procedures::STREAM_LEFT;
use super::shared_journal::{Selection, SharedJournal, Stream};
use super::{NameNode, tags};
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::history::{ContentHash, Fact, Position};
use crate::protocols::namenode::edit::{Edit, EditOp};
use crate::protocols::namenode::transition::StepOutcome;

/// For whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    /// A round of the tailer.
    Tail,
    /// A round of `catchupDuringFailover`, with the namesystem lock held.
    CatchUp,
    /// The start of a NameNode.
    Start,
    /// `openForWrite`: there must be nothing to read beyond the end.
    CheckStreams,
}

impl Purpose {
    const fn is_promotion(self) -> bool {
        matches!(self, Purpose::CatchUp | Purpose::CheckStreams)
    }
}

/// How a load ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LoadEnd {
    /// So many edits were applied and there is no more.
    Loaded(u64),
    /// `EditLogInputException`: a stream broke off; a tailer tries again.
    Broken(&'static str),
    /// Any other error: the edits do not fit.
    Unusable(&'static str),
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Stage {
    Selecting,
    /// Waits for the namesystem lock, or (3.3.6) has it before it selects.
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
    /// Whether the stream that is applied ends too soon.
    breaks_off: bool,
}

/// The one load that runs; loads are numbered so that what comes late is known.
#[derive(Clone, Debug, Default)]
pub(super) struct Loader {
    load: Option<Load>,
    number: u64,
    /// Edits that the rounds of a catch-up have applied so far.
    caught_up: u64,
}

impl Loader {
    /// What a catch-up has applied, all rounds together.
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
            breaks_off: false,
        });
        if purpose == Purpose::Tail && self.options.release_3_3 {
            let tag = Tag::with(tags::LOAD_LOCK, self.loader.number);
            ctx.acquire(self.threads().namesystem, tag);
        } else {
            self.select_streams(purpose, ctx);
        }
    }

    /// A start without a shared journal: all that its own directories hold.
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
            breaks_off: false,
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
        let shared = self.journals.shared.as_mut().expect("streams are of the shared journal");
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
            Stage::Fetching | Stage::Applying(_) => unreachable!("they hold the lock"),
        }
    }

    /// What there is to read. Without a quorum that is nothing: `JournalSet` only warns.
    pub(super) fn on_selected(
        &mut self,
        found: Result<Vec<Stream>, &'static str>,
        ctx: &mut Ctx<'_>,
    ) {
        let number = self.loader.number;
        let Some(load) = &mut self.loader.load else { return };
        let streams = match found {
            Err(why)
                if load.purpose == Purpose::Tail && !self.options.rules.outlives_lost_quorum =>
            {
                return self.end_load(LoadEnd::Unusable(why), ctx);
            }
            Err(why) if load.purpose.is_promotion() && self.options.rules.reads_or_fails => {
                self.loader.load = None;
                return self.step_ended(StepOutcome::Failed(why), ctx);
            }
            found => found.unwrap_or_default(),
        };
        match load.purpose {
            Purpose::CheckStreams => {
                self.loader.load = None;
                let outcome = if streams.is_empty() { StepOutcome::Done } else { STREAM_LEFT };
                self.step_ended(outcome, ctx);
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
                let shared = self.journals.shared.as_mut().expect("it gave the stream");
                shared.fetch(stream, ctx);
            }
            Some(_) | None => {
                let applied = load.applied;
                self.end_load(LoadEnd::Loaded(applied), ctx);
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
            Err(why) => self.end_load(LoadEnd::Broken(why), ctx),
            Ok(edits) => {
                let new = edits.iter().filter(|edit| self.last_applied < edit.txid).count();
                load.stage = Stage::Applying(edits);
                let tag = Tag::with(tags::LOAD_WORK, self.loader.number);
                self.compute(self.options.costs.replay.times(new as u64), tag);
            }
        }
    }

    /// What was read before a stream failed is applied, and the next load begins behind it.
    pub(super) fn on_broke_off(&mut self, edits: Arc<[Edit]>, ctx: &mut Ctx<'_>) {
        if let Some(load) = &mut self.loader.load {
            load.breaks_off = true;
        }
        self.on_fetched(Ok(edits), ctx);
    }

    /// The replay of a stream is done.
    pub(super) fn on_load_worked(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let limit = self.options.txns_per_lock;
        let Some(load) = self.loader.load.as_mut().filter(|_| number == self.loader.number) else {
            return;
        };
        let stage = std::mem::replace(&mut load.stage, Stage::Fetching);
        let Stage::Applying(edits) = stage else { unreachable!("only a replay takes work") };
        let (room, breaks_off) = (limit.saturating_sub(load.applied), load.breaks_off);
        let before = self.last_applied;
        match self.replay(&edits, room, ctx) {
            Ok(applied) if breaks_off && applied < room => {
                self.fail_stream(
                    before,
                    LoadEnd::Broken("an edit log segment ended prematurely"),
                    ctx,
                );
            }
            Ok(applied) => {
                if let Some(load) = &mut self.loader.load {
                    load.applied += applied;
                }
                self.next_stream(ctx);
            }
            Err(why) => self.fail_stream(before, LoadEnd::Unusable(why), ctx),
        }
    }

    /// `loadEditRecords`: applies at most `room` edits that are new, and counts them.
    fn replay(
        &mut self,
        edits: &[Edit],
        room: u64,
        ctx: &mut Ctx<'_>,
    ) -> Result<u64, &'static str> {
        let first_new = edits.partition_point(|edit| edit.txid <= self.last_applied);
        let mut applied = 0;
        for edit in &edits[first_new..] {
            if applied == room {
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

    /// A stream whose replay began behind `before` does not come to its end.
    fn fail_stream(&mut self, before: u64, end: LoadEnd, ctx: &mut Ctx<'_>) {
        if !self.options.rules.counts_part_of_a_stream {
            self.last_applied = before;
        }
        self.end_load(end, ctx);
    }

    /// `applyEditLogOp`.
    pub(super) fn apply(&mut self, edit: &Edit, ctx: &mut Ctx<'_>) -> bool {
        let fits = match edit.op {
            EditOp::StartLogSegment | EditOp::EndLogSegment => true,
            EditOp::Change(change) => {
                let fits = self.namespace.apply(change);
                self.change_blocks(change, edit.call, ctx.now().monotonic);
                fits
            }
        };
        if let Some(call) = edit.call {
            self.retry_cache.replayed(call, 1, ctx.now().monotonic);
        }
        self.last_applied = edit.txid;
        let (resource, term) = (self.setup.resource, self.log_term());
        let (position, content) = (Position(edit.txid), ContentHash(edit.content()));
        ctx.note(Fact::Applied { resource, term, position, content });
        self.tell_executed(edit.call.map(|call| (call, edit.txid)), ctx);
        if edit.op == EditOp::EndLogSegment {
            self.tell_state(ctx);
        }
        fits
    }

    fn end_load(&mut self, end: LoadEnd, ctx: &mut Ctx<'_>) {
        let load = self.loader.load.take().expect("a load ends");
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
                    LoadEnd::Loaded(edits) => {
                        self.loader.caught_up += edits;
                        StepOutcome::Applied(edits)
                    }
                    LoadEnd::Broken(why) | LoadEnd::Unusable(why) => StepOutcome::Failed(why),
                };
                self.step_ended(outcome, ctx);
            }
            Purpose::Start => self.on_start_loaded(end, ctx),
            Purpose::CheckStreams => unreachable!("nothing is loaded"),
        }
    }

    /// The tailer is interrupted. (While edits are applied nobody else has the lock to do so.)
    pub(super) fn cancel_load(&mut self, ctx: &mut Ctx<'_>) {
        let Some(load) = self.loader.load.take() else { return };
        assert!(!load.locked, "whoever interrupts holds the namesystem lock");
        let tag = Tag::with(tags::LOAD_LOCK, self.loader.number);
        ctx.give_up(self.threads().namesystem, tag);
        if load.stage == Stage::Selecting
            && let Some(shared) = &mut self.journals.shared
        {
            shared.cancel_read(ctx);
        }
    }
}
