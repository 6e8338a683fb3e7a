//! One partition with three replicas, of which two must be in sync.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::Role;
use hadr_testkit::{Probe, TestCluster, Topology};

use super::{Requester, ask, requester};
use crate::broker::storage::log_file;
use crate::client_keys::Acks;
use crate::keys::{self, s};
use crate::protocol::log::Entry;
use crate::protocol::record::{LogRecord, Value};
use crate::system::{BROKER, CONTROLLER, PARTITIONS, SYSTEM};
use crate::wire::{Error, FetchPartition, Produce, Request, Response};

struct Partition {
    cluster: TestCluster,
    client: Probe<Requester>,
    /// The first is the initial leader.
    brokers: [ProcessId; 3],
}

impl Partition {
    fn start() -> Partition {
        let mut cluster = Topology::new(&[SYSTEM])
            .role(CONTROLLER, 1)
            .role(BROKER, 3)
            .client("client")
            .size(PARTITIONS, 1)
            .set(keys::DEFAULT_REPLICATION_FACTOR.name, "3")
            .set(keys::HADR_START_INDEX.name, "0")
            .set(keys::MIN_INSYNC_REPLICAS.name, "2")
            .build();
        let client = requester(&mut cluster, "client");
        let brokers = ["broker1", "broker2", "broker3"].map(|name| cluster.id(name));

        cluster.run_secs(20);
        assert_eq!(cluster.holder(Role::Leader), brokers[0]);
        Partition { cluster, client, brokers }
    }

    fn produce(&mut self, broker: ProcessId, id: u64, acks: Acks) -> Result<(), Error> {
        let records = vec![(0, LogRecord { id, ..LogRecord::internal(Value::Data) })];
        let produce = Produce { acks, is_idempotent: true, timeout: s(2), records };
        let response = ask(&mut self.cluster, &self.client, broker, Request::Produce(produce));
        let Response::Produced(results) = response else { panic!("{response:?}") };
        results[0].1.map(drop)
    }

    /// The records that the test has produced.
    fn stored(&self, broker: ProcessId) -> Vec<u64> {
        let disk = self.cluster.world.image_of_disk(broker);
        disk.records::<Entry<LogRecord>>(log_file(0)).skip(1).map(|entry| entry.value.id).collect()
    }
}

#[test]
fn deposed_partition_leader_loses_no_acks_all_record() {
    let mut partition = Partition::start();
    let [old, new, other] = partition.brokers;
    assert_eq!(partition.produce(old, 1, Acks::All), Ok(()));

    let controller = partition.cluster.id("kraft1");
    let cut = partition.cluster.partition(old, &[new, other, controller]);
    partition.cluster.run_secs(15);
    assert_eq!(partition.cluster.holders(Role::Leader), [old, new]);

    assert_eq!(partition.produce(old, 2, Acks::All), Err(Error::TimedOut));
    assert_eq!(partition.produce(old, 3, Acks::Leader), Ok(()));
    assert_eq!(partition.produce(new, 4, Acks::All), Ok(()));

    partition.cluster.world.heal(cut);
    partition.cluster.run_secs(40);
    assert_eq!(partition.brokers.map(|broker| partition.stored(broker)), [[1, 4]; 3]);
}

#[test]
fn leader_below_min_isr_refuses_acks_all() {
    let mut partition = Partition::start();
    let [leader, second, third] = partition.brokers;

    partition.cluster.world.kill(third);
    partition.cluster.run_secs(15);
    assert_eq!(partition.produce(leader, 1, Acks::All), Ok(()));

    partition.cluster.world.kill(second);
    partition.cluster.run_secs(15);
    assert_eq!(partition.produce(leader, 2, Acks::All), Err(Error::NotEnoughReplicas));
    assert_eq!(partition.stored(leader), [1]);
}

#[test]
fn retry_on_the_next_leader_is_not_duplicated() {
    let mut partition = Partition::start();
    let [old, new, _] = partition.brokers;
    assert_eq!(partition.produce(old, 1, Acks::All), Ok(()));

    partition.cluster.world.kill(old);
    partition.cluster.run_secs(15);
    assert_eq!(partition.produce(new, 1, Acks::All), Ok(()));
    assert_eq!(partition.stored(new), [1]);
}

#[test]
fn leader_serves_only_fetches_of_its_own_epoch() {
    let Partition { mut cluster, client, brokers } = Partition::start();

    let errors = [0, 1, 2].map(|leader_epoch| {
        let asked = FetchPartition { partition: 0, leader_epoch, offset: 0, last_epoch: None };
        let response = ask(&mut cluster, &client, brokers[0], Request::Fetch(vec![asked]));
        let Response::Fetched(mut partitions) = response else { panic!("{response:?}") };
        partitions.remove(0).result.err()
    });
    assert_eq!(errors, [Some(Error::NotLeader), None, Some(Error::NotLeader)]);
}
