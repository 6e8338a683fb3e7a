//! Rejects designs in which a service is unavailable even without faults.
//!
//! Such an outage would otherwise be attributed to every disaster.

use std::sync::Arc;

use hadr_campaign::compare::Comparison;
use hadr_core::model::Registry;
use hadr_runner::Watch;
use hadr_runner::run_cache::RunCache;
use hadr_scenario::Scenario;

use super::grid::LoadedDesign;
use crate::error::{Error, catch_panic};

/// One run of a design without faults.
pub(crate) struct FaultFreeCheck<'a> {
    pub(crate) design: &'a Scenario,
    pub(crate) file: &'a str,
    pub(crate) seed: u64,
    /// The command that the error suggests.
    pub(crate) inspect_command: &'a str,
    /// The command that reproduces the campaign.
    pub(crate) reproduce: &'a str,
}

impl FaultFreeCheck<'_> {
    pub(crate) fn run(&self, registry: &Registry, cache: &RunCache) -> Result<(), Error> {
        let FaultFreeCheck { design, file, seed, inspect_command, reproduce } = *self;
        let run = || cache.run(design, &Arc::new(registry.clone()), seed, Watch::default());
        let record = catch_panic(reproduce.to_string(), || {
            run().map_err(|reason| Error::build(file, reason))
        })?;
        match record.services.iter().find(|service| service.measure.rto.censored()) {
            None => Ok(()),
            Some(service) => Err(Error::InvalidInput(format!(
                "{file}: {} is unavailable even without faults; see `{inspect_command}`",
                service.name
            ))),
        }
    }
}

/// Checks a design after a comparison. It is run again only if a service acknowledged nothing.
pub(crate) fn check_availability(
    design: &LoadedDesign,
    comparison: &Comparison,
    registry: &Registry,
    cache: &RunCache,
    reproduce: &str,
) -> Result<(), Error> {
    let LoadedDesign { scenario, file, .. } = design;
    if !scenario.is_architecture() || !has_idle_service(comparison, &scenario.name) {
        return Ok(());
    }
    let (seed, inspect_command) = (comparison.plan.root, &design.command(None));
    FaultFreeCheck { design: scenario, file, seed, inspect_command, reproduce }.run(registry, cache)
}

/// Whether, in some run of the design, a service acknowledged nothing and never recovered.
fn has_idle_service(comparison: &Comparison, design: &str) -> bool {
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let records = cells.filter(|(cell, _)| cell.architecture == design).flat_map(|(_, runs)| runs);
    let mut services = records.flat_map(|record| &record.services);
    services.any(|service| service.measure.acked == 0 && service.measure.rto.censored())
}
