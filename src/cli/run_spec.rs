//! The arguments that fully determine a run: scenario, disaster, overrides, injected bugs, seed and
//! lineage.

use std::sync::Arc;

use clap::Args;
use hadr_core::model::Registry;
use hadr_runner::objectives::Objectives;
use hadr_runner::{Lineage, Session, Watch, Watched, check_commands};
use hadr_scenario::{Document, Scenario, Vocabulary};

use super::common::{SetArgs, program, quoted, read_design_or_disaster, read_scenario};
use super::{Failure, Outcome};

/// A run's identity.
#[derive(Args, Clone, Default)]
pub(super) struct RunSpec {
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

impl RunSpec {
    /// Whether any option was given besides the file.
    pub(super) const fn has_flags(&self) -> bool {
        let selects_run = self.under.is_some() || self.seed.is_some() || self.lineage.is_some();
        selects_run || !self.set.sets.is_empty() || !self.plants.is_empty()
    }

    /// Defaults to the seed of a saved finding, or else 0.
    pub(super) fn seed_of(&self, scenario: &Scenario) -> u64 {
        let found = || scenario.finding.as_ref().map_or(0, |finding| finding.seed);
        self.seed.unwrap_or_else(found)
    }

    /// Loads the scenario and applies the disaster, if any.
    pub(super) fn read(&self, vocabulary: &Vocabulary) -> Result<Arc<Scenario>, Failure> {
        let Some(under) = &self.under else {
            return read_scenario(&self.scenario, &self.set, vocabulary);
        };
        let documents = (
            read_design_or_disaster(&self.scenario, &self.set, vocabulary)?,
            read_design_or_disaster(under, &self.set, vocabulary)?,
        );
        let (Document::Scenario(design), Document::Disaster(disaster)) = documents else {
            let reason = "expected DESIGN --under DISASTER, where the design has a [topology] and \
                       the disaster has only faults";
            return Err(Failure::BadInput(reason.to_string()));
        };
        let scenario = design.with_disaster(&disaster, vocabulary);
        let bad = |reason| Failure::BadInput(format!("{}: {under}: {reason}", self.scenario));
        scenario.map(Arc::new).map_err(bad)
    }

    /// The command that reproduces this run.
    fn reproduce(&self, seed: u64) -> String {
        let mut argv = vec![program().to_string(), "run".to_string(), self.scenario.clone()];
        if let Some(under) = &self.under {
            argv.extend(["--under".to_string(), under.clone()]);
        }
        argv.extend(["--seed".to_string(), seed.to_string()]);
        if let Some(lineage) = &self.lineage {
            argv.extend(["--lineage".to_string(), lineage.to_string()]);
        }
        for set in &self.set.sets {
            argv.extend(["--set".to_string(), set.clone()]);
        }
        for bug in &self.plants {
            argv.extend(["--inject-bug".to_string(), bug.clone()]);
        }
        quoted(&argv)
    }

    /// Reads the scenario and runs it.
    pub(super) fn simulate(&self, registry: Registry, watch: Watch) -> Result<Watched, Failure> {
        let vocabulary = Vocabulary::of(&registry);
        let mut scenario = self.read(&vocabulary)?;
        if !self.plants.is_empty() {
            check_bug_names(&self.plants, &registry)?;
            let plants = merge_bug_names(&scenario.plants, &self.plants);
            scenario = Arc::new(Scenario { plants, ..(*scenario).clone() });
        }
        let seed = self.seed_of(&scenario);
        let lineage = self.lineage.clone().unwrap_or_default();
        let registry = Arc::new(registry);
        let objectives = Objectives::by(&scenario);
        let run = || {
            check_commands(&scenario, &registry)?;
            let open = |watch| {
                let (scenario, registry) = (scenario.clone(), registry.clone());
                Session::open_lineage(scenario, registry, seed, (watch, &lineage))
            };
            let mut watched = open(watch)?.finish_watched();
            if watch.story && !watch.trace && !watched.record.violations.is_empty() {
                // Finding the causes needs a second, traced run, whose event numbers differ.
                let traced = open(Watch { trace: true, census: false, ..watch })?.finish_watched();
                watched.record.violations = traced.record.violations;
                watched.record.led_to = traced.record.led_to;
                watched.history = traced.history;
            }
            Ok(watched)
        };
        let bad = |reason: String| Failure::BadInput(format!("{}: {reason}", self.scenario));
        let mut watched = super::catch_panic(self.reproduce(seed), || run().map_err(bad))?;
        let record = &mut watched.record;
        // Evaluate statistical objectives on a sample of one.
        if !self.is_one_of_many {
            let (violations, gaps) = objectives.of_sample(std::slice::from_ref(record));
            record.violations.extend(violations);
            record.gaps.extend(gaps);
        }
        record.reproduce = self.reproduce(seed);
        Ok(watched)
    }
}

/// Rejects bug names that no system registers.
pub(super) fn check_bug_names(bugs: &[String], registry: &Registry) -> Outcome {
    let known: Vec<_> = registry.bugs().map(|spec| spec.name).collect();
    match bugs.iter().find(|bug| !known.contains(&bug.as_str())) {
        Some(bug) => {
            let known = known.join(", ");
            let message = format!("--inject-bug {bug}: unknown bug; expected one of: {known}");
            Err(Failure::BadInput(message))
        }
        None => Ok(()),
    }
}

/// Combines the injected bugs of a file with those from the command line.
pub(super) fn merge_bug_names(written: &[String], more: &[String]) -> Vec<String> {
    let more = more.iter().filter(|bug| !written.contains(bug));
    written.iter().chain(more).cloned().collect()
}
