//! Compares DR designs that have this cluster's services and settings.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr_campaign::assessment::{Assessment, ClassTargets, Study, Targets};
use hadr_campaign::compare::{Cell, Comparison, Plan};
use hadr_campaign::{Batch, add_untested_services, assess_study, untested_systems};
use hadr_core::engine::time::SimDuration;
use hadr_notes::{Note, NoteKind, Notes};
use hadr_plan::design::{
    BackupSchedule, DesignParams, Home, Operators, RecoveryInputs, Shape, Standby, StandbyKind,
    Systems, Timeouts,
};
use hadr_plan::estate::Configuration;
use hadr_recovery::{FailureClass, RecoveryModel};
use hadr_runner::objectives::Objectives;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::{Document, Request, Scenario};
use hadr_text::{StaticPhrase, phrase};
use serde::Serialize;

use super::cluster::{Cluster, count};
use super::simulator::Simulator;
use crate::{Error, cluster_settings};

const DESIGNS: [(&str, StaticPhrase); 6] = [
    (
        "single-site-ha",
        StaticPhrase::new(
            "One data centre with HA for every component, and no copy elsewhere.",
            "一个数据中心，每个组件都有高可用，别处没有副本。",
        ),
    ),
    (
        "cold-standby",
        StaticPhrase::new(
            "Backups in remote object storage, restored onto new servers.",
            "备份存放在异地对象存储，灾难后恢复到新服务器。",
        ),
    ),
    (
        "warm-standby",
        StaticPhrase::new(
            "A remote standby cluster with periodic copies and manual failover.",
            "异地备用集群，定期复制，人工切换。",
        ),
    ),
    (
        "active-active",
        StaticPhrase::new(
            "Two clusters that copy to each other, with automatic failover.",
            "两个集群相互复制，自动切换。",
        ),
    ),
    (
        "metro-active-active-remote-warm",
        StaticPhrase::new(
            "One cluster in two centres of a city with a witness, and a remote warm standby.",
            "一个集群跨同城两个中心并设仲裁站点，另有异地温备。",
        ),
    ),
    (
        "three-city-five-centre",
        StaticPhrase::new(
            "One cluster that stores each write in two of three cities.",
            "一个集群，每次写入都保存到三个城市中的两个。",
        ),
    ),
];
const COLD_BACKUP: BackupSchedule = BackupSchedule {
    site: "remote",
    interval: SimDuration::from_secs(2 * 3_600),
    retention: SimDuration::from_secs(86_400),
    is_immutable: false,
};
const COPY_INTERVAL: SimDuration = SimDuration::from_secs(900);
/// Between the centres of one city.
const METRO_KM: u64 = 40;
const DISASTERS: [&str; 3] = ["site-loss", "city-loss", "main-isolated"];
const CLASSES: [FailureClass; 3] =
    [FailureClass::Site, FailureClass::Region, FailureClass::Partition];
const RUNS: u64 = 10;

/// The user's figures. Those that are missing are assumed.
#[derive(Clone, Copy)]
pub struct DrInputs {
    pub stored_tb: Option<f64>,
    pub changed_tb_per_day: Option<f64>,
    pub distance_km: Option<u64>,
    pub bandwidth_gbit_s: Option<f64>,
}

#[derive(Serialize)]
pub struct DrStudy {
    #[serde(skip)]
    pub given: DrInputs,
    pub stored_tb: f64,
    pub changed_tb_per_day: f64,
    pub distance_km: u64,
    pub bandwidth_gbit_s: f64,
    pub(crate) runs: u64,
    /// The keys that were copied from the cluster.
    pub cluster_settings: BTreeSet<String>,
    /// The keys that the designs set in addition.
    pub design_settings: BTreeSet<String>,
    pub descriptions: BTreeMap<String, StaticPhrase>,
    /// The cluster's systems that the designs lack.
    pub untested: Vec<String>,
    pub assessment: Assessment,
    #[serde(skip)]
    pub(crate) notes: Notes,
}

