//! Schedules re-replication and the deletion of excess replicas, as rate-limited DataNode commands.
//!
//! Follows Hadoop 3.4.1 `PendingReconstructionBlocks`, `InvalidateBlocks`,
//! `BlockManager.computeDatanodeWork` and `processExtraRedundancyBlock`.

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::super::file_blocks::Allocated;
use super::datanodes::DatanodeId;
use super::low_redundancy::{HIGHEST_PRIORITY, LowRedundancyBlocks};
use super::manager::{BlockManager, State};
use super::placement::Draw;
use super::stored::{BlockId, StoredBlock, StoredBlocks};

/// The default of `dfs.namenode.invalidate.work.pct.per.iteration`.
const INVALIDATE_WORK_PERCENT: usize = 32;

/// Rate limits for replication and deletion.
#[derive(Clone, Copy, Debug)]
pub struct RedundancyOptions {
    /// `dfs.namenode.replication.work.multiplier.per.iteration`: blocks per iteration and live
    /// DataNode.
    pub work_multiplier: u64,
    /// `dfs.namenode.replication.max-streams`.
    pub streams: usize,
    /// `dfs.namenode.replication.max-streams-hard-limit`, for blocks with one replica left.
    pub streams_hard_limit: usize,
    /// `dfs.namenode.reconstruction.pending.timeout-sec`.
    pub pending_timeout: SimDuration,
    /// `dfs.block.invalidate.limit`.
    pub deletions_max: usize,
}

/// A command to a DataNode, sent in a heartbeat response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Order {
    /// `DNA_TRANSFER`.
    Copy { block: BlockId, to: DatanodeId },
    /// `DNA_INVALIDATE`: delete the replicas with exactly these generation stamps.
    Delete(Vec<Allocated>),
    /// `DNA_RECOVERBLOCK`.
    Recover {
        block: BlockId,
        /// The new generation stamp.
        generation: u64,
        /// The DataNodes that may hold a replica.
        nodes: Vec<DatanodeId>,
    },
}

/// Queued and in-flight replication, deletion and recovery work.
#[derive(Clone, Debug)]
pub(super) struct Redundancy {
    options: RedundancyOptions,
    /// `isPopulatingReplQueues`: true only on an active NameNode that has left safe mode.
    is_populating_queues: bool,
    needed: LowRedundancyBlocks,
    pending: OrdMap<BlockId, (Vec<DatanodeId>, Monotonic)>,
    /// Over-replicated blocks with a holder that has not reported since the failover.
    postponed: OrdSet<BlockId>,
    /// Queued transfers, indexed by source DataNode.
    transfers: Vec<VecDeque<(BlockId, DatanodeId)>>,
    deletions: Vec<OrdMap<BlockId, u64>>,
    /// `InvalidateBlocks`: moved to `deletions` when an iteration selects the DataNode.
    invalidated: OrdMap<DatanodeId, OrdMap<BlockId, u64>>,
    recoveries: OrdMap<DatanodeId, Vec<Order>>,
    /// Work that earlier iterations did beyond their budget, because a block group is copied whole.
    overdrawn: u64,
    /// Deletions decided since `take_new_deletions`.
    new_deletions: Vec<(DatanodeId, Allocated)>,
}

impl Redundancy {
    pub(super) fn new(options: RedundancyOptions, datanodes: usize) -> Redundancy {
        Redundancy {
            options,
            is_populating_queues: false,
            needed: LowRedundancyBlocks::default(),
            pending: OrdMap::new(),
            postponed: OrdSet::new(),
            transfers: vec![VecDeque::new(); datanodes],
            invalidated: OrdMap::new(),
            deletions: vec![OrdMap::new(); datanodes],
            recoveries: OrdMap::new(),
            overdrawn: 0,
            new_deletions: Vec::new(),
        }
    }

    /// `clearQueues`.
    pub(super) fn stop(&mut self) {
        *self = Redundancy::new(self.options, self.transfers.len());
    }

