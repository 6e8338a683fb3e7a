//! Tests: how long a pool takes to notice that its database is back, or gone.
//!
//! Here: daemons that ask for a connection or two.
//! Never here: what a statement gives.
//! Modelled on: the Metastore calibration, databases that were away for 10 and 45 s.

#![expect(clippy::wildcard_enum_match_arm, reason = "a test names what it is about")]

use super::*;
use crate::engine::net::LinkClasses;
use crate::engine::note::Note;
use crate::engine::process::{Input, Process};
use crate::engine::world::{HostOptions, ProcessOptions, World};

/// Where a server takes connections, and never greets.
const MUTE: Port = Port(2);
const LENT: u16 = 7;
const ASKED: u16 = 8;

/// Accepts connections after so many seconds.
#[derive(Clone)]
struct Server(u64);

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<MySql>(MUTE);
                ctx.arm(SimDuration::from_secs(self.0), Tag::new(0));
            }
            Input::Timer(_) => ctx.listen::<MySql>(Port(1)),
            Input::Connection(conn, ConnEvent::Accepted { port, .. }) if port != MUTE => {
                ctx.send::<MySql>(conn, Packet::Handshake);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                if let Packet::Query(Statement::Status, _) = ctx.take::<MySql>(slot) {
                    ctx.send::<MySql>(conn, Packet::Reply(Reply::Done));
                    ctx.note(Note { kind: ASKED, fields: [0; 5] });
                }
            }
            _ => {}
        }
    }
}

/// Asks for one connection at its start, and perhaps something over it, to which it hears nothing.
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
        while let Some(lent) = self.0.told() {
            match lent {
                Lent::Connection(_, conn) if self.1 => {
                    self.0.ask(conn, (Statement::Ping, 1), ctx);
                }
                Lent::Connection(..) | Lent::Silent(_) => {
                    ctx.note(Note { kind: LENT, fields: [1, 0, 0, 0, 0] });
                }
                Lent::Broken(_) | Lent::Nothing(_) => {
                    ctx.note(Note { kind: LENT, fields: [0; 5] });
                }
            }
        }
    }
}

/// A daemon beside its database, which accepts connections after so many seconds.
fn lab(database_back_s: u64, daemon_of: impl Fn(Pool) -> Box<dyn Process>) -> (World, ProcessId) {
    lab_with("", database_back_s, daemon_of)
}

/// The same with options of the database's address.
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

/// Whether a connection came, and after how long.
fn served(database_back_s: u64) -> (bool, u64) {
    let (mut world, _) = lab(database_back_s, |pool| Box::new(Daemon(pool, false)));
    let began = world.now();
    world.advance(began + SimDuration::from_secs(60));
    let mut notes = world.drain_notes();
    let note = notes.find(|note| note.note.kind == LENT).expect("it ends");
    (note.note.fields[0] == 1, note.at.since(began).as_millis() / 100)
}

/// 0.25 s, half as much again each time, at most 10 s: attempts after 8.0, 12.3 and 18.7 s.
#[test]
fn a_pool_asks_less_and_less_often_and_who_waits_gives_up_after_30_seconds() {
    assert_eq!(served(9), (true, 123));
    assert_eq!(served(13), (true, 187));
    assert_eq!(served(29), (false, 300));
}

/// As pgjdbc 42.5.5 did, with 3 s between connections: the first and the fifth wait 5 s.
#[test]
fn who_seeks_the_primary_leaves_a_useless_server_out_for_ten_seconds() {
    let (mut world, _) = lab(0, |Pool { mut options, .. }| {
        options.servers.insert(0, (options.servers[0].0, MUTE));
        options.driver =
            Driver::read("jdbc:postgresql://a,b/hive?targetServerType=primary", SimDuration::MAX)
                .expect("an address");
        (options.size, options.attempt_work) = (6, SimDuration::from_secs(3));
        Box::new(Daemon(Pool::new(options), false))
    });
    let began = world.now();
    world.advance(began + SimDuration::from_secs(60));
    let asked = world.drain_notes().filter(|note| note.note.kind == ASKED);
    let asked_s = Vec::from_iter(asked.map(|note| note.at.since(began).as_millis() / 1_000));
    assert_eq!(asked_s, [5, 8, 11, 14, 22, 25]);
}

