//! Finds the cause of a violation by experiment: the run is repeated without each injected bug,
//! without each class of fault, and with the release's known bugs patched.

use std::collections::BTreeSet;

use hadr_faults::Fault;
use hadr_faults::draw::final_supervision;
use hadr_oracle::Violation;
use hadr_runner::{COMPLETION, CheckedRun, Session};

use super::Trial;
use super::cause::{Cause, CauseGroup};
use super::fault_class::{FaultClass, SUBSTITUTES, classify, incidental_needs, milder};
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
    /// The names of the design's known upstream bugs, and its sessions with some of them fixed.
    pub known_bugs: Option<(&'a [String], WithBugs<'a>)>,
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
    /// The cause of a run that was aborted at the event limit, if its mechanism is accepted.
    pub(super) fn accepted_abort(&self, run: &CheckedRun) -> Option<CauseGroup> {
        let mechanism = run.mechanisms(COMPLETION).next().filter(|_| run.violations.is_empty())?;
        let cause = Cause {
            property: COMPLETION.to_string(),
            mechanisms: [mechanism.name().to_string()].into(),
            min_faults: 1,
            ..Cause::default()
        };
        let accepted = self.accepted.iter().position(|known| known.covers(&cause));
        accepted.is_some().then_some(CauseGroup { cause, runs: 1, accepted, first: None })
    }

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
            let run = cause.reduce(&mut plan, &trial.result, warm);
            let found = run.as_ref().unwrap_or(&trial.result).mechanisms(violation.property);
            cause.mechanisms = found.map(|mechanism| mechanism.name().to_string()).collect();
            cause.min_faults = match cause.needs.contains(NO_FAULT) {
                true => 0,
                false if plan.len() == 1 => 1,
                false => 2 - u8::from(plan.chunks(1).any(|alone| fails_alike(warm, alone, &cause))),
            };
            let seeds = || (0..PATCHED_SEEDS).map(|nth| trial.seed.wrapping_add(nth));
            cause.upstream_bug = self
                .patched
                .is_some_and(|patched| !seeds().any(|seed| violates(patched(seed), &plan)));
            if let Some((bugs, with_fixes)) = self.known_bugs.filter(|_| cause.upstream_bug) {
                let fails = |fixed: &[String], seeds: u64| {
                    let mut seeds = (0..seeds).map(|nth| trial.seed.wrapping_add(nth));
                    seeds.any(|seed| violates(with_fixes(fixed, seed), &plan))
                };
                cause.bug = responsible_bug(bugs, fails);
            }
        }
        let accepted = self.accepted.iter().position(|known| known.covers(&cause));
        Some(Diagnosis { cause, accepted, plan, violation })
    }
}

/// Whether `plan` leads to the cause's property or to one of its mechanisms.
fn fails_alike(warm: &Session, plan: &[Fault], cause: &Cause) -> bool {
    let run = run_plan(warm.clone(), plan);
    run.violations.iter().any(|found| {
        found.property == cause.property
            || run.mechanisms(found.property).any(|it| cause.mechanisms.contains(it.name()))
    })
}

/// The bugs whose fix alone makes the run pass. Most fixes do not touch a given run, so halving
/// rules them out in a few runs.
fn decisive_fixes<'a>(
    bugs: &'a [String],
    fails: &impl Fn(&[String], u64) -> bool,
) -> Vec<&'a String> {
    let (first, second) = bugs.split_at(bugs.len() / 2);
    let decisive = |half: &'a [String]| match half {
        _ if half.is_empty() || fails(half, 1) => Vec::new(),
        [bug] => vec![bug],
        _ => decisive_fixes(half, fails),
    };
    [decisive(first), decisive(second)].concat()
}

