//! Deadlines for liveness conditions after all faults have healed, as in TigerBeetle's liveness
//! mode.

use hadr_core::engine::id::EventId;
use hadr_core::engine::time::{SimDuration, SimTime};

/// Default time allowed for recovery after the last fault heals.
pub const GRACE: SimDuration = SimDuration::from_secs(600);

/// The deadline of a liveness condition.
#[derive(Clone, Copy, Debug)]
pub(super) struct Deadline {
    /// When the last fault healed, if it has.
    pub(super) healed: Option<SimTime>,
    /// The time and event at which the condition stopped holding, or `None` if it holds.
    pub(super) since: Option<(SimTime, EventId)>,
    /// Time allowed for recovery after the last fault heals.
    pub(super) grace: SimDuration,
}

impl Deadline {
    fn due(self) -> Option<(SimTime, EventId)> {
        let (since, event) = self.since?;
        Some((since.max(self.healed?) + self.grace, event))
    }

    /// Whether the condition is unmet and the deadline has not passed. Failures that begin after
    /// `now`, during the audit, do not count.
    pub(super) fn is_pending(self, now: SimTime) -> bool {
        self.since.is_some_and(|(since, _)| since <= now)
            && self.due().is_some_and(|(due, _)| now < due)
    }

    /// Returns the deadline and the causing event if the deadline was missed by `end`.
    pub(super) fn missed_by(self, end: SimTime) -> Option<(SimTime, EventId)> {
        self.due().filter(|(due, _)| *due <= end)
    }
}
