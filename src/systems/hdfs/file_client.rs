//! File client: a process that writes files with data, reads them, and looks for them at the end.
//!
//! Here: operations as facts, the files that readers read, the audit.
//! Never here: DataNodes and NameNodes that fail (`streams`, `clients::retry`).
//! Modelled on: `TestDFSIO`, with small files; DESIGN, RPO by audit.

use std::collections::VecDeque;

use super::api::client_admin::{AUDIT_ENDED, ClientAdmin, ClientCommand};
use super::api::client_namenode::{ClientRequest, FilePath, is_from_an_active};
use super::api::led::Led;
use super::damage::Damage;
use super::dual_ingest::DualIngest;
use super::file_system::ClientOptions;
use super::restore::{File, Restore};
use super::streams::{AUDITORS, DfsClient, Ended, Found, LOOK_AGAIN_AFTER, StreamOptions};
use crate::clients::hadoop_ipc::CallId;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{self, below};
use crate::engine::process::{ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::history::{Fact, OpId, Outcome, ServiceName};
use crate::systems::{NoteSpec, Operation, Operations};

const READ_TARGET: dice::Purpose = dice::Purpose::named("hdfs-client/file-to-read");

/// A job with a wrong path has run.
pub const DELETED: NoteSpec = NoteSpec {
    name: "hdfs-client/deleted",
    phrase: "deleted its {0} files, bypassing the trash",
    headline: true,
};
/// Somebody has done the same by hand.
pub const REMOVED: NoteSpec = NoteSpec {
    name: "hdfs-client/removed",
    phrase: "removed its {0} files with `hdfs dfs -rm`",
    headline: true,
};

/// Files that a reading client writes before it reads them.
const FILES_TO_READ: usize = 16;
const COUNT_BITS: u32 = 32;

/// Another try to write a file to read.
const AGAIN: u32 = 1;
/// The audit looks again for what it did not find.
const LOOK_AGAIN: u32 = 2;
const AGAIN_AFTER: SimDuration = SimDuration::from_secs(1);
/// The audit of a writer whose files others may overwrite.
const AUDIT: u32 = 4;
/// By then all queues are empty that ever will be: who calls a site that was cut off hears of it
/// again after `ipc.client.rpc-timeout.ms` at most.
const AUDIT_AFTER: SimDuration = SimDuration::from_secs(300);

/// What a stream is for.
#[derive(Clone, Copy, Debug)]
enum Purpose {
    Operation(Operation),
    /// A file that will be read, not measured.
    Prepare(OpId),
    /// The oldest file is read before it is deleted: no audit can look for it later.
    Retire(OpId),
    Audit(OpId),
    /// What its own site has answered of a file that the other one may have.
    AuditOther(OpId, Found),
}

/// How far the audit is. Each look is for what the one before did not find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Look {
    First,
    Second,
    /// A deposed NameNode answers reads until it tries a write: this call is one.
    Barrier(CallId),
    /// What is absent now is lost.
    Last,
}

/// A client process.
#[derive(Clone)]
pub struct FileClient {
    service: ServiceName,
    writes: bool,
    hdfs: DfsClient,
    operations: Operations,
    /// What each stream is for: one for each thread, one that prepares or retires files, then
    /// the auditors'.
    streams: Vec<Option<Purpose>>,
    threads: usize,
    /// Files to read.
    prepared: Vec<OpId>,
    /// How many were begun.
    preparations: u32,
    acknowledged: VecDeque<OpId>,
    /// Of so many files the oldest is deleted; 0: none is.
    kept: usize,
    /// Calls that nobody measures, one after another.
    chores: VecDeque<ClientRequest>,
    chore: Option<CallId>,
    /// `hdfs dfs -rm` deletes nothing.
    has_trash: bool,
    restore: Option<Restore>,
    damage: Option<Damage>,
    /// None: nobody leads it anywhere.
    led: Option<Led>,
    /// None: one site is enough.
    dual: Option<DualIngest>,
    look: Look,
    /// What this look has not found.
    doubted: Vec<OpId>,
    audited: [u64; 2],
}

