//! Reruns a known fault plan with varied timing and seeds, as Hypothesis does with stored examples.
//!
//! This distinguishes a fixed bug from a plan that merely misses its timing window. No new faults
//! are added, since they could expose unrelated bugs.

use hadr_core::engine::time::SimDuration;
use hadr_faults::draw::{PlanGenerator, final_supervision};
use hadr_faults::{End, Trigger};
use hadr_oracle::AFTER_HEALING;
use hadr_oracle::sometimes::HEALED;

use super::{AbortedRun, Branch, FailingRun, InjectionOutcome, Search, Trial, catch_panic};
use hadr_campaign::pool::Pool;

/// Runs per parallel batch.
const ROUND: usize = 16;
/// One run in this many uses the unchanged plan.
const UNMOVED: u64 = 4;

/// The results of varying a known plan.
#[derive(Default)]
pub struct NeighbourReport {
    /// The first run that violates the plan's property, or else the first that violates any.
    pub found: Option<FailingRun>,
    /// Runs in which a fault was injected and the property was verified.
    pub held: u64,
    /// Runs in which a fault was injected but the property could not be verified.
    pub unseen: u64,
}

impl Search<'_> {
    /// Varies the timing of a known plan until it violates `property`. Each run has its own seed,
    /// because leaders and timer phases are fixed before any fault.
    ///
    /// # Errors
    /// Fails if a run panics.
    pub fn neighbours(
        &self,
        property: &str,
        pool: &Pool<'_>,
    ) -> Result<NeighbourReport, AbortedRun> {
        let own = Branch { seed: self.root, plan: Vec::new(), forks: self.known.clone() };
        let needs_healing = AFTER_HEALING.iter().any(|one| one.name == property);
        let last_fault_time =
            self.explore(&own)?.iter().filter_map(last_fault_time).max().unwrap_or_default();
        let branch = |nth: u64| {
            let mut generator = PlanGenerator::new(self.palette, self.root, nth);
            let plan = generator.pick(&self.known);
            let plan = if (nth + 1).is_multiple_of(UNMOVED) {
                plan
            } else {
                generator.retimed(&plan, last_fault_time)
            };
            Branch { seed: self.root.wrapping_add(nth), plan: Vec::new(), forks: vec![plan] }
        };
        let (mut run, mut events) = (0, 0);
        let mut neighbours = NeighbourReport::default();
        let mut all = (0..self.runs).map(branch).peekable();
        while all.peek().is_some() {
            let branches = Vec::from_iter(all.by_ref().take(ROUND));
            let round = if self.known.iter().all(Vec::is_empty) {
                let fault_free = |nth: usize| self.without_faults(branches[nth].seed);
                pool.run(branches.len(), fault_free).expect("each catches its panic")
            } else {
                self.round(&branches, |branch| self.explore(branch), run, pool)
            };
            for trial in round {
                let trial = trial?;
                (run, events) = (run + 1, events + trial.result.events);
                let judged = &trial.result;
                let is_injected = judged.outcomes_of(&trial.plan).any(|(injection, _)| {
                    matches!(injection.fate, InjectionOutcome::Struck { .. })
                });
                let passed = (is_injected || trial.plan.is_empty()) && judged.violations.is_empty();
                let is_unverified = judged.gaps.iter().any(|gap| gap.hides(property))
                    || needs_healing && !heals(&trial);
                neighbours.held += u64::from(passed && !is_unverified);
                neighbours.unseen += u64::from(passed && is_unverified);
                let own = judged.violations.iter().find(|violation| violation.property == property);
                let Some(violation) = own.or(judged.violations.first()).cloned() else { continue };
                let found =
                    FailingRun { run, events, seed: trial.seed, plan: trial.plan, violation };
                if own.is_some() {
                    return Ok(NeighbourReport { found: Some(found), ..neighbours });
                }
                neighbours.found.get_or_insert(found);
            }
        }
        Ok(neighbours)
    }

    /// Runs an empty plan directly. In a branch it would wait for a fault and never reach the
    /// healing phase.
    fn without_faults(&self, seed: u64) -> Result<Trial, AbortedRun> {
        catch_panic(seed, &[], || {
            let mut run = (self.warm)(seed);
            run.add_faults(&[final_supervision()]);
            let zero = run.now();
            Trial {
                seed,
                plan: Vec::new(),
                zero,
                result: run.finish_checked(),
                fails_without_bugs: false,
                is_costly: false,
                diagnosis: None,
                accepted_abort: None,
            }
        })
    }
}

/// Liveness is not required if faults last beyond the horizon.
fn heals(run: &Trial) -> bool {
    run.result.reached.goals().any(|goal| goal == HEALED)
}

/// The latest time at which a fault was injected or ended by a trigger, excluding the final
/// recovery step.
fn last_fault_time(run: &Trial) -> Option<SimDuration> {
    let outcomes = run.result.outcomes_of(&run.plan);
    let outcomes = outcomes.filter(|(_, fault)| fault.when.trigger != Trigger::OthersOver);
    let times = outcomes.filter_map(|(injection, fault)| {
        let InjectionOutcome::Struck { at, until, .. } = injection.fate else { return None };
        Some(until.filter(|_| matches!(fault.until, End::On(_))).unwrap_or(at).since(run.zero))
    });
    times.max()
}
