//! How a deposed ResourceManager finds out, and what it can do until then.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::Role;
use hadr_core::rpc::retry::Failure;
use hadr_testkit::{Probe, TestCluster};

use super::{Caller, call, caller, submit, topology};
use crate::api::{
    APP_NOT_FOUND, AdminRequest, ApplicationClientProtocol, ClientRequest, ClientResponse, HaState,
    RMAdminService,
};
use crate::keys;
use crate::records::{AppId, AppState};

const STORED: AppId = AppId(1);

/// An operator makes the second ResourceManager active without making the first standby.
fn two_actives() -> (TestCluster, Probe<Caller<ApplicationClientProtocol>>, [ProcessId; 2]) {
    let mut cluster = topology(2)
        .client("operator")
        .set(keys::AUTOMATIC_FAILOVER.name, "false")
        .set(keys::ZK_TIMEOUT.name, "40000")
        .build();
    let client = caller(&mut cluster, "client");
    let operator = caller::<RMAdminService>(&mut cluster, "operator");
    let [old, new] = ["rm1", "rm2"].map(|name| cluster.id(name));
    cluster.run_secs(20);
    submit(&mut cluster, &client, old, STORED);

    let request = AdminRequest::Transition { to: HaState::Active, is_forced: false };
    assert_eq!(call(&mut cluster, &operator, new, request), Ok(HaState::Active));
    assert_eq!(cluster.holders(Role::Active), [old, new]);
    (cluster, client, [old, new])
}

#[test]
fn fenced_resourcemanager_steps_down_instead_of_accepting() {
    let (mut cluster, client, [old, new]) = two_actives();

    submit(&mut cluster, &client, old, AppId(2));
    assert_eq!(cluster.holders(Role::Active), [new]);

    let mut report = |app| call(&mut cluster, &client, new, ClientRequest::Report(app));
    assert!(matches!(report(STORED), Ok(ClientResponse::Report(AppState::Accepted))));
    assert_eq!(report(AppId(2)).err(), Some(Failure::Remote(APP_NOT_FOUND)));
}

#[test]
fn idle_resourcemanager_notices_that_it_is_fenced() {
    let (mut cluster, _, [_, new]) = two_actives();

    cluster.run_secs(41);
    assert_eq!(cluster.holders(Role::Active), [new]);
}

#[test]
fn resourcemanager_without_zookeeper_becomes_standby() {
    for uses_curator in ["false", "true"] {
        let mut cluster = topology(2).set(keys::CURATOR_ELECTOR.name, uses_curator).build();
        caller::<ApplicationClientProtocol>(&mut cluster, "client");
        cluster.run_secs(20);
        let old = cluster.holder(Role::Active);

        cluster.partition(old, &[cluster.id("zk1")]);
        cluster.run_secs(20);
        assert_ne!(cluster.holder(Role::Active), old);
    }
}
