//! Manager: which DataNode has a copy of which block, as far as reports tell.
//!
//! Here: full and incremental reports, those that a standby cannot use yet, what is safe.
//! Never here: copies that are made or removed (`redundancy`).
//! Modelled on: Hadoop `BlockManager`, `PendingDataNodeMessages` (3.4.1).

use std::collections::VecDeque;

use super::super::file_blocks::Allocated;
use super::super::shared_map::SharedMap;
use super::committed::Committed;
use super::datanodes::{DatanodeId, Datanodes};
use super::placement::{Draw, Place};
use super::redundancy::{Order, Redundancy, RedundancyOptions};
use super::rules::Rules;
use super::stored::{BlockId, StoredBlock, StoredBlocks};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::time::Monotonic;
use crate::mutation;

/// `ReplicaState`, as far as DataNodes report it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaState {
    /// Its writer is done with it.
    Finalized,
    /// `RBW`: somebody writes it.
    BeingWritten,
    /// `RWR`: somebody wrote it when its DataNode ended.
    LeftOpen,
}

/// What a DataNode says of a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reported {
    /// Of which block, and up to which generation stamp it was written.
    pub copy: Allocated,
    /// How far it is.
    pub state: ReplicaState,
}

/// An entry of an incremental report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// `RECEIVING_BLOCK`, `RECEIVED_BLOCK`.
    Has(Reported),
    /// `DELETED_BLOCK`.
    Deleted(Allocated),
}

impl Event {
    /// Of which copy it tells.
    pub const fn copy(&self) -> Allocated {
        match self {
            Event::Has(reported) => reported.copy,
            Event::Deleted(copy) => *copy,
        }
    }
}

/// How a copy is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Live,
    /// Its generation stamp is not the block's.
    Corrupt,
    /// It is to go.
    Excess,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Replica {
    pub(super) at: DatanodeId,
    pub(super) state: State,
    /// As it was reported.
    pub(super) generation: u64,
}

/// What a full report says of the copies that are good, and how many of them were known before.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Recount {
    /// Good copies of whole blocks.
    pub copies: u64,
    /// Of these.
    pub counted: u64,
}

/// `UnregisteredNodeException`: a copy is condemned whose DataNode is not known any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unregistered;

/// What one NameNode knows of copies.
#[derive(Clone, Debug)]
pub struct BlockManager {
    /// Who has them.
    pub datanodes: Datanodes,
    /// By which it decides.
    pub rules: Rules,
    pub(super) replicas: SharedMap<BlockId, Vec<Replica>>,
    /// `PendingDataNodeMessages`, by block.
    queued: OrdMap<BlockId, VecDeque<(DatanodeId, Event)>>,
    /// `BlockUnderConstructionFeature`: who has a part of blocks that are being written.
    pub(super) writing: OrdMap<BlockId, Vec<DatanodeId>>,
    /// Complete by the edits, and not yet by the reports.
    pub(super) committed: OrdMap<BlockId, Committed>,
    /// `shouldPostponeBlocksFromFuture`: a standby's edits are older than its reports.
    postpones: bool,
    pub(super) redundancy: Redundancy,
}

impl BlockManager {
    /// Nobody has reported anything.
    pub fn new(datanodes: Datanodes, options: RedundancyOptions, rules: Rules) -> BlockManager {
        let redundancy = Redundancy::new(options, datanodes.sites.len());
        BlockManager {
            datanodes,
            rules,
            replicas: SharedMap::default(),
            queued: OrdMap::new(),
            writing: OrdMap::new(),
            committed: OrdMap::new(),
            postpones: true,
            redundancy,
        }
    }

    /// A standby follows again.
    pub fn follow(&mut self) {
        self.postpones = true;
        self.committed.clear();
        self.redundancy.stop();
        // `excessRedundancyMap`: what was to go counts again until somebody else removes it.
        let is_excess = |replica: &Replica| replica.state == State::Excess;
        let all = self.replicas.range_from(BlockId(0));
        let excess = all.filter(|(_, replicas)| replicas.iter().any(is_excess));
        for id in excess.map(|(id, _)| id).collect::<Vec<_>>() {
            let replicas = self.replicas.get_mut(id).into_iter().flatten();
            replicas.filter(|replica| is_excess(replica)).for_each(|replica| {
                replica.state = State::Live;
            });
        }
    }

