//! Ci: findings handed to the system that runs the job.
//!
//! Here: which forms are asked for, and GitHub's, which asks by itself.
//! Never here: the forms (`report::told`).
//! Modelled on: how pytest, clippy and CodeQL report to GitHub and GitLab.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use super::common::{complain, write_together};
use super::{Failure, Outcome};
use crate::report::pretty;
use crate::report::told::{Told, annotations, junit, sarif, summary};

/// Flags of commands that judge something in a pull request. In a job of GitHub Actions findings
/// also become annotations and a part of the job's summary.
#[derive(Args, Default)]
pub(super) struct CiArgs {
    /// Write the results as JUnit XML, removing any existing file first
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    junit: Option<PathBuf>,

    /// Write the findings as SARIF for code scanning, removing any existing file first
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    sarif: Option<PathBuf>,
}

/// What a run breaks that panics, or whose program fails.
pub(super) const RUNS_TO_ITS_END: &str = "model/runs-to-its-end";

/// What is told of a file that could not be judged.
pub(super) fn aborted(failure: &Failure, file: &str, reproduce: String) -> Told {
    let claim = match failure {
        Failure::BadInput(why) => why.lines().next().unwrap_or_default(),
        Failure::Bug(_) | Failure::Status(_) => "a run panicked",
    };
    let (name, file) = (file.to_string(), file.to_string());
    let property = Some(RUNS_TO_ITS_END.to_string());
    Told { name, file, line: 1, property, claim: claim.to_string(), reproduce, ..Told::default() }
}

impl CiArgs {
    /// A campaign that has not come to its end leaves no job without its reports.
    pub(super) fn or_tell<T>(
        &self,
        done: Result<T, Failure>,
        file: &str,
        reproduce: String,
    ) -> Result<T, Failure> {
        done.or_else(|failure| self.tell(&[aborted(&failure, file, reproduce)]).and(Err(failure)))
    }

    /// An earlier job's reports would pass for this one's, if it is refused or killed.
    pub(super) fn remove_older(&self) {
        for path in self.junit.iter().chain(&self.sarif) {
            if path.symlink_metadata().is_ok_and(|found| found.is_file()) {
                // What cannot be removed cannot be replaced, and that is told.
                let _kept = std::fs::remove_file(path);
            }
        }
    }

    /// Whether a file is to be written.
    pub(super) const fn is_asked(&self) -> bool {
        self.junit.is_some() || self.sarif.is_some()
    }

    /// Tells whoever wants to know.
    pub(super) fn tell(&self, all: &[Told]) -> Outcome {
        let junit = self.junit.iter().map(|path| (path.clone(), junit(all)));
        let sarif = self.sarif.iter().map(|path| (path.clone(), pretty(&sarif(all))));
        write_together(&junit.chain(sarif).collect::<Vec<_>>())?;
        if std::env::var_os("GITHUB_ACTIONS").is_some() {
            // The runner reads both streams, and the other one may be JSON.
            annotations(all).lines().for_each(complain);
        }
        if let Some(path) = std::env::var_os("GITHUB_STEP_SUMMARY") {
            let file = std::fs::OpenOptions::new().append(true).create(true).open(path);
            // A summary that cannot be written is no reason to fail a job.
            let _unheard = file.and_then(|mut file| file.write_all(summary(all).as_bytes()));
        }
        Ok(())
    }
}