    pub(super) fn delete(&mut self, at: DatanodeId, copy: Allocated) {
        if mutation!("actions/standby-deletes-blocks", self.is_populating_queues, true) {
            self.new_deletions.push((at, copy));
            self.invalidated.entry(at).or_default().insert(copy.block, copy.generation);
        }
    }

    /// `computeInvalidateWork`: schedules deletions on a random subset of the DataNodes that have
    /// any.
    fn order_deletions(&mut self, draw: Draw<'_>) {
        for _ in 0..(self.deletions.len() * INVALIDATE_WORK_PERCENT).div_ceil(100) {
            if self.invalidated.is_empty() {
                return;
            }
            let nth = usize::try_from(draw(self.invalidated.len() as u64))
                .expect("the index is in range");
            let at = *self.invalidated.keys().nth(nth).expect("the index is in range");
            self.deletions[at.index()].extend(self.invalidated.remove(&at).unwrap_or_default());
        }
    }

    /// Marks the replicas expected from a write pipeline as pending.
    pub(super) fn expect(&mut self, block: BlockId, at: Vec<DatanodeId>, now: Monotonic) {
        if self.is_populating_queues && !at.is_empty() {
            self.pending.insert(block, (at, now));
        }
    }

    pub(super) fn recover(&mut self, primary: DatanodeId, order: Order) {
        self.recoveries.entry(primary).or_default().push(order);
    }

    pub(super) fn forget(&mut self, block: BlockId) {
        self.needed.remove(block);
        self.pending.remove(&block);
        self.postponed.remove(&block);
    }

    pub(super) fn forget_datanode(&mut self, at: DatanodeId) {
        self.transfers[at.index()].clear();
        self.deletions[at.index()].clear();
        self.invalidated.remove(&at);
    }

    /// Clears a pending replica once it has been reported.
    pub(super) fn arrived(&mut self, block: BlockId, at: DatanodeId) {
        if let Some((targets, _)) = self.pending.get_mut(&block) {
            targets.retain(|target| *target != at);
            if targets.is_empty() {
                self.pending.remove(&block);
            }
        }
    }

    fn pending(&self, block: BlockId) -> &[DatanodeId] {
        self.pending.get(&block).map_or(&[], |(targets, _)| targets)
    }
}

impl BlockManager {
    /// `initializeReplQueues`, once safe mode is left.
    pub fn initialize_queues(&mut self, stored: &StoredBlocks) {
        self.redundancy.is_populating_queues = true;
        stored.all().for_each(|(id, _)| self.check_redundancy(id, stored));
    }

    /// Takes the deletions decided since the last call, so that they can be checked.
    pub(crate) fn take_new_deletions(&mut self) -> Vec<(DatanodeId, Allocated)> {
        std::mem::take(&mut self.redundancy.new_deletions)
    }

    /// Whether the replication queues are being maintained.
    pub const fn is_populating_queues(&self) -> bool {
        self.redundancy.is_populating_queues
    }

    /// The number of under-replicated blocks, and how many of them are missing.
    pub fn low_redundancy_counts(&self, stored: &StoredBlocks) -> (u64, u64) {
        self.redundancy.needed.count(stored)
    }

    /// The blocks being copied, the postponed blocks, and the replicas to be deleted.
    pub(crate) fn pending_counts(&self, stored: &StoredBlocks) -> [u64; 3] {
        let Redundancy { pending, postponed, invalidated, .. } = &self.redundancy;
        let count = |id: &BlockId| stored.get(*id).map_or(1, |block| u64::from(block.blocks));
        let deleted = invalidated.values().flat_map(OrdMap::keys).map(count).sum();
        [pending.keys().map(count).sum(), postponed.iter().map(count).sum(), deleted]
    }

    /// Whether any under-replicated block has a replica to copy from.
    pub fn has_recoverable_blocks(&self) -> bool {
        self.redundancy.needed.has_recoverable()
    }

