//! Selects a design's numeric settings and ranks them by sensitivity (Morris 1991).

use std::sync::Arc;

use hadr_campaign::assessment::Assessment;
use hadr_campaign::pool::Pool;
use hadr_campaign::screen::{LEVELS, Step, rankings, trajectory};
use hadr_campaign::sweep::{Axis, between};
use hadr_core::model::Registry;
use hadr_report::compare::page::Screened;
use hadr_runner::{Session, Watch};
use hadr_scenario::model::{ConfigLayer, Disaster, Settings};
use hadr_scenario::syntax::source::steps;
use hadr_scenario::{Document, Override, Scenario, Vocabulary};

use super::Failure;
use super::campaign::{interrupt_flag, was_interrupted};
use super::common::print_stderr;
use super::compare::CompareArgs;
use crate::compare::grid::{Grid, LoadedDesign};
use crate::load::{design_overrides, read_loaded, read_scenario_with};

/// Returns an axis for each numeric setting in the file or `sets`. Values that make the design
/// invalid, such as more replicas than servers, are excluded. `with_overrides` loads the design
/// with further overrides.
pub(super) fn numeric_axes(
    (file, sets): (&str, &[String]),
    with_overrides: &dyn Fn(&[Override]) -> Result<Scenario, Failure>,
    (registry, vocabulary): (&Registry, &Vocabulary),
) -> Result<Vec<Axis>, Failure> {
    let shared = Arc::new(registry.clone());
    let is_valid = |set: Override| {
        let open = |design| Session::open(Arc::new(design), shared.clone(), 0, Watch::default());
        with_overrides(&[set]).is_ok_and(|design| open(design).is_ok())
    };
    let mut parameters: Vec<Axis> = Vec::new();
    let loaded = read_loaded(file, &Override::all_written(&design_overrides(sets)), vocabulary)?;
    // A role or process override takes precedence over the cluster-wide value, so vary the
    // override.
    let Settings { families, overrides, .. } = match loaded.document {
        Document::Scenario(design) => design.settings,
        Document::Disaster(_) => Settings::default(),
    };
    for setting in loaded.said {
        let keys =
            registry.sections().flat_map(|section| section.keys.iter().map(move |k| (section, k)));
        let mut known = keys.filter(|(_, key)| key.name() == setting.key);
        let Some((section, key)) = known.next() else { continue };
        let (low, high) = key.sweep_text();
        let Ok(values) = between(&low, &high) else { continue };
        // A family's last section takes precedence, wherever the value was originally set.
        let last = registry.sections().filter(|one| one.family == section.family).last();
        let is_here =
            |written: &ConfigLayer| written.keys.get(&setting.key) == Some(&setting.value);
        let own = overrides.iter().filter(|(_, written)| is_here(written));
        let mut scopes: Vec<String> = own.map(|(target, _)| format!("override.{target}")).collect();
        if scopes.is_empty() || families.values().any(is_here) {
            scopes.push(format!("config.{}", last.unwrap_or(section).name));
        }
        for path in scopes.iter().map(|scope| format!("{scope}.{}", key.name())) {
            if parameters.iter().all(|other| other.path != path) {
                let valid = values.iter().filter(|value| is_valid(setting_at(&path, value)));
                parameters.extend(at_levels(path.clone(), &valid.collect::<Vec<_>>()));
            }
        }
    }
    Ok(parameters)
}

/// The overrides of one point of a trajectory.
pub(super) fn overrides(step: &Step, parameters: &[Axis]) -> Vec<Override> {
    let chosen = parameters.iter().zip(&step.levels);
    chosen.map(|(axis, level)| setting_at(&axis.path, &axis.values[*level])).collect()
}

/// Sets a parameter to a plain number, or to one with a unit.
fn setting_at(path: &str, value: &str) -> Override {
    let path = steps(path);
    let path = Vec::from_iter(path.iter().map(String::as_str));
    match value.parse::<i64>() {
        Ok(number) => Override::new(&path, number),
        Err(_) => Override::new(&path, value),
    }
}

