//! The annual cost of a plan. Each application has its own servers and backups, and they share the
//! sites, the links and the staff.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use hadr_campaign::cost::CostParts;
use hadr_campaign::internal::{
    backup_size_tb, facility_cost, itemized_cost, object_storage_per_tb, people, whole,
};
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::{Scenario, Vocabulary};

use crate::PlanError;
use crate::arithmetic::{COPY_INTERVALS, Deployment};
use crate::choice::{Choice, RemoteBackups, Resumption, SiteSetup};
use crate::design::{DesignParams, Home, Shape, Standby, Timeouts, load_text};
use crate::estate::{Application, Estate, Site};

/// The share of a data server's price that its disks take. A smaller standby still needs them all.
pub(crate) const DISK_SHARE: f64 = 0.5;
const BANDWIDTHS_GBIT_S: [f64; 27] = [
    0.1, 0.2, 0.5, 1.0, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0, 10.0, 15.0, 20.0, 25.0, 30.0, 40.0, 50.0,
    60.0, 80.0, 100.0, 150.0, 200.0, 300.0, 400.0, 600.0, 800.0, 1_000.0,
];

pub(crate) fn total(parts: &CostParts) -> u64 {
    let CostParts {
        servers, staff, facilities, network, energy, object_storage, on_demand, ..
    } = *parts;
    [servers, staff, facilities, network, energy, object_storage, on_demand].into_iter().sum()
}

pub(crate) fn add(sum: &mut CostParts, parts: &CostParts) {
    sum.servers += parts.servers;
    sum.staff += parts.staff;
    sum.facilities += parts.facilities;
    sum.network += parts.network;
    sum.energy += parts.energy;
    sum.object_storage += parts.object_storage;
    sum.on_demand += parts.on_demand;
}

/// The running servers of one application, and what they and any reserved ones cost.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Fleet {
    pub(crate) servers: u64,
    pub(crate) cost: CostParts,
}

/// What determines a fleet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Layout {
    is_stretched: bool,
    resumption: Resumption,
    is_automatic: bool,
}

/// The fleet of each application in each layout.
pub(crate) struct Costs(Vec<BTreeMap<Layout, Fleet>>);

impl Costs {
    /// Prices the generated designs as `hadr compare` does.
    pub(crate) fn of(estate: &Estate, vocabulary: &Vocabulary) -> Result<Costs, PlanError> {
        let mut scenarios = BTreeMap::new();
        Costs::with(estate, |application, choice, is_automatic| {
            // The distances and the copy interval do not affect the price of the servers.
            let standby = choice.standby_kind().map(|kind| Standby {
                kind,
                km: 1_000,
                is_automatic,
                has_leases: choice.is_replicated(),
            });
            let home =
                if choice.is_stretched { Home::Stretched { km: 10 } } else { Home::SingleSite };
            let shape =
                Shape { systems: application.systems, home, standby, timeouts: Timeouts::Default };
            if let Entry::Vacant(entry) = scenarios.entry(shape) {
                let design =
                    DesignParams { settings: &[], ..estate.design(shape, COPY_INTERVALS[1]) };
                let is_cold = choice.resumption == Resumption::ColdSite;
                let cold = if is_cold { "recovery.cold_standby = \"remote\"\n" } else { "" };
                let text = cold.to_owned() + &design.text();
                entry.insert(load_text(&application.name, &text, vocabulary)?);
            }
            Ok(fleet(&scenarios[&shape], &prices_for(estate, application, choice)))
        })
    }

    pub(crate) fn with(
        estate: &Estate,
        mut fleet: impl FnMut(&Application, &Choice, bool) -> Result<Fleet, PlanError>,
    ) -> Result<Costs, PlanError> {
        // Explanations also search beyond the limit on distance.
        let mut unlimited = estate.clone();
        unlimited.options.synchronous_km = u64::MAX;
        let setups = SiteSetup::all(&unlimited, [Timeouts::Default, Timeouts::Tuned]);
        let mut all = Vec::new();
        for application in &estate.applications {
            let mut fleets = BTreeMap::new();
            for setup in &setups {
                for choice in Choice::all(application, setup) {
                    let layout = layout(&choice, setup);
                    if let Entry::Vacant(entry) = fleets.entry(layout) {
                        entry.insert(fleet(application, &choice, layout.is_automatic)?);
                    }
                }
            }
            all.push(fleets);
        }
        Ok(Costs(all))
    }

