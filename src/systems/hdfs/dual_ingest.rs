//! Dual ingest: a writer that has another site store each of its files as well.
//!
//! Here: names of files, the queue for the other site, what becomes of a name that is taken there.
//! Never here: when a file is written and looked for (`file_client`).
//! Modelled on: Flume's replicating channel selector with a channel and an HDFS sink for each site;
//! two databases that both take writes, whose counters meet.
//! Left out: a writer that dies has its queue in memory.

use std::collections::VecDeque;

use super::api::client_namenode::{ClientRequest, ClientResponse, FilePath};
use super::restore::File;
use super::streams::{DfsClient, Found};
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::Failure;
use crate::collections::OrdMap;
use crate::engine::config::key_table;
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::time::SimDuration;
use crate::history::{ContentHash, Fact, OpId, Position, ResourceName, ServiceName};
use crate::mutation;
use crate::systems::NoteSpec;
use crate::systems::hdfs::keys::HADOOP_3_4;

key_table! {
    /// Second nameservice to which workload clients write every file.
    HADR_DUAL_INGEST_OTHER: &'static str {
        name: "hadr.dual-ingest.other",
        unit: Plain,
        stock: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/dual-ingest",
    }
    /// How file name conflicts between sites are handled: `own-paths` (one directory per writer),
    /// `last-writer-wins`, or `reject` (each site keeps its own file).
    HADR_DUAL_INGEST_CONFLICTS: &'static str {
        name: "hadr.dual-ingest.conflicts",
        unit: Plain,
        stock: &[(HADOOP_3_4, "own-paths")],
        sweep: ("own-paths", "last-writer-wins"),
        mechanism: "hdfs/dual-ingest",
    }
}

/// The later of two files with one name is put in the place of the other.
pub const OVERWRITES: NoteSpec = NoteSpec {
    name: "dual-ingest/overwrites",
    phrase: "overwrote an older version of file {0} at the other site",
    headline: false,
};
/// It is the earlier one.
pub const GIVES_WAY: NoteSpec = NoteSpec {
    name: "dual-ingest/gives-way",
    phrase: "discarded file {0} because the other site has a newer version",
    headline: false,
};
/// There is one of that name.
pub const REFUSED: NoteSpec = NoteSpec {
    name: "dual-ingest/refused",
    phrase: "could not write file {0} to the other site (name conflict)",
    headline: false,
};

/// The directory that writers of all sites share; no process has that number.
const SHARED: u64 = 1 << 33;
/// Behind the milliseconds of its clock a writer has so many bits for itself and its count.
const WRITER_BITS: u32 = 24;

/// The other site did not answer, or somebody writes there.
const PAUSE: SimDuration = SimDuration::from_secs(10);
/// What has not been closed after so many looks was left behind by a write that failed.
const LOOKS_MAX: u32 = 6;

/// What is done about names that both sites may give.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conflicts {
    /// There are none.
    OwnPaths,
    /// By the writers' clocks.
    LastWriterWins,
    /// Whoever comes second is refused.
    Reject,
}

impl Conflicts {
    /// As a configuration says it.
    pub fn named(name: &str) -> Option<Conflicts> {
        match name {
            "own-paths" => Some(Conflicts::OwnPaths),
            "last-writer-wins" => Some(Conflicts::LastWriterWins),
            "reject" => Some(Conflicts::Reject),
            _ => None,
        }
    }
}

/// What the first file of the queue waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// What lies there?
    Looks(CallId),
    Deletes(CallId),
    Writes,
    /// It is there already: whole?
    Verifies,
    Pauses,
}

/// The second way of one writer.
#[derive(Clone, Debug)]
pub struct DualIngest {
    conflicts: Conflicts,
    service: ServiceName,
    /// The names that both sites give.
    names: ResourceName,
    /// The last number that it has tried.
    last: u64,
    /// Files with a number for a name.
    numbered: OrdMap<OpId, File>,
    queue: VecDeque<(OpId, File)>,
    step: Option<Step>,
    looks: u32,
}

impl DualIngest {
    /// The key of its stream.
    pub(super) const STREAM: u64 = 1 << 17;
    /// The kind of its timer.
    pub(super) const AGAIN: u32 = 3;

