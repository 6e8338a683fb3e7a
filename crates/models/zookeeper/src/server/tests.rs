//! Runs whole ensembles in the engine and compares their recovery with timings measured on real
//! ZooKeeper.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use hadr_core::engine::random::distributions::Latency;
use hadr_core::engine::random::rng::Ratio;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};
use hadr_core::history::{EventName, HistoryEvent, Outcome, ResourceName, Role, ServiceName};

use super::ZooKeeperServer;
use crate::api::{CLIENT_PORT, EPHEMERAL_GONE, EPHEMERAL_OWNED, ZkClient, ZkMessage, ZkRequest};
use crate::client_process::{Pace, Task, ZkWorkload, ZkWorkloadClient};
use crate::keys::ZOOKEEPER_3_8;
use crate::options::ServerOptions;
use crate::protocol::zab::Sid;
use crate::tracepoints;

const WRITE: ServiceName = ServiceName(0);

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

struct Harness {
    world: World,
    servers: Vec<ProcessId>,
    client: ProcessId,
    hosts: Vec<HostId>,
    history: Vec<(Stamped, HistoryEvent)>,
}

impl Harness {
    fn new(seed: u64, voters: u32, tasks: Vec<Task>) -> Harness {
        let mut world = World::new(seed, LinkClasses::default());
        let site = world.add_site("site");
        let rack = world.add_rack("rack", site);
        let options = ProcessOptions::default();
        let mut hosts = Vec::new();
        let mut servers = Vec::new();
        for n in 1..=voters {
            let host = world.add_host(&format!("host{n}"), rack, HostOptions::default());
            hosts.push(host);
            servers.push(world.reserve(&format!("zk{n}"), host, options));
        }
        let ensemble: Vec<(Sid, ProcessId)> = (1..).map(Sid).zip(servers.clone()).collect();
        let config = Config::defaults(ZOOKEEPER_3_8);
        for (sid, process) in &ensemble {
            let log = ResourceName(0);
            let options = ServerOptions::read(&config, *sid, ensemble.clone(), log);
            world.install(*process, Box::new(ZooKeeperServer::new(options)));
        }
        let host = world.add_host("client-host", rack, HostOptions::default());
        let workload = ZkWorkload {
            servers: servers.iter().map(|server| (*server, CLIENT_PORT)).collect(),
            session_timeout: SimDuration::from_secs(10),
            jvm_start: Latency::Fixed(SimDuration::ZERO),
            shared_prefix: "/shared".to_string(),
            tasks,
            multis: Ratio::ZERO,
            write: WRITE,
            read: ServiceName(1),
            shared: ServiceName(2),
            session: ServiceName(3),
        };
        let client = ZkWorkloadClient::new("client", workload);
        let client = world.add_process("client", host, options, Box::new(client));
        Harness { world, servers, client, hosts, history: Vec::new() }
    }

    fn run(&mut self, duration: SimDuration) {
        let until = self.world.now() + duration;
        self.world.advance(until);
        for stamped in self.world.drain_history() {
            let event = HistoryEvent::read(&stamped.note).expect("the event decodes");
            self.history.push((stamped, event));
        }
        let broken: Vec<_> = self.world.take_violations();
        assert!(broken.is_empty(), "{:?}", broken.len());
    }

    /// The present leader's index, if there is exactly one.
    fn leader(&self) -> Option<usize> {
        let mut leads = vec![false; self.servers.len()];
        for (stamped, event) in &self.history {
            let Some(index) = self.servers.iter().position(|server| *server == stamped.by) else {
                continue;
            };
            if let HistoryEvent::RoleClaimed { role: Role::Leader, .. } = event {
                leads.iter_mut().for_each(|lead| *lead = false);
                leads[index] = true;
            }
            if let HistoryEvent::RoleLost { role: Role::Leader, .. } = event {
                leads[index] = false;
            }
        }
        leads.iter().position(|lead| *lead)
    }

