//! Dual ingest: a writer queues each of its files for a second site and resolves name conflicts
//! there.
//!
//! This resembles Flume's replicating channel selector with one channel and HDFS sink per site.
//! Conflicts arise as in two writable databases whose counters collide. The queue is in memory and
//! is lost if the writer crashes.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{ContentHash, HistoryEvent, OpId, Position, ResourceName, ServiceName};
use hadr_core::model::{EventSpec, Operation};
use hadr_core::rpc::hadoop_ipc::CallId;
use hadr_core::rpc::retry::Failure;
use hadr_core::{key_table, mutation};

use super::api::client_namenode::{ClientRequest, ClientResponse, FilePath};
use super::restore::File;
use super::streams::{DfsClient, Found};
use crate::keys::HADOOP_3_4;

key_table! {
    /// Second nameservice to which workload clients write every file.
    HADR_DUAL_INGEST_OTHER: &'static str {
        name: "hadr.dual-ingest.other",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/dual-ingest",
    }
    /// How file name conflicts between sites are handled: `own-paths` (one directory per writer),
    /// `last-writer-wins`, or `reject` (each site keeps its own file).
    HADR_DUAL_INGEST_CONFLICTS: &'static str {
        name: "hadr.dual-ingest.conflicts",
        unit: Plain,
        default: &[(HADOOP_3_4, "own-paths")],
        sweep: ("own-paths", "last-writer-wins"),
        mechanism: "hdfs/dual-ingest",
    }
    /// How long a write waits for its second copy (seconds). After a timeout, writes do not wait
    /// until the second nameservice has caught up. 0 means asynchronous.
    HADR_DUAL_INGEST_SYNC_TIMEOUT: SimDuration {
        name: "hadr.dual-ingest.sync-timeout",
        unit: Secs,
        default: &[(HADOOP_3_4, SimDuration::ZERO)],
        sweep: (SimDuration::ZERO, SimDuration::from_secs(60)),
        mechanism: "hdfs/dual-ingest",
    }
}

pub const OVERWRITES: EventSpec = EventSpec {
    name: "dual-ingest/overwrites",
    phrase: "overwrote an older version of file {0} at the other site",
    headline: false,
};
pub const DISCARDED: EventSpec = EventSpec {
    name: "dual-ingest/gives-way",
    phrase: "discarded file {0} because the other site has a newer version",
    headline: false,
};
pub const REFUSED: EventSpec = EventSpec {
    name: "dual-ingest/refused",
    phrase: "could not write file {0} to the other site (name conflict)",
    headline: false,
};

/// The directory shared by writers at all sites, outside the range of per-client directories.
const SHARED: u64 = 1 << 33;
/// Low bits of the content value, identifying the writer and operation. The rest is wall-clock time
/// in ms.
const WRITER_BITS: u32 = 24;

/// Applies when the other site is unreachable or the file is open there.
const RETRY_DELAY: SimDuration = SimDuration::from_secs(10);
/// A file still open after this many checks is treated as left over from a failed write.
const MAX_CHECKS: u32 = 6;

/// The policy for file names that both sites may assign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conflicts {
    /// Each writer has its own paths, so names never conflict.
    OwnPaths,
    /// The later write wins, by the writers' clocks.
    LastWriterWins,
    /// The second write is rejected.
    Reject,
}

impl Conflicts {
    /// Parses a value of `hadr.dual-ingest.conflicts`.
    pub fn named(name: &str) -> Option<Conflicts> {
        match name {
            "own-paths" => Some(Conflicts::OwnPaths),
            "last-writer-wins" => Some(Conflicts::LastWriterWins),
            "reject" => Some(Conflicts::Reject),
            _ => None,
        }
    }
}

/// The state of the file at the head of the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Checking(CallId),
    Deleting(CallId),
    Writing,
    /// Reading an existing file to verify that it is complete.
    Verifying,
    BackingOff,
}

/// One writer's replication queue for the other site.
#[derive(Clone, Debug)]
pub struct DualIngest {
    conflicts: Conflicts,
    service: ServiceName,
    /// The history resource for the shared file names.
    names: ResourceName,
    /// The last sequential name tried.
    last: u64,
    /// Files with sequential names.
    numbered: OrdMap<OpId, File>,
    queue: VecDeque<(OpId, File)>,
    step: Option<Step>,
    checks: u32,
    sync_timeout: SimDuration,
    /// Writes that wait for their second copy, with their threads.
    held: VecDeque<(usize, Operation)>,
    /// A write timed out, and the queue has not been empty since.
    is_degraded: bool,
}

impl DualIngest {
    /// The key of its stream.
    pub(super) const STREAM: u64 = 1 << 17;
    /// Timer kind.
    pub(super) const RETRY: u32 = 3;
    /// Timer kind. The argument is the operation.
    pub(super) const SYNC_TIMEOUT: u32 = 7;

    pub const fn new(
        conflicts: Conflicts,
        service: ServiceName,
        names: ResourceName,
    ) -> DualIngest {
        DualIngest {
            conflicts,
            service,
            names,
            last: 0,
            numbered: OrdMap::new(),
            queue: VecDeque::new(),
            step: None,
            checks: 0,
            sync_timeout: SimDuration::ZERO,
            held: VecDeque::new(),
            is_degraded: false,
        }
    }

    pub(super) fn with_sync_timeout(self, sync_timeout: SimDuration) -> DualIngest {
        DualIngest { sync_timeout, ..self }
    }

    pub(super) fn is_asynchronous(&self) -> bool {
        self.sync_timeout.is_zero()
    }

