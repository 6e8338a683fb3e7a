//! Finds the services about which a design's runs say nothing.

use std::collections::BTreeSet;

use hadr_scenario::Scenario;

use super::{Assessment, recommend};

/// A system that users call, a role that only it has, and the prefixes of the services that depend
/// on it. ZooKeeper, databases and the like are tested through these systems.
const SYSTEMS: [(&str, &str, &[&str]); 11] = [
    ("HDFS", "namenode", &["hdfs-", "hbase-", "hive-", "hms-", "sql-", "yarn-"]),
    ("Hive Metastore", "metastore", &["hms-", "hive-", "sql-"]),
    ("HiveServer2", "hiveserver2", &["hive-"]),
    ("Impala", "impalad", &["sql-"]),
    ("Kudu", "kudu-tserver", &["kudu-"]),
    ("YARN", "resourcemanager", &["yarn-"]),
    ("HBase", "hbase-regionserver", &["hbase-"]),
    ("Kafka", "kafka-broker", &["kafka-"]),
    ("Elasticsearch", "elasticsearch", &["es-"]),
    ("Kubernetes", "kube-apiserver", &["kube-"]),
    ("External programs", "external", &["protected-"]),
];

fn services(design: &Scenario) -> BTreeSet<&str> {
    design.loads.iter().map(|load| load.service.as_str()).collect()
}

/// The services that only `alternatives` are tested on, and the systems that `design` runs without
/// a workload. Otherwise a design could win by leaving out its slowest service.
pub(super) fn services_of(design: &Scenario, alternatives: &[&Scenario]) -> Vec<String> {
    let tested = services(design);
    let mut expected = tested.clone();
    expected.extend(alternatives.iter().flat_map(|other| services(other)));

    let idle = SYSTEMS.iter().filter(|(_, role, prefixes)| {
        let uses = |service: &&str| prefixes.iter().any(|prefix| service.starts_with(prefix));
        design.topology.processes.iter().any(|process| process.role == *role)
            && !expected.iter().any(uses)
    });
    let names = expected.difference(&tested).chain(idle.map(|(system, ..)| system));
    names.map(|name| (*name).to_owned()).collect()
}

/// The systems of `cluster` on which no workload of `tested` depends.
pub fn untested_systems(cluster: &Scenario, tested: &Scenario) -> Vec<String> {
    let workload = Scenario { loads: tested.loads.clone(), ..cluster.clone() };
    services_of(&workload, &[])
}

/// Names services that no design was tested on. They prevent an overall pass.
pub fn add_untested_services(assessment: &mut Assessment, services: &[String]) {
    for design in &mut assessment.designs {
        design.untested_services.retain(|known| !services.contains(known));
        design.untested_services.extend_from_slice(services);
    }
    let max_runs = assessment.recommendation.as_ref().and_then(|answer| answer.max_runs);
    assessment.recommendation = recommend::answer(assessment, max_runs);
}
