//! A scheduled DistCp job that replicates one nameservice to another using snapshot diffs.
//!
//! Upstream: Hadoop `DistCp -update -diff`, `DistCpSync`, `CopyMapper` (3.4.1).
//!
//! Renames are not detected as such. After a failed run, files already copied are skipped instead
//! of using `-rdiff`. Files are written in place (`-direct`). The single job represents one job per
//! directory, so a run that fails on a modified directory still copies the others.

pub(crate) mod filters;
pub(crate) mod resync;
mod stream_copy;

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Port, Process, Tag};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;
use hadr_core::model::copy_job::{CopyJob, JOB_PORT, JobMessage};
use hadr_core::rpc::hadoop_ipc::CallId;
use hadr_core::rpc::retry::Failure;
use hadr_core::{key_table, mutation};
use hadr_status::delivery::{record_blocked, record_started};

use self::filters::Filters;
use self::resync::Resync;
use self::stream_copy::{CopyResult, Plan, StreamCopy};
use super::api::client_namenode::{ClientRequest, ClientResponse, Content, FilePath, FileStatus};
use super::streams::{DfsClient, Ended, Found};
use crate::api::{StreamClient, StreamEvent, StreamOutcome};
use crate::keys::HADOOP_3_4;

key_table! {
    /// Source nameservice of the DistCp job.
    HADR_DISTCP_SOURCE: &'static str {
        name: "hadr.distcp.source",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/distcp",
    }
    /// Interval between the starts of DistCp runs (seconds). 0 means on demand only.
    HADR_DISTCP_INTERVAL: SimDuration {
        name: "hadr.distcp.interval",
        unit: Secs,
        default: &[(HADOOP_3_4, SimDuration::from_secs(900))],
        sweep: (SimDuration::from_secs(300), SimDuration::from_secs(86_400)),
        mechanism: "hdfs/distcp",
    }
    /// Minimum YARN job start-up time (seconds). Capped at the maximum start-up time. The default
    /// is an assumption.
    HADR_DISTCP_START_MIN: SimDuration {
        name: "hadr.distcp.start-min",
        unit: Secs,
        default: &[(HADOOP_3_4, SimDuration::from_secs(20))],
        sweep: (SimDuration::from_secs(0), SimDuration::from_secs(60)),
        mechanism: "hdfs/distcp",
    }
    /// Maximum YARN job start-up time (seconds). The default is an assumption.
    HADR_DISTCP_START: SimDuration {
        name: "hadr.distcp.start",
        unit: Secs,
        default: &[(HADOOP_3_4, SimDuration::from_secs(60))],
        sweep: (SimDuration::from_secs(0), SimDuration::from_secs(600)),
        mechanism: "hdfs/distcp",
    }
    /// Number of files copied in parallel.
    DISTCP_MAX_MAPS: u64 {
        name: "distcp.max.maps",
        unit: Plain,
        default: &[(HADOOP_3_4, 20)],
        sweep: (1, 100),
        mechanism: "hdfs/distcp",
    }
}

pub const COPIED: EventSpec = EventSpec {
    name: "distcp/copied",
    phrase: "copied {0} changed paths; the target is {1s} s behind the source",
    headline: false,
};
pub const FAILED: EventSpec = EventSpec {
    name: "distcp/failed",
    phrase: "failed a DistCp run; the next one will retry from the same point",
    headline: true,
};

/// `DistCpSync.checkNoChange` failed, for example because clients have failed over to the target.
pub(crate) const TARGET_MODIFIED: EventSpec = EventSpec {
    name: "distcp/target-modified",
    phrase: "fails until distcp-resync, because its target has been modified since their last \
             common snapshot",
    headline: true,
};
/// The paths were in a directory that other writers use on the target.
pub const SKIPPED: EventSpec = EventSpec {
    name: "distcp/left-alone",
    phrase: "skipped {0} paths because their directories were modified on the target",
    headline: true,
};

/// `RetriableCommand`: attempts per file before its map task fails.
const TRIES: u32 = 3;
/// Attempts per file before the job fails, with `mapreduce.map.maxattempts` = 4.
const ATTEMPTS: u32 = 4 * TRIES;

