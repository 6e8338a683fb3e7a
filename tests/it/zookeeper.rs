//! Checks session expiry, watches, lock handover and reconnection times against measurements of
//! real ZooKeeper.
//!
//! T is the session timeout.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::random::rng::Ratio;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};
use hadr_core::history::{EventName, HistoryEvent, Outcome, ResourceName, Role, ServiceName};
use hadr_zookeeper::api::{
    AUDIT_ENDED, CLIENT_PORT, CONNECTED, DISCONNECTED, EPHEMERAL_GONE, EPHEMERAL_OWNED, EXPIRED,
    ZkLoadAdmin, ZkLoadCommand,
};
use hadr_zookeeper::client_process::{Pace, Task, ZkWorkload, ZkWorkloadClient};
use hadr_zookeeper::keys::{CLIENT_JVM_START, ZOOKEEPER_3_8};
use hadr_zookeeper::options::ServerOptions;
use hadr_zookeeper::protocol::zab::Sid;
use hadr_zookeeper::server::ZooKeeperServer;
use hadr_zookeeper::tracepoints::{CHOSEN, LOOKING, SERVES};

const WRITE: ServiceName = ServiceName(0);
const READ: ServiceName = ServiceName(1);
const TEN: SimDuration = SimDuration::from_secs(10);
/// The time by which the ensemble is serving and all sessions are established.
const WARM_MS: u64 = 7_000;

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

/// Three servers and some clients, each on its own host.
struct Harness {
    world: World,
    servers: Vec<ProcessId>,
    clients: Vec<ProcessId>,
    history: Vec<(SimTime, ProcessId, HistoryEvent)>,
}

impl Harness {
    fn new(seed: u64, clients: &[(&str, SimDuration, Vec<Task>)]) -> Harness {
        Harness::with_config(&Config::defaults(ZOOKEEPER_3_8), seed, clients)
    }

    fn with_config(
        config: &Config,
        seed: u64,
        clients: &[(&str, SimDuration, Vec<Task>)],
    ) -> Harness {
        let mut world = World::new(seed, LinkClasses::default());
        let site = world.add_site("site");
        let rack = world.add_rack("rack", site);
        let host = |world: &mut World, name: &str| {
            world.add_host(&format!("host-{name}"), rack, HostOptions::default())
        };
        let options = ProcessOptions::default();
        let mut servers = Vec::new();
        for name in ["zk1", "zk2", "zk3"] {
            let host = host(&mut world, name);
            servers.push(world.reserve(name, host, options));
        }
        let ensemble: Vec<(Sid, ProcessId)> = (1..).map(Sid).zip(servers.clone()).collect();
        for (sid, process) in &ensemble {
            let log = ResourceName(0);
            let options = ServerOptions::read(config, *sid, ensemble.clone(), log);
            world.install(*process, Box::new(ZooKeeperServer::new(options)));
        }
        let mut processes = Vec::new();
        for (name, session_timeout, tasks) in clients {
            let workload = ZkWorkload {
                servers: servers.iter().map(|server| (*server, CLIENT_PORT)).collect(),
                session_timeout: *session_timeout,
                jvm_start: config.get(CLIENT_JVM_START),
                shared_prefix: "/shared".to_string(),
                tasks: tasks.clone(),
                multis: Ratio::ZERO,
                write: WRITE,
                read: READ,
                shared: ServiceName(2),
                session: ServiceName(3),
            };
            let host = host(&mut world, name);
            // Vary the start relative to the leader's expiry buckets.
            let later = ProcessOptions { start_after: ms(2_500 + 577 * seed % 2_000), ..options };
            let client = Box::new(ZkWorkloadClient::new(name, workload));
            processes.push(world.add_process(name, host, later, client));
        }
        Harness { world, servers, clients: processes, history: Vec::new() }
    }

    fn run(&mut self, span: SimDuration) {
        let until = self.world.now() + span;
        self.world.advance(until);
        for stamped in self.world.drain_history() {
            let event = HistoryEvent::read(&stamped.note).expect("systems write facts");
            self.history.push((stamped.at, stamped.by, event));
        }
        assert!(self.world.take_violations().is_empty());
    }

    fn now(&self) -> SimTime {
        self.world.now()
    }

    fn hosts(&self, processes: &[ProcessId]) -> Vec<HostId> {
        processes.iter().map(|process| self.world.host_of(*process)).collect()
    }

