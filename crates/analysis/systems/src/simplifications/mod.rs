//! Warns when a scenario meets a simplification that can hide a split brain or a failed failover.
//!
//! `docs/systems/README.md` lists these simplifications. A rule looks at the planned faults, so its
//! warning applies to every run of the scenario.

mod copies;
pub(crate) mod plan;
pub mod scripts;
#[cfg(test)]
pub(crate) mod tests;

use hadr_scenario::model::Scenario;

pub(crate) use self::plan::Plan;

pub(crate) struct Simplification {
    /// The position of its warning, among those of all systems.
    pub(crate) rank: u16,
    pub(crate) applies: fn(&Plan<'_>) -> bool,
    pub(crate) warning: &'static str,
}

/// Returns one warning for each simplification that the scenario meets.
pub(crate) fn warnings(scenario: &Scenario) -> Vec<String> {
    let plan = Plan::of(scenario);
    let rules = crate::sorted_rows(|system| system.simplifications, |rule| rule.rank);
    let met = rules.into_iter().filter(|rule| (rule.applies)(&plan));
    met.map(|rule| rule.warning.to_string()).chain(copies::warning(&plan)).collect()
}
