//! Tests that a fenced server can acknowledge nothing that its successor does not read.

use hadr_core::engine::Input;
use hadr_hdfs::api::file_system;
use hadr_testkit::{Component, Probe, TestCluster};

use super::*;
use crate::names::MASTER_STORE;
use crate::tests::{FENCED, topology};

const REGION: RegionId = 1;

/// The storage of one server.
struct Server {
    storage: Storage,
    name: ServerName,
    events: VecDeque<Result<StorageEvent, Abort>>,
}

impl Component for Server {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Connection(conn, event) = input {
            self.storage.hdfs.on_connection(conn, event, ctx);
        } else if let Input::Timer(tag) = input {
            self.events.extend(self.storage.on_timer(tag, ctx).err().map(Err));
        } else if input == Input::Started {
            self.name = ServerName::own(ctx);
            self.storage.hdfs.start(ctx);
        }
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(event) = self.storage.poll(ctx).transpose() {
            self.events.push_back(event);
        }
    }
}

const OLD: usize = 0;
const NEW: usize = 1;

struct Pair {
    cluster: TestCluster,
    servers: [Probe<Server>; 2],
}

impl Pair {
    fn start() -> Pair {
        let mut cluster = topology(1).build();
        let servers = ["hmaster1", "rs1"].map(|name| {
            cluster.probe(name, |build, placed| {
                let (hdfs, _) = file_system(build.population, None).unwrap();
                let storage = Storage::new(Arc::new(Cluster::read(build, placed).unwrap()), hdfs);
                Server { storage, name: ServerName::default(), events: VecDeque::new() }
            })
        });
        cluster.run_secs(60);

        let mut pair = Pair { cluster, servers };
        pair.run(OLD, Job::CreateWalDirectory);
        pair.run(NEW, Job::CreateWalDirectory);
        pair
    }

    fn next_event(&mut self, server: usize) -> Result<StorageEvent, Abort> {
        let event = self.cluster.wait_for(&self.servers[server], 120, |it| it.events.pop_front());
        event.expect("the operation ends")
    }

    /// Returns the files that the job listed.
    fn run(&mut self, server: usize, job: Job) -> Vec<FilePath> {
        self.cluster.call(&self.servers[server], |server, ctx| server.storage.start(job, ctx));
        let Ok(StorageEvent::Done(_, files)) = self.next_event(server) else { panic!("it failed") };
        files
    }

    fn put(&mut self, server: usize, region: RegionId, row: u64) -> Result<(), Abort> {
        self.cluster.call(&self.servers[server], move |server, ctx| {
            server.storage.append(region, Mutation::Put { row, value: 0 }, ctx);
        });
        self.next_event(server).map(|event| assert!(matches!(event, StorageEvent::Synced(_))))
    }

    fn load(&mut self, server: usize, region: RegionId) -> Vec<u64> {
        self.run(server, Job::Load(region));
        self.servers[server].with(|it| it.storage.regions[&region].rows.keys().copied().collect())
    }

    fn fence_old(&mut self) -> Vec<FilePath> {
        let server = self.servers[OLD].with(|old| old.name);
        self.run(NEW, Job::Fence { server, directory: paths::splitting(server) })
    }

    fn split(&mut self, files: Vec<FilePath>) {
        assert!(!files.is_empty());
        files.into_iter().for_each(|file| _ = self.run(NEW, Job::Split(file)));
    }
}

#[test]
fn server_cannot_write_after_its_wal_is_split() {
    let mut pair = Pair::start();
    pair.load(OLD, REGION);
    assert_eq!(pair.put(OLD, REGION, 1), Ok(()));

    let files = pair.fence_old();
    pair.split(files);

    assert_eq!(pair.put(OLD, REGION, 2), Err(FENCED));
    assert_eq!(pair.load(NEW, REGION), [1]);
}

#[test]
fn edit_between_wal_rename_and_split_is_recovered() {
    let mut pair = Pair::start();
    pair.load(OLD, REGION);
    assert_eq!(pair.put(OLD, REGION, 1), Ok(()));

    // The rename does not affect the open file.
    let files = pair.fence_old();
    assert_eq!(pair.put(OLD, REGION, 2), Ok(()));

    pair.split(files);
    assert_eq!(pair.load(NEW, REGION), [1, 2]);
}

#[test]
fn fenced_server_cannot_create_a_wal_that_is_never_split() {
    let mut pair = Pair::start();
    pair.load(OLD, REGION);

    assert_eq!(pair.fence_old(), []);
    assert_eq!(pair.put(OLD, REGION, 1), Err(FENCED));
}

#[test]
fn new_master_fences_the_store_of_its_predecessor() {
    let mut pair = Pair::start();
    pair.run(OLD, Job::RecoverMasters);
    pair.load(OLD, MASTER_STORE);
    assert_eq!(pair.put(OLD, MASTER_STORE, 1), Ok(()));

    pair.run(NEW, Job::RecoverMasters);
    assert_eq!(pair.put(OLD, MASTER_STORE, 2), Err(FENCED));
    assert_eq!(pair.load(NEW, MASTER_STORE), [1]);
    assert_eq!(pair.put(NEW, MASTER_STORE, 3), Ok(()));
}
