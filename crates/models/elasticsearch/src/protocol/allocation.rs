//! Assigns shard copies to nodes: `AllocationService` and `GatewayAllocator`.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::mutation;

use super::state::{AllocationId, ClusterState, DiskLevel, Member, Routing};

/// What a data node has on its disk.
#[derive(Clone, Debug, Default)]
pub(crate) struct Stores {
    pub(crate) has_room: bool,
    pub(crate) disk_level: DiskLevel,
    /// The intact copies, by shard.
    pub(crate) copies: OrdMap<usize, AllocationId>,
}

impl Routing {
    /// Unassigns a copy, which stays in sync until it misses a write. A started replica replaces a
    /// primary.
    pub(crate) fn unassign(&mut self, id: AllocationId) {
        self.copies.remove(&id);
        if self.primary == Some(id) {
            self.copies.retain(|_, is_started| *is_started);
            self.primary = self.copies.keys().next().copied();
            self.primary_term += u64::from(self.primary.is_some());
        }
    }

    pub(crate) fn start(&mut self, id: AllocationId, intended: usize) {
        let Some(is_started) = self.copies.get_mut(&id) else { return };
        *is_started = true;
        self.in_sync.insert(id);
        let unassigned = self.in_sync.iter().copied().find(|id| !self.copies.contains_key(id));
        if let Some(replaced) = unassigned.filter(|_| intended < self.in_sync.len()) {
            self.in_sync.remove(&replaced);
        }
    }

    fn assign(&mut self, id: AllocationId) {
        self.copies.insert(id, false);
        if self.primary.is_none() {
            self.primary = Some(id);
            self.primary_term += 1;
        }
    }
}

pub(crate) fn remove_node(state: &mut ClusterState, node: ProcessId) {
    state.nodes.remove(&node);
    for shard in &mut state.shards {
        if let Some(id) = shard.copy_on(node) {
            shard.unassign(id);
            shard.delayed += 1;
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Allocator {
    pub(crate) is_zone_aware: bool,
    pub(crate) forced_zones: OrdSet<u64>,
}

impl Allocator {
    /// The nodes that may take another copy of a shard, least loaded first.
    fn candidates(&self, state: &ClusterState, shard: usize) -> Vec<ProcessId> {
        let routing = &state.shards[shard];
        if state.copies <= routing.copies.len() {
            return Vec::new();
        }
        let mut zones = self.forced_zones.clone();
        zones.extend(state.data_nodes().filter_map(|node| node.zone));
        let fits_zone = |node: &Member| {
            let in_zone =
                routing.copies.keys().filter(|id| state.nodes[&id.node].zone == node.zone);
            node.zone.is_some() && in_zone.count() < state.copies.div_ceil(zones.len())
        };
        let allowed = state.data_nodes().filter(|node| !self.is_zone_aware || fits_zone(node));
        let mut nodes = Vec::from_iter(allowed.map(|node| node.id.process));
        nodes.retain(|node| routing.copy_on(*node).is_none());
        nodes.sort_by_cached_key(|node| {
            let load = state.shards.iter().filter_map(|shard| shard.copy_on(*node)).count();
            (load, routing.primary.is_some_and(|primary| *node < primary.node))
        });
        nodes
    }

    /// Assigns and starts the copies of an index that exists before the run.
    pub(crate) fn populate(&self, state: &mut ClusterState) {
        for _ in 0..state.copies {
            for shard in 0..state.shards.len() {
                if let Some(&node) = self.candidates(state, shard).first() {
                    let id = AllocationId { node, created: state.stamp };
                    state.shards[shard].assign(id);
                    state.shards[shard].start(id, state.copies);
                }
            }
        }
    }

    /// Whether [`Self::allocate`] might assign a copy.
    pub(crate) fn has_work(&self, state: &ClusterState) -> bool {
        (0..state.shards.len()).any(|shard| !self.candidates(state, shard).is_empty())
    }

    /// Assigns unassigned copies. `stores` must cover every data node.
    pub(crate) fn allocate(
        &self,
        state: &mut ClusterState,
        stores: &OrdMap<ProcessId, Stores>,
        accept_data_loss: bool,
    ) {
        for shard in 0..state.shards.len() {
            while let Some(id) = self.choose(state, shard, stores, accept_data_loss) {
                let routing = &mut state.shards[shard];
                if routing.primary.is_none()
                    && !routing.in_sync.is_empty()
                    && !routing.in_sync.contains(&id)
                {
                    routing.in_sync = [id].into();
                }
                routing.assign(id);
                routing.delayed = routing.delayed.min(state.copies - routing.copies.len());
            }
        }
    }

    fn choose(
        &self,
        state: &ClusterState,
        shard: usize,
        stores: &OrdMap<ProcessId, Stores>,
        accept_data_loss: bool,
    ) -> Option<AllocationId> {
        let (routing, mut nodes) = (&state.shards[shard], self.candidates(state, shard));
        nodes.retain(|node| stores[node].has_room);
        // `DiskThresholdDecider` also refuses a replica to a node that has its files. A primary is
        // forced onto the node that has its data, and an empty one may pass the low watermark.
        let has_data = !routing.in_sync.is_empty();
        nodes.retain(|node| match routing.primary {
            Some(_) => stores[node].disk_level < DiskLevel::Low,
            None => has_data || stores[node].disk_level < DiskLevel::High,
        });
        let mut stored = nodes.iter().filter_map(|node| stores[node].copies.get(&shard).copied());
        if routing.primary.is_none() && has_data {
            let allows_stale = mutation!("elasticsearch/stale-primary", accept_data_loss, true);
            let in_sync = stored.clone().find(|id| routing.in_sync.contains(id));
            return in_sync.or(stored.next().filter(|_| allows_stale));
        }
        if routing.primary != routing.active_primary() {
            return None;
        }
        // A node that has the files need not wait for the delay.
        let is_due = routing.copies.len() + routing.delayed < state.copies;
        let node = stored.next().map(|id| id.node).or(nodes.first().copied().filter(|_| is_due))?;
        Some(AllocationId { node, created: state.stamp })
    }
}
