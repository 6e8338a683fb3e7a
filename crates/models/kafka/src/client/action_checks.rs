//! Checks what Kafka promises its clients against the logs that the audit reads back.

use std::collections::BTreeSet;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::action_check::{Checked, require};

use super::audit::is_reserved;
use crate::invariants;
use crate::protocol::record::{LogRecord, Value};

/// The `acknowledged` records as a log has them. A mirror's copies may repeat, and are left out.
fn stored_ids(acknowledged: &[u64], log: &[LogRecord]) -> impl Iterator<Item = u64> {
    let own = BTreeSet::from_iter(acknowledged.iter().copied());
    let originals = log.iter().filter(|record| record.value == Value::Data);
    originals.map(|record| record.id).filter(move |id| own.contains(id))
}

/// The retries of an idempotent producer write nothing twice.
pub(super) fn has_each_record_once(acknowledged: &[u64], log: &[LogRecord]) -> Checked {
    let mut seen = BTreeSet::new();
    require(invariants::KAFKA_WRITES_ONCE, stored_ids(acknowledged, log).all(|id| seen.insert(id)))
}

/// A partition has the records of a producer in the order in which they were sent, which is that of
/// their IDs.
pub(super) fn has_records_in_order(acknowledged: &[u64], log: &[LogRecord]) -> Checked {
    let mut seen = BTreeSet::new();
    let first_copies = stored_ids(acknowledged, log).filter(|id| seen.insert(*id));
    require(invariants::KAFKA_KEEPS_ORDER, first_copies.is_sorted())
}

/// Record IDs. A producer's are consecutive, so 64 share an entry.
#[derive(Clone, Default)]
struct Ids(OrdMap<u64, u64>);

impl Ids {
    fn insert(&mut self, id: u64) {
        *self.0.entry(id / 64).or_default() |= 1 << (id % 64);
    }

    fn has(&self, id: u64) -> bool {
        self.0.get(&(id / 64)).is_some_and(|bits| bits >> (id % 64) & 1 == 1)
    }

    fn is_subset(&self, other: &Ids) -> bool {
        self.0.iter().all(|(key, bits)| bits & !other.0.get(key).unwrap_or(&0) == 0)
    }
}

/// What the only member of a group has read. Such a consumer reads every record at least once, also
/// after it has moved to a mirror's target with translated offsets.
#[derive(Clone, Default)]
pub(super) struct Reading {
    /// Translated offsets may pass over the target's own records if the copies share their topic.
    covers_originals: bool,
    by_cluster: OrdMap<ProcessId, Ids>,
    /// All records that the audit has found.
    stored: Ids,
    has_skipped: bool,
}

impl Reading {
    pub(super) fn new(covers_originals: bool) -> Reading {
        Reading { covers_originals, ..Reading::default() }
    }

    pub(super) fn on_record(&mut self, cluster: ProcessId, id: u64) {
        self.by_cluster.entry(cluster).or_default().insert(id);
    }

    /// `position` is the consumer's next offset in `log`.
    pub(super) fn on_audited(&mut self, log: &[LogRecord], position: usize) {
        log.iter().for_each(|record| self.stored.insert(record.id));

        // A mirror that starts again from an earlier offset owes the later records a second time.
        // Until it has written them, they count as not copied.
        let passed = &log[..position.min(log.len())];
        let upstream = |record: &LogRecord| {
            if let Value::Copied { upstream, .. } = record.value { Some(upstream) } else { None }
        };
        let last_copy = passed.iter().rev().find_map(upstream);
        let is_promised = |record: &&LogRecord| match upstream(record) {
            None => self.covers_originals && !is_reserved(record.id),
            offset => offset <= last_copy,
        };
        let is_read = |record: &LogRecord| self.by_cluster.values().any(|ids| ids.has(record.id));
        self.has_skipped |= !passed.iter().filter(is_promised).all(is_read);
    }

    /// Call when every partition of `cluster` has been audited.
    pub(super) fn has_read_everything(&self, cluster: ProcessId) -> Checked {
        // After a loss, new records get offsets that the group has already committed.
        let has_lost =
            self.by_cluster.get(&cluster).is_some_and(|read| !read.is_subset(&self.stored));
        require(invariants::KAFKA_CONSUMER_SKIPS_NOTHING, has_lost || !self.has_skipped)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLUSTER: ProcessId = ProcessId(1);

    fn log(ids: &[u64]) -> Vec<LogRecord> {
        ids.iter().map(|id| LogRecord { id: *id, ..LogRecord::internal(Value::Data) }).collect()
    }

    #[test]
    fn repeats_and_reordering_are_told_apart() {
        let checks = [has_each_record_once, has_records_in_order];
        let holds = |ids| checks.map(|check| check(&[1, 2], &log(ids)).is_ok());
        assert_eq!(holds(&[9, 1, 9, 2]), [true, true]);
        assert_eq!(holds(&[1, 2, 1]), [false, true]);
        assert_eq!(holds(&[2, 1]), [true, false]);
    }

    #[test]
    fn unread_record_behind_the_position_is_a_skip_unless_the_log_lost_records() {
        let holds = |ids, position| {
            let mut reading = Reading::new(true);
            [1, 3].into_iter().for_each(|id| reading.on_record(CLUSTER, id));
            reading.on_audited(&log(ids), position);
            reading.has_read_everything(CLUSTER).is_ok()
        };
        assert!(holds(&[1, 3, 4], 2));
        assert!(!holds(&[1, 2, 3], 3));
        assert!(holds(&[2, 3], 2));
    }
}
