//! Backups whose RPO, restore time and cost are computed, not simulated.
//!
//! `Scenario` cannot gain a field, so each `[[backup]]` is stored in [`Scenario::sizes`].

use hadr_core::engine::time::SimDuration;

use crate::model::Scenario;

pub(crate) const PREFIX: &str = "backup.";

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
#[non_exhaustive]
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

fn size_name(index: usize, field: &str) -> String {
    format!("{PREFIX}{field}/{index}")
}

impl BackupPolicy {
    /// Whether it holds the data of `system`, such as `kafka`.
    pub fn covers(&self, system: &str) -> bool {
        self.systems.is_empty() || self.systems.contains(&system)
    }

    /// The entries of [`Scenario::sizes`] for the backup at `index`.
    pub(crate) fn sizes(&self, index: usize) -> Vec<(String, u64)> {
        let fields = [
            ("site", self.site.map(|site| site as u64)),
            ("interval-ns", Some(self.interval.as_nanos())),
            ("retention-ns", Some(self.retention.as_nanos())),
            ("immutable", self.is_immutable.then_some(1)),
            ("stored-bytes", self.stored_bytes),
            ("written-bytes-per-day", self.written_bytes_per_day),
        ];
        let all = fields.into_iter().chain(self.systems.iter().map(|system| (*system, Some(1))));
        all.filter_map(|(field, value)| Some((size_name(index, field), value?))).collect()
    }
}

impl Scenario {
    /// The design's backups, in the order in which they are restored.
    pub fn backups(&self) -> Vec<BackupPolicy> {
        let backup = |index| {
            let size = |field: &str| self.sizes.get(&size_name(index, field)).copied();
            let systems = SYSTEMS.into_iter().map(|(system, _)| system);
            Some(BackupPolicy {
                interval: SimDuration::from_nanos(size("interval-ns")?),
                retention: SimDuration::from_nanos(size("retention-ns")?),
                systems: systems.filter(|system| size(system).is_some()).collect(),
                site: size("site").and_then(|site| usize::try_from(site).ok()),
                is_immutable: size("immutable").is_some(),
                stored_bytes: size("stored-bytes"),
                written_bytes_per_day: size("written-bytes-per-day"),
            })
        };
        (0..=self.sizes.len()).map_while(backup).collect()
    }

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
