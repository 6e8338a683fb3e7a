//! Summarises a design's sites, roles and inter-site latencies for a site diagram.

pub mod links;
pub mod streams;

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_scenario::Scenario;
pub use links::cluster_links;
pub use links::{ReplicationLink, replication_links};

/// The sites of a design.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    /// The design's name.
    pub name: String,
    /// The design's description.
    pub about: String,
    /// In the design's order.
    pub sites: Vec<SiteSummary>,
    /// The minimum one-way latency between each pair of sites, by index.
    pub apart: Vec<(usize, usize, SimDuration)>,
}

/// A data centre.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteSummary {
    pub name: String,
    /// The city or metro area.
    pub region: String,
    /// The number of hosts that run a daemon.
    pub hosts: usize,
    /// Daemon counts by role, in start order. Excludes clients.
    pub roles: Vec<(String, usize)>,
}

impl Layout {
    pub fn of(scenario: &Scenario) -> Layout {
        let topology = &scenario.topology;
        let site_of = |host: usize| topology.racks[topology.hosts[host].rack].site;
        let daemons = || topology.processes.iter().filter(|process| process.load.is_none());
        let summarize = |(nth, site): (usize, &hadr_scenario::model::Site)| {
            let here = || daemons().filter(move |process| site_of(process.host) == nth);
            let mut roles: Vec<(String, usize)> = Vec::new();
            let mut hosts = BTreeMap::new();
            for process in here() {
                hosts.insert(process.host, ());
                match roles.iter_mut().find(|(role, _)| *role == process.role) {
                    Some((_, count)) => *count += 1,
                    None => roles.push((process.role.clone(), 1)),
                }
            }
            let (name, region) = (site.name.clone(), site.region.clone());
            SiteSummary { name, region, hosts: hosts.len(), roles }
        };
        let sites: Vec<SiteSummary> = topology.sites.iter().enumerate().map(summarize).collect();
        let pairs =
            (0..sites.len()).flat_map(|one| (one + 1..sites.len()).map(move |two| (one, two)));
        let apart =
            pairs.map(|(one, two)| (one, two, topology.network.between((one, two)).latency.of(0)));
        let (name, about) = (scenario.name.clone(), scenario.about.clone());
        Layout { name, about, apart: apart.collect(), sites }
    }
}
