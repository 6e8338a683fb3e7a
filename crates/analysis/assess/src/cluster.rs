//! Prepares the user's cluster for simulation, and lists what that assumes.

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::{Evaluator, is_sparse_by_default};
use hadr_check::{Design, Origin};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_faults::Fault;
use hadr_runner::Watch;
use hadr_scenario::model::{Rack, Site, Topology};
use hadr_scenario::serialize::text;
use hadr_scenario::{RawSetting, Scenario, Vocabulary};
use hadr_systems::hdfs::nameservices::Nameservices;
use hadr_systems::integration::Probe;
use hadr_systems::notes::{Note, NoteKind};

use crate::Error;
use crate::inspection::Inspection;
use crate::simulator::Simulator;

/// Outlasts a TCP timeout, the slowest way in which a service recovers unaided.
const HORIZON: SimDuration = SimDuration::from_secs(22 * 60);
/// Long enough for the first job to finish, without which YARN counts as not yet up.
const JOB_WARM_UP: SimDuration = SimDuration::from_secs(90);
const WORKER_ROLES: [(&str, &str); 3] =
    [("nodemanager", "NodeManagers"), ("datanode", "DataNodes"), ("impalad", "Impala daemons")];
/// The workers of one role, group and site that are simulated.
const WORKERS_MAX: usize = 9;
const CLIENTS: &str = "hadr-clients";

pub(crate) struct Cluster<'a> {
    pub(crate) inspection: &'a Inspection,
    pub(crate) registry: &'a Registry,
    pub(crate) vocabulary: Vocabulary,
    settings: Vec<RawSetting>,
    origin: Origin,
    /// The overrides that install the probes. A scenario keeps its own workload.
    probes: Vec<String>,
    /// The services that fail without any fault, and therefore get no probe.
    pub(crate) broken_services: Vec<String>,
}

impl<'a> Cluster<'a> {
    pub(crate) fn new(inspection: &'a Inspection, registry: &'a Registry) -> Result<Self, Error> {
        Cluster::without(Vec::new(), inspection, registry)
    }

