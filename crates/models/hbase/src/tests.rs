//! Tests how a real Master and its RegionServers treat dead servers and stale messages.

use hadr_core::engine::ctx::handshake::CALENDAR_START;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input, Wall};
use hadr_core::history::Role;
use hadr_testkit::{Component, Probe, TestCluster, Topology};

use crate::keys::{self, s};
use crate::names::{META, Phase, RegionId, RegionState, ServerName};
use crate::rpc::RpcClient;
use crate::system::{MASTER, REGION_SERVER, SYSTEM};
use crate::tags;
use crate::wire::{
    NOT_RUNNING_YET, NOT_SERVING, Procedure, Reply, Request, RowRequest, Status, YOU_ARE_DEAD,
};

const REGION: RegionId = 1;
pub(crate) const FENCED: &str = "it is fenced: its WAL directory no longer exists";
const SESSION_SECS: u64 = 40;

/// One Master and one user region, on ZooKeeper and HDFS.
pub(crate) fn topology(region_servers: usize) -> Topology {
    Topology::new(&[SYSTEM, hadr_hdfs::system::SYSTEM, hadr_zookeeper::system::SYSTEM])
        .role("zookeeper", 1)
        .role("namenode", 1)
        .role("datanode", 3)
        .role(MASTER, 1)
        .role(REGION_SERVER, region_servers)
        .size("namespace-blocks", 0)
        .set(keys::HADR_REGIONS.name, "1")
        .set(keys::ZOOKEEPER_SESSION_TIMEOUT.name, &(SESSION_SECS * 1_000).to_string())
}

/// A client without a location cache or retries.
struct Caller(RpcClient<()>);

impl Component for Caller {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Connection(conn, event) = input {
            self.0.on_connection(conn, event, ctx);
        } else if let Input::Timer(tag) = input {
            self.0.on_timer(tag, ctx);
        }
    }
}

struct HBase {
    cluster: TestCluster,
    client: Probe<Caller>,
    master: ProcessId,
    zookeeper: ProcessId,
}

impl HBase {
    /// Runs until the region is open on a server other than that of `hbase:meta`, and has row 1.
    fn start() -> HBase {
        let mut cluster = topology(2).client("client").build();
        let client = cluster
            .probe("client", |_, placed| Caller(RpcClient::new(&placed.config, s(30), tags::RPC)));
        cluster.run_secs(60);

        let [master, zookeeper] = ["hmaster1", "zk1"].map(|name| cluster.id(name));
        let mut hbase = HBase { cluster, client, master, zookeeper };
        let server = hbase.location().server;
        if server.process() == hbase.meta_server() {
            hbase.move_region();
        }

        let server = hbase.location().server;
        assert!(hbase.put(server, 1).is_ok());
        hbase
    }

    fn call(&mut self, server: ProcessId, request: Request) -> Reply {
        self.cluster.call(&self.client, move |client, ctx| client.0.call((), server, request, ctx));
        let reply = self.cluster.wait_for(&self.client, 60, |client| client.0.replies.pop_front());
        reply.expect("calls time out").1
    }

    fn meta_server(&self) -> ProcessId {
        let mut actives = self.cluster.holders(Role::Active).into_iter();
        actives.find(|process| *process != self.master).expect("hbase:meta is open")
    }

    /// The region's row in `hbase:meta`, which must show it as open.
    fn location(&mut self) -> RegionState {
        let request = Request::Row(META, RowRequest::Get { row: REGION.into() });
        let row = self.call(self.meta_server(), request).unwrap();
        let state = RegionState::decode(row.value.unwrap());
        assert_eq!(state.phase, Phase::Open);
        state
    }

    fn put(&mut self, server: ServerName, row: u64) -> Reply {
        self.call(server.process(), Request::Row(REGION, RowRequest::Put { row, value: 0 }))
    }

