//! JDBC: a pool of connections to a database, as a daemon uses one.
//!
//! Here: lending, testing and replacing connections; how long each takes and waits.
//! Never here: what a statement means; what a daemon does when one fails.
//! Modelled on: HikariCP 2.6 to 4.0 `HikariPool`, `ConcurrentBag`; MariaDB Connector/J with several
//! addresses (`sequential`); pgjdbc `MultiHostChooser`.
//! Left out: the housekeeper's idle time-out; a connection that has grown old while nobody used it
//! is replaced when somebody is to get it.

pub mod driver;
#[cfg(test)]
mod tests;
pub mod wire;

use std::collections::VecDeque;

use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;
use driver::Driver;
use wire::{MySql, Packet, Reply, Statement};

/// `aliveBypassWindowMs`: a connection that was used so lately is lent without a test.
const ALIVE_BYPASS: SimDuration = SimDuration::from_millis(500);
/// `validationTimeout`
const VALIDATION: SimDuration = SimDuration::from_secs(5);
/// `PoolEntryCreator`: slept after the first failure; half as much again after each other one.
const BACKOFF: SimDuration = SimDuration::from_millis(250);
const BACKOFF_MAX: SimDuration = SimDuration::from_secs(10);
/// `hostRecheckSeconds`
const HOST_RECHECK: SimDuration = SimDuration::from_secs(10);

const LIFETIME: Purpose = Purpose::named("connection-pool/lifetime");

const ADDER: u32 = 0;
const TEST: u32 = 1;
const PATIENCE: u32 = 2;
const READ: u32 = 3;

/// Arguments of [`ADDER`].
const SLEPT: u64 = 0;
const UNANSWERED: u64 = 1;
const LOGGED_IN: u64 = 2;

/// What a pool is made with.
#[derive(Clone, Debug)]
pub struct PoolOptions {
    /// The servers of the JDBC address, tried in this order.
    pub servers: Vec<(ProcessId, Port)>,
    /// `maximumPoolSize`, and as many idle ones.
    pub size: usize,
    /// `connectionTimeout`: how long somebody waits for a connection.
    pub patience: SimDuration,
    /// Work of an attempt to connect; behind it comes the connection, or the sleep.
    pub attempt_work: SimDuration,
    /// `maxLifetime`: connections are replaced when they are so old, up to a fortieth sooner; zero:
    /// they are not.
    pub lifetime: SimDuration,
    /// How long a server is waited for.
    pub driver: Driver,
    /// The first of [`Pool::TIMER_KINDS`] tag kinds that belong to it.
    pub base_kind: u32,
}

/// Somebody who asked for a connection; its numbers are the daemon's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ticket(pub u64);

/// What the daemon is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lent {
    /// A connection, until it is given back.
    Connection(Ticket, Conn),
    /// One that was used lately and has broken since: the first statement fails.
    Broken(Ticket),
    /// The database has not answered a statement in time, and may yet carry it out.
    Silent(Ticket),
    /// None came in time.
    Nothing(Ticket),
}

/// The one thread that adds connections.
#[derive(Clone, Copy, Debug)]
enum Adder {
    Rests,
    /// To the n-th server; it has not logged in yet.
    Connects {
        conn: Conn,
        server: usize,
        backoff: SimDuration,
        limit: Timer,
    },
    Sleeps {
        backoff: SimDuration,
    },
}

/// A connection of the pool.
#[derive(Clone, Copy, Debug)]
struct Entry {
    number: u64,
    conn: Conn,
    /// When it is too old.
    until: Monotonic,
}

#[derive(Clone, Copy, Debug)]
struct Waiting {
    ticket: Ticket,
    /// What its thread has given back last.
    last: Option<Conn>,
    limit: Timer,
    /// The connection that is tested for it.
    test: Option<(Entry, Timer)>,
}

/// A connection that somebody uses.
#[derive(Clone, Copy, Debug)]
struct InUse {
    entry: Entry,
    by: Ticket,
    /// `SO_TIMEOUT` of the statement that is under way.
    read: Timer,
    /// Its user has had enough of it, and its transaction is rolled back.
    returns: bool,
}

/// A connection that nobody uses.
#[derive(Clone, Copy, Debug)]
struct Idle {
    entry: Entry,
    used: Monotonic,
    /// Which shows when somebody uses it.
    is_broken: bool,
}

