//! Properties of the Kubernetes model that an `[expect]` table cannot express.

use hadr_runner::{Session, Watch};

use crate::test_support::Case;

#[test]
fn replaced_pod_moves_and_does_not_return_with_its_old_node() {
    let case = Case::load("kubernetes/node-returns-after-replacement", &[]).unwrap();
    let mut session = case.open(0, Watch::default());
    session.advance_to_end();
    let world = session.world();
    for name in ["nn1", "zkfc1"] {
        let process = world.process_named(name).unwrap();
        assert!(world.is_alive(process));
        assert_eq!(world.host_name(world.host_of(process)), "node3");
    }
    let moments = session.finish().moments;
    assert_eq!(moments.iter().filter(|moment| moment.name == "kube/pod-started").count(), 1);
}

#[test]
fn rejects_pods_that_cannot_run() {
    for (sets, cause) in [
        ("journalnode", "pod jn1 needs a kubelet"),
        ("namenode+zookeeper", "pod nn1 needs a zookeeper"),
        ("namenode+zkfc,zkfc", "two pods"),
        ("namenode:nfs", "unknown volume"),
        ("kubelet", "cannot run in a pod"),
    ] {
        let set = format!("config.kubernetes.hadr.statefulsets='{sets}'");
        let case = Case::load("kubernetes/namenode-node-lost", &[&set]).unwrap();
        let error = Session::open(case.scenario, case.registry, 0, Watch::default()).err().unwrap();
        assert!(error.contains(cause), "{error}");
    }
}