const SCHEDULE: u32 = 1;
const STARTED: u32 = 2;
const SAVED: u32 = 3;
const LISTED: u32 = 4;

const FIRST_RUN: rng::Purpose = rng::Purpose::named("distcp/first-round");
const JOB_START: rng::Purpose = rng::Purpose::named("distcp/job-start");

/// Persists the latest snapshot that source and target share.
const COMMON: FileName = FileName("distcp-snapshot", 0);

/// The snapshot name, and the directories protected from deletion.
#[derive(Clone, Debug)]
struct CommonSnapshot(u64, OrdSet<u64>);

impl Record for CommonSnapshot {
    fn bytes(&self) -> u32 {
        32
    }
}

/// Persists the directories that the job replicates.
const REPLICATED: FileName = FileName("distcp-directories", 0);

#[derive(Clone, Debug)]
struct ReplicatedDirs(OrdSet<u64>);

impl Record for ReplicatedDirs {
    fn bytes(&self) -> u32 {
        32
    }
}

/// Persists the paths that the job is about to write, like DistCp's copy listing.
const LISTING: FileName = FileName("distcp-listing", 0);

/// The run's snapshot, and `copied_paths`.
#[derive(Clone, Debug)]
struct Listing(u64, OrdSet<FilePath>);

impl Record for Listing {
    fn bytes(&self) -> u32 {
        32
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Idle,
    SnapshottingSource(CallId),
    /// Waiting for YARN to start the job.
    StartingJob,
    DiffingSource(CallId),
    /// Checking for changes that other writers made on the target.
    DiffingTarget(CallId),
    /// Looking for the paths that a resynchronization must delete.
    ListingTarget(CallId),
    SavingListing,
    Copying,
    SnapshottingTarget(CallId),
}

type Changed = (FilePath, Option<FileStatus>);

#[derive(Clone, Copy, Debug)]
struct MapTask {
    path: FilePath,
    new_status: Option<FileStatus>,
    step: Step,
    failures: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// `CopyMapper.checkUpdate`.
    Checking(CallId),
    /// Deleting a target path that is outdated or was deleted on the source.
    Deleting(CallId),
    /// Creating a directory or an empty file.
    Creating(CallId),
    Reading,
    Writing,
    /// A `StreamCopy` is at work.
    Streaming,
}

/// The job and its schedule.
#[derive(Clone)]
pub struct DistCp {
    interval: SimDuration,
    start_min: SimDuration,
    start: SimDuration,
    hdfs: StreamClient,
    filters: Filters,
    common: Option<u64>,
    runs: u64,
    snapshot: u64,
    began: Monotonic,
    phase: Phase,
    changed: VecDeque<Changed>,
    count: u64,
    maps: Vec<Option<MapTask>>,
    /// By map index.
    stream_copies: OrdMap<usize, StreamCopy>,
    /// Paths that this job has copied, or started to copy, since the common snapshot.
    copied_paths: OrdSet<FilePath>,
    /// Target directories that other writers have modified since the common snapshot.
    modified_dirs: OrdSet<u64>,
    /// Directories that other writers modified on the target before the job had written to them.
    /// They belong to the opposite direction, and a deletion in them would echo its own back.
    protected_dirs: OrdSet<u64>,
    /// The other directories to which the job has written. Each stands for a real `-diff` job.
    replicated_dirs: OrdSet<u64>,
    skipped: u64,
    failed: bool,
    /// Manual run requests: the caller's connection (`None` for an operator command) and whether
    /// the run has started.
    requests: Vec<(Option<Conn>, bool)>,
    /// Connections to [`FINAL_RUN_PORT`] whose run has not started.
    final_callers: Vec<Conn>,
    /// Whether the current run closes the source's open files.
    is_final: bool,
    /// Whether an operator has asked for `-delete`, in a run that has not started.
    wants_resync: bool,
    /// Whether the current run deletes the paths that only the target has.
    is_resync: bool,
}

impl DistCp {
    /// `hdfs` must have the target as its file system and the source as its second one.
    pub fn new(config: &Config, hdfs: DfsClient) -> DistCp {
        let maps = usize::try_from(config.get(DISTCP_MAX_MAPS)).unwrap_or(usize::MAX);
        DistCp {
            interval: config.get(HADR_DISTCP_INTERVAL),
            start_min: config.get(HADR_DISTCP_START_MIN),
            start: config.get(HADR_DISTCP_START),
            hdfs: StreamClient::new(hdfs),
            filters: Filters::default(),
            common: None,
            runs: 0,
            snapshot: 0,
            began: Monotonic::from_nanos(0),
            phase: Phase::Idle,
            changed: VecDeque::new(),
            count: 0,
            maps: vec![None; maps.clamp(1, 1_000)],
            stream_copies: OrdMap::new(),
            copied_paths: OrdSet::new(),
            modified_dirs: OrdSet::new(),
            protected_dirs: OrdSet::new(),
            replicated_dirs: OrdSet::new(),
            skipped: 0,
            failed: false,
            requests: Vec::new(),
            final_callers: Vec::new(),
            is_final: false,
            wants_resync: false,
            is_resync: false,
        }
    }

