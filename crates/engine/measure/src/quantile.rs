//! Sample quantiles with distribution-free confidence intervals (David and Nagaraja, Order
//! Statistics, 7.1).
//!
//! The q-quantile of a sorted sample is its ceil(nq)-th value, without interpolation. Its interval
//! is the narrowest pair of ranks l < u such that Binomial(n, q) is in l..u with probability at
//! least 95 %. Without such a pair the quantile is not reported: p99 needs 299 runs and p99.9 needs
//! 2,995. Only an ordering is needed, so censored values are included by sorting last.
#![expect(clippy::float_arithmetic, reason = "computes rank probabilities")]

use hadr_core::engine::random::floats;
use statrs::distribution::{Binomial, DiscreteCDF};

/// Probability with which an interval covers what it estimates.
pub const COVERAGE: f64 = 0.95;

/// A quantile level between 0 and 1, as an exact fraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Level {
    numerator: u32,
    denominator: u32,
}

impl Level {
    /// The median.
    pub const MEDIAN: Level = Level { numerator: 1, denominator: 2 };
    /// 95 %.
    pub const P95: Level = Level { numerator: 95, denominator: 100 };
    /// 99 %.
    pub const P99: Level = Level { numerator: 99, denominator: 100 };

    /// 990 is p99.
    pub const fn thousandths(numerator: u32) -> Level {
        assert!(numerator <= 1_000);
        Level { numerator, denominator: 1_000 }
    }

    fn share(self) -> f64 {
        f64::from(self.numerator) / f64::from(self.denominator)
    }

    /// The rank of the sample quantile among `n`, from 0.
    pub fn rank(self, n: usize) -> usize {
        let rank = (n * self.numerator as usize).div_ceil(self.denominator as usize);
        rank.max(1) - 1
    }

    /// Returns the smallest sample size that gives a confidence interval.
    pub fn sample_min(self) -> usize {
        (1..usize::MAX).find(|n| ranks(*n, self).is_some()).unwrap_or(usize::MAX)
    }
}

/// Ranks from 0 within a sorted sample.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ranks {
    /// Rank of the lower confidence bound.
    pub lower: usize,
    /// Rank of the sample quantile.
    pub at: usize,
    /// Rank of the upper confidence bound.
    pub upper: usize,
}

/// Tolerance within which tail probabilities count as equal.
const TIE: f64 = 1e-9;

/// Returns the narrowest interval of ranks with 95 % coverage. Ties go to the most balanced tails,
/// then to the higher ranks.
pub fn ranks(n: usize, level: Level) -> Option<Ranks> {
    let binomial = Binomial::new(level.share(), n as u64).ok()?;
    // below[k]: the probability that fewer than k of the sample lie under the quantile.
    let below: Vec<f64> =
        (0..=n as u64).map(|k| k.checked_sub(1).map_or(0.0, |k| binomial.cdf(k))).collect();
    // (width, tail imbalance, lower rank)
    let mut best: Option<(usize, f64, usize)> = None;
    let mut upper = 1;
    for lower in 1..n {
        upper = upper.max(lower + 1);
        while upper <= n && below[upper] - below[lower] < COVERAGE {
            upper += 1;
        }
        if n < upper {
            break;
        }
        let tails = (below[lower] - (1.0 - below[upper])).abs();
        let width = upper - lower;
        let better = |(narrowest, imbalance, _): (usize, f64, usize)| {
            width < narrowest || (width == narrowest && tails < imbalance + TIE)
        };
        if best.is_none_or(better) {
            best = Some((width, tails, lower));
        }
    }
    let (width, _, lower) = best?;
    Some(Ranks { lower: lower - 1, at: level.rank(n), upper: lower + width - 1 })
}

/// A quantile with its interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quantile<T> {
    /// The sample quantile.
    pub at: T,
    /// Lower end of its 95 % interval.
    pub lower: T,
    /// Upper end of its 95 % interval.
    pub upper: T,
}

/// Returns the quantile of a sorted sample, or `None` if the sample is too small for an interval.
pub fn quantile<T: Ord + Copy>(sorted: &[T], level: Level) -> Option<Quantile<T>> {
    debug_assert!(sorted.is_sorted());
    let Ranks { lower, at, upper } = ranks(sorted.len(), level)?;
    Some(Quantile { at: sorted[at], lower: sorted[lower], upper: sorted[upper] })
}

/// Whether `beyond` of `n` samples exceeding a value shows, with 95 % confidence, that the quantile
/// exceeds it. This needs fewer runs than an interval.
pub fn is_beyond(n: usize, level: Level, beyond: usize) -> bool {
    let within = Binomial::new(level.share(), n as u64).map(|all| all.cdf((n - beyond) as u64));
    within.is_ok_and(|chance| chance <= 1.0 - COVERAGE + TIE)
}

/// Returns the 95 % upper bound on the fraction of runs that exceed the maximum of `n` samples.
pub fn beyond_max(n: usize) -> f64 {
    let n = u32::try_from(n).map_or(f64::from(u32::MAX), f64::from);
    1.0 - floats::exp(floats::log(1.0 - COVERAGE) / n)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Computes coverage directly from binomial terms.
    fn covered(n: usize, level: Level, lower: usize, upper: usize) -> f64 {
        let (q, mut term) = (level.share(), 1.0);
        (0..n).for_each(|_| term *= q);
        let mut sum = 0.0;
        for k in (lower..=n).rev() {
            if k < upper {
                sum += term;
            }
            term *= k as f64 / (n - k + 1) as f64 * (1.0 - q) / q;
        }
        sum
    }

    #[test]
    fn rank_intervals_are_minimal() {
        for level in [Level::MEDIAN, Level::P95, Level::P99] {
            for n in (1..130).chain([299, 400]) {
                let narrowest = ranks(n, level).map(|ranks| ranks.upper - ranks.lower);
                let covers = |width: usize| {
                    (1..=n.saturating_sub(width))
                        .any(|lower| COVERAGE <= covered(n, level, lower, lower + width) + 1e-12)
                };
                match narrowest {
                    Some(width) => assert!(covers(width) && !covers(width - 1), "{n} {level:?}"),
                    None => assert!(!covers(n - 1), "{n} {level:?}"),
                }
            }
        }
    }

    #[test]
    fn small_samples_support_no_high_quantile() {
        let least = |level| (1..).find(|n| ranks(*n, level).is_some());
        assert_eq!(least(Level::MEDIAN), Some(6));
        assert_eq!(least(Level::P95), Some(59));
        assert_eq!(least(Level::P99), Some(299));
        assert_eq!(ranks(2_994, Level::thousandths(999)), None);
        assert!(ranks(2_995, Level::thousandths(999)).is_some());
    }

    #[test]
    fn median_interval_of_100_samples() {
        let sorted: Vec<u32> = (1..=100).collect();
        let found = quantile(&sorted, Level::MEDIAN);
        assert_eq!(found, Some(Quantile { at: 50, lower: 41, upper: 61 }));
        assert!((beyond_max(100) - 0.029_513).abs() < 1e-6); // a little under 3/n
    }

    /// Of 20 runs, at least three exceed the true p95 with probability 7.5 %, and at least four
    /// with 1.6 %.
    #[test]
    fn small_sample_can_refute_quantile_bound() {
        let least = |n, level| (0..=n).find(|beyond| is_beyond(n, level, *beyond));
        assert_eq!(least(20, Level::P95), Some(4));
        assert_eq!(least(1, Level::P99), Some(1));
        assert_eq!(least(4, Level::MEDIAN), None);
    }
}
