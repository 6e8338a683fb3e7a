//! Sequences of HDFS operations: fencing, WAL splitting, and reading and writing a region's files.

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::history::ContentHash;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::{CallId, RemoteException};
use hadr_core::rpc::retry::Failure;
use hadr_hdfs::LEASE_RECOVERY_TIMED_OUT;
use hadr_hdfs::api::client_namenode::{
    ClientRequest, ClientResponse, FILE_ALREADY_EXISTS, FILE_NOT_FOUND, FilePath,
};
use hadr_hdfs::api::{StreamClient, StreamOutcome};

use super::action_checks::FencingCheck;
use super::region::Edit;
use super::{LEASE_RECOVERY_TIMEOUT, is_meta_wal, paths};
use crate::cluster::Cluster;
use crate::names::{RegionId, ServerName};
use crate::{events, keys, tags};

const EMPTY: ContentHash = ContentHash(1);

#[derive(Clone, Debug)]
pub(crate) enum Job {
    CreateWalDirectory,
    /// Fences all other Masters and splits their WALs (`MasterRegion.open`). A Master registers
    /// before it lists the others, so of two that start together, at least one is fenced.
    RecoverMasters,
    /// Moves a server's WAL directory to `directory`, and lists it.
    Fence {
        server: ServerName,
        directory: u64,
    },
    /// `WALSplitter`. The only job that is not repeated after an error.
    Split(FilePath),
    Load(RegionId),
    /// Writes store files, then removes the WAL files that they make unnecessary.
    Flush {
        edits: Vec<Edit>,
        wals: Vec<FilePath>,
    },
    ListArchive,
    Delete(Vec<FilePath>),
}

/// What to do with each file of a listing.
#[derive(Clone, Copy)]
enum Each {
    Return,
    Read,
    Split,
    RecoverMaster,
}

#[derive(Clone)]
enum Step {
    Call(ClientRequest),
    /// A call that an earlier attempt may have made already.
    Ensure(ClientRequest),
    /// A write, so that the next listing does not come from a deposed NameNode.
    Barrier,
    List {
        directory: u64,
        after: Option<u64>,
        each: Each,
    },
    RecoverLease(FilePath),
    Read(FilePath),
    Work(SimDuration),
    /// Writes the collected edits to one new file for each region.
    Distribute,
    Write(FilePath, Vec<Edit>),
}

fn mkdirs(directory: u64) -> Step {
    Step::Call(ClientRequest::Mkdirs { path: FilePath { directory, name: 0 }, content: EMPTY })
}

const fn list(directory: u64, each: Each) -> Step {
    Step::List { directory, after: None, each }
}

const fn delete(path: FilePath) -> Step {
    Step::Call(ClientRequest::Delete { path })
}

/// Removes a WAL file that no region needs. Replication may not have shipped it yet, so in a
/// cluster with peers it goes to the archive, which the Master cleans.
fn retire(path: FilePath, cluster: &Cluster) -> Vec<Step> {
    if mutation!("hbase/delete-unshipped-wal", cluster.peers.is_empty(), true)
        || is_meta_wal(path.name)
    {
        return vec![delete(path)];
    }
    let to = paths::archived(cluster.id, ServerName::decode(path.directory), path.name);
    vec![mkdirs(to.directory), Step::Ensure(ClientRequest::Rename { from: path, to })]
}

/// Lease recovery closes the file, so its writer can acknowledge nothing that the read misses. The
/// file is removed last, so that a failed split can be repeated.
fn split(path: FilePath, cluster: &Cluster) -> Vec<Step> {
    let recover = mutation!("hbase/no-lease-recovery", Step::RecoverLease(path), Step::Barrier);
    let work = Step::Work(cluster.config.get(keys::HADR_SPLIT_WORK));
    [vec![recover, Step::Read(path), work, Step::Distribute], retire(path, cluster)].concat()
}

