//! Fisher's exact test for a 2×2 table (Fisher 1935). The two-sided p-value sums all tables that
//! are no more likely than the observed one.
#![expect(clippy::float_arithmetic, reason = "computes probabilities")]

use hadr_core::engine::random::floats;
use statrs::distribution::{Discrete, Hypergeometric};

/// The frequency of an outcome in a sample of runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Count {
    /// Number of runs with the outcome.
    pub seen: u64,
    /// Total number of runs.
    pub of: u64,
}

/// Relative tolerance within which probabilities count as tied.
const TIE: f64 = 1e-9;

/// Returns the two-sided p-value for the hypothesis that the outcome is equally likely in both
/// samples.
pub fn fisher(first: Count, second: Count) -> f64 {
    let (runs, seen) = (first.of + second.of, first.seen + second.seen);
    let Ok(distribution) = Hypergeometric::new(runs, seen, first.of) else { return 1.0 };
    // `pmf` divides binomial coefficients, which are infinite from 1,030 runs on.
    let pmf = |seen| floats::exp(distribution.ln_pmf(seen));
    let observed = pmf(first.seen);
    let possible = seen.saturating_sub(second.of)..=seen.min(first.of);
    let sum: f64 = possible.map(pmf).filter(|p| *p <= observed * (1.0 + TIE)).sum();
    sum.min(1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn p(first: (u64, u64), second: (u64, u64)) -> f64 {
        let count = |(seen, of)| Count { seen, of };
        fisher(count(first), count(second))
    }

    #[test]
    fn fisher_matches_textbook_tables() {
        assert!((p((3, 4), (1, 4)) - 34.0 / 70.0).abs() < 1e-12);
        assert!((p((1, 10), (11, 14)) - 0.002_759_456).abs() < 1e-8);
        assert!((p((5, 5), (0, 5)) - 2.0 / 252.0).abs() < 1e-12);
    }

    #[test]
    fn degenerate_tables_give_p_of_one() {
        assert!((p((0, 7), (0, 1_000)) - 1.0).abs() < 1e-12);
        assert!((p((7, 7), (1_000, 1_000)) - 1.0).abs() < 1e-9);
        assert!((p((0, 0), (3, 10)) - 1.0).abs() < 1e-12);
    }

    /// The expected values were computed with exact integer arithmetic.
    #[test]
    fn thousands_of_runs_do_not_overflow() {
        assert!((p((55, 515), (52, 515)) - 0.838_258).abs() < 1e-6);
        assert!((p((130, 2_000), (100, 2_000)) - 0.048_666).abs() < 1e-6);
    }
}
