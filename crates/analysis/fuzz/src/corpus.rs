//! The corpus of runs that reached new coverage.
//!
//! Like AFL's queue, with AFLFast's preference for rare paths.

use hadr_faults::Fault;
use hadr_faults::draw::PlanGenerator;
use hadr_runner::coverage::FeatureHit;

use super::tracepoint_corpus::TracepointCorpus;

/// A run that reached new coverage.
#[derive(Clone, Debug)]
pub(super) struct CorpusEntry {
    pub(super) seed: u64,
    pub(super) plan: Vec<Fault>,
    /// Its rarest features, at most one per instant.
    pub(super) sightings: Vec<FeatureHit>,
    /// The rarest of its new features.
    rarest: u16,
}

/// Longer plans are not extended, because their findings are hard to understand.
const PLAN_MAX: usize = 12;
/// Selection takes the rarest of this many random entries.
const TOURNAMENT_SIZE: usize = 4;

/// The number of branch points kept per run.
const SIGHTINGS: usize = 12;

#[derive(Clone, Debug)]
pub(super) struct Corpus {
    entries: Vec<CorpusEntry>,
    pub(super) tracepoints: TracepointCorpus,
    /// The number of runs that covered each feature.
    seen: Vec<u32>,
}

impl Corpus {
    /// Seeds the corpus with known plans.
    pub(super) fn seeded(seed: u64, plans: &[Vec<Fault>]) -> Corpus {
        let entries = plans.iter().filter(|plan| !plan.is_empty()).map(|plan| CorpusEntry {
            seed,
            plan: plan.clone(),
            sightings: Vec::new(),
            rarest: 0,
        });
        Corpus {
            entries: entries.collect(),
            tracepoints: TracepointCorpus::default(),
            seen: vec![0; 1 << 16],
        }
    }

    pub(super) fn features(&self) -> usize {
        self.seen.iter().filter(|count| 0 < **count).count()
    }

    pub(super) fn record(&mut self, sightings: &[FeatureHit], seed: u64, plan: Vec<Fault>) {
        let mut new = None;
        for FeatureHit { feature, .. } in sightings {
            let count = &mut self.seen[usize::from(*feature)];
            *count = count.saturating_add(1);
            if *count == 1 {
                // Keep the last, since earlier ones lie on the path to it.
                new = Some(*feature);
            }
        }
        if let Some(rarest) = new
            && plan.len() <= PLAN_MAX
        {
            let mut sightings = sightings.to_vec();
            let seen = |hit: &FeatureHit| self.seen[usize::from(hit.feature)];
            sightings.sort_by_key(|hit| (hit.at, seen(hit)));
            sightings.dedup_by_key(|hit| hit.at);
            sightings.sort_by_key(seen);
            sightings.truncate(SIGHTINGS);
            self.entries.push(CorpusEntry { seed, plan, sightings, rarest });
        }
    }

    /// Picks an entry to extend, favouring rare features.
    pub(super) fn pick(&self, generator: &mut PlanGenerator<'_>) -> Option<&CorpusEntry> {
        let count = self.entries.len() as u64;
        if count == 0 {
            return None;
        }
        let candidates = (0..TOURNAMENT_SIZE)
            .map(|_| usize::try_from(generator.below(count)).unwrap_or_default());
        let frequency = |nth: &usize| self.seen[usize::from(self.entries[*nth].rarest)];
        candidates.min_by_key(frequency).map(|nth| &self.entries[nth])
    }
}