    pub(crate) fn with_filters(self, filters: Filters) -> DistCp {
        DistCp { filters, ..self }
    }

    fn on_started(&mut self, ctx: &mut Ctx<'_>) {
        self.hdfs.hdfs().start(ctx);
        let common = ctx.records::<CommonSnapshot>(COMMON).and_then(|file| file.last());
        if let Some(CommonSnapshot(snapshot, protected_dirs)) = common {
            (self.common, self.protected_dirs) = (
                Some(*snapshot),
                mutation!("sites/forget-remote-writers", protected_dirs.clone(), OrdSet::new()),
            );
        }
        let replicated = ctx.records::<ReplicatedDirs>(REPLICATED).and_then(|file| file.last());
        self.replicated_dirs = replicated.map(|it| it.0.clone()).unwrap_or_default();
        let listing = ctx.records::<Listing>(LISTING).and_then(|file| file.last());
        if let Some(Listing(_, paths)) = listing.filter(|it| self.common < Some(it.0)) {
            self.copied_paths = paths.clone();
        }
        ctx.listen::<CopyJob>(JOB_PORT);
        ctx.listen::<CopyJob>(FINAL_RUN_PORT);
        if !self.interval.is_zero() {
            let random = ctx.random(FIRST_RUN, u64::from(ctx.starts())).first();
            ctx.arm(uniform(SimDuration::ZERO, self.interval, random), Tag::new(SCHEDULE));
        }
    }

    fn on_run_request(&mut self, conn: Option<Conn>, ctx: &mut Ctx<'_>) {
        self.requests.push((conn, false));
        if self.phase == Phase::Idle {
            self.run(ctx);
        }
    }

    /// Skips the scheduled run if the previous one is still in progress.
    fn on_schedule(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.interval, Tag::new(SCHEDULE));
        if self.phase == Phase::Idle {
            self.run(ctx);
        }
    }

    fn run(&mut self, ctx: &mut Ctx<'_>) {
        self.is_final = false;
        self.is_resync = std::mem::take(&mut self.wants_resync);
        for (caller, has_begun) in &mut self.requests {
            let own = self.final_callers.extract_if(.., |conn| Some(*conn) == *caller);
            self.is_final |= 0 < own.count();
            *has_begun = true;
            self.common = None; // a manual run compares everything
        }
        self.runs += 1;
        self.snapshot = u64::from(ctx.me().0) << 32 | u64::from(ctx.starts()) << 24 | self.runs;
        self.began = ctx.now().monotonic;
        let request = ClientRequest::CreateSnapshot { snapshot: self.snapshot };
        self.phase = Phase::SnapshottingSource(self.hdfs.hdfs().call_source(request, ctx));
    }

