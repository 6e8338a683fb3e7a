//! Loads designs and disasters and combines them into the cells of a comparison.

use std::path::Path;
use std::sync::Arc;

use hadr_campaign::compare::{Cell, Plan};
use hadr_campaign::regression::Criterion;
use hadr_campaign::shard::ShardIndex;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_report::command_line::CommandLine;
use hadr_runner::objectives::Objectives;
use hadr_runner::{Record, check_commands};
use hadr_scenario::{Disaster, Document, Scenario, Vocabulary};

use super::spec::CompareSpec;
use crate::Error;
use crate::checkpoint::{Checkpoint, input_hash};
use crate::load::{design_overrides, has_faults, read, read_design_or_disaster, read_scenario};
use crate::mode::Mode;
use crate::stored::snapshot::Snapshot;

/// The name given to the `--baseline` design.
pub(crate) const BASELINE: &str = "baseline";

/// The disaster name used for a design that defines its own faults.
const NO_DISASTER: &str = "as it is";

const EXAMPLE_DISASTER: &str = "builtin/disasters/process-kill.toml";

/// All design and disaster combinations, with a scenario for each applicable one.
pub(crate) struct Grid {
    pub(crate) plan: Plan,
    pub(crate) scenarios: Vec<Option<Arc<Scenario>>>,
    /// For each cell, the command that reproduces a run, without the seed.
    pub(crate) commands: Vec<String>,
    pub(crate) designs: Vec<LoadedDesign>,
    pub(crate) disasters: Vec<Disaster>,
    /// By disaster.
    pub(crate) disaster_files: Vec<String>,
    /// A likely mistake in the input that does not prevent the comparison.
    pub(crate) warning: Option<String>,
}

/// A design with its source file and overrides.
pub(crate) struct LoadedDesign {
    pub(crate) scenario: Scenario,
    pub(crate) file: String,
    pub(crate) sets: Vec<String>,
}

impl LoadedDesign {
    /// The command that reproduces a run, without the seed.
    pub(crate) fn command(&self, under: Option<&str>) -> String {
        run_command(&self.scenario, &self.file, under, &self.sets)
    }
}

/// The command that runs `design`, which was loaded from `file` with `sets`. It has no seed.
pub(crate) fn run_command(
    design: &Scenario,
    file: &str,
    under: Option<&str>,
    sets: &[String],
) -> String {
    CommandLine::new("run")
        .args([file])
        .options("--under", under)
        .args(Mode::of(design).arguments(Mode::Exact))
        .options("--set", sets)
        .quoted()
}

impl Grid {
    pub(crate) fn load(spec: &CompareSpec, registry: &Registry) -> Result<Grid, Error> {
        let vocabulary = Vocabulary::of(registry);
        let files = Snapshot::applied().expand_families(&spec.files);
        let (mut designs, mut disasters) = (Vec::new(), Vec::new());
        if let Some(file) = &spec.baseline {
            // The baseline is renamed because the new design may have the same name.
            let baseline = (*read_scenario(file, &[], &vocabulary)?).clone();
            // An objective that the baseline misses must not fail the change that fixes it.
            let scenario =
                Scenario { name: BASELINE.to_string(), objectives: Vec::new(), ..baseline };
            designs.push(LoadedDesign { scenario, file: file.clone(), sets: Vec::new() });
        }
        for (document, file) in documents(spec, &files, &vocabulary)?.into_iter().zip(&files) {
            match document {
                Document::Scenario(scenario) => {
                    let (file, sets) = (file.clone(), spec.sets.clone());
                    designs.push(LoadedDesign { scenario: *scenario, file, sets });
                }
                Document::Disaster(disaster) => disasters.push((disaster, file)),
            }
        }
        if designs.is_empty() {
            let message = "no design to compare: at least one file needs a [topology]";
            return Err(Error::InvalidInput(message.to_string()));
        }
        // Every design is held to the objectives of the others, and a gate compares pairs of runs.
        let needs_every_request = !spec.fail_if_worse.is_empty()
            || designs.iter().any(|design| !design.scenario.objectives.is_empty());
        let is_limited = spec.mode == Mode::Auto && needs_every_request;
        let mode = if is_limited { Mode::AutoSparse } else { spec.mode };
        designs.iter_mut().for_each(|design| mode.apply(&mut design.scenario));
        check_outage_thresholds(&spec.fail_if_worse, &designs)?;
        let (mut cells, mut scenarios, mut commands) = (Vec::new(), Vec::new(), Vec::new());
        let mut add = |design: &LoadedDesign, applied: (&str, Option<SimDuration>), scenario| {
            let scenario: Result<Scenario, String> = scenario;
            let (disaster, every) = applied;
            let hash = scenario.as_ref().map(|scenario| scenario.hash);
            cells.push(Cell {
                architecture: design.scenario.name.clone(),
                disaster: disaster.to_string(),
                scenario: hash.map_err(Clone::clone),
                asked: scenario.as_ref().map(Objectives::by).unwrap_or_default(),
                every,
            });
            scenarios.push(scenario.ok().map(Arc::new));
        };
        let is_architecture = |design: &&LoadedDesign| design.scenario.is_architecture();
        let is_gated = |design: &&LoadedDesign| {
            !spec.fail_if_worse.is_empty() || !design.scenario.objectives.is_empty()
        };
        if let Some((_, disaster)) = disasters.first()
            && let Some(LoadedDesign { file, .. }) =
                designs.iter().filter(is_gated).find(|design| !is_architecture(design))
        {
            let hint = "remove its [[fault]] entries or omit the disaster";
            return Err(Error::InvalidInput(format!(
                "cannot apply {disaster} to {file}, which already defines faults; {hint}"
            )));
        }
        let mut warning = None;
        if let Some(LoadedDesign { file, .. }) =
            designs.iter().filter(is_gated).rfind(is_architecture)
            && disasters.is_empty()
        {
            let message =
                format!("{file}: no fault is injected; add a disaster, such as {EXAMPLE_DISASTER}");
            if !spec.fail_if_worse.is_empty() {
                return Err(Error::InvalidInput(message));
            }
            // Only a warning: objectives may target fault-free operation.
            warning = Some(message);
        }
        for (disaster, file) in &disasters {
            let (mut refusal, mut is_accepted) = (None, false);
            for design in designs.iter().filter(is_architecture) {
                let under =
                    design.scenario.with_disaster(disaster, &vocabulary).and_then(|scenario| {
                        check_commands(&scenario, registry)
                            .inspect_err(|reason| refusal = Some(reason.clone()))?;
                        is_accepted = true;
                        Ok(scenario)
                    });
                add(design, (disaster.name.as_str(), disaster.every), under);
                commands.push(design.command(Some(file)));
            }
            // A command that no design accepts is an input error, not a "not applicable" result.
            if let Some(reason) = refusal.filter(|_| !is_accepted) {
                return Err(Error::InvalidInput(format!("{file}: {reason}")));
            }
        }
        for design in
            designs.iter().filter(|design| !is_architecture(design) || disasters.is_empty())
        {
            add(design, (NO_DISASTER, None), Ok(design.scenario.clone()));
            // Fault overrides did not apply to a design without faults.
            let sets = match is_architecture(&design)
                && !designs.iter().all(|other| is_architecture(&other))
            {
                true => design_overrides(&design.sets),
                false => design.sets.clone(),
            };
            commands.push(run_command(&design.scenario, &design.file, None, &sets));
        }
        let (disasters, disaster_files) =
            disasters.into_iter().map(|(disaster, file)| (disaster, file.clone())).unzip();
        let plan = Plan { cells, root: spec.seed, runs: spec.runs };
        Ok(Grid { plan, scenarios, commands, designs, disasters, disaster_files, warning })
    }