/// The rename precedes the listing. Otherwise a server that is still running could roll to a new
/// file, which would never be split (HBASE-2312).
fn fence(server: ServerName, directory: u64, each: Each) -> Vec<Step> {
    let from = paths::wals(server);
    let directory = mutation!("hbase/no-wal-rename", directory, from);
    let rename = (from != directory)
        .then_some(Step::Ensure(ClientRequest::RenameDirectory { from, to: directory }));
    [Step::Barrier].into_iter().chain(rename).chain([list(directory, each)]).collect()
}

/// Names temporary files uniquely among all servers.
#[derive(Clone, Default)]
pub(super) struct FileNames(u64);

impl FileNames {
    fn next(&mut self, ctx: &Ctx<'_>) -> FilePath {
        self.0 += 1;
        let name = self.0 << ServerName::BITS | ServerName::own(ctx).0;
        FilePath { directory: paths::TEMPORARY, name }
    }
}

/// One attempt at a job.
#[derive(Clone)]
pub(super) struct Attempt {
    pub(super) job: Job,
    /// In reverse order.
    steps: Vec<Step>,
    current: Option<Step>,
    pub(super) call: Option<CallId>,
    pub(super) files: Vec<FilePath>,
    pub(super) edits: Vec<Edit>,
    check: FencingCheck,
}

impl Attempt {
    pub(super) fn new(job: Job, cluster: &Cluster, me: ServerName) -> Attempt {
        let mut edits = Vec::new();
        let mut steps = match &job {
            Job::CreateWalDirectory => vec![mkdirs(paths::wals(me))],
            Job::RecoverMasters => {
                let path = FilePath { directory: paths::masters(cluster.id), name: me.0 };
                let register = Step::Ensure(ClientRequest::Create { path, content: EMPTY });
                vec![register, list(path.directory, Each::RecoverMaster)]
            }
            Job::Fence { server, directory } => fence(*server, *directory, Each::Return),
            Job::Split(path) => split(*path, cluster),
            Job::Load(region) => {
                let directory = paths::region(cluster.id, *region);
                let work = Step::Work(cluster.config.get(keys::HADR_OPEN_WORK));
                vec![Step::Barrier, list(directory, Each::Read), work]
            }
            Job::Flush { edits: flushed, wals } => {
                edits.clone_from(flushed);
                let removals = wals.iter().flat_map(|wal| retire(*wal, cluster));
                [Step::Distribute].into_iter().chain(removals).collect()
            }
            Job::ListArchive => {
                let directory = paths::archive(cluster.id);
                vec![mkdirs(directory), list(directory, Each::Return)]
            }
            Job::Delete(files) => files.iter().copied().map(delete).collect(),
        };
        steps.reverse();
        let check = FencingCheck::default();
        Attempt { job, steps, current: None, call: None, files: Vec::new(), edits, check }
    }

    fn do_next(&mut self, steps: Vec<Step>) {
        self.steps.extend(steps.into_iter().rev());
    }

    fn distribute(&mut self, cluster: &Cluster, names: &mut FileNames, ctx: &Ctx<'_>) {
        let mut by_region: OrdMap<RegionId, Vec<Edit>> = OrdMap::new();
        for edit in self.edits.drain(..) {
            by_region.entry(edit.region).or_default().push(edit);
        }
        for (region, edits) in by_region {
            let from = names.next(ctx);
            let to = FilePath { directory: paths::region(cluster.id, region), ..from };
            // The rename makes the file visible only when it is complete.
            let commit = Step::Call(ClientRequest::Rename { from, to });
            let [source, target] = [from.directory, to.directory].map(mkdirs);
            self.do_next(vec![source, Step::Write(from, edits), target, commit]);
        }
    }

