//! Lead: how far one design's year is ahead of another's, and whether that may be chance.
//!
//! All cells of a comparison have the same seeds, so what is independent is a seed with all its
//! runs: each seed makes one difference between the two years.
//!
//! Here: that difference's 95 % interval, as far as the runs go (not the rates).
//! Never here: which designs are held against each other (`choice`).
//! Modelled on: paired replications under common random numbers (Law, Simulation Modeling and
//! Analysis).
#![expect(clippy::float_arithmetic, reason = "measure: means of spans")]

use super::compare::{Comparison, telling};
use super::year::{a_year, doubt_of_sum, float};
use crate::engine::time::SimDuration;
use crate::measure::{Loss, ServiceMeasure};
use crate::runner::record::Record;

/// By how much less users miss in a year.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lead {
    /// The other design.
    pub over: String,
    /// Time without service and writes lost, together.
    pub by: SimDuration,
    /// Half of the interval; none: of a single run nobody can say.
    pub give_or_take: Option<SimDuration>,
}

impl Lead {
    /// Whether the runs do not tell the two apart.
    pub fn may_be_chance(&self) -> bool {
        self.give_or_take.is_none_or(|doubt| self.by <= doubt)
    }
}

/// What users miss of one service in one run.
pub(super) type Missed = fn(&ServiceMeasure) -> SimDuration;
/// Time without service.
pub(super) const AWAY: Missed = |measure| measure.unavailable;
/// Time whose writes are gone.
pub(super) const LOST: Missed = |measure| measure.loss.map(Loss::span).unwrap_or_default();
/// The two together.
pub(super) const BOTH: Missed = |measure| AWAY(measure) + LOST(measure);

/// Of the difference between the years of two designs, in what is missed of these services.
pub(super) fn give_or_take(
    comparison: &Comparison,
    designs: [&str; 2],
    (services, of): (&[&str], Missed),
) -> Option<SimDuration> {
    let missed = |record: &Record| {
        let weighed = record.services.iter().filter(|one| services.contains(&one.name.as_str()));
        weighed.map(|one| float(of(&one.measure).as_nanos())).sum::<f64>()
    };
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let terms = cells.filter_map(|(cell, records)| {
        let side = designs.iter().position(|design| *design == cell.architecture)?;
        let each = telling(records).map(|record| (record.seed, missed(record))).collect();
        Some(([1.0, -1.0][side] * a_year(cell.every?), each))
    });
    doubt_of_sum(terms)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::sample;
    use crate::campaign::year::YEAR;

    /// Of two designs under two disasters, each twice a year; seconds away by seed.
    fn doubt_ms(first: &[u64], second: &[u64]) -> Option<u64> {
        let mut comparison = sample::comparison(first.len() as u64);
        for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
            cell.every = Some(YEAR.scaled(1, 2));
            let away = if cell.architecture == "qjm-stock" { first } else { second };
            for (record, s) in records.iter_mut().zip(away) {
                record.services[0].measure.unavailable = SimDuration::from_secs(*s);
            }
        }
        let service = comparison.records[0][0].services[0].name.as_str();
        let doubt =
            give_or_take(&comparison, ["qjm-stock", "tutorial-sshfence"], (&[service], BOTH));
        doubt.map(|doubt| (doubt.as_nanos() + 500_000) / 1_000_000)
    }

    #[test]
    fn the_interval_is_students_of_the_differences_of_each_seed() {
        // Four strikes a year: years differ by 0, 0, 0 and 16 s; 3.182 times 8 s by the root of 4.
        assert_eq!(doubt_ms(&[5, 5, 5, 5], &[5, 5, 5, 9]), Some(12_728));
        assert_eq!(doubt_ms(&[1, 900, 7], &[4, 903, 10]), Some(0), "both have the same weather");
        assert_eq!(doubt_ms(&[1], &[900]), None);
    }
}
