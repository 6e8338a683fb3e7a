//! Output: one file from its creation to its end, through pipelines that may break.
//!
//! Here: blocks, packets, and what follows the failure of a DataNode.
//! Never here: where blocks go (the NameNode).
//! Modelled on: Hadoop `DFSOutputStream`, `DataStreamer` (3.4.1).
//! Left out: beats through an idle pipeline; a packet here stands for several.

use std::sync::Arc;

use super::input::Found;
use super::peer::{Heard, Peer};
use super::{Namenodes, PAUSE, StreamOptions, content_of_block};
use crate::clients::hadoop_ipc::{CallId, RemoteException};
use crate::clients::retry::{Failure, ProxyId};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::SimDuration;
use crate::history::ContentHash;
use crate::systems::MarkSpec;
use crate::systems::hdfs::api::client_namenode::{
    ClientRequest, ClientResponse, FILE_ALREADY_EXISTS, FilePath, LocatedBlock, NOT_REPLICATED_YET,
};
use crate::systems::hdfs::api::data_transfer::{
    Allocated, BlockId, Data, DataTransfer, Nodes, PACKET_BYTES, PoolBlock, Stage, WriteBlock,
};

/// Data are on their way.
pub const STREAMING: MarkSpec = MarkSpec {
    name: "hdfs-client/streaming",
    ends_phase: None,
    meaning: "a client has set up a write pipeline and starts sending data",
};

/// A block is sent in at most so many packets.
const PACKETS_MAX: u64 = 8;
/// `dfs.client.pipeline.recovery.max-retries`.
const RECOVERIES_MAX: u32 = 5;
/// `dfs.client.block.write.locateFollowingBlock.max.delay.ms`.
const PAUSE_MAX: SimDuration = SimDuration::from_secs(60);
/// `addDatanode2ExistingPipeline` tries so many.
const REPLACEMENTS_MAX: u32 = 3;

/// What it waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Creating,
    Allocating,
    /// None of the DataNodes of the first pipeline counts; another block is asked for.
    Abandoning,
    /// The way through all DataNodes.
    SettingUp(Stage),
    /// Acknowledgements.
    Streaming,
    AskingDatanode,
    /// A DataNode copies what there is to this one.
    Copying(ProcessId),
    AskingGeneration,
    Updating,
    Completing,
}

/// A file that is being written.
#[derive(Clone, Debug)]
pub(super) struct OutputStream {
    options: Arc<StreamOptions>,
    file_system: ProxyId,
    path: FilePath,
    content: ContentHash,
    bytes_left: u64,
    peer: Peer,
    number: u64,
    state: State,
    call: Option<CallId>,
    pool: u32,
    block: Allocated,
    previous: Option<BlockId>,
    nodes: Nodes,
    /// DataNodes that have failed this stream.
    failed: Nodes,
    /// One that has failed while the NameNode is told of the pipeline.
    failed_meanwhile: Option<ProcessId>,
    acknowledged: u32,
    tries: u64,
    recoveries: u32,
    replacements: u32,
    /// How often it has waited for the copies of its last block.
    pauses: u64,
    /// None: not yet.
    ended: Option<Found>,
}

impl OutputStream {
    /// Begins with the file's creation.
    pub(super) fn open(
        options: &Arc<StreamOptions>,
        number: u64,
        (path, content): (FilePath, ContentHash),
        namenodes: &mut Namenodes<'_>,
        ctx: &mut Ctx<'_>,
    ) -> OutputStream {
        let call = namenodes.ask(ClientRequest::StartFile { path, content }, ctx);
        OutputStream {
            file_system: namenodes.proxy,
            path,
            content,
            bytes_left: options.file_bytes,
            peer: Peer::new(number),
            number,
            state: State::Creating,
            call: Some(call),
            pool: 0,
            block: Allocated { block: BlockId(0), generation: 0 },
            previous: None,
            nodes: Nodes::default(),
            failed: Nodes::default(),
            failed_meanwhile: None,
            acknowledged: 0,
            tries: 0,
            recoveries: 0,
            replacements: 0,
            pauses: 0,
            ended: None,
            options: Arc::clone(options),
        }
    }

