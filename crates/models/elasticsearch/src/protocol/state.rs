//! The cluster state: nodes, voting configurations, and the routing and metadata of one index.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::Log;
use hadr_core::engine::id::ProcessId;

/// Identifies a data directory, so a wiped node cannot vote as its former self.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct NodeId {
    /// Random. It breaks ties when the master chooses voters.
    pub(crate) uuid: u64,
    pub(crate) process: ProcessId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Roles {
    pub(crate) master: bool,
    pub(crate) voting_only: bool,
    pub(crate) data: bool,
}

impl Roles {
    pub(crate) const fn is_full_master(self) -> bool {
        self.master && !self.voting_only
    }
}

/// `DiscoveryNode`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Member {
    pub(crate) id: NodeId,
    /// Changes at every start.
    pub(crate) ephemeral_id: u32,
    pub(crate) roles: Roles,
    /// The hash of `node.attr.zone`.
    pub(crate) zone: Option<u64>,
}

/// Orders cluster states by freshness.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Stamp {
    pub(crate) term: u64,
    pub(crate) version: u64,
}

/// Identifies one copy of a shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AllocationId {
    pub(crate) node: ProcessId,
    pub(crate) created: Stamp,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Routing {
    pub(crate) primary_term: u64,
    /// The copies that have every acknowledged write, whether or not they are assigned.
    pub(crate) in_sync: OrdSet<AllocationId>,
    pub(crate) primary: Option<AllocationId>,
    /// The assigned copies, including the primary, and whether each has started.
    pub(crate) copies: OrdMap<AllocationId, bool>,
    /// The number of unassigned copies that wait for a departed node.
    pub(crate) delayed: usize,
}

impl Routing {
    pub(crate) fn started(&self) -> impl Iterator<Item = AllocationId> {
        self.copies.iter().filter(|(_, is_started)| **is_started).map(|(id, _)| *id)
    }

    pub(crate) fn active_primary(&self) -> Option<AllocationId> {
        self.primary.filter(|id| self.copies[id])
    }

    pub(crate) fn copy_on(&self, node: ProcessId) -> Option<AllocationId> {
        self.copies.keys().copied().find(|id| id.node == node)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Health {
    Green,
    Yellow,
    Red,
}

/// The highest watermark that a node's disk has passed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DiskLevel {
    #[default]
    Normal,
    Low,
    High,
    FloodStage,
}

pub(crate) type VotingConfig = OrdSet<NodeId>;

pub(crate) fn has_majority(config: &VotingConfig, has_voted: impl Fn(&NodeId) -> bool) -> bool {
    config.len() < 2 * config.iter().filter(|id| has_voted(id)).count()
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ClusterState {
    pub(crate) stamp: Stamp,
    /// Stands for the cluster UUID. False in a cluster that was bootstrapped during the run.
    pub(crate) is_original: bool,
    pub(crate) master: Option<ProcessId>,
    pub(crate) nodes: OrdMap<ProcessId, Member>,
    pub(crate) committed_config: VotingConfig,
    pub(crate) accepted_config: VotingConfig,
    pub(crate) shards: Vec<Routing>,
    /// The intended number of copies of each shard.
    pub(crate) copies: usize,
    pub(crate) pipelines: Log<u64>,
    /// What each data node last reported. Upstream's master keeps this in memory.
    pub(crate) disk_levels: OrdMap<ProcessId, DiskLevel>,
    /// `index.blocks.read_only_allow_delete`
    pub(crate) is_read_only: bool,
}

impl ClusterState {
    pub(crate) fn empty(shards: usize, copies: usize) -> ClusterState {
        ClusterState { shards: vec![Routing::default(); shards], copies, ..ClusterState::default() }
    }

    /// During a reconfiguration, a quorum needs a majority of both configurations.
    pub(crate) fn is_quorum(&self, has_voted: impl Fn(&NodeId) -> bool) -> bool {
        has_majority(&self.committed_config, &has_voted)
            && has_majority(&self.accepted_config, &has_voted)
    }

    pub(crate) fn contains(&self, member: Member) -> bool {
        self.nodes.get(&member.id.process) == Some(&member)
    }

    pub(crate) fn data_nodes(&self) -> impl Iterator<Item = &Member> {
        self.nodes.values().filter(|node| node.roles.data)
    }

    pub(crate) fn disk_level(&self, node: ProcessId) -> DiskLevel {
        self.disk_levels.get(&node).copied().unwrap_or_default()
    }

    /// `DiskThresholdMonitor`. One full node blocks writes to all shards of the index. The block
    /// is lifted at a lower watermark, so that the first writes do not bring it back.
    pub(crate) fn update_write_block(&mut self) {
        let limit = if self.is_read_only { DiskLevel::High } else { DiskLevel::FloodStage };
        let mut copies = self.shards.iter().flat_map(|shard| shard.copies.keys());
        let is_exceeded = copies.any(|copy| limit <= self.disk_level(copy.node));
        self.is_read_only = is_exceeded;
    }

    /// The cluster UUID, unless the node has never been in a cluster.
    pub(crate) fn cluster(&self) -> Option<bool> {
        (0 < self.stamp.version).then_some(self.is_original)
    }

    /// What survives a restart. Nodes and the routing table are not stored.
    pub(crate) fn metadata(&self) -> ClusterState {
        let unassigned = |shard: &Routing| Routing {
            primary_term: shard.primary_term,
            in_sync: shard.in_sync.clone(),
            ..Routing::default()
        };
        let shards = self.shards.iter().map(unassigned).collect();
        ClusterState { master: None, nodes: OrdMap::new(), shards, ..self.clone() }
    }

    pub(crate) fn health(&self) -> Health {
        if self.shards.iter().any(|shard| shard.active_primary().is_none()) {
            Health::Red
        } else if self.shards.iter().any(|shard| shard.started().count() < self.copies) {
            Health::Yellow
        } else {
            Health::Green
        }
    }
}
