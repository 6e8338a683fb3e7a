//! Merge: the parts of a campaign, which ran anywhere, made one again.
//!
//! Here: that they are all there and of one campaign, whose command then goes on with them.
//! Never here: what is in a part (`parts`).
//! Modelled on: `coverage combine`; DESIGN 8.

use std::path::PathBuf;

use clap::{Args, Parser};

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

/// Merge the parts of a campaign that `compare`, `sweep`, `years` or `fuzz` ran with --shard
///
/// Gives the same bytes as the campaign on one machine. Run it where the scenario files are.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
#[command(mut_arg("out", |out| {
    out.default_value("reports/out/merged").help("Write there what the campaign writes")
}))]
pub(super) struct MergeArgs {
    /// All files of one campaign, in any order
    #[arg(required = true, value_name = "SHARD")]
    shards: Vec<PathBuf>,

    #[command(flatten)]
    folder: FolderArgs,

    #[command(flatten)]
    pub(super) ci: CiArgs,

    #[command(flatten)]
    output: OutputArgs,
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
    for (path, shard) in &shards {
        if shard.asked != *asked || shard.part.of != part.of {
            return Err(Failure::BadInput(format!("{path} and {first} are of two campaigns")));
        }
    }
    let of = part.of;
    let missing = (1..=of).filter(|nth| !shards.iter().any(|(_, shard)| shard.part.nth == nth - 1));
    let mut missing =
        missing.map(|nth| format!("part {nth} of {of} is missing: --shard {nth}/{of}"));
    let mut told: Vec<String> = missing.by_ref().take(MISSING_TOLD).collect();
    told.extend(missing.next().map(|_| "and more".to_string()));
    if !told.is_empty() {
        return Err(Failure::BadInput(told.join("\n       ")));
    }
    if shards.len() as u64 != of {
        return Err(Failure::BadInput(format!(
            "{of} parts make the whole, here are {}",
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
    let unknown =
        Failure::BadInput(format!("{first}: line 1: it is of no campaign of this version"));
    let words = asked["command"].as_str().and_then(unquoted).unwrap_or_default();
    let Ok(Cli { mut command }) = Cli::try_parse_from(words) else { return Err(unknown) };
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
        return Err(Failure::BadInput(format!("{first}: its campaign has no {flag}")));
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
