//! Restore: whoever misses files takes them back from where they are nearest.
//!
//! Here: first the trash, then snapshots, the newest first; several files at one time.
//! Never here: other sites (`distcp`); which files there should be (`file_client`).
//! Modelled on: `hdfs dfs -mv` out of `.Trash`, `hdfs dfs -cp -t 10` out of `.snapshot` (3.4.1).

use std::collections::VecDeque;

use super::api::client_namenode::{ClientRequest, ClientResponse, FilePath};
use super::streams::{DfsClient, Found};
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::Failure;
use crate::collections::OrdSet;
use crate::engine::ctx::Ctx;
use crate::history::{ContentHash, Fact};
use crate::systems::NoteSpec;

/// All that was missing has been looked for.
pub(super) const RESTORED: NoteSpec = NoteSpec {
    name: "hdfs-client/restored",
    phrase: "restored {0} files from the trash and {1} from snapshots; {2} not found",
    headline: true,
};

/// A path, and what is written there.
pub(super) type File = (FilePath, ContentHash);

/// Threads of one shell.
const THREADS: usize = 10;

#[derive(Clone, Copy, Debug)]
enum Step {
    /// Is it gone at all?
    Looks(CallId),
    /// Out of the n-th directory of the trash.
    Moves(CallId, usize),
    /// Out of the n-th snapshot.
    Reads(usize),
    Writes,
}

/// One client's way back.
#[derive(Clone, Debug, Default)]
pub(super) struct Restore {
    lists: Option<CallId>,
    /// Newest first, both; none: nobody has asked yet.
    trash: Option<Vec<u64>>,
    snapshots: Vec<u64>,
    wanted: VecDeque<File>,
    under_way: Vec<Option<(File, Step)>>,
    /// From the trash, from snapshots, from neither.
    counts: [u64; 3],
    /// The latter.
    missing: OrdSet<FilePath>,
}

impl Restore {
    /// The first key of its streams.
    pub(super) const STREAMS: u64 = 1 << 16;

    /// Begins with the question where files of their directory can be.
    pub(super) fn of(wanted: VecDeque<File>, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) -> Restore {
        let directory = wanted.front().map_or(0, |(path, _)| path.directory);
        let lists = Some(hdfs.call(ClientRequest::ListTrash { directory }, ctx));
        Restore { lists, wanted, ..Restore::default() }
    }

    /// Whether it has brought anything back, and the files that it has found nowhere.
    pub(super) fn into_outcome(self) -> (bool, OrdSet<FilePath>) {
        let [trash, snapshots, _] = self.counts;
        (0 < trash + snapshots, self.missing)
    }

    /// Nothing is under way any more.
    pub(super) fn is_over(&self) -> bool {
        self.lists.is_none() && self.under_way.iter().all(Option::is_none)
    }

    /// `false`: the call is not one of these.
    pub(super) fn on_called(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.lists == Some(call) {
            self.lists = None;
            self.on_listed(result, hdfs, ctx);
            return true;
        }
        let waits = |one: &Option<(File, Step)>| match one {
            Some((_, Step::Looks(waits) | Step::Moves(waits, _))) => *waits == call,
            Some((_, Step::Reads(_) | Step::Writes)) | None => false,
        };
        let Some(at) = self.under_way.iter().position(waits) else { return false };
        let (file, step) = self.under_way[at].expect("it waits");
        match (step, result) {
            (Step::Looks(_), Ok(ClientResponse::FileInfo(Some(_)))) => self.next(at, hdfs, ctx),
            (Step::Moves(..), Ok(_)) => self.found(at, 0, hdfs, ctx),
            (Step::Moves(_, nth), Err(_)) => self.look_in_trash(at, (file, nth + 1), hdfs, ctx),
            _ => self.look_in_trash(at, (file, 0), hdfs, ctx),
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
            self.lists = Some(hdfs.call(ClientRequest::GetSnapshotListing, ctx));
            return;
        }
        self.snapshots = names.into_iter().rev().collect();
        self.under_way = vec![None; THREADS.min(self.wanted.len()).max(1)];
        (0..self.under_way.len()).for_each(|at| self.next(at, hdfs, ctx));
    }

    /// A stream of the key `STREAMS + at` is over.
    pub(super) fn on_stream(
        &mut self,
        at: u64,
        found: Found,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let at = usize::try_from(at).expect("a thread");
        let (file, step) = self.under_way[at].expect("its file is open");
        match (step, found) {
            (Step::Reads(_), Found::Content) => {
                hdfs.write(Self::STREAMS + at as u64, file, ctx);
                self.under_way[at] = Some((file, Step::Writes));
            }
            (Step::Reads(nth), Found::Absent | Found::Unknown) => {
                self.look_in_snapshot(at, (file, nth + 1), hdfs, ctx);
            }
            (_, Found::Content) => self.found(at, 1, hdfs, ctx),
            (_, Found::Absent | Found::Unknown) => self.found(at, 2, hdfs, ctx),
        }
    }

    fn look_in_trash(
        &mut self,
        at: usize,
        (file, nth): (File, usize),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(directory) = self.trash.iter().flatten().nth(nth) else {
            return self.look_in_snapshot(at, (file, 0), hdfs, ctx);
        };
        let from = FilePath { directory: *directory, ..file.0 };
        let call = hdfs.call(ClientRequest::Rename { from, to: file.0 }, ctx);
        self.under_way[at] = Some((file, Step::Moves(call, nth)));
    }

    fn look_in_snapshot(
        &mut self,
        at: usize,
        (file, nth): (File, usize),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(snapshot) = self.snapshots.get(nth) else {
            return self.found(at, 2, hdfs, ctx);
        };
        hdfs.read_snapshot(Self::STREAMS + at as u64, *snapshot, file, ctx);
        self.under_way[at] = Some((file, Step::Reads(nth)));
    }

    fn found(&mut self, at: usize, place: usize, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.counts[place] += 1;
        self.missing.extend(self.under_way[at].filter(|_| place == 2).map(|((path, _), _)| path));
        self.next(at, hdfs, ctx);
    }

    /// A thread takes the next file; whoever finds none left and is last ends it.
    fn next(&mut self, at: usize, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        self.under_way[at] = self.wanted.pop_front().map(|file| {
            let call = hdfs.call(ClientRequest::GetFileInfo { path: file.0 }, ctx);
            (file, Step::Looks(call))
        });
        if self.is_over() {
            let [trash, snapshots, neither] = self.counts;
            let fields = [trash, snapshots, neither, 0];
            ctx.note(Fact::Noted { name: RESTORED.note(), fields });
        }
    }
}
