//! Tests the safety rules of real ResourceManagers and NodeManagers, through their protocols.

mod attempts;
mod failover;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input, SimDuration};
use hadr_core::rpc::retry::Failure;
use hadr_testkit::{Component, Probe, TestCluster, Topology};

use crate::api::{ApplicationClientProtocol, ClientRequest, ClientResponse, Protocol};
use crate::keys;
use crate::proxy::{Policy, Proxies};
use crate::records::{AppId, Submission};
use crate::server::discard;
use crate::system::{RESOURCE_MANAGER, SYSTEM};

/// A client of one protocol, which does not retry.
struct Caller<P: Protocol> {
    proxies: Proxies<P>,
    result: Option<Result<P::Response, Failure>>,
}

impl<P: Protocol> Component for Caller<P> {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Connection(conn, event) = input
            && !self.proxies.on_connection(conn, event, ctx)
        {
            discard(event, ctx);
        } else if let Input::Timer(tag) = input {
            self.proxies.on_timer(tag, ctx);
        }
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(call) = self.proxies.finished(ctx) {
            self.result = Some(call.result);
        }
    }
}

fn caller<P: Protocol>(cluster: &mut TestCluster, name: &str) -> Probe<Caller<P>> {
    cluster.probe(name, |_, placed| {
        let policy = Policy::once(&placed.config, SimDuration::from_secs(10));
        Caller { proxies: Proxies::new(policy), result: None }
    })
}

fn call<P: Protocol>(
    cluster: &mut TestCluster,
    from: &Probe<Caller<P>>,
    server: ProcessId,
    request: P::Request,
) -> Result<P::Response, Failure> {
    cluster.call(from, move |caller, ctx| caller.proxies.call_server(server, 0, (), request, ctx));
    cluster.wait_for(from, 60, |caller| caller.result.take()).expect("calls time out")
}

/// ResourceManagers with the ZooKeeper store, and a process named `client`.
fn topology(managers: usize) -> Topology {
    Topology::new(&[SYSTEM, hadr_zookeeper::system::SYSTEM])
        .role("zookeeper", 1)
        .role(RESOURCE_MANAGER, managers)
        .client("client")
        .set(keys::RECOVERY_ENABLED.name, "true")
        .set(keys::STORE_CLASS.name, "ZKRMStateStore")
}

/// Submits an application that needs an ApplicationMaster, and gives the store time to write it.
fn submit(
    cluster: &mut TestCluster,
    client: &Probe<Caller<ApplicationClientProtocol>>,
    manager: ProcessId,
    app: AppId,
) {
    let submission = Submission { job_of: Some(client.id), application_kib: 1, attempt_kib: 1 };
    let response = call(cluster, client, manager, ClientRequest::Submit(app, submission));
    assert!(matches!(response, Ok(ClientResponse::Done)), "{response:?}");
    cluster.run_secs(1);
}
