//! Statistical comparison of measurements from a real cluster with simulated results.
//!
//! *Durations* agree unless the Smirnov test rejects them at 5 % over the whole table (Holm's
//! correction). Because large samples expose trivial differences, they also agree if the medians
//! are within 5 % or 0.15 s, whichever is larger, and no measurement is outside the simulated range
//! by more than that.
//!
//! *Outcomes*, such as whether a service recovered, agree unless Fisher's test gives p < 1 %. The
//! Smirnov test is insensitive to tails, so taking more than twice as long as every simulated run
//! is tested as an outcome. With fewer than five runs on either side, agreement is inconclusive.
//!
//! A few measurements cannot make either test significant. They still disagree if one is *far
//! outside* the simulated range: by a factor of two and a further second, in either direction. Of
//! five or more measurements, half must be that far outside.
//!
//! See Holm 1979, and Law, Simulation Modeling and Analysis, on validation.
#![expect(clippy::float_arithmetic, reason = "computes probabilities")]

mod fisher;
mod smirnov;

pub use fisher::{Count, fisher};
use hadr_core::engine::time::SimDuration;
pub use smirnov::{Distance, smirnov};

use super::quantile::Level;

/// Family-wise significance level for durations.
const ALPHA_DURATIONS: f64 = 0.05;
/// Significance level for each outcome.
const ALPHA_OUTCOMES: f64 = 0.01;
/// Fewer runs can refute, but not confirm.
const RUNS_MIN: usize = 5;
/// Fewer simulated runs do not show a range.
const RANGE_RUNS_MIN: usize = 3;
/// Differences up to this size are of no practical importance.
const TOLERANCE: SimDuration = SimDuration::from_millis(150);
/// The relative tolerance is the measured median divided by this (5 %).
const TOLERANCE_DIVISOR: u64 = 20;
/// Allowance for the delay that a busy machine adds to even the shortest duration.
const TAIL_MARGIN: SimDuration = SimDuration::from_secs(1);

/// An observed duration. Censored observations sort last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Observation {
    /// A duration, or the time since the fault.
    After(SimDuration),
    /// Did not occur within the observation window.
    Never,
}

/// The result of one comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Match {
    /// The difference is not statistically significant.
    Agrees,
    /// The difference is significant, but medians and ranges are within tolerance.
    Near,
    /// The model is wrong, or the scenario does not match the cluster.
    Disagrees,
    /// Inconclusive because there are too few runs.
    Open,
}

/// Measured and simulated samples of one duration.
#[derive(Clone, Debug, PartialEq)]
pub struct DurationSamples {
    /// Sorted.
    pub measured: Vec<Observation>,
    /// Sorted.
    pub simulated: Vec<Observation>,
    /// The result of the Smirnov test.
    pub distance: Distance,
}

impl DurationSamples {
    /// Returns `None` if either sample is empty.
    pub fn new(
        mut measured: Vec<Observation>,
        mut simulated: Vec<Observation>,
    ) -> Option<DurationSamples> {
        measured.sort_unstable();
        simulated.sort_unstable();
        let distance = smirnov(&measured, &simulated)?;
        Some(DurationSamples { measured, simulated, distance })
    }

    /// Returns the minimum, median and maximum of the measurements.
    pub fn measured_at(&self) -> [Observation; 3] {
        [0, 500, 1_000].map(|level| quantile(&self.measured, level))
    }

    /// Returns the minimum, 5th percentile, median, 95th percentile and maximum of the simulated
    /// values.
    pub fn simulated_at(&self) -> [Observation; 5] {
        [0, 50, 500, 950, 1_000].map(|level| quantile(&self.simulated, level))
    }

    /// Whether the ranges of the samples do not overlap.
    fn are_disjoint(&self) -> bool {
        self.measured.last() < self.simulated.first()
            || self.simulated.last() < self.measured.first()
    }

    /// Whether enough measurements are far outside the simulated range to refute it without a test.
    fn is_far_outside(&self) -> bool {
        let is_far_below = |low: Observation, high: Observation| match low {
            Observation::After(low) => {
                Observation::After(low.times(2).saturating_add(TAIL_MARGIN)) < high
            }
            Observation::Never => false,
        };
        let [min, .., max] = self.simulated_at();
        let is_far = |real: &&Observation| is_far_below(**real, min) || is_far_below(max, **real);
        let runs = self.measured.len();
        let needed = if runs < RUNS_MIN { 1 } else { runs.div_ceil(2) };
        RANGE_RUNS_MIN <= self.simulated.len()
            && needed <= self.measured.iter().filter(is_far).count()
    }

