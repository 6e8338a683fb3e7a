//! `hadr import`: converts upstream configuration files into a scenario.

use std::path::PathBuf;

use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches};
use hadr_assess::sole_servers::saved_scenario;
use hadr_core::model::Registry;
use hadr_import::{FileFlag, HOSTS, INVENTORY, Inputs};
use hadr_report::check::import_summary::summary;
use hadr_report::check::text::label;
use hadr_scenario::Vocabulary;

use super::common::{print, print_stderr};
use super::{Failure, Outcome};
use crate::Error;
use crate::cluster_input::{ClusterInput, inspect};
use crate::files::authorship::Kind;
use crate::files::stamp::stamped;
use crate::files::write_file;
use hadr_integrations::IMPORTERS;

/// The flags of all registered importers, followed by the options that they share.
pub(super) struct UpstreamArgs(Inputs);

fn file_flags() -> impl Iterator<Item = &'static FileFlag> {
    IMPORTERS.iter().flat_map(|importer| importer.flags).chain([&HOSTS, &INVENTORY])
}

/// The long name of a flag, which is also its argument ID.
fn long_name(flag: &FileFlag) -> &'static str {
    flag.name.trim_start_matches('-')
}

impl UpstreamArgs {
    pub(super) fn with_paths(&self, paths: &[String]) -> ClusterInput {
        ClusterInput { paths: paths.to_vec(), flagged: self.0.clone() }
    }
}

impl Args for UpstreamArgs {
    fn augment_args(command: Command) -> Command {
        let arg = |name: &'static str, help: &'static str| {
            Arg::new(name).long(name).value_name("FILE").help(help).help_heading("Configuration")
        };
        let files = file_flags().map(|flag| {
            let action = if flag.is_repeatable { ArgAction::Append } else { ArgAction::Set };
            arg(long_name(flag), flag.help).action(action)
        });
        command.args(files).args([
            arg(
                "cluster",
                "Cluster to read from a Cloudera Manager deployment or from Strimzi manifests",
            )
            .value_name("NAME"),
            arg("profile", "Hadoop version to model: hadoop-3.3 or hadoop-3.4").value_name("NAME"),
        ])
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for UpstreamArgs {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let mut inputs = Inputs::default();
        for flag in file_flags() {
            for path in matches.get_many::<String>(long_name(flag)).into_iter().flatten() {
                inputs.add(flag.name, path);
            }
        }
        inputs.cluster = matches.get_one::<String>("cluster").cloned();
        inputs.profile = matches.get_one::<String>("profile").cloned();
        Ok(UpstreamArgs(inputs))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}

/// Convert a cluster's configuration files into a scenario
///
/// Reads the files of HDFS, ZooKeeper, Hive, Impala and their databases and load balancers, a saved
/// /conf page, an Ambari blueprint or a Cloudera Manager export. Each is recognised by its content;
/// use a flag to state a file's kind yourself. A summary is printed on standard error.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
pub(super) struct ImportArgs {
    /// Configuration folders, archives (zip, tar, tar.gz) or files
    #[arg(value_name = "PATH")]
    paths: Vec<String>,

    #[command(flatten)]
    upstream: UpstreamArgs,

    /// Write the scenario to this file instead of standard output
    #[arg(short, long, value_name = "FILE")]
    pub(super) output: Option<PathBuf>,

    /// Do not print the summary
    #[arg(long)]
    quiet: bool,

    /// List every file, note and unused key in the summary
    #[arg(long, conflicts_with = "quiet")]
    verbose: bool,
}

pub(super) fn run(args: &ImportArgs, registry: &Registry) -> Outcome {
    let input = args.upstream.with_paths(&args.paths);
    if input.is_empty() {
        let message = "nothing to import: give a folder such as /etc/hadoop/conf, an archive, or \
                       files with or without flags such as --hdfs-site";
        return Err(Failure::BadInput(message.to_string()));
    }
    let inspection = inspect(&input, &[], Vocabulary::of(registry))
        .map_err(|error| Failure::BadInput(error.to_string()))?;
    let Some(import) = &inspection.source.import else {
        let message = "this is already a scenario; pass it to `hadr check` or `hadr compare`";
        return Err(Failure::BadInput(format!("{}: {message}", input.title())));
    };

    if !args.quiet {
        print_stderr(&summary(&inspection, import, args.verbose));
        for lost in inspection.lost_by_import().map_err(Error::from)? {
            let (id, title, severity) = (lost.rule.id, lost.rule.title, label(lost.rule.severity));
            print_stderr(&format!(
                "{severity}: {title} ({id}); the scenario behaves as if this were fixed; run `hadr \
                 check` on the original files for details"
            ));
        }
    }

    let text = saved_scenario(&inspection, &import.imported).map_err(Error::from)?;
    // Standard output has the stamp too, because it may be redirected to a file.
    let scenario = stamped(Kind::Scenario, &text, None);
    match &args.output {
        None => print(&scenario),
        Some(path) => write_file(path, scenario)?,
    }
    Ok(())
}