    /// The edits are as new as they will be: what was put off is looked at, and every DataNode has
    /// to report before anything is removed.
    ///
    /// # Errors
    /// A DataNode is gone whose copy would be condemned.
    pub fn lead(&mut self, stored: &StoredBlocks) -> Result<(), Unregistered> {
        self.postpones = false;
        if self.rules.doubts_after_failover {
            self.datanodes.mark_stale();
        }
        for (at, event) in std::mem::take(&mut self.queued).into_values().flatten() {
            let block = stored.get(event.copy().block);
            if let (Event::Has(reported), Some(block)) = (event, block)
                && self.is_corrupt(reported, block)
                && !self.datanodes.is_alive(at)
            {
                return Err(Unregistered);
            }
            self.take_event(at, event, stored);
        }
        Ok(())
    }

    /// Whether what is reported is judged at once.
    pub const fn leads(&self) -> bool {
        !self.postpones
    }

    /// Whether a report that waits would condemn a copy that counts as a good one. One that was
    /// left open may be no old news: a power cut tears copies that were whole.
    pub fn waits_to_condemn(&self, stored: &StoredBlocks) -> bool {
        self.queued.values().flatten().any(|(at, event)| {
            let Event::Has(reported) = *event else { return false };
            let id = reported.copy.block;
            stored.get(id).is_some_and(|block| self.is_corrupt(reported, block))
                && reported.state == ReplicaState::BeingWritten
                && self.state_at(id, *at) == Some(State::Live)
        })
    }

    /// How many reports wait for their edits.
    pub fn postponed(&self) -> usize {
        self.queued.values().map(VecDeque::len).sum()
    }

    /// False: it waits for its edits.
    fn take_event(&mut self, at: DatanodeId, event: Event, stored: &StoredBlocks) -> bool {
        let Allocated { block, generation } = event.copy();
        if self.rules.newest_counts
            && let Some(queue) = self.queued.get_mut(&block)
        {
            queue.retain(|(from, _)| *from != at);
        }
        if self.postpones
            && mutation!("datanodes/no-report-queue", stored.generation_last() < generation, false)
        {
            self.queue(at, event);
            return false;
        }
        match event {
            Event::Has(reported) => self.take_in(at, reported, stored),
            Event::Deleted(_) => self.remove(block, at, stored),
        }
        true
    }

    /// `processReport`: all that a DataNode has.
    pub fn report(&mut self, at: DatanodeId, all: &[Reported], stored: &StoredBlocks) -> Recount {
        let recount = self.recount(at, all, stored);
        let reported: OrdSet<BlockId> = all.iter().map(|replica| replica.copy.block).collect();
        let gone = |id: &BlockId| !reported.contains(id);
        let gone: Vec<BlockId> = self.at(at).into_iter().filter(gone).collect();
        gone.into_iter().for_each(|id| self.remove(id, at, stored));
        for replica in all {
            self.take_event(at, Event::Has(*replica), stored);
        }
        self.datanodes.reported(at);
        self.look_at_postponed(stored);
        recount
    }

    /// Compares a full report with what is known already.
    fn recount(&self, at: DatanodeId, all: &[Reported], stored: &StoredBlocks) -> Recount {
        let mut recount = Recount::default();
        for Reported { copy, state } in all {
            let block = stored.get(copy.block).filter(|block| block.complete);
            if *state != ReplicaState::Finalized
                || block.is_none_or(|block| block.generation != copy.generation)
            {
                continue;
            }
            let known = self.replicas.get(copy.block).into_iter().flatten();
            let mut known = known.filter(|known| known.at == at && known.state != State::Corrupt);
            recount.copies += 1;
            recount.counted += u64::from(known.next().is_some());
        }
        recount
    }

    /// `processIncrementalBlockReport`.
    pub fn events(&mut self, at: DatanodeId, events: &[Event], stored: &StoredBlocks) {
        for event in events {
            if let Event::Has(Reported { copy, state: ReplicaState::Finalized }) = event {
                self.redundancy.arrived(copy.block, at);
            }
            self.take_event(at, *event, stored);
        }
    }

    /// `setExpectedLocations`: to whom a writer sends a block.
    pub fn expect(&mut self, block: BlockId, at: Vec<DatanodeId>) {
        self.writing.insert(block, at);
    }

    /// An edit about a block was applied: what waited for it is looked at.
    pub fn applied(&mut self, id: BlockId, now: Monotonic, stored: &StoredBlocks) {
        if self.rules.looks_at_each_edit {
            self.look_at_waiting(id, stored);
        }
        self.remove_stale(id, stored);
        if stored.get(id).is_none_or(|block| block.complete) {
            // `addExpectedReplicasToPending`: whoever has it may not have said so yet.
            let mut coming = self.writing.remove(&id).unwrap_or_default();
            coming.retain(|at| self.live(id).all(|live| live != *at));
            self.redundancy.expect(id, coming, now);
        }
        self.look_at(id, stored);
    }

