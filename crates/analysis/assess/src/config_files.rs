//! The files that suggested changes are pasted into.

use hadr_import::Manager;
use serde::{Serialize, Serializer};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syntax {
    Xml,
    Properties,
    Yaml,
    Flags,
    Krb5,
    Scenario,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub struct ConfigFile {
    /// Its standard name.
    pub name: &'static str,
    /// The path of its fragment, which no daemon would read.
    pub fragment: &'static str,
    pub(crate) syntax: Syntax,
}

impl ConfigFile {
    /// Where a cluster manager takes this file's settings. `None` if it does not generate the file.
    pub fn place_in(self, manager: Manager) -> Option<String> {
        const SNIPPET: &str = "Advanced Configuration Snippet (Safety Valve)";
        let (scope, file, ambari) = match self {
            CORE_SITE => ("Cluster-wide", self.name, "HDFS > Custom core-site"),
            HDFS_SITE => ("HDFS Service and HDFS Client", self.name, "HDFS > Custom hdfs-site"),
            YARN_SITE => ("YARN Service and YARN Client", self.name, "YARN > Custom yarn-site"),
            HBASE_SITE => {
                ("HBase Service and HBase Client", self.name, "HBase > Custom hbase-site")
            }
            HIVE_SITE => ("Hive Service and Hive Client", self.name, "Hive > Custom hive-site"),
            ZOO_CFG => ("ZooKeeper Server", self.name, "ZooKeeper > Custom zoo.cfg"),
            KAFKA_SERVER => ("Kafka Broker", "kafka.properties", "Kafka > Custom kafka-broker"),
            IMPALA_FLAGS if manager == Manager::Cloudera => {
                return Some(format!("Cloudera Manager's Impala Command Line Argument {SNIPPET}"));
            }
            _ => return None,
        };
        Some(match manager {
            Manager::Cloudera => format!("Cloudera Manager's {scope} {SNIPPET} for {file}"),
            Manager::Ambari => format!("Ambari's {ambari}"),
        })
    }
}

impl Serialize for ConfigFile {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(self.name)
    }
}

/// Defines the files, so that none can be missing from [`FILES`].
macro_rules! files {
    ($($id:ident = $name:literal, $fragment:literal, $syntax:ident;)*) => {
        $(pub(crate) const $id: ConfigFile = ConfigFile {
            name: $name,
            fragment: concat!("changes/", $fragment),
            syntax: Syntax::$syntax,
        };)*
        pub const FILES: &[ConfigFile] = &[$($id),*];
    };
}

files! {
    CORE_SITE = "core-site.xml", "core-site.fragment.xml", Xml;
    HDFS_SITE = "hdfs-site.xml", "hdfs-site.fragment.xml", Xml;
    YARN_SITE = "yarn-site.xml", "yarn-site.fragment.xml", Xml;
    HBASE_SITE = "hbase-site.xml", "hbase-site.fragment.xml", Xml;
    HIVE_SITE = "hive-site.xml", "hive-site.fragment.xml", Xml;
    ZOO_CFG = "zoo.cfg", "zoo.fragment.cfg", Properties;
    KAFKA_SERVER = "server.properties", "server.fragment.properties", Properties;
    KAFKA_PRODUCER = "producer.properties", "producer.fragment.properties", Properties;
    IMPALA_FLAGS = "impala.flags", "impala.fragment.flags", Flags;
    ELASTICSEARCH_YML = "elasticsearch.yml", "elasticsearch.fragment.yml", Yaml;
    KRB5_CONF = "krb5.conf", "krb5.fragment.conf", Krb5;
    SCENARIO = "your scenario", "scenario.fragment.toml", Scenario;
}
