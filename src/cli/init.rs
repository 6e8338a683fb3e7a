//! `hadr init`: writes a commented scenario to start from.

use std::path::PathBuf;

use clap::Args;

use super::common::{print, program, quoted};
use super::outputs::{Kind, prepare_file};
use super::{Failure, Outcome};
use crate::files::write_file;

const SCENARIO: &str = include_str!("init.toml");

/// Write a short commented scenario to start from
///
/// The scenario describes an HDFS cluster with automatic failover. An existing file is never
/// replaced. To start from a real cluster's files instead, use `hadr import`.
#[derive(Args)]
pub(super) struct InitArgs {
    /// The file to create, or - for standard output
    #[arg(value_name = "FILE", default_value = "scenario.toml")]
    file: PathBuf,
}

pub(super) fn run(InitArgs { file }: &InitArgs) -> Outcome {
    let name = file.display().to_string();
    if name == "-" {
        print(SCENARIO);
        return Ok(());
    }
    if file.symlink_metadata().is_ok() {
        return Err(Failure::BadInput(format!("{name}: already exists; name a new file")));
    }
    prepare_file(Some(file), Kind::Scenario)?;
    write_file(file, SCENARIO)?;
    let next = quoted(&[program(), "assess", &name].map(String::from));
    print(&format!("Wrote {name}. Edit it, then run: {next}"));
    Ok(())
}
