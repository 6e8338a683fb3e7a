//! Backups whose RPO, restore time and cost are computed, not simulated.

use hadr_core::engine::time::SimDuration;

use crate::model::Scenario;

/// The systems that a backup can name, each with the roles that show that a design runs it.
pub(crate) const SYSTEMS: [(&str, &[&str]); 9] = [
    ("hdfs", &["namenode"]),
    ("hbase", &["hbase-master"]),
    ("kafka", &["kafka-broker"]),
    ("kudu", &["kudu-master"]),
    ("database", &["database", "postgresql"]),
    ("elasticsearch", &["elasticsearch"]),
    ("etcd", &["etcd"]),
    ("zookeeper", &["zookeeper"]),
    ("kerberos", &["kdc"]),
];

/// One `[[backup]]`: a full copy in object storage, and the changes of each interval.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BackupPolicy {
    /// Empty for all systems.
    pub systems: Vec<&'static str>,
    /// Index into the topology's sites, or `None` for a region in which the design has no site.
    pub site: Option<usize>,
    /// Time between backups. Above zero.
    pub interval: SimDuration,
    /// How long each backup can be restored. At least `interval`.
    pub retention: SimDuration,
    /// Whether no credentials can change or delete a backup before its retention ends.
    pub is_immutable: bool,
    /// The data that it holds, or `None` for all of `[data]`.
    pub stored_bytes: Option<u64>,
    /// The daily change of that data, or `None` for its share of the change in `[data]`.
    pub written_bytes_per_day: Option<u64>,
}

impl BackupPolicy {
    /// Whether it holds the data of `system`, such as `kafka`.
    pub fn covers(&self, system: &str) -> bool {
        self.systems.is_empty() || self.systems.contains(&system)
    }
}

impl Scenario {
    /// The first site that runs a system of `backup`, from which its data is sent.
    pub fn source_of(&self, backup: &BackupPolicy) -> usize {
        let topology = &self.topology;
        let roles = SYSTEMS.iter().filter(|(system, _)| backup.covers(system));
        let mut first = roles.filter_map(|(_, roles)| {
            topology.processes.iter().find(|process| roles.contains(&&*process.role))
        });
        first.next().map_or(0, |process| topology.racks[topology.hosts[process.host].rack].site)
    }
}
