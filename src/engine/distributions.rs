//! Distributions: spans as functions of a word.
//!
//! Here: uniform, exponential, and the latency models built of them.
//! Never here: a platform's `ln`; a float that leaves its function.
//! Modelled on: `+ - * /` and the pinned pure-Rust libm, rounded to whole nanoseconds.
#![expect(
    clippy::float_arithmetic,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    clippy::cast_precision_loss,
    reason = "+ - * / and the pinned libm, rounded at the end"
)]

use super::dice::{Words, below};
use super::floats;
use super::time::SimDuration;

/// Uniform in `low..high` (`low` if the range is empty).
#[inline]
pub fn uniform(low: SimDuration, high: SimDuration, word: u64) -> SimDuration {
    let width = high.as_nanos().saturating_sub(low.as_nanos());
    if width == 0 {
        return low;
    }
    SimDuration::from_nanos(low.as_nanos() + below(word, width))
}

/// Exponential of that mean, in whole nanoseconds.
#[inline]
pub fn exponential(mean: SimDuration, word: u64) -> SimDuration {
    let (mean, unit) = (mean.as_nanos(), unit(word));
    SimDuration::from_nanos(by_table(mean, unit).unwrap_or_else(|| by_libm(mean, unit)))
}

/// In (0, 1], exact.
#[inline]
fn unit(word: u64) -> f64 {
    ((1_u64 << 53) - (word >> 11)) as f64 / (1_u64 << 53) as f64
}

/// What an exponential draw is.
#[inline(never)]
fn by_libm(mean_ns: u64, unit: f64) -> u64 {
    (-floats::log(unit) * mean_ns as f64 + 0.5) as u64
}

/// The same, sooner, wherever the error of a table cannot change the nanosecond.
#[inline]
fn by_table(mean_ns: u64, unit: f64) -> Option<u64> {
    /// Who adds it rounds to a whole number, and finds that in the low bits.
    const WHOLE: f64 = (3_u64 << 51) as f64;
    let mean = f64::from(u32::try_from(mean_ns).ok()?);
    let ns = -floats::rough_log(unit) * mean;
    let rounded = ns + WHOLE;
    let is_sure = (rounded - WHOLE - ns).abs() < 0.5 - 2.0 * floats::ROUGH_LOG_ERROR * mean;
    is_sure.then(|| rounded.to_bits() - WHOLE.to_bits())
}

/// Log-normal about a median; `spread_ppm` is the logarithm's standard deviation in millionths.
pub fn log_normal(median: SimDuration, spread_ppm: u64, words: Words) -> SimDuration {
    let radius = floats::sqrt(-2.0 * floats::log(unit(words.first())));
    let normal = radius * floats::cos(std::f64::consts::TAU * unit(words.second())); // Box, Muller
    let factor = floats::exp(normal * spread_ppm as f64 / 1e6);
    SimDuration::from_nanos((median.as_nanos() as f64 * factor + 0.5) as u64)
}

/// How long a thing takes, as a function of a draw.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Latency {
    /// Always the same.
    Fixed(SimDuration),
    /// Uniform in `low..high`.
    Uniform {
        /// Shortest.
        low: SimDuration,
        /// Longest, excluded.
        high: SimDuration,
    },
    /// A minimum and an exponential excess.
    Excess {
        /// Shortest.
        min: SimDuration,
        /// Mean of what comes on top.
        mean: SimDuration,
    },
}

impl Latency {
    /// The span of this draw.
    #[inline(always)]
    pub fn of(self, word: u64) -> SimDuration {
        match self {
            Latency::Fixed(span) => span,
            Latency::Uniform { low, high } => uniform(low, high, word),
            Latency::Excess { min, mean } => min + exponential(mean, word),
        }
    }

    /// The shortest span.
    pub const fn shortest(self) -> SimDuration {
        match self {
            Latency::Fixed(min)
            | Latency::Uniform { low: min, .. }
            | Latency::Excess { min, .. } => min,
        }
    }

    /// The mean span.
    pub fn mean(self) -> SimDuration {
        match self {
            Latency::Fixed(span) => span,
            Latency::Uniform { low, high } => (low + high).scaled(1, 2),
            Latency::Excess { min, mean } => min + mean,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn half_of_all_draws_lie_below_ln_2_means() {
        let mean = SimDuration::from_millis(1_000);
        assert_eq!(exponential(mean, 1 << 63).as_nanos(), 693_147_181);
        assert_eq!(exponential(mean, u64::MAX).as_nanos(), 36_736_800_570);
    }

    #[test]
    fn the_table_changes_no_draw() {
        let noise = crate::engine::dice::Noise::keyed(3, 5);
        let mut doubts = 0;
        for n in 0..2_000_000 {
            let [word, mean] = noise.at(n).0;
            let (mean, small) = (mean >> (32 + n % 32), word >> (n / 32 % 64));
            for unit in [word, small, !small].map(unit) {
                let error = (floats::rough_log(unit) - floats::log(unit)).abs();
                assert!(error < floats::ROUGH_LOG_ERROR, "{unit}: {error}");
                match by_table(mean, unit) {
                    Some(ns) => assert_eq!(ns, by_libm(mean, unit), "{mean} ns, {unit}"),
                    None => doubts += 1,
                }
            }
        }
        assert!((1..6_000).contains(&doubts), "{doubts}");
    }

    #[test]
    fn uniform_covers_its_range_and_no_more() {
        let (low, high) = (SimDuration::from_nanos(5), SimDuration::from_nanos(8));
        assert_eq!(uniform(low, high, 0), low);
        assert_eq!(uniform(low, high, u64::MAX).as_nanos(), 7);
        assert_eq!(uniform(high, low, 9), high);
    }
}