    fn end_run(&mut self, ctx: &mut Ctx<'_>) {
        self.phase = Phase::Idle;
        for (conn, _) in self.requests.extract_if(.., |(_, has_begun)| *has_begun) {
            if let Some(conn) = conn {
                ctx.send::<CopyJob>(conn, JobMessage::Ended(!self.failed));
            }
        }
        if self.failed {
            self.failed = false;
            ctx.record(HistoryEvent::Noted { name: FAILED.event_name(), fields: [0; 4] });
            let cause = if self.is_target_modified() { TARGET_MODIFIED } else { FAILED };
            record_blocked(ctx.me(), cause, [0; 2], ctx);
        }
        if !self.requests.is_empty() {
            self.run(ctx);
        }
    }

    fn is_target_modified(&self) -> bool {
        self.modified_dirs.iter().any(|directory| self.replicated_dirs.contains(directory))
    }

    fn fail_run(&mut self, ctx: &mut Ctx<'_>) {
        self.failed = true;
        self.end_run(ctx);
    }

    fn on_response(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        ctx: &mut Ctx<'_>,
    ) {
        match (self.phase, result) {
            (Phase::SnapshottingSource(pending), result) if pending == call => {
                if result.is_err() {
                    return self.fail_run(ctx);
                }
                let random = ctx.random(JOB_START, self.snapshot).first();
                let shortest = self.start_min.min(self.start);
                ctx.arm(uniform(shortest, self.start, random), Tag::new(STARTED));
                self.phase = Phase::StartingJob;
            }
            (Phase::DiffingSource(pending), result) if pending == call => match result {
                Ok(ClientResponse::Difference(Some(changed))) => {
                    let wanted = changed.iter().filter(|(path, _)| self.filters.should_copy(*path));
                    let drops_files = mutation!("sites/distcp-drops-files");
                    let wanted = wanted.filter(|(path, _)| !(drops_files && path.name % 8 == 0));
                    self.changed = wanted.copied().collect();
                    self.count = self.changed.len() as u64;
                    self.modified_dirs.clear();
                    if self.common.is_none() && !self.is_resync {
                        return self.list_paths(ctx);
                    }
                    let request =
                        ClientRequest::GetSnapshotDiffReport { from: self.common, to: None };
                    let call = self.hdfs.hdfs().call(request, ctx);
                    self.phase = match self.is_resync {
                        true => Phase::ListingTarget(call),
                        false => Phase::DiffingTarget(call),
                    };
                }
                result => self.on_diff_failed(result.is_ok(), ctx),
            },
            (Phase::DiffingTarget(pending), result) if pending == call => match result {
                Ok(ClientResponse::Difference(Some(changed))) => {
                    let others = changed.iter().filter(|(path, _)| self.filters.should_copy(*path));
                    // A path that matches the source was copied by this job, possibly in a run that
                    // crashed.
                    let wanted: OrdMap<_, _> = self.changed.iter().copied().collect();
                    let others = others.filter(|(path, new_status)| {
                        !self.copied_paths.contains(path) && wanted.get(path) != Some(new_status)
                    });
                    self.modified_dirs = others.map(|(path, _)| path.directory).collect();
                    self.protected_dirs
                        .extend(self.modified_dirs.difference(&self.replicated_dirs));
                    self.list_paths(ctx);
                }
                result => self.on_diff_failed(result.is_ok(), ctx),
            },
            (Phase::ListingTarget(pending), result) if pending == call => match result {
                Ok(ClientResponse::Difference(Some(existing))) => {
                    let wanted = OrdSet::from_iter(self.changed.iter().map(|(path, _)| *path));
                    let extra = existing.iter().map(|(path, _)| *path).filter(|path| {
                        self.replicated_dirs.contains(&path.directory) && !wanted.contains(path)
                    });
                    self.changed.extend(extra.map(|path| (path, None)));
                    self.list_paths(ctx);
                }
                Ok(_) | Err(_) => self.fail_run(ctx),
            },
            (Phase::SnapshottingTarget(pending), result) if pending == call => {
                if result.is_err() {
                    return self.fail_run(ctx);
                }
                if let Some(snapshot) = self.common.replace(self.snapshot) {
                    self.hdfs.hdfs().call(ClientRequest::DeleteSnapshot { snapshot }, ctx);
                    self.hdfs.hdfs().call_source(ClientRequest::DeleteSnapshot { snapshot }, ctx);
                }
                self.copied_paths.clear();
                ctx.replace(
                    COMMON,
                    CommonSnapshot(self.snapshot, self.protected_dirs.clone()),
                    Tag::new(SAVED),
                );
                let age = ctx.now().monotonic.since(self.began);
                let fields = [self.count, age.as_nanos(), 0, 0];
                ctx.record(HistoryEvent::Noted { name: COPIED.event_name(), fields });
                // An earlier failure no longer explains what the target lacks.
                record_started(ctx.me(), None, ctx);
                self.end_run(ctx);
            }
            _ => self.on_map_response(call, result, ctx),
        }
    }