    fn first(
        &self,
        since: SimTime,
        wanted: impl Fn(&Stamped, &HistoryEvent) -> bool,
    ) -> Option<SimTime> {
        let later = self.history.iter().filter(|(stamped, _)| since <= stamped.at);
        later.filter(|(stamped, event)| wanted(stamped, event)).map(|(s, _)| s.at).next()
    }

    fn role_change(
        &self,
        process: ProcessId,
        since: SimTime,
        wanted: impl Fn(&HistoryEvent) -> bool,
    ) -> Option<SimTime> {
        self.first(since, |stamped, event| stamped.by == process && wanted(event))
    }

    fn new_leader(&self, since: SimTime) -> Option<SimDuration> {
        let leads = |_: &Stamped, event: &HistoryEvent| {
            matches!(event, HistoryEvent::RoleClaimed { role: Role::Leader, .. })
        };
        self.first(since, leads).map(|at| at.since(since))
    }

    fn recorded_at(&self, since: SimTime, wanted: EventName) -> Option<SimTime> {
        self.first(
            since,
            |_, event| matches!(event, HistoryEvent::Noted { name, .. } if *name == wanted),
        )
    }

    /// Writes served from `since` on.
    fn writes(&self, since: SimTime) -> Vec<SimTime> {
        let served = |event: &HistoryEvent| {
            matches!(event, HistoryEvent::Ended { service: WRITE, outcome: Outcome::Served, .. })
        };
        let later = self.history.iter().filter(|(s, event)| since <= s.at && served(event));
        later.map(|(stamped, _)| stamped.at).collect()
    }
}

const fn is_follower(event: &HistoryEvent) -> bool {
    matches!(event, HistoryEvent::RoleClaimed { role: Role::Follower, .. })
}

fn writers(n: usize) -> Vec<Task> {
    vec![Task::Write(Pace::Closed(ms(20))); n]
}

#[test]
fn an_empty_ensemble_starts_elects_and_serves() {
    for seed in 0..5 {
        let mut harness = Harness::new(seed, 3, writers(3));
        harness.run(SimDuration::from_secs(6));
        let leads = harness.new_leader(SimTime::START).expect("a leader");
        assert!(ms(900) < leads && leads < ms(2_500), "seed {seed}: {leads}");
        // Measured: a write takes 1-3 ms; 3 writers at 20 ms.
        let writes = harness.writes(SimTime::START + SimDuration::from_secs(4)).len();
        assert!((250..320).contains(&writes), "seed {seed}: {writes} in 2 s");
    }
}

/// A scripted client that writes through one server, then moves its session to another and reads
/// there.
#[derive(Clone)]
struct MovingClient {
    servers: [ProcessId; 2],
    conn: Option<Conn>,
    session: u64,
}

const BEGINS: Tag = Tag::new(1);
const WRITES: Tag = Tag::new(2);
const MOVES: Tag = Tag::new(3);
const READ_ANSWERED: EventName = EventName::named("test/read-answered");

impl MovingClient {
    fn connect(&mut self, server: usize, ctx: &mut Ctx<'_>) {
        self.conn = Some(ctx.connect::<ZkClient>(self.servers[server], CLIENT_PORT));
    }

    fn send(&self, request: ZkRequest, ctx: &mut Ctx<'_>) {
        let conn = self.conn.expect("the client connected first");
        ctx.send::<ZkClient>(conn, ZkMessage::Request { xid: 1, request });
    }

    fn on_message(&mut self, message: &ZkMessage, ctx: &mut Ctx<'_>) {
        let ZkMessage::Connected { session, .. } = message else {
            return ctx.record(HistoryEvent::Noted { name: READ_ANSWERED, fields: [0; 4] });
        };
        if self.session == 0 {
            self.session = *session;
            ctx.arm(ms(2_000), WRITES);
            ctx.arm(ms(3_000), MOVES);
        } else {
            self.send(ZkRequest::Exists { path: "/".into(), watch: false }, ctx);
        }
    }
}

