//! Tests of the server: whole ensembles in the engine, against measured timelines.
//!
//! Here: three servers and a client process; what the history says after a fault.
//! Never here: single mechanisms (they are tested beside the protocols).
//! Modelled on: reference/zookeeper.md 12; shared/calibration/zookeeper.jsonl.

use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Ratio;
use crate::engine::distributions::Latency;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::net::LinkClasses;
use crate::engine::note::Stamped;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::{HostOptions, ProcessOptions, World};
use crate::history::{Fact, NoteName, Outcome, ResourceName, Role, ServiceName};
use crate::protocols::zab::Sid;
use crate::systems::zookeeper::api::{
    CLIENT_PORT, EPHEMERAL_GONE, EPHEMERAL_OWNED, ZkClient, ZkMessage, ZkRequest,
};
use crate::systems::zookeeper::client_process::{Pace, Task, ZkWorkload, ZkWorkloadClient};
use crate::systems::zookeeper::keys::ZOOKEEPER_3_8;
use crate::systems::zookeeper::marks;
use crate::systems::zookeeper::options::ServerOptions;

use super::ZooKeeperServer;

const WRITE: ServiceName = ServiceName(0);

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

struct Stage {
    world: World,
    servers: Vec<ProcessId>,
    client: ProcessId,
    hosts: Vec<HostId>,
    history: Vec<(Stamped, Fact)>,
}

impl Stage {
    fn new(seed: u64, voters: u32, tasks: Vec<Task>) -> Stage {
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
        let config = Config::stock(ZOOKEEPER_3_8);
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
        Stage { world, servers, client, hosts, history: Vec::new() }
    }

    fn run(&mut self, span: SimDuration) {
        let until = self.world.now() + span;
        self.world.advance(until);
        for stamped in self.world.drain_notes() {
            let fact = Fact::read(&stamped.note).expect("systems write facts");
            self.history.push((stamped, fact));
        }
        let broken: Vec<_> = self.world.take_broken();
        assert!(broken.is_empty(), "{:?}", broken.len());
    }

    /// The present leader's index, if there is exactly one.
    fn leader(&self) -> Option<usize> {
        let mut leads = vec![false; self.servers.len()];
        for (stamped, fact) in &self.history {
            let Some(who) = self.servers.iter().position(|server| *server == stamped.by) else {
                continue;
            };
            if let Fact::RoleClaimed { role: Role::Leader, .. } = fact {
                leads.iter_mut().for_each(|lead| *lead = false);
                leads[who] = true;
            }
            if let Fact::RoleLost { role: Role::Leader, .. } = fact {
                leads[who] = false;
            }
        }
        leads.iter().position(|lead| *lead)
    }

    fn first(&self, since: SimTime, wanted: impl Fn(&Stamped, &Fact) -> bool) -> Option<SimTime> {
        let later = self.history.iter().filter(|(stamped, _)| since <= stamped.at);
        later.filter(|(stamped, fact)| wanted(stamped, fact)).map(|(s, _)| s.at).next()
    }

    fn role_change(
        &self,
        of: ProcessId,
        since: SimTime,
        wanted: impl Fn(&Fact) -> bool,
    ) -> Option<SimTime> {
        self.first(since, |stamped, fact| stamped.by == of && wanted(fact))
    }

    fn new_leader(&self, since: SimTime) -> Option<SimDuration> {
        let leads =
            |_: &Stamped, fact: &Fact| matches!(fact, Fact::RoleClaimed { role: Role::Leader, .. });
        self.first(since, leads).map(|at| at.since(since))
    }

    fn noted(&self, since: SimTime, wanted: NoteName) -> Option<SimTime> {
        self.first(since, |_, fact| matches!(fact, Fact::Noted { name, .. } if *name == wanted))
    }

    /// Writes served from `since` on.
    fn writes(&self, since: SimTime) -> Vec<SimTime> {
        let served = |fact: &Fact| {
            matches!(fact, Fact::Ended { service: WRITE, outcome: Outcome::Served, .. })
        };
        let later = self.history.iter().filter(|(s, fact)| since <= s.at && served(fact));
        later.map(|(stamped, _)| stamped.at).collect()
    }
}

const fn is_follower(fact: &Fact) -> bool {
    matches!(fact, Fact::RoleClaimed { role: Role::Follower, .. })
}

fn writers(n: usize) -> Vec<Task> {
    vec![Task::Write(Pace::Closed(ms(20))); n]
}

