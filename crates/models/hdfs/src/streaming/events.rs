//! The events and tracepoints of streamed files.

use hadr_core::model::{EventSpec, TracepointSpec};

pub(super) const DATANODE_FAILED: EventSpec = EventSpec {
    name: "hdfs-stream/datanode-failed",
    phrase: "removed {0p} from its write pipeline",
    headline: true,
};
pub(super) const PIPELINE_RECOVERED: EventSpec = EventSpec {
    name: "hdfs-stream/pipeline-recovered",
    phrase: "resumed writing to a pipeline of length {0}",
    headline: true,
};
pub(super) const NO_REPLACEMENT: EventSpec = EventSpec {
    name: "hdfs-stream/no-replacement",
    phrase: "failed its stream: no DataNode can be added to a pipeline of length {0}",
    headline: true,
};
pub(super) const LEASE_LOST: EventSpec = EventSpec {
    name: "hdfs-stream/lease-lost",
    phrase: "failed its stream: it no longer holds the lease",
    headline: true,
};
pub(super) const LEASE_RECOVERED: EventSpec = EventSpec {
    name: "hdfs-stream/lease-recovered",
    phrase: "closed a file by lease recovery in {0s} s",
    headline: true,
};
pub(crate) const BLOCK_RECOVERED: EventSpec = EventSpec {
    name: "dn/block-recovered",
    phrase: "recovered a block (records: {0}, replicas: {1})",
    headline: false,
};

pub(crate) const EVENTS: [EventSpec; 6] = [
    DATANODE_FAILED,
    PIPELINE_RECOVERED,
    NO_REPLACEMENT,
    LEASE_LOST,
    LEASE_RECOVERED,
    BLOCK_RECOVERED,
];

pub(super) const PIPELINE_FAILED: TracepointSpec = TracepointSpec {
    name: "hdfs-stream/pipeline-failed",
    ends_phase: Some("detection"),
    meaning: "a streaming writer has noticed the failure of a DataNode",
};
pub(super) const PIPELINE_READY: TracepointSpec = TracepointSpec {
    name: "hdfs-stream/pipeline-ready",
    ends_phase: Some("pipeline setup"),
    meaning: "a streaming writer has set up a new or recovered pipeline",
};
pub(super) const FILE_RECOVERED: TracepointSpec = TracepointSpec {
    name: "hdfs-stream/file-recovered",
    ends_phase: Some("lease recovery"),
    meaning: "a client has seen that lease recovery closed a file",
};

pub(crate) const TRACEPOINTS: [TracepointSpec; 3] =
    [PIPELINE_FAILED, PIPELINE_READY, FILE_RECOVERED];
