//! About: the faults of a known plan at other moments, and no others.
//!
//! Here: whether a plan that has stopped to break a property was mended, or has missed its moment.
//! Never here: new faults, which would find what else is wrong with a design.
//! Modelled on: Hypothesis, which tries the neighbours of a stored example.

use super::{Aborted, Branch, Fate, Found, Search, Tried, caught};
use crate::campaign::pool::Pool;
use crate::engine::time::SimDuration;
use crate::faults::draw::{Drawer, looked_after};
use crate::faults::{End, Trigger};
use crate::oracle::AFTER_HEALING;
use crate::oracle::sometimes::HEALED;

/// Runs that are carried out together.
const ROUND: usize = 16;
/// One run of so many has the plan as it is.
const UNMOVED: u64 = 4;

/// What a known plan does at other moments.
#[derive(Default)]
pub struct About {
    /// The first run that breaks its property; without one, the first that breaks another.
    pub found: Option<Found>,
    /// Runs in which a fault struck, and the property was seen to hold.
    pub held: u64,
    /// Runs in which a fault struck, and the property may have broken unseen.
    pub unseen: u64,
}

impl Search<'_> {
    /// Moves a known plan until it breaks this property. Each run has a seed of its own: who
    /// leads, and how timers stand to each other, is settled before any fault.
    ///
    /// # Errors
    /// A run that panicked.
    pub fn about(&self, property: &str, pool: &Pool<'_>) -> Result<About, Aborted> {
        let own = Branch { seed: self.root, plan: Vec::new(), futures: self.known.clone() };
        let is_to_heal = AFTER_HEALING.iter().any(|one| one.name == property);
        let met_by = self.explore(&own)?.iter().filter_map(met_by).max().unwrap_or_default();
        let branch = |nth: u64| {
            let mut draws = Drawer::new(self.palette, self.root, nth);
            let plan = draws.pick(&self.known);
            let plan =
                if (nth + 1).is_multiple_of(UNMOVED) { plan } else { draws.moved(&plan, met_by) };
            Branch { seed: self.root.wrapping_add(nth), plan: Vec::new(), futures: vec![plan] }
        };
        let (mut run, mut events) = (0, 0);
        let mut about = About::default();
        let mut all = (0..self.runs).map(branch).peekable();
        while all.peek().is_some() {
            let branches = Vec::from_iter(all.by_ref().take(ROUND));
            let round = if self.known.iter().all(Vec::is_empty) {
                let calm = |nth: usize| self.without_faults(branches[nth].seed);
                pool.run(branches.len(), calm).expect("each catches its panic")
            } else {
                self.round(&branches, run, pool)
            };
            for tried in round {
                let tried = tried?;
                (run, events) = (run + 1, events + tried.judged.events);
                let judged = &tried.judged;
                let is_struck = judged
                    .fates_of(&tried.plan)
                    .any(|(injury, _)| matches!(injury.fate, Fate::Struck { .. }));
                let is_tried = (is_struck || tried.plan.is_empty()) && judged.violations.is_empty();
                let is_unseen = judged.gaps.iter().any(|gap| gap.hides(property))
                    || is_to_heal && !heals(&tried);
                about.held += u64::from(is_tried && !is_unseen);
                about.unseen += u64::from(is_tried && is_unseen);
                let own = judged.violations.iter().find(|one| one.property == property);
                let Some(violation) = own.or(judged.violations.first()).cloned() else { continue };
                let found = Found { run, events, seed: tried.seed, plan: tried.plan, violation };
                if own.is_some() {
                    return Ok(About { found: Some(found), ..about });
                }
                about.found.get_or_insert(found);
            }
        }
        Ok(about)
    }

    /// Only the seed can be another. In a branch such a run would wait for a fault, and never heal.
    fn without_faults(&self, seed: u64) -> Result<Tried, Aborted> {
        caught(seed, &[], || {
            let mut run = (self.warm)(seed);
            run.add_faults(&[looked_after()]);
            let zero = run.now();
            Tried { seed, plan: Vec::new(), zero, judged: run.judge(), is_excused: false }
        })
    }
}

/// Where faults last beyond the horizon, nobody is asked to come back.
fn heals(run: &Tried) -> bool {
    run.judged.reached.goals().any(|goal| goal == HEALED)
}

/// When the last fault before the last act struck, or was ended by a step.
fn met_by(run: &Tried) -> Option<SimDuration> {
    let fates = run.judged.fates_of(&run.plan);
    let fates = fates.filter(|(_, fault)| fault.when.trigger != Trigger::OthersOver);
    let moments = fates.filter_map(|(injury, fault)| {
        let Fate::Struck { at, until, .. } = injury.fate else { return None };
        Some(until.filter(|_| matches!(fault.until, End::On(_))).unwrap_or(at).since(run.zero))
    });
    moments.max()
}
