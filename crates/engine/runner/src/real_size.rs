//! Relates the DataNodes that a run's faults hit to the size of the real cluster.

use std::collections::BTreeSet;

use hadr_faults::{Group, InjectionOutcome, Kind};
use hadr_measure::service_level::RealReach;
use hadr_scenario::model::ProcessSpec;

use crate::session::Session;

const DATANODE: &str = "datanode";
const NODES_PER_PROCESS: &str = "hadr.datanode.nodes-per-process";
const REAL_NODES: &str = "datanodes";
const REAL_RACKS: &str = "datanode-racks";
const REPLICATION: &str = "dfs.replication";
const REPLICATION_DEFAULT: u64 = 3;
/// The default placement spreads a block over two racks.
const RACKS_PER_BLOCK: u64 = 2;
const ALL_PPM: u64 = 1_000_000;

impl Session {
    /// Returns `None` unless the faults hit DataNodes, and only by host or rack. A site or a whole
    /// role is the same share of a cluster of any size.
    pub(crate) fn real_reach(&self, service: &str) -> Option<RealReach> {
        let topology = &self.scenario.topology;
        let datanodes = topology.processes.iter().filter(|process| process.role == DATANODE);
        let rack_of = |process: &ProcessSpec| topology.hosts[process.host].rack;

        let (mut hit, mut nodes, mut racks) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        let mut first_hit = None;
        for (injection, fault) in self.injector.outcomes().iter().zip(self.injector.faults()) {
            let InjectionOutcome::Struck { processes, hosts, .. } = &injection.fate else {
                continue;
            };
            // A command's target only selects who receives it, and a missing name stops no host.
            if fault.is_setup() || matches!(fault.kind, Kind::Admin { .. } | Kind::DnsMissing) {
                continue;
            }
            for datanode in datanodes.clone() {
                let placed = self.population.named(&datanode.name)?;
                if !processes.contains(&placed.process) && !hosts.contains(&placed.host) {
                    continue;
                }
                match unit_of(&fault.target.of)? {
                    Unit::Host => nodes.insert(datanode.host),
                    Unit::Rack => racks.insert(rack_of(datanode)),
                };
                hit.insert(&datanode.name);
                first_hit.get_or_insert(datanode);
            }
        }

        // Another nameservice, such as a standby's, holds none of these blocks.
        let first_hit = first_hit?;
        let cluster = Vec::from_iter(datanodes.filter(|other| other.group == first_hit.group));
        let number = |process: &ProcessSpec, key: &str| -> Option<u64> {
            self.scenario.settings.config_of(process).written(key)?.trim().parse().ok()
        };
        let stated = |size: &str| self.scenario.sizes.get(size).copied().unwrap_or(0);
        let represented =
            cluster.iter().map(|one| number(one, NODES_PER_PROCESS).unwrap_or(1).max(1));
        let real_nodes = represented.sum::<u64>().max(stated(REAL_NODES));
        let simulated_racks = BTreeSet::from_iter(cluster.iter().map(|one| rack_of(one))).len();
        let real_racks = stated(REAL_RACKS).max(simulated_racks as u64);

        let node_ppm = nodes.len() as u64 * ALL_PPM / real_nodes;
        let rack_ppm = racks.len() as u64 * ALL_PPM / real_racks;
        let simulated_ppm = (hit.len() as u64 * ALL_PPM / cluster.len() as u64).max(1);
        // A write needs every replica of its block, and a read only one.
        let writes = self.registry.services().any(|spec| spec.name == service && spec.writes);
        let replicas = number(first_hit, REPLICATION).filter(|_| writes);
        let replicas = replicas.unwrap_or(if writes { REPLICATION_DEFAULT } else { 1 });
        Some(RealReach {
            scale_ppm: (node_ppm + rack_ppm) * ALL_PPM / simulated_ppm,
            share_max_ppm: replicas
                .saturating_mul(node_ppm)
                .saturating_add(replicas.min(RACKS_PER_BLOCK) * rack_ppm),
        })
    }
}

/// What one simulated victim of a fault is in the real cluster.
enum Unit {
    Host,
    Rack,
}

fn unit_of(target: &Group) -> Option<Unit> {
    match target {
        Group::Beside { whom, .. } => unit_of(whom),
        Group::Selector(_) | Group::Process(_) | Group::Actor | Group::Host(_) => Some(Unit::Host),
        Group::Role(role) => (role != DATANODE).then_some(Unit::Host),
        Group::Rack(_) => Some(Unit::Rack),
        Group::Site(_)
        | Group::Region(_)
        | Group::RegionOf(_)
        | Group::Domain(_)
        | Group::Servers
        | Group::Everything => None,
    }
}
