//! Helpers for loading and running the repository's scenarios in tests.

use std::path::Path;
use std::sync::Arc;

use hadr_core::model::Registry;
use hadr_runner::record::Record;
use hadr_runner::{Session, Watch};
use hadr_scenario::{Document, Scenario, Vocabulary, load};

use crate::cases::Disk;

/// A scenario with the registry that runs it.
#[derive(Clone)]
pub(crate) struct Case {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) registry: Arc<Registry>,
}

impl Case {
    /// Loads a file below `scenarios/cases`, with overrides in `--set` syntax.
    pub(crate) fn load(name: &str, sets: &[&str]) -> Result<Case, String> {
        let registry = Arc::new(hadr_integrations::registry());
        let vocabulary = Vocabulary::of(&registry);
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/cases");
        let file = folder.join(name).with_extension("toml");
        let sets: Vec<String> = sets.iter().map(|set| (*set).to_owned()).collect();
        let loaded = load(&file.to_string_lossy(), &sets, &Disk, &vocabulary);
        match loaded.map_err(|diagnostic| diagnostic.to_string())?.document {
            Document::Scenario(scenario) => Ok(Case { scenario: Arc::new(*scenario), registry }),
            Document::Disaster(_) => Err(format!("{name} is a disaster")),
        }
    }

    /// Creates a session without advancing it.
    pub(crate) fn open(&self, seed: u64, watch: Watch) -> Session {
        let session = Session::open(self.scenario.clone(), self.registry.clone(), seed, watch);
        session.expect("a committed scenario can be built")
    }

    /// Runs the scenario to completion.
    pub(crate) fn run(&self, seed: u64) -> Record {
        self.open(seed, Watch::default()).finish()
    }
}
