//! Tests of locking, promotion and divergence with a primary, a replica and scripted sessions.

#![expect(clippy::wildcard_enum_match_arm, reason = "tests match only relevant variants")]

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::encoded_event::{EncodedEvent, Stamped};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Interface, Process, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};
use hadr_core::history::{HistoryEvent, ResourceName};

use super::api::{
    DatabaseCommand, DatabaseConsole, MYSQL_PORT, MySql, Packet, Reply, Row, Statement,
};
use super::keys::MARIADB_10_11;
use super::server::{Database, Options};
use super::system::DIVERGED;

const REPLY: u16 = 900;

struct TestCommands;

impl Interface for TestCommands {
    const NAME: &'static str = "Orders";
    /// A session index and the statement to run. `None` disconnects.
    type Message = (usize, Option<Statement>);

    fn kind(_: &(usize, Option<Statement>)) -> &'static str {
        "say"
    }

    fn bytes(_: &(usize, Option<Statement>)) -> u32 {
        0
    }
}

/// A client that opens three sessions once the server is up.
#[derive(Clone)]
struct Sessions {
    server: ProcessId,
    conns: Vec<Conn>,
}

/// Encodes a reply: 0 done, 1 no row, 2 error, 3 broken connection, 4 other, or 10 + the row's
/// value.
fn code(reply: &Reply) -> u64 {
    match reply {
        Reply::Done => 0,
        Reply::Found(None) => 1,
        Reply::Found(Some(content)) => 10 + content,
        Reply::Failed(_) => 2,
        Reply::Rows(_) | Reply::Status { .. } => 4,
    }
}

impl Process for Sessions {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let received = match input {
            Input::Started => {
                ctx.arm(SimDuration::from_secs(3), Tag::new(0));
                None
            }
            Input::Timer(_) => {
                self.conns =
                    (0..3).map(|_| ctx.connect::<MySql>(self.server, MYSQL_PORT)).collect();
                None
            }
            Input::Admin(slot) => {
                match ctx.take::<TestCommands>(slot) {
                    (session, Some(statement)) => {
                        ctx.send::<MySql>(self.conns[session], Packet::Query(statement, 1));
                    }
                    (session, None) => ctx.close(self.conns[session]),
                }
                None
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => match ctx.take::<MySql>(slot) {
                Packet::Reply(reply) => Some((conn, code(&reply))),
                _ => None,
            },
            Input::Connection(conn, ConnEvent::Reset | ConnEvent::Closed) => Some((conn, 3)),
            _ => None,
        };
        if let Some((conn, code)) = received {
            let session = self.conns.iter().position(|known| *known == conn).unwrap_or(9);
            ctx.record(EncodedEvent { kind: REPLY, fields: [session as u64, code, 0, 0, 0] });
        }
    }
}

struct Harness {
    world: World,
    servers: [ProcessId; 2],
    sessions: [ProcessId; 2],
    /// Index of the client that runs statements.
    client: usize,
    notes: Vec<Stamped>,
}

impl Harness {
    fn new() -> Harness {
        Harness::with_second_client_of(1)
    }

