//! Redundancy: copies that are missing are made, those too many removed.
//!
//! Here: how fast what is lacking is made up for; orders to DataNodes.
//! Never here: reports (`manager`), who is next (`needed`), how a copy travels.
//! Modelled on: Hadoop `PendingReconstructionBlocks`, `InvalidateBlocks`,
//! `BlockManager.computeDatanodeWork`, `processExtraRedundancyBlock` (3.4.1).

use std::collections::VecDeque;

use super::super::file_blocks::Allocated;
use super::datanodes::DatanodeId;
use super::manager::{BlockManager, State};
use super::needed::{Needed, ONE_COPY};
use super::placement::Draw;
use super::stored::{BlockId, StoredBlock, StoredBlocks};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// `dfs.namenode.invalidate.work.pct.per.iteration`, as shipped.
const INVALIDATE_WORK_PERCENT: usize = 32;

/// How fast copies are made and removed.
#[derive(Clone, Copy, Debug)]
pub struct RedundancyOptions {
    /// `dfs.namenode.replication.work.multiplier.per.iteration`: blocks a round for each DataNode.
    pub work_multiplier: u64,
    /// `dfs.namenode.replication.max-streams`.
    pub streams: usize,
    /// `dfs.namenode.replication.max-streams-hard-limit`, for blocks with one copy left.
    pub streams_hard_limit: usize,
    /// `dfs.namenode.reconstruction.pending.timeout-sec`.
    pub pending_timeout: SimDuration,
    /// `dfs.block.invalidate.limit`.
    pub deletions_max: usize,
}

/// What a DataNode is told in the answer to a heartbeat.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Order {
    /// `DNA_TRANSFER`.
    Copy {
        /// Which block.
        block: BlockId,
        /// To whom.
        to: DatanodeId,
    },
    /// `DNA_INVALIDATE`: copies with just these generation stamps.
    Delete(Vec<Allocated>),
    /// `DNA_RECOVERBLOCK`.
    Recover {
        /// Which block.
        block: BlockId,
        /// Its generation stamp from then on.
        generation: u64,
        /// Who has a part of it.
        nodes: Vec<DatanodeId>,
    },
}

/// What is to be done, and who has been told.
#[derive(Clone, Debug)]
pub(super) struct Redundancy {
    options: RedundancyOptions,
    /// Only an active NameNode that has left safe mode cares (`isPopulatingReplQueues`).
    cares: bool,
    needed: Needed,
    pending: OrdMap<BlockId, (Vec<DatanodeId>, Monotonic)>,
    /// Too many copies, but somebody who has one has not reported since the failover.
    postponed: OrdSet<BlockId>,
    /// By DataNode.
    copies: Vec<VecDeque<(BlockId, DatanodeId)>>,
    deletions: Vec<OrdMap<BlockId, u64>>,
    /// `InvalidateBlocks`: what becomes a deletion when a round gets to its DataNode.
    invalidated: OrdMap<DatanodeId, OrdMap<BlockId, u64>>,
    recoveries: OrdMap<DatanodeId, Vec<Order>>,
    /// What the last rounds did beyond their share: a group of blocks is copied whole.
    overdrawn: u64,
}

impl Redundancy {
    pub(super) fn new(options: RedundancyOptions, datanodes: usize) -> Redundancy {
        Redundancy {
            options,
            cares: false,
            needed: Needed::default(),
            pending: OrdMap::new(),
            postponed: OrdSet::new(),
            copies: vec![VecDeque::new(); datanodes],
            invalidated: OrdMap::new(),
            deletions: vec![OrdMap::new(); datanodes],
            recoveries: OrdMap::new(),
            overdrawn: 0,
        }
    }

    /// `clearQueues`.
    pub(super) fn stop(&mut self) {
        *self = Redundancy::new(self.options, self.copies.len());
    }

    pub(super) fn delete(&mut self, at: DatanodeId, copy: Allocated) {
        if self.cares {
            self.invalidated.entry(at).or_default().insert(copy.block, copy.generation);
        }
    }

    /// `computeInvalidateWork`: a round gets to some DataNodes, drawn among those that have any.
    fn order_deletions(&mut self, draw: Draw<'_>) {
        for _ in 0..(self.deletions.len() * INVALIDATE_WORK_PERCENT).div_ceil(100) {
            if self.invalidated.is_empty() {
                return;
            }
            let nth = usize::try_from(draw(self.invalidated.len() as u64)).expect("below a length");
            let at = *self.invalidated.keys().nth(nth).expect("below its length");
            self.deletions[at.index()].extend(self.invalidated.remove(&at).unwrap_or_default());
        }
    }

