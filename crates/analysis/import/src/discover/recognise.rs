//! Decides which kind of configuration a file holds.
//!
//! A file with a standard name has that kind whatever it contains, because the daemons would load
//! it. A list of workers also needs a telling name, since other host lists look the same.

use std::collections::BTreeSet;

use hadr_scenario::syntax::diagnostic::SourcePos;

use super::select::Candidate;
use crate::cluster::RPC;
use crate::display::file_name;
use crate::environment::property_lines;
use crate::flags::{
    BACKUP_MASTERS, CLUSTER_EXPORT, CORE_SITE, ENV_FILE, HAPROXY_CFG, HBASE_SITE, HDFS_RBF_SITE,
    HDFS_SITE, HIVE_SITE, HOSTS, IMPALA_FLAGS, INVENTORY, KEEPALIVED_CONF, MY_CNF,
    ORCHESTRATOR_CONF, PATRONI_YML, REGIONSERVERS, WORKERS, YARN_SITE, ZOO_CFG,
};
use crate::inputs::FileFlag;
use crate::krb5::KRB5_CONF;
use crate::krb5_syntax::{is_configured, is_krb5_conf};
use crate::kubernetes::{ETCD_CONF, KUBE_FLAGS};
use crate::kubernetes_secrets::{self, defines_secret};
use crate::xml::{self, Property};
use crate::{
    conf_page, elasticsearch, exports, haproxy, host_files, impala_defaults, inventory, json,
    signatures, stack, text,
};

pub(super) const STANDARD_NAMES: [(&str, FileFlag); 22] = [
    (inventory::FILE_NAME, INVENTORY),
    ("core-site.xml", CORE_SITE),
    ("hdfs-site.xml", HDFS_SITE),
    ("hdfs-rbf-site.xml", HDFS_RBF_SITE),
    ("hive-site.xml", HIVE_SITE),
    ("hivemetastore-site.xml", HIVE_SITE),
    ("metastore-site.xml", HIVE_SITE),
    ("hiveserver2-site.xml", HIVE_SITE),
    ("krb5.conf", KRB5_CONF),
    ("yarn-site.xml", YARN_SITE),
    ("hbase-site.xml", HBASE_SITE),
    ("regionservers", REGIONSERVERS),
    ("backup-masters", BACKUP_MASTERS),
    ("zoo.cfg", ZOO_CFG),
    ("workers", WORKERS),
    ("slaves", WORKERS),
    ("my.cnf", MY_CNF),
    ("patroni.yml", PATRONI_YML),
    ("orchestrator.conf.json", ORCHESTRATOR_CONF),
    ("haproxy.cfg", HAPROXY_CFG),
    ("keepalived.conf", KEEPALIVED_CONF),
    ("topology.map", HOSTS),
];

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

/// Documents, programs, logs and key stores, which are not opened when found in a folder.
const OTHER_EXTENSIONS: [&str; 22] = [
    "md", "rst", "adoc", "html", "pdf", "png", "svg", "jar", "class", "so", "java", "py", "cmd",
    "log", "out", "keytab", "jks", "jceks", "pem", "key", "p12", "toml",
];

pub(super) const UNRELATED: &str = "not a file that hadr reads";

pub(super) fn by_name(path: &str) -> Option<FileFlag> {
    STANDARD_NAMES.iter().find(|(name, _)| *name == file_name(path)).map(|(_, flag)| *flag)
}

pub(super) fn has_other_extension(path: &str) -> bool {
    let extension = path.rsplit_once('.').map(|(_, extension)| extension);
    extension.is_some_and(|it| OTHER_EXTENSIONS.contains(&it)) && by_name(path).is_none()
}

/// Whether only its content suggests that a file is configuration, of a kind that lists servers.
pub(super) fn is_doubtful(file: &Candidate) -> bool {
    const EXTENSIONS: [&str; 8] =
        ["cfg", "cnf", "conf", "json", "properties", "xml", "yaml", "yml"];
    let extension = file_name(&file.path).rsplit_once('.').map_or("", |(_, extension)| extension);
    by_name(&file.path).is_none() && !EXTENSIONS.contains(&extension) && file.flag != HOSTS
}

/// Whether a word in the file's name is one of `words`, or its plural.
fn is_named(path: &str, words: &[&str]) -> bool {
    let name = file_name(path).to_lowercase();
    let mut own = name.split(|c: char| !c.is_ascii_alphabetic());
    own.any(|word| words.contains(&word.strip_suffix('s').unwrap_or(word)))
}