    /// Connects the client on the replica's host to the server with index `target`.
    fn with_second_client_of(target: usize) -> Harness {
        let mut world = World::new(5, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let config = Config::defaults(MARIADB_10_11);
        let reserve = |world: &mut World, name: &str| {
            let host = world.add_host(name, rack, HostOptions::default());
            world.reserve(name, host, ProcessOptions::default())
        };
        let servers = ["db1", "db2"].map(|name| reserve(&mut world, name));
        for (server, source) in servers.into_iter().zip([None, Some(servers[0])]) {
            let options = Options::read(&config, ResourceName(0), [source, None]);
            world.install(server, Box::new(Database::new(options)));
        }
        let sessions = [(0, 0), (1, target)].map(|(beside, target)| {
            let host = world.host_of(servers[beside]);
            let sessions = Sessions { server: servers[target], conns: Vec::new() };
            let name = format!("client of {}", servers[beside].0);
            world.add_process(&name, host, ProcessOptions::default(), Box::new(sessions))
        });
        let mut harness = Harness { world, servers, sessions, client: 0, notes: Vec::new() };
        harness.advance(5_000);
        harness
    }

    fn advance(&mut self, ms: u64) {
        let until = self.world.now() + SimDuration::from_millis(ms);
        self.world.advance(until);
        self.notes.extend(self.world.drain_history());
    }

    /// Runs a statement and returns the replies that all sessions receive within `ms`.
    fn execute(&mut self, session: usize, statement: Statement, ms: u64) -> Vec<[u64; 2]> {
        assert!(
            self.world
                .command::<TestCommands>(self.sessions[self.client], (session, Some(statement)))
        );
        let seen = self.notes.len();
        self.advance(ms);
        let received = self.notes[seen..].iter().filter(|note| note.note.kind == REPLY);
        received.map(|note| [note.note.fields[0], note.note.fields[1]]).collect()
    }

    fn disconnect(&mut self, session: usize) {
        assert!(self.world.command::<TestCommands>(self.sessions[self.client], (session, None)));
        self.advance(100);
    }

    fn diverged(&self) -> bool {
        let name = DIVERGED.event_name();
        let mut events = self.notes.iter().filter_map(|note| HistoryEvent::read(&note.note));
        events
            .any(|event| matches!(event, HistoryEvent::Noted { name: noted, .. } if noted == name))
    }
}

const ROW: Row = Row { table: 1, id: 7 };

#[test]
fn idle_transaction_keeps_its_locks() {
    let mut harness = Harness::new();
    assert_eq!(harness.execute(0, Statement::Insert(ROW, 1), 100), [[0, 0]]);
    assert_eq!(harness.execute(1, Statement::Lock(ROW), 49_000), [[0_u64; 2]; 0]);
    harness.advance(2_000);
    assert_eq!(harness.execute(1, Statement::Read(ROW), 100), [[1, 1]]); // nothing is committed
    assert_eq!(harness.execute(1, Statement::Insert(ROW, 2), 100), [[0_u64; 2]; 0]);
    // Once the first session commits, the second insert fails as a duplicate.
    assert_eq!(harness.execute(0, Statement::Commit, 100), [[0, 0], [1, 2]]);
}

#[test]
fn dead_client_keeps_locks_until_tcp_keep_alive() {
    let mut harness = Harness::with_second_client_of(0);
    let host = harness.world.host_of(harness.servers[1]);
    harness.client = 1;
    assert_eq!(harness.execute(0, Statement::Insert(ROW, 1), 100), [[0, 0]]);
    harness.world.power_off(host);
    harness.world.power_on(host, SimDuration::from_secs(60), false);
    harness.client = 0;
    harness.advance(7_140_000);
    assert_eq!(harness.execute(0, Statement::Lock(ROW), 55_000), [[0, 2]]);
    assert_eq!(harness.execute(0, Statement::Lock(ROW), 10_000), [[0, 1]]);
}

#[test]
fn one_way_partition_stalls_replication() {
    let mut harness = Harness::new();
    let [primary, replica] = harness.servers.map(|server| harness.world.host_of(server));
    harness.world.partition(&[replica], &[primary], false);
    for id in [1, 2] {
        harness.execute(0, Statement::Insert(Row { id, ..ROW }, 1), 100);
        assert_eq!(harness.execute(0, Statement::Commit, 1_000), [[0, 0]]);
    }
    harness.client = 1;
    let found = [1, 2].map(|id| harness.execute(0, Statement::Read(Row { id, ..ROW }), 100));
    assert_eq!(found, [[[0, 11]], [[0, 1]]]);
}

#[test]
fn disconnect_during_lock_wait_keeps_held_locks() {
    let mut harness = Harness::new();
    let other = Row { id: 8, ..ROW };
    assert_eq!(harness.execute(0, Statement::Insert(ROW, 1), 100), [[0, 0]]);
    assert_eq!(harness.execute(1, Statement::Insert(other, 1), 100), [[1, 0]]);
    assert_eq!(harness.execute(1, Statement::Lock(ROW), 100), [[0_u64; 2]; 0]);
    harness.disconnect(1);
    assert_eq!(harness.execute(2, Statement::Insert(other, 2), 1_000), [[0_u64; 2]; 0]);
    assert_eq!(harness.execute(0, Statement::Commit, 100), [[0, 0], [2, 0]]);
}

#[test]
fn old_primary_diverges_from_promoted_replica() {
    let mut harness = Harness::new();
    harness.execute(0, Statement::Insert(ROW, 1), 100);
    harness.execute(0, Statement::Commit, 100);
    let host = harness.world.host_of(harness.servers[1]);
    harness.world.set_isolated(host, true);
    harness.execute(0, Statement::Insert(Row { id: 8, ..ROW }, 1), 100);
    // replication is asynchronous
    assert_eq!(harness.execute(0, Statement::Commit, 100), [[0, 0]]);
    let primary = harness.world.host_of(harness.servers[0]);
    harness.world.power_off(primary); // also loses unsent socket buffers
    harness.world.set_isolated(host, false);
    harness.advance(1_000);
    assert!(harness.world.command::<DatabaseConsole>(harness.servers[1], DatabaseCommand::Promote));
    harness.advance(100);
    harness.client = 1;
    assert_eq!(harness.execute(0, Statement::Read(ROW), 100), [[0, 11]]);
    assert_eq!(harness.execute(0, Statement::Read(Row { id: 8, ..ROW }), 100), [[0, 1]]);
    assert_eq!(harness.execute(0, Statement::Insert(Row { id: 9, ..ROW }, 1), 100), [[0, 0]]);
    assert_eq!(harness.execute(0, Statement::Commit, 100), [[0, 0]]);
    harness.world.power_on(primary, SimDuration::ZERO, true);
    harness.advance(10_000);
    assert!(!harness.diverged());
    let follows = DatabaseCommand::Demote(harness.servers[1]);
    assert!(harness.world.command::<DatabaseConsole>(harness.servers[0], follows));
    harness.advance(1_000);
    assert!(harness.diverged());
}
