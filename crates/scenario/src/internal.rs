//! For the other crates of this workspace. `hadr` does not export it.

pub use crate::data_damage::{DataDamage, corruption_delay};
pub use crate::reader::request::{Reading, Request};
pub use crate::reader::runbook::{RunbookList, client_restart_time, fuzzed_runbook};
pub use crate::reader::upstream_values::{
    NEVER, negative_equivalent, normalize_hive_duration, upstream_equivalent,
};
pub use crate::releases::later_keys::SettingScope;
pub use crate::releases::repurposed::{FIRST_MEANING_NOTE, FirstMeaning, first_meaning_name};
use crate::{Scenario, backup, recovery};

/// Removes the data volumes, recovery times and backups, which change no simulated event.
pub fn clear_computed_inputs(scenario: &mut Scenario) {
    scenario.sizes.retain(|name, _| {
        !recovery::ALL.contains(&name.as_str()) && !name.starts_with(backup::PREFIX)
    });
}
