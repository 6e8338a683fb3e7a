//! Ways: for each step of a protocol, some runs that came there.
//!
//! Features are many, and most of the rare ones say little. Steps are few, and one that is seldom
//! taken has seldom met a fault, in a search as in life.
//!
//! Here: which runs are kept for a step, and which step is next.
//! Never here: the faults that meet it (`faults::draw`).
//! Modelled on: Lu et al., "CrashTuner" (SOSP'19).

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use crate::faults::Fault;
use crate::faults::draw::Drawer;
use crate::runner::behaviour::{Step, Strain};

/// The newest so many are kept for each step.
const WAYS_MAX: usize = 32;
/// A way leaves room for more faults.
const PLAN_MAX: usize = 8;
/// Of so many drawn steps the rarest is taken: of one, so that common ones have their turn too.
const DRAWN: [usize; 2] = [1, 3];

/// A run that took a step.
#[derive(Clone, Debug)]
pub(super) struct Way {
    pub(super) seed: u64,
    pub(super) plan: Arc<[Fault]>,
    pub(super) step: Step,
}

/// By the step's name and strain: how often it was taken, and the last times.
#[derive(Clone, Debug, Default)]
pub(super) struct Ways(BTreeMap<(&'static str, Strain), (u64, VecDeque<Way>)>);

impl Ways {
    pub(super) fn learn(&mut self, steps: &[Step], seed: u64, plan: &[Fault]) {
        if PLAN_MAX < plan.len() {
            return;
        }
        let plan: Arc<[Fault]> = plan.into();
        for step in steps {
            let (taken, ways) = self.0.entry((step.mark, step.strain)).or_default();
            // Futures of one branch share their past.
            if !ways.iter().any(|way| (way.seed, way.step.at) == (seed, step.at)) {
                *taken += 1;
                ways.truncate(WAYS_MAX - 1);
                ways.push_front(Way { seed, plan: plan.clone(), step: *step });
            }
        }
    }

    pub(super) fn pick(&self, draws: &mut Drawer<'_>) -> Option<&Way> {
        let all: Vec<_> = self.0.values().collect();
        let count = if all.is_empty() { 0 } else { draws.pick(&DRAWN) };
        let drawn = (0..count).map(|_| draws.pick(&all));
        let (_, ways) = drawn.min_by_key(|(taken, _)| *taken)?;
        Some(draws.pick(&Vec::from_iter(ways)))
    }
}
