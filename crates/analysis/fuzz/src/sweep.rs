//! Systematically injects every fault, and every pair of faults, at every tracepoint.
//!
//! A run without the fault discovers the tracepoints. It is then forked just before each of them,
//! once per fault. Follows Hadoop's `TestQJMWithFaults` and FATE (NSDI'11).

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_faults::draw::{pairwise_faults, single_faults};
use hadr_faults::{Fault, Trigger, When, Window};
use hadr_runner::coverage::Step;

use super::{AbortedRun, Branch, Causes, FuzzReport, Search, Triage, Trial};
use crate::corpus::Corpus;
use hadr_campaign::pool::Pool;

/// When to inject a fault in the steady state.
const STEADY_STATE: SimDuration = SimDuration::from_secs(1);
/// Branches per round.
const ROUND: usize = 32;

/// The number of batches for pairs whose first fault is injected in the steady state.
const STEADY_STATE_BATCHES: u64 = 16;
/// The number of batches for pairs whose first fault is injected at a tracepoint.
const TRACEPOINT_BATCHES: u64 = 128;

/// The depth of a sweep. Each level includes the batches of the previous one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// One fault, in the steady state and at each tracepoint.
    Single,
    /// One fault in the steady state, and a second at each later tracepoint.
    Pairs,
    /// Also injects the first fault of a pair at each tracepoint.
    AllPairs,
}

impl Depth {
    /// The number of batches.
    pub const fn batches(self) -> u64 {
        match self {
            Depth::Single => 1,
            Depth::Pairs => 1 + STEADY_STATE_BATCHES,
            Depth::AllPairs => 1 + STEADY_STATE_BATCHES + TRACEPOINT_BATCHES,
        }
    }
}

impl Search<'_> {
    /// Runs one batch. Batch 0 has all single faults. Each later batch takes a share of the first
    /// faults and tries every second fault at every later tracepoint.
    ///
    /// # Errors
    /// Fails if a run panics.
    pub fn sweep(&self, batch: u64, pool: &Pool<'_>) -> Result<FuzzReport, AbortedRun> {
        self.sweep_triaged(batch, None, pool).map(|(report, _)| report)
    }

    /// Like [`Self::sweep`], with the grouping of [`Self::run_triaged`].
    ///
    /// # Errors
    /// Fails if a run panics.
    pub fn sweep_triaged(
        &self,
        batch: u64,
        triage: Option<&Triage<'_>>,
        pool: &Pool<'_>,
    ) -> Result<(FuzzReport, Causes), AbortedRun> {
        let (mut report, mut causes) = (FuzzReport::default(), Causes::default());
        let mut corpus = Corpus::seeded(self.root, &[]);
        let mut faults = pairwise_faults(self.palette);
        if batch == 0 {
            faults.extend(single_faults(self.palette));
        }
        let start = |forks| Branch { seed: self.root, plan: Vec::new(), forks };
        let in_steady_state =
            |fault: &Fault| vec![Fault { when: When::at(STEADY_STATE), ..fault.clone() }];
        let firsts = if batch == 0 {
            vec![Vec::new()]
        } else if batch < Depth::Pairs.batches() {
            batch_share(faults.iter().map(in_steady_state), batch - 1, STEADY_STATE_BATCHES)
        } else {
            let fault_free = self.explore(&start(vec![Vec::new()]))?;
            let singles = fault_free.iter().flat_map(|run| branches_after(run, &faults));
            let singles = singles.flat_map(|branch| branch.forks);
            batch_share(singles, batch - Depth::Pairs.batches(), TRACEPOINT_BATCHES)
        };
        let firsts = self.explore(&start(firsts))?;
        let mut branches: Vec<Branch> =
            firsts.iter().flat_map(|run| branches_after(run, &faults)).collect();
        if batch == 0 {
            branches.push(start(faults.iter().map(in_steady_state).collect()));
            // The fault-free run may be the only one to reach the horizon, so report its
            // violations.
            let is_reported =
                |run: &Trial| run.result.given_up || !run.result.violations.is_empty();
            for fault_free in self.diagnose(firsts, triage)?.into_iter().filter(is_reported) {
                Search::record(fault_free, &mut corpus, &mut report, &mut causes);
            }
        }
        for chunk in branches.chunks(ROUND) {
            if pool.stop.load(Ordering::Relaxed) || self.first && !report.found.is_empty() {
                break;
            }
            let explore = |branch: &Branch| self.diagnose(self.explore(branch)?, triage);
            for trial in self.round(chunk, explore, report.runs, pool) {
                let trial = trial.map_err(|aborted| aborted.with_findings(&report))?;
                Search::record(trial, &mut corpus, &mut report, &mut causes);
            }
        }
        report.features = corpus.features();
        Ok((report, causes))
    }
}

/// The plans that round-robin assignment gives to batch `nth`.
fn batch_share(plans: impl Iterator<Item = Vec<Fault>>, nth: u64, batches: u64) -> Vec<Vec<Fault>> {
    plans.zip((0..batches).cycle()).filter(|(_, to)| *to == nth).map(|(plan, _)| plan).collect()
}

/// One branch per tracepoint that `run` reached after its fault, with one fork per fault.
fn branches_after(run: &Trial, faults: &[Fault]) -> Vec<Branch> {
    // The first injection is the plan's own, since the recovery step comes last.
    let injected = run.result.behaviour.injected_faults().first();
    let injected =
        injected.filter(|_| !run.plan.is_empty()).map_or(SimTime::START, |injection| injection.at);
    let mut known = BTreeSet::new();
    let steps = run.result.behaviour.steps().iter();
    let steps = steps.filter(|step| injected < step.at && known.insert(step.mark));
    let branch = |step: &Step| {
        let until = step.at.since(run.zero);
        let at = SimDuration::from_micros((until.as_nanos() / 1_000).saturating_sub(1));
        let window = Window { since: at, before: None };
        let trigger = Trigger::Tracepoint { mark: step.mark.to_string(), nth: 1, by: None };
        let when = When { trigger, window, ..When::at(SimDuration::ZERO) };
        let more = faults.iter().map(|fault| {
            // Random values are addressed by fault name, so the name must be unique and stable.
            let again = run.plan.iter().any(|first| first.when.trigger == when.trigger);
            let name =
                format!("{} at {}{}", fault.name, step.mark, if again { " again" } else { "" });
            vec![Fault { name, when: when.clone(), ..fault.clone() }]
        });
        Branch::extending(run.seed, run.plan.clone(), more)
    };
    steps.map(branch).collect()
}
