//! Agreement: whether what was measured on a real cluster could have been simulated.
//!
//! A *span* (an outage, the moment of a step) agrees unless chance would hardly part the samples so
//! far: Smirnov's test at 5 % over the whole table, by Holm's rule. A large sample betrays the
//! smallest difference, so spans that are near enough to act on agree as well: medians within 5 %
//! or 0.15 s, whichever is larger, and no measured value outside the simulated range by more than
//! that. An *outcome* (recovered or not) agrees unless Fisher's test gives it less than 1 %.
//! Smirnov's test is blind to tails, so to take more than twice as long as any simulated run is
//! judged as such an outcome.
//! Agreement of fewer than five runs, on either side, proves little: it is left open.
//!
//! Here: the two kinds of row, the rule for the whole table.
//! Never here: where the values come from; printing.
//! Modelled on: Holm 1979; Law, Simulation Modeling and Analysis, on validation.
#![expect(clippy::float_arithmetic, reason = "measure: probabilities")]

mod fisher;
mod smirnov;

use super::quantile::Level;
use crate::engine::time::SimDuration;

pub use fisher::{Count, fisher};
pub use smirnov::{Distance, smirnov};

/// Share of true tables in which some span is rejected, at most.
const LEVEL_SPANS: f64 = 0.05;
/// An outcome that chance explains less often is rejected.
const LEVEL_OUTCOMES: f64 = 0.01;
/// Fewer runs can refute, but not confirm.
const RUNS_MIN: usize = 5;
/// Spans that are so near are equal to whoever acts on them.
const NEAR: SimDuration = SimDuration::from_millis(150);
/// Or by this part of the measured median: 5 %.
const NEAR_PART: u64 = 20;
/// What a busy machine may add to the shortest span.
const FAR: SimDuration = SimDuration::from_secs(1);

/// A span after the fault. What did not happen while anyone looked sorts last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Seen {
    /// So long after the fault, or so long.
    After(SimDuration),
    /// Not within the observation.
    Never,
}

/// What a row says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Match {
    /// Chance would part such samples often enough.
    Agrees,
    /// Chance would not, but medians and ranges are as near as anyone needs.
    Near,
    /// The model is wrong, or the scenario is not that cluster.
    Disagrees,
    /// Too few runs to say.
    Open,
}

/// Measured and simulated spans of one kind.
#[derive(Clone, Debug, PartialEq)]
pub struct Spans {
    /// Sorted.
    pub measured: Vec<Seen>,
    /// Sorted.
    pub simulated: Vec<Seen>,
    /// How far they are apart.
    pub distance: Distance,
}

impl Spans {
    /// `None` if there is nothing on one side.
    pub fn new(mut measured: Vec<Seen>, mut simulated: Vec<Seen>) -> Option<Spans> {
        measured.sort_unstable();
        simulated.sort_unstable();
        let distance = smirnov(&measured, &simulated)?;
        Some(Spans { measured, simulated, distance })
    }

    /// Least, median and greatest of what was measured.
    pub fn measured_at(&self) -> [Seen; 3] {
        [0, 500, 1_000].map(|level| at(&self.measured, level))
    }

    /// Least, 5 %, median, 95 % and greatest of what was simulated.
    pub fn simulated_at(&self) -> [Seen; 5] {
        [0, 50, 500, 950, 1_000].map(|level| at(&self.simulated, level))
    }

    /// Whether all of one side lie below all of the other.
    fn are_apart(&self) -> bool {
        self.measured.last() < self.simulated.first()
            || self.simulated.last() < self.measured.first()
    }

    /// Of measured values that are far beyond every simulated one that has an end; none: there
    /// are no more of them than of simulated ones without.
    fn tail(&self) -> Option<Match> {
        let Seen::After(most) = *self.simulated.iter().rfind(|one| **one != Seen::Never)? else {
            return None;
        };
        let far = Seen::After(most.times(2).saturating_add(FAR));
        let [measured, simulated] = [&self.measured, &self.simulated].map(|all| Count {
            seen: all.iter().filter(|one| far < **one).count() as u64,
            of: all.len() as u64,
        });
        let are_more = simulated.seen * measured.of < measured.seen * simulated.of;
        let verdict = are_more.then(|| judge_outcome(measured, simulated).1);
        verdict.filter(|verdict| *verdict != Match::Agrees)
    }

    fn near(&self) -> bool {
        let [real_least, real, real_most] = self.measured_at();
        let [least, _, here, _, most] = self.simulated_at();
        let leeway = match real {
            Seen::After(span) => NEAR.max(span.scaled(1, NEAR_PART)),
            Seen::Never => NEAR,
        };
        let within = |one: Seen, other: Seen| match (one, other) {
            (Seen::After(one), Seen::After(other)) => one <= other + leeway,
            (_, Seen::Never) => true,
            (Seen::Never, Seen::After(_)) => false,
        };
        within(real, here)
            && within(here, real)
            && within(least, real_least)
            && within(real_most, most)
    }
}

/// A sample's quantile, in thousandths.
fn at(sorted: &[Seen], level: u32) -> Seen {
    sorted[Level::thousandths(level).rank(sorted.len())]
}

/// How often an outcome was measured, and simulated. What has happened and is never simulated does
/// not agree: enough runs either show it or refute the model.
pub fn judge_outcome(measured: Count, simulated: Count) -> (f64, Match) {
    let p = fisher(measured, simulated);
    let is_unknown = 0 < measured.seen && simulated.seen == 0
        || measured.seen < measured.of && simulated.seen == simulated.of;
    let verdict = match () {
        () if p < LEVEL_OUTCOMES => Match::Disagrees,
        () if is_unknown || measured.of.min(simulated.of) < RUNS_MIN as u64 => Match::Open,
        () => Match::Agrees,
    };
    (p, verdict)
}

