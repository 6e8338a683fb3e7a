//! DistCp: a job that copies to one nameservice what has changed in another, now and then.
//!
//! Here: its rounds, from a snapshot of the source to one of the target; its maps.
//! Never here: how files are read and written (`streams`); who uses the copy, and when.
//! Modelled on: Hadoop `DistCp -update -diff`, `DistCpSync`, `CopyMapper` (3.4.1), as a scheduler
//! runs it.
//! Left out: renames as such, `-rdiff` after a failed run: what is there already is skipped. Files
//! are written in their place (`-direct`). One job stands for one of each directory.

use std::collections::VecDeque;

use super::api::client_namenode::{ClientRequest, ClientResponse, FilePath, FileStatus};
use super::api::copy_job::{CopyJob, JOB_PORT, JobMessage};
use super::streams::{DfsClient, Ended, Found};
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::Failure;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::config::{Config, key_table};
use crate::engine::ctx::Ctx;
use crate::engine::dice;
use crate::engine::distributions::uniform;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::mutation;
use crate::protocols::namenode::namespace::Name;
use crate::protocols::namenode::trash::is_trash;
use crate::systems::NoteSpec;
use crate::systems::hdfs::keys::HADOOP_3_4;

key_table! {
    /// Source nameservice of the DistCp job.
    HADR_DISTCP_SOURCE: &'static str {
        name: "hadr.distcp.source",
        unit: Plain,
        stock: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/distcp",
    }
    /// Interval between the starts of DistCp runs (seconds). 0 means on demand only.
    HADR_DISTCP_INTERVAL: SimDuration {
        name: "hadr.distcp.interval",
        unit: Secs,
        stock: &[(HADOOP_3_4, SimDuration::from_secs(900))],
        sweep: (SimDuration::from_secs(300), SimDuration::from_secs(86_400)),
        mechanism: "hdfs/distcp",
    }
    /// Minimum YARN job start-up time (seconds). Capped at the maximum start-up time. The default
    /// is an assumption.
    HADR_DISTCP_START_MIN: SimDuration {
        name: "hadr.distcp.start-min",
        unit: Secs,
        stock: &[(HADOOP_3_4, SimDuration::from_secs(20))],
        sweep: (SimDuration::from_secs(0), SimDuration::from_secs(60)),
        mechanism: "hdfs/distcp",
    }
    /// Maximum YARN job start-up time (seconds). The default is an assumption.
    HADR_DISTCP_START: SimDuration {
        name: "hadr.distcp.start",
        unit: Secs,
        stock: &[(HADOOP_3_4, SimDuration::from_secs(60))],
        sweep: (SimDuration::from_secs(0), SimDuration::from_secs(600)),
        mechanism: "hdfs/distcp",
    }
    /// Number of files copied in parallel.
    DISTCP_MAX_MAPS: u64 {
        name: "distcp.max.maps",
        unit: Plain,
        stock: &[(HADOOP_3_4, 20)],
        sweep: (1, 100),
        mechanism: "hdfs/distcp",
    }
}

/// A run is over.
pub const COPIED: NoteSpec = NoteSpec {
    name: "distcp/copied",
    phrase: "copied {0} changed paths; the target is {1s} s behind the source",
    headline: false,
};
/// It is not.
pub const FAILED: NoteSpec = NoteSpec {
    name: "distcp/failed",
    phrase: "DistCp run failed; the next run will retry from the same point",
    headline: true,
};

/// `DistCpSync.checkNoChange`: users have gone over to the copy, say.
pub const LEFT_ALONE: NoteSpec = NoteSpec {
    name: "distcp/left-alone",
    phrase: "skipped {0} paths because their directories were modified on the target",
    headline: true,
};

/// `RetriableCommand`: so often a file is tried before its map fails.
const TRIES: u32 = 3;
/// In all four of `mapreduce.map.maxattempts`; then the job fails.
const ATTEMPTS: u32 = 4 * TRIES;

const ROUND: u32 = 1;
const STARTED: u32 = 2;
const SAVED: u32 = 3;

const FIRST_ROUND: dice::Purpose = dice::Purpose::named("distcp/first-round");
const JOB_START: dice::Purpose = dice::Purpose::named("distcp/job-start");

/// The last snapshot that source and copy have in common.
const COMMON: FileName = FileName("distcp-snapshot", 0);

/// Its number, and the directories in which nothing is deleted.
#[derive(Clone, Debug)]
struct Common(u64, OrdSet<u64>);

impl Record for Common {
    fn bytes(&self) -> u32 {
        32
    }
}

