//! Coverage-guided fuzzing of one design with random fault plans.
//!
//! The search proceeds in rounds. A round depends only on the seed and on earlier rounds, and its
//! results are processed in a fixed order, so the thread count has no effect. A branch is a shared
//! run prefix from which several runs fork as late as possible.
//!
//! The design draws on AFL, the branching of Antithesis and moonpool, and FoundationDB's simulation
//! campaigns.

pub mod accepted;
pub mod aimed;
pub mod batch;
pub mod cause;
pub mod control;
mod corpus;
mod fault_class;
pub mod finding;
pub mod handover;
pub mod neighbours;
mod partial_outage;
mod procedure;
pub mod runbook;
pub mod share;
pub mod shrink;
mod sweep;
mod symptom;
mod tracepoint_corpus;
pub mod triage;

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::Ordering;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_faults::draw::{FaultSpace, InjectionPoint, PlanGenerator, final_supervision};
use hadr_faults::{End, Fault, Group, InjectionOutcome, Trigger};
use hadr_oracle::sometimes::GOALS;
use hadr_oracle::{Gap, Violation};
use hadr_runner::coverage::{Coverage, FaultPhase};
use hadr_runner::{CheckedRun, Session, SharedPrefix};
use hadr_scenario::fuzzed_runbook;

use self::cause::{CauseGroup, Causes};
use self::corpus::{Corpus, CorpusEntry};
pub use self::sweep::Depth;
use self::tracepoint_corpus::Visit;
use self::triage::{Diagnosis, Triage, run_plan};
use hadr_campaign::pool::{Panicked, Pool};

/// Incremented when plan generation or evaluation changes, which invalidates stored results.
pub const VERSION: u64 = 14;

/// Branches in a round.
const BRANCHES: u64 = 32;
/// Forked runs per branch.
pub const FORKS: u64 = 16;
/// One branch in this many forks at a rare tracepoint.
const TRACEPOINT_BRANCH_PERIOD: u64 = 3;
/// Every role that a design uses has been claimed by this time, however short the warm-up.
const ROLES_CLAIMED_BY: SimDuration = SimDuration::from_secs(60);
/// The number of distinct runs kept among those that hit the event limit.
const RUNAWAY_MAX: usize = 256;
/// The number of distinct violating runs kept. The first for each property is always kept.
const VIOLATING_MAX: usize = 32;

/// The configuration of a fuzzing campaign.
pub struct Search<'a> {
    /// Builds a warmed-up session for a seed.
    pub warm: &'a (dyn Fn(u64) -> Session + Sync),
    /// Builds the session without injected bugs. Plans that also fail there are not findings.
    pub honest: Option<&'a (dyn Fn(u64) -> Session + Sync)>,
    /// Plans that seed the corpus.
    pub known: Vec<Vec<Fault>>,
    /// The faults that plans may contain.
    pub palette: &'a FaultSpace,
    /// The base seed.
    pub root: u64,
    /// The run budget.
    pub runs: u64,
    /// Whether to extend runs that reach new coverage.
    pub guided: bool,
    /// Whether to stop after the first branch with a finding.
    pub first: bool,
}

/// A run that violated a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailingRun {
    /// The run's number, starting at 1.
    pub run: u64,
    /// The campaign's total events up to the end of this run.
    pub events: u64,
    pub seed: u64,
    /// The faults, excluding the final recovery step.
    pub plan: Vec<Fault>,
    /// The first violation.
    pub violation: Violation,
}

/// A run that panicked and ended the campaign.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AbortedRun {
    pub seed: u64,
    /// The faults, excluding the final recovery step.
    pub plan: Vec<Fault>,
    /// Whether it was the control run without injected bugs.
    pub is_without_bugs: bool,
    /// The panic message and its attribution.
    pub panicked: Panicked,
    /// The violating runs found in earlier branches.
    pub breaking: Vec<FailingRun>,
}

impl AbortedRun {
    pub fn of(seed: u64, plan: &[Fault], panicked: Panicked) -> AbortedRun {
        AbortedRun {
            seed,
            plan: plan.to_vec(),
            is_without_bugs: false,
            panicked,
            breaking: Vec::new(),
        }
    }

    fn with_findings(self, report: &FuzzReport) -> AbortedRun {
        AbortedRun { breaking: report.breaking.clone(), ..self }
    }
}

/// A run aborted at the event limit. It may or may not have been a livelock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunawayRun {
    pub seed: u64,
    /// The faults, excluding the final recovery step.
    pub plan: Vec<Fault>,
}

