//! Bill: what a design costs a year.
//!
//! Here: servers, people, places and lines of a design, times prices.
//! Never here: a price (`scenario::prices`); what a design is worth (`choice`).
//! Modelled on: total cost of ownership, without taxes and discounts.

use std::collections::{BTreeMap, BTreeSet};

use crate::scenario::Scenario;
use crate::scenario::model::Placed;
use crate::scenario::prices::{Prices, Server};

/// One design.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Bill {
    /// Places where data are.
    pub data_centres: u64,
    /// Places that only vote, or decide.
    pub witnesses: u64,
    /// Those with data and those without.
    pub servers: u64,
    /// Who run them.
    pub people: u64,
    /// Copies of each byte.
    pub copies: u64,
    /// In the prices' currency.
    pub a_year: u64,
    /// Energy, cooling included.
    pub mwh: u64,
    /// That the energy costs.
    pub tonnes_co2: u64,
    /// How much of a day's writes the narrowest line between two data centres carries in a day, in
    /// percent; none: all. Runs do not show it, since their clients write little.
    pub line_carries_percent: Option<u64>,
}

const HOURS_A_YEAR: u64 = 8_766;
/// Nobody sells a wider line, and no sum overflows.
const MBIT_S_MAX: u64 = 100_000_000;

/// Mbit/s of the lines that the design names between these sites' regions.
fn named_lines<'a>(design: &'a Scenario, sites: &[usize]) -> BTreeMap<[&'a str; 2], u64> {
    let topology = &design.topology;
    let mut lines: BTreeMap<[&str; 2], u64> = BTreeMap::new();
    let pairs = sites.iter().flat_map(|one| sites.iter().map(move |two| (*one, *two)));
    for (one, two) in pairs {
        let regions = [one, two].map(|site| topology.sites[site].region.as_str());
        let wire = topology.network.between((one.min(two), one.max(two)));
        if regions[0] < regions[1] && wire.bandwidth_is_named && wire.bandwidth_bytes_s != 0 {
            let widest = lines.entry(regions).or_default();
            *widest = wire.bandwidth_bytes_s.div_ceil(125_000).min(MBIT_S_MAX).max(*widest);
        }
    }
    lines
}

/// Of a design.
pub fn bill(design: &Scenario, prices: &Prices) -> Bill {
    let topology = &design.topology;
    let site = |process: &Placed| topology.racks[topology.hosts[process.host].rack].site;
    let of = |server: &Server| {
        let roles = server.roles.clone();
        topology.processes.iter().filter(move |process| roles.contains(&process.role))
    };
    let (data, place) = (&prices.data, &prices.place);
    // A cluster is as large as its data, however few DataNodes a run needs.
    let mut clusters: BTreeMap<Option<&str>, Vec<usize>> = BTreeMap::new();
    for process in of(&prices.storage_server) {
        clusters.entry(process.group.as_deref()).or_default().push(site(process));
    }
    let mut families = design.settings.families.values();
    let said = families.find_map(|family| family.keys.get(&data.replicas_key)?.parse::<u16>().ok());
    let copies = clusters.len() as u64 * said.map_or(u64::from(data.replicas), u64::from).max(1);
    let stored = copies * u64::from(data.stored_tb);
    let storage = stored.div_ceil(u64::from(prices.storage_server.holds_tb.max(1)));
    // Nothing says how much Kudu holds, so that its hosts count as they stand.
    let hosts = |server| of(server).map(|process| process.host).collect::<BTreeSet<_>>();
    let tablet_servers =
        (&hosts(&prices.tablet_server) - &hosts(&prices.storage_server)).len() as u64;
    let mut masters: BTreeMap<usize, BTreeMap<&str, u64>> = BTreeMap::new();
    for process in of(&prices.master_server) {
        *masters.entry(site(process)).or_default().entry(&process.role).or_default() += 1;
    }
    let masters_in = |roles: &BTreeMap<&str, u64>| roles.values().copied().max().unwrap_or(0);
    let master_servers: u64 = masters.values().map(masters_in).sum();

    let mut holding: Vec<usize> = clusters.values().flatten().copied().collect();
    holding.extend(of(&prices.tablet_server).map(site));
    holding.sort_unstable();
    holding.dedup();
    // Where users are, there is a room anyway.
    let users = topology.processes.iter().filter(|process| process.load.is_some());
    let paid: BTreeSet<usize> = users.map(site).chain(holding.iter().copied()).collect();
    let witnesses = masters.keys().filter(|site| !paid.contains(site)).count() as u64;
    let data_centres = holding.len() as u64;
    let people = data_centres * u64::from(prices.people.for_a_data_centre)
        + clusters.len() as u64 * u64::from(prices.people.for_a_cluster);
    let mut regions: Vec<&str> =
        holding.iter().map(|site| topology.sites[*site].region.as_str()).collect();
    regions.sort_unstable();
    regions.dedup();
    // Where the design names no line: all that a day writes, within a third of it.
    let needed = u64::from(data.written_tb_a_day) * 8_000_000 * 3 / 86_400;
    let mut long_lines = named_lines(design, &holding);
    // Any region of a cluster may go, so that each two have a line.
    for sites in clusters.values() {
        let own = BTreeSet::from_iter(sites.iter().map(|site| &*topology.sites[*site].region));
        let pairs = own.iter().flat_map(|one| own.iter().map(move |two| [*one, *two]));
        for pair in pairs.filter(|[one, two]| one < two) {
            long_lines.entry(pair).or_insert(needed);
        }
    }
    let unlinked = regions.len().saturating_sub(1 + long_lines.len()) as u64;
    let mbit_s = long_lines.values().sum::<u64>() + unlinked * needed;
    let lines = data_centres.saturating_sub(regions.len() as u64) * u64::from(place.metro_line)
        + mbit_s * u64::from(place.gbit_s) / 1_000;

    let network = &topology.network;
    let pairs = holding.iter().flat_map(|one| holding.iter().map(move |two| (*one, *two)));
    let wires = pairs.filter(|(one, two)| one < two).map(|pair| network.between(pair));
    let written = u64::from(data.written_tb_a_day).saturating_mul(1_000_000_000_000);
    let limits = wires.map(|wire| wire.bandwidth_bytes_s).filter(|limit| *limit != 0);
    let carried = limits.min().map(|bytes_s| bytes_s.saturating_mul(86_400));
    let too_little = carried.filter(|carried| *carried < written);

    let of_servers = |price: fn(&Server) -> u32| {
        storage * u64::from(price(&prices.storage_server))
            + tablet_servers * u64::from(price(&prices.tablet_server))
            + master_servers * u64::from(price(&prices.master_server))
    };
    let energy = &prices.energy;
    let kwh = of_servers(|server| server.watts) * HOURS_A_YEAR / 1_000
        * u64::from(100 + energy.overhead_percent)
        / 100;
    Bill {
        data_centres,
        witnesses,
        servers: storage + tablet_servers + master_servers,
        people,
        copies,
        a_year: of_servers(|server| server.a_year)
            + people * u64::from(prices.people.a_year)
            + data_centres * u64::from(place.data_centre)
            + witnesses * u64::from(place.witness)
            + lines
            + kwh * u64::from(energy.mwh) / 1_000,
        mwh: kwh / 1_000,
        tonnes_co2: kwh * u64::from(energy.g_co2_a_kwh) / 1_000_000,
        line_carries_percent: too_little.map(|carried| carried / (written / 100)),
    }
}
