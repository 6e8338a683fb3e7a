//! Node: one journal and its disk, for the exhaustive tests.
//!
//! Here: what each write leaves on the disk; death after the n-th write of a call; restarts.
//! Never here: the engine's volumes, disks that fail.
//! Modelled on: Hadoop `JNStorage`, `PersistentLongFile`; a journal restarts from its files alone.

use super::super::journal::{
    Accepted, Ask, Input, Journal, JournalRules, JournalSettings, Open, Stored,
};
use super::super::segments::LogFile;
use super::super::{Call, Epoch, Reply, SegmentState, TxId};
use super::NAMESPACE;
use crate::collections::OrdMap;
use crate::protocols::Outbox;

/// Invariants that planted bugs break on their way: a schedule goes on, to show what comes of it.
const JUDGED_LATER: [&str; 2] =
    ["model/qjm-batch-in-its-segment", "model/qjm-replaces-no-open-file"];

/// A log file in progress, and how many of its edits a power loss spares.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Written {
    edits: Vec<u64>,
    synced: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Disk {
    promised: Epoch,
    writer: Epoch,
    committed: Option<TxId>,
    accepted: OrdMap<TxId, (Epoch, SegmentState)>,
    in_progress: OrdMap<TxId, Written>,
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
        let open =
            self.in_progress.iter().map(|(start, held)| file(*start, held.edits.len(), true));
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

    /// Whether it was a write.
    fn take(&mut self, ask: Ask<u64>, source: Option<&Vec<u64>>) -> bool {
        match ask {
            Ask::Answer(_) | Ask::Scan { .. } => return false,
            Ask::Committed(txid) => self.committed = Some(txid),
            Ask::Promise(epoch) => self.promised = epoch,
            Ask::Writer(epoch) => self.writer = epoch,
            Ask::Create(start) => {
                self.in_progress.insert(start, Written::default());
            }
            Ask::Append { segment, edits, .. } => {
                self.in_progress.entry(segment).or_default().edits.extend_from_slice(&edits);
            }
            Ask::Sync(segment) => {
                let held = self.in_progress.entry(segment).or_default();
                held.synced = held.edits.len();
            }
            Ask::MoveAside(start) => {
                self.in_progress.remove(&start);
            }
            Ask::Finalize { start, .. } => {
                let held = self.in_progress.remove(&start).expect("it was open");
                let before = self.finalized.insert(start, held.edits);
                assert!(before.is_none(), "a finalized segment changed");
            }
            Ask::Download { segment, epoch, .. } => {
                let edits = source.expect("a download has a source").clone();
                self.downloads.insert((segment.start, epoch), edits);
            }
            Ask::TakeDownload { start, epoch } => {
                let edits = self.downloads.remove(&(start, epoch)).expect("it came");
                let synced = edits.len();
                self.in_progress.insert(start, Written { edits, synced });
            }
            Ask::Accept(Accepted { epoch, segment }) => {
                self.accepted.insert(segment.start, (epoch, segment));
            }
            Ask::ForgetAccepted(start) => {
                self.accepted.remove(&start);
            }
            Ask::Format { .. } => *self = Disk::default(),
            Ask::Purge(_) | Ask::PurgeDownload { .. } | Ask::Exit => {
                unreachable!("nobody purges here, and no disk fails")
            }
        }
        true
    }

    fn lose_power(&mut self) {
        for held in self.in_progress.values_mut() {
            held.edits.truncate(held.synced);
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

/// What of a journal matters to whoever comes next: files, the open segment, the highest edit.
pub(super) type Left = (Disk, Option<Open>, TxId);

impl Node {
    pub(super) fn new(rules: JournalRules) -> Node {
        let settings = JournalSettings { rules, cache_bytes: None };
        let disk = Disk::default();
        let journal = Journal::recovered(settings, disk.stored(), &mut Outbox::default());
        Node { settings, journal, disk }
    }

    pub(super) fn left(&self) -> Left {
        (self.disk.clone(), self.journal.open(), self.journal.highest())
    }

    /// The edits that begin at a place, as another journal would fetch them.
    pub(super) fn file(&self, start: TxId) -> Option<Vec<u64>> {
        let open = || self.disk.in_progress.get(&start).map(|held| held.edits.clone());
        self.disk.finalized.get(&start).cloned().or_else(open)
    }

    /// It restarts on another disk: an older copy of its own.
    pub(super) fn restore(&mut self, disk: Disk) {
        self.disk = disk;
        self.restart();
    }

    /// The power goes and comes back.
    pub(super) fn lose_power(&mut self) {
        self.disk.lose_power();
        self.restart();
    }

    fn restart(&mut self) {
        let mut out = Outbox::default();
        self.journal = Journal::recovered(self.settings, self.disk.stored(), &mut out);
        for ask in out.effects {
            self.disk.take(ask, None);
        }
    }

    /// The whole call. A journal with `writes_left` is killed when it has done so many, and returns
    /// at once; `source` is the file that a download would fetch.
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
            assert!(out.broken.iter().all(|name| JUDGED_LATER.contains(name)), "{:?}", out.broken);
            input = Input::Stored { ok: true };
            for ask in out.effects {
                if writes_left == Some(0) {
                    self.restart();
                    return None;
                }
                if let Ask::Answer(reply) = ask {
                    return Some(reply);
                }
                if let Ask::Download { .. } = &ask {
                    input = Input::Downloaded { edits: source.map(|file| file.len() as u64) };
                }
                if self.disk.take(ask, source) {
                    writes_left = writes_left.map(|left| left - 1);
                }
            }
        }
    }
}
