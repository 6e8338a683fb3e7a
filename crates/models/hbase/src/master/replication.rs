//! The Master's part in replication: peer states, `ClaimReplicationQueuesProcedure` and
//! `ReplicationLogCleaner`.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Purpose, Tag, below};
use hadr_core::mutation;
use hadr_hdfs::api::client_namenode::FilePath;
use hadr_status::delivery::{record_started, record_stopped};
use hadr_zookeeper::api::{ZkResult, ZnodeMode};

use super::dispatcher::Dispatcher;
use crate::daemon::Services;
use crate::names::ServerName;
use crate::replication::{peers, queues};
use crate::rpc::Caller;
use crate::storage::{Job, paths};
use crate::wire::{Procedure, RowResponse};
use crate::zk::Query;
use crate::{events, keys, tags};

const CLAIMANT: Purpose = Purpose::named("hbase/claimant");

#[derive(Clone, Copy, PartialEq, Eq)]
enum Claim {
    Waiting,
    Dispatched(ServerName),
    Done,
}

#[derive(Clone, Default)]
pub(super) struct Replication {
    /// The servers that had a queue when this Master started. A dead one needs a crash procedure
    /// even if it had no region.
    pub(super) owners: Vec<ServerName>,
    /// By dead server.
    claims: OrdMap<ServerName, Claim>,
    archived: Vec<FilePath>,
    /// Operators that wait for ZooKeeper.
    callers: OrdMap<u64, Caller>,
    last_id: u64,
}

impl Replication {
    /// Requests that a live server claim a dead one's queues. Returns whether one has.
    pub(super) fn claim_queues(&mut self, dead: ServerName, io: &Services) -> bool {
        mutation!("hbase/no-queue-claim", io.cluster.peers.is_empty(), true)
            || *self.claims.entry(dead).or_insert(Claim::Waiting) == Claim::Done
    }

    pub(super) fn on_claimed(&mut self, dead: ServerName) {
        self.claims.insert(dead, Claim::Done);
    }

    /// What the server had claimed already goes to another in its own crash procedure.
    pub(super) fn on_expired(&mut self, server: ServerName) {
        let orphans = self.claims.values_mut().filter(|it| **it == Claim::Dispatched(server));
        orphans.for_each(|claim| *claim = Claim::Waiting);
    }

    pub(super) fn poll(
        &mut self,
        online: &OrdSet<ServerName>,
        dispatcher: &mut Dispatcher,
        ctx: &mut Ctx<'_>,
    ) {
        for (dead, claim) in self.claims.iter_mut().filter(|(_, it)| **it == Claim::Waiting) {
            let index = below(ctx.random(CLAIMANT, dead.0).first(), online.len().max(1) as u64);
            if let Some((worker, _)) = online.iter().zip(0..).find(|(_, nth)| *nth == index) {
                *claim = Claim::Dispatched(*worker);
                dispatcher.dispatch(*worker, Procedure::ClaimQueues(*dead), ctx);
            }
        }
    }

    pub(super) fn set_peer_state(
        &mut self,
        caller: Caller,
        (peer, is_enabled): (ProcessId, bool),
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        self.last_id += 1;
        self.callers.insert(self.last_id, caller);
        let (znode, word) = (peers::state_znode(peer), is_enabled.into());
        io.zk.create(Query::Unchecked, &znode, word, ZnodeMode::PERSISTENT);
        io.zk.set(Query::PeerStateSet(self.last_id), &znode, word);
        events::record(events::PEER_CHANGED, &[peer.0.into(), word], ctx);
        match is_enabled {
            true => record_started(peer, None, ctx),
            false => record_stopped(peer, events::PEER_CHANGED, [peer.0.into(), word], ctx),
        }
    }

    pub(super) fn schedule_cleaner(io: &Services, ctx: &mut Ctx<'_>) {
        let interval = io.cluster.config.get(keys::CLEANER_INTERVAL);
        if !io.cluster.peers.is_empty() && !interval.is_zero() {
            ctx.arm(interval, Tag::new(tags::CLEAN));
        }
    }

    /// The queues are listed second. A file is queued before it is archived, so none is missed.
    pub(super) fn on_archive_listed(&mut self, files: Vec<FilePath>, io: &mut Services) {
        self.archived = files;
        io.zk.list_queues(Query::QueuesToClean);
    }

    fn clean(&mut self, result: &ZkResult, io: &mut Services, ctx: &mut Ctx<'_>) {
        let path =
            |(queue, wal): (queues::Queue, u64)| paths::archived(io.cluster.id, queue.origin, wal);
        let queued = OrdSet::from_iter(queues::listed(result).into_iter().map(path));
        let is_needed = |file: &FilePath| {
            mutation!("hbase/clean-queued-wal", result.is_err() || queued.contains(file), false)
        };
        let (kept, shipped): (Vec<_>, Vec<_>) = self.archived.drain(..).partition(is_needed);
        if !kept.is_empty() || !shipped.is_empty() {
            let counts = [shipped.len() as u64, kept.len() as u64];
            events::record(events::ARCHIVE_CLEANED, &counts, ctx);
        }
        io.storage.start(Job::Delete(shipped), ctx);
    }

    /// Ignores the replies to other components.
    pub(super) fn on_reply(
        &mut self,
        query: Query,
        result: &ZkResult,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        if query == Query::Queues {
            self.owners = queues::listed(result).iter().map(|(queue, _)| queue.owner).collect();
        } else if query == Query::QueuesToClean {
            self.clean(result, io, ctx);
        } else if let Query::PeerStateSet(id) = query
            && let Some(caller) = self.callers.remove(&id)
        {
            let reply = result.as_ref().map(|_| RowResponse::default());
            io.rpc.respond(caller, reply.map_err(|_| "ReplicationException"), None, ctx);
        }
    }
}
