//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::history::EventName;
use hadr_core::model::{Names, Registry};
use hadr_measure::evidence::{Evidence, NamedEvent};
use hadr_oracle::internal::StepSpan;

use crate::coverage::Coverage;
pub use crate::hypothetical::HypotheticalSystems;
use crate::record::Record;
use crate::search::CheckedRun;
pub use crate::server_state::mechanisms::Mechanism;
use crate::session::Session;

/// The property of a run that panics or is aborted, or whose external program fails.
pub const COMPLETION: &str = "model/runs-to-its-end";

/// An injected "bug" with this prefix fixes the known upstream bug of that name.
pub const FIX: &str = "fix:";

/// The results of a run for which the released types have no field.
pub const fn evidence(record: &Record) -> &Evidence {
    record.evidence()
}

pub const fn evidence_mut(record: &mut Record) -> &mut Evidence {
    record.evidence_mut()
}

/// The occurrences of a model's event, in time order. Empty unless the run has a full timeline.
pub fn events_named(record: &Record, name: EventName) -> impl Iterator<Item = &NamedEvent> {
    let events = record.evidence().named_events.0.iter();
    events.filter(move |event| EventName::named(&event.name) == name)
}

/// The names of the services and resources in the session's history.
pub fn names(session: &Session) -> &Names {
    &session.names
}

pub fn registry(session: &Session) -> &Registry {
    &session.registry
}

/// The mechanisms that can explain the run's violation of `property`.
pub fn mechanisms(run: &CheckedRun, property: &str) -> impl Iterator<Item = Mechanism> {
    let all = run.behaviour.mechanisms.iter();
    all.filter(move |(violated, _)| *violated == property).map(|(_, mechanism)| *mechanism)
}

/// The steps of site failovers and failbacks in a fuzzing run, in the order in which they began.
pub fn runbook_steps(coverage: &Coverage) -> &[StepSpan] {
    coverage.runbook_steps.spans()
}
