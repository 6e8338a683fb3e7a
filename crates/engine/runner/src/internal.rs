//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::trace::TracedMessage;
use hadr_core::history::EventName;
use hadr_core::model::{Names, Registry};
use hadr_faults::Fault;
use hadr_measure::evidence::{Evidence, NamedEvent, TracedPhase};
use hadr_oracle::internal::{DIVERGENCE, StepSpan};
use hadr_oracle::{PROPERTIES, Property};
pub use hadr_pipe::stop_programs;

use crate::coverage::Coverage;
use crate::deliveries::CATCHES_UP;
use crate::destroyed::DestroyedData;
pub use crate::hypothetical::HypotheticalSystems;
use crate::record::{FaultRecord, Phase, Record};
use crate::released_text;
use crate::search::CheckedRun;
pub use crate::sequel::{Prefix, Sequel};
pub use crate::server_state::mechanisms::Mechanism;
use crate::session::Session;

/// The property of a run that panics or is aborted, or whose external program fails.
pub const COMPLETION: &str = "model/runs-to-its-end";

const EXISTING_DATA: Property = Property {
    name: DestroyedData::PROPERTY,
    meaning: "a copy of the data that existed before the run is left on some disk",
    source: "the audit of the disks; docs/concepts.md",
};

/// Every property that a run can violate, apart from the models' own invariants. The released
/// [`PROPERTIES`] is an array, which cannot grow.
pub fn properties() -> impl Iterator<Item = Property> {
    PROPERTIES.into_iter().chain([EXISTING_DATA, DIVERGENCE, CATCHES_UP])
}

/// Whether a finding may name this property. No list has the invariants of all models.
pub fn is_known_property(name: &str) -> bool {
    name.starts_with("model/") || properties().any(|property| property.name == name)
}

/// An injected "bug" with this prefix fixes the known upstream bug of that name.
pub const FIX: &str = "fix:";

/// The results of a run for which the released types have no field.
pub const fn evidence(record: &Record) -> &Evidence {
    record.evidence()
}

pub const fn evidence_mut(record: &mut Record) -> &mut Evidence {
    record.evidence_mut()
}

/// The faults that break or overload something, as opposed to commands and supervisors.
pub fn failures(record: &Record) -> impl Iterator<Item = &FaultRecord> + Clone {
    record.faults.iter().filter(|fault| fault.is_failure())
}

/// The operator commands among the faults.
pub fn commands(record: &Record) -> impl Iterator<Item = &FaultRecord> + Clone {
    record.faults.iter().filter(|fault| fault.is_command())
}

/// The time of the first failure, or else of the last command.
pub fn disaster_start(record: &Record) -> Option<SimTime> {
    record.disaster_start()
}

/// What the service waited for in one of the record's phases.
pub fn phase_kind(record: &Record, phase: &Phase) -> TracedPhase {
    match &record.evidence().phase_kinds {
        Some(kinds) => kinds.get(&phase.name).copied().unwrap_or(TracedPhase::Protocol),
        None => released_text::phase_kind(&phase.name),
    }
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

/// The messages that a fork of `warm` sends within `duration` under these faults, in order.
pub fn messages_sent(warm: &Session, plan: &[Fault], duration: SimDuration) -> Vec<TracedMessage> {
    let mut run = warm.clone();
    run.world.trace();
    run.add_faults(plan);
    run.advance(warm.now() + duration);
    run.world.traced_messages()
}

/// The steps of site failovers and failbacks in a fuzzing run, in the order in which they began.
pub fn runbook_steps(coverage: &Coverage) -> &[StepSpan] {
    coverage.runbook_steps.spans()
}