fn at_levels(path: String, values: &[&String]) -> Option<Axis> {
    let last = values.len().checked_sub(1).filter(|last| 0 < *last)?;
    let values = (0..LEVELS).map(|level| values[level * last / (LEVELS - 1)].clone()).collect();
    Some(Axis { path, values })
}

/// Screens each design under the disaster that causes most of its annual downtime, or else the
/// first applicable one.
pub(super) fn screen_designs(
    args: &CompareArgs,
    (grid, assessment): (&Grid, &Assessment),
    registry: &Registry,
) -> Result<Vec<Screened>, Failure> {
    let mut screened = Vec::new();
    let is_enabled = args.screen.is_some() && args.parts.other_release.is_none();
    for design in grid.designs.iter().filter(|_| is_enabled) {
        let name = &design.scenario.name;
        let assessed = assessment.designs.iter().filter(|one| one.architecture == *name);
        let years = assessed.flat_map(|design| &design.years.full_recovery);
        let dominant = years.max_by_key(|year| year.downtime).map(|year| &year.main_cause);
        let dominant = dominant.filter(|dominant| !dominant.is_empty());
        let own = assessment.statistics.cells.iter().filter(|cell| cell.architecture == *name);
        let mut run = own.filter(|cell| cell.not_applicable.is_none());
        let Some(cell) =
            run.find(|cell| dominant.is_none_or(|dominant| cell.disaster == *dominant))
        else {
            continue;
        };
        let disaster = grid.disasters.iter().find(|item| item.name == cell.disaster);
        let Some(item) = screen_design(args, (design, disaster), &cell.disaster, registry)? else {
            print_stderr(&format!(
                "interrupted: {name} and the remaining designs were not screened"
            ));
            break;
        };
        screened.push(item);
    }
    Ok(screened)
}

/// Returns `None` if interrupted.
fn screen_design(
    args: &CompareArgs,
    (design, disaster): (&LoadedDesign, Option<&Disaster>),
    under: &str,
    registry: &Registry,
) -> Result<Option<Screened>, Failure> {
    let (vocabulary, shared) = (Vocabulary::of(registry), Arc::new(registry.clone()));
    let own_sets =
        if disaster.is_some() { design_overrides(&design.sets) } else { design.sets.clone() };
    let with_overrides = |sets: &[Override]| {
        let all = [&Override::all_written(&own_sets), sets].concat();
        let design = Arc::unwrap_or_clone(read_scenario_with(&design.file, &all, &vocabulary)?);
        let combined = disaster.map(|disaster| design.with_disaster(disaster, &vocabulary));
        combined.unwrap_or(Ok(design)).map_err(Failure::BadInput)
    };
    let parameters =
        numeric_axes((&design.file, &design.sets), &with_overrides, (registry, &vocabulary))?;
    let mut runs = Vec::new();
    for nth in 0..args.screen.filter(|_| !parameters.is_empty()).unwrap_or_default() {
        for step in trajectory(parameters.len(), args.seed + nth) {
            runs.push((Arc::new(with_overrides(&overrides(&step, &parameters))?), args.seed + nth));
        }
    }
    let pool = Pool { jobs: args.jobs, progress: &|_| {}, stop: &interrupt_flag() };
    let records = pool.run(runs.len(), |at| {
        let (scenario, seed) = &runs[at];
        args.folder.cache.runs.run(scenario, &shared, *seed, Watch::default())
    });
    let records = records.map_err(|panicked| Failure::from_panic(&panicked, args.reproduce()))?;
    if was_interrupted() {
        return Ok(None);
    }
    let records: Vec<_> =
        records.into_iter().collect::<Result<_, _>>().map_err(Failure::BadInput)?;
    let trajectories: Vec<_> = records.chunks(parameters.len() + 1).map(<[_]>::to_vec).collect();
    Ok(Some(Screened {
        architecture: design.scenario.name.clone(),
        disaster: under.to_string(),
        trajectories: trajectories.len(),
        rankings: rankings(&parameters, &trajectories),
    }))
}
