//! A process's HDFS `FileSystem`: its open streams, NameNode calls and lease renewal.
//!
//! Upstream: Hadoop `DFSClient`, `LeaseRenewer` (3.4.1).

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::ContentHash;
use hadr_core::rpc::hadoop_ipc::CallId;
use hadr_core::rpc::retry::{Failure, ProxyId, RetryInvocationHandler};

use super::input::{Found, Handle, InputStream, ReadTarget};
use super::open::{OpenStreams, Stream};
use super::output::OutputStream;
use super::peer_cache::PeerCache;
use super::{BACKOFF, Namenodes, SOCKET_TIMEOUT, StreamOptions, tag_name};
use crate::api::client_namenode::{ClientNamenode, ClientRequest, ClientResponse, FilePath};
use crate::file_system::ClientOptions;

pub(super) const FILE_SYSTEM: ProxyId = ProxyId(0);
/// The second file system: a DistCp source or the other dual-ingest site.
const SOURCE: ProxyId = ProxyId(1);
/// RPC timers.
const CALLS: u32 = 0x110;
/// Renews the lease at half the soft limit.
const RENEW: u32 = 0x102;
const RENEW_INTERVAL: SimDuration = SimDuration::from_secs(30);

/// A completed stream or call.
#[derive(Clone, Debug)]
pub enum Ended {
    /// The stream's key and the result of its read or write.
    Stream(u64, Found),
    /// A call that does not belong to a stream.
    Call(CallId, Result<ClientResponse, Failure>),
}

/// An HDFS client embedded in a process. Its timers use tag kinds from 0x100.
#[derive(Clone)]
pub struct DfsClient {
    options: ClientOptions,
    source: Option<ClientOptions>,
    stream_options: Arc<StreamOptions>,
    calls: RetryInvocationHandler<ClientNamenode>,
    open: OpenStreams,
    /// The pending lease renewal of each file system.
    renewals: [Option<CallId>; 2],
    /// File systems to close when their only call completes.
    one_shot_proxies: OrdMap<CallId, ProxyId>,
    last_proxy: ProxyId,
    peers: PeerCache,
    /// The file handle cache, or `None` if each read opens the file again.
    handles: Option<OrdMap<FilePath, Handle>>,
    was_empty: bool,
}

impl DfsClient {
    pub fn new(options: ClientOptions, stream_options: StreamOptions) -> DfsClient {
        DfsClient {
            options,
            source: None,
            stream_options: Arc::new(stream_options),
            calls: RetryInvocationHandler::new(CALLS),
            open: OpenStreams::default(),
            renewals: [None; 2],
            one_shot_proxies: OrdMap::new(),
            last_proxy: SOURCE,
            peers: PeerCache::default(),
            handles: None,
            was_empty: false,
        }
    }

    /// Keeps files open after they have been read.
    #[must_use]
    pub fn with_handles(self) -> DfsClient {
        DfsClient { handles: Some(OrdMap::new()), ..self }
    }

    /// Adds a second file system, used by the `*_source` methods.
    #[must_use]
    pub fn with_source(self, source: ClientOptions) -> DfsClient {
        DfsClient { source: Some(source), ..self }
    }

    /// Sends requests to all NameNodes in parallel.
    #[must_use]
    pub fn with_hedging(self) -> DfsClient {
        DfsClient { options: self.options.hedging(), ..self }
    }

    pub(crate) fn stream_options(&self) -> &StreamOptions {
        &self.stream_options
    }

