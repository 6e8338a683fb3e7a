//! The systems that an application uses, and those that follow from them.

use serde::{Serialize, Serializer};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum System {
    /// Files that applications write. HBase's own files do not count.
    Hdfs,
    Hbase,
    Kafka,
    Kudu,
    Metastore,
    /// HiveServer2.
    Hive,
    Impala,
    Yarn,
}

impl System {
    /// Each system, its name in an estate, and a role that only it has.
    pub const ALL: [(System, &str, &str); 8] = [
        (System::Hdfs, "hdfs", "namenode"),
        (System::Hbase, "hbase", "hbase-regionserver"),
        (System::Kafka, "kafka", "kafka-broker"),
        (System::Kudu, "kudu", "kudu-master"),
        (System::Metastore, "metastore", "metastore"),
        (System::Hive, "hive", "hiveserver2"),
        (System::Impala, "impala", "impalad"),
        (System::Yarn, "yarn", "resourcemanager"),
    ];

    /// What it cannot work without. Kudu's backups are files.
    const fn needs(self) -> &'static [System] {
        match self {
            System::Hdfs | System::Hbase | System::Kafka => &[],
            System::Kudu | System::Metastore | System::Yarn => &[System::Hdfs],
            System::Hive | System::Impala => &[System::Metastore, System::Hdfs],
        }
    }
}

/// A set of systems that includes all that they need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Systems(u8);

impl Systems {
    pub const fn has(self, system: System) -> bool {
        self.0 >> system as u8 & 1 == 1
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub const fn has_namenodes(self) -> bool {
        self.has(System::Hdfs) || self.has(System::Hbase)
    }

    pub(crate) const fn includes(self, other: Systems) -> bool {
        self.0 & other.0 == other.0
    }

    pub fn names(self) -> impl Iterator<Item = &'static str> {
        System::ALL.into_iter().filter(move |(system, ..)| self.has(*system)).map(|row| row.1)
    }
}

impl FromIterator<System> for Systems {
    fn from_iter<I: IntoIterator<Item = System>>(systems: I) -> Systems {
        let all = systems.into_iter().flat_map(|one| one.needs().iter().copied().chain([one]));
        Systems(all.fold(0, |bits, system| bits | 1 << system as u8))
    }
}

impl Serialize for Systems {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(self.names())
    }
}
