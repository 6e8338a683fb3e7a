//! The delayed consequences of faults in Kubernetes.

use hadr_core::model::Placed;
use hadr_kubernetes::keys::{NODE_MONITOR_GRACE_PERIOD, TOLERATION};
use hadr_runner::pending::{Consequence, Situation};

use crate::consequences::{lacks_ensemble, latest, servers};

/// The pods of a node that reports no status keep serving until they are evicted.
pub(crate) fn pod_eviction(now: &Situation<'_>) -> Option<Consequence> {
    let has_api = |user: &Placed| {
        let mut all = servers(now, "kube-apiserver", user).into_iter();
        all.any(|server| now.reaches(user, server) && !lacks_ensemble(now, "etcd", server))
    };
    let has_live_pods = |kubelet: &Placed| {
        let mut others = now.population.all().iter().filter(|one| one.process != kubelet.process);
        others.any(|one| now.host(one) == kubelet.host && now.is_exposed(one))
    };
    now.population.of_role("kubelet").find(|one| !has_api(one) && has_live_pods(one))?;

    let managers = now.population.of_role("kube-controller-manager").filter(|one| has_api(one));
    let delays =
        managers.map(|one| one.config.get(NODE_MONITOR_GRACE_PERIOD) + one.config.get(TOLERATION));
    latest(delays, "the eviction of the pods on a node that is not ready")
}
