//! Takes from a user's cluster what a generated DR design can run with.

use hadr_check::Design;
use hadr_integrations::hdfs::nameservices::Nameservices;
use hadr_plan::design::{Setting, System, Systems};
use hadr_plan::estate::{Configuration, ExistingCluster};
use hadr_scenario::Scenario;
use hadr_scenario::redact::redact_setting;

/// The sections whose settings are copied, and a role that reads each.
const SECTIONS: [(&str, &str); 11] = [
    ("core", "namenode"),
    ("hdfs", "namenode"),
    ("zookeeper", "zookeeper"),
    ("hive", "metastore"),
    ("impala", "impalad"),
    ("kudu", "kudu-tserver"),
    ("hbase", "hbase-regionserver"),
    ("kafka", "kafka-broker"),
    ("kafka-client", "kafka-client"),
    ("yarn", "resourcemanager"),
    ("krb5", "kdc"),
];
/// Parts of the keys that describe a layout, which each design defines for itself.
const LAYOUT_KEYS: [&str; 15] = [
    "hadr.",
    "automatic-failover",
    "ConnectionURL",
    "rawstore.impl",
    "net.topology",
    "observer.enabled",
    "oraclePath",
    "location_mapping",
    "default_num_replicas",
    "broker.rack",
    "resourcemanager.ha.enabled",
    "state-store.uri",
    "force_active",
    "service.discovery",
    "active.passive",
];
/// Kafka's replica counts, which count only if the smallest design has the brokers for them.
const KAFKA_REPLICAS: [&str; 2] = ["default.replication.factor", "min.insync.replicas"];
const BROKERS_MIN: u32 = 3;

fn has(cluster: &Scenario, role: &str) -> bool {
    cluster.topology.processes.iter().any(|process| process.role == role)
}

/// The cluster's systems for which DR designs exist.
pub(crate) fn systems(cluster: &Scenario) -> Systems {
    System::ALL.into_iter().filter(|(.., role)| has(cluster, role)).map(|row| row.0).collect()
}

/// The explicit settings of the first cluster of each system.
pub fn configuration(cluster: &Design<'_>) -> Configuration {
    let (scenario, mut settings) = (cluster.scenario, Vec::new());
    let mut left_out = Vec::new();
    for (name, role) in SECTIONS {
        let found = cluster.words.section(name).zip(cluster.of_role(role).next());
        let Some((section, process)) = found else { continue };
        let mut add = |key: &str, value: &str| {
            settings.push(Setting { section: name, key: key.to_owned(), value: value.to_owned() });
        };
        let layer = scenario.settings.families.get(section.family);
        layer.and_then(|layer| layer.profile).inspect(|profile| add("profile", profile.0));
        for key in section.keys.iter().map(|key| key.name()) {
            let value = match key.starts_with("ha.") {
                true => cluster.zkfc_value(process, key),
                false => cluster.effective_value(process, key),
            };
            if value.stock {
                continue;
            }
            // `kdc` lists hosts.
            let is_layout = key == "kdc" || LAYOUT_KEYS.iter().any(|part| key.contains(part));
            // A design runs the cluster's fencing scripts, so it needs their stated outcomes.
            if is_layout && key != "hadr.fencing.shell.outcomes" {
                let value = redact_setting(key, &value.text);
                left_out.push(Setting { section: name, key: key.to_owned(), value });
            } else {
                add(key, &value.text);
            }
        }
    }

    let is_count = |setting: &Setting| KAFKA_REPLICAS.contains(&&*setting.key);
    let is_large = |setting: &Setting| setting.value.parse().is_ok_and(|it: u32| BROKERS_MIN < it);
    if settings.iter().any(|setting| is_count(setting) && is_large(setting)) {
        left_out.extend(settings.extract_if(.., |setting| is_count(setting)));
    }
    Configuration {
        settings,
        left_out,
        has_kerberos: has(scenario, "kdc"),
        has_kafka_on_zookeeper: has(scenario, "kafka-broker") && !has(scenario, "kafka-controller"),
        existing: ExistingCluster::default(),
    }
}
