//! Runs the batches of an assessment on a thread pool.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::sync::Arc;

use hadr_campaign::assessment::Targets;
use hadr_campaign::internal::slow_until_repair;
use hadr_campaign::pool::Pool;
use hadr_campaign::recovery::RecoveryModel;
use hadr_core::model::Registry;
use hadr_runner::run_cache::RunCache;
use hadr_runner::{Record, Session, Watch};
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::{Scenario, Vocabulary};

use super::degradation::{Degraded, Scale};
use super::failures::StandardFailure;
use super::outcome::Outcome;
use crate::Error;

pub struct Simulator<'a> {
    pub registry: Arc<Registry>,
    /// With all its workers, of which only a sample is simulated.
    pub whole_cluster: &'a Scenario,
    pub targets: Targets,
    pub jobs: Option<NonZeroUsize>,
    pub cache: &'a RunCache,
    /// The seeds of all reported figures. The search uses others.
    pub seeds: Range<u64>,
    /// Receives the name of a step, its finished runs and its total.
    pub progress: &'a (dyn Fn(&str, usize, usize) + Sync),
    pub reproduce: &'a str,
}

impl Simulator<'_> {
    pub(crate) fn each<T: Send>(
        &self,
        step: &str,
        count: usize,
        task: impl Fn(usize) -> T + Sync,
    ) -> Result<Vec<T>, Error> {
        let progress = |done| (self.progress)(step, done, count);
        progress(0);
        let results = Pool { progress: &progress, ..Pool::of(self.jobs) }.run(count, task);
        Ok(results?)
    }

    /// The first `count` of the seeds, for studies that need fewer.
    pub(crate) fn first_seeds(&self, count: u64) -> Range<u64> {
        self.seeds.start..self.seeds.end.min(self.seeds.start + count)
    }

    /// Why the models reject a design, if they do.
    pub(crate) fn rejection(&self, design: &Scenario) -> Option<String> {
        Session::open(Arc::new(design.clone()), self.registry.clone(), 0, Watch::default()).err()
    }

    /// Returns the records of each scenario in seed order.
    pub(crate) fn run(
        &self,
        step: &str,
        scenarios: &[Option<Arc<Scenario>>],
        seeds: Range<u64>,
    ) -> Result<Vec<Vec<Record>>, Error> {
        let cells = (0..scenarios.len()).filter(|cell| scenarios[*cell].is_some());
        let tasks = Vec::from_iter(seeds.flat_map(|seed| cells.clone().map(move |at| (at, seed))));
        let finished =
            self.cache.with_campaign(scenarios, self.registry.clone(), false, |runs| {
                self.each(step, tasks.len(), |task| {
                    let (cell, seed) = tasks[task];
                    runs.stored(cell, seed).unwrap_or_else(|| runs.simulate(cell, seed))
                })
            })?;
        let mut records = vec![Vec::new(); scenarios.len()];
        for ((cell, _), record) in tasks.iter().zip(finished) {
            records[*cell].push(record);
        }
        Ok(records)
    }

    /// Returns one outcome for each failure.
    pub(crate) fn measure(
        &self,
        step: &str,
        design: &Scenario,
        failures: &[&StandardFailure],
        seeds: Range<u64>,
    ) -> Result<Vec<Outcome>, Error> {
        if let Some(reason) = self.rejection(design) {
            return Ok(vec![Outcome::not_measured(reason); failures.len()]);
        }
        let (vocabulary, prices) = (Vocabulary::of(&self.registry), PriceList::default());
        let scenarios = failures.iter().map(|one| design.with_disaster(&one.disaster, &vocabulary));
        let scenarios = Vec::from_iter(scenarios.map(|scenario| scenario.ok().map(Arc::new)));
        let records = self.run(step, &scenarios, seeds)?;
        let has_jobs = design.loads.iter().any(|load| load.service == "yarn-job");
        self.each(step, failures.len(), |at| {
            let (faults, registry) = (&failures[at].disaster.faults, &self.registry);
            let mut model = RecoveryModel::new(design, faults, &prices, registry);
            let verify = |scenario| model.verified(scenario, &records[at], registry, self.cache);
            let records = scenarios[at].as_deref().map(verify).unwrap_or_default();
            let slow_until_repair_s = slow_until_repair(&records);
            let roles_hit = roles_hit(design, &records);
            let outcome = match has_jobs && !roles_hit.contains("nodemanager") {
                true => Outcome::without_job_bounds(&records, &model, &self.targets),
                false => Outcome::of(&records, &model, &self.targets),
            };
            let scale = Scale::of(self.whole_cluster, design, failures[at]);
            let degradation = Degraded::of(&records, scale);
            Outcome { roles_hit, slow_until_repair_s, degradation, ..outcome }
        })
    }
}

/// The roles of the processes that a fault named, directly or by their host. A fault that names
/// neither may affect any role.
fn roles_hit(design: &Scenario, records: &[Record]) -> BTreeSet<String> {
    let faults = records.iter().filter_map(|record| record.faults.last());
    let names = BTreeSet::from_iter(faults.flat_map(|fault| fault.target.split([' ', ','])));
    let topology = &design.topology;
    let (hit, others): (Vec<_>, Vec<_>) = topology.processes.iter().partition(|process| {
        names.contains(&*process.name) || names.contains(&*topology.hosts[process.host].name)
    });
    let processes = if hit.is_empty() { others } else { hit };
    processes.into_iter().map(|process| process.role.clone()).collect()
}
