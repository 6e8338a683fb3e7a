//! Coverage-guided fuzzing of one design with random fault plans.
//!
//! The search proceeds in rounds. A round depends only on the seed and on earlier rounds, and its
//! results are processed in a fixed order, so the thread count has no effect. A branch is a shared
//! run prefix from which several runs fork as late as possible.
//!
//! The design draws on AFL, the branching of Antithesis and moonpool, and FoundationDB's simulation
//! campaigns.

pub mod batch;
mod corpus;
pub mod neighbours;
mod sweep;
mod tracepoint_corpus;

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::Ordering;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_faults::draw::{FaultSpace, InjectionPoint, PlanGenerator, final_supervision};
use hadr_faults::{End, Fault, Group, InjectionOutcome, Trigger};
use hadr_oracle::sometimes::GOALS;
use hadr_oracle::{Gap, Violation};
use hadr_runner::coverage::{Coverage, FaultPhase};
use hadr_runner::{CheckedRun, Session, SharedPrefix};

use self::corpus::{Corpus, CorpusEntry};
pub use self::sweep::Depth;
use self::tracepoint_corpus::Visit;
use super::pool::{Panicked, Pool};

/// Incremented when plan generation or evaluation changes, which invalidates stored results.
pub const VERSION: u64 = 11;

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
    pub is_unplanted: bool,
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
            is_unplanted: false,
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
    /// Runs aborted at the event limit.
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
}

impl Search<'_> {
    /// Fuzzes until the budget is spent, the pool is stopped or, with `first`, a violation is
    /// found.
    ///
    /// # Errors
    /// Returns the first run that panicked.
    pub fn run(&self, pool: &Pool<'_>) -> Result<FuzzReport, AbortedRun> {
        let mut report = FuzzReport::default();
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
        let mut round = 0;
        while report.runs < self.runs && !pool.stop.load(Ordering::Relaxed) {
            let left = (self.runs - report.runs).div_ceil(FORKS).min(BRANCHES);
            let branches: Vec<Branch> = (0..left)
                .map(|nth| self.branch((&reached, &corpus), &fault_free, round * BRANCHES + nth))
                .collect();
            for trial in self.round(&branches, report.runs, pool) {
                let trial = trial.map_err(|aborted| aborted.with_findings(&report))?;
                self.add_reached_triggers(&mut reached, &trial.result.behaviour);
                Search::record(trial, &mut corpus, &mut report);
            }
            round += 1;
            if self.first && !report.found.is_empty() {
                break;
            }
        }
        report.features = corpus.features();
        Ok(report)
    }

    /// Enables the triggers that a run has newly reached.
    fn add_reached_triggers(&self, reached: &mut FaultSpace, coverage: &Coverage) {
        for step in &self.palette.steps {
            if coverage.has_step(step) && !reached.steps.contains(step) {
                reached.steps.push(step.clone());
                if let Trigger::Mark { mark, .. } = step {
                    reached.crash_points.push(mark.clone());
                }
            }
        }
    }

    /// Runs one round. A finding or stop request ends it after the current branch, since a round
    /// can take minutes. `completed` counts earlier runs.
    fn round(
        &self,
        branches: &[Branch],
        completed: u64,
        pool: &Pool<'_>,
    ) -> Vec<Result<Trial, AbortedRun>> {
        let finds = |run: &Trial| !(run.fails_without_bugs || run.result.violations.is_empty());
        let is_last = |branch: &Result<Vec<Trial>, AbortedRun>| match branch {
            Ok(runs) => self.first && runs.iter().any(finds),
            Err(_) => true,
        };
        let progress = |_| (pool.progress)(usize::try_from(completed).unwrap_or(usize::MAX));
        let round = Pool { progress: &progress, ..*pool };
        let trials = round.run_until(branches.len(), |nth| self.explore(&branches[nth]), is_last);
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
        let seed = branch.seed;
        let mut warm = catch_panic(seed, &branch.plan, || (self.warm)(seed))?;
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
                    .map_err(|aborted| AbortedRun { is_unplanted: true, ..aborted })?;
            Ok((nth, Trial { seed, plan: plan.clone(), zero, result, fails_without_bugs }))
        };
        let trials: BTreeMap<_, _> = forks.into_iter().map(run).collect::<Result<_, _>>()?;
        Ok(trials.into_values().collect())
    }

    fn control_fails(&self, seed: u64, plan: &[Fault]) -> bool {
        self.honest.is_some_and(|warm| {
            let mut run = warm(seed);
            run.add_faults(&[final_supervision()]);
            run.add_faults(plan);
            !run.finish_checked().violations.is_empty()
        })
    }

    fn record(trial: Trial, corpus: &mut Corpus, report: &mut FuzzReport) {
        let Trial { seed, plan, zero, result, fails_without_bugs } = trial;
        report.runs += 1;
        report.events += result.events;
        report.given_up += u64::from(result.given_up);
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
        for goal in result.reached.goals() {
            *report.reached.entry(goal).or_default() += 1;
        }
        for (injection, fault) in result.outcomes_of(&plan) {
            if matches!(injection.fate, InjectionOutcome::NeverStruck(_)) {
                *report.missed.entry(fault.kind.name()).or_default() += 1;
            }
        }
        if fails_without_bugs {
            return;
        }
        let violated: BTreeSet<_> = result.violations.iter().map(|found| found.property).collect();
        for property in violated {
            *report.violating.entry(property).or_default() += 1;
        }
        if let Some(violation) = result.violations.first() {
            let (run, events) = (report.runs, report.events);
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
            return; // Violating runs are not extended.
        }
        if result.given_up {
            let run = RunawayRun { seed, plan };
            if report.circling.len() < RUNAWAY_MAX && !report.circling.contains(&run) {
                report.circling.push(run);
            }
            return;
        }
        let injected = result
            .outcomes_of(&plan)
            .filter(|of| matches!(of.0.fate, InjectionOutcome::Struck { .. }));
        let injected: Vec<Fault> = injected.map(|of| of.1.clone()).collect();
        corpus.tracepoints.record(result.behaviour.steps(), seed, &injected);
        corpus.record(result.behaviour.features(), seed, injected);
    }
}

/// Catches a panic and attaches the seed and plan that reproduce it.
fn catch_panic<T>(seed: u64, plan: &[Fault], run: impl FnOnce() -> T) -> Result<T, AbortedRun> {
    catch_unwind(AssertUnwindSafe(run))
        .map_err(|cause| AbortedRun::of(seed, plan, Panicked::of(0, cause.as_ref())))
}
