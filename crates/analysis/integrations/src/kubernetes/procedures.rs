//! The safe order of changes to the addresses of Kubernetes' control plane.

use hadr_check::Procedure;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] = &[Usage::new(
    &CHANGE_ENDPOINTS,
    &["kubernetes/one-etcd-endpoint", "kubernetes/one-api-endpoint"],
)
.adding(&["kube-apiserver", "kube-apiserver-proxy"])];

const CHANGE_ENDPOINTS: Procedure = Procedure {
    title: "add API servers or endpoints",
    hazard: "Clients reject an address that the server's certificate does not name.",
    steps: &[
        "Check that the certificates of the API servers and of etcd name the new addresses, and \
         reissue those that do not.",
        "Start each new API server with the same etcd cluster, CA and keys, and wait for /readyz. \
         Restart the present ones one at a time.",
        "Put the load balancers in front of them, and test that address.",
        "Change the kubeconfig files, one node at a time.",
    ],
    tried_on: None,
};
