//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;

use crate::Oracle;
use crate::sometimes::Reached;

#[doc(hidden)]
impl Oracle {
    #[deprecated(note = "use `has_pending_checks`")]
    pub fn waits(&self, now: SimTime) -> bool {
        self.has_pending_checks(now)
    }

    #[deprecated(note = "use `report_invariant`")]
    pub fn broken(&mut self, name: &'static str, entry: (SimTime, EventId, ProcessId)) {
        self.report_invariant(name, entry)
    }
}

#[doc(hidden)]
impl Reached {
    #[deprecated(note = "use `unreached`")]
    pub fn never<'a>(&self, notes: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
        self.unreached(notes)
    }
}
