//! `hadr merge`: checks that shard files form one complete campaign, then finishes its command with
//! their results.

use std::path::PathBuf;

use clap::{Args, Parser};
use hadr_core::model::Registry;
use hadr_scenario::FileReader;
use serde_json::Value;

use super::ci::CiArgs;
use super::common::{Format, OutputArgs};
use super::compare::FolderArgs;
use super::{Cli, Command, Failure, Outcome, dispatch};
use crate::command_line::{program, quoted, unquoted};
use crate::files::Disk;
use crate::report::shard::{Shard, read};

/// The maximum number of missing shards listed in an error.
const MISSING_LISTED_MAX: usize = 20;

/// Merge the shards written by `compare`, `sweep`, `years` or `fuzz` with --shard
///
/// The result is byte-identical to running the whole campaign on one machine. The scenario files
/// must be available at the same paths as when the shards were run.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
#[command(mut_arg("out", |out| {
    out.default_value("reports/out/merged").help("Directory for the merged results")
}))]
pub(super) struct MergeArgs {
    /// All shard files of one campaign, in any order
    #[arg(required = true, value_name = "SHARD")]
    shards: Vec<PathBuf>,

    #[command(flatten)]
    folder: FolderArgs,

    #[command(flatten)]
    pub(super) ci: CiArgs,

    #[command(flatten)]
    output: OutputArgs,
}

/// Parses the command line stored in a shard header.
fn stored_command(header: &Value) -> Option<Command> {
    let words = unquoted(header["command"].as_str()?)?;
    Cli::try_parse_from(words).ok().map(|cli| cli.command)
}

/// Returns a shard header with current flag names, so that headers that differ only by an alias
/// compare equal. Of the commands that write shards, only `fuzz` has aliases.
fn normalized(header: &Value) -> Value {
    let mut header = header.clone();
    if let Some(Command::Fuzz(args)) = stored_command(&header) {
        header["command"] = args.reproduce().into();
    }
    header
}

/// Reads and validates all shards of one campaign. Returns them in order, with their paths.
fn gather(paths: &[PathBuf]) -> Result<Vec<(String, Shard)>, Failure> {
    let mut shards = Vec::new();
    for path in paths {
        let path = path.display();
        let bad = |reason: String| Failure::BadInput(format!("{path}: {reason}"));
        let text = Disk.read(&path.to_string()).map_err(bad)?;
        shards.push((
            path.to_string(),
            read(String::from_utf8_lossy(&text).into_owned()).map_err(bad)?,
        ));
    }
    shards.sort_by_key(|(_, shard)| shard.part);
    let (first, Shard { asked: header, part, .. }) = &shards[0];
    let expected = normalized(header);
    for (path, shard) in &shards {
        let is_same_campaign = shard.asked == *header || normalized(&shard.asked) == expected;
        if !is_same_campaign || shard.part.of != part.of {
            return Err(Failure::BadInput(format!(
                "{path} and {first} belong to different campaigns; all shards need the same \
                 command, input files, shard count and hadr version"
            )));
        }
    }
    let of = part.of;
    let missing = (1..=of).filter(|nth| !shards.iter().any(|(_, shard)| shard.part.nth == nth - 1));
    let mut missing = missing
        .map(|nth| format!("shard {nth} of {of} is missing; run it with --shard {nth}/{of}"));
    let mut errors: Vec<String> = missing.by_ref().take(MISSING_LISTED_MAX).collect();
    errors.extend(missing.next().map(|_| "further shards are missing".to_string()));
    if !errors.is_empty() {
        return Err(Failure::BadInput(errors.join("\n       ")));
    }
    if shards.len() as u64 != of {
        return Err(Failure::BadInput(format!(
            "expected {of} shards, found {}; pass each shard once",
            shards.len()
        )));
    }
    Ok(shards)
}

pub(super) fn run(args: MergeArgs, registry: Registry) -> Outcome {
    let file = args.shards[0].to_string_lossy();
    let shards = args.ci.report_on_error(
        gather(&args.shards),
        &file,
        quoted(&[program().into(), "merge".into()]),
    )?;
    let (first, Shard { asked: stored, .. }) = &shards[0];
    let unknown = Failure::BadInput(format!(
        "{first}: line 1: this version of hadr cannot merge the stored command"
    ));
    let Some(mut command) = stored_command(stored) else { return Err(unknown) };
    let MergeArgs { folder, ci, output, .. } = args;
    let is_compare = matches!(command, Command::Compare(_));
    let unsupported = [
        (
            "--junit or --sarif",
            ci.is_requested() && !is_compare && !matches!(command, Command::Fuzz(_)),
        ),
        ("--prices", folder.prices.is_some() && !is_compare),
        ("--format json", output.format == Format::Json && matches!(command, Command::Sweep(_))),
    ];
    if let Some((flag, _)) = unsupported.iter().find(|(_, is_unsupported)| *is_unsupported) {
        return Err(Failure::BadInput(format!(
            "{first}: the command that wrote this shard does not support {flag}"
        )));
    }
    if let Command::Compare(stored) = &mut command {
        let prices = folder.prices.clone().or(stored.folder.prices.take());
        (stored.parts.merged, stored.folder, stored.output) =
            (shards, FolderArgs { prices, ..folder }, output);
        stored.ci = ci;
    } else if let Command::Sweep(stored) = &mut command {
        (stored.parts.merged, stored.out, stored.style) = (shards, folder.out, output.style);
    } else if let Command::Years(stored) = &mut command {
        (stored.parts.merged, stored.out, stored.output) = (shards, folder.out, output);
    } else if let Command::Fuzz(stored) = &mut command {
        stored.ci = ci;
        (stored.parts.merged, stored.out, stored.output) = (shards, folder.out, output);
    } else {
        return Err(unknown);
    }
    dispatch(command, registry)
}
