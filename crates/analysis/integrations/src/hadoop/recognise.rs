//! Recognises the files of Hadoop and of the systems that share its importer.

use hadr_import::FileFlag;
use hadr_import::discover::recognise::{Sample, Syntax, is_host, is_named};
use hadr_import::formats::xml::Property;
use hadr_import::formats::{host_files, json, xml};
use hadr_import::hadoop::RPC;
use hadr_import::hadoop::flags::{
    CLUSTER_EXPORT, CORE_SITE, ENV_FILE, HBASE_SITE, HDFS_RBF_SITE, HDFS_SITE, HIVE_SITE,
    IMPALA_FLAGS, MY_CNF, PATRONI_YML, WORKERS, YARN_SITE, ZOO_CFG,
};
use hadr_import::hadoop::identity::properties;

use super::stack;
use crate::hadoop::exports;
use crate::impala::import::{defaults, flag_names, is_impala_file};
use crate::keepalived::import::{KEEPALIVED_CONF, is_keepalived_conf};
use crate::proxy::import::{HAPROXY_CFG, haproxy, is_haproxy_cfg};
use crate::rdbms::import::{ORCHESTRATOR_CONF, is_my_cnf, is_orchestrator_conf, is_patroni_yml};
use crate::zookeeper::import::is_zoo_cfg;

/// Key prefixes that identify a site file, the most telling first.
const SITE_KEYS: [(&[&str], FileFlag); 8] = [
    (&["dfs.nameservices", "dfs.ha.", RPC], HDFS_SITE),
    (&["hive.metastore.", "metastore.", "javax.jdo.", "hive.server2."], HIVE_SITE),
    (&["hbase.rootdir", "hbase.wal.dir"], HBASE_SITE),
    (&["dfs.namenode.", "dfs.journalnode.", "dfs.qjournal.", "dfs.datanode."], HDFS_SITE),
    (&["dfs.client.", "dfs.replication", "dfs.image.", "dfs.block", "dfs.heartbeat"], HDFS_SITE),
    (&["fs.default", "fs.viewfs.", "fs.trash.", "ha.", "ipc.", "net.topology."], CORE_SITE),
    (&["yarn.resourcemanager."], YARN_SITE),
    (&["hbase.zookeeper.quorum", "hbase.cluster.distributed"], HBASE_SITE),
];

pub(super) fn by_content(sample: &Sample<'_>) -> Option<FileFlag> {
    let Sample { path, text, is_given, syntax } = *sample;
    match syntax {
        Syntax::Empty | Syntax::Binary => None,
        Syntax::Json => json_kind(path, text, is_given),
        Syntax::Xml => site_kind(path, text),
        _ if defaults::is_defaults_file(text) => Some(IMPALA_FLAGS),
        // Scripts often contain the files that they generate.
        Syntax::Script => None,
        Syntax::Yaml | Syntax::Lines => line_kind(path, text, syntax == Syntax::Yaml),
    }
}

pub(crate) fn is_empty_site(sample: &Sample<'_>) -> bool {
    xml::parse(0, sample.text).is_ok_and(|steps| steps.is_empty())
}

pub(super) fn lacks_routers(sample: &Sample<'_>) -> bool {
    xml::parse(0, sample.text).is_ok() && !has_router_keys(&properties(sample.text))
}

fn json_kind(path: &str, text: &str, is_given: bool) -> Option<FileFlag> {
    let Ok(root) = json::read(0, text) else {
        // Let the reader report the syntax error.
        let is_known =
            ["\"host_groups\"", "\"hostRef\"", "\"isFinal\""].iter().any(|it| text.contains(it));
        return (is_given || is_known).then_some(CLUSTER_EXPORT);
    };
    let export = exports::is_export(&root).then_some(CLUSTER_EXPORT);
    export
        .or_else(|| site_kind(path, text))
        .or(is_orchestrator_conf(text).then_some(ORCHESTRATOR_CONF))
}

fn has_router_keys(properties: &[Property]) -> bool {
    properties
        .iter()
        .any(|property| property.name.starts_with(crate::hdfs::import::routers::PREFIX))
}

fn site_kind(path: &str, text: &str) -> Option<FileFlag> {
    let properties = properties(text);
    let has = |prefix: &&str| properties.iter().any(|property| property.name.starts_with(prefix));
    if has_router_keys(&properties) && (is_named(path, &["rbf"]) || !has(&RPC)) {
        return Some(HDFS_RBF_SITE);
    }
    let by_keys = SITE_KEYS.iter().find(|(prefixes, _)| prefixes.iter().any(has));
    let is_other_service =
        is_named(path, &["mapred", "tez", "httpf", "km", "rbf", "ranger", "oozie"]);
    by_keys.map(|(_, flag)| *flag).filter(|_| !is_other_service)
}

fn line_kind(path: &str, text: &str, is_yaml: bool) -> Option<FileFlag> {
    let has = |words: &[&str]| words.iter().any(|word| text.contains(word));
    let names_impala = is_named(path, &["impala", "impalad", "catalogd", "statestored"])
        || flag_names(text).any(|flag| {
            ["state_store", "statestore", "catalog"].iter().any(|it| flag.contains(it))
        });
    let kinds = [
        (has(&["CORE-SITE.XML_", "HDFS-SITE.XML_", "HIVE-SITE.XML_"]), ENV_FILE),
        (is_patroni_yml(text), PATRONI_YML),
        (
            is_my_cnf(text) && (has(&["[mysqld", "[mariadb", "[galera"]) || path.ends_with(".cnf")),
            MY_CNF,
        ),
        (is_keepalived_conf(text), KEEPALIVED_CONF),
        (is_haproxy_cfg(text) && stack::has_known_backends(&haproxy::read(0, text)), HAPROXY_CFG),
        (is_zoo_cfg(text), ZOO_CFG),
        (is_impala_file(text) && names_impala, IMPALA_FLAGS),
        (is_worker_list(path, text), WORKERS),
    ];
    let fits = |flag: &FileFlag| !is_yaml || [ENV_FILE, PATRONI_YML].contains(flag);
    kinds.into_iter().find(|(matches, flag)| *matches && fits(flag)).map(|(_, flag)| flag)
}

fn is_worker_list(path: &str, text: &str) -> bool {
    is_named(path, &["worker", "slave", "datanode"])
        && !is_named(path, &["exclude", "pid", "decommission"])
        && host_files::read_workers(0, text).iter().all(|(host, _)| is_host(host))
}
