//! Cases: committed scenarios, opened as `hadr run` opens them.

use std::sync::Arc;

use hadr::runner::{Session, Watch};
use hadr::scenario::{Document, FileReader, Scenario, Vocabulary, load};
use hadr::systems::Registry;

/// That of the program.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

struct Disk;

impl FileReader for Disk {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        std::fs::read(path).map_err(|error| error.to_string())
    }
}

/// A file below `scenarios/cases`, with values set as after `--set`.
pub(crate) fn loaded(
    name: &str,
    sets: &[String],
    registry: &Registry,
) -> Result<Arc<Scenario>, String> {
    let path = format!("{}/scenarios/cases/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    let loaded =
        load(&path, sets, &Disk, &Vocabulary::of(registry)).map_err(|why| why.to_string())?;
    let Document::Scenario(scenario) = loaded.document else { panic!("a scenario") };
    Ok(Arc::new(*scenario))
}

/// The same, of which it is known that it loads.
pub(crate) fn scenario(name: &str, sets: &[String], registry: &Registry) -> Arc<Scenario> {
    loaded(name, sets, registry).expect("it loads")
}

/// A run of it with the seed that `hadr run` takes if none is given.
pub(crate) fn open(name: &str, sets: &[String]) -> Session {
    let registry = Arc::new(Registry::builtin());
    let scenario = scenario(name, sets, &registry);
    Session::open(scenario, registry, 0, Watch::default()).expect("it can be built")
}
