//! Overdue: what should have come by itself after the last heal.
//!
//! Here: the grace that everything has, and when it is over.
//! Never here: what is awaited.
//! Modelled on: TigerBeetle's liveness mode.

use crate::engine::id::EventId;
use crate::engine::time::{SimDuration, SimTime};

/// After the last heal nearly everything has so long to come right.
pub(super) const GRACE: SimDuration = SimDuration::from_secs(600);

/// Something is not as it should be.
#[derive(Clone, Copy, Debug)]
pub(super) struct Overdue {
    /// When all faults had healed; none: not yet.
    pub(super) healed: Option<SimTime>,
    /// Since when it is so, and since which event; none: it is as it should be.
    pub(super) since: Option<(SimTime, EventId)>,
    /// How long it may take to come right after the last heal.
    pub(super) grace: SimDuration,
}

impl Overdue {
    fn due(self) -> Option<(SimTime, EventId)> {
        let (since, event) = self.since?;
        Some((since.max(self.healed?) + self.grace, event))
    }

    /// Whether it may still come in time. What began later, in an audit, nobody has waited for.
    pub(super) fn is_awaited(self, now: SimTime) -> bool {
        self.since.is_some_and(|(since, _)| since <= now)
            && self.due().is_some_and(|(due, _)| now < due)
    }

    /// When it was due, if that was before `end`.
    pub(super) fn at(self, end: SimTime) -> Option<(SimTime, EventId)> {
        self.due().filter(|(due, _)| *due <= end)
    }
}