/// Names the bug behind a failure that patching removes. `fails` takes the bugs to fix and the
/// number of seeds to try.
///
/// Any fix that shifts the timing can hide a failure. So if several do, a bug is named if the run
/// still fails with all others fixed. If the failure needs several bugs, the first names it.
fn responsible_bug(bugs: &[String], fails: impl Fn(&[String], u64) -> bool) -> Option<String> {
    let decisive = decisive_fixes(bugs, &fails);
    if let [only] = decisive[..] {
        return Some(only.clone());
    }
    let suffices = |bug: &&String| {
        fails(&Vec::from_iter(bugs.iter().filter(|other| other != bug).cloned()), PATCHED_SEEDS)
    };
    if let Some(bug) = decisive.into_iter().find(suffices) {
        return Some(bug.clone());
    }

    let (mut fixed, mut needed) = (Vec::new(), Vec::new());
    for bug in bugs {
        fixed.push(bug.clone());
        if !fails(&fixed, 1) {
            needed.extend(fixed.pop());
        }
    }
    // If the run fails on another seed without them, those fixes only shifted its timing.
    let is_cure =
        |bug: &String| !fails(&[&fixed[..], std::slice::from_ref(bug)].concat(), PATCHED_SEEDS);
    needed.into_iter().find(is_cure)
}

impl Cause {
    fn has_symptom(&self, run: &CheckedRun, design: &Session) -> bool {
        main_violation(run).is_some_and(|violation| {
            violation.property == self.property
                && (self.symptom.is_empty() || symptom(violation, run, design) == self.symptom)
        })
    }

    /// Whether `run`, a run of `plan`, has this cause's symptom and mechanisms, and a fault that it
    /// needs.
    pub(crate) fn fits(&self, plan: &[Fault], run: &CheckedRun, design: &Session) -> bool {
        let mut classes = classify(plan, run, design).into_iter().flatten();
        let needs_none = self.needs.iter().all(|need| need == NO_FAULT);
        let shown = BTreeSet::from_iter(run.mechanisms(&self.property).map(|it| it.name()));
        self.has_symptom(run, design)
            && (!self.injected_bugs.is_empty() || self.mechanisms.iter().eq(shown))
            && (needs_none || classes.any(|(_, names)| !names.is_disjoint(&self.needs)))
    }

    /// Removes or weakens classes of fault, most severe first, while the symptom remains, and sets
    /// `needs` to the most severe ones that are left. Milder faults only set the scene, in many
    /// possible ways. Returns the run of the reduced plan, if it differs.
    fn reduce(
        &mut self,
        plan: &mut Vec<Fault>,
        run: &CheckedRun,
        warm: &Session,
    ) -> Option<CheckedRun> {
        let (mut classes, mut reduced) = (classify(plan, run, warm), None);
        let mut tried: BTreeSet<FaultClass> = BTreeSet::new();
        loop {
            let Some((severity, _)) = classes.iter().flatten().max() else {
                self.needs = [NO_FAULT.to_string()].into();
                return reduced;
            };
            let most_severe = classes.iter().flatten().filter(|class| class.0 == *severity);
            let Some(class) = most_severe.clone().find(|class| !tried.contains(class)).cloned()
            else {
                self.needs = most_severe.flat_map(|(_, names)| names.clone()).collect();
                self.incidental = incidental_needs(plan, reduced.as_ref().unwrap_or(run), warm);
                self.incidental.retain(|need| self.needs.contains(need));
                return reduced;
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
                    reduced = Some(run);
                    tried.clear();
                    break;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::responsible_bug;

    /// `fails` receives the bugs that are still present.
    fn blamed(fails: impl Fn(&str) -> bool) -> Option<String> {
        let bugs = ["a", "b", "c"].map(String::from);
        responsible_bug(&bugs, |fixed, _| {
            fails(&String::from_iter(bugs.iter().filter(|bug| !fixed.contains(bug)).cloned()))
        })
    }

    #[test]
    fn names_the_bug_that_a_failure_needs() {
        assert_eq!(blamed(|present| present.contains('b')).unwrap(), "b");
        assert_eq!(blamed(|present| present.contains(['b', 'c'])).unwrap(), "c");
        assert_eq!(blamed(|present| present.contains("bc")).unwrap(), "b");
    }

    #[test]
    fn ignores_a_fix_that_only_shifts_the_timing() {
        assert_eq!(blamed(|present| ["abc", "ac", "c"].contains(&present)).unwrap(), "c");
    }
}
