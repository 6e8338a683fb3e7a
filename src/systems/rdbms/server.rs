//! Server: sessions and what their statements do.
//!
//! Here: one life of a server from crash recovery on; locks that are waited for.
//! Never here: the log and who waits for it (`commit`), a source's stream (`replica`).
//! Modelled on: MariaDB 10.11, a thread for each connection.
//! Left out: `max_connections`, `wait_timeout`, plans: a statement costs what the keys say.

use std::collections::VecDeque;
use std::sync::Arc;

use super::api::{
    DatabaseCommand, DatabaseConsole, MYSQL_PORT, MySql, Packet, Reply, Row, SqlError, Statement,
    Status, WRITABLE,
};
use super::backup;
use super::binlog::Binlog;
use super::commit::Commits;
use super::group::{Group, GroupSettings};
use super::keys;
use super::postgres::{Postgres, PostgresSettings};
use super::recovery::{self, Recovery};
use super::replica::Replica;
use super::standing::Standing;
use crate::collections::OrdMap;
use crate::engine::Claim;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, DiskOutcome, Input, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::engine::volume::{FileName, Record};
use crate::history::{Fact, Position, ResourceName, Term};
use crate::mutation;
use crate::protocols::rdbms::store::{Store, Trx};
use crate::systems::Inspection;

pub(super) const START: u32 = 1;
pub(super) const FLUSHED: u32 = 2;
pub(super) const LOCK_WAIT: u32 = 3;
pub(super) const SEMI_SYNC: u32 = 4;
pub(super) const STANDING_WRITTEN: u32 = 5;
pub(super) const SOURCE: u32 = 6;
pub(super) const APPLY: u32 = 7;
pub(super) const APPLIED: u32 = 8;
pub(super) const HEARTBEAT: u32 = 9;
const ROOM: u32 = 10;
pub(super) const LOOK: u32 = 11;
pub(super) const ASK: u32 = 12;
pub(super) const RECEIVED: u32 = 13;
pub(super) const WRITER: u32 = 14;
pub(super) const PATIENCE: u32 = 15;
pub(super) const RESTORED: u32 = 16;
pub(super) const FORCED: u32 = 17;

const ROOM_NAME: &str = "pause before a full disk";
const LOCK_WAIT_NAME: &str = "database lock wait time-out";
const SEMI_SYNC_NAME: &str = "semi-synchronous time-out";

/// The server holds a statement back meanwhile; no client tries anything again.
pub(super) const WAITS: [(&str, &str); 3] = [
    (ROOM_NAME, "database wait"),
    (LOCK_WAIT_NAME, "database wait"),
    (SEMI_SYNC_NAME, "database wait"),
];

/// `MY_WAIT_FOR_USER_TO_FIX_PANIC`: a write to a full disk is tried again so often (MDEV-27803).
const FULL_DISK_PAUSE: SimDuration = SimDuration::from_secs(60);

/// What a driver asks before it calls a connection made: variables, time zone, isolation.
const LOGIN_STATEMENTS: u64 = 12;

/// The binlog, all files of it.
pub(super) const BINLOG: FileName = FileName("binlog", 0);
impl Record for super::api::Transaction {
    fn bytes(&self) -> u32 {
        200 + 400 * u32::try_from(self.changes.len()).unwrap_or(0)
    }
}

/// What a server is made with.
#[derive(Clone, Debug)]
pub(super) struct Options {
    /// The replicated database, in the history.
    pub(super) resource: ResourceName,
    /// Whom it copies at first; none: it is the first primary.
    pub(super) source: Option<ProcessId>,
    /// The virtual address of whoever is the primary.
    pub(super) address: Option<ProcessId>,
    /// A start makes it read-only, whatever it was, but for the first one.
    pub(super) read_only: bool,
    /// Whether it moves to who is promoted.
    pub(super) address_follows: bool,
    pub(super) address_move: SimDuration,
    pub(super) semi_sync: (bool, SimDuration),
    pub(super) waits_before_commit: bool,
    pub(super) lock_wait: SimDuration,
    pub(super) silence_max: SimDuration,
    pub(super) connect_retry: SimDuration,
    pub(super) retry_count: u64,
    /// A semi-synchronous MariaDB that stops to copy connects to its source once more.
    pub(super) takes_leave: bool,
    /// Zero: a replica follows all the time.
    pub(super) copied_each: SimDuration,
    /// `XSDB6`: another instance has booted it.
    single_process: bool,
    start: SimDuration,
    statement_work: SimDuration,
    pub(super) apply_work: SimDuration,
    pub(super) apply_work_varies: bool,
    pub(super) log_size_max: u64,
    pub(super) log_expiry: SimDuration,
    /// Bytes that a base backup copies, and how many a second. None: nobody takes any.
    pub(super) copied: Option<(u64, u64)>,
    /// None: replicas copy a primary.
    pub(super) group: Option<GroupSettings>,
    /// None: it is a MySQL or a MariaDB.
    pub(super) postgres: Option<PostgresSettings>,
}

