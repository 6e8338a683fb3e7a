//! Stale attempts and containers. The test plays an ApplicationMaster and its NodeManager.

use hadr_core::engine::Wall;
use hadr_core::engine::id::ProcessId;
use hadr_core::rpc::hadoop_ipc::RemoteException;
use hadr_core::rpc::retry::Failure;
use hadr_testkit::{Probe, TestCluster};

use super::{Caller, call, caller, submit, topology};
use crate::api::{
    ATTEMPT_NOT_FOUND, ApplicationMasterProtocol, ContainerManagementProtocol, MasterRequest,
    MasterResponse, NOT_REGISTERED, NodeRequest, NodeResponse, NodeStatus, Protocol,
    ResourceTracker, StartContainer,
};
use crate::keys;
use crate::records::{AppId, AttemptId, Container, ContainerId, FinalState, NodeId};

const FIRST: AttemptId = AttemptId { app: AppId(1), number: 1 };
const SECOND: AttemptId = AttemptId { number: 2, ..FIRST };
/// The container of the first attempt's ApplicationMaster.
const FIRST_MASTER: ContainerId = ContainerId { attempt: FIRST, number: 1 };

const fn node_id(process: ProcessId) -> NodeId {
    NodeId { process, port: ContainerManagementProtocol::PORT }
}

struct Application {
    cluster: TestCluster,
    manager: ProcessId,
    node: Probe<Caller<ResourceTracker>>,
    master: Probe<Caller<ApplicationMasterProtocol>>,
    running: Vec<ContainerId>,
    heartbeats: u64,
}

impl Application {
    /// Runs until the first attempt has registered.
    fn start() -> Application {
        let mut cluster = topology(1).client("node").client("master").build();
        let client = caller(&mut cluster, "client");
        let mut app = Application {
            manager: cluster.id("rm1"),
            node: caller(&mut cluster, "node"),
            master: caller(&mut cluster, "master"),
            cluster,
            running: Vec::new(),
            heartbeats: 0,
        };
        app.cluster.run_secs(20);

        app.register_node(&[]);
        submit(&mut app.cluster, &client, app.manager, FIRST.app);
        app.heartbeat(&[]);
        app.running.push(FIRST_MASTER);
        assert_eq!(app.register_master(FIRST), None);
        app
    }

    fn status(&mut self, failed: &[ContainerId]) -> NodeStatus {
        self.running.retain(|id| !failed.contains(id));
        let completed = failed.iter().map(|id| (*id, FinalState::Failed)).collect();
        let node = node_id(self.node.id);
        NodeStatus { node, is_healthy: true, running: self.running.clone(), completed }
    }

    fn as_node(&mut self, request: NodeRequest) -> NodeResponse {
        let response = call(&mut self.cluster, &self.node, self.manager, request).unwrap();
        self.cluster.run_secs(1);
        response
    }

    fn register_node(&mut self, failed: &[ContainerId]) {
        let request = NodeRequest::Register { capacity: 8, status: self.status(failed) };
        assert!(matches!(self.as_node(request), NodeResponse::Registered { .. }));
        self.heartbeats = 0;
    }

    fn heartbeat(&mut self, failed: &[ContainerId]) -> NodeResponse {
        let status = self.status(failed);
        self.heartbeats += 1;
        self.as_node(NodeRequest::Heartbeat { response_id: self.heartbeats - 1, status })
    }

    fn register_master(&mut self, attempt: AttemptId) -> Option<Failure> {
        let request = (attempt, MasterRequest::Register);
        call(&mut self.cluster, &self.master, self.manager, request).err()
    }

    fn allocate(
        &mut self,
        attempt: AttemptId,
        response_id: u64,
        ask: u64,
    ) -> Result<Vec<ContainerId>, Failure> {
        let request = (attempt, MasterRequest::Allocate { response_id, ask, release: Vec::new() });
        let response = call(&mut self.cluster, &self.master, self.manager, request)?;
        let MasterResponse::Allocated(allocation) = response else { panic!("{response:?}") };
        Ok(allocation.allocated.iter().map(|container| container.id).collect())
    }

