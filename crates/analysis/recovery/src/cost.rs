//! The annual total cost of ownership of a design: servers, staff, sites, links and energy, without
//! taxes or discounts.
#![expect(clippy::float_arithmetic, reason = "prices are decimal inputs")]

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::Scenario;
use hadr_scenario::assumptions::price_list::{PriceList, Server};
use hadr_scenario::model::ProcessSpec;
use serde::Serialize;

use crate::facts::{by_rank, is_dataless, rows};
use crate::pricing::{
    facility_cost, object_storage_per_tb, people, tablet_servers_per_replica, traffic_cost,
};
use crate::volumes::{Volumes, whole};
use crate::year::float;

/// The resources and annual cost of one design.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AnnualCost {
    /// Sites that store data.
    pub data_centres: u64,
    /// Sites that run only tie-breaking quorum members or controllers.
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

/// The items that add up to the annual cost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct CostParts {
    pub servers: u64,
    pub staff: u64,
    pub facilities: u64,
    pub network: u64,
    pub energy: u64,
    /// Backups, including those of a cold standby.
    pub object_storage: u64,
    /// Standby servers that are reserved, or rented while they run.
    pub on_demand: u64,
}

const HOURS_PER_YEAR: f64 = 8_766.0;
const KUDU_SERVER: &str = "kudu-tserver";

/// A site with more tablet servers or brokers than this is a data centre.
const WITNESS_HOSTS_MAX: usize = 3;

/// The sites of each cluster, by group.
type Clusters<'a> = BTreeMap<Option<&'a str>, BTreeSet<usize>>;

fn site(design: &Scenario, host: usize) -> usize {
    design.topology.racks[design.topology.hosts[host].rack].site
}

fn processes<'a>(design: &'a Scenario, server: &Server) -> Vec<&'a ProcessSpec> {
    design.topology.processes.iter().filter(|one| server.roles.contains(&one.role)).collect()
}

fn sites_with(design: &Scenario, roles: &[&str]) -> BTreeSet<usize> {
    let processes = design.topology.processes.iter().filter(|one| roles.contains(&&*one.role));
    processes.map(|process| site(design, process.host)).collect()
}

fn clusters<'a>(design: &'a Scenario, prices: &PriceList) -> Clusters<'a> {
    let mut clusters = Clusters::new();
    for process in processes(design, &prices.storage_server) {
        clusters.entry(process.group.as_deref()).or_default().insert(site(design, process.host));
    }
    // A design that simulates only metadata servers, such as NameNodes, still stores its data.
    let implied =
        sites_with(design, &Vec::from_iter(rows(&design.facts, |facts| facts.metadata_roles)));
    if clusters.is_empty() && !implied.is_empty() {
        clusters.insert(None, implied);
    }
    clusters
}

/// Whether the few `tablets` servers at a site only break ties for clusters that run in two of the
/// sites with `storage`.
fn is_witness(
    design: &Scenario,
    at: usize,
    tablets: &[&ProcessSpec],
    storage: &BTreeSet<usize>,
) -> bool {
    let breaks_ties = |own: &&ProcessSpec| {
        let peers = tablets.iter().filter(|peer| peer.role == own.role && peer.group == own.group);
        let sites = BTreeSet::from_iter(peers.map(|peer| site(design, peer.host)));
        2 <= sites.intersection(storage).count()
    };
    let mut here = tablets.iter().filter(|process| site(design, process.host) == at);
    BTreeSet::from_iter(here.clone().map(|process| process.host)).len() <= WITNESS_HOSTS_MAX
        && here.all(breaks_ties)
}

