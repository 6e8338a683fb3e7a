//! A client process that writes and reads file data, like `TestDFSIO` with small files.
//!
//! It measures data loss by reading back every acknowledged file.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::random::rng;
use hadr_core::engine::random::rng::below;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::{EventSpec, Operation, Operations};
use hadr_core::rpc::hadoop_ipc::CallId;

use super::api::client_admin::{AUDIT_ENDED, ClientAdmin, ClientCommand};
use super::api::client_namenode::{ClientRequest, FilePath, is_from_an_active};
use super::api::site_tracker::SiteTracker;
use super::dual_ingest::DualIngest;
use super::file_system::ClientOptions;
use super::repair_tracker::RepairTracker;
use super::restore::{File, Restore};
use super::streams::{AUDIT_RETRY_DELAY, AUDITORS, DfsClient, Ended, Found, StreamOptions};

const READ_TARGET: rng::Purpose = rng::Purpose::named("hdfs-client/file-to-read");

pub const DELETED: EventSpec = EventSpec {
    name: "hdfs-client/deleted",
    phrase: "deleted its {0} files, bypassing the trash",
    headline: true,
};
pub const REMOVED: EventSpec = EventSpec {
    name: "hdfs-client/removed",
    phrase: "removed its {0} files with `hdfs dfs -rm`",
    headline: true,
};

/// Files that a reading client writes before it reads them.
const FILES_TO_READ: usize = 16;
const COUNT_BITS: u32 = 32;

/// Retries writing a read target.
const RETRY_PREPARE: u32 = 1;
/// Starts the audit's second pass.
const RETRY_AUDIT: u32 = 2;
const PREPARE_RETRY_DELAY: SimDuration = SimDuration::from_secs(1);
/// Starts the delayed audit of a dual-ingest writer.
const AUDIT: u32 = 4;
/// Long enough for dual-ingest queues to drain: a call to a partitioned site blocks for at most
/// `ipc.client.rpc-timeout.ms`.
const AUDIT_DELAY: SimDuration = SimDuration::from_secs(300);

/// What a stream is for.
#[derive(Clone, Copy, Debug)]
enum Purpose {
    Operation(Operation),
    /// A file that will be read, not measured.
    Prepare(OpId),
    /// Audits the oldest file before deleting it, since the final audit cannot.
    Retire(OpId),
    Audit(OpId),
    /// Audits a file at the other site. Holds the local site's result.
    AuditOther(OpId, Found),
}

/// Each pass retries the files that the previous one did not find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AuditPass {
    First,
    Second,
    /// A write to confirm that the NameNode is active, since a deposed one keeps serving reads
    /// until it attempts a write.
    Barrier(CallId),
    /// Files still missing in this pass are lost.
    Last,
}

#[derive(Clone)]
pub struct FileClient {
    service: ServiceName,
    writes: bool,
    hdfs: DfsClient,
    operations: Operations,
    /// Stream slots: one per thread, one to prepare or retire files, then the auditors.
    streams: Vec<Option<Purpose>>,
    threads: usize,
    /// Files to read.
    prepared: Vec<OpId>,
    /// Attempts to write a read target so far.
    preparations: u32,
    acknowledged: VecDeque<OpId>,
    /// The oldest file is deleted above this count. 0 keeps all files.
    max_files: usize,
    /// Unmeasured calls, issued one at a time.
    background_requests: VecDeque<ClientRequest>,
    background_call: Option<CallId>,
    /// Whether `hdfs dfs -rm` uses the trash.
    has_trash: bool,
    restore: Option<Restore>,
    repair_tracker: Option<RepairTracker>,
    /// Set if the client can be rerouted to another site.
    site_tracker: Option<SiteTracker>,
    /// Set if files are also written to a second site.
    dual: Option<DualIngest>,
    audit_pass: AuditPass,
    /// Files not found in the current pass.
    unconfirmed: Vec<OpId>,
    audited: [u64; 2],
}

const fn path_of(op: OpId) -> FilePath {
    FilePath { directory: op.0 >> COUNT_BITS, name: op.0 & ((1 << COUNT_BITS) - 1) }
}

