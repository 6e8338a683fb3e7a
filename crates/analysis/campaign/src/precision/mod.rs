//! The sequential stopping rule of a campaign (Chow and Robbins 1965; Law and Kelton).
//!
//! The rule is checked after each fixed number of replications and stops when all intervals are
//! narrow. Coverage is asymptotically correct. An early stop is slightly overconfident, less so
//! with a larger first batch.
//!
//! All objectives and gates must also be decided. Stopping at the first decisive check would pass a
//! quantile that lies exactly on its bound in 8% of campaigns with ten checks. Requiring the first
//! half of the runs to be decisive too reduces that to 3.4%.
#![expect(clippy::float_arithmetic, reason = "measure: shares of runs")]

mod per_cell;

use hadr_core::engine::time::SimDuration;
use hadr_runner::record::Record;

use super::compare::{Comparison, Plan};
use super::regression::{Criterion, judge, leans_worse};
use super::summary::{Quantile, Rto, Share, Summary, summarize};

/// Replications between checks.
pub const STEP: u64 = 20;

/// An interval half-width that is always narrow enough.
const NEGLIGIBLE: SimDuration = SimDuration::from_millis(500);

/// Decides how many of a plan's replications to run.
#[derive(Clone, Copy, Debug)]
pub struct StoppingRule<'a> {
    percent: Option<u64>,
    criteria: &'a [Criterion],
}

/// The replications that ran under a [`StoppingRule`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Sample {
    pub comparison: Comparison,
    /// Whether the precision was reached. `None` if none was requested or the runs were stopped.
    pub is_precise: Option<bool>,
}

impl<'a> StoppingRule<'a> {
    /// Stops once [`is_reached`] and [`is_decided`] hold. Without `percent`, never stops early.
    pub const fn new(percent: Option<u64>, criteria: &'a [Criterion]) -> StoppingRule<'a> {
        StoppingRule { percent, criteria }
    }

    /// Calls `run` for consecutive seed ranges of `plan`. A result with fewer replications than
    /// requested means that the campaign was interrupted, and ends it.
    ///
    /// # Errors
    /// Returns the first error from `run`.
    pub fn run<E>(
        &self,
        plan: &Plan,
        mut run: impl FnMut(Plan) -> Result<Comparison, E>,
    ) -> Result<Sample, E> {
        let Some(percent) = self.percent else {
            return Ok(Sample { comparison: run(plan.clone())?, is_precise: None });
        };
        let mut requested = STEP.min(plan.runs);
        let mut comparison = run(Plan { runs: requested, ..plan.clone() })?;
        while comparison.plan.runs == requested {
            let summary = summarize(&comparison);
            let is_precise = is_reached(&summary, percent);
            if requested == plan.runs
                || is_precise && is_decided(&comparison, &summary, self.criteria)
            {
                return Ok(Sample { comparison, is_precise: Some(is_precise) });
            }
            let (root, runs) = (plan.root + requested, STEP.min(plan.runs - requested));
            comparison = comparison.followed_by(run(Plan { root, runs, ..plan.clone() })?);
            requested += runs;
        }
        Ok(Sample { comparison, is_precise: None })
    }
}

/// Whether each median RTO is known to ±`percent` per cent, and the probabilities of data loss and
/// split brain to ±`percent` points.
pub fn is_reached(summary: &Summary, percent: u64) -> bool {
    let mut services = summary.cells.iter().flat_map(|cell| &cell.services);
    let mut resources = summary.cells.iter().flat_map(|cell| &cell.split_brain);
    services.all(|service| {
        let median = service.full_recovery().rto.p50.as_ref();
        median.is_some_and(|median| is_narrow(median, percent)) && is_known(&service.lost, percent)
    }) && resources.all(|resource| resource.grades.iter().all(|share| is_known(share, percent)))
}

/// Whether all objectives and baseline gates are decided. An increase in losses or split brains
/// that is not yet significant leaves them undecided, unless a gate has already failed.
pub fn is_decided(comparison: &Comparison, summary: &Summary, criteria: &[Criterion]) -> bool {
    let gates: Vec<_> =
        judge(summary, criteria).into_iter().map(|judgement| judgement.worse).collect();
    let mut cells = comparison.plan.cells.iter().zip(&comparison.records);
    cells.all(|(cell, records)| {
        let decide = |runs: &[Record]| cell.asked.of_design(runs).1.is_empty();
        records.is_empty() || decide(records) && decide(&records[..records.len() / 2])
    }) && !gates.contains(&None)
        && (gates.contains(&Some(true)) || !leans_worse(summary, criteria))
}

/// An empty sample needs no precision.
fn is_known(share: &Share, points: u64) -> bool {
    let points = f64::from(u32::try_from(points).unwrap_or(u32::MAX));
    share.of == 0 || share.upper - share.lower <= 0.02 * points
}

/// Censored runs differ only in their injection times, so a fully censored interval counts as
/// narrow.
fn is_narrow(Quantile { at, lower, upper }: &Quantile<Rto>, percent: u64) -> bool {
    let far = at.span().saturating_sub(lower.span()).max(upper.span().saturating_sub(at.span()));
    let allowed = at.span().scaled(percent, 100).max(NEGLIGIBLE);
    lower.censored() || (!upper.censored() && far <= allowed)
}

#[cfg(test)]
mod tests {
    use hadr_measure::interval::rare;

    use super::*;
    use crate::sample;

    /// The sample has a p95 objective, which needs 59 runs. A p99 needs 299.
    #[test]
    fn continues_until_objectives_and_gates_are_decided() {
        let decided = |runs: u64, criteria: &[Criterion]| {
            let comparison = sample::comparison(runs);
            is_decided(&comparison, &summarize(&comparison), criteria)
        };
        assert_eq!([20, 100, 120].map(|runs| decided(runs, &[])), [false, false, true]);
        assert!(decided(120, &[Criterion::RtoP95]) && !decided(120, &[Criterion::RtoP99]));
    }

    /// 0 of 20 gives ±7.5 points, and 20 of 40 gives ±15.
    #[test]
    fn proportion_precision_depends_on_runs() {
        assert!(is_known(&rare(0, 20), 8) && !is_known(&rare(0, 20), 7));
        assert!(is_known(&rare(20, 40), 17) && !is_known(&rare(20, 40), 14));
        assert!(is_known(&rare(0, 0), 1));
    }

    #[test]
    fn interval_is_narrow_relatively_or_absolutely() {
        let rto = |ms| Rto::Lasted(SimDuration::from_millis(ms));
        let narrow = |lower, upper| is_narrow(&Quantile { at: rto(60_000), lower, upper }, 10);
        assert!(narrow(rto(54_000), rto(66_000)));
        assert!(!narrow(rto(59_000), rto(67_000)) && !narrow(rto(53_000), rto(61_000)));
        let never = Rto::LongerThan(SimDuration::from_secs(60));
        assert!(narrow(never, never) && !narrow(rto(59_000), never));
        assert!(narrow(never, Rto::LongerThan(SimDuration::from_secs(90))));
        assert!(is_narrow(&Quantile { at: rto(100), lower: rto(0), upper: rto(600) }, 10));
    }
}
