//! Warns when a scenario meets a simplification that can hide a split brain or a failed failover.
//!
//! `docs/systems/README.md` lists these simplifications. A rule looks at the planned faults, so its
//! warning applies to every run of the scenario.

mod copies;
mod databases;
mod distcp;
mod elasticsearch;
mod hadoop;
mod hbase;
mod hive;
mod kafka;
mod kubernetes;
mod plan;
mod resources;
mod routing;
pub mod scripts;
#[cfg(test)]
mod tests;
mod yarn;

use hadr_scenario::model::Scenario;

pub(crate) use self::plan::Plan;

struct Rule {
    applies: fn(&Plan<'_>) -> bool,
    warning: &'static str,
}

/// Returns one warning for each simplification that the scenario meets.
pub(crate) fn warnings(scenario: &Scenario) -> Vec<String> {
    let plan = Plan::of(scenario);
    let rules = [
        scripts::RULES,
        hadoop::RULES,
        distcp::RULES,
        databases::RULES,
        routing::RULES,
        resources::RULES,
        kafka::RULES,
        yarn::RULES,
        kubernetes::RULES,
        elasticsearch::RULES,
        hbase::RULES,
        hive::RULES,
    ]
    .into_iter()
    .flatten();
    let met = rules.filter(|rule| (rule.applies)(&plan));
    met.map(|rule| rule.warning.to_string()).chain(copies::warning(&plan)).collect()
}
