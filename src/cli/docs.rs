//! Generates the schemas, shell completions and manual page.

use clap::{Args, ValueEnum};
use clap_complete::Shell;
use hadr_core::model::Registry;
use hadr_scenario::Vocabulary;
use hadr_scenario::definition::schema as scenario_schema;

use super::common::print;
use super::{Failure, Outcome, help};

/// Print the JSON Schema for scenario or estate files
#[derive(Args)]
pub(super) struct SchemaArgs {
    /// The kind of file
    #[arg(value_enum, default_value = "scenario")]
    kind: FileKind,
}

#[derive(Clone, Copy, ValueEnum)]
enum FileKind {
    Scenario,
    Estate,
}

/// Print a shell completion script
#[derive(Args)]
pub(super) struct CompletionsArgs {
    /// Shell to generate the script for
    #[arg(value_enum)]
    shell: Shell,
}

/// Print the manual page in roff format
#[derive(Args)]
pub(super) struct ManArgs {}

pub(super) fn schema(args: &SchemaArgs, registry: &Registry) -> Outcome {
    print(&match args.kind {
        FileKind::Scenario => scenario_schema::schema(&Vocabulary::of(registry)),
        FileKind::Estate => hadr_plan::estate::schema(),
    });
    Ok(())
}

pub(super) fn completions(args: &CompletionsArgs) -> Outcome {
    let mut text = Vec::new();
    clap_complete::generate(args.shell, &mut help::command(), "hadr", &mut text);
    print(&String::from_utf8_lossy(&text));
    Ok(())
}

pub(super) fn man(_args: &ManArgs) -> Outcome {
    let mut text = Vec::new();
    let page = clap_mangen::Man::new(help::command());
    page.render(&mut text).map_err(|error| Failure::BadInput(error.to_string()))?;
    print(&String::from_utf8_lossy(&text));
    Ok(())
}