    /// `removeStaleReplicas`: a copy that was finished before its block got a new stamp.
    fn remove_stale(&mut self, id: BlockId, stored: &StoredBlocks) {
        let Some(block) = stored.get(id) else { return };
        let is_stale = |of: &Replica| {
            of.state == State::Live
                && mutation!(
                    "datanodes/ignore-generation-stamp",
                    of.generation < block.generation,
                    block.generation == 0
                )
        };
        // Looked at first: to change them copies what forks of the world share.
        if self.replicas.get(id).is_some_and(|all| all.iter().any(is_stale)) {
            self.replicas.get_mut(id).expect("it has some").retain(|replica| !is_stale(replica));
        }
    }

    /// `processQueuedMessagesForBlock`: behind one that must wait on, all others wait on.
    fn look_at_waiting(&mut self, id: BlockId, stored: &StoredBlocks) {
        let mut waits = false;
        for (at, event) in self.queued.remove(&id).unwrap_or_default() {
            if waits && matches!(event, Event::Has(_)) {
                self.queue(at, event);
            } else {
                waits |= !self.take_event(at, event, stored);
            }
        }
    }

    /// Blocks without a file: their copies go.
    pub fn forget(&mut self, blocks: Vec<Allocated>) {
        for copy in blocks {
            for replica in self.replicas.remove(copy.block).unwrap_or_default() {
                self.redundancy.delete(replica.at, copy);
            }
            self.redundancy.forget(copy.block);
            self.writing.remove(&copy.block);
            self.committed.remove(&copy.block);
        }
    }

    /// `initializeBlockRecovery`: has all that a lost writer has left of a block brought to one
    /// state. False: there is nothing.
    pub fn recover(&mut self, block: BlockId, generation: u64) -> bool {
        let writing = self.writing.get(&block).into_iter().flatten().copied();
        let mut nodes: Vec<DatanodeId> = self.live(block).chain(writing).collect();
        if let Some(committed) = self.committed.get_mut(&block) {
            committed.is_recovered = true;
            nodes.extend(&committed.expected);
        }
        nodes.sort_unstable();
        nodes.dedup();
        let is_anywhere = !nodes.is_empty(); // the dead may come back
        nodes.retain(|node| self.datanodes.is_alive(*node));
        nodes.sort_by_key(|node| std::cmp::Reverse(self.datanodes.heard(*node)));
        let primary = nodes.first().copied();
        if let Some(primary) = primary {
            self.redundancy.recover(primary, Order::Recover { block, generation, nodes });
        }
        is_anywhere
    }

    fn queue(&mut self, at: DatanodeId, event: Event) {
        self.queued.entry(event.copy().block).or_default().push_back((at, event));
    }

    /// `processReportedBlock`.
    fn take_in(&mut self, at: DatanodeId, reported: Reported, stored: &StoredBlocks) {
        let Reported { copy, state } = reported;
        let Some(block) = stored.get(copy.block) else {
            return self.redundancy.delete(at, copy);
        };
        if self.state_at(copy.block, at) == Some(State::Excess) {
            return;
        }
        if self.is_corrupt(reported, block) {
            match self.postpones {
                true => self.queue(at, Event::Has(reported)),
                false => self.condemn(at, copy, stored),
            }
            return;
        }
        if !block.complete {
            let writing = self.writing.entry(copy.block).or_default();
            if !writing.contains(&at) {
                writing.push(at);
            }
        }
        if state == ReplicaState::Finalized {
            self.set(copy.block, Replica { at, state: State::Live, generation: copy.generation });
            self.look_at(copy.block, stored);
        }
    }

    fn state_at(&self, id: BlockId, at: DatanodeId) -> Option<State> {
        let mut known = self.replicas.get(id).into_iter().flatten();
        known.find(|known| known.at == at).map(|known| known.state)
    }

    fn set(&mut self, id: BlockId, replica: Replica) {
        let Some(replicas) = self.replicas.get_mut(id) else {
            self.replicas.insert(id, vec![replica]);
            return;
        };
        match replicas.iter_mut().find(|known| known.at == replica.at) {
            Some(known) => *known = replica,
            None => replicas.push(replica),
        }
    }

