//! The library's error type.
#![warn(missing_docs)]

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use hadr_campaign::pool::Panicked;
use hadr_scenario::Diagnostic;

/// The reason why a simulation or comparison produced no result.
///
/// A violated property or a missed objective is a result, not an error.
///
/// ```
/// use hadr::{Error, Simulation};
///
/// let builder = Simulation::builder("builtin/architectures/stock-qjm.toml");
/// let error = builder.set("run.horizon=soon").load().unwrap_err();
/// assert!(matches!(error, Error::Load(diagnostic) if diagnostic.file == "--set"));
/// ```
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A file cannot be read, or a scenario or override is invalid. Includes the line and column.
    #[error(transparent)]
    Load(#[from] Diagnostic),

    /// The disaster cannot be applied, for example because the design lacks its target.
    #[error("{design}: {disaster}: {reason}")]
    #[non_exhaustive]
    NotApplicable {
        /// The design's file.
        design: String,
        /// The disaster's file.
        disaster: String,
        /// Why it cannot be applied.
        reason: String,
    },

    /// No registered system has the bug that was to be injected.
    #[error("--inject-bug {name}: unknown bug; expected one of: {}", known.join(", "))]
    #[non_exhaustive]
    UnknownBug {
        /// The requested name.
        name: String,
        /// The names of all registered bugs.
        known: Vec<&'static str>,
    },

    /// A model rejected the scenario's topology, configuration or operator commands.
    #[error("{scenario}: {reason}")]
    #[non_exhaustive]
    Build {
        /// The scenario's file, or its name in a comparison.
        scenario: String,
        /// The model's message.
        reason: String,
    },

    /// The files or options do not suit the job, such as a comparison without a design.
    #[error("{0}")]
    InvalidInput(String),

    /// An output file or folder cannot be written.
    #[error("{}: cannot be written: {cause}", path.display())]
    #[non_exhaustive]
    Write {
        /// The file or folder.
        path: PathBuf,
        /// The operating system's error.
        cause: io::Error,
    },

    /// An external program that implements a process failed or broke the pipe protocol.
    #[error("{message}\n  reproduce: {reproduce}")]
    #[non_exhaustive]
    Program {
        /// A description of the failure.
        message: String,
        /// The command that reproduces it.
        reproduce: String,
    },

    /// A run panicked, which is a bug in hadr or in a custom process.
    #[error("a run panicked: {message}\n  reproduce: {reproduce}")]
    #[non_exhaustive]
    Panic {
        /// The panic message.
        message: String,
        /// The command that reproduces it.
        reproduce: String,
    },
}

impl Error {
    pub(crate) fn build(scenario: &str, reason: String) -> Error {
        Error::Build { scenario: scenario.to_string(), reason }
    }

    pub(crate) fn write(path: &Path, cause: io::Error) -> Error {
        Error::Write { path: path.to_path_buf(), cause }
    }

    pub(crate) fn of_assessment(error: hadr_assess::Error, reproduce: &str) -> Error {
        match error {
            hadr_assess::Error::Load(diagnostic) => Error::Load(diagnostic),
            hadr_assess::Error::InvalidInput(message) => Error::InvalidInput(message),
            hadr_assess::Error::Panic(cause) => Error::from_panic(&cause, reproduce.to_owned()),
        }
    }

    pub(crate) fn from_panic(panicked: &Panicked, reproduce: String) -> Error {
        let message = panicked.message.clone();
        match panicked.is_foreign {
            true => Error::Program { message, reproduce },
            false => Error::Panic { message, reproduce },
        }
    }
}

/// Runs `action` and converts a panic into an error.
pub(crate) fn catch_panic<T, E: From<Error>>(
    reproduce: String,
    action: impl FnOnce() -> Result<T, E>,
) -> Result<T, E> {
    let ended = catch_unwind(AssertUnwindSafe(action));
    ended.map_err(|cause| Error::from_panic(&Panicked::of(0, cause.as_ref()), reproduce))?
}