    /// `isPlacementPolicySatisfied`: if there are several racks, the replicas must span at least
    /// two.
    fn is_well_placed(&self, live: &[DatanodeId], wanted: usize) -> bool {
        let rack = |at: &DatanodeId| self.datanodes.sites[at.index()].place.rack;
        let first = live.first().map(rack);
        let one_rack = self.datanodes.racks <= 1;
        wanted <= 1 || one_rack || live.iter().any(|at| Some(rack(at)) != first)
    }

    /// Checks whether a changed block is under- or over-replicated, and queues the work.
    pub(super) fn check_redundancy(&mut self, id: BlockId, stored: &StoredBlocks) {
        if !self.redundancy.is_populating_queues {
            return;
        }
        let Some(block) = stored.get(id).filter(|block| block.complete) else { return };
        let wanted = usize::from(block.replication);
        let live: Vec<DatanodeId> = self.live(id).collect();
        let pending_count = self.redundancy.pending(id).len();
        if mutation!("datanodes/no-re-replication", live.len() + pending_count < wanted, false)
            || (pending_count == 0 && !self.is_well_placed(&live, wanted))
        {
            self.redundancy.needed.insert(id, LowRedundancyBlocks::level(live.len(), wanted));
        } else {
            self.redundancy.needed.remove(id);
        }
        let copy = Allocated { block: id, generation: block.generation };
        if wanted < live.len() {
            self.remove_excess(copy, wanted, live);
        } else if wanted == live.len() {
            self.remove_corrupt(copy);
        }
    }

    /// `processExtraRedundancyBlock`.
    fn remove_excess(&mut self, copy: Allocated, wanted: usize, mut live: Vec<DatanodeId>) {
        let id = copy.block;
        if live.iter().any(|at| {
            mutation!("datanodes/no-postponed-deletion", self.datanodes.is_stale(*at), false)
        }) {
            self.redundancy.postponed.insert(id);
            return;
        }
        self.redundancy.postponed.remove(&id);
        while wanted < live.len() {
            let rack = |at: &DatanodeId| self.datanodes.sites[at.index()].place.rack;
            let in_rack = |at: &DatanodeId| live.iter().filter(|o| rack(o) == rack(at)).count();
            let shares_rack = live.iter().any(|at| 1 < in_rack(at));
            let candidates = live.iter().filter(|at| !shares_rack || 1 < in_rack(at));
            let oldest = candidates.min_by_key(|at| self.datanodes.last_heartbeat(**at));
            let excess = *oldest.expect("an excess replica exists");
            live.retain(|at| *at != excess);
            self.mark_excess(copy, excess);
        }
    }

    /// `invalidateCorruptReplicas`.
    fn remove_corrupt(&mut self, copy: Allocated) {
        let Some(replicas) = self.replicas.get_mut(copy.block) else { return };
        replicas.retain(|replica| {
            if replica.state != State::Corrupt {
                return true;
            }
            let generation = replica.generation;
            self.redundancy.delete(replica.at, Allocated { generation, ..copy });
            false
        });
    }

    /// Schedules an excess replica for deletion. It stays known until its DataNode confirms.
    fn mark_excess(&mut self, copy: Allocated, at: DatanodeId) {
        let mut replicas = self.replicas.get_mut(copy.block).into_iter().flatten();
        if let Some(replica) = replicas.find(|replica| replica.at == at) {
            replica.state = State::Excess;
        }
        self.redundancy.delete(at, copy);
    }

    /// `rescanPostponedMisreplicatedBlocks`.
    pub(super) fn rescan_postponed(&mut self, stored: &StoredBlocks) {
        for id in std::mem::take(&mut self.redundancy.postponed) {
            self.check_redundancy(id, stored);
        }
    }

