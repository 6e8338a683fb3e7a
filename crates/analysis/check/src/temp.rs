// TEMP: src/cli/preflight.rs uses `hadr_systems::oversized_quorums`; then delete this file.

use hadr_scenario::{Scenario, Vocabulary};
use std::collections::BTreeMap;
use std::fmt;

use hadr_scenario::model::ProcessSpec;

/// Production quorums have three to nine voters. The margin allows for research designs.
const VOTERS_MAX: usize = 25;

const VOTING_ROLES: [&str; 7] = [
    "zookeeper",
    "journalnode",
    "etcd",
    "kafka-controller",
    "kudu-master",
    "pbft-replica",
    "redis-sentinel",
];

/// The voters of one role and group.
pub struct OversizedQuorum<'a> {
    pub role: &'a str,
    pub group: Option<&'a str>,
    pub voters: usize,
}

impl fmt::Display for OversizedQuorum<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the {} quorum", self.role)?;
        self.group.map_or(Ok(()), |group| write!(f, " of {group}"))?;
        write!(f, " has {} voters", self.voters)
    }
}

pub fn oversized_quorums<'a>(
    scenario: &'a Scenario,
    vocabulary: &Vocabulary,
) -> Vec<OversizedQuorum<'a>> {
    let processes = &scenario.topology.processes;
    let mut voters = BTreeMap::new();
    for process in processes.iter().filter(|process| votes(process, scenario, vocabulary)) {
        *voters.entry((process.role.as_str(), process.group.as_deref())).or_insert(0) += 1;
    }
    let oversized = voters.into_iter().filter(|(_, voters)| VOTERS_MAX < *voters);
    oversized.map(|((role, group), voters)| OversizedQuorum { role, group, voters }).collect()
}

fn votes(process: &ProcessSpec, scenario: &Scenario, vocabulary: &Vocabulary) -> bool {
    let value = |key| scenario.effective_value(process, key, vocabulary).text;
    match process.role.as_str() {
        "elasticsearch" => value("node.roles").split(',').any(|role| role.trim() == "master"),
        "database" => !value("group_replication_group_name").is_empty(),
        role => VOTING_ROLES.contains(&role),
    }
}
