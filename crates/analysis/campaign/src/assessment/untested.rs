//! Finds the services about which a design's runs say nothing.

use std::collections::BTreeSet;

use hadr_scenario::Scenario;

use super::{Assessment, recommend};
use hadr_recovery::facts::{by_rank, rows};

fn services(design: &Scenario) -> BTreeSet<&str> {
    design.loads.iter().map(|load| load.service.as_str()).collect()
}

/// The services that only `alternatives` are tested on, and the systems that `design` runs without
/// a workload. Otherwise a design could win by leaving out its slowest service.
pub(super) fn services_of(design: &Scenario, alternatives: &[&Scenario]) -> Vec<String> {
    let tested = services(design);
    let mut expected = tested.clone();
    expected.extend(alternatives.iter().flat_map(|other| services(other)));

    let is_running = |role| design.topology.processes.iter().any(|process| process.role == role);
    let idle = rows(&design.facts, |facts| facts.services).filter_map(|system| {
        let label = system.label.filter(|label| is_running(label.role))?;
        let is_used = expected.iter().any(|service| system.are_used_by(service, &design.facts));
        (!is_used).then_some((label.rank, label.name))
    });
    let names = expected.difference(&tested).copied().chain(by_rank(idle));
    names.map(str::to_owned).collect()
}

/// The systems of `cluster` on which no workload of `tested` depends.
pub fn untested_systems(cluster: &Scenario, tested: &Scenario) -> Vec<String> {
    let workload = Scenario { loads: tested.loads.clone(), ..cluster.clone() };
    services_of(&workload, &[])
}

/// Names services that no design was tested on. They prevent an overall pass.
pub fn add_untested_services(assessment: &mut Assessment, services: &[String]) {
    for design in &mut assessment.designs {
        design.untested_services.retain(|known| !services.contains(known));
        design.untested_services.extend_from_slice(services);
    }
    let max_runs = assessment.recommendation.as_ref().and_then(|answer| answer.max_runs);
    assessment.recommendation = recommend::answer(assessment, max_runs);
}
