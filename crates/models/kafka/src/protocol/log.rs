//! A log whose entries carry their leader's epoch, and the fetch that reconciles two such logs
//! (KIP-101, KIP-279). Partitions and the KRaft metadata log share it, as upstream.

use hadr_core::engine::Log;

/// Entries in one fetch response.
const FETCH_MAX: usize = 1_024;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Entry<T> {
    pub(crate) epoch: u32,
    pub(crate) value: T,
}

/// The end of a log, or of one epoch in it. The greater of two logs is more up to date.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EpochEnd {
    pub(crate) epoch: u32,
    pub(crate) offset: usize,
}

#[derive(Clone, Debug)]
pub(crate) enum Fetched<T> {
    Diverging(EpochEnd),
    Records { offset: usize, entries: Vec<Entry<T>>, high_watermark: usize },
}

#[derive(Clone, Debug)]
pub(crate) struct EpochLog<T> {
    pub(crate) entries: Log<Entry<T>>,
}

impl<T: Clone> EpochLog<T> {
    pub(crate) fn new() -> EpochLog<T> {
        EpochLog { entries: Log::new() }
    }

    pub(crate) const fn end_offset(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn end(&self) -> EpochEnd {
        self.end_of(u32::MAX)
    }

    pub(crate) fn before(&self, offset: usize) -> Option<&Entry<T>> {
        self.entries.get(offset.checked_sub(1)?)
    }

    /// The end of the largest epoch that is at most `epoch`.
    fn end_of(&self, epoch: u32) -> EpochEnd {
        let later = self.entries.iter().rev().take_while(|entry| epoch < entry.epoch).count();
        let offset = self.end_offset() - later;
        EpochEnd { epoch: self.before(offset).map_or(0, |entry| entry.epoch), offset }
    }

    /// On the leader: where a follower's log leaves this one, unless it is a prefix.
    pub(crate) fn diverging(&self, follower: EpochEnd) -> Option<EpochEnd> {
        let last = self.before(follower.offset).map(|entry| entry.epoch);
        (0 < follower.offset && last != Some(follower.epoch)).then(|| self.end_of(follower.epoch))
    }

    /// On the follower: the offset to truncate to. The next fetch may find an earlier divergence.
    pub(crate) fn truncation_offset(&self, diverging: EpochEnd) -> usize {
        // The leader's offset is not enough: this log may leave that epoch earlier (KIP-279).
        let common = diverging.offset.min(self.end_of(diverging.epoch).offset);
        common.min(self.end_offset().saturating_sub(1))
    }

    pub(crate) fn read(&self, offset: usize, end: usize, high_watermark: usize) -> Fetched<T> {
        let count = end.saturating_sub(offset).min(FETCH_MAX);
        let entries = self.entries.iter_from(offset).take(count).cloned().collect();
        Fetched::Records { offset, entries, high_watermark }
    }
}
