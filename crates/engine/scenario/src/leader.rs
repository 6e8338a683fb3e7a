//! The fault target `leader`, which lets one disaster apply to different systems.

use hadr_faults::Group;

use crate::model::Topology;
use crate::vocabulary::Vocabulary;

pub(crate) const LEADER: &str = "leader";

/// The prefix of a system's services, and its leader. The first row whose role is placed applies.
const SELECTORS: &[(&str, &str)] = &[
    ("hdfs-", "active-namenode"),
    ("yarn-", "active-resourcemanager"),
    ("hbase-", "active-hbase-master"),
    ("kafka-", "kraft-leader"),
    ("kafka-", "controller-broker"),
    ("es-", "elected-master"),
    ("kube-", "leading-controller-manager"),
    ("etcd-", "etcd-leader"),
    ("zk-", "zk-leader"),
    ("kudu-", "leading-kudu-master"),
    ("hms-", "primary-database"),
    ("sql-", "active-catalogd"),
    ("kerberos-", "primary-kdc"),
];

/// The selector for the leader of the system that the first workload calls.
pub(crate) fn selector(topology: &Topology, vocabulary: &Vocabulary) -> Option<Group> {
    let processes = || topology.processes.iter();
    let client = processes().find(|process| process.load == Some(0))?;
    let service = vocabulary.services.iter().find(|service| service.client == client.role)?;
    let rows = SELECTORS.iter().filter(|(prefix, _)| service.name.starts_with(prefix));
    let mut selectors = rows.filter_map(|(_, name)| vocabulary.selector(name));
    let found = selectors.find(|selector| processes().any(|one| one.role == selector.role))?;
    Some(Group::Selector(found.name.to_owned()))
}
