//! Turns batches of tasks into cluster states: `MasterService` and its executors.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

use crate::node::{Io, Token};
use crate::protocol::allocation::{Stores, remove_node};
use crate::protocol::consensus::Consensus;
use crate::protocol::state::{ClusterState, Health, Stamp};
use crate::transport::Caller;
use crate::wire::{Error, Reply, Request, Response, Task};
use crate::{action_checks, disk_watermarks, events, tags};

#[derive(Clone, Default)]
pub(crate) struct MasterService {
    queue: Vec<(Task, Option<Caller>)>,
    /// Responses that wait for the publication in progress.
    replies: Vec<(Caller, Reply)>,
    /// The allocation or the voting configuration may need to change.
    pub(crate) needs_update: bool,
    /// The event at which the nodes were asked for their stores, and their responses so far.
    fetch: Option<(u64, OrdMap<ProcessId, Stores>)>,
    accepts_data_loss: bool,
    /// A new master starts the allocation delays again.
    timers: OrdMap<Tag, Timer>,
}

impl MasterService {
    pub(crate) fn submit(&mut self, task: Task, caller: Option<Caller>) {
        self.queue.push((task, caller));
    }

    /// Starts to compute the next state if there is work. Call only between publications.
    pub(crate) fn schedule(&mut self, io: &mut Io<'_, '_>) {
        let tag = Tag::new(tags::STATE_UPDATE);
        if (self.needs_update || !self.queue.is_empty()) && !self.timers.contains_key(&tag) {
            let work = io.ctx.stretched(io.settings.state_update);
            self.arm(work, tag, io.ctx);
        }
    }

    fn arm(&mut self, delay: SimDuration, tag: Tag, ctx: &mut Ctx<'_>) {
        self.timers.entry(tag).or_insert_with(|| ctx.arm(delay, tag));
    }

    /// Returns a state to publish, if the timer has produced one.
    pub(crate) fn on_timer(
        &mut self,
        tag: Tag,
        consensus: &Consensus,
        io: &mut Io<'_, '_>,
    ) -> Option<ClusterState> {
        io.ctx.cancel(self.timers.remove(&tag)?);
        match tag.kind {
            tags::STATE_UPDATE => return self.run_batch(consensus, io),
            tags::ALLOCATION_DELAY => self.submit(Task::EndDelay { shard: tags::index(tag) }, None),
            _ => (self.fetch, self.needs_update) = (None, true),
        }
        None
    }

    fn run_batch(&mut self, consensus: &Consensus, io: &mut Io<'_, '_>) -> Option<ClusterState> {
        let old = &*consensus.accepted;
        let stamp = Stamp { term: consensus.term, version: old.stamp.version + 1 };
        let mut new = ClusterState { stamp, master: Some(io.ctx.me()), ..old.clone() };
        let mut must_publish = false;
        self.needs_update = false;
        for (task, caller) in std::mem::take(&mut self.queue) {
            must_publish |=
                matches!(task, Task::NodeJoin(_) | Task::PutPipeline(_) | Task::InitFileSettings);
            let reply = self.execute(task, &mut new);
            self.replies.extend(caller.map(|caller| (caller, reply)));
        }
        if old.nodes != new.nodes || old.shards != new.shards || old.disk_levels != new.disk_levels
        {
            self.fetch = None;
        }
        self.allocate(&mut new, io);
        new.update_write_block();
        // The first state of a term must commit under the configuration that elected the master.
        if old.stamp.term == stamp.term {
            new.accepted_config = consensus.best_config(&new, io.settings.auto_shrink);
        } else {
            self.submit(Task::InitFileSettings, None);
        }
        if must_publish
            || old.nodes != new.nodes
            || old.shards != new.shards
            || old.disk_levels != new.disk_levels
            || old.accepted_config != new.accepted_config
        {
            return Some(new);
        }
        self.on_published(io);
        None
    }

    fn execute(&mut self, task: Task, state: &mut ClusterState) -> Reply {
        match task {
            Task::NodeJoin(member) if !state.contains(member) => {
                remove_node(state, member.id.process);
                state.nodes.insert(member.id.process, member);
            }
            Task::NodeLeft(member) if state.contains(member) => {
                remove_node(state, member.id.process)
            }
            Task::PutPipeline(Some(id)) => {
                state.pipelines.push(id);
                return Ok(Response::Served(Vec::new()));
            }
            Task::PutPipeline(None) => {
                return Ok(Response::Served(state.pipelines.iter().copied().collect()));
            }
            Task::ShardStarted { shard, id, primary_term }
                if state.shards[shard].primary_term == primary_term =>
            {
                state.shards[shard].start(id, state.copies);
            }
            Task::ShardFailed { shard, id } => state.shards[shard].unassign(id),
            Task::MarkStale { shard, id, primary_term } => {
                let routing = &mut state.shards[shard];
                let is_current = routing.primary.is_some() && routing.primary_term == primary_term;
                if !is_current {
                    return Err(Error::StalePrimary);
                }
                routing.unassign(id);
                routing.in_sync.remove(&id);
            }
            Task::EndDelay { shard } => state.shards[shard].delayed = 0,
            Task::DiskLevel(node, level) => _ = state.disk_levels.insert(node, level),
            Task::AllocateStalePrimaries => self.accepts_data_loss = state.health() == Health::Red,
            Task::NodeJoin(_)
            | Task::NodeLeft(_)
            | Task::ShardStarted { .. }
            | Task::InitFileSettings => {}
        }
        Ok(Response::Empty)
    }

