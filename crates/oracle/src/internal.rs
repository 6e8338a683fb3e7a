//! For the other crates of this workspace. `hadr` does not export it.

use hadr_measure::evidence::Evidence;

use crate::sometimes::Reached;

/// The evidence that `reached` carries for its record.
pub const fn carried(reached: &Reached) -> &Evidence {
    &reached.evidence
}

pub const fn carried_mut(reached: &mut Reached) -> &mut Evidence {
    &mut reached.evidence
}
