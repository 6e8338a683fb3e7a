//! Stories of an ensemble and its clients, as distributions over seeds.
//!
//! Here: session expiry, watches, the handover of a lock, what clients hear when servers die.
//! Never here: elections by themselves (beside the server), single mechanisms.
//! Modelled on: reference/zookeeper.md, section 12; the calibration's experiments 1, 4, 6, 7, 8.

use hadr::engine::config::Config;
use hadr::engine::dice::Ratio;
use hadr::engine::id::{HostId, ProcessId};
use hadr::engine::net::LinkClasses;
use hadr::engine::time::{SimDuration, SimTime};
use hadr::engine::world::{HostOptions, ProcessOptions, World};
use hadr::history::{Fact, NoteName, Outcome, ResourceName, Role, ServiceName};
use hadr::protocols::zab::Sid;
use hadr::systems::zookeeper::api::{
    AUDIT_ENDED, CLIENT_PORT, CONNECTED, DISCONNECTED, EPHEMERAL_GONE, EPHEMERAL_OWNED, EXPIRED,
    ZkLoadAdmin, ZkLoadCommand,
};
use hadr::systems::zookeeper::client_process::{Pace, Task, ZkWorkload, ZkWorkloadClient};
use hadr::systems::zookeeper::keys::{CLIENT_JVM_START, ZOOKEEPER_3_8};
use hadr::systems::zookeeper::marks::{CHOSEN, LOOKING, SERVES};
use hadr::systems::zookeeper::options::ServerOptions;
use hadr::systems::zookeeper::server::ZooKeeperServer;

const WRITE: ServiceName = ServiceName(0);
const READ: ServiceName = ServiceName(1);
const TEN: SimDuration = SimDuration::from_secs(10);
/// The ensemble serves and every session is set up.
const WARM_MS: u64 = 7_000;

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

/// An ensemble of three and client processes, each on a host of its own.
struct Stage {
    world: World,
    servers: Vec<ProcessId>,
    clients: Vec<ProcessId>,
    history: Vec<(SimTime, ProcessId, Fact)>,
}

impl Stage {
    fn new(seed: u64, clients: &[(&str, SimDuration, Vec<Task>)]) -> Stage {
        Stage::under(&Config::stock(ZOOKEEPER_3_8), seed, clients)
    }

