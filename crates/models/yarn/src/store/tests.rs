//! Tests what each store guarantees when two ResourceManagers use it.

use hadr_core::engine::{Ctx, Input, SimDuration};
use hadr_core::model::{Build, Placed};
use hadr_hdfs::clients::file_system;
use hadr_testkit::{Component, Probe, TestCluster, Topology};
use hadr_zookeeper::api::CLIENT_PORT;
use hadr_zookeeper::client_lib::ZkOptions;

use super::*;
use crate::records::{AppId, FinalState, Submission};
use crate::system::SYSTEM;

const SECOND: SimDuration = SimDuration::from_secs(1);

/// The store of one ResourceManager.
struct Writer {
    store: Store,
    curator: Option<Curator>,
    outcome: Option<Outcome>,
}

impl Component for Writer {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.store.backend, &mut self.curator) {
            (Input::Started, _, Some(curator)) => curator.start(ctx),
            (Input::Timer(tag), _, Some(curator)) => curator.on_timer(tag, ctx),
            (Input::Connection(conn, event), _, Some(curator)) => {
                curator.on_connection(conn, event, ctx);
            }
            (Input::Started, Backend::Hdfs(store), _) => store.client.start(ctx),
            (Input::Timer(tag), Backend::Hdfs(store), _) => store.on_timer(tag, ctx),
            (Input::Connection(conn, event), Backend::Hdfs(store), _) => {
                store.client.on_connection(conn, event, ctx);
            }
            (Input::Disk(tag, outcome), Backend::Local(store), _) => store.on_disk(tag, outcome),
            _ => {}
        }
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        if let (Backend::ZooKeeper(store), Some(curator)) =
            (&mut self.store.backend, &mut self.curator)
        {
            while let Some(event) = curator.poll(ctx) {
                store.on_event(event, ctx);
            }
        }

        if let Some(completed) = self.store.poll(self.curator.as_mut(), ctx) {
            self.outcome = Some(completed.outcome);
        }
    }
}

const OLD: usize = 0;
const NEW: usize = 1;

struct Pair {
    cluster: TestCluster,
    writers: [Probe<Writer>; 2],
}