/// The storage servers of one cluster, given the number that its data `needs`.
fn cluster_size(design: &Scenario, members: &[&ProcessSpec], needs: f64, capacity: f64) -> f64 {
    let mut by_site = BTreeMap::new();
    let mut by_region = BTreeMap::new();
    for member in members {
        let config = design.settings.config_of(member);
        let at = site(design, member.host);
        let nodes = rows(&design.facts, |facts| facts.scale_keys)
            .find_map(|key| config.written(key)?.parse().ok());
        *by_site.entry(at).or_insert(0.0) += nodes.unwrap_or(1.0);
        *by_region.entry(&design.topology.sites[at].region).or_insert(0.0) += nodes.unwrap_or(1.0);
    }
    let nodes: f64 = by_site.values().sum();

    // A standby has the full capacity, so a stretched cluster must keep it after losing its largest
    // region or, within one region, site. Twice the servers always suffice.
    let largest = match (by_region.len(), by_site.len()) {
        (2.., _) => by_region.into_values().reduce(f64::max),
        (_, 2..) => by_site.into_values().reduce(f64::max),
        _ => None,
    };
    let with_spares = |lost: f64| needs * capacity * nodes / (nodes - lost).max(nodes / 2.0);
    let sized = largest.map_or(needs, with_spares).max(needs).ceil();

    // A few simulated DataNodes are only a sample, unless the design says how many they stand for.
    if count(members.len()) < nodes { sized.max(nodes) } else { sized }
}

pub(crate) fn has_automatic_failover(design: &Scenario) -> bool {
    design.topology.processes.iter().any(|process| match process.role.as_str() {
        "site-failover" => {
            let config = design.settings.config_of(process);
            let manual = config.written("hadr.site-failover.manual").unwrap_or_default();
            ["false", "no", "off", "0"].contains(&&*manual.trim().to_lowercase())
        }
        role => role == "gslb",
    })
}

/// The sites that store data, including a cold standby. Every design has at least one.
pub fn data_sites(design: &Scenario, prices: &PriceList) -> BTreeSet<usize> {
    let mut bulk = BTreeSet::from_iter(clusters(design, prices).into_values().flatten());
    let mut tablets = processes(design, &prices.tablet_server);
    tablets.retain(|process| !is_dataless(design, process));
    let others = BTreeSet::from_iter(tablets.iter().map(|one| site(design, one.host)));
    bulk = &bulk
        | &others.into_iter().filter(|at| !is_witness(design, *at, &tablets, &bulk)).collect();

    let small = by_rank(rows(&design.facts, |facts| facts.small_stores))
        .map(|roles| sites_with(design, roles));
    let mut candidates = std::iter::once(bulk).chain(small);
    candidates.find(|sites| !sites.is_empty()).unwrap_or_else(|| BTreeSet::from([0]))
}

/// The sites that need floor space, staff and a link. Kudu's third site is one, because each of its
/// voters stores all the data.
fn staffed_sites(design: &Scenario, prices: &PriceList) -> BTreeSet<usize> {
    &data_sites(design, prices) | &sites_with(design, &[KUDU_SERVER])
}

fn kudu_clusters(design: &Scenario) -> impl Iterator<Item = Vec<&ProcessSpec>> {
    let mut clusters: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for server in design.topology.processes.iter().filter(|it| it.role == KUDU_SERVER) {
        clusters.entry(server.group.as_deref()).or_default().push(server);
    }
    clusters.into_values()
}

/// When a server runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Duty {
    /// This includes a warm standby, because its RTO has no time for a resize.
    Active,
    Cold,
}

/// Running totals over servers.
#[derive(Default)]
struct Fleet {
    count: f64,
    cost: f64,
    on_demand: f64,
    watts: f64,
}

impl Fleet {
    fn add(&mut self, count: f64, server: &Server, duty: Duty, prices: &PriceList) {
        let (running, reserved) = match duty {
            Duty::Active => (1.0, 0.0),
            Duty::Cold => (0.0, prices.standby.cold_percent / 100.0),
        };
        let rented = (1.0 - running - reserved) * prices.standby.running_hours / HOURS_PER_YEAR;
        self.count += if duty == Duty::Cold { 0.0 } else { count };
        self.cost += count * running * server.annual_cost;
        self.on_demand += count * (reserved + rented) * server.annual_cost;
        self.watts += count * (running + rented) * server.watts;
    }
}

/// The sorted pairs of regions that share a cluster. Any region may fail, so each needs a link.
pub(crate) fn synchronous_pairs(design: &Scenario, prices: &PriceList) -> BTreeSet<[String; 2]> {
    let region = |site: &usize| design.topology.sites[*site].region.clone();
    let mut pairs = BTreeSet::new();
    for own in clusters(design, prices).values() {
        let all = own.iter().flat_map(|one| own.iter().map(move |two| [one, two].map(region)));
        pairs.extend(all.filter(|[one, two]| one < two));
    }
    pairs
}

