//! Spells out the roles of processes, whose generated names abbreviate them.

use hadr_core::model::RoleSpec;
use hadr_runner::record::TimelineLine;

use crate::format::group_by;

/// The roles whose identifiers are not what an operator calls them.
const TITLES: &[(&str, &str)] = &[
    ("datanode", "DataNode"),
    ("elasticsearch", "Elasticsearch node"),
    ("etcd", "etcd member"),
    ("external", "program"),
    ("filer", "NFS server"),
    ("hbase-master", "HBase Master"),
    ("hbase-regionserver", "RegionServer"),
    ("hdfs-client", "HDFS client"),
    ("hiveserver2", "HiveServer2"),
    ("hms-client", "Metastore client"),
    ("journalnode", "JournalNode"),
    ("kafka-broker", "Kafka broker"),
    ("kafka-controller", "Kafka controller"),
    ("kdc", "KDC"),
    ("kudu-master", "Kudu master"),
    ("kudu-tserver", "Kudu tablet server"),
    ("metastore", "Hive Metastore"),
    ("mirrormaker", "MirrorMaker"),
    ("namenode", "NameNode"),
    ("nodemanager", "NodeManager"),
    ("postgresql", "PostgreSQL server"),
    ("resourcemanager", "ResourceManager"),
    ("secondary-namenode", "Secondary NameNode"),
    ("zkfc", "failover controller"),
    ("zookeeper", "ZooKeeper server"),
];

pub(super) fn title(role: &str) -> String {
    let known = TITLES.iter().find(|(name, _)| *name == role);
    known.map_or_else(|| role.replace('-', " "), |(_, title)| (*title).to_owned())
}

/// The role of a process with a generated name, such as `nn2`.
fn role_of(process: &str) -> Option<&'static RoleSpec> {
    let prefix = process.trim_end_matches(|it: char| it.is_ascii_digit());
    let systems = hadr_integrations::ALL.iter();
    let mut roles = systems.flat_map(|system| system.roles).flat_map(|roles| roles.iter());
    roles.find(|role| role.short == prefix && prefix != process)
}

/// Explains the abbreviations in the subjects of `lines`: `nn = NameNode, jn = JournalNode`.
pub(super) fn legend(lines: &[TimelineLine]) -> Option<String> {
    let roles = lines.iter().flat_map(|line| line.who.split(' ')).filter_map(role_of);
    let entries = group_by(roles, |role| role.short).into_iter().filter_map(|same| {
        let (short, title) = (same[0].short, title(same[0].name));
        let is_spelled_out = title.to_lowercase().split(' ').any(|word| word == short);
        (!is_spelled_out).then(|| format!("{short} = {title}"))
    });
    Some(Vec::from_iter(entries).join(", ")).filter(|legend| !legend.is_empty())
}
