//! Tells whether a text holds any setting of a given program.
//!
//! Most formats accept almost any text, so an empty or unrelated file would otherwise be imported
//! as a cluster with default settings.

use crate::impala_defaults;
use crate::options::GROUPS;

/// The first word of each line, such as a key or a keyword.
pub(crate) fn first_words(text: &str) -> impl Iterator<Item = &str> {
    let is_end = |c: char| c.is_whitespace() || "=:{".contains(c);
    text.lines().filter_map(move |line| line.trim_start().split(is_end).next())
}

pub(crate) fn is_zookeeper_server(key: &str) -> bool {
    key.to_lowercase().strip_prefix("server.").is_some_and(|id| id.parse::<u64>().is_ok())
}

pub(crate) fn zookeeper(text: &str) -> bool {
    const KEYS: [&str; 11] = [
        "tickTime",
        "initLimit",
        "syncLimit",
        "dataDir",
        "dataLogDir",
        "clientPort",
        "secureClientPort",
        "dynamicConfigFile",
        "minSessionTimeout",
        "maxSessionTimeout",
        "maxClientCnxns",
    ];
    first_words(text).any(|key| KEYS.contains(&key) || is_zookeeper_server(key))
}

pub(crate) fn mysql(text: &str) -> bool {
    let mut groups =
        text.lines().filter_map(|line| line.trim().strip_prefix('[')?.split(']').next());
    let is_version = |c: char| c.is_ascii_digit() || ".-".contains(c);
    groups.any(|group| GROUPS.contains(&group.trim().trim_end_matches(is_version)))
}

pub(crate) fn patroni(text: &str) -> bool {
    let has = |key: &str| text.contains(&format!("{key}:")) || text.contains(&format!("{key}\":"));
    ["dcs", "restapi", "connect_address", "loop_wait", "nofailover"].into_iter().any(has)
        || has("postgresql") && ["scope", "parameters", "data_dir"].into_iter().any(has)
}

pub(crate) fn orchestrator(text: &str) -> bool {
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
    starts.iter().any(|start| text.contains(&format!("\"{start}")))
}

pub(crate) fn haproxy(text: &str) -> bool {
    first_words(text).any(|word| ["listen", "backend"].contains(&word))
}

pub(crate) fn keepalived(text: &str) -> bool {
    first_words(text).any(|word| ["vrrp_instance", "virtual_server"].contains(&word))
}

/// The names in a gflags file.
pub(crate) fn flags(text: &str) -> impl Iterator<Item = &str> {
    let names =
        first_words(text).filter_map(|word| word.strip_prefix("--").or(word.strip_prefix('-')));
    names.filter(|name| name.starts_with(|c: char| c.is_ascii_lowercase()))
}

pub(crate) fn impala(text: &str) -> bool {
    let is_kudu = flags(text).any(|name| ["fs_wal_dir", "tserver_master_addrs"].contains(&name));
    impala_defaults::is_defaults_file(text) || flags(text).next().is_some() && !is_kudu
}

pub(crate) fn is_hive_key(key: &str) -> bool {
    ["hive.", "metastore.", "javax.jdo.", "datanucleus."].iter().any(|start| key.starts_with(start))
}
