//! Input: one file read from whoever has its blocks.
//!
//! Here: the order of DataNodes, and when a reader asks the NameNode again.
//! Never here: who is near (the NameNode).
//! Modelled on: Hadoop `DFSInputStream.blockSeekTo/chooseDataNode/refetchLocations` (3.4.1).

use std::sync::Arc;

use super::dfs_client::FILE_SYSTEM;
use super::peer::{Heard, Peer};
use super::peer_cache::PeerCache;
use super::{Namenodes, PAUSE, StreamOptions, content_of_block};
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::{Failure, ProxyId};
use crate::engine::ctx::Ctx;
use crate::engine::dice::{self, below};
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::SimDuration;
use crate::history::ContentHash;
use crate::mutation;
use crate::systems::hdfs::api::client_namenode::{
    ClientRequest, ClientResponse, FilePath, LocatedBlock,
};
use crate::systems::hdfs::api::data_transfer::{Data, DataTransfer, Nodes, PoolBlock};

/// `dfs.client.cached.conn.retry`
const CACHED_TRIES: u32 = 3;

const PAUSE_OF_READER: dice::Purpose = dice::Purpose::named("hdfs-client/refetch-pause");

/// What a reader finds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Found {
    /// The content that was expected.
    Content,
    /// Nothing, or something else.
    Absent,
    /// Nobody tells.
    Unknown,
}

/// What a stream that stays open knows: where the blocks are, and who of them does not answer.
#[derive(Clone, Debug)]
pub(super) struct Handle {
    blocks: Vec<LocatedBlock>,
    dead: Nodes,
}

/// A file that is opened, and what a reader expects there.
#[derive(Clone, Copy, Debug)]
pub(super) struct Wanted {
    pub(super) path: FilePath,
    /// As it was then; none: as it is.
    pub(super) snapshot: Option<u64>,
    pub(super) content: ContentHash,
}

impl Wanted {
    const fn request(self) -> ClientRequest {
        ClientRequest::GetBlockLocations { path: self.path, snapshot: self.snapshot }
    }
}

/// A file that is being read.
#[derive(Clone, Debug)]
pub(super) struct InputStream {
    options: Arc<StreamOptions>,
    file_system: ProxyId,
    wanted: Wanted,
    /// An auditor does not wait for DataNodes that may come back.
    is_audit: bool,
    peer: Peer,
    number: u64,
    call: Option<CallId>,
    blocks: Vec<LocatedBlock>,
    at: usize,
    /// Bytes that it has of that block.
    offset: u64,
    node: ProcessId,
    /// The connection is an earlier reader's: it may be stale, which says nothing of the DataNode.
    is_cached: bool,
    cached_tries: u32,
    dead: Nodes,
    failures: u64,
    ended: Option<Found>,
}

impl InputStream {
    /// Begins with the question where the blocks are.
    pub(super) fn open(
        options: &Arc<StreamOptions>,
        number: (u64, bool),
        wanted: Wanted,
        namenodes: &mut Namenodes<'_>,
        ctx: &mut Ctx<'_>,
    ) -> InputStream {
        let call = Some(namenodes.ask(wanted.request(), ctx));
        let file_system = namenodes.proxy;
        InputStream { call, file_system, ..InputStream::new(options, number, wanted) }
    }

    fn new(
        options: &Arc<StreamOptions>,
        (number, is_audit): (u64, bool),
        wanted: Wanted,
    ) -> InputStream {
        InputStream {
            options: Arc::clone(options),
            file_system: FILE_SYSTEM,
            wanted,
            is_audit,
            peer: Peer::new(number),
            number,
            call: None,
            blocks: Vec::new(),
            at: 0,
            offset: 0,
            node: ProcessId::default(),
            is_cached: false,
            cached_tries: 0,
            dead: Nodes::default(),
            failures: 0,
            ended: None,
        }
    }

    /// Reads from the beginning what was open already: the NameNode is not asked.
    pub(super) fn reopen(
        options: &Arc<StreamOptions>,
        number: u64,
        (wanted, Handle { blocks, dead }): (Wanted, Handle),
        cache: &mut PeerCache,
        ctx: &mut Ctx<'_>,
    ) -> InputStream {
        let mut stream = InputStream::new(options, (number, false), wanted);
        (stream.blocks, stream.dead) = (blocks, dead);
        stream.read(cache, ctx);
        stream
    }

    /// Its file, and what it can be opened again with.
    pub(super) fn into_handle(self) -> (FilePath, Handle) {
        (self.wanted.path, Handle { blocks: self.blocks, dead: self.dead })
    }

    /// What it has found; none: it is not over.
    pub(super) const fn ended(&self) -> Option<Found> {
        self.ended
    }

    fn end(&mut self, found: Found, ctx: &mut Ctx<'_>) {
        self.peer.close(ctx);
        self.ended = Some(found);
    }

    /// Its call to the NameNodes, and its connection to a DataNode.
    pub(super) const fn awaits(&self) -> (Option<CallId>, Option<Conn>) {
        (self.call, self.peer.conn())
    }

