//! The rows of an open region, and its edits on their way to the WAL and to store files.

use std::collections::VecDeque;
use std::mem::take;

use hadr_core::collections::OrdMap;
use hadr_hdfs::api::StreamRecord;

use super::versions::{Stamp, Versions};
use crate::names::RegionId;
use crate::wire::ROW_BYTES;

/// The assumed size of a timestamp and of cluster IDs.
const STAMP_BYTES: u32 = 30;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mutation {
    /// Changes no row, but proves that the server can still write its WAL.
    Marker,
    Put {
        row: u64,
        value: u64,
    },
    Delete {
        row: u64,
    },
}

impl Mutation {
    pub(crate) const fn row(self) -> Option<u64> {
        match self {
            Mutation::Marker => None,
            Mutation::Put { row, .. } | Mutation::Delete { row } => Some(row),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Edit {
    pub(crate) region: RegionId,
    pub(crate) sequence: u64,
    pub(crate) mutation: Mutation,
    pub(crate) stamp: Stamp,
}

impl Edit {
    /// A stamp goes first, in a record of its own.
    pub(super) fn encode(self) -> impl Iterator<Item = StreamRecord> {
        let Stamp { timestamp_ms, seen_ms, clusters } = self.stamp;
        let stamp = StreamRecord::new([0, timestamp_ms, seen_ms, clusters], STAMP_BYTES);
        let (kind, row, value) = match self.mutation {
            Mutation::Marker => (1, 0, 0),
            Mutation::Put { row, value } => (2, row, value),
            Mutation::Delete { row } => (3, row, 0),
        };
        let words = [u64::from(self.region) * 4 + kind, self.sequence, row, value];
        let stamp = (timestamp_ms != 0).then_some(stamp);
        stamp.into_iter().chain([StreamRecord::new(words, ROW_BYTES)])
    }

    /// Returns each edit with the number of records up to its end. A file's header reads as an
    /// empty stamp.
    pub(crate) fn decode(records: &[StreamRecord]) -> impl Iterator<Item = (Edit, usize)> {
        let mut next_stamp = Stamp::default();
        records.iter().zip(1..).filter_map(move |(record, end)| {
            let [head, sequence, row, value] = record.words;
            let mutation = match head % 4 {
                0 => {
                    let [_, timestamp_ms, seen_ms, clusters] = record.words;
                    next_stamp = Stamp { timestamp_ms, seen_ms, clusters };
                    return None;
                }
                1 => Mutation::Marker,
                2 => Mutation::Put { row, value },
                _ => Mutation::Delete { row },
            };
            let (region, stamp) = (RegionId::try_from(head / 4).ok()?, take(&mut next_stamp));
            Some((Edit { region, sequence, mutation, stamp }, end))
        })
    }
}

#[derive(Clone, Default)]
pub(crate) struct Region {
    /// What readers see: the result of all synced edits.
    pub(crate) rows: OrdMap<u64, u64>,
    /// The last sequence ID that was given out.
    pub(crate) sequence: u64,
    pub(crate) unsynced: VecDeque<Mutation>,
    /// Synced edits that are in no store file.
    pub(super) memstore: Vec<Edit>,
    /// Empty in a cluster without replication.
    versions: OrdMap<u64, Versions>,
}

impl Region {
    /// Rebuilds a region from the edits of all its files, which may overlap.
    pub(super) fn replay(mut edits: Vec<Edit>) -> Region {
        edits.sort_by_key(|edit| edit.sequence);
        let mut region = Region::default();
        for edit in edits {
            region.sequence = edit.sequence;
            region.apply(edit);
        }
        region
    }

    /// Returns the value of a write that a conflict has discarded.
    pub(super) fn on_synced(&mut self, edit: Edit) -> Option<u64> {
        self.unsynced.pop_front();
        self.memstore.push(edit);
        self.apply(edit)
    }

    fn apply(&mut self, Edit { mutation, stamp, .. }: Edit) -> Option<u64> {
        let (row, value) = match mutation {
            Mutation::Marker => return None,
            Mutation::Put { row, value } => (row, Some(value)),
            Mutation::Delete { row } => (row, None),
        };
        let resolution = (stamp.timestamp_ms != 0)
            .then(|| self.versions.entry(row).or_default().apply(stamp, value.unwrap_or(0)));
        if resolution.as_ref().is_none_or(|resolution| resolution.is_visible) {
            match value {
                Some(value) => self.rows.insert(row, value),
                None => self.rows.remove(&row),
            };
        }
        resolution?.overwritten
    }

    /// The stamp of a client's write.
    pub(crate) fn stamp(&self, row: u64, timestamp_ms: u64) -> Stamp {
        let seen_ms = self.versions.get(&row).map_or(0, |versions| versions.replicated_ms);
        Stamp { timestamp_ms: timestamp_ms.max(1), seen_ms, clusters: 0 }
    }

    /// The value that the next holder of the row's lock will see.
    pub(crate) fn latest(&self, key: u64) -> Option<u64> {
        let unsynced = self.unsynced.iter().rev().find_map(|mutation| match *mutation {
            Mutation::Marker => None,
            Mutation::Put { row, value } => (row == key).then_some(Some(value)),
            Mutation::Delete { row } => (row == key).then_some(None),
        });
        unsynced.unwrap_or_else(|| self.rows.get(&key).copied())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_wal_does_not_undo_newer_edits() {
        let put = |row, value| Mutation::Put { row, value };
        let files =
            [(3, put(7, 2)), (4, Mutation::Delete { row: 8 }), (1, put(7, 1)), (2, put(8, 1))];
        let stamp = Stamp::default();
        let edits = files.map(|(sequence, mutation)| Edit { region: 5, sequence, mutation, stamp });
        let records = Vec::from_iter(edits.into_iter().flat_map(Edit::encode));
        let region = Region::replay(Edit::decode(&records).map(|(edit, _)| edit).collect());
        assert_eq!((region.latest(7), region.latest(8), region.sequence), (Some(2), None, 4));
    }

    #[test]
    fn timestamps_survive_a_replay() {
        let records =
            Vec::from_iter([(1, 20), (2, 10)].into_iter().flat_map(|(sequence, time)| {
                let stamp = Stamp { timestamp_ms: time, seen_ms: 0, clusters: 1 };
                let mutation = Mutation::Put { row: 7, value: time };
                Edit { region: 5, sequence, mutation, stamp }.encode()
            }));
        let region = Region::replay(Edit::decode(&records).map(|(edit, _)| edit).collect());
        assert_eq!(region.latest(7), Some(20));
    }

    #[test]
    fn only_writers_see_unsynced_edits() {
        let mut region = Region::default();
        region.unsynced.extend([Mutation::Put { row: 1, value: 9 }, Mutation::Marker]);
        assert_eq!((region.latest(1), region.rows.get(&1)), (Some(9), None));
    }
}