    /// The same probes on a changed copy of the cluster.
    pub(crate) fn changed<'b>(&self, inspection: &'b Inspection) -> Result<Cluster<'b>, Error>
    where
        'a: 'b,
    {
        Cluster::without(self.broken_services.clone(), inspection, self.registry)
    }

    /// Drops the probes of the services that are down in a run without any failure. They would
    /// hide the recovery of all others.
    pub(crate) fn without_broken_services(self, simulator: &Simulator<'_>) -> Result<Self, Error> {
        if self.probes.is_empty() {
            return Ok(self);
        }
        let (scenario, Evaluator { cache, registry, .. }) = (self.scenario()?, simulator.evaluator);
        let run = |_| cache.run(&scenario, registry, simulator.seeds.start, Watch::default());
        let Some(Ok(record)) = simulator.evaluator.each("starting the cluster", 1, run)?.pop()
        else {
            return Ok(self);
        };
        let down = record.services.iter().filter(|it| record.service_level(it).is_down());
        let names = Vec::from_iter(down.map(|service| service.name.clone()));
        match names.len() < record.services.len() {
            true => Cluster::without(names, self.inspection, self.registry),
            false => Ok(self),
        }
    }

    fn without(
        broken_services: Vec<String>,
        inspection: &'a Inspection,
        registry: &'a Registry,
    ) -> Result<Self, Error> {
        let Inspection { source, scenario, .. } = inspection;
        let (settings, origin) = source.as_written(scenario, source.load(&[])?.1);
        let clients = scenario.topology.processes.iter();
        let loads = clients.filter_map(|it| Some((&*scenario.loads[it.load?].service, it)));
        // An imported scenario has only producers, but consumers need the offsets topic too.
        let loads = loads.flat_map(|(service, client)| {
            let consumers = (service == "kafka-produce").then_some(("kafka-consume", client));
            [(service, client)].into_iter().chain(consumers)
        });
        // The record names a group's service after both.
        let is_broken = |service: &str| broken_services.iter().any(|it| it.starts_with(service));
        let probes =
            loads.filter(|(service, _)| !is_broken(service)).filter_map(|(service, client)| {
                let Probe { clients, pace } = hadr_systems::service(service)?.probe?;
                let load = format!("clients={clients},pace={}", text(pace));
                let group = client.group.as_ref().map(|group| format!(",group={}", text(group)));
                Some(format!("{{service={},{load}{}}}", text(service), group.unwrap_or_default()))
            });
        let probes = Vec::from_iter(BTreeSet::from_iter(probes)).join(",");
        let has_workload = source.import.is_none()
            || probes.is_empty()
            || source.sets.iter().any(|set| set.starts_with("workload"));
        let probes = Vec::from_iter((!has_workload).then(|| format!("workload=[{probes}]")));
        let vocabulary = Vocabulary::of(registry);
        Ok(Cluster { inspection, registry, vocabulary, settings, origin, probes, broken_services })
    }

    /// The whole cluster, as the user wrote it.
    pub(crate) fn design(&self) -> Design<'_> {
        let Cluster { inspection, vocabulary, settings, origin, .. } = self;
        Design {
            scenario: &inspection.scenario,
            said: settings,
            words: vocabulary,
            origin: *origin,
        }
    }

    /// The cluster with overrides, and with a sample of its workers.
    pub(crate) fn sampled(&self, sets: &[String]) -> Result<Scenario, Error> {
        let (mut scenario, _) = self.inspection.source.load(sets)?;
        let whole = datanode_sizes(&scenario.topology);
        WORKER_ROLES.iter().for_each(|(role, _)| sample(&mut scenario.topology, role));
        for ((name, real), (_, kept)) in whole.into_iter().zip(datanode_sizes(&scenario.topology)) {
            if kept < real {
                let stated = scenario.sizes.entry(name.to_owned()).or_insert(0);
                *stated = real.max(*stated);
            }
        }
        Ok(scenario)
    }

    /// The design to which the standard failures are applied.
    pub(crate) fn scenario(&self) -> Result<Scenario, Error> {
        let mut scenario = self.sampled(&self.probes)?;
        scenario.faults.retain(Fault::is_setup);
        scenario.objectives.clear();
        scenario.run.horizon = scenario.run.horizon.max(HORIZON);
        scenario.run.measure_from = None;
        // An import has no opinion on its clients or its warm-up. A scenario runs as written.
        if self.inspection.source.import.is_some() {
            separate_clients(&mut scenario.topology);
            if scenario.loads.iter().any(|load| load.service == "yarn-job") {
                scenario.run.warm_up = scenario.run.warm_up.max(JOB_WARM_UP);
            }
        }
        // The user's own workload runs as `hadr compare` would run it.
        let is_probed = !self.probes.is_empty();
        if is_probed {
            scenario.make_probes_back_off();
        }
        if is_probed || is_sparse_by_default(&scenario) {
            scenario.make_sparse();
        }
        Ok(scenario)
    }

    /// What the figures assume, most important first.
    pub(crate) fn assumptions(&self, simulated: &Scenario) -> Vec<Note> {
        let Inspection { source, scenario, .. } = self.inspection;
        let is_imported = source.import.is_some();
        let mut notes = Vec::new();
        let minor = |text: String| Note::new(NoteKind::Assumption, text).affecting_answer(false);
        for (role, name) in WORKER_ROLES {
            let [all, some] = [scenario, simulated].map(|one| count(one, role));
            if some < all {
                let effect = match role {
                    "datanode" => "and the share of degraded requests is scaled to all",
                    _ => "so the loss of one affects more requests than it really would",
                };
                let text = format!("{some} of {all} {name} are simulated, {effect}");
                notes.push(minor(text).affecting_answer(role != "datanode"));
            }
        }
        notes.extend(super::failures::etcd_restart_s(&self.design()).map(|seconds| {
            let cause = "because of its liveness probe";
            minor(format!("a hung etcd member returns after {seconds} s, {cause}"))
        }));
        let design = self.design();
        let waits = |server| {
            let timeout = design.effective_value(server, "hadr.hive.jdbc.socket-timeout");
            timeout.span.is_some_and(|span| span.is_zero())
        };
        let general = [
            (
                is_imported && design.of_role("hiveserver2").any(waits),
                "JDBC clients are assumed to have no timeout, so they hang on a lost host until \
                 they are restarted (--set config.hive.hadr.hive.jdbc.socket-timeout=MS)",
            ),
            (
                design.nameservices().iter().any(|service| !service.automatic),
                "operators repair a failed NameNode; a manual failover may be faster",
            ),
            (
                self.origin == Origin::Client,
                "these are a client's files, so the servers' settings are assumed",
            ),
            (
                is_imported && 0 < count(scenario, "namenode") && count(scenario, "datanode") == 0,
                "there is no workers file, so DataNodes and file data are not simulated",
            ),
            (!scenario.is_architecture(), "the standard failures replace the scenario's faults"),
            (!scenario.objectives.is_empty(), "--rto and --rpo replace the scenario's objectives"),
        ];
        let general = general.into_iter().filter(|(holds, _)| *holds);
        notes.extend(general.map(|(_, text)| Note::new(NoteKind::Assumption, text)));
        if is_imported && scenario.topology.racks.len() < 2 {
            notes.push(minor("one rack or no rack table: racks do not fail".to_owned()));
        }
        if !is_imported && 1 < scenario.topology.racks.len() {
            notes.push(minor("clients are moved out before a rack or site is lost".to_owned()));
        }
        if !self.probes.is_empty() {
            notes.push(minor("the load is light, and clients use these files too".to_owned()));
        }
        let settings = &scenario.settings;
        if let Some(profile) = settings.families.get("hadoop").and_then(|layer| layer.profile)
            && is_imported
            && 0 < count(scenario, "namenode")
        {
            notes.push(minor(format!("unset keys have the defaults of {} (--profile)", profile.0)));
        }
        notes.extend(
            source.import.iter().flat_map(|import| import.imported.notes.clone()).map(minor),
        );
        notes
    }
}

