//! HBase's gates, tracepoints and timeline events.

use hadr_core::engine::{Ctx, Gate};
use hadr_core::history::HistoryEvent;
use hadr_core::model::{EventSpec, TracepointSpec};

/// Opens when a new Master starts to accept requests.
pub(crate) const MASTER_RUNNING: Gate = Gate::named("hbase/master-running");

pub(crate) const MASTER_ELECTED: TracepointSpec = TracepointSpec {
    name: "hbase/master:elected",
    ends_phase: Some("Master failure detection"),
    meaning: "an HBase Master has created the master znode",
};
pub(crate) const STORE_LOADED: TracepointSpec = TracepointSpec {
    name: "hbase/master:store-loaded",
    ends_phase: Some("Master store recovery"),
    meaning: "a new HBase Master has fenced its predecessors and read their procedures",
};
pub(crate) const INITIALIZED: TracepointSpec = TracepointSpec {
    name: "hbase/master:initialized",
    ends_phase: Some("Master initialization"),
    meaning: "a new HBase Master has read hbase:meta and accepts requests",
};
pub(crate) const SERVER_EXPIRED: TracepointSpec = TracepointSpec {
    name: "hbase/crash:started",
    ends_phase: Some("RegionServer failure detection"),
    meaning: "the HBase Master starts a ServerCrashProcedure",
};
pub(crate) const LOGS_SPLIT: TracepointSpec = TracepointSpec {
    name: "hbase/crash:split",
    ends_phase: Some("WAL splitting"),
    meaning: "a crash procedure has split a dead RegionServer's WAL files",
};
pub(crate) const REASSIGNED: TracepointSpec = TracepointSpec {
    name: "hbase/crash:assigned",
    ends_phase: None,
    meaning: "a crash procedure hands its regions over for assignment",
};
pub(crate) const REGION_OPENED: TracepointSpec = TracepointSpec {
    name: "hbase/region:opened",
    ends_phase: Some("region assignment"),
    meaning: "a RegionServer has opened a region",
};
pub(crate) const REGION_CLOSED: TracepointSpec = TracepointSpec {
    name: "hbase/region:closed",
    ends_phase: Some("region close"),
    meaning: "a RegionServer has flushed and closed a region",
};
pub(crate) const WAL_ROLLED: TracepointSpec = TracepointSpec {
    name: "hbase/wal:rolled",
    ends_phase: Some("WAL roll"),
    meaning: "an HBase server switches to a new WAL file",
};

pub(crate) const TRACEPOINTS: &[TracepointSpec] = &[
    MASTER_ELECTED,
    STORE_LOADED,
    INITIALIZED,
    SERVER_EXPIRED,
    LOGS_SPLIT,
    REASSIGNED,
    REGION_OPENED,
    REGION_CLOSED,
    WAL_ROLLED,
];

pub(crate) const ELECTED: EventSpec =
    EventSpec { name: "hbase/master-elected", phrase: "was elected HBase Master", headline: true };
