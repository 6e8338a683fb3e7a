//! Tests the client against stub NameNodes: failover timelines measured with the calibration
//! workload, and the audit.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::process::Port;
use hadr_core::engine::time::SimTime;
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};
use hadr_core::history::ServiceName;
use hadr_core::rpc::hadoop_ipc::{IpcServer, RemoteException, ServerAddress};

use super::super::api::client_namenode::{FilePath, LISTING_LIMIT};
use super::super::api::namenode_protocol::CLIENT_PORT;
use super::super::keys;
use super::*;

const WRITE: ServiceName = ServiceName(1);
const READ: ServiceName = ServiceName(2);
const FAULT_S: u64 = 30;

/// A stub that becomes active at `active_from` and silently loses writes to `lost_names`.
#[derive(Clone)]
struct NameNode {
    active_from: Option<SimDuration>,
    lost_names: Vec<u64>,
    namespace: OrdMap<FilePath, FileStatus>,
    ipc: Option<IpcServer<ClientNamenode>>,
}

impl NameNode {
    fn respond(&mut self, request: ClientRequest) -> ClientResponse {
        let (path, status) = match request {
            ClientRequest::Mkdirs { path, content } => (path, FileStatus::closed(true, content)),
            ClientRequest::Create { path, content } => (path, FileStatus::closed(false, content)),
            ClientRequest::GetFileInfo { path } => {
                return ClientResponse::FileInfo(self.namespace.get(&path).copied());
            }
            ClientRequest::GetListing { directory, after } => {
                let first = FilePath { directory, name: after.map_or(0, |name| name + 1) };
                let last = FilePath { directory, name: u64::MAX };
                let mut entries: Vec<(u64, FileStatus)> =
                    self.namespace.range(first..=last).map(|(p, s)| (p.name, *s)).collect();
                let more = entries.len() > LISTING_LIMIT;
                entries.truncate(LISTING_LIMIT);
                return ClientResponse::Listing { entries, more };
            }
            ClientRequest::Delete { .. }
            | ClientRequest::MoveToTrash { .. }
            | ClientRequest::ListTrash { .. }
            | ClientRequest::Rename { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::AddBlock { .. }
            | ClientRequest::GetAdditionalDatanode { .. }
            | ClientRequest::UpdateBlockForPipeline { .. }
            | ClientRequest::UpdatePipeline { .. }
            | ClientRequest::AbandonBlock { .. }
            | ClientRequest::Complete { .. }
            | ClientRequest::GetBlockLocations { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::GetSnapshotListing
            | ClientRequest::GetSnapshotDiffReport { .. }
            | ClientRequest::SetReplication { .. }
            | ClientRequest::Msync
            | ClientRequest::GetHaServiceState
            | ClientRequest::CreateStream { .. }
            | ClientRequest::Append { .. }
            | ClientRequest::Fsync { .. }
            | ClientRequest::RecoverLease { .. }
            | ClientRequest::RenameDirectory { .. }
            | ClientRequest::GetDelegationToken { .. }
            | ClientRequest::RenewDelegationToken { .. }
            | ClientRequest::RenewLease => {
                unreachable!("no workload sends this request")
            }
        };
        if !self.lost_names.contains(&path.name) {
            self.namespace.insert(path, status);
        }
        ClientResponse::Done(true)
    }
}

impl Process for NameNode {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let pool = ctx.pool("handlers", 10);
                self.ipc = Some(IpcServer::listen((Port(CLIENT_PORT), 256), pool, 0, ctx));
            }
            Input::Connection(conn, event) => {
                self.ipc.as_mut().expect("started").on_connection(conn, event, ctx);
            }
            Input::Granted(tag) => {
                let mut ipc = self.ipc.take().expect("started");
                if let Some(incoming) = ipc.on_granted(tag, ctx) {
                    let now = SimDuration::from_nanos(ctx.now().wall.as_nanos());
                    let result = if self.active_from.is_some_and(|from| from <= now) {
                        Ok(self.respond(incoming.request))
                    } else {
                        Err(RemoteException::Standby)
                    };
                    ipc.reply(incoming.reply_to, result, ctx);
                    ipc.free_handler(ctx);
                }
                self.ipc = Some(ipc);
            }
            Input::Timer(_) | Input::Disk(..) | Input::Flow(..) | Input::Admin(_) => {}
        }
    }
}

