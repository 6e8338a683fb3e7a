//! The simulation's own clock, which no real process has.

use super::Ctx;
use crate::engine::time::SimTime;

/// For checks only: orders events on different hosts. A protocol must not act on it.
pub const fn true_time(ctx: &Ctx<'_>) -> SimTime {
    ctx.core.now
}
