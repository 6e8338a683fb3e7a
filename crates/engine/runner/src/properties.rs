//! The properties that a run can violate.

use hadr_oracle::{DIVERGENCE, PROPERTIES, Property};

use crate::deliveries::CATCHES_UP;
use crate::record::DestroyedData;

/// The property of a run that panics or is aborted, or whose external program fails.
pub const COMPLETION: &str = "model/runs-to-its-end";

const EXISTING_DATA: Property = Property {
    name: DestroyedData::PROPERTY,
    meaning: "a copy of the data that existed before the run is left on some disk",
    source: "the audit of the disks; docs/concepts.md",
};

/// Every property that a run can violate, apart from the models' own invariants.
pub fn properties() -> impl Iterator<Item = Property> {
    PROPERTIES.into_iter().chain([EXISTING_DATA, DIVERGENCE, CATCHES_UP])
}

/// Whether a finding may name this property. No list has the invariants of all models.
pub fn is_known_property(name: &str) -> bool {
    name.starts_with("model/") || properties().any(|property| property.name == name)
}