/// The calibration workload's writers, which share one connection.
fn writers(threads: u32) -> ClientLoad {
    let arrival = Arrival::Closed { pace: SimDuration::from_millis(50) };
    let mix = vec![(Operation::Mkdirs, 1)];
    ClientLoad {
        service: WRITE,
        writes: true,
        shared: false,
        namespace: 0,
        mix,
        arrival,
        threads,
        fresh: false,
    }
}

fn fresh() -> ClientLoad {
    let arrival = Arrival::Open { mean_gap: SimDuration::from_secs(1) };
    ClientLoad { arrival, fresh: true, ..writers(1) }
}

/// An operation, with times measured from the start of the run.
#[derive(Clone, Copy, Debug)]
struct Op {
    service: ServiceName,
    began_ms: u64,
    ended_ms: Option<u64>,
    outcome: Option<Outcome>,
}

struct Harness {
    world: World,
    nn1: ProcessId,
    nn1_host: HostId,
    client: ProcessId,
    ops: OrdMap<OpId, Op>,
    audited: Vec<(OpId, bool)>,
    audit_ended: Option<[u64; 4]>,
}

impl Harness {
    /// nn1 is active from the start. nn2 becomes active `nn2_active_ms` after the fault, if set.
    fn new(
        config: &Config,
        nn2_active_ms: Option<u64>,
        loads: &[ClientLoad],
        seed: u64,
    ) -> Harness {
        let mut world = World::new(seed, LinkClasses::default());
        let site = world.add_site("site");
        let rack = world.add_rack("rack", site);
        let hosts =
            ["nn1", "nn2", "client"].map(|n| world.add_host(n, rack, HostOptions::default()));
        let start = Some(SimDuration::ZERO);
        let later = nn2_active_ms.map(|ms| SimDuration::from_millis(FAULT_S * 1_000 + ms));
        let [nn1, nn2] = [("nn1", hosts[0], start), ("nn2", hosts[1], later)].map(
            |(name, host, active_from)| {
                let (lost_names, namespace) = (Vec::new(), OrdMap::new());
                let namenode = NameNode { active_from, lost_names, namespace, ipc: None };
                world.add_process(name, host, ProcessOptions::default(), Box::new(namenode))
            },
        );
        let addresses =
            [nn1, nn2].map(|process| ServerAddress { process, port: CLIENT_PORT }).to_vec();
        let options = ClientOptions::new(config, addresses);
        let clients = loads.iter().zip(["client1", "client2"]).map(|(load, name)| {
            let client = HdfsClient::new(options.clone(), load.clone());
            world.add_process(name, hosts[2], ProcessOptions::default(), Box::new(client))
        });
        let client = clients.collect::<Vec<_>>()[0];
        Harness {
            world,
            nn1,
            nn1_host: hosts[0],
            client,
            ops: OrdMap::new(),
            audited: Vec::new(),
            audit_ended: None,
        }
    }

    fn advance(&mut self, after_fault_s: u64) {
        self.world.advance(SimTime::START + SimDuration::from_secs(FAULT_S + after_fault_s));
        for stamped in self.world.drain_history() {
            let at_ms = stamped.at.since_start().as_millis();
            match HistoryEvent::read(&stamped.note) {
                Some(HistoryEvent::Invoked { service, op, .. }) => {
                    let began = Op { service, began_ms: at_ms, ended_ms: None, outcome: None };
                    assert!(self.ops.insert(op, began).is_none());
                }
                Some(HistoryEvent::Ended { op, outcome, .. }) => {
                    let known = self.ops.get_mut(&op).expect("invoked");
                    assert!(known.ended_ms.is_none());
                    (known.ended_ms, known.outcome) = (Some(at_ms), Some(outcome));
                }
                Some(HistoryEvent::Audited { op, present, .. }) => self.audited.push((op, present)),
                Some(HistoryEvent::Noted { name, fields }) => {
                    assert_eq!(name, AUDIT_ENDED);
                    self.audit_ended = Some(fields);
                }
                Some(HistoryEvent::Threaded { thread, .. }) => assert_ne!(thread, 0),
                other => panic!("unexpected client event {other:?}"),
            }
        }
    }

