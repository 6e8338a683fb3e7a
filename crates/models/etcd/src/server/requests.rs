//! Serves client requests from the Raft log, after etcd's `v3_server.go`.
//!
//! A proposal is made once. If the leader fails meanwhile, its client waits for a timeout.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::mutation;
use hadr_raft::ticked::{Message, Node};
use hadr_raft::{Content, Entry, Server};

use super::wal::Proposal;
use super::{READ_RETRY, REQUEST_TIMEOUT, action_checks};
use crate::api::{Caller, Error, Etcd, Http2, KeyRange, Request, Response, Service, Txn};
use crate::store::Store;

/// `readIndexRetryTime`
const READ_RETRY_INTERVAL: SimDuration = SimDuration::from_millis(500);

/// A read. Without a range and its limit, it is a health check.
type Read = (Caller, Option<(KeyRange, usize)>);

/// The reads that share one ReadIndex request.
#[derive(Clone, Debug)]
struct ReadBatch {
    id: u64,
    reads: Vec<Read>,
    /// The index to apply first, once the leader has confirmed it.
    index: Option<u64>,
    timeout: Timer,
    retry: Timer,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Requests {
    pub(super) store: Store,
    pub(super) applied: u64,
    /// The members that have ever published their client URLs.
    pub(super) bootstrapped: OrdSet<ProcessId>,
    pub(super) proposals_failed: u64,
    timeout: SimDuration,
    retries_reads: bool,
    last_id: u64,
    /// Proposals by ID. The member's own publication has no caller.
    waiting: OrdMap<u64, (Option<Caller>, Timer)>,
    /// Proposals that wait until a leader is known.
    unsent: OrdMap<u64, Proposal>,
    batch: Option<ReadBatch>,
    next_reads: Vec<Read>,
}

impl Requests {
    pub(super) fn start(timeout: SimDuration, retries_reads: bool, ctx: &mut Ctx<'_>) -> Requests {
        let last_id = u64::from(ctx.starts()) << 32;
        let mut requests = Requests { timeout, retries_reads, last_id, ..Requests::default() };
        requests.propose(None, ctx);
        requests
    }

    pub(super) const fn proposals_pending(&self) -> usize {
        self.waiting.len()
    }

    fn begin(&mut self, ctx: &mut Ctx<'_>) -> (u64, Timer) {
        self.last_id += 1;
        (self.last_id, ctx.arm(self.timeout, Tag::with(REQUEST_TIMEOUT, self.last_id)))
    }

    fn propose(&mut self, write: Option<(Caller, Arc<Txn>)>, ctx: &mut Ctx<'_>) {
        let ((caller, txn), (id, timer)) = (write.unzip(), self.begin(ctx));
        self.waiting.insert(id, (caller, timer));
        self.unsent.insert(id, Proposal { origin: ctx.me(), id, txn });
    }

    pub(super) fn on_request(&mut self, caller: Caller, request: Request, ctx: &mut Ctx<'_>) {
        match request {
            Request::Txn(txn) => self.propose(Some((caller, txn)), ctx),
            Request::Range(range) => self.next_reads.push((caller, Some((range, usize::MAX)))),
            Request::Page(range, limit) => self.next_reads.push((caller, Some((range, limit)))),
            Request::Health => self.next_reads.push((caller, None)),
            Request::Watch(range, after) => self.store.watch::<Etcd>(caller, range, after, ctx),
        }
    }

    /// Answers the reads that are ready, and passes waiting requests to Raft.
    pub(super) fn advance(&mut self, node: &mut Node<Proposal>, ctx: &mut Ctx<'_>) {
        while node.replica().leader().is_some()
            && let Some((_, proposal)) = self.unsent.pop_first()
        {
            node.step(Server(ctx.me().0), Message::Propose(proposal));
        }

        // ReadIndex: a member, even one that leads, may be behind a write that another has
        // acknowledged. It first applies an index that a majority has confirmed as current.
        let index = self.batch.as_ref().and_then(|batch| batch.index);
        if mutation!("etcd/no-read-index", index.is_some_and(|it| it <= self.applied), true) {
            self.finish_reads(Ok(()), ctx);
        }

        // A read cannot join a batch in progress, whose index may predate it.
        if self.batch.is_none() && !self.next_reads.is_empty() {
            let (id, timeout) = self.begin(ctx);
            let reads = std::mem::take(&mut self.next_reads);
            self.batch = Some(ReadBatch { id, reads, index: None, timeout, retry: Timer::NONE });
            self.request_read_index(node, ctx);
        }
    }

    pub(super) fn request_read_index(&mut self, node: &mut Node<Proposal>, ctx: &mut Ctx<'_>) {
        let Some(batch) = self.batch.as_mut().filter(|batch| batch.index.is_none()) else { return };
        node.step(Server(ctx.me().0), Message::ReadIndex { id: batch.id });
        if self.retries_reads {
            batch.retry = ctx.arm(READ_RETRY_INTERVAL, Tag::new(READ_RETRY));
        }
    }

    pub(super) fn on_read_state(&mut self, id: u64, index: u64) {
        if let Some(batch) = self.batch.as_mut().filter(|batch| batch.id == id) {
            batch.index.get_or_insert(index);
        }
    }

    pub(super) fn finish_reads(&mut self, result: Result<(), Error>, ctx: &mut Ctx<'_>) {
        let Some(batch) = self.batch.take() else { return };
        if result.is_ok() {
            ctx.check(action_checks::may_serve_read(batch.index, self.applied));
        }
        ctx.cancel(batch.timeout);
        ctx.cancel(batch.retry);
        for (caller, range) in batch.reads {
            let read = |()| {
                range.map_or(Response::Healthy, |(range, limit)| self.store.range(range, limit))
            };
            caller.reply::<Etcd>(result.map(read), ctx);
        }
    }

    pub(super) fn on_timeout(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        self.unsent.remove(&id);
        match self.waiting.remove(&id) {
            Some((Some(caller), _)) => {
                self.proposals_failed += 1;
                caller.reply::<Etcd>(Err(Error::TimedOut), ctx);
            }
            Some((None, _)) => self.propose(None, ctx),
            None => self.finish_reads(Err(Error::TimedOut), ctx),
        }
    }

    pub(super) fn apply(&mut self, entry: &Entry<Proposal>, ctx: &mut Ctx<'_>) {
        self.applied = entry.id.index;
        let Content::Write(Proposal { origin, id, txn }) = &entry.content else { return };
        self.bootstrapped.insert(*origin);
        // Comparisons are evaluated in log order, so all members reach the same result.
        let response = txn.as_ref().map(|txn| {
            let (response, changes) = self.store.evaluate(txn);
            self.store.apply::<Etcd>(changes, ctx);
            response
        });
        if *origin == ctx.me()
            && let Some((caller, timer)) = self.waiting.remove(id)
        {
            ctx.cancel(timer);
            match caller.zip(response) {
                Some((caller, response)) => caller.reply::<Etcd>(Ok(response), ctx),
                // A member serves clients only after its publication has committed.
                None => ctx.listen::<Http2<Etcd>>(Etcd::PORT),
            }
        }
    }
}
