//! Precision: whether enough has been run.
//!
//! A campaign looks at whole replications in their order, first after a fixed number of them, and
//! ends when every interval is narrow. Such intervals cover as often as they say when they are
//! narrow; what ended early is a little too sure of itself, the less the more runs the first look
//! has.
//!
//! Nor does it end while an objective or a gate is open. Who stops at the first look that decides
//! calls a quantile that lies on its bound kept in 8 % of campaigns of ten looks; so the first half
//! of the runs has to decide it, too, which makes that 3.4 %.
//!
//! Here: the rule.
//! Never here: who runs more.
//! Modelled on: Chow and Robbins 1965; Law and Kelton's sequential procedure.
#![expect(clippy::float_arithmetic, reason = "measure: shares of runs")]

use super::compare::Comparison;
use super::summary::{Quantile, Rto, Share, Summary};
use super::worse::{Criterion, judge, leans_worse};
use crate::engine::time::SimDuration;
use crate::runner::record::Record;

/// Replications before the first look, and from one look to the next.
pub const STEP: u64 = 20;

/// Nobody cares for less.
const NEGLIGIBLE: SimDuration = SimDuration::from_millis(500);

/// Whether each median RTO is known to so many percent, to both sides, and to so many points how
/// often writes are lost and roles are held twice.
pub fn is_reached(summary: &Summary, percent: u64) -> bool {
    let mut services = summary.cells.iter().flat_map(|cell| &cell.services);
    let mut resources = summary.cells.iter().flat_map(|cell| &cell.split_brain);
    services.all(|service| {
        let median = service.rto.p50.as_ref();
        median.is_some_and(|median| is_narrow(median, percent)) && is_known(&service.lost, percent)
    }) && resources.all(|resource| resource.grades.iter().all(|share| is_known(share, percent)))
}

/// Whether no objective is open, and no comparison with the baseline in these measures. More
/// losses or split brains that chance still explains leave it open, unless it has failed already.
pub fn is_decided(comparison: &Comparison, summary: &Summary, criteria: &[Criterion]) -> bool {
    let gates: Vec<_> = judge(summary, criteria).into_iter().map(|one| one.worse).collect();
    let mut cells = comparison.plan.cells.iter().zip(&comparison.records);
    cells.all(|(cell, records)| {
        let decide = |runs: &[Record]| cell.asked.of_design(runs).1.is_empty();
        records.is_empty() || decide(records) && decide(&records[..records.len() / 2])
    }) && !gates.contains(&None)
        && (gates.contains(&Some(true)) || !leans_worse(summary, criteria))
}

/// Of no runs nothing is asked.
fn is_known(share: &Share, points: u64) -> bool {
    let points = f64::from(u32::try_from(points).unwrap_or(u32::MAX));
    share.of == 0 || share.upper - share.lower <= 0.02 * points
}

/// Runs that never came back differ only in when their faults struck.
fn is_narrow(Quantile { at, lower, upper }: &Quantile<Rto>, percent: u64) -> bool {
    let far = at.span().saturating_sub(lower.span()).max(upper.span().saturating_sub(at.span()));
    let allowed = at.span().scaled(percent, 100).max(NEGLIGIBLE);
    lower.censored() || (!upper.censored() && far <= allowed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::sample;
    use crate::campaign::summary::summarize;
    use crate::measure::interval::rare;

    /// The sample asks for a p95, which needs 59 runs; a p99 needs 299.
    #[test]
    fn a_campaign_goes_on_while_an_objective_or_a_gate_is_open() {
        let decided = |runs: u64, criteria: &[Criterion]| {
            let comparison = sample::comparison(runs);
            is_decided(&comparison, &summarize(&comparison), criteria)
        };
        assert_eq!([20, 100, 120].map(|runs| decided(runs, &[])), [false, false, true]);
        assert!(decided(120, &[Criterion::RtoP95]) && !decided(120, &[Criterion::RtoP99]));
    }

    /// Of 20 runs that agree the share is known to 7.5 points, of 40 of which half do to 15.
    #[test]
    fn a_share_is_known_after_enough_runs() {
        assert!(is_known(&rare(0, 20), 8) && !is_known(&rare(0, 20), 7));
        assert!(is_known(&rare(20, 40), 17) && !is_known(&rare(20, 40), 14));
        assert!(is_known(&rare(0, 0), 1));
    }

    #[test]
    fn an_interval_is_narrow_beside_its_median_or_for_anybody() {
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
