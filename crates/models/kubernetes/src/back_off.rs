//! The kubelet's delay before it restarts a container (`CrashLoopBackOff`).

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};
use hadr_etcd::system::record;

use crate::events::BACK_OFF;

const MIN: SimDuration = SimDuration::from_secs(10);
const MAX: SimDuration = SimDuration::from_secs(300);
const RESET: SimDuration = SimDuration::from_secs(600);

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct BackOff {
    /// The first restart is immediate.
    next: SimDuration,
    last_restart: Monotonic,
}

impl BackOff {
    /// Returns the delay before a container that has just exited is restarted.
    pub(crate) fn on_exit(&mut self, container: ProcessId, ctx: &mut Ctx<'_>) -> SimDuration {
        let is_looping = ctx.now().monotonic.since(self.last_restart) < RESET;
        let delay = if is_looping { self.next } else { SimDuration::ZERO };
        if !delay.is_zero() {
            record(BACK_OFF, [container.0.into(), delay.as_nanos()], ctx);
        }
        self.next = delay.times(2).clamp(MIN, MAX);
        delay
    }

    pub(crate) fn on_restart(&mut self, ctx: &Ctx<'_>) {
        self.last_restart = ctx.now().monotonic;
    }
}