/// What a run waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Doing {
    Nothing,
    /// A snapshot of the source.
    Begins(CallId),
    /// YARN.
    Starts,
    /// What has changed.
    Asks(CallId),
    /// What others have changed in the copy.
    Checks(CallId),
    Copies,
    /// A snapshot of the copy.
    Ends(CallId),
}

type Changed = (FilePath, Option<FileStatus>);

/// What a file of `-filters` spares: nobody copies the trash.
fn is_copied((path, _): &Changed) -> bool {
    !is_trash(Name(path.directory))
}

/// One path on its way.
#[derive(Clone, Copy, Debug)]
struct Map {
    path: FilePath,
    now: Option<FileStatus>,
    step: Step,
    failures: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// `CopyMapper.checkUpdate`: is it there already?
    Looks(CallId),
    /// Something else is, or nothing shall be.
    Deletes(CallId),
    MakesDirectory(CallId),
    Reads,
    Writes,
}

/// The job and its schedule.
#[derive(Clone)]
pub struct DistCp {
    interval: SimDuration,
    start_min: SimDuration,
    start: SimDuration,
    hdfs: DfsClient,
    common: Option<u64>,
    runs: u64,
    snapshot: u64,
    began: Monotonic,
    doing: Doing,
    changed: VecDeque<Changed>,
    count: u64,
    maps: Vec<Option<Map>>,
    /// What runs have copied, or begun to, since the last common snapshot.
    own: OrdSet<FilePath>,
    /// Directories of the copy to which somebody else has written since.
    others: OrdSet<u64>,
    /// And ever. Nothing is deleted there: it would be the echo of their own deletion.
    theirs: OrdSet<u64>,
    left_alone: u64,
    failed: bool,
    /// Who has asked for a run (an operator does not wait), and whether it has begun.
    asked: Vec<(Option<Conn>, bool)>,
}

impl DistCp {
    /// A job whose client has the copy for its file system, and what is copied for its source.
    pub fn new(config: &Config, hdfs: DfsClient) -> DistCp {
        let maps = usize::try_from(config.get(DISTCP_MAX_MAPS)).unwrap_or(usize::MAX);
        DistCp {
            interval: config.get(HADR_DISTCP_INTERVAL),
            start_min: config.get(HADR_DISTCP_START_MIN),
            start: config.get(HADR_DISTCP_START),
            hdfs,
            common: None,
            runs: 0,
            snapshot: 0,
            began: Monotonic::from_nanos(0),
            doing: Doing::Nothing,
            changed: VecDeque::new(),
            count: 0,
            maps: vec![None; maps.clamp(1, 1_000)],
            own: OrdSet::new(),
            others: OrdSet::new(),
            theirs: OrdSet::new(),
            left_alone: 0,
            failed: false,
            asked: Vec::new(),
        }
    }

    fn on_started(&mut self, ctx: &mut Ctx<'_>) {
        self.hdfs.start(ctx);
        let common = ctx.records::<Common>(COMMON).and_then(|file| file.last());
        if let Some(Common(snapshot, theirs)) = common {
            (self.common, self.theirs) = (
                Some(*snapshot),
                mutation!("sites/forget-remote-writers", theirs.clone(), OrdSet::new()),
            );
        }
        ctx.listen::<CopyJob>(JOB_PORT);
        if !self.interval.is_zero() {
            let word = ctx.dice(FIRST_ROUND, u64::from(ctx.starts())).first();
            ctx.arm(uniform(SimDuration::ZERO, self.interval, word), Tag::new(ROUND));
        }
    }

    fn on_asked(&mut self, conn: Option<Conn>, ctx: &mut Ctx<'_>) {
        self.asked.push((conn, false));
        if self.doing == Doing::Nothing {
            self.run(ctx);
        }
    }

