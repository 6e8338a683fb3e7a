//! `hadr init`: writes a commented scenario or estate to start from.

use std::path::PathBuf;

use clap::Args;
use hadr_report::command_line::CommandLine;

use super::common::print;
use super::{Failure, Outcome};
use crate::files::authorship::Content;
use crate::files::destination::is_stream;
use crate::files::{INITIAL, INITIAL_ESTATE, guard, write_file};

/// Write a short commented scenario or estate to start from
///
/// The scenario describes an HDFS cluster with automatic failover. An existing file is replaced
/// only with --force. To start from a real cluster's files instead, use `hadr import`.
#[derive(Args)]
pub(super) struct InitArgs {
    /// The file to create, or - for standard output [default: scenario.toml, or estate.toml]
    #[arg(value_name = "FILE")]
    file: Option<PathBuf>,

    /// Write an estate for `hadr plan`: sites, applications and targets
    #[arg(long)]
    estate: bool,
}

impl InitArgs {
    /// `None` for standard output.
    pub(super) fn path(&self) -> Option<PathBuf> {
        let default = if self.estate { "estate.toml" } else { "scenario.toml" };
        Some(self.file.clone().unwrap_or(default.into())).filter(|file| file.as_os_str() != "-")
    }
}

pub(super) fn run(args: &InitArgs) -> Outcome {
    let (content, command) =
        if args.estate { (INITIAL_ESTATE, "plan") } else { (INITIAL, "assess") };
    let Some(file) = &args.path() else {
        print(content);
        return Ok(());
    };
    if is_stream(file) {
        return Ok(write_file(file, content)?);
    }

    let name = file.display().to_string();
    if Content::at(file) != Content::Nothing && !guard::is_forced() {
        let message = "already exists; name a new file, or pass --force to replace it";
        return Err(Failure::BadInput(format!("{name}: {message}")));
    }

    write_file(file, content)?;
    let next = CommandLine::new(command).args([&name]).quoted();
    print(&format!("Wrote {name}. Edit it, then run: {next}"));
    Ok(())
}