    /// Copies are on their way that nobody has ordered.
    pub(super) fn expect(&mut self, block: BlockId, at: Vec<DatanodeId>, now: Monotonic) {
        if self.cares && !at.is_empty() {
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
        self.copies[at.index()].clear();
        self.deletions[at.index()].clear();
        self.invalidated.remove(&at);
    }

    /// A copy that was ordered is there.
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
    pub fn care(&mut self, stored: &StoredBlocks) {
        self.redundancy.cares = true;
        stored.all().for_each(|(id, _)| self.look_at(id, stored));
    }

    /// Whether it makes up for lost copies.
    pub const fn cares(&self) -> bool {
        self.redundancy.cares
    }

    /// Blocks that lack copies, and among them those without any.
    pub fn lacking(&self, stored: &StoredBlocks) -> (u64, u64) {
        self.redundancy.needed.count(stored)
    }

    /// Whether some block lacks copies of which one is left.
    pub fn can_be_mended(&self) -> bool {
        self.redundancy.needed.can_be_copied()
    }

    /// `isPlacementPolicySatisfied`: with several racks, not all copies in one.
    fn is_well_placed(&self, live: &[DatanodeId], wanted: usize) -> bool {
        let rack = |at: &DatanodeId| self.datanodes.sites[at.index()].place.rack;
        let first = live.first().map(rack);
        let one_rack = self.datanodes.racks <= 1;
        wanted <= 1 || one_rack || live.iter().any(|at| Some(rack(at)) != first)
    }

    /// Something has changed for a block: does it lack copies, or has it too many?
    pub(super) fn look_at(&mut self, id: BlockId, stored: &StoredBlocks) {
        if !self.redundancy.cares {
            return;
        }
        let Some(block) = stored.get(id).filter(|block| block.complete) else { return };
        let wanted = usize::from(block.replication);
        let live: Vec<DatanodeId> = self.live(id).collect();
        let coming = self.redundancy.pending(id).len();
        if mutation!("datanodes/no-re-replication", live.len() + coming < wanted, false)
            || (coming == 0 && !self.is_well_placed(&live, wanted))
        {
            self.redundancy.needed.insert(id, Needed::level(live.len(), wanted));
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
            let oldest = candidates.min_by_key(|at| self.datanodes.heard(**at));
            let gone = *oldest.expect("there are too many");
            live.retain(|at| *at != gone);
            self.mark(copy, gone);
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

    /// A copy too many is to go. It is known until its DataNode says that it is gone.
    fn mark(&mut self, copy: Allocated, at: DatanodeId) {
        let mut replicas = self.replicas.get_mut(copy.block).into_iter().flatten();
        if let Some(replica) = replicas.find(|replica| replica.at == at) {
            replica.state = State::Excess;
        }
        self.redundancy.delete(at, copy);
    }

    /// `rescanPostponedMisreplicatedBlocks`.
    pub(super) fn look_at_postponed(&mut self, stored: &StoredBlocks) {
        for id in std::mem::take(&mut self.redundancy.postponed) {
            self.look_at(id, stored);
        }
    }

    /// `RedundancyMonitor`: one round. Gives how many blocks are to be copied by it.
    pub fn work(&mut self, now: Monotonic, stored: &StoredBlocks, draw: Draw<'_>) -> u64 {
        let timeout = self.redundancy.options.pending_timeout;
        // Many blocks are copied one after another, each with a time-out of its own.
        let count = |id: &BlockId| stored.get(*id).map_or(1, |block| u64::from(block.blocks));
        let pending = self.redundancy.pending.iter();
        let late = pending.filter(|(id, (_, since))| timeout.times(count(id)) <= now.since(*since));
        for id in late.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.redundancy.pending.remove(&id);
            self.look_at(id, stored);
        }
        let share = self.datanodes.live() * self.redundancy.options.work_multiplier;
        let (mut looked_at, mut copied) = (self.redundancy.overdrawn, 0);
        while looked_at < share {
            let Some((id, level)) = self.redundancy.needed.next() else { break };
            let blocks = count(&id);
            let is_copied =
                stored.get(id).is_some_and(|b| self.schedule((id, level), b, now, draw));
            let most = if is_copied { u64::MAX } else { share - looked_at };
            looked_at += self.redundancy.needed.pass(level, blocks, most);
            if is_copied {
                copied += blocks;
                self.look_at(id, stored);
            }
        }
        self.redundancy.overdrawn = looked_at.saturating_sub(share);
        self.redundancy.order_deletions(draw);
        copied
    }

    /// `scheduleReconstruction`: a source that is not too busy, a target by the policy.
    fn schedule(
        &mut self,
        (id, level): (BlockId, usize),
        block: &StoredBlock,
        now: Monotonic,
        draw: Draw<'_>,
    ) -> bool {
        let RedundancyOptions { streams, streams_hard_limit, .. } = self.redundancy.options;
        let limit = if level == ONE_COPY { streams_hard_limit } else { streams };
        let free = |at: &DatanodeId| self.redundancy.copies[at.index()].len() < limit;
        let sources = self.live(id).filter(free).count();
        if sources == 0 {
            return false;
        }
        let nth = usize::try_from(draw(sources as u64)).expect("below a length");
        let source = self.live(id).filter(free).nth(nth).expect("one of them");
        let pending = self.redundancy.pending(id);
        let holders = self.replicas.get(id).into_iter().flatten().map(|replica| replica.at.index());
        let holders: Vec<usize> = holders.collect();
        let writer = self.datanodes.sites[source.index()].place;
        let target = self.datanodes.choose((holders, 1, writer), pending, now, draw);
        let Some(target) = target.first().copied() else { return false };
        debug_assert!(block.complete, "only those are looked at");
        self.redundancy.copies[source.index()].push_back((id, target));
        let (targets, since) = self.redundancy.pending.entry(id).or_insert((Vec::new(), now));
        targets.push(target);
        *since = now;
        true
    }

    /// What a DataNode that copies `busy` blocks is told.
    pub fn orders(&mut self, at: DatanodeId, busy: usize) -> Vec<Order> {
        let RedundancyOptions { streams, deletions_max, .. } = self.redundancy.options;
        let mut orders = self.redundancy.recoveries.remove(&at).unwrap_or_default();
        let copies = &mut self.redundancy.copies[at.index()];
        let room = streams.saturating_sub(busy).min(copies.len());
        let copies = copies.drain(..room);
        orders.extend(copies.map(|(block, to)| Order::Copy { block, to }));
        let deletions = &mut self.redundancy.deletions[at.index()];
        let next = std::iter::from_fn(|| deletions.pop_first());
        let copy = |(block, generation)| Allocated { block, generation };
        let deleted: Vec<Allocated> = next.take(deletions_max).map(copy).collect();
        if !deleted.is_empty() {
            orders.push(Order::Delete(deleted));
        }
        orders
    }
}
