//! The Kaplan-Meier estimate of the fraction of runs not yet recovered at each time after the
//! fault.
//!
//! A censored run stays at risk for as long as it was observed. The 95 % interval uses Greenwood's
//! variance on the ln(-ln S) scale, so it stays within 0 and 1, like R's `survfit` with `conf.type
//! = "log-log"`.
#![expect(clippy::float_arithmetic, reason = "computes probabilities")]

use hadr_core::engine::random::floats::{exp, log, pow, sqrt};
use hadr_core::engine::time::SimDuration;

use super::interval::{Z, float};
use super::outage::Rto;

/// One step of the survival curve.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Step {
    /// Since the onset.
    pub at: SimDuration,
    /// Share of the runs whose outage lasts longer.
    pub share: f64,
    /// The 95 % confidence interval, or `None` once all runs have recovered.
    pub interval: Option<(f64, f64)>,
}

/// Returns one step per distinct recovery time. A run without an outage recovers at zero.
pub fn curve(sample: &[Rto]) -> Vec<Step> {
    let mut durations: Vec<(SimDuration, bool)> =
        sample.iter().map(|rto| (rto.span(), rto.censored())).collect();
    durations.sort_unstable();
    let (mut share, mut variance) = (1.0, 0.0);
    let mut steps = Vec::new();
    let mut seen = 0;
    for ties in durations.chunk_by(|one, other| one.0 == other.0) {
        let at_risk = float((durations.len() - seen) as u64);
        let recovered = float(ties.iter().filter(|(_, censored)| !censored).count() as u64);
        seen += ties.len();
        if recovered == 0.0 {
            continue;
        }
        share *= 1.0 - recovered / at_risk;
        variance += recovered / (at_risk * (at_risk - recovered));
        let interval = (recovered < at_risk).then(|| {
            let width = Z * sqrt(variance) / -log(share);
            (pow(share, exp(width)), pow(share, exp(-width)))
        });
        steps.push(Step { at: ties[0].0, share, interval });
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The textbook data set of weeks in remission under 6-MP (Freireich et al. 1963).
    #[test]
    fn matches_textbook_survival_curve() {
        let ended =
            [6, 6, 6, 7, 10, 13, 16, 22, 23].map(|s| Rto::Lasted(SimDuration::from_secs(s)));
        let censored = [6, 9, 10, 11, 17, 19, 20, 25, 32, 32, 34, 35]
            .map(|s| Rto::LongerThan(SimDuration::from_secs(s)));
        let steps = curve(&[&ended[..], &censored[..]].concat());
        let near = |one: f64, other: f64| (one - other).abs() < 0.0006;
        let shares = [0.857, 0.807, 0.753, 0.690, 0.627, 0.538, 0.448];
        assert_eq!(steps.len(), shares.len());
        assert!(steps.iter().zip(shares).all(|(step, share)| near(step.share, share)), "{steps:?}");
        let (lower, upper) = steps[0].interval.expect("many are left");
        assert!(near(lower, 0.620) && near(upper, 0.952), "{lower} {upper}");
    }

    #[test]
    fn curve_reaches_zero_unless_censored() {
        let recovered = Rto::Lasted(SimDuration::from_secs(3));
        let steps = curve(&[recovered, recovered]);
        assert!(matches!(&steps[..], [Step { share, interval: None, .. }] if *share == 0.0));
        assert!(curve(&[Rto::LongerThan(SimDuration::from_secs(3))]).is_empty());
    }
}
