//! The Kubernetes API, and the addresses at which its clients find it.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Gate, Port};
use hadr_core::model::{Placed, Population};
use hadr_etcd::api::Service;

use crate::system::{APISERVER, BALANCER, CONTROLLER_MANAGER, SCHEDULER};

/// An object's `resourceVersion` is its `mod_revision` in etcd.
#[derive(Clone, Copy, Debug)]
pub(crate) struct KubeApi;

impl Service for KubeApi {
    const NAME: &'static str = "KubernetesAPI";
    const PORT: Port = Port(6443);
    const KINDS: [&'static str; 9] =
        ["GET", "PUT", "WATCH", "readyz", "response", "WatchEvent", "SETTINGS", "PING", "PING-ACK"];
    const GATE: Gate = Gate::named("kube/serving");
}

/// The addresses in a process's kubeconfig. As with kubeadm, a controller manager or scheduler uses
/// the API server on its host, and without a load balancer the others know only the first.
pub(crate) fn endpoints(
    placed: &Placed,
    population: &Population,
) -> Result<Vec<ProcessId>, String> {
    let first = population.of_role(APISERVER).next();
    let first =
        first.ok_or_else(|| format!("it requires a {APISERVER}; add one to the scenario"))?;
    let local = |role| population.of_role(role).find(|other| other.host == placed.host);
    let is_component = [CONTROLLER_MANAGER, SCHEDULER].contains(&placed.role.as_str());
    if let Some(local) = local(APISERVER).filter(|_| is_component).or(local(BALANCER)) {
        return Ok(vec![local.process]);
    }
    let balancers = Vec::from_iter(population.of_role(BALANCER).map(|it| it.process));
    Ok(if balancers.is_empty() { vec![first.process] } else { balancers })
}
