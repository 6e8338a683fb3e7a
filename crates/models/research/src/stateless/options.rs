//! Reads a stateless NameNode's options, and rejects scenarios that need more than it offers.

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::history::ResourceName;
use hadr_core::model::{Build, Placed, Population};
use hadr_core::protocol::with_injected_bugs;
use hadr_core::rpc::hadoop_ipc::{ServerLimits, listen_backlog};
use hadr_hdfs::api::namenode_protocol::CLIENT_PORT;
use hadr_hdfs::keys::{DFS_NAMENODE_HANDLER_COUNT, DFS_NAMENODE_OBSERVER_ENABLED};
use hadr_hdfs::namenode::costs;

use super::keys;
use super::rules::{BUGS, Rules};
use super::schema::Root;
use super::system::{NAMENODE, STATELESS};

/// What stateless NameNodes lack, and the roles that depend on it.
const UNSUPPORTED_ROLES: [(&str, &[&str]); 6] = [
    ("block management", &["datanode", "distcp"]),
    ("edit log", &["journalnode", "filer", "pbft-replica", "redis"]),
    ("fsimage", &["secondary-namenode", "fsimage-backup"]),
    ("HA state", &["zkfc", "predictor", "router", "site-failover"]),
    ("snapshots", &["snapshot-policy"]),
    ("Kerberos support", &["kdc"]),
];
const HEAP: &str = "hadr.namenode.heap";

#[derive(Debug)]
pub(super) struct Options {
    pub(super) members: Vec<ProcessId>,
    pub(super) root: Root,
    pub(super) rules: Rules,
    /// Shared by the nameservice, so that a call executed by two NameNodes is detected.
    pub(super) namespace: ResourceName,
    /// Each NameNode is active for a resource of its own, since they do not exclude each other.
    pub(super) endpoint: ResourceName,
    pub(super) request_timeout: SimDuration,
    pub(super) store_timeout: SimDuration,
    pub(super) handlers: u32,
    pub(super) backlog: u32,
    pub(super) limits: ServerLimits,
    pub(super) jvm_start: SimDuration,
    pub(super) kill_teardown: SimDuration,
    pub(super) read_work: SimDuration,
    pub(super) write_work: SimDuration,
}

impl Options {
    pub(super) fn read(build: &mut Build<'_>, placed: &Placed) -> Result<Options, String> {
        let (population, group) = (build.population, placed.group.as_deref());
        let config = placed.config.clone().scoped(group, Some(&placed.name));
        check_supported(placed, &config, population)?;
        let (request_timeout, store_timeout) =
            (config.get(keys::REQUEST_TIMEOUT), config.get(keys::STORE_TIMEOUT));
        if request_timeout.min(store_timeout) < SimDuration::from_millis(10) {
            let (request, store) = (keys::REQUEST_TIMEOUT.name, keys::STORE_TIMEOUT.name);
            return Err(format!(
                "retries would flood etcd; set {request} and {store} to at least 10ms"
            ));
        }
        let first = population.of_group(NAMENODE, group).next().unwrap_or(placed);
        let nameservice = group.unwrap_or_default();
        let handlers = config.get(DFS_NAMENODE_HANDLER_COUNT).max(1).try_into().unwrap_or(u32::MAX);
        let work = |key| config.get(costs::HADR_NAMENODE_CALL_WORK).saturating_add(config.get(key));
        Ok(Options {
            members: hadr_etcd::system::endpoints("", placed, population)?,
            root: Root(first.process.0),
            rules: with_injected_bugs(Rules::CORRECT, &BUGS, |name| build.is_injected(name)),
            namespace: build.resource(&format!("{nameservice}/namespace")),
            endpoint: build.resource(&format!("{nameservice}/{}", placed.name)),
            request_timeout,
            store_timeout,
            handlers,
            backlog: listen_backlog(&config),
            limits: ServerLimits::read(&config, CLIENT_PORT, handlers),
            jvm_start: config.get(costs::HADR_NAMENODE_JVM_START),
            kill_teardown: config.get(costs::HADR_NAMENODE_KILL_TEARDOWN),
            read_work: work(costs::HADR_NAMENODE_READ_WORK),
            write_work: work(costs::HADR_NAMENODE_WRITE_WORK),
        })
    }
}

fn check_supported(placed: &Placed, config: &Config, all: &Population) -> Result<(), String> {
    if placed.role != NAMENODE {
        return Err(format!(
            "{STATELESS} only replaces NameNodes; place the role {NAMENODE}, and set \
             {NAMENODE} = \"{STATELESS}\" in [topology.replace]"
        ));
    }
    for (feature, roles) in UNSUPPORTED_ROLES {
        if let Some(role) = roles.iter().find(|role| all.of_role(role).next().is_some()) {
            return Err(format!("a stateless NameNode has no {feature}; remove the role {role}"));
        }
    }
    if config.get(DFS_NAMENODE_OBSERVER_ENABLED) {
        let key = DFS_NAMENODE_OBSERVER_ENABLED.name;
        return Err(format!("a stateless NameNode cannot be an observer; remove {key}"));
    }
    if config.written(HEAP).is_some_and(|size| size != "0") {
        return Err(format!("the heap of a stateless NameNode is not modelled; remove {HEAP}"));
    }
    Ok(())
}