    /// One iteration of `RedundancyMonitor`. Returns the number of blocks scheduled for
    /// replication.
    pub fn work(&mut self, now: Monotonic, stored: &StoredBlocks, draw: Draw<'_>) -> u64 {
        let timeout = self.redundancy.options.pending_timeout;
        // The blocks of a group are copied sequentially, each with its own timeout.
        let count = |id: &BlockId| stored.get(*id).map_or(1, |block| u64::from(block.blocks));
        let pending = self.redundancy.pending.iter();
        let timed_out =
            pending.filter(|(id, (_, since))| timeout.times(count(id)) <= now.since(*since));
        for id in timed_out.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.redundancy.pending.remove(&id);
            self.check_redundancy(id, stored);
        }
        let budget = self.datanodes.live() * self.redundancy.options.work_multiplier;
        let (mut scanned, mut copied) = (self.redundancy.overdrawn, 0);
        while scanned < budget {
            let Some((id, level)) = self.redundancy.needed.next() else { break };
            let blocks = count(&id);
            let is_copied =
                stored.get(id).is_some_and(|b| self.schedule((id, level), b, now, draw));
            let limit = if is_copied { u64::MAX } else { budget - scanned };
            scanned += self.redundancy.needed.advance(level, blocks, limit);
            if is_copied {
                copied += blocks;
                self.check_redundancy(id, stored);
            }
        }
        self.redundancy.overdrawn = scanned.saturating_sub(budget);
        self.redundancy.order_deletions(draw);
        copied
    }

    /// `scheduleReconstruction`: picks a source below its stream limit, and a target by the
    /// placement policy.
    fn schedule(
        &mut self,
        (id, level): (BlockId, usize),
        block: &StoredBlock,
        now: Monotonic,
        draw: Draw<'_>,
    ) -> bool {
        let RedundancyOptions { streams, streams_hard_limit, .. } = self.redundancy.options;
        let limit = if level == HIGHEST_PRIORITY { streams_hard_limit } else { streams };
        let free = |at: &DatanodeId| self.redundancy.transfers[at.index()].len() < limit;
        let sources = self.live(id).filter(free).count();
        if sources == 0 {
            return false;
        }
        let nth = usize::try_from(draw(sources as u64)).expect("the index is in range");
        let source = self.live(id).filter(free).nth(nth).expect("the index is in range");
        let pending = self.redundancy.pending(id);
        let holders =
            self.replicas.get_block(id).into_iter().flatten().map(|replica| replica.at.index());
        let holders: Vec<usize> = holders.collect();
        let writer = self.datanodes.sites[source.index()].place;
        let target = self.datanodes.choose((holders, 1, writer), pending, now, draw);
        let Some(target) = target.first().copied() else { return false };
        debug_assert!(block.complete, "only complete blocks are checked");
        self.redundancy.transfers[source.index()].push_back((id, target));
        let (targets, since) = self.redundancy.pending.entry(id).or_insert((Vec::new(), now));
        targets.push(target);
        *since = now;
        true
    }

    /// Takes the commands for a DataNode that has `busy` transfers in progress.
    pub fn orders(&mut self, at: DatanodeId, busy: usize) -> Vec<Order> {
        let mut orders = self.orders_other_than_deletions(at, busy);
        let deletions_max = self.redundancy.options.deletions_max;
        let deletions = &mut self.redundancy.deletions[at.index()];
        let next = std::iter::from_fn(|| deletions.pop_first());
        let copy = |(block, generation)| Allocated { block, generation };
        let deleted: Vec<Allocated> = next.take(deletions_max).map(copy).collect();
        if !deleted.is_empty() {
            orders.push(Order::Delete(deleted));
        }
        orders
    }

    pub(crate) fn orders_other_than_deletions(
        &mut self,
        at: DatanodeId,
        busy: usize,
    ) -> Vec<Order> {
        let mut orders = self.redundancy.recoveries.remove(&at).unwrap_or_default();
        let transfers = &mut self.redundancy.transfers[at.index()];
        let room = self.redundancy.options.streams.saturating_sub(busy).min(transfers.len());
        orders.extend(transfers.drain(..room).map(|(block, to)| Order::Copy { block, to }));
        orders
    }

    /// Whether commands are waiting for a DataNode's heartbeat.
    pub(crate) fn has_orders(&self, at: DatanodeId) -> bool {
        self.redundancy.recoveries.contains_key(&at)
            || !self.redundancy.transfers[at.index()].is_empty()
            || !self.redundancy.deletions[at.index()].is_empty()
    }
}