    fn on_diff_failed(&mut self, is_snapshot_missing: bool, ctx: &mut Ctx<'_>) {
        if is_snapshot_missing {
            // a snapshot is missing, so the next run copies everything
            self.common = None;
        }
        self.fail_run(ctx);
    }

    /// After a crash, the job must recognize the files that it left incomplete. It would otherwise
    /// take them for another writer's, skip their directories, and never copy those changes.
    fn list_paths(&mut self, ctx: &mut Ctx<'_>) {
        let known = self.copied_paths.len();
        let paths = self.changed.iter().map(|(path, _)| *path);
        self.copied_paths
            .extend(paths.filter(|path| !self.modified_dirs.contains(&path.directory)));
        if self.copied_paths.len() == known {
            return self.copy(ctx);
        }
        self.phase = Phase::SavingListing;
        let listing = Listing(self.snapshot, self.copied_paths.clone());
        ctx.replace(LISTING, listing, Tag::new(LISTED));
    }

    fn copy(&mut self, ctx: &mut Ctx<'_>) {
        self.phase = Phase::Copying;
        (0..self.maps.len()).for_each(|index| self.take_next(index, ctx));
        self.finish_if_done(ctx);
    }

    fn on_map_response(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        ctx: &mut Ctx<'_>,
    ) {
        let mut copies = self.stream_copies.iter_mut();
        if let Some((&index, copy)) = copies.find(|(_, copy)| copy.is_deleting(call)) {
            return match result {
                Ok(_) => copy.write(&mut self.hdfs, ctx),
                Err(_) => self.on_stream_copied(index, CopyResult::Failed, ctx),
            };
        }

        let pending = |map: &Option<MapTask>| {
            map.is_some_and(|map| match map.step {
                Step::Checking(pending) | Step::Deleting(pending) | Step::Creating(pending) => {
                    pending == call
                }
                Step::Reading | Step::Writing | Step::Streaming => false,
            })
        };
        let Some(index) = self.maps.iter().position(pending) else { return };
        let map @ MapTask { path, new_status, step, .. } =
            self.maps[index].expect("the map task is running");
        let is_check = matches!(step, Step::Checking(_));
        let is_excluded = self.modified_dirs.contains(&path.directory)
            || new_status.is_none() && self.protected_dirs.contains(&path.directory);
        match (result, new_status) {
            (Ok(ClientResponse::FileInfo(existing)), _) if is_check && *existing == new_status => {
                self.on_map_finished(index, true, ctx);
            }
            (Ok(_), _) if is_check && is_excluded => {
                self.skipped += 1;
                self.on_map_finished(index, true, ctx);
            }
            (Ok(ClientResponse::FileInfo(Some(_))), _) if is_check => {
                let call = self.hdfs.hdfs().call(ClientRequest::Delete { path }, ctx);
                self.maps[index] = Some(MapTask { step: Step::Deleting(call), ..map });
            }
            (Ok(_), Some(status)) if !matches!(step, Step::Creating(_)) => {
                self.on_writing(path, ctx);
                let content = status.hash().unwrap_or_default();
                let step = if status.directory {
                    let request = ClientRequest::Mkdirs { path, content };
                    Step::Creating(self.hdfs.hdfs().call(request, ctx))
                } else {
                    self.hdfs.hdfs().read_source(
                        index as u64,
                        Some(self.snapshot),
                        (path, content),
                        ctx,
                    );
                    Step::Reading
                };
                self.maps[index] = Some(MapTask { step, ..map });
            }
            (Err(_), _) if map.failures + TRIES < ATTEMPTS => {
                self.maps[index] =
                    Some(self.begin_attempt(index, (path, new_status), map.failures + TRIES, ctx));
            }
            (result, _) => self.on_map_finished(index, result.is_ok(), ctx),
        }
    }

