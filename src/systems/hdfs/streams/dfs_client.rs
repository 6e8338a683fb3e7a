//! Client: the `FileSystem` of a process, with the files that it has open.
//!
//! Here: streams by the key that their owner gave them, the lease for those that are written.
//! Never here: what the files are for.
//! Modelled on: Hadoop `DFSClient`, `LeaseRenewer` (3.4.1).

use std::sync::Arc;

use super::input::{Found, Handle, InputStream, Wanted};
use super::open::{OpenStreams, Stream};
use super::output::OutputStream;
use super::peer_cache::PeerCache;
use super::{Namenodes, PAUSE, SILENCE, StreamOptions, tag_name};
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::{Failure, ProxyId, RetryInvocationHandler};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::SimDuration;
use crate::history::ContentHash;
use crate::systems::hdfs::api::client_namenode::{
    ClientNamenode, ClientRequest, ClientResponse, FilePath,
};
use crate::systems::hdfs::file_system::ClientOptions;

pub(super) const FILE_SYSTEM: ProxyId = ProxyId(0);
/// Another one: what a copy is made from, or who gets one as well.
const SOURCE: ProxyId = ProxyId(1);
/// Timers of the calls.
const CALLS: u32 = 0x110;
/// The lease is renewed, half way to its soft limit.
const RENEW: u32 = 0x102;
const RENEW_AFTER: SimDuration = SimDuration::from_secs(30);

/// What is over.
#[derive(Clone, Debug)]
pub enum Ended {
    /// The stream of that key: whether all of it is written, or what a reader has found.
    Stream(u64, Found),
    /// A call that is no stream's.
    Call(CallId, Result<ClientResponse, Failure>),
}

/// A process's way to HDFS. Its timers have kinds from 0x100 on.
#[derive(Clone)]
pub struct DfsClient {
    options: ClientOptions,
    source: Option<ClientOptions>,
    stream_options: Arc<StreamOptions>,
    calls: RetryInvocationHandler<ClientNamenode>,
    open: OpenStreams,
    /// Of each file system.
    renewals: [Option<CallId>; 2],
    /// File systems that are closed after one call, and the last one that was made.
    brief: OrdMap<CallId, ProxyId>,
    last: ProxyId,
    peers: PeerCache,
    /// Files that stay open once they were read; none: each reader opens its own.
    handles: Option<OrdMap<FilePath, Handle>>,
}

impl DfsClient {
    /// A client that has not started.
    pub fn new(options: ClientOptions, stream_options: StreamOptions) -> DfsClient {
        DfsClient {
            options,
            source: None,
            stream_options: Arc::new(stream_options),
            calls: RetryInvocationHandler::new(CALLS),
            open: OpenStreams::default(),
            renewals: [None; 2],
            brief: OrdMap::new(),
            last: SOURCE,
            peers: PeerCache::default(),
            handles: None,
        }
    }

    /// The same, whose files stay open once they were read.
    #[must_use]
    pub fn with_handles(self) -> DfsClient {
        DfsClient { handles: Some(OrdMap::new()), ..self }
    }

    /// The same with a second file system, to copy from.
    #[must_use]
    pub fn with_source(self, source: ClientOptions) -> DfsClient {
        DfsClient { source: Some(source), ..self }
    }

    /// The same, which asks all NameNodes at once.
    #[must_use]
    pub fn with_hedging(self) -> DfsClient {
        DfsClient { options: self.options.hedging(), ..self }
    }

