//! Which run: everything that decides the bytes of one run.
//!
//! Here: scenario, seed, lineage, what was changed; the run itself, and the line that repeats it.
//! Never here: what is printed or written.
//! Modelled on: DESIGN 3.2, a run's identity.

use std::sync::Arc;

use clap::Args;

use super::common::{SetArgs, program, quoted, read_half, read_scenario};
use super::{Failure, Outcome};
use crate::runner::objectives::Asked;
use crate::runner::{Lineage, Session, Watch, Watched, check_commands};
use crate::scenario::{Document, Scenario, Vocabulary};
use crate::systems::Registry;

/// A run's identity.
#[derive(Args, Clone, Default)]
pub(super) struct WhichRun {
    /// Scenario file, or a builtin/ path from `hadr list scenarios`
    pub(super) scenario: String,

    /// Apply the faults in this disaster file to the design, as `hadr compare` does
    #[arg(long, value_name = "DISASTER", help_heading = "Scenario")]
    pub(super) under: Option<String>,

    #[command(flatten)]
    pub(super) set: SetArgs,

    /// Reintroduce a known bug from `hadr list bugs` (repeatable)
    #[arg(long = "inject-bug", alias = "plant", value_name = "NAME", help_heading = "Scenario")]
    pub(super) plants: Vec<String>,

    /// Random seed [default: the stored seed if the file is a fuzzing finding, otherwise 0]
    #[arg(long, value_name = "N", help_heading = "Reproduction")]
    pub(super) seed: Option<u64>,

    /// Reproduce a forked run: one EVENTS:BRANCH pair per fork (the event count at the fork and the
    /// branch number), separated by '/'
    #[arg(long, value_name = "FORKS", help_heading = "Reproduction")]
    pub(super) lineage: Option<Lineage>,

    /// Objectives about statistics are left to whoever has all the runs.
    #[arg(skip)]
    pub(super) is_one_of_many: bool,
}

impl WhichRun {
    /// Whether anything is said beside the file.
    pub(super) const fn has_flags(&self) -> bool {
        let is_which = self.under.is_some() || self.seed.is_some() || self.lineage.is_some();
        is_which || !self.set.sets.is_empty() || !self.plants.is_empty()
    }

    /// A finding is a run, and brings its own.
    pub(super) fn seed_of(&self, scenario: &Scenario) -> u64 {
        let found = || scenario.finding.as_ref().map_or(0, |finding| finding.seed);
        self.seed.unwrap_or_else(found)
    }

    /// The scenario, or the one that a design and a disaster make.
    pub(super) fn read(&self, words: &Vocabulary) -> Result<Arc<Scenario>, Failure> {
        let Some(under) = &self.under else {
            return read_scenario(&self.scenario, &self.set, words);
        };
        let halves =
            (read_half(&self.scenario, &self.set, words)?, read_half(under, &self.set, words)?);
        let (Document::Scenario(design), Document::Disaster(disaster)) = halves else {
            let why = "expected DESIGN --under DISASTER, where the design has a [topology] and \
                       the disaster has only faults";
            return Err(Failure::BadInput(why.to_string()));
        };
        let scenario = design.under(&disaster, words);
        let bad = |why| Failure::BadInput(format!("{}: {under}: {why}", self.scenario));
        scenario.map(Arc::new).map_err(bad)
    }

    /// The line that repeats this run.
    fn reproduce(&self, seed: u64) -> String {
        let mut words = vec![program().to_string(), "run".to_string(), self.scenario.clone()];
        if let Some(under) = &self.under {
            words.extend(["--under".to_string(), under.clone()]);
        }
        words.extend(["--seed".to_string(), seed.to_string()]);
        if let Some(lineage) = &self.lineage {
            words.extend(["--lineage".to_string(), lineage.to_string()]);
        }
        for set in &self.set.sets {
            words.extend(["--set".to_string(), set.clone()]);
        }
        for plant in &self.plants {
            words.extend(["--inject-bug".to_string(), plant.clone()]);
        }
        quoted(&words)
    }

    /// Reads the scenario and runs it.
    pub(super) fn simulate(&self, registry: Registry, watch: Watch) -> Result<Watched, Failure> {
        let words = Vocabulary::of(&registry);
        let mut scenario = self.read(&words)?;
        if !self.plants.is_empty() {
            check_plants(&self.plants, &registry)?;
            let plants = planted(&scenario.plants, &self.plants);
            scenario = Arc::new(Scenario { plants, ..(*scenario).clone() });
        }
        let seed = self.seed_of(&scenario);
        let lineage = self.lineage.clone().unwrap_or_default();
        let registry = Arc::new(registry);
        let asked = Asked::by(&scenario);
        let run = || {
            check_commands(&scenario, &registry)?;
            let open = |watch| {
                let (scenario, registry) = (scenario.clone(), registry.clone());
                Session::open_lineage(scenario, registry, seed, (watch, &lineage))
            };
            let mut watched = open(watch)?.finish_watched();
            if watch.story && !watch.trace && !watched.record.violations.is_empty() {
                // Whole-run causality is a second run; its events have numbers of their own.
                let traced = open(Watch { trace: true, census: false, ..watch })?.finish_watched();
                watched.record.violations = traced.record.violations;
                watched.record.led_to = traced.record.led_to;
                watched.history = traced.history;
            }
            Ok(watched)
        };
        let bad = |why: String| Failure::BadInput(format!("{}: {why}", self.scenario));
        let mut watched = super::caught(self.reproduce(seed), || run().map_err(bad))?;
        let record = &mut watched.record;
        // One run is the smallest campaign.
        if !self.is_one_of_many {
            let (violations, gaps) = asked.of_sample(std::slice::from_ref(record));
            record.violations.extend(violations);
            record.gaps.extend(gaps);
        }
        record.reproduce = self.reproduce(seed);
        Ok(watched)
    }
}

/// Refuses plants that no system registers.
pub(super) fn check_plants(plants: &[String], registry: &Registry) -> Outcome {
    let known: Vec<_> = registry.plants().map(|spec| spec.name).collect();
    match plants.iter().find(|plant| !known.contains(&plant.as_str())) {
        Some(plant) => {
            let known = known.join(", ");
            let message = format!("--inject-bug {plant}: unknown bug; expected one of: {known}");
            Err(Failure::BadInput(message))
        }
        None => Ok(()),
    }
}

/// The plants of a file, and those of the command line beside them.
pub(super) fn planted(written: &[String], more: &[String]) -> Vec<String> {
    let more = more.iter().filter(|plant| !written.contains(plant));
    written.iter().chain(more).cloned().collect()
}
