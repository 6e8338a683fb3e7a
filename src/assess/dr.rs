//! Compares DR designs that have this cluster's services and settings.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr_campaign::assessment::{Assessment, ClassTargets, Study, Targets};
use hadr_campaign::compare::{Cell, Comparison, Plan};
use hadr_campaign::internal::{add_untested_services, untested_systems};
use hadr_campaign::pool::Pool;
use hadr_campaign::recovery::{FailureClass, RecoveryModel};
use hadr_runner::objectives::Objectives;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::serialize::text;
use hadr_scenario::{Document, Scenario};
use serde::Serialize;

use super::cluster::{Cluster, count};
use super::simulator::Simulator;
use crate::Error;
use crate::load::{read, read_scenario};

/// The built-in descriptions name distances and services that this cluster may not have.
const DESIGNS: [(&str, &str); 6] = [
    ("single-site-ha", "One data centre with HA for every component, and no copy elsewhere."),
    ("cold-standby", "Backups in remote object storage, restored onto new servers."),
    ("warm-standby", "A remote standby cluster with periodic copies and manual failover."),
    ("active-active", "Two clusters that copy to each other, with automatic failover."),
    (
        "metro-active-active-remote-warm",
        "One cluster in two centres of a city with a witness, and a remote warm standby.",
    ),
    ("three-city-five-centre", "One cluster that stores each write in two of three cities."),
];
/// The roles of the parts that no design has and no workload names.
const UNTESTED_ROLES: [(&str, &str); 2] = [("kdc", "Kerberos"), ("router", "HDFS routers")];
const DISASTERS: [&str; 3] = ["site-loss", "city-loss", "main-isolated"];
const CLASSES: [FailureClass; 3] =
    [FailureClass::Site, FailureClass::Region, FailureClass::Partition];
const RUNS: u64 = 10;
/// One-way latency, as in the built-in designs: 25 ms for a round trip over 1,000 km.
const LATENCY_NS_PER_KM: u64 = 12_500;
/// The sections whose settings are copied, and a role that reads each.
const SECTIONS: [(&str, &str); 5] = [
    ("core", "namenode"),
    ("hdfs", "namenode"),
    ("zookeeper", "zookeeper"),
    ("hive", "metastore"),
    ("kudu", "kudu-tserver"),
];
/// Parts of the keys that describe a layout, which each design defines for itself.
const LAYOUT_KEYS: [&str; 8] = [
    "hadr.",
    "automatic-failover",
    "ConnectionURL",
    "net.topology",
    "observer.enabled",
    "oraclePath",
    "location_mapping",
    "default_num_replicas",
];

/// The user's figures. Those that are missing are assumed.
#[derive(Clone, Copy)]
pub(crate) struct DrInputs {
    pub(crate) stored_tb: Option<f64>,
    pub(crate) changed_tb_per_day: Option<f64>,
    pub(crate) distance_km: Option<u64>,
    pub(crate) bandwidth_gbit_s: Option<f64>,
}

#[derive(Serialize)]
pub(crate) struct DrStudy {
    #[serde(skip)]
    pub(crate) given: DrInputs,
    pub(crate) stored_tb: f64,
    pub(crate) changed_tb_per_day: f64,
    pub(crate) distance_km: u64,
    pub(crate) bandwidth_gbit_s: f64,
    pub(crate) runs: u64,
    /// The keys that were copied from the cluster.
    pub(crate) cluster_settings: BTreeSet<String>,
    /// The keys that the designs set in addition.
    pub(crate) design_settings: BTreeSet<String>,
    pub(crate) descriptions: BTreeMap<String, String>,
    /// The cluster's systems that the designs lack.
    pub(crate) untested: Vec<String>,
    pub(crate) assessment: Assessment,
}

impl DrStudy {
    /// Whether a design meets any targets for the whole cluster. `None` if the runs cannot tell.
    pub(crate) fn passes(&self) -> Option<bool> {
        self.assessment.meets_targets().filter(|is_met| !is_met || self.untested.is_empty())
    }
}

