//! Proposes overrides that shrink a scenario: fewer clients, lower request rates and fewer
//! processes.
//!
//! As in DEMi, minimisation removes nodes as well as events.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimDuration;
use toml_edit::{Array, InlineTable};

use super::Override;
use super::model::{Arrival, Load, Scenario, Topology};

/// Candidate workloads as (clients, requests per second).
const LOADS: [(u32, u32); 3] = [(1, 1), (1, 5), (2, 10)];

/// A measure that every candidate workload must lower, so that shrinking terminates.
fn workload_size(clients: u32, calls_per_minute: u64) -> u64 {
    u64::from(clients) * 60 + calls_per_minute
}

fn size_of(load: &Load) -> u64 {
    let (Arrival::Open { mean_gap: gap } | Arrival::Closed { pace: gap }) = load.arrival;
    workload_size(load.clients, SimDuration::from_secs(60).as_nanos() / gap.as_nanos().max(1))
}

impl Scenario {
    /// Candidate overrides, most aggressive first. Applying them repeatedly always terminates.
    ///
    /// Roles in `faulted` keep at least two processes, since a single point of failure would be a
    /// different, trivial violation.
    pub fn shrink_candidates(&self, faulted: &BTreeSet<&str>) -> Vec<Override> {
        [self.smaller_workloads(), self.fewer_daemons(faulted)].concat()
    }

    fn smaller_workloads(&self) -> Vec<Override> {
        let current_size: u64 = self.loads.iter().map(size_of).sum();
        let replace =
            |loads: &[InlineTable]| Override::new(&["workload"], Array::from_iter(loads.to_vec()));

        let mut candidates = Vec::new();
        for (clients, rate) in LOADS {
            let loads = (0..self.loads.len()).map(|index| self.resized_load(index, clients, rate));
            let loads = Vec::from_iter(loads);
            let size_of_each = workload_size(clients, u64::from(rate) * 60);
            if size_of_each < current_size {
                candidates.extend(loads.chunks(1).map(replace));
            }
            if 1 < loads.len() && size_of_each * (loads.len() as u64) < current_size {
                candidates.push(replace(&loads));
            }
        }
        candidates
    }

    /// The workload at `index` with another size. Its clients keep their group and site.
    fn resized_load(&self, index: usize, clients: u32, rate: u32) -> InlineTable {
        let mut load = InlineTable::new();
        load.insert("service", self.loads[index].service.as_str().into());
        load.insert("clients", i64::from(clients).into());
        load.insert("rate", format!("{rate}/s").into());

        let Topology { processes, hosts, racks, sites, .. } = &self.topology;
        if let Some(client) = processes.iter().find(|process| process.load == Some(index)) {
            load.extend(client.group.as_ref().map(|group| ("group", group)));
            let site = &sites[racks[hosts[client.host].rack].site].name;
            load.extend((1 < sites.len()).then(|| ("on", format!("site:{site}"))));
        }
        load
    }

    fn fewer_daemons(&self, faulted: &BTreeSet<&str>) -> Vec<Override> {
        let mut groups_of_role: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for daemon in self.topology.processes.iter().filter(|process| process.load.is_none()) {
            groups_of_role.entry(&daemon.role).or_default().push(&daemon.group);
        }
        // Setting one count for a role in several groups would merge their clusters.
        groups_of_role.retain(|_, groups| groups.iter().all(|group| *group == groups[0]));

        let mut candidates = Vec::new();
        for (role, groups) in groups_of_role {
            let count = i64::try_from(groups.len()).expect("the reader limits the processes");
            let allowed = if faulted.contains(role) { 2..count } else { 1..count };
            for fewer in [1, 3, count - 1].into_iter().filter(|fewer| allowed.contains(fewer)) {
                // A role may be written as a table with placements or as a bare count.
                candidates.push(Override::new(&["topology", "roles", role, "count"], fewer));
                candidates.push(Override::new(&["topology", "roles", role], fewer));
            }
        }
        candidates
    }

    /// Whether every daemon has the same placement as in `larger`.
    pub fn is_placed_as(&self, larger: &Scenario) -> bool {
        let [own, original] = [self, larger].map(|scenario| {
            let Topology { processes, hosts, .. } = &scenario.topology;
            let daemons = processes.iter().filter(|process| process.load.is_none());
            let places = daemons.map(|placed| {
                let host = &hosts[placed.host];
                (&placed.name, &placed.group, &host.name, host.rack)
            });
            places.collect::<BTreeSet<_>>()
        });
        own.is_subset(&original)
    }
}