#[test]
fn an_empty_ensemble_starts_elects_and_serves() {
    for seed in 0..5 {
        let mut stage = Stage::new(seed, 3, writers(3));
        stage.run(SimDuration::from_secs(6));
        let leads = stage.new_leader(SimTime::START).expect("a leader");
        assert!(ms(900) < leads && leads < ms(2_500), "seed {seed}: {leads}");
        // Measured: a write takes 1-3 ms; 3 writers at 20 ms.
        let writes = stage.writes(SimTime::START + SimDuration::from_secs(4)).len();
        assert!((250..320).contains(&writes), "seed {seed}: {writes} in 2 s");
    }
}

/// A client by hand: it writes through one server, moves its session to another, and reads there.
#[derive(Clone)]
struct Mover {
    servers: [ProcessId; 2],
    conn: Option<Conn>,
    session: u64,
}

const BEGINS: Tag = Tag::new(1);
const WRITES: Tag = Tag::new(2);
const MOVES: Tag = Tag::new(3);
const READ_ANSWERED: NoteName = NoteName::named("test/read-answered");

impl Mover {
    fn connect(&mut self, server: usize, ctx: &mut Ctx<'_>) {
        self.conn = Some(ctx.connect::<ZkClient>(self.servers[server], CLIENT_PORT));
    }

    fn ask(&self, request: ZkRequest, ctx: &mut Ctx<'_>) {
        let conn = self.conn.expect("it connected first");
        ctx.send::<ZkClient>(conn, ZkMessage::Request { xid: 1, request });
    }

    fn hear(&mut self, message: &ZkMessage, ctx: &mut Ctx<'_>) {
        let ZkMessage::Connected { session, .. } = message else {
            return ctx.note(Fact::Noted { name: READ_ANSWERED, fields: [0; 4] });
        };
        if self.session == 0 {
            self.session = *session;
            ctx.arm(ms(2_000), WRITES);
            ctx.arm(ms(3_000), MOVES);
        } else {
            self.ask(ZkRequest::Exists { path: "/".into(), watch: false }, ctx);
        }
    }
}

impl Process for Mover {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(ms(4_000), BEGINS);
            }
            Input::Timer(BEGINS) => self.connect(0, ctx),
            Input::Timer(WRITES) => {
                self.ask(ZkRequest::Delete { path: "/none".into(), version: None }, ctx);
            }
            Input::Timer(MOVES) => {
                ctx.close(self.conn.expect("it connected first"));
                self.connect(1, ctx);
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                let (timeout, session) = (ms(10_000), self.session);
                let connect = ZkMessage::Connect { last_zxid_seen: 0, timeout, session };
                ctx.send::<ZkClient>(conn, connect);
            }
            Input::Connection(_, ConnEvent::Message(slot)) => {
                let message = ctx.take::<ZkClient>(slot);
                self.hear(&message, ctx);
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
fn a_session_that_moves_to_the_leader_waits_behind_its_write_in_flight() {
    let mut stage = Stage::new(1, 3, vec![]);
    let [first, second, third] = stage.servers[..] else { panic!("three servers") };
    let mover = Mover { servers: [first, third], conn: None, session: 0 };
    let (host, options) = (stage.hosts[0], ProcessOptions::default());
    stage.world.add_process("mover", host, options, Box::new(mover));
    stage.run(ms(5_000));
    assert_eq!(stage.leader(), Some(2), "the largest sid of an empty ensemble");
    let followers = [first, second];
    followers.iter().for_each(|server| stage.world.stall_disk(*server, true)); // nobody agrees
    stage.run(ms(4_000));
    assert_eq!(stage.noted(SimTime::START, READ_ANSWERED), None);
    let healed = stage.world.now();
    followers.iter().for_each(|server| stage.world.stall_disk(*server, false));
    stage.run(ms(1_000));
    let answered = stage.noted(healed, READ_ANSWERED).expect("after the write's commit");
    assert!(answered.since(healed) < ms(50), "{}", answered.since(healed));
}

/// Reference 12.2: kill of the leader's process; 0.27-0.9 s to the next BROADCAST.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_killed_leader_is_replaced_in_a_third_of_a_second_or_two_thirds() {
    let mut took = Vec::new();
    for seed in 0..30 {
        let mut stage = Stage::new(seed, 3, writers(3));
        stage.run(SimDuration::from_secs(5));
        let struck = stage.world.now();
        let leader = stage.leader().expect("one leader");
        let server = stage.servers[leader];
        stage.world.kill(server);
        stage.run(SimDuration::from_secs(4));
        took.push(stage.new_leader(struck).expect("a new leader").as_millis());
        assert!(!stage.writes(struck + SimDuration::from_secs(3)).is_empty(), "seed {seed}");
        stage.world.start(server);
        stage.run(SimDuration::from_secs(8));
        let back = stage.role_change(server, struck, is_follower);
        assert!(back.is_some(), "seed {seed}: did not rejoin");
    }
    took.sort_unstable();
    assert!(210 <= took[0] && took[29] < 1_000, "{took:?}");
    // One finalizeWait, or a poll more; either may see its connect refused once (100 ms).
    let modes = |low, high| took.iter().filter(|ms| (low..high).contains(*ms)).count();
    assert!(5 <= modes(210, 410) && 5 <= modes(410, 610), "{took:?}");
}