/// Uses a connection, and so many milliseconds later another one.
#[derive(Clone)]
struct Again(Pool, u64);

impl Process for Again {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        const PAUSE: u32 = 9;
        match input {
            Input::Started => self.0.borrow(Ticket(1), None, ctx),
            Input::Connection(conn, event) => assert!(self.0.on_connection(conn, event, ctx)),
            Input::Timer(Tag { kind: PAUSE, .. }) => self.0.borrow(Ticket(2), None, ctx),
            Input::Timer(tag) => assert!(self.0.on_timer(tag, ctx)),
            _ => {}
        }
        while let Some(lent) = self.0.told() {
            if let Lent::Connection(_, conn) = lent {
                self.0.give_back(conn, ctx);
                ctx.arm(SimDuration::from_millis(self.1), Tag::new(PAUSE));
                continue;
            }
            let is_broken = u64::from(matches!(lent, Lent::Broken(_)));
            ctx.note(Note { kind: LENT, fields: [is_broken, 0, 0, 0, 0] });
        }
    }
}

#[test]
fn what_broke_a_moment_after_its_use_is_lent_all_the_same() {
    for (pause, is_broken) in [(400, 1), (600, 0)] {
        let (mut world, database) = lab(0, |pool| Box::new(Again(pool, pause)));
        let began = world.now();
        world.advance(began + SimDuration::from_millis(100));
        world.kill(database);
        world.advance(began + SimDuration::from_secs(60));
        let mut notes = world.drain_notes();
        let note = notes.find(|note| note.note.kind == LENT).expect("it ends");
        assert_eq!(note.note.fields[0], is_broken);
    }
}

#[test]
fn who_waits_for_an_answer_hears_that_there_is_none_only_with_a_socket_timeout() {
    for (options, told) in [("", None), ("socketTimeout=20000", Some((1, 20)))] {
        let (mut world, _) = lab_with(options, 0, |pool| Box::new(Daemon(pool, true)));
        let began = world.now();
        world.advance(began + SimDuration::from_secs(7_200));
        let mut notes = world.drain_notes();
        let note = notes.find(|note| note.note.kind == LENT);
        let heard =
            note.map(|note| (note.note.fields[0], note.at.since(began).as_millis() / 1_000));
        assert_eq!(heard, told);
    }
}

/// Has two connections at once when its pool is full, then one at a time.
#[derive(Clone)]
struct Threads(Pool);

impl Threads {
    fn get(&mut self, last: Option<Conn>, ctx: &mut Ctx<'_>) -> Conn {
        self.0.borrow(Ticket(1), last, ctx);
        let Some(Lent::Connection(_, conn)) = self.0.told() else { panic!("one is idle") };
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
                both.into_iter().for_each(|conn| self.0.give_back(conn, ctx));
                for last in [None, Some(both[1])] {
                    let conn = self.get(last, ctx);
                    ctx.note(Note { kind: LENT, fields: [self.0.lent[0].entry.number; 5] });
                    self.0.give_back(conn, ctx);
                }
            }
            _ => {}
        }
    }
}

#[test]
fn a_thread_gets_the_connection_that_it_had_or_else_the_oldest() {
    let (mut world, _) = lab(0, |pool| Box::new(Threads(pool)));
    world.advance(world.now() + SimDuration::from_secs(1));
    let lent = world.drain_notes().filter(|note| note.note.kind == LENT);
    assert_eq!(Vec::from_iter(lent.map(|note| note.note.fields[0])), [1, 2]);
}