/// What each span of a table says; the rule looks at all of them together.
pub fn judge_spans(table: &[&Spans]) -> Vec<Match> {
    let probabilities: Vec<f64> = table.iter().map(|spans| spans.distance.p).collect();
    let rejected = holm(&probabilities, LEVEL_SPANS);
    let verdict = |(spans, rejected): (&&Spans, bool)| match () {
        () if rejected && !spans.near() => Match::Disagrees,
        () if let Some(verdict) = spans.tail() => verdict,
        () if spans.measured.len().min(spans.simulated.len()) < RUNS_MIN => Match::Open,
        // In a long table not even that is beyond chance, if both samples are small.
        () if spans.are_apart() && !spans.near() => Match::Open,
        () if rejected => Match::Near,
        () => Match::Agrees,
    };
    table.iter().zip(rejected).map(verdict).collect()
}

/// Which hypotheses fall if at most `level` of all true tables may lose any: the k-th smallest of n
/// probabilities must be below `level / (n - k + 1)`, and all smaller ones too.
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

    fn spans(measured: &[u64], simulated: impl Iterator<Item = u64>) -> Spans {
        let seen = |ms| Seen::After(SimDuration::from_millis(ms));
        let measured = measured.iter().copied().map(seen).collect();
        Spans::new(measured, simulated.map(seen).collect()).expect("both have values")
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
            let falls = |one: usize| {
                (1_u32..1 << n).filter(|set| set >> one & 1 == 1).all(|set| {
                    let members = (0..n).filter(|at| set >> at & 1 == 1);
                    let least = members.map(|at| probabilities[at]).fold(1.0, f64::min);
                    least * f64::from(set.count_ones()) <= 0.05
                })
            };
            let expected: Vec<bool> = (0..n).map(falls).collect();
            assert_eq!(holm(&probabilities, 0.05), expected, "{probabilities:?}");
        }
    }

    #[test]
    fn what_a_test_cannot_refute_for_want_of_runs_is_not_confirmed() {
        let measured = [2_500, 2_600, 2_700, 2_800, 2_900];
        assert_eq!(judge_spans(&[&spans(&measured, 1_400..1_402)]), [Match::Open]);
        let apart = spans(&measured, 1_400..1_405);
        assert_eq!(judge_spans(&[&apart]), [Match::Disagrees]);
        assert_eq!(judge_spans(&[&apart; 20]), [Match::Open; 20]);
    }

    #[test]
    fn a_shift_is_found_and_a_small_one_forgiven() {
        let same = spans(&[1_100, 1_300, 1_500, 1_700, 1_900], (1_000..2_000).step_by(2));
        let longer = spans(&[2_100, 2_300, 2_500, 2_700, 2_900], (1_000..2_000).step_by(2));
        let nearly = spans(&[1_010, 1_020, 1_030, 1_040, 1_050, 1_060], 900..1_000);
        let few = spans(&[1_500], 1_000..2_000);
        let all = [&same, &longer, &nearly, &few];
        let expected = [Match::Agrees, Match::Disagrees, Match::Near, Match::Open];
        assert_eq!(judge_spans(&all), expected);
    }

    #[test]
    fn what_never_ends_is_not_near_what_does() {
        let never = Spans::new(vec![Seen::Never; 6], vec![Seen::Never; 50]).expect("values");
        let ends = vec![Seen::After(SimDuration::from_secs(30)); 50];
        let ended = Spans::new(vec![Seen::Never; 6], ends).expect("values");
        assert_eq!(judge_spans(&[&never, &ended]), [Match::Agrees, Match::Disagrees]);
    }

    #[test]
    fn a_few_drills_that_took_far_longer_than_any_run_do_not_agree() {
        let with = |last: [u64; 2], every| {
            let spans =
                spans(&[&[1_100, 1_400, 1_700], &last[..]].concat(), (1_000..2_000).step_by(every));
            assert!(LEVEL_SPANS < spans.distance.p);
            judge_spans(&[&spans])[0]
        };
        assert_eq!(with([600_000, 900_000], 10), Match::Disagrees); // 10 pairs of 5,460
        assert_eq!(with([1_900, 900_000], 10), Match::Open); // 5 of 105
        assert_eq!(with([1_900, 900_000], 1), Match::Disagrees); // 5 of 1,005
        assert_eq!(with([1_900, 3_000], 1), Match::Agrees);
    }

    #[test]
    fn one_run_without_an_end_does_not_excuse_such_drills() {
        let beside = |endless| {
            let ended = spans(&[1_100, 1_400, 1_700, 600_000, 900_000], 1_000..2_000);
            let simulated = [ended.simulated, vec![Seen::Never; endless]].concat();
            judge_spans(&[&Spans::new(ended.measured, simulated).expect("values")])[0]
        };
        assert_eq!([1, 300].map(beside), [Match::Disagrees, Match::Agrees]);
    }

    #[test]
    fn outcomes_that_differ_too_often_disagree() {
        let count = |seen, of| Count { seen, of };
        assert_eq!(judge_outcome(count(6, 6), count(1_000, 1_000)).1, Match::Agrees);
        assert_eq!(judge_outcome(count(6, 6), count(100, 1_000)).1, Match::Disagrees);
        assert_eq!(judge_outcome(count(3, 3), count(100, 100)).1, Match::Open);
        let once_in_ten = |simulated| judge_outcome(count(1, 10), simulated).1;
        let verdicts = [count(0, 300), count(1, 300), count(0, 1_000)].map(once_in_ten);
        assert_eq!(verdicts, [Match::Open, Match::Agrees, Match::Disagrees]);
        assert_eq!(judge_outcome(count(9, 10), count(300, 300)).1, Match::Open);
    }
}
