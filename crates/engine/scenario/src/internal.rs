//! For the other crates of this workspace. `hadr` does not export it.

use crate::assumptions::hazards::Hazard;
use crate::assumptions::price_list::PriceList;
pub use crate::data_damage::{DataDamage, corruption_delay};
pub use crate::fault_space::smallest_group;
pub use crate::reader::request::{Reading, Request};
pub use crate::reader::runbook::{RunbookList, client_restart_time, fuzzed_runbook};
pub use crate::reader::upstream_values::{
    NEVER, negative_equivalent, normalize_hive_duration, upstream_equivalent,
};
pub use crate::releases::later_keys::SettingScope;
pub use crate::releases::repurposed::{FIRST_MEANING_NOTE, FirstMeaning, first_meaning_name};
use crate::syntax::diagnostic::SpannedError;
pub use crate::syntax::lookalikes::lookalike_error;
use crate::{Scenario, backup, recovery};

/// Removes the data volumes, recovery times and backups, which change no simulated event.
pub fn clear_computed_inputs(scenario: &mut Scenario) {
    scenario.sizes.retain(|name, _| {
        !recovery::ALL.contains(&name.as_str()) && !name.starts_with(backup::PREFIX)
    });
}

/// Like [`PriceList::read`], but the error has a position in source 0.
pub fn parse_prices(text: &str) -> Result<PriceList, SpannedError> {
    PriceList::parse(text)
}

/// Like [`Hazard::read`], but the error has a position in source 0.
pub fn parse_hazards(text: &str) -> Result<Vec<Hazard>, SpannedError> {
    Hazard::parse(text)
}
