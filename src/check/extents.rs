//! Extents: the hosts that can be lost at one stroke.
//!
//! Here: which hosts each host, rack, site, city and domain is.
//! Never here: what ends with them (`cuts`); whether that is bad (`places`).
//! Modelled on: common-cause groups of fault trees.

use std::collections::BTreeSet;

use crate::scenario::model::Topology;

/// A place, and the hosts in it.
pub(super) struct Place<'a> {
    pub(super) kind: &'static str,
    pub(super) name: &'a str,
    pub(super) hosts: BTreeSet<usize>,
}

/// Every host, rack, site, region and domain; of a single rack, site or region nothing can be said.
pub(super) fn places<'a>(topology: &'a Topology) -> [Vec<Place<'a>>; 5] {
    let hosts_where =
        |is: &dyn Fn(usize) -> bool| (0..topology.hosts.len()).filter(|at| is(*at)).collect();
    let hosts = topology.hosts.iter().enumerate().map(|(at, host)| {
        let hosts = BTreeSet::from([at]);
        Place { kind: "host", name: &host.name, hosts }
    });
    let racks = topology.racks.iter().enumerate().map(|(at, rack)| {
        let hosts = hosts_where(&|host| topology.hosts[host].rack == at);
        Place { kind: "rack", name: &rack.name, hosts }
    });
    let site_of = |host: usize| topology.racks[topology.hosts[host].rack].site;
    let sites = topology.sites.iter().enumerate().map(|(at, site)| {
        let hosts = hosts_where(&|host| site_of(host) == at);
        Place { kind: "site", name: &site.name, hosts }
    });
    let regions: BTreeSet<&str> = topology.sites.iter().map(|site| &*site.region).collect();
    let regions = regions.into_iter().map(|name| {
        let hosts = hosts_where(&|host| topology.sites[site_of(host)].region == name);
        Place { kind: "region", name, hosts }
    });
    let of_several = |kind: Vec<Place<'a>>| if kind.len() < 2 { Vec::new() } else { kind };
    let domains = topology.domains.iter().map(|domain| Place {
        kind: "domain",
        name: &domain.name,
        hosts: domain.hosts.iter().copied().collect(),
    });
    let [racks, sites, regions] =
        [racks.collect(), sites.collect(), regions.collect()].map(of_several);
    [hosts.collect(), racks, sites, regions, domains.collect()]
}
