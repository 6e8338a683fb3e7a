//! Branches that interrupt successive attempts at one procedure.
//!
//! When and where a procedure is retried depends on how it was interrupted. The branch therefore
//! runs in stages, and each stage aims at a retry that the previous one has shown.

use hadr_core::engine::time::SimDuration;
use hadr_faults::draw::{FaultSpace, InjectionPoint, PlanGenerator};
use hadr_faults::{End, Fault, Group, InjectionOutcome};
use hadr_runner::Session;
use hadr_runner::coverage::Step;

use super::corpus::Corpus;
use super::{AbortedRun, Branch, FORKS, Search, Trial};

/// One branch in this many interrupts a procedure.
const PERIOD: u64 = 5;
/// Earlier branches try the simpler plans that find most bugs.
const FIRST_BRANCH: u64 = 25;
const FORKS_PER_STAGE: u64 = 4;

pub(super) const fn is_procedure_branch(ordinal: u64) -> bool {
    FIRST_BRANCH <= ordinal && ordinal.is_multiple_of(PERIOD)
}

/// The faults that lead to an attempt at a procedure, and a step of that attempt.
type Attempt = (Vec<Fault>, Step);

impl Search<'_> {
    pub(super) fn interrupt_procedure(
        &self,
        (fault_space, corpus): (&FaultSpace, &Corpus),
        process_names: &[String],
        ordinal: u64,
    ) -> Result<Vec<Trial>, AbortedRun> {
        let mut generator = PlanGenerator::new(fault_space, self.root, ordinal);
        let actor = |step: &Step| Group::Process(process_names[step.by.index()].clone());
        // Clients must survive for the audit.
        let is_daemon = |step: &Step| fault_space.targets.contains(&actor(step));
        let visit = corpus.tracepoints.pick(&mut generator);
        let visit =
            visit.filter(|visit| self.guided && is_daemon(&visit.step) && generator.below(4) != 0);
        let seed = visit.map_or(self.root.wrapping_add(ordinal), |visit| visit.seed);
        let mut attempt: Option<Attempt> = visit.map(|visit| {
            let temporary = visit.plan.iter().filter(|fault| fault.until != End::Tolerated);
            (temporary.cloned().collect(), visit.step)
        });
        let warm: Session = super::catch_panic(seed, &[], || (self.warm)(seed))?;
        let mut trials = Vec::new();
        for _ in 0..FORKS / FORKS_PER_STAGE {
            let plan = attempt.as_ref().map(|(plan, _)| plan.clone()).unwrap_or_default();
            let more = (0..FORKS_PER_STAGE).map(|_| match &attempt {
                Some((_, step)) => {
                    let point = InjectionPoint { at: step.at.since(warm.now()), by: actor(step) };
                    generator.interruption(&plan, &point)
                }
                None => generator.crash_loop(&plan, SimDuration::ZERO),
            });
            let stage =
                self.explore_from(warm.clone(), &Branch::extending(seed, plan.clone(), more))?;
            let mut next =
                Vec::from_iter(stage.iter().flat_map(|run| later_steps(run, plan.len())));
            next.retain(|(_, step)| self.guided && is_daemon(step));
            let is_retry =
                |step: &Step| attempt.as_ref().is_some_and(|(_, last)| last.mark == step.mark);
            if next.iter().any(|(_, step)| is_retry(step)) {
                next.retain(|(_, step)| is_retry(step));
            }
            if !next.is_empty() {
                let (run, step) = generator.pick(&next);
                attempt = Some((run.injected_faults(), step));
            }
            trials.extend(stage);
        }
        Ok(trials)
    }
}

/// The first hit of each tracepoint after the faults that follow the first `inherited` ones.
fn later_steps(run: &Trial, inherited: usize) -> Vec<(&Trial, Step)> {
    let added = run.result.outcomes_of(&run.plan).skip(inherited);
    let times = added.filter_map(|(injection, _)| match injection.fate {
        InjectionOutcome::Struck { at, .. } => Some(at),
        InjectionOutcome::NeverStruck(_) => None,
    });
    let Some(last) = times.max().filter(|_| run.is_extensible()) else { return Vec::new() };
    let steps = run.result.behaviour.steps_after_last_crash();
    steps.filter(|step| last < step.at).map(|step| (run, *step)).collect()
}
