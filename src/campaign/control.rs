//! Control: whether what was found under a plant is that plant's doing.
//!
//! A plant can move every later event. That a plan spares the honest design under the seed of its
//! finding may then be luck: the search has picked that seed among thousands.
//!
//! Here: one case under other seeds, without the plants and with them.
//! Never here: searching, shrinking. A race too narrow to show in these seeds goes unnoticed.
//! Modelled on: the control group of an experiment; Fisher's exact test.

use super::pool::{Panicked, Pool};
use crate::measure::agreement::{Count, fisher};

/// A fault of the design that shows under a tenth of all seeds is missed in 3 % of controls.
const SEEDS: usize = 32;
/// A design may fail now and then by itself, and far more often with a plant.
const SIGNIFICANCE: f64 = 0.01;

/// Under how many other seeds a case breaks its property, where the plants add no more than chance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Coincidence {
    /// Without the plants.
    pub honest: Count,
    /// With them.
    pub planted: Count,
}

/// Asks under the seeds after `seed` whether the case breaks the `honest` design, and the `planted`
/// one. `None`: the finding is the plants'.
///
/// # Errors
/// A run that panicked.
pub fn coincidence(
    seed: u64,
    [honest, planted]: [&(dyn Fn(u64) -> bool + Sync); 2],
    pool: &Pool<'_>,
) -> Result<Option<Coincidence>, Panicked> {
    let count = |breaks: &(dyn Fn(u64) -> bool + Sync)| {
        let runs = pool.run(SEEDS, |nth| u64::from(breaks(seed.wrapping_add(1 + nth as u64))))?;
        Ok(Count { seen: runs.iter().sum(), of: runs.len() as u64 })
    };
    let honest = count(honest)?;
    if honest.seen == 0 {
        return Ok(None);
    }
    let planted = count(planted)?;
    let adds = honest.seen < planted.seen && fisher(honest, planted) < SIGNIFICANCE;
    Ok((!adds).then_some(Coincidence { honest, planted }))
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn a_plant_that_only_moves_the_bad_seeds_has_found_nothing() {
        let pool = Pool::of(None);
        let seen = |honest: fn(u64) -> bool, planted: fn(u64) -> bool| {
            let both = coincidence(0, [&honest, &planted], &pool).unwrap();
            both.map(|both| (both.honest.seen, both.planted.seen))
        };
        assert_eq!(seen(|seed| seed % 10 == 3, |seed| seed.is_multiple_of(8)), Some((3, 4)));
        assert_eq!(seen(|seed| seed != 0, |seed| seed == 0), Some((32, 0)));
        assert_eq!(seen(|seed| seed % 10 == 3, |_| true), None, "it makes things worse");
        assert_eq!(seen(|_| false, |seed| seed == 0), None, "a narrow race of its own");
    }
}
