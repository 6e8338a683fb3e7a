//! Master: keeps the catalog with others like it, and tells clients where tablets are.
//!
//! Here: who leads, what clients and tablet servers are answered.
//! Never here: what the leading one decides (`catalog`).
//! Modelled on: Kudu `master/master_service.cc`, `sys_catalog.cc`.

use std::sync::Arc;

use super::api::{MASTER_PORT, MasterService};
use super::catalog::{Catalog, CatalogOptions};
use super::consensus::{Consensus, ConsensusOptions, Heard, reply};
use super::consensus_api::{Ask, CATALOG, CONSENSUS_PORT, ConsensusService, Op, Told};
use super::hosted::Asker;
use super::system::LEADING;
use crate::clients::krpc::{Krpc, Packet, take_call};
use crate::clients::kudu::wire::{MasterRequest, MasterResponse};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::mutation;
use crate::protocols::raft::{Config as Group, Content, Server};

const START: u32 = 1;

/// What a master is made with.
#[derive(Clone, Debug)]
pub(super) struct MasterOptions {
    pub(super) consensus: Arc<ConsensusOptions>,
    pub(super) masters: Vec<Server>,
    pub(super) catalog: CatalogOptions,
    pub(super) start: SimDuration,
}

#[derive(Clone)]
struct Node {
    consensus: Consensus,
    catalog: Catalog,
    /// The term in which it leads and has carried out all of its log.
    ready_in: Option<u64>,
}

/// A master.
#[derive(Clone)]
pub(super) struct Master {
    options: Arc<MasterOptions>,
    node: Option<Node>,
}

impl Master {
    /// The blueprint of one.
    pub(super) fn new(options: MasterOptions) -> Master {
        Master { options: Arc::new(options), node: None }
    }
}

impl Process for Master {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.node) {
            (Input::Started, _) => {
                ctx.arm(self.options.start, Tag::new(START));
            }
            (Input::Timer(Tag { kind: START, .. }), _) => {
                ctx.listen::<Krpc<MasterService>>(MASTER_PORT);
                ctx.listen::<Krpc<ConsensusService>>(CONSENSUS_PORT);
                let mut consensus = Consensus::start(Arc::clone(&self.options.consensus), ctx);
                consensus.create(
                    CATALOG,
                    mutation!(
                        "kudu/single-master",
                        Group::of(self.options.masters.iter().copied()),
                        Group::of(self.options.masters.iter().copied().take(1))
                    ),
                    ctx,
                );
                let catalog = Catalog::new(self.options.catalog.clone());
                let mut node = Node { consensus, catalog, ready_in: None };
                node.hear(ctx);
                self.node = Some(node);
            }
            (Input::Admin(slot), _) => ctx.discard(slot), // it takes no commands
            (input, Some(node)) => {
                node.step(input, ctx);
                node.hear(ctx);
            }
            (_, None) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "master start",
            _ => {
                self.node.as_ref().and_then(|node| node.consensus.tag_name(tag)).unwrap_or("timer")
            }
        }
    }
}

impl Node {
    /// `ScopedLeaderSharedLock`: it leads, and knows all that others knew.
    fn is_ready(&self) -> bool {
        let replica = self.consensus.replicas.get(&CATALOG).map(|hosted| &hosted.replica);
        replica.is_some_and(|it| it.is_leading() && self.ready_in == Some(it.term()))
    }

    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Connection(conn, event) => {
                if !self.consensus.on_connection(conn, event, ctx)
                    && let ConnEvent::Message(slot) = event
                {
                    self.on_message(conn, slot, ctx);
                }
            }
            Input::Timer(tag) => {
                self.consensus.on_timer(tag, ctx);
            }
            Input::Disk(tag, outcome) => self.consensus.on_disk(tag, outcome, ctx),
            Input::Started | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => {}
        }
    }

    fn on_message(&mut self, conn: Conn, slot: crate::engine::process::Slot, ctx: &mut Ctx<'_>) {
        if ctx.is::<Krpc<ConsensusService>>(slot) {
            if let Some((number, ask)) = take_call::<ConsensusService>(conn, slot, ctx) {
                self.is_asked((conn, number), ask, ctx);
            }
        } else if let Some((number, request)) = take_call::<MasterService>(conn, slot, ctx) {
            let response = match request {
                MasterRequest::Connect => MasterResponse::Leads(self.is_ready()),
                MasterRequest::Locate(_) if !self.is_ready() => MasterResponse::NotLeader,
                MasterRequest::Locate(tablet) => {
                    let replica = |(server, leads): (Server, bool)| (ProcessId(server.0), leads);
                    let replicas = self.catalog.replicas_of(tablet);
                    MasterResponse::Located(replicas.into_iter().map(replica).collect())
                }
            };
            let packet = Packet::Reply(number, response);
            ctx.send_gated::<Krpc<MasterService>>(conn, packet, LEADING);
        }
    }

    fn is_asked(&mut self, asker: Asker, ask: Ask, ctx: &mut Ctx<'_>) {
        match ask {
            Ask::Consensus(tablet, from, request) => {
                self.consensus.is_asked(asker, (tablet, from, request), ctx);
            }
            Ask::Heartbeat(from, reports) => {
                let is_ready = self.is_ready();
                self.catalog.heard(from, ctx);
                if is_ready {
                    self.catalog.look_at(from, reports, &mut self.consensus, ctx);
                }
                reply(asker, Told::Heard(is_ready), ctx);
            }
            Ask::StartCopy(..)
            | Ask::Fetch(_)
            | Ask::Create(..)
            | Ask::Delete(..)
            | Ask::Change(..) => reply(asker, Told::Done, ctx), // orders to tablet servers
        }
    }

    fn hear(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((_, heard)) = self.consensus.heard.pop_front() {
            let Heard::Committed(entry) = heard else { continue };
            match entry.content {
                Content::Write(Op::Tablet(located)) => {
                    self.catalog.applies(located, &mut self.consensus, ctx);
                }
                // The first operation of a leader is safe, and so is all before it.
                Content::NoOp => {
                    self.ready_in = Some(entry.id.term);
                    self.catalog.takes_over();
                }
                Content::Config(_) | Content::Write(Op::Upsert(_)) => {}
            }
        }
    }
}
