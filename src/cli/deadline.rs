//! Wall-clock deadlines for `fuzz --time` and repeated Ctrl-C.
//!
//! This is the only use of the real clock. It never affects the result of a completed fuzzing
//! round.
#![expect(clippy::disallowed_types, reason = "a user waits in the user's own time")]

use std::time::{Duration, Instant};

use hadr_core::engine::time::SimDuration;

/// An optional wall-clock time limit.
pub(super) struct Deadline {
    started: Instant,
    after: Option<Duration>,
}

impl Deadline {
    pub(super) fn after(span: Option<SimDuration>) -> Deadline {
        let after = span.map(|span| Duration::from_nanos(span.as_nanos()));
        Deadline { started: Instant::now(), after }
    }

    pub(super) fn is_expired(&self) -> bool {
        self.after.is_some_and(|after| after <= self.started.elapsed())
    }
}
