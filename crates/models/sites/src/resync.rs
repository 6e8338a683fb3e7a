//! Gives a new common snapshot to the scheduled DistCp jobs that copy to the site which the
//! applications have left, in a failover or a failback.
//!
//! The applications have modified the jobs' target, so `-diff` cannot copy their directories until
//! a full run has succeeded after their last write there. That run deletes nothing, since only the
//! target has their last files, and another failover may overtake it.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;

use crate::runbook_commands::PendingCommands;
use crate::system::RESYNCHRONIZED;

pub(super) const RESYNC: u32 = 0x58;
const SAVED: u32 = 0x59;
/// The pause before a failed pass is repeated.
const RETRY_DELAY: SimDuration = SimDuration::from_secs(60);

const OWED_FILE: FileName = FileName("resync", 0);

/// The jobs that need a full run. A crash of this process must not leave them failing for ever.
#[derive(Clone, Debug)]
struct Owed(Vec<ProcessId>);

impl Record for Owed {
    fn bytes(&self) -> u32 {
        16
    }
}

#[derive(Clone)]
pub(super) struct Resync {
    jobs: Vec<ProcessId>,
    runs: PendingCommands,
    has_failed: bool,
    timer: Timer,
}

impl Resync {
    pub(super) fn new() -> Resync {
        let (jobs, runs, has_failed) = Default::default();
        Resync { jobs, runs, has_failed, timer: Timer::NONE }
    }

    /// Replaces the pending pass. `delay` covers the writers that still use the old site.
    pub(super) fn schedule(&mut self, jobs: Vec<ProcessId>, delay: SimDuration, ctx: &mut Ctx<'_>) {
        if jobs.is_empty() && self.jobs.is_empty() || mutation!("sites/no-resync") {
            return;
        }
        self.runs.abandon_copies(ctx);
        ctx.cancel(self.timer);
        if !jobs.is_empty() {
            self.timer = ctx.arm(delay, Tag::new(RESYNC));
        }
        ctx.replace(OWED_FILE, Owed(jobs.clone()), Tag::new(SAVED));
        self.jobs = jobs;
    }

    /// Continues after a crash.
    pub(super) fn resume(&mut self, delay: SimDuration, ctx: &mut Ctx<'_>) {
        let owed = ctx.records::<Owed>(OWED_FILE).and_then(|file| file.last());
        self.schedule(owed.map(|it| it.0.clone()).unwrap_or_default(), delay, ctx);
    }

    pub(super) fn postpone(&mut self, ctx: &mut Ctx<'_>) {
        self.timer = ctx.arm(RETRY_DELAY, Tag::new(RESYNC));
    }

    pub(super) fn begin(&mut self, ctx: &mut Ctx<'_>) {
        self.has_failed = false;
        self.runs.copy(&self.jobs, &[], ctx);
    }

    /// Gives up on a job whose host is lost.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        if self.runs.poll(ctx) {
            self.on_run_ended(false, ctx);
        }
    }

    /// Returns `false` for an unrelated connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(result) = self.runs.on_connection(conn, event, ctx) else { return false };
        if let Some(has_succeeded) = result {
            self.on_run_ended(has_succeeded, ctx);
        }
        true
    }

    fn on_run_ended(&mut self, has_succeeded: bool, ctx: &mut Ctx<'_>) {
        self.has_failed |= !has_succeeded;
        if !self.runs.copies_finished() {
            return;
        }
        if self.has_failed {
            return self.postpone(ctx);
        }
        ctx.record(HistoryEvent::Noted { name: RESYNCHRONIZED.event_name(), fields: [0; 4] });
        self.schedule(Vec::new(), SimDuration::ZERO, ctx);
    }
}
