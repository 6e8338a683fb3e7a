//! The annual total cost of ownership of a design: servers, staff, sites, links and energy, without
//! taxes or discounts.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::Scenario;
use hadr_scenario::assumptions::prices::{Prices, Server};
use hadr_scenario::model::ProcessSpec;

/// The resources and annual cost of one design.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AnnualCost {
    /// Sites that store data.
    pub data_centres: u64,
    /// Sites that run only quorum members or controllers.
    pub witnesses: u64,
    /// Total number of servers.
    pub servers: u64,
    /// Operations staff.
    pub people: u64,
    /// Replicas of each byte, across all clusters.
    pub copies: u64,
    /// Annual cost, in the currency of the prices.
    pub a_year: u64,
    /// Annual energy use, including cooling.
    pub mwh: u64,
    /// Annual emissions from that energy.
    pub tonnes_co2: u64,
    /// The percentage of daily writes that the slowest link between data centres can carry, or
    /// `None` if it carries all. Simulated workloads are too light to show this limit.
    pub line_carries_percent: Option<u64>,
}

const HOURS_PER_YEAR: u64 = 8_766;
/// Above any real link, and low enough to prevent overflow.
const MBIT_S_MAX: u64 = 100_000_000;

/// The explicitly configured bandwidth between these sites' regions, in Mbit/s.
fn configured_links<'a>(design: &'a Scenario, sites: &[usize]) -> BTreeMap<[&'a str; 2], u64> {
    let topology = &design.topology;
    let mut links: BTreeMap<[&str; 2], u64> = BTreeMap::new();
    let pairs = sites.iter().flat_map(|one| sites.iter().map(move |two| (*one, *two)));
    for (one, two) in pairs {
        let regions = [one, two].map(|site| topology.sites[site].region.as_str());
        let link = topology.network.between((one.min(two), one.max(two)));
        if regions[0] < regions[1] && link.bandwidth_is_named && link.bandwidth_bytes_s != 0 {
            let fastest = links.entry(regions).or_default();
            *fastest = link.bandwidth_bytes_s.div_ceil(125_000).min(MBIT_S_MAX).max(*fastest);
        }
    }
    links
}

/// Computes the annual cost of a design.
pub fn annual_cost(design: &Scenario, prices: &Prices) -> AnnualCost {
    let topology = &design.topology;
    let site = |process: &ProcessSpec| topology.racks[topology.hosts[process.host].rack].site;
    let processes_on = |server: &Server| {
        let roles = server.roles.clone();
        topology.processes.iter().filter(move |process| roles.contains(&process.role))
    };
    let (data, place) = (&prices.data, &prices.place);
    // Size each cluster by its data volume, not by the number of simulated DataNodes.
    let mut clusters: BTreeMap<Option<&str>, Vec<usize>> = BTreeMap::new();
    for process in processes_on(&prices.storage_server) {
        clusters.entry(process.group.as_deref()).or_default().push(site(process));
    }
    let mut families = design.settings.families.values();
    let replication =
        families.find_map(|family| family.keys.get(&data.replicas_key)?.parse::<u16>().ok());
    let copies =
        clusters.len() as u64 * replication.map_or(u64::from(data.replicas), u64::from).max(1);
    let stored = copies * u64::from(data.stored_tb);
    let storage = stored.div_ceil(u64::from(prices.storage_server.holds_tb.max(1)));
    // Kudu's data volume is unknown, so count its hosts as they are.
    let hosts = |server| processes_on(server).map(|process| process.host).collect::<BTreeSet<_>>();
    let tablet_servers =
        (&hosts(&prices.tablet_server) - &hosts(&prices.storage_server)).len() as u64;
    let mut masters: BTreeMap<usize, BTreeMap<&str, u64>> = BTreeMap::new();
    for process in processes_on(&prices.master_server) {
        *masters.entry(site(process)).or_default().entry(&process.role).or_default() += 1;
    }
    let masters_in = |roles: &BTreeMap<&str, u64>| roles.values().copied().max().unwrap_or(0);
    let master_servers: u64 = masters.values().map(masters_in).sum();

    let mut data_sites: Vec<usize> = clusters.values().flatten().copied().collect();
    data_sites.extend(processes_on(&prices.tablet_server).map(site));
    data_sites.sort_unstable();
    data_sites.dedup();
    // A site with clients exists anyway, so a witness there adds no facility cost.
    let clients = topology.processes.iter().filter(|process| process.load.is_some());
    let paid: BTreeSet<usize> = clients.map(site).chain(data_sites.iter().copied()).collect();
    let witnesses = masters.keys().filter(|site| !paid.contains(site)).count() as u64;
    let data_centres = data_sites.len() as u64;
    let people = data_centres * u64::from(prices.people.for_a_data_centre)
        + clusters.len() as u64 * u64::from(prices.people.for_a_cluster);
    let mut regions: Vec<&str> =
        data_sites.iter().map(|site| topology.sites[*site].region.as_str()).collect();
    regions.sort_unstable();
    regions.dedup();
    // By default, size a link to carry a day's writes in eight hours.
    let needed = u64::from(data.written_tb_a_day) * 8_000_000 * 3 / 86_400;
    let mut wan_links = configured_links(design, &data_sites);
    // Any region of a cluster may fail, so every pair needs a link.
    for sites in clusters.values() {
        let own = BTreeSet::from_iter(sites.iter().map(|site| &*topology.sites[*site].region));
        let pairs = own.iter().flat_map(|one| own.iter().map(move |two| [*one, *two]));
        for pair in pairs.filter(|[one, two]| one < two) {
            wan_links.entry(pair).or_insert(needed);
        }
    }
    let unlinked = regions.len().saturating_sub(1 + wan_links.len()) as u64;
    let mbit_s = wan_links.values().sum::<u64>() + unlinked * needed;
    let link_cost = data_centres.saturating_sub(regions.len() as u64) * u64::from(place.metro_line)
        + mbit_s * u64::from(place.gbit_s) / 1_000;

    let network = &topology.network;
    let pairs = data_sites.iter().flat_map(|one| data_sites.iter().map(move |two| (*one, *two)));
    let links = pairs.filter(|(one, two)| one < two).map(|pair| network.between(pair));
    let written = u64::from(data.written_tb_a_day).saturating_mul(1_000_000_000_000);
    let limits = links.map(|link| link.bandwidth_bytes_s).filter(|limit| *limit != 0);
    let carried = limits.min().map(|bytes_s| bytes_s.saturating_mul(86_400));
    let too_little = carried.filter(|carried| *carried < written);

    let sum_over_servers = |price: fn(&Server) -> u32| {
        storage * u64::from(price(&prices.storage_server))
            + tablet_servers * u64::from(price(&prices.tablet_server))
            + master_servers * u64::from(price(&prices.master_server))
    };
    let energy = &prices.energy;
    let kwh = sum_over_servers(|server| server.watts) * HOURS_PER_YEAR / 1_000
        * u64::from(100 + energy.overhead_percent)
        / 100;
    AnnualCost {
        data_centres,
        witnesses,
        servers: storage + tablet_servers + master_servers,
        people,
        copies,
        a_year: sum_over_servers(|server| server.a_year)
            + people * u64::from(prices.people.a_year)
            + data_centres * u64::from(place.data_centre)
            + witnesses * u64::from(place.witness)
            + link_cost
            + kwh * u64::from(energy.mwh) / 1_000,
        mwh: kwh / 1_000,
        tonnes_co2: kwh * u64::from(energy.g_co2_a_kwh) / 1_000_000,
        line_carries_percent: too_little.map(|carried| carried / (written / 100)),
    }
}