/// Drops the targets of the classes that only the standard failures test.
fn for_disasters(mut targets: Targets) -> Targets {
    for by_class in [&mut targets.rto_by_class, &mut targets.rpo_by_class] {
        let given = std::mem::take::<ClassTargets>(by_class);
        let kept = given.iter().filter(|(class, _)| CLASSES.contains(class));
        kept.for_each(|(class, target)| by_class.set(class, target.0));
    }
    targets
}

pub(super) fn study(
    cluster: &Cluster<'_>,
    given: DrInputs,
    targets: Targets,
    simulator: &Simulator<'_>,
) -> Result<DrStudy, Error> {
    let (own, prices) = (&cluster.inspection.scenario, PriceList::default());
    if count(own, "namenode") == 0 {
        let message = "--dr needs an HDFS cluster; add hdfs-site.xml and core-site.xml";
        return Err(Error::InvalidInput(message.to_string()));
    }
    let (stored, changed) = RecoveryModel::new(own, &[], &prices, &simulator.registry).volumes_tb();
    let stored_tb = given.stored_tb.unwrap_or(stored);
    let changed_tb_per_day = given.changed_tb_per_day.unwrap_or(changed);
    let distance_km = given.distance_km.unwrap_or(1_000);
    #[expect(clippy::float_arithmetic, reason = "converts a unit")]
    let own_gbit_s = own.data_volumes().replication_bytes_s.map(|bytes| bytes as f64 / 125e6);
    let bandwidth_gbit_s = given.bandwidth_gbit_s.or(own_gbit_s).unwrap_or(5.0);
    let (cluster_settings, mut sets): (BTreeSet<_>, Vec<_>) = settings(cluster).into_iter().unzip();
    sets.extend([
        format!("data.stored_tb={stored_tb:.6}"),
        format!("data.written_tb_per_day={changed_tb_per_day:.6}"),
        format!("data.replication_gbit_s={bandwidth_gbit_s:.6}"),
        format!("network.wan.latency_min={}ns", distance_km * LATENCY_NS_PER_KM),
    ]);
    let mut designs = Vec::new();
    let folder = if count(own, "impalad") == 0 || count(own, "metastore") == 0 {
        "sites"
    } else {
        "overview"
    };
    for (name, _) in DESIGNS {
        let file = format!("builtin/architectures/{folder}/{name}.toml");
        let mut design = (*read_scenario(&file, &sets, &cluster.vocabulary)?).clone();
        keep_services_of(own, &mut design);
        design.make_sparse();
        if let Some(reason) = simulator.rejection(&design) {
            return Err(Error::InvalidInput(format!(
                "--dr: {name} cannot run with this cluster's settings: {reason}; see `hadr check`"
            )));
        }
        designs.push(design);
    }
    let layers = designs.iter().flat_map(|Scenario { topology, settings, .. }| {
        let roles = topology.processes.iter().map(|process| &process.built_by);
        roles.filter_map(|role| settings.families.get(settings.family_of_role.get(role)?))
    });
    let added = layers.flat_map(|layer| layer.keys.keys());
    let added = added.filter(|key| !cluster_settings.contains(*key));
    let seeds = simulator.first_seeds(RUNS);

    let mut untested = untested_systems(own, &designs[0]);
    let others = UNTESTED_ROLES.iter().filter(|(role, _)| 0 < count(own, role));
    untested.extend(others.map(|(_, name)| name.to_string()));
    let mut assessment = compare(&designs, cluster, for_disasters(targets), simulator)?;
    add_untested_services(&mut assessment, &untested);
    Ok(DrStudy {
        given,
        stored_tb,
        changed_tb_per_day,
        distance_km,
        bandwidth_gbit_s,
        runs: seeds.end - seeds.start,
        design_settings: added.cloned().collect(),
        cluster_settings,
        descriptions: DESIGNS.map(|(name, about)| (name.to_owned(), about.to_owned())).into(),
        untested,
        assessment,
    })
}

