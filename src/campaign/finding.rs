//! Finding: a run that broke a property, made small.
//!
//! Here: trying cases of one design under one seed; what could be smaller in them.
//! Never here: the order in which things are tried (`shrink`); the file of a finding.
//! Modelled on: DEMi; proptest's regressions.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use super::pool::{Panicked, Pool};
use super::shrink::{Case, Shrunk, Trials};
use crate::engine::time::SimDuration;
use crate::faults::draw::{looked_after, takes_from_all};
use crate::faults::{Fate, Fault, Kind, Trigger, When};
use crate::runner::{Judged, Session};

/// A warm run of the design with more set over it; `None`: that makes no scenario.
pub type Design<'a> = &'a (dyn Fn(&[String]) -> Option<Session> + Sync);

/// Where cases of one design are tried under one seed.
pub struct Workbench<'a> {
    design: Design<'a>,
    /// Warm runs by what is set.
    warm: Mutex<BTreeMap<Vec<String>, Option<Session>>>,
}

impl<'a> Workbench<'a> {
    /// An empty one.
    pub fn new(design: Design<'a>) -> Workbench<'a> {
        Workbench { design, warm: Mutex::default() }
    }

    fn warm(&self, sets: &[String]) -> Option<Session> {
        let mut warm = self.warm.lock().unwrap_or_else(PoisonError::into_inner);
        warm.entry(sets.to_vec()).or_insert_with(|| (self.design)(sets)).clone()
    }

    /// Runs a case; `None`: it cannot be built, or a fault names somebody who is not in it.
    pub fn judge(&self, case: &Case) -> Option<Judged> {
        let run = self.warm(&case.sets);
        let fits = |run: &Session, fault: &Fault| run.knows_all_of(fault) && run.takes(&fault.kind);
        let mut run = run.filter(|run| case.plan.iter().all(|fault| fits(run, fault)))?;
        run.add_faults(&[looked_after()]);
        run.add_faults(&case.plan);
        Some(run.judge())
    }

    /// The smallest case in which the same property breaks, and none in the `honest` design: the
    /// same without its plants.
    ///
    /// # Errors
    /// A trial that panicked.
    pub fn shrink(
        &self,
        plan: Vec<Fault>,
        property: &str,
        honest: Option<&Workbench<'_>>,
        pool: &Pool<'_>,
    ) -> Result<Shrunk, Panicked> {
        let breaks = |case: &Case| {
            let judged = self.judge(case);
            let violations = judged.map(|judged| judged.violations).unwrap_or_default();
            violations.first().is_some_and(|found| found.property == property)
        };
        let spares = |case: &Case| {
            honest
                .is_none_or(|bench| bench.judge(case).is_some_and(|run| run.violations.is_empty()))
        };
        let fails_alone = Mutex::new(BTreeMap::new());
        let smaller = |case: &Case| {
            let Some((run, judged)) = self.warm(&case.sets).zip(self.judge(case)) else {
                return Vec::new();
            };
            // A command injures nobody, wherever it is aimed.
            let blows = judged.fates_of(&case.plan);
            let blows = blows.filter(|(_, fault)| !matches!(fault.kind, Kind::Admin { .. }));
            let struck = blows.flat_map(|(injury, _)| run.roles_struck(injury));
            // Who is on the far side of a cut is struck as well.
            let beyond = case.plan.iter().flat_map(|fault| fault.kind.groups());
            let struck = struck.chain(beyond.filter_map(|group| run.role_named(group)));
            let mut sets = run.scenario().smaller(&struck.collect());
            if case.plan.iter().any(takes_from_all) {
                // A minority must not become a majority, which excuses any loss.
                sets.retain(|set| !set.starts_with("topology.roles."));
            }
            // Daemons that were moved together would fail together.
            sets.retain(|set| {
                let less = self.warm(&case.with(set.clone()).sets);
                less.is_some_and(|less| less.scenario().is_placed_as(run.scenario()))
            });
            // Nor may the design become one that fails by itself.
            let mut known = fails_alone.lock().unwrap_or_else(PoisonError::into_inner);
            let mut fails = |set: &String| {
                let calm = Case { plan: Vec::new(), ..case.with(set.clone()) };
                *known.entry(calm.sets.clone()).or_insert_with(|| breaks(&calm))
            };
            sets.retain(|set| case.plan.is_empty() || !fails(set));
            sets
        };
        let moved = |case: &Case| self.moved(case);
        let shows = |case: &Case| breaks(case) && spares(case);
        let trials = Trials { breaks: &shows, smaller: &smaller, moved: &moved, pool };
        trials.shrink(Case { sets: Vec::new(), plan })
    }

    /// Each fault that strikes at a time, moved to the rare protocol step before it.
    fn moved(&self, case: &Case) -> Vec<Vec<Fault>> {
        let Some(judged) = self.judge(case) else { return Vec::new() };
        let mut plans = Vec::new();
        for (nth, (injury, fault)) in judged.fates_of(&case.plan).enumerate() {
            let Fate::Struck { at, .. } = injury.fate else { continue };
            let strike = judged.behaviour.strikes().iter().find(|strike| strike.at == at);
            let step = strike.and_then(|strike| strike.step);
            let (Trigger::Clock, Some(step)) = (&fault.when.trigger, step) else { continue };
            let mark = step.mark.to_string();
            let trigger = Trigger::Mark { mark, nth: step.nth, by: None };
            for after in [SimDuration::ZERO, at.since(step.at)] {
                let when = When { trigger: trigger.clone(), ..When::at(after) };
                let mut plan = case.plan.clone();
                plan[nth] = Fault { when, ..fault.clone() };
                plans.push(plan);
            }
        }
        plans
    }
}
