//! JournalNode tracepoints and timeline events.
//!
//! Upstream: Hadoop `JournalFaultInjector` and the log messages of `Journal.java`.

use hadr_core::model::registry::{EventSpec, TracepointSpec};

/// In `newEpoch`, or any request that raises the promised epoch.
pub const PROMISED: TracepointSpec = TracepointSpec {
    name: "qjm/new-epoch:promised",
    ends_phase: None,
    meaning: "a JournalNode has persisted a promised epoch but not yet replied",
};
/// In `journal`.
pub const SYNCED: TracepointSpec = TracepointSpec {
    name: "jn/journal:synced",
    ends_phase: None,
    meaning: "a JournalNode has synced a batch of edits but not yet replied",
};
/// In `acceptRecovery`.
pub const DECIDED: TracepointSpec = TracepointSpec {
    name: "qjm/accept-recovery:decided",
    ends_phase: None,
    meaning: "a JournalNode has persisted a recovery decision but not yet moved the segment into \
              place",
};
/// In `finalizeLogSegment`.
pub const FINALIZED: TracepointSpec = TracepointSpec {
    name: "jn/segment:finalized",
    ends_phase: None,
    meaning: "a JournalNode has finalized a segment but not yet replied",
};

pub const TRACEPOINTS: &[TracepointSpec] = &[PROMISED, SYNCED, DECIDED, FINALIZED];

pub const REFUSED_EPOCH: EventSpec = EventSpec {
    name: "jn/refused-epoch",
    phrase: "rejected a writer with an epoch below the promised epoch {0}",
    headline: true,
};
pub(super) const INVALID_MANIFEST: EventSpec = EventSpec {
    name: "jn/invalid-manifest",
    phrase: "failed to list its segments, because two of them overlap",
    headline: false,
};
pub(super) const STALLS_READER: EventSpec = EventSpec {
    name: "jn/stalls-reader",
    phrase: "keeps reporting no new edits to a reader, although txid {0} is committed",
    headline: true,
};

pub const EVENTS: &[EventSpec] = &[REFUSED_EPOCH, INVALID_MANIFEST, STALLS_READER];