    fn on_writing(&mut self, FilePath { directory, .. }: FilePath, ctx: &mut Ctx<'_>) {
        if !self.protected_dirs.contains(&directory) && self.replicated_dirs.insert(directory) {
            ctx.replace(REPLICATED, ReplicatedDirs(self.replicated_dirs.clone()), Tag::new(SAVED));
        }
    }

    fn on_stream(&mut self, index: usize, found: Found, ctx: &mut Ctx<'_>) {
        let Some(map @ MapTask { path, new_status: Some(new_status), step, failures }) =
            self.maps[index]
        else {
            return;
        };
        let content = new_status.hash().unwrap_or_default();
        match (step, found) {
            (Step::Reading, Found::Content) => {
                self.hdfs.hdfs().write(index as u64, (path, content), ctx);
                self.maps[index] = Some(MapTask { step: Step::Writing, ..map });
            }
            (Step::Reading, Found::Absent) if self.hdfs.hdfs().was_empty() => {
                let request = ClientRequest::Create { path, content };
                let step = Step::Creating(self.hdfs.hdfs().call(request, ctx));
                self.maps[index] = Some(MapTask { step, ..map });
            }
            (_, Found::Absent | Found::Unknown) if failures + 1 < ATTEMPTS => {
                self.maps[index] =
                    Some(self.begin_attempt(index, (path, map.new_status), failures + 1, ctx));
            }
            (_, found) => self.on_map_finished(index, found == Found::Content, ctx),
        }
    }

    fn on_stream_copied(&mut self, index: usize, result: CopyResult, ctx: &mut Ctx<'_>) {
        self.stream_copies.remove(&index);
        let MapTask { path, new_status, failures, .. } =
            self.maps[index].expect("the map task is running");
        if result == CopyResult::Failed && failures + 1 < ATTEMPTS {
            self.maps[index] =
                Some(self.begin_attempt(index, (path, new_status), failures + 1, ctx));
        } else {
            self.skipped += u64::from(result == CopyResult::Skipped);
            self.on_map_finished(index, result != CopyResult::Failed, ctx);
        }
    }

    fn on_event(&mut self, event: StreamEvent, ctx: &mut Ctx<'_>) {
        let index_of = |key| usize::try_from(key).expect("the key is a map index");
        match event {
            StreamEvent::Other(Ended::Call(call, result)) => self.on_response(call, &result, ctx),
            StreamEvent::Other(Ended::Stream(key, found)) => {
                self.on_stream(index_of(key), found, ctx);
            }
            StreamEvent::File(key, outcome) => {
                // Only a file that the job writes is opened.
                if let (StreamOutcome::Opened, Some(map)) = (&outcome, self.maps[index_of(key)]) {
                    self.on_writing(map.path, ctx);
                }
                if let Some(copy) = self.stream_copies.get_mut(&index_of(key))
                    && let Some(result) = copy.on_outcome(outcome, &mut self.hdfs, ctx)
                {
                    self.on_stream_copied(index_of(key), result, ctx);
                }
            }
        }
    }

    fn on_map_finished(&mut self, index: usize, succeeded: bool, ctx: &mut Ctx<'_>) {
        self.failed |= !succeeded;
        self.take_next(index, ctx);
        self.finish_if_done(ctx);
    }

    fn take_next(&mut self, index: usize, ctx: &mut Ctx<'_>) {
        if self.failed {
            self.changed.clear();
        }
        let next = self.changed.pop_front();
        self.maps[index] = next.map(|changed| self.begin_attempt(index, changed, 0, ctx));
    }

