//! The standard failures. What fails is not repaired during a run, so a service that depends on it
//! shows the assumed repair time.

use std::collections::BTreeSet;

use hadr_faults::Group;
use hadr_scenario::serialize::text;
use hadr_scenario::{Disaster, Document, FileReader, Scenario, Vocabulary, load};

use super::cluster::count;
use super::graph::{Impact, Kind};
use crate::Error;

const CRASH: &str = r#"kind="kill",until="never""#;
const HANG: &str = r#"kind="stop",until="never""#;
const HOST: &str = r#"kind="power-loss",until="never""#;
const ISOLATED: &str =
    r#"kind="network-partition",from="everything",except="hdfs-client",for="3m""#;
const NO_CONTROL: &str =
    r#"kind="network-partition",from=["zookeeper","standby-namenode"],for="3m""#;
const PARTITION: &str = r#"kind="network-partition",for="3m""#;

/// The most racks, domains or sites that are tried, of each kind.
const PLACES_MAX: usize = 4;

const STORES: [&str; 10] = [
    "namenode",
    "journalnode",
    "filer",
    "zookeeper",
    "datanode",
    "database",
    "kafka-broker",
    "kafka-controller",
    "etcd",
    "elasticsearch",
];

/// The name, the required role, the target and the fault. A role as the target means one daemon.
const STANDARD: [(&str, &str, &str, &str); 52] = [
    ("NameNode crash", "namenode", "active-namenode", CRASH),
    ("NameNode hang", "namenode", "active-namenode", HANG),
    ("NameNode host loss", "namenode", "active-namenode", HOST),
    ("NameNode partition", "zkfc", "active-namenode", ISOLATED),
    ("ZKFC partition", "zkfc", "active-namenode", NO_CONTROL),
    ("JournalNode host loss", "journalnode", "journalnode", HOST),
    ("NFS server loss", "filer", "filer", HOST),
    ("ZooKeeper host loss", "zookeeper", "zk-leader", HOST),
    ("ZooKeeper crash", "zk-client", "zk-leader", CRASH),
    ("ZooKeeper partition", "zk-client", "zk-leader", PARTITION),
    ("DataNode host loss", "datanode", "busiest-datanode", HOST),
    ("ResourceManager crash", "resourcemanager", "active-resourcemanager", CRASH),
    ("ResourceManager hang", "resourcemanager", "active-resourcemanager", HANG),
    ("ResourceManager host loss", "resourcemanager", "active-resourcemanager", HOST),
    ("NodeManager host loss", "nodemanager", "busiest-nodemanager", HOST),
    ("router crash", "router", "busiest-router", CRASH),
    ("router host loss", "router", "busiest-router", HOST),
    ("Metastore host loss", "metastore", "busiest-metastore", HOST),
    ("database host loss", "database", "primary-database", HOST),
    ("HiveServer2 crash", "hiveserver2", "busiest-hiveserver2", CRASH),
    ("HiveServer2 host loss", "hiveserver2", "busiest-hiveserver2", HOST),
    ("HiveServer2 proxy loss", "hiveserver2-proxy", "hiveserver2-proxy", HOST),
    ("KDC host loss", "kdc", "kdc", HOST),
    ("impalad host loss", "impalad", "busiest-impalad", HOST),
    ("catalogd crash", "catalogd", "active-catalogd", CRASH),
    ("statestored crash", "statestored", "active-statestored", CRASH),
    ("HBase Master crash", "hbase-master", "active-hbase-master", CRASH),
    ("HBase Master host loss", "hbase-master", "active-hbase-master", HOST),
    ("RegionServer crash", "hbase-regionserver", "hbase-meta-server", CRASH),
    ("RegionServer host loss", "hbase-regionserver", "hbase-meta-server", HOST),
    ("Kudu master host loss", "kudu-master", "leading-kudu-master", HOST),
    ("tablet server host loss", "kudu-tserver", "tablet-leader", HOST),
    ("Kafka broker crash", "kafka-broker", "partition-leader", CRASH),
    ("Kafka broker host loss", "kafka-broker", "partition-leader", HOST),
    ("Kafka controller host loss", "kafka-broker", "controller-broker", HOST),
    ("KRaft controller crash", "kafka-controller", "kraft-leader", CRASH),
    ("KRaft controller host loss", "kafka-controller", "kraft-leader", HOST),
    ("LVS director loss", "metastore-lvs", "metastore-lvs", HOST),
    ("Metastore proxy loss", "metastore-proxy", "metastore-proxy", HOST),
    ("Impala proxy loss", "impala-proxy", "impala-proxy", HOST),
    ("database proxy loss", "database-proxy", "database-proxy", HOST),
    ("etcd leader host loss", "etcd", "etcd-leader", HOST),
    ("etcd leader hang", "etcd", "etcd-leader", HANG),
    ("etcd leader partition", "etcd-client", "etcd-leader", PARTITION),
    ("API server crash", "kube-apiserver", "busiest-apiserver", CRASH),
    ("API server proxy loss", "kube-apiserver-proxy", "kube-apiserver-proxy", HOST),
    ("controller manager crash", "kube-controller-manager", "leading-controller-manager", CRASH),
    ("Kubernetes node loss", "kubelet", "kubelet", HOST),
    ("elected master crash", "elasticsearch", "elected-master", CRASH),
    ("elected master host loss", "elasticsearch", "elected-master", HOST),
    ("primary shard host loss", "elasticsearch", "primary-shard-node", HOST),
    ("primary shard hang", "elasticsearch", "primary-shard-node", HANG),
];

