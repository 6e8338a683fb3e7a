//! A search without pruning, against which tests check the real one.

use hadr_core::engine::time::SimDuration;

use crate::arithmetic::{Deployment, first_copy_time};
use crate::choice::{Candidate, Choice, SiteSetup};
use crate::constraints::Constraints;
use crate::cost::{self, Costs};
use crate::design::Timeouts;
use crate::estate::Estate;
use crate::finalist::Finalist;
use crate::search::load;
use crate::simulator::Simulator;
use crate::verdicts::{Stop, test};
use crate::{Environment, PlanError, Sampling};

/// Every plan whose links can make and carry its copies, cheapest first.
pub(crate) fn all_candidates(estate: &Estate, costs: &Costs) -> Vec<Candidate> {
    let first_copy_max = estate.first_copy().unwrap_or(SimDuration::MAX);
    let mut all = Vec::new();
    for setup in &SiteSetup::all(estate, [Timeouts::Default, Timeouts::Tuned]) {
        let mut combinations = vec![Vec::new()];
        for application in &estate.applications {
            let deployments = Vec::from_iter(
                Choice::all(application, setup).into_iter().map(|choice| Deployment {
                    estate,
                    application,
                    setup,
                    choice,
                }),
            );
            let extended = |start: &Vec<_>| {
                Vec::from_iter(deployments.iter().map(|one| [&start[..], &[*one]].concat()))
            };
            combinations = combinations.iter().flat_map(extended).collect();
        }

        let [remote, partner] = setup.link_sites().map(|site| cost::link_options(estate, site));
        for deployments in combinations {
            let own = deployments
                .iter()
                .enumerate()
                .map(|(at, it)| cost::total(&costs.of_application(at, it).cost));
            let fixed = own.sum::<u64>() + cost::total(&cost::of_setup(estate, setup));
            for (one, two) in
                remote.iter().flat_map(|one| partner.iter().map(move |two| (one, two)))
            {
                let links = [one.0, two.0];
                let suffices = |link: usize| {
                    load(deployments.iter().map(Deployment::link_use), links, link) <= 1.0
                        && first_copy_time(&deployments, link, links[link]) <= first_copy_max
                };
                if suffices(0) && suffices(1) {
                    let choices = deployments.iter().map(|deployment| deployment.choice).collect();
                    all.push(Candidate {
                        setup: *setup,
                        links,
                        choices,
                        annual_cost: fixed + one.1 + two.1,
                    });
                }
            }
        }
    }
    all.sort_by_key(|candidate| candidate.annual_cost);
    all
}

/// Simulates every plan of a small estate in order of cost, and returns the cost of the first that
/// passes.
///
/// # Errors
/// Fails as [`crate::plan`] does.
pub fn exhaustive_cost(
    estate: &Estate,
    sampling: &Sampling,
    environment: &Environment<'_>,
) -> Result<Option<u64>, PlanError> {
    let mut simulator = Simulator::new(environment, sampling.confidence);
    for candidate in all_candidates(estate, &Costs::of(estate, &simulator.vocabulary)?) {
        let finalist =
            Finalist::new(estate, &candidate, &estate.targets(), &Constraints::default());
        match test(&finalist, &sampling.rule(), &[], &mut simulator) {
            Ok(_) => return Ok(Some(candidate.annual_cost)),
            Err(Stop::Error(error)) => return Err(error),
            Err(Stop::Rejected { .. } | Stop::Deferred) => {}
        }
    }
    Ok(None)
}