impl Options {
    /// Reads a configuration.
    pub(super) fn read(
        config: &Config,
        resource: ResourceName,
        [source, address]: [Option<ProcessId>; 2],
    ) -> Options {
        let is_on = ["ON", "1"].contains(&config.get(keys::SEMI_SYNC_ENABLED).as_str());
        Options {
            resource,
            source,
            address,
            read_only: ["ON", "1"].contains(&config.get(keys::READ_ONLY).as_str()),
            address_follows: true,
            address_move: config.get(keys::HADR_ADDRESS_MOVE),
            semi_sync: (is_on, config.get(keys::SEMI_SYNC_TIMEOUT)),
            waits_before_commit: config.get(keys::SEMI_SYNC_WAIT_POINT) == "AFTER_SYNC",
            lock_wait: config.get(keys::LOCK_WAIT_TIMEOUT),
            silence_max: config.get(keys::SLAVE_NET_TIMEOUT),
            connect_retry: config.get(keys::CONNECT_RETRY),
            retry_count: config.get(keys::RETRY_COUNT),
            takes_leave: is_on && config.profile() == keys::MARIADB_10_11,
            copied_each: config.get(keys::HADR_COPIED_EACH),
            single_process: config.get(keys::HADR_SINGLE_PROCESS),
            start: config.get(keys::HADR_START),
            statement_work: config.get(keys::HADR_STATEMENT_WORK),
            apply_work: config.get(keys::HADR_APPLY_WORK),
            apply_work_varies: config.get(keys::HADR_APPLY_WORK_VARIES),
            log_size_max: config.get(keys::MAX_BINLOG_SIZE),
            log_expiry: config.get(keys::BINLOG_EXPIRE),
            copied: None,
            group: None,
            postgres: None,
        }
    }
}

/// A connection of a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct Session {
    client: ProcessId,
    pub(super) trx: Trx,
    /// A statement that waits for a lock.
    waits: Option<(Statement, Timer)>,
    /// Its client went meanwhile.
    is_left: bool,
}

/// A server.
#[derive(Clone)]
pub(super) struct Database {
    options: Arc<Options>,
    node: Option<Node>,
    recovery: Option<Recovery>,
}

/// One life of it, once it accepts connections.
#[derive(Clone)]
pub(super) struct Node {
    pub(super) options: Arc<Options>,
    pub(super) store: Store<Row, u64>,
    /// The last transaction of the log.
    pub(super) last: u64,
    pub(super) term: u64,
    pub(super) writable: bool,
    pub(super) standing: Standing,
    pub(super) sessions: OrdMap<Conn, Session>,
    trx_last: u64,
    pub(super) commits: Commits,
    pub(super) replica: Replica,
    /// Connections of replicas.
    pub(super) dumps: Vec<Conn>,
    pub(super) binlog: Binlog,
    pub(super) resumed: VecDeque<Trx>,
    pub(super) group: Option<Group>,
    pub(super) postgres: Option<Postgres>,
}

impl Database {
    /// The blueprint of a server.
    pub(super) fn new(options: Options) -> Database {
        Database { options: Arc::new(options), node: None, recovery: None }
    }
}

impl Database {
    /// What happens on its host before it runs.
    fn prepare(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.recovery) {
            (input, Some(recovery)) => {
                if recovery.step(input, &self.options, ctx) {
                    self.recovery = None;
                    ctx.arm(self.options.start, Tag::new(START));
                }
            }
            (Input::Timer(Tag { kind: START, .. }), None) => {
                self.node = Some(Node::recover(Arc::clone(&self.options), ctx));
            }
            (Input::Admin(slot), None) => ctx.discard(slot),
            (_, None) => {}
        }
    }
}

impl Process for Database {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.node) {
            (Input::Started, _) => {
                self.recovery = Recovery::begin(ctx);
                if self.recovery.is_some() {
                    return;
                }
                ctx.arm(self.options.start + backup::span(ctx), Tag::new(START));
            }
            (input, Some(node)) => node.step(input, ctx),
            (input, None) => self.prepare(input, ctx),
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "database start",
            FLUSHED => "database log",
            ROOM => ROOM_NAME,
            LOCK_WAIT => LOCK_WAIT_NAME,
            SEMI_SYNC => SEMI_SYNC_NAME,
            STANDING_WRITTEN => "database standing",
            SOURCE => "replica connect retry or net time-out",
            APPLY | APPLIED => "replica apply",
            HEARTBEAT => "database heartbeat",
            LOOK => "group detector",
            ASK => "group join",
            FORCED => "forced view",
            RECEIVED => "standby log",
            WRITER => "log writer delay",
            PATIENCE => "synchronous standby time-out",
            RESTORED => "database restore",
            _ => "timer",
        }
    }
}

