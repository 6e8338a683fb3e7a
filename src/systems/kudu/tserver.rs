//! Tablet server: keeps replicas of tablets, and serves clients where one of them leads.
//!
//! Here: rows, writes that wait for a majority, copies for other servers.
//! Never here: how replicas agree (`consensus`), what masters are told (`heartbeats`).
//! Modelled on: Kudu `tserver/tablet_service.cc`, `tablet_copy_service.cc`.
//! Left out: work on cores, compactions, the record of finished requests (an upsert that is done
//! twice leaves the same row), clock errors, scans at a time.

use std::collections::VecDeque;
use std::sync::Arc;

use super::api::{TSERVER_PORT, TabletServerService};
use super::consensus::{Consensus, ConsensusOptions, Heard, reply};
use super::consensus_api::{Ask, CONSENSUS_PORT, ConsensusService, Op, Told};
use super::heartbeats::Heartbeats;
use super::hosted::Asker;
use super::system::LEADING;
use crate::clients::krpc::{Krpc, Packet, take_call};
use crate::clients::kudu::wire::{PAGE, Row, Tablet, TabletRequest, TabletResponse};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::flow::FlowProgress;
use crate::engine::id::{FlowId, ProcessId};
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::mutation;
use crate::protocols::raft::{Content, Entry, OpId};

const START: u32 = 1;
pub(super) const HEARTBEAT: u32 = 2;

/// What a tablet server is made with.
#[derive(Clone, Debug)]
pub(super) struct TserverOptions {
    pub(super) consensus: Arc<ConsensusOptions>,
    pub(super) masters: Vec<ProcessId>,
    pub(super) heartbeat: SimDuration,
    pub(super) heartbeat_timeout: SimDuration,
    pub(super) start: SimDuration,
    /// What travels when a replica is copied.
    pub(super) tablet_bytes: u64,
}

/// A write that is not safe yet.
#[derive(Clone, Copy, Debug)]
struct Waiting {
    id: OpId,
    client: Asker,
}

#[derive(Clone)]
struct Node {
    consensus: Consensus,
    rows: OrdMap<Tablet, OrdMap<u64, u64>>,
    /// By tablet and index.
    waiting: OrdMap<(Tablet, u64), VecDeque<Waiting>>,
    heartbeats: Heartbeats,
    /// Copies on their way.
    copies: OrdMap<FlowId, (Tablet, Asker)>,
    /// Who has connected.
    servers: OrdMap<Conn, ProcessId>,
}

/// A tablet server.
#[derive(Clone)]
pub(super) struct TabletServer {
    options: Arc<TserverOptions>,
    node: Option<Node>,
}

impl TabletServer {
    /// The blueprint of one.
    pub(super) fn new(options: TserverOptions) -> TabletServer {
        TabletServer { options: Arc::new(options), node: None }
    }
}

impl Process for TabletServer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.node) {
            (Input::Started, _) => {
                ctx.arm(self.options.start, Tag::new(START));
            }
            (Input::Timer(Tag { kind: START, .. }), _) => {
                ctx.listen::<Krpc<TabletServerService>>(TSERVER_PORT);
                ctx.listen::<Krpc<ConsensusService>>(CONSENSUS_PORT);
                let mut node = Node {
                    consensus: Consensus::start(Arc::clone(&self.options.consensus), ctx),
                    rows: OrdMap::new(),
                    waiting: OrdMap::new(),
                    heartbeats: Heartbeats::new(Arc::clone(&self.options)),
                    copies: OrdMap::new(),
                    servers: OrdMap::new(),
                };
                node.heartbeats.start(&mut node.consensus, ctx);
                node.hear(ctx);
                self.node = Some(node);
            }
            (Input::Admin(slot), _) => ctx.discard(slot), // it takes no commands
            (input, Some(node)) => {
                node.step(input, &self.options, ctx);
                node.hear(ctx);
            }
            (_, None) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "tablet server start",
            HEARTBEAT => "heartbeat to masters",
            _ => {
                self.node.as_ref().and_then(|node| node.consensus.tag_name(tag)).unwrap_or("timer")
            }
        }
    }
}

impl Node {
    fn step(&mut self, input: Input, options: &TserverOptions, ctx: &mut Ctx<'_>) {
        match input {
            Input::Connection(conn, event) => {
                if !self.consensus.on_connection(conn, event, ctx) {
                    self.on_client(conn, event, options, ctx);
                }
            }
            Input::Timer(Tag { kind: HEARTBEAT, arg }) => {
                let master = ProcessId(u32::try_from(arg).expect("a process"));
                self.heartbeats.beat(master, &mut self.consensus, ctx);
            }
            Input::Timer(tag) => {
                self.consensus.on_timer(tag, ctx);
            }
            Input::Disk(tag, outcome) => self.consensus.on_disk(tag, outcome, ctx),
            Input::Flow(flow, FlowProgress::Done) => self.is_sent(flow, ctx),
            Input::Flow(flow, FlowProgress::Failed) => {
                self.copies.remove(&flow);
            }
            Input::Flow(_, FlowProgress::Stalled | FlowProgress::Resumed)
            | Input::Started
            | Input::Granted(_)
            | Input::Admin(_) => {}
        }
    }

