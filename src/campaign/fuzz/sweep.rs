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
use crate::faults::draw::each_kind;
use crate::faults::{Fault, Trigger, When, Window};
use crate::runner::behaviour::Step;

/// A fault at rest strikes then.
const AT_REST: SimDuration = SimDuration::from_secs(1);
/// Branches that are carried out together.
const ROUND: usize = 32;

impl Search<'_> {
    /// Into so many legs the pairs of a sweep are cut.
    pub const LEGS_OF_PAIRS: u64 = 16;

    /// Leg 0 is every single fault at every step. Each later one has its part of the faults strike
    /// at rest, and every other fault at every step that follows.
    ///
    /// # Errors
    /// A run that panicked.
    pub fn sweep(&self, leg: u64, pool: &Pool<'_>) -> Result<Searched, Aborted> {
        let mut searched = Searched::default();
        let mut corpus = Corpus::knowing(self.root, &[]);
        let faults = each_kind(self.palette);
        let start =
            |futures| Branch { seed: self.root, plan: Vec::new(), at: SimDuration::ZERO, futures };
        let at_rest = |fault: &Fault| vec![Fault { when: When::at(AT_REST), ..fault.clone() }];
        let dealt = faults.iter().zip((1..=Search::LEGS_OF_PAIRS).cycle());
        let own = dealt.filter(|(_, to)| *to == leg).map(|(fault, _)| at_rest(fault));
        let firsts = if leg == 0 { vec![Vec::new()] } else { own.collect() };
        let firsts = self.round(&[start(firsts)], 0, pool)?;
        let mut branches: Vec<Branch> = firsts.iter().flat_map(|run| after(run, &faults)).collect();
        if leg == 0 {
            branches.push(start(faults.iter().map(at_rest).collect()));
        }
        for some in branches.chunks(ROUND) {
            if pool.stop.load(Ordering::Relaxed) || self.first && !searched.found.is_empty() {
                break;
            }
            for tried in self.round(some, searched.runs, pool)? {
                Search::learn(tried, &mut corpus, &mut searched);
            }
        }
        searched.features = corpus.features();
        Ok(searched)
    }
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
        let futures = faults.iter().map(|fault| {
            let name = format!("{} at {}", fault.name, step.mark); // its own, whatever came before
            vec![Fault { name, when: when.clone(), ..fault.clone() }]
        });
        Branch { seed: run.seed, plan: run.plan.clone(), at, futures: futures.collect() }
    };
    steps.map(branch).collect()
}
