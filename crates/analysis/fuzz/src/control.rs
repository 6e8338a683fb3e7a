//! A control experiment that checks whether an injected bug caused a finding.
//!
//! An injected bug can shift every later event, and the fuzzer picked the failing seed from
//! thousands, so passing without the bug on that seed may be luck. The case is rerun on other seeds
//! with and without the bug, and compared by Fisher's exact test. A race too narrow for these seeds
//! is missed.

use hadr_measure::agreement::{Count, fisher};

use hadr_campaign::pool::{Panicked, Pool};

/// A failure that occurs on 10% of seeds is missed in 3% of controls.
const SEEDS: usize = 32;
/// Allows for a design that fails occasionally by itself but far more often with the bug.
const SIGNIFICANCE: f64 = 0.01;

/// Failure counts of a case that the injected bugs do not make significantly worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Coincidence {
    /// Without the injected bugs.
    pub without_bugs: Count,
    /// With the injected bugs.
    pub with_bugs: Count,
}

/// Runs the case on the seeds after `seed`, without and with the injected bugs. Returns `None` if
/// the bugs caused the finding.
///
/// # Errors
/// Fails if a run panics.
pub fn coincidence(
    seed: u64,
    [without_bugs, with_bugs]: [&(dyn Fn(u64) -> bool + Sync); 2],
    pool: &Pool<'_>,
) -> Result<Option<Coincidence>, Panicked> {
    let count = |fails: &(dyn Fn(u64) -> bool + Sync)| {
        let runs = pool.run(SEEDS, |nth| u64::from(fails(seed.wrapping_add(1 + nth as u64))))?;
        Ok(Count { seen: runs.iter().sum(), of: runs.len() as u64 })
    };
    let without_bugs = count(without_bugs)?;
    if without_bugs.seen == 0 {
        return Ok(None);
    }
    let with_bugs = count(with_bugs)?;
    let is_worse =
        without_bugs.seen < with_bugs.seen && fisher(without_bugs, with_bugs) < SIGNIFICANCE;
    Ok((!is_worse).then_some(Coincidence { without_bugs, with_bugs }))
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn bug_that_only_shifts_failing_seeds_is_coincidence() {
        let pool = Pool::of(None);
        let seen = |without_bugs: fn(u64) -> bool, with_bugs: fn(u64) -> bool| {
            let both = coincidence(0, [&without_bugs, &with_bugs], &pool).unwrap();
            both.map(|both| (both.without_bugs.seen, both.with_bugs.seen))
        };
        assert_eq!(seen(|seed| seed % 10 == 3, |seed| seed.is_multiple_of(8)), Some((3, 4)));
        assert_eq!(seen(|seed| seed != 0, |seed| seed == 0), Some((32, 0)));
        assert_eq!(seen(|seed| seed % 10 == 3, |_| true), None, "it makes things worse");
        assert_eq!(seen(|_| false, |seed| seed == 0), None, "a narrow race of its own");
    }
}