pub(crate) const READY: EventSpec = EventSpec {
    name: "hbase/master-initialized",
    phrase: "finished initializing, with {0} RegionServers",
    headline: true,
};
pub(crate) const EXPIRED: EventSpec = EventSpec {
    name: "hbase/server-expired",
    phrase: "started the crash procedure of {0p}",
    headline: true,
};
pub(crate) const SPLIT: EventSpec = EventSpec {
    name: "hbase/wals-split",
    phrase: "finished splitting the {1:|meta }WALs of {0p}",
    headline: false,
};
pub(crate) const RECOVERED: EventSpec = EventSpec {
    name: "hbase/server-recovered",
    phrase: "finished the crash procedure of {0p}",
    headline: true,
};
pub(crate) const MOVING: EventSpec = EventSpec {
    name: "hbase/region-moving",
    phrase: "is moving region {0} off {1p}",
    headline: false,
};
pub(crate) const WAL_BROKEN: EventSpec = EventSpec {
    name: "hbase/wal-broken",
    phrase: "could not write to its WAL and is rolling it",
    headline: false,
};
pub(crate) const LEASE_ABANDONED: EventSpec = EventSpec {
    name: "hbase/lease-recovery-abandoned",
    phrase: "gave up on a WAL's lease recovery, and reads the file while it is still open",
    headline: true,
};
pub(crate) const STALLED: EventSpec = EventSpec {
    name: "hbase/replication-stalled",
    phrase: "cannot ship its WAL entries to peer {0p}",
    headline: true,
};
pub(crate) const RESUMED: EventSpec = EventSpec {
    name: "hbase/replication-resumed",
    phrase: "resumed shipping to peer {0p}",
    headline: true,
};
/// The second field is a `reader::Obstacle`.
pub(crate) const READER_STUCK: EventSpec = EventSpec {
    name: "hbase/replication-reader-stuck",
    phrase: "cannot replicate past a WAL file of {0p}, because {1:the file is empty and \
             replication.source.eof.autorecovery is off|no DataNode can serve one of its \
             blocks|the file does not exist|HDFS returns an error}",
    headline: true,
};
pub(crate) const EMPTY_WAL_SKIPPED: EventSpec = EventSpec {
    name: "hbase/empty-wal-skipped",
    phrase: "skipped an empty WAL file of {0p} in a replication queue",
    headline: true,
};
pub(crate) const WAL_TRUNCATED: EventSpec = EventSpec {
    name: "hbase/wal-truncated",
    phrase: "cannot replicate the end of a WAL file, which its DataNodes lost before syncing it",
    headline: true,
};
/// The third field is upstream's `ageOfLastShippedOp`. The phrase omits it, because it runs from
/// an edit's timestamp to the peer's response, and would contradict the measured lag.
pub(crate) const BACKLOG_SHIPPED: EventSpec = EventSpec {
    name: "hbase/backlog-shipped",
    phrase: "shipped a backlog of {1} edits to peer {0p}",
    headline: true,
};
pub(crate) const QUEUE_CLAIMED: EventSpec = EventSpec {
    name: "hbase/queue-claimed",
    phrase: "took over the replication queue of {0p} (WAL files: {1})",
    headline: true,
};
pub(crate) const QUEUE_FINISHED: EventSpec = EventSpec {
    name: "hbase/queue-finished",
    phrase: "finished the replication queue of {0p}",
    headline: false,
};
pub(crate) const PEER_CHANGED: EventSpec = EventSpec {
    name: "hbase/peer-changed",
    phrase: "{1:disabled|enabled} replication peer {0p}",
    headline: true,
};
pub(crate) const ARCHIVE_CLEANED: EventSpec = EventSpec {
    name: "hbase/archive-cleaned",
    phrase: "deleted {0} old WAL files and kept {1} for replication",
    headline: false,
};
pub(crate) const CAUGHT_UP: EventSpec = EventSpec {
    name: "hbase/replication-caught-up",
    phrase: "confirmed that HBase replication has caught up",
    headline: true,
};
pub(crate) const OVERWRITTEN: EventSpec = EventSpec {
    name: "hbase/write-overwritten",
    phrase: "silently discarded one of two conflicting writes to row {0}",
    headline: true,
};
pub(crate) const ZNODE_CLEARED: EventSpec = EventSpec {
    name: "hbase/znode-cleared",
    phrase: "deleted the znode of {0p}, whose JVM has ended",
    headline: true,
};
pub(crate) const AUDIT_ENDED: EventSpec = EventSpec {
    name: "hbase-client/audit-ended",
    phrase: "audit finished: {0} writes checked, {1} missing, {2} unreadable",
    headline: false,
};

pub(crate) const EVENTS: &[EventSpec] = &[
    ELECTED,
    READY,
    EXPIRED,
    SPLIT,
    RECOVERED,
    MOVING,
    WAL_BROKEN,
    LEASE_ABANDONED,
    STALLED,
    RESUMED,
    READER_STUCK,
    EMPTY_WAL_SKIPPED,
    WAL_TRUNCATED,
    BACKLOG_SHIPPED,
    QUEUE_CLAIMED,
    QUEUE_FINISHED,
    PEER_CHANGED,
    ARCHIVE_CLEANED,
    CAUGHT_UP,
    OVERWRITTEN,
    ZNODE_CLEARED,
    AUDIT_ENDED,
];

pub(crate) fn record(event: EventSpec, values: &[u64], ctx: &mut Ctx<'_>) {
    let mut fields = [0; 4];
    fields[..values.len()].copy_from_slice(values);
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
}