    /// Allocation waits until every data node has listed its stores (`AsyncShardFetch`).
    fn allocate(&mut self, state: &mut ClusterState, io: &mut Io<'_, '_>) {
        let allocator = &io.settings.allocator;
        if allocator.has_work(state) {
            self.arm(disk_watermarks::REFRESH, Tag::new(tags::STORE_REFRESH), io.ctx);
            let (_, stores) = self.fetch.get_or_insert_with(|| {
                let round = io.ctx.event().0;
                for node in state.data_nodes() {
                    io.call(node.id.process, Request::ListStores, Token::Stores { round });
                }
                (round, OrdMap::new())
            });
            if state.data_nodes().all(|node| stores.contains_key(&node.id.process)) {
                let before = state.shards.clone();
                let accepts_data_loss = std::mem::take(&mut self.accepts_data_loss);
                allocator.allocate(state, stores, accepts_data_loss);
                if !accepts_data_loss {
                    io.ctx.check(action_checks::may_allocate(&before, &state.shards));
                }
            }
        }
        for (shard, routing) in (0..).zip(&state.shards) {
            let tag = Tag::with(tags::ALLOCATION_DELAY, shard);
            if 0 < routing.delayed {
                self.arm(io.settings.allocation_delay, tag, io.ctx);
            } else if let Some(timer) = self.timers.remove(&tag) {
                io.ctx.cancel(timer);
            }
        }
    }

    pub(crate) fn on_stores(&mut self, node: ProcessId, round: u64, reply: Reply) {
        if let Some((_, all)) = self.fetch.as_mut().filter(|(current, _)| *current == round) {
            all.insert(
                node,
                if let Ok(Response::Stores(stores)) = reply { stores } else { Stores::default() },
            );
            self.needs_update = true;
        }
    }

    pub(crate) fn on_published(&mut self, io: &mut Io<'_, '_>) {
        self.replies.drain(..).for_each(|(caller, reply)| io.respond(caller, reply));
    }

    /// Fails all tasks. Those in the last publication may still take effect.
    pub(crate) fn close(self, io: &mut Io<'_, '_>) {
        let queued = self.queue.into_iter().filter_map(|(_, caller)| caller);
        for caller in self.replies.into_iter().map(|(caller, _)| caller).chain(queued) {
            io.respond(caller, Err(Error::NotMaster));
        }
        self.timers.into_values().for_each(|timer| _ = io.ctx.cancel(timer));
    }
}

/// Adds the changes in a committed state to the timeline.
pub(crate) fn record_changes(old: &ClusterState, new: &ClusterState, ctx: &mut Ctx<'_>) {
    if old.cluster().is_none() {
        events::record(events::BOOTSTRAPPED, &[], ctx);
    }
    for (event, with, without) in [(events::NODE_LEFT, old, new), (events::NODE_JOINED, new, old)] {
        for node in with.nodes.values().filter(|node| !without.contains(**node)) {
            events::record(event, &[node.id.process.0.into()], ctx);
        }
    }
    if old.accepted_config != new.accepted_config {
        events::record(events::RECONFIGURED, &[new.accepted_config.len() as u64], ctx);
    }
    for (shard, (old, new)) in (0..).zip(old.shards.iter().zip(&new.shards)) {
        for id in old.in_sync.difference(&new.in_sync) {
            events::record(events::MARKED_STALE, &[shard, id.node.0.into()], ctx);
        }
    }
    for (node, level) in new.disk_levels.iter().filter(|(node, it)| old.disk_level(**node) != **it)
    {
        events::record(events::DISK_LEVEL, &[node.0.into(), *level as u64], ctx);
    }
    if old.is_read_only != new.is_read_only {
        events::record(
            if new.is_read_only { events::READ_ONLY } else { events::WRITABLE },
            &[],
            ctx,
        );
    }
    match new.health() {
        health if health == old.health() => {}
        Health::Green => events::record(events::GREEN, &[], ctx),
        Health::Yellow => events::record(events::YELLOW, &[], ctx),
        Health::Red => events::record(events::RED, &[], ctx),
    }
}