    /// Whether the file is written and closed (`Content`), or its path is taken (`Absent`); none:
    /// it is not over.
    pub(super) const fn ended(&self) -> Option<Found> {
        self.ended
    }

    /// Whose NameNodes it asks.
    pub(super) const fn file_system(&self) -> ProxyId {
        self.file_system
    }

    fn end(&mut self, is_written: bool, ctx: &mut Ctx<'_>) {
        self.peer.close(ctx);
        self.ended = Some(if is_written { Found::Content } else { Found::Unknown });
    }

    fn ask(
        &mut self,
        state: State,
        request: ClientRequest,
        namenodes: &mut Namenodes<'_>,
        ctx: &mut Ctx<'_>,
    ) {
        self.state = state;
        namenodes.proxy = self.file_system;
        self.call = Some(namenodes.ask(request, ctx));
    }

    fn allocate(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        let (path, previous, excluded) = (self.path, self.previous, self.failed);
        let copies = self.options.copies;
        let request = ClientRequest::AddBlock { path, previous, copies, excluded };
        self.ask(State::Allocating, request, namenodes, ctx);
    }

    fn complete(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        let request = ClientRequest::Complete { path: self.path, last: self.block };
        self.ask(State::Completing, request, namenodes, ctx);
    }

    /// Its call to the NameNodes, and its connection to a DataNode.
    pub(super) const fn awaits(&self) -> (Option<CallId>, Option<Conn>) {
        (self.call, self.peer.conn())
    }

    /// Its call has ended.
    pub(super) fn on_called(
        &mut self,
        result: &Result<ClientResponse, Failure>,
        namenodes: &mut Namenodes<'_>,
        ctx: &mut Ctx<'_>,
    ) {
        self.call = None;
        if *result == Err(Failure::Remote(RemoteException::Other(NOT_REPLICATED_YET))) {
            self.pause(ctx);
            return;
        }
        let Ok(response) = result else {
            self.end(false, ctx);
            let taken = Err(Failure::Remote(RemoteException::Other(FILE_ALREADY_EXISTS)));
            if self.state == State::Creating && *result == taken {
                self.ended = Some(Found::Absent);
            }
            return;
        };
        match (self.state, response) {
            (State::Creating | State::Abandoning, _) => self.allocate(namenodes, ctx),
            (State::Allocating, ClientResponse::Located(located)) => {
                let LocatedBlock { pool, block, generation, nodes } = *located;
                let block = Allocated { block, generation };
                (self.pool, self.block, self.nodes) = (pool, block, nodes);
                self.acknowledged = 0;
                self.set_up(Stage::Create, ctx);
            }
            (State::AskingDatanode, ClientResponse::Located(located)) => {
                match located.nodes.iter().next() {
                    Some(another) => self.copy_to(another, ctx),
                    None if self.options.best_effort => self.renew(namenodes, ctx),
                    None => self.end(false, ctx),
                }
            }
            (State::AskingGeneration, ClientResponse::GenerationStamp(generation)) => {
                self.block.generation = *generation;
                let all_there = self.acknowledged == self.packets();
                self.set_up(if all_there { Stage::Close } else { Stage::Recover }, ctx);
            }
            (State::Updating, _) => match self.failed_meanwhile.take() {
                _ if self.acknowledged == self.packets() => self.end_block(namenodes, ctx),
                Some(bad) => self.recover(bad, namenodes, ctx),
                None => self.stream(ctx),
            },
            (State::Completing, ClientResponse::Done(true)) => self.end(true, ctx),
            (State::Completing, _) => self.pause(ctx),
            _ => self.end(false, ctx),
        }
    }

    /// `completeFile`, `addBlock`: the last block has too few copies yet.
    fn pause(&mut self, ctx: &mut Ctx<'_>) {
        if self.options.close_retries <= self.pauses {
            return self.end(false, ctx);
        }
        let pause = self.options.close_delay.times(1 << self.pauses.min(16)).min(PAUSE_MAX);
        self.pauses += 1;
        ctx.arm(pause, Tag::with(PAUSE, self.number));
    }

