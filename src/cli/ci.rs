//! Ci: findings handed to the system that runs the job.
//!
//! Here: which forms are asked for, and GitHub's, which asks by itself.
//! Never here: the forms (`report::told`).
//! Modelled on: how pytest, clippy and CodeQL report to GitHub and GitLab.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use super::Outcome;
use super::common::{complain, write_file};
use crate::report::pretty;
use crate::report::told::{Told, annotations, junit, sarif, summary};

/// Flags of commands that judge something in a pull request. In a job of GitHub Actions findings
/// also become annotations and a part of the job's summary.
#[derive(Args, Default)]
pub(super) struct CiArgs {
    /// Write what was judged as JUnit XML
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    junit: Option<PathBuf>,

    /// Write findings as SARIF, for code scanning
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    sarif: Option<PathBuf>,
}

impl CiArgs {
    /// Whether a file is to be written.
    pub(super) const fn is_asked(&self) -> bool {
        self.junit.is_some() || self.sarif.is_some()
    }

    /// Tells whoever wants to know.
    pub(super) fn tell(&self, all: &[Told]) -> Outcome {
        if let Some(path) = &self.junit {
            write_file(path, junit(all))?;
        }
        if let Some(path) = &self.sarif {
            write_file(path, pretty(&sarif(all)))?;
        }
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