/// An id for an unmeasured operation, unique across restarts.
fn spare_op(nth: u32, ctx: &Ctx<'_>) -> OpId {
    OpId(u64::from(ctx.me().0) << COUNT_BITS | u64::from(u32::MAX - (ctx.starts() << 16 | nth)))
}

impl FileClient {
    /// A client whose `threads` carry out `operations`.
    pub fn new(
        (service, writes): (ServiceName, bool),
        options: ClientOptions,
        stream_options: StreamOptions,
        (operations, threads): (Operations, u32),
    ) -> FileClient {
        FileClient {
            service,
            writes,
            max_files: usize::try_from(stream_options.files_kept).unwrap_or(usize::MAX),
            has_trash: stream_options.has_trash,
            background_requests: VecDeque::new(),
            background_call: None,
            restore: None,
            repair_tracker: None,
            site_tracker: None,
            dual: None,
            hdfs: DfsClient::new(options, stream_options),
            operations,
            streams: vec![None; threads as usize + 1 + AUDITORS],
            threads: threads as usize,
            prepared: Vec::new(),
            preparations: 0,
            acknowledged: VecDeque::new(),
            audit_pass: AuditPass::First,
            unconfirmed: Vec::new(),
            audited: [0; 2],
        }
    }

    /// Tracks the serving site, for a client that reaches its NameNodes through DNS names.
    #[must_use]
    pub fn site_tracker(self, site_tracker: SiteTracker) -> FileClient {
        FileClient { site_tracker: Some(site_tracker), ..self }
    }

    /// Also writes each file to the `other` site.
    #[must_use]
    pub fn with_other(self, other: ClientOptions, dual: DualIngest) -> FileClient {
        FileClient { hdfs: self.hdfs.with_source(other), dual: Some(dual), ..self }
    }

    fn file_of(&self, op: OpId) -> File {
        let named = self.dual.as_ref().and_then(|dual| dual.file_of(op));
        named.unwrap_or_else(|| (path_of(op), Operations::content_of(op)))
    }

    fn write(&mut self, index: usize, (op, purpose): (OpId, Purpose), ctx: &mut Ctx<'_>) {
        self.hdfs.write(index as u64, self.file_of(op), ctx);
        self.streams[index] = Some(purpose);
    }

    fn read(&mut self, index: usize, (op, purpose): (OpId, Purpose), ctx: &mut Ctx<'_>) {
        let key = (index as u64, matches!(purpose, Purpose::Audit(_) | Purpose::Retire(_)));
        self.hdfs.read(key, self.file_of(op), ctx);
        self.streams[index] = Some(purpose);
    }

    fn prepare(&mut self, ctx: &mut Ctx<'_>) {
        if !self.writes && self.prepared.len() < FILES_TO_READ {
            let op = spare_op(self.preparations, ctx);
            self.preparations += 1;
            self.write(self.threads, (op, Purpose::Prepare(op)), ctx);
        }
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let purpose = Purpose::Operation(operation);
        if self.writes {
            if let Some(dual) = &mut self.dual {
                dual.assign_name(operation.op, ctx);
            }
            return self.write(thread, (operation.op, purpose), ctx);
        }
        let random = ctx.random(READ_TARGET, operation.op.0).first();
        let nth = usize::try_from(below(random, self.prepared.len().max(1) as u64));
        // Until a read target exists, this reads a missing file and fails.
        let file = self.prepared.get(nth.expect("the index is in range")).copied();
        self.read(thread, (file.unwrap_or(operation.op), purpose), ctx);
    }