    /// Tests measurements far above every finite simulated value. Returns `None` if censored
    /// simulated runs can account for them.
    fn tail(&self) -> Option<Match> {
        let Observation::After(max) =
            *self.simulated.iter().rfind(|observation| **observation != Observation::Never)?
        else {
            return None;
        };
        let far = Observation::After(max.times(2).saturating_add(TAIL_MARGIN));
        let [measured, simulated] = [&self.measured, &self.simulated].map(|all| Count {
            seen: all.iter().filter(|observation| far < **observation).count() as u64,
            of: all.len() as u64,
        });
        let are_more = simulated.seen * measured.of < measured.seen * simulated.of;
        let verdict = are_more.then(|| compare_outcome(measured, simulated).1);
        verdict.filter(|verdict| *verdict != Match::Agrees)
    }

    fn is_within_tolerance(&self) -> bool {
        let [real_min, real, real_max] = self.measured_at();
        let [min, _, median, _, max] = self.simulated_at();
        let tolerance = match real {
            Observation::After(span) => TOLERANCE.max(span.scaled(1, TOLERANCE_DIVISOR)),
            Observation::Never => TOLERANCE,
        };
        let within = |one: Observation, other: Observation| match (one, other) {
            (Observation::After(one), Observation::After(other)) => one <= other + tolerance,
            (_, Observation::Never) => true,
            (Observation::Never, Observation::After(_)) => false,
        };
        within(real, median)
            && within(median, real)
            && within(min, real_min)
            && within(real_max, max)
    }
}

/// A sample's quantile, in thousandths.
fn quantile(sorted: &[Observation], level: u32) -> Observation {
    sorted[Level::thousandths(level).rank(sorted.len())]
}

/// Compares the frequency of an outcome and returns the p-value and result. A measured outcome that
/// was never simulated cannot agree: more runs must either reproduce it or refute the model.
pub fn compare_outcome(measured: Count, simulated: Count) -> (f64, Match) {
    let p = fisher(measured, simulated);
    let is_unknown = 0 < measured.seen && simulated.seen == 0
        || measured.seen < measured.of && simulated.seen == simulated.of;
    let verdict = match () {
        () if p < ALPHA_OUTCOMES => Match::Disagrees,
        () if is_unknown || measured.of.min(simulated.of) < RUNS_MIN as u64 => Match::Open,
        () => Match::Agrees,
    };
    (p, verdict)
}

/// Compares each row of durations, correcting for multiple comparisons.
pub fn compare_durations(table: &[&DurationSamples]) -> Vec<Match> {
    let probabilities: Vec<f64> = table.iter().map(|spans| spans.distance.p).collect();
    let rejected = holm(&probabilities, ALPHA_DURATIONS);
    let verdict = |(spans, rejected): (&&DurationSamples, bool)| match () {
        () if rejected && !spans.is_within_tolerance() => Match::Disagrees,
        () if spans.is_far_outside() => Match::Disagrees,
        () if let Some(verdict) = spans.tail() => verdict,
        () if spans.measured.len().min(spans.simulated.len()) < RUNS_MIN => Match::Open,
        // With many rows and small samples, even disjoint ranges are not significant.
        () if spans.are_disjoint() && !spans.is_within_tolerance() => Match::Open,
        () if rejected => Match::Near,
        () => Match::Agrees,
    };
    table.iter().zip(rejected).map(verdict).collect()
}

