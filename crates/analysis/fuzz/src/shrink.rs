//! Minimises a failing case by removing faults, shrinking the design, and retiming and weakening
//! faults until nothing changes.
//!
//! Based on delta debugging (Zeller 2002), DEMi (NSDI'16) and proptest.

use hadr_faults::Fault;
use hadr_scenario::Override;

use hadr_campaign::pool::{Panicked, Pool};

/// A test case: design overrides and a fault plan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Case {
    pub sets: Vec<Override>,
    pub plan: Vec<Fault>,
}

impl Case {
    /// A copy with one override added or replaced.
    pub(super) fn with(&self, set: Override) -> Case {
        let path = set.path();
        let kept = self.sets.iter().filter(|old| old.path() != path).cloned();
        Case { sets: kept.chain([set]).collect(), plan: self.plan.clone() }
    }
}

/// The callbacks that test a case and propose smaller ones.
pub struct Trials<'a> {
    /// Whether the property is still violated. False if the case cannot be built.
    pub breaks: &'a (dyn Fn(&Case) -> bool + Sync),
    /// Overrides that shrink the design, most aggressive first.
    pub smaller: &'a (dyn Fn(&Case) -> Vec<Override> + Sync),
    /// Variants of the plan, each with one timed fault triggered by a tracepoint instead.
    pub moved: &'a (dyn Fn(&Case) -> Vec<Vec<Fault>> + Sync),
    pub pool: &'a Pool<'a>,
}

/// A minimised case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shrunk {
    pub case: Case,
    /// The number of cases tried.
    pub trials: u64,
}

/// Proposes smaller variants of a case.
type Pass<'a> = &'a dyn Fn(&Case) -> Vec<Case>;

/// Bounds the time spent shrinking.
const TRIALS_MAX: usize = 4_000;

impl Trials<'_> {
    /// The first candidate that still fails, skipping those in `tried`.
    fn first_failing(
        &self,
        candidates: Vec<Case>,
        tried: &mut Vec<Case>,
    ) -> Result<Option<Case>, Panicked> {
        let mut cases = Vec::new();
        for case in candidates {
            cases.extend((!tried.contains(&case) && !cases.contains(&case)).then_some(case));
        }
        cases.truncate(TRIALS_MAX - tried.len());
        let results =
            self.pool.run_until(cases.len(), |nth| (self.breaks)(&cases[nth]), |fails| *fails)?;
        tried.extend(cases.drain(..results.len()));
        Ok(tried.last().filter(|_| results.last() == Some(&true)).cloned())
    }

    /// Applies all passes until none makes progress.
    ///
    /// # Errors
    /// Fails if a trial panics.
    pub fn shrink(&self, case: Case) -> Result<Shrunk, Panicked> {
        let mut tried = Vec::new();
        let mut case = case;
        let smaller_design =
            |case: &Case| (self.smaller)(case).into_iter().map(|set| case.with(set)).collect();
        let moved = |case: &Case| {
            let with = |plan| Case { plan, ..case.clone() };
            (self.moved)(case).into_iter().map(with).collect()
        };
        let passes: [Pass<'_>; 4] = [&remove_faults, &smaller_design, &moved, &weaker];
        loop {
            let before = case.clone();
            for pass in passes {
                while let Some(smaller) = self.first_failing(pass(&case), &mut tried)? {
                    case = smaller;
                }
            }
            if case == before {
                return Ok(Shrunk { case, trials: tried.len() as u64 });
            }
        }
    }
}

/// Removes chunks of faults: halves, then quarters, down to single faults.
fn remove_faults(case: &Case) -> Vec<Case> {
    let count = case.plan.len();
    let mut cases = Vec::new();
    let mut size = count.div_ceil(2);
    while 0 < size {
        for from in (0..count).step_by(size) {
            let without = from..(from + size).min(count);
            let kept = case.plan.iter().enumerate().filter(|(nth, _)| !without.contains(nth));
            let plan = kept.map(|(_, fault)| fault.clone()).collect();
            cases.push(Case { plan, ..case.clone() });
        }
        size = if size == 1 { 0 } else { size.div_ceil(2) };
    }
    cases
}

/// Weakens one fault at a time.
fn weaker(case: &Case) -> Vec<Case> {
    let mut cases = Vec::new();
    for (nth, fault) in case.plan.iter().enumerate() {
        for weaker in fault.weaker() {
            let mut plan = case.plan.clone();
            plan[nth] = weaker;
            cases.push(Case { plan, ..case.clone() });
        }
    }
    cases
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroUsize;

    use hadr_core::engine::time::SimDuration;
    use hadr_faults::{End, Group, Kind, Pick, Target, When};

    use super::*;

    fn fault(name: &str, kind: Kind, at_ms: u64) -> Fault {
        Fault {
            name: name.to_string(),
            kind,
            target: Target { of: Group::Everything, pick: Pick::Newest },
            when: When::at(SimDuration::from_millis(at_ms)),
            until: End::After(SimDuration::from_millis(at_ms * 3)),
            give_up: SimDuration::ZERO,
        }
    }

    /// Fails if there is a kill at 3 s or later and a stop of at least 2 s.
    fn breaks(case: &Case) -> bool {
        let after = |ms| SimDuration::from_millis(ms);
        let killed = |fault: &Fault| fault.kind == Kind::Kill && after(3_000) <= fault.when.after;
        let stopped = |fault: &Fault| {
            let long = matches!(&fault.until, End::After(span) if after(2_000) <= *span);
            matches!(fault.kind, Kind::Stop | Kind::Freeze) && long
        };
        case.plan.iter().any(killed) && case.plan.iter().any(stopped)
    }

    #[test]
    fn shrinks_to_same_minimum_for_any_thread_count() {
        let kinds = [Kind::Stop, Kind::PowerLoss, Kind::Silence, Kind::Freeze, Kind::DiskFull];
        let plan = (0..).zip(kinds).map(|(nth, kind)| {
            let name = format!("f{nth}");
            fault(&name, kind, 3_217 + nth * 1_111)
        });
        let journals = |count: i64| Override::new(&["journals"], count);
        let case = Case { sets: vec![journals(5)], plan: plan.collect() };
        let smaller = |case: &Case| match case.sets.contains(&journals(3)) {
            true => Vec::new(),
            false => vec![journals(3)],
        };
        let shrunk = [1, 3].map(|jobs| {
            let pool = Pool::of(NonZeroUsize::new(jobs));
            let trials = Trials {
                breaks: &|case| {
                    breaks(case)
                        || case.plan.iter().any(|f| f.kind == Kind::PowerLoss)
                            && breaks(&killing(case))
                },
                smaller: &smaller,
                moved: &|_| Vec::new(),
                pool: &pool,
            };
            trials.shrink(case.clone()).expect("no trial panics")
        });
        assert_eq!(shrunk[0], shrunk[1]);
        let Case { sets, plan } = &shrunk[0].case;
        assert_eq!(sets, &[journals(3)]);
        let describe = |fault: &Fault| (fault.kind.id(), fault.when.after.as_millis());
        assert_eq!(plan.iter().map(describe).collect::<Vec<_>>(), [("stop", 0), ("kill", 4_000)]);
        assert_eq!(plan[0].until, End::After(SimDuration::from_millis(2_000)));
    }

    /// Treats each power loss as a kill.
    fn killing(case: &Case) -> Case {
        let mut case = case.clone();
        for fault in &mut case.plan {
            if fault.kind == Kind::PowerLoss {
                fault.kind = Kind::Kill;
            }
        }
        case
    }
}
