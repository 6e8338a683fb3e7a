//! Samples rare multi-failure episodes by fixed-effort splitting with fixed assignment (Garvels and
//! Kroese 1998).
//!
//! Episodes that reach the next depth are cloned back up to the original count and continued. The
//! product of the surviving fractions is an unbiased estimate of each depth's probability.

use hadr_core::engine::random::rng::{Address, Purpose, entity, environment_rng};
use hadr_core::engine::time::SimDuration;

use super::episode::{Episode, Exposure, random_index};

/// Deeper episodes are counted at this depth.
pub const DEPTH_MAX: usize = 3;
/// Trials per stage.
const EFFORT: u64 = 1 << 14;
/// Probability 1 in fixed point, with one factor of `EFFORT` per stage.
pub const CERTAIN: u64 = EFFORT * EFFORT * EFFORT;

const EPISODES: Purpose = Purpose::named("campaign/episodes");

/// The episodes with one initiating hazard and depth.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Stratum<T> {
    /// Index of the exposure.
    pub exposure: usize,
    /// The largest number of simultaneous failures that affect one role.
    pub depth: usize,
    /// The fraction of the hazard's episodes, out of [`CERTAIN`].
    pub share: u64,
    /// Their mean length.
    pub length: SimDuration,
    /// A non-empty uniform sample of them.
    pub sample: Vec<T>,
}

/// The strata that were reached, with `shallow` episodes of depth one and one of each other depth.
pub(super) fn split(
    exposures: &[Exposure],
    exposure: usize,
    shallow: u64,
    seed: u64,
) -> Vec<Stratum<Episode>> {
    let address = Address { seed, lineage: 0, entity: entity(&exposures[exposure].hazard.name) };
    let rng = &mut environment_rng(address, EPISODES, 0);
    let begin = |_| {
        let mut episode = Episode::default();
        episode.add_failure(exposures, exposure, rng);
        episode
    };
    let mut entered: Vec<Episode> = (0..EFFORT).map(begin).collect();
    let (mut strata, mut reach) = (Vec::new(), CERTAIN);
    for depth in 1..=DEPTH_MAX {
        let (mut ended, mut deeper) = (Vec::new(), Vec::new());
        // A random offset decides which episodes get an extra clone.
        let turns = entered.iter().cycle().skip(random_index(entered.len(), rng));
        for (mut episode, _) in turns.cloned().zip(0..EFFORT) {
            let is_deeper = |episode: &Episode| depth < DEPTH_MAX.min(episode.depth(exposures));
            while !is_deeper(&episode) && episode.advance(exposures, rng) {}
            if is_deeper(&episode) { deeper.push(episode) } else { ended.push(episode) }
        }
        let count = ended.len() as u64;
        if 0 < count {
            let parts = ended.iter().map(|episode| episode.length().scaled(1, count));
            let length = parts.fold(SimDuration::ZERO, SimDuration::saturating_add);
            let size = if depth == 1 { shallow } else { 1 };
            let sample = (0..size).map(|_| ended[random_index(ended.len(), rng)].clone()).collect();
            strata.push(Stratum { exposure, depth, share: reach / EFFORT * count, length, sample });
        }
        if deeper.is_empty() {
            break;
        }
        (reach, entered) = (reach / EFFORT * deeper.len() as u64, deeper);
    }
    strata
}
