//! Builds YARN's processes from their configuration.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::Process;
use hadr_core::engine::config::Config;
use hadr_core::engine::digest::name_hash;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::rng::Ratio;
use hadr_core::model::{Arrival, Build, Load, Operations, Placed, Population};
use hadr_core::protocol::with_injected_bugs;
use hadr_core::rpc::hadoop_ipc::listen_backlog;
use hadr_core::rpc::hadoop_ipc_keys::HADOOP_3_4_PATCHED;
use hadr_hdfs::clients::file_system;
use hadr_hdfs::keys as hdfs_keys;
use hadr_hdfs::streams::DfsClient;
use hadr_zookeeper::api::CLIENT_PORT;
use hadr_zookeeper::client_lib::ZkOptions;

use crate::bugs::{BUGS, Rules};
use crate::client::{Client, ClientOptions, Sites};
use crate::curator::Curator;
use crate::election::{Embedded, Latch};
use crate::keys;
use crate::nodemanager::NodeManager;
use crate::proxy::Policy;
use crate::records::{Job, STATE_KIB};
use crate::resourcemanager::{Failover, Options, ResourceManager};
use crate::rmadmin::RmAdmin;
use crate::store::{Backend, HdfsStore, LocalStore, ZkStore};
use crate::system::{CLIENT, JOB, NAME, RESOURCE_MANAGER, STORED_APPLICATIONS, SUBMIT};
use crate::values::StoreClass;

type Built = Result<Box<dyn Process>, String>;

/// Each task and executor is simulated, so their numbers are limited.
const COUNT_MAX: u64 = 100_000;

fn limited(name: &str, count: u64) -> Result<u64, String> {
    if count <= COUNT_MAX { Ok(count) } else { Err(format!("{name} must be at most {COUNT_MAX}")) }
}

/// The ResourceManagers that a process calls: only the first if its configuration disables HA.
fn managers(population: &Population, placed: &Placed) -> Result<Vec<ProcessId>, String> {
    let mut managers = population.serving_or_first(RESOURCE_MANAGER, placed.group.as_deref());
    match (managers.len(), placed.config.get(keys::HA_ENABLED)) {
        (0, _) => return Err("it requires a resourcemanager; add one to the scenario".to_owned()),
        (1, Some(true)) => {
            let key = keys::HA_ENABLED.name;
            return Err(format!("{key} requires two ResourceManagers; add one, or remove the key"));
        }
        (_, Some(false)) => managers.truncate(1),
        _ => {}
    }
    Ok(managers.iter().map(|manager| manager.process).collect())
}

fn zookeeper(population: &Population, placed: &Placed) -> Result<ZkOptions, String> {
    let ensemble = population.serving_or_first("zookeeper", placed.group.as_deref());
    if ensemble.is_empty() {
        return Err("its election or state store needs ZooKeeper; add `zookeeper = 3`".to_owned());
    }
    Ok(ZkOptions {
        servers: ensemble.iter().map(|server| (server.process, CLIENT_PORT)).collect(),
        session_timeout: placed.config.get(keys::ZK_TIMEOUT),
        silence_max: None,
        base_kind: 0,
    })
}

/// An HDFS client whose files have the size of a state record.
fn store_file_system(population: &Population, placed: &Placed) -> Option<(DfsClient, bool)> {
    let resized = population.all().iter().cloned().map(|process| Placed {
        config: process
            .config
            .with(hdfs_keys::HADR_CLIENT_FILE_BYTES.name, &format!("{STATE_KIB}k")),
        ..process
    });
    file_system(&Population::new(resized.collect()), placed.group.as_deref())
}

