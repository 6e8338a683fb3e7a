//! Corpus: runs that went where no run had been, and how rare each place is.
//!
//! Here: what is kept, and who is gone on from.
//! Never here: what a feature means.
//! Modelled on: AFL's queue; AFLFast's rare paths.

use super::ways::Ways;
use crate::faults::Fault;
use crate::faults::draw::Drawer;
use crate::runner::behaviour::Sighting;

/// A run that saw something new.
#[derive(Clone, Debug)]
pub(super) struct Kept {
    pub(super) seed: u64,
    pub(super) plan: Vec<Fault>,
    /// The rarest of what it saw, at different times.
    pub(super) sightings: Vec<Sighting>,
    /// The rarest of its new features.
    rarest: u16,
}

/// Longer plans are not gone on from: they explain nothing.
const PLAN_MAX: usize = 12;
/// Of so many drawn runs the rarest is taken.
const DRAWN: usize = 4;

/// So many moments of a run are gone on from.
const SIGHTINGS: usize = 12;

/// What was learnt.
#[derive(Clone, Debug)]
pub(super) struct Corpus {
    kept: Vec<Kept>,
    pub(super) ways: Ways,
    /// In how many runs a feature was seen, by feature.
    seen: Vec<u32>,
}

impl Corpus {
    /// Plans that somebody thought of are worth going on from.
    pub(super) fn knowing(seed: u64, plans: &[Vec<Fault>]) -> Corpus {
        let kept = plans.iter().filter(|plan| !plan.is_empty()).map(|plan| Kept {
            seed,
            plan: plan.clone(),
            sightings: Vec::new(),
            rarest: 0,
        });
        Corpus { kept: kept.collect(), ways: Ways::default(), seen: vec![0; 1 << 16] }
    }

    pub(super) fn features(&self) -> usize {
        self.seen.iter().filter(|count| 0 < **count).count()
    }

    pub(super) fn learn(&mut self, sightings: &[Sighting], seed: u64, plan: Vec<Fault>) {
        let mut new = None;
        for Sighting { feature, .. } in sightings {
            let count = &mut self.seen[usize::from(*feature)];
            *count = count.saturating_add(1);
            if *count == 1 {
                new = Some(*feature); // the last: what came before is on the way to it
            }
        }
        if let Some(rarest) = new
            && plan.len() <= PLAN_MAX
        {
            let mut sightings = sightings.to_vec();
            let seen = |one: &Sighting| self.seen[usize::from(one.feature)];
            sightings.sort_by_key(|one| (one.at, seen(one)));
            sightings.dedup_by_key(|one| one.at);
            sightings.sort_by_key(seen);
            sightings.truncate(SIGHTINGS);
            self.kept.push(Kept { seed, plan, sightings, rarest });
        }
    }

    /// One to go on from, rare ones sooner.
    pub(super) fn pick(&self, draws: &mut Drawer<'_>) -> Option<&Kept> {
        let count = self.kept.len() as u64;
        if count == 0 {
            return None;
        }
        let drawn = (0..DRAWN).map(|_| usize::try_from(draws.below(count)).unwrap_or_default());
        let rareness = |nth: &usize| self.seen[usize::from(self.kept[*nth].rarest)];
        drawn.min_by_key(rareness).map(|nth| &self.kept[nth])
    }
}
