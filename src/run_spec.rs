//! The arguments that fully determine a run: scenario, disaster, overrides, injected bugs, seed and
//! lineage.

use std::sync::Arc;

use hadr_core::model::Registry;
use hadr_faults::Fault;
use hadr_report::command_line::CommandLine;
use hadr_report::run::page::described_period;
use hadr_runner::objectives::Objectives;
use hadr_runner::{Lineage, Session, Watch, Watched, check_commands};
use hadr_scenario::{Document, Override, Scenario, Vocabulary, serialize};

use crate::error::{Error, catch_panic};
use crate::load::{design_overrides, read_design_or_disaster, read_scenario_with};
use crate::mode::Mode;
use crate::stored::snapshot::Snapshot;

/// A run's identity.
#[derive(Clone, Debug, Default)]
pub(crate) struct RunSpec {
    /// The scenario file.
    pub(crate) scenario: String,
    /// The disaster file to apply.
    pub(crate) under: Option<String>,
    /// Overrides in `PATH=VALUE` form.
    pub(crate) sets: Vec<String>,
    /// The overrides that hadr itself adds to a run of a scenario with its own faults.
    pub(crate) added: Vec<Override>,
    /// Faults to append, each an inline table.
    pub(crate) added_faults: Vec<String>,
    pub(crate) injected_bugs: Vec<String>,
    pub(crate) seed: Option<u64>,
    pub(crate) mode: Mode,
    /// Whether the command must name exact mode, because its file is a saved run in another mode.
    pub(crate) restores_exact_mode: bool,
    pub(crate) lineage: Option<Lineage>,
    /// Skips statistical objectives, because the caller evaluates them over all of its runs.
    pub(crate) is_one_of_many: bool,
    /// Limits a trace to what a timeline page shows, with this many messages after the fault.
    pub(crate) traced_messages_max: Option<usize>,
    /// The files of a stored run, which replace those on disk.
    pub(crate) snapshot: Snapshot,
}

impl RunSpec {
    /// Defaults to the seed of a saved finding, or else 0.
    pub(crate) fn seed_of(&self, scenario: &Scenario) -> u64 {
        let found = || scenario.finding.as_ref().map_or(0, |finding| finding.seed);
        self.seed.unwrap_or_else(found)
    }

    /// Loads the scenario and applies the disaster, if any.
    pub(crate) fn read(&self, vocabulary: &Vocabulary) -> Result<Arc<Scenario>, Error> {
        self.snapshot.apply(|| self.read_files(vocabulary))
    }

    /// Copies the run's input files.
    pub(crate) fn capture(&self, vocabulary: &Vocabulary) -> Snapshot {
        let files = [&self.scenario].into_iter().chain(&self.under);
        Snapshot::capture(&self.reproduce(0), files, &self.sets, vocabulary)
    }

    fn read_files(&self, vocabulary: &Vocabulary) -> Result<Arc<Scenario>, Error> {
        if let Some(under) = self.under.as_ref().filter(|_| self.added_faults.is_empty()) {
            return self.read_under(under, vocabulary);
        }
        let sets = self.overrides(vocabulary)?;
        let mut scenario = read_scenario_with(&self.scenario, &sets, vocabulary)?;
        self.mode.apply(Arc::make_mut(&mut scenario));
        Ok(scenario)
    }

    /// The overrides that turn the scenario file alone into this run's scenario. They include the
    /// faults of the disaster, so that an added fault can name a process, which a disaster cannot.
    pub(crate) fn overrides(&self, vocabulary: &Vocabulary) -> Result<Vec<Override>, Error> {
        let mut sets = match &self.under {
            None => [Override::all_written(&self.sets), self.added.clone()].concat(),
            Some(under) => {
                let faults = with_distinct_names(&self.read_under(under, vocabulary)?.faults);
                let of_design = Override::all_written(&design_overrides(&self.sets));
                [of_design, vec![serialize::as_override(&faults, vocabulary)]].concat()
            }
        };
        sets.extend(self.added_faults.iter().map(Override::added_fault));
        Ok(sets)
    }

    fn read_under(&self, under: &str, vocabulary: &Vocabulary) -> Result<Arc<Scenario>, Error> {
        let documents = (
            read_design_or_disaster(&self.scenario, &self.sets, vocabulary)?,
            read_design_or_disaster(under, &self.sets, vocabulary)?,
        );
        let (Document::Scenario(mut design), Document::Disaster(disaster)) = documents else {
            let reason = "expected DESIGN --under DISASTER, where the design has a [topology] and \
                       the disaster has only faults";
            return Err(Error::InvalidInput(reason.to_string()));
        };
        self.mode.apply(&mut design);
        let scenario = design.with_disaster(&disaster, vocabulary);
        scenario.map(Arc::new).map_err(|reason| Error::NotApplicable {
            design: self.scenario.clone(),
            disaster: under.to_string(),
            reason,
        })
    }

