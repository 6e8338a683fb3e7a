//! Collects the comparison page's other inputs: layouts, static check findings and sample
//! timelines.
//!
//! Runs whose timelines are neither in memory nor in the cache are simulated again.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr_campaign::compare::Comparison;
use hadr_campaign::layout::{Layout, replication_links};
use hadr_campaign::pool::Pool;
use hadr_campaign::summary::{CellSummary, ExampleSeeds, Summary};
use hadr_check as check;
use hadr_check::{CheckReport, Origin};
use hadr_core::model::Registry;
use hadr_report::compare::page as compare_page;
use hadr_report::compare::page::Source;
use hadr_runner::Record;
use hadr_scenario::{Document, Loaded, Vocabulary, load};
use serde_json::Value;

use super::compare::CompareArgs;
use super::{Failure, screening};
use crate::compare::grid::{Design, Grid};
use crate::files::Disk;
use crate::load::design_overrides;

/// Renders the HTML report of a comparison. `document` is its `summary.json`.
pub(super) fn page(
    args: &CompareArgs,
    grid: &Grid,
    (summary, manifest, comparison): (&Summary, &Value, &Comparison),
    (designs, registry): (&[(Layout, CheckReport)], Registry),
    document: Value,
) -> Result<String, Failure> {
    let descriptions =
        grid.disasters.iter().map(|disaster| (disaster.name.clone(), disaster.about.clone()));
    let source = Source {
        manifest,
        commands: &grid.commands,
        screened: &screening::screen_designs(args, (grid, summary), &registry)?,
        stories: &timelines(args, grid, (summary, comparison), registry)?,
        designs,
        disasters: &descriptions.collect::<Vec<_>>(),
    };
    let links =
        Vec::from_iter(grid.designs.iter().map(|design| replication_links(&design.scenario)));
    Ok(compare_page::page_with(summary, &source, args.folder.lang, document, &links))
}

/// The site layout and static check findings of each design.
pub(super) fn designs(
    grid: &Grid,
    registry: &Registry,
) -> Result<Vec<(Layout, CheckReport)>, Failure> {
    let vocabulary = Vocabulary::of(registry);
    let of =
        |design: &Design| Ok((Layout::of(&design.scenario), check_design(design, &vocabulary)?));
    grid.designs.iter().map(of).collect()
}

fn check_design(design: &Design, vocabulary: &Vocabulary) -> Result<CheckReport, Failure> {
    let loaded = load(&design.file, &design_overrides(&design.sets), &Disk, vocabulary);
    let loaded = loaded.map_err(|diagnostic| Failure::BadInput(diagnostic.to_string()))?;
    let Loaded { document: Document::Scenario(scenario), said: settings, .. } = loaded else {
        return Err(Failure::BadInput(format!(
            "{}: the file changed during the comparison; rerun the command",
            design.file
        )));
    };
    let origin = Origin::Scenario;
    let design = check::Design { scenario: &scenario, said: &settings, words: vocabulary, origin };
    Ok(crate::systems::check(&design))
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

fn timelines(
    args: &CompareArgs,
    grid: &Grid,
    (summary, comparison): (&Summary, &Comparison),
    registry: Registry,
) -> Result<Vec<Vec<Record>>, Failure> {
    let cells = summary.cells.iter().enumerate().filter(|_| args.parts.other_release.is_none());
    let mut runs: Vec<(u64, usize)> = cells
        .flat_map(|(at, cell)| representative_seeds(cell).into_iter().map(move |seed| (seed, at)))
        .collect();
    runs.sort_unstable(); // Runs with the same seed share their warm-ups.
    let (cache, registry) = (&args.folder.cache.runs, Arc::new(registry));
    let pool = Pool::of(args.jobs);
    let records = cache.with_campaign(&grid.scenarios, registry, true, |campaign| {
        pool.run(runs.len(), |index| {
            let (seed, cell) = runs[index];
            let mut known = comparison.records[cell].iter().filter(|run| !run.timeline.is_empty());
            let known = known.find(|run| run.seed == seed).cloned();
            known
                .or_else(|| campaign.stored_with_timeline(cell, seed))
                .unwrap_or_else(|| campaign.simulate(cell, seed))
        })
    });
    let records = records.map_err(|panicked| Failure::from_panic(&panicked, args.reproduce()))?;
    let mut timelines = vec![Vec::new(); summary.cells.len()];
    for ((_, cell), record) in runs.into_iter().zip(records) {
        timelines[cell].push(record);
    }
    Ok(timelines)
}
