//! The `--mode` flag, which chooses between exact and sparse simulation.

use clap::ValueEnum;
use hadr_campaign::is_sparse_by_default;
use hadr_scenario::Scenario;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Error;

/// How much of a run is simulated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Mode {
    /// Simulate every message
    #[default]
    Exact,
    /// Omit idle heartbeats between transitions; every client request is still simulated
    Sparse,
    /// Sparse for designs whose run.warm_up is at least 10m, otherwise exact
    Auto,
}

impl Mode {
    /// Reads the mode of a manifest or shard header.
    pub(crate) fn recorded_in(file: &str, stored: &Value) -> Result<Mode, Error> {
        Mode::deserialize(&stored["mode"]).map_err(|_| {
            let reason = "field \"mode\" must be exact, sparse or auto; restore the file, or use \
                          the hadr version that wrote it";
            Error::InvalidInput(format!("{file}: {reason}"))
        })
    }

    /// The mode in which a loaded scenario runs, which is never `Auto`.
    pub(crate) fn of(scenario: &Scenario) -> Mode {
        if scenario.is_sparse { Mode::Sparse } else { Mode::Exact }
    }

    /// The value of the flag.
    pub(crate) fn name(self) -> String {
        self.to_possible_value().expect("no variant is skipped").get_name().to_string()
    }

    pub(crate) fn is_sparse_for(self, design: &Scenario) -> bool {
        self == Mode::Sparse || self == Mode::Auto && is_sparse_by_default(design)
    }

    /// Sets the mode of a design, before any disaster is applied to it.
    pub(crate) fn apply(self, design: &mut Scenario) {
        if self.is_sparse_for(design) {
            design.make_sparse();
        }
    }

    /// The arguments that select this mode in a command that would otherwise use `default`.
    pub(crate) fn arguments(self, default: Mode) -> Vec<String> {
        if self == default { Vec::new() } else { vec!["--mode".into(), self.name()] }
    }
}
