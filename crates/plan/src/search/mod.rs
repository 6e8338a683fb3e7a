//! Finds the cheapest plan that the arithmetic and the constraints allow.

mod needs;
mod packing;
#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::rc::Rc;

use self::needs::{Need, undominated};
pub(crate) use self::packing::load;
use self::packing::{Orders, Packing, Progress};
use crate::Protection;
use crate::arithmetic::{Deployment, Queue};
use crate::choice::{Candidate, Choice, SiteSetup};
use crate::constraints::{Constraints, Evidence};
use crate::cost::{self, Costs};
use crate::design::Timeouts;
use crate::estate::{Estate, Targets};

/// The partial plans that are tried for one setup and one pair of bandwidths.
const NODES: u64 = 500_000;
/// The same for a first bound, and for the many questions that only explain the answer.
const QUICK_NODES: u64 = 2_000;
/// Explanations vary one application at a time, so few of its requests recur.
const REQUESTS_KEPT: usize = 3;

/// What one application asks for: its targets, and perhaps one protection.
type Request = (Targets, Option<Protection>);
type Remembered = Vec<(Request, Rc<[Need]>)>;

pub(crate) struct Search<'a> {
    pub(crate) estate: &'a Estate,
    pub(crate) costs: &'a Costs,
    pub(crate) constraints: &'a Constraints,
    evidence: Evidence,
    setups: Vec<SiteSetup>,
    /// By setup and application.
    needs: RefCell<Vec<Remembered>>,
}

/// One question to a search.
#[derive(Clone, Copy)]
pub(crate) struct Query<'a> {
    /// By application.
    pub(crate) targets: &'a [Targets],
    /// An application that must have this protection.
    pub(crate) only: Option<(usize, Protection)>,
}

impl<'a> Query<'a> {
    pub(crate) const fn of(targets: &'a [Targets]) -> Query<'a> {
        Query { targets, only: None }
    }
}

pub(crate) struct Found {
    pub(crate) candidate: Option<Candidate>,
    /// False if the limit on partial plans was reached, so that a cheaper plan may exist.
    pub(crate) is_complete: bool,
}

impl<'a> Search<'a> {
    /// Among plans of equal cost, it prefers the first of `timeouts`.
    pub(crate) fn new(
        estate: &'a Estate,
        costs: &'a Costs,
        constraints: &'a Constraints,
        evidence: Evidence,
        timeouts: [Timeouts; 2],
    ) -> Search<'a> {
        let setups = SiteSetup::all(estate, timeouts);
        let needs = RefCell::new(vec![Vec::new(); setups.len() * estate.applications.len()]);
        Search { estate, costs, constraints, evidence, setups, needs }
    }

    /// The same search of another estate or with other evidence.
    pub(crate) fn varied(&self, estate: &'a Estate, evidence: Evidence) -> Search<'a> {
        Search::new(
            estate,
            self.costs,
            self.constraints,
            evidence,
            [Timeouts::Tuned, Timeouts::Default],
        )
    }

    pub(crate) fn cheapest(&self, query: Query<'_>) -> Found {
        // A good bound spares most of the work at the bandwidths that are too low.
        let quick = self.run(query, u64::MAX, QUICK_NODES, false);
        if quick.is_complete {
            return quick;
        }
        let bound = quick.candidate.as_ref().map_or(u64::MAX, |it| it.annual_cost + 1);
        let found = self.run(query, bound, NODES, false);
        Found { candidate: found.candidate.or(quick.candidate), ..found }
    }

    /// The cost of the cheapest plan that a short search finds below `bound`.
    pub(crate) fn estimate(&self, query: Query<'_>, bound: u64) -> Option<u64> {
        self.run(query, bound, QUICK_NODES, false).candidate.map(|it| it.annual_cost)
    }

    pub(crate) fn has_plan(&self, query: Query<'_>) -> bool {
        self.run(query, u64::MAX, QUICK_NODES, true).candidate.is_some()
    }

    fn run(&self, query: Query<'_>, mut bound: u64, nodes: u64, wants_any: bool) -> Found {
        let estate = self.estate;
        let orders: Orders = Queue::ALL.map(|queue| queue.order(estate, query.targets));
        let mut found = Found { candidate: None, is_complete: true };
        for (index, setup) in self.setups.iter().enumerate() {
            let fixed = cost::total(&cost::of_setup(estate, setup));
            let needs = (0..query.targets.len()).map(|at| self.needs(index, at, query));
            let needs = needs.map(|own| Some(own).filter(|own| !own.is_empty()));
            let Some(needs) = needs.collect::<Option<Vec<_>>>() else { continue };

            let [remote, partner] = setup.link_sites().map(|site| cost::link_options(estate, site));
            let fastest = [&remote, &partner].map(|options| options[options.len() - 1].0);
            let Some(best_case) = Packing::new(estate, &needs, &orders, fastest) else { continue };
            let least = best_case.least_cost();
            let total_use: f64 = needs.iter().map(|own| most_partner_use(own)).sum();

            for (partner_gbit_s, partner_cost) in partner {
                for &(remote_gbit_s, remote_cost) in &remote {
                    let shared = fixed + partner_cost + remote_cost;
                    if bound <= shared + least {
                        break;
                    }
                    let links = [remote_gbit_s, partner_gbit_s];
                    let Some(mut packing) = Packing::new(estate, &needs, &orders, links) else {
                        continue;
                    };
                    let mut progress = Progress {
                        bound: bound - shared,
                        best: None,
                        nodes_left: nodes,
                        wants_any,
                    };
                    packing.solve(&mut progress);
                    found.is_complete &= 0 < progress.nodes_left;
                    if let Some(choices) = progress.best {
                        bound = shared + progress.bound;
                        found.candidate =
                            Some(Candidate { setup: *setup, links, choices, annual_cost: bound });
                        if wants_any {
                            return found;
                        }
                    }
                }
                // Nothing is restored over this link, so more of it would not help.
                if total_use < partner_gbit_s {
                    break;
                }
            }
        }
        found
    }

    fn needs(&self, setup_index: usize, at: usize, query: Query<'_>) -> Rc<[Need]> {
        let only = query.only.filter(|(index, _)| *index == at).map(|(_, protection)| protection);
        let (request, mut all) = ((query.targets[at], only), self.needs.borrow_mut());
        let recent = &mut all[setup_index * query.targets.len() + at];
        let entry = match recent.iter().position(|(known, _)| *known == request) {
            Some(position) => recent.remove(position),
            None => (request, self.find_needs(&self.setups[setup_index], at, &request).into()),
        };
        recent.truncate(REQUESTS_KEPT - 1);
        recent.insert(0, entry);
        recent[0].1.clone()
    }

    fn find_needs(&self, setup: &SiteSetup, at: usize, (targets, only): &Request) -> Vec<Need> {
        let (estate, application) = (self.estate, &self.estate.applications[at]);
        let choices = Choice::all(application, setup).into_iter();
        let asked = choices.filter(|choice| only.is_none_or(|only| only == choice.protection()));
        undominated(asked.filter_map(|choice| {
            let deployment = Deployment { estate, application, setup, choice };
            let cost = cost::total(&self.costs.of_application(at, &deployment).cost);
            Need::of(
                &deployment,
                cost,
                targets,
                &self.constraints.about(deployment.shape(), self.evidence),
            )
        }))
    }
}

fn most_partner_use(needs: &[Need]) -> f64 {
    let uses = needs.iter().flat_map(|need| [need.link_use, need.first_copy_use]);
    uses.map(|used| used[crate::choice::PARTNER]).fold(0.0, f64::max)
}