const fn path_of(op: OpId) -> FilePath {
    FilePath { directory: op.0 >> COUNT_BITS, name: op.0 & ((1 << COUNT_BITS) - 1) }
}

/// A number that no operation has, and no other start of this process.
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
            kept: usize::try_from(stream_options.files_kept).unwrap_or(usize::MAX),
            has_trash: stream_options.has_trash,
            chores: VecDeque::new(),
            chore: None,
            restore: None,
            damage: None,
            led: None,
            dual: None,
            hdfs: DfsClient::new(options, stream_options),
            operations,
            streams: vec![None; threads as usize + 1 + AUDITORS],
            threads: threads as usize,
            prepared: Vec::new(),
            preparations: 0,
            acknowledged: VecDeque::new(),
            look: Look::First,
            doubted: Vec::new(),
            audited: [0; 2],
        }
    }

    /// The same, whom a name leads to its NameNodes.
    #[must_use]
    pub fn led(self, led: Led) -> FileClient {
        FileClient { led: Some(led), ..self }
    }

    /// The same, whose files go to the `other` site as well.
    #[must_use]
    pub fn with_other(self, other: ClientOptions, dual: DualIngest) -> FileClient {
        FileClient { hdfs: self.hdfs.with_source(other), dual: Some(dual), ..self }
    }

    fn file_of(&self, op: OpId) -> File {
        let named = self.dual.as_ref().and_then(|dual| dual.file_of(op));
        named.unwrap_or_else(|| (path_of(op), Operations::content_of(op)))
    }

    fn write(&mut self, at: usize, (op, purpose): (OpId, Purpose), ctx: &mut Ctx<'_>) {
        self.hdfs.write(at as u64, self.file_of(op), ctx);
        self.streams[at] = Some(purpose);
    }

    fn read(&mut self, at: usize, (op, purpose): (OpId, Purpose), ctx: &mut Ctx<'_>) {
        let key = (at as u64, matches!(purpose, Purpose::Audit(_) | Purpose::Retire(_)));
        self.hdfs.read(key, self.file_of(op), ctx);
        self.streams[at] = Some(purpose);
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
                dual.name(operation.op, ctx);
            }
            return self.write(thread, (operation.op, purpose), ctx);
        }
        let word = ctx.dice(READ_TARGET, operation.op.0).first();
        let nth = usize::try_from(below(word, self.prepared.len().max(1) as u64));
        // Before there is any it looks for one that is not there, and fails.
        let file = self.prepared.get(nth.expect("below a length")).copied();
        self.read(thread, (file.unwrap_or(operation.op), purpose), ctx);
    }

    fn on_ended(&mut self, at: usize, purpose: Purpose, found: Found, ctx: &mut Ctx<'_>) {
        match purpose {
            Purpose::Prepare(op) => {
                if found == Found::Content {
                    self.prepared.push(op);
                    self.prepare(ctx);
                } else {
                    ctx.arm(AGAIN_AFTER, Tag::new(AGAIN));
                }
            }
            Purpose::Operation(operation)
                if found == Found::Absent
                    && self.dual.as_ref().is_some_and(DualIngest::numbers) =>
            {
                self.begin(at, operation, ctx); // the name is taken: the next one
            }
            Purpose::Operation(operation) => {
                let outcome = match found {
                    Found::Content => Outcome::Served,
                    Found::Absent | Found::Unknown if self.writes => Outcome::Unknown,
                    Found::Absent | Found::Unknown => Outcome::Failed,
                };
                if let (Some(led), Found::Content) = (&self.led, found) {
                    led.was_served(self.writes, ctx);
                }
                if self.writes && found == Found::Content {
                    let file = (operation.op, self.file_of(operation.op));
                    if let Some(dual) = &mut self.dual {
                        dual.stored(file, &mut self.hdfs, ctx);
                    }
                    self.acknowledged.push_back(operation.op);
                    self.retire(ctx);
                }
                if let Some(next) = self.operations.ended(at, operation, outcome, ctx) {
                    self.begin(at, next, ctx);
                }
            }
            Purpose::Retire(_) if self.kept == 0 => {} // the audit has taken it over
            Purpose::Retire(op) => {
                self.acknowledged.pop_front();
                if found == Found::Content {
                    ctx.note(Fact::Audited { service: self.service, op, present: true });
                    self.chores.push_back(ClientRequest::Delete { path: self.file_of(op).0 });
                } else {
                    self.doubted.push(op);
                }
                self.retire(ctx);
            }
            Purpose::Audit(op) if found != Found::Content && self.dual.is_some() => {
                self.hdfs.read_source(at as u64, None, self.file_of(op), ctx);
                self.streams[at] = Some(Purpose::AuditOther(op, found));
            }
            Purpose::AuditOther(op, own) if found != Found::Content => {
                self.on_audited(at, (op, own), ctx);
            }
            Purpose::Audit(op) | Purpose::AuditOther(op, _) => {
                self.on_audited(at, (op, found), ctx)
            }
        }
    }

    /// Begins with the oldest file, if there are more than it keeps.
    fn retire(&mut self, ctx: &mut Ctx<'_>) {
        if (1..self.acknowledged.len()).contains(&self.kept) && self.streams[self.threads].is_none()
        {
            let op = self.acknowledged[0];
            self.read(self.threads, (op, Purpose::Retire(op)), ctx);
        }
    }

    fn on_audited(&mut self, at: usize, (op, found): (OpId, Found), ctx: &mut Ctx<'_>) {
        let present = found == Found::Content;
        match found {
            Found::Unknown if self.look == Look::First => self.doubted.push(op),
            Found::Unknown => {}
            Found::Absent if self.look != Look::Last => self.doubted.push(op),
            Found::Absent | Found::Content => {
                self.audited[usize::from(present)] += 1;
                ctx.note(Fact::Audited { service: self.service, op, present });
            }
        }
        self.audit(at, ctx);
    }

    /// The next acknowledged write is read back; whoever finds none left and is last ends it.
    fn audit(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        if let Some(op) = self.acknowledged.pop_front() {
            return self.read(at, (op, Purpose::Audit(op)), ctx);
        }
        if self.streams[self.threads + 1..].iter().any(Option::is_some) {
            return;
        }
        self.acknowledged = std::mem::take(&mut self.doubted).into();
        if self.acknowledged.is_empty() {
            let [absent, present] = self.audited;
            let fields = [absent + present, absent, 0, 0];
            ctx.note(Fact::Noted { name: AUDIT_ENDED, fields });
        } else if self.look == Look::First {
            self.look = Look::Second;
            ctx.arm(LOOK_AGAIN_AFTER, Tag::new(LOOK_AGAIN));
        } else {
            let op = spare_op(0, ctx); // who writes prepares nothing
            let (path, content) = (path_of(op), Operations::content_of(op));
            self.look = Look::Barrier(self.hdfs.call(ClientRequest::Mkdirs { path, content }, ctx));
        }
    }

    /// As many auditors begin as there is work for.
    fn begin_audit(&mut self, ctx: &mut Ctx<'_>) {
        self.hdfs.disable_observer_reads();
        self.kept = 0;
        self.acknowledged.extend(self.doubted.drain(..)); // what could not be read in its turn
        let first = self.threads + 1;
        let last = (first + self.acknowledged.len()).clamp(first + 1, self.streams.len());
        (first..last).for_each(|at| self.audit(at, ctx));
    }

    /// Files that it has written and not deleted itself.
    fn files(&self) -> impl Iterator<Item = OpId> {
        self.doubted.iter().chain(&self.acknowledged).chain(&self.prepared).copied()
    }

    fn do_to_all(&mut self, request: impl Fn(FilePath) -> ClientRequest) -> u64 {
        let chores: Vec<_> = self.files().map(|op| request(self.file_of(op).0)).collect();
        let count = chores.len() as u64;
        self.chores.extend(chores);
        count
    }

    fn miss_all(&mut self, ctx: &mut Ctx<'_>) {
        let all = self.files().map(|op| self.file_of(op).0).collect();
        self.damage = Some(Damage::new(self.service, (all, self.damage.take()), ctx));
    }

    fn restore(&mut self, ctx: &mut Ctx<'_>) {
        let wanted = self.files().map(|op| self.file_of(op)).collect();
        self.restore = Some(Restore::of(wanted, &mut self.hdfs, ctx));
    }

    fn on_command(&mut self, command: ClientCommand, ctx: &mut Ctx<'_>) {
        match command {
            ClientCommand::StopLoad => self.operations.stop(),
            ClientCommand::Audit if self.dual.is_some() => {
                ctx.arm(AUDIT_AFTER, Tag::new(AUDIT));
            }
            ClientCommand::Audit => self.begin_audit(ctx),
            ClientCommand::DeleteWritten => {
                self.miss_all(ctx);
                // `FileSystem.delete`, which knows no trash.
                let count = self.do_to_all(|path| ClientRequest::Delete { path });
                ctx.note(Fact::Noted { name: DELETED.note(), fields: [count, 0, 0, 0] });
            }
            ClientCommand::RemoveWritten => {
                self.miss_all(ctx);
                let count = self.do_to_all(match self.has_trash {
                    true => |path| ClientRequest::MoveToTrash { path },
                    false => |path| ClientRequest::Delete { path },
                });
                ctx.note(Fact::Noted { name: REMOVED.note(), fields: [count, 0, 0, 0] });
            }
            ClientCommand::Restore if self.restore.is_none() => self.restore(ctx),
            ClientCommand::Restore => {} // it goes on
            ClientCommand::SetReplication(copies) => {
                self.do_to_all(|path| ClientRequest::SetReplication { path, copies });
            }
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            Operations::NEXT => {
                let thread = usize::try_from(tag.arg).expect("a thread");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            AGAIN => self.prepare(ctx),
            // What is not deleted yet has not come back.
            Damage::LOOK if self.chore.is_some() => {
                self.damage.iter().for_each(|one| one.wait(ctx))
            }
            Damage::LOOK => self.damage.iter_mut().for_each(|one| one.look(&mut self.hdfs, ctx)),
            AUDIT | LOOK_AGAIN => self.begin_audit(ctx),
            DualIngest::AGAIN => {
                self.dual.iter_mut().for_each(|dual| dual.look(&mut self.hdfs, ctx));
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
                self.led.iter_mut().for_each(|led| led.hears(conn, ctx));
                let taken = self.hdfs.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // it comes after its connection was given up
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
                    let dual = self.dual.as_mut().expect("the stream is its");
                    dual.on_stream(found, &mut self.hdfs, ctx);
                }
                Ended::Stream(key @ Restore::STREAMS.., found) => {
                    let restore = self.restore.as_mut().expect("the stream is its");
                    restore.on_stream(key - Restore::STREAMS, found, &mut self.hdfs, ctx);
                }
                Ended::Stream(key, found) => {
                    let at = usize::try_from(key).expect("a stream's place");
                    let purpose = self.streams[at].take().expect("a stream has a purpose");
                    self.on_ended(at, purpose, found, ctx);
                }
                Ended::Call(call, _) if self.chore == Some(call) => self.chore = None,
                Ended::Call(call, result) if self.look == Look::Barrier(call) => {
                    self.look = Look::Last;
                    if !is_from_an_active(&result) {
                        self.acknowledged.clear(); // not audited
                    }
                    self.begin_audit(ctx);
                }
                Ended::Call(call, result) => {
                    if let Some(restore) = &mut self.restore {
                        restore.on_called(call, &result, &mut self.hdfs, ctx);
                    }
                    if let Some(damage) = &mut self.damage {
                        damage.on_called(call, &result, &mut self.hdfs, ctx);
                    }
                    if let Some(dual) = &mut self.dual {
                        dual.on_called(call, &result, &mut self.hdfs, ctx);
                    }
                }
            }
        }
        if let Some(restore) = self.restore.take_if(|restore| restore.is_over())
            && let Some(damage) = &mut self.damage
        {
            damage.restored(restore.into_outcome(), ctx);
        }
        if self.chore.is_none()
            && let Some(request) = self.chores.pop_front()
        {
            self.chore = Some(self.hdfs.call(request, ctx));
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let own =
            if tag.kind == Damage::LOOK { "waiting for files" } else { Operations::THINK_TIME };
        self.hdfs.tag_name(tag).unwrap_or(own)
    }
}