    /// Its call has ended.
    pub(super) fn on_called(
        &mut self,
        result: &Result<ClientResponse, Failure>,
        cache: &mut PeerCache,
        ctx: &mut Ctx<'_>,
    ) {
        self.call = None;
        match result {
            Ok(ClientResponse::Locations(Some(blocks))) if self.at < blocks.len() => {
                self.blocks.clone_from(blocks);
                self.read(cache, ctx);
            }
            Ok(ClientResponse::Locations(_)) => self.end(Found::Absent, ctx),
            Ok(_) | Err(_) => self.end(Found::Unknown, ctx),
        }
    }

    /// `chooseDataNode`.
    fn read(&mut self, cache: &mut PeerCache, ctx: &mut Ctx<'_>) {
        let nodes = self.blocks[self.at].nodes;
        if let Some(node) = nodes.iter().find(|node| !self.dead.contains(*node)) {
            (self.node, self.cached_tries) = (node, 0);
            return self.begin(cache, ctx);
        }
        if self.options.acquire_failures_max <= self.failures || (self.is_audit && nodes.is_empty())
        {
            return self.end(Found::Absent, ctx); // BlockMissingException
        }
        let window = self.options.retry_window;
        let ordinal = self.number << 32 | u64::from(self.wanted.path.name.to_le_bytes()[0]);
        let word = ctx.dice(PAUSE_OF_READER, ordinal << 8 | self.failures).first();
        let drawn = below(word, window.times(self.failures + 1).as_nanos().max(1));
        let pause = window.times(self.failures).saturating_add(SimDuration::from_nanos(drawn));
        self.failures += 1;
        ctx.arm(pause, Tag::with(PAUSE, self.number));
    }

    /// `BlockReaderFactory.nextTcpPeer`.
    fn begin(&mut self, cache: &mut PeerCache, ctx: &mut Ctx<'_>) {
        let may_reuse = self.cached_tries < CACHED_TRIES;
        let cached = if may_reuse { cache.get(self.node, ctx) } else { None };
        self.is_cached = cached.is_some();
        let patience = self.options.patience(0);
        match cached {
            Some(conn) => {
                self.cached_tries += 1;
                self.peer.adopt(conn, patience.1, ctx);
                self.ask(ctx);
            }
            None => self.peer.connect(self.node, patience, ctx),
        }
    }

    fn ask(&self, ctx: &mut Ctx<'_>) {
        let LocatedBlock { pool, block, generation, .. } = self.blocks[self.at];
        self.peer.send(
            Data::Read { block: PoolBlock { pool, block }, generation, offset: self.offset },
            ctx,
        );
    }

    /// `refetchLocations`: all DataNodes get another chance.
    pub(super) fn on_pause_over(&mut self, namenodes: &mut Namenodes<'_>, ctx: &mut Ctx<'_>) {
        if self.ended.is_none() {
            self.dead = Nodes::default();
            namenodes.proxy = self.file_system;
            self.call = Some(namenodes.ask(self.wanted.request(), ctx));
        }
    }

    /// An event of its connection.
    pub(super) fn on_connection(
        &mut self,
        event: ConnEvent,
        cache: &mut PeerCache,
        ctx: &mut Ctx<'_>,
    ) {
        match self.peer.hear(event, ctx) {
            Heard::Connected => self.ask(ctx),
            Heard::Said(slot) => match ctx.take::<DataTransfer>(slot) {
                Data::Content { bytes: 0, more: true, .. } => self.is_cached = false,
                Data::Content { bytes, more: true, .. } => {
                    (self.offset, self.is_cached) = (self.offset + u64::from(bytes), false);
                    self.ask(ctx);
                }
                Data::Content { content: Some(content), .. } => self.has_read(content, cache, ctx),
                Data::Content { content: None, .. } => self.fails(cache, ctx),
                Data::Write(_)
                | Data::Transfer { .. }
                | Data::SetUp { .. }
                | Data::Packet { .. }
                | Data::Ack { .. }
                | Data::Read { .. } => {}
            },
            Heard::Lost => self.fails(cache, ctx),
            Heard::Nothing => {}
        }
    }

    fn has_read(&mut self, content: ContentHash, cache: &mut PeerCache, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.peer.release(ctx) {
            cache.put(self.node, conn, ctx);
        }
        (self.at, self.offset, self.failures) = (self.at + 1, 0, 0);
        let is_last = self.at == self.blocks.len();
        if content != content_of_block(self.wanted.content, is_last) {
            self.end(Found::Absent, ctx);
        } else if is_last {
            self.end(Found::Content, ctx);
        } else {
            self.read(cache, ctx);
        }
    }

    /// A DataNode was silent for too long.
    pub(super) fn on_silence(&mut self, cache: &mut PeerCache, ctx: &mut Ctx<'_>) {
        if self.ended.is_none() {
            self.fails(cache, ctx);
        }
    }

    /// `addToLocalDeadNodes`: the next one, unless only a connection was stale.
    fn fails(&mut self, cache: &mut PeerCache, ctx: &mut Ctx<'_>) {
        self.peer.close(ctx);
        if self.is_cached {
            return self.begin(cache, ctx);
        }
        if !mutation!("datanodes/no-dead-node-list") {
            self.dead = self.dead.with(self.node);
        }
        self.read(cache, ctx);
    }
}