    fn on_client(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        options: &TserverOptions,
        ctx: &mut Ctx<'_>,
    ) {
        match event {
            ConnEvent::Accepted { from, .. } => {
                self.servers.insert(conn, from);
            }
            ConnEvent::Message(slot) if ctx.is::<Krpc<ConsensusService>>(slot) => {
                if let Some((number, ask)) = take_call::<ConsensusService>(conn, slot, ctx) {
                    self.is_asked((conn, number), ask, options, ctx);
                }
            }
            ConnEvent::Message(slot) => {
                if let Some((number, request)) = take_call::<TabletServerService>(conn, slot, ctx) {
                    self.serve((conn, number), request, ctx);
                }
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.servers.remove(&conn);
            }
            ConnEvent::Connected | ConnEvent::Drained => {}
        }
    }

    fn is_asked(&mut self, asker: Asker, ask: Ask, options: &TserverOptions, ctx: &mut Ctx<'_>) {
        match ask {
            Ask::Consensus(tablet, from, request) => {
                return self.consensus.is_asked(asker, (tablet, from, request), ctx);
            }
            Ask::Fetch(tablet) => {
                let mut copies = self.copies.values_mut();
                if let Some(copy) = copies.find(|(it, (conn, _))| (*it, *conn) == (tablet, asker.0))
                {
                    copy.1 = asker;
                } else if let Some(to) = self.servers.get(&asker.0) {
                    let flow = ctx.start_flow(*to, options.tablet_bytes.max(1), None);
                    self.copies.insert(flow, (tablet, asker));
                }
                return;
            }
            Ask::StartCopy(tablet, from) => {
                mutation!("kudu/no-tablet-copy", self.consensus.fetch(tablet, from, ctx), ())
            }
            Ask::Create(tablet, group) => self.consensus.create(tablet, group, ctx),
            Ask::Change(tablet, change, seen) => self.consensus.change(tablet, (change, seen), ctx),
            Ask::Delete(tablet, newer) => {
                if self.consensus.delete(tablet, newer, ctx) {
                    self.rows.remove(&tablet);
                }
            }
            Ask::Heartbeat(..) => {} // a master hears it
        }
        reply(asker, Told::Done, ctx);
    }

    /// The data of a copy have arrived; what was written meanwhile comes with the log.
    fn is_sent(&mut self, flow: FlowId, ctx: &mut Ctx<'_>) {
        let Some((tablet, asker)) = self.copies.remove(&flow) else { return };
        let hosted = self.consensus.replicas.get(&tablet);
        let told = hosted.map_or(Told::NoReplica, |one| Told::Copied(one.replica.copy().into()));
        reply(asker, told, ctx);
    }

    fn serve(&mut self, client: Asker, request: TabletRequest, ctx: &mut Ctx<'_>) {
        let tablet = request.tablet();
        let hosted = self.consensus.replicas.get(&tablet);
        let response = match (hosted, request) {
            (None, _) => TabletResponse::NotFound,
            (Some(hosted), _) if !hosted.replica.is_leading() => TabletResponse::NotLeader,
            (Some(_), TabletRequest::Scan(_, from)) => {
                let rows = self.rows.get(&tablet).into_iter().flat_map(|rows| rows.range(from..));
                TabletResponse::Rows(rows.take(PAGE).map(|(key, rest)| (*key, *rest)).collect())
            }
            (Some(_), TabletRequest::Write(_, row)) => {
                return self.write(client, (tablet, row), ctx);
            }
        };
        answer(client, response, ctx);
    }

    fn write(&mut self, client: Asker, (tablet, row): (Tablet, Row), ctx: &mut Ctx<'_>) {
        match self.consensus.write(tablet, Op::Upsert(row), ctx) {
            Some(id) => {
                let there = self.waiting.entry((tablet, id.index)).or_default();
                there.push_back(Waiting { id, client });
            }
            None => answer(client, TabletResponse::NotLeader, ctx),
        }
    }

    fn hear(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((tablet, heard)) = self.consensus.heard.pop_front() {
            match heard {
                Heard::Committed(entry) => self.applies(tablet, &entry, ctx),
                Heard::Changed => self.heartbeats.changed(tablet, &mut self.consensus, ctx),
                Heard::Leads => {}
            }
        }
        while let Some((master, answer)) = self.consensus.masters.pop_front() {
            self.heartbeats.heard((master, answer), &mut self.consensus, ctx);
        }
    }

    /// An operation is safe; whoever waited for another one in its place waits in vain.
    fn applies(&mut self, tablet: Tablet, entry: &Entry<Op>, ctx: &mut Ctx<'_>) {
        if let Content::Write(Op::Upsert((key, rest))) = &entry.content {
            self.rows.entry(tablet).or_default().insert(*key, *rest);
        }
        let waited = self.waiting.remove(&(tablet, entry.id.index));
        let Some(hosted) = self.consensus.replicas.get(&tablet) else { return };
        for Waiting { id, client } in waited.into_iter().flatten() {
            let response = match id == entry.id {
                true => TabletResponse::Written,
                false => TabletResponse::NotLeader,
            };
            if id == entry.id && hosted.replica.is_leading() {
                hosted.tells_acknowledged(entry, ctx);
            }
            answer(client, response, ctx);
        }
    }
}

fn answer((conn, number): Asker, response: TabletResponse, ctx: &mut Ctx<'_>) {
    let packet = Packet::Reply(number, response);
    ctx.send_gated::<Krpc<TabletServerService>>(conn, packet, LEADING);
}
