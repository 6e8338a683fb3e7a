//! Compare page: what the page of a comparison shows beyond the summary.
//!
//! Here: the designs' layouts and weak points; the stories of a few runs of each cell, run once
//! more where nobody kept them.
//! Never here: markup; which run is which (the summary says so).
//! Modelled on: -

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::Value;

use super::compare::{CompareArgs, Design, Grid};
use super::files::Disk;
use super::{Failure, screening};
use crate::campaign::compare::Comparison;
use crate::campaign::layout::Layout;
use crate::campaign::pool::Pool;
use crate::campaign::summary::{CellSummary, ShownBy, Summary};
use crate::check::{self, Checked, Origin, check};
use crate::report::compare_page::{self, Source};
use crate::runner::warm::WarmUps;
use crate::runner::{Record, Watch};
use crate::scenario::{Document, Loaded, Vocabulary, load};
use crate::systems::Registry;

/// The page of a comparison and its manifest.
pub(super) fn page(
    args: &CompareArgs,
    grid: &Grid,
    (summary, manifest, comparison): (&Summary, &Value, &Comparison),
    (designs, registry): (&[(Layout, Checked)], Registry),
) -> Result<String, Failure> {
    let abouts = grid.disasters.iter().map(|one| (one.name.clone(), one.about.clone()));
    let source = Source {
        manifest,
        commands: &grid.commands,
        screened: &screening::of_designs(args, (grid, summary), &registry)?,
        stories: &stories(args, grid, (summary, comparison), registry)?,
        designs,
        disasters: &abouts.collect::<Vec<_>>(),
    };
    Ok(compare_page::page(summary, &source, args.folder.lang))
}

/// Where each design stands, and its weak points.
pub(super) fn designs(grid: &Grid, registry: &Registry) -> Result<Vec<(Layout, Checked)>, Failure> {
    let words = Vocabulary::of(registry);
    let of = |design: &Design| Ok((Layout::of(&design.scenario), weak_points(design, &words)?));
    grid.designs.iter().map(of).collect()
}

fn weak_points(design: &Design, words: &Vocabulary) -> Result<Checked, Failure> {
    // What is set in a disaster is no part of the design.
    let sets: Vec<String> =
        design.set.sets.iter().filter(|set| !set.starts_with("fault.")).cloned().collect();
    let loaded = load(&design.file, &sets, &Disk, words);
    let loaded = loaded.map_err(|complaint| Failure::BadInput(complaint.to_string()))?;
    let Loaded { document: Document::Scenario(scenario), said, .. } = loaded else {
        return Err(Failure::BadInput(format!(
            "{}: the file changed during the comparison; rerun the command",
            design.file
        )));
    };
    let origin = Origin::Scenario;
    Ok(check(&check::Design { scenario: &scenario, said: &said, words, origin }))
}

/// Of the service that suffers most the median run and the longest, and those that did harm.
fn told(cell: &CellSummary) -> BTreeSet<u64> {
    let Some(service) = cell.worst_service() else { return BTreeSet::new() };
    let ShownBy { p50, p95: _, max, lost } = service.shown_by;
    let harmed = cell.split_brain.iter().filter(|one| one.severity().is_some());
    let split = harmed.map(|one| one.shown_by);
    [p50, max, lost].into_iter().chain(split).flatten().collect()
}

fn stories(
    args: &CompareArgs,
    grid: &Grid,
    (summary, comparison): (&Summary, &Comparison),
    registry: Registry,
) -> Result<Vec<Vec<Record>>, Failure> {
    let cells = summary.cells.iter().enumerate();
    let mut runs: Vec<(u64, usize)> =
        cells.flat_map(|(at, cell)| told(cell).into_iter().map(move |seed| (seed, at))).collect();
    runs.sort_unstable(); // those of one seed share their warm-ups
    let watch = Watch { story: true, ..Watch::default() };
    let warm_ups = WarmUps::new(&grid.scenarios, Arc::new(registry), watch);
    let pool = Pool::of(args.jobs);
    let again = pool.run(runs.len(), |index| {
        let (seed, cell) = runs[index];
        let mut known = comparison.records[cell].iter().filter(|run| !run.timeline.is_empty());
        let known = known.find(|run| run.seed == seed).cloned();
        known.unwrap_or_else(|| warm_ups.run(cell, seed))
    });
    let again = again.map_err(|panicked| Failure::of_run(&panicked, args.reproduce()))?;
    let mut stories = vec![Vec::new(); summary.cells.len()];
    for ((_, cell), record) in runs.into_iter().zip(again) {
        stories[cell].push(record);
    }
    Ok(stories)
}
