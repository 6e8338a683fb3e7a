//! The simulation's own clock, which no real process has.

use super::Ctx;
use crate::engine::time::SimTime;

#[doc(hidden)]
impl Ctx<'_> {
    /// For checks only: orders events on different hosts. A protocol must not act on it.
    pub const fn true_time(&self) -> SimTime {
        self.core.now
    }
}
