//! Screening: which knobs a design has, and what they do in a comparison.
//!
//! Here: the numbers that files set, with their ranges; a screening of each design of a grid.
//! Never here: trajectories and effects (`campaign::screen`).
//! Modelled on: Morris 1991.

use std::sync::Arc;

use super::Failure;
use super::campaign::{stopped_by_user, was_stopped};
use super::common::{complain, is_of_disaster, read_scenario};
use super::compare::{CompareArgs, Design, Grid};
use super::files::Disk;
use crate::campaign::pool::Pool;
use crate::campaign::screen::{LEVELS, rankings, trajectory};
use crate::campaign::summary::Summary;
use crate::campaign::sweep::{Axis, between};
use crate::report::compare_page::Screened;
use crate::runner::{Session, Watch};
use crate::scenario::aliases::standard_name;
use crate::scenario::model::{Disaster, Settings, Written};
use crate::scenario::{Document, Scenario, Vocabulary, load};
use crate::systems::Registry;

/// Every number that a design's file or `sets` set, at the levels of that part of its range in
/// which the design can be built: not with more replicas than servers, say. `turned` is the design
/// with more set.
pub(super) fn knobs(
    (file, sets): (&str, &[String]),
    turned: &dyn Fn(&[String]) -> Result<Scenario, Failure>,
    (registry, words): (&Registry, &Vocabulary),
) -> Result<Vec<Axis>, Failure> {
    let shared = Arc::new(registry.clone());
    let can_be = |set: String| {
        let open = |design| Session::open(Arc::new(design), shared.clone(), 0, Watch::default());
        turned(&[set]).is_ok_and(|design| open(design).is_ok())
    };
    let mut knobs: Vec<Axis> = Vec::new();
    let sets = Vec::from_iter(sets.iter().filter(|set| !is_of_disaster(set)).cloned());
    let loaded = load(file, &sets, &Disk, words);
    let loaded = loaded.map_err(|wrong| Failure::BadInput(wrong.to_string()))?;
    // What is set for a role or process overrules a value of all, so that it is turned there.
    let Settings { families, overrides, .. } = match loaded.document {
        Document::Scenario(design) => design.settings,
        Document::Disaster(_) => Settings::default(),
    };
    for said in loaded.said {
        let keys = registry.sections().flat_map(|one| one.keys.iter().map(move |k| (one, k)));
        let mut known = keys.filter(|(_, key)| key.name() == said.key);
        let Some((section, key)) = known.next() else { continue };
        let (low, high) = key.sweep_text();
        let Ok(values) = between(&low, &high) else { continue };
        // The last section of a family overrules the others, wherever the value was written.
        let last = registry.sections().filter(|one| one.family == section.family).last();
        let is_here = |written: &Written| written.keys.get(&said.key) == Some(&said.value);
        let own = overrides.iter().filter(|(_, written)| is_here(written));
        let mut places: Vec<String> = own.map(|(who, _)| format!("override.{who}")).collect();
        if places.is_empty() || families.values().any(is_here) {
            places.push(format!("config.{}", last.unwrap_or(section).name));
        }
        for path in
            places.iter().map(|place| format!("{place}.{}", standard_name("keys", key.name())))
        {
            if knobs.iter().all(|other| other.path != path) {
                let can = values.iter().filter(|value| can_be(format!("{path}={value}")));
                knobs.extend(at_levels(path.clone(), &can.collect::<Vec<_>>()));
            }
        }
    }
    Ok(knobs)
}

fn at_levels(path: String, values: &[&String]) -> Option<Axis> {
    let last = values.len().checked_sub(1).filter(|last| 0 < *last)?;
    let values = (0..LEVELS).map(|level| values[level * last / (LEVELS - 1)].clone()).collect();
    Some(Axis { path, values })
}

/// Each design under the disaster that costs it most in a year, or else under its first.
pub(super) fn of_designs(
    args: &CompareArgs,
    (grid, summary): (&Grid, &Summary),
    registry: &Registry,
) -> Result<Vec<Screened>, Failure> {
    let mut screened = Vec::new();
    for design in grid.designs.iter().filter(|_| args.screen.is_some()) {
        let name = &design.scenario.name;
        let years = summary.years.iter().filter(|year| year.architecture == *name);
        let mostly = years.max_by_key(|year| year.away).map(|year| &year.mostly);
        let mostly = mostly.filter(|mostly| !mostly.is_empty());
        let own = summary.cells.iter().filter(|cell| cell.architecture == *name);
        let mut run = own.filter(|cell| cell.not_applicable.is_none());
        let Some(cell) = run.find(|cell| mostly.is_none_or(|mostly| cell.disaster == *mostly))
        else {
            continue;
        };
        let disaster = grid.disasters.iter().find(|one| one.name == cell.disaster);
        let Some(one) = of_design(args, (design, disaster), &cell.disaster, registry)? else {
            complain(&format!("interrupted: {name} and the remaining designs were not screened"));
            break;
        };
        screened.push(one);
    }
    Ok(screened)
}

/// `None`: the user has stopped it.
fn of_design(
    args: &CompareArgs,
    (design, disaster): (&Design, Option<&Disaster>),
    under: &str,
    registry: &Registry,
) -> Result<Option<Screened>, Failure> {
    let (words, shared) = (Vocabulary::of(registry), Arc::new(registry.clone()));
    let turned = |sets: &[String]| {
        let mut set = design.set.clone();
        set.sets.retain(|set| disaster.is_none() || !set.starts_with("fault."));
        set.sets.extend_from_slice(sets);
        let design = Arc::unwrap_or_clone(read_scenario(&design.file, &set, &words)?);
        let struck = disaster.map(|disaster| design.under(disaster, &words));
        struck.unwrap_or(Ok(design)).map_err(Failure::BadInput)
    };
    let knobs = knobs((&design.file, &design.set.sets), &turned, (registry, &words))?;
    let mut runs = Vec::new();
    for nth in 0..args.screen.filter(|_| !knobs.is_empty()).unwrap_or_default() {
        for step in trajectory(knobs.len(), args.seed + nth) {
            runs.push((Arc::new(turned(&step.sets(&knobs))?), args.seed + nth));
        }
    }
    let pool = Pool { jobs: args.jobs, progress: &|_| {}, stop: &stopped_by_user() };
    let records = pool.run(runs.len(), |at| {
        let (scenario, seed) = runs[at].clone();
        Session::open(scenario, shared.clone(), seed, Watch::default()).map(Session::finish)
    });
    let records = records.map_err(|panicked| Failure::of_run(&panicked, args.reproduce()))?;
    if was_stopped() {
        return Ok(None);
    }
    let records: Vec<_> =
        records.into_iter().collect::<Result<_, _>>().map_err(Failure::BadInput)?;
    let walked: Vec<_> = records.chunks(knobs.len() + 1).map(<[_]>::to_vec).collect();
    Ok(Some(Screened {
        architecture: design.scenario.name.clone(),
        disaster: under.to_string(),
        trajectories: walked.len(),
        rankings: rankings(&knobs, &walked),
    }))
}