/// Returns which hypotheses Holm's method rejects at family-wise error rate `level`. The k-th
/// smallest of n p-values is rejected if it is at most `level / (n - k + 1)` and all smaller ones
/// were rejected.
fn holm(probabilities: &[f64], level: f64) -> Vec<bool> {
    let mut order: Vec<usize> = (0..probabilities.len()).collect();
    order.sort_by(|one, other| probabilities[*one].total_cmp(&probabilities[*other]));
    let mut rejected = vec![false; probabilities.len()];
    for (step, index) in order.iter().enumerate() {
        let left = (probabilities.len() - step) as f64;
        if level < probabilities[*index] * left {
            break;
        }
        rejected[*index] = true;
    }
    rejected
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spans(measured: &[u64], simulated: impl Iterator<Item = u64>) -> DurationSamples {
        let seen = |ms| Observation::After(SimDuration::from_millis(ms));
        let measured = measured.iter().copied().map(seen).collect();
        DurationSamples::new(measured, simulated.map(seen).collect()).expect("both have values")
    }

    /// Holm's rule rejects a hypothesis if Bonferroni's rejects every set that it is part of.
    #[test]
    fn holm_is_the_closure_of_bonferroni() {
        let cases = [
            vec![0.01, 0.02, 0.03, 0.04],
            vec![0.012, 0.016, 0.024, 0.06],
            vec![0.2, 0.001, 0.013, 0.013],
            vec![0.05],
        ];
        for probabilities in cases {
            let n = probabilities.len();
            let is_rejected = |one: usize| {
                (1_u32..1 << n).filter(|set| set >> one & 1 == 1).all(|set| {
                    let members = (0..n).filter(|at| set >> at & 1 == 1);
                    let min = members.map(|at| probabilities[at]).fold(1.0, f64::min);
                    min * f64::from(set.count_ones()) <= 0.05
                })
            };
            let expected: Vec<bool> = (0..n).map(is_rejected).collect();
            assert_eq!(holm(&probabilities, 0.05), expected, "{probabilities:?}");
        }
    }

    #[test]
    fn underpowered_comparison_is_inconclusive() {
        let measured = [2_500, 2_600, 2_700, 2_800, 2_900];
        assert_eq!(compare_durations(&[&spans(&measured, 1_400..1_402)]), [Match::Open]);
        let apart = spans(&measured, 1_400..1_405);
        assert_eq!(compare_durations(&[&apart]), [Match::Disagrees]);
        assert_eq!(compare_durations(&[&apart; 20]), [Match::Open; 20]);
    }

    #[test]
    fn single_measurement_far_outside_the_range_disagrees() {
        let verdict = |real, from| compare_durations(&[&spans(&[real], from..from + 5)])[0];
        assert_eq!([verdict(5_000, 70_000), verdict(70_000, 5_000)], [Match::Disagrees; 2]);
        assert_eq!([verdict(60_000, 70_000), verdict(100, 900)], [Match::Open; 2]);
    }

    #[test]
    fn rejects_large_shift_and_tolerates_small_shift() {
        let same = spans(&[1_100, 1_300, 1_500, 1_700, 1_900], (1_000..2_000).step_by(2));
        let longer = spans(&[2_100, 2_300, 2_500, 2_700, 2_900], (1_000..2_000).step_by(2));
        let nearly = spans(&[1_010, 1_020, 1_030, 1_040, 1_050, 1_060], 900..1_000);
        let few = spans(&[1_500], 1_000..2_000);
        let all = [&same, &longer, &nearly, &few];
        let expected = [Match::Agrees, Match::Disagrees, Match::Near, Match::Open];
        assert_eq!(compare_durations(&all), expected);
    }

    #[test]
    fn censored_sample_disagrees_with_finite_sample() {
        let never = DurationSamples::new(vec![Observation::Never; 6], vec![Observation::Never; 50])
            .expect("values");
        let ends = vec![Observation::After(SimDuration::from_secs(30)); 50];
        let ended = DurationSamples::new(vec![Observation::Never; 6], ends).expect("values");
        assert_eq!(compare_durations(&[&never, &ended]), [Match::Agrees, Match::Disagrees]);
    }

    #[test]
    fn extreme_measurements_prevent_agreement() {
        let with = |last: [u64; 2], every| {
            let spans =
                spans(&[&[1_100, 1_400, 1_700], &last[..]].concat(), (1_000..2_000).step_by(every));
            assert!(ALPHA_DURATIONS < spans.distance.p);
            compare_durations(&[&spans])[0]
        };
        assert_eq!(with([600_000, 900_000], 10), Match::Disagrees); // 10 pairs of 5,460
        assert_eq!(with([1_900, 900_000], 10), Match::Open); // 5 of 105
        assert_eq!(with([1_900, 900_000], 1), Match::Disagrees); // 5 of 1,005
        assert_eq!(with([1_900, 3_000], 1), Match::Agrees);
    }

    #[test]
    fn single_censored_run_does_not_explain_outliers() {
        let with_censored = |censored| {
            let ended = spans(&[1_100, 1_400, 1_700, 600_000, 900_000], 1_000..2_000);
            let simulated = [ended.simulated, vec![Observation::Never; censored]].concat();
            compare_durations(&[&DurationSamples::new(ended.measured, simulated).expect("values")])
                [0]
        };
        assert_eq!([1, 300].map(with_censored), [Match::Disagrees, Match::Agrees]);
    }

    #[test]
    fn rejects_different_outcome_frequencies() {
        let count = |seen, of| Count { seen, of };
        assert_eq!(compare_outcome(count(6, 6), count(1_000, 1_000)).1, Match::Agrees);
        assert_eq!(compare_outcome(count(6, 6), count(100, 1_000)).1, Match::Disagrees);
        assert_eq!(compare_outcome(count(3, 3), count(100, 100)).1, Match::Open);
        let once_in_ten = |simulated| compare_outcome(count(1, 10), simulated).1;
        let verdicts = [count(0, 300), count(1, 300), count(0, 1_000)].map(once_in_ten);
        assert_eq!(verdicts, [Match::Open, Match::Agrees, Match::Disagrees]);
        assert_eq!(compare_outcome(count(9, 10), count(300, 300)).1, Match::Open);
    }
}