/// The explicit settings of the cluster's first nameservice, as keys and overrides.
fn settings(cluster: &Cluster<'_>) -> Vec<(String, String)> {
    let (design, mut sets) = (cluster.design(), Vec::new());
    for (name, role) in SECTIONS {
        let found = design.words.section(name).zip(design.of_role(role).next());
        let Some((section, process)) = found else { continue };
        let mut add = |key: &str, value: &str| {
            sets.push((key.to_string(), format!("config.{name}.{key}={}", text(value))));
        };
        let layer = design.scenario.settings.families.get(section.family);
        layer.and_then(|layer| layer.profile).inspect(|profile| add("profile", profile.0));
        for key in section.keys.iter().map(|key| key.name()) {
            let value = match key.starts_with("ha.") {
                true => design.zkfc_value(process, key),
                false => design.effective_value(process, key),
            };
            if !value.stock && !LAYOUT_KEYS.iter().any(|part| key.contains(part)) {
                add(key, &value.text);
            }
        }
    }
    sets
}

/// Removes Kudu and the Metastore from a design unless the cluster has them.
fn keep_services_of(cluster: &Scenario, design: &mut Scenario) {
    let mut absent = Vec::new();
    if count(cluster, "kudu-master") == 0 {
        absent.push("kudu");
    }
    if count(cluster, "metastore") == 0 {
        absent.extend(["metastore", "hms", "database"]);
        let settings = &mut design.settings;
        for layer in settings.families.values_mut().chain(settings.overrides.values_mut()) {
            layer.keys.remove("hadr.site-failover.databases");
        }
    }
    let is_kept = |name: &str| !absent.iter().any(|prefix| name.starts_with(prefix));
    design.topology.processes.retain(|process| is_kept(&process.role));
    for load in design.topology.processes.iter_mut().filter_map(|process| process.load.as_mut()) {
        *load = design.loads[..*load].iter().filter(|load| is_kept(&load.service)).count();
    }
    design.loads.retain(|load| is_kept(&load.service));
}

fn compare(
    designs: &[Scenario],
    Cluster { vocabulary, .. }: &Cluster<'_>,
    targets: Targets,
    simulator: &Simulator<'_>,
) -> Result<Assessment, Error> {
    let (mut disasters, mut cells, mut scenarios) = (Vec::new(), Vec::new(), Vec::new());
    for name in DISASTERS {
        let file = format!("builtin/disasters/sites/{name}.toml");
        let Document::Disaster(disaster) = read(&file, &[], vocabulary)? else { continue };
        for design in designs {
            let scenario = design.with_disaster(&disaster, vocabulary);
            cells.push(Cell {
                architecture: design.name.clone(),
                disaster: disaster.name.clone(),
                scenario: scenario.as_ref().map(|scenario| scenario.hash).map_err(Clone::clone),
                asked: Objectives::default(),
                every: disaster.every,
            });
            scenarios.push(scenario.ok().map(Arc::new));
        }
        disasters.push(disaster);
    }
    let seeds = simulator.first_seeds(RUNS);
    let plan = Plan { cells, root: seeds.start, runs: seeds.end - seeds.start };
    let records = simulator.run("simulating DR designs", &scenarios, seeds)?;
    let study = Study {
        comparison: &Comparison { plan, records },
        scenarios: &scenarios,
        commands: &vec![simulator.reproduce.to_string(); scenarios.len()],
        designs: designs.iter().collect(),
        disasters: &disasters,
        prices: &PriceList::default(),
        targets,
        may_simulate: true,
        registry: simulator.registry.clone(),
        cache: simulator.cache,
    };
    match study.evaluate(&Pool::of(simulator.jobs)) {
        Ok(evaluation) => Ok(evaluation.assessment),
        Err(panicked) => Err(Error::from_panic(&panicked, simulator.reproduce.to_string())),
    }
}