fn network_cost(design: &Scenario, prices: &PriceList, volumes: &Volumes) -> f64 {
    let regions = |sites: &BTreeSet<usize>| -> BTreeSet<&String> {
        sites.iter().map(|site| &design.topology.sites[*site].region).collect()
    };
    let mut links: BTreeMap<[&String; 2], f64> = BTreeMap::new();
    for link in volumes.links.iter().filter(|link| link.regions[0] != link.regions[1]) {
        if let Some(gbit_s) = link.gbit_s {
            let fastest = links.entry(link.regions.each_ref()).or_default();
            *fastest = fastest.max((gbit_s * 1e3).ceil() / 1e3);
        }
    }
    for pair in &volumes.synchronous {
        links.entry(pair.each_ref()).or_insert_with(|| volumes.default_gbit_s(pair));
    }
    let sites = staffed_sites(design, prices);
    let regions = regions(&sites).len();
    let unlinked = count(regions.saturating_sub(1 + links.len()));
    let gbit_s = links.values().sum::<f64>() + unlinked * volumes.wan_gbit_s;
    // Every site but the first gets the daily change, unless it gets only backups.
    let replicas = sites.len().saturating_sub(1 + usize::from(!volumes.is_replicated));
    let remote_backups = volumes.backups.iter().filter(|backup| backup.link.is_some());
    let backups_tb: f64 = remote_backups.map(|backup| volumes.backup_tb_per_day(backup)).sum();
    traffic_cost(prices, count(replicas) * volumes.changed_tb_per_day + backups_tb)
        + count(sites.len() - regions) * prices.facilities.metro_link
        + gbit_s * prices.facilities.wan_per_gbit_s
        + backup_link_cost(prices, volumes)
}

/// The links that only backups need.
fn backup_link_cost(prices: &PriceList, volumes: &Volumes) -> f64 {
    let links = volumes.backups.iter().flat_map(|backup| &backup.link);
    let own = links.filter(|link| volumes.links.iter().all(|it| it.regions != link.regions));
    let by_regions = BTreeMap::from_iter(own.map(|link| (&link.regions, link)));
    let costs = by_regions.into_iter().map(|([one, two], link)| match one == two {
        true => prices.facilities.metro_link,
        false => volumes.rate_of(link).unwrap_or_default() * prices.facilities.wan_per_gbit_s,
    });
    costs.sum()
}

pub fn count(items: usize) -> f64 {
    float(items as u64)
}

/// Computes the annual cost of a design.
pub fn annual_cost(design: &Scenario, prices: &PriceList) -> AnnualCost {
    itemized_cost(design, prices, &Volumes::of(design, prices)).0
}