    /// The process has started.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.calls.open(FILE_SYSTEM, self.options.proxy(FILE_SYSTEM, ctx));
        if let Some(source) = &self.source {
            self.calls.open(SOURCE, source.proxy(SOURCE, ctx));
        }
        ctx.arm(RENEW_AFTER, Tag::new(RENEW));
    }

    /// From now on no read seeks an observer: an audit asks what is there, not what one has seen.
    pub fn disable_observer_reads(&mut self) {
        self.calls.disable_observer_reads();
    }

    /// Asks the NameNodes for something that needs no DataNode.
    pub fn call(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.calls.invoke(FILE_SYSTEM, request.class(), request, ctx)
    }

    /// The same by a file system of its own, which has to find the active NameNode first.
    pub fn call_afresh(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.last.0 += 1;
        self.calls.open(self.last, self.options.proxy(self.last, ctx));
        let call = self.calls.invoke(self.last, request.class(), request, ctx);
        self.brief.insert(call, self.last);
        call
    }

    /// The same of the source's NameNodes.
    pub fn call_source(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.calls.invoke(SOURCE, request.class(), request, ctx)
    }

    /// Writes a file of the configured size to the source.
    pub fn write_source(&mut self, key: u64, file: (FilePath, ContentHash), ctx: &mut Ctx<'_>) {
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: SOURCE };
        let stream = OutputStream::open(&self.stream_options, key, file, namenodes, ctx);
        self.open.insert(key, Stream::Output(stream));
    }

    /// Reads a file of the source whole, as it is or as it was in a snapshot.
    pub fn read_source(
        &mut self,
        key: u64,
        snapshot: Option<u64>,
        (path, content): (FilePath, ContentHash),
        ctx: &mut Ctx<'_>,
    ) {
        let wanted = Wanted { path, snapshot, content };
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: SOURCE };
        let stream = InputStream::open(&self.stream_options, (key, false), wanted, namenodes, ctx);
        self.open.insert(key, Stream::Input(stream));
    }

    /// Reads a file whole as it was in a snapshot.
    pub fn read_snapshot(
        &mut self,
        key: u64,
        snapshot: u64,
        (path, content): (FilePath, ContentHash),
        ctx: &mut Ctx<'_>,
    ) {
        let wanted = Wanted { path, snapshot: Some(snapshot), content };
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
        let stream = InputStream::open(&self.stream_options, (key, true), wanted, namenodes, ctx);
        self.open.insert(key, Stream::Input(stream));
    }

    /// Writes a file of the configured size.
    pub fn write(&mut self, key: u64, file: (FilePath, ContentHash), ctx: &mut Ctx<'_>) {
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
        let stream = OutputStream::open(&self.stream_options, key, file, namenodes, ctx);
        self.open.insert(key, Stream::Output(stream));
    }

    /// Reads a file whole. An auditor does not wait for DataNodes that may come back.
    pub fn read(
        &mut self,
        (key, is_audit): (u64, bool),
        (path, content): (FilePath, ContentHash),
        ctx: &mut Ctx<'_>,
    ) {
        let wanted = Wanted { path, snapshot: None, content };
        let handle = self.handles.as_ref().and_then(|handles| handles.get(&path).cloned());
        let options = &self.stream_options;
        let stream = match handle {
            Some(handle) => {
                InputStream::reopen(options, key, (wanted, handle), &mut self.peers, ctx)
            }
            None => {
                let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
                InputStream::open(options, (key, is_audit), wanted, namenodes, ctx)
            }
        };
        self.open.insert(key, Stream::Input(stream));
    }

    /// An event of a connection. `false`: it is not one of these.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
        if let Some(key) = self.open.talking_over(conn) {
            self.open.step(key, |stream| match stream {
                Stream::Output(stream) => stream.on_connection(event, namenodes, ctx),
                Stream::Input(stream) => stream.on_connection(event, &mut self.peers, ctx),
            });
        } else if !self.calls.on_connection(conn, event, ctx) {
            self.peers.forget(conn);
            return false;
        }
        true
    }

    /// `false`: the timer is not one of these.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        match tag.kind {
            RENEW => {
                for (renewal, proxy) in self.renewals.iter_mut().zip([FILE_SYSTEM, SOURCE]) {
                    let is_open = self.open.iter().any(|stream| match stream {
                        Stream::Output(stream) => stream.file_system() == proxy,
                        Stream::Input(_) => false,
                    });
                    if renewal.is_none() && is_open {
                        let request = ClientRequest::RenewLease;
                        let call = self.calls.invoke(proxy, request.class(), request, ctx);
                        *renewal = Some(call);
                    }
                }
                ctx.arm(RENEW_AFTER, Tag::new(RENEW));
            }
            SILENCE | PAUSE => {
                let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
                let is_pause = tag.kind == PAUSE;
                self.open.step(tag.arg, |stream| match stream {
                    Stream::Output(stream) if is_pause => stream.on_pause_over(namenodes, ctx),
                    Stream::Input(stream) if is_pause => stream.on_pause_over(namenodes, ctx),
                    Stream::Output(stream) => stream.on_silence(namenodes, ctx),
                    Stream::Input(stream) => stream.on_silence(&mut self.peers, ctx),
                });
            }
            _ => return self.calls.on_timer(tag, ctx),
        }
        true
    }

    /// The next thing that is over.
    pub fn ended(&mut self, ctx: &mut Ctx<'_>) -> Option<Ended> {
        while let Some(finished) = self.calls.finished() {
            let (call, result) = (finished.call, finished.result);
            self.brief.remove(&call).into_iter().for_each(|proxy| self.calls.close(proxy));
            let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
            let renewal = self.renewals.iter_mut().find(|renewal| **renewal == Some(call));
            if let Some(renewal) = renewal {
                *renewal = None;
            } else if let Some(key) = self.open.calling(call) {
                self.open.step(key, |stream| match stream {
                    Stream::Output(stream) => stream.on_called(&result, namenodes, ctx),
                    Stream::Input(stream) => stream.on_called(&result, &mut self.peers, ctx),
                });
            } else {
                return Some(Ended::Call(call, result));
            }
        }
        let (key, found, stream) = self.open.take_ended()?;
        if let Stream::Input(stream) = *stream
            && let Some(handles) = &mut self.handles
        {
            let (path, handle) = stream.into_handle();
            if found == Found::Content {
                handles.insert(path, handle);
            } else {
                handles.remove(&path);
            }
        }
        Some(Ended::Stream(key, found))
    }

    /// The name of a timer.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            RENEW => Some("lease renewal"),
            _ => tag_name(tag.kind).or_else(|| self.calls.tag_name(tag)),
        }
    }
}