/// The results of a fuzzing campaign.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FuzzReport {
    /// Completed runs.
    pub runs: u64,
    /// Total events.
    pub events: u64,
    /// Runs aborted at the event limit without a violation.
    pub given_up: u64,
    /// The first runs aborted at the event limit, for each locally run batch.
    pub circling: Vec<RunawayRun>,
    /// Runs in which a checker gave up.
    pub unchecked: u64,
    /// Runs whose acknowledged writes were not read back, for example because the clients died.
    pub unaudited: u64,
    /// Runs that reached the horizon with a property still undecided.
    pub undecided: u64,
    /// Runs that also fail without the injected bugs and so are not findings.
    pub excused: u64,
    /// Total simulated time.
    pub simulated: SimDuration,
    /// Distinct coverage features. With several batches, the maximum of any batch.
    pub features: usize,
    /// The first finding of each property.
    pub found: Vec<FailingRun>,
    /// The first violating runs of each locally run batch, numbered within it. Violations of one
    /// property may have different causes.
    pub breaking: Vec<FailingRun>,
    /// Violating runs by property.
    pub violating: BTreeMap<&'static str, u64>,
    /// Injections by fault kind and phase.
    pub hits: BTreeMap<FaultPhase, u64>,
    /// Faults that were not injected, by kind.
    pub missed: BTreeMap<&'static str, u64>,
    /// The number of runs that reached each coverage goal.
    pub reached: BTreeMap<&'static str, u64>,
}

impl FuzzReport {
    /// Every coverage goal and the number of runs that reached it.
    pub fn goals(&self) -> impl Iterator<Item = (&'static str, u64)> {
        GOALS.iter().map(|(goal, _)| (*goal, self.reached.get(goal).copied().unwrap_or_default()))
    }
}

/// Runs with the same seed and a common plan prefix.
struct Branch {
    seed: u64,
    /// The plan that the forks derive from.
    plan: Vec<Fault>,
    /// The complete plan of each fork.
    forks: Vec<Vec<Fault>>,
}

impl Branch {
    /// A branch whose forks each append faults to `plan`.
    fn extending(seed: u64, plan: Vec<Fault>, more: impl Iterator<Item = Vec<Fault>>) -> Branch {
        let forks = more.map(|more| [plan.clone(), more].concat()).collect();
        Branch { seed, plan, forks }
    }
}

/// One run of a branch.
struct Trial {
    seed: u64,
    plan: Vec<Fault>,
    zero: SimTime,
    result: CheckedRun,
    /// The run also fails without the injected bugs.
    fails_without_bugs: bool,
    /// The run has too many events to be worth extending.
    is_costly: bool,
    diagnosis: Option<Diagnosis>,
    accepted_abort: Option<CauseGroup>,
}

impl Trial {
    fn is_violating(&self) -> bool {
        !(self.fails_without_bugs || self.result.violations.is_empty())
    }

    fn is_finding(&self) -> bool {
        self.is_violating() && self.diagnosis.as_ref().is_none_or(|it| it.accepted.is_none())
    }

    fn is_extensible(&self) -> bool {
        self.result.violations.is_empty() && !self.result.given_up && !self.is_costly
    }

    fn injected_faults(&self) -> Vec<Fault> {
        let outcomes = self.result.outcomes_of(&self.plan);
        let injected = outcomes.filter(|of| matches!(of.0.fate, InjectionOutcome::Struck { .. }));
        injected.map(|of| of.1.clone()).collect()
    }
}

