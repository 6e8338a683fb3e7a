//! Runs a design only once under disasters that do the same to it.
//!
//! The loss of a city is the loss of a site if the design has no other site in that city.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use hadr_core::collections::OrdMap;
use hadr_faults::{Fault, Group, Kind};
use hadr_scenario::Scenario;

use super::record::Record;
use super::warm::SEEDS_KEPT;

/// Returns the faults with one spelling for each power loss of a whole site.
fn canonical_faults(scenario: &Scenario) -> Vec<Fault> {
    let sites = &scenario.topology.sites;
    let is_alone = |name: &str| {
        let region = sites.iter().find(|site| site.name == name).map(|site| &site.region);
        sites.iter().filter(|site| Some(&site.region) == region).count() == 1
    };
    let mut faults = scenario.faults.clone();
    for fault in faults.iter_mut().filter(|fault| fault.kind == Kind::PowerLoss) {
        if let Group::RegionOf(site) | Group::Site(site) = &fault.target.of
            && is_alone(site)
        {
            // The name only seeds random choices, and this fault makes none.
            (fault.name, fault.target.of) = (String::new(), Group::Site(site.clone()));
        }
    }
    faults
}

type SharedRecord = Arc<OnceLock<Record>>;

/// The recent runs of scenarios that have an equivalent in the same campaign.
pub(super) struct Twins {
    /// For each scenario that has an equivalent, the index of the first of them.
    first: OrdMap<usize, usize>,
    records: Mutex<OrdMap<(u64, usize), SharedRecord>>,
}

impl Twins {
    /// `designs` has the same number for scenarios that differ only in their faults.
    pub(super) fn find(scenarios: &[Option<Arc<Scenario>>], designs: &[Option<usize>]) -> Twins {
        let keys = scenarios
            .iter()
            .zip(designs)
            .map(|(scenario, design)| Some(((*design)?, canonical_faults(scenario.as_deref()?))));
        let (keys, mut first) = (Vec::from_iter(keys), OrdMap::new());
        for (index, key) in keys.iter().enumerate().filter(|(_, key)| key.is_some()) {
            if let Some(earlier) = keys[..index].iter().position(|other| other == key) {
                first.insert(earlier, earlier);
                first.insert(index, earlier);
            }
        }
        Twins { first, records: Mutex::default() }
    }

    /// Returns the record of an equivalent scenario's run, or else calls `simulate`.
    pub(super) fn run(&self, scenario: usize, seed: u64, simulate: impl Fn() -> Record) -> Record {
        let Some(first) = self.first.get(&scenario) else { return simulate() };
        let shared = {
            let mut records = self.records.lock().unwrap_or_else(PoisonError::into_inner);
            records.retain(|(other, _), _| other.abs_diff(seed) < SEEDS_KEPT);
            records.entry((seed, *first)).or_default().clone()
        };
        let mut is_own = false;
        let record = shared.get_or_init(|| {
            is_own = true;
            simulate()
        });
        // A fault that was not injected is recorded with its target as written.
        let is_equal = is_own || record.faults.iter().all(|fault| fault.at.is_some());
        if is_equal { record.clone() } else { simulate() }
    }
}