    /// Sorted completion times, in ms after the fault, of the operations that it interrupted.
    fn interrupted(&self) -> Vec<u64> {
        let fault_ms = FAULT_S * 1_000;
        let interrupted = self.ops.values().filter(|op| {
            op.began_ms <= fault_ms + 100 && op.ended_ms.is_some_and(|end| fault_ms + 200 < end)
        });
        let mut ends: Vec<u64> =
            interrupted.map(|op| op.ended_ms.expect("filtered") - fault_ms).collect();
        ends.sort_unstable();
        ends
    }

    fn count(&self, outcome: Outcome) -> usize {
        self.ops.values().filter(|op| op.outcome == Some(outcome)).count()
    }
}

fn defaults(profile: hadr_core::engine::config::Profile) -> Config {
    Config::defaults(profile)
}

/// Connects writers to nn1 before the fault, as in the measured runs.
fn nn1_first(config: Config) -> Config {
    config.with("dfs.client.failover.random.order", "false")
}

/// Measured with a 30 s RPC timeout: acks at 52.8, 71.9, 93.1 and 112.3 s. After the timeout, a
/// `StandbyException` and a sleep of about 1 s, each thread in turn spends 20 s connecting to the
/// dead NameNode.
#[test]
fn writers_fail_over_serially_from_dead_host() {
    let config = nn1_first(defaults(keys::HADOOP_3_4)).with("ipc.client.rpc-timeout.ms", "30000");
    for seed in 0..4 {
        let mut harness = Harness::new(&config, Some(46_460), &[writers(4)], seed);
        harness.advance(0);
        harness.world.power_off(harness.nn1_host);
        harness.advance(150);
        let ends = harness.interrupted();
        assert_eq!(ends.len(), 4, "{ends:?}");
        for (k, end) in (1..).zip(&ends) {
            // The first sleep, of 0.5 to 1.5 s, is the shortest of four; the second is 1 to 3 s.
            let low = 30_000 + 500 + k * 20_000 + 1_000;
            let high = 30_100 + 1_500 + k * 20_000 + 3_000;
            assert!((low..=high).contains(end), "seed {seed}: {end} of {ends:?}");
        }
        assert_eq!(harness.count(Outcome::Failed) + harness.count(Outcome::Unknown), 0);
    }
}

/// Measured: in-flight calls take 120.27 s, while new clients are served once nn2 is active
/// (calibration: 120.14 to 120.20 s, and 49.1 to 51.6 s).
#[test]
fn power_loss_stalls_only_existing_connections_for_120_s() {
    let config = nn1_first(defaults(keys::HADOOP_3_4));
    for seed in 0..3 {
        let mut harness = Harness::new(&config, Some(50_000), &[writers(4), fresh()], seed);
        harness.advance(0);
        harness.world.power_off(harness.nn1_host);
        harness.advance(180);
        let ends = harness.interrupted();
        let writers = ends.iter().filter(|end| 100_000 < **end).count();
        assert_eq!(writers, 4, "{ends:?}");
        assert!(ends.iter().all(|end| *end < 120_200), "{ends:?}");
        // A client started after the failover spends one 20 s connect timeout on the dead host.
        let fresh = harness.ops.values().filter(|op| {
            (FAULT_S * 1_000 + 51_000..FAULT_S * 1_000 + 100_000).contains(&op.began_ms)
        });
        for op in fresh {
            let took = op.ended_ms.expect("served") - op.began_ms;
            assert!((20_000..20_100).contains(&took), "{took}");
        }
    }
}