    /// It asks again.
    pub(super) fn on_pause_over(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        match self.ended {
            None if self.state == State::Allocating => self.allocate(namenodes, ctx),
            None => self.complete(namenodes, ctx),
            Some(_) => {}
        }
    }

    fn block_bytes(&self) -> u64 {
        self.bytes_left.min(self.options.block_bytes)
    }

    /// Packets with data; one without follows.
    fn packets(&self) -> u32 {
        let packets = self.block_bytes().div_ceil(PACKET_BYTES.into()).clamp(1, PACKETS_MAX);
        u32::try_from(packets).expect("it is clamped")
    }

    /// `createBlockOutputStream`.
    fn set_up(&mut self, stage: Stage, ctx: &mut Ctx<'_>) {
        self.state = State::SettingUp(stage);
        let first = self.nodes.iter().next().expect("a pipeline has a first DataNode");
        self.peer.connect(first, self.options.patience(self.nodes.len()), ctx);
    }

    /// An event of its connection.
    pub(super) fn on_connection(
        &mut self,
        event: ConnEvent,
        namenodes: &mut Namenodes<'_>,
        ctx: &mut Ctx<'_>,
    ) {
        match self.peer.hear(event, ctx) {
            Heard::Connected => self.greet(ctx),
            Heard::Said(slot) => match ctx.take::<DataTransfer>(slot) {
                Data::SetUp { bad: None } => self.is_set_up(namenodes, ctx),
                Data::Ack { number, bad: None } => self.on_acknowledged(number, namenodes, ctx),
                Data::SetUp { bad } | Data::Ack { bad, .. } => self.fails(bad, namenodes, ctx),
                Data::Write(_)
                | Data::Transfer { .. }
                | Data::Packet { .. }
                | Data::Read { .. }
                | Data::Content { .. } => {}
            },
            Heard::Lost => self.fails(None, namenodes, ctx),
            Heard::Nothing => {}
        }
    }

    fn greet(&self, ctx: &mut Ctx<'_>) {
        let block = PoolBlock { pool: self.pool, block: self.block.block };
        let data = match self.state {
            State::Copying(to) => Data::Transfer { block, to },
            State::SettingUp(stage) => {
                let (_, targets) = self.nodes.split_first().expect("it is not empty");
                Data::Write(WriteBlock {
                    block,
                    generation: self.block.generation,
                    content: content_of_block(self.content, self.bytes_left == self.block_bytes()),
                    bytes: self.block_bytes(),
                    blocks: 1,
                    stage,
                    targets,
                    needs_data: false,
                })
            }
            State::Creating
            | State::Allocating
            | State::Abandoning
            | State::Streaming
            | State::AskingDatanode
            | State::AskingGeneration
            | State::Updating
            | State::Completing => return,
        };
        self.peer.send(data, ctx);
    }

    fn is_set_up(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        match self.state {
            State::SettingUp(Stage::Create) => self.stream(ctx),
            State::SettingUp(_) => {
                let (path, block, nodes) = (self.path, self.block, self.nodes);
                let request = ClientRequest::UpdatePipeline { path, block, nodes };
                self.ask(State::Updating, request, namenodes, ctx);
            }
            State::Copying(to) => {
                self.nodes = self.nodes.with(to);
                self.renew(namenodes, ctx);
            }
            State::Creating
            | State::Allocating
            | State::Abandoning
            | State::Streaming
            | State::AskingDatanode
            | State::AskingGeneration
            | State::Updating
            | State::Completing => {}
        }
    }

    /// Sends all that is not acknowledged.
    fn stream(&mut self, ctx: &mut Ctx<'_>) {
        self.state = State::Streaming;
        ctx.mark(STREAMING.mark());
        let packets = self.packets();
        if self.acknowledged == packets {
            return self.peer.send(Data::Packet { number: packets, bytes: 0, last: true }, ctx);
        }
        let bytes = self.block_bytes().div_ceil(u64::from(packets));
        let bytes = u32::try_from(bytes).unwrap_or(u32::MAX);
        for number in self.acknowledged..packets {
            self.peer.send(Data::Packet { number, bytes, last: false }, ctx);
        }
    }

