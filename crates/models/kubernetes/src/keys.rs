//! Flags of the Kubernetes components, and fields of the kubelet configuration and of StatefulSets.

use hadr_core::engine::config::{Millionths, Profile};
use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

use crate::values::Threshold;

/// Defaults of Kubernetes 1.32 to 1.34.
pub const KUBERNETES_1_34: Profile = Profile("kubernetes-1.34");
/// Defaults up to Kubernetes 1.31, which has a shorter node grace period.
pub const KUBERNETES_1_31: Profile = Profile("kubernetes-1.31");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Comma-separated process names of the etcd members that an API server uses. `localhost` is
    /// the member on its host, and empty means all.
    ETCD_SERVERS: &'static str {
        name: "etcd-servers",
        unit: Plain,
        default: &[(KUBERNETES_1_34, "")],
        sweep: ("", ""),
        mechanism: "kubernetes/apiserver",
    }
    /// Whether an API server that cannot start is restarted with the kubelet's back-off. Otherwise
    /// it exits, and `topology.restart` applies.
    IS_STATIC_POD: bool {
        name: "hadr.kube-apiserver.static-pod",
        unit: Plain,
        default: &[(KUBERNETES_1_34, true)],
        sweep: (false, true),
        mechanism: "kubernetes/apiserver",
    }
    /// Time after which an API request fails (seconds). A write fails after 34 s at the latest.
    REQUEST_TIMEOUT: SimDuration {
        name: "request-timeout",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(60))],
        sweep: (s(2), s(120)),
        mechanism: "kubernetes/apiserver",
    }
    /// Whether controller managers and schedulers act only while they hold a lease.
    LEADER_ELECT: bool {
        name: "leader-elect",
        unit: Plain,
        default: &[(KUBERNETES_1_34, true)],
        sweep: (false, true),
        mechanism: "kubernetes/election",
    }
    /// How long a standby waits after it last saw the lease change (seconds).
    LEASE_DURATION: SimDuration {
        name: "leader-elect-lease-duration",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(15))],
        sweep: (s(11), s(137)),
        mechanism: "kubernetes/election",
    }
    /// How long a leader tries to renew its lease before it exits (seconds).
    RENEW_DEADLINE: SimDuration {
        name: "leader-elect-renew-deadline",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(10))],
        sweep: (s(3), s(14)),
        mechanism: "kubernetes/election",
    }
    /// Interval between attempts to renew the lease, and the minimum between attempts to acquire it
    /// (seconds).
    RETRY_PERIOD: SimDuration {
        name: "leader-elect-retry-period",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(2))],
        sweep: (ms(500), s(8)),
        mechanism: "kubernetes/election",
    }
    /// Duration of a node's lease. The kubelet renews it four times as often (seconds).
    NODE_LEASE_DURATION: SimDuration {
        name: "nodeLeaseDurationSeconds",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(40))],
        sweep: (s(4), s(120)),
        mechanism: "kubernetes/kubelet",
    }
    /// Free space on a node's disk below which the kubelet evicts pods. 0% turns this off.
    NODE_FS_AVAILABLE: Threshold {
        name: "evictionHard.nodefs.available",
        unit: Plain,
        default: &[(KUBERNETES_1_34, Threshold::percent(10))],
        sweep: (Threshold::percent(0), Threshold::percent(50)),
        mechanism: "kubernetes/kubelet",
    }
    /// The same for the disk that holds the images. Both are one disk here, so the larger applies.
    IMAGE_FS_AVAILABLE: Threshold {
        name: "evictionHard.imagefs.available",
        unit: Plain,
        default: &[(KUBERNETES_1_34, Threshold::percent(15))],
        sweep: (Threshold::percent(0), Threshold::percent(50)),
        mechanism: "kubernetes/kubelet",
    }
    /// How long a node still takes no pods after its disk has space again (seconds).
    PRESSURE_TRANSITION: SimDuration {
        name: "evictionPressureTransitionPeriod",
        unit: Secs,
        zero: Stock,
        default: &[(KUBERNETES_1_34, s(300))],
        sweep: (s(10), s(600)),
        mechanism: "kubernetes/kubelet",
    }
    /// Interval between checks of the nodes' leases (seconds).
    NODE_MONITOR_PERIOD: SimDuration {
        name: "node-monitor-period",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(5))],
        sweep: (s(1), s(30)),
        mechanism: "kubernetes/node-lifecycle",
    }
    /// Time without a lease renewal after which a node is NotReady (seconds).
    NODE_MONITOR_GRACE_PERIOD: SimDuration {
        name: "node-monitor-grace-period",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_31, s(40)), (KUBERNETES_1_34, s(50))],
        sweep: (s(20), s(300)),
        mechanism: "kubernetes/node-lifecycle",
    }
    /// Nodes per second on which eviction starts. 0 disables eviction.
    NODE_EVICTION_RATE: Millionths {
        name: "node-eviction-rate",
        unit: Plain,
        default: &[(KUBERNETES_1_34, Millionths(100_000))],
        sweep: (Millionths(0), Millionths(1_000_000)),
        mechanism: "kubernetes/node-lifecycle",
    }
    /// Time from the taint on an unreachable node to the eviction of its pods (seconds).
    TOLERATION: SimDuration {
        name: "default-unreachable-toleration-seconds",
        unit: Secs,
        default: &[(KUBERNETES_1_34, s(300))],
        sweep: (s(10), s(600)),
        mechanism: "kubernetes/eviction",
    }
    /// Whether a volume stays attached to an unreachable node, rather than being detached 6 minutes
    /// after its pod is deleted.
    DISABLE_FORCE_DETACH: bool {
        name: "disable-force-detach-on-timeout",
        unit: Plain,
        default: &[(KUBERNETES_1_34, false)],
        sweep: (false, true),
        mechanism: "kubernetes/volumes",
    }
    /// Comma-separated StatefulSets, each as ROLE[+SIDECAR...][:VOLUME], such as `namenode+zkfc`.
    /// The volume is `network` (the default), `local` or `none`.
    STATEFUL_SETS: &'static str {
        name: "hadr.statefulsets",
        unit: Plain,
        default: &[(KUBERNETES_1_34, "")],
        sweep: ("", ""),
        mechanism: "kubernetes/statefulset",
    }
    /// `OrderedReady` creates a pod only while all earlier ones are available. `Parallel` does not
    /// wait.
    POD_MANAGEMENT_POLICY: &'static str {
        name: "podManagementPolicy",
        unit: Plain,
        default: &[(KUBERNETES_1_34, "OrderedReady")],
        sweep: ("OrderedReady", "Parallel"),
        mechanism: "kubernetes/statefulset",
    }
    /// How long a pod must be ready before a rolling update continues (seconds).
    MIN_READY: SimDuration {
        name: "minReadySeconds",
        unit: Secs,
        default: &[(KUBERNETES_1_34, s(0))],
        sweep: (s(0), s(300)),
        mechanism: "kubernetes/statefulset",
    }
    /// Interval between TCP probes of a pod's first container (seconds).
    PROBE_PERIOD: SimDuration {
        name: "readinessProbe.periodSeconds",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(10))],
        sweep: (s(1), s(60)),
        mechanism: "kubernetes/kubelet",
    }
    /// How long a host caches a pod's address (seconds).
    DNS_TTL: SimDuration {
        name: "hadr.pod.dns-ttl",
        unit: Secs,
        default: &[(KUBERNETES_1_34, s(30))],
        sweep: (s(0), s(300)),
        mechanism: "kubernetes/kubelet",
    }
    /// Time to create a pod's sandbox and pull its images (seconds).
    POD_START: SimDuration {
        name: "hadr.pod.start",
        unit: Secs,
        zero: Refused,
        default: &[(KUBERNETES_1_34, s(2))],
        sweep: (s(1), s(120)),
        mechanism: "kubernetes/kubelet",
    }
    /// Time to attach a network volume to a node (seconds).
    VOLUME_ATTACH: SimDuration {
        name: "hadr.volume.attach",
        unit: Secs,
        default: &[(KUBERNETES_1_34, s(10))],
        sweep: (s(1), s(120)),
        mechanism: "kubernetes/volumes",
    }
    /// Time for an API server, controller manager or scheduler to start (seconds).
    COMPONENT_START: SimDuration {
        name: "hadr.kubernetes.start",
        unit: Secs,
        default: &[(KUBERNETES_1_34, s(2))],
        sweep: (ms(500), s(10)),
        mechanism: "kubernetes/components",
    }
}
