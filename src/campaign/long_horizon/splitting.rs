//! Splitting: episodes of every depth, however rare, each with its probability.
//!
//! Many episodes are begun. Those in which a second failure concerns the same role are multiplied
//! until they are as many again, and go on; so are those with a third. The product of the shares
//! that got so far estimates the probability without bias.
//!
//! Here: the stages, and which episodes stand for the others.
//! Never here: a run.
//! Modelled on: fixed-effort splitting with fixed assignment (Garvels and Kroese 1998).

use super::episode::{Episode, Exposure, any_of};
use crate::engine::dice::{Address, Purpose, entity, weather};
use crate::engine::time::SimDuration;

/// Episodes of this depth and deeper ones are not told apart.
pub const DEPTH_MAX: usize = 3;
/// Trials of a stage.
const EFFORT: u64 = 1 << 14;
/// Probabilities are whole parts of this: one factor a stage.
pub const CERTAIN: u64 = EFFORT * EFFORT * EFFORT;

const EPISODES: Purpose = Purpose::named("campaign/episodes");

/// Episodes of one depth that one hazard begins.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Stratum<T> {
    /// Index of the exposure.
    pub exposure: usize,
    /// The most failures that concern one role at one time.
    pub depth: usize,
    /// Of all that the hazard begins, in parts of [`CERTAIN`].
    pub share: u64,
    /// Their mean length.
    pub length: SimDuration,
    /// Some of them, drawn alike; never none.
    pub sample: Vec<T>,
}

/// The strata that were reached, with `shallow` episodes of depth one and one of each other depth.
pub(super) fn split(
    all: &[Exposure],
    exposure: usize,
    shallow: u64,
    seed: u64,
) -> Vec<Stratum<Episode>> {
    let address = Address { seed, lineage: 0, entity: entity(&all[exposure].hazard.name) };
    let draws = &mut weather(address, EPISODES, 0);
    let begin = |_| {
        let mut episode = Episode::default();
        episode.strike(all, exposure, draws);
        episode
    };
    let mut entered: Vec<Episode> = (0..EFFORT).map(begin).collect();
    let (mut strata, mut reach) = (Vec::new(), CERTAIN);
    for depth in 1..=DEPTH_MAX {
        let (mut ended, mut deeper) = (Vec::new(), Vec::new());
        // Where they do not divide evenly, chance says who gets one more.
        let turns = entered.iter().cycle().skip(any_of(entered.len(), draws));
        for (mut episode, _) in turns.cloned().zip(0..EFFORT) {
            let is_deeper = |episode: &Episode| depth < DEPTH_MAX.min(episode.depth(all));
            while !is_deeper(&episode) && episode.go_on(all, draws) {}
            if is_deeper(&episode) { deeper.push(episode) } else { ended.push(episode) }
        }
        let count = ended.len() as u64;
        if 0 < count {
            let parts = ended.iter().map(|one| one.length().scaled(1, count));
            let length = parts.fold(SimDuration::ZERO, SimDuration::saturating_add);
            let size = if depth == 1 { shallow } else { 1 };
            let sample = (0..size).map(|_| ended[any_of(ended.len(), draws)].clone()).collect();
            strata.push(Stratum { exposure, depth, share: reach / EFFORT * count, length, sample });
        }
        if deeper.is_empty() {
            break;
        }
        (reach, entered) = (reach / EFFORT * deeper.len() as u64, deeper);
    }
    strata
}
