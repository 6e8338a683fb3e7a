//! A RegionServer's replication sources, for its own WAL and for the queues that it has claimed:
//! `ReplicationSourceManager`.

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Conn, ConnEvent, Ctx, Tag};
use hadr_core::model::{Placed, Population};
use hadr_hdfs::api::StreamOutcome;
use hadr_zookeeper::api::{ZkError, ZkResult, ZnodeMode};

use super::claims::Claims;
use super::endpoint::Endpoint;
use super::peers;
use super::queues::{self, Queue};
use super::reader::END_OF_FILE;
use super::source::Source;
use crate::cluster::first_master;
use crate::daemon::{Abort, Services};
use crate::names::ServerName;
use crate::storage::FIRST_READER;
use crate::wire::{NOT_RUNNING_YET, Reply, RowResponse};
use crate::zk::{self, Query};
use crate::{events, tags};

const QUEUE_SIZE: Metric =
    Metric::gauge("", "hadoop_hbase_source_sizeoflogqueue", "WAL files in replication queues");

#[derive(Clone)]
pub(crate) struct SourceManager {
    endpoints: OrdMap<ProcessId, Endpoint>,
    /// An ID is never reused, so the events of a stopped source find nothing.
    sources: OrdMap<u64, Source>,
    last_source: u64,
    claims: Claims,
    /// A listing may still show a recovered queue that has been finished.
    adopted: OrdSet<Queue>,
    /// Dead servers whose queues have all been claimed. The Master is not yet notified.
    pub(crate) claimed: Vec<ServerName>,
}

impl SourceManager {
    pub(crate) fn new(population: &Population, placed: &Placed) -> Result<SourceManager, String> {
        let master = first_master(population, placed.group.as_deref())?;
        let mut endpoints = OrdMap::new();
        for (peer, index) in peers::of(population, master).into_iter().zip(0..) {
            let base_kind = tags::PEERS + index * tags::KINDS_PER_PEER;
            endpoints.insert(peer.id, Endpoint::new(population, placed, peer, base_kind)?);
        }
        let (sources, claims, adopted, claimed) = Default::default();
        Ok(SourceManager { endpoints, sources, last_source: 0, claims, adopted, claimed })
    }

    pub(crate) fn start(&mut self, io: &mut Services, ctx: &Ctx<'_>) {
        let me = ServerName::own(ctx);
        for peer in Vec::from_iter(self.endpoints.keys().copied()) {
            io.storage.replicate_wal();
            self.add_source(Queue { peer, owner: me, origin: me }, VecDeque::new(), io);
        }
        self.endpoints.values_mut().for_each(Endpoint::watch_servers);
        self.watch_peers(io);
    }

    pub(crate) fn watch_peers(&self, io: &mut Services) {
        for peer in self.endpoints.keys() {
            io.zk.watch(Query::PeerState(*peer), &peers::state_znode(*peer));
        }
    }

    fn add_source(&mut self, queue: Queue, wals: VecDeque<u64>, io: &mut Services) {
        self.last_source += 1;
        self.sources.insert(self.last_source, Source::start(self.last_source, queue, wals, io));
    }

    /// A disabled peer gets the file too, which is why its backlog is complete.
    pub(crate) fn on_wal_created(&self, wal: u64, io: &mut Services) {
        let mut own = self.sources.values().filter(|it| !it.queue.is_recovered()).peekable();
        while let Some(source) = own.next() {
            let query = if own.peek().is_none() { Query::WalQueued(wal) } else { Query::Unchecked };
            io.zk.create(query, &source.queue.znode(wal), 0, ZnodeMode::PERSISTENT);
        }
    }

    pub(crate) fn claim_queues(&mut self, dead: ServerName, io: &Services, ctx: &mut Ctx<'_>) {
        self.claims.start(dead, io, ctx);
    }

    fn adopt(&mut self, files: &[(Queue, u64)], io: &mut Services, ctx: &mut Ctx<'_>) {
        for files in files.chunk_by(|(one, _), (other, _)| one == other) {
            let (queue, _) = files[0];
            if queue.owner == ServerName::own(ctx)
                && queue.is_recovered()
                && self.adopted.insert(queue)
            {
                let fields = [queue.origin.process().0.into(), files.len() as u64];
                events::record(events::QUEUE_CLAIMED, &fields, ctx);
                self.add_source(queue, files.iter().map(|(_, wal)| *wal).collect(), io);
            }
        }
    }

    /// Disabling a peer restarts its sources (`refreshSources`), which ends their backoff.
    fn on_peer_state(
        &mut self,
        peer: ProcessId,
        word: Option<u64>,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let endpoint = self.endpoints.get_mut(&peer).expect("the peer has an endpoint");
        let is_enabled = word.map_or(endpoint.peer.starts_enabled, |word| word != 0);
        if std::mem::replace(&mut endpoint.is_enabled, is_enabled) && !is_enabled {
            for (id, source) in self.sources.extract(|_, source| source.queue.peer == peer) {
                io.storage.hdfs.abandon(FIRST_READER + id, ctx);
                self.add_source(source.queue, source.wals, io);
            }
        }
    }

