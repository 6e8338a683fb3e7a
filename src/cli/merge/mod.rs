//! `hadr merge`: checks that shard files form one complete campaign, then finishes its command with
//! their results.

mod counts;
mod records;

use std::path::PathBuf;

use clap::{Args, Parser};
use hadr_core::model::Registry;
use hadr_fuzz::VERSION;
use hadr_report::command_line::{CommandLine, unquoted};
use hadr_report::shard::Shard;
use hadr_report::versions::Versions;
use hadr_scenario::Vocabulary;
use hadr_scenario::syntax::plain_text::printable;
use serde_json::{Value, json};

use super::ci::CiArgs;
use super::common::{Format, OutputArgs, print_stderr};
use super::compare::FolderArgs;
use super::{Cli, Command, Failure, Outcome, dispatch, outputs};
use crate::checkpoint::input_hash;
use crate::files::Disk;
use crate::mode::Mode;
use crate::stored::read_shard;
use crate::stored::snapshot::Snapshot;

/// The maximum number of missing shards listed in an error.
const MISSING_LISTED_MAX: usize = 20;

/// Merge the shards written by `compare`, `sweep`, `years` or `fuzz` with --shard
///
/// The result is byte-identical to running the whole campaign on one machine. Scenario files that
/// are present must be unchanged, and `fuzz` needs them at their original paths.
///
/// A complete set from an earlier release gives that release's figures, without timelines.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
#[command(mut_arg("out", |out| {
    out.default_value("reports/out/merged").help("Directory for the merged results")
}))]
pub(super) struct MergeArgs {
    /// All shard files of one campaign, in any order
    #[arg(required = true, value_name = "SHARD")]
    shards: Vec<PathBuf>,

