//! Selects the stopping rule of `--precision`, and records it in manifests.

use hadr_campaign::compare::{Comparison, Plan};
use hadr_campaign::precision::{Sample, StoppingRule};
use hadr_core::model::Registry;
use hadr_recovery::RecoveryModel;
use hadr_runner::Record;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::grid::Grid;
use super::spec::CompareSpec;
use crate::Error;

const FIELD: &str = "stopping_rule";

/// Which cells stop together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Stopping {
    /// Every cell runs as often as the least precise one. Only a stored manifest selects this.
    AllCells,
    #[default]
    PerCell,
}

impl Stopping {
    pub(crate) fn of_manifest(file: &str, manifest: &Value) -> Result<Stopping, Error> {
        Stopping::deserialize(&manifest[FIELD]).map_err(|_| {
            Error::InvalidInput(format!(
                "{file}: field \"{FIELD}\" must be \"per-cell\" or \"all-cells\"; replay the file \
                 with the version of hadr that wrote it"
            ))
        })
    }

    pub(crate) fn write_to(self, manifest: &mut Value) {
        manifest[FIELD] = json!(self);
    }
}

impl Grid {
    /// Calls `run` for batches of seeds until the comparison has enough.
    pub(crate) fn sample<E: From<Error>>(
        &self,
        spec: &CompareSpec,
        registry: &Registry,
        run: impl FnMut(Plan) -> Result<Comparison, E>,
    ) -> Result<Sample, E> {
        let rule = StoppingRule::new(spec.precision, &spec.fail_if_worse);
        if spec.precision.is_none() || spec.stopping == Stopping::AllCells {
            return rule.run(&self.plan, run);
        }
        let prices = spec.load_prices(registry)?;
        let models = Vec::from_iter(self.scenarios.iter().map(|scenario| {
            let scenario = scenario.as_ref().filter(|scenario| !scenario.is_architecture())?;
            Some(
                RecoveryModel::new(scenario, &scenario.faults, &prices, registry)
                    .with_limits_of(scenario),
            )
        }));
        let extend = |cell: usize, record: &mut Record| {
            if let Some(model) = &models[cell] {
                *record = model.reported(record, &self.plan.cells[cell].asked);
            }
        };
        rule.run_per_cell(&self.plan, extend, run)
    }
}