impl Process for MovingClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(ms(4_000), BEGINS);
            }
            Input::Timer(BEGINS) => self.connect(0, ctx),
            Input::Timer(WRITES) => {
                self.send(ZkRequest::Delete { path: "/none".into(), version: None }, ctx);
            }
            Input::Timer(MOVES) => {
                ctx.close(self.conn.expect("the client connected first"));
                self.connect(1, ctx);
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                let (timeout, session) = (ms(10_000), self.session);
                let connect = ZkMessage::Connect { last_zxid_seen: 0, timeout, session };
                ctx.send::<ZkClient>(conn, connect);
            }
            Input::Connection(_, ConnEvent::Message(slot)) => {
                let message = ctx.take::<ZkClient>(slot);
                self.on_message(&message, ctx);
            }
            Input::Connection(..)
            | Input::Timer(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}

/// `CommitProcessor`: the leader queues what learners forward, too.
#[test]
fn moved_session_waits_for_in_flight_write() {
    let mut harness = Harness::new(1, 3, vec![]);
    let [first, second, third] = harness.servers[..] else { panic!("three servers") };
    let mover = MovingClient { servers: [first, third], conn: None, session: 0 };
    let (host, options) = (harness.hosts[0], ProcessOptions::default());
    harness.world.add_process("mover", host, options, Box::new(mover));
    harness.run(ms(5_000));
    assert_eq!(harness.leader(), Some(2), "the largest sid of an empty ensemble");
    let followers = [first, second];
    // blocks commits
    followers.iter().for_each(|server| harness.world.stall_disk(*server, true));
    harness.run(ms(4_000));
    assert_eq!(harness.recorded_at(SimTime::START, READ_ANSWERED), None);
    let healed = harness.world.now();
    followers.iter().for_each(|server| harness.world.stall_disk(*server, false));
    harness.run(ms(1_000));
    let answered = harness.recorded_at(healed, READ_ANSWERED).expect("after the write's commit");
    assert!(answered.since(healed) < ms(50), "{}", answered.since(healed));
}

/// Measured: 0.27-0.9 s from killing the leader to the next BROADCAST.
#[test]
#[ignore = "run by .ci/long protocols"]
fn killed_leader_is_replaced_within_a_second() {
    let mut took = Vec::new();
    for seed in 0..30 {
        let mut harness = Harness::new(seed, 3, writers(3));
        harness.run(SimDuration::from_secs(5));
        let fault_at = harness.world.now();
        let leader = harness.leader().expect("one leader");
        let server = harness.servers[leader];
        harness.world.kill(server);
        harness.run(SimDuration::from_secs(4));
        took.push(harness.new_leader(fault_at).expect("a new leader").as_millis());
        assert!(!harness.writes(fault_at + SimDuration::from_secs(3)).is_empty(), "seed {seed}");
        harness.world.start(server);
        harness.run(SimDuration::from_secs(8));
        let rejoined = harness.role_change(server, fault_at, is_follower);
        assert!(rejoined.is_some(), "seed {seed}: did not rejoin");
    }
    took.sort_unstable();
    assert!(210 <= took[0] && took[29] < 1_000, "{took:?}");
    // One finalizeWait, or a poll more; either may see its connect refused once (100 ms).
    let modes = |low, high| took.iter().filter(|ms| (low..high).contains(*ms)).count();
    assert!(5 <= modes(210, 410) && 5 <= modes(410, 610), "{took:?}");
}

/// When the leader's host loses power, followers notice after `syncLimit` ticks.
#[test]
fn leader_power_loss_is_detected_after_sync_limit() {
    let mut harness = Harness::new(7, 3, writers(3));
    harness.run(SimDuration::from_secs(5));
    let fault_at = harness.world.now();
    let leader = harness.leader().expect("one leader");
    harness.world.power_off(harness.hosts[leader]);
    harness.run(SimDuration::from_secs(30));
    let took = harness.new_leader(fault_at).expect("a new leader");
    assert!(ms(10_200) < took && took < ms(11_000), "{took}");
}

