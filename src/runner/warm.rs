//! Warm: one warm-up for all disasters of a design.
//!
//! Here: a run without disaster up to the zero of its clock, how it goes on under one; those that
//! may be asked for again.
//! Never here: which runs there are.
//! Modelled on: DESIGN 3.5; warm starts of gem5 and SimPoint.

use std::sync::{Arc, Mutex, PoisonError};

use super::record::Record;
use super::session::{Session, Watch};
use crate::collections::OrdMap;
use crate::engine::time::SimTime;
use crate::faults::Fault;
use crate::scenario::Scenario;
use crate::systems::Registry;

/// How many faults of a scenario bring its design up before its clock is at zero; none: one of them
/// stands behind a disaster, so that there is no common beginning.
fn common(scenario: &Scenario) -> Option<usize> {
    let first = scenario.faults.iter().take_while(|fault| fault.brings_up()).count();
    (!scenario.faults[first..].iter().any(Fault::brings_up)).then_some(first)
}

/// The design alone; none: there is no such thing.
fn without_disaster(scenario: &Scenario) -> Option<Scenario> {
    let faults = scenario.faults[..common(scenario)?].to_vec();
    Some(Scenario { faults, hash: 0, ..scenario.clone() })
}

impl Session {
    /// The warm-up of a design. Its plan stays open: that what brings it up is over is no heal.
    ///
    /// # Errors
    /// What a role's builder refuses.
    pub fn warm_up(
        design: Arc<Scenario>,
        registry: Arc<Registry>,
        (seed, watch): (u64, Watch),
    ) -> Result<Session, String> {
        let zero = SimTime::START + design.run.warm_up;
        let mut session = Session::open(design, registry, seed, watch)?;
        session.injuries.keep_open(true);
        session.advance(zero);
        Ok(session)
    }

    /// Keeps no causes, which is faster: the same history, and outages without phases.
    pub const fn leave_unexplained(&mut self) {
        self.injuries.leave_unexplained();
    }

    /// Goes on under a disaster: the run is the same as if it had been opened with that scenario.
    ///
    /// # Panics
    /// If what brings the design up stands behind a disaster.
    #[must_use]
    pub fn under(mut self, scenario: Arc<Scenario>) -> Session {
        let first = common(&scenario).expect("it has the warm-up of its design");
        self.injuries.add(&scenario.faults[first..]);
        self.injuries.keep_open(false);
        self.scenario = scenario;
        self
    }
}

/// Seeds whose warm-ups are kept: threads are at one or two of them at a time.
const SEEDS_KEPT: u64 = 3;

/// The warm-ups of a campaign.
pub struct WarmUps<'a> {
    scenarios: &'a [Option<Arc<Scenario>>],
    registry: Arc<Registry>,
    watch: Watch,
    /// By scenario: its design, if another scenario has the same.
    designs: Vec<Option<usize>>,
    shared: Vec<Arc<Scenario>>,
    kept: Mutex<OrdMap<(u64, usize), Session>>,
}

impl<'a> WarmUps<'a> {
    /// Of these scenarios.
    pub fn new(
        scenarios: &'a [Option<Arc<Scenario>>],
        registry: Arc<Registry>,
        watch: Watch,
    ) -> WarmUps<'a> {
        let mut known: Vec<(Arc<Scenario>, Vec<usize>)> = Vec::new();
        for (at, scenario) in scenarios.iter().enumerate() {
            let design = scenario.as_deref().and_then(without_disaster);
            let Some(design) = design else { continue };
            match known.iter_mut().find(|(other, _)| **other == design) {
                Some((_, users)) => users.push(at),
                None => known.push((Arc::new(design), vec![at])),
            }
        }
        known.retain(|(_, users)| 1 < users.len());
        let mut designs = vec![None; scenarios.len()];
        for (design, (_, users)) in known.iter().enumerate() {
            users.iter().for_each(|user| designs[*user] = Some(design));
        }
        let shared = known.into_iter().map(|(design, _)| design).collect();
        WarmUps { scenarios, registry, watch, designs, shared, kept: Mutex::default() }
    }

    /// The run of a scenario and a seed, whoever has made its beginning.
    ///
    /// # Panics
    /// If there is no such scenario, or it cannot be built.
    pub fn run(&self, scenario: usize, seed: u64) -> Record {
        let at = scenario;
        let scenario = self.scenarios[at].clone().expect("an applicable disaster");
        let registry = self.registry.clone();
        let Some(design) = self.designs[at] else {
            let session = Session::open(scenario, registry, seed, self.watch);
            return session.expect("it can be built").finish();
        };
        let kept = || self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        let known = kept().get(&(seed, design)).cloned();
        let warm = known.unwrap_or_else(|| {
            let warm = Session::warm_up(self.shared[design].clone(), registry, (seed, self.watch));
            let warm = warm.expect("it can be built");
            let mut kept = kept();
            kept.retain(|(other, _), _| other.abs_diff(seed) < SEEDS_KEPT);
            kept.insert((seed, design), warm.clone());
            warm
        });
        warm.under(scenario).finish()
    }
}