    /// The leader and the followers.
    fn roles(&self) -> (ProcessId, Vec<ProcessId>) {
        let claimed = self.history.iter().rev().find_map(|(_, by, event)| {
            matches!(event, HistoryEvent::RoleClaimed { role: Role::Leader, .. }).then_some(*by)
        });
        let leader = claimed.expect("somebody leads");
        (leader, self.servers.iter().copied().filter(|server| *server != leader).collect())
    }

    /// The times after `since` at which a process recorded the given event for a znode.
    fn node_events(
        &self,
        by: ProcessId,
        what: (EventName, u64),
        since: SimTime,
    ) -> Vec<SimDuration> {
        self.event_times(by, since, |name, about| (name, about) == what)
    }

    /// The times after `since` at which any of a client's sessions entered `state`.
    fn states(&self, by: ProcessId, state: EventName, since: SimTime) -> Vec<SimDuration> {
        self.event_times(by, since, |name, _| name == state)
    }

    fn event_times(
        &self,
        by: ProcessId,
        since: SimTime,
        wanted: impl Fn(EventName, u64) -> bool,
    ) -> Vec<SimDuration> {
        let matching = self.history.iter().filter(|(at, process, event)| {
            let HistoryEvent::Noted { name, fields } = event else { return false };
            since <= *at && *process == by && wanted(*name, fields[0])
        });
        matching.map(|(at, _, _)| at.since(since)).collect()
    }

    /// The times after `since` at which writes were acknowledged.
    fn served(&self, since: SimTime) -> Vec<SimDuration> {
        let ended = self.history.iter().filter(|(at, _, event)| {
            let served = Outcome::Served;
            since <= *at
                && matches!(event,
                    HistoryEvent::Ended { service: WRITE, outcome, .. } if *outcome == served)
        });
        ended.map(|(at, _, _)| at.since(since)).collect()
    }

    /// Stops the workload and audits it. Returns the numbers of writes checked and missing.
    fn audit(&mut self, client: ProcessId) -> (u64, u64) {
        assert!(self.world.command::<ZkLoadAdmin>(client, ZkLoadCommand::StopLoad));
        self.run(ms(1_000));
        assert!(self.world.command::<ZkLoadAdmin>(client, ZkLoadCommand::Audit));
        self.run(ms(5_000));
        let ended = self.history.iter().rev().find_map(|(_, by, event)| {
            let HistoryEvent::Noted { name, fields } = event else { return None };
            (*by == client && *name == AUDIT_ENDED).then_some(*fields)
        });
        let [looked_for, absent, unread, _] = ended.expect("the audit ended");
        assert_eq!(unread, 0);
        (looked_for, absent)
    }
}

const fn owner(busy: bool) -> Task {
    let pace = Pace::Closed(SimDuration::from_millis(70));
    Task::Own { owner: 1, busy: if busy { Some(pace) } else { None } }
}

/// For each seed, the time from the owner's death until the watcher sees its znode deleted.
fn expiry_delays(busy: bool, timeout: SimDuration, seeds: u64) -> Vec<SimDuration> {
    let delay = |seed: u64| {
        let clients = [("owner", timeout, vec![owner(busy)]), ("watcher", TEN, watching())];
        let mut harness = Harness::new(seed, &clients);
        let [owner, watcher] = harness.clients[..] else { panic!("two clients") };
        harness.run(ms(WARM_MS + 10_000 + 331 * seed));
        assert_eq!(harness.node_events(owner, (EPHEMERAL_OWNED, 1), SimTime::START).len(), 1);
        let killed = harness.now();
        harness.world.kill(owner);
        harness.run(ms(20_000));
        let gone = harness.node_events(watcher, (EPHEMERAL_GONE, 1), killed);
        assert_eq!(gone.len(), 1, "seed {seed}: a watch fires once");
        gone[0]
    };
    (0..seeds).map(delay).collect()
}

fn watching() -> Vec<Task> {
    vec![Task::Watch(vec![1])]
}

fn mean(spans: &[SimDuration]) -> SimDuration {
    let sum: u64 = spans.iter().map(|span| span.as_nanos()).sum();
    SimDuration::from_nanos(sum / spans.len() as u64)
}

fn range(spans: &[SimDuration]) -> (SimDuration, SimDuration) {
    let ends = spans.iter().min().zip(spans.iter().max());
    let (first, last) = ends.expect("there are some");
    (*first, *last)
}

