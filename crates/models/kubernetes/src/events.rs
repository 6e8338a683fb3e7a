//! The events and tracepoints of Kubernetes.

use hadr_core::model::{EventSpec, TracepointSpec};

const fn event(name: &'static str, phrase: &'static str) -> EventSpec {
    EventSpec { name, phrase, headline: true }
}

pub(crate) const ACQUIRED: EventSpec =
    EventSpec { headline: false, ..event("kube/lease-acquired", "acquired the leader lease") };
pub(crate) const LEASE_LOST: EventSpec =
    event("kube/lease-lost", "failed to renew the leader lease within {0s} s");
pub(crate) const NODE_NOT_READY: EventSpec =
    event("kube/node-not-ready", "marked the node of {0p} NotReady (lease not renewed)");
pub(crate) const NODE_READY: EventSpec = event("kube/node-ready", "reported its node as Ready");
pub(crate) const DISK_PRESSURE: EventSpec =
    event("kube/disk-pressure", "reported DiskPressure: its node takes no pods");
pub(crate) const DISK_PRESSURE_ENDED: EventSpec =
    event("kube/disk-pressure-ended", "reported the end of DiskPressure");
pub(crate) const EVICTED_LOCALLY: EventSpec =
    event("kube/pod-evicted-for-disk", "evicted pod {0p}: the disk is short of space");
pub(crate) const START_FAILED: EventSpec = event(
    "kube/apiserver-start-failed",
    "could not start: {0:no connection to etcd|etcd serves no requests}",
);
pub(crate) const TAINTED: EventSpec =
    event("kube/node-tainted", "tainted the node of {0p} as {1:unreachable|out of service}");
pub(crate) const EVICTED: EventSpec = event(
    "kube/pod-evicted",
    "evicted pod {0p}, which stays Terminating until its kubelet confirms",
);
pub(crate) const DELETED: EventSpec =
    event("kube/pod-deleted", "deleted pod {0p}{1:| by force| for a rolling update}");
pub(crate) const CREATED: EventSpec =
    event("kube/pod-created", "created a replacement for pod {0p}");
pub(crate) const SCHEDULED: EventSpec =
    event("kube/pod-scheduled", "assigned pod {0p} to the node of {1p}");
pub(crate) const DETACHED: EventSpec =
    event("kube/volume-detached", "detached the volume of pod {0p}{1:| by force}");
pub(crate) const POD_STARTED: EventSpec =
    event("kube/pod-started", "started pod {0p} with a new address");
pub(crate) const POD_READY: EventSpec = event("kube/pod-ready", "reported pod {0p} as ready");
pub(crate) const PUBLISHED: EventSpec =
    event("kube/dns-updated", "published the new address of pod {0p}");
pub(crate) const BACK_OFF: EventSpec =
    event("kube/crash-loop", "will restart {0p} in {1s} s (CrashLoopBackOff)");
pub(crate) const COMMAND_ENDED: EventSpec =
    event("kube/kubectl-ended", "command {1:finished|failed: nothing matches|failed: timed out}");

pub(crate) const EVENTS: &[EventSpec] = &[
    ACQUIRED,
    LEASE_LOST,
    NODE_NOT_READY,
    NODE_READY,
    DISK_PRESSURE,
    DISK_PRESSURE_ENDED,
    EVICTED_LOCALLY,
    START_FAILED,
    TAINTED,
    EVICTED,
    DELETED,
    CREATED,
    SCHEDULED,
    DETACHED,
    POD_STARTED,
    POD_READY,
    PUBLISHED,
    BACK_OFF,
    COMMAND_ENDED,
];

pub(crate) const TAKES_LEASE: TracepointSpec = TracepointSpec {
    name: "kube/take-lease",
    ends_phase: Some("lease election"),
    meaning: "a controller manager or scheduler becomes leader",
};
pub(crate) const DETECTS: TracepointSpec = TracepointSpec {
    name: "kube/detect-node",
    ends_phase: Some("node monitoring"),
    meaning: "the controller manager finds that a node has not renewed its lease",
};
pub(crate) const EVICTS: TracepointSpec = TracepointSpec {
    name: "kube/evict-pod",
    ends_phase: Some("eviction"),
    meaning: "the controller manager or a kubelet evicts a pod",
};
pub(crate) const RUNS: TracepointSpec = TracepointSpec {
    name: "kube/run-pod",
    ends_phase: Some("pod replacement"),
    meaning: "a kubelet starts the containers of a pod",
};

pub(crate) const TRACEPOINTS: &[TracepointSpec] = &[TAKES_LEASE, DETECTS, EVICTS, RUNS];
