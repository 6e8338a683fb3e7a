//! Fisher: whether two samples show an outcome equally often.
//!
//! Here: the exact two-sided test of a table of two by two, by the sum of its less likely equals.
//! Never here: what the outcome is; a threshold.
//! Modelled on: Fisher 1935.
#![expect(clippy::float_arithmetic, reason = "measure: probabilities")]

use statrs::distribution::{Discrete, Hypergeometric};

use crate::engine::floats;

/// How often an outcome was seen, in so many runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Count {
    /// Runs with it.
    pub seen: u64,
    /// Runs.
    pub of: u64,
}

/// Probabilities that differ by less, relatively, are equal on paper.
const TIE: f64 = 1e-9;

/// The probability that two samples with one chance of the outcome differ at least so much.
pub fn fisher(one: Count, other: Count) -> f64 {
    let (runs, seen) = (one.of + other.of, one.seen + other.seen);
    let Ok(chance) = Hypergeometric::new(runs, seen, one.of) else { return 1.0 };
    // `pmf` divides binomial coefficients, which are infinite from 1,030 runs on.
    let of = |seen| floats::exp(chance.ln_pmf(seen));
    let here = of(one.seen);
    let possible = seen.saturating_sub(other.of)..=seen.min(one.of);
    let sum: f64 = possible.map(of).filter(|p| *p <= here * (1.0 + TIE)).sum();
    sum.min(1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn p(one: (u64, u64), other: (u64, u64)) -> f64 {
        let count = |(seen, of)| Count { seen, of };
        fisher(count(one), count(other))
    }

    #[test]
    fn the_lady_tasting_tea_and_a_textbooks_table() {
        assert!((p((3, 4), (1, 4)) - 34.0 / 70.0).abs() < 1e-12);
        assert!((p((1, 10), (11, 14)) - 0.002_759_456).abs() < 1e-8);
        assert!((p((5, 5), (0, 5)) - 2.0 / 252.0).abs() < 1e-12);
    }

    #[test]
    fn what_everybody_or_nobody_shows_tells_nothing() {
        assert!((p((0, 7), (0, 1_000)) - 1.0).abs() < 1e-12);
        assert!((p((7, 7), (1_000, 1_000)) - 1.0).abs() < 1e-9);
        assert!((p((0, 0), (3, 10)) - 1.0).abs() < 1e-12);
    }

    /// Summed in whole numbers.
    #[test]
    fn thousands_of_runs_do_not_overflow() {
        assert!((p((55, 515), (52, 515)) - 0.838_258).abs() < 1e-6);
        assert!((p((130, 2_000), (100, 2_000)) - 0.048_666).abs() < 1e-6);
    }
}