/// Why the name suggests that the file is not in use, if it does.
pub(super) fn inactive_reason(path: &str) -> Option<&'static str> {
    let ends = |ends: &[&str]| ends.iter().any(|end| path.ends_with(end));
    let backups = ["bak", "backup", "old", "orig", "rpmnew", "rpmsave", "dpkg"];
    if ends(&[".j2", ".jinja", ".jinja2", ".erb", ".template", ".tmpl", ".tpl"]) {
        Some("an unrendered template")
    } else if ends(&["~", "-default.xml", ".example", ".sample", "_sample.cfg"])
        || is_named(path, &backups) && by_name(path).is_none()
    {
        Some("a backup or sample")
    } else {
        file_name(path).contains(".cfg.dynamic").then_some("not named by dynamicConfigFile")
    }
}

/// Whether the file is a scenario of hadr's own.
pub fn is_scenario(path: &str, bytes: &[u8]) -> bool {
    const KEYS: [&str; 3] = ["topology", "include", "fault"];
    if by_name(path) == Some(INVENTORY) {
        return false;
    }
    if path.ends_with(".toml") || text::JSON_BYTES_MAX < bytes.len() {
        return path.ends_with(".toml");
    }
    let text = text::lossy(bytes);
    match text::is_json(&text) {
        true => {
            json::read(0, &text).is_ok_and(|root| KEYS.iter().any(|key| root.get(key).is_some()))
        }
        false => text
            .parse::<toml::Table>()
            .is_ok_and(|root| KEYS.iter().any(|key| root.contains_key(*key))),
    }
}

/// The file's kind, or the reason to skip it. `is_given` means that the user named this file.
pub(super) fn kind(path: &str, text: &str, is_given: bool) -> Result<FileFlag, &'static str> {
    let kind = apparent_kind(path, text, is_given);
    // A build file may contain the files that it generates, or be named after a role.
    if crate::scripts::is_build_file(path) {
        let has_variables = kind == Ok(ENV_FILE) && !property_lines(path, text).is_empty();
        if !has_variables {
            return Err(UNRELATED);
        }
    }
    if !defines_secret(text) {
        return kind;
    }
    // A Secret may hold a file of any kind. Only these readers can take the resources beside it
    // and leave it out.
    match kind {
        Ok(ETCD_CONF | KUBE_FLAGS) => kind,
        Ok(ENV_FILE) if !property_lines(path, text).is_empty() => kind,
        _ => Err(kubernetes_secrets::NOT_READ),
    }
}

fn apparent_kind(path: &str, text: &str, is_given: bool) -> Result<FileFlag, &'static str> {
    let is_idle = |flag| match flag {
        HIVE_SITE | YARN_SITE | HBASE_SITE => {
            xml::parse(0, text).is_ok_and(|steps| steps.is_empty())
        }
        HAPROXY_CFG => !is_given && !stack::has_known_backends(&haproxy::read(0, text)),
        KRB5_CONF => !is_given && !is_configured(text),
        HDFS_RBF_SITE => xml::parse(0, text).is_ok() && !has_router_keys(&properties(text)),
        MY_CNF => !is_given && !signatures::mysql(text),
        _ => false,
    };
    match by_name(path).or_else(|| crate::kubernetes::recognise(path, text)) {
        Some(flag) if is_idle(flag) => Err("no settings that hadr reads"),
        Some(flag) => Ok(flag),
        None if elasticsearch::is_node_file(path, text) => Ok(elasticsearch::NODE_FILE),
        None if text.trim().is_empty() => Err("empty"),
        None if text.contains('\0') => Err(UNRELATED),
        None if text::is_json(text) || path.ends_with(".json") => {
            json_kind(path, text, is_given).ok_or(UNRELATED)
        }
        None if text::is_xml(text) && text.contains("<topology>") && text.contains("<node") => {
            Ok(HOSTS)
        }
        None if text::is_xml(text) || is_given && text.contains("<property>") => {
            site_kind(path, text).ok_or(UNRELATED)
        }
        None => line_kind(path, text, is_given).ok_or(UNRELATED),
    }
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
        .or(signatures::orchestrator(text).then_some(ORCHESTRATOR_CONF))
}

