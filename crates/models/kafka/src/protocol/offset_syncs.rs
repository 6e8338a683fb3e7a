//! How MirrorMaker 2 relates offsets in two clusters: `OffsetSyncWriter` decides which pairs are
//! published, and `OffsetSyncStore` which of them are kept for translation.

use hadr_core::mutation;

/// An offset in the source partition, and the corresponding one in its copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Mapping {
    pub(crate) upstream: usize,
    pub(crate) downstream: usize,
}

/// The writer's state for one partition.
#[derive(Clone, Default)]
pub(crate) struct SyncWriter {
    previous: Option<Mapping>,
    synced_downstream: usize,
    /// The latest record, if it got no sync. It is published at the next offset commit.
    delayed: Option<Mapping>,
    /// Waits to be sent. A later sync replaces it.
    pub(crate) pending: Option<Mapping>,
}

impl SyncWriter {
    pub(crate) fn on_copied(&mut self, record: Mapping, lag_max: usize) {
        let is_continuous = self.previous.replace(record).is_some_and(|previous| {
            previous.upstream + 1 == record.upstream && previous.downstream <= record.downstream
        });
        if is_continuous && record.downstream.saturating_sub(self.synced_downstream) <= lag_max {
            self.delayed = Some(record);
        } else {
            self.synced_downstream = record.downstream;
            (self.pending, self.delayed) = (Some(record), None);
        }
    }

    pub(crate) fn on_commit(&mut self) {
        self.pending = self.delayed.take().or(self.pending);
    }
}

const SLOTS: usize = 64;

/// The syncs of one partition, newest first. Their spacing roughly doubles with each slot, so the
/// further a group is behind, the more records it reads again after a failover.
#[derive(Clone)]
pub(crate) struct SyncStore([Mapping; SLOTS]);

/// Whether `older` is recent enough for the slot after the one that holds `newer`.
fn is_recent(newer: Mapping, older: Mapping, slot: usize) -> bool {
    newer.upstream.saturating_sub(older.upstream) as u64 <= 1 << slot
}

/// Whether `older` differs enough from `newer`, which is in `slot`, to be worth keeping.
fn is_apart(newer: Mapping, older: Mapping, slot: usize) -> bool {
    newer == older
        || 1 << slot.saturating_sub(2) <= newer.upstream.saturating_sub(older.upstream) as u64
}

impl SyncStore {
    pub(crate) const fn new(first: Mapping) -> SyncStore {
        SyncStore([first; SLOTS])
    }

    pub(crate) fn insert(&mut self, sync: Mapping) {
        let (old, slots) = (self.0, &mut self.0);
        // The mirror has started again from an earlier offset, so the later syncs are void.
        if sync.upstream < old[0].upstream {
            return slots.fill(sync);
        }

        slots[0] = sync;
        let (mut carried, mut examined) = (sync, 0);
        for slot in 1..SLOTS {
            let newer = slots[slot - 1];
            if is_recent(newer, slots[slot], slot - 1) {
                return;
            }
            // A sync from an earlier slot moves here if it fits between its neighbours.
            loop {
                let candidate = old[examined];
                let is_distinct = is_apart(newer, candidate, slot - 1);
                let fits = is_distinct
                    && is_recent(newer, candidate, slot - 1)
                    && slots.get(slot + 1).is_none_or(|next| is_apart(candidate, *next, slot));
                let is_spent = !is_distinct || old.get(examined + 1) == Some(&candidate);
                if fits {
                    carried = candidate;
                }
                examined += usize::from(fits || is_spent);
                if !is_spent || slot <= examined {
                    break;
                }
            }
            slots[slot] = carried;
        }
    }

    /// The offset at which a group that has committed `upstream` continues in the copy. `None` if
    /// the group is behind all syncs.
    pub(crate) fn translate(&self, upstream: usize) -> Option<usize> {
        // A later sync would move the group past records that it has not read.
        let sync = self.0.iter().find(|sync| sync.upstream <= upstream)?;
        if mutation!("kafka/translate-to-latest-sync") {
            return Some(self.0[0].downstream);
        }
        // Records after the sync may not have been copied yet, or not one for one. Adding the whole
        // distance could make the group skip records.
        let distance = upstream - sync.upstream;
        Some(sync.downstream + mutation!("kafka/translate-by-distance", distance.min(1), distance))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn shifted(upstream: usize) -> Mapping {
        Mapping { upstream, downstream: upstream + 7 }
    }

    #[test]
    fn syncs_follow_offset_lag_max_gaps_and_commits() {
        let mut writer = SyncWriter::default();
        let mut sent = Vec::new();
        for upstream in (0..250).chain(300..310) {
            writer.on_copied(shifted(upstream), 100);
            sent.extend(writer.pending.take().map(|sync| sync.upstream));
        }
        assert_eq!(sent, [0, 101, 202, 300]);

        writer.on_commit();
        assert_eq!(writer.pending, Some(shifted(309)));
    }

    #[test]
    fn translation_stops_one_record_after_the_sync() {
        let store = SyncStore::new(shifted(100));
        let translated = [99, 100, 101, 150].map(|offset| store.translate(offset));
        assert_eq!(translated, [None, Some(107), Some(108), Some(108)]);
    }

    #[test]
    fn records_read_again_grow_with_the_lag_of_the_group() {
        let mut store = SyncStore::new(shifted(0));
        (1..=1_000).for_each(|count| store.insert(shifted(100 * count)));
        for lag in [0, 50, 150, 1_000, 10_000, 60_000] {
            let offset = 100_000 - lag;
            let repeated = offset + 7 - store.translate(offset).unwrap();
            assert!(repeated <= 100 + 3 * lag, "{lag}: {repeated}");
        }
        let mut kept = store.0.to_vec();
        kept.dedup();
        assert!((8..=14).contains(&kept.len()), "{kept:?}");

        store.insert(shifted(500));
        assert_eq!([499, 90_000].map(|offset| store.translate(offset)), [None, Some(508)]);
    }
}