pub fn itemized_cost(
    design: &Scenario,
    prices: &PriceList,
    volumes: &Volumes,
) -> (AnnualCost, CostParts) {
    let cold = design.recovery().cold_standby;
    let is_cold = |site: &usize| cold.is_some_and(|cold| cold.site == *site);
    let has_object_store = cold.is_some_and(|cold| cold.object_storage);
    let duty = |is_cold: bool| if is_cold { Duty::Cold } else { Duty::Active };
    let mut families = design.settings.families.values();
    let replicas = families.find_map(|one| one.keys.get(&prices.data.replicas_key)?.parse().ok());
    let replicas = replicas.map_or(prices.data.replicas, |set: u16| set.into()).max(1.0);

    // Size each cluster by its data volume, not by the number of simulated DataNodes.
    let mut fleet = Fleet::default();
    let mut copies = 0.0;
    let mut staffed = 0;
    let capacity_tb = prices.storage_server.capacity_tb.unwrap_or(1.0);
    let kudu_tb = design.data.kudu_ppb.map_or(0.0, |ppb| volumes.stored_tb * float(ppb) / 1e9);
    let per_cluster = (replicas * (volumes.stored_tb - kudu_tb) / capacity_tb).max(replicas).ceil();
    let storage = processes(design, &prices.storage_server);
    for (group, sites) in clusters(design, prices) {
        let members =
            Vec::from_iter(storage.iter().copied().filter(|it| it.group.as_deref() == group));
        let servers = cluster_size(design, &members, per_cluster, volumes.failover_capacity);
        let duty = duty(has_object_store && sites.iter().all(is_cold));
        fleet.add(servers, &prices.storage_server, duty, prices);
        copies += if duty == Duty::Cold { 1.0 } else { replicas };
        staffed += usize::from(!sites.iter().all(is_cold));
    }
    // Mirrored clusters, such as Kafka's, need staff too, unless they share a group with storage.
    let ends = rows(&design.facts, |facts| facts.staffed_mirrors)
        .flat_map(|mirroring| mirroring.flows(design))
        .flatten();
    let running = ends.filter(|server| !is_cold(&site(design, server.host)));
    let mut mirrored = BTreeSet::from_iter(running.map(|server| server.group.as_deref()));
    mirrored.retain(|group| !clusters(design, prices).contains_key(group));
    staffed += mirrored.len();
    copies += count(mirrored.len()) * replicas;

    // The other data servers are counted as they are, and Kudu gets more if its data needs them.
    let mut counted = BTreeSet::from_iter(storage.iter().map(|process| process.host));
    for process in processes(design, &prices.tablet_server) {
        if counted.insert(process.host) {
            let duty = duty(is_cold(&site(design, process.host)));
            fleet.add(1.0, &prices.tablet_server, duty, prices);
        }
    }
    let needed = prices.data.replicas * tablet_servers_per_replica(prices, kudu_tb);
    for members in kudu_clusters(design) {
        let further = cluster_size(design, &members, needed, volumes.failover_capacity)
            - count(members.len());
        let duty = duty(is_cold(&site(design, members[0].host)));
        fleet.add(further.max(0.0), &prices.tablet_server, duty, prices);
    }
    let mut masters: BTreeMap<usize, BTreeMap<&str, usize>> = BTreeMap::new();
    for ProcessSpec { host, role, .. } in processes(design, &prices.master_server) {
        *masters.entry(site(design, *host)).or_default().entry(role).or_default() += 1;
    }
    for (site, roles) in &masters {
        let servers = count(roles.values().copied().max().unwrap_or(0));
        fleet.add(servers, &prices.master_server, duty(is_cold(site)), prices);
    }

    let mut sites = staffed_sites(design, prices);
    let data_centres = sites.iter().filter(|site| !(has_object_store && is_cold(site))).count();
    let running_sites = sites.iter().filter(|site| !is_cold(site)).count();
    // A site with clients exists anyway, so a witness there adds no facility cost.
    let clients = design.topology.processes.iter().filter(|process| process.load.is_some());
    sites.extend(clients.map(|client| site(design, client.host)));
    let occupied = counted.iter().map(|host| site(design, *host)).chain(masters.into_keys());
    let occupied = BTreeSet::from_iter(occupied);
    let witnesses = occupied.difference(&sites).count();
    let PriceList { staff, energy, .. } = prices;
    let has_tie_breaker = !sites_with(design, &["tie-breaker"]).is_empty();
    let has_automation = has_tie_breaker || has_automatic_failover(design);
    let people = people(prices, running_sites, staffed.max(1), has_automation);
    let mwh = fleet.watts * HOURS_PER_YEAR / 1e6 * (1.0 + energy.overhead_percent / 100.0);
    let standby_tb =
        if has_object_store && volumes.is_replicated { volumes.stored_tb } else { 0.0 };
    let items = [
        fleet.cost,
        people * staff.annual_cost,
        facility_cost(prices, data_centres, witnesses),
        network_cost(design, prices, volumes),
        (mwh * energy.price_per_mwh).floor(),
        (standby_tb + volumes.backup_storage_tb()) * object_storage_per_tb(prices),
        fleet.on_demand,
    ]
    .map(whole);
    let cost = AnnualCost {
        data_centres: data_centres as u64,
        witnesses: witnesses as u64,
        servers: whole(fleet.count),
        people: whole(people.ceil()),
        copies: whole(copies),
        a_year: items.into_iter().fold(0, u64::saturating_add),
        mwh: whole(mwh.floor()),
        tonnes_co2: whole((mwh * energy.g_co2_per_kwh / 1e3).floor()),
        line_carries_percent: volumes.link_carries_percent(),
    };
    let [servers, staff, facilities, network, energy, object_storage, on_demand] = items;
    (cost, CostParts { servers, staff, facilities, network, energy, object_storage, on_demand })
}
