//! A data node's copy of one shard: `IndicesClusterStateService` and `IndexShard`.

mod primary;
pub(crate) mod store;

use hadr_core::engine::id::FlowId;
use hadr_core::engine::{DiskOutcome, FlowProgress, SimDuration, Tag};
use hadr_core::history::{HistoryEvent, Position, Role, Term};
use hadr_status::{Access, Condition, Report, ShardSet};
use primary::Primary;
use store::Store;

use crate::events::{self, Claim};
use crate::keys::{ms, s};
use crate::node::{Io, Token};
use crate::protocol::state::{AllocationId, ClusterState, Routing};
use crate::tags;
use crate::transport::Caller;
use crate::wire::{Batch, Error, Reply, Request, Response, ShardRequest, StartRecovery, Task};

/// `indices.recovery.retry_delay_state_sync` and `indices.recovery.retry_delay_network`
const STATE_SYNC_RETRY: SimDuration = ms(500);
const NETWORK_RETRY: SimDuration = s(5);

/// The request that a response belongs to.
#[derive(Clone, Copy)]
pub(crate) enum Call {
    Replicate { id: AllocationId, primary_term: u64, end: usize },
    MarkStale { id: AllocationId, primary_term: u64 },
    Recover(AllocationId),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Closed,
    /// Waits until its allocation ID and translog are durable.
    Opening,
    Recovering,
    BackingOff,
    Recovered,
}

#[derive(Clone)]
pub(crate) struct Shard {
    store: Store,
    routing: Routing,
    stage: Stage,
    /// The highest primary term in a cluster state or a replication request.
    primary_term: u64,
    primary: Option<Primary>,
    /// Replication requests that wait for this many operations to be synced.
    unconfirmed: Vec<(usize, Caller)>,
    claim: Claim,
}

impl Shard {
    pub(crate) fn load(shard: usize, io: &mut Io<'_, '_>) -> Shard {
        let mut routing = Routing::default();
        if io.ctx.starts() == 1 {
            routing.clone_from(&io.settings.initial_state.shards[shard]);
        }
        if let Some(interval) = io.settings.sync_interval {
            io.ctx.arm(interval, Tag::with(tags::SYNC_INTERVAL, shard as u64));
        }
        let initial = routing.copy_on(io.ctx.me());
        Shard {
            store: Store::load(shard, initial, io.ctx),
            routing,
            stage: initial.map_or(Stage::Closed, |_| Stage::Recovered),
            primary_term: 0,
            primary: None,
            unconfirmed: Vec::new(),
            claim: Claim::new(io.settings.shard_resources[shard]),
        }
    }

    pub(crate) fn stored_copy(&self) -> Option<(usize, AllocationId)> {
        Some((self.store.shard, self.store.id?))
    }

    /// Returns `None` unless this node has an in-sync copy.
    pub(crate) fn report(&self) -> Option<Report> {
        let id = self.store.id.filter(|id| self.routing.in_sync.contains(id))?;
        let mut conditions =
            Vec::from([Access::Single, Access::Replicated].map(Condition::eligible));
        if self.stage == Stage::Recovered && self.routing.started().any(|copy| copy == id) {
            conditions.push(Condition::serving(Access::Single));
        }
        if self.primary.is_some() {
            // A write waits for an unreachable replica until the master has removed it.
            let copies = self.routing.started().map(|copy| copy.node);
            conditions.push(Condition::serving(Access::Replicated).with_all(copies));
        }
        Some(Report::Shards { shards: ShardSet::of([self.store.shard]), conditions })
    }

    pub(crate) fn apply(&mut self, state: &ClusterState, io: &mut Io<'_, '_>) {
        let new = &state.shards[self.store.shard];
        let (old, own) =
            (std::mem::replace(&mut self.routing, new.clone()), new.copy_on(io.ctx.me()));
        self.raise_term(new.primary_term, io);
        // A primary that is allocated from its own disk keeps its allocation ID.
        let is_reopened =
            old.primary_term != new.primary_term && own.is_some_and(|id| !new.copies[&id]);
        if own != old.copy_on(io.ctx.me()) || is_reopened {
            self.close(io);
            own.into_iter().for_each(|id| self.open(id, io));
        }
        match own {
            Some(id) if self.stage != Stage::Recovered || !new.copies[&id] => {}
            Some(id) if new.primary == own => self.lead(id, io),
            // A node without a copy follows the primary too, by forwarding writes to it.
            Some(_) | None => self.claim.follow(new.primary_term, io.ctx),
        }
        if own.is_none() && self.store.id.is_some() && state.copies <= new.started().count() {
            self.store.delete(io.ctx);
        }
        self.advance(io);
    }

