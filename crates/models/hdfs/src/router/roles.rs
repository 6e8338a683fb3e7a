//! Registers the `router` role with its selector, command and events.

use hadr_core::engine::process::{Interface, Process};
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::world::World;
use hadr_core::model::{
    Build, CommandSpec, EventSpec, Placed, Population, RoleSpec, SelectionRule, SelectorSpec,
    TracepointSpec,
};
use hadr_core::rpc::hadoop_ipc::ServerAddress;
use hadr_core::rpc::retry::Servers;
use hadr_zookeeper::api::CLIENT_PORT;
use hadr_zookeeper::client_lib::{ZkClientLib, ZkOptions};

use super::options::{Options, has_local_store};
use super::state_store::StateStore;
use super::{Router, ZOOKEEPER, keys};

const ROUTER: &str = "router";
/// `dfs.federation.router.rpc-address`
pub(super) const ROUTER_PORT: u16 = 8888;
/// `hadoop.zk.timeout-ms`
const SESSION_TIMEOUT: SimDuration = SimDuration::from_secs(10);

pub(crate) const ROLES: [RoleSpec; 1] = [RoleSpec {
    name: ROUTER,
    short: ROUTER,
    beside: Some("namenode"),
    family: "hadoop",
    client: None,
    grouped: false,
    meaning: "HDFS router; forwards client calls to the active NameNode of each nameservice",
    build: router,
}];

pub(crate) const SELECTORS: [SelectorSpec; 1] = [SelectorSpec {
    name: "busiest-router",
    of: ROUTER,
    who: SelectionRule::Busiest,
    meaning: "the HDFS router with the most client connections",
}];

pub(crate) const COMMANDS: [CommandSpec; 1] = [CommandSpec {
    name: "dfsrouteradmin-safemode",
    meaning: "enter|leave: makes HDFS routers reject or accept writes",
    aimed: true,
    tried: (ROUTER, &[]),
    give: set_safe_mode,
}];

pub(super) const ACTIVE_CHANGED: EventSpec = EventSpec {
    name: "router/active-changed",
    phrase: "cached {0p} as the active NameNode",
    headline: true,
};
pub(super) const NO_ACTIVE: EventSpec = EventSpec {
    name: "router/no-active",
    phrase: "has no active NameNode in its cache (was {0p})",
    headline: true,
};
pub(super) const SAFE_MODE_ENTERED: EventSpec = EventSpec {
    name: "router/safe-mode-entered",
    phrase: "entered safe mode ({0:stale state store cache|operator command})",
    headline: true,
};
pub(super) const SAFE_MODE_LEFT: EventSpec =
    EventSpec { name: "router/safe-mode-left", phrase: "left safe mode", headline: true };
pub(crate) const EVENTS: [EventSpec; 4] =
    [ACTIVE_CHANGED, NO_ACTIVE, SAFE_MODE_ENTERED, SAFE_MODE_LEFT];

pub(super) const STARTS_SERVING: TracepointSpec = TracepointSpec {
    name: "router/starts-serving",
    ends_phase: Some("router safe mode"),
    meaning: "a router leaves safe mode",
};
pub(crate) const TRACEPOINTS: [TracepointSpec; 1] = [STARTS_SERVING];

pub(super) struct RouterAdmin;

impl Interface for RouterAdmin {
    const NAME: &'static str = "RouterAdmin";
    /// Whether to enter safe mode.
    type Message = bool;

    fn kind(enters: &bool) -> &'static str {
        if *enters { "enterSafeMode" } else { "leaveSafeMode" }
    }

    fn bytes(_enters: &bool) -> u32 {
        0 // not sent over the network
    }
}

fn set_safe_mode(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let enters = arguments == ["enter"];
    if !enters && arguments != ["leave"] {
        return Err("expected enter or leave".to_owned());
    }
    let mut is_delivered = false;
    for router in population.of_role(ROUTER) {
        is_delivered |= world.command::<RouterAdmin>(router.process, enters);
    }
    Ok(is_delivered)
}

/// The routers that a workload client calls. Empty if it calls NameNodes.
pub(crate) fn addresses(population: &Population, client: &Placed) -> Vec<ServerAddress> {
    let routers = population.serving(ROUTER, client.group.as_deref()).into_iter();
    let used = routers.filter(|_| client.config.get(keys::CLIENT_USES_ROUTERS));
    used.map(|router| ServerAddress { process: router.process, port: ROUTER_PORT }).collect()
}

fn router(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    if Servers::MAX < build.population.of_role(ROUTER).count() {
        return Err(format!("at most {} routers are supported", Servers::MAX));
    }
    let options = Options::read(build.population, placed);
    if options.nameservices.is_empty() {
        return Err("it requires a NameNode; add one to the scenario".to_owned());
    }
    let ensemble = build.population.serving_or_first("zookeeper", placed.group.as_deref());
    let zookeeper = match has_local_store(&placed.config) {
        true => None,
        false if ensemble.is_empty() => {
            return Err("its state store requires ZooKeeper; add it to the scenario".to_owned());
        }
        false => Some(ZkClientLib::new(ZkOptions {
            servers: ensemble.iter().map(|server| (server.process, CLIENT_PORT)).collect(),
            session_timeout: SESSION_TIMEOUT,
            silence_max: None,
            base_kind: ZOOKEEPER,
        })),
    };
    Ok(Box::new(Router::new(options, StateStore::new(zookeeper))))
}
