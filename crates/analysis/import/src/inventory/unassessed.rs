//! Recognises the services that are not imported, from settings, file names and exports.

use std::collections::BTreeMap;

use hadr_scenario::syntax::diagnostic::{SourcePos, shortened};
use hadr_scenario::syntax::plain_text::printable;
use hadr_scenario::syntax::source::FileReader;
use hadr_text::{Phrase, StaticPhrase, phrase};

use super::coverage::{Bearing, UnassessedService};
use super::{Inventory, Location, left_out};
use crate::formats::host_files::is_loopback;
use crate::formats::{text, xml};
use crate::hadoop::NAMENODE;
use crate::importer::cluster::{Omission, sanitize_name};
use crate::importer::display::{file_name, name_list, one_line};
use crate::importer::draft::Draft;
use crate::{host_and_port, same_host};

const RANGER: StaticPhrase = StaticPhrase::verbatim("Ranger");
const KMS: StaticPhrase = StaticPhrase::verbatim("KMS");
const SENTRY: StaticPhrase = StaticPhrase::verbatim("Sentry");
const LDAP: StaticPhrase = StaticPhrase::verbatim("LDAP");
const ATLAS: StaticPhrase = StaticPhrase::verbatim("Atlas");
const OZONE: StaticPhrase = StaticPhrase::verbatim("Ozone");
const OBJECT_STORE: StaticPhrase = StaticPhrase::new("object storage", "对象存储");
const TIMELINE: StaticPhrase = StaticPhrase::verbatim("YARN Timeline Server");
const OTHER_HDFS: &str = "HDFS at";
pub const KERBEROS: StaticPhrase = StaticPhrase::verbatim("Kerberos KDC");
const KUDU: StaticPhrase = StaticPhrase::verbatim("Kudu");
/// The services that simulated daemons or their clients call.
const DEPENDENCIES: [StaticPhrase; 10] =
    [RANGER, KMS, SENTRY, LDAP, ATLAS, OZONE, OBJECT_STORE, TIMELINE, KERBEROS, KUDU];
/// The services that have a model, the role that shows its use, and the files that it needs.
const MODELLED: [(StaticPhrase, &str, StaticPhrase); 2] = [
    (KERBEROS, crate::hadoop::KDC, StaticPhrase::new("krb5.conf", " krb5.conf")),
    (KUDU, "kudu-master", StaticPhrase::new("its flag files", "它的启动选项文件")),
];
/// Bounds the note for a damaged export.
const SERVICES_MAX: usize = 200;
/// Bounds the note for a chart with thousands of resources. The JSON lists them all.
const NOTE_WIDTH: usize = 4_000;

/// Keys that name a plug-in, a provider or a mechanism.
const PLUGIN_KEYS: [&str; 17] = [
    "dfs.namenode.inode.attributes.provider.class",
    "dfs.namenode.authorization.provider.class",
    "hadoop.security.group.mapping",
    "hive.security.authorization.manager",
    "hive.security.metastore.authorization.manager",
    "hive.server2.authentication",
    "hive.server2.session.hook",
    "hive.metastore.pre.event.listeners",
    "hive.metastore.event.listeners",
    "hive.exec.post.hooks",
    "hbase.coprocessor.master.classes",
    "hbase.coprocessor.region.classes",
    "hbase.coprocessor.regionserver.classes",
    "yarn.authorization-provider",
    "authorizer.class.name",
    "authorization_provider",
    "query_event_hook_classes",
];
/// Words in their values.
const PLUGINS: [(&str, StaticPhrase); 4] =
    [("ranger", RANGER), ("sentry", SENTRY), ("ldap", LDAP), ("atlas", ATLAS)];
