//! The 95% confidence interval of the difference between two designs' annual downtime and data
//! loss.
//!
//! All cells share their seeds, so each seed yields one independent paired difference (common
//! random numbers; Law, Simulation Modeling and Analysis). The interval covers sampling error, not
//! errors in the assumed rates.
#![expect(clippy::float_arithmetic, reason = "measure: means of spans")]

use hadr_core::engine::time::SimDuration;
use hadr_measure::{Loss, ServiceMeasure};
use hadr_runner::record::Record;

use super::compare::{Comparison, counted_runs};
use super::downtime::any_service_down;
use super::year::{annual_rate, float, half_width_of_sum};

/// How much less annual downtime and data loss one design has than another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lead {
    /// The other design.
    pub over: String,
    /// The difference in downtime plus data loss.
    pub by: SimDuration,
    /// The confidence interval's half-width. `None` with a single run.
    pub give_or_take: Option<SimDuration>,
}

impl Lead {
    /// Whether the difference is within sampling error.
    pub fn may_be_chance(&self) -> bool {
        self.give_or_take.is_none_or(|margin| self.by <= margin)
    }
}

/// Extracts the impact of a run from the measurements of its services.
pub(super) type Impact = fn(&[&ServiceMeasure]) -> SimDuration;
pub(super) const DOWNTIME: Impact = |services| any_service_down(services.iter().copied());
/// The longest time window of lost writes.
pub(super) const DATA_LOSS: Impact =
    |services| services.iter().filter_map(|one| one.loss).map(Loss::span).max().unwrap_or_default();
pub(super) const TOTAL_IMPACT: Impact = |services| DOWNTIME(services) + DATA_LOSS(services);

pub(super) fn impact(record: &Record, services: &[&str], metric: Impact) -> SimDuration {
    let included = record.services.iter().filter(|one| services.contains(&one.name.as_str()));
    metric(&Vec::from_iter(included.map(|service| &service.measure)))
}

/// The interval half-width of the annual difference between two designs, over `services`.
pub(super) fn half_width(
    comparison: &Comparison,
    designs: [&str; 2],
    (services, metric): (&[&str], Impact),
) -> Option<SimDuration> {
    let impact = |record: &Record| float(impact(record, services, metric).as_nanos());
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let terms = cells.filter_map(|(cell, records)| {
        let side = designs.iter().position(|design| *design == cell.architecture)?;
        let each = counted_runs(records).map(|record| (record.seed, impact(record))).collect();
        Some(([1.0, -1.0][side] * annual_rate(cell.every?), each))
    });
    half_width_of_sum(terms)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;
    use crate::year::YEAR;

    /// Two designs under two disasters, each twice a year. The arguments are seconds of downtime
    /// per seed.
    fn half_width_ms(first: &[u64], second: &[u64]) -> Option<u64> {
        let mut comparison = sample::comparison(first.len() as u64);
        for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
            cell.every = Some(YEAR.scaled(1, 2));
            let downtime = if cell.architecture == "qjm-stock" { first } else { second };
            for (record, s) in records.iter_mut().zip(downtime) {
                record.services[0].measure.unavailable = SimDuration::from_secs(*s);
            }
        }
        let service = comparison.records[0][0].services[0].name.as_str();
        let margin =
            half_width(&comparison, ["qjm-stock", "tutorial-sshfence"], (&[service], TOTAL_IMPACT));
        margin.map(|margin| (margin.as_nanos() + 500_000) / 1_000_000)
    }

    #[test]
    fn lead_uses_paired_t_interval() {
        // With four disasters a year, the differences are 0, 0, 0 and 16 s, giving 3.182 * 8 s /
        // sqrt(4).
        assert_eq!(half_width_ms(&[5, 5, 5, 5], &[5, 5, 5, 9]), Some(12_728));
        assert_eq!(
            half_width_ms(&[1, 900, 7], &[4, 903, 10]),
            Some(0),
            "both have the same weather"
        );
        assert_eq!(half_width_ms(&[1], &[900]), None);
    }
}