#[test]
fn a_leader_without_followers_steps_down_within_a_tick() {
    let mut harness = Harness::new(3, 3, writers(1));
    harness.run(SimDuration::from_secs(5));
    let fault_at = harness.world.now();
    let leader = harness.leader().expect("one leader");
    for (at, server) in harness.servers.clone().into_iter().enumerate() {
        if at != leader {
            harness.world.kill(server);
        }
    }
    harness.run(SimDuration::from_secs(3));
    let lost = |_: &Stamped, event: &HistoryEvent| {
        matches!(event, HistoryEvent::RoleLost { role: Role::Leader, .. })
    };
    let took = harness.first(fault_at, lost).expect("the leader steps down").since(fault_at);
    assert!(took <= ms(2_010), "{took}");
}

/// Measured: an idle owner's node is deleted 6.8-12.6 s after it dies (timeout 10 s, tick 2 s).
#[test]
fn session_expiry_deletes_ephemeral_node() {
    for seed in 0..12 {
        let own = Task::Own { owner: 1, busy: None };
        let mut harness = Harness::new(seed, 3, vec![own]);
        let host = harness.world.host_named("host1").expect("the host exists");
        let watch = ZkWorkload {
            servers: harness.servers.iter().map(|server| (*server, CLIENT_PORT)).collect(),
            session_timeout: SimDuration::from_secs(10),
            jvm_start: Latency::Fixed(SimDuration::ZERO),
            shared_prefix: "/shared".to_string(),
            tasks: vec![Task::Watch(vec![1])],
            multis: Ratio::ZERO,
            write: WRITE,
            read: ServiceName(1),
            shared: ServiceName(2),
            session: ServiceName(3),
        };
        let watcher = ZkWorkloadClient::new("watcher", watch);
        let options = ProcessOptions::default();
        harness.world.add_process("watcher", host, options, Box::new(watcher));
        harness.run(ms(10_000 + 370 * seed));
        assert!(harness.recorded_at(SimTime::START, EPHEMERAL_OWNED).is_some(), "seed {seed}");
        let fault_at = harness.world.now();
        harness.world.kill(harness.client);
        harness.run(SimDuration::from_secs(16));
        let gone =
            harness.recorded_at(fault_at, EPHEMERAL_GONE).expect("the watch fires").since(fault_at);
        assert!(ms(6_600) < gone && gone < ms(13_100), "seed {seed}: {gone}");
        let expired = harness
            .recorded_at(fault_at, tracepoints::EXPIRED.event_name())
            .expect("the session expires");
        assert!(gone.saturating_sub(expired.since(fault_at)) < ms(10), "seed {seed}");
    }
}

#[test]
fn zkfc_history_is_deterministic() {
    let digest = || {
        let mut harness = Harness::new(11, 5, writers(4));
        harness.run(SimDuration::from_secs(4));
        let leader = harness.leader().expect("one leader");
        harness.world.kill(harness.servers[leader]);
        harness.run(SimDuration::from_secs(4));
        (harness.world.digest(), harness.world.history_digest(), harness.world.events())
    };
    assert_eq!(digest(), digest());
}

/// The leader is partitioned from its followers, but not from clients, for 20 s. The followers
/// elect after `syncLimit`, while the old leader continues until its own quorum check. After the
/// heal, rejoining waits for its votes to be resent and for TCP retransmission.
#[test]
fn partitioned_leader_steps_down_and_rejoins() {
    for seed in 0..4 {
        let mut harness = Harness::new(seed, 3, writers(3));
        harness.run(ms(5_000 + 337 * seed));
        let fault_at = harness.world.now();
        let leader = harness.leader().expect("one leader");
        let server = harness.servers[leader];
        let other_hosts = harness.hosts.iter().enumerate().filter(|(at, _)| *at != leader);
        let others: Vec<HostId> = other_hosts.map(|(_, host)| *host).collect();
        let partition = harness.world.partition(&[harness.hosts[leader]], &others, true);
        harness.run(ms(20_000));
        harness.world.heal(partition);
        let healed = harness.world.now();
        harness.run(ms(10_000));
        let elected = harness.new_leader(fault_at).expect("the others elect a leader");
        assert!(ms(10_100) < elected && elected < ms(10_900), "seed {seed}: {elected}");
        let left = harness.role_change(server, fault_at, |event| {
            matches!(event, HistoryEvent::RoleLost { role: Role::Leader, .. })
        });
        let left = left.expect("the leader steps down").since(fault_at);
        assert!(ms(10_000) <= left && left < ms(12_100), "seed {seed}: {left}");
        let rejoined =
            harness.role_change(server, healed, is_follower).expect("the server rejoins");
        let rejoined = rejoined.since(healed);
        assert!(ms(2_500) < rejoined && rejoined < ms(5_500), "seed {seed}: {rejoined}");
    }
}

