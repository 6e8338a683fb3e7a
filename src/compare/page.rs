//! Collects what the comparison page shows besides the results: layouts, static check findings and
//! sample timelines.

use std::collections::BTreeSet;

use hadr_campaign::summary::{CellSummary, ExampleSeeds};
use hadr_campaign::{Batch, Timelines};
use hadr_check::{CheckReport, Origin};
use hadr_recovery::layout::{Layout, replication_links};
use hadr_report::compare::page::description;
use hadr_report::compare::results::{CompareResults, PageInputs};
use hadr_runner::Record;
use hadr_scenario::{Document, FileReader, Loaded, Vocabulary, load};

use super::driver::Driver;
use super::grid::LoadedDesign;
use crate::Error;
use crate::files::Disk;
use crate::load::design_overrides;

impl Driver<'_> {
    /// Leaves the screening empty.
    pub(crate) fn page_inputs(&self, results: &CompareResults) -> Result<PageInputs, Error> {
        let vocabulary = Vocabulary::of(&self.replicator.evaluator.registry);
        let (mut checked, mut descriptions) = (Vec::new(), Vec::new());
        for design in &self.grid.designs {
            let loaded = load(&design.file, &design_overrides(&design.sets), &Disk, &vocabulary)?;
            checked
                .push((Layout::of(&design.scenario), check_design(design, &loaded, &vocabulary)?));
            descriptions.push(description(loaded.about_file.as_deref(), &design.scenario.about));
        }
        for (disaster, file) in self.grid.disasters.iter().zip(&self.grid.disaster_files) {
            let loaded = load(file, &[], &Disk, &vocabulary)?;
            descriptions.push(description(loaded.about_file.as_deref(), &disaster.about));
        }

        let (designs, disasters) = (self.grid.designs.iter(), self.grid.disasters.iter());
        Ok(PageInputs {
            designs: checked,
            links: designs.map(|design| replication_links(&design.scenario)).collect(),
            disasters: disasters
                .map(|disaster| (disaster.name.clone(), disaster.about.clone()))
                .collect(),
            descriptions,
            timelines: self.timelines(results)?,
            screened: Vec::new(),
        })
    }

    /// Runs whose timelines are neither in memory nor in the cache are simulated again.
    fn timelines(&self, results: &CompareResults) -> Result<Vec<Vec<Record>>, Error> {
        let summary = &results.assessment.statistics;
        // The runs of another release cannot be repeated.
        if self.spec.is_from_other_release {
            return Ok(vec![Vec::new(); summary.cells.len()]);
        }
        let shown = Vec::from_iter(summary.cells.iter().map(representative_seeds));
        let known = |cell: usize| {
            let own = results.runs.records[cell].iter();
            let shown = &shown[cell];
            own.filter(move |run| shown.contains(&run.seed) && !run.timeline.is_empty())
        };
        let missing = |cell: usize| &shown[cell] - &known(cell).map(|run| run.seed).collect();

        let batch = Batch::new("timelines", &self.grid.scenarios);
        let batch = Batch { timelines: Timelines::Require, ..batch };
        let repeated = self.replicator.evaluator.run(batch, missing);
        let mut timelines =
            repeated.map_err(|panicked| Error::from_panic(&panicked, self.spec.reproduce()))?;
        for (cell, records) in timelines.iter_mut().enumerate() {
            records.extend(known(cell).cloned());
            records.sort_by_key(|run| run.seed);
        }
        Ok(timelines)
    }
}

fn check_design(
    design: &LoadedDesign,
    loaded: &Loaded,
    vocabulary: &Vocabulary,
) -> Result<CheckReport, Error> {
    let Loaded { document: Document::Scenario(scenario), said, .. } = loaded else {
        return Err(Error::InvalidInput(format!(
            "{}: the file changed during the comparison; rerun the command",
            design.file
        )));
    };
    let design = hadr_check::Design { scenario, said, words: vocabulary, origin: Origin::Scenario };
    let mut report = hadr_integrations::check(&design);
    for span in report.findings.iter_mut().filter_map(|finding| finding.at.as_mut()) {
        // A stored copy has one line, so it does not show where the user wrote a setting.
        if Disk.is_resolved(&span.file) {
            span.line = 0;
        }
    }
    Ok(report)
}

/// The seeds to show: the median, longest and data-loss runs of the worst service, and runs with
/// split brain.
fn representative_seeds(cell: &CellSummary) -> BTreeSet<u64> {
    let Some(service) = cell.worst_service() else { return BTreeSet::new() };
    let ExampleSeeds { p50, p95: _, max, lost } = service.shown_by;
    let affected = cell.split_brain.iter().filter(|resource| resource.severity().is_some());
    let split = affected.map(|resource| resource.shown_by);
    [p50, max, lost].into_iter().chain(split).flatten().collect()
}