impl Pair {
    fn start(
        server: Option<&str>,
        make: fn(&mut Build<'_>, &Placed) -> (Backend, Option<Curator>),
    ) -> Pair {
        let systems = [SYSTEM, hadr_hdfs::system::SYSTEM, hadr_zookeeper::system::SYSTEM];
        let topology = server.iter().fold(Topology::new(&systems), |it, role| it.role(role, 1));
        let mut cluster = topology.client("old").client("new").build();
        let writers = ["old", "new"].map(|name| {
            cluster.probe(name, |build, placed| {
                let (backend, curator) = make(build, placed);
                Writer { store: Store::new(backend), curator, outcome: None }
            })
        });

        cluster.run_secs(60);
        Pair { cluster, writers }
    }

    fn on_zookeeper() -> Pair {
        Pair::start(Some("zookeeper"), |build, _| {
            let servers = build.population.of_role("zookeeper");
            let options = ZkOptions {
                servers: servers.map(|server| (server.process, CLIENT_PORT)).collect(),
                session_timeout: SECOND.times(10),
                silence_max: None,
                base_kind: 0,
            };
            let store = ZkStore::new("/rmstore/root".to_owned(), u64::MAX, true);
            (Backend::ZooKeeper(store), Some(Curator::new(options, 0, SECOND)))
        })
    }

    fn on_hdfs() -> Pair {
        Pair::start(Some("namenode"), |build, _| {
            let hdfs = file_system(build.population, None).unwrap();
            (Backend::Hdfs(Box::new(HdfsStore::new(hdfs, 1 << 40, 0, SECOND))), None)
        })
    }

    fn on_local_disks() -> Pair {
        Pair::start(None, |_, _| (Backend::Local(LocalStore::default()), None))
    }

    fn begin(&mut self, writer: usize, op: StoreOp) {
        self.cluster.call(&self.writers[writer], move |writer, _| {
            writer.outcome = None;
            writer.store.queue.push_back(op);
        });
    }

    fn run(&mut self, writer: usize, op: StoreOp) -> Result<(), StoreError> {
        self.outcome_of(writer, op).map(drop)
    }

    fn load(&mut self, writer: usize) -> Records {
        self.outcome_of(writer, StoreOp::Load { older: 0 }).unwrap()
    }

    fn outcome_of(&mut self, writer: usize, op: StoreOp) -> Outcome {
        self.begin(writer, op);
        let outcome = self.cluster.wait_for(&self.writers[writer], 60, |it| it.outcome.take());
        outcome.expect("the operation ends")
    }
}

fn application(id: u64, end: Option<FinalState>) -> Entry {
    let submission = Submission { job_of: None, application_kib: 1, attempt_kib: 1 };
    Entry::Application { id: AppId(id), submission, end }
}

fn put(id: u64, end: Option<FinalState>) -> StoreOp {
    StoreOp::Put { entry: application(id, end), kib: 1 }
}

fn entries(records: &Records) -> Vec<Entry> {
    records.entries().collect()
}

#[test]
fn zookeeper_store_refuses_every_write_of_a_deposed_active() {
    let mut pair = Pair::on_zookeeper();
    pair.load(OLD);
    assert_eq!(pair.run(OLD, put(1, None)), Ok(()));
    assert_eq!(entries(&pair.load(NEW)), [application(1, None)]);

    let remove = StoreOp::Remove(AttemptId { app: AppId(1), number: 0 });
    for op in [put(2, None), put(1, Some(FinalState::Killed)), remove, StoreOp::Verify] {
        assert_eq!(pair.run(OLD, op), Err(StoreError::Fenced), "{op:?}");
    }

    assert_eq!(pair.run(NEW, StoreOp::Verify), Ok(()));
    assert_eq!(entries(&pair.load(NEW)), [application(1, None)]);
}

#[test]
fn zookeeper_store_can_fail_back() {
    let mut pair = Pair::on_zookeeper();
    for writer in [OLD, NEW, OLD] {
        pair.load(writer);
    }

    assert_eq!(pair.run(OLD, put(1, None)), Ok(()));
    assert_eq!(pair.run(NEW, put(2, None)), Err(StoreError::Fenced));
}

#[test]
fn shared_stores_give_each_active_a_new_epoch() {
    for mut pair in [Pair::on_zookeeper(), Pair::on_hdfs()] {
        assert_eq!([OLD, NEW, NEW, OLD].map(|writer| pair.load(writer).epoch()), [0, 1, 2, 3]);
    }
}

#[test]
fn hdfs_store_lets_a_deposed_active_overwrite_its_successor() {
    let mut pair = Pair::on_hdfs();
    pair.load(OLD);
    assert_eq!(pair.run(OLD, put(1, None)), Ok(()));
    pair.load(NEW);

    assert_eq!(pair.run(NEW, put(1, Some(FinalState::Finished))), Ok(()));
    assert_eq!(pair.run(OLD, put(1, Some(FinalState::Failed))), Ok(()));
    assert_eq!(entries(&pair.load(NEW)), [application(1, Some(FinalState::Failed))]);
}

#[test]
fn hdfs_store_loses_no_record_in_an_interrupted_update() {
    let mut pair = Pair::on_hdfs();
    pair.load(OLD);

    // Each update is interrupted a little later than the last, until one completes.
    let mut count = 0;
    loop {
        count += 1;
        assert_eq!(pair.run(OLD, put(count, None)), Ok(()));
        pair.begin(OLD, put(count, Some(FinalState::Finished)));
        pair.cluster.run_for(SimDuration::from_nanos(200_000 * count));
        if pair.writers[OLD].with(|writer| writer.outcome.is_some()) {
            break;
        }
        pair.cluster.call(&pair.writers[OLD], |writer, _| writer.store.abort(None));
    }

    let loaded = entries(&pair.load(NEW));
    assert_eq!(loaded.len() as u64, count);
    assert_eq!(loaded.first(), Some(&application(1, None)));
    assert_eq!(loaded.last(), Some(&application(count, Some(FinalState::Finished))));
    assert_eq!(entries(&pair.load(NEW)), loaded);
}

#[test]
fn local_store_survives_power_loss_but_not_failover() {
    let mut pair = Pair::on_local_disks();
    pair.load(OLD);
    assert_eq!(pair.run(OLD, put(1, None)), Ok(()));

    let host = pair.cluster.world.host_of(pair.writers[OLD].id);
    pair.cluster.world.power_off(host);
    pair.cluster.world.power_on(host, SECOND, true);
    pair.cluster.run_secs(5);

    let [own, other] = [OLD, NEW].map(|writer| pair.load(writer));
    assert_eq!((own.epoch(), entries(&own)), (1, vec![application(1, None)]));
    assert_eq!((other.epoch(), entries(&other)), (0, Vec::new()));
}