    /// Print what --details adds to the output of `compare` or `fuzz`
    #[arg(long, help_heading = "Output")]
    details: bool,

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

/// The part of a shard header that all shards of a campaign must share.
fn identity(header: &Value) -> Value {
    let mut fields = header.as_object().cloned().unwrap_or_default();
    // The input hashes cover everything in these files that affects a run.
    fields.insert("sources".into(), header["sources"]["lacks_copies"].clone());
    Value::Object(fields)
}

/// Names what differs between the headers of two shards.
fn differences(one: &Shard, other: &Shard) -> String {
    let [left, right] = [one, other].map(|shard| Versions::of(&shard.asked));
    let versions = left.differences(&right).into_iter();
    let mut all = Vec::from_iter(versions.map(|(name, [a, b])| format!("{name}: {a} and {b}")));
    let [left, right] = [one, other].map(|shard| identity(&shard.asked));
    let fields = [("command", "commands"), ("inputs", "input files"), ("sources", "releases")];
    let differing = fields.into_iter().filter(|(field, _)| left[field] != right[field]);
    all.extend(differing.map(|(_, name)| format!("different {name}")));
    all.extend((one.part.of != other.part.of).then(|| "different shard counts".to_string()));
    all.join(", ")
}

/// Reads and validates all shards of one campaign. Returns them in order, with their paths.
fn gather(paths: &[PathBuf], vocabulary: &Vocabulary) -> Result<Vec<(String, Shard)>, Failure> {
    let mut shards = Vec::new();
    for path in paths {
        let path = path.display().to_string();
        let shard = read_shard(&path, vocabulary)?;
        shards.push((path, shard));
    }
    shards.sort_by_key(|(_, shard)| shard.part);
    let (first, Shard { asked: header, part, .. }) = &shards[0];
    let expected = identity(header);
    for (path, shard) in &shards {
        let is_same_campaign = identity(&shard.asked) == expected;
        if !is_same_campaign || shard.part.of != part.of {
            let differences = differences(shard, &shards[0].1);
            return Err(Failure::BadInput(format!(
                "{path} and {first} belong to different campaigns ({differences}); all shards \
                 need the same command, input files, shard count and hadr version"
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
    let shards = gather(&args.shards, &Vocabulary::of(&registry));
    let shards = args.ci.report_on_error(shards, &file, CommandLine::new("merge").quoted())?;
    let (first, Shard { asked: stored, .. }) = &shards[0];
    let unknown = Failure::BadInput(format!(
        "{first}: line 1: this version of hadr cannot merge the stored command"
    ));
    let Some(mut command) = stored_command(stored) else { return Err(unknown) };
    let MergeArgs { details, folder, ci, output, .. } = args;
    let is_compare = matches!(command, Command::Compare(_));
    let unsupported = [
        (
            "--junit or --sarif",
            ci.is_requested() && !is_compare && !matches!(command, Command::Fuzz(_)),
        ),
        ("--prices", folder.prices.is_some() && !is_compare),
    ];
    if let Some((flag, _)) = unsupported.iter().find(|(_, is_unsupported)| *is_unsupported) {
        return Err(Failure::BadInput(format!(
            "{first}: the command that wrote this shard does not support {flag}"
        )));
    }
    let (header, mut snapshot) = (stored.clone(), Snapshot::of(first, stored)?);
    snapshot.files.retain(|path, _| Some(path) != folder.prices.as_ref());
    let (versions, is_fuzz) = (Versions::of(&header), matches!(command, Command::Fuzz(_)));
    let is_other_release = snapshot.lacks_copies
        || versions != Versions::current(&registry)
        || is_fuzz && header["inputs"][1] != VERSION;
    if is_other_release {
        announce_release(&versions, &registry, &output);
    }
    let parts = if let Command::Compare(stored) = &mut command {
        stored.mode = Mode::recorded_in(first, &header)?;
        let prices = folder.prices.clone().or(stored.folder.prices.take());
        (stored.folder, stored.output, stored.ci) = (FolderArgs { prices, ..folder }, output, ci);
        stored.details = details;
        &mut stored.parts
    } else if let Command::Sweep(stored) = &mut command {
        (stored.out, stored.output, stored.cache) = (folder.out, output, folder.cache);
        &mut stored.parts
    } else if let Command::Years(stored) = &mut command {
        (stored.out, stored.output) = (folder.out, output);
        &mut stored.parts
    } else if let Command::Fuzz(stored) = &mut command {
        (stored.out, stored.output, stored.ci) = (folder.out, output, ci);
        stored.details = details;
        &mut stored.parts
    } else {
        return Err(unknown);
    };
    (parts.merged, parts.other_release) = (shards, is_other_release.then_some(versions));
    if is_other_release {
        snapshot.apply(|| merge_other_release(command, &header, registry))
    } else if !is_fuzz && needs_stored_files(&snapshot, &header) {
        snapshot.apply(|| dispatch(command, registry))
    } else {
        // Reports give lines of the real files, and findings include them.
        dispatch(command, registry)
    }
}

/// Whether a file is missing, or the redacted command may refer to fencing commands in one.
fn needs_stored_files(snapshot: &Snapshot, header: &Value) -> bool {
    !snapshot.files.keys().all(|path| Disk::has_file(path))
        || header["command"].to_string().contains("[redacted")
            && header.to_string().contains("hadr.fencing.shell.outcomes")
}

fn announce_release(versions: &Versions, registry: &Registry, output: &OutputArgs) {
    let mut label = format!(
        "Simulated by hadr {}, not by this build. Results that need a new simulation are omitted.",
        printable(&versions.version)
    );
    for (name, [before, now]) in versions.differences(&Versions::current(registry)) {
        label += &format!("\n  {}", printable(&format!("{name}: version {before}, now {now}")));
    }
    match output.format {
        Format::Text if !output.style.quiet => output.print(&format!("{label}\n\n")),
        Format::Text | Format::Json => print_stderr(&label),
    }
}

fn merge_other_release(command: Command, header: &Value, registry: Registry) -> Outcome {
    if let Command::Fuzz(args) = &command {
        return counts::run(args, header, registry);
    }
    if Snapshot::applied().lacks_copies {
        outputs::prepare(&command, &registry)?;
        let is_original = |hashes: Vec<u64>| header["inputs"] == json!(hashes);
        if let Command::Compare(args) = &command {
            let grid = args.grid(&registry).map(|grid| grid.scenarios).unwrap_or_default();
            if !is_original(grid.iter().flatten().map(|scenario| input_hash(scenario)).collect()) {
                return records::compare(args, &registry);
            }
        } else if let Command::Sweep(args) = &command
            && !args.screen
        {
            let grid = args.spec().grid(&Vocabulary::of(&registry));
            if !is_original(grid.iter().flat_map(|grid| &grid.scenarios).map(input_hash).collect())
            {
                return records::sweep(args, &registry);
            }
        }
    }
    dispatch(command, registry)
}
