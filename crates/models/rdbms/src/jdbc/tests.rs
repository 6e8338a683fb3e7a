//! Tests of how quickly a pool notices a database's failure and recovery. Based on the Metastore
//! calibration, with outages of 10 and 45 s.

#![expect(clippy::wildcard_enum_match_arm, reason = "tests match only relevant variants")]

use hadr_core::engine::encoded_event::EncodedEvent;
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::process::{Input, Process};
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};

use super::*;

/// A port that accepts connections but never sends a greeting.
const NO_GREETING: Port = Port(2);
const LENT: u16 = 7;
const QUERIED: u16 = 8;

/// Starts listening after the given number of seconds.
#[derive(Clone)]
struct Server(u64);

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<MySql>(NO_GREETING);
                ctx.arm(SimDuration::from_secs(self.0), Tag::new(0));
            }
            Input::Timer(_) => ctx.listen::<MySql>(Port(1)),
            Input::Connection(conn, ConnEvent::Accepted { port, .. }) if port != NO_GREETING => {
                ctx.send::<MySql>(conn, Packet::Handshake);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                if let Packet::Query(Statement::Status, _) = ctx.take::<MySql>(slot) {
                    ctx.send::<MySql>(conn, Packet::Reply(Reply::Done));
                    ctx.record(EncodedEvent { kind: QUERIED, fields: [0; 5] });
                }
            }
            _ => {}
        }
    }
}

/// Borrows one connection at startup and optionally sends a statement that gets no response.
#[derive(Clone)]
struct Daemon(Pool, bool);

impl Process for Daemon {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.0.borrow(Ticket(1), None, ctx),
            Input::Connection(conn, event) => assert!(self.0.on_connection(conn, event, ctx)),
            Input::Timer(tag) => assert!(self.0.on_timer(tag, ctx)),
            _ => {}
        }
        while let Some(lent) = self.0.next_event() {
            match lent {
                PoolEvent::Connection(_, conn) if self.1 => {
                    self.0.execute(conn, (Statement::Ping, 1), ctx);
                }
                PoolEvent::Connection(..) | PoolEvent::Silent(_) => {
                    ctx.record(EncodedEvent { kind: LENT, fields: [1, 0, 0, 0, 0] });
                }
                PoolEvent::Broken(_) | PoolEvent::Nothing(_) => {
                    ctx.record(EncodedEvent { kind: LENT, fields: [0; 5] });
                }
            }
        }
    }
}

/// Builds a daemon and a database that starts listening after `database_back_s` seconds.
fn lab(database_back_s: u64, daemon_of: impl Fn(Pool) -> Box<dyn Process>) -> (World, ProcessId) {
    lab_with("", database_back_s, daemon_of)
}

/// Like `lab`, with JDBC URL options.
fn lab_with(
    options: &str,
    database_back_s: u64,
    daemon_of: impl Fn(Pool) -> Box<dyn Process>,
) -> (World, ProcessId) {
    let url = format!("jdbc:mariadb://db/hive?{options}");
    let mut world = World::new(1, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let [database, daemon] = ["db", "daemon"].map(|name| {
        let host = world.add_host(name, rack, HostOptions::default());
        world.reserve(name, host, ProcessOptions::default())
    });
    let options = PoolOptions {
        servers: vec![(database, Port(1))],
        size: 1,
        attempt_work: SimDuration::ZERO,
        patience: SimDuration::from_secs(30),
        lifetime: SimDuration::from_secs(1_800),
        driver: Driver::read(&url, SimDuration::from_secs(30)).expect("an address"),
        base_kind: 0,
    };
    world.install(database, Box::new(Server(database_back_s)));
    world.install(daemon, daemon_of(Pool::new(options)));
    (world, database)
}

/// Returns whether the borrow succeeded and how long it took, in tenths of a second.
fn served(database_back_s: u64) -> (bool, u64) {
    let (mut world, _) = lab(database_back_s, |pool| Box::new(Daemon(pool, false)));
    let began = world.now();
    world.advance(began + SimDuration::from_secs(60));
    let mut entries = world.drain_history();
    let entry = entries.find(|entry| entry.note.kind == LENT).expect("the borrow completes");
    (entry.note.fields[0] == 1, entry.at.since(began).as_millis() / 100)
}

/// The backoff starts at 0.25 s and grows by 50% up to 10 s, giving attempts at 8.0, 12.3 and 18.7
/// s.
#[test]
fn pool_backs_off_and_borrow_times_out() {
    assert_eq!(served(9), (true, 123));
    assert_eq!(served(13), (true, 187));
    assert_eq!(served(29), (false, 300));
}

/// Matches pgjdbc 42.5.5 with 3 s between connections: the first and fifth wait 5 s.
#[test]
fn primary_search_skips_failed_server_for_10_s() {
    let (mut world, _) = lab(0, |Pool { mut options, .. }| {
        options.servers.insert(0, (options.servers[0].0, NO_GREETING));
        options.driver =
            Driver::read("jdbc:postgresql://a,b/hive?targetServerType=primary", SimDuration::MAX)
                .expect("an address");
        (options.size, options.attempt_work) = (6, SimDuration::from_secs(3));
        Box::new(Daemon(Pool::new(options), false))
    });
    let began = world.now();
    world.advance(began + SimDuration::from_secs(60));
    let queries = world.drain_history().filter(|entry| entry.note.kind == QUERIED);
    let queried_s = Vec::from_iter(queries.map(|entry| entry.at.since(began).as_millis() / 1_000));
    assert_eq!(queried_s, [5, 8, 11, 14, 22, 25]);
}

/// Borrows a connection, releases it and borrows again after the given number of milliseconds.
#[derive(Clone)]
struct RepeatBorrower(Pool, u64);

impl Process for RepeatBorrower {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        const PAUSE: u32 = 9;
        match input {
            Input::Started => self.0.borrow(Ticket(1), None, ctx),
            Input::Connection(conn, event) => assert!(self.0.on_connection(conn, event, ctx)),
            Input::Timer(Tag { kind: PAUSE, .. }) => self.0.borrow(Ticket(2), None, ctx),
            Input::Timer(tag) => assert!(self.0.on_timer(tag, ctx)),
            _ => {}
        }
        while let Some(lent) = self.0.next_event() {
            if let PoolEvent::Connection(_, conn) = lent {
                self.0.release(conn, ctx);
                ctx.arm(SimDuration::from_millis(self.1), Tag::new(PAUSE));
                continue;
            }
            let is_broken = u64::from(matches!(lent, PoolEvent::Broken(_)));
            ctx.record(EncodedEvent { kind: LENT, fields: [is_broken, 0, 0, 0, 0] });
        }
    }
}