    /// Stops confirming the operations of earlier primaries, which a resync may replace.
    fn raise_term(&mut self, term: u64, io: &mut Io<'_, '_>) {
        if self.primary_term < term {
            self.primary_term = term;
            for (_, caller) in self.unconfirmed.drain(..) {
                io.respond(caller, Err(Error::StalePrimary));
            }
        }
    }

    fn open(&mut self, id: AllocationId, io: &mut Io<'_, '_>) {
        if self.routing.in_sync.contains(&id) && self.store.id != Some(id) {
            return self.fail(io);
        }
        self.store.set_id(id, io.ctx);
        self.stage = Stage::Opening;
    }

    fn lead(&mut self, id: AllocationId, io: &mut Io<'_, '_>) {
        let term = self.routing.primary_term;
        let primary = self.primary.get_or_insert_with(|| {
            io.ctx
                .record(HistoryEvent::Promised { resource: self.claim.resource, term: Term(term) });
            self.claim.lead(Role::Leader, term, self.store.ops.len() as u64, io.ctx);
            events::record(events::PROMOTED, &[self.store.shard as u64, term], io.ctx);
            io.ctx.tracepoint(events::PRIMARY_ACTIVATED.tracepoint());
            Primary::new(id, &self.routing, &self.store)
        });
        primary.apply(&self.routing, io);
    }

    fn close(&mut self, io: &mut Io<'_, '_>) {
        self.stage = Stage::Closed;
        self.claim.release(io.ctx);
        self.unconfirmed.drain(..).for_each(|(_, caller)| io.respond(caller, Err(Error::NoShard)));
        if let Some(primary) = self.primary.take() {
            primary.close(io);
        }
    }

    fn fail(&mut self, io: &mut Io<'_, '_>) {
        self.close(io);
        if let Some(id) = self.routing.copy_on(io.ctx.me()) {
            io.submit(Task::ShardFailed { shard: self.store.shard, id }, Token::Ignored);
        }
    }

    /// Takes the steps that the last input has enabled.
    fn advance(&mut self, io: &mut Io<'_, '_>) {
        let Some(id) = self.store.id.filter(|_| self.stage != Stage::Closed) else { return };
        let mut confirmed = self.store.ops.len();
        if io.settings.sync_interval.is_none() || self.stage != Stage::Recovered {
            self.store.sync(io.ctx);
            confirmed = self.store.synced;
        }
        for (_, caller) in self.unconfirmed.extract_if(.., |(end, _)| *end <= confirmed) {
            io.respond(caller, Ok(Response::Empty));
        }
        if let Some(primary) = &mut self.primary {
            primary.replicate(&self.store, io);
            primary.acknowledge(confirmed, &self.routing, &self.store, io);
        } else if self.stage == Stage::Opening && self.store.is_durable() {
            self.recover(id, io);
        }
    }

    fn recover(&mut self, id: AllocationId, io: &mut Io<'_, '_>) {
        let Some(source) = self.routing.primary.filter(|primary| *primary != id) else {
            return self.on_recovered(id, io);
        };
        // Operations above the global checkpoint may never have reached the primary.
        let (shard, from) = (self.store.shard, self.store.global_checkpoint());
        let request = ShardRequest::StartRecovery(StartRecovery {
            target: id,
            from,
            last: self.store.op_before(from),
        });
        io.call(
            source.node,
            Request::Shard(shard, request),
            Token::Shard(shard, Call::Recover(id)),
        );
        self.stage = Stage::Recovering;
    }

    fn on_recovered(&mut self, id: AllocationId, io: &mut Io<'_, '_>) {
        self.stage = Stage::Recovered;
        io.ctx.tracepoint(events::RECOVERY_ENDED.tracepoint());
        let (shard, primary_term) = (self.store.shard, self.routing.primary_term);
        io.submit(Task::ShardStarted { shard, id, primary_term }, Token::Ignored);
    }