/// Measured: 6.8-12.6 s. For a session on a follower, the range is (T - T/3, T + 1.5 ticks].
#[test]
fn idle_session_expires_in_expected_range() {
    let delays = expiry_delays(false, TEN, 60);
    let (first, last) = range(&delays);
    assert!(ms(6_660) < first && last < ms(13_100), "{first} {last}");
    // The samples cover the range.
    assert!(first < ms(8_300) && ms(11_300) < last, "{first} {last}");
    // The last ping is U(0, T/3) old and the next expiry bucket U(0, tick] away. Two thirds of
    // owners are on a follower and reported U(0, tick/2) late, so the mean is T - T/6 + tick/2 +
    // tick/6. The standard deviation is sqrt(0.962^2 + 0.577^2 + 0.33^2) = 1.17 s, or 0.15 s for
    // the mean of 60.
    let expected = 10_000 - 1_667 + 1_000 + 333;
    let mean_ms = mean(&delays).as_millis();
    assert!(mean_ms.abs_diff(expected) < 500, "{mean_ms}");
}

/// Measured: 10.3-12.6 s.
#[test]
fn busy_session_expires_in_expected_range() {
    let (first, last) = range(&expiry_delays(true, TEN, 25));
    assert!(ms(9_920) < first && last < ms(13_100), "{first} {last}");
    assert!(first < ms(11_000) && ms(11_500) < last, "{first} {last}");
}

/// Measured: 3.7-6.6 s with a timeout of 4 s.
#[test]
fn short_session_expires_sooner() {
    let (first, last) = range(&expiry_delays(false, ms(4_000), 25));
    assert!(ms(2_660) < first && last < ms(7_100), "{first} {last}");
}

#[test]
fn lock_moves_only_after_session_expiry() {
    for seed in 0..10 {
        let task = || vec![owner(false)];
        let mut harness = Harness::new(seed, &[("one", TEN, task()), ("two", TEN, task())]);
        harness.run(ms(WARM_MS + 5_000 + 700 * seed));
        let owned = |harness: &Harness, by: ProcessId, since| {
            harness.node_events(by, (EPHEMERAL_OWNED, 1), since).len()
        };
        let [one, two] = harness.clients[..] else { panic!("two clients") };
        let first_is_one = owned(&harness, one, SimTime::START) == 1;
        let (holder, waiter) = if first_is_one { (one, two) } else { (two, one) };
        assert_eq!(owned(&harness, holder, SimTime::START), 1);
        assert_eq!(owned(&harness, waiter, SimTime::START), 0);
        let killed = harness.now();
        harness.world.kill(holder);
        harness.run(ms(6_600));
        assert_eq!(owned(&harness, waiter, killed), 0, "the session still lives");
        harness.run(ms(6_600));
        assert_eq!(owned(&harness, waiter, killed), 1, "seed {seed}");
    }
}

/// All clients are disconnected 100 ms after the leader dies, and reconnect with their sessions
/// intact.
#[test]
fn leader_kill_reconnects_clients_without_loss() {
    let mut firsts = Vec::new();
    for seed in 0..20 {
        let writers = vec![Task::Write(Pace::Closed(ms(20))); 4];
        let mut harness = Harness::new(seed, &[("writers", TEN, writers)]);
        let client = harness.clients[0];
        harness.run(ms(WARM_MS + 97 * seed));
        let (leader, _) = harness.roles();
        let killed = harness.now();
        harness.world.kill(leader);
        harness.run(ms(10_000));
        let lost = harness.states(client, DISCONNECTED, killed);
        assert!(4 <= lost.len(), "seed {seed}: {lost:?}");
        let (first, _) = range(&lost);
        assert!(ms(99) < first && first < ms(150), "seed {seed}: {first}");
        assert!(harness.states(client, EXPIRED, killed).is_empty());
        // Writes in flight may still be acknowledged in the first 100 ms.
        let after = harness.served(killed).into_iter().find(|at| ms(100) < *at);
        firsts.push(after.expect("writes go on"));
        harness.world.start(leader);
        harness.run(ms(5_000));
        let (looked_for, absent) = harness.audit(client);
        assert!(400 < looked_for && absent == 0, "seed {seed}: {absent} of {looked_for} lost");
    }
    // Measured with four writers: 0.29-1.00 s, median 0.66 s.
    firsts.sort_unstable();
    let (first, last) = range(&firsts);
    assert!(ms(250) < first && last < ms(1_700), "{firsts:?}");
    assert!(ms(400) < firsts[10] && firsts[10] < ms(900), "{firsts:?}");
}

