//! Assembles the text and the files of a finished sweep.

use hadr_campaign::FailoverSummary;
use hadr_campaign::compare::Comparison;
use hadr_campaign::summary::{CellSummary, ServiceSummary, Summary, summarize};
use hadr_campaign::sweep::Axis;
use hadr_core::model::Registry;
use hadr_notes::Notes;
use hadr_scenario::Scenario;
use hadr_text::Phrase;

use super::{downtime, medians};
use crate::format::paint::Paint;
use crate::hypothetical::Hypothetical;
use crate::notes::{self, NoteStyle};
use crate::plots;
use crate::sweep::parameters::Parameters;

pub struct SweepResults<'a> {
    pub summary: Summary,
    pub parameters: Parameters,
    pub hypothetical: Hypothetical,
    pub(super) notes: Notes,
    pub(super) reproduce: String,
    pub(super) comparison: &'a Comparison,
    axes: Vec<Axis>,
    /// By cell and service, in the order of `summary`.
    failovers: Vec<Vec<FailoverSummary>>,
}

/// The statistics of one service for one parameter combination.
pub(super) struct Row<'a> {
    /// The index of `cell`.
    pub(super) index: usize,
    pub(super) cell: &'a CellSummary,
    pub(super) service: &'a ServiceSummary,
    pub(super) failover: &'a FailoverSummary,
}

impl<'a> SweepResults<'a> {
    pub fn of(
        axes: Vec<Axis>,
        reproduce: String,
        scenarios: &[Scenario],
        comparison: &'a Comparison,
        registry: &Registry,
    ) -> SweepResults<'a> {
        let summary = summarize(comparison);
        let failovers = summary.cells.iter().zip(&comparison.records).map(|(cell, records)| {
            Vec::from_iter(cell.services.iter().map(|one| FailoverSummary::of(records, &one.name)))
        });
        let labels = comparison.plan.cells.iter().map(|cell| cell.architecture.as_str());
        let cells =
            labels.clone().zip(scenarios).zip(&comparison.plan.cells).zip(&comparison.records);
        let notes = cells.flat_map(|(((label, scenario), cell), records)| {
            let mut own = Notes::of_scenario(scenario, registry);
            own.extend(Notes::of_runs(&Phrase::verbatim(&cell.disaster), records));
            own.about(label)
        });
        SweepResults {
            failovers: failovers.collect(),
            summary,
            parameters: Parameters::of(&axes),
            hypothetical: Hypothetical::among(labels.zip(scenarios), registry),
            notes: notes.collect(),
            reproduce,
            comparison,
            axes,
        }
    }

    pub(super) fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        let cells = self.summary.cells.iter().zip(&self.failovers).enumerate();
        cells.flat_map(|(index, (cell, failovers))| {
            let services = cell.services.iter().zip(failovers);
            services.map(move |(service, failover)| Row { index, cell, service, failover })
        })
    }

    /// The file name and content of each plot.
    pub fn plots(&self) -> Vec<(String, String)> {
        let plots = plots::sweep(&self.summary, &self.axes).into_iter();
        plots
            .map(|(name, svg)| (format!("{name}.svg"), self.hypothetical.label_plot(svg)))
            .collect()
    }

    /// The tables and notes for the terminal.
    pub fn paragraphs(&self, paint: Paint) -> Vec<String> {
        let names = Vec::from_iter(self.axes.iter().map(Axis::name));
        let labels = || self.summary.cells.iter().map(|cell| cell.architecture.as_str());
        let records = &self.comparison.records;
        let marked = self.hypothetical.marked_summary(&self.summary);

        let mut all = vec![super::table(&marked, &names, paint)];
        all.extend(medians::table(self, paint));
        all.extend(downtime::table(labels(), records, paint));
        all.extend(medians::client_wait_notes(self));
        let notes = notes::screen(&self.notes, NoteStyle::complete(paint, records.len()));
        all.extend((!notes.is_empty()).then_some(notes));
        let runs = labels().zip(records);
        all.extend(runs.filter_map(|(label, runs)| super::violations(label, runs.iter(), paint)));
        all.push(format!("reproduce: {}", self.reproduce));
        all
    }
}