    fn under(config: &Config, seed: u64, clients: &[(&str, SimDuration, Vec<Task>)]) -> Stage {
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
            // At any phase of the leader's grid.
            let later = ProcessOptions { start_after: ms(2_500 + 577 * seed % 2_000), ..options };
            let client = Box::new(ZkWorkloadClient::new(name, workload));
            processes.push(world.add_process(name, host, later, client));
        }
        Stage { world, servers, clients: processes, history: Vec::new() }
    }

    fn run(&mut self, span: SimDuration) {
        let until = self.world.now() + span;
        self.world.advance(until);
        for stamped in self.world.drain_notes() {
            let fact = Fact::read(&stamped.note).expect("systems write facts");
            self.history.push((stamped.at, stamped.by, fact));
        }
        assert!(self.world.take_broken().is_empty());
    }

    fn now(&self) -> SimTime {
        self.world.now()
    }

    fn hosts(&self, processes: &[ProcessId]) -> Vec<HostId> {
        processes.iter().map(|process| self.world.host_of(*process)).collect()
    }

    /// Who leads, and who does not.
    fn roles(&self) -> (ProcessId, Vec<ProcessId>) {
        let claimed = self.history.iter().rev().find_map(|(_, by, fact)| {
            matches!(fact, Fact::RoleClaimed { role: Role::Leader, .. }).then_some(*by)
        });
        let leader = claimed.expect("somebody leads");
        (leader, self.servers.iter().copied().filter(|server| *server != leader).collect())
    }

    /// When a process noted something about that node, from `since` on.
    fn noted(&self, by: ProcessId, what: (NoteName, u64), since: SimTime) -> Vec<SimDuration> {
        self.said(by, since, |name, about| (name, about) == what)
    }

    /// When any of a client's sessions came into that state.
    fn states(&self, by: ProcessId, state: NoteName, since: SimTime) -> Vec<SimDuration> {
        self.said(by, since, |name, _| name == state)
    }

    fn said(
        &self,
        by: ProcessId,
        since: SimTime,
        wanted: impl Fn(NoteName, u64) -> bool,
    ) -> Vec<SimDuration> {
        let told = self.history.iter().filter(|(at, who, fact)| {
            let Fact::Noted { name, fields } = fact else { return false };
            since <= *at && *who == by && wanted(*name, fields[0])
        });
        told.map(|(at, _, _)| at.since(since)).collect()
    }

    /// Moments of acknowledged writes from `since` on.
    fn served(&self, since: SimTime) -> Vec<SimDuration> {
        let ended = self.history.iter().filter(|(at, _, fact)| {
            let served = Outcome::Served;
            since <= *at
                && matches!(fact, Fact::Ended { service: WRITE, outcome, .. } if *outcome == served)
        });
        ended.map(|(at, _, _)| at.since(since)).collect()
    }

    /// Stops the load and reads everything back: writes looked for, and writes absent.
    fn audit(&mut self, client: ProcessId) -> (u64, u64) {
        assert!(self.world.command::<ZkLoadAdmin>(client, ZkLoadCommand::StopLoad));
        self.run(ms(1_000));
        assert!(self.world.command::<ZkLoadAdmin>(client, ZkLoadCommand::Audit));
        self.run(ms(5_000));
        let ended = self.history.iter().rev().find_map(|(_, by, fact)| {
            let Fact::Noted { name, fields } = fact else { return None };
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

/// How long after its owner's death the watcher hears that the node is gone, one a seed.
fn expiry_delays(busy: bool, timeout: SimDuration, seeds: u64) -> Vec<SimDuration> {
    let delay = |seed: u64| {
        let clients = [("owner", timeout, vec![owner(busy)]), ("watcher", TEN, watching())];
        let mut stage = Stage::new(seed, &clients);
        let [owner, watcher] = stage.clients[..] else { panic!("two clients") };
        stage.run(ms(WARM_MS + 10_000 + 331 * seed));
        assert_eq!(stage.noted(owner, (EPHEMERAL_OWNED, 1), SimTime::START).len(), 1);
        let killed = stage.now();
        stage.world.kill(owner);
        stage.run(ms(20_000));
        let gone = stage.noted(watcher, (EPHEMERAL_GONE, 1), killed);
        assert_eq!(gone.len(), 1, "seed {seed}: a watch fires once"); // W1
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

/// Reference 3.3 and 12.7: idle 6.8-12.6 s measured; on a follower (T - T/3, T + 1 1/2 ticks].
#[test]
fn an_idle_owners_node_goes_between_two_thirds_of_the_session_and_a_tick_and_a_half_more() {
    let delays = expiry_delays(false, TEN, 60);
    let (first, last) = range(&delays);
    assert!(ms(6_660) < first && last < ms(13_100), "{first} {last}");
    assert!(first < ms(8_300) && ms(11_300) < last, "{first} {last}"); // all of it is reached
    // The last ping is U(0, T/3) old, the grid U(0, tick] away; two of three owners are on a
    // follower and reported U(0, tick/2) late: T - T/6 + tick/2 + tick/6. The deviation of a
    // delay is sqrt(0.962^2 + 0.577^2 + 0.33^2) = 1.17 s, of the mean of 60 0.15 s.
    let expected = 10_000 - 1_667 + 1_000 + 333;
    let mean_ms = mean(&delays).as_millis();
    assert!(mean_ms.abs_diff(expected) < 500, "{mean_ms}");
}

/// Measured: 10.3-12.6 s.
#[test]
fn a_busy_owners_node_goes_after_the_session_and_at_most_a_tick_and_a_half() {
    let (first, last) = range(&expiry_delays(true, TEN, 25));
    assert!(ms(9_920) < first && last < ms(13_100), "{first} {last}");
    assert!(first < ms(11_000) && ms(11_500) < last, "{first} {last}");
}

/// Measured: 3.7-6.6 s with a time-out of 4 s.
#[test]
fn a_short_session_goes_sooner() {
    let (first, last) = range(&expiry_delays(false, ms(4_000), 25));
    assert!(ms(2_660) < first && last < ms(7_100), "{first} {last}");
}

/// Who waits for a lock gets it when the holder's session has expired, and not before.
#[test]
fn a_lock_is_handed_over_when_its_holders_session_ends() {
    for seed in 0..10 {
        let task = || vec![owner(false)];
        let mut stage = Stage::new(seed, &[("one", TEN, task()), ("two", TEN, task())]);
        stage.run(ms(WARM_MS + 5_000 + 700 * seed));
        let owned = |stage: &Stage, by: ProcessId, since| {
            stage.noted(by, (EPHEMERAL_OWNED, 1), since).len()
        };
        let [one, two] = stage.clients[..] else { panic!("two clients") };
        let first_is_one = owned(&stage, one, SimTime::START) == 1;
        let (holder, waiter) = if first_is_one { (one, two) } else { (two, one) };
        assert_eq!(owned(&stage, holder, SimTime::START), 1);
        assert_eq!(owned(&stage, waiter, SimTime::START), 0);
        let killed = stage.now();
        stage.world.kill(holder);
        stage.run(ms(6_600));
        assert_eq!(owned(&stage, waiter, killed), 0, "the session still lives");
        stage.run(ms(6_600));
        assert_eq!(owned(&stage, waiter, killed), 1, "seed {seed}");
    }
}

/// Reference 12.2 and 4.2: the leader's death disconnects everybody, 100 ms late; everybody comes
/// back with the same session; nothing acknowledged is lost.
#[test]
fn a_dead_leader_costs_each_client_a_reconnect_and_nobody_a_write() {
    let mut firsts = Vec::new();
    for seed in 0..20 {
        let writers = vec![Task::Write(Pace::Closed(ms(20))); 4];
        let mut stage = Stage::new(seed, &[("writers", TEN, writers)]);
        let client = stage.clients[0];
        stage.run(ms(WARM_MS + 97 * seed));
        let (leader, _) = stage.roles();
        let killed = stage.now();
        stage.world.kill(leader);
        stage.run(ms(10_000));
        let lost = stage.states(client, DISCONNECTED, killed);
        assert!(4 <= lost.len(), "seed {seed}: {lost:?}");
        let (first, _) = range(&lost);
        assert!(ms(99) < first && first < ms(150), "seed {seed}: {first}");
        assert!(stage.states(client, EXPIRED, killed).is_empty());
        // Until then a write may be acknowledged; the first one after the gap ends it.
        let after = stage.served(killed).into_iter().find(|at| ms(100) < *at);
        firsts.push(after.expect("writes go on"));
        stage.world.start(leader);
        stage.run(ms(5_000));
        let (looked_for, absent) = stage.audit(client);
        assert!(400 < looked_for && absent == 0, "seed {seed}: {absent} of {looked_for} lost");
    }
    // Measured with four writers: 0.29-1.00 s, median 0.66 s.
    firsts.sort_unstable();
    let (first, last) = range(&firsts);
    assert!(ms(250) < first && last < ms(1_700), "{firsts:?}");
    assert!(ms(400) < firsts[10] && firsts[10] < ms(900), "{firsts:?}");
}

/// Reference 12.4: the others do not notice; who was connected there is back in 0.25-1.06 s.
#[test]
fn a_dead_follower_is_noticed_by_its_own_clients_only() {
    for seed in 0..10 {
        let writers = vec![Task::Write(Pace::Closed(ms(20))); 6];
        let mut stage = Stage::new(seed, &[("writers", TEN, writers)]);
        let client = stage.clients[0];
        stage.run(ms(WARM_MS));
        let (_, followers) = stage.roles();
        let killed = stage.now();
        stage.world.kill(followers[0]);
        stage.run(ms(3_000));
        let lost = stage.states(client, DISCONNECTED, killed);
        assert!(lost.len() < 6, "seed {seed}: not everybody was there");
        for back in stage.states(client, CONNECTED, killed) {
            assert!(ms(100) < back && back < ms(1_200), "seed {seed}: {back}");
        }
        let gaps = stage.served(killed);
        let widest = gaps.windows(2).map(|pair| pair[1] - pair[0]).max().expect("writes go on");
        assert!(widest < ms(100), "seed {seed}: {widest}");
    }
}

/// Reference 3.5 and 12.5: no quorum, no expiry; the new leader gives everybody a full time-out.
#[test]
fn sessions_outlive_an_outage_longer_than_their_time_out() {
    for seed in 0..5 {
        let clients = [("owner", TEN, vec![owner(false)]), ("watcher", TEN, watching())];
        let mut stage = Stage::new(seed, &clients);
        let [owner, watcher] = stage.clients[..] else { panic!("two clients") };
        stage.run(ms(WARM_MS));
        let (leader, followers) = stage.roles();
        let killed = stage.now();
        stage.world.kill(leader);
        stage.world.kill(followers[0]);
        stage.run(ms(30_000));
        stage.world.start(leader);
        stage.world.start(followers[0]);
        stage.run(ms(20_000));
        for client in [owner, watcher] {
            assert!(stage.states(client, EXPIRED, killed).is_empty(), "seed {seed}");
            assert_eq!(stage.states(client, CONNECTED, killed).len(), 1, "seed {seed}");
        }
        assert!(stage.noted(watcher, (EPHEMERAL_GONE, 1), killed).is_empty());
    }
}

/// Reference 12.7, experiment 8: a paused owner hears Disconnected 0.1 s after it goes on, and
/// Expired 0.1-0.9 s after, from whichever server it finds.
#[test]
fn a_paused_owner_hears_of_its_expiry_when_it_goes_on() {
    for seed in 0..8 {
        let clients = [("owner", TEN, vec![owner(false)]), ("watcher", TEN, watching())];
        let mut stage = Stage::new(seed, &clients);
        let [owner, watcher] = stage.clients[..] else { panic!("two clients") };
        stage.run(ms(WARM_MS + 450 * seed));
        let paused = stage.now();
        stage.world.stop(owner);
        stage.run(ms(14_000));
        assert_eq!(stage.noted(watcher, (EPHEMERAL_GONE, 1), paused).len(), 1);
        let resumed = stage.now();
        stage.world.resume(owner);
        stage.run(ms(5_000));
        let heard = stage.states(owner, DISCONNECTED, resumed);
        assert!(heard.len() == 1 && heard[0] < ms(110), "seed {seed}: {heard:?}");
        let expired = stage.states(owner, EXPIRED, resumed);
        assert_eq!(expired.len(), 1, "seed {seed}");
        assert!(ms(100) < expired[0] && expired[0] < ms(1_200), "seed {seed}: {expired:?}");
        // A new session takes the free node.
        assert_eq!(stage.noted(owner, (EPHEMERAL_OWNED, 1), resumed).len(), 1);
    }
}

/// Reference 12.3: writers of a silent leader's ensemble give up after 2T/3, readers elsewhere
/// only when their follower does.
#[test]
fn a_silent_leader_starves_writers_before_readers() {
    let tasks = |task: fn(Pace) -> Task| vec![task(Pace::Closed(ms(20))); 4];
    for seed in 0..4 {
        let clients = [("writers", TEN, tasks(Task::Write)), ("readers", TEN, tasks(Task::Read))];
        let mut stage = Stage::new(seed, &clients);
        let [writers, readers] = stage.clients[..] else { panic!("two clients") };
        stage.run(ms(WARM_MS));
        let (leader, _) = stage.roles();
        let silenced = stage.now();
        let hosts = stage.hosts(&[leader]);
        stage.world.silence(hosts[0], true);
        stage.run(ms(20_000));
        let first_loss = |client| stage.states(client, DISCONNECTED, silenced);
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

/// Reference 12.6: a leader cut from its followers expires sessions by itself and says so to who
/// comes; their nodes live on in the history that survives, until the new leader's clock ends them.
#[test]
fn a_cut_off_leader_tells_clients_that_they_expired_while_their_nodes_live() {
    let mut told_early = 0;
    for seed in 0..20 {
        let four = ms(4_000);
        let clients = [("owner", four, vec![owner(false)]), ("watcher", TEN, watching())];
        let mut stage = Stage::new(seed, &clients);
        let [owner, watcher] = stage.clients[..] else { panic!("two clients") };
        stage.run(ms(WARM_MS));
        let (leader, followers) = stage.roles();
        let cut = stage.now();
        let (from, to) = (stage.hosts(&[leader]), stage.hosts(&followers));
        stage.world.cut(&from, &to, true);
        stage.run(ms(30_000));
        let expired = stage.states(owner, EXPIRED, cut);
        let gone = stage.noted(watcher, (EPHEMERAL_GONE, 1), cut);
        if let (Some(expired), Some(gone)) = (expired.first(), gone.first())
            && *expired < ms(12_100)
            && *expired + ms(1_000) < *gone
        {
            told_early += 1;
        }
    }
    assert!(1 <= told_early, "it never happened in 20 cuts");
}

#[test]
fn the_same_seed_gives_the_same_digests() {
    let digests = || {
        let writers = vec![Task::Write(Pace::Open(ms(30))); 3];
        let mut stage = Stage::new(99, &[("writers", TEN, writers)]);
        stage.run(ms(WARM_MS));
        let (leader, _) = stage.roles();
        stage.world.kill(leader);
        stage.run(ms(5_000));
        (stage.world.digest(), stage.world.history_digest(), stage.world.events())
    };
    assert_eq!(digests(), digests());
}

/// Where nothing is drawn a moment is a sum of keys, and a few milliseconds of wires and disks.
#[test]
fn the_spans_of_the_jvms_add_up() {
    // A follower that is refused comes again each 100 ms.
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
        let stock = Config::stock(ZOOKEEPER_3_8);
        let config = spans.iter().fold(stock, |config, (key, span)| config.with(key, span));
        let mut stage = Stage::under(&config, 0, &[("watcher", TEN, watching())]);
        stage.run(ms(WARM_MS));
        let (leader, killed) = (stage.roles().0, stage.now());
        stage.world.kill(leader);
        stage.run(ms(2_000));
        let all = [&stage.servers[..], &stage.clients].concat();
        let chosen_ms = 100 + 2 * 60 + 200; // the better vote, its echo, `finalizeWait`
        for (note, since, sum_ms) in [
            (LOOKING.note(), SimTime::START, 1_000),
            (CONNECTED, SimTime::START, 2_500 + 3_000),
            (LOOKING.note(), killed, 100),
            (CHOSEN.note(), killed, chosen_ms),
            (SERVES.note(), killed, chosen_ms + joins_ms + 400),
        ] {
            let first = all.iter().flat_map(|by| stage.states(*by, note, since)).min();
            let first_ms = first.expect("it comes").as_millis();
            assert!((sum_ms..sum_ms + 25).contains(&first_ms), "{first_ms} ms for {sum_ms}");
        }
    }
}
