//! A router's configuration, and the parts of it that the configuration checks also evaluate.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::{Placed, Population};
use hadr_core::rpc::hadoop_ipc::{CallPolicy, listen_backlog};

use super::keys;
use crate::datanode_roles::NAMENODE;
use crate::journal_roles::nameservices;

#[derive(Clone, Debug)]
pub(super) struct Nameservice {
    pub(super) namenodes: Vec<ProcessId>,
    pub(super) reads_from_observers: bool,
    pub(super) accepts_call_ids: bool,
    /// `None` without a fairness policy.
    pub(super) permits: Option<u32>,
}

#[derive(Clone, Debug)]
pub(super) struct Options {
    pub(super) nameservices: Vec<Nameservice>,
    /// The index of the nameservice that holds each client's files.
    pub(super) mount_table: OrdMap<ProcessId, usize>,
    pub(super) monitored: Vec<ProcessId>,
    pub(super) startup_error: Option<&'static str>,
    pub(super) handlers: u32,
    pub(super) backlog: u32,
    pub(super) permit_timeout: SimDuration,
    pub(super) call_policy: CallPolicy,
    pub(super) retries_max: u64,
    pub(super) state_id_refresh: SimDuration,
    pub(super) monitor_policy: CallPolicy,
    pub(super) heartbeat_interval: SimDuration,
    pub(super) cache_ttl: SimDuration,
    pub(super) membership_expiration: SimDuration,
    pub(super) has_safe_mode: bool,
    pub(super) safe_mode_extension: SimDuration,
    pub(super) safe_mode_expiration: SimDuration,
}

fn items(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// Whether a router with this configuration polls the NameNode `name` of nameservice `group`.
pub fn monitors(config: &Config, group: Option<&str>, name: &str, is_local: bool) -> bool {
    let names_it = |entry: &str| match entry.split_once('.') {
        // An import prefixes NameNode ids that several nameservices use.
        Some((service, id)) => {
            group.is_none_or(|group| group == service)
                && (name == id || name == format!("{service}-{id}"))
        }
        None => entry == name || Some(entry) == group,
    };
    is_local && config.get(keys::MONITOR_LOCAL_NAMENODE)
        || items(&config.get(keys::MONITOR_NAMENODE)).any(names_it)
}

pub fn has_local_store(config: &Config) -> bool {
    config.get(keys::STORE_DRIVER).ends_with("StateStoreFileImpl")
}

pub fn has_fairness(config: &Config) -> bool {
    config.get(keys::FAIRNESS_CONTROLLER).ends_with("StaticRouterRpcFairnessPolicyController")
}

/// `StaticRouterRpcFairnessPolicyController.init`: each nameservice's share of the handlers.
///
/// # Errors
/// Returns the number of handlers needed if there are too few.
pub fn permits(config: &Config, groups: &[Option<&str>]) -> Result<Vec<u64>, u64> {
    // Calls that fan out to all nameservices have a share too.
    let shares = groups.iter().copied().chain([Some("concurrent")]);
    let own = |group| config.clone().scoped(group, None).get(keys::FAIRNESS_HANDLER_COUNT);
    let dedicated = Vec::from_iter(shares.map(own));
    let assigned = dedicated.iter().copied().fold(0, u64::saturating_add);
    let unassigned = dedicated.iter().filter(|count| **count == 0).count() as u64;
    let (handlers, needed) = (config.get(keys::HANDLER_COUNT), assigned.saturating_add(unassigned));
    if handlers < needed {
        return Err(needed);
    }
    let share = |&count| if count == 0 { (handlers - assigned) / unassigned } else { count };
    Ok(dedicated[..groups.len()].iter().map(share).collect())
}

impl Options {
    pub(super) fn read(population: &Population, router: &Placed) -> Options {
        let (config, groups) = (&router.config, nameservices(population));
        let narrow = |count| u32::try_from(count).unwrap_or(u32::MAX);
        let permits = has_fairness(config).then(|| permits(config, &groups));
        let overrides = config.get(keys::OBSERVER_READ_OVERRIDES);
        let overrides = OrdSet::from_iter(items(&overrides).map(Some));
        let nameservice = |(index, group): (usize, &Option<&str>)| {
            let namenodes = || population.of_group(NAMENODE, *group);
            Nameservice {
                namenodes: namenodes().map(|namenode| namenode.process).collect(),
                reads_from_observers: config.get(keys::OBSERVER_READ_DEFAULT)
                    != overrides.contains(group),
                accepts_call_ids: namenodes()
                    .all(|namenode| !namenode.config.get(keys::IP_PROXY_USERS).is_empty()),
                permits: permits.iter().flatten().next().map(|shares| narrow(shares[index])),
            }
        };
        let mount = |client: &Placed| {
            Some((client.process, groups.iter().position(|it| *it == client.group.as_deref())?))
        };
        let monitored = population.of_role(NAMENODE).filter(|namenode| {
            let is_local = namenode.host == router.host;
            monitors(config, namenode.group.as_deref(), &namenode.name, is_local)
        });
        let generic = CallPolicy::generic(config);
        Options {
            nameservices: groups.iter().enumerate().map(nameservice).collect(),
            mount_table: population.all().iter().filter_map(mount).collect(),
            monitored: monitored.map(|namenode| namenode.process).collect(),
            startup_error: matches!(permits, Some(Err(_)))
                .then_some("IllegalArgumentException: too few handlers for the fairness policy"),
            handlers: narrow(config.get(keys::HANDLER_COUNT)),
            backlog: listen_backlog(config),
            permit_timeout: config.get(keys::FAIRNESS_ACQUIRE_TIMEOUT),
            call_policy: CallPolicy {
                connect_timeout: config.get(keys::CONNECT_TIMEOUT),
                ..generic.with_retries(narrow(config.get(keys::CONNECT_RETRIES_ON_TIMEOUTS)), 0)
            },
            retries_max: config.get(keys::RETRY_MAX_ATTEMPTS),
            state_id_refresh: config.get(keys::STATE_ID_REFRESH_PERIOD),
            monitor_policy: generic.with_rpc_timeout(config.get(keys::HEALTH_MONITOR_TIMEOUT)),
            heartbeat_interval: config.get(keys::HEARTBEAT_INTERVAL),
            cache_ttl: config.get(keys::CACHE_TTL),
            membership_expiration: config.get(keys::MEMBERSHIP_EXPIRATION),
            has_safe_mode: config.get(keys::SAFEMODE_ENABLE),
            safe_mode_extension: config.get(keys::SAFEMODE_EXTENSION),
            safe_mode_expiration: config.get(keys::SAFEMODE_EXPIRATION),
        }
    }
}
