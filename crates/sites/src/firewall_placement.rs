//! Decides which servers get a firewall, and which applications it can reject.

use std::collections::BTreeMap;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Process;
use hadr_core::model::{Placed, Population};

use super::firewall::{ApplicationGroup, Firewall};
use super::keys;
use super::runbook::Runbook;
use super::system::{NAMENODE, ROLE, parse_list};

const NAMENODE_NAME: &str = "namenode-name";

/// The roles that accept applications' requests, each with the role of the name that leads to it.
const ENTRY_POINTS: [(&str, &str); 5] = [
    (NAMENODE, NAMENODE_NAME),
    ("kudu-master", "kudu-master-name"),
    ("kudu-tserver", "kudu-master-name"),
    ("impala-proxy", "impala-name"),
    ("impalad", "impala-name"),
];

/// The servers of a cluster that `controller` closes to fence it.
pub(super) fn firewalls(
    population: &Population,
    controller: &Placed,
    nameservice: &str,
) -> Vec<ProcessId> {
    if !Runbook::read(&controller.config).uses_firewalls() {
        return Vec::new();
    }
    let has = |name| population.of_group(name, controller.group.as_deref()).next().is_some();
    let roles = ENTRY_POINTS.into_iter().filter(|(_, name)| has(name));
    let servers = roles.flat_map(|(role, _)| population.of_group(role, Some(nameservice)));
    servers.map(|server| server.process).collect()
}

/// The group's clients, and the Metastores that reach HDFS through the group's names.
pub(super) fn applications(population: &Population, group: Option<&str>) -> Vec<ProcessId> {
    let is_in_group = |placed: &Placed| placed.group.as_deref() == group;
    let is_default = population.of_role(NAMENODE_NAME).next().is_some_and(is_in_group);
    let metastores = population.of_role("metastore").filter(|metastore| {
        is_default && population.of_group(NAMENODE, metastore.group.as_deref()).next().is_none()
    });
    let clients = population.all().iter().filter(|one| one.load.is_some() && is_in_group(one));
    clients.chain(metastores).map(|placed| placed.process).collect()
}

/// Puts a server behind a firewall if a runbook may fence it.
pub fn add_firewall(
    server: Box<dyn Process>,
    placed: &Placed,
    population: &Population,
) -> Box<dyn Process> {
    let is_entry_point = ENTRY_POINTS.iter().any(|(role, _)| *role == placed.role);
    let Some(nameservice) = placed.group.as_ref().filter(|_| is_entry_point) else { return server };
    let mut groups: BTreeMap<Option<&str>, Vec<ProcessId>> = BTreeMap::new();
    for controller in population.of_role(ROLE) {
        if parse_list(&controller.config.get(keys::NAMESERVICES)).contains(nameservice)
            && firewalls(population, controller, nameservice).contains(&placed.process)
        {
            groups.entry(controller.group.as_deref()).or_default().push(controller.process);
        }
    }
    if groups.is_empty() {
        return server;
    }
    let groups = groups.into_iter().map(|(group, controllers)| ApplicationGroup {
        members: applications(population, group),
        controllers,
    });
    Box::new(Firewall::new(server, groups.collect()))
}
