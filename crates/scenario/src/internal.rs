//! For the other crates of this workspace. `hadr` does not export it.

use crate::{Scenario, recovery};

/// Removes the data volumes and recovery times, which change no simulated event.
pub fn clear_computed_inputs(scenario: &mut Scenario) {
    scenario.sizes.retain(|name, _| !recovery::ALL.contains(&name.as_str()));
}