/// Hadoop 3.3.6 has no RPC timeout and pings every 60 s until TCP gives up.
#[test]
fn without_an_rpc_timeout_old_connections_wait_for_tcp() {
    let mut harness = Harness::new(&defaults(keys::HADOOP_3_3), Some(50_000), &[writers(4)], 3);
    harness.advance(0);
    harness.world.power_off(harness.nn1_host);
    harness.advance(1_000);
    let ends = harness.interrupted();
    assert_eq!(ends.len(), 4, "{ends:?}");
    assert!(ends.iter().all(|end| (937_600..940_000).contains(end)), "{ends:?}");
}

/// The sequence is: `StandbyException`, sleep 0.5 to 1.5 s, refused by the dead NameNode, sleep 1
/// to 3 s, standby again. Threads that share a proxy also affect each other's failovers.
#[test]
fn namenode_kill_delays_clients_by_backoff() {
    for provider in ["ConfiguredFailoverProxyProvider", "RequestHedgingProxyProvider"] {
        let config = nn1_first(defaults(keys::HADOOP_3_4))
            .with("dfs.client.failover.proxy.provider", provider);
        for (threads, high) in [(1, 4_500), (4, 10_600)] {
            for seed in 0..4 {
                let mut harness = Harness::new(&config, Some(1_400), &[writers(threads)], seed);
                harness.advance(0);
                assert!(harness.world.kill(harness.nn1));
                harness.advance(12);
                let ends = harness.interrupted();
                assert_eq!(ends.len(), threads as usize, "{provider}: {ends:?}");
                let within = |end: &u64| (1_400..=high + 150).contains(end);
                assert!(ends.iter().all(within), "{provider}, seed {seed}: {ends:?}");
                assert_eq!(harness.count(Outcome::Served), harness.ops.len() - in_flight(&harness));
            }
        }
    }
}

fn in_flight(harness: &Harness) -> usize {
    harness.ops.values().filter(|op| op.outcome.is_none()).count()
}

/// 15 failovers sleep for 82 to 247 s in total. A write without a response has an unknown outcome.
#[test]
fn a_call_gives_up_after_fifteen_failovers() {
    let config = nn1_first(defaults(keys::HADOOP_3_4));
    let mut harness = Harness::new(&config, None, &[writers(4), fresh()], 5);
    harness.advance(0);
    assert!(harness.world.kill(harness.nn1));
    harness.advance(400);
    let ends = harness.interrupted();
    assert!(ends.iter().all(|end| (82_000..248_000).contains(end)), "{ends:?}");
    assert!(0 < harness.count(Outcome::Failed), "the refused requests");
    let began_after = |op: &&Op| FAULT_S * 1_000 + 100 < op.began_ms;
    let served = |op: &Op| op.outcome == Some(Outcome::Served);
    assert_eq!(harness.ops.values().filter(began_after).filter(|op| served(op)).count(), 0);
}

/// `createNonHAProxy` retries only connect timeouts: 45 retries of 20 s.
#[test]
fn non_ha_client_retries_only_connect_timeouts() {
    let first_failure_ms = |inject: fn(&mut Harness)| {
        let config = defaults(keys::HADOOP_3_4);
        let mut harness = Harness::new(&config, None, &[fresh()], 5);
        let only = vec![ServerAddress { process: harness.nn1, port: CLIENT_PORT }];
        let client = HdfsClient::new(ClientOptions::new(&config, only), fresh());
        harness.world.install(harness.client, Box::new(client));
        harness.advance(0);
        inject(&mut harness);
        harness.advance(1_000);
        let first =
            harness.ops.values().find(|op| FAULT_S * 1_000 < op.began_ms).expect("one a second");
        assert_eq!(first.outcome, Some(Outcome::Failed));
        first.ended_ms.expect("the request failed") - first.began_ms
    };
    assert!(first_failure_ms(|harness| assert!(harness.world.kill(harness.nn1))) < 10);
    let isolated = first_failure_ms(|harness| {
        harness.world.set_isolated(harness.nn1_host, true);
    });
    assert!((920_000..922_000).contains(&isolated), "{isolated}");
}