    /// A scheduler does not begin a run while the last one goes on.
    fn begin(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.interval, Tag::new(ROUND));
        if self.doing == Doing::Nothing {
            self.run(ctx);
        }
    }

    fn run(&mut self, ctx: &mut Ctx<'_>) {
        for (_, has_begun) in &mut self.asked {
            *has_begun = true;
            self.common = None; // whoever asks wants everything compared
        }
        self.runs += 1;
        self.snapshot = u64::from(ctx.me().0) << 32 | u64::from(ctx.starts()) << 24 | self.runs;
        self.began = ctx.now().monotonic;
        let request = ClientRequest::CreateSnapshot { snapshot: self.snapshot };
        self.doing = Doing::Begins(self.hdfs.call_source(request, ctx));
    }

    fn end(&mut self, ctx: &mut Ctx<'_>) {
        self.doing = Doing::Nothing;
        for (conn, _) in self.asked.extract_if(.., |(_, has_begun)| *has_begun) {
            if let Some(conn) = conn {
                ctx.send::<CopyJob>(conn, JobMessage::Ended(!self.failed));
            }
        }
        if self.failed {
            self.failed = false;
            ctx.note(Fact::Noted { name: FAILED.note(), fields: [0; 4] });
        }
        if !self.asked.is_empty() {
            self.run(ctx);
        }
    }

    fn fails(&mut self, ctx: &mut Ctx<'_>) {
        self.failed = true;
        self.end(ctx);
    }

    fn on_called(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        ctx: &mut Ctx<'_>,
    ) {
        match (self.doing, result) {
            (Doing::Begins(waits), result) if waits == call => {
                if result.is_err() {
                    return self.fails(ctx);
                }
                let word = ctx.dice(JOB_START, self.snapshot).first();
                let shortest = self.start_min.min(self.start);
                ctx.arm(uniform(shortest, self.start, word), Tag::new(STARTED));
                self.doing = Doing::Starts;
            }
            (Doing::Asks(waits), result) if waits == call => match result {
                Ok(ClientResponse::Difference(Some(changed))) => {
                    self.changed = changed.iter().copied().filter(is_copied).collect();
                    self.count = self.changed.len() as u64;
                    self.others.clear();
                    if self.common.is_none() {
                        return self.copy(ctx);
                    }
                    let request =
                        ClientRequest::GetSnapshotDiffReport { from: self.common, to: None };
                    self.doing = Doing::Checks(self.hdfs.call(request, ctx));
                }
                result => self.lacks_difference(result.is_ok(), ctx),
            },
            (Doing::Checks(waits), result) if waits == call => match result {
                Ok(ClientResponse::Difference(Some(changed))) => {
                    let others = changed.iter().filter(|one| is_copied(one));
                    // What is as the source has it was copied, if by a run that died over it.
                    let wanted: OrdMap<_, _> = self.changed.iter().copied().collect();
                    let others = others.filter(|(path, now)| {
                        !self.own.contains(path) && wanted.get(path) != Some(now)
                    });
                    self.others = others.map(|(path, _)| path.directory).collect();
                    self.theirs.extend(&self.others);
                    self.copy(ctx);
                }
                result => self.lacks_difference(result.is_ok(), ctx),
            },
            (Doing::Ends(waits), result) if waits == call => {
                if result.is_err() {
                    return self.fails(ctx);
                }
                if let Some(snapshot) = self.common.replace(self.snapshot) {
                    self.hdfs.call(ClientRequest::DeleteSnapshot { snapshot }, ctx);
                    self.hdfs.call_source(ClientRequest::DeleteSnapshot { snapshot }, ctx);
                }
                self.own.clear();
                ctx.replace(COMMON, Common(self.snapshot, self.theirs.clone()), Tag::new(SAVED));
                let age = ctx.now().monotonic.since(self.began);
                let fields = [self.count, age.as_nanos(), 0, 0];
                ctx.note(Fact::Noted { name: COPIED.note(), fields });
                self.end(ctx);
            }
            _ => self.on_map_called(call, result, ctx),
        }
    }

    fn lacks_difference(&mut self, was_answered: bool, ctx: &mut Ctx<'_>) {
        if was_answered {
            self.common = None; // a snapshot is gone: the next run copies everything
        }
        self.fails(ctx);
    }

    fn copy(&mut self, ctx: &mut Ctx<'_>) {
        self.doing = Doing::Copies;
        let paths = self.changed.iter().map(|(path, _)| *path);
        self.own.extend(paths.filter(|path| !self.others.contains(&path.directory)));
        (0..self.maps.len()).for_each(|at| self.take_next(at, ctx));
        self.finish(ctx);
    }

    fn on_map_called(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        ctx: &mut Ctx<'_>,
    ) {
        let waits = |map: &Option<Map>| {
            map.is_some_and(|map| match map.step {
                Step::Looks(waits) | Step::Deletes(waits) | Step::MakesDirectory(waits) => {
                    waits == call
                }
                Step::Reads | Step::Writes => false,
            })
        };
        let Some(at) = self.maps.iter().position(waits) else { return };
        let map @ Map { path, now, step, .. } = self.maps[at].expect("it waits");
        let is_look = matches!(step, Step::Looks(_));
        let not_ours = if now.is_some() { &self.others } else { &self.theirs };
        match (result, now) {
            (Ok(ClientResponse::FileInfo(there)), _) if is_look && *there == now => {
                self.ended(at, true, ctx);
            }
            (Ok(_), _) if is_look && not_ours.contains(&path.directory) => {
                self.left_alone += 1;
                self.ended(at, true, ctx);
            }
            (Ok(ClientResponse::FileInfo(Some(_))), _) if is_look => {
                let call = self.hdfs.call(ClientRequest::Delete { path }, ctx);
                self.maps[at] = Some(Map { step: Step::Deletes(call), ..map });
            }
            (Ok(_), Some(status)) if !matches!(step, Step::MakesDirectory(_)) => {
                let step = if status.directory {
                    let request = ClientRequest::Mkdirs { path, content: status.content };
                    Step::MakesDirectory(self.hdfs.call(request, ctx))
                } else {
                    self.hdfs.read_source(
                        at as u64,
                        Some(self.snapshot),
                        (path, status.content),
                        ctx,
                    );
                    Step::Reads
                };
                self.maps[at] = Some(Map { step, ..map });
            }
            (Err(_), _) if map.failures + TRIES < ATTEMPTS => {
                self.maps[at] = Some(self.look((path, now), map.failures + TRIES, ctx));
            }
            (result, _) => self.ended(at, result.is_ok(), ctx),
        }
    }

    fn on_stream(&mut self, at: usize, found: Found, ctx: &mut Ctx<'_>) {
        let Some(map @ Map { path, now: Some(now), step, failures }) = self.maps[at] else {
            return;
        };
        match (step, found) {
            (Step::Reads, Found::Content) => {
                self.hdfs.write(at as u64, (path, now.content), ctx);
                self.maps[at] = Some(Map { step: Step::Writes, ..map });
            }
            (_, Found::Absent | Found::Unknown) if failures + 1 < ATTEMPTS => {
                self.maps[at] = Some(self.look((path, map.now), failures + 1, ctx));
            }
            (_, found) => self.ended(at, found == Found::Content, ctx),
        }
    }

    fn ended(&mut self, at: usize, good: bool, ctx: &mut Ctx<'_>) {
        self.failed |= !good;
        self.take_next(at, ctx);
        self.finish(ctx);
    }

    fn take_next(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        if self.failed {
            self.changed.clear();
        }
        let next = self.changed.pop_front();
        self.maps[at] = next.map(|changed| self.look(changed, 0, ctx));
    }

    fn look(&mut self, (path, now): Changed, failures: u32, ctx: &mut Ctx<'_>) -> Map {
        let call = self.hdfs.call(ClientRequest::GetFileInfo { path }, ctx);
        Map { path, now, step: Step::Looks(call), failures }
    }

    fn finish(&mut self, ctx: &mut Ctx<'_>) {
        if self.doing != Doing::Copies || self.maps.iter().any(Option::is_some) {
            return;
        }
        if self.failed {
            return self.end(ctx);
        }
        if let count @ 1.. = std::mem::take(&mut self.left_alone) {
            ctx.note(Fact::Noted { name: LEFT_ALONE.note(), fields: [count, 0, 0, 0] });
        }
        let request = ClientRequest::CreateSnapshot { snapshot: self.snapshot };
        self.doing = Doing::Ends(self.hdfs.call(request, ctx));
    }
}

