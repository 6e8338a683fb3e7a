//! Duration distributions as pure functions of random words.
//!
//! For identical results on every platform, they use only `+ - * /` and the pinned pure-Rust libm,
//! and round to whole nanoseconds before returning.
#![expect(
    clippy::float_arithmetic,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    clippy::cast_precision_loss,
    reason = "uses only basic arithmetic and the pinned libm, then rounds"
)]

use super::floats;
use super::rng::{RandomSource, below};
use crate::engine::time::SimDuration;

/// Uniform in `low..high` (`low` if the range is empty).
#[inline]
pub fn uniform(low: SimDuration, high: SimDuration, word: u64) -> SimDuration {
    let width = high.as_nanos().saturating_sub(low.as_nanos());
    if width == 0 {
        return low;
    }
    SimDuration::from_nanos(low.as_nanos() + below(word, width))
}

/// Samples an exponential distribution, rounded to nanoseconds.
#[inline]
pub fn exponential(mean: SimDuration, word: u64) -> SimDuration {
    let (mean, unit) = (mean.as_nanos(), unit(word));
    SimDuration::from_nanos(by_table(mean, unit).unwrap_or_else(|| by_libm(mean, unit)))
}

/// Maps a random word to (0, 1] without rounding error.
#[inline]
fn unit(word: u64) -> f64 {
    ((1_u64 << 53) - (word >> 11)) as f64 / (1_u64 << 53) as f64
}

/// The reference definition of an exponential sample.
#[inline(never)]
fn by_libm(mean_ns: u64, unit: f64) -> u64 {
    (-floats::log(unit) * mean_ns as f64 + 0.5) as u64
}

/// Fast equivalent of `by_libm`. Returns `None` if the table's error could change the rounded
/// result.
#[inline]
fn by_table(mean_ns: u64, unit: f64) -> Option<u64> {
    /// Adding this rounds to an integer and leaves it in the low mantissa bits.
    const ROUNDING_BIAS: f64 = (3_u64 << 51) as f64;
    let mean = f64::from(u32::try_from(mean_ns).ok()?);
    let ns = -floats::rough_log(unit) * mean;
    let rounded = ns + ROUNDING_BIAS;
    let is_exact =
        (rounded - ROUNDING_BIAS - ns).abs() < 0.5 - 2.0 * floats::ROUGH_LOG_ERROR * mean;
    is_exact.then(|| rounded.to_bits() - ROUNDING_BIAS.to_bits())
}

/// Log-normal about a median; `spread_ppm` is the logarithm's standard deviation in millionths.
pub fn log_normal(median: SimDuration, spread_ppm: u64, random: RandomSource) -> SimDuration {
    let radius = floats::sqrt(-2.0 * floats::log(unit(random.first())));
    // Box-Muller
    let normal = radius * floats::cos(std::f64::consts::TAU * unit(random.second()));
    let factor = floats::exp(normal * spread_ppm as f64 / 1e6);
    SimDuration::from_nanos((median.as_nanos() as f64 * factor + 0.5) as u64)
}

/// A latency distribution.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Latency {
    Fixed(SimDuration),
    /// Uniform in `low..high`.
    Uniform {
        /// Inclusive lower bound.
        low: SimDuration,
        /// Exclusive upper bound.
        high: SimDuration,
    },
    /// A minimum and an exponential excess.
    Excess {
        /// The minimum latency.
        min: SimDuration,
        /// The mean of the excess over `min`.
        mean: SimDuration,
    },
}

impl Latency {
    /// Samples the distribution using a random word.
    #[inline(always)]
    pub fn of(self, word: u64) -> SimDuration {
        match self {
            Latency::Fixed(duration) => duration,
            Latency::Uniform { low, high } => uniform(low, high, word),
            Latency::Excess { min, mean } => min + exponential(mean, word),
        }
    }

    pub const fn shortest(self) -> SimDuration {
        match self {
            Latency::Fixed(min)
            | Latency::Uniform { low: min, .. }
            | Latency::Excess { min, .. } => min,
        }
    }

    pub fn mean(self) -> SimDuration {
        match self {
            Latency::Fixed(duration) => duration,
            Latency::Uniform { low, high } => (low + high).scaled(1, 2),
            Latency::Excess { min, mean } => min + mean,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exponential_median_is_ln_2_times_mean() {
        let mean = SimDuration::from_millis(1_000);
        assert_eq!(exponential(mean, 1 << 63).as_nanos(), 693_147_181);
        assert_eq!(exponential(mean, u64::MAX).as_nanos(), 36_736_800_570);
    }

    #[test]
    fn log_table_matches_libm_samples() {
        let rng = crate::engine::random::rng::CounterRng::keyed(3, 5);
        let mut fallbacks = 0;
        for n in 0..2_000_000 {
            let [word, mean] = rng.at(n).0;
            let (mean, small) = (mean >> (32 + n % 32), word >> (n / 32 % 64));
            for unit in [word, small, !small].map(unit) {
                let error = (floats::rough_log(unit) - floats::log(unit)).abs();
                assert!(error < floats::ROUGH_LOG_ERROR, "{unit}: {error}");
                match by_table(mean, unit) {
                    Some(ns) => assert_eq!(ns, by_libm(mean, unit), "{mean} ns, {unit}"),
                    None => fallbacks += 1,
                }
            }
        }
        assert!((1..6_000).contains(&fallbacks), "{fallbacks}");
    }

    #[test]
    fn uniform_covers_half_open_range() {
        let (low, high) = (SimDuration::from_nanos(5), SimDuration::from_nanos(8));
        assert_eq!(uniform(low, high, 0), low);
        assert_eq!(uniform(low, high, u64::MAX).as_nanos(), 7);
        assert_eq!(uniform(high, low, 9), high);
    }
}
