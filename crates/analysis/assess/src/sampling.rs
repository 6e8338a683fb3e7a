//! Reduces a large cluster to a sample of its workers, which is quick to simulate.

use std::collections::{BTreeMap, BTreeSet};

use hadr_integrations::integration::Workers;
use hadr_scenario::Scenario;
use hadr_scenario::model::Topology;

/// The workers of one role, group and site that are simulated.
const WORKERS_MAX: usize = 9;

pub(crate) fn worker_roles() -> impl Iterator<Item = &'static Workers> {
    hadr_integrations::ranked(|system| system.workers)
}

/// Removes the workers that are not in the sample.
pub(crate) fn keep_sample(scenario: &mut Scenario) {
    let real_sizes = datanode_sizes(&scenario.topology);
    for Workers { role, .. } in worker_roles() {
        let dropped = surplus(&scenario.topology, role);
        scenario.topology.processes.retain(|process| !dropped.contains(&process.name));
    }

    // With the real sizes, the models scale what they measure in the sample.
    let sampled_sizes = datanode_sizes(&scenario.topology);
    for ((name, real), (_, sampled)) in real_sizes.into_iter().zip(sampled_sizes) {
        if sampled < real {
            let stated = scenario.sizes.entry(name.to_owned()).or_insert(0);
            *stated = real.max(*stated);
        }
    }
}

/// The DataNodes and their racks in the largest nameservice, under the names of their sizes.
fn datanode_sizes(topology: &Topology) -> [(&'static str, u64); 2] {
    let mut racks_by_group = BTreeMap::<_, Vec<usize>>::new();
    for datanode in topology.processes.iter().filter(|process| process.role == "datanode") {
        racks_by_group.entry(&datanode.group).or_default().push(topology.hosts[datanode.host].rack);
    }

    let rack_of_each = racks_by_group.into_values().max_by_key(Vec::len).unwrap_or_default();
    let racks = BTreeSet::from_iter(&rack_of_each);
    [("datanodes", rack_of_each.len() as u64), ("datanode-racks", racks.len() as u64)]
}

/// A worker's claim to a place in the sample. The smallest is chosen first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Turn {
    /// Each rack gives two workers in a round, because HDFS places two replicas in one rack.
    round: usize,
    /// A worker beside another daemon comes first, because the failure of that host hits both.
    has_own_host: bool,
    rack: usize,
}

/// The names of the workers of `role` that are not in the sample.
fn surplus(topology: &Topology, role: &str) -> BTreeSet<String> {
    let is_worker = |role: &str| worker_roles().any(|workers| workers.role == role);
    let others = topology.processes.iter().filter(|process| !is_worker(&process.role));
    let shared_hosts = BTreeSet::from_iter(others.map(|process| process.host));
    let mut workers =
        Vec::from_iter(topology.processes.iter().filter(|process| process.role == role));
    workers.sort_by_key(|worker| !shared_hosts.contains(&worker.host));

    let mut counts_by_rack = BTreeMap::new();
    let mut queues_by_site = BTreeMap::<_, Vec<_>>::new();
    for worker in workers {
        let rack = topology.hosts[worker.host].rack;
        let earlier = counts_by_rack.entry((&worker.group, rack)).or_insert(0_usize);
        let has_own_host = !shared_hosts.contains(&worker.host);
        let turn = Turn { round: *earlier / 2, has_own_host, rack };
        *earlier += 1;

        let site = topology.racks[rack].site;
        queues_by_site.entry((&worker.group, site)).or_default().push((turn, worker));
    }

    let surplus = queues_by_site.into_values().flat_map(|mut queue| {
        queue.sort_by_key(|(turn, _)| *turn);
        queue.into_iter().skip(WORKERS_MAX).map(|(_, worker)| worker.name.clone())
    });
    surplus.collect()
}