/// Reference 12.3: a leader's host loses power; followers notice after syncLimit ticks.
#[test]
fn a_silent_leader_is_missed_after_the_sync_limit() {
    let mut stage = Stage::new(7, 3, writers(3));
    stage.run(SimDuration::from_secs(5));
    let struck = stage.world.now();
    let leader = stage.leader().expect("one leader");
    stage.world.power_off(stage.hosts[leader]);
    stage.run(SimDuration::from_secs(30));
    let took = stage.new_leader(struck).expect("a new leader");
    assert!(ms(10_200) < took && took < ms(11_000), "{took}");
}

/// Reference 2.7: without followers a leader steps down at its next per-tick check.
#[test]
fn a_leader_without_followers_steps_down_within_a_tick() {
    let mut stage = Stage::new(3, 3, writers(1));
    stage.run(SimDuration::from_secs(5));
    let struck = stage.world.now();
    let leader = stage.leader().expect("one leader");
    for (at, server) in stage.servers.clone().into_iter().enumerate() {
        if at != leader {
            stage.world.kill(server);
        }
    }
    stage.run(SimDuration::from_secs(3));
    let lost = |_: &Stamped, fact: &Fact| matches!(fact, Fact::RoleLost { role: Role::Leader, .. });
    let took = stage.first(struck, lost).expect("it steps down").since(struck);
    assert!(took <= ms(2_010), "{took}");
}

