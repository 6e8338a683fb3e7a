//! The HDFS client of a process that writes, recovers or reads streamed files.

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::rpc::hadoop_ipc::CallId;

use super::io::{Io, Pending, SLEEP, SOCKET_TIMEOUT, exception};
use super::lease_recovery::LeaseRecovery;
use super::reader::Reader;
use super::writer::Writer;
use crate::api::client_namenode::{ClientRequest, FilePath};
use crate::api::stream_transfer::{StreamMessage, StreamRecord, StreamTransfer};
use crate::streams::{DfsClient, Ended};

const RENEW: u32 = 0x122;
/// Half the soft limit of a lease.
const RENEW_INTERVAL: SimDuration = SimDuration::from_secs(30);

#[derive(Clone, Debug)]
pub enum StreamEvent {
    /// Progress of the operation with this key.
    File(u64, StreamOutcome),
    /// The result of a request made through [`StreamClient::hdfs`].
    Other(Ended),
}

/// Every outcome except `Opened` and `Flushed` ends the operation and frees its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StreamOutcome {
    /// The NameNode has granted the lease.
    Opened,
    /// An `hflush` or `hsync` has returned. It covers this many records since the file was opened.
    Flushed(u64),
    Closed,
    /// The file is closed, and no further flush by its old writer can succeed.
    Recovered,
    /// The records in order, without those of unreadable blocks.
    Read {
        records: Vec<StreamRecord>,
        missing_blocks: usize,
    },
    /// The exception. A failed writer leaves its file open, and records that were not reported as
    /// flushed may or may not be in it.
    Failed(&'static str),
}

#[derive(Clone, Debug)]
enum Task {
    Write(Box<Writer>),
    Recover(LeaseRecovery),
    Read(Reader),
}

#[derive(Clone, Debug)]
struct Operation {
    path: FilePath,
    pending: Pending,
    task: Task,
}

/// Adds streamed files to a [`DfsClient`]. Its timers use tag kinds 0x100 to 0x12f.
///
/// The caller gives each operation a key; reusing a key abandons the earlier operation. The owning
/// process passes on its connection events and timers, and drains [`StreamClient::poll`] at the end
/// of every step.
#[derive(Clone)]
pub struct StreamClient {
    hdfs: DfsClient,
    operations: OrdMap<u64, Operation>,
    /// The calls of operations that have ended.
    abandoned: OrdSet<CallId>,
    is_renewing: bool,
    renewal: Option<CallId>,
    events: VecDeque<StreamEvent>,
}

impl StreamClient {
    pub fn new(hdfs: DfsClient) -> StreamClient {
        let (operations, abandoned, events) = Default::default();
        StreamClient { hdfs, operations, abandoned, is_renewing: false, renewal: None, events }
    }

