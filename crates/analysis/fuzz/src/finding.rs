//! Replays a failing case under its seed and proposes simplifications to the shrinker.
//!
//! The approach follows DEMi and proptest.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use hadr_core::engine::time::SimDuration;
use hadr_faults::draw::{does_permanent_damage, final_supervision};
use hadr_faults::{Fault, InjectionOutcome, Kind, Trigger, When};
use hadr_runner::{CheckedRun, Session};
use hadr_scenario::Override;

use crate::cause::Cause;
use crate::shrink::{Case, Shrunk, Trials};
use hadr_campaign::pool::{Panicked, Pool};

/// Builds a warmed-up session with additional overrides. Returns `None` if they are invalid.
pub type Design<'a> = &'a (dyn Fn(&[Override]) -> Option<Session> + Sync);

/// A test of a case.
pub type Predicate<'a> = &'a (dyn Fn(&Case) -> bool + Sync);

/// Runs cases of one design under one seed.
pub struct CaseRunner<'a> {
    design: Design<'a>,
    /// Warmed-up sessions, cached by overrides.
    warm: Mutex<BTreeMap<Vec<Override>, Option<Session>>>,
}

impl<'a> CaseRunner<'a> {
    pub fn new(design: Design<'a>) -> CaseRunner<'a> {
        CaseRunner { design, warm: Mutex::default() }
    }

    fn warm(&self, sets: &[Override]) -> Option<Session> {
        let mut warm = self.warm.lock().unwrap_or_else(PoisonError::into_inner);
        warm.entry(sets.to_vec()).or_insert_with(|| (self.design)(sets)).clone()
    }

    /// Runs a case. Returns `None` if it cannot be built or a fault's target does not exist.
    pub fn judge(&self, case: &Case) -> Option<CheckedRun> {
        let run = self.warm(&case.sets);
        let fits = |run: &Session| {
            let mut accepts = run.fault_filter();
            case.plan.iter().all(|fault| run.has_all_targets(fault) && accepts(&fault.kind))
        };
        let mut run = run.filter(fits)?;
        run.add_faults(&[final_supervision()]);
        run.add_faults(&case.plan);
        Some(run.finish_checked())
    }

    /// Minimises the plan while it still violates `property` and passes on `control`, the design
    /// without injected bugs.
    ///
    /// # Errors
    /// Fails if a trial panics.
    pub fn shrink(
        &self,
        plan: Vec<Fault>,
        property: &str,
        control: Option<&CaseRunner<'_>>,
        pool: &Pool<'_>,
    ) -> Result<Shrunk, Panicked> {
        let violates = |case: &Case| {
            let judged = self.judge(case);
            let violations = judged.map(|judged| judged.violations).unwrap_or_default();
            violations.first().is_some_and(|found| found.property == property)
        };
        let control_passes = |case: &Case| {
            control.is_none_or(|runner| {
                runner.judge(case).is_some_and(|run| run.violations.is_empty())
            })
        };
        self.shrink_while(plan, &violates, &control_passes, pool)
    }

    /// Minimises the plan while it still fits `cause` and satisfies `condition`, so that a new
    /// failure does not shrink into a known one.
    ///
    /// # Errors
    /// Fails if a trial panics.
    pub fn shrink_cause(
        &self,
        plan: Vec<Fault>,
        cause: &Cause,
        condition: Predicate<'_>,
        pool: &Pool<'_>,
    ) -> Result<Shrunk, Panicked> {
        let fits = |case: &Case| {
            // A smaller design that fails without faults is rejected whatever the cause needs.
            let cause = match case.plan.is_empty() && !case.sets.is_empty() {
                true => &Cause { needs: [].into(), ..cause.clone() },
                false => cause,
            };
            let both = self.judge(case).zip(self.warm(&case.sets));
            both.is_some_and(|(run, design)| cause.fits(&case.plan, &run, &design))
        };
        self.shrink_while(plan, &fits, condition, pool)
    }

    fn shrink_while(
        &self,
        plan: Vec<Fault>,
        violates: Predicate<'_>,
        condition: Predicate<'_>,
        pool: &Pool<'_>,
    ) -> Result<Shrunk, Panicked> {
        let fails_alone = Mutex::new(BTreeMap::new());
        let smaller = |case: &Case| {
            let Some((run, judged)) = self.warm(&case.sets).zip(self.judge(case)) else {
                return Vec::new();
            };
            // An operator command does not count as a fault on its target.
            let faults = judged.outcomes_of(&case.plan);
            let faults = faults.filter(|(_, fault)| !matches!(fault.kind, Kind::Admin { .. }));
            let faulted = faults.flat_map(|(injection, _)| run.affected_roles(injection));
            // The far side of a partition is affected too.
            let far_side = case.plan.iter().flat_map(|fault| fault.kind.groups());
            let faulted = faulted.chain(far_side.filter_map(|group| run.role_named(group)));
            let mut sets = run.scenario().shrink_candidates(&faulted.collect());
            if case.plan.iter().any(does_permanent_damage) {
                // A minority must not become a majority, which would make data loss legitimate.
                // Likewise, the only client that is left may be bound to the lost server.
                sets.retain(|set| {
                    !set.is_within(&["topology", "roles"]) && !set.is_within(&["workload"])
                });
            }
            // Keep the placement, since newly co-located daemons would fail together.
            sets.retain(|set| {
                let less = self.warm(&case.with(set.clone()).sets);
                less.is_some_and(|less| less.scenario().is_placed_as(run.scenario()))
            });
            // Reject designs that fail without any fault.
            let mut known = fails_alone.lock().unwrap_or_else(PoisonError::into_inner);
            let mut fails = |set: &Override| {
                let fault_free = Case { plan: Vec::new(), ..case.with(set.clone()) };
                *known.entry(fault_free.sets.clone()).or_insert_with(|| violates(&fault_free))
            };
            sets.retain(|set| case.plan.is_empty() || !fails(set));
            sets
        };
        let moved = |case: &Case| self.tracepoint_variants(case);
        let reproduces = |case: &Case| violates(case) && condition(case);
        let trials = Trials { breaks: &reproduces, smaller: &smaller, moved: &moved, pool };
        trials.shrink(Case { sets: Vec::new(), plan })
    }

    /// Variants of the plan, each with one timed fault triggered instead by the rare tracepoint
    /// before it.
    fn tracepoint_variants(&self, case: &Case) -> Vec<Vec<Fault>> {
        let Some(judged) = self.judge(case) else { return Vec::new() };
        let mut plans = Vec::new();
        for (nth, (injection, fault)) in judged.outcomes_of(&case.plan).enumerate() {
            let InjectionOutcome::Struck { at, .. } = injection.fate else { continue };
            let hit = judged.behaviour.injected_faults().iter().find(|hit| hit.at == at);
            let step = hit.and_then(|hit| hit.step);
            let (Trigger::Clock, Some(step)) = (&fault.when.trigger, step) else { continue };
            let mark = step.mark.to_string();
            let trigger = Trigger::Tracepoint { mark, nth: step.nth, by: None };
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
