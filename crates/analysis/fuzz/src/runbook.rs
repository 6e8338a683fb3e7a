//! Branches that inject faults into the steps of a site failover or failback.
//!
//! The scenario's own faults start the runbook. A reference run shows when each step happens under
//! the branch's seed. Its forks are identical up to their first fault, so that fault lands in the
//! chosen step however long operators and earlier steps take.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_faults::draw::{FaultSpace, InjectionPoint, PlanGenerator};
use hadr_faults::{Fault, Group, InjectionOutcome};
use hadr_oracle::verdict::interned;
use hadr_oracle::{RunbookAction, RunbookStep, StepSpan};
use hadr_runner::{CheckedRun, Session};
use hadr_scenario::RunbookList;

use super::corpus::Corpus;
use super::{AbortedRun, Branch, FORKS, FuzzReport, Search, Trial};

/// Later steps get faults, but are not counted. A written list has at most 100.
const COUNTED_STEPS_MAX: u64 = 200;
const INSTANT: SimDuration = SimDuration::from_micros(1);

/// How well a campaign has covered one step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StepCoverage {
    pub step: RunbookStep,
    /// The runs that executed the step.
    pub runs: u64,
    /// Those of them in which a generated fault began during the step.
    pub runs_with_fault: u64,
}

/// The keys under which `FuzzReport::reached` holds the two counts of a [`StepCoverage`].
fn goals(RunbookStep { is_failback, number, action }: RunbookStep) -> [String; 2] {
    let list = if is_failback { "failback" } else { "failover" };
    ["executed", "hit"].map(|what| format!("runbook/{list}/{number}/{}/{what}", action.name()))
}

/// The coverage of each step of `list` that any run executed, in the runbook's order.
pub fn step_coverage(report: &FuzzReport, list: RunbookList) -> Vec<StepCoverage> {
    let is_failback = list == RunbookList::Failback;
    let steps = (1..=COUNTED_STEPS_MAX).flat_map(|number| {
        RunbookAction::ALL.map(|action| RunbookStep { is_failback, number, action })
    });
    let all = steps.map(|step| {
        let count = |goal: String| report.reached.get(&*goal).copied().unwrap_or_default();
        let [runs, runs_with_fault] = goals(step).map(count);
        StepCoverage { step, runs, runs_with_fault }
    });
    all.filter(|coverage| 0 < coverage.runs).collect()
}

/// Adds one run of `plan` to the counts of [`step_coverage`].
pub(super) fn count_steps(run: &CheckedRun, plan: &[Fault], report: &mut FuzzReport) {
    let is_hit = |span: &StepSpan| {
        run.outcomes_of(plan).any(|(injection, fault)| {
            matches!(injection.fate, InjectionOutcome::Struck { at, .. } if span.contains(at))
                && !fault.is_background()
        })
    };
    let mut reached = Vec::new();
    for span in run.behaviour.runbook_steps() {
        reached.extend(goals(span.step).into_iter().take(1 + usize::from(is_hit(span))));
    }
    reached.sort_unstable();
    reached.dedup();
    for goal in reached {
        *report.reached.entry(interned(&goal)).or_default() += 1;
    }
}

/// The executions of the steps of `list` in a run.
pub fn spans_of(run: &CheckedRun, list: RunbookList) -> Vec<StepSpan> {
    let is_listed = |span: &&StepSpan| span.step.is_failback == (list == RunbookList::Failback);
    run.behaviour.runbook_steps().iter().filter(is_listed).copied().collect()
}

impl Search<'_> {
    pub(super) fn interrupt_runbook(
        &self,
        (fault_space, corpus): (&FaultSpace, &Corpus),
        list: RunbookList,
        ordinal: u64,
    ) -> Result<Vec<Trial>, AbortedRun> {
        let mut generator = PlanGenerator::new(fault_space, self.root, ordinal);
        let extends = self.guided && generator.below(2) == 0;
        let entry = extends.then(|| corpus.pick(&mut generator)).flatten();
        let (seed, plan) = match entry {
            Some(entry) => (entry.seed, entry.plan.clone()),
            None => (self.root.wrapping_add(ordinal), Vec::new()),
        };
        let warm: Session = super::catch_panic(seed, &plan, || (self.warm)(seed))?;
        let branch =
            |more: Vec<Vec<Fault>>| Branch::extending(seed, plan.clone(), more.into_iter());
        let mut trials = self.explore_from(warm.clone(), &branch(vec![Vec::new()]))?;
        let reference = &trials[0].result;

        // The reference run of an extended plan has been counted before.
        let forks = FORKS - u64::from(entry.is_none());
        let spans = spans_of(reference, list);
        let mut targets = spans.iter().cycle();
        targets.nth(usize::try_from(generator.below(FORKS * FORKS)).expect("it is small"));
        let more = (0..forks).map(|_| {
            let Some(span) = targets.next() else {
                return generator.plan(&plan, SimDuration::ZERO);
            };
            let (at, by) = moment_in(span, reference, &mut generator);
            let by = Group::Process(warm.world().process_name(by).to_string());
            let moment = InjectionPoint { at: at.since(warm.now()), by };
            // `plan_against` also acts just before the moment, which could prevent the runbook.
            if spans[0].began + INSTANT < at && generator.below(3) == 0 {
                generator.plan_against(&plan, &moment)
            } else {
                generator.plan_at(&plan, &moment)
            }
        });
        let branch = branch(more.collect());
        trials.truncate(usize::from(entry.is_none()));
        trials.extend(self.explore_from(warm, &branch)?);
        Ok(trials)
    }
}

/// Picks a time within a step, and the process that acts then.
///
/// Most of a step's time is its `duration`, in which nothing happens, so most choices are near the
/// end of the step or at something new that the run did.
fn moment_in(
    span: &StepSpan,
    run: &CheckedRun,
    generator: &mut PlanGenerator<'_>,
) -> (SimTime, ProcessId) {
    let length = span.ended.unwrap_or(run.ended_at.max(span.began)).since(span.began);
    let last = length.saturating_sub(INSTANT);
    let sightings = run.behaviour.features().iter().filter(|hit| span.contains(hit.at));
    let sightings = Vec::from_iter(sightings.map(|hit| (hit.at, hit.by)));
    let (at, by) = match generator.below(4) {
        0 if !sightings.is_empty() => generator.pick(&sightings),
        0 | 1 => {
            let offset = SimDuration::from_nanos(generator.below(last.as_nanos() + 1));
            (span.began + offset, span.controller)
        }
        _ => (span.began + generator.at_or_before(last).min(last), span.controller),
    };
    // At the first instant, the fault could precede the command that starts the step.
    (at.max(span.began + INSTANT.min(last)), by)
}
