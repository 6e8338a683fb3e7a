//! Smaller: what can be set over a scenario to make it smaller.
//!
//! Here: fewer clients and calls, fewer processes.
//! Never here: whether a smaller one still shows what the larger one did.
//! Modelled on: DEMi, which takes away nodes as it takes away messages.

use std::collections::{BTreeMap, BTreeSet};

use super::model::{Arrival, Load, Scenario, Topology};
use super::written::text;
use crate::engine::time::SimDuration;

/// Clients of each load and its calls a second.
const LOADS: [(u32, u32); 3] = [(1, 1), (1, 5), (2, 10)];

/// Clients, and calls a minute.
fn size(load: &Load) -> (u64, u64) {
    let (Arrival::Open { mean_gap: gap } | Arrival::Closed { pace: gap }) = load.arrival;
    let calls = SimDuration::from_secs(60).as_nanos() / gap.as_nanos().max(1);
    (load.clients.into(), calls)
}

impl Scenario {
    /// The fields of a load that say whom it calls, and from which of several sites.
    fn who_calls(&self, load: usize) -> String {
        let Topology { processes, hosts, racks, sites, .. } = &self.topology;
        let Some(client) = processes.iter().find(|process| process.load == Some(load)) else {
            return String::new();
        };
        let group = client.group.as_ref().map(|group| format!(", group = {}", text(group)));
        let site = &sites[racks[hosts[client.host].rack].site].name;
        let on = (1 < sites.len()).then(|| format!(", on = {}", text(&format!("site:{site}"))));
        group.into_iter().chain(on).collect()
    }

    /// `path=value` as after `--set`, the boldest first. Following any of them again and again
    /// comes to an end. Of the roles that are `struck` two processes stay: that one alone does not
    /// bear a fault is no news, and not what the larger design suffered from.
    pub fn smaller(&self, struck: &BTreeSet<&str>) -> Vec<String> {
        let mut sets = Vec::new();
        let sizes: Vec<_> = self.loads.iter().map(size).collect();
        let now: u64 = sizes.iter().map(|(clients, calls)| clients * 60 + calls).sum();
        for (clients, rate) in LOADS {
            let load = |nth: usize| {
                let (service, who) = (text(&self.loads[nth].service), self.who_calls(nth));
                format!("{{ service = {service}, clients = {clients}, rate = \"{rate}/s\"{who} }}")
            };
            let one = u64::from(clients + rate) * 60;
            if one < now {
                sets.extend((0..self.loads.len()).map(|one| format!("workload=[{}]", load(one))));
            }
            if 1 < self.loads.len() && one * (self.loads.len() as u64) < now {
                let all: Vec<String> = (0..self.loads.len()).map(load).collect();
                sets.push(format!("workload=[{}]", all.join(", ")));
            }
        }
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for process in self.topology.processes.iter().filter(|process| process.load.is_none()) {
            *counts.entry(&process.role).or_default() += 1;
        }
        // One number for a role would make one cluster of several.
        let group_of = |role| {
            self.topology.processes.iter().filter(move |one| one.role == role).map(|one| &one.group)
        };
        counts.retain(|role, _| group_of(*role).collect::<BTreeSet<_>>().len() == 1);
        for (role, count) in counts {
            let lawful = if struck.contains(role) { 2..count } else { 1..count };
            let fewer = [1, 3, count - 1].into_iter().filter(|fewer| lawful.contains(fewer));
            for fewer in fewer {
                // The role may be written as a table, with its places, or as a number.
                sets.extend(
                    [".count", ""].map(|field| format!("topology.roles.{role}{field}={fewer}")),
                );
            }
        }
        sets
    }

    /// Whether each of its daemons stands where it does in the `larger` one.
    pub fn is_placed_as(&self, larger: &Scenario) -> bool {
        let [own, theirs] = [self, larger].map(|scenario| {
            let Topology { processes, hosts, .. } = &scenario.topology;
            let daemons = processes.iter().filter(|process| process.load.is_none());
            let places = daemons.map(|one| {
                let host = &hosts[one.host];
                (&one.name, &one.group, &host.name, host.rack)
            });
            places.collect::<BTreeSet<_>>()
        });
        own.is_subset(&theirs)
    }
}
