//! `hadr init`: writes a commented scenario to start from.

use std::path::PathBuf;

use clap::Args;

use super::common::{print, program, quoted};
use super::{Failure, Outcome};
use crate::files::authorship::Content;
use crate::files::destination::is_stream;
use crate::files::scenario_stamp::INITIAL;
use crate::files::{guard, write_file};

/// Write a short commented scenario to start from
///
/// The scenario describes an HDFS cluster with automatic failover. An existing file is replaced
/// only with --force. To start from a real cluster's files instead, use `hadr import`.
#[derive(Args)]
pub(super) struct InitArgs {
    /// The file to create, or - for standard output
    #[arg(value_name = "FILE", default_value = "scenario.toml")]
    file: PathBuf,
}

impl InitArgs {
    /// `None` for standard output.
    pub(super) fn path(&self) -> Option<&PathBuf> {
        Some(&self.file).filter(|file| file.as_os_str() != "-")
    }
}

pub(super) fn run(args: &InitArgs) -> Outcome {
    let Some(file) = args.path() else {
        print(INITIAL);
        return Ok(());
    };
    if is_stream(file) {
        return Ok(write_file(file, INITIAL)?);
    }

    let name = file.display().to_string();
    if Content::at(file) != Content::Nothing && !guard::is_forced() {
        let message = "already exists; name a new file, or pass --force to replace it";
        return Err(Failure::BadInput(format!("{name}: {message}")));
    }

    write_file(file, INITIAL)?;
    let next = quoted(&[program(), "assess", &name].map(String::from));
    print(&format!("Wrote {name}. Edit it, then run: {next}"));
    Ok(())
}
