//! A StatefulSet's pod and volume, when their node is unreachable but still running.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::network::net::PartitionId;
use hadr_testkit::{Probe, TestCluster};

use super::{informer, topology};
use crate::informer::Informer;
use crate::keys;
use crate::layout::{PodSpec, Volume};
use crate::objects::{Node, Phase, Pod};
use crate::system::{APP, CONTROLLER_MANAGER, KUBELET, SCHEDULER};

/// Longer than the node grace period and the toleration together.
const EVICTION_SECS: u64 = 100;

struct TwoNodes {
    cluster: TestCluster,
    operator: Probe<Informer>,
    /// The pod starts on the first.
    nodes: [ProcessId; 2],
    spec: PodSpec,
}

impl TwoNodes {
    fn start() -> TwoNodes {
        let mut cluster = topology()
            .role(CONTROLLER_MANAGER, 1)
            .role(SCHEDULER, 1)
            .role(KUBELET, 2)
            .role_beside(APP, "kubelet1")
            .client("operator")
            .set(keys::STATEFUL_SETS.name, APP)
            .set(keys::TOLERATION.name, "20")
            .build();
        let operator = informer(&mut cluster, "operator");
        cluster.run_secs(30);

        let [id, first, second] = ["app1", "kubelet1", "kubelet2"].map(|name| cluster.id(name));
        let spec = PodSpec { id, containers: vec![id], first_node: first, volume: Volume::Network };
        TwoNodes { cluster, operator, nodes: [first, second], spec }
    }

    fn isolate(&mut self, nodes: &[ProcessId]) -> PartitionId {
        let partition = self.cluster.partition(self.cluster.id("apiserver1"), nodes);
        self.cluster.run_secs(EVICTION_SECS);
        partition
    }

    fn pod(&self) -> Pod {
        self.operator.with(|api| api.pod(&self.spec))
    }

    fn runs_on(&self, node: ProcessId) -> bool {
        let world = &self.cluster.world;
        world.is_alive(self.spec.id) && world.host_of(self.spec.id) == world.host_of(node)
    }
}

#[test]
fn evicted_pod_is_replaced_only_after_its_kubelet_confirms() {
    let mut two = TwoNodes::start();
    let [first, _] = two.nodes;

    let partition = two.isolate(&[first]);
    assert_eq!((two.pod().uid, two.pod().phase), (0, Phase::Terminating));
    assert!(two.runs_on(first));

    two.cluster.world.heal(partition);
    two.cluster.run_secs(120);
    assert_eq!((two.pod().uid, two.pod().is_healthy()), (1, true));
}

#[test]
fn mounted_volume_blocks_the_replacement_of_a_force_deleted_pod() {
    let mut two = TwoNodes::start();
    let [first, second] = two.nodes;
    two.isolate(&[first]);

    let (id, deleted) = (two.spec.id, two.pod().deleted());
    two.cluster.call(&two.operator, move |api, ctx| assert!(api.update(id, deleted, None, ctx)));
    two.cluster.run_secs(300);
    assert_eq!(two.pod().node, Some(second));
    assert!(two.runs_on(first));

    // The wait for the unmount ends after six minutes.
    two.cluster.run_secs(120);
    assert!(two.runs_on(second));
}

#[test]
fn out_of_service_taint_frees_the_pod_and_its_volume() {
    let mut two = TwoNodes::start();
    let [first, second] = two.nodes;
    two.isolate(&[first]);

    two.cluster.call(&two.operator, move |api, ctx| {
        assert!(api.update(first, Node { is_out_of_service: true, ..api.node(first) }, None, ctx));
    });
    two.cluster.run_secs(60);
    assert!(two.runs_on(second));
}

#[test]
fn no_pod_is_evicted_when_all_nodes_are_silent() {
    let mut two = TwoNodes::start();
    let nodes = two.nodes;

    two.isolate(&nodes);
    assert!(two.operator.with(|api| nodes.iter().all(|node| !api.node(*node).is_ready)));
    assert_eq!((two.pod().uid, two.pod().phase), (0, Phase::Wanted));
}
