//! Finds the cause of a violation by experiment: the run is repeated without each injected bug,
//! without each class of fault, and with the release's known bugs patched.

use std::collections::BTreeSet;

use hadr_faults::Fault;
use hadr_faults::draw::final_supervision;
use hadr_oracle::Violation;
use hadr_runner::{CheckedRun, Session};

use super::Trial;
use super::cause::Cause;
use super::fault_class::{FaultClass, SUBSTITUTES, classify, milder};
use super::symptom::{main_violation, symptom};

/// Patching shifts event timing, so one passing run could be chance.
const PATCHED_SEEDS: u64 = 4;
/// What a failure needs if it occurs with every fault removed.
const NO_FAULT: &str = "no fault";

/// Builds a warmed-up session with the given injected bugs and seed.
pub type WithBugs<'a> = &'a (dyn Fn(&[String], u64) -> Session + Sync);

/// The variants of a design that tell causes apart, and the causes that are accepted.
#[derive(Clone, Copy, Default)]
#[non_exhaustive]
pub struct Triage<'a> {
    /// Violations with these causes are counted but are not findings.
    pub accepted: &'a [Cause],
    /// The injected bugs, if there are any.
    pub injected: Option<(&'a [String], WithBugs<'a>)>,
    /// Builds a warmed-up session with the known upstream bugs patched, if the design has any.
    pub patched: Option<&'a (dyn Fn(u64) -> Session + Sync)>,
}

/// The cause of one run's violation.
pub(super) struct Diagnosis {
    pub(super) cause: Cause,
    /// The index of the accepted cause that covers it.
    pub(super) accepted: Option<usize>,
    /// The run's plan without the severe faults that it does not need.
    pub(super) plan: Vec<Fault>,
    pub(super) violation: Violation,
}

pub(super) fn run_plan(mut warm: Session, plan: &[Fault]) -> CheckedRun {
    warm.add_faults(&[final_supervision()]);
    warm.add_faults(plan);
    warm.finish_checked()
}

impl Triage<'_> {
    /// `warm` is the session from which the trial started.
    pub(super) fn diagnose(&self, trial: &Trial, warm: &Session) -> Option<Diagnosis> {
        let violation = main_violation(&trial.result)?.clone();
        let mut cause = Cause { property: violation.property.to_string(), ..Cause::default() };
        let violates = |warm, plan: &[Fault]| {
            run_plan(warm, plan).violations.iter().any(|found| found.property == violation.property)
        };
        let mut plan = trial.plan.clone();
        if let Some((bugs, with_bugs)) = self.injected {
            let mut needed = bugs.to_vec();
            // Try accepted bugs first, so that a new one is blamed if either suffices.
            needed
                .sort_by_key(|bug| !self.accepted.iter().any(|it| it.injected_bugs.contains(bug)));
            for bug in needed.clone() {
                let rest = Vec::from_iter(needed.iter().filter(|other| **other != bug).cloned());
                if !rest.is_empty() && violates(with_bugs(&rest, trial.seed), &plan) {
                    needed = rest;
                }
            }
            cause.injected_bugs.extend(needed);
        } else {
            cause.symptom = symptom(&violation, &trial.result, warm);
            cause.needs = cause.reduce(&mut plan, &trial.result, warm);
            cause.upstream_bug = self.patched.is_some_and(|patched| {
                !(0..PATCHED_SEEDS)
                    .any(|nth| violates(patched(trial.seed.wrapping_add(nth)), &plan))
            });
        }
        let accepted = self.accepted.iter().position(|known| known.covers(&cause));
        Some(Diagnosis { cause, accepted, plan, violation })
    }
}

impl Cause {
    fn has_symptom(&self, run: &CheckedRun, design: &Session) -> bool {
        main_violation(run).is_some_and(|violation| {
            violation.property == self.property
                && (self.symptom.is_empty() || symptom(violation, run, design) == self.symptom)
        })
    }

    /// Whether `run`, a run of `plan`, has this cause's symptom and a fault that it needs.
    pub(crate) fn fits(&self, plan: &[Fault], run: &CheckedRun, design: &Session) -> bool {
        let mut classes = classify(plan, run, design).into_iter().flatten();
        let needs_none = self.needs.iter().all(|need| need == NO_FAULT);
        self.has_symptom(run, design)
            && (needs_none || classes.any(|(_, names)| !names.is_disjoint(&self.needs)))
    }

    /// Removes or weakens classes of fault, most severe first, while the symptom remains. Returns
    /// the most severe ones that are left. Milder faults only set the scene, in many possible ways.
    fn reduce(&self, plan: &mut Vec<Fault>, run: &CheckedRun, warm: &Session) -> BTreeSet<String> {
        let mut classes = classify(plan, run, warm);
        let mut tried: BTreeSet<FaultClass> = BTreeSet::new();
        loop {
            let Some((severity, _)) = classes.iter().flatten().max() else {
                return [NO_FAULT.to_string()].into();
            };
            let most_severe = classes.iter().flatten().filter(|class| class.0 == *severity);
            let Some(class) = most_severe.clone().find(|class| !tried.contains(class)).cloned()
            else {
                return most_severe.flat_map(|(_, names)| names.clone()).collect();
            };
            let mut variants = Vec::from_iter((0..SUBSTITUTES).map(|attempt| {
                Vec::from_iter(plan.iter().zip(&classes).filter_map(|(fault, own)| {
                    if own.as_ref() == Some(&class) {
                        milder(fault, attempt)
                    } else {
                        Some(fault.clone())
                    }
                }))
            }));
            variants.dedup();
            tried.insert(class);
            for variant in variants {
                let run = run_plan(warm.clone(), &variant);
                if self.has_symptom(&run, warm) {
                    (classes, *plan) = (classify(&variant, &run, warm), variant);
                    tried.clear();
                    break;
                }
            }
        }
    }
}
