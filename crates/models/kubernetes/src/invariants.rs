//! The invariants that the model of Kubernetes checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        KUBE_LEASE_IS_TAKEN_AFTER_EXPIRY = "model/kube-lease-is-taken-after-expiry" {
            meaning: "a candidate replaces another's lease only a full lease duration after it \
                first saw that version",
            violation: "replaced a lease that had not expired",
        }
        KUBE_AT_MOST_ONE_POD = "model/kube-at-most-one-pod" {
            meaning: "a pod without a volume starts only after its predecessor has stopped; forced \
                deletion can violate this",
            violation: "started a pod whose predecessor may still be running",
        }
        KUBE_LEADER_STOPS_AT_DEADLINE = "model/kube-leader-stops-at-deadline" {
            meaning: "a lease holder stops once its renewals have failed for the renew deadline",
            violation: "kept leading after its renew deadline",
        }
        KUBE_REPLACES_ONLY_DELETED_PODS = "model/kube-replaces-only-deleted-pods" {
            meaning: "the StatefulSet controller does not replace a Terminating pod",
            violation: "replaced a pod that may still be running",
        }
        KUBE_DETACHES_ONLY_UNUSED_VOLUMES = "model/kube-detaches-only-unused-volumes" {
            meaning: "a mounted volume is detached only from a node that is out of service, or not \
                ready after the unmount wait",
            violation: "detached a volume that may still be written",
        }
    }
}
