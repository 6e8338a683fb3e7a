//! Decides which leases exist, which servers need them and where the arbiters run.

use std::collections::BTreeMap;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Process;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::serving_site::representative;
use hadr_core::model::{Companion, Placed, Population, Registry};
use hadr_hdfs::dual_ingest::HADR_DUAL_INGEST_OTHER;
use hadr_rdbms::keys::GROUP_NAME;

use super::LeaseId;
use super::holder::Holder;
use super::transfer::Transfer;
use crate::firewall_placement::applications;
use crate::keys;
use crate::services::{DATANODE, HDFS, SERVICES, parse_list};
use crate::system::{ARBITER, DATABASE, NAMENODE, ROLE};

/// The fewest arbiters that tolerate the loss of one.
const DEFAULT_ARBITERS: usize = 3;

#[derive(Debug)]
pub(super) struct Lease {
    pub(super) first_owner: ProcessId,
    /// Each server that needs the lease, and the owner to which it belongs.
    pub(super) servers: BTreeMap<ProcessId, ProcessId>,
    /// The processes that those servers reject without the lease.
    pub(super) applications: Vec<ProcessId>,
    /// The processes that may transfer the lease.
    requesters: Vec<ProcessId>,
}

#[derive(Debug)]
pub(crate) struct Leases {
    pub(super) all: Vec<Lease>,
    pub(super) arbiters: Vec<ProcessId>,
    pub(super) duration: SimDuration,
}

fn uses_lease(placed: &&Placed) -> bool {
    placed.role == ROLE && !placed.config.get(keys::LEASE).is_zero()
}

impl Leases {
    pub(crate) fn of(population: &Population) -> Leases {
        let controllers = || population.of_role(ROLE).filter(uses_lease);
        let duration = controllers().map(|it| it.config.get(keys::LEASE)).max();
        let by_group = BTreeMap::from_iter(controllers().map(|it| (&it.group, it)));
        let sites = by_group.into_values().filter_map(|it| site_lease(population, it));
        let databases = population.of_role(DATABASE).filter(|_| duration.is_some());
        Leases {
            all: sites.chain(databases.filter_map(|it| database_lease(population, it))).collect(),
            arbiters: population.of_role(ARBITER).map(|arbiter| arbiter.process).collect(),
            duration: duration.unwrap_or_default(),
        }
    }

    /// Returns `None` if the process has no lease to transfer.
    pub(crate) fn transfer_by(&self, process: ProcessId) -> Option<Transfer> {
        let lease = self.all.iter().position(|lease| lease.requesters.contains(&process))?;
        Some(Transfer::new(lease, &self.arbiters))
    }

    pub(super) fn needed_by(&self, server: ProcessId) -> impl Iterator<Item = LeaseId> {
        (0..self.all.len()).filter(move |lease| self.all[*lease].servers.contains_key(&server))
    }
}

fn site_lease(population: &Population, controller: &Placed) -> Option<Lease> {
    let group = controller.group.as_deref();
    let owner_of = |site: &str| representative(population, Some(site));
    let has = |role| population.of_group(role, group).next().is_some();
    let sites = parse_list(&controller.config.get(keys::NAMESERVICES));

    let mut servers = BTreeMap::new();
    for site in &sites {
        // Dual ingest writes to its second cluster whichever site is active.
        let mut clients = population.of_group("hdfs-client", group);
        let is_mirror = clients.any(|client| client.config.get(HADR_DUAL_INGEST_OTHER) == *site);
        let services = SERVICES.iter().filter(|service| service.is_leased && has(service.name));
        let services = services.filter(|service| service.name != HDFS.name || !is_mirror);
        let owner = owner_of(site)?;
        for role in services.flat_map(|service| service.closed_roles(population, group)) {
            servers.extend(population.of_group(role, Some(site)).map(|it| (it.process, owner)));
        }
    }
    Some(Lease {
        first_owner: owner_of(sites.first()?)?,
        servers,
        applications: applications(population, group),
        requesters: population.of_group(ROLE, group).map(|it| it.process).collect(),
    })
}

/// Returns a lease if `first` is the initial primary of replicated MySQL or MariaDB servers. Group
/// replication and Patroni have their own quorum.
fn database_lease(population: &Population, first: &Placed) -> Option<Lease> {
    let servers = population.of_group(DATABASE, first.group.as_deref());
    let servers = Vec::from_iter(servers.map(|server| server.process));
    let is_needed = servers[0] == first.process
        && 1 < servers.len()
        && first.built_by == DATABASE
        && first.config.get(GROUP_NAME).is_empty();
    let users = population.all().iter().filter(|it| it.role == "metastore" || it.load.is_some());
    is_needed.then(|| Lease {
        first_owner: first.process,
        servers: servers.iter().map(|server| (*server, *server)).collect(),
        applications: users.map(|user| user.process).collect(),
        requesters: servers,
    })
}

/// Places three arbiters if leases are on and the scenario places none. They are in different
/// regions if possible, and otherwise in different racks.
pub(crate) fn default_arbiters(placed: &[Placed]) -> Vec<Companion> {
    let of_role = |role| placed.iter().filter(move |it| it.role == role);
    if !placed.iter().any(|it| uses_lease(&it)) || of_role(ARBITER).next().is_some() {
        return Vec::new();
    }

    let mut chosen: Vec<&Placed> = Vec::new();
    let rules: [fn(&Placed, &Placed) -> bool; 2] =
        [|one, other| one.region != other.region, |one, other| one.rack != other.rack];
    for is_apart in rules {
        let witnesses = of_role(ROLE).chain(of_role("database-manager"));
        let brokers = of_role("kafka-broker").rev();
        for candidate in witnesses.chain(of_role(NAMENODE).rev()).chain(brokers) {
            if chosen.len() < DEFAULT_ARBITERS && chosen.iter().all(|it| is_apart(it, candidate)) {
                chosen.push(candidate);
            }
        }
    }
    let beside = |neighbour: &Placed| Companion {
        name: format!("arbiter-{}", neighbour.name),
        role: ARBITER,
        beside: neighbour.name.clone(),
        group: None,
    };
    chosen.into_iter().map(beside).collect()
}

/// Makes a server depend on its leases, if it has any.
pub fn add_lease_holder(
    server: Box<dyn Process>,
    placed: &Placed,
    population: &Population,
    _registry: &Registry,
) -> Box<dyn Process> {
    let mut roles = SERVICES.iter().filter(|it| it.is_leased).flat_map(|it| it.entry_points);
    if ![DATABASE, DATANODE].contains(&&*placed.role) && !roles.any(|role| *role == placed.role) {
        return server;
    }
    let leases = Leases::of(population);
    if leases.needed_by(placed.process).next().is_none() {
        return server;
    }
    Box::new(Holder::new(server, placed.process, leases))
}
