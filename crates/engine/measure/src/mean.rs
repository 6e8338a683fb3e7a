//! The mean of independent additive values, such as annual downtime, with Student's t interval.
//!
//! For skewed data the interval is too narrow until the sample includes the large values. This is
//! the method of independent replications (Law, Simulation Modeling and Analysis).
#![expect(clippy::float_arithmetic, reason = "computes a mean")]

use hadr_core::engine::random::floats;
use statrs::distribution::{ContinuousCDF, StudentsT};

use super::interval::float;

/// A mean with its 95 % interval.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Mean {
    /// In the unit of the values.
    pub value: f64,
    /// Half-width of the confidence interval. Zero for fewer than two values.
    pub give_or_take: f64,
}

impl Mean {
    /// Computes the mean, which is zero for an empty slice.
    pub fn of(values: &[f64]) -> Mean {
        let n = float(values.len().max(1) as u64);
        let value = values.iter().sum::<f64>() / n;
        let Ok(student) = StudentsT::new(0.0, 1.0, n - 1.0) else {
            return Mean { value, give_or_take: 0.0 };
        };
        // Round to three decimals, because the last digits depend on the platform.
        let t = floats::round(student.inverse_cdf(0.975) * 1e3) / 1e3;
        let squares: f64 = values.iter().map(|sample| (sample - value) * (sample - value)).sum();
        Mean { value, give_or_take: t * floats::sqrt(squares / (n - 1.0) / n) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mean_interval_matches_t_table() {
        assert_eq!(Mean::of(&[1.0, 3.0]), Mean { value: 2.0, give_or_take: 12.706 });
        assert_eq!(Mean::of(&[0.0, 0.0, 0.0, 4.0]), Mean { value: 1.0, give_or_take: 3.182 });
        assert_eq!(Mean::of(&[]), Mean::default());
    }
}
