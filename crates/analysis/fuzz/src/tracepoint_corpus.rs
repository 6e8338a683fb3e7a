//! Keeps recent runs that reached each tracepoint, so that faults can be aimed at rare ones.
//!
//! Most rare coverage features mean little, but a rare protocol step has seldom been tested with a
//! fault. See Lu et al., "CrashTuner" (SOSP'19).

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use hadr_faults::Fault;
use hadr_faults::draw::PlanGenerator;
use hadr_runner::coverage::{RiskFactors, Step};

/// The number of recent visits kept per tracepoint.
const VISITS_MAX: usize = 32;
/// Leaves room for additional faults.
const PLAN_MAX: usize = 8;
/// Selection takes the rarest of this many random tracepoints. Size 1 gives common ones a chance.
const TOURNAMENT_SIZES: [usize; 2] = [1, 3];

/// A run that reached a tracepoint.
#[derive(Clone, Debug)]
pub(super) struct Visit {
    pub(super) seed: u64,
    pub(super) plan: Arc<[Fault]>,
    pub(super) step: Step,
}

/// The visit count and latest visits for each tracepoint and fault context.
#[derive(Clone, Debug, Default)]
pub(super) struct TracepointCorpus(BTreeMap<(&'static str, RiskFactors), (u64, VecDeque<Visit>)>);

impl TracepointCorpus {
    pub(super) fn record(&mut self, steps: &[Step], seed: u64, plan: &[Fault]) {
        if PLAN_MAX < plan.len() {
            return;
        }
        let plan: Arc<[Fault]> = plan.into();
        for step in steps {
            let (taken, visits) = self.0.entry((step.mark, step.strain)).or_default();
            // Forks of one branch repeat the visits of their shared prefix.
            if !visits.iter().any(|visit| (visit.seed, visit.step.at) == (seed, step.at)) {
                *taken += 1;
                visits.truncate(VISITS_MAX - 1);
                visits.push_front(Visit { seed, plan: plan.clone(), step: *step });
            }
        }
    }

    pub(super) fn pick(&self, generator: &mut PlanGenerator<'_>) -> Option<&Visit> {
        let all: Vec<_> = self.0.values().collect();
        let count = if all.is_empty() { 0 } else { generator.pick(&TOURNAMENT_SIZES) };
        let candidates = (0..count).map(|_| generator.pick(&all));
        let (_, visits) = candidates.min_by_key(|(taken, _)| *taken)?;
        Some(generator.pick(&Vec::from_iter(visits)))
    }
}
