//! Replicas: the copies on a DataNode's disk, and those that are still being written.
//!
//! Here: what is there after a restart, and what a power loss takes.
//! Never here: connections, NameNodes.
//! Modelled on: Hadoop `FsDatasetImpl`, `ReplicaMap` (3.4.1).
//! Left out: the data of copies that a DataNode had begun when it ended (RWR): they are no help to
//! anybody.

use super::options::DataNodeSetup;
use super::tags;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::volume::{FileName, Record};
use crate::history::ContentHash;
use crate::protocols::namenode::blocks::stored::LAST_RESERVED_STAMP;
use crate::systems::hdfs::api::data_transfer::{Allocated, PoolBlock};
use crate::systems::hdfs::api::datanode_protocol::{ReplicaState, Reported};

const FILE: FileName = FileName("replicas", 0);
/// No packet has such a number.
const ALL: u32 = 1 << 16;

/// A finished copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Replica {
    pub(super) generation: u64,
    pub(super) content: ContentHash,
    pub(super) bytes: u64,
    /// How many blocks it stands for.
    pub(super) blocks: u32,
}

/// What becomes of a copy on the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// A file in `rbw`, of this generation stamp.
    Begun(u64),
    Finished(Replica),
    Removed,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    block: PoolBlock,
    step: Step,
    /// Written before the run: it takes no time.
    is_old: bool,
}

impl Record for Entry {
    fn bytes(&self) -> u32 {
        match self.step {
            Step::Finished(replica) if !self.is_old => {
                u32::try_from(replica.bytes).unwrap_or(u32::MAX)
            }
            Step::Finished(_) | Step::Begun(_) | Step::Removed => 0,
        }
    }
}

/// All copies, and where each lies on the disk.
#[derive(Clone, Debug, Default)]
pub(super) struct Replicas {
    finished: OrdMap<PoolBlock, (Replica, usize)>,
    open: OrdMap<PoolBlock, Part>,
    /// `RWR`: begun in an earlier life. Nobody goes on with these.
    left_open: OrdMap<PoolBlock, u64>,
}

/// What there is of a block that is being written.
#[derive(Clone, Copy, Debug)]
pub(super) struct Part {
    /// All that will be there.
    pub(super) whole: Replica,
    /// The next packet.
    pub(super) next: u32,
    pub(super) bytes: u64,
}

impl Replicas {
    /// What the disk has; at first what was there before the run.
    pub(super) fn load(setup: &DataNodeSetup, block_bytes: u64, ctx: &mut Ctx<'_>) -> Replicas {
        if ctx.starts() == 1 && ctx.records::<Entry>(FILE).is_none() {
            let of_pool = |(pool, of): (u32, &super::ServedNameservice)| {
                let entry = move |(block, blocks): &(_, u32)| Entry {
                    block: PoolBlock { pool, block: *block },
                    step: Step::Finished(Replica {
                        generation: LAST_RESERVED_STAMP,
                        content: ContentHash::default(),
                        bytes: block_bytes * u64::from(*blocks),
                        blocks: *blocks,
                    }),
                    is_old: true,
                };
                of.base.iter().map(entry).collect::<Vec<_>>()
            };
            let all: Vec<_> = (0..).zip(&setup.nameservices).flat_map(of_pool).collect();
            ctx.append_all(FILE, &all);
            ctx.sync(FILE, Tag::new(tags::FORMATTED));
        }
        let (mut finished, mut left_open) = (OrdMap::new(), OrdMap::new());
        let log = ctx.records::<Entry>(FILE).into_iter().flat_map(|log| log.iter());
        for (at, entry) in log.enumerate() {
            left_open.remove(&entry.block);
            match entry.step {
                Step::Begun(generation) => {
                    left_open.insert(entry.block, generation);
                }
                Step::Finished(replica) => {
                    finished.insert(entry.block, (replica, at));
                }
                Step::Removed => {
                    finished.remove(&entry.block);
                }
            }
        }
        Replicas { finished, open: OrdMap::new(), left_open }
    }

    pub(super) fn get(&self, block: PoolBlock) -> Option<Replica> {
        self.finished.get(&block).map(|(replica, _)| *replica)
    }

    /// Whether the disk still has what it should.
    pub(super) fn is_readable(&self, block: PoolBlock, replica: Replica, ctx: &Ctx<'_>) -> bool {
        let at = self.finished.get(&block).map(|(_, at)| *at);
        let entry = at.and_then(|at| ctx.records::<Entry>(FILE)?.get(at));
        entry.is_some_and(|entry| entry.block == block && entry.step == Step::Finished(replica))
    }