#[test]
fn recently_used_connection_skips_validation() {
    for (pause, is_broken) in [(400, 1), (600, 0)] {
        let (mut world, database) = lab(0, |pool| Box::new(RepeatBorrower(pool, pause)));
        let began = world.now();
        world.advance(began + SimDuration::from_millis(100));
        world.kill(database);
        world.advance(began + SimDuration::from_secs(60));
        let mut entries = world.drain_history();
        let entry = entries.find(|entry| entry.note.kind == LENT).expect("the borrow completes");
        assert_eq!(entry.note.fields[0], is_broken);
    }
}

#[test]
fn statement_times_out_only_with_socket_timeout() {
    for (options, expected) in [("", None), ("socketTimeout=20000", Some((1, 20)))] {
        let (mut world, _) = lab_with(options, 0, |pool| Box::new(Daemon(pool, true)));
        let began = world.now();
        world.advance(began + SimDuration::from_secs(7_200));
        let mut entries = world.drain_history();
        let entry = entries.find(|entry| entry.note.kind == LENT);
        let actual =
            entry.map(|entry| (entry.note.fields[0], entry.at.since(began).as_millis() / 1_000));
        assert_eq!(actual, expected);
    }
}

/// Once the pool is full, borrows two connections together, then one at a time.
#[derive(Clone)]
struct Threads(Pool);

impl Threads {
    fn get(&mut self, last: Option<Conn>, ctx: &mut Ctx<'_>) -> Conn {
        self.0.borrow(Ticket(1), last, ctx);
        let Some(PoolEvent::Connection(_, conn)) = self.0.next_event() else {
            panic!("a connection is idle")
        };
        conn
    }
}

impl Process for Threads {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.0.options.size = 3;
                self.0.start(ctx);
                ctx.arm(SimDuration::from_millis(100), Tag::new(Pool::TIMER_KINDS));
            }
            Input::Connection(conn, event) => assert!(self.0.on_connection(conn, event, ctx)),
            Input::Timer(tag) if !self.0.on_timer(tag, ctx) => {
                let both = [self.get(None, ctx), self.get(None, ctx)];
                both.into_iter().for_each(|conn| self.0.release(conn, ctx));
                for last in [None, Some(both[1])] {
                    let conn = self.get(last, ctx);
                    ctx.record(EncodedEvent {
                        kind: LENT,
                        fields: [self.0.lent[0].entry.number; 5],
                    });
                    self.0.release(conn, ctx);
                }
            }
            _ => {}
        }
    }
}

#[test]
fn borrow_prefers_previous_then_oldest_connection() {
    let (mut world, _) = lab(0, |pool| Box::new(Threads(pool)));
    world.advance(world.now() + SimDuration::from_secs(1));
    let lent = world.drain_history().filter(|entry| entry.note.kind == LENT);
    assert_eq!(Vec::from_iter(lent.map(|entry| entry.note.fields[0])), [1, 2]);
}