    /// With an empty queue.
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
            looks: 0,
        }
    }

    /// Whether files have numbers for names, which can be taken.
    pub(super) fn numbers(&self) -> bool {
        self.conflicts != Conflicts::OwnPaths
    }

    /// Gives a file the next number for a name, unless its writer has paths of his own. Its content
    /// begins with the time, so that of two the later one is greater.
    pub(super) fn name(&mut self, op: OpId, ctx: &Ctx<'_>) {
        if self.numbers() {
            self.last += 1;
            let millis = ctx.now().wall.as_nanos() / 1_000_000;
            let writer = u64::from(ctx.me().0) << 12 | op.0 & 0xfff;
            let content = ContentHash(millis << WRITER_BITS | writer & ((1 << WRITER_BITS) - 1));
            self.numbered.insert(op, (FilePath { directory: SHARED, name: self.last }, content));
        }
    }

    /// The file of an operation; none: the writer's own.
    pub(super) fn file_of(&self, op: OpId) -> Option<File> {
        self.numbered.get(&op).copied()
    }

    /// Its own site has the file: the other one gets it in its turn.
    pub(super) fn stored(&mut self, file: (OpId, File), hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        if !mutation!("sites/no-dual-ingest") {
            self.queue.push_back(file);
        }
        if self.step.is_none() {
            self.look(hdfs, ctx);
        }
    }

    pub(super) fn look(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.step = self.queue.front().map(|(_, (path, _))| {
            let request = ClientRequest::GetFileInfo { path: *path };
            Step::Looks(hdfs.call_source(request, ctx))
        });
    }

    fn done(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.queue.pop_front();
        self.looks = 0;
        self.look(hdfs, ctx);
    }

    fn pause(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(PAUSE, Tag::new(Self::AGAIN));
        self.step = Some(Step::Pauses);
    }

    /// A call has ended that may be its own.
    pub(super) fn on_called(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some((op, (path, content))) = self.queue.front().copied() else { return };
        match (self.step, result) {
            (Some(Step::Looks(waits)), Ok(ClientResponse::FileInfo(there))) if waits == call => {
                match there.map(|status| status.content) {
                    None => self.write(hdfs, ctx),
                    Some(there) if there == content => {
                        hdfs.read_source(Self::STREAM, None, (path, content), ctx);
                        self.step = Some(Step::Verifies);
                    }
                    Some(ContentHash(0)) if self.looks < LOOKS_MAX => {
                        self.looks += 1;
                        self.pause(ctx);
                    }
                    Some(ContentHash(0)) => self.delete(path, hdfs, ctx),
                    Some(there) => self.meet((op, path), there < content, hdfs, ctx),
                }
            }
            (Some(Step::Deletes(waits)), Ok(_)) if waits == call => self.write(hdfs, ctx),
            (Some(Step::Looks(waits) | Step::Deletes(waits)), _) if waits == call => {
                self.pause(ctx);
            }
            (Some(_) | None, _) => {}
        }
    }

    /// Both sites have given the name.
    fn meet(
        &mut self,
        (op, path): (OpId, FilePath),
        is_later: bool,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        ctx.note(Fact::Collided { resource: self.names, position: Position(path.name) });
        let mut say = |note: NoteSpec| {
            ctx.note(Fact::Noted { name: note.note(), fields: [path.name, 0, 0, 0] });
        };
        match (self.conflicts, is_later) {
            (Conflicts::LastWriterWins, true) => {
                say(OVERWRITES);
                return self.delete(path, hdfs, ctx);
            }
            (Conflicts::LastWriterWins, false) => say(GIVES_WAY),
            (Conflicts::Reject | Conflicts::OwnPaths, _) => {
                say(REFUSED);
                ctx.note(Fact::Found { service: self.service, op, parts: 1, of: 2 });
            }
        }
        self.done(hdfs, ctx);
    }

    fn delete(&mut self, path: FilePath, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.step = Some(Step::Deletes(hdfs.call_source(ClientRequest::Delete { path }, ctx)));
    }

    fn write(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        if let Some((_, file)) = self.queue.front() {
            hdfs.write_source(Self::STREAM, *file, ctx);
            self.step = Some(Step::Writes);
        }
    }

    /// Its stream is over.
    pub(super) fn on_stream(&mut self, found: Found, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        let first = self.queue.front().map(|(_, (path, _))| *path);
        match (self.step, found) {
            (_, Found::Content) => self.done(hdfs, ctx),
            (Some(Step::Verifies), Found::Absent) => {
                self.delete(first.expect("it was read"), hdfs, ctx);
            }
            (_, Found::Absent) => self.look(hdfs, ctx), // somebody was faster
            (_, Found::Unknown) => self.pause(ctx),
        }
    }
}