pub(crate) struct StandardFailure {
    pub(crate) name: String,
    /// The fault as an inline table of a scenario.
    pub(crate) fault: String,
    pub(super) disaster: Disaster,
}

struct Text(String);

impl FileReader for Text {
    fn read(&self, _path: &str) -> Result<Vec<u8>, String> {
        Ok(self.0.clone().into_bytes())
    }
}

impl StandardFailure {
    pub(super) fn new(name: &str, fields: &str, vocabulary: &Vocabulary) -> Result<Self, Error> {
        Self::parse(name, format!(r#"{{{fields},at="10s"}}"#), vocabulary)
    }

    /// Whether it hits a rack, a failure domain or a site, rather than one host.
    pub(super) fn is_of_place(&self) -> bool {
        let mut targets = self.disaster.faults.iter().map(|fault| &fault.target.of);
        targets.any(|target| matches!(target, Group::Rack(_) | Group::Domain(_) | Group::Site(_)))
    }

    /// The same failure with a repair after a minute. `None` if it already ends, or if the lost
    /// hardware may hold the only copy of some data.
    pub(super) fn repaired(
        &self,
        design: &Scenario,
        roles_hit: &BTreeSet<String>,
        vocabulary: &Vocabulary,
    ) -> Option<Self> {
        let is_only_copy = |role: &&str| roles_hit.contains(*role) && count(design, role) == 1;
        if self.fault.contains(HOST) && STORES.iter().any(is_only_copy) {
            return None;
        }
        let (start, end) = self.fault.split_once(r#"until="never""#)?;
        Self::parse(&self.name, format!(r#"{start}for="1m"{end}"#), vocabulary).ok()
    }

    fn parse(name: &str, fault: String, vocabulary: &Vocabulary) -> Result<Self, Error> {
        match load("failure.toml", &[], &Text(format!("fault=[{fault}]")), vocabulary)?.document {
            Document::Disaster(disaster) => Ok(Self { name: name.to_string(), fault, disaster }),
            Document::Scenario(_) => unreachable!("the text has no topology"),
        }
    }
}

/// The failures of the roles in `scenario`, and of its most important racks, domains and sites.
pub(super) fn applicable(
    scenario: &Scenario,
    impacts: &[Impact],
    vocabulary: &Vocabulary,
) -> Result<Vec<StandardFailure>, Error> {
    let failure = |name: &str, fields: &str| StandardFailure::new(name, fields, vocabulary);
    let mut failures = Vec::new();
    for (name, role, target, fault) in STANDARD {
        if target == "controller-broker" && 0 < count(scenario, "kafka-controller") {
            continue;
        }
        let mut daemons = scenario.topology.processes.iter().filter(|one| one.role == role);
        // The last JournalNode is the least likely to share its host with a NameNode.
        if let Some(daemon) =
            if role == "journalnode" { daemons.next_back() } else { daemons.next() }
        {
            let host = &scenario.topology.hosts[daemon.host].name;
            let fields = match target == role {
                true => format!("{fault},target={}", text(&format!("host:{host}"))),
                false => format!(r#"{fault},target="{target}",pick="first""#),
            };
            failures.push(failure(name, &fields)?);
        }
    }
    let has_namenode =
        |place: &Impact| place.daemons.iter().any(|daemon| daemon.starts_with("NameNode "));
    for kind in [Kind::Rack, Kind::Domain, Kind::Site] {
        let places = impacts.iter().filter(|one| one.kind == kind && !one.holds_everything);
        // Any NameNode may be the active one, so the place of each is tried.
        let chosen = places.enumerate().filter(|(rank, place)| *rank == 0 || has_namenode(place));
        for (_, Impact { name, .. }) in chosen.take(PLACES_MAX) {
            let fields = format!("{HOST},target={}", text(&format!("{}:{name}", kind.name())));
            let name = format!("{} loss ({name})", kind.name());
            failures.push(failure(&name, &fields)?);
        }
    }
    failures.retain(|failure| scenario.with_disaster(&failure.disaster, vocabulary).is_ok());
    Ok(failures)
}
