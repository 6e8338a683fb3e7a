//! Loads one scenario and runs it, as `hadr run` does.
#![warn(missing_docs)]

use std::fmt;
use std::sync::Arc;

use hadr_core::model::{Registry, System};
use hadr_recovery::RecoveryModel;
use hadr_runner::{Record, Watch};
use hadr_scenario::Scenario;

use crate::Error;
use crate::error::catch_panic;
use crate::run_spec::RunSpec;

/// A loaded scenario that can be run with any number of seeds.
#[derive(Clone)]
pub struct Simulation {
    spec: RunSpec,
    registry: Registry,
    scenario: Arc<Scenario>,
}

/// The options for loading a [`Simulation`]. Created by [`Simulation::builder`].
#[derive(Clone)]
#[must_use]
pub struct SimulationBuilder {
    spec: RunSpec,
    registry: Registry,
}

impl Simulation {
    /// Selects a scenario file, or a `builtin/` path from `hadr list scenarios`.
    ///
    /// ```
    /// let simulation = hadr::Simulation::builder("builtin/architectures/stock-qjm.toml")
    ///     .under("builtin/disasters/process-kill.toml")
    ///     .set("topology.roles.journalnode.count=5")
    ///     .load()?;
    /// let processes = &simulation.scenario().topology.processes;
    /// assert_eq!(processes.iter().filter(|process| process.role == "journalnode").count(), 5);
    /// # Ok::<(), hadr::Error>(())
    /// ```
    pub fn builder(file: &str) -> SimulationBuilder {
        let spec = RunSpec { scenario: file.to_string(), ..RunSpec::default() };
        SimulationBuilder { spec, registry: hadr_integrations::registry() }
    }

    /// The scenario with its includes, overrides and disaster applied.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Simulates the scenario once. The same seed always gives the same record.
    ///
    /// The figures and the verdict are those of `hadr run`: they include computed times, such as
    /// that of a restore, and a known limit of a model can make the verdict inconclusive.
    ///
    /// ```
    /// let file = "builtin/cases/nn-process-kill.toml";
    /// let simulation = hadr::Simulation::builder(file).load()?;
    /// let record = simulation.run(3)?;
    /// assert_eq!(record.verdict(), hadr::Verdict::Passed);
    /// assert_eq!(record, simulation.run(3)?);
    /// # Ok::<(), hadr::Error>(())
    /// ```
    ///
    /// # Errors
    /// [`Error::Build`] if a model rejects the scenario, and [`Error::Panic`] or
    /// [`Error::Program`] if the run aborts.
    pub fn run(&self, seed: u64) -> Result<Record, Error> {
        let spec = RunSpec { seed: Some(seed), is_one_of_many: true, ..self.spec.clone() };
        let watch = Watch { story: true, ..Watch::default() };
        let (scenario, registry) = (&self.scenario, &self.registry);
        let simulated = spec.simulate_loaded(scenario, registry.clone(), watch)?.record;
        // Trying a repair repeats the run, so a custom system can panic here too.
        catch_panic(spec.reproduce(seed), || {
            let model = RecoveryModel::of_run(scenario, &simulated, registry);
            Ok(model.conclude(scenario, &simulated, registry))
        })
    }
}

impl fmt::Debug for Simulation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Simulation").field("spec", &self.spec).finish_non_exhaustive()
    }
}

impl SimulationBuilder {
    /// Applies the faults in a disaster file to the design.
    pub fn under(mut self, disaster: &str) -> Self {
        self.spec.under = Some(disaster.to_string());
        self
    }

    /// Adds an override in `PATH=VALUE` form. If there is a disaster, `fault` and `every` change
    /// it instead of the design.
    pub fn set(mut self, set: &str) -> Self {
        self.spec.sets.push(set.to_string());
        self
    }

    /// Reintroduces a known bug from `hadr list bugs`.
    pub fn inject_bug(mut self, name: &str) -> Self {
        self.spec.injected_bugs.push(name.to_string());
        self
    }

    /// Registers a [custom system](crate::extend).
    pub fn with(self, system: System) -> Self {
        Self { registry: self.registry.with(system), ..self }
    }

    /// Reads and validates the files.
    ///
    /// # Errors
    /// [`Error::Load`], [`Error::NotApplicable`] or [`Error::UnknownBug`], and
    /// [`Error::InvalidInput`] if a disaster is given as the design or the reverse.
    pub fn load(self) -> Result<Simulation, Error> {
        let scenario = self.spec.load(&self.registry)?;
        Ok(Simulation { spec: self.spec, registry: self.registry, scenario })
    }
}
