//! A node's validated configuration, and the cluster as it exists before the run.

use std::sync::Arc;

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::KeySpec;
use hadr_core::engine::digest::hash;
use hadr_core::engine::id::ProcessId;
use hadr_core::history::ResourceName;
use hadr_core::model::{Build, Placed};
use hadr_core::protocol::with_injected_bugs;

use crate::disk_watermarks::Watermarks;
use crate::keys;
use crate::protocol::allocation::Allocator;
use crate::protocol::bugs::{BUGS, Rules};
use crate::protocol::state::{ClusterState, Health, Member, NodeId, Roles, Stamp};
use crate::system::{NODE, SHARD_BYTES};

/// Every node connects to every other, and every search queries every shard.
const NODES_MAX: usize = 200;
const SHARDS_MAX: usize = 128;
const DATA_ROLES: [&str; 6] =
    ["data", "data_content", "data_hot", "data_warm", "data_cold", "data_frozen"];
const OTHER_ROLES: [&str; 6] =
    ["master", "voting_only", "ingest", "ml", "remote_cluster_client", "transform"];

type TextKey = KeySpec<&'static str>;

#[derive(Clone, Copy)]
pub(crate) struct CheckSettings {
    pub(crate) interval: SimDuration,
    pub(crate) timeout: SimDuration,
    pub(crate) retry_count: u64,
}

pub(crate) struct Settings {
    pub(crate) rules: Rules,
    /// This node at its first start.
    pub(crate) member: Member,
    pub(crate) initial_state: Arc<ClusterState>,
    pub(crate) state_resource: ResourceName,
    pub(crate) shard_resources: Vec<ResourceName>,
    pub(crate) seed_hosts: Vec<ProcessId>,
    pub(crate) initial_masters: Vec<ProcessId>,
    pub(crate) find_peers_interval: SimDuration,
    pub(crate) request_peers_timeout: SimDuration,
    pub(crate) connect_timeout: SimDuration,
    pub(crate) election_initial: SimDuration,
    pub(crate) election_back_off: SimDuration,
    pub(crate) election_max: SimDuration,
    pub(crate) election_duration: SimDuration,
    pub(crate) leader_check: CheckSettings,
    pub(crate) follower_check: CheckSettings,
    pub(crate) publish_timeout: SimDuration,
    pub(crate) lag_timeout: SimDuration,
    pub(crate) auto_shrink: bool,
    pub(crate) writes_need_master: bool,
    pub(crate) reads_need_master: bool,
    pub(crate) allocator: Allocator,
    pub(crate) watermarks: Watermarks,
    pub(crate) allocation_delay: SimDuration,
    /// `None` if every request is synced.
    pub(crate) sync_interval: Option<SimDuration>,
    pub(crate) replication_retry: SimDuration,
    pub(crate) shard_bytes: u64,
    pub(crate) recovery_rate: Option<u64>,
    pub(crate) start: SimDuration,
    pub(crate) state_update: SimDuration,
}

fn list(placed: &Placed, key: &TextKey) -> Vec<String> {
    let text = placed.config.get(key);
    text.split(',').map(str::trim).filter(|item| !item.is_empty()).map(String::from).collect()
}

fn choice(placed: &Placed, key: &TextKey, allowed: &[&str]) -> Result<String, String> {
    let value = Some(placed.config.get(key).to_ascii_lowercase());
    value
        .filter(|value| allowed.contains(&value.as_str()))
        .ok_or_else(|| format!("{} is invalid; use one of {allowed:?}", key.name))
}

pub(crate) fn roles(node: &Placed) -> Result<Roles, String> {
    let (names, known) = (list(node, keys::NODE_ROLES), [DATA_ROLES, OTHER_ROLES].concat());
    if !names.iter().all(|name| known.contains(&name.as_str())) {
        return Err(format!(
            "node.roles of {} has an unknown role; use {}",
            node.name,
            known.join(", ")
        ));
    }
    let has = |role: &str| names.iter().any(|name| name == role);
    if has("voting_only") && !has("master") {
        return Err(format!("{} is voting_only; add master to its node.roles", node.name));
    }
    // The colder tiers hold no index that is being written.
    let data = DATA_ROLES[..3].iter().any(|role| has(role));
    Ok(Roles { master: has("master"), voting_only: has("voting_only"), data })
}

/// Resolves a list of process names.
pub(crate) fn named_nodes(
    placed: &Placed,
    key: &TextKey,
    nodes: &[&Placed],
) -> Result<Vec<ProcessId>, String> {
    let resolve = |name: &String| {
        let node = nodes.iter().find(|node| node.name == *name);
        node.map(|node| node.process).ok_or_else(|| {
            format!("{} lists an unknown node; use names such as {}", key.name, nodes[0].name)
        })
    };
    list(placed, key).iter().map(resolve).collect()
}

fn count(placed: &Placed, key: &KeySpec<u64>, max: usize) -> Result<usize, String> {
    let count = usize::try_from(placed.config.get(key)).ok().filter(|count| *count <= max);
    count.ok_or_else(|| format!("{} is too large; use at most {max}", key.name))
}

/// Index settings are those of the cluster's first node.
pub(crate) fn shard_count(first: &Placed) -> Result<usize, String> {
    count(first, keys::SHARDS, SHARDS_MAX)
}