/// A paused leader finds its learners gone, steps down half a tick to a tick after resuming, then
/// follows.
#[test]
fn paused_leader_steps_down_on_resume() {
    let mut harness = Harness::new(1, 3, writers(3));
    harness.run(ms(5_300));
    let leader = harness.leader().expect("one leader");
    let server = harness.servers[leader];
    harness.world.stop(server);
    harness.run(SimDuration::from_secs(30));
    harness.world.resume(server);
    let resumed = harness.world.now();
    harness.run(SimDuration::from_secs(5));
    let rejoined = harness.role_change(server, resumed, is_follower).expect("the server follows");
    assert!(rejoined.since(resumed) < ms(2_200), "{}", rejoined.since(resumed));
}

/// Two of three servers are killed and restarted after 15 s. All sessions survive.
#[test]
fn quorum_recovers_a_second_after_restart() {
    for seed in 0..3 {
        let mut harness = Harness::new(seed, 3, writers(3));
        harness.run(SimDuration::from_secs(5));
        let fault_at = harness.world.now();
        let dead: Vec<ProcessId> = harness.servers[..2].to_vec();
        dead.iter().for_each(|server| assert!(harness.world.kill(*server)));
        harness.run(SimDuration::from_secs(15));
        assert!(harness.writes(fault_at + ms(10)).is_empty(), "seed {seed}");
        dead.iter().for_each(|server| harness.world.start(*server));
        harness.run(SimDuration::from_secs(10));
        let elected = harness.new_leader(fault_at).expect("a leader");
        assert!(ms(15_700) < elected && elected < ms(16_800), "seed {seed}: {elected}");
        assert!(!harness.writes(fault_at + ms(19_000)).is_empty(), "seed {seed}");
        assert_eq!(
            harness.recorded_at(fault_at, tracepoints::EXPIRED.event_name()),
            None,
            "seed {seed}"
        );
    }
}

#[test]
#[ignore = "run by .ci/long protocols"]
fn ensemble_recovers_from_random_faults() {
    for seed in 0..6_u64 {
        let mut harness = Harness::new(seed, 3, writers(2));
        harness.run(SimDuration::from_secs(4));
        let mut state = seed.wrapping_mul(0xd134_2543_de82_ef95) | 1;
        let mut draw = |bound: u64| {
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
            state % bound
        };
        for _ in 0..12 {
            let victim = usize::try_from(draw(3)).expect("small");
            let (server, host) = (harness.servers[victim], harness.hosts[victim]);
            match draw(4) {
                0 => {
                    harness.world.kill(server);
                    harness.run(ms(draw(3_000)));
                    harness.world.start(server);
                }
                1 => {
                    harness.world.power_off(host);
                    harness.run(ms(draw(14_000)));
                    harness.world.power_on(host, ms(100), true);
                }
                2 => {
                    harness.world.freeze(host);
                    harness.run(ms(draw(14_000)));
                    harness.world.thaw(host);
                }
                _ => {
                    let other = harness.hosts[(victim + 1) % 3];
                    let partition = harness.world.partition(&[host], &[other], draw(2) == 0);
                    harness.run(ms(draw(14_000)));
                    harness.world.heal(partition);
                }
            }
            harness.run(ms(draw(2_500)));
        }
        let healed = harness.world.now();
        harness.run(SimDuration::from_secs(70));
        let late = harness.writes(healed + SimDuration::from_secs(65));
        assert!(!late.is_empty(), "seed {seed}");
    }
}