    /// The mode of each cell, or `None` if its disaster is not applicable.
    pub(crate) fn modes(&self) -> Vec<Option<String>> {
        self.scenarios.iter().map(|scenario| Some(Mode::of(scenario.as_ref()?).name())).collect()
    }

    /// Fails if there is nothing to run.
    pub(crate) fn check_applicable(&self) -> Result<(), Error> {
        if self.scenarios.iter().all(Option::is_none) {
            let reason = self.plan.cells.iter().find_map(|cell| cell.scenario.clone().err());
            let reason = reason.unwrap_or_default();
            return Err(Error::InvalidInput(format!(
                "no disaster applies to any design: {reason}"
            )));
        }
        Ok(())
    }

    /// Opens the checkpoint in `folder`. Saved runs are reused only if no scenario has changed.
    pub(crate) fn checkpoint(&self, folder: &Path, shard: ShardIndex) -> Checkpoint<Record> {
        let identity = |scenario: &Scenario| (scenario.name.clone(), input_hash(scenario));
        let inputs = Vec::from_iter(self.scenarios.iter().map(|one| one.as_deref().map(identity)));
        Checkpoint::open(folder, shard, &format!("{inputs:?}"))
    }
}

/// Loads the files. Cells are identified by name, so duplicate names are replaced by file
/// paths.
fn documents(
    spec: &CompareSpec,
    files: &[String],
    vocabulary: &Vocabulary,
) -> Result<Vec<Document>, Error> {
    let each = |read: &dyn Fn(&str) -> Result<Document, Error>| {
        files.iter().map(|file| read(file)).collect::<Result<Vec<_>, _>>()
    };
    let mut documents = each(&|file| read_design_or_disaster(file, &spec.sets, vocabulary))?;
    if !documents.iter().any(has_faults) {
        // Without a disaster, fault overrides apply to the designs.
        documents = each(&|file| read(file, &spec.sets, vocabulary))?;
    }
    let mut names = Vec::from_iter(documents.iter_mut().map(|document| match document {
        Document::Scenario(scenario) => &mut scenario.name,
        Document::Disaster(disaster) => &mut disaster.name,
    }));
    let mut all = Vec::from_iter(names.iter().map(|name| (**name).clone()));
    all.extend(spec.baseline.as_ref().map(|_| BASELINE.to_string()));
    for (name, file) in names.iter_mut().zip(files) {
        if 1 < all.iter().filter(|other| **other == **name).count() {
            name.clone_from(file);
        }
    }
    Ok(documents)
}

/// Rejects an RTO gate if a design has a higher outage threshold than the baseline (the first
/// design).
fn check_outage_thresholds(criteria: &[Criterion], designs: &[LoadedDesign]) -> Result<(), Error> {
    let of_rto = criteria
        .iter()
        .any(|criterion| !matches!(criterion, Criterion::Rpo | Criterion::SplitBrain));
    let threshold = |design: &LoadedDesign| design.scenario.run.outage_threshold;
    let before = threshold(&designs[0]);
    let Some(design) = designs.iter().find(|design| of_rto && before < threshold(design)) else {
        return Ok(());
    };
    Err(Error::InvalidInput(format!(
        "{}: run.outage_threshold is {} s, which hides outages that count for the baseline; set \
         it to at most the baseline's {before} s (--set does not apply to the baseline)",
        design.file,
        threshold(design)
    )))
}