    pub(crate) fn on_request(
        &mut self,
        caller: Caller,
        request: ShardRequest,
        io: &mut Io<'_, '_>,
    ) {
        match (request, &mut self.primary) {
            (ShardRequest::Primary(document), Some(primary)) => {
                primary.index(caller, document, &mut self.store)
            }
            (ShardRequest::StartRecovery(request), Some(primary))
                if self.routing.copies.contains_key(&request.target) =>
            {
                primary.start_recovery(caller, request, &self.store, io);
            }
            (ShardRequest::Replicate(batch), None) => self.on_batch(caller, &batch, io),
            (ShardRequest::Query, primary) if self.stage == Stage::Recovered => {
                if let Some(primary) = primary {
                    let (term, position) =
                        (Term(primary.term), Position(self.store.ops.len() as u64));
                    io.ctx.record(HistoryEvent::RoleServed {
                        resource: self.claim.resource,
                        term,
                        position,
                    });
                }
                return io.respond(caller, Ok(Response::Empty));
            }
            (_, _) => io.respond(caller, Err(Error::NoShard)),
        }
        self.advance(io);
    }

    fn on_batch(&mut self, caller: Caller, batch: &Batch, io: &mut Io<'_, '_>) {
        if self.stage == Stage::Closed
            || self.store.id != Some(batch.target)
            || self.store.ops.len() < batch.from
        {
            return io.respond(caller, Err(Error::NoShard));
        }
        if batch.primary_term < self.primary_term {
            return io.respond(caller, Err(Error::StalePrimary));
        }
        self.raise_term(batch.primary_term, io);
        self.store.merge(batch, io.ctx);
        self.unconfirmed.push((batch.from + batch.ops.len(), caller));
    }

    pub(crate) fn on_response(&mut self, call: Call, reply: &Reply, io: &mut Io<'_, '_>) {
        let shard = self.store.shard;
        match (call, &mut self.primary) {
            (Call::Replicate { id, primary_term, end }, Some(primary))
                if primary.term == primary_term =>
            {
                primary.on_replicated(shard, id, end, reply, io);
            }
            (Call::MarkStale { id, primary_term }, Some(primary))
                if primary.term == primary_term =>
            {
                match reply {
                    Ok(_) => primary.on_marked_stale(id),
                    Err(_) => self.fail(io),
                }
            }
            (Call::Recover(id), _)
                if self.stage == Stage::Recovering && self.store.id == Some(id) =>
            {
                match reply {
                    Ok(_) => self.on_recovered(id, io),
                    Err(error) => {
                        let delay = if error.is_connection_failure() {
                            NETWORK_RETRY
                        } else {
                            STATE_SYNC_RETRY
                        };
                        io.ctx.arm(delay, Tag::with(tags::RECOVERY_RETRY, shard as u64));
                        self.stage = Stage::BackingOff;
                    }
                }
            }
            (_, _) => {}
        }
        self.advance(io);
    }

    pub(crate) fn on_timer(&mut self, kind: u32, io: &mut Io<'_, '_>) {
        match (kind, io.settings.sync_interval) {
            (tags::SYNC_INTERVAL, Some(interval)) => {
                self.store.sync(io.ctx);
                io.ctx.arm(interval, Tag::with(kind, self.store.shard as u64));
            }
            (tags::RECOVERY_RETRY, _) if self.stage == Stage::BackingOff => {
                self.stage = Stage::Opening
            }
            (tags::REPLICATION_RETRY, _) => self.primary.iter_mut().for_each(Primary::end_backoff),
            (_, _) => {}
        }
        self.advance(io);
    }

    pub(crate) fn on_disk(&mut self, kind: u32, outcome: DiskOutcome, io: &mut Io<'_, '_>) {
        self.store.on_disk(kind);
        if outcome == DiskOutcome::Failed {
            io.ctx.log_error("failed a shard copy: could not write its files");
            self.store.reload(io.ctx);
            self.fail(io);
        }
        self.advance(io);
    }

    pub(crate) fn on_flow(&mut self, flow: FlowId, progress: FlowProgress, io: &mut Io<'_, '_>) {
        if let Some(primary) = &mut self.primary {
            primary.on_flow(flow, progress, &self.store, io);
            self.advance(io);
        }
    }
}