    /// The first two calls of a registered attempt, between which it is given one container.
    fn obtain_container(&mut self, attempt: AttemptId) -> ContainerId {
        assert_eq!(self.allocate(attempt, 0, 1), Ok(Vec::new()));
        self.heartbeat(&[]);
        let allocated = self.allocate(attempt, 1, 1).unwrap();
        assert_eq!(allocated.len(), 1);
        self.running.extend(&allocated);
        allocated[0]
    }

    fn fail_first_attempt(&mut self) {
        self.heartbeat(&[FIRST_MASTER]);
        self.heartbeat(&[]);
        self.running.push(ContainerId { attempt: SECOND, number: 1 });
        assert_eq!(self.register_master(SECOND), None);
    }
}

#[test]
fn replaced_attempt_is_refused_and_its_containers_are_killed() {
    let mut app = Application::start();
    let executor = app.obtain_container(FIRST);
    app.fail_first_attempt();

    assert_eq!(app.register_master(FIRST), Some(Failure::Remote(ATTEMPT_NOT_FOUND)));
    assert_eq!(app.allocate(FIRST, 0, 1), Err(Failure::Remote(ATTEMPT_NOT_FOUND)));

    let NodeResponse::Normal { clean_up, .. } = app.heartbeat(&[]) else { panic!("resync") };
    assert_eq!(clean_up, [executor]);
}

#[test]
fn late_report_of_a_replaced_attempt_does_not_end_its_successor() {
    let mut app = Application::start();
    app.fail_first_attempt();

    app.register_node(&[FIRST_MASTER]);
    assert_eq!(app.obtain_container(SECOND).attempt, SECOND);
}

#[test]
fn repeated_allocate_returns_the_same_containers() {
    let mut app = Application::start();
    let executor = app.obtain_container(FIRST);

    app.heartbeat(&[]);
    assert_eq!(app.allocate(FIRST, 1, 1), Ok(vec![executor]));
    assert_eq!(app.allocate(FIRST, 2, 0), Ok(Vec::new()));
}

#[test]
fn recovered_attempt_gets_no_container_id_twice() {
    let mut app = Application::start();
    let executor = app.obtain_container(FIRST);

    app.cluster.restart(app.manager);
    app.cluster.run_secs(30);
    assert!(matches!(app.heartbeat(&[]), NodeResponse::Resync));
    app.register_node(&[]);
    assert_eq!(app.allocate(FIRST, 2, 0), Err(Failure::Remote(NOT_REGISTERED)));
    assert_eq!(app.register_master(FIRST), None);

    let next = app.obtain_container(FIRST);
    assert!(![FIRST_MASTER, executor].contains(&next), "{next:?}");
}

#[test]
fn nodemanager_starts_only_containers_of_the_current_resourcemanager() {
    let mut cluster = topology(1)
        .role("nodemanager", 1)
        .client("launcher")
        .set(keys::NM_ADDRESS.name, "0.0.0.0:8041")
        .build();
    let tracker = caller::<ResourceTracker>(&mut cluster, "client");
    let launcher = caller::<ContainerManagementProtocol>(&mut cluster, "launcher");
    let [manager, node] = ["rm1", "nm1"].map(|name| cluster.id(name));
    let identifier = |cluster: &mut TestCluster| {
        let status = NodeStatus {
            node: node_id(tracker.id),
            is_healthy: true,
            running: Vec::new(),
            completed: Vec::new(),
        };
        let response =
            call(cluster, &tracker, manager, NodeRequest::Register { capacity: 0, status });
        let Ok(NodeResponse::Registered { rm_identifier }) = response else {
            panic!("{response:?}")
        };
        rm_identifier
    };
    let start = |cluster: &mut TestCluster, number, rm_identifier| {
        let (id, expires) = (ContainerId { attempt: FIRST, number }, Wall::from_nanos(u64::MAX));
        let container = Container { id, node: node_id(node), rm_identifier, expires };
        call(cluster, &launcher, node, StartContainer { container, job_of: None })
    };
    cluster.run_secs(20);
    let old = identifier(&mut cluster);
    assert_eq!(start(&mut cluster, 2, old), Ok(()));

    cluster.restart(manager);
    cluster.run_secs(60);
    let new = identifier(&mut cluster);

    let invalid =
        RemoteException::Other("InvalidContainerException: from a previous ResourceManager");
    assert_eq!(start(&mut cluster, 3, old), Err(Failure::Remote(invalid)));
    assert_eq!(start(&mut cluster, 3, new), Ok(()));
}