#[test]
fn hdfs_audit_detects_lost_writes() {
    let config = nn1_first(defaults(keys::HADOOP_3_4));
    let mut harness = Harness::new(&config, None, &[writers(4)], 5);
    let lost_names = vec![3, 700, 1_999];
    let (active_from, namespace) = (Some(SimDuration::ZERO), OrdMap::new());
    let leaky = NameNode { active_from, lost_names: lost_names.clone(), namespace, ipc: None };
    harness.world.install(harness.nn1, Box::new(leaky));
    harness.advance(0);
    assert!(harness.world.command::<ClientAdmin>(harness.client, ClientCommand::StopLoad));
    harness.advance(1);
    assert!(harness.world.command::<ClientAdmin>(harness.client, ClientCommand::Audit));
    harness.advance(3);
    let acknowledged = harness.count(Outcome::Served);
    assert!(2_300 < acknowledged, "four writers, 20 a second, 30 s: {acknowledged}");
    assert_eq!(harness.audited.len(), acknowledged);
    let absent: Vec<u64> = harness
        .audited
        .iter()
        .filter(|(_, present)| !present)
        .map(|(op, _)| path_of(*op).name)
        .collect();
    assert_eq!(absent, lost_names);
    let [audited, missing, unread, _] = harness.audit_ended.expect("ended");
    assert_eq!((audited, missing, unread), (acknowledged as u64, 3, 0));
}

/// With no NameNode available, no write is reported as either present or lost.
#[test]
fn audit_without_namenode_reports_unread_writes() {
    let config = nn1_first(defaults(keys::HADOOP_3_4));
    let mut harness = Harness::new(&config, None, &[writers(4)], 5);
    harness.advance(0);
    assert!(harness.world.command::<ClientAdmin>(harness.client, ClientCommand::StopLoad));
    harness.advance(1);
    assert!(harness.world.kill(harness.nn1));
    assert!(harness.world.command::<ClientAdmin>(harness.client, ClientCommand::Audit));
    harness.advance(400);
    let acknowledged = harness.count(Outcome::Served) as u64;
    assert_eq!(harness.audit_ended, Some([0, 0, acknowledged, 0]));
    assert!(harness.audited.is_empty());
}

/// Probes arrive as a Poisson process at the configured rate, and reads find what was written.
#[test]
fn open_loop_arrivals_are_independent_of_faults() {
    let arrival = Arrival::Open { mean_gap: SimDuration::from_millis(100) };
    let probe = ClientLoad { arrival, ..writers(1) };
    let mix = vec![(Operation::GetFileInfo, 1)];
    let reads = ClientLoad { service: READ, writes: false, mix, ..probe.clone() };
    let loads = [probe, reads];
    let run = |kill: bool| {
        let mut harness =
            Harness::new(&nn1_first(defaults(keys::HADOOP_3_4)), Some(20_000), &loads, 11);
        harness.advance(0);
        if kill {
            harness.world.kill(harness.nn1);
        }
        harness.advance(70);
        harness
    };
    let (fault_free, killed) = (run(false), run(true));
    let began = |harness: &Harness, service| -> Vec<u64> {
        harness.ops.values().filter(|op| op.service == service).map(|op| op.began_ms).collect()
    };
    for service in [WRITE, READ] {
        assert_eq!(began(&fault_free, service), began(&killed, service));
        // 1,000 in 100 s, within four standard deviations.
        assert!((874..1_126).contains(&began(&fault_free, service).len()));
    }
    assert_eq!(
        fault_free.count(Outcome::Served),
        fault_free.ops.len(),
        "reads find what was written"
    );
    assert!(
        killed.count(Outcome::Served) < killed.ops.len(),
        "the other NameNode has none of the writes"
    );
}