    /// Call when the owning process starts.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.calls.open(FILE_SYSTEM, self.options.proxy(FILE_SYSTEM, ctx));
        if let Some(source) = &self.source {
            self.calls.open(SOURCE, source.proxy(SOURCE, ctx));
        }
        ctx.arm(RENEW_INTERVAL, Tag::new(RENEW));
    }

    /// Sends all further reads to the active, since an audit needs the latest state.
    pub fn disable_observer_reads(&mut self) {
        self.calls.disable_observer_reads();
    }

    /// Sends a metadata request to the NameNodes.
    pub fn call(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.calls.invoke(FILE_SYSTEM, request.class(), request, ctx)
    }

    /// Like `call`, but uses a new file system, which must first locate the active NameNode.
    pub fn call_with_new_proxy(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.last_proxy.0 += 1;
        self.calls.open(self.last_proxy, self.options.proxy(self.last_proxy, ctx));
        let call = self.calls.invoke(self.last_proxy, request.class(), request, ctx);
        self.one_shot_proxies.insert(call, self.last_proxy);
        call
    }

    /// Like `call`, on the source file system.
    pub fn call_source(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.calls.invoke(SOURCE, request.class(), request, ctx)
    }

    /// Writes a file of the configured size to the source.
    pub fn write_source(&mut self, key: u64, file: (FilePath, ContentHash), ctx: &mut Ctx<'_>) {
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: SOURCE };
        let stream = OutputStream::open(&self.stream_options, key, file, namenodes, ctx);
        self.open.insert(key, Stream::Output(stream));
    }

    /// Reads a whole file from the source, optionally from a snapshot.
    pub fn read_source(
        &mut self,
        key: u64,
        snapshot: Option<u64>,
        (path, content): (FilePath, ContentHash),
        ctx: &mut Ctx<'_>,
    ) {
        let wanted = ReadTarget { path, snapshot, content };
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: SOURCE };
        let stream = InputStream::open(&self.stream_options, (key, false), wanted, namenodes, ctx);
        self.open.insert(key, Stream::Input(stream));
    }

    /// Reads a whole file from a snapshot.
    pub fn read_snapshot(
        &mut self,
        key: u64,
        snapshot: u64,
        (path, content): (FilePath, ContentHash),
        ctx: &mut Ctx<'_>,
    ) {
        let wanted = ReadTarget { path, snapshot: Some(snapshot), content };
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

    /// Reads a whole file. An audit read does not wait for DataNodes to recover.
    pub fn read(
        &mut self,
        (key, is_audit): (u64, bool),
        (path, content): (FilePath, ContentHash),
        ctx: &mut Ctx<'_>,
    ) {
        let wanted = ReadTarget { path, snapshot: None, content };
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

    /// Handles a connection event. Returns false if it is not this client's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
        if let Some(key) = self.open.key_for_connection(conn) {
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

    /// Handles a timer. Returns false if it is not this client's.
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
                ctx.arm(RENEW_INTERVAL, Tag::new(RENEW));
            }
            SOCKET_TIMEOUT | BACKOFF => {
                let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
                let is_pause = tag.kind == BACKOFF;
                self.open.step(tag.arg, |stream| match stream {
                    Stream::Output(stream) if is_pause => stream.on_backoff_elapsed(namenodes, ctx),
                    Stream::Input(stream) if is_pause => stream.on_backoff_elapsed(namenodes, ctx),
                    Stream::Output(stream) => stream.on_socket_timeout(namenodes, ctx),
                    Stream::Input(stream) => stream.on_socket_timeout(&mut self.peers, ctx),
                });
            }
            _ => return self.calls.on_timer(tag, ctx),
        }
        true
    }

    /// Takes the next completed stream or call.
    pub fn ended(&mut self, ctx: &mut Ctx<'_>) -> Option<Ended> {
        while let Some(finished) = self.calls.finished() {
            let (call, result) = (finished.call, finished.result);
            self.one_shot_proxies
                .remove(&call)
                .into_iter()
                .for_each(|proxy| self.calls.close(proxy));
            let namenodes = &mut Namenodes { calls: &mut self.calls, proxy: FILE_SYSTEM };
            let renewal = self.renewals.iter_mut().find(|renewal| **renewal == Some(call));
            if let Some(renewal) = renewal {
                *renewal = None;
            } else if let Some(key) = self.open.key_for_call(call) {
                self.open.step(key, |stream| match stream {
                    Stream::Output(stream) => stream.on_response(&result, namenodes, ctx),
                    Stream::Input(stream) => stream.on_response(&result, &mut self.peers, ctx),
                });
            } else {
                return Some(Ended::Call(call, result));
            }
        }
        let (key, found, stream) = self.open.take_finished()?;
        self.was_empty = matches!(&*stream, Stream::Input(stream) if stream.is_empty);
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

    /// Whether the stream that ended last was a read of a file without blocks.
    pub(crate) const fn was_empty(&self) -> bool {
        self.was_empty
    }

    /// The name of a timer.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            RENEW => Some("lease renewal"),
            _ => tag_name(tag.kind).or_else(|| self.calls.tag_name(tag)),
        }
    }
}
