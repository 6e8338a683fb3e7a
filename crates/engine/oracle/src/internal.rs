//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::Position;
use hadr_measure::evidence::Evidence;

use crate::runbook::RunbookChecker;
pub use crate::runbook::steps::{Action as RunbookAction, RunbookStep, StepLog, StepSpan};
pub use crate::runbook::{DIVERGENCE, Replication};
use crate::sometimes::Reached;
pub use crate::writers::events::is_write_event;
use crate::{Oracle, Violation};

/// The time that a service has to recover after the last fault heals.
pub const RECOVERY_GRACE: SimDuration = crate::GRACE;

/// Truncates a time for a message.
pub const fn to_milliseconds(at: SimTime) -> SimTime {
    SimTime::from_nanos(at.as_nanos() - at.as_nanos() % 1_000_000)
}

/// The evidence that `reached` carries for its record.
pub const fn carried(reached: &Reached) -> &Evidence {
    &reached.evidence
}

pub const fn carried_mut(reached: &mut Reached) -> &mut Evidence {
    &mut reached.evidence
}

/// The log positions that a violation concerns, if `oracle` finds it in a run that ends at `end`.
pub fn cited_positions(mut oracle: Oracle, end: SimTime, violation: &Violation) -> Vec<Position> {
    oracle.checkers.finish(end, &mut oracle.findings);
    let mut all = oracle.findings.violations.iter().zip(oracle.findings.cited);
    all.find(|(found, _)| *found == violation).map(|(_, cited)| cited).unwrap_or_default()
}

/// Tolerates the loss of unreplicated writes in a site failover, and checks for divergence.
/// `services` is in the order of `ServiceName`.
pub fn check_runbooks(oracle: &mut Oracle, services: impl IntoIterator<Item = Replication>) {
    oracle.findings.runbook = Some(Box::new(RunbookChecker::new(services.into_iter().collect())));
}