/// Its own clients reconnect in 0.25-1.06 s on a real ensemble.
#[test]
fn follower_kill_affects_only_its_clients() {
    for seed in 0..10 {
        let writers = vec![Task::Write(Pace::Closed(ms(20))); 6];
        let mut harness = Harness::new(seed, &[("writers", TEN, writers)]);
        let client = harness.clients[0];
        harness.run(ms(WARM_MS));
        let (_, followers) = harness.roles();
        let killed = harness.now();
        harness.world.kill(followers[0]);
        harness.run(ms(3_000));
        let lost = harness.states(client, DISCONNECTED, killed);
        assert!(lost.len() < 6, "seed {seed}: not everybody was there");
        for back in harness.states(client, CONNECTED, killed) {
            assert!(ms(100) < back && back < ms(1_200), "seed {seed}: {back}");
        }
        let gaps = harness.served(killed);
        let widest = gaps.windows(2).map(|pair| pair[1] - pair[0]).max().expect("writes go on");
        assert!(widest < ms(100), "seed {seed}: {widest}");
    }
}

/// Sessions cannot expire without a quorum, and a new leader restarts their timeouts.
#[test]
fn sessions_survive_long_quorum_loss() {
    for seed in 0..5 {
        let clients = [("owner", TEN, vec![owner(false)]), ("watcher", TEN, watching())];
        let mut harness = Harness::new(seed, &clients);
        let [owner, watcher] = harness.clients[..] else { panic!("two clients") };
        harness.run(ms(WARM_MS));
        let (leader, followers) = harness.roles();
        let killed = harness.now();
        harness.world.kill(leader);
        harness.world.kill(followers[0]);
        harness.run(ms(30_000));
        harness.world.start(leader);
        harness.world.start(followers[0]);
        harness.run(ms(20_000));
        for client in [owner, watcher] {
            assert!(harness.states(client, EXPIRED, killed).is_empty(), "seed {seed}");
            assert_eq!(harness.states(client, CONNECTED, killed).len(), 1, "seed {seed}");
        }
        assert!(harness.node_events(watcher, (EPHEMERAL_GONE, 1), killed).is_empty());
    }
}

/// Measured: the owner sees Disconnected 0.1 s after resuming, and Expired after 0.1-0.9 s from
/// whichever server it reaches.
#[test]
fn paused_client_sees_expiry_on_resume() {
    for seed in 0..8 {
        let clients = [("owner", TEN, vec![owner(false)]), ("watcher", TEN, watching())];
        let mut harness = Harness::new(seed, &clients);
        let [owner, watcher] = harness.clients[..] else { panic!("two clients") };
        harness.run(ms(WARM_MS + 450 * seed));
        let paused = harness.now();
        harness.world.stop(owner);
        harness.run(ms(14_000));
        assert_eq!(harness.node_events(watcher, (EPHEMERAL_GONE, 1), paused).len(), 1);
        let resumed = harness.now();
        harness.world.resume(owner);
        harness.run(ms(5_000));
        let disconnected = harness.states(owner, DISCONNECTED, resumed);
        assert!(
            disconnected.len() == 1 && disconnected[0] < ms(110),
            "seed {seed}: {disconnected:?}"
        );
        let expired = harness.states(owner, EXPIRED, resumed);
        assert_eq!(expired.len(), 1, "seed {seed}");
        assert!(ms(100) < expired[0] && expired[0] < ms(1_200), "seed {seed}: {expired:?}");
        // A new session takes the free node.
        assert_eq!(harness.node_events(owner, (EPHEMERAL_OWNED, 1), resumed).len(), 1);
    }
}