impl Process for DistCp {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.on_started(ctx),
            Input::Timer(Tag { kind: ROUND, .. }) => self.begin(ctx),
            Input::Timer(Tag { kind: STARTED, .. }) => {
                let (from, to) = (self.common, Some(self.snapshot));
                let request = ClientRequest::GetSnapshotDiffReport { from, to };
                self.doing = Doing::Asks(self.hdfs.call_source(request, ctx));
            }
            Input::Timer(tag) => {
                self.hdfs.on_timer(tag, ctx);
            }
            Input::Connection(conn, event) => {
                let taken = self.hdfs.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    if !ctx.is::<CopyJob>(slot) {
                        ctx.discard(slot); // it comes after its connection was given up
                    } else if ctx.take::<CopyJob>(slot) == JobMessage::Run {
                        self.on_asked(Some(conn), ctx);
                    }
                }
            }
            Input::Admin(slot) => {
                ctx.take::<CopyJob>(slot);
                self.on_asked(None, ctx);
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(ended) = self.hdfs.ended(ctx) {
            match ended {
                Ended::Call(call, result) => self.on_called(call, &result, ctx),
                Ended::Stream(key, found) => {
                    self.on_stream(usize::try_from(key).expect("a map"), found, ctx);
                }
            }
        }
    }

    fn is_on_errand(&self) -> bool {
        self.asked.iter().any(|(caller, _)| caller.is_none())
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            ROUND => "interval of DistCp",
            STARTED => "start of a YARN job",
            _ => self.hdfs.tag_name(tag).unwrap_or("DistCp timer"),
        }
    }
}
