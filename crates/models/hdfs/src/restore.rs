//! Restores missing files in parallel, first from the trash and then from snapshots, newest first.
//!
//! Equivalent to `hdfs dfs -mv` from `.Trash` and `hdfs dfs -cp -t 10` from `.snapshot` (Hadoop
//! 3.4.1).

use std::collections::VecDeque;

use hadr_core::collections::OrdSet;
use hadr_core::engine::ctx::Ctx;
use hadr_core::history::{ContentHash, HistoryEvent};
use hadr_core::model::EventSpec;
use hadr_core::rpc::hadoop_ipc::CallId;
use hadr_core::rpc::retry::Failure;

use super::api::client_namenode::{ClientRequest, ClientResponse, FilePath};
use super::streams::{DfsClient, Found};

pub(super) const RESTORED: EventSpec = EventSpec {
    name: "hdfs-client/restored",
    phrase: "restored {0} files from the trash and {1} from snapshots; {2} not found",
    headline: true,
};

/// A path and its expected content.
pub(super) type File = (FilePath, ContentHash);

/// Threads of one shell.
const THREADS: usize = 10;

#[derive(Clone, Copy, Debug)]
enum Step {
    /// Checking whether the file is missing.
    Checking(CallId),
    /// Moving it out of the n-th trash checkpoint.
    Moving(CallId, usize),
    /// Reading it from the n-th snapshot.
    Reading(usize),
    Writing,
}

/// One client's restore in progress.
#[derive(Clone, Debug, Default)]
pub(super) struct Restore {
    listing: Option<CallId>,
    /// Newest first, like `snapshots`. `None` until listed.
    trash: Option<Vec<u64>>,
    snapshots: Vec<u64>,
    wanted: VecDeque<File>,
    in_flight: Vec<Option<(File, Step)>>,
    /// Files restored from the trash, restored from snapshots, and not restored.
    counts: [u64; 3],
    /// The files not restored.
    missing: OrdSet<FilePath>,
}

impl Restore {
    /// The first key of its streams.
    pub(super) const STREAMS: u64 = 1 << 16;

    /// Starts by listing the trash checkpoints of the files' directory.
    pub(super) fn start(
        wanted: VecDeque<File>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) -> Restore {
        let directory = wanted.front().map_or(0, |(path, _)| path.directory);
        let listing = Some(hdfs.call(ClientRequest::ListTrash { directory }, ctx));
        Restore { listing, wanted, ..Restore::default() }
    }

    /// Whether any file was restored, and the files still missing.
    pub(super) fn into_outcome(self) -> (bool, OrdSet<FilePath>) {
        let [trash, snapshots, _] = self.counts;
        (0 < trash + snapshots, self.missing)
    }

    pub(super) fn is_finished(&self) -> bool {
        self.listing.is_none() && self.in_flight.iter().all(Option::is_none)
    }

    /// Handles a completed call. Returns false if it is unrelated.
    pub(super) fn on_response(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.listing == Some(call) {
            self.listing = None;
            self.on_listed(result, hdfs, ctx);
            return true;
        }
        let pending = |slot: &Option<(File, Step)>| match slot {
            Some((_, Step::Checking(pending) | Step::Moving(pending, _))) => *pending == call,
            Some((_, Step::Reading(_) | Step::Writing)) | None => false,
        };
        let Some(thread) = self.in_flight.iter().position(pending) else { return false };
        let (file, step) = self.in_flight[thread].expect("the thread has a file");
        match (step, result) {
            (Step::Checking(_), Ok(ClientResponse::FileInfo(Some(_)))) => {
                self.next(thread, hdfs, ctx)
            }
            (Step::Moving(..), Ok(_)) => self.finish_file(thread, 0, hdfs, ctx),
            (Step::Moving(_, nth), Err(_)) => self.try_trash(thread, (file, nth + 1), hdfs, ctx),
            _ => self.try_trash(thread, (file, 0), hdfs, ctx),
        }
        true
    }

    fn on_listed(
        &mut self,
        result: &Result<ClientResponse, Failure>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let names = match result {
            Ok(ClientResponse::Listing { entries, .. }) => {
                entries.iter().map(|(name, _)| *name).collect()
            }
            Ok(_) | Err(_) => Vec::new(),
        };
        if self.trash.is_none() {
            self.trash = Some(names);
            self.listing = Some(hdfs.call(ClientRequest::GetSnapshotListing, ctx));
            return;
        }
        self.snapshots = names.into_iter().rev().collect();
        self.in_flight = vec![None; THREADS.min(self.wanted.len()).max(1)];
        (0..self.in_flight.len()).for_each(|thread| self.next(thread, hdfs, ctx));
    }

    /// Handles the end of the stream with key `STREAMS + thread`.
    pub(super) fn on_stream(
        &mut self,
        thread: u64,
        found: Found,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let thread = usize::try_from(thread).expect("the index fits in usize");
        let (file, step) = self.in_flight[thread].expect("the file is open");
        match (step, found) {
            (Step::Reading(_), Found::Content) => {
                hdfs.write(Self::STREAMS + thread as u64, file, ctx);
                self.in_flight[thread] = Some((file, Step::Writing));
            }
            (Step::Reading(nth), Found::Absent | Found::Unknown) => {
                self.try_snapshot(thread, (file, nth + 1), hdfs, ctx);
            }
            (_, Found::Content) => self.finish_file(thread, 1, hdfs, ctx),
            (_, Found::Absent | Found::Unknown) => self.finish_file(thread, 2, hdfs, ctx),
        }
    }

    fn try_trash(
        &mut self,
        thread: usize,
        (file, nth): (File, usize),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(directory) = self.trash.iter().flatten().nth(nth) else {
            return self.try_snapshot(thread, (file, 0), hdfs, ctx);
        };
        let from = FilePath { directory: *directory, ..file.0 };
        let call = hdfs.call(ClientRequest::Rename { from, to: file.0 }, ctx);
        self.in_flight[thread] = Some((file, Step::Moving(call, nth)));
    }

    fn try_snapshot(
        &mut self,
        thread: usize,
        (file, nth): (File, usize),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(snapshot) = self.snapshots.get(nth) else {
            return self.finish_file(thread, 2, hdfs, ctx);
        };
        hdfs.read_snapshot(Self::STREAMS + thread as u64, *snapshot, file, ctx);
        self.in_flight[thread] = Some((file, Step::Reading(nth)));
    }

    fn finish_file(
        &mut self,
        thread: usize,
        source: usize,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        self.counts[source] += 1;
        self.missing
            .extend(self.in_flight[thread].filter(|_| source == 2).map(|((path, _), _)| path));
        self.next(thread, hdfs, ctx);
    }

    /// Starts the thread's next file. The last thread to finish records the result.
    fn next(&mut self, thread: usize, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.in_flight[thread] = self.wanted.pop_front().map(|file| {
            let call = hdfs.call(ClientRequest::GetFileInfo { path: file.0 }, ctx);
            (file, Step::Checking(call))
        });
        if self.is_finished() {
            let [trash, snapshots, neither] = self.counts;
            let fields = [trash, snapshots, neither, 0];
            ctx.record(HistoryEvent::Noted { name: RESTORED.event_name(), fields });
        }
    }
}