/// Reference 12.7: idle owners' nodes vanish 6.8-12.6 s after their death (T = 10 s, tick 2 s).
#[test]
fn an_ephemeral_node_goes_with_its_session() {
    for seed in 0..12 {
        let own = Task::Own { owner: 1, busy: None };
        let mut stage = Stage::new(seed, 3, vec![own]);
        let host = stage.world.host_named("host1").expect("it is there");
        let watch = ZkWorkload {
            servers: stage.servers.iter().map(|server| (*server, CLIENT_PORT)).collect(),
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
        stage.world.add_process("watcher", host, options, Box::new(watcher));
        stage.run(ms(10_000 + 370 * seed));
        assert!(stage.noted(SimTime::START, EPHEMERAL_OWNED).is_some(), "seed {seed}");
        let struck = stage.world.now();
        stage.world.kill(stage.client);
        stage.run(SimDuration::from_secs(16));
        let gone = stage.noted(struck, EPHEMERAL_GONE).expect("the watch fires").since(struck);
        assert!(ms(6_600) < gone && gone < ms(13_100), "seed {seed}: {gone}");
        let expired = stage.noted(struck, marks::EXPIRED.note()).expect("it expires");
        assert!(gone.saturating_sub(expired.since(struck)) < ms(10), "seed {seed}");
    }
}

#[test]
fn the_same_seed_gives_the_same_history() {
    let digest = || {
        let mut stage = Stage::new(11, 5, writers(4));
        stage.run(SimDuration::from_secs(4));
        let leader = stage.leader().expect("one leader");
        stage.world.kill(stage.servers[leader]);
        stage.run(SimDuration::from_secs(4));
        (stage.world.digest(), stage.world.history_digest(), stage.world.events())
    };
    assert_eq!(digest(), digest());
}

/// Reference 12.6: the leader is cut from the followers for 20 s, clients reach all. The others
/// elect after syncLimit; the old leader leads on until its own check; after the heal it waits for
/// the re-send of its votes and for the kernel's retransmission.
#[test]
fn a_leader_cut_off_leads_on_for_a_while_and_rejoins_seconds_after_the_heal() {
    for seed in 0..4 {
        let mut stage = Stage::new(seed, 3, writers(3));
        stage.run(ms(5_000 + 337 * seed));
        let struck = stage.world.now();
        let leader = stage.leader().expect("one leader");
        let server = stage.servers[leader];
        let of_others = stage.hosts.iter().enumerate().filter(|(at, _)| *at != leader);
        let others: Vec<HostId> = of_others.map(|(_, host)| *host).collect();
        let cut = stage.world.cut(&[stage.hosts[leader]], &others, true);
        stage.run(ms(20_000));
        stage.world.heal(cut);
        let healed = stage.world.now();
        stage.run(ms(10_000));
        let elected = stage.new_leader(struck).expect("the others elect");
        assert!(ms(10_100) < elected && elected < ms(10_900), "seed {seed}: {elected}");
        let left = stage.role_change(server, struck, |fact| {
            matches!(fact, Fact::RoleLost { role: Role::Leader, .. })
        });
        let left = left.expect("it steps down").since(struck);
        assert!(ms(10_000) <= left && left < ms(12_100), "seed {seed}: {left}");
        let back = stage.role_change(server, healed, is_follower).expect("it rejoins");
        let back = back.since(healed);
        assert!(ms(2_500) < back && back < ms(5_500), "seed {seed}: {back}");
    }
}

/// Reference 2.7: a leader that was stopped finds its learners gone and steps down at its next
/// check, a half tick to a tick after it goes on; then it follows.
#[test]
fn a_leader_that_was_stopped_steps_down_when_it_goes_on() {
    let mut stage = Stage::new(1, 3, writers(3));
    stage.run(ms(5_300));
    let leader = stage.leader().expect("one leader");
    let server = stage.servers[leader];
    stage.world.stop(server);
    stage.run(SimDuration::from_secs(30));
    stage.world.resume(server);
    let resumed = stage.world.now();
    stage.run(SimDuration::from_secs(5));
    let back = stage.role_change(server, resumed, is_follower).expect("it follows");
    assert!(back.since(resumed) < ms(2_200), "{}", back.since(resumed));
}

/// Reference 12.5: two of three are killed and started again after 15 s. All sessions live on.
#[test]
fn a_lost_quorum_is_back_a_second_after_the_restart() {
    for seed in 0..3 {
        let mut stage = Stage::new(seed, 3, writers(3));
        stage.run(SimDuration::from_secs(5));
        let struck = stage.world.now();
        let dead: Vec<ProcessId> = stage.servers[..2].to_vec();
        dead.iter().for_each(|server| assert!(stage.world.kill(*server)));
        stage.run(SimDuration::from_secs(15));
        assert!(stage.writes(struck + ms(10)).is_empty(), "seed {seed}");
        dead.iter().for_each(|server| stage.world.start(*server));
        stage.run(SimDuration::from_secs(10));
        let elected = stage.new_leader(struck).expect("a leader");
        assert!(ms(15_700) < elected && elected < ms(16_800), "seed {seed}: {elected}");
        assert!(!stage.writes(struck + ms(19_000)).is_empty(), "seed {seed}");
        assert_eq!(stage.noted(struck, marks::EXPIRED.note()), None, "seed {seed}");
    }
}

/// Whatever befalls the hosts, once all is healed the ensemble serves again.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn after_a_storm_of_faults_the_ensemble_serves_again() {
    for seed in 0..6_u64 {
        let mut stage = Stage::new(seed, 3, writers(2));
        stage.run(SimDuration::from_secs(4));
        let mut state = seed.wrapping_mul(0xd134_2543_de82_ef95) | 1;
        let mut draw = |bound: u64| {
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
            state % bound
        };
        for _ in 0..12 {
            let victim = usize::try_from(draw(3)).expect("small");
            let (server, host) = (stage.servers[victim], stage.hosts[victim]);
            match draw(4) {
                0 => {
                    stage.world.kill(server);
                    stage.run(ms(draw(3_000)));
                    stage.world.start(server);
                }
                1 => {
                    stage.world.power_off(host);
                    stage.run(ms(draw(14_000)));
                    stage.world.power_on(host, ms(100), true);
                }
                2 => {
                    stage.world.freeze(host);
                    stage.run(ms(draw(14_000)));
                    stage.world.thaw(host);
                }
                _ => {
                    let other = stage.hosts[(victim + 1) % 3];
                    let cut = stage.world.cut(&[host], &[other], draw(2) == 0);
                    stage.run(ms(draw(14_000)));
                    stage.world.heal(cut);
                }
            }
            stage.run(ms(draw(2_500)));
        }
        let healed = stage.world.now();
        stage.run(SimDuration::from_secs(70));
        let late = stage.writes(healed + SimDuration::from_secs(65));
        assert!(!late.is_empty(), "seed {seed}");
    }
}