    /// Data of a block will come; who begins again goes on where it was.
    pub(super) fn open(&mut self, block: PoolBlock, whole: Replica, ctx: &mut Ctx<'_>) {
        let new = Part { whole, next: 0, bytes: 0 };
        self.open.entry(block).or_insert(new).whole.generation = whole.generation;
        self.left_open.remove(&block);
        ctx.append(FILE, Entry { block, step: Step::Begun(whole.generation), is_old: false });
    }

    /// A part of them has come; perhaps for the second time.
    pub(super) fn add(&mut self, block: PoolBlock, (number, bytes): (u32, u32)) {
        if let Some(part) = self.open.get_mut(&block).filter(|part| part.next <= number) {
            (part.next, part.bytes) = (number + 1, part.bytes + u64::from(bytes));
        }
    }

    /// Another DataNode has passed on what it has so far.
    pub(super) fn fill(&mut self, block: PoolBlock, next: u32, bytes: u64) {
        if let Some(part) = self.open.get_mut(&block) {
            (part.next, part.bytes) = (next, bytes);
        }
    }

    /// What can be passed on of a block that is being written, or was a moment ago.
    pub(super) fn so_far(&self, block: PoolBlock) -> Option<Part> {
        let finished = |whole: Replica| Part { whole, next: ALL, bytes: whole.bytes };
        self.open.get(&block).copied().or_else(|| self.get(block).map(finished))
    }

    /// What there is of a block: a part has another content than the whole.
    pub(super) fn part_of(&self, block: PoolBlock) -> Option<Replica> {
        let of_part = |Part { whole, bytes, .. }: &Part| {
            let content = if whole.bytes <= *bytes { whole.content.0 } else { !whole.content.0 };
            Replica { content: ContentHash(content), bytes: whole.bytes.min(*bytes), ..*whole }
        };
        self.open.get(&block).map(of_part).or_else(|| self.get(block))
    }

    /// Whether there is no copy of a block, or one without a byte. One that was left open counts.
    pub(super) fn has_nothing_of(&self, block: PoolBlock) -> bool {
        !self.left_open.contains_key(&block)
            && self.so_far(block).is_none_or(|part| part.bytes == 0)
    }

    /// `finalizeBlock`: in the kernel's hands; only a sync makes it durable.
    pub(super) fn finish(&mut self, block: PoolBlock, replica: Replica, ctx: &mut Ctx<'_>) {
        self.open.remove(&block);
        self.left_open.remove(&block);
        let at = ctx.records::<Entry>(FILE).map_or(0, |log| log.len());
        ctx.append(FILE, Entry { block, step: Step::Finished(replica), is_old: false });
        self.finished.insert(block, (replica, at));
    }

    pub(super) fn sync(number: u64, ctx: &mut Ctx<'_>) {
        ctx.sync(FILE, Tag::with(tags::SYNCED, number));
    }

    pub(super) fn remove(&mut self, block: PoolBlock, ctx: &mut Ctx<'_>) {
        let is_there = self.state_of(block).is_some();
        self.open.remove(&block);
        self.left_open.remove(&block);
        self.finished.remove(&block);
        // Written into a full disk, the entry would take later ones with it.
        if is_there && ctx.has_room() {
            ctx.append(FILE, Entry { block, step: Step::Removed, is_old: false });
        }
    }

    /// How far the copy of a block is, and its generation stamp.
    pub(super) fn state_of(&self, block: PoolBlock) -> Option<(u64, ReplicaState)> {
        let open = self.open.get(&block);
        let open = open.map(|part| (part.whole.generation, ReplicaState::BeingWritten));
        let left = self.left_open.get(&block).map(|left| (*left, ReplicaState::LeftOpen));
        let whole = |replica: Replica| (replica.generation, ReplicaState::Finalized);
        open.or(left).or_else(|| self.get(block).map(whole))
    }

    /// All that it has of a nameservice: a full report.
    pub(super) fn report(&self, pool: u32) -> Vec<Reported> {
        let all = self.finished.keys().chain(self.open.keys()).chain(self.left_open.keys());
        let all: OrdSet<PoolBlock> = all.filter(|block| block.pool == pool).copied().collect();
        let reported = |block: PoolBlock| {
            let (generation, state) = self.state_of(block)?;
            Some(Reported { copy: Allocated { block: block.block, generation }, state })
        };
        all.into_iter().filter_map(reported).collect()
    }
}
