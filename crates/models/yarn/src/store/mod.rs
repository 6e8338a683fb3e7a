//! `RMStateStore`: a queue of operations that one thread executes on a backend.

mod entry;
mod hdfs;
mod local;
#[cfg(test)]
mod tests;
mod zookeeper;

use std::collections::VecDeque;

pub(crate) use entry::Entry;
use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, Wall};
pub(crate) use hdfs::HdfsStore;
pub(crate) use local::LocalStore;
pub(crate) use zookeeper::ZkStore;

use crate::curator::Curator;
use crate::records::AttemptId;

#[derive(Clone, Copy, Debug)]
pub(crate) enum StoreOp {
    /// Starts the store, increments the epoch and reads everything. The `older` applications that
    /// completed before the run have no records, so their reads go to the version record.
    Load {
        older: u64,
    },
    Put {
        entry: Entry,
        kib: u16,
    },
    /// Removes an application, given its last attempt.
    Remove(AttemptId),
    /// An empty fenced write.
    Verify,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StoreError {
    Fenced,
    TooLarge,
    Io,
}

/// The words that an operation read, by key.
#[derive(Clone, Debug, Default)]
pub(crate) struct Records(OrdMap<u64, u64>);

impl Records {
    pub(crate) fn epoch(&self) -> u64 {
        self.0.get(&entry::EPOCH).copied().unwrap_or(0)
    }

    /// How many older applications to recover. The first activation stands for one before the run,
    /// so it has none; otherwise a large store would outlast the warm-up.
    pub(crate) fn older(&self, configured: u64) -> u64 {
        if self.epoch() == 0 { 0 } else { configured }
    }

    /// Each application is followed by its attempts, in order.
    pub(crate) fn entries(&self) -> impl Iterator<Item = Entry> {
        self.0.iter().filter_map(|(key, word)| Entry::decode(*key, *word))
    }
}

type Outcome = Result<Records, StoreError>;

#[derive(Clone)]
pub(crate) enum Backend {
    Null,
    ZooKeeper(ZkStore),
    Hdfs(Box<HdfsStore>),
    Local(LocalStore),
}

pub(crate) struct Completed {
    pub(crate) op: StoreOp,
    pub(crate) started: Wall,
    pub(crate) outcome: Outcome,
}

#[derive(Clone)]
pub(crate) struct Store {
    pub(crate) backend: Backend,
    pub(crate) queue: VecDeque<StoreOp>,
    current: Option<(StoreOp, Wall)>,
}

impl Store {
    pub(crate) const fn new(backend: Backend) -> Store {
        Store { backend, queue: VecDeque::new(), current: None }
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.current.is_none() && self.queue.is_empty()
    }

    /// Drops the queue and interrupts the current operation.
    pub(crate) fn abort(&mut self, curator: Option<&mut Curator>) {
        self.queue.clear();
        self.current = None;
        match (&mut self.backend, curator) {
            (Backend::ZooKeeper(store), Some(curator)) => store.abort(curator),
            (Backend::Hdfs(store), _) => store.abort(),
            (Backend::Null | Backend::Local(_) | Backend::ZooKeeper(_), _) => {}
        }
    }

    /// Advances the current operation or starts the next, and returns it once it has ended.
    pub(crate) fn poll(
        &mut self,
        curator: Option<&mut Curator>,
        ctx: &mut Ctx<'_>,
    ) -> Option<Completed> {
        let new = self.queue.pop_front_if(|_| self.current.is_none());
        self.current = self.current.or(new.map(|op| (op, ctx.now().wall)));
        let (op, started) = self.current?;
        let outcome = match &mut self.backend {
            Backend::Null => Ok(Records::default()),
            Backend::ZooKeeper(store) => store.poll(new, curator?, ctx)?,
            Backend::Hdfs(store) => store.poll(new, ctx)?,
            Backend::Local(store) => store.poll(new, ctx)?,
        };
        self.current = None;
        Some(Completed { op, started, outcome })
    }
}