impl DrStudy {
    /// Whether a design meets any targets for the whole cluster. `None` if the runs cannot tell.
    pub fn passes(&self) -> Option<bool> {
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

/// The designs of a study that has not been simulated yet.
pub(crate) struct DrDesigns {
    given: DrInputs,
    stored_tb: f64,
    changed_tb_per_day: f64,
    distance_km: u64,
    bandwidth_gbit_s: f64,
    cluster_settings: BTreeSet<String>,
    designs: Vec<Scenario>,
}

/// Builds the designs without simulating them, so that an unsuitable cluster is refused at once.
pub(crate) fn designs(
    cluster: &Cluster<'_>,
    given: DrInputs,
    simulator: &Simulator<'_>,
) -> Result<DrDesigns, Error> {
    let (own, prices) = (&cluster.inspection.scenario, PriceList::default());
    let systems = cluster_settings::systems(own);
    if systems.is_empty() {
        let message = "--dr needs an HDFS cluster or Kafka; add hdfs-site.xml and core-site.xml, \
                       or server.properties";
        return Err(Error::InvalidInput(message.to_string()));
    }
    let (stored, changed) =
        RecoveryModel::new(own, &[], &prices, &simulator.evaluator.registry).volumes_tb();
    let stored_tb = given.stored_tb.unwrap_or(stored);
    let changed_tb_per_day = given.changed_tb_per_day.unwrap_or(changed);
    let distance_km = given.distance_km.unwrap_or(1_000);
    #[expect(clippy::float_arithmetic, reason = "converts a unit")]
    let own_gbit_s = own.data.replication_bytes_s.map(|bytes| bytes as f64 / 125e6);
    let bandwidth_gbit_s = given.bandwidth_gbit_s.or(own_gbit_s).unwrap_or(5.0);
    let configuration = cluster_settings::configuration(&cluster.design());
    let cluster_settings =
        BTreeSet::from_iter(configuration.settings.iter().map(|setting| setting.key.clone()));
    let data = vec![
        ("stored_tb", stored_tb),
        ("written_tb_per_day", changed_tb_per_day),
        ("replication_gbit_s", bandwidth_gbit_s),
    ];
    let mut designs = Vec::new();
    for ((name, _), design) in DESIGNS.iter().zip(layouts(systems, &configuration, distance_km)) {
        let is_cold = design.shape.standby.is_some_and(|standby| standby.kind == StandbyKind::Cold);
        let recovery = RecoveryInputs {
            data: data.clone(),
            has_cold_standby: is_cold,
            backups: Vec::from_iter(is_cold.then_some(COLD_BACKUP)),
            ..RecoveryInputs::default()
        };
        let design = design.load(name, &recovery, &cluster.vocabulary)?;
        if let Some(reason) = simulator.evaluator.rejection(&design) {
            return Err(Error::InvalidInput(format!(
                "--dr: {name} cannot run with this cluster's settings: {reason}; see `hadr check`"
            )));
        }
        designs.push(design);
    }
    Ok(DrDesigns {
        given,
        stored_tb,
        changed_tb_per_day,
        distance_km,
        bandwidth_gbit_s,
        cluster_settings,
        designs,
    })
}

pub(crate) fn study(
    cluster: &Cluster<'_>,
    prepared: DrDesigns,
    targets: Targets,
    simulator: &Simulator<'_>,
) -> Result<DrStudy, Error> {
    let DrDesigns {
        given,
        stored_tb,
        changed_tb_per_day,
        distance_km,
        bandwidth_gbit_s,
        cluster_settings,
        designs,
    } = prepared;
    let own = &cluster.inspection.scenario;
    let systems = cluster_settings::systems(own);
    let layers = designs.iter().flat_map(|Scenario { topology, settings, .. }| {
        let roles = topology.processes.iter().map(|process| &process.built_by);
        roles.filter_map(|role| settings.families.get(settings.family_of_role.get(role)?))
    });
    let added = layers.flat_map(|layer| layer.keys.keys());
    let added = added.filter(|key| !cluster_settings.contains(*key));
    let seeds = simulator.first_seeds(RUNS);

    let mut untested = untested_systems(own, &designs[0]);
    // No workload names these parts, and Kafka's authentication is not modelled.
    let others = [("router", "HDFS routers", true), ("kdc", "Kerberos", !systems.has_namenodes())];
    let others =
        others.into_iter().filter(|(role, _, is_untested)| *is_untested && 0 < count(own, role));
    untested.extend(others.map(|(_, name, _)| name.to_string()));
    let (mut assessment, mut notes) =
        compare(&designs, cluster, for_disasters(targets), simulator)?;
    add_untested_services(&mut assessment, &untested);
    if !untested.is_empty() {
        let names = untested.join(", ");
        let text = phrase!("the DR designs do not cover {names}", "容灾方案未涵盖 {names}");
        notes.extend([Note::new(NoteKind::NotTested, text)]);
    }
    Ok(DrStudy {
        given,
        stored_tb,
        changed_tb_per_day,
        distance_km,
        bandwidth_gbit_s,
        runs: seeds.end - seeds.start,
        design_settings: added.cloned().collect(),
        cluster_settings,
        descriptions: DESIGNS.map(|(name, about)| (name.to_owned(), about)).into(),
        untested,
        assessment,
        notes,
    })
}

/// The layouts of [`DESIGNS`], whose remote site is in another region however near it is.
fn layouts(systems: Systems, configuration: &Configuration, km: u64) -> [DesignParams<'_>; 6] {
    let metro_km = METRO_KM.min(km - 1);
    let standby =
        |kind, is_automatic, has_leases| Some(Standby { kind, km, is_automatic, has_leases });
    let layouts = [
        (Home::SingleSite, None, km),
        (Home::SingleSite, standby(StandbyKind::Cold, false, false), km),
        (Home::SingleSite, standby(StandbyKind::Warm, false, false), km),
        (Home::SingleSite, standby(StandbyKind::Active, true, true), km),
        (Home::Stretched { km: metro_km }, standby(StandbyKind::Warm, false, true), metro_km),
        (Home::ThreeRegions { km }, None, km),
    ];
    layouts.map(|(home, standby, witness_km)| DesignParams {
        shape: Shape { systems, home, standby, timeouts: Timeouts::Tuned },
        copy_interval: COPY_INTERVAL,
        witness_km,
        region_km: metro_km,
        backup_site_km: None,
        has_kerberos: configuration.has_kerberos,
        has_kafka_on_zookeeper: configuration.has_kafka_on_zookeeper,
        operators: Operators::default(),
        settings: &configuration.settings,
        planned: Default::default(),
    })
}

fn compare(
    designs: &[Scenario],
    Cluster { inspection, vocabulary, .. }: &Cluster<'_>,
    targets: Targets,
    simulator: &Simulator<'_>,
) -> Result<(Assessment, Notes), Error> {
    let (mut disasters, mut cells, mut scenarios) = (Vec::new(), Vec::new(), Vec::new());
    for name in DISASTERS {
        let file = format!("builtin/disasters/sites/{name}.toml");
        let loaded = Request { path: &file, sets: &[], reader: &inspection.source, vocabulary }
            .load()?
            .loaded;
        let Document::Disaster(disaster) = loaded.document else { continue };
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
    let evaluator = simulator.evaluator;
    let records =
        evaluator.run(Batch::new("simulating DR designs", &scenarios), |_| seeds.clone())?;
    let study = Study {
        comparison: &Comparison { plan, records },
        scenarios: &scenarios,
        designs: designs.iter().collect(),
        disasters: &disasters,
        prices: &PriceList::default(),
        targets,
        may_simulate: true,
        registry: evaluator.registry.clone(),
        cache: evaluator.cache,
    };
    let assessed = assess_study(&study, evaluator, None, |_, _| Ok(()), Error::from)?;
    let notes = Notes::of_study(&study, &assessed);
    Ok((assessed.assessment, notes))
}
