//! Tests the fencing of a deposed controller, in ZooKeeper and on the brokers.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input};
use hadr_core::history::Role;
use hadr_testkit::{Component, Probe, TestCluster, Topology};
use hadr_zookeeper::api::{CLIENT_PORT, ZkError, ZkRequest, ZkResult};
use hadr_zookeeper::client_lib::{ZkClientLib, ZkEvent, ZkOptions};

use super::ZOOKEEPER;
use super::znodes::{self, Chroot, data, get};
use crate::keys::s;
use crate::protocol::metadata::Registration;
use crate::protocol::partition::{PartitionState, ReplicaSet};
use crate::protocol::topic_config::TopicConfigs;
use crate::system::{BROKER, PARTITIONS, SYSTEM};
use crate::tests::{Requester, ask, requester};
use crate::wire::{ControllerRequest, Error, LeaderAndIsr, Request, Response};

struct ZkCli(ZkClientLib);

impl Component for ZkCli {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Connection(conn, event) = input {
            self.0.on_connection(conn, event, ctx);
        } else if let Input::Timer(tag) = input {
            self.0.on_timer(tag, ctx);
        } else if input == Input::Started {
            self.0.start(ctx);
        }
    }
}

/// One broker, which is the controller of epoch 1 and leads the only partition.
struct LoneBroker {
    cluster: TestCluster,
    broker: ProcessId,
    client: Probe<Requester>,
    zk_cli: Probe<ZkCli>,
}

impl LoneBroker {
    fn start() -> LoneBroker {
        let mut cluster = Topology::new(&[SYSTEM, hadr_zookeeper::system::SYSTEM])
            .role(ZOOKEEPER, 1)
            .role(BROKER, 1)
            .client("client")
            .client("zk-cli")
            .size(PARTITIONS, 1)
            .build();
        let client = requester(&mut cluster, "client");
        let servers = [(cluster.id("zk1"), CLIENT_PORT)].into_iter().collect();
        let options =
            ZkOptions { servers, session_timeout: s(30), silence_max: None, base_kind: 0 };
        let zk_cli = cluster.probe("zk-cli", |_, _| ZkCli(ZkClientLib::new(options)));

        cluster.run_secs(20);
        LoneBroker { broker: cluster.holder(Role::Leader), cluster, client, zk_cli }
    }

    fn zookeeper(&mut self, request: ZkRequest) -> ZkResult {
        self.cluster.call(&self.zk_cli, move |cli, ctx| _ = cli.0.request(request, ctx));
        let reply = self.cluster.wait_for(&self.zk_cli, 10, |cli| {
            let ZkEvent::Reply { result, .. } = cli.0.poll()? else { return None };
            Some(result)
        });
        reply.expect("ZooKeeper responds")
    }

    fn ask(&mut self, request: Request) -> Response {
        ask(&mut self.cluster, &self.client, self.broker, request)
    }

    /// Tells the broker that its partition has no leader. Returns the error, if any.
    fn take_partition_offline(
        &mut self,
        controller_epoch: u32,
        broker_epoch: u64,
    ) -> Option<Error> {
        let registration = Registration { epoch: broker_epoch, incarnation: 0, is_fenced: false };
        let state = PartitionState {
            leader: None,
            isr: ReplicaSet(1),
            leader_epoch: 9,
            partition_epoch: 9,
        };
        let response = self.ask(Request::LeaderAndIsr(LeaderAndIsr {
            controller_epoch,
            brokers: [(self.broker, registration)].into_iter().collect(),
            states: [(0, state)].into(),
            configs: TopicConfigs::default(),
        }));

        self.cluster.run_secs(1);
        if let Response::Failed(error) = response { Some(error) } else { None }
    }
}

#[test]
fn deposed_kafka_controller_cannot_write_to_zookeeper() {
    let mut lone = LoneBroker::start();
    let chroot = Chroot::new(lone.broker);
    let create = |id| Request::Controller(ControllerRequest::CreateTopic(id));
    let topic = |id: u64| get(chroot.child(znodes::TOPICS, id));
    assert!(matches!(lone.ask(create(1)), Response::TopicCreated));
    assert!(lone.zookeeper(topic(1)).is_ok());

    // The write of a successor's election, of which this controller has not been notified.
    let path = chroot.path(znodes::CONTROLLER_EPOCH);
    assert!(lone.zookeeper(ZkRequest::SetData { path, data: data(2), version: Some(1) }).is_ok());

    assert!(matches!(lone.ask(create(2)), Response::Failed(Error::NotController)));
    assert_eq!(lone.zookeeper(topic(2)).err(), Some(ZkError::NoNode));
}

#[test]
fn broker_obeys_only_current_controller_and_broker_epochs() {
    let mut lone = LoneBroker::start();

    assert_eq!(lone.take_partition_offline(0, u64::MAX), Some(Error::StaleControllerEpoch));
    assert_eq!(lone.take_partition_offline(2, 0), Some(Error::StaleBrokerEpoch));
    assert_eq!(lone.cluster.holders(Role::Leader), [lone.broker]);

    assert_eq!(lone.take_partition_offline(2, u64::MAX), None);
    assert_eq!(lone.cluster.holders(Role::Leader), []);
}