    /// Ignores the replies to other components.
    pub(crate) fn on_reply(
        &mut self,
        query: Query,
        result: &ZkResult,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), Abort> {
        if let Query::PeerState(peer) = query {
            self.on_peer_state(peer, zk::word(result), io, ctx);
        } else if let Query::WalQueued(wal) = query {
            if !matches!(result, Ok(_) | Err(ZkError::NodeExists)) {
                return Err("it could not add its WAL to a replication queue");
            }
            let own = self.sources.values_mut().filter(|source| !source.queue.is_recovered());
            own.for_each(|source| source.wals.push_back(wal));
            io.storage.on_wal_queued(wal, ctx);
        } else if let Query::Position(id) = query
            && let Some(source) = self.sources.get_mut(&id)
        {
            let position = zk::word(result).and_then(|word| usize::try_from(word).ok());
            source.reader.start_at(position.unwrap_or(0));
        } else if let Query::QueuesToClaim(dead) = query {
            let files = queues::listed(result);
            self.adopt(&files, io, ctx);
            self.claimed.extend(self.claims.on_listed(dead, &files, io).then_some(dead));
        } else if let Query::ClaimedPosition(dead) = query {
            self.claims.on_position(dead, result, io, ctx);
        }
        Ok(())
    }

    pub(crate) fn on_read(
        &mut self,
        key: u64,
        outcome: &StreamOutcome,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(source) = self.sources.get_mut(&(key - FIRST_READER)) {
            source.on_read(outcome, self.endpoints[&source.queue.peer].peer, io, ctx);
        }
    }

    /// Answers `Request::ReplicationStatus`.
    pub(crate) fn status(&self, server: ServerName, peer: ProcessId, io: &Services) -> Reply {
        let queue = Queue { peer, owner: server, origin: server };
        let source = self.sources.values().find(|it| it.queue == queue).ok_or(NOT_RUNNING_YET)?;
        let end = |wal: &u64| (*wal, io.storage.wal_length(*wal).unwrap_or(END_OF_FILE));
        let positions = [source.wals.back().map_or(source.shipped, end), source.shipped];
        let rows = positions.map(|(wal, position)| (wal, position as u64)).to_vec();
        Ok(RowResponse { rows, ..RowResponse::default() })
    }

    /// Returns whether it must be called again, because a call has failed at once.
    pub(crate) fn poll(&mut self, io: &mut Services, ctx: &mut Ctx<'_>) -> bool {
        let mut has_replies = false;
        for endpoint in self.endpoints.values_mut() {
            while let Some((id, reply)) = endpoint.poll(ctx) {
                if let Some(source) = self.sources.get_mut(&id) {
                    source.on_reply(&reply, io, ctx);
                }
            }
            if endpoint.is_enabled && endpoint.has_reached_peer {
                let peer = endpoint.peer.id;
                let sources = self.sources.values_mut().filter(|it| it.queue.peer == peer);
                sources.for_each(|source| source.poll(endpoint, io, ctx));
            }
            has_replies |= endpoint.has_replies();
        }

        self.sources.retain(|_, Source { queue, wals, .. }| {
            let is_finished = queue.is_recovered() && wals.is_empty();
            if is_finished {
                events::record(events::QUEUE_FINISHED, &[queue.origin.process().0.into()], ctx);
            }
            !is_finished
        });
        has_replies
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.endpoints.values_mut().any(|endpoint| endpoint.on_connection(conn, event, ctx))
    }

    /// Ignores the timers of other components.
    pub(crate) fn on_timer(&mut self, tag: Tag, io: &mut Services, ctx: &mut Ctx<'_>) {
        match (tag.kind, self.sources.get_mut(&tag.arg)) {
            (tags::READER_SLEEP, Some(source)) => source.reader.on_timer(),
            (tags::SHIPPER_SLEEP, Some(source)) => source.on_pause_ended(),
            (tags::CLAIM, _) => io.zk.list_queues(Query::QueuesToClaim(ServerName(tag.arg))),
            _ => _ = self.endpoints.values_mut().any(|endpoint| endpoint.on_timer(tag, ctx)),
        }
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.endpoints.values().find_map(|endpoint| endpoint.tag_name(tag))
    }

    pub(crate) fn export_metrics(&self, scrape: &mut Scrape) {
        if !self.endpoints.is_empty() {
            scrape.add(QUEUE_SIZE, self.sources.values().map(|it| it.wals.len()).sum::<usize>());
        }
    }
}
