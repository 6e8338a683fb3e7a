//! The properties that a run can violate.

use hadr_core::model::Registry;
use hadr_core::protocol::{Invariant, InvariantKind};
use hadr_oracle::{DIVERGENCE, PROPERTIES, Property};

use crate::deliveries::CATCHES_UP;
use crate::record::DestroyedData;

/// The property of a run that panics or is aborted, or whose external program fails.
pub const COMPLETION: &str = "model/runs-to-its-end";

/// The runner checks these for every model. It words their violations itself, because no single
/// process commits them.
const OWN_INVARIANTS: [Invariant; 2] = [
    Invariant {
        name: COMPLETION,
        kind: InvariantKind::State,
        meaning: "no process panics and no piped program fails; a violation stops the fuzzer",
        violation: UNDECLARED_ACTION,
    },
    Invariant {
        name: crate::livelock::PROPERTY,
        kind: InvariantKind::State,
        meaning: "processes do not stay busy after all faults have ended; checked only by the \
                  fuzzer and in its findings",
        violation: UNDECLARED_ACTION,
    },
];

const UNDECLARED_ACTION: &str = "violated this invariant of its model";

const EXISTING_DATA: Property = Property {
    name: DestroyedData::PROPERTY,
    meaning: "a copy of the data that existed before the run is left on some disk",
    source: "the audit of the disks; docs/concepts.md",
};

/// Every property that a run can violate, apart from the models' own invariants.
pub fn properties() -> impl Iterator<Item = Property> {
    PROPERTIES.into_iter().chain([EXISTING_DATA, DIVERGENCE, CATCHES_UP])
}

/// The invariants of the runner and of the built-in models, by kind.
pub fn invariants(registry: &Registry) -> Vec<Invariant> {
    let mut invariants = [&OWN_INVARIANTS, registry.facts().rows::<Invariant>()].concat();
    invariants.sort_by_key(|invariant| invariant.kind);
    invariants
}

/// What a process did to violate the invariant `name`. A custom model gets a generic phrase.
pub(crate) fn violating_action(name: &str, registry: &Registry) -> &'static str {
    let declared = registry.facts().rows::<Invariant>().iter().find(|known| known.name == name);
    declared.map_or(UNDECLARED_ACTION, |invariant| invariant.violation)
}

/// Whether a finding may name this property. A custom model does not declare its invariants.
pub fn is_known_property(name: &str) -> bool {
    name.starts_with("model/") || properties().any(|property| property.name == name)
}