    /// `checkReplicaCorrupt`.
    fn is_corrupt(&self, Reported { copy, state }: Reported, block: &StoredBlock) -> bool {
        match (block.complete && !self.is_committed(copy.block), state) {
            (false, _) => copy.generation < block.generation,
            (true, ReplicaState::LeftOpen) => true,
            (true, ReplicaState::BeingWritten) if !self.rules.forgives_old_news => true,
            (true, ReplicaState::Finalized | ReplicaState::BeingWritten) => {
                copy.generation != block.generation
            }
        }
    }

    /// `markBlockAsCorrupt`: what a failure in writing has left goes as soon as there is a good
    /// copy, anything else once there are enough.
    fn condemn(&mut self, at: DatanodeId, copy: Allocated, stored: &StoredBlocks) {
        let Some(block) = stored.get(copy.block) else { return };
        self.set(copy.block, Replica { at, state: State::Corrupt, generation: copy.generation });
        let all = self.replicas.get(copy.block).map_or(0, Vec::len);
        let (live, wanted) = (self.live(copy.block).count(), usize::from(block.replication));
        let is_old = copy.generation < block.generation;
        if 0 < live && (wanted <= live || wanted < all || is_old) {
            self.redundancy.delete(at, copy);
            self.remove(copy.block, at, stored);
        } else {
            self.look_at(copy.block, stored);
        }
    }

    /// `removeStoredBlock`.
    pub(super) fn remove(&mut self, id: BlockId, at: DatanodeId, stored: &StoredBlocks) {
        if let Some(replicas) = self.replicas.get_mut(id) {
            replicas.retain(|replica| replica.at != at);
            self.look_at(id, stored);
        }
    }

    /// The blocks of which a DataNode has a copy.
    fn at(&self, at: DatanodeId) -> Vec<BlockId> {
        let here = |replicas: &[Replica]| replicas.iter().any(|replica| replica.at == at);
        let all = self.replicas.range_from(BlockId(0));
        all.filter(|(_, replicas)| here(replicas)).map(|(id, _)| id).collect()
    }

    /// `heartbeatCheck`: who is dead now, and how many blocks have lost a copy by that.
    pub fn expire(&mut self, now: Monotonic, stored: &StoredBlocks) -> Vec<(DatanodeId, u64)> {
        let mut dead = Vec::new();
        for at in self.datanodes.expire(now) {
            let lost = self.at(at);
            let count = |id: &BlockId| stored.get(*id).map_or(0, |block| u64::from(block.blocks));
            dead.push((at, lost.iter().map(count).sum()));
            lost.into_iter().for_each(|id| self.remove(id, at, stored));
            self.redundancy.forget_datanode(at);
            if self.rules.forgets_the_dead {
                self.queued.values_mut().for_each(|queue| queue.retain(|(from, _)| *from != at));
                self.queued.retain(|_, queue| !queue.is_empty());
            }
        }
        dead
    }

    /// Who has a good copy.
    pub fn live(&self, id: BlockId) -> impl Iterator<Item = DatanodeId> {
        let replicas = self.replicas.get(id).into_iter().flatten();
        replicas.filter(|replica| replica.state == State::Live).map(|replica| replica.at)
    }

    /// `createLocatedBlock`: where a reader is sent; to what is held to be corrupt only if all is.
    pub fn locations(&self, id: BlockId) -> Vec<DatanodeId> {
        let all = self.replicas.get(id).map_or(&[][..], Vec::as_slice);
        let is_good = |replica: &&Replica| replica.state != State::Corrupt;
        let has_good = all.iter().any(|replica| is_good(&replica));
        let shown = all.iter().filter(|replica| !has_good || is_good(replica));
        shown.map(|replica| replica.at).collect()
    }

    /// Complete blocks with at least `copies` good copies: what safe mode counts.
    pub fn safe(&self, copies: usize, stored: &StoredBlocks) -> u64 {
        let complete = stored.all().filter(|(_, block)| block.complete);
        let safe = complete.filter(|(id, _)| copies <= self.live(*id).count());
        safe.map(|(_, block)| u64::from(block.blocks)).sum()
    }

    /// DataNodes for a new block.
    pub fn place(
        &self,
        (copies, writer): (usize, Place),
        excluded: &[DatanodeId],
        now: Monotonic,
        draw: Draw<'_>,
    ) -> Vec<DatanodeId> {
        self.datanodes.choose((Vec::new(), copies, writer), excluded, now, draw)
    }
}