/// The settings in a site file. For a malformed file, only their names.
pub(super) fn properties(text: &str) -> Vec<Property> {
    let parsed = match text::is_json(text) {
        true => Ok(conf_page::read_json(0, text).unwrap_or_default()),
        false => xml::parse(0, text).map(xml::properties),
    };
    let mut properties = parsed.unwrap_or_else(|_| {
        let names = text.split("<name>").skip(1).filter_map(|rest| rest.split('<').next());
        names.map(|name| Property::new(name.trim(), "", SourcePos::default())).collect()
    });
    if conf_page::is_page(&properties) {
        conf_page::keep_site_settings(&mut properties);
    }
    properties
}

fn has_router_keys(properties: &[Property]) -> bool {
    properties.iter().any(|property| property.name.starts_with(crate::routers::PREFIX))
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

fn line_kind(path: &str, text: &str, is_given: bool) -> Option<FileFlag> {
    if impala_defaults::is_defaults_file(text) {
        return Some(IMPALA_FLAGS);
    }
    // Scripts often contain the files that they generate.
    if text.starts_with("#!") || path.ends_with(".sh") {
        return None;
    }
    let has = |words: &[&str]| words.iter().any(|word| text.contains(word));
    let is_yaml = path.ends_with(".yml") || path.ends_with(".yaml");
    let names_impala = is_named(path, &["impala", "impalad", "catalogd", "statestored"])
        || signatures::flags(text).any(|flag| {
            ["state_store", "statestore", "catalog"].iter().any(|it| flag.contains(it))
        });
    let kinds = [
        (has(&["CORE-SITE.XML_", "HDFS-SITE.XML_", "HIVE-SITE.XML_"]), ENV_FILE),
        (signatures::patroni(text), PATRONI_YML),
        (
            signatures::mysql(text)
                && (has(&["[mysqld", "[mariadb", "[galera"]) || path.ends_with(".cnf")),
            MY_CNF,
        ),
        (is_krb5_conf(text) && is_configured(text), KRB5_CONF),
        (signatures::keepalived(text), KEEPALIVED_CONF),
        (
            signatures::haproxy(text) && stack::has_known_backends(&haproxy::read(0, text)),
            HAPROXY_CFG,
        ),
        (crate::kafka::is_mirror(text), crate::kafka::MIRROR),
        (crate::kafka::is_server(path, text), crate::kafka::SERVER),
        (crate::kafka::is_producer(path, text), crate::kafka::PRODUCER),
        (signatures::zookeeper(text), ZOO_CFG),
        (signatures::impala(text) && names_impala, IMPALA_FLAGS),
        (is_worker_list(path, text), WORKERS),
        (is_host_table(path, text, is_given), HOSTS),
    ];
    let fits = |flag: &FileFlag| !is_yaml || [ENV_FILE, PATRONI_YML].contains(flag);
    kinds.into_iter().find(|(matches, flag)| *matches && fits(flag)).map(|(_, flag)| flag)
}

fn is_host(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_alphanumeric() || "-.:%".contains(c))
}

fn is_worker_list(path: &str, text: &str) -> bool {
    is_named(path, &["worker", "slave", "datanode"])
        && !is_named(path, &["exclude", "pid", "decommission"])
        && host_files::read_workers(0, text).iter().all(|(host, _)| is_host(host))
}

/// A file that is named like a rack table counts even if it is invalid, so that this is reported.
fn is_host_table(path: &str, text: &str, is_given: bool) -> bool {
    let rows = || host_files::read_rows(0, text).unwrap_or_default();
    is_named(path, &["topology", "rack"])
        || text.contains("[network_topology]")
        || is_given && file_name(path) == "hosts"
        || !text.lines().any(|line| line.split('#').next().is_some_and(|it| it.contains('=')))
            && rows().first().is_some_and(|row| is_host(&row.names[0]))
}

/// The values that all copies of this file in one cluster have in common. Empty if unknown.
pub(super) fn cluster_identity(flag: FileFlag, text: &str) -> BTreeSet<String> {
    let prefix = match flag {
        HDFS_SITE => RPC,
        CORE_SITE => "fs.default",
        HIVE_SITE => "hive.metastore.uris",
        ZOO_CFG => {
            let servers = crate::properties::effective(0, text)
                .into_iter()
                .filter(|it| it.key.starts_with("server."));
            return servers
                .map(|line| line.value)
                .filter(|it| !it.starts_with("0.0.0.0"))
                .collect();
        }
        _ => return BTreeSet::new(),
    };
    let own = properties(text).into_iter().filter(|property| property.name.starts_with(prefix));
    own.map(|property| property.value.trim().trim_end_matches('/').to_string()).collect()
}
