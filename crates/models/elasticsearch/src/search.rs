//! Queries one copy of every shard, with `allow_partial_search_results=false`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;

use crate::node::{Io, Token};
use crate::protocol::state::ClusterState;
use crate::transport::Caller;
use crate::wire::{Error, Reply, Request, Response, ShardRequest};

#[derive(Clone)]
struct Search {
    caller: Caller,
    shards_left: usize,
    failed: Vec<(usize, ProcessId)>,
}

#[derive(Clone, Default)]
pub(crate) struct Searches {
    running: OrdMap<u64, Search>,
    last_id: u64,
    /// For each node, the queries in flight and the last search that used it. The lowest is chosen,
    /// which approximates adaptive replica selection.
    ranks: OrdMap<ProcessId, (u32, u64)>,
}

impl Searches {
    pub(crate) fn begin(&mut self, caller: Caller, state: &ClusterState, io: &mut Io<'_, '_>) {
        if state.master.is_none() && io.settings.reads_need_master {
            return io.respond(caller, Err(Error::Blocked));
        }
        self.last_id += 1;
        self.running.insert(
            self.last_id,
            Search { caller, shards_left: state.shards.len(), failed: Vec::new() },
        );
        (0..state.shards.len()).for_each(|shard| self.query(self.last_id, shard, state, io));
    }

    fn query(&mut self, search: u64, shard: usize, state: &ClusterState, io: &mut Io<'_, '_>) {
        let Some(Search { failed, .. }) = self.running.get(&search) else { return };
        let nodes = state.shards[shard].started().map(|id| id.node);
        let untried = nodes.filter(|node| !failed.contains(&(shard, *node)));
        let Some(node) = untried.min_by_key(|node| self.ranks.get(node)) else {
            return self.finish(search, Err(Error::SearchFailed), io);
        };
        let rank = self.ranks.entry(node).or_default();
        *rank = (rank.0 + 1, search);
        io.call(node, Request::Shard(shard, ShardRequest::Query), Token::Query { search, shard });
    }

    fn finish(&mut self, search: u64, reply: Reply, io: &mut Io<'_, '_>) {
        if let Some(search) = self.running.remove(&search) {
            io.respond(search.caller, reply);
        }
    }

    pub(crate) fn on_response(
        &mut self,
        from: ProcessId,
        id: u64,
        shard: usize,
        is_served: bool,
        state: &ClusterState,
        io: &mut Io<'_, '_>,
    ) {
        self.ranks.entry(from).or_default().0 -= 1;
        let Some(search) = self.running.get_mut(&id) else { return };
        if !is_served {
            search.failed.push((shard, from));
            return self.query(id, shard, state, io);
        }
        search.shards_left -= 1;
        if search.shards_left == 0 {
            self.finish(id, Ok(Response::Served(Vec::new())), io);
        }
    }
}