pub(crate) fn count(scenario: &Scenario, role: &str) -> usize {
    scenario.topology.processes.iter().filter(|process| process.role == role).count()
}

/// The DataNodes and their racks in the largest nameservice, under the names of their sizes.
fn datanode_sizes(topology: &Topology) -> [(&'static str, u64); 2] {
    let mut racks_by_group = BTreeMap::<_, Vec<usize>>::new();
    for datanode in topology.processes.iter().filter(|process| process.role == "datanode") {
        racks_by_group.entry(&datanode.group).or_default().push(topology.hosts[datanode.host].rack);
    }
    let racks = racks_by_group.into_values().max_by_key(Vec::len).unwrap_or_default();
    [("datanodes", racks.len() as u64), ("datanode-racks", BTreeSet::from_iter(racks).len() as u64)]
}

/// Keeps a few workers, taken from each rack in turn and first from the hosts of other daemons.
fn sample(topology: &mut Topology, role: &str) {
    let is_worker = |role: &str| WORKER_ROLES.iter().any(|(worker, _)| *worker == role);
    let masters = topology.processes.iter().filter(|process| !is_worker(&process.role));
    let masters = BTreeSet::from_iter(masters.map(|process| process.host));
    let mut workers = Vec::from_iter(topology.processes.iter().filter(|one| one.role == role));
    workers.sort_by_key(|worker| !masters.contains(&worker.host));
    let (mut in_rack, mut pools) = (BTreeMap::new(), BTreeMap::<_, Vec<_>>::new());
    for worker in workers {
        let rack = topology.hosts[worker.host].rack;
        let seen = in_rack.entry((&worker.group, rack)).or_insert(0_usize);
        // In pairs, because HDFS places two replicas in one rack.
        let turn = (*seen / 2, !masters.contains(&worker.host), rack);
        *seen += 1;
        pools.entry((&worker.group, topology.racks[rack].site)).or_default().push((turn, worker));
    }
    let dropped = BTreeSet::from_iter(pools.into_values().flat_map(|mut pool| {
        pool.sort_by_key(|(turn, _)| *turn);
        pool.into_iter().skip(WORKERS_MAX).map(|(_, worker)| worker.name.clone())
    }));
    topology.processes.retain(|process| !dropped.contains(&process.name));
}

/// Moves clients out of the racks and sites that may fail, so that they can observe the outage.
pub(crate) fn separate_clients(topology: &mut Topology) {
    let Topology { sites, racks, hosts, processes, network, .. } = topology;
    let are_separate = racks.iter().any(|rack| rack.name.starts_with(CLIENTS));
    if racks.len() < 2 || are_separate {
        return;
    }
    let servers = processes.iter().filter(|process| process.load.is_none());
    let servers = BTreeSet::from_iter(servers.map(|process| process.host));
    let stores =
        processes.iter().filter(|one| hadr_systems::graph::role_label(&one.role).is_some());
    let used = BTreeSet::from_iter(stores.map(|process| racks[hosts[process.host].rack].site));
    let mut new_racks = BTreeMap::new();
    for client in processes.iter().filter(|process| !servers.contains(&process.host)) {
        let home = racks[hosts[client.host].rack].site;
        if !used.contains(&home) {
            continue;
        }
        hosts[client.host].rack = *new_racks.entry(home).or_insert_with(|| {
            let (name, mut site) = (format!("{CLIENTS}-{home}"), home);
            if 1 < used.len() {
                site = sites.len();
                for other in 0..site {
                    let far = *network.between((home.min(other), home.max(other)));
                    let link = if other == home { network.site } else { far };
                    network.pairs.insert((other, site), link);
                }
                sites.push(Site { name: name.clone(), region: sites[home].region.clone() });
            }
            racks.push(Rack { name, site });
            racks.len() - 1
        });
    }
}
