//! One journal with an in-memory disk, which can crash after any write and restart from its files.
//!
//! The disk stands for Hadoop's `JNStorage` and `PersistentLongFile`.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::Outbox;

use super::super::journal::{
    Accepted, Effect, Input, Journal, JournalRules, JournalSettings, Open, Stored,
};
use super::super::segments::LogFile;
use super::super::{Call, Epoch, Reply, SegmentState, TxId};
use super::NAMESPACE;
use crate::invariants;

/// Invariants that injected bugs break early. The schedule continues so that the consequences show.
const TOLERATED_INVARIANTS: [&str; 2] =
    [invariants::QJM_BATCH_IN_ITS_SEGMENT, invariants::QJM_REPLACES_NO_OPEN_FILE];

/// An in-progress log file, and how many of its edits survive a power loss.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct InProgressFile {
    edits: Vec<u64>,
    synced: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Disk {
    promised: Epoch,
    writer: Epoch,
    committed: Option<TxId>,
    accepted: OrdMap<TxId, (Epoch, SegmentState)>,
    in_progress: OrdMap<TxId, InProgressFile>,
    pub(super) finalized: OrdMap<TxId, Vec<u64>>,
    downloads: OrdMap<(TxId, Epoch), Vec<u64>>,
}

impl Disk {
    fn stored(&self) -> Stored {
        let file = |start: TxId, edits: usize, in_progress| LogFile {
            start,
            edits: edits as u64,
            in_progress,
        };
        let open = self.in_progress.iter().map(|(start, log)| file(*start, log.edits.len(), true));
        let closed = self.finalized.iter().map(|(start, edits)| file(*start, edits.len(), false));
        let accepted = self.accepted.iter();
        let downloads = self.downloads.iter();
        Stored {
            namespace: Some(NAMESPACE),
            is_copied: false,
            promised: self.promised,
            writer: self.writer,
            committed: self.committed,
            segments: open.chain(closed).collect(),
            accepted: accepted
                .map(|(at, (epoch, segment))| (*at, Accepted { epoch: *epoch, segment: *segment }))
                .collect(),
            downloads: downloads
                .map(|((at, epoch), edits)| (*at, *epoch, edits.len() as u64))
                .collect(),
        }
    }

    /// Applies an effect to the disk. Returns whether it was a write.
    fn apply(&mut self, effect: Effect<u64>, source: Option<&Vec<u64>>) -> bool {
        match effect {
            Effect::Answer(_) | Effect::Scan { .. } => return false,
            Effect::Committed(txid) => self.committed = Some(txid),
            Effect::Promise(epoch) => self.promised = epoch,
            Effect::Writer(epoch) => self.writer = epoch,
            Effect::Create(start) => {
                self.in_progress.insert(start, InProgressFile::default());
            }
            Effect::Append { segment, edits, .. } => {
                self.in_progress.entry(segment).or_default().edits.extend_from_slice(&edits);
            }
            Effect::Sync(segment) => {
                let log = self.in_progress.entry(segment).or_default();
                log.synced = log.edits.len();
            }
            Effect::MoveAside(start) => {
                self.in_progress.remove(&start);
            }
            Effect::Finalize { start, .. } => {
                let log = self.in_progress.remove(&start).expect("the segment is open");
                let before = self.finalized.insert(start, log.edits);
                assert!(before.is_none(), "a finalized segment changed");
            }
            Effect::Download { segment, epoch, .. } => {
                let edits = source.expect("a download has a source").clone();
                self.downloads.insert((segment.start, epoch), edits);
            }
            Effect::TakeDownload { start, epoch } => {
                let edits = self.downloads.remove(&(start, epoch)).expect("the download finished");
                let synced = edits.len();
                self.in_progress.insert(start, InProgressFile { edits, synced });
            }
            Effect::Accept(Accepted { epoch, segment }) => {
                self.accepted.insert(segment.start, (epoch, segment));
            }
            Effect::ForgetAccepted(start) => {
                self.accepted.remove(&start);
            }
            Effect::Format { .. } => *self = Disk::default(),
            Effect::Purge(_) | Effect::PurgeDownload { .. } | Effect::Exit => {
                unreachable!("these tests have no purges or disk failures")
            }
        }
        true
    }

    fn lose_power(&mut self) {
        for log in self.in_progress.values_mut() {
            log.edits.truncate(log.synced);
        }
    }
}

/// A journal on a disk of its own.
#[derive(Clone)]
pub(super) struct Node {
    settings: JournalSettings,
    journal: Journal<u64>,
    pub(super) disk: Disk,
}

/// The state that a later writer can observe: files, open segment and highest txid.
pub(super) type ObservableState = (Disk, Option<Open>, TxId);

impl Node {
    pub(super) fn new(rules: JournalRules) -> Node {
        let settings = JournalSettings { rules, cache_bytes: None };
        let disk = Disk::default();
        let journal = Journal::recovered(settings, disk.stored(), &mut Outbox::default());
        Node { settings, journal, disk }
    }

    pub(super) fn observable_state(&self) -> ObservableState {
        (self.disk.clone(), self.journal.open(), self.journal.highest())
    }

    /// The segment starting at `start`, as another journal would download it.
    pub(super) fn file(&self, start: TxId) -> Option<Vec<u64>> {
        let open = || self.disk.in_progress.get(&start).map(|log| log.edits.clone());
        self.disk.finalized.get(&start).cloned().or_else(open)
    }

    /// Restarts from an older copy of the disk.
    pub(super) fn restore(&mut self, disk: Disk) {
        self.disk = disk;
        self.restart();
    }

    /// Drops unsynced edits and restarts.
    pub(super) fn lose_power(&mut self) {
        self.disk.lose_power();
        self.restart();
    }

    fn restart(&mut self) {
        let mut out = Outbox::default();
        self.journal = Journal::recovered(self.settings, self.disk.stored(), &mut out);
        for effect in out.effects {
            self.disk.apply(effect, None);
        }
    }

    /// Runs a call to completion, or crashes and restarts the journal after `writes_left` writes.
    /// `source` is the file that a download would fetch.
    pub(super) fn call(
        &mut self,
        call: Call<u64>,
        source: Option<&Vec<u64>>,
        mut writes_left: Option<usize>,
    ) -> Option<Reply<u64>> {
        let mut input = Input::Called(call);
        loop {
            let mut out = Outbox::default();
            self.journal.step(input, &mut out);
            assert!(
                out.broken.iter().all(|name| TOLERATED_INVARIANTS.contains(name)),
                "{:?}",
                out.broken
            );
            input = Input::Stored { ok: true };
            for effect in out.effects {
                if writes_left == Some(0) {
                    self.restart();
                    return None;
                }
                if let Effect::Answer(reply) = effect {
                    return Some(reply);
                }
                if let Effect::Download { .. } = &effect {
                    input = Input::Downloaded { edits: source.map(|file| file.len() as u64) };
                }
                if self.disk.apply(effect, source) {
                    writes_left = writes_left.map(|left| left - 1);
                }
            }
        }
    }
}
