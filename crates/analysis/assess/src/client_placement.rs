//! Moves clients out of the racks and sites that may fail, so that they can observe the outage.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::model::{Rack, Site, Topology};

/// The start of the names of the racks and sites that are added.
const CLIENTS: &str = "hadr-clients";

pub(crate) fn separate_clients(topology: &mut Topology) {
    let are_separate = topology.racks.iter().any(|rack| rack.name.starts_with(CLIENTS));
    // The loss of the only rack is not simulated.
    if topology.racks.len() < 2 || are_separate {
        return;
    }

    let site_of = |host: usize| topology.racks[topology.hosts[host].rack].site;
    let servers = topology.processes.iter().filter(|process| process.load.is_none());
    let server_hosts = BTreeSet::from_iter(servers.map(|server| server.host));
    // Only a site with a daemon of the dependency graph is made to fail.
    let daemons = topology
        .processes
        .iter()
        .filter(|process| hadr_integrations::role(&process.role).is_some());
    let failing_sites = BTreeSet::from_iter(daemons.map(|daemon| site_of(daemon.host)));
    // A client on a server's host cannot move without that server.
    let hosts = topology.processes.iter().map(|process| process.host);
    let movable =
        hosts.filter(|host| !server_hosts.contains(host)).map(|host| (host, site_of(host)));
    let exposed = Vec::from_iter(movable.filter(|(_, home)| failing_sites.contains(home)));

    let mut racks_by_home = BTreeMap::new();
    for (host, home) in exposed {
        let rack = *racks_by_home.entry(home).or_insert_with(|| {
            let name = format!("{CLIENTS}-{home}");
            // The loss of the only site is not simulated either.
            let site = if 1 < failing_sites.len() { add_site(topology, &name, home) } else { home };
            topology.racks.push(Rack { name, site });
            topology.racks.len() - 1
        });
        topology.hosts[host].rack = rack;
    }
}

/// Adds a site next to `home`, with the same links to the other sites. Returns its index.
fn add_site(Topology { sites, network, .. }: &mut Topology, name: &str, home: usize) -> usize {
    let site = sites.len();
    for other in 0..site {
        let link = match other == home {
            true => network.site,
            false => *network.between((home.min(other), home.max(other))),
        };
        network.pairs.insert((other, site), link);
    }
    sites.push(Site { name: name.to_owned(), region: sites[home].region.clone() });
    site
}