/// Writers disconnect after 2T/3. Readers on a follower disconnect only when it gives up on the
/// leader.
#[test]
fn isolated_leader_disconnects_writers_first() {
    let tasks = |task: fn(Pace) -> Task| vec![task(Pace::Closed(ms(20))); 4];
    for seed in 0..4 {
        let clients = [("writers", TEN, tasks(Task::Write)), ("readers", TEN, tasks(Task::Read))];
        let mut harness = Harness::new(seed, &clients);
        let [writers, readers] = harness.clients[..] else { panic!("two clients") };
        harness.run(ms(WARM_MS));
        let (leader, _) = harness.roles();
        let isolated = harness.now();
        let hosts = harness.hosts(&[leader]);
        harness.world.set_isolated(hosts[0], true);
        harness.run(ms(20_000));
        let first_loss = |client| harness.states(client, DISCONNECTED, isolated);
        for lost in first_loss(writers).into_iter().take(4) {
            assert!(ms(6_700) < lost && lost < ms(6_830), "seed {seed}: {lost}");
        }
        let (_, last) = range(&first_loss(readers));
        let on_followers = first_loss(readers).into_iter().filter(|lost| ms(8_000) < *lost);
        for lost in on_followers.take(1) {
            assert!(ms(9_500) < lost && lost < ms(10_300), "seed {seed}: {lost}");
        }
        assert!(ms(6_700) < last);
    }
}

/// A partitioned leader expires sessions locally and notifies their clients. Their znodes remain on
/// the majority side until the new leader expires them.
#[test]
fn partitioned_leader_expires_sessions_early() {
    let mut expired_early = 0;
    for seed in 0..20 {
        let four = ms(4_000);
        let clients = [("owner", four, vec![owner(false)]), ("watcher", TEN, watching())];
        let mut harness = Harness::new(seed, &clients);
        let [owner, watcher] = harness.clients[..] else { panic!("two clients") };
        harness.run(ms(WARM_MS));
        let (leader, followers) = harness.roles();
        let cut = harness.now();
        let (from, to) = (harness.hosts(&[leader]), harness.hosts(&followers));
        harness.world.partition(&from, &to, true);
        harness.run(ms(30_000));
        let expired = harness.states(owner, EXPIRED, cut);
        let gone = harness.node_events(watcher, (EPHEMERAL_GONE, 1), cut);
        if let (Some(expired), Some(gone)) = (expired.first(), gone.first())
            && *expired < ms(12_100)
            && *expired + ms(1_000) < *gone
        {
            expired_early += 1;
        }
    }
    assert!(1 <= expired_early, "it never happened in 20 cuts");
}

#[test]
fn ensemble_with_clients_is_deterministic() {
    let digests = || {
        let writers = vec![Task::Write(Pace::Open(ms(30))); 3];
        let mut harness = Harness::new(99, &[("writers", TEN, writers)]);
        harness.run(ms(WARM_MS));
        let (leader, _) = harness.roles();
        harness.world.kill(leader);
        harness.run(ms(5_000));
        (harness.world.digest(), harness.world.history_digest(), harness.world.events())
    };
    assert_eq!(digests(), digests());
}

/// With fixed delays, each event time is a sum of settings plus a few milliseconds of network and
/// disk latency.
#[test]
fn configured_jvm_delays_add_up() {
    // A refused follower retries every 100 ms.
    for (bind, joins_ms) in [("10ms", 250), ("500ms", 550)] {
        let spans = [
            ("hadr.server.start", "1s"),
            ("hadr.server.shutdown", "100ms"),
            ("hadr.server.hop", "60ms"),
            ("hadr.server.bind", bind),
            ("hadr.server.connect", "250ms"),
            ("hadr.server.startup", "400ms"),
            ("hadr.client.jvm-start", "3s"),
        ];
        let defaults = Config::defaults(ZOOKEEPER_3_8);
        let config = spans.iter().fold(defaults, |config, (key, span)| config.with(key, span));
        let mut harness = Harness::with_config(&config, 0, &[("watcher", TEN, watching())]);
        harness.run(ms(WARM_MS));
        let (leader, killed) = (harness.roles().0, harness.now());
        harness.world.kill(leader);
        harness.run(ms(2_000));
        let all = [&harness.servers[..], &harness.clients].concat();
        // The better vote, its echo, and `finalizeWait`.
        let chosen_ms = 100 + 2 * 60 + 200;
        for (name, since, sum_ms) in [
            (LOOKING.event_name(), SimTime::START, 1_000),
            (CONNECTED, SimTime::START, 2_500 + 3_000),
            (LOOKING.event_name(), killed, 100),
            (CHOSEN.event_name(), killed, chosen_ms),
            (SERVES.event_name(), killed, chosen_ms + joins_ms + 400),
        ] {
            let first = all.iter().flat_map(|by| harness.states(*by, name, since)).min();
            let first_ms = first.expect("it comes").as_millis();
            assert!((sum_ms..sum_ms + 25).contains(&first_ms), "{first_ms} ms for {sum_ms}");
        }
    }
}
