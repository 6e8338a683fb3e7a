//! The flags that select a single run, shared by `run` and `trace`.

use clap::Args;
use hadr_runner::Lineage;

use super::common::SetArgs;
use crate::mode::Mode;
use crate::run_spec::RunSpec;

/// A run's identity.
#[derive(Args)]
pub(super) struct RunSpecArgs {
    /// Scenario file, or a builtin/ path from `hadr list scenarios`
    pub(super) scenario: String,

    /// Apply the faults in this disaster file to the design, as `hadr compare` does
    #[arg(long, value_name = "DISASTER", help_heading = "Scenario")]
    pub(super) under: Option<String>,

    #[command(flatten)]
    pub(super) set: SetArgs,

    /// Reintroduce a known bug from `hadr list bugs` (repeatable)
    #[arg(long = "inject-bug", value_name = "NAME", help_heading = "Scenario")]
    pub(super) plants: Vec<String>,

    /// Random seed [default: the stored seed if the file is a fuzzing finding, otherwise 0]
    #[arg(long, value_name = "N", help_heading = "Reproduction")]
    pub(super) seed: Option<u64>,

    /// Whether to omit idle heartbeats, as `hadr compare` does for DR designs
    #[arg(long, value_enum, default_value_t = Mode::Exact, help_heading = "Reproduction")]
    pub(super) mode: Mode,

    /// Advanced: select a forked run. Copy the value from a printed reproduce command
    #[arg(long, value_name = "FORKS", help_heading = "Reproduction")]
    pub(super) lineage: Option<Lineage>,
}

impl RunSpecArgs {
    /// Whether any option was given besides the file.
    pub(super) const fn has_flags(&self) -> bool {
        let selects_run = self.under.is_some() || self.seed.is_some() || self.lineage.is_some();
        selects_run
            || !self.set.sets.is_empty()
            || !self.plants.is_empty()
            || !matches!(self.mode, Mode::Exact)
    }

    pub(super) fn spec(&self) -> RunSpec {
        RunSpec {
            scenario: self.scenario.clone(),
            under: self.under.clone(),
            sets: self.set.sets.clone(),
            injected_bugs: self.plants.clone(),
            seed: self.seed,
            mode: self.mode,
            lineage: self.lineage.clone(),
            ..RunSpec::default()
        }
    }
}