/// Keys that name the storage of a service.
const STORAGE_KEYS: [&str; 5] = [
    "fs.defaultFS",
    "hbase.rootdir",
    "hbase.wal.dir",
    "hive.metastore.warehouse.dir",
    "yarn.resourcemanager.fs.state-store.uri",
];
const SCHEMES: [(&[&str], StaticPhrase); 2] = [
    (&["ofs", "o3fs"], OZONE),
    (&["s3", "s3a", "abfs", "abfss", "wasb", "wasbs", "gs", "oss", "obs", "cosn"], OBJECT_STORE),
];
/// Keys, and the start of the value with which each uses a service.
const SWITCHES: [(&str, &str, StaticPhrase); 6] = [
    ("kudu_master_hosts", "", KUDU),
    ("hive.kudu.master.addresses.default", "", KUDU),
    ("hadoop.security.key.provider.path", "kms:", KMS),
    ("dfs.encryption.key.provider.uri", "kms:", KMS),
    ("yarn.timeline-service.enabled", "true", TIMELINE),
    ("enable_ldap_auth", "true", LDAP),
];
/// The start of a file's name.
const FILES: [(&str, StaticPhrase); 13] = [
    ("ranger-kms-", KMS),
    ("ranger-", RANGER),
    ("kms-site.xml", KMS),
    ("dbks-site.xml", KMS),
    ("sentry-site.xml", SENTRY),
    ("atlas-application.properties", ATLAS),
    ("ozone-site.xml", OZONE),
    ("httpfs-site.xml", StaticPhrase::verbatim("HttpFS")),
    ("oozie-site.xml", StaticPhrase::verbatim("Oozie")),
    ("gateway-site.xml", StaticPhrase::verbatim("Knox")),
    ("hue.ini", StaticPhrase::verbatim("Hue")),
    ("spark-defaults.conf", StaticPhrase::verbatim("Spark")),
    ("connect-distributed.properties", StaticPhrase::verbatim("Kafka Connect")),
];
/// The files of programs that may promote a database server or send the clients to one.
const DATABASE_FILES: [(&str, &str); 6] = [
    ("haproxy.cfg", "HAProxy"),
    ("maxscale.cnf", "MaxScale"),
    ("pgbouncer.ini", "PgBouncer"),
    ("pgpool.conf", "Pgpool-II"),
    ("proxysql.cnf", "ProxySQL"),
    ("repmgr.conf", "repmgr"),
];
/// Shows that an HAProxy whose backends were not recognised serves databases.
const DATABASE_CHECKS: [&str; 5] = ["port 8008", "pgsql-check", "mysql-check", ":5432", ":3306"];
/// The start of a service, role or component type in an export.
const TYPES: [(&str, StaticPhrase); 11] = [
    ("KUDU", KUDU),
    ("RANGER_KMS", KMS),
    ("RANGER", RANGER),
    ("KMS", KMS),
    ("KEYTRUSTEE", KMS),
    ("SENTRY", SENTRY),
    ("ATLAS", ATLAS),
    ("OZONE", OZONE),
    ("APP_TIMELINE_SERVER", TIMELINE),
    ("TIMELINE_READER", TIMELINE),
    ("KERBEROS", KERBEROS),
];

/// The name under which a type from an export is listed.
pub fn name_of_type(kind: &str) -> Phrase {
    let known = TYPES.iter().find(|(start, _)| kind.starts_with(start));
    let as_exported = || Phrase::verbatim(printable(&shortened(kind)).to_string());
    known.map_or_else(as_exported, |(_, name)| Phrase::from(*name))
}

pub(crate) fn service(
    name: impl Into<Phrase>,
    file: &str,
    line: Option<usize>,
) -> UnassessedService {
    let name: Phrase = name.into();
    let is_other_hdfs = name.english.starts_with(OTHER_HDFS);
    let is_dependency = is_other_hdfs || DEPENDENCIES.iter().any(|dependency| name == *dependency);
    let reason = match MODELLED.iter().find(|(known, ..)| name == *known) {
        Some((.., files)) => phrase!("the input lacks {files}", "输入中缺少{files}", files),
        None if is_other_hdfs => {
            Phrase::new("the input lacks its hdfs-site.xml", "输入中缺少它的 hdfs-site.xml")
        }
        None => Phrase::new("it is not simulated", "hadr 不仿真它"),
    };
    let (file, bearing) = (one_line(file), Bearing::None);
    UnassessedService { name, is_dependency, is_container: false, file, line, reason, bearing }
}

/// The name under which a whole file is listed.
pub(crate) fn file_label(path: &str) -> Phrase {
    phrase!("file {path}", "文件 {path}")
}

/// A file that could not be read.
pub(crate) fn file(path: &str, reason: impl Into<Phrase>, bearing: Bearing) -> UnassessedService {
    service(file_label(&one_line(path)), path, None).because(reason, bearing)
}

