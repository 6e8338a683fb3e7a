//! The records of a partition's log: those of applications, and those of the internal topics.

use std::sync::Arc;

use hadr_core::engine::SimDuration;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::Wall;

use super::offset_syncs::Mapping;

/// The size of a produced record, unless the workload sets another.
pub(crate) const RECORD_BYTES: u32 = 1_024;
/// A producer's `batch.size`.
pub(crate) const BATCH_BYTES: u64 = 16_384;
/// The size of a record of an internal topic.
const INTERNAL_BYTES: u32 = 64;

/// How many of the leading records fit in a request or response. The first always does.
pub(crate) fn count_fitting<'a>(
    records: impl Iterator<Item = &'a LogRecord>,
    bytes_max: u64,
) -> usize {
    let mut total = 0;
    let fits = |record: &&LogRecord| {
        let is_first = total == 0;
        total += u64::from(record.bytes);
        is_first || total <= bytes_max
    };
    records.take_while(fits).count()
}

/// A consumer group, or the workers of one mirror, named after its first process.
pub(crate) type GroupId = ProcessId;

/// The next offset to read in each of some partitions.
pub(crate) type Offsets = Arc<[(usize, usize)]>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LogRecord {
    /// Stands for the producer ID, sequence number and contents.
    pub(crate) id: u64,
    /// `CreateTime`, which a mirror preserves.
    pub(crate) timestamp: Wall,
    pub(crate) bytes: u32,
    pub(crate) value: Value,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Value {
    Data,
    /// Data that a mirror wrote.
    Copied {
        /// The cluster to which the producer sent it.
        origin: ProcessId,
        mirror: GroupId,
        /// Its offset in the mirror's source.
        upstream: usize,
    },
    /// Written by the audit, and ignored by applications.
    Probe,
    Members(GroupId, Arc<Generation>),
    Offsets(GroupId, Offsets),
    /// An offset sync of a mirror, or its checkpoints for a consumer group.
    Mappings(GroupId, Arc<[(usize, Mapping)]>),
}

/// One run of a process in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Member {
    pub(crate) process: ProcessId,
    pub(crate) incarnation: u32,
    pub(crate) session_timeout: SimDuration,
}

/// The result of a rebalance.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Generation {
    pub(crate) number: u32,
    /// Oldest first.
    pub(crate) members: Vec<Member>,
}

impl LogRecord {
    /// A record that is never deduplicated or expired.
    pub(crate) const fn internal(value: Value) -> LogRecord {
        LogRecord { id: 0, timestamp: Wall::from_nanos(0), bytes: INTERNAL_BYTES, value }
    }

    pub(crate) const fn is_data(&self) -> bool {
        matches!(self.value, Value::Data | Value::Copied { .. })
    }

    /// Whether a client's producer sent it to this cluster, so that its ID identifies a retry.
    pub(crate) const fn is_original(&self) -> bool {
        matches!(self.value, Value::Data | Value::Probe)
    }
}
