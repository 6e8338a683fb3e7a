//! Loads the repository's scenarios for benchmarks, as `hadr run` does.

use std::sync::Arc;

use hadr_allocator as _;
use hadr_core::model::Registry;
use hadr_runner::{Session, Watch};
use hadr_scenario::{Document, FileReader, Scenario, Vocabulary, load};

struct Disk;

impl FileReader for Disk {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        std::fs::read(path).map_err(|error| error.to_string())
    }
}

/// Loads a file below `scenarios/cases`, with overrides in `--set` syntax.
pub(crate) fn loaded(
    name: &str,
    sets: &[String],
    registry: &Registry,
) -> Result<Arc<Scenario>, String> {
    let path = format!("{}/scenarios/cases/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    let loaded =
        load(&path, sets, &Disk, &Vocabulary::of(registry)).map_err(|error| error.to_string())?;
    let Document::Scenario(scenario) = loaded.document else { panic!("expected a scenario") };
    Ok(Arc::new(*scenario))
}

/// Loads a scenario and panics on error.
pub(crate) fn scenario(name: &str, sets: &[String], registry: &Registry) -> Arc<Scenario> {
    loaded(name, sets, registry).expect("the scenario loads")
}

/// Opens a session with the default seed of `hadr run`.
pub(crate) fn open(name: &str, sets: &[String]) -> Session {
    let registry = Arc::new(hadr_integrations::registry());
    let scenario = scenario(name, sets, &registry);
    Session::open(scenario, registry, 0, Watch::default()).expect("the scenario is valid")
}
