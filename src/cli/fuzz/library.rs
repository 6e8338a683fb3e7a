//! Fuzzing in a user's own tests: their processes beside the built-in ones.
//!
//! ```no_run
//! # const MINE: hadr::systems::System = hadr::systems::ALL[0];
//! let design = hadr::fuzz::Fuzz::of("tests/my-cluster.toml").with(MINE);
//! design.runs(500).check().unwrap_or_else(|finding| panic!("{finding}"));
//! ```
//!
//! Here: what `hadr fuzz` does, without a terminal.
//! Never here: another way to search.
//! Modelled on: proptest's runner.

use std::fmt;
use std::path::PathBuf;

use super::design::{Design, LEG_RUNS, Manner};
use crate::campaign::pool::Pool;
use crate::cli::common::SetArgs;
use crate::cli::{Failure, caught};
use crate::faults::draw::Rare;
use crate::systems::{Registry, System};

/// A search that has not begun.
#[derive(Clone)]
pub struct Fuzz {
    file: String,
    registry: Registry,
    sets: Vec<String>,
    plants: Vec<String>,
    also: Vec<Rare>,
    root: u64,
    runs: u64,
    folder: PathBuf,
}

/// What a search came to, if it did not pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// A property broke.
    Broken {
        /// Which.
        property: String,
        /// How, in a sentence.
        claim: String,
        /// The smallest plan that does it, as a scenario for `hadr run` and `hadr replay`.
        file: PathBuf,
    },
    /// Nothing was found, and why that says little.
    Inconclusive(String),
    /// The scenario cannot be read or built.
    BadInput(String),
}

impl Fuzz {
    /// Over a scenario file; 500 runs of root 0; findings go to `target/hadr`.
    pub fn of(file: &str) -> Fuzz {
        Fuzz {
            file: file.to_string(),
            registry: Registry::builtin(),
            sets: Vec::new(),
            plants: Vec::new(),
            also: Vec::new(),
            root: 0,
            runs: 500,
            folder: PathBuf::from("target/hadr"),
        }
    }

    /// With a system of one's own.
    #[must_use]
    pub fn with(self, system: System) -> Fuzz {
        Fuzz { registry: self.registry.with(system), ..self }
    }

    /// With a value set, as after `--set`: `topology.replace.zkfc=my-controller`.
    #[must_use]
    pub fn set(mut self, set: &str) -> Fuzz {
        self.sets.push(set.to_string());
        self
    }

    /// With a historic bug: a search that finds nothing then has looked at too little.
    #[must_use]
    pub fn plant(mut self, name: &str) -> Fuzz {
        self.plants.push(name.to_string());
        self
    }

    /// With a kind of fault that is drawn only on request.
    #[must_use]
    pub fn also(mut self, kind: Rare) -> Fuzz {
        self.also.push(kind);
        self
    }

    /// So many runs.
    #[must_use]
    pub fn runs(self, runs: u64) -> Fuzz {
        Fuzz { runs, ..self }
    }

    /// Under another root of every draw.
    #[must_use]
    pub fn root(self, root: u64) -> Fuzz {
        Fuzz { root, ..self }
    }

    /// Where a finding is written.
    #[must_use]
    pub fn findings_in(self, folder: impl Into<PathBuf>) -> Fuzz {
        Fuzz { folder: folder.into(), ..self }
    }

    /// Searches; the smallest finding is written to its file.
    ///
    /// # Errors
    /// The first finding, why none says little, or what is wrong with the scenario.
    ///
    /// # Panics
    /// If a run panics; its plan is written as a finding is.
    pub fn check(&self) -> Result<(), Finding> {
        let scenario = (self.file.as_str(), SetArgs { sets: self.sets.clone() });
        let reproduce = format!("a test of {}, base seed {}", self.file, self.root);
        let told = (reproduce, self.folder.as_path());
        let design = Design::open(scenario, &self.plants, self.registry.clone(), told)
            .map_err(Finding::of)?;
        let how = Manner {
            root: self.root,
            runs: self.runs,
            leg_runs: LEG_RUNS,
            guided: true,
            first: true,
            sweep: None,
            also: &self.also,
        };
        let pool = Pool::of(None);
        let searched = design.search(how, &pool).map_err(Finding::of)?;
        let Some(found) = searched.found.first() else {
            let doubt = caught(design.reproduce.clone(), || design.doubt(&searched));
            let doubt = doubt.map_err(Finding::of)?;
            return doubt.map_or(Ok(()), |why| Err(Finding::Inconclusive(why.to_string())));
        };
        let (property, claim) = (found.violation.property.to_string(), &found.violation.claim);
        let stored = design.store(found, &pool).map_err(|failure| {
            design.rescue(&searched.breaking, None);
            let why = Finding::of(failure);
            Finding::BadInput(format!(
                "{why}\ncould not save a minimized schedule for {property}: {claim}"
            ))
        })?;
        Err(Finding::Broken { property, claim: stored.claim, file: stored.path })
    }
}

impl Finding {
    fn of(failure: Failure) -> Finding {
        match failure {
            Failure::BadInput(why) => Finding::BadInput(why),
            Failure::Bug(reproduce) => panic!("a run panicked: {reproduce}"),
            Failure::Status(status) => panic!("fuzzing ended with unexpected exit status {status}"),
        }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Finding::Broken { property, claim, file } => {
                write!(f, "{property}: {claim}\nreproduce: hadr run {}", file.display())
            }
            Finding::Inconclusive(why) | Finding::BadInput(why) => f.write_str(why),
        }
    }
}