    fn rows(&mut self, server: ServerName) -> Result<Vec<u64>, &'static str> {
        let scan = Request::Row(REGION, RowRequest::Scan { first: 0, last: u64::MAX });
        Ok(self.call(server.process(), scan)?.rows.iter().map(|(row, _)| *row).collect())
    }

    fn report(&mut self, server: ServerName, status: Status) -> Reply {
        let reply = self.call(self.master, Request::Status(server, status));
        self.cluster.run_secs(5);
        reply
    }

    fn execute(&mut self, server: ServerName, procedure: Procedure) -> Reply {
        let reply = self.call(server.process(), Request::Execute(server, procedure));
        self.cluster.run_secs(5);
        reply
    }

    fn move_region(&mut self) {
        let old = self.location().server;
        assert!(self.report(old, Status::Unload).is_ok());
        assert_ne!(self.location().server, old);
    }
}

#[test]
fn expired_regionserver_is_told_to_abort() {
    let mut hbase = HBase::start();
    let old = hbase.location().server;

    // With its DataNodes, it would learn of the lease recovery first.
    let unreachable = ["zk1", "dn1", "dn2", "dn3"].map(|name| hbase.cluster.id(name));
    hbase.cluster.partition(old.process(), &unreachable);
    hbase.cluster.run_secs(SESSION_SECS + 15);

    let reason = hbase.cluster.exit_of(old.process()).map(|(_, reason)| reason);
    assert_eq!(reason, Some(YOU_ARE_DEAD));
    let now =
        Wall::from_nanos((CALENDAR_START + hbase.cluster.world.now().since_start()).as_nanos());
    assert_eq!(hbase.report(old, Status::Startup(now)), Err(YOU_ARE_DEAD));
}

#[test]
fn isolated_regionserver_loses_no_acknowledged_row() {
    let mut hbase = HBase::start();
    let old = hbase.location().server;

    hbase.cluster.partition(old.process(), &[hbase.zookeeper, hbase.master]);
    assert!(hbase.put(old, 2).is_ok());
    hbase.cluster.run_secs(SESSION_SECS + 15);

    let new = hbase.location().server;
    assert_ne!(new, old);
    assert!(hbase.put(new, 3).is_ok());

    let reason = hbase.cluster.exit_of(old.process()).map(|(_, reason)| reason);
    assert_eq!(reason, Some(FENCED));
    assert!(hbase.put(old, 4).is_err());
    assert_eq!(hbase.rows(new), Ok(vec![1, 2, 3]));
}

#[test]
fn regionserver_restart_is_recovered_before_its_session_expires() {
    let mut hbase = HBase::start();
    let old = hbase.location().server;

    hbase.cluster.restart(old.process());
    hbase.cluster.run_secs(SESSION_SECS / 2);

    let new = hbase.location().server;
    assert_ne!(new, old);
    assert_eq!(hbase.rows(new), Ok(vec![1]));
}

#[test]
fn restarted_regionserver_refuses_procedures_of_its_predecessor() {
    let mut hbase = HBase::start();
    let RegionState { server: old, version, .. } = hbase.location();

    // Without the Master, the region is not assigned again.
    hbase.cluster.world.kill(hbase.master);
    hbase.cluster.restart(old.process());
    hbase.cluster.run_secs(10);

    let open = Procedure::Open { region: REGION, version };
    assert_eq!(hbase.execute(old, open), Err(NOT_RUNNING_YET));
    assert_eq!(hbase.rows(old), Err(NOT_SERVING));
}

#[test]
fn delayed_open_does_not_give_a_region_two_servers() {
    let mut hbase = HBase::start();
    let RegionState { server: old, version, .. } = hbase.location();
    hbase.move_region();

    let open = Procedure::Open { region: REGION, version: version - 1 };
    assert!(hbase.execute(old, open).is_ok());

    let new = hbase.location().server;
    assert_eq!([hbase.rows(old), hbase.rows(new)], [Err(NOT_SERVING), Ok(vec![1])]);
}

#[test]
fn delayed_close_report_does_not_move_an_open_region() {
    let mut hbase = HBase::start();
    let first = hbase.location();
    hbase.move_region();
    hbase.move_region();
    let before = hbase.location();
    assert_eq!(before.server, first.server);

    let procedure = Procedure::Close { region: REGION, version: first.version + 1 };
    assert!(hbase.report(first.server, Status::Done { procedure, has_succeeded: true }).is_ok());
    assert_eq!(hbase.location(), before);
}