    /// The fleet of the application at `index`, with the cost of its backups.
    pub(crate) fn of_application(&self, index: usize, deployment: &Deployment<'_>) -> Fleet {
        let Deployment { estate, application, choice, setup } = deployment;
        let immutable = 1.0 + estate.options.immutability_surcharge;
        let local = if choice.has_local_backups { immutable } else { 0.0 };
        let remote = match choice.remote_backups {
            RemoteBackups::None => 0.0,
            RemoteBackups::Immutable => immutable,
            RemoteBackups::Mutable => 1.0,
        };
        let retention = deployment.retention();
        let tb = backup_size_tb(application.data_tb, application.daily_change_tb, retention);

        let mut fleet = self.0[index][&layout(choice, setup)];
        fleet.cost.object_storage =
            whole((local + remote) * tb * object_storage_per_tb(&estate.prices));
        fleet
    }
}

fn layout(choice: &Choice, setup: &SiteSetup) -> Layout {
    Layout {
        is_stretched: choice.is_stretched,
        resumption: choice.resumption,
        // Without a running standby, there is nothing to fail over to automatically.
        is_automatic: setup.is_automatic && choice.is_replicated(),
    }
}

fn fleet(design: &Scenario, prices: &PriceList) -> Fleet {
    let (bill, parts) = itemized_cost(design, prices);
    // The other items are shared between applications, or priced with the backups.
    let mut cost = CostParts::default();
    cost.servers = parts.servers;
    cost.energy = parts.energy;
    cost.on_demand = parts.on_demand;
    Fleet { servers: bill.servers, cost }
}

/// The estate's prices, adjusted for what a scenario cannot state.
fn prices_for(estate: &Estate, application: &Application, choice: &Choice) -> PriceList {
    let mut prices = estate.prices.clone();
    let settings = estate.configuration.settings.iter();
    let configured = settings
        .filter(|it| it.key == prices.data.replicas_key && application.systems.has_namenodes());
    let replicas = configured.filter_map(|it| it.value.parse().ok()).next_back();
    let replicas = replicas.unwrap_or(prices.data.replicas);
    // Erasure coding does not survive the loss of half a stripe, so a stretched cluster replicates.
    let least = if choice.is_stretched { replicas } else { 1.0 };
    let factor = application.storage_factor.unwrap_or(replicas).max(least);
    // The last factor keeps a rounding error from adding a server.
    prices.data.stored_tb = application.data_tb * factor / prices.data.replicas * (1.0 - 1e-12);
    prices.data.failover_capacity_percent = Some(100.0 * application.capacity_after_failover);
    // Without HDFS, the brokers hold the application's volume.
    if !application.systems.has_namenodes() {
        prices.storage_server.roles = vec!["kafka-broker".to_owned()];
    }

    let share = DISK_SHARE + (1.0 - DISK_SHARE) * choice.standby_capacity(application);
    prices.standby.warm_percent = prices.standby.warm_percent.min(100.0 * share);
    // Neither side is a standby, so the price of a warm standby does not scale it down.
    if choice.resumption == Resumption::ActiveActive {
        for server in [&mut prices.storage_server, &mut prices.tablet_server] {
            server.annual_cost *= share;
            server.watts *= share;
        }
    }
    prices
}

/// The sites and the staff.
pub(crate) fn of_setup(estate: &Estate, setup: &SiteSetup) -> CostParts {
    let prices = &estate.prices;
    let has_standby_site = setup.has_standbys && setup.remote != setup.partner;
    let data_centres = 1 + usize::from(setup.partner.is_some()) + usize::from(has_standby_site);
    // One team runs all production clusters, and another all standbys.
    let teams = 1 + usize::from(setup.has_standbys);
    let people = people(prices, data_centres, teams, setup.is_automatic);

    let mut parts = CostParts::default();
    parts.staff = whole(people * prices.staff.annual_cost);
    parts.facilities = whole(facility_cost(prices, data_centres, setup.has_witness().into()));
    parts
}

/// The bandwidths to a site that are searched, in ascending order, each with its annual cost.
pub(crate) fn link_options(estate: &Estate, site: Option<usize>) -> Vec<(f64, u64)> {
    let Some(site @ Site { link, .. }) = site.map(|site| &estate.sites[site]) else {
        return vec![(f64::INFINITY, 0)];
    };
    let facilities = &estate.prices.facilities;
    let existing = link.map_or(0.0, |link| link.gbit_s);
    let mut options = Vec::from_iter(link.map(|link| (link.gbit_s, 0)));
    if link.is_some_and(|link| !link.is_upgradable) {
        return options;
    }
    if site.is_in_home_region() {
        options.push((f64::INFINITY, whole(facilities.metro_link)));
    } else {
        let faster = BANDWIDTHS_GBIT_S.into_iter().filter(|rate| existing < *rate);
        options.extend(
            faster.map(|rate| (rate, whole((rate - existing) * facilities.wan_per_gbit_s))),
        );
    }
    options
}
