//! DataNode: keeps copies of blocks, takes and gives data, and tells every NameNode.
//!
//! Here: one life of a DataNode, and the way of an input to the part that waits for it.
//! Never here: where copies belong (the NameNode), a writer's repetitions.
//! Modelled on: Hadoop `DataNode`, `BlockPoolManager` (3.4.1) — fidelity notes in
//! docs/systems/hdfs-datanode.md.
//! Left out: work of its own, volumes, the block and directory scanners, `du`.

mod actor;
mod copying;
mod options;
mod receiving;
mod recovering;
mod replicas;
mod sending;
mod service;
pub(super) mod tags;

use std::sync::Arc;

use self::copying::Copying;
use self::options::Options;
pub use self::options::{DataNodeSetup, ServedNameservice};
use self::receiving::Receiver;
use self::recovering::Recovering;
use self::replicas::Replicas;
use self::sending::Sending;
use self::service::Service;
use super::api::data_transfer::{Allocated, DATA_PORT, Data, DataTransfer, PoolBlock};
use super::api::datanode_protocol::{DatanodeProtocol, Event, ReplicaState, Reported};
use crate::clients::hadoop_ipc::client::IpcClient;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice;
use crate::engine::distributions::exponential;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::systems::Inspection;

const WAKE: dice::Purpose = dice::Purpose::named("datanode/report-wake");

/// A DataNode.
#[derive(Clone)]
pub struct DataNode {
    setup: Arc<DataNodeSetup>,
    options: Arc<Options>,
    node: Option<Node>,
}

/// One life of it, once it has looked at its disks.
#[derive(Clone)]
struct Node {
    options: Arc<Options>,
    replicas: Replicas,
    /// One for each nameservice.
    services: Vec<Service>,
    ipc: IpcClient<DatanodeProtocol>,
    /// Blocks that are being written, by the connection from upstream.
    receivers: OrdMap<Conn, Receiver>,
    copying: Vec<Copying>,
    recovering: Vec<Recovering>,
    /// Readers, until the disk has answered.
    readers: OrdMap<u64, (Conn, ProcessId, PoolBlock, u64)>,
    sending: OrdMap<u64, Sending>,
    /// Counts what waits for a timer or a disk.
    last: u64,
}

impl DataNode {
    /// The blueprint of a DataNode.
    pub fn new(setup: DataNodeSetup) -> DataNode {
        let options = Arc::new(Options::read(&setup.config));
        DataNode { setup: Arc::new(setup), options, node: None }
    }
}

impl Process for DataNode {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.node) {
            (Input::Started, _) => {
                ctx.arm(self.options.start, Tag::new(tags::START));
            }
            (Input::Timer(Tag { kind: tags::START, .. }), _) => {
                let node = self.node.insert(Node::new(&self.setup, &self.options, ctx));
                node.call_namenodes(ctx);
            }
            (Input::Admin(slot), node) => {
                ctx.take::<Inspection>(slot);
                if let Some(node) = node {
                    node.services.iter_mut().for_each(Service::report_now);
                    node.call_namenodes(ctx);
                }
            }
            (input, Some(node)) => node.step(input, ctx),
            (_, None) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let of_ipc = || self.node.as_ref().and_then(|node| node.ipc.tag_name(tag));
        tags::name(tag.kind).or_else(of_ipc).unwrap_or("datanode timer")
    }
}

impl Node {
    fn new(setup: &DataNodeSetup, options: &Arc<Options>, ctx: &mut Ctx<'_>) -> Node {
        ctx.listen::<DataTransfer>(DATA_PORT);
        let services = setup.nameservices.iter().map(|of| Service::new(of, options.policy));
        Node {
            replicas: Replicas::load(setup, options.block_bytes, ctx),
            services: services.collect(),
            ipc: IpcClient::new(tags::IPC),
            receivers: OrdMap::new(),
            copying: Vec::new(),
            recovering: Vec::new(),
            readers: OrdMap::new(),
            sending: OrdMap::new(),
            last: 0,
            options: Arc::clone(options),
        }
    }

    fn next(&mut self) -> u64 {
        self.last += 1;
        self.last
    }

    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => match tag.kind {
                tags::HEARTBEAT | tags::SLEEP | tags::REPORT | tags::TELL => {
                    self.on_actor_timer(tag);
                }
                tags::MIRROR => self.on_mirror_silent(tag.arg, ctx),
                tags::SENDING => self.on_still_sending(tag, ctx),
                tags::COPY => self.gives_copy_up(tag.arg, ctx),
                _ => {
                    self.ipc.on_timer(tag, ctx);
                }
            },
            Input::Disk(Tag { kind: tags::READ, arg }, outcome) => self.on_read(arg, outcome, ctx),
            Input::Disk(Tag { kind: tags::SYNCED, arg }, outcome) => {
                self.on_synced(arg, outcome, ctx)
            }
            Input::Flow(flow, progress) => {
                self.on_copied(flow, progress, ctx);
                self.on_sent(flow, progress, ctx);
            }
            Input::Disk(..) | Input::Started | Input::Granted(_) | Input::Admin(_) => {}
        }
        self.call_namenodes(ctx);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if self.ipc.on_connection(conn, event, ctx)
            || self.on_mirror(conn, event, ctx)
            || self.on_copy_target(conn, event, ctx)
            || self.on_recovering(conn, event, ctx)
        {
            return;
        }
        match event {
            ConnEvent::Message(slot) => match ctx.take::<DataTransfer>(slot) {
                Data::Write(write) => self.receive(conn, write, ctx),
                Data::Packet { number, bytes, last } => {
                    self.on_packet(conn, (number, bytes, last), ctx);
                }
                Data::Transfer { block, to } => self.copy((block, to), Some(conn), ctx),
                Data::Read { block, generation, offset } => {
                    self.read(conn, (block, generation), offset, ctx)
                }
                Data::SetUp { .. } | Data::Ack { .. } | Data::Content { .. } => {}
            },
            ConnEvent::Closed | ConnEvent::Reset | ConnEvent::TimedOut | ConnEvent::Unreachable => {
                self.stop_receiving(conn, ctx);
                self.stop_sending(conn, ctx);
            }
            ConnEvent::Accepted { .. }
            | ConnEvent::Connected
            | ConnEvent::Refused
            | ConnEvent::Drained => {}
        }
    }

    /// `notifyNamenodeDeletedBlock`: told with the next heartbeat.
    fn remove(&mut self, block: PoolBlock, ctx: &mut Ctx<'_>) {
        if let Some((generation, _)) = self.replicas.state_of(block) {
            self.replicas.remove(block, ctx);
            let event = Event::Deleted(Allocated { block: block.block, generation });
            self.services[block.pool as usize].tell(event);
        }
    }

    /// `notifyNamenodeReceivedBlock`: told as soon as each thread that serves a NameNode wakes. A
    /// writer that closes its file may be faster.
    fn has_received(&mut self, block: PoolBlock, generation: u64, ctx: &mut Ctx<'_>) {
        let copy = Allocated { block: block.block, generation };
        let event = Event::Has(Reported { copy, state: ReplicaState::Finalized });
        let service = &mut self.services[block.pool as usize];
        service.tell(event);
        for at in 0..service.actors.len() {
            self.last += 1;
            let word = ctx.dice(WAKE, self.last).first();
            let wait = exponential(self.options.report_wake, word);
            ctx.arm(wait, Tag::with(tags::TELL, actor::number_of(block.pool as usize, at)));
        }
    }
}
