//! `hadr import`: converts upstream configuration files into a scenario.

use std::path::PathBuf;

use clap::Args;
use hadr_core::model::Registry;
use hadr_import::{Files, import};
use hadr_scenario::Vocabulary;

use super::check::lost_by_import;
use super::common::{print, print_stderr, write_files};
use super::files::Disk;
use super::{Failure, Outcome};

/// The operator's own files.
#[derive(Args)]
pub(super) struct UpstreamArgs {
    /// hdfs-site.xml (repeatable; later files take precedence)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    hdfs_site: Vec<String>,

    /// core-site.xml (repeatable; later files take precedence)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    core_site: Vec<String>,

    /// hive-site.xml of the Hive Metastore (repeatable; later files take precedence)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    hive_site: Vec<String>,

    /// Container environment variables (HDFS-SITE.XML_key=value) in an env file, or in a ConfigMap
    /// or Compose file ending in .yaml or .yml (repeatable)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    env_file: Vec<String>,

    /// my.cnf of the Metastore database (repeatable; files are read in order)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    my_cnf: Vec<String>,

    /// patroni.yml (repeat for each PostgreSQL member)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    patroni_yml: Vec<String>,

    /// orchestrator.conf.json for MySQL failover
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    orchestrator_conf: Option<String>,

    /// haproxy.cfg of the load balancer for Metastores, Impala daemons or databases
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    haproxy_cfg: Option<String>,

    /// keepalived.conf for the Metastore's virtual IP address or LVS load balancer
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    keepalived_conf: Option<String>,

    /// Flag file of impalad, statestored or catalogd (repeatable)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    impala_flags: Vec<String>,

    /// zoo.cfg of the ZooKeeper ensemble
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    zoo_cfg: Option<String>,

    /// Hosts file, or a topology table (`host /site/rack`)
    #[arg(long, value_name = "FILE", help_heading = "Configuration")]
    hosts: Option<String>,

    /// Hadoop version to model: hadoop-3.3 or hadoop-3.4
    #[arg(long, value_name = "NAME", help_heading = "Configuration")]
    profile: Option<String>,
}

impl UpstreamArgs {
    /// Returns `None` unless a configuration file other than `--hosts` was given.
    pub(super) fn files(&self) -> Option<Files> {
        let files = Files {
            core_site: self.core_site.clone(),
            hdfs_site: self.hdfs_site.clone(),
            hive_site: self.hive_site.clone(),
            env_file: self.env_file.clone(),
            my_cnf: self.my_cnf.clone(),
            patroni_yml: self.patroni_yml.clone(),
            orchestrator_conf: self.orchestrator_conf.clone(),
            haproxy_cfg: self.haproxy_cfg.clone(),
            keepalived_conf: self.keepalived_conf.clone(),
            impala_flags: self.impala_flags.clone(),
            zoo_cfg: self.zoo_cfg.clone(),
            hosts: self.hosts.clone(),
            profile: self.profile.clone(),
        };
        files.flags().iter().any(|(flag, _)| *flag != "--hosts").then_some(files)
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
    output: Option<PathBuf>,

    /// Do not list notes and unused keys on standard error
    #[arg(long)]
    quiet: bool,
}

pub(super) fn run(args: &ImportArgs, registry: &Registry) -> Outcome {
    let files = args.upstream.files().ok_or_else(|| {
        let message = "nothing to import: give --hdfs-site, --core-site, --hive-site, --env-file, \
                       --zoo-cfg, --my-cnf, --patroni-yml, --orchestrator-conf, --haproxy-cfg, \
                       --keepalived-conf or --impala-flags";
        Failure::BadInput(message.to_string())
    })?;
    let imported = import(&files, &Disk, &Vocabulary::of(registry))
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
