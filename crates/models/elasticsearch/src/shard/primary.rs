//! A primary's replication group: `ReplicationOperation`, `ReplicationTracker` and the source side
//! of peer recovery.
//!
//! A write is acknowledged when every other copy has it, or the master has marked that copy as
//! stale. A deposed primary can achieve neither.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::FlowId;
use hadr_core::engine::{FlowProgress, Monotonic, SimDuration, Tag};
use hadr_core::history::{ContentHash, HistoryEvent, Position, Term};
use hadr_core::mutation;

use super::Call;
use super::store::Store;
use crate::action_checks::Confirmations;
use crate::keys::ms;
use crate::node::{Io, Token};
use crate::protocol::state::{AllocationId, Routing};
use crate::transport::Caller;
use crate::wire::{
    Batch, Error, Item, Op, Reply, Request, Response, ShardRequest, StartRecovery, Task,
};
use crate::{events, tags};

/// `indices.replication.initial_retry_backoff_bound`
const RETRY_BACKOFF: SimDuration = ms(50);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Status {
    Replicating,
    BackingOff,
    /// In sync but without a node. The next write makes it stale.
    Unassigned,
    Failed,
    /// The master has been asked to mark it as stale.
    Reported,
    Stale,
}

#[derive(Clone)]
struct Replica {
    status: Status,
    local_checkpoint: usize,
    /// `None` if everything above the local checkpoint must be sent, as in a resync.
    sent: Option<usize>,
    disconnected_since: Option<Monotonic>,
    /// A recovery that ends when the copy has this many operations.
    recovery: Option<(usize, Caller)>,
}

impl Replica {
    const fn new(local_checkpoint: usize, recovery: Option<(usize, Caller)>) -> Replica {
        Replica {
            status: Status::Replicating,
            local_checkpoint,
            sent: None,
            disconnected_since: None,
            recovery,
        }
    }
}

#[derive(Clone)]
pub(super) struct Primary {
    id: AllocationId,
    pub(super) term: u64,
    global_checkpoint: usize,
    replicas: OrdMap<AllocationId, Replica>,
    /// Recoveries that are still copying files. Writes do not wait for them.
    file_copies: OrdMap<AllocationId, (FlowId, Caller)>,
    /// Unacknowledged writes, each with the length of the translog that includes it.
    writes: VecDeque<(usize, Item, Caller)>,
    confirmations: Confirmations,
}

impl Primary {
    pub(super) fn new(id: AllocationId, routing: &Routing, store: &Store) -> Primary {
        let global_checkpoint = store.global_checkpoint();
        let others = routing.in_sync.iter().filter(|other| **other != id);
        Primary {
            id,
            term: routing.primary_term,
            global_checkpoint,
            replicas: others.map(|id| (*id, Replica::new(global_checkpoint, None))).collect(),
            file_copies: OrdMap::new(),
            writes: VecDeque::new(),
            confirmations: Confirmations::default(),
        }
    }

    pub(super) fn apply(&mut self, routing: &Routing, io: &mut Io<'_, '_>) {
        self.replicas.retain(|id, replica| {
            if routing.copies.contains_key(id) || replica.status == Status::Reported {
                return true;
            }
            if replica.status != Status::Stale {
                replica.status = Status::Unassigned;
            }
            mutation!("elasticsearch/no-stale-marking", routing.in_sync.contains(id), false)
        });
        for (_, (flow, caller)) in
            self.file_copies.extract(|id, _| !routing.copies.contains_key(id))
        {
            io.ctx.stop_flow(flow);
            io.respond(caller, Err(Error::NoShard));
        }
    }

    pub(super) fn index(&mut self, caller: Caller, document: Item, store: &mut Store) {
        store.ops.push(Op {
            primary_term: self.term,
            document,
            global_checkpoint: self.global_checkpoint,
        });
        self.writes.push_back((store.ops.len(), document, caller));
    }

    /// Replays operations if the target shares this copy's history, and otherwise copies the files.
    pub(super) fn start_recovery(
        &mut self,
        caller: Caller,
        request: StartRecovery,
        store: &Store,
        io: &mut Io<'_, '_>,
    ) {
        let StartRecovery { target, from, last } = request;
        let recovery = Some((store.ops.len(), caller));
        if let Some(replica) = self.replicas.get_mut(&target) {
            replica.recovery = recovery;
        } else if let Some((_, waiting)) = self.file_copies.get_mut(&target) {
            *waiting = caller;
        } else if last.is_some() && last == store.op_before(from) {
            self.replicas.insert(target, Replica::new(from, recovery));
        } else {
            events::record(events::COPYING, &[store.shard as u64, target.node.0.into()], io.ctx);
            let flow = io.ctx.start_flow(
                target.node,
                io.settings.shard_bytes.max(1),
                io.settings.recovery_rate,
            );
            self.file_copies.insert(target, (flow, caller));
        }
    }

