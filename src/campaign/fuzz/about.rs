//! About: the faults of a known plan at other moments, and no others.
//!
//! Here: whether a plan that has stopped to break a property was mended, or has missed its moment.
//! Never here: new faults, which would find what else is wrong with a design.
//! Modelled on: Hypothesis, which tries the neighbours of a stored example.

use super::{Aborted, Branch, FUTURES, Fate, Found, Search};
use crate::campaign::pool::Pool;
use crate::faults::draw::Drawer;

/// Branches that are carried out together.
const ROUND: usize = 4;

/// What a known plan does at other moments.
#[derive(Default)]
pub struct About {
    /// The first run that breaks its property; without one, the first that breaks another.
    pub found: Option<Found>,
    /// Runs in which a fault struck, and that came to their end without a violation.
    pub held: u64,
}

impl Search<'_> {
    /// Moves a known plan until it breaks this property.
    ///
    /// # Errors
    /// A run that panicked.
    pub fn about(&self, property: &str, pool: &Pool<'_>) -> Result<About, Aborted> {
        let branch = |nth: u64| {
            let mut draws = Drawer::new(self.palette, self.root, nth);
            let futures = (0..FUTURES.min(self.runs - nth * FUTURES)).map(|_| {
                let plan = draws.pick(&self.known);
                draws.moved(&plan)
            });
            let (seed, futures) = (self.root.wrapping_add(nth), futures.collect());
            Branch { seed, plan: Vec::new(), futures }
        };
        let (mut run, mut events) = (0, 0);
        let mut about = About::default();
        let mut all = (0..self.runs.div_ceil(FUTURES)).map(branch).peekable();
        while all.peek().is_some() {
            for tried in self.round(&Vec::from_iter(all.by_ref().take(ROUND)), run, pool)? {
                (run, events) = (run + 1, events + tried.judged.events);
                let judged = &tried.judged;
                let is_struck = judged
                    .fates_of(&tried.plan)
                    .any(|(injury, _)| matches!(injury.fate, Fate::Struck { .. }));
                let is_tried = (is_struck || tried.plan.is_empty()) && !judged.given_up;
                about.held += u64::from(is_tried && judged.violations.is_empty());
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
}
