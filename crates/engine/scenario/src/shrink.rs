//! Proposes overrides that shrink a scenario: fewer clients, lower request rates and fewer
//! processes.
//!
//! As in DEMi, minimisation removes nodes as well as events.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimDuration;

use super::model::{Arrival, Load, Scenario, Topology};
use super::serialize::text;

/// Candidate workloads as (clients, requests per second).
const LOADS: [(u32, u32); 3] = [(1, 1), (1, 5), (2, 10)];

/// Returns (clients, requests per minute).
fn size(load: &Load) -> (u64, u64) {
    let (Arrival::Open { mean_gap: gap } | Arrival::Closed { pace: gap }) = load.arrival;
    let calls = SimDuration::from_secs(60).as_nanos() / gap.as_nanos().max(1);
    (load.clients.into(), calls)
}

impl Scenario {
    /// The TOML fields that preserve a workload's group and site.
    fn client_placement(&self, load: usize) -> String {
        let Topology { processes, hosts, racks, sites, .. } = &self.topology;
        let Some(client) = processes.iter().find(|process| process.load == Some(load)) else {
            return String::new();
        };
        let group = client.group.as_ref().map(|group| format!(", group = {}", text(group)));
        let site = &sites[racks[hosts[client.host].rack].site].name;
        let on = (1 < sites.len()).then(|| format!(", on = {}", text(&format!("site:{site}"))));
        group.into_iter().chain(on).collect()
    }

    /// Candidate `--set` overrides, most aggressive first. Applying them repeatedly always
    /// terminates.
    ///
    /// Roles in `faulted` keep at least two processes, since a single point of failure would be a
    /// different, trivial violation.
    pub fn shrink_candidates(&self, faulted: &BTreeSet<&str>) -> Vec<String> {
        let mut sets = Vec::new();
        let sizes: Vec<_> = self.loads.iter().map(size).collect();
        let current_size: u64 = sizes.iter().map(|(clients, calls)| clients * 60 + calls).sum();
        for (clients, rate) in LOADS {
            let load = |nth: usize| {
                let (service, placement) =
                    (text(&self.loads[nth].service), self.client_placement(nth));
                format!(
                    "{{ service = {service}, clients = {clients}, rate = \"{rate}/s\"{placement} }}"
                )
            };
            let one = u64::from(clients + rate) * 60;
            if one < current_size {
                sets.extend((0..self.loads.len()).map(|one| format!("workload=[{}]", load(one))));
            }
            if 1 < self.loads.len() && one * (self.loads.len() as u64) < current_size {
                let all: Vec<String> = (0..self.loads.len()).map(load).collect();
                sets.push(format!("workload=[{}]", all.join(", ")));
            }
        }
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for process in self.topology.processes.iter().filter(|process| process.load.is_none()) {
            *counts.entry(&process.role).or_default() += 1;
        }
        // Setting one count for a role in several groups would merge their clusters.
        let group_of = |role| {
            self.topology
                .processes
                .iter()
                .filter(move |placed| placed.role == role)
                .map(|placed| &placed.group)
        };
        counts.retain(|role, _| group_of(*role).collect::<BTreeSet<_>>().len() == 1);
        for (role, count) in counts {
            let allowed = if faulted.contains(role) { 2..count } else { 1..count };
            let fewer = [1, 3, count - 1].into_iter().filter(|fewer| allowed.contains(fewer));
            for fewer in fewer {
                // A role may be written as a table with placements or as a bare count.
                sets.extend(
                    [".count", ""].map(|field| format!("topology.roles.{role}{field}={fewer}")),
                );
            }
        }
        sets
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
