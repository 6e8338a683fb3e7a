//! The Metastore's databases: MySQL, MariaDB and Orchestrator, and PostgreSQL under Patroni.

pub(crate) mod gaps;
pub(crate) mod image;
pub(crate) mod mysql_servers;
pub(crate) mod patroni;
mod patroni_clusters;
pub(crate) mod patroni_image;

use hadr_import::FileFlag;
use hadr_import::formats::lines::Line;
use hadr_import::formats::options::GROUPS;
use hadr_import::hadoop::DATABASE;
use hadr_import::hadoop::flags::{MY_CNF, PATRONI_YML};
use hadr_import::importer::FileKind;
use hadr_import::importer::cluster::Cluster;
use hadr_rdbms::keys::{GROUP_NAME, SYNC_BINLOG};

use super::rules::databases::UNSYNCED_BY_DEFAULT;

pub(crate) const ORCHESTRATOR_CONF: FileFlag =
    FileFlag::single("--orchestrator-conf", "orchestrator.conf.json for MySQL failover");

pub(crate) const MY_CNF_FILE: FileKind = FileKind {
    is_idle: |sample| !sample.is_given && !is_my_cnf(sample.text),
    is_combined: true,
    ..FileKind::named(MY_CNF, &["my.cnf"])
};
pub(crate) const PATRONI_FILE: FileKind = FileKind {
    is_idle: |sample| !sample.is_given && is_for_another_program(sample.text),
    is_combined: true,
    ..FileKind::named(PATRONI_YML, &["patroni.yml"])
};
pub(crate) const ORCHESTRATOR_FILE: FileKind =
    FileKind::named(ORCHESTRATOR_CONF, &["orchestrator.conf.json"]);

/// The model's profile syncs the binlog, as MySQL does by default, but MariaDB's default is not to.
///
/// That matters only with a binlog, which MariaDB omits by default: InnoDB then syncs each commit
/// itself. Replication needs one, even if these files do not show the option.
pub(crate) fn assume_unsynced_binlog(
    lines: &[Line],
    servers: &[mysql_servers::MysqlServer],
    cluster: &mut Cluster,
) {
    let has = |key: &str| lines.iter().any(|line| line.key == key);
    let is_mariadb = !cluster.is_mysql && !cluster.is_postgres && !has(GROUP_NAME.name);
    if is_mariadb && (has("log_bin") || 1 < cluster.count(DATABASE)) {
        cluster.assumed_settings.push(("mysql", SYNC_BINLOG.name, "0"));
        // The servers share one simulated value, and any of them may become the primary.
        if let Some(place) = mysql_servers::left_at_default(servers, lines, SYNC_BINLOG.name) {
            cluster.imposed_settings.push(("mysql", SYNC_BINLOG.name, "0"));
            let note = "only other servers' files set sync_binlog; using MariaDB's default of 0 \
                        for all servers";
            cluster.note(place, note);
            UNSYNCED_BY_DEFAULT.report(cluster, place);
        } else if !has(SYNC_BINLOG.name) {
            let anchor = lines.iter().find(|line| line.key == "log_bin").or(lines.first());
            UNSYNCED_BY_DEFAULT.report(cluster, anchor.map(|line| line.place).unwrap_or_default());
        }
    }
}

pub(crate) fn is_my_cnf(text: &str) -> bool {
    let text = text.to_lowercase();
    let mut groups =
        text.lines().filter_map(|line| line.trim().strip_prefix('[')?.split(']').next());
    let is_version = |c: char| c.is_ascii_digit() || ".-".contains(c);
    groups.any(|group| GROUPS.contains(&group.trim().trim_end_matches(is_version)))
}

pub(crate) fn is_patroni_yml(text: &str) -> bool {
    // In the middle of a text, such as a diagram's label, the word is no key. A file that is
    // generated from variables joins the steps of a key with dots.
    let fields = || text.split(['\n', ',', '{', '.']).filter_map(|field| field.split_once(':'));
    let marks = [' ', '\t', '"', '\u{feff}'];
    let has = |key: &str| fields().any(|(name, _)| name.trim_matches(marks) == key);
    ["dcs", "restapi", "connect_address", "loop_wait", "nofailover"].into_iter().any(has)
        || has("postgresql") && ["scope", "parameters", "data_dir"].into_iter().any(has)
}

/// Whether a `patroni.yml` is only about Patroni, as Prometheus's alert rules or a playbook are.
fn is_for_another_program(text: &str) -> bool {
    let is_foreign = |line: &str| {
        ["groups:", "scrape_configs:", "- "].iter().any(|start| line.starts_with(start))
    };
    let mut lines = text
        .lines()
        .filter(|it| !it.trim().is_empty() && !it.starts_with('#') && it.trim() != "---");
    lines.next().is_some_and(is_foreign) && !is_patroni_yml(text)
}

pub(crate) fn is_orchestrator_conf(text: &str) -> bool {
    let starts = [
        "MySQLTopology",
        "MySQLOrchestrator",
        "Recover",
        "InstancePoll",
        "FailureDetection",
        "FailMaster",
        "DelayMaster",
        "ApplyMySQL",
    ];
    let has = |start: &str| text.contains(&format!("\"{start}"));
    // In other cases only Orchestrator's own names count: many files have a key like "recovery".
    starts.into_iter().any(has) || text.to_lowercase().contains("\"recovermasterclusterfilters")
}
