//! `hadr import`: converts upstream configuration files into a scenario.

use std::path::PathBuf;

use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches};
use hadr_core::model::Registry;
use hadr_import::{FileFlag, Inputs, import_with};
use hadr_scenario::Vocabulary;

use super::check::lost_by_import;
use super::common::{print, print_stderr, write_files};
use super::files::Disk;
use super::{Failure, Outcome};
use crate::systems::IMPORTERS;

/// The flags of all registered importers, followed by `--hosts` and `--profile`.
pub(super) struct UpstreamArgs(Inputs);

fn file_flags() -> impl Iterator<Item = &'static FileFlag> {
    IMPORTERS.iter().flat_map(|importer| importer.flags)
}

/// The long name of a flag, which is also its argument ID.
fn long_name(flag: &FileFlag) -> &'static str {
    flag.name.trim_start_matches('-')
}

impl UpstreamArgs {
    /// The IDs of all these arguments.
    pub(super) fn ids() -> impl Iterator<Item = &'static str> {
        file_flags().map(long_name).chain(["hosts", "profile"])
    }

    /// Returns `None` unless a configuration file other than `--hosts` was given.
    pub(super) fn files(&self) -> Option<Inputs> {
        self.0.files().next().map(|_| self.0.clone())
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
            arg("hosts", "Hosts file, or a topology table (`host /site/rack`)"),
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
        inputs.hosts = matches.get_one::<String>("hosts").cloned();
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
/// Reads hdfs-site.xml, core-site.xml, hive-site.xml, zoo.cfg, my.cnf, patroni.yml,
/// orchestrator.conf.json, haproxy.cfg, keepalived.conf, Impala flag files and container
/// environment variables. Assumptions and unused keys are listed on standard error.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
pub(super) struct ImportArgs {
    #[command(flatten)]
    upstream: UpstreamArgs,

    /// Write the scenario to this file instead of standard output
    #[arg(short, long, value_name = "FILE")]
    pub(super) output: Option<PathBuf>,

    /// Do not list notes and unused keys on standard error
    #[arg(long)]
    quiet: bool,
}

pub(super) fn run(args: &ImportArgs, registry: &Registry) -> Outcome {
    let files = args.upstream.files().ok_or_else(|| {
        let flags = Vec::from_iter(file_flags().map(|flag| flag.name)).join(", ");
        Failure::BadInput(format!("nothing to import: give at least one of {flags}"))
    })?;
    let imported = import_with(IMPORTERS, &files, &Disk, &Vocabulary::of(registry))
        .map_err(|diagnostic| Failure::BadInput(diagnostic.to_string()))?;
    if !args.quiet {
        for note in &imported.notes {
            print_stderr(&format!("note: {note}"));
        }
        for unused in &imported.unused {
            print_stderr(&format!("unused: {unused}"));
        }
        for lost in lost_by_import((files, imported.clone()), Vocabulary::of(registry))? {
            let (id, title) = (lost.rule.id, lost.rule.title);
            print_stderr(&format!(
                "critical: {title} ({id}); the scenario behaves as if this were fixed; run `hadr \
                 check` on the original files for details"
            ));
        }
    }
    match &args.output {
        None => print(&imported.toml),
        Some(path) => {
            let name = path.file_name().map(|name| name.to_string_lossy().into_owned());
            let name = name.ok_or_else(|| {
                Failure::BadInput(format!("{}: --output needs a file name", path.display()))
            })?;
            let folder = path.parent().unwrap_or(std::path::Path::new("."));
            write_files(folder, &[(name, imported.toml.into_bytes())])?;
        }
    }
    Ok(())
}
