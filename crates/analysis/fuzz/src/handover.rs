//! Counts the runs in which more than one external program acted as the leader.

use hadr_faults::Trigger;
use hadr_runner::CheckedRun;

use crate::FuzzReport;

/// A tracepoint of crates/models/external/src/events.rs, and the key in `FuzzReport::reached`.
pub const HANDOVER: &str = "external/leader:changed";

pub(super) fn count(run: &CheckedRun, report: &mut FuzzReport) {
    let step = Trigger::Tracepoint { mark: HANDOVER.to_string(), nth: 1, by: None };
    if run.behaviour.has_step(&step) {
        *report.reached.entry(HANDOVER).or_default() += 1;
    }
}
