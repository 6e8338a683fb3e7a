//! Finds the simplifications of the models that a scenario meets.
//!
//! Each gets a note. One that can turn a miss into a pass also has a `Limit`, which makes that
//! verdict inconclusive. `docs/systems/README.md` has examples.

mod copies;
mod limit;
pub(crate) mod plan;
pub mod scripts;
mod sole_servers;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod timing;

use hadr_recovery::undecided::PossibleLimit;
use hadr_scenario::model::Scenario;
use hadr_text::{Phrase, StaticPhrase};

pub(crate) use self::limit::{DRILL, Limit};
pub(crate) use self::plan::Plan;

pub(crate) struct Simplification {
    /// The position of its note, among those of all systems.
    pub(crate) rank: u16,
    /// Looks at the planned faults, so it holds for every run of the scenario.
    pub(crate) applies: fn(&Plan<'_>) -> bool,
    pub(crate) warning: StaticPhrase,
    /// `None` if it cannot make a result look better than it is.
    pub(crate) limit: Option<Limit>,
}

fn met(plan: &Plan<'_>) -> Vec<&'static Simplification> {
    let mut rules = crate::sorted_rows(|system| system.simplifications, |rule| rule.rank);
    rules.retain(|rule| (rule.applies)(plan));
    rules
}

/// Returns one warning for each simplification that the scenario meets.
pub fn warnings(scenario: &Scenario) -> Vec<Phrase> {
    let plan = Plan::of(scenario);
    // If a slight limit decides a verdict, the verdict names it.
    let is_slight = |rule: &Simplification| rule.limit.is_some_and(|it| it.is_slight(&plan));
    let rules = met(&plan).into_iter().filter(|rule| !is_slight(rule));
    let own = rules.map(|rule| rule.warning.into());
    sole_servers::warnings(&plan).into_iter().chain(own).chain(copies::warning(&plan)).collect()
}

/// The simplifications and ignored faults that could decide a verdict on the scenario.
pub fn limits(scenario: &Scenario) -> Vec<PossibleLimit> {
    let plan = Plan::of(scenario);
    let rules = met(&plan).into_iter().filter_map(|rule| Some((rule.limit?, rule.warning)));
    let own = rules.flat_map(|(limit, warning)| limit.possible(&plan, &warning.into()));
    let sole = sole_servers::warnings(&plan).into_iter();
    let sole = sole.flat_map(|warning| sole_servers::LIMIT.possible(&plan, &warning));
    sole.chain(own).chain(crate::fault_coverage::limits(&plan)).collect()
}
