//! Tells which Hadoop, HBase or Hive daemons a container runs.

use hadr_import::containers::service::{Platform, Service};
use hadr_import::hadoop::variables::{SITES, is_apache_hive, settings_of, style_of};
use hadr_import::importer::display::file_name;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    NameNode,
    Zkfc,
    JournalNode,
    Secondary,
    DataNode,
    ResourceManager,
    NodeManager,
    Master,
    RegionServer,
    Metastore,
    HiveServer,
}

impl Role {
    /// The role of the scenario that needs a server for each such container. ZKFCs and the
    /// SecondaryNameNode follow from the NameNodes instead.
    pub(crate) const fn counted_as(self) -> Option<&'static str> {
        Some(match self {
            Role::Zkfc | Role::Secondary => return None,
            Role::NameNode => "namenode",
            Role::JournalNode => "journalnode",
            Role::DataNode => "datanode",
            Role::ResourceManager => "resourcemanager",
            Role::NodeManager => "nodemanager",
            Role::Master => "hbase-master",
            Role::RegionServer => "hbase-regionserver",
            Role::Metastore => "metastore",
            Role::HiveServer => "hiveserver2",
        })
    }
}

/// The name of each daemon in commands, images and service names.
const NAMES: [(&str, Role); 11] = [
    ("namenode", Role::NameNode),
    ("zkfc", Role::Zkfc),
    ("journalnode", Role::JournalNode),
    ("secondarynamenode", Role::Secondary),
    ("datanode", Role::DataNode),
    ("resourcemanager", Role::ResourceManager),
    ("nodemanager", Role::NodeManager),
    ("master", Role::Master),
    ("regionserver", Role::RegionServer),
    ("metastore", Role::Metastore),
    ("hiveserver2", Role::HiveServer),
];
/// The words that precede a daemon's name in a command.
const LAUNCHERS: [&str; 6] = ["hdfs", "yarn", "hbase", "start", "foreground_start", "--service"];

fn role_named(name: &str) -> Option<Role> {
    NAMES.iter().find(|(own, _)| *own == name).map(|(_, role)| *role)
}

/// The role at the end of a name such as `hadoop-namenode` or `datanode-2`.
fn role_in(name: &str, service: &Service) -> Option<Role> {
    let name = name.to_lowercase();
    let words =
        Vec::from_iter(name.split(|c: char| !c.is_ascii_alphabetic()).filter(|it| !it.is_empty()));
    let role = match words[..] {
        [.., "secondary", "namenode"] => Role::Secondary,
        [.., "hiveserver"] | [.., "hive", "server"] => Role::HiveServer,
        [.., "nn"] => Role::NameNode,
        [.., "jn"] => Role::JournalNode,
        [.., "dn"] => Role::DataNode,
        [.., last] => role_named(last)?,
        [] => return None,
    };
    // Spark and Hadoop's own all-in-one images also have a "master".
    let is_hbase = name.contains("hbase") || service.image.contains("hbase");
    (role != Role::Master || is_hbase).then_some(role)
}

fn has_variables(service: &Service) -> bool {
    SITES.iter().any(|site| !settings_of(service, *site).0.is_empty())
}

fn roles_of(service: &Service) -> Vec<Role> {
    let is_known = style_of(service).is_some() || is_apache_hive(service);
    let has_files = service.files.keys().any(|name| name.ends_with("-site.xml"));
    if service.platform == Platform::Detached || !(is_known || has_files || has_variables(service))
    {
        return Vec::new();
    }
    let words = &service.command;
    let is_one_off = |at: usize| {
        words.get(at + 1).is_some_and(|next| {
            ["-format", "-bootstrap", "-initialize"].iter().any(|it| next.text.starts_with(it))
        })
    };
    let follows_launcher = |at: &usize| {
        LAUNCHERS.contains(&file_name(&words[at - 1].text))
            || 2 <= *at && words[at - 2].text == "--config"
    };
    let started = (1..words.len()).filter(follows_launcher);
    let (one_off, started): (Vec<usize>, Vec<usize>) = started.partition(|at| is_one_off(*at));
    let mut roles = Vec::from_iter(started.iter().filter_map(|at| role_named(&words[*at].text)));
    roles.extend(service.variable("SERVICE_NAME").and_then(|name| role_named(name.text.trim())));
    if !roles.is_empty() || !one_off.is_empty() {
        return roles;
    }
    let is_generic = service.image.is_empty()
        || ["hadoop", "hdfs", "hbase", "hive"].iter().any(|it| service.image_name().contains(it));
    match service.image_name() {
        "hbase-standalone" => vec![Role::Master, Role::RegionServer],
        "hive" if service.image.contains("bde2020/") && words.is_empty() => vec![Role::HiveServer],
        image => {
            let container = service.label.rsplit([' ', '/']).next().unwrap_or_default();
            let by_name = role_in(container, service).filter(|_| is_generic);
            // One daemon's image has the programs of the others too.
            Vec::from_iter(by_name.or_else(|| role_in(image, service)))
        }
    }
}

/// The containers of daemons, with their roles. If there are none, the sources of variables that
/// describe a cluster, without roles.
pub(crate) fn daemons(services: &[Service]) -> Vec<(&Service, Vec<Role>)> {
    let mut found = Vec::from_iter(services.iter().map(|service| (service, roles_of(service))));
    let has_daemons = found.iter().any(|(_, roles)| !roles.is_empty());
    found.retain(|(service, roles)| match has_daemons {
        true => !roles.is_empty(),
        false => {
            (service.image.is_empty() || service.image.contains("hadoop")) && has_variables(service)
        }
    });
    found.sort_by_key(|(_, roles)| roles.iter().min().copied());
    found
}