    /// Starts the next step. Returns `false` if the job is complete.
    pub(super) fn advance(
        &mut self,
        key: u64,
        cluster: &Cluster,
        names: &mut FileNames,
        hdfs: &mut StreamClient,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(step) = self.steps.pop() else { return false };
        let mut call = None;
        match step {
            Step::Call(request) | Step::Ensure(request) => call = Some(request),
            Step::Barrier => {
                call = Some(ClientRequest::Create { path: names.next(ctx), content: EMPTY })
            }
            Step::List { directory, after, .. } => {
                call = Some(ClientRequest::GetListing { directory, after })
            }
            Step::RecoverLease(path) => {
                self.check.on_lease_recovery(path);
                hdfs.recover_lease(key, path, LEASE_RECOVERY_TIMEOUT, ctx);
            }
            Step::Read(path) => {
                if let Job::Split(_) | Job::RecoverMasters = self.job {
                    ctx.check(self.check.may_split(path));
                }
                hdfs.read(key, path, ctx);
            }
            Step::Work(duration) => {
                let duration = ctx.stretched(duration);
                ctx.arm(duration, Tag::with(tags::JOB_WORK, key));
            }
            Step::Distribute => {
                self.distribute(cluster, names, ctx);
                return self.advance(key, cluster, names, hdfs, ctx);
            }
            Step::Write(path, ref edits) => {
                hdfs.create_log(key, path, false, ctx);
                let records = edits.iter().flat_map(|edit| edit.encode());
                records.for_each(|record| hdfs.write(key, record));
                hdfs.close(key, ctx);
            }
        }
        self.call = call.map(|request| hdfs.hdfs().call(request, ctx));
        self.current = Some(step);
        true
    }

    /// Returns whether the step succeeded.
    pub(super) fn on_response(
        &mut self,
        result: Result<ClientResponse, Failure>,
        cluster: &Cluster,
        me: ServerName,
    ) -> bool {
        self.call = None;
        match (self.current.take(), result) {
            (
                Some(Step::List { directory, each, .. }),
                Ok(ClientResponse::Listing { entries, more }),
            ) => {
                let after = entries.last().map(|(name, _)| *name);
                self.steps.extend(more.then_some(Step::List { directory, after, each }));
                for (name, _) in entries.into_iter().filter(|(_, status)| !status.directory) {
                    self.on_listed(FilePath { directory, name }, each, cluster, me);
                }
                true
            }
            (Some(Step::Ensure(_)), Err(Failure::Remote(RemoteException::Other(error)))) => {
                [FILE_NOT_FOUND, FILE_ALREADY_EXISTS].contains(&error)
            }
            (_, result) => result.is_ok(),
        }
    }

    fn on_listed(&mut self, path: FilePath, each: Each, cluster: &Cluster, me: ServerName) {
        match each {
            Each::Return => self.files.push(path),
            Each::Read => self.steps.push(Step::Read(path)),
            Each::Split => self.do_next(split(path, cluster)),
            Each::RecoverMaster
                if mutation!("hbase/no-master-fencing", path.name == me.0, true) => {}
            Each::RecoverMaster => {
                let master = ServerName(path.name);
                self.steps.push(delete(path));
                self.do_next(fence(master, paths::splitting(master), Each::Split));
            }
        }
    }

    /// Returns whether the step succeeded, or `None` if it continues.
    pub(super) fn on_outcome(
        &mut self,
        outcome: &StreamOutcome,
        ctx: &mut Ctx<'_>,
    ) -> Option<bool> {
        // Upstream warns of data loss and reads the file anyway. Trying again would never end: a
        // block recovery that calls dead DataNodes is slower than the call that supersedes it.
        if *outcome == StreamOutcome::Failed(LEASE_RECOVERY_TIMED_OUT) {
            events::record(events::LEASE_ABANDONED, &[], ctx);
            return Some(mutation!("hbase/repeat-lease-recovery", true, false));
        }
        if let StreamOutcome::Read { records, missing_blocks } = outcome {
            self.edits.extend(Edit::decode(records).map(|(edit, _)| edit));
            // Otherwise the edits of a block whose DataNodes are only away would be dropped.
            return Some(mutation!("hbase/skip-unreadable-blocks", *missing_blocks == 0, true));
        }
        let has_ended = !matches!(outcome, StreamOutcome::Opened | StreamOutcome::Flushed(_));
        has_ended.then_some(!matches!(outcome, StreamOutcome::Failed(_)))
    }
}