    pub(super) fn on_flow(
        &mut self,
        flow: FlowId,
        progress: FlowProgress,
        store: &Store,
        io: &mut Io<'_, '_>,
    ) {
        let has_ended = matches!(progress, FlowProgress::Done | FlowProgress::Failed);
        for (target, (_, caller)) in self.file_copies.extract(|_, copy| has_ended && copy.0 == flow)
        {
            if progress == FlowProgress::Done {
                self.replicas.insert(target, Replica::new(0, Some((store.ops.len(), caller))));
            } else {
                io.respond(caller, Err(Error::Disconnected));
            }
        }
    }

    pub(super) fn on_replicated(
        &mut self,
        shard: usize,
        id: AllocationId,
        end: usize,
        reply: &Reply,
        io: &mut Io<'_, '_>,
    ) {
        let Some(replica) = self.replicas.get_mut(&id) else { return };
        let Err(error) = reply else {
            replica.local_checkpoint = replica.local_checkpoint.max(end);
            replica.disconnected_since = None;
            return self.confirmations.on_response(id, end);
        };
        if replica.status != Status::Replicating {
            return;
        }
        let now = io.ctx.now().monotonic;
        let elapsed = now.since(*replica.disconnected_since.get_or_insert(now));
        let left = io.settings.replication_retry.saturating_sub(elapsed);
        if error.is_connection_failure() && !left.is_zero() {
            (replica.status, replica.sent) = (Status::BackingOff, None);
            // Waiting as long again doubles the backoff.
            io.ctx.arm(
                elapsed.min(left).max(RETRY_BACKOFF),
                Tag::with(tags::REPLICATION_RETRY, shard as u64),
            );
        } else {
            replica.status = Status::Failed;
        }
    }

    pub(super) fn end_backoff(&mut self) {
        for replica in
            self.replicas.values_mut().filter(|replica| replica.status == Status::BackingOff)
        {
            replica.status = Status::Replicating;
        }
    }

    pub(super) fn on_marked_stale(&mut self, id: AllocationId) {
        self.confirmations.on_response(id, usize::MAX);
        self.replicas.entry(id).and_modify(|replica| replica.status = Status::Stale);
    }

    /// Sends new operations, reports failed copies and ends recoveries.
    pub(super) fn replicate(&mut self, store: &Store, io: &mut Io<'_, '_>) {
        let (shard, primary_term, end) = (store.shard, self.term, store.ops.len());
        for (&id, replica) in self.replicas.iter_mut() {
            let misses_write = replica.status == Status::Unassigned && !self.writes.is_empty();
            if replica.status == Status::Failed || misses_write {
                replica.status = Status::Reported;
                let token = Token::Shard(shard, Call::MarkStale { id, primary_term });
                io.submit(Task::MarkStale { shard, id, primary_term }, token);
            } else if replica.status == Status::Replicating && replica.sent != Some(end) {
                let from = replica.sent.replace(end).unwrap_or(replica.local_checkpoint);
                let batch = Batch {
                    target: id,
                    primary_term,
                    from,
                    ops: store.ops.iter_from(from).copied().collect(),
                };
                let token = Token::Shard(shard, Call::Replicate { id, primary_term, end });
                io.call(id.node, Request::Shard(shard, ShardRequest::Replicate(batch)), token);
            } else if let Some((_, caller)) =
                replica.recovery.take_if(|(end, _)| *end <= replica.local_checkpoint)
            {
                io.respond(caller, Ok(Response::Empty));
            }
        }
    }

    /// Acknowledges the writes that all copies have. This copy has `own` operations.
    pub(super) fn acknowledge(
        &mut self,
        own: usize,
        routing: &Routing,
        store: &Store,
        io: &mut Io<'_, '_>,
    ) {
        self.confirmations.on_response(self.id, own);
        let required = self.replicas.values().filter(|replica| replica.status != Status::Stale);
        let common = required.map(|replica| replica.local_checkpoint).fold(own, usize::min);
        self.global_checkpoint = self.global_checkpoint.max(common.min(store.synced));
        while let Some(&(end, document, caller)) =
            self.writes.front().filter(|write| write.0 <= common)
        {
            self.writes.pop_front();
            io.ctx.check(self.confirmations.may_acknowledge(end, &routing.in_sync));
            let mut listed = Vec::new();
            match document {
                Some(document) => io.ctx.record(HistoryEvent::Acknowledged {
                    resource: io.settings.shard_resources[store.shard],
                    term: Term(self.term),
                    position: Position(end as u64),
                    content: ContentHash(document),
                }),
                None => listed.extend(store.ops.iter().filter_map(|op| op.document)),
            }
            io.respond(caller, Ok(Response::Served(listed)));
        }
    }

    /// Fails all requests, so that they are retried on the next primary.
    pub(super) fn close(mut self, io: &mut Io<'_, '_>) {
        let recoveries = self.replicas.values().filter_map(|replica| Some(replica.recovery?.1));
        for caller in self.writes.iter().map(|write| write.2).chain(recoveries) {
            io.respond(caller, Err(Error::NoShard));
        }
        self.apply(&Routing::default(), io);
    }
}
