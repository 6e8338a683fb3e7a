//! KRaft voters and the active controller.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::Role;
use hadr_testkit::{Probe, TestCluster, Topology};

use super::{Requester, ask, requester};
use crate::keys;
use crate::kraft::storage::METADATA_LOG;
use crate::protocol::log::{Entry, EpochEnd};
use crate::protocol::metadata::MetadataRecord;
use crate::system::{BROKER, CONTROLLER, SYSTEM};
use crate::wire::{
    ControllerRequest, Error, QuorumRequest, QuorumResponse, QuorumResult, Request, Response,
};

fn topology() -> Topology {
    Topology::new(&[SYSTEM]).role(CONTROLLER, 3).role(BROKER, 1).client("client")
}

/// One voter that never starts an election. The test plays the other two.
struct LoneVoter {
    cluster: TestCluster,
    voter: ProcessId,
    peers: [Probe<Requester>; 2],
}

impl LoneVoter {
    fn start() -> LoneVoter {
        let timeouts =
            [keys::CONTROLLER_QUORUM_ELECTION_TIMEOUT, keys::CONTROLLER_QUORUM_FETCH_TIMEOUT];
        let topology = timeouts.iter().fold(topology(), |it, key| it.set(key.name, "600000"));
        let mut cluster = topology.build();
        requester(&mut cluster, "client");
        let peers = ["kraft2", "kraft3"].map(|name| requester(&mut cluster, name));

        cluster.run_secs(10);
        LoneVoter { voter: cluster.id("kraft1"), cluster, peers }
    }

    fn ask(&mut self, peer: usize, epoch: u32, request: QuorumRequest) -> QuorumResponse {
        let request = Request::Quorum { epoch, request };
        let response = ask(&mut self.cluster, &self.peers[peer], self.voter, request);
        let Response::Quorum(response) = response else { panic!("{response:?}") };
        response
    }

    fn votes_for(&mut self, peer: usize, epoch: u32) -> bool {
        let response = self.ask(peer, epoch, QuorumRequest::Vote(EpochEnd::default()));
        matches!(response.result, QuorumResult::Vote { is_granted: true })
    }
}

#[test]
fn kraft_vote_survives_power_loss() {
    let mut lone = LoneVoter::start();
    assert!(lone.votes_for(0, 5));

    let host = lone.cluster.world.host_of(lone.voter);
    lone.cluster.world.power_off(host);
    lone.cluster.world.power_on(host, keys::s(1), true);
    lone.cluster.run_secs(15);

    assert!(!lone.votes_for(1, 5));
    assert!(lone.votes_for(0, 5));
    assert!(lone.votes_for(1, 6));
}

#[test]
fn kraft_voter_rejects_requests_of_an_earlier_epoch() {
    let mut lone = LoneVoter::start();
    assert!(lone.votes_for(0, 5));

    assert!(!lone.votes_for(0, 4));
    let response = lone.ask(1, 4, QuorumRequest::BeginEpoch);
    assert!(matches!(response.result, QuorumResult::Rejected));
    assert_eq!((response.epoch, response.leader), (5, None));
}

#[test]
fn kraft_voter_with_an_empty_disk_does_not_rejoin() {
    let mut lone = LoneVoter::start();
    assert!(lone.votes_for(0, 5));

    lone.cluster.world.wipe_disk(lone.voter, None);
    lone.cluster.restart(lone.voter);
    lone.cluster.run_secs(10);
    let (_, reason) = lone.cluster.exit_of(lone.voter).expect("it exits");
    assert_eq!(reason, "the metadata log directory is not formatted");
}

fn stored_topics(cluster: &TestCluster, voter: ProcessId) -> Vec<u64> {
    let disk = cluster.world.image_of_disk(voter);
    let topics = disk.records::<Entry<MetadataRecord>>(METADATA_LOG).filter_map(|entry| {
        let MetadataRecord::Topic(id) = entry.value else { return None };
        Some(id)
    });
    topics.collect()
}

#[test]
fn kraft_failover_keeps_exactly_the_acknowledged_topics() {
    let mut cluster = topology().build();
    let client = requester(&mut cluster, "client");
    let voters = ["kraft1", "kraft2", "kraft3"].map(|name| cluster.id(name));
    let create = |cluster: &mut TestCluster, controller, id| {
        ask(cluster, &client, controller, Request::Controller(ControllerRequest::CreateTopic(id)))
    };
    cluster.run_secs(15);
    let old = cluster.holder(Role::Active);
    assert!(matches!(create(&mut cluster, old, 1), Response::TopicCreated));

    let partition = cluster.partition(old, &voters);
    assert!(matches!(create(&mut cluster, old, 2), Response::Failed(Error::NotController)));
    assert_eq!(stored_topics(&cluster, old), [1, 2]);

    cluster.run_secs(10);
    let new = cluster.holder(Role::Active);
    assert!(matches!(create(&mut cluster, new, 3), Response::TopicCreated));

    cluster.world.heal(partition);
    cluster.run_secs(20);
    assert_eq!(voters.map(|voter| stored_topics(&cluster, voter)), [[1, 3]; 3]);
}