    fn begin_attempt(
        &mut self,
        index: usize,
        (path, new_status): Changed,
        failures: u32,
        ctx: &mut Ctx<'_>,
    ) -> MapTask {
        if new_status.is_some_and(|status| !status.directory && status.content == Content::Streamed)
        {
            let is_final = mutation!("sites/final-copy-leaves-files-open", self.is_final, false);
            let plan = Plan {
                key: index as u64,
                path,
                snapshot: (!is_final).then_some(self.snapshot),
                is_incremental: self.common.is_some(),
                has_other_writers: self.protected_dirs.contains(&path.directory)
                    || self.modified_dirs.contains(&path.directory),
            };
            self.stream_copies.insert(index, StreamCopy::start(plan, &mut self.hdfs, ctx));
            return MapTask { path, new_status, step: Step::Streaming, failures };
        }
        let call = self.hdfs.hdfs().call(ClientRequest::GetFileInfo { path }, ctx);
        MapTask { path, new_status, step: Step::Checking(call), failures }
    }

    fn finish_if_done(&mut self, ctx: &mut Ctx<'_>) {
        if self.phase != Phase::Copying || self.maps.iter().any(Option::is_some) {
            return;
        }
        if self.failed {
            return self.end_run(ctx);
        }
        if let count @ 1.. = std::mem::take(&mut self.skipped) {
            ctx.record(HistoryEvent::Noted {
                name: SKIPPED.event_name(),
                fields: [count, 0, 0, 0],
            });
        }
        // Without a new common snapshot, every later run finds the same changes on the target.
        if mutation!("sites/distcp-ignores-modified-target", self.is_target_modified(), false) {
            ctx.record(HistoryEvent::Noted { name: TARGET_MODIFIED.event_name(), fields: [0; 4] });
            return self.fail_run(ctx);
        }
        let request = ClientRequest::CreateSnapshot { snapshot: self.snapshot };
        self.phase = Phase::SnapshottingTarget(self.hdfs.hdfs().call(request, ctx));
    }
}

impl Process for DistCp {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.on_started(ctx),
            Input::Timer(Tag { kind: SCHEDULE, .. }) => self.on_schedule(ctx),
            Input::Timer(Tag { kind: STARTED, .. }) => {
                let (from, to) = (self.common, Some(self.snapshot));
                let request = ClientRequest::GetSnapshotDiffReport { from, to };
                self.phase = Phase::DiffingSource(self.hdfs.hdfs().call_source(request, ctx));
            }
            Input::Timer(tag) => {
                self.hdfs.on_timer(tag, ctx);
            }
            Input::Connection(conn, ConnEvent::Accepted { port: FINAL_RUN_PORT, .. }) => {
                self.final_callers.push(conn);
            }
            Input::Connection(conn, event) => {
                let taken = self.hdfs.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    if !ctx.is::<CopyJob>(slot) {
                        ctx.discard(slot); // arrived after its connection was closed
                    } else if ctx.take::<CopyJob>(slot) == JobMessage::Run {
                        self.on_run_request(Some(conn), ctx);
                    }
                }
            }
            Input::Admin(slot) => {
                self.wants_resync |= ctx.is::<Resync>(slot);
                ctx.discard(slot);
                self.on_run_request(None, ctx);
            }
            Input::Disk(Tag { kind: LISTED, .. }, _) => self.copy(ctx),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(event) = self.hdfs.poll(ctx) {
            self.on_event(event, ctx);
        }
    }

    fn is_on_errand(&self) -> bool {
        self.requests.iter().any(|(caller, _)| caller.is_none())
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            SCHEDULE => "interval of DistCp",
            STARTED => "start of a YARN job",
            LISTED => "DistCp's disk",
            _ => self.hdfs.tag_name(tag).unwrap_or("DistCp timer"),
        }
    }
}

/// Like `JOB_PORT`, for a DistCp run after the writers have been stopped. That run first closes
/// the source's open files (`hdfs debug recoverLease`), since it would otherwise miss their ends.
pub const FINAL_RUN_PORT: Port = Port(11001);