    /// Holds back the acknowledgement of a queued write. Returns `false` if it need not wait.
    pub(super) fn hold(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) -> bool {
        let waits = !self.is_asynchronous() && !self.is_degraded;
        if waits {
            self.held.push_back((thread, operation));
            ctx.arm(self.sync_timeout, Tag::with(Self::SYNC_TIMEOUT, operation.op.0));
        }
        waits
    }

    pub(super) fn on_sync_timeout(&mut self, op: OpId) {
        self.is_degraded |= self.held.iter().any(|(_, held)| held.op == op);
    }

    /// Returns the next held write that may be acknowledged.
    pub(super) fn release(&mut self) -> Option<(usize, Operation)> {
        let (_, oldest) = self.held.front()?;
        let is_copied = self.queue.iter().all(|(op, _)| *op != oldest.op);
        if is_copied || self.is_degraded { self.held.pop_front() } else { None }
    }

    /// Whether files get sequential names, which can conflict.
    pub(super) fn uses_shared_names(&self) -> bool {
        self.conflicts != Conflicts::OwnPaths
    }

    /// Assigns the next sequential name, unless the policy is `OwnPaths`. The content starts with a
    /// timestamp, so a later write compares greater.
    pub(super) fn assign_name(&mut self, op: OpId, ctx: &Ctx<'_>) {
        if self.uses_shared_names() {
            self.last += 1;
            let millis = ctx.now().wall.as_nanos() / 1_000_000;
            let writer = u64::from(ctx.me().0) << 12 | op.0 & 0xfff;
            let content = ContentHash(millis << WRITER_BITS | writer & ((1 << WRITER_BITS) - 1));
            self.numbered.insert(op, (FilePath { directory: SHARED, name: self.last }, content));
        }
    }

    /// The file assigned to `op`, or `None` if it uses the writer's own path.
    pub(super) fn file_of(&self, op: OpId) -> Option<File> {
        self.numbered.get(&op).copied()
    }

    /// Queues a file that the local site has stored.
    pub(super) fn enqueue(&mut self, file: (OpId, File), hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        if !mutation!("sites/no-dual-ingest") {
            self.queue.push_back(file);
        }
        if self.step.is_none() {
            self.check_remote(hdfs, ctx);
        }
    }

    pub(super) fn check_remote(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.step = self.queue.front().map(|(_, (path, _))| {
            let request = ClientRequest::GetFileInfo { path: *path };
            Step::Checking(hdfs.call_source(request, ctx))
        });
    }

    fn done(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.queue.pop_front();
        self.checks = 0;
        self.is_degraded &= !self.queue.is_empty();
        self.check_remote(hdfs, ctx);
    }

    fn pause(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(RETRY_DELAY, Tag::new(Self::RETRY));
        self.step = Some(Step::BackingOff);
    }

    /// Handles a completed call, ignoring unrelated ones.
    pub(super) fn on_response(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some((op, (path, content))) = self.queue.front().copied() else { return };
        match (self.step, result) {
            (Some(Step::Checking(pending)), Ok(ClientResponse::FileInfo(existing)))
                if pending == call =>
            {
                match existing {
                    None => self.write(hdfs, ctx),
                    Some(existing) if existing.hash() == Some(content) => {
                        hdfs.read_source(Self::STREAM, None, (path, content), ctx);
                        self.step = Some(Step::Verifying);
                    }
                    Some(existing) if existing.is_open && self.checks < MAX_CHECKS => {
                        self.checks += 1;
                        self.pause(ctx);
                    }
                    Some(existing) if existing.is_open => self.delete(path, hdfs, ctx),
                    Some(existing) => {
                        let has_lower_hash = existing.hash().is_some_and(|hash| hash < content);
                        self.resolve_conflict((op, path), has_lower_hash, hdfs, ctx)
                    }
                }
            }
            (Some(Step::Deleting(pending)), Ok(_)) if pending == call => self.write(hdfs, ctx),
            (Some(Step::Checking(pending) | Step::Deleting(pending)), _) if pending == call => {
                self.pause(ctx);
            }
            (Some(_) | None, _) => {}
        }
    }

    fn resolve_conflict(
        &mut self,
        (op, path): (OpId, FilePath),
        is_later: bool,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        ctx.record(HistoryEvent::Collided { resource: self.names, position: Position(path.name) });
        let mut record = |event: EventSpec| {
            ctx.record(HistoryEvent::Noted {
                name: event.event_name(),
                fields: [path.name, 0, 0, 0],
            });
        };
        match (self.conflicts, is_later) {
            (Conflicts::LastWriterWins, true) => {
                record(OVERWRITES);
                return self.delete(path, hdfs, ctx);
            }
            (Conflicts::LastWriterWins, false) => record(DISCARDED),
            (Conflicts::Reject | Conflicts::OwnPaths, _) => {
                record(REFUSED);
                ctx.record(HistoryEvent::Found { service: self.service, op, parts: 1, of: 2 });
            }
        }
        self.done(hdfs, ctx);
    }

    fn delete(&mut self, path: FilePath, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.step = Some(Step::Deleting(hdfs.call_source(ClientRequest::Delete { path }, ctx)));
    }

    fn write(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        if let Some((_, file)) = self.queue.front() {
            hdfs.write_source(Self::STREAM, *file, ctx);
            self.step = Some(Step::Writing);
        }
    }

    pub(super) fn on_stream(&mut self, found: Found, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        let first = self.queue.front().map(|(_, (path, _))| *path);
        match (self.step, found) {
            (_, Found::Content) => self.done(hdfs, ctx),
            (Some(Step::Verifying), Found::Absent) => {
                self.delete(first.expect("the verified file is queued"), hdfs, ctx);
            }
            (_, Found::Absent) => self.check_remote(hdfs, ctx), // another writer created it first
            (_, Found::Unknown) => self.pause(ctx),
        }
    }
}
