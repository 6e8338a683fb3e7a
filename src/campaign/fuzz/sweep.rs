//! Sweep: every fault at every step of the protocols, and every pair of faults.
//!
//! Which steps there are, a run without the fault says: each is brought to just before the step and
//! given one future for each fault.
//!
//! Here: the order of a sweep.
//! Never here: what is looked for.
//! Modelled on: Hadoop's `TestQJMWithFaults`; FATE (NSDI'11).

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use super::{Aborted, Branch, Search, Searched, Tried};
use crate::campaign::fuzz::corpus::Corpus;
use crate::campaign::pool::Pool;
use crate::engine::time::{SimDuration, SimTime};
use crate::faults::draw::{each_kind, each_other_kind};
use crate::faults::{Fault, Trigger, When, Window};
use crate::runner::behaviour::Step;

/// A fault at rest strikes then.
const AT_REST: SimDuration = SimDuration::from_secs(1);
/// Branches that are carried out together.
const ROUND: usize = 32;

/// Into so many legs the pairs are cut whose first fault strikes at rest.
const LEGS_AT_REST: u64 = 16;
/// And those whose first one strikes at a step.
const LEGS_AT_STEPS: u64 = 128;

/// How deep a sweep goes; each has the legs of the one before it, and more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// One fault, at rest and at each step.
    Single,
    /// One at rest, and another at each step that follows.
    Pairs,
    /// The first of two at each step as well.
    AllPairs,
}

impl Depth {
    /// How many legs it has.
    pub const fn legs(self) -> u64 {
        match self {
            Depth::Single => 1,
            Depth::Pairs => 1 + LEGS_AT_REST,
            Depth::AllPairs => 1 + LEGS_AT_REST + LEGS_AT_STEPS,
        }
    }
}

impl Search<'_> {
    /// Leg 0 is every single fault at every step. Each later one has its part of those that come
    /// in pairs strike first, and every other of them at every step that follows.
    ///
    /// # Errors
    /// A run that panicked.
    pub fn sweep(&self, leg: u64, pool: &Pool<'_>) -> Result<Searched, Aborted> {
        let mut searched = Searched::default();
        let mut corpus = Corpus::knowing(self.root, &[]);
        let mut faults = each_kind(self.palette);
        if leg == 0 {
            faults.extend(each_other_kind(self.palette));
        }
        let start = |futures| Branch { seed: self.root, plan: Vec::new(), futures };
        let at_rest = |fault: &Fault| vec![Fault { when: When::at(AT_REST), ..fault.clone() }];
        let firsts = if leg == 0 {
            vec![Vec::new()]
        } else if leg < Depth::Pairs.legs() {
            dealt(faults.iter().map(at_rest), leg - 1, LEGS_AT_REST)
        } else {
            let calm = self.explore(&start(vec![Vec::new()]))?;
            let singles = calm.iter().flat_map(|run| after(run, &faults));
            let singles = singles.flat_map(|branch| branch.futures);
            dealt(singles, leg - Depth::Pairs.legs(), LEGS_AT_STEPS)
        };
        let firsts = self.explore(&start(firsts))?;
        let mut branches: Vec<Branch> = firsts.iter().flat_map(|run| after(run, &faults)).collect();
        if leg == 0 {
            branches.push(start(faults.iter().map(at_rest).collect()));
            // The run without faults goes on to the horizon, which no other may come to.
            for calm in firsts.into_iter().filter(|run| !run.judged.violations.is_empty()) {
                Search::learn(calm, &mut corpus, &mut searched);
            }
        }
        for some in branches.chunks(ROUND) {
            if pool.stop.load(Ordering::Relaxed) || self.first && !searched.found.is_empty() {
                break;
            }
            for tried in self.round(some, searched.runs, pool) {
                let tried = tried.map_err(|aborted| aborted.after(&searched))?;
                Search::learn(tried, &mut corpus, &mut searched);
            }
        }
        searched.features = corpus.features();
        Ok(searched)
    }
}

/// What the n-th of so many legs gets.
fn dealt(plans: impl Iterator<Item = Vec<Fault>>, nth: u64, of: u64) -> Vec<Vec<Fault>> {
    plans.zip((0..of).cycle()).filter(|(_, to)| *to == nth).map(|(plan, _)| plan).collect()
}

/// The run again up to each of its steps after its fault, and there each fault.
fn after(run: &Tried, faults: &[Fault]) -> Vec<Branch> {
    // Whoever looks after the daemons comes last.
    let struck = run.judged.behaviour.strikes().first();
    let struck = struck.filter(|_| !run.plan.is_empty()).map_or(SimTime::START, |strike| strike.at);
    let mut known = BTreeSet::new();
    let steps = run.judged.behaviour.steps().iter();
    let steps = steps.filter(|step| struck < step.at && known.insert(step.mark));
    let branch = |step: &Step| {
        let until = step.at.since(run.zero);
        let at = SimDuration::from_micros((until.as_nanos() / 1_000).saturating_sub(1));
        let window = Window { since: at, before: None };
        let trigger = Trigger::Mark { mark: step.mark.to_string(), nth: 1, by: None };
        let when = When { trigger, window, ..When::at(SimDuration::ZERO) };
        let more = faults.iter().map(|fault| {
            // Draws are addressed by names: this is its own, whatever came before.
            let again = run.plan.iter().any(|first| first.when.trigger == when.trigger);
            let name =
                format!("{} at {}{}", fault.name, step.mark, if again { " again" } else { "" });
            vec![Fault { name, when: when.clone(), ..fault.clone() }]
        });
        Branch::adding(run.seed, run.plan.clone(), more)
    };
    steps.map(branch).collect()
}