    fn on_stream_finished(
        &mut self,
        index: usize,
        purpose: Purpose,
        found: Found,
        ctx: &mut Ctx<'_>,
    ) {
        match purpose {
            Purpose::Prepare(op) => {
                if found == Found::Content {
                    self.prepared.push(op);
                    self.prepare(ctx);
                } else {
                    ctx.arm(PREPARE_RETRY_DELAY, Tag::new(RETRY_PREPARE));
                }
            }
            Purpose::Operation(operation)
                if found == Found::Absent
                    && self.dual.as_ref().is_some_and(DualIngest::uses_shared_names) =>
            {
                self.begin(index, operation, ctx); // the name is taken, so try the next
            }
            Purpose::Operation(operation) => {
                let outcome = match found {
                    Found::Content => Outcome::Served,
                    Found::Absent | Found::Unknown if self.writes => Outcome::Unknown,
                    Found::Absent | Found::Unknown => Outcome::Failed,
                };
                if let (Some(tracker), Found::Content) = (&self.site_tracker, found) {
                    tracker.record_served(self.writes, ctx);
                }
                if self.writes && found == Found::Content {
                    let file = (operation.op, self.file_of(operation.op));
                    if let Some(dual) = &mut self.dual {
                        dual.enqueue(file, &mut self.hdfs, ctx);
                        if dual.hold(index, operation, ctx) {
                            return;
                        }
                    }
                    return self.acknowledge(index, operation, ctx);
                }
                if let Some(next) = self.operations.ended(index, operation, outcome, ctx) {
                    self.begin(index, next, ctx);
                }
            }
            Purpose::Retire(_) if self.max_files == 0 => {} // the final audit now covers it
            Purpose::Retire(op) => {
                self.acknowledged.pop_front();
                if found == Found::Content {
                    ctx.record(HistoryEvent::Audited { service: self.service, op, present: true });
                    self.background_requests
                        .push_back(ClientRequest::Delete { path: self.file_of(op).0 });
                } else {
                    self.unconfirmed.push(op);
                }
                self.retire(ctx);
            }
            Purpose::Audit(op) if found != Found::Content && self.audits_both_sites() => {
                self.hdfs.read_source(index as u64, None, self.file_of(op), ctx);
                self.streams[index] = Some(Purpose::AuditOther(op, found));
            }
            Purpose::AuditOther(op, own) if found != Found::Content => {
                self.on_audited(index, (op, own), ctx);
            }
            Purpose::Audit(op) | Purpose::AuditOther(op, _) => {
                self.on_audited(index, (op, found), ctx)
            }
        }
    }

    fn acknowledge(&mut self, thread: usize, write: Operation, ctx: &mut Ctx<'_>) {
        self.acknowledged.push_back(write.op);
        self.retire(ctx);
        if let Some(next) = self.operations.ended(thread, write, Outcome::Served, ctx) {
            self.begin(thread, next, ctx);
        }
    }

    /// A synchronous copy is a standby, so it counts only once the client has been routed to it.
    fn audits_both_sites(&self) -> bool {
        self.dual.as_ref().is_some_and(DualIngest::is_asynchronous)
    }

    /// Starts retiring the oldest file if there are too many.
    fn retire(&mut self, ctx: &mut Ctx<'_>) {
        if (1..self.acknowledged.len()).contains(&self.max_files)
            && self.streams[self.threads].is_none()
        {
            let op = self.acknowledged[0];
            self.read(self.threads, (op, Purpose::Retire(op)), ctx);
        }
    }

    fn on_audited(&mut self, index: usize, (op, found): (OpId, Found), ctx: &mut Ctx<'_>) {
        let present = found == Found::Content;
        match found {
            Found::Unknown if self.audit_pass == AuditPass::First => self.unconfirmed.push(op),
            Found::Unknown => {}
            Found::Absent if self.audit_pass != AuditPass::Last => self.unconfirmed.push(op),
            Found::Absent | Found::Content => {
                self.audited[usize::from(present)] += 1;
                ctx.record(HistoryEvent::Audited { service: self.service, op, present });
            }
        }
        self.audit(index, ctx);
    }