/// The pool.
#[derive(Clone, Debug)]
pub struct Pool {
    options: PoolOptions,
    idle: Vec<Idle>,
    lent: Vec<InUse>,
    waiting: VecDeque<Waiting>,
    adder: Adder,
    /// `GlobalHostStatusTracker`: where and when a driver has sought the primary in vain.
    passed_over: Vec<(usize, Monotonic)>,
    told: VecDeque<Lent>,
    /// How many connections it has made.
    made: u64,
}

impl Pool {
    /// Tag kinds that belong to one pool.
    pub const TIMER_KINDS: u32 = 4;

    /// An empty pool; [`Pool::start`] fills it.
    pub const fn new(options: PoolOptions) -> Pool {
        Pool {
            options,
            idle: Vec::new(),
            lent: Vec::new(),
            waiting: VecDeque::new(),
            adder: Adder::Rests,
            passed_over: Vec::new(),
            told: VecDeque::new(),
            made: 0,
        }
    }

    /// Begins to fill it.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.fill(ctx);
    }

    /// `checkFailFast`: whether its first attempt has led to a connection; none: it is under way.
    pub const fn has_started(&self) -> Option<bool> {
        match (self.made, self.adder) {
            (1.., _) => Some(true),
            (0, Adder::Sleeps { .. }) => Some(false),
            (0, Adder::Rests | Adder::Connects { .. }) => None,
        }
    }

    /// What the daemon has not heard yet.
    pub fn told(&mut self) -> Option<Lent> {
        self.told.pop_front()
    }

    fn tag(&self, kind: u32, arg: u64) -> Tag {
        Tag::with(self.options.base_kind + kind, arg)
    }

    /// `getConnection` of a thread that has had `last` before: [`Pool::told`] says how it ends.
    pub fn borrow(&mut self, ticket: Ticket, last: Option<Conn>, ctx: &mut Ctx<'_>) {
        let limit = ctx.arm(self.options.patience, self.tag(PATIENCE, ticket.0));
        self.waiting.push_back(Waiting { ticket, last, limit, test: None });
        self.serve(ctx);
        self.fill(ctx);
    }

    /// Sends a statement that stands for so many.
    pub fn ask(&mut self, conn: Conn, (statement, count): (Statement, u16), ctx: &mut Ctx<'_>) {
        ctx.send::<MySql>(conn, Packet::Query(statement, count));
        let (limit, kind) = (self.options.driver.read_max, self.options.base_kind + READ);
        let lent = self.lent.iter_mut().find(|lent| lent.entry.conn == conn);
        if let Some(lent) =
            lent.filter(|_| mutation!("hms/no-socket-timeout", limit != SimDuration::MAX, false))
        {
            lent.read = ctx.arm(limit, Tag::with(kind, lent.entry.number));
        }
    }

    /// A connection is given back, its transaction ended.
    pub fn give_back(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        if let Some(at) = self.lent.iter().position(|lent| lent.entry.conn == conn) {
            let entry = self.lent.remove(at).entry;
            self.idle.push(Idle { entry, used: ctx.now().monotonic, is_broken: false });
        }
        self.serve(ctx);
    }

    /// The same after a statement that the database refused: its connection is as good as before,
    /// be it to a server that refuses all of them.
    pub fn roll_back(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        if let Some(lent) = self.lent.iter_mut().find(|lent| lent.entry.conn == conn) {
            lent.returns = true;
            self.ask(conn, (Statement::Rollback, 1), ctx);
        }
    }

    /// A lent connection broke, or is in a state that nobody knows. What was sent over it still
    /// arrives, if the server's host can be reached in time.
    pub fn evict(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.lent.retain(|lent| lent.entry.conn != conn);
        ctx.close(conn);
        self.fill(ctx);
    }

    /// `ConcurrentBag.borrow`: the thread's own, or else the first that was made.
    fn take_idle(&mut self, last: Option<Conn>) -> Option<Idle> {
        let rank = |idle: &Idle| {
            (
                mutation!("hms/no-connection-affinity", Some(idle.entry.conn) != last, true),
                idle.entry.number,
            )
        };
        let (at, _) = self.idle.iter().enumerate().min_by_key(|(_, idle)| rank(idle))?;
        Some(self.idle.swap_remove(at))
    }

    /// Lends idle connections to those who wait; one that has rested is tested.
    fn serve(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        while let Some(next) = self.waiting.iter().position(|waiting| waiting.test.is_none())
            && let Some(Idle { entry, used, is_broken }) = self.take_idle(self.waiting[next].last)
        {
            let is_tested = ALIVE_BYPASS < now.since(used);
            if entry.until <= now || is_broken && is_tested {
                self.evict(entry.conn, ctx);
            } else if is_tested {
                ctx.send::<MySql>(entry.conn, Packet::Query(Statement::Ping, 1));
                let limit = ctx.arm(VALIDATION, self.tag(TEST, self.waiting[next].ticket.0));
                self.waiting[next].test = Some((entry, limit));
            } else {
                let waiting = self.waiting.remove(next).expect("it was just there");
                if is_broken {
                    ctx.cancel(waiting.limit);
                    self.told.push_back(Lent::Broken(waiting.ticket));
                    self.evict(entry.conn, ctx);
                } else {
                    self.lend(waiting, entry, ctx);
                }
            }
        }
    }

    fn lend(&mut self, waiting: Waiting, entry: Entry, ctx: &mut Ctx<'_>) {
        ctx.cancel(waiting.limit);
        let (by, read) = (waiting.ticket, Timer::NONE);
        self.lent.push(InUse { entry, by, read, returns: false });
        self.told.push_back(Lent::Connection(by, entry.conn));
    }

    /// `fillPool`, one connection after another.
    fn fill(&mut self, ctx: &mut Ctx<'_>) {
        let tested = self.waiting.iter().filter(|waiting| waiting.test.is_some()).count();
        let is_full = self.options.size <= self.idle.len() + self.lent.len() + tested;
        if matches!(self.adder, Adder::Rests) && !is_full {
            self.attempt(BACKOFF, ctx);
        }
    }

    /// Servers that were of no use lately are left out, unless all were.
    fn attempt(&mut self, backoff: SimDuration, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        self.passed_over.retain(|(_, at)| now.since(*at) < HOST_RECHECK);
        if self.passed_over.len() == self.options.servers.len() {
            self.passed_over.clear();
        }
        self.connect(0, backoff, ctx);
    }

    fn connect(&mut self, mut server: usize, backoff: SimDuration, ctx: &mut Ctx<'_>) {
        while self.passed_over.iter().any(|(other, _)| *other == server) {
            server += 1;
        }
        let Some((process, port)) = self.options.servers.get(server).copied() else {
            self.adder = Adder::Sleeps { backoff };
            let work = ctx.stretched(self.options.attempt_work);
            ctx.arm(work + backoff, self.tag(ADDER, SLEPT));
            return;
        };
        let conn = ctx.connect::<MySql>(process, port);
        let limit = ctx.arm(self.options.driver.connect_max, self.tag(ADDER, UNANSWERED));
        self.adder = Adder::Connects { conn, server, backoff, limit };
    }

    fn fails_to_connect(&mut self, ctx: &mut Ctx<'_>) {
        if let Adder::Connects { server, backoff, limit, .. } = self.adder {
            ctx.cancel(limit);
            if self.options.driver.seeks_primary {
                self.passed_over.push((server, ctx.now().monotonic));
            }
            self.connect(server + 1, backoff, ctx);
        }
    }

    /// The driver has logged in.
    fn add(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.made += 1;
        let now = ctx.now().monotonic;
        let word = ctx.dice(LIFETIME, self.made).first();
        let most = self.options.lifetime;
        let until = match most.is_zero() {
            true => now.after(SimDuration::MAX),
            false => now.after(most - uniform(SimDuration::ZERO, most.scaled(1, 40), word)),
        };
        let entry = Entry { number: self.made, conn, until };
        self.idle.push(Idle { entry, used: now, is_broken: false });
        self.adder = Adder::Rests;
        self.serve(ctx);
        self.fill(ctx);
    }

    /// What happened to a connection. False: it is not the pool's, or is lent.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let [greeting, login] = [UNANSWERED, LOGGED_IN].map(|end| self.tag(ADDER, end));
        if let Adder::Connects { conn: new, limit, .. } = &mut self.adder
            && *new == conn
        {
            match event {
                ConnEvent::Connected => {
                    ctx.cancel(*limit);
                    *limit = ctx.arm(self.options.driver.greet_max, greeting);
                }
                ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
                ConnEvent::Message(slot) => {
                    let packet = ctx.take::<MySql>(slot);
                    ctx.cancel(*limit);
                    if packet == Packet::Handshake && self.options.driver.seeks_primary {
                        ctx.send::<MySql>(conn, Packet::Query(Statement::Status, 1));
                        *limit = ctx.arm(self.options.driver.read_max, greeting);
                    } else if matches!(packet, Packet::Reply(Reply::Status(it)) if !it.writable) {
                        ctx.close(conn);
                        self.fails_to_connect(ctx);
                    } else {
                        let work = ctx.stretched(self.options.attempt_work);
                        *limit = ctx.arm(work, login);
                    }
                }
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => self.fails_to_connect(ctx),
            }
            return true;
        }
        let is_tested = |waiting: &Waiting| waiting.test.is_some_and(|(test, _)| test.conn == conn);
        if let Some(at) = self.waiting.iter().position(is_tested) {
            match event {
                ConnEvent::Message(slot) => {
                    ctx.discard(slot);
                    let waiting = self.waiting.remove(at).expect("it was just there");
                    if let Some((entry, limit)) = waiting.test {
                        ctx.cancel(limit);
                        self.lend(waiting, entry, ctx);
                    }
                }
                ConnEvent::Drained | ConnEvent::Connected | ConnEvent::Accepted { .. } => {}
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => self.fails_its_test(at, ctx),
            }
            return true;
        }
        let Some(idle) = self.idle.iter_mut().find(|idle| idle.entry.conn == conn) else {
            return self.on_lent(conn, event, ctx);
        };
        idle.is_broken |= event != ConnEvent::Drained;
        true
    }

    /// What somebody uses is his, but for the end of a rollback.
    fn on_lent(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let mut lent = self.lent.iter().filter(|_| event != ConnEvent::Drained);
        let Some(lent) = lent.find(|lent| lent.entry.conn == conn) else { return false };
        ctx.cancel(lent.read);
        if !lent.returns {
            return false;
        }
        match event {
            ConnEvent::Message(slot) => {
                ctx.discard(slot);
                self.give_back(conn, ctx);
            }
            ConnEvent::Drained | ConnEvent::Connected | ConnEvent::Accepted { .. } => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.evict(conn, ctx),
        }
        true
    }

    /// The database has not answered in time.
    fn on_silence(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        match self.lent.iter().find(|lent| lent.entry.number == number).copied() {
            Some(lent) if lent.returns => self.evict(lent.entry.conn, ctx),
            Some(lent) => self.told.push_back(Lent::Silent(lent.by)),
            None => {}
        }
    }

    fn fails_its_test(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        if let Some((entry, limit)) = self.waiting[at].test.take() {
            ctx.cancel(limit);
            ctx.abort(entry.conn);
        }
        self.serve(ctx);
        self.fill(ctx);
    }

    /// A timer went off. False: it is not the pool's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let Some(kind) = tag.kind.checked_sub(self.options.base_kind) else { return false };
        let of_ticket = |waiting: &Waiting| waiting.ticket.0 == tag.arg;
        match kind {
            ADDER => match self.adder {
                Adder::Sleeps { backoff } => {
                    self.attempt(
                        mutation!(
                            "hms/no-pool-backoff",
                            backoff.scaled(3, 2).min(BACKOFF_MAX),
                            backoff
                        ),
                        ctx,
                    );
                }
                Adder::Connects { conn, .. } if tag.arg == LOGGED_IN => self.add(conn, ctx),
                Adder::Connects { conn, .. } if tag.arg == UNANSWERED => {
                    ctx.abort(conn);
                    self.fails_to_connect(ctx);
                }
                Adder::Connects { .. } | Adder::Rests => {} // the back-off of a pool before it
            },
            TEST => {
                if let Some(at) = self.waiting.iter().position(of_ticket) {
                    self.fails_its_test(at, ctx);
                }
            }
            PATIENCE => {
                if let Some(at) = self.waiting.iter().position(of_ticket) {
                    let waiting = self.waiting.remove(at).expect("it was just there");
                    if let Some((entry, limit)) = waiting.test {
                        ctx.cancel(limit);
                        ctx.abort(entry.conn);
                    }
                    self.told.push_back(Lent::Nothing(waiting.ticket));
                }
            }
            READ => self.on_silence(tag.arg, ctx),
            _ => return false,
        }
        true
    }

    /// What its timers are called.
    pub const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind) {
            Some(ADDER) if tag.arg == LOGGED_IN => Some("database login"),
            Some(ADDER) => Some("connection pool back-off"),
            Some(TEST) => Some("connection test time-out"),
            Some(PATIENCE) => Some("connection pool time-out"),
            Some(READ) => Some("database read time-out"),
            Some(_) | None => None,
        }
    }
}