impl Node {
    /// Crash recovery: what the log holds is committed.
    fn recover(options: Arc<Options>, ctx: &mut Ctx<'_>) -> Node {
        let mut store = Store::default();
        let log = backup::log(ctx);
        log.iter().for_each(|transaction| store.apply(&transaction.changes));
        let (last, log_term) = log.last().map_or((0, 0), |last| (last.position, last.term));
        let standing = Standing::found(&options, ctx);
        let mut node = Node {
            commits: Commits::new(&options, last),
            replica: Replica::new(),
            postgres: options.postgres.clone().map(|settings| Postgres::new(settings, last)),
            store,
            last,
            term: standing.term.max(log_term),
            writable: false,
            standing,
            sessions: OrdMap::new(),
            trx_last: 0,
            dumps: Vec::new(),
            binlog: Binlog::found(last, ctx),
            resumed: VecDeque::new(),
            group: None,
            options,
        };
        ctx.listen::<MySql>(MYSQL_PORT);
        ctx.arm(node.heartbeat(), Tag::new(HEARTBEAT));
        if node.options.group.is_some() {
            node.start_group(ctx);
            return node;
        }
        if node.postgres.is_some() {
            node.becomes_read_only(ctx); // its controller says what follows
        } else if standing.writable {
            if ctx.starts() == 1 {
                node.claim_address(Claim::Takes, ctx); // a later start finds it where it is by then
            }
            node.becomes_writable(ctx);
        } else {
            node.becomes_read_only(ctx);
            node.follow(ctx);
        }
        node
    }

    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Admin(slot) if ctx.is::<Inspection>(slot) => {
                ctx.discard(slot);
                self.tell_state(ctx);
            }
            Input::Admin(slot) => match ctx.take::<DatabaseConsole>(slot) {
                DatabaseCommand::Promote => self.promote(ctx),
                DatabaseCommand::Demote(successor) => self.demote(Some(successor)),
                DatabaseCommand::ForceMembers => self.force_members(ctx),
                DatabaseCommand::Damage => {
                    self.trx_last += 1;
                    self.damage(Trx(self.trx_last), ctx);
                }
                DatabaseCommand::Restore(takes) => backup::prepare(takes, ctx),
                command @ (DatabaseCommand::Recover(_) | DatabaseCommand::Reseed(_)) => {
                    self.stops(ctx);
                    recovery::prepare(command, ctx);
                }
            },
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => match tag.kind {
                LOCK_WAIT => self.gives_lock_up(Trx(tag.arg), ctx),
                SEMI_SYNC => self.on_patience_over(ctx),
                SOURCE => self.on_source_timer(ctx),
                APPLY => self.apply(ctx),
                HEARTBEAT => self.beat(ctx),
                ROOM => self.write_again(ctx),
                LOOK => self.look_around(ctx),
                ASK => self.ask_to_join(ctx),
                FORCED => self.found_group(ctx),
                WRITER => self.flush(ctx),
                PATIENCE => self.on_wait_over(tag.arg, ctx),
                _ => {}
            },
            Input::Disk(Tag { kind: kind @ (FLUSHED | APPLIED), .. }, DiskOutcome::Failed) => {
                let again = if kind == FLUSHED { ROOM } else { APPLY };
                ctx.arm(FULL_DISK_PAUSE, Tag::new(again));
            }
            Input::Disk(Tag { kind: RECEIVED, .. }, DiskOutcome::Failed) => self.drop_received(ctx),
            Input::Disk(Tag { kind: FLUSHED, .. }, _) => self.on_flushed(ctx),
            Input::Disk(Tag { kind: RECEIVED, arg }, _) => self.on_received(arg, ctx),
            Input::Disk(Tag { kind: APPLIED, .. }, _) => self.on_applied(ctx),
            Input::Flow(flow, progress) => self.on_copied(flow, progress, ctx),
            Input::Started | Input::Disk(..) | Input::Granted(_) => {}
        }
        while let Some(trx) = self.resumed.pop_front() {
            self.resume(trx, ctx);
        }
        self.step_down(ctx);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if self.is_source(conn) {
            return self.on_source(event, ctx);
        }
        if self.is_of_group(conn, event) {
            return self.on_member(conn, event, ctx);
        }
        match event {
            ConnEvent::Accepted { .. } if self.is_offline() => ctx.close(conn),
            ConnEvent::Accepted { from: client, .. } => {
                let mut sessions = self.sessions.values();
                if mutation!("hms/shared-derby", self.options.single_process, false)
                    && sessions.any(|other| other.client != client)
                {
                    return ctx.close(conn);
                }
                self.trx_last += 1;
                let trx = Trx(self.trx_last);
                let session = Session { client, trx, waits: None, is_left: false };
                self.sessions.insert(conn, session);
                ctx.work(self.options.statement_work.times(LOGIN_STATEMENTS));
                ctx.send::<MySql>(conn, Packet::Handshake);
            }
            ConnEvent::Message(slot) => match ctx.take::<MySql>(slot) {
                Packet::Query(statement, count) => {
                    let halves = if statement == Statement::Set { 1 } else { 2 }; // as measured
                    let halves = halves * u64::from(count) * self.slowness(ctx);
                    ctx.work(self.options.statement_work.scaled(halves, 2));
                    self.execute(conn, statement, ctx);
                }
                Packet::Dump { after, term } => self.on_dump(conn, (after, term), ctx),
                Packet::Ack(position) => self.on_ack(position, ctx),
                Packet::Standing(standby, reached) => {
                    self.on_standing(conn, standby.0, reached, ctx);
                }
                // Not what a source had sent before it was given up.
                Packet::Event(event) if self.sessions.contains_key(&conn) => {
                    self.on_fed(event, ctx)
                }
                Packet::Backup(asked) => self.on_backup(conn, &asked, ctx),
                Packet::Event(_) | Packet::Handshake | Packet::Reply(_) | Packet::Diverged(_) => {}
            },
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.on_left(conn, ctx),
            ConnEvent::Connected | ConnEvent::Drained => {}
        }
    }

    /// A client is gone. While its statement waits for a lock nobody looks at the connection, and
    /// what the transaction has locked before stays locked.
    fn on_left(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        match self
            .sessions
            .get_mut(&conn)
            .filter(|session| mutation!("rdbms/instant-disconnect", session.waits.is_some(), false))
        {
            Some(session) => session.is_left = true,
            None => self.ends_session(conn, ctx),
        }
    }

    /// A session ends, and its transaction with it unless that is being committed.
    pub(super) fn ends_session(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.dumps.retain(|dump| *dump != conn);
        self.binlog.left(conn);
        self.on_copy_gone(conn);
        let Some(session) = self.sessions.remove(&conn) else { return };
        if let Some((_, limit)) = session.waits {
            ctx.cancel(limit);
        }
        if !self.commits.has(session.trx) && !self.orders(session.trx) {
            self.end(session.trx, false);
        }
    }

    /// Ends a transaction; those who waited for its locks go on.
    pub(super) fn end(&mut self, trx: Trx, commits: bool) {
        let granted = self.store.end(trx, commits);
        self.resumed.extend(granted);
    }

    pub(super) fn reply(&mut self, conn: Option<Conn>, reply: Reply, ctx: &mut Ctx<'_>) {
        if let Some(conn) = conn.filter(|conn| self.sessions.contains_key(conn)) {
            ctx.send_gated::<MySql>(conn, Packet::Reply(reply), WRITABLE);
        }
    }

    fn execute(&mut self, conn: Conn, statement: Statement, ctx: &mut Ctx<'_>) {
        let Some(Session { trx, .. }) = self.sessions.get(&conn).copied() else { return };
        let reads =
            matches!(statement, Statement::Read(_) | Statement::Scan(..) | Statement::Stale(..));
        if self.writable && reads {
            let (resource, term) = (self.options.resource, Term(self.term));
            ctx.note(Fact::RoleServed { resource, term, position: Position(self.last) });
        }
        let reply = match statement {
            Statement::Ping | Statement::Set => Reply::Done,
            Statement::Status => {
                let standbys = self.postgres.iter().flat_map(|it| it.standbys.streaming());
                Reply::Status(Status {
                    writable: self.writable,
                    stands_down: self.standing.stands_down,
                    term: self.term,
                    source: self.standing.source,
                    hears_source: self.hears_source(),
                    received: self.received(),
                    applied: self.last,
                    diverged: self.is_cut_back(),
                    standbys: standbys.collect(),
                    ready: self.postgres.iter().flat_map(|it| it.standbys.ready()).collect(),
                })
            }
            Statement::Promote => {
                self.promote(ctx);
                Reply::Done
            }
            Statement::PurgeRelayLog => {
                self.purge_relay();
                Reply::Done
            }
            Statement::Follow(source) => {
                self.follow_another(source, ctx);
                Reply::Done
            }
            Statement::StandDown => {
                self.demote(None);
                Reply::Done
            }
            Statement::Clone(source) => {
                self.become_copy(source, ctx);
                Reply::Done
            }
            Statement::WaitFor(names) => {
                self.wait_for(names, ctx);
                Reply::Done
            }
            Statement::FlushLogs => {
                self.rotate(ctx);
                Reply::Done
            }
            Statement::Read(row) => Reply::Found(self.store.read(trx, row)),
            Statement::Scan(from, limit) => {
                let rows = self.store.scan(from).take_while(|(row, _)| row.table == from.table);
                Reply::Rows(rows.take(limit as usize).collect())
            }
            Statement::Stale(table, span) => {
                let now = ctx.now().wall.as_nanos();
                let rows = self.store.scan(Row { table, id: 0 });
                let rows = rows.take_while(|(row, _)| row.table == table);
                let is_old = |stamp: u64| span.as_nanos() < now.saturating_sub(stamp);
                Reply::Rows(rows.filter(|(_, stamp)| is_old(*stamp)).collect())
            }
            Statement::Lock(_)
            | Statement::Insert(..)
            | Statement::Put(..)
            | Statement::Stamp(_)
            | Statement::Delete(_)
                if !self.takes_writes() =>
            {
                Reply::Failed(SqlError::ReadOnly)
            }
            Statement::Lock(row)
            | Statement::Insert(row, _)
            | Statement::Put(row, _)
            | Statement::Stamp(row)
            | Statement::Delete(row)
                if mutation!("rdbms/no-row-locks", !self.store.lock(trx, row), false) =>
            {
                let limit = ctx.arm(self.options.lock_wait, Tag::with(LOCK_WAIT, trx.0));
                let session = self.sessions.get_mut(&conn).expect("it asked");
                session.waits = Some((statement, limit));
                return;
            }
            Statement::Lock(row) => Reply::Found(self.store.read(trx, row)),
            Statement::Insert(row, content) => match self.store.read(trx, row) {
                Some(_) => Reply::Failed(SqlError::DuplicateEntry),
                None => {
                    self.store.change(trx, row, Some(content));
                    Reply::Done
                }
            },
            Statement::Put(row, content) => {
                self.store.change(trx, row, Some(content));
                Reply::Done
            }
            Statement::Stamp(row) => {
                self.store.change(trx, row, Some(ctx.now().wall.as_nanos()));
                Reply::Done
            }
            Statement::Delete(row) => {
                self.store.change(trx, row, None);
                Reply::Done
            }
            Statement::Commit if !self.store.changes(trx).is_empty() && !self.takes_writes() => {
                self.end(trx, false);
                Reply::Failed(SqlError::ReadOnly)
            }
            Statement::Commit if !self.store.changes(trx).is_empty() => {
                return self.commit(Some(conn), trx, ctx);
            }
            Statement::Commit | Statement::Rollback => {
                self.end(trx, false);
                Reply::Done
            }
        };
        self.reply(Some(conn), reply, ctx);
    }

    fn session_of(&self, trx: Trx) -> Option<Conn> {
        let mut sessions = self.sessions.iter();
        sessions.find(|(_, session)| session.trx == trx).map(|(conn, _)| *conn)
    }

    /// A transaction has the lock that it waited for.
    fn resume(&mut self, trx: Trx, ctx: &mut Ctx<'_>) {
        let Some(conn) = self.session_of(trx) else { return self.end(trx, false) };
        let Some(session) = self.sessions.get_mut(&conn) else { return };
        let (waited, is_left) = (session.waits.take(), session.is_left);
        if let Some((statement, limit)) = waited {
            ctx.cancel(limit);
            match is_left {
                true => self.ends_session(conn, ctx),
                false => self.execute(conn, statement, ctx),
            }
        }
    }

    fn gives_lock_up(&mut self, trx: Trx, ctx: &mut Ctx<'_>) {
        let Some(conn) = self.session_of(trx) else { return };
        if let Some(session) = self.sessions.get_mut(&conn) {
            session.waits = None;
        }
        // Upstream rolls the statement back alone; its caller then rolls back all.
        self.end(trx, false);
        if self.sessions.get(&conn).is_some_and(|session| session.is_left) {
            return self.ends_session(conn, ctx);
        }
        self.reply(Some(conn), Reply::Failed(SqlError::LockWaitTimeout), ctx);
    }
}