fn backend(
    population: &Population,
    placed: &Placed,
    cluster: &str,
    rules: Rules,
) -> Result<Backend, String> {
    let config = &placed.config;
    if !config.get(keys::RECOVERY_ENABLED) {
        return Ok(Backend::Null);
    }
    match config.get(keys::STORE_CLASS) {
        StoreClass::ZooKeeper => {
            let root = format!("/rmstore/{cluster}/ZKRMStateRoot");
            Ok(Backend::ZooKeeper(ZkStore::new(
                root,
                config.get(keys::ZNODE_SIZE_MAX),
                rules.fences_store,
            )))
        }
        StoreClass::FileSystem => {
            let uri = config.get(keys::FS_STORE_URI);
            match store_file_system(population, placed).filter(|_| !uri.starts_with("file:")) {
                Some(hdfs) => {
                    let (retries, interval) = (
                        config.get(keys::FS_STORE_RETRIES),
                        config.get(keys::FS_STORE_RETRY_INTERVAL),
                    );
                    Ok(Backend::Hdfs(Box::new(HdfsStore::new(
                        hdfs,
                        name_hash(cluster) >> 2,
                        retries,
                        interval,
                    ))))
                }
                None if uri.starts_with("hdfs:") => {
                    Err("its state store is in HDFS; add a namenode".to_owned())
                }
                // Without HDFS, `fs.defaultFS` is the local file system.
                None => Ok(Backend::Local(LocalStore::default())),
            }
        }
        StoreClass::Leveldb => Ok(Backend::Local(LocalStore::default())),
        StoreClass::Memory | StoreClass::Null => Ok(Backend::Null),
    }
}

pub(crate) fn resource_manager(build: &mut Build<'_>, placed: &Placed) -> Built {
    let (config, population) = (&placed.config, build.population);
    let peers = managers(population, placed)?;
    let failover = match peers.len() {
        1 => Failover::None,
        _ if config.get(keys::AUTOMATIC_FAILOVER) => Failover::Automatic,
        _ => Failover::Manual,
    };
    // Without HA, each further ResourceManager is a cluster of its own.
    let suffix =
        if peers.contains(&placed.process) { placed.group.as_ref() } else { Some(&placed.name) };
    let cluster =
        suffix.map_or("yarn".to_owned(), |suffix| format!("yarn-{}", suffix.replace('/', "-")));
    let is_patched = config.profile() == HADOOP_3_4_PATCHED || build.is_injected(crate::FIX.name);
    let rules = Rules { always_rejoins: is_patched, ..Rules::UPSTREAM };
    let rules = with_injected_bugs(rules, &BUGS, |name| build.is_injected(name));
    let backend = backend(population, placed, &cluster, rules)?;
    let has_zookeeper_store = matches!(backend, Backend::ZooKeeper(_));
    let names = Vec::from_iter(population.of_role(NAME).map(|name| name.process));
    let managers = population.of_role(RESOURCE_MANAGER).filter(|_| !names.is_empty());
    let sites = OrdSet::from_iter(managers.map(|manager| &manager.group));
    let options = Options {
        names,
        sites: sites.len().max(1) as u64,
        site_index: sites.iter().filter(|group| ***group < placed.group).count() as u64,
        resource: build.resource(&cluster),
        rules,
        failover,
        is_first: peers[0] == placed.process,
        fails_fast: config.get(keys::FAIL_FAST).unwrap_or_else(|| config.get(keys::YARN_FAIL_FAST)),
        is_work_preserving: config.get(keys::WORK_PRESERVING),
        backlog: listen_backlog(config),
        older_applications: build.size(STORED_APPLICATIONS),
        completed_max: config.get(keys::COMPLETED_MAX),
        attempts_max: config.get(keys::AM_ATTEMPTS_MAX),
        zk_timeout: config.get(keys::ZK_TIMEOUT),
        drain_timeout: config.get(keys::DRAIN_TIMEOUT),
        scheduling_wait: config.get(keys::SCHEDULING_WAIT),
        node_heartbeat: config.get(keys::NM_HEARTBEAT),
        node_expiry: config.get(keys::NM_EXPIRY),
        master_expiry: config.get(keys::AM_EXPIRY),
        container_expiry: config.get(keys::CONTAINER_EXPIRY),
        start: config.get(keys::HADR_START),
        activation: config.get(keys::HADR_ACTIVATION),
        recover_work: config.get(keys::HADR_RECOVER_WORK),
        launch_policy: Policy::node_manager(config),
    };
    let mut manager = ResourceManager::new(options, backend);
    let parent = format!("/yarn-leader-election/{cluster}");
    if failover == Failover::Automatic && config.get(keys::CURATOR_ELECTOR) {
        manager.latch = Some(Latch::new(parent));
    } else if failover == Failover::Automatic {
        let attempts = config.get(keys::ELECTOR_RETRIES).unwrap_or_else(|| {
            config.get(hdfs_keys::HA_FAILOVER_CONTROLLER_ACTIVE_STANDBY_ELECTOR_ZK_OP_RETRIES)
        });
        let attempts = u32::try_from(attempts.max(1)).unwrap_or(u32::MAX);
        let rules = hadr_elector::Rules { asks_once: is_patched, ..hadr_elector::Rules::CORRECT };
        manager.embedded =
            Some(Embedded::new(zookeeper(population, placed)?, parent, attempts, rules));
    }
    if has_zookeeper_store || manager.latch.is_some() {
        let (retries, interval) =
            (config.get(keys::ZK_RETRIES), config.get(keys::ZK_RETRY_INTERVAL));
        manager.curator = Some(Curator::new(zookeeper(population, placed)?, retries, interval));
    }
    Ok(Box::new(manager))
}

