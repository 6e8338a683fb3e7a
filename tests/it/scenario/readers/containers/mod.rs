//! Compose files, Kubernetes manifests and Strimzi's resources.

mod compose;
mod images;
mod manifests;
mod properties;
mod redundancy;
mod secrets;
mod strimzi;

use hadr_import::{Operation, spell};

use super::*;

const KRAFT: &str = include_str!("../../../../data/containers/kraft-compose.yml");
const CONFLUENT: &str = include_str!("../../../../data/containers/confluent-compose.yml");
const HADOOP: &str = include_str!("../../../../data/containers/hadoop-compose.yml");
const CONFIG_MAP: &str = include_str!("../../../../data/containers/configmap.yaml");
const CHART: &str = include_str!("../../../../data/containers/rendered-chart.yaml");
const STRIMZI: &str = include_str!("../../../../data/containers/strimzi-zookeeper.yaml");
const POOLS: &str = include_str!("../../../../data/containers/strimzi-pools.yaml");
/// Every password in these files. It is a number, because numbers are otherwise shown.
const SECRET: &str = "918273";

/// The `file:line` of the first line that contains `part`.
#[track_caller]
fn line_of(name: &str, text: &str, part: &str) -> String {
    format!("{name}:{}", text.lines().position(|line| line.contains(part)).expect(part) + 1)
}

/// The hosts that run a role.
fn hosts(checked: &Checked, role: &str) -> Vec<String> {
    let scenario = crate::field::read(&checked.import.imported, &[], &VOCABULARY).unwrap();
    let topology = &scenario.topology;
    let processes = topology.processes.iter().filter(|process| process.role == role);
    let mut hosts = Vec::from_iter(processes.map(|it| topology.hosts[it.host].name.to_string()));
    hosts.sort();
    hosts
}

/// The value of a setting, as the check rules see it.
fn value<'a>(checked: &'a Checked, name: &str) -> Option<&'a str> {
    let mut settings = checked.import.imported.said.iter();
    settings.find(|it| it.counts && it.name == name).map(|setting| setting.value.as_str())
}

/// A Compose file with one service.
fn service(image: &str, variables: &[&str]) -> String {
    let rows = String::from_iter(variables.iter().map(|it| format!("      - {it}\n")));
    format!("services:\n  one:\n    image: {image}\n    environment:\n{rows}")
}
