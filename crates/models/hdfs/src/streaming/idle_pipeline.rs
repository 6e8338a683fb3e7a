//! Lets sparse mode omit the heartbeats of a log's idle pipeline.
//!
//! The engine suspends only timers with short periods. It is therefore given a fraction of the
//! heartbeat interval, and a resumed timer sleeps on until a heartbeat is really due.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::time::{Monotonic, SimDuration};

use super::io::Io;

/// The longest period that the engine accepts.
const STEP_MAX: SimDuration = SimDuration::from_secs(5);

#[derive(Clone, Copy, Debug)]
pub(super) struct IdlePipeline {
    exchange: Exchange,
    since: Monotonic,
    interval: SimDuration,
}

impl IdlePipeline {
    pub(super) fn resume(self, ctx: &mut Ctx<'_>) {
        ctx.resume_heartbeats(self.exchange);
    }
}

impl Io<'_, '_> {
    /// Call when every packet is acknowledged and the heartbeat timer has just been armed.
    pub(super) fn omit_heartbeats(&mut self, first: ProcessId, block: u64, interval: SimDuration) {
        if !self.ctx.is_sparse() || interval.is_zero() {
            return;
        }
        let channel = u32::try_from(block % (1 << u32::BITS)).expect("it has 32 bits");
        let exchange = Exchange::new(self.ctx.me(), first).on_channel(channel);
        let steps = interval.as_nanos().div_ceil(STEP_MAX.as_nanos());
        self.ctx.omit_heartbeats(exchange, self.pending.timer, interval.scaled(1, steps));
        let since = self.ctx.now().monotonic;
        self.pending.idle = Some(IdlePipeline { exchange, since, interval });
    }

    /// Handles the heartbeat timer. Returns whether it fired early and has been armed again.
    pub(super) fn postpone_heartbeat(&mut self) -> bool {
        let Some(IdlePipeline { exchange, since, interval }) = self.pending.idle else {
            return false;
        };
        let was_suspended = self.ctx.last_omitted(exchange).is_some_and(|last| since < last);
        let elapsed_ns = self.ctx.now().monotonic.since(since).as_nanos() % interval.as_nanos();
        let is_early = was_suspended && elapsed_ns != 0;
        if is_early {
            self.sleep(interval.saturating_sub(SimDuration::from_nanos(elapsed_ns)));
        }
        is_early
    }
}
