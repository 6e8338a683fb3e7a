//! Recognises the services that are not imported, from settings, file names and exports.

use std::collections::BTreeMap;

use hadr_scenario::syntax::diagnostic::{SourcePos, shortened};
use hadr_scenario::syntax::plain_text::printable;
use hadr_scenario::syntax::source::FileReader;

use super::coverage::UnassessedService;
use super::{Fact, Fate, Inventory, Location};
use crate::containers::Container;
use crate::formats::host_files::is_loopback;
use crate::formats::{text, xml};
use crate::hadoop::NAMENODE;
use crate::importer::cluster::sanitize_name;
use crate::importer::display::{file_name, one_line};
use crate::importer::draft::Draft;
use crate::{host_and_port, same_host};

const RANGER: &str = "Ranger";
const KMS: &str = "KMS";
const SENTRY: &str = "Sentry";
const LDAP: &str = "LDAP";
const ATLAS: &str = "Atlas";
const OZONE: &str = "Ozone";
const OBJECT_STORE: &str = "object storage";
const TIMELINE: &str = "YARN Timeline Server";
const OTHER_HDFS: &str = "HDFS at";
pub const KERBEROS: &str = "Kerberos KDC";
/// The services that simulated daemons or their clients call.
const DEPENDENCIES: [&str; 9] =
    [RANGER, KMS, SENTRY, LDAP, ATLAS, OZONE, OBJECT_STORE, TIMELINE, KERBEROS];
/// Bounds the note for a damaged export.
const SERVICES_MAX: usize = 200;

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
const PLUGINS: [(&str, &str); 4] =
    [("ranger", RANGER), ("sentry", SENTRY), ("ldap", LDAP), ("atlas", ATLAS)];
/// Keys that name the storage of a service.
const STORAGE_KEYS: [&str; 5] = [
    "fs.defaultFS",
    "hbase.rootdir",
    "hbase.wal.dir",
    "hive.metastore.warehouse.dir",
    "yarn.resourcemanager.fs.state-store.uri",
];
const SCHEMES: [(&[&str], &str); 2] = [
    (&["ofs", "o3fs"], OZONE),
    (&["s3", "s3a", "abfs", "abfss", "wasb", "wasbs", "gs", "oss", "obs", "cosn"], OBJECT_STORE),
];
/// Keys, and the start of the value with which each uses a service.
const SWITCHES: [(&str, &str, &str); 4] = [
    ("hadoop.security.key.provider.path", "kms:", KMS),
    ("dfs.encryption.key.provider.uri", "kms:", KMS),
    ("yarn.timeline-service.enabled", "true", TIMELINE),
    ("enable_ldap_auth", "true", LDAP),
];
/// The start of a file's name.
const FILES: [(&str, &str); 13] = [
    ("ranger-kms-", KMS),
    ("ranger-", RANGER),
    ("kms-site.xml", KMS),
    ("dbks-site.xml", KMS),
    ("sentry-site.xml", SENTRY),
    ("atlas-application.properties", ATLAS),
    ("ozone-site.xml", OZONE),
    ("httpfs-site.xml", "HttpFS"),
    ("oozie-site.xml", "Oozie"),
    ("gateway-site.xml", "Knox"),
    ("hue.ini", "Hue"),
    ("spark-defaults.conf", "Spark"),
    ("connect-distributed.properties", "Kafka Connect"),
];
/// The start of a service, role or component type in an export.
const TYPES: [(&str, &str); 10] = [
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
pub fn name_of_type(kind: &str) -> String {
    let known = TYPES.iter().find(|(start, _)| kind.starts_with(start));
    known.map_or_else(|| printable(&shortened(kind)).to_string(), |(_, name)| name.to_string())
}

pub(crate) fn service(name: &str, file: &str, line: Option<usize>) -> UnassessedService {
    let is_dependency = DEPENDENCIES.contains(&name) || name.starts_with(OTHER_HDFS);
    let (name, file) = (name.to_string(), one_line(file));
    UnassessedService { name, is_dependency, is_container: false, file, line }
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
            found.push(service(name, path, None));
        }
    }
    found
}

/// Hadoop ships an empty `kms-site.xml`, and Kafka a Connect sample for `localhost`.
fn is_configured(text: &str) -> bool {
    match text::is_xml(text) {
        true => xml::parse(0, text).is_ok_and(|steps| !steps.is_empty()),
        false => !text.trim().is_empty() && !text.contains("bootstrap.servers=localhost:"),
    }
}

/// The services that a setting refers to.
fn in_setting(key: &str, value: &str) -> Vec<&'static str> {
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
    let switches = SWITCHES.iter().filter(|row| row.0 == key && value().starts_with(row.1));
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
        signs.extend(in_setting(key, value).into_iter().map(|name| (place, name.to_string())));
        let other = other_hdfs(draft, inventory, key, value);
        signs.extend(other.map(|name| (place, format!("{OTHER_HDFS} {}", shortened(name)))));
    }
    signs.sort();

    // An export lists the Kerberos client even if krb5.conf supplies the KDCs.
    let has_kdc = draft.cluster.count(crate::hadoop::KDC) != 0;
    let mut by_name = BTreeMap::new();
    for (place, name) in signs.iter().filter(|(_, name)| !has_kdc || name != KERBEROS) {
        if by_name.len() < SERVICES_MAX {
            by_name.entry(name).or_insert_with(|| {
                let Location { file, line } = draft.locate(*place);
                service(name, &file, Some(line))
            });
        }
    }
    // A container with an image of its own is assessed if the settings name it as a host.
    let is_assessed = |service: &&UnassessedService| {
        let is_own = |fact: &&Fact| {
            (&fact.at.file, Some(fact.at.line)) == (&service.file, service.line)
                && fact.role == Container::UNKNOWN_ROLE
        };
        let mut replicas = inventory.other_facts.iter().filter(is_own).peekable();
        replicas.peek().is_some() && replicas.all(|fact| fact.fate == Fate::Merged)
    };
    for other in draft.inputs.unassessed.iter().filter(|it| !it.is_container || !is_assessed(it)) {
        by_name.entry(&other.name).or_insert_with(|| other.clone());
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
        let names = Vec::from_iter(services.iter().map(|service| service.name.as_str()));
        format!("{file}{line}: {kind} that are not assessed: {}", names.join(", "))
    });
    notes.collect()
}