fn allocator(node: &Placed) -> Result<Allocator, String> {
    let forced = list(node, keys::FORCED_ZONES);
    Ok(Allocator {
        is_zone_aware: choice(node, keys::AWARENESS, &["zone", ""])? == "zone",
        forced_zones: forced.iter().map(|zone| hash(zone.as_bytes())).collect(),
    })
}

/// A formed cluster whose index is allocated. Its nodes have only to elect a master.
fn initial_state(nodes: &[&Placed], seed: u64) -> Result<ClusterState, String> {
    if NODES_MAX < nodes.len() {
        return Err(format!("too many Elasticsearch nodes; use at most {NODES_MAX}"));
    }
    let copies = 1 + count(nodes[0], keys::REPLICAS, NODES_MAX)?;
    let mut state = ClusterState::empty(shard_count(nodes[0])?, copies);
    (state.stamp, state.is_original) = (Stamp { term: 0, version: 1 }, true);
    for node in nodes {
        let uuid = hash(format!("{seed}/{}", node.name).as_bytes());
        let (id, roles) = (NodeId { uuid, process: node.process }, roles(node)?);
        let zone = node.config.get(keys::ZONE);
        let zone = (!zone.is_empty()).then(|| hash(zone.as_bytes()));
        state.nodes.insert(node.process, Member { id, ephemeral_id: 1, roles, zone });
        state.accepted_config.extend(roles.master.then_some(id));
    }
    state.committed_config = state.accepted_config.clone();
    let master = nodes.iter().find(|node| state.nodes[&node.process].roles.is_full_master());
    let master = master
        .ok_or("no node can be elected; add one whose node.roles has master without voting_only")?;
    allocator(master)?.populate(&mut state);
    if state.health() == Health::Red {
        return Err("no node can hold a shard; add data to node.roles, and set node.attr.zone if \
                    allocation awareness is on"
            .to_string());
    }
    Ok(state)
}

impl Settings {
    pub(crate) fn read(build: &mut Build<'_>, placed: &Placed) -> Result<Settings, String> {
        let (config, group) = (&placed.config, placed.group.as_deref());
        let nodes = Vec::from_iter(build.population.of_group(NODE, group));
        let first = *nodes.first().ok_or("it cannot replace another role; place it directly")?;
        let state = initial_state(&nodes, build.seed)?;
        let mut seed_hosts = named_nodes(placed, keys::SEED_HOSTS, &nodes)?;
        if seed_hosts.is_empty() {
            seed_hosts.extend(state.accepted_config.iter().map(|id| id.process));
        }
        let block = choice(placed, keys::NO_MASTER_BLOCK, &["all", "write", "metadata_write"])?;
        let is_async = choice(first, keys::DURABILITY, &["request", "async"])? == "async";
        let check = |interval, timeout, retry_count| CheckSettings {
            interval: config.get::<SimDuration>(interval),
            timeout: config.get::<SimDuration>(timeout),
            retry_count: config.get::<u64>(retry_count),
        };
        let suffix = group.map_or(String::new(), |group| format!("/{group}"));
        Ok(Settings {
            rules: with_injected_bugs(Rules::CORRECT, &BUGS, |bug| build.is_injected(bug)),
            member: *state.nodes.get(&placed.process).ok_or("it cannot replace another role")?,
            state_resource: build.resource(&format!("es-cluster-state{suffix}")),
            shard_resources: (0..state.shards.len())
                .map(|shard| build.resource(&format!("es-shard-{shard}{suffix}")))
                .collect(),
            initial_state: Arc::new(state),
            seed_hosts,
            initial_masters: named_nodes(placed, keys::INITIAL_MASTER_NODES, &nodes)?,
            find_peers_interval: config.get(keys::FIND_PEERS_INTERVAL),
            request_peers_timeout: config.get(keys::REQUEST_PEERS_TIMEOUT),
            connect_timeout: config.get(keys::CONNECT_TIMEOUT),
            election_initial: config.get(keys::ELECTION_INITIAL),
            election_back_off: config.get(keys::ELECTION_BACK_OFF),
            election_max: config.get(keys::ELECTION_MAX),
            election_duration: config.get(keys::ELECTION_DURATION),
            leader_check: check(keys::LEADER_INTERVAL, keys::LEADER_TIMEOUT, keys::LEADER_RETRIES),
            follower_check: check(
                keys::FOLLOWER_INTERVAL,
                keys::FOLLOWER_TIMEOUT,
                keys::FOLLOWER_RETRIES,
            ),
            publish_timeout: config.get(keys::PUBLISH_TIMEOUT),
            lag_timeout: config.get(keys::LAG_TIMEOUT),
            auto_shrink: config.get(keys::AUTO_SHRINK),
            writes_need_master: block != "metadata_write",
            reads_need_master: block == "all",
            allocator: allocator(placed)?,
            watermarks: Watermarks::read(config),
            allocation_delay: first.config.get(keys::DELAYED_TIMEOUT),
            sync_interval: is_async.then(|| first.config.get(keys::SYNC_INTERVAL)),
            replication_retry: config.get(keys::REPLICATION_RETRY),
            shard_bytes: build.size(SHARD_BYTES),
            recovery_rate: Some(config.get(keys::RECOVERY_RATE)).filter(|rate| *rate != 0),
            start: config.get(keys::HADR_START),
            state_update: config.get(keys::HADR_STATE_UPDATE),
        })
    }
}