impl Search<'_> {
    /// Fuzzes until the budget is spent, the pool is stopped or, with `first`, a violation is
    /// found.
    ///
    /// # Errors
    /// Returns the first run that panicked.
    pub fn run(&self, pool: &Pool<'_>) -> Result<FuzzReport, AbortedRun> {
        self.run_triaged(None, pool).map(|(report, _)| report)
    }

    /// Like [`Self::run`], but with `triage` also groups violations by cause. Accepted ones do not
    /// stop the search and are left out of the report's findings.
    ///
    /// # Errors
    /// Returns the first run that panicked.
    pub fn run_triaged(
        &self,
        triage: Option<&Triage<'_>>,
        pool: &Pool<'_>,
    ) -> Result<(FuzzReport, Causes), AbortedRun> {
        self.run_from(&[], triage, pool)
    }

    fn run_from(
        &self,
        aimed: &[Vec<Vec<Fault>>],
        triage: Option<&Triage<'_>>,
        pool: &Pool<'_>,
    ) -> Result<(FuzzReport, Causes), AbortedRun> {
        let (mut report, mut causes) = (FuzzReport::default(), Causes::default());
        let mut corpus = Corpus::seeded(self.root, &self.known);
        // Use only triggers that some run has reached.
        let none = (Vec::new(), Vec::new());
        let mut reached =
            FaultSpace { steps: none.0, crash_points: none.1, ..self.palette.clone() };
        let fault_free = (self.warm)(self.root);
        reached.messages.retain(|message| fault_free.uses_interface_of(message));
        // Drop targets that match no process in this design.
        let later = catch_panic(self.root, &[], || {
            let mut later = fault_free.clone();
            later.advance(fault_free.now() + ROLES_CLAIMED_BY);
            later
        })?;
        for groups in
            reached.expendable.iter_mut().chain([&mut reached.targets, &mut reached.others])
        {
            groups.retain(|group| {
                fault_free.matches_any_process(group) || later.matches_any_process(group)
            });
        }
        reached.expendable.retain(|groups| !groups.is_empty());
        let world = fault_free.world();
        let processes = (0..).map(ProcessId).take(world.process_count());
        let names = Vec::from_iter(processes.map(|id| world.process_name(id).to_string()));
        let runbook = fuzzed_runbook(fault_free.scenario());
        let mut round = 0;
        while report.runs < self.runs && !pool.stop.load(Ordering::Relaxed) {
            let left = (self.runs - report.runs).div_ceil(FORKS).min(BRANCHES);
            let branches =
                Vec::from_iter((round * BRANCHES..round * BRANCHES + left).map(|ordinal| {
                    let is_planned = runbook.is_none() && !procedure::is_procedure_branch(ordinal);
                    let random = || self.branch((&reached, &corpus), &fault_free, ordinal);
                    let aimed = || self.aimed_branch(aimed, &reached, ordinal);
                    (ordinal, is_planned.then(|| aimed().unwrap_or_else(random)))
                }));
            let explore = |(ordinal, branch): &(u64, Option<Branch>)| {
                let trials = match (branch, runbook) {
                    (Some(branch), _) if partial_outage::is_outage_branch(*ordinal) => {
                        match self.interrupt_dependency(&reached, *ordinal)? {
                            trials if trials.is_empty() => self.explore(branch),
                            trials => Ok(trials),
                        }
                    }
                    (Some(branch), _) => self.explore(branch),
                    (None, Some(list)) => {
                        self.interrupt_runbook((&reached, &corpus), list, *ordinal)
                    }
                    (None, None) => self.interrupt_procedure((&reached, &corpus), &names, *ordinal),
                };
                self.diagnose(trials?, triage)
            };
            for trial in self.round(&branches, explore, report.runs, pool) {
                let trial = trial.map_err(|aborted| aborted.with_findings(&report))?;
                self.add_reached_triggers(&mut reached, &trial.result.behaviour);
                Search::record(trial, &mut corpus, &mut report, &mut causes);
            }
            round += 1;
            if self.first && !report.found.is_empty() {
                break;
            }
        }
        report.features = corpus.features();
        Ok((report, causes))
    }

    /// Enables the triggers that a run has newly reached.
    fn add_reached_triggers(&self, reached: &mut FaultSpace, coverage: &Coverage) {
        for step in &self.palette.steps {
            if coverage.has_step(step) && !reached.steps.contains(step) {
                reached.steps.push(step.clone());
                if let Trigger::Tracepoint { mark, .. } = step {
                    reached.crash_points.push(mark.clone());
                }
            }
        }
    }

    /// Runs one round. A finding or stop request ends it after the current branch, since a round
    /// can take minutes. `completed` counts earlier runs.
    fn round<B: Sync>(
        &self,
        branches: &[B],
        explore: impl Fn(&B) -> Result<Vec<Trial>, AbortedRun> + Sync,
        completed: u64,
        pool: &Pool<'_>,
    ) -> Vec<Result<Trial, AbortedRun>> {
        let is_last = |branch: &Result<Vec<Trial>, AbortedRun>| match branch {
            Ok(runs) => self.first && runs.iter().any(Trial::is_finding),
            Err(_) => true,
        };
        let progress = |_| (pool.progress)(usize::try_from(completed).unwrap_or(usize::MAX));
        let round = Pool { progress: &progress, ..*pool };
        let trials = round.run_until(branches.len(), |nth| explore(&branches[nth]), is_last);
        let trials = trials.expect("a branch catches the panics of its runs");
        let runs = |branch: Result<Vec<Trial>, AbortedRun>| match branch {
            Ok(runs) => runs.into_iter().map(Ok).collect(),
            Err(aborted) => vec![Err(aborted)],
        };
        trials.into_iter().flat_map(runs).collect()
    }

    fn branch(
        &self,
        (fault_space, corpus): (&FaultSpace, &Corpus),
        fault_free: &Session,
        ordinal: u64,
    ) -> Branch {
        let mut generator = PlanGenerator::new(fault_space, self.root, ordinal);
        let named = |by| Group::Process(fault_free.world().process_name(by).to_string());
        // A tolerated permanent fault must come last, so drop it and generate a new one.
        let prefix = |plan: &[Fault]| -> Vec<Fault> {
            plan.iter().filter(|fault| fault.until != End::Tolerated).cloned().collect()
        };
        if self.guided
            && ordinal.is_multiple_of(TRACEPOINT_BRANCH_PERIOD)
            && let Some(Visit { seed, plan, step }) = corpus.tracepoints.pick(&mut generator)
        {
            let plan = prefix(plan);
            let moment = InjectionPoint { at: step.at.since(fault_free.now()), by: named(step.by) };
            let more = (0..FORKS).map(|_| generator.plan_against(&plan, &moment));
            return Branch::extending(*seed, plan.clone(), more);
        }
        let entry =
            if self.guided && generator.below(4) != 0 { corpus.pick(&mut generator) } else { None };
        let Some(entry) = entry else {
            let more = (0..FORKS).map(|_| generator.plan(&[], SimDuration::ZERO));
            return Branch::extending(self.root.wrapping_add(ordinal), Vec::new(), more);
        };
        let CorpusEntry { seed, plan, sightings, .. } = entry;
        if !sightings.is_empty() && generator.below(3) != 0 {
            let moment = |_| {
                let sighting = generator.pick(sightings);
                let by = named(sighting.by);
                InjectionPoint {
                    at: generator.at_or_before(sighting.at.since(fault_free.now())),
                    by,
                }
            };
            let moments: Vec<InjectionPoint> = (0..FORKS).map(moment).collect();
            let plan = prefix(plan);
            let more = moments.iter().map(|moment| generator.plan_at(&plan, moment));
            return Branch::extending(*seed, plan.clone(), more);
        }
        let other = corpus.pick(&mut generator).map_or(&plan[..], |other| &other.plan);
        let forks = (0..FORKS).map(|nth| match nth % 4 {
            3 => generator.spliced(plan, other),
            _ => generator.mutated(plan, SimDuration::ZERO),
        });
        Branch { seed: *seed, forks: forks.collect(), plan: plan.clone() }
    }

    fn explore(&self, branch: &Branch) -> Result<Vec<Trial>, AbortedRun> {
        self.explore_from(
            catch_panic(branch.seed, &branch.plan, || (self.warm)(branch.seed))?,
            branch,
        )
    }

    fn explore_from(&self, mut warm: Session, branch: &Branch) -> Result<Vec<Trial>, AbortedRun> {
        let (seed, events_max) = (branch.seed, warm.events() + warm.usual_events_max());
        warm.add_faults(&[final_supervision()]);
        let zero = warm.now();
        // Armed while the plan is still open, the final recovery step waits for a fault to end. A
        // fault-free run therefore continues to the horizon and shows a sweep all its tracepoints.
        warm.advance(zero);
        let mut trunk = SharedPrefix::new(warm, &branch.plan);
        let mut forks = Vec::from_iter(branch.forks.iter().enumerate());
        forks.sort_by_cached_key(|(_, plan)| trunk.diverges_at(plan));
        let run = |(nth, plan): (usize, &Vec<Fault>)| {
            let result = catch_panic(seed, plan, || trunk.fork(plan).finish_checked())?;
            let fails_without_bugs = !result.violations.is_empty()
                && catch_panic(seed, plan, || self.control_fails(seed, plan))
                    .map_err(|aborted| AbortedRun { is_without_bugs: true, ..aborted })?;
            let (plan, is_costly, diagnosis) = (plan.clone(), events_max < result.events, None);
            Ok((
                nth,
                Trial {
                    seed,
                    plan,
                    zero,
                    result,
                    fails_without_bugs,
                    is_costly,
                    diagnosis,
                    accepted_abort: None,
                },
            ))
        };
        let trials: BTreeMap<_, _> = forks.into_iter().map(run).collect::<Result<_, _>>()?;
        Ok(trials.into_values().collect())
    }

    fn control_fails(&self, seed: u64, plan: &[Fault]) -> bool {
        self.honest.is_some_and(|warm| !run_plan(warm(seed), plan).violations.is_empty())
    }

    /// Finds the cause of each violation in one branch.
    fn diagnose(
        &self,
        mut trials: Vec<Trial>,
        triage: Option<&Triage<'_>>,
    ) -> Result<Vec<Trial>, AbortedRun> {
        let Some(triage) = triage else { return Ok(trials) };
        for trial in &mut trials {
            trial.accepted_abort = triage.accepted_abort(&trial.result);
        }
        let mut warm = None;
        for trial in trials.iter_mut().filter(|trial| trial.is_violating()) {
            trial.diagnosis = catch_panic(trial.seed, &trial.plan, || {
                triage.diagnose(trial, warm.get_or_insert_with(|| (self.warm)(trial.seed)))
            })?;
        }
        Ok(trials)
    }

    fn record(trial: Trial, corpus: &mut Corpus, report: &mut FuzzReport, causes: &mut Causes) {
        if trial.is_extensible() {
            let (coverage, injected) = (&trial.result.behaviour, trial.injected_faults());
            corpus.tracepoints.record(coverage.steps(), trial.seed, &injected);
            corpus.record(coverage.features(), trial.seed, injected);
        }
        let Trial {
            seed, plan, zero, result, fails_without_bugs, diagnosis, accepted_abort, ..
        } = trial;
        let is_aborted = result.given_up && accepted_abort.is_none();
        accepted_abort.into_iter().for_each(|group| causes.insert(group));
        report.runs += 1;
        report.events += result.events;
        report.given_up += u64::from(is_aborted && result.violations.is_empty());
        let gave_up = |gap: &Gap| matches!(gap, Gap::CheckerGaveUp { .. });
        report.unchecked += u64::from(result.gaps.iter().any(gave_up));
        let unread = |gap: &Gap| matches!(gap, Gap::AuditIncomplete { .. });
        report.unaudited += u64::from(result.gaps.iter().any(unread));
        let unseen = result.gaps.iter().any(|gap| matches!(gap, Gap::Unseen { .. }));
        report.undecided += u64::from(unseen && !result.given_up && result.violations.is_empty());
        report.excused += u64::from(fails_without_bugs);
        report.simulated += result.ended_at.since(zero);
        for hit in result.behaviour.hits() {
            *report.hits.entry(*hit).or_default() += 1;
        }
        runbook::count_steps(&result, &plan, report);
        handover::count(&result, report);
        for goal in result.reached.goals() {
            *report.reached.entry(goal).or_default() += 1;
        }
        for (injection, fault) in result.outcomes_of(&plan) {
            if matches!(injection.fate, InjectionOutcome::NeverStruck(_)) {
                *report.missed.entry(fault.kind.id()).or_default() += 1;
            }
        }
        if fails_without_bugs {
            return;
        }
        let (run, events) = (report.runs, report.events);
        if let Some(Diagnosis { cause, accepted, plan, violation }) = diagnosis {
            let first = Some(FailingRun { run, events, seed, plan, violation });
            causes.insert(CauseGroup { cause, runs: 1, accepted, first });
            if accepted.is_some() {
                return;
            }
        }
        let violated: BTreeSet<_> = result.violations.iter().map(|found| found.property).collect();
        for property in violated {
            *report.violating.entry(property).or_default() += 1;
        }
        if let Some(violation) = symptom::main_violation(&result) {
            let found = FailingRun { run, events, seed, plan, violation: violation.clone() };
            let is_same = |entry: &FailingRun| entry.seed == seed && entry.plan == found.plan;
            let is_first = !report.has_found(violation.property);
            let has_room = is_first || report.breaking.len() < VIOLATING_MAX;
            if has_room && !report.breaking.iter().any(is_same) {
                report.breaking.push(found.clone());
            }
            if is_first {
                report.found.push(found);
            }
        } else if is_aborted {
            let run = RunawayRun { seed, plan };
            if report.circling.len() < RUNAWAY_MAX && !report.circling.contains(&run) {
                report.circling.push(run);
            }
        }
    }
}

/// Catches a panic and attaches the seed and plan that reproduce it.
fn catch_panic<T>(seed: u64, plan: &[Fault], run: impl FnOnce() -> T) -> Result<T, AbortedRun> {
    catch_unwind(AssertUnwindSafe(run))
        .map_err(|cause| AbortedRun::of(seed, plan, Panicked::of(0, cause.as_ref())))
}
