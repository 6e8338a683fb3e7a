//! The arguments that determine the result of a comparison.

use hadr_campaign::assessment::Targets;
use hadr_campaign::regression::Criterion;
use hadr_core::model::Registry;
use hadr_report::command_line::CommandLine;
use hadr_scenario::assumptions::price_list::{CLOUD_PRICES, PRICES, PriceList};

use super::stopping::Stopping;
use crate::Error;
use crate::load::read_assumptions;
use crate::mode::Mode;

/// The default number of runs per design and disaster.
pub(crate) const DEFAULT_RUNS: u64 = 60;

/// The fields correspond to the arguments of `hadr compare`.
#[derive(Clone, Debug, Default)]
pub(crate) struct CompareSpec {
    pub(crate) files: Vec<String>,
    pub(crate) sets: Vec<String>,
    pub(crate) mode: Mode,
    pub(crate) baseline: Option<String>,
    pub(crate) fail_if_worse: Vec<Criterion>,
    pub(crate) runs: u64,
    /// The limit up to which the deciding cells get further runs, if they do.
    pub(crate) max_runs: Option<u64>,
    pub(crate) seed: u64,
    pub(crate) precision: Option<u64>,
    pub(crate) stopping: Stopping,
    pub(crate) screen: Option<u64>,
    pub(crate) prices: Option<String>,
    pub(crate) targets: Targets,
    /// Whether the runs come from shards that another release wrote.
    pub(crate) is_from_other_release: bool,
}

impl CompareSpec {
    /// Fills in the defaults. With targets, runs are added unless only their number is given.
    pub(crate) fn with_runs(mut self, given: Option<u64>, default: u64) -> CompareSpec {
        if given.is_none() && self.targets.are_set() {
            self.max_runs.get_or_insert(self.targets.confidence.default_max_runs());
        }
        self.runs = given.unwrap_or(default.min(self.max_runs.unwrap_or(default)));
        self
    }

    pub(crate) fn check_max_runs(&self) -> Result<(), Error> {
        let message = match self.max_runs {
            Some(_) if !self.targets.are_set() => "--max-runs needs a target; add --rto or --rpo",
            Some(limit) if limit < self.runs => "--max-runs must not be less than --runs",
            Some(_) | None => return Ok(()),
        };
        Err(Error::InvalidInput(message.to_owned()))
    }

    /// Loads the price list, or the built-in one if there is none.
    pub(crate) fn load_prices(&self, registry: &Registry) -> Result<PriceList, Error> {
        load_prices(self.prices.as_deref(), registry)
    }

    /// The equivalent command line.
    pub(crate) fn reproduce(&self) -> String {
        let criteria = Vec::from_iter(self.fail_if_worse.iter().map(|criterion| criterion.name()));
        CommandLine::new("compare")
            .args(&self.files)
            .options("--baseline", &self.baseline)
            .options("--fail-if-worse", (!criteria.is_empty()).then(|| criteria.join(",")))
            .option("--runs", self.runs)
            .options("--max-runs", self.max_runs)
            .option("--seed", self.seed)
            .options("--precision", self.precision)
            .args(self.mode.arguments(Mode::Auto))
            .options("--screen", self.screen)
            .options("--set", &self.sets)
            .options("--prices", &self.prices)
            .args(self.targets.arguments())
            .quoted()
    }
}

/// Loads a prices file, the built-in `cloud` prices, or the default ones for `None`.
pub(crate) fn load_prices(name: Option<&str>, registry: &Registry) -> Result<PriceList, Error> {
    let prices = match name {
        Some("cloud") => read_assumptions(None, CLOUD_PRICES, PriceList::read)?,
        file => read_assumptions(file, PRICES, PriceList::read)?,
    };
    if let Some(role) = prices.roles().find(|role| registry.role(role).is_none()) {
        let file = name.unwrap_or("built in");
        let reason = format!("{file}: unknown role \"{role}\"; see `hadr list roles`");
        return Err(Error::InvalidInput(reason));
    }
    Ok(prices)
}
