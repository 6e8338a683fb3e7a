//! Notices that the process was paused, from a timer that is late, as `JvmPauseMonitor` does.
//!
//! It reads the simulation's clock, because a frozen host's own may have stopped. Only the checks
//! use the result, and the program never sees it.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::{SimDuration, SimTime};

pub(crate) const TICK: u32 = 0x30;
const INTERVAL: SimDuration = SimDuration::from_millis(500);
/// A slow clock also makes the timer late, but by less.
const SILENCE_MAX: SimDuration = SimDuration::from_millis(750);
/// The inputs that have queued during a pause arrive within this time of its end.
const BACKLOG: SimDuration = SimDuration::from_millis(100);

#[derive(Clone, Default)]
pub(crate) struct PauseMonitor {
    /// `None` while the monitor is off.
    last_ran: Option<SimTime>,
    resumed: Option<SimTime>,
}

impl PauseMonitor {
    /// Starts the monitor, or handles its timer.
    pub(crate) fn tick(&mut self, ctx: &mut Ctx<'_>) {
        self.last_ran = Some(ctx.true_time());
        ctx.arm(INTERVAL, Tag::new(TICK));
    }

    /// Call before each input. Returns an upper bound of the pause that has just ended, if any.
    pub(crate) fn on_input(&mut self, now: SimTime) -> Option<SimDuration> {
        // Pings that were fast-forwarded are replayed at their own, earlier times.
        let last_ran = self.last_ran.as_mut().filter(|last_ran| **last_ran < now)?;
        let silence = now.since(std::mem::replace(last_ran, now));
        if silence <= SILENCE_MAX {
            return None;
        }
        self.resumed = Some(now);
        Some(silence)
    }

    /// Whether the current input may have arrived during a pause.
    pub(crate) fn is_catching_up(&self, now: SimTime) -> bool {
        self.resumed.is_some_and(|resumed| (resumed..=resumed + BACKLOG).contains(&now))
    }
}
