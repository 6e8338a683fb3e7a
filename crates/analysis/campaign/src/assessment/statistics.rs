//! Adds the statistics of the runs and the annual figures to an assessment.

use hadr_measure::rto_level::{ByLevel, RtoLevel};
use hadr_runner::Record;
use hadr_runner::write_latency::WriteLatencies;
use hadr_scenario::Scenario;

use super::Assessment;
use super::annual::{RatedCell, Year};
use super::totals::add_totals;
use crate::case::Case;
use crate::compare::Comparison;
use crate::summary::Summary;

/// The properties that fail whenever service resumes from an older copy.
const LOSS_PROPERTIES: [&str; 5] = [
    "audit/acked-writes-survive",
    "log/applied-survives",
    "log/committed-survives",
    "log/complete",
    "log/ids-unique",
];

impl Assessment {
    /// Returns the runs that the statistics describe, which include the computed phases.
    pub(super) fn add_statistics(
        &mut self,
        simulated: &Comparison,
        cases: &[Option<Case>],
    ) -> Comparison {
        let mut reported = simulated.clone();
        for (index, records) in reported.records.iter_mut().enumerate() {
            let Some(case) = &cases[index] else { continue };
            for record in records {
                *record = case.model.reported(record, &simulated.plan.cells[index].asked);
                if self.cells[index].loss_within_target {
                    record.violations.retain(|found| !LOSS_PROPERTIES.contains(&found.property));
                }
            }
        }

        // A service that is up but slow has recovered only at the service level, so the computed
        // phases are found for each level separately.
        self.statistics = Summary::of(&reported, |position| {
            let run = &simulated.records[position.cell][position.run];
            let service = &run.services[position.service];
            match &cases[position.cell] {
                Some(case) => case.model.reported_downtime(run, service),
                None => run.measurement(service, RtoLevel::Service).measure.into_owned(),
            }
        });

        let cells = self.statistics.cells.iter_mut().zip(&simulated.plan.cells).zip(cases);
        for ((statistics, cell), case) in cells {
            let is_met = statistics.missed.is_empty() && statistics.undecided.is_empty();
            if let Some(case) = case.as_ref().filter(|_| is_met) {
                statistics.missed = case.missed_by_estimates(&cell.asked);
            }
        }
        reported
    }

    /// Latency does not depend on the disaster, so only the design's first cell reports it.
    pub(super) fn add_latency_objectives(&mut self, design: &Scenario, latencies: &WriteLatencies) {
        let mut own =
            self.statistics.cells.iter_mut().filter(|cell| cell.architecture == design.name);
        if let Some(cell) = own.find(|cell| cell.not_applicable.is_none()) {
            let (missed, undecided) = latencies.check(&design.objectives);
            cell.missed.extend(missed);
            cell.undecided.extend(undecided);
        }
    }

    pub(super) fn add_annual_figures(&mut self, simulated: &Comparison, cases: &[Option<Case>]) {
        let cells = &simulated.plan.cells;
        let records = |index: usize| -> &[Record] {
            let case = cases[index].as_ref();
            case.map_or(&simulated.records[index][..], |case| case.runs.records())
        };
        let rated = ByLevel::from_fn(|level| {
            Vec::from_iter(cells.iter().enumerate().filter_map(|(index, cell)| {
                let model = cases[index].as_ref().map(|case| &case.model);
                RatedCell::new(cell, records(index), model, level)
            }))
        });
        for design in &mut self.designs {
            design.years =
                ByLevel::from_fn(|level| Year::of_design(&rated[level], &design.architecture));
        }

        let runs = (0..cells.len()).map(records);
        let cells = Vec::from_iter(cells.iter().zip(runs));
        self.totals_scope = add_totals(&mut self.designs, &cells, &rated.full_recovery);
    }
}