fn job(config: &Config) -> Result<Job, String> {
    Ok(Job {
        executors: limited(keys::HADR_EXECUTORS.name, config.get(keys::HADR_EXECUTORS))?,
        tasks: limited(keys::HADR_TASKS.name, config.get(keys::HADR_TASKS))?,
        task_time: config.get(keys::HADR_TASK_TIME),
        uses_hdfs: config.get(keys::HADR_USES_HDFS),
    })
}

pub(crate) fn node_manager(build: &mut Build<'_>, placed: &Placed) -> Built {
    let population = build.population;
    let mut jobs = OrdMap::new();
    for client in population.of_role(CLIENT) {
        jobs.insert(client.process, job(&client.config)?);
    }
    let hdfs = if jobs.values().any(|job| job.uses_hdfs) {
        let Some((hdfs, true)) = file_system(population, placed.group.as_deref()) else {
            return Err(format!(
                "{} requires HDFS; add a namenode and datanodes",
                keys::HADR_USES_HDFS.name
            ));
        };
        Some(hdfs)
    } else {
        None
    };
    Ok(Box::new(NodeManager::new(&placed.config, managers(population, placed)?, jobs, hdfs)))
}

pub(crate) fn client(build: &mut Build<'_>, placed: &Placed) -> Built {
    let mut load: Load = placed.load.clone().ok_or("a yarn-client requires a workload")?;
    let runs_jobs = load.service == JOB;
    // A job takes seconds, so the rates that suit other services would only fill the queue.
    if runs_jobs && let Arrival::Open { mean_gap } = load.arrival {
        load.arrival = Arrival::Closed {
            pace: mean_gap.times(u64::from(load.clients) * u64::from(load.threads)),
        };
    }
    let (operations, _) = Operations::of(build.service(&load.service), !runs_jobs, &load);
    let weight =
        |operation| load.mix.iter().find(|(name, _)| name == operation).map_or(0, |it| it.1);
    let (jobs, reports) = (weight("run").max(1), weight("report"));
    let options = ClientOptions {
        submit_service: build.service(SUBMIT),
        runs_jobs,
        is_fresh: load.fresh,
        reports: Ratio::new(reports.min(jobs), jobs),
        uses_token: placed.config.get(keys::HADR_USES_TOKEN),
    };
    let (population, group) = (build.population, placed.group.as_deref());
    let managers = managers(population, placed)?;
    let names = Vec::from_iter(population.of_group(NAME, group).map(|name| name.process));
    let sites = (!names.is_empty()).then(|| Sites::new(build, placed));
    let policy =
        Policy::resource_manager(&placed.config, if names.is_empty() { managers } else { names })
            .resolving_names(sites.is_some() && !moves_addresses(population, group));
    Ok(Box::new(Client::new(options, operations.once_settled(&load), policy, sites)))
}

/// Whether the group's names are virtual IP addresses, which a client follows without a lookup.
fn moves_addresses(population: &Population, group: Option<&str>) -> bool {
    let mut controllers =
        population.of_group("site-failover", group).chain(population.of_group("gslb", group));
    controllers.any(|controller| {
        let value = controller.config.written("hadr.site-failover.moves-addresses");
        value.is_some_and(|value| value.eq_ignore_ascii_case("true"))
    })
}

pub(crate) fn rmadmin(build: &mut Build<'_>, placed: &Placed) -> Built {
    Ok(Box::new(RmAdmin::new(&placed.config, managers(build.population, placed)?)))
}
