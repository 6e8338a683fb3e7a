//! `ServerCrashProcedure`: fences a dead RegionServer, splits its WALs and assigns its regions.
//!
//! `hbase:meta` comes first, because no other region can be assigned without it. A new Master
//! repeats the last stored step.

use hadr_core::engine::Ctx;
use hadr_core::mutation;
use hadr_hdfs::api::client_namenode::FilePath;

use super::action_checks::SplitCheck;
use super::assignment::Assignments;
use super::replication::Replication;
use super::splitting::Splits;
use super::store::Row;
use crate::daemon::Services;
use crate::events;
use crate::names::{META, RegionId, ServerName};
use crate::storage::{Job, is_meta_wal, paths};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Start,
    SplitMetaLogs,
    GetRegions,
    SplitLogs,
    Assign,
    /// Waits for the regions to open, and then for another server to claim the replication queues.
    /// The stored step remains `Assign`.
    Finish,
}

const STEPS: [Step; 5] =
    [Step::Start, Step::SplitMetaLogs, Step::GetRegions, Step::SplitLogs, Step::Assign];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Listing {
    Needed,
    Requested,
    Received,
}

#[derive(Clone)]
pub(super) struct CrashProcedure {
    server: ServerName,
    step: Step,
    listing: Listing,
    regions: Vec<RegionId>,
    pub(super) is_finished: bool,
    check: SplitCheck,
}

impl CrashProcedure {
    /// Resumes the server's stored procedure, or else starts one.
    pub(super) fn open(server: ServerName, io: &mut Services, ctx: &mut Ctx<'_>) -> CrashProcedure {
        let stored = Row::Crash(server).get(io);
        if stored.is_none() {
            events::record(events::EXPIRED, &[server.process().0.into()], ctx);
            ctx.tracepoint(events::SERVER_EXPIRED.tracepoint());
            Row::Crash(server).put(Step::Start as u64, io, ctx);
        }
        let step = STEPS.into_iter().find(|step| Some(*step as u64) == stored);
        let is_listed = |region: &RegionId| Row::CrashedRegion(server, *region).get(io).is_some();
        CrashProcedure {
            server,
            step: step.unwrap_or(Step::Start),
            listing: Listing::Needed,
            regions: (META..=io.cluster.regions).filter(is_listed).collect(),
            is_finished: false,
            check: SplitCheck::default(),
        }
    }

    pub(super) fn on_listed(&mut self, files: Vec<FilePath>, splits: &mut Splits) {
        self.listing = Listing::Received;
        self.check.on_listed();
        let is_due = |file: &FilePath| self.step == Step::SplitLogs || is_meta_wal(file.name);
        splits.waiting.extend(files.into_iter().filter(is_due));
    }

    /// Returns whether this step's files have all been split.
    fn split(&mut self, splits: &mut Splits, io: &mut Services, ctx: &mut Ctx<'_>) -> bool {
        let server = self.server;
        let directory = match io.cluster.rules.renames_wal_directory {
            true => paths::splitting(server),
            false => paths::wals(server),
        };
        if self.listing == Listing::Requested || splits.is_busy(directory) {
            return false;
        }
        if splits.failed.remove(&directory) || self.listing == Listing::Needed {
            self.listing = Listing::Requested;
            io.storage.start(Job::Fence { server, directory }, ctx);
            return false;
        }
        self.listing = Listing::Needed;
        let is_meta = self.step == Step::SplitMetaLogs;
        events::record(events::SPLIT, &[server.process().0.into(), is_meta.into()], ctx);
        ctx.tracepoint(events::LOGS_SPLIT.tracepoint());
        true
    }

    /// Returns whether the procedure took a step.
    pub(super) fn poll(
        &mut self,
        assignments: &mut Assignments,
        splits: &mut Splits,
        replication: &mut Replication,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let server = self.server;
        let carries_meta = assignments.states[&META].holder() == Some(server);
        let step = self.step;

        // A region opens elsewhere only after the split, or it would lack its unflushed edits.
        let is_ready = Row::Crash(server).get(io) == Some(step.min(Step::Assign) as u64)
            && match step {
                Step::Start => true,
                Step::SplitLogs if mutation!("hbase/assign-without-split") => true,
                Step::SplitMetaLogs | Step::SplitLogs => self.split(splits, io, ctx),
                Step::GetRegions => assignments.is_loaded() && assignments.is_open(META),
                Step::Assign => assignments.is_loaded(),
                Step::Finish => {
                    self.regions.iter().all(|region| assignments.is_open(*region))
                        && replication.claim_queues(server, io)
                }
            };
        if !is_ready {
            return false;
        }

        if let Step::SplitMetaLogs | Step::SplitLogs = step {
            ctx.check(self.check.may_end_split(splits.is_busy(paths::splitting(server))));
        }
        self.step = match step {
            Step::Start if carries_meta => Step::SplitMetaLogs,
            Step::Start | Step::SplitMetaLogs => {
                if carries_meta {
                    assignments.reassign(META, io, ctx);
                }
                Step::GetRegions
            }
            Step::GetRegions => {
                self.regions = assignments.regions_on(server);
                self.regions.iter().for_each(|id| Row::CrashedRegion(server, *id).put(0, io, ctx));
                Step::SplitLogs
            }
            Step::SplitLogs => Step::Assign,
            Step::Assign => {
                ctx.tracepoint(events::REASSIGNED.tracepoint());
                for region in &self.regions {
                    // A region that has moved may be open, and would get a second server
                    // (HBASE-23594).
                    let has_moved = assignments.states[region].holder() != Some(server);
                    if !(has_moved && io.cluster.rules.rechecks_location) {
                        assignments.reassign(*region, io, ctx);
                    }
                }
                self.step = Step::Finish;
                return true;
            }
            Step::Finish => {
                self.regions.iter().for_each(|id| Row::CrashedRegion(server, *id).delete(io, ctx));
                Row::Crash(server).delete(io, ctx);
                events::record(events::RECOVERED, &[server.process().0.into()], ctx);
                self.is_finished = true;
                return true;
            }
        };
        Row::Crash(server).put(self.step as u64, io, ctx);
        true
    }
}