    fn on_acknowledged(&mut self, number: u32, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        if self.state != State::Streaming {
            return;
        }
        let packets = self.packets();
        (self.acknowledged, self.recoveries) = (packets.min(number + 1), 0);
        if number == packets {
            self.end_block(namenodes, ctx);
        } else if self.acknowledged == packets {
            self.stream(ctx); // only now the last one, which has no data
        }
    }

    fn end_block(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        self.peer.close(ctx);
        self.bytes_left -= self.block_bytes();
        self.previous = Some(self.block.block);
        (self.tries, self.pauses) = (0, 0);
        if self.bytes_left == 0 {
            self.complete(namenodes, ctx);
        } else {
            self.allocate(namenodes, ctx);
        }
    }

    /// A DataNode was silent for too long.
    pub(super) fn on_silence(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        if self.ended.is_none() {
            self.fails(None, namenodes, ctx);
        }
    }

    /// Somebody in the pipeline has failed; if nobody says who, it is the first.
    fn fails(&mut self, bad: Option<ProcessId>, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        self.peer.close(ctx);
        let first = self.nodes.iter().next().unwrap_or_default();
        match self.state {
            // `nextBlockOutputStream`: another block, without that one.
            State::SettingUp(Stage::Create) => {
                self.failed = self.failed.with(bad.unwrap_or(first));
                self.tries += 1;
                if self.options.write_retries < self.tries {
                    return self.end(false, ctx);
                }
                let request =
                    ClientRequest::AbandonBlock { path: self.path, block: self.block.block };
                self.ask(State::Abandoning, request, namenodes, ctx);
            }
            State::Copying(to) => {
                self.failed = self.failed.with(to);
                self.replacements += 1;
                if self.replacements < REPLACEMENTS_MAX {
                    self.ask_datanode(namenodes, ctx);
                } else if self.options.best_effort {
                    self.renew(namenodes, ctx);
                } else {
                    self.end(false, ctx);
                }
            }
            // One thread streams and calls: it learns of that when its call has ended.
            State::Updating => self.failed_meanwhile = Some(bad.unwrap_or(first)),
            State::SettingUp(_) | State::Streaming => {
                self.recover(bad.unwrap_or(first), namenodes, ctx);
            }
            State::Creating
            | State::Allocating
            | State::Abandoning
            | State::AskingDatanode
            | State::AskingGeneration
            | State::Completing => {}
        }
    }

    /// `setupPipelineForAppendOrRecovery`: the block goes on without that one.
    fn recover(&mut self, bad: ProcessId, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        self.nodes = self.nodes.without(bad);
        self.failed = self.failed.with(bad);
        self.recoveries += 1;
        if self.nodes.is_empty() || RECOVERIES_MAX < self.recoveries {
            return self.end(false, ctx);
        }
        self.replacements = 0;
        if self.options.wants_another(self.nodes.len()) {
            self.ask_datanode(namenodes, ctx);
        } else {
            self.renew(namenodes, ctx);
        }
    }

    fn ask_datanode(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        let (existing, excluded) = (self.nodes, self.failed);
        let request = ClientRequest::GetAdditionalDatanode { existing, excluded };
        self.ask(State::AskingDatanode, request, namenodes, ctx);
    }

    /// `transfer`: one that has the block so far passes it on.
    fn copy_to(&mut self, another: ProcessId, ctx: &mut Ctx<'_>) {
        self.state = State::Copying(another);
        let nth = self.replacements as usize % self.nodes.len();
        let source = self.nodes.iter().nth(nth).expect("one is left");
        self.peer.connect(source, self.options.patience(2), ctx);
    }

    fn renew(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        let request = ClientRequest::UpdateBlockForPipeline { path: self.path };
        self.ask(State::AskingGeneration, request, namenodes, ctx);
    }
}