/// The services whose files are among `paths`.
pub(crate) fn in_files<'a>(
    paths: impl Iterator<Item = &'a str>,
    reader: &dyn FileReader,
) -> Vec<UnassessedService> {
    let mut found: Vec<UnassessedService> = Vec::new();
    for path in paths {
        let is_settings = [".xml", ".properties", ".ini", ".conf"].map(|end| path.ends_with(end));
        let known = FILES.iter().find(|(start, _)| file_name(path).starts_with(start));
        if let Some((_, name)) = known.filter(|_| is_settings.contains(&true))
            && found.iter().all(|other| other.name != *name)
            && text::read(path, reader).is_ok_and(|text| is_configured(&text))
        {
            found.push(service(*name, path, None));
        }
        if let Some((_, name)) = DATABASE_FILES.iter().find(|row| row.0 == file_name(path)) {
            found.push(database_tool(name, path, reader));
        }
    }
    found
}

pub const SERVER_TEMPLATE: StaticPhrase = StaticPhrase::new(
    "`server-template` does not name its servers; pass a copy with a `server` line for each",
    "`server-template` 没有指明服务器，请传入为每台服务器写有 `server` 行的副本",
);

/// Whether an `haproxy.cfg` leaves it to DNS to list the servers of a supported system.
pub fn hides_servers(text: &str) -> bool {
    const PORTS: [&str; 7] = [":3306", ":5432", ":9083", ":10000", ":21000", ":21050", ":28000"];
    let templates = text.lines().filter(|line| line.trim().starts_with("server-template"));
    let mut words = templates.flat_map(str::split_whitespace);
    words.any(|word| PORTS.iter().any(|port| word.ends_with(port)))
}

fn database_tool(name: &str, path: &str, reader: &dyn FileReader) -> UnassessedService {
    let checks_database = |text: String| DATABASE_CHECKS.iter().any(|it| text.contains(it));
    let entry = service(Phrase::verbatim(name), path, None);
    match name {
        // A pooler runs beside each server or client.
        "PgBouncer" => entry,
        "HAProxy" if text::read(path, reader).is_ok_and(|text| hides_servers(&text)) => {
            entry.because(SERVER_TEMPLATE, Bearing::Findings)
        }
        "HAProxy" if !text::read(path, reader).is_ok_and(checks_database) => entry.because(
            Phrase::new(
                "it has no backend of a supported system",
                "它的后端都不是 hadr 支持的系统",
            ),
            Bearing::None,
        ),
        "HAProxy" => entry.because(
            Phrase::new(
                "its databases are not `server` lines with the standard port",
                "其数据库不是使用标准端口的 `server` 行",
            ),
            Bearing::Findings,
        ),
        _ => entry.because(
            Phrase::new(
                "no model has its part in a database failover",
                "hadr 不仿真它在数据库故障切换中的作用",
            ),
            Bearing::Figures,
        ),
    }
}

/// Hadoop ships an empty `kms-site.xml`, and Kafka a Connect sample for `localhost`.
fn is_configured(text: &str) -> bool {
    match text::is_xml(text) {
        true => xml::parse(0, text).is_ok_and(|steps| !steps.is_empty()),
        false => !text.trim().is_empty() && !text.contains("bootstrap.servers=localhost:"),
    }
}

/// The services that a setting refers to.
fn in_setting(key: &str, value: &str) -> Vec<StaticPhrase> {
    let value = || value.trim().to_lowercase();
    if PLUGIN_KEYS.contains(&key) {
        let value = value();
        return PLUGINS.iter().filter(|(word, _)| value.contains(word)).map(|row| row.1).collect();
    }
    if STORAGE_KEYS.contains(&key) {
        let value = value();
        let scheme = value.split_once("://").map_or("", |(scheme, _)| scheme);
        return SCHEMES.iter().filter(|row| row.0.contains(&scheme)).map(|row| row.1).collect();
    }
    let is_on = |start: &str| !value().is_empty() && value().starts_with(start);
    let switches = SWITCHES.iter().filter(|row| row.0 == key && is_on(row.1));
    switches.map(|row| row.2).collect()
}

