//! A RegionServer's connection to one peer: `HBaseReplicationEndpoint` and
//! `ReplicationSinkManager`.
//!
//! The peer's ZooKeeper lists its RegionServers. Half of them, chosen at random, serve as sinks.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Purpose, Tag, below};
use hadr_core::model::{Placed, Population};
use hadr_zookeeper::api::ZkRequest;

use super::peers::Peer;
use crate::keys;
use crate::names::ServerName;
use crate::rpc::{FAILED_SERVER, RpcClient, TIMED_OUT};
use crate::storage::Edit;
use crate::wire::{Reply, Request};
use crate::zk::{self, Notice, Query, Session};

const SINK_CHOICE: Purpose = Purpose::named("hbase/sink-choice");
/// `replication.bad.sink.threshold`
const BAD_SINK_THRESHOLD: u32 = 3;
/// The first timer kind of the ZooKeeper client, after those of the RPC client.
const ZOOKEEPER: u32 = 2;

#[derive(Clone)]
pub(super) struct Endpoint {
    pub(super) peer: Peer,
    pub(super) is_enabled: bool,
    /// Sources wait for the first answer from the peer's ZooKeeper (`getPeerUUID`).
    pub(super) has_reached_peer: bool,
    zk: Session,
    /// A call's ticket is its source and its sink.
    rpc: RpcClient<(u64, ProcessId)>,
    servers: Vec<ProcessId>,
    /// The chosen servers, and their consecutive failures.
    sinks: OrdMap<ProcessId, u32>,
    draws: u64,
}

impl Endpoint {
    pub(super) fn new(
        population: &Population,
        placed: &Placed,
        peer: Peer,
        base_kind: u32,
    ) -> Result<Endpoint, String> {
        let target = population.of_process(peer.target).expect("the target is a Master");
        let timeout = placed.config.get(keys::SHIP_EDITS_TIMEOUT);
        Ok(Endpoint {
            peer,
            is_enabled: false,
            has_reached_peer: false,
            zk: Session::new(population, target, base_kind + ZOOKEEPER)?,
            rpc: RpcClient::new(&placed.config, timeout, base_kind),
            servers: Vec::new(),
            sinks: OrdMap::new(),
            draws: u64::from(base_kind) << 40,
        })
    }

    /// The peer's first Master may not have created the znode yet.
    pub(super) fn watch_servers(&mut self) {
        let path = self.zk.path(zk::SERVERS);
        self.zk.submit(Query::Unchecked, ZkRequest::Exists { path: path.clone(), watch: true });
        self.zk.submit(Query::Servers, ZkRequest::GetChildren { path, watch: true });
    }

    fn draw(&mut self, count: usize, ctx: &Ctx<'_>) -> usize {
        self.draws += 1;
        let index = below(ctx.random(SINK_CHOICE, self.draws).first(), count as u64);
        usize::try_from(index).expect("it is below a length")
    }

    /// `replication.source.ratio` is 0.5.
    fn choose_sinks(&mut self, ctx: &Ctx<'_>) {
        let mut candidates = self.servers.clone();
        for _ in 0..self.servers.len().div_ceil(2) {
            let index = self.draw(candidates.len(), ctx);
            self.sinks.insert(candidates.swap_remove(index), 0);
        }
    }

    /// The result comes from `poll`.
    pub(super) fn replicate(
        &mut self,
        source: u64,
        edits: Arc<[Edit]>,
        timeout_factor: u64,
        ctx: &mut Ctx<'_>,
    ) {
        if self.sinks.is_empty() {
            self.choose_sinks(ctx);
        }
        if self.sinks.is_empty() {
            let error = "IOException: no replication sinks are available";
            ctx.log_error(error);
            return self.rpc.replies.push_back(((source, ProcessId::NONE), Err(error)));
        }
        let index = self.draw(self.sinks.len(), ctx);
        let sink = *self.sinks.keys().nth(index).expect("the index is below the length");
        let request = Request::Replicate(edits);
        self.rpc.call_patiently((source, sink), sink, request, timeout_factor, ctx);
    }

    /// Returns a source and the result of its call.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<(u64, Reply)> {
        while let Some(notice) = self.zk.poll(ctx) {
            if let Notice::Reply(Query::Servers, result @ Ok(_)) = &notice {
                let names = zk::children(result).filter_map(|name| name.parse().ok());
                self.servers = names.map(|name| ServerName(name).process()).collect();
                self.has_reached_peer = true;
                self.sinks.clear();
            } else if let Notice::ServersChanged | Notice::Expired = notice {
                self.watch_servers();
            }
        }

        let ((source, sink), reply) = self.rpc.replies.pop_front()?;
        match (&reply, self.sinks.get_mut(&sink)) {
            (Ok(_), Some(failures)) => *failures = 0,
            (Err(TIMED_OUT | FAILED_SERVER), Some(failures)) => {
                *failures += 1;
                self.sinks.retain(|_, failures| *failures <= BAD_SINK_THRESHOLD);
            }
            (Ok(_) | Err(TIMED_OUT | FAILED_SERVER), None) => {}
            // After a failed connect or an error in the peer, all sinks are chosen again.
            (Err(_), _) => self.sinks.clear(),
        }
        Some((source, reply))
    }

    pub(super) fn has_replies(&self) -> bool {
        !self.rpc.replies.is_empty()
    }

    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.rpc.on_connection(conn, event, ctx) || self.zk.client.on_connection(conn, event, ctx)
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        self.rpc.on_timer(tag, ctx) || self.zk.client.on_timer(tag, ctx)
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.rpc.tag_name(tag).or(self.zk.client.tag_name(tag))
    }
}