    /// Reads back the next acknowledged write. The last auditor to finish ends the pass.
    fn audit(&mut self, index: usize, ctx: &mut Ctx<'_>) {
        if let Some(op) = self.acknowledged.pop_front() {
            return self.read(index, (op, Purpose::Audit(op)), ctx);
        }
        if self.streams[self.threads + 1..].iter().any(Option::is_some) {
            return;
        }
        self.acknowledged = std::mem::take(&mut self.unconfirmed).into();
        if self.acknowledged.is_empty() {
            let [absent, present] = self.audited;
            let fields = [absent + present, absent, 0, 0];
            ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields });
        } else if self.audit_pass == AuditPass::First {
            self.audit_pass = AuditPass::Second;
            ctx.arm(AUDIT_RETRY_DELAY, Tag::new(RETRY_AUDIT));
        } else {
            let op = spare_op(0, ctx); // unused, since writers prepare no files
            let (path, content) = (path_of(op), Operations::content_of(op));
            self.audit_pass =
                AuditPass::Barrier(self.hdfs.call(ClientRequest::Mkdirs { path, content }, ctx));
        }
    }

    /// Starts an audit pass with at most one auditor per file.
    fn begin_audit(&mut self, ctx: &mut Ctx<'_>) {
        self.hdfs.disable_observer_reads();
        self.max_files = 0;
        // includes files that could not be retired
        self.acknowledged.extend(self.unconfirmed.drain(..));
        let first = self.threads + 1;
        let last = (first + self.acknowledged.len()).clamp(first + 1, self.streams.len());
        (first..last).for_each(|index| self.audit(index, ctx));
    }

    /// Files that it has written and not deleted itself.
    fn files(&self) -> impl Iterator<Item = OpId> {
        self.unconfirmed.iter().chain(&self.acknowledged).chain(&self.prepared).copied()
    }

    fn enqueue_for_all_files(&mut self, request: impl Fn(FilePath) -> ClientRequest) -> u64 {
        let background_requests: Vec<_> =
            self.files().map(|op| request(self.file_of(op).0)).collect();
        let count = background_requests.len() as u64;
        self.background_requests.extend(background_requests);
        count
    }

    fn track_deletion(&mut self, ctx: &mut Ctx<'_>) {
        let all = self.files().map(|op| self.file_of(op).0).collect();
        self.repair_tracker =
            Some(RepairTracker::new(self.service, (all, self.repair_tracker.take()), ctx));
    }

    fn restore(&mut self, ctx: &mut Ctx<'_>) {
        let wanted = self.files().map(|op| self.file_of(op)).collect();
        self.restore = Some(Restore::start(wanted, &mut self.hdfs, ctx));
    }

    /// Takes over the writes from before this client's last start, which the runner lists. A shared
    /// name cannot be derived from a write's ID, so such a write stays unaudited.
    fn adopt_earlier_writes(&mut self, ctx: &Ctx<'_>) {
        if !self.dual.as_ref().is_some_and(DualIngest::uses_shared_names) {
            self.unconfirmed.extend(ctx.files("earlier-write").iter().map(|file| OpId(file.1)));
        }
    }

    fn on_command(&mut self, command: ClientCommand, ctx: &mut Ctx<'_>) {
        match command {
            ClientCommand::StopLoad => self.operations.stop(),
            ClientCommand::Audit => {
                self.adopt_earlier_writes(ctx);
                if self.audits_both_sites() {
                    ctx.arm(AUDIT_DELAY, Tag::new(AUDIT));
                } else {
                    self.begin_audit(ctx);
                }
            }
            ClientCommand::DeleteWritten => {
                self.track_deletion(ctx);
                // `FileSystem.delete` bypasses the trash.
                let count = self.enqueue_for_all_files(|path| ClientRequest::Delete { path });
                ctx.record(HistoryEvent::Noted {
                    name: DELETED.event_name(),
                    fields: [count, 0, 0, 0],
                });
            }
            ClientCommand::RemoveWritten => {
                self.track_deletion(ctx);
                let count = self.enqueue_for_all_files(match self.has_trash {
                    true => |path| ClientRequest::MoveToTrash { path },
                    false => |path| ClientRequest::Delete { path },
                });
                ctx.record(HistoryEvent::Noted {
                    name: REMOVED.event_name(),
                    fields: [count, 0, 0, 0],
                });
            }
            ClientCommand::Restore if self.restore.is_none() => self.restore(ctx),
            ClientCommand::Restore => {} // already in progress
            ClientCommand::SetReplication(copies) => {
                self.enqueue_for_all_files(|path| ClientRequest::SetReplication { path, copies });
            }
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            Operations::NEXT => {
                let thread = usize::try_from(tag.arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            RETRY_PREPARE => self.prepare(ctx),
            // Wait for pending deletions, or their files would appear restored.
            RepairTracker::POLL if self.background_call.is_some() => {
                self.repair_tracker.iter().for_each(|tracker| tracker.schedule_poll(ctx))
            }
            RepairTracker::POLL => {
                self.repair_tracker.iter_mut().for_each(|tracker| tracker.poll(&mut self.hdfs, ctx))
            }
            AUDIT | RETRY_AUDIT => self.begin_audit(ctx),
            DualIngest::SYNC_TIMEOUT => {
                self.dual.iter_mut().for_each(|dual| dual.on_sync_timeout(OpId(tag.arg)));
            }
            DualIngest::RETRY => {
                self.dual.iter_mut().for_each(|dual| dual.check_remote(&mut self.hdfs, ctx));
            }
            _ => {
                self.hdfs.on_timer(tag, ctx);
            }
        }
    }
}

impl Process for FileClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.hdfs.start(ctx);
                self.operations.start(ctx);
                self.prepare(ctx);
            }
            Input::Connection(conn, event) => {
                self.site_tracker.iter_mut().for_each(|tracker| tracker.on_message(conn, ctx));
                let taken = self.hdfs.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // arrived after its connection was closed
                }
            }
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Admin(slot) => {
                let command = ctx.take::<ClientAdmin>(slot);
                self.on_command(command, ctx);
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(ended) = self.hdfs.ended(ctx) {
            match ended {
                Ended::Stream(DualIngest::STREAM, found) => {
                    let dual = self.dual.as_mut().expect("dual ingest is enabled");
                    dual.on_stream(found, &mut self.hdfs, ctx);
                }
                Ended::Stream(key @ Restore::STREAMS.., found) => {
                    let restore = self.restore.as_mut().expect("dual ingest is enabled");
                    restore.on_stream(key - Restore::STREAMS, found, &mut self.hdfs, ctx);
                }
                Ended::Stream(key, found) => {
                    let index = usize::try_from(key).expect("the key is a stream index");
                    let purpose = self.streams[index].take().expect("a stream has a purpose");
                    self.on_stream_finished(index, purpose, found, ctx);
                }
                Ended::Call(call, _) if self.background_call == Some(call) => {
                    self.background_call = None
                }
                Ended::Call(call, result) if self.audit_pass == AuditPass::Barrier(call) => {
                    self.audit_pass = AuditPass::Last;
                    if !is_from_an_active(&result) {
                        self.acknowledged.clear(); // not audited
                    }
                    self.begin_audit(ctx);
                }
                Ended::Call(call, result) => {
                    if let Some(restore) = &mut self.restore {
                        restore.on_response(call, &result, &mut self.hdfs, ctx);
                    }
                    if let Some(repair_tracker) = &mut self.repair_tracker {
                        repair_tracker.on_response(call, &result, &mut self.hdfs, ctx);
                    }
                    if let Some(dual) = &mut self.dual {
                        dual.on_response(call, &result, &mut self.hdfs, ctx);
                    }
                }
            }
        }
        while let Some((thread, write)) = self.dual.as_mut().and_then(DualIngest::release) {
            self.acknowledge(thread, write, ctx);
        }
        if let Some(restore) = self.restore.take_if(|restore| restore.is_finished())
            && let Some(repair_tracker) = &mut self.repair_tracker
        {
            repair_tracker.on_restore_finished(restore.into_outcome(), ctx);
        }
        if self.background_call.is_none()
            && let Some(request) = self.background_requests.pop_front()
        {
            self.background_call = Some(self.hdfs.call(request, ctx));
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let own = if tag.kind == RepairTracker::POLL {
            "waiting for files"
        } else if tag.kind == DualIngest::SYNC_TIMEOUT {
            "synchronous copy timeout"
        } else {
            Operations::THINK_TIME
        };
        self.hdfs.tag_name(tag).unwrap_or(own)
    }
}