    /// The command that reproduces this run.
    pub(crate) fn reproduce(&self, seed: u64) -> String {
        CommandLine::new("run")
            .args([&self.scenario])
            .options("--under", &self.under)
            .args(self.mode.arguments(Mode::Exact))
            .options("--mode", self.restores_exact_mode.then(|| Mode::Exact.name()))
            .option("--seed", seed)
            .options("--lineage", &self.lineage)
            .options("--set", &self.sets)
            .options("--set", &self.added)
            .options("--add-fault", &self.added_faults)
            .options("--inject-bug", &self.injected_bugs)
            .quoted()
    }

    /// Loads the scenario with its disaster and injected bugs.
    pub(crate) fn load(&self, registry: &Registry) -> Result<Arc<Scenario>, Error> {
        let mut scenario = self.read(&Vocabulary::of(registry))?;
        if !self.injected_bugs.is_empty() {
            check_bug_names(&self.injected_bugs, registry)?;
            let injected_bugs = merge_bug_names(&scenario.injected_bugs, &self.injected_bugs);
            scenario = Arc::new(Scenario { injected_bugs, ..(*scenario).clone() });
        }
        Ok(scenario)
    }

    /// Starts the run, or advances it to its last fork.
    pub(crate) fn open(
        &self,
        scenario: &Arc<Scenario>,
        registry: &Registry,
    ) -> Result<Session, Error> {
        let (seed, registry) = (self.seed_of(scenario), Arc::new(registry.clone()));
        let options = (Watch::default(), &self.lineage.clone().unwrap_or_default());
        Session::open_lineage(scenario.clone(), registry, seed, options)
            .map_err(|reason| Error::build(&self.scenario, reason))
    }

    /// Loads the scenario and runs it.
    pub(crate) fn simulate(&self, registry: Registry, watch: Watch) -> Result<Watched, Error> {
        self.simulate_loaded(&self.load(&registry)?, registry, watch)
    }

    /// Runs the scenario that [`Self::load`] returned.
    pub(crate) fn simulate_loaded(
        &self,
        scenario: &Arc<Scenario>,
        registry: Registry,
        watch: Watch,
    ) -> Result<Watched, Error> {
        self.simulate_with(scenario, registry, |open| {
            // Tracing changes the event count and the digest, so a page's trace comes from a
            // separate run and leaves the result as it is.
            let page_messages = self.traced_messages_max.filter(|_| watch.trace);
            let watch = Watch { trace: watch.trace && page_messages.is_none(), ..watch };
            let mut watched = open(watch)?.finish_watched();
            let traced = Watch { trace: true, census: false, ..watch };
            if let Some(messages) = page_messages {
                let mut session = open(traced)?;
                session.describe_messages(described_period(&watched.record));
                let mut trace = session.finish_outlined(&mut watched, messages);
                if trace.details.cut_at.is_some() {
                    open(traced)?.describe_late_steps(&mut trace);
                }
                watched.trace = Some(trace);
            } else if watch.story && !watch.trace && !watched.record.violations.is_empty() {
                // Finding the causes needs a second, traced run, whose event numbers differ.
                open(traced)?.explain_violation(&mut watched);
            }
            Ok(watched)
        })
    }

    /// Like [`Self::simulate_loaded`], but `finish` opens the sessions and runs them.
    pub(crate) fn simulate_with(
        &self,
        scenario: &Arc<Scenario>,
        registry: Registry,
        finish: impl FnOnce(&dyn Fn(Watch) -> Result<Session, String>) -> Result<Watched, String>,
    ) -> Result<Watched, Error> {
        let seed = self.seed_of(scenario);
        let lineage = self.lineage.clone().unwrap_or_default();
        let registry = Arc::new(registry);
        let objectives = Objectives::by(scenario);
        let run = || {
            check_commands(scenario, &registry)?;
            finish(&|watch| {
                let (scenario, registry) = (scenario.clone(), registry.clone());
                Session::open_lineage(scenario, registry, seed, (watch, &lineage))
            })
        };
        let bad = |reason| Error::build(&self.scenario, reason);
        let mut watched = catch_panic(self.reproduce(seed), || run().map_err(bad))?;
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

/// A design's set-up command and a disaster's command may share a name, which one file does not
/// allow. A command draws no random value from its name, so the run stays the same.
fn with_distinct_names(faults: &[Fault]) -> Vec<Fault> {
    let mut faults = faults.to_vec();
    for index in 0..faults.len() {
        if faults[index + 1..].iter().any(|later| later.name == faults[index].name) {
            faults[index].name.push_str(" (set-up)");
        }
    }
    faults
}

/// Rejects bug names that no system registers.
pub(crate) fn check_bug_names(bugs: &[String], registry: &Registry) -> Result<(), Error> {
    let known: Vec<_> = registry.bugs().map(|spec| spec.name).collect();
    match bugs.iter().find(|bug| !known.contains(&bug.as_str())) {
        Some(bug) => Err(Error::UnknownBug { name: bug.clone(), known }),
        None => Ok(()),
    }
}

/// Combines the injected bugs of a file with those from the command line.
pub(crate) fn merge_bug_names(written: &[String], more: &[String]) -> Vec<String> {
    let more = more.iter().filter(|bug| !written.contains(bug));
    written.iter().chain(more).cloned().collect()
}
