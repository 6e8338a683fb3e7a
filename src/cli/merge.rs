//! Merge: the parts of a campaign, which ran anywhere, made one again.
//!
//! Here: that they are all there and of one campaign, whose command then goes on with them.
//! Never here: what is in a part (`parts`).
//! Modelled on: `coverage combine`; DESIGN 8.

use std::path::PathBuf;

use clap::{Args, Parser};
use serde_json::Value;

use super::ci::CiArgs;
use super::common::{Format, OutputArgs, program, quoted, unquoted};
use super::compare::FolderArgs;
use super::files::Disk;
use super::{Cli, Command, Failure, Outcome, dispatch};
use crate::report::shard::{Shard, read};
use crate::scenario::FileReader;
use crate::systems::Registry;

/// So many missing parts are named at most.
const MISSING_TOLD: usize = 20;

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

/// All parts of one campaign with their paths, in order.
fn gather(paths: &[PathBuf]) -> Result<Vec<(String, Shard)>, Failure> {
    let mut shards = Vec::new();
    for path in paths {
        let path = path.display();
        let bad = |why: String| Failure::BadInput(format!("{path}: {why}"));
        let text = Disk.read(&path.to_string()).map_err(bad)?;
        shards.push((
            path.to_string(),
            read(String::from_utf8_lossy(&text).into_owned()).map_err(bad)?,
        ));
    }
    shards.sort_by_key(|(_, shard)| shard.part);
    let (first, Shard { asked, part, .. }) = &shards[0];
    let expected = normalized(asked);
    for (path, shard) in &shards {
        let is_same_campaign = shard.asked == *asked || normalized(&shard.asked) == expected;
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
    let mut told: Vec<String> = missing.by_ref().take(MISSING_TOLD).collect();
    told.extend(missing.next().map(|_| "further shards are missing".to_string()));
    if !told.is_empty() {
        return Err(Failure::BadInput(told.join("\n       ")));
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
    let shards = args.ci.or_tell(
        gather(&args.shards),
        &file,
        quoted(&[program().into(), "merge".into()]),
    )?;
    let (first, Shard { asked, .. }) = &shards[0];
    let unknown = Failure::BadInput(format!(
        "{first}: line 1: this version of hadr cannot merge the stored command"
    ));
    let Some(mut command) = stored_command(asked) else { return Err(unknown) };
    let MergeArgs { folder, ci, output, .. } = args;
    let is_compare = matches!(command, Command::Compare(_));
    let unheard = [
        (
            "--junit or --sarif",
            ci.is_asked() && !is_compare && !matches!(command, Command::Fuzz(_)),
        ),
        ("--prices", folder.prices.is_some() && !is_compare),
        ("--format json", output.format == Format::Json && matches!(command, Command::Sweep(_))),
    ];
    if let Some((flag, _)) = unheard.iter().find(|(_, is_unheard)| *is_unheard) {
        return Err(Failure::BadInput(format!(
            "{first}: the command that wrote this shard does not support {flag}"
        )));
    }
    if let Command::Compare(asked) = &mut command {
        let prices = folder.prices.clone().or(asked.folder.prices.take());
        (asked.parts.merged, asked.folder, asked.output) =
            (shards, FolderArgs { prices, ..folder }, output);
        asked.ci = ci;
    } else if let Command::Sweep(asked) = &mut command {
        (asked.parts.merged, asked.out, asked.style) = (shards, folder.out, output.style);
    } else if let Command::Years(asked) = &mut command {
        (asked.parts.merged, asked.out, asked.output) = (shards, folder.out, output);
    } else if let Command::Fuzz(asked) = &mut command {
        asked.ci = ci;
        (asked.parts.merged, asked.out, asked.output) = (shards, folder.out, output);
    } else {
        return Err(unknown);
    }
    dispatch(command, registry)
}