/// The host or nameservice of an HDFS that holds a service's data, but that was not imported.
fn other_hdfs<'a>(
    draft: &Draft<'_>,
    inventory: &Inventory,
    key: &str,
    value: &'a str,
) -> Option<&'a str> {
    let authority = |uri: &'a str| uri.trim().strip_prefix("hdfs://")?.split('/').next();
    let name = host_and_port(authority(value).filter(|_| STORAGE_KEYS[1..].contains(&key))?).0;
    let cluster = &draft.cluster;
    // The default file system may name the routers, and has a note of its own.
    let mut defaults = draft.properties.iter().filter_map(|it| it.properties.get(STORAGE_KEYS[0]));
    let host = draft.table.host(name, SourcePos::default()).ok()?;
    let is_known = cluster.groups.iter().flatten().any(|group| *group == sanitize_name(name))
        || [NAMENODE, "router"]
            .iter()
            .any(|it| cluster.hosts_of(it).any(|it| same_host(it, &host)))
        || inventory.servers.iter().any(|it| it.role == NAMENODE && it.basis.is_assumed())
        || defaults.any(|set| set.value.contains(&format!("//{name}")));
    (!is_known && !is_loopback(name) && cluster.count(NAMENODE) != 0).then_some(name)
}

/// Lists each service once. Returns them with their notes.
pub(crate) fn collect(
    draft: &Draft<'_>,
    inventory: &Inventory,
) -> (Vec<UnassessedService>, Vec<String>) {
    let properties = draft.properties.iter().flat_map(|keys| &keys.properties);
    let properties = properties.map(|(key, set)| (key, &set.value, set.place));
    let lines = draft.settings.iter().flat_map(|(_, lines)| lines);
    let mut signs = draft.cluster.unassessed.clone();
    for (key, value, place) in properties.chain(lines.map(|it| (&it.key, &it.value, it.place))) {
        signs.extend(in_setting(key, value).into_iter().map(|name| (place, name.into())));
        let other = other_hdfs(draft, inventory, key, value);
        let other =
            other.map(shortened).map(|at| phrase!("{OTHER_HDFS} {at}", "位于 {at} 的 HDFS"));
        signs.extend(other.map(|name| (place, name)));
    }
    signs.sort();

    // An export lists the Kerberos client even if krb5.conf supplies the KDCs.
    let is_imported = |name: &Phrase| {
        MODELLED.iter().any(|(known, role, _)| name == known && draft.cluster.count(role) != 0)
    };
    let at = |name: &Phrase, place| {
        let Location { file, line } = draft.locate(place);
        service(name.clone(), &file, Some(line))
    };
    let mut by_name = BTreeMap::new();
    for Omission { place, name, reason, bearing } in &draft.cluster.omissions {
        by_name.entry(name).or_insert_with(|| at(name, *place).because(reason.clone(), *bearing));
    }
    for (place, name) in signs.iter().filter(|(_, name)| !is_imported(name)) {
        if by_name.len() < SERVICES_MAX {
            by_name.entry(name).or_insert_with(|| at(name, *place));
        }
    }
    for other in &draft.inputs.unassessed {
        let Some(reviewed) = left_out::review(other, draft, inventory) else { continue };
        let is_moot = draft.cluster.count(crate::hadoop::DATABASE) == 0
            && other.reason != SERVER_TEMPLATE
            && DATABASE_FILES.iter().any(|(_, tool)| other.name == StaticPhrase::verbatim(tool));
        let bearing = if is_moot { Bearing::None } else { reviewed.bearing };
        let reviewed = UnassessedService { bearing, ..reviewed };
        // Two Compose files may have a service of the same name.
        if by_name.get(&other.name).is_none_or(|known| known.bearing < reviewed.bearing) {
            by_name.insert(&other.name, reviewed);
        }
    }
    let mut services = Vec::from_iter(by_name.into_values());
    services.sort_by_key(|service| !service.is_dependency);
    let notes = notes(&services);
    (services, notes)
}

/// One note for the dependencies that a file shows, and one for its other services.
fn notes(services: &[UnassessedService]) -> Vec<String> {
    let mut groups: BTreeMap<_, Vec<&UnassessedService>> = BTreeMap::new();
    for service in services {
        groups.entry((!service.is_dependency, &service.file)).or_default().push(service);
    }
    let notes = groups.into_iter().map(|((is_other, file), services)| {
        let line = services.iter().filter_map(|service| service.line).min();
        let line = line.map_or(String::new(), |line| format!(":{line}"));
        let kind = if is_other { "services" } else { "dependencies" };
        let names = Vec::from_iter(services.iter().map(|service| service.name.english.as_str()));
        format!("{file}{line}: {kind} that are not assessed: {}", name_list(&names, NOTE_WIDTH))
    });
    notes.collect()
}