    /// Call when the owning process starts.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.hdfs.start(ctx);
        self.start_renewals(ctx);
    }

    /// For a process that has started [`Self::hdfs`] itself, and is about to write a stream.
    pub(crate) fn start_renewals(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_renewing, true) {
            ctx.arm(RENEW_INTERVAL, Tag::new(RENEW));
        }
    }

    /// The underlying client, for metadata calls and whole files.
    pub const fn hdfs(&mut self) -> &mut DfsClient {
        &mut self.hdfs
    }

    /// Creates a file. Records may be written and flushed without waiting for `Opened`.
    pub fn create(&mut self, key: u64, path: FilePath, ctx: &mut Ctx<'_>) {
        self.begin(key, path, ctx, |io| Task::Write(Box::new(Writer::create(io))));
    }

    /// Like `create`, but the directory must exist (`createNonRecursive`). With `fails_fast`, a
    /// broken pipeline is not recovered, as in HBase's `FanOutOneBlockAsyncDFSOutput`.
    pub fn create_log(&mut self, key: u64, path: FilePath, fails_fast: bool, ctx: &mut Ctx<'_>) {
        self.begin(key, path, ctx, |io| Task::Write(Box::new(Writer::create_log(fails_fast, io))));
    }

    /// Whether a writer's pipeline is shorter than `dfs.replication`.
    pub fn is_under_replicated(&self, key: u64) -> bool {
        let wanted = usize::from(self.hdfs.stream_options().replication);
        let task = self.operations.get(&key).map(|operation| &operation.task);
        matches!(task, Some(Task::Write(writer)) if writer.replicas() < wanted)
    }

    /// Reopens a closed file that was made by [`StreamClient::create`].
    pub fn append(&mut self, key: u64, path: FilePath, ctx: &mut Ctx<'_>) {
        self.begin(key, path, ctx, |io| Task::Write(Box::new(Writer::append(io))));
    }

    /// Buffers a record until the next flush. Like the flushes and `close`, this does nothing once
    /// the stream is closing or has failed.
    pub fn write(&mut self, key: u64, record: StreamRecord) {
        if let Some(Operation { task: Task::Write(writer), .. }) = self.operations.get_mut(&key) {
            writer.queue.write(record);
        }
    }

    /// Reports `Flushed` once every DataNode in the pipeline has the records in memory.
    pub fn hflush(&mut self, key: u64, ctx: &mut Ctx<'_>) {
        self.with_writer(key, ctx, |writer| writer.queue.flush(false));
    }

    /// Reports `Flushed` once every DataNode in the pipeline has synced the current block.
    pub fn hsync(&mut self, key: u64, ctx: &mut Ctx<'_>) {
        self.with_writer(key, ctx, |writer| writer.queue.flush(true));
    }

    /// Flushes the remaining records and closes the file.
    pub fn close(&mut self, key: u64, ctx: &mut Ctx<'_>) {
        self.with_writer(key, ctx, |writer| writer.queue.close());
    }

    /// Takes a file from its writer, which may still be running, and waits until it is closed.
    pub fn recover_lease(
        &mut self,
        key: u64,
        path: FilePath,
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.begin(key, path, ctx, |io| Task::Recover(LeaseRecovery::start(timeout, io)));
    }

    /// Reads a closed file, or what has been flushed to an open one.
    pub fn read(&mut self, key: u64, path: FilePath, ctx: &mut Ctx<'_>) {
        self.begin(key, path, ctx, |io| Task::Read(Reader::open(None, io)));
    }

    /// Reads a file of the second file system, optionally from a snapshot.
    pub(crate) fn read_source(
        &mut self,
        key: u64,
        path: FilePath,
        snapshot: Option<u64>,
        ctx: &mut Ctx<'_>,
    ) {
        self.begin(key, path, ctx, |io| {
            io.pending.is_on_source = true;
            Task::Read(Reader::open(snapshot, io))
        });
    }

    /// Like `recover_lease`, in the second file system.
    pub(crate) fn recover_source_lease(
        &mut self,
        key: u64,
        path: FilePath,
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.begin(key, path, ctx, |io| {
            io.pending.is_on_source = true;
            Task::Recover(LeaseRecovery::start(timeout, io))
        });
    }

    /// Like `read`, but omits the first `position` records.
    pub fn read_from(&mut self, key: u64, path: FilePath, position: usize, ctx: &mut Ctx<'_>) {
        self.begin(key, path, ctx, |io| Task::Read(Reader::open_at(position, io)));
    }

    /// Ends an operation without any further event. A file that was being written stays open.
    pub fn abandon(&mut self, key: u64, ctx: &mut Ctx<'_>) {
        self.step(key, ctx, |_, io| io.finish(StreamOutcome::Closed));
        self.events.retain(|event| !matches!(event, StreamEvent::File(of, _) if *of == key));
    }

    fn begin(
        &mut self,
        key: u64,
        path: FilePath,
        ctx: &mut Ctx<'_>,
        start: impl FnOnce(&mut Io<'_, '_>) -> Task,
    ) {
        self.abandon(key, ctx);
        let (mut pending, hdfs, events) = (Pending::NONE, &mut self.hdfs, &mut self.events);
        let task = start(&mut Io { key, path, pending: &mut pending, hdfs, events, ctx });
        self.operations.insert(key, Operation { path, pending, task });
    }

    fn step(&mut self, key: u64, ctx: &mut Ctx<'_>, step: impl FnOnce(&mut Task, &mut Io<'_, '_>)) {
        let Some(Operation { path, pending, task }) = self.operations.get_mut(&key) else { return };
        let (hdfs, events) = (&mut self.hdfs, &mut self.events);
        step(task, &mut Io { key, path: *path, pending, hdfs, events, ctx });
        if pending.is_finished {
            self.abandoned.extend(pending.call);
            self.operations.remove(&key);
        }
    }

    fn with_writer(&mut self, key: u64, ctx: &mut Ctx<'_>, change: impl FnOnce(&mut Writer)) {
        self.step(key, ctx, |task, io| {
            if let Task::Write(writer) = task {
                change(writer);
                writer.advance(io);
            }
        });
    }

    fn find(&self, matches: impl Fn(&Pending) -> bool) -> Option<u64> {
        self.operations.iter().find(|(_, one)| matches(&one.pending)).map(|(key, _)| *key)
    }

    /// `message` is `None` if the connection failed or timed out.
    fn on_datanode(&mut self, key: u64, message: Option<StreamMessage>, ctx: &mut Ctx<'_>) {
        self.step(key, ctx, |task, io| match task {
            _ if io.pending.conn.is_none() => {}
            Task::Write(writer) => writer.on_datanode(message.as_ref(), io),
            Task::Read(reader) => reader.on_datanode(message.as_ref(), io),
            Task::Recover(_) => {}
        });
    }

    /// Handles a connection event. Returns false if it is not this client's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let Some(key) = self.find(|pending| pending.conn == Some(conn)) else {
            return self.hdfs.on_connection(conn, event, ctx);
        };
        match event {
            ConnEvent::Message(slot) => {
                self.on_datanode(key, Some(ctx.take::<StreamTransfer>(slot)), ctx);
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.on_datanode(key, None, ctx),
            ConnEvent::Connected => self.step(key, ctx, |_, io| io.on_connected()),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        true
    }

    /// Handles a timer. Returns false if it is not this client's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        match tag.kind {
            SOCKET_TIMEOUT => self.on_datanode(tag.arg, None, ctx),
            SLEEP => self.step(tag.arg, ctx, |task, io| match task {
                Task::Write(writer) => writer.on_wake(io),
                Task::Recover(recovery) => recovery.poll(io),
                Task::Read(reader) => reader.locate(io),
            }),
            RENEW => {
                let is_writer = |one: &Operation| matches!(one.task, Task::Write(_));
                if self.renewal.is_none() && self.operations.values().any(is_writer) {
                    self.renewal = Some(self.hdfs.call(ClientRequest::RenewLease, ctx));
                }
                ctx.arm(RENEW_INTERVAL, tag);
            }
            _ => return self.hdfs.on_timer(tag, ctx),
        }
        true
    }

    /// Takes the next event.
    pub fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<StreamEvent> {
        while self.events.is_empty() {
            let ended = self.hdfs.ended(ctx)?;
            let Ended::Call(call, result) = ended else { return Some(StreamEvent::Other(ended)) };
            if self.renewal.take_if(|own| *own == call).is_some() || self.abandoned.remove(&call) {
                continue;
            }
            let Some(key) = self.find(|pending| pending.call == Some(call)) else {
                return Some(StreamEvent::Other(Ended::Call(call, result)));
            };
            self.step(key, ctx, |task, io| {
                io.pending.call = None;
                let result = result.map_err(exception);
                match task {
                    Task::Write(writer) => writer.on_namenode(result, io),
                    Task::Recover(recovery) => recovery.on_namenode(&result, io),
                    Task::Read(reader) => reader.on_namenode(result, io),
                }
            });
        }
        self.events.pop_front()
    }

    /// The name of a timer.
    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            SOCKET_TIMEOUT => Some("client socket time-out"),
            SLEEP => Some("client pause"),
            RENEW => Some("lease renewal"),
            _ => self.hdfs.tag_name(tag),
        }
    }
}
