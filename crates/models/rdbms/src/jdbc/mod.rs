//! A JDBC connection pool: borrowing, validation and replacement of connections.
//!
//! Follows HikariCP 2.6 to 4.0 (`HikariPool`, `ConcurrentBag`), MariaDB Connector/J's `sequential`
//! mode and pgjdbc's `MultiHostChooser`. The housekeeper's idle timeout is not modelled, and an
//! expired idle connection is replaced only when it is next borrowed.

pub mod driver;
#[cfg(test)]
mod tests;
pub mod wire;

use std::collections::VecDeque;

use driver::Driver;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;
use wire::{MySql, Packet, Reply, Statement};

/// `aliveBypassWindowMs`: a connection used this recently is not validated.
const ALIVE_BYPASS: SimDuration = SimDuration::from_millis(500);
/// `validationTimeout`
const VALIDATION: SimDuration = SimDuration::from_secs(5);
/// `PoolEntryCreator`'s initial backoff. It grows by 50% per failure.
const BACKOFF: SimDuration = SimDuration::from_millis(250);
const BACKOFF_MAX: SimDuration = SimDuration::from_secs(10);
/// `hostRecheckSeconds`
const HOST_RECHECK: SimDuration = SimDuration::from_secs(10);

const LIFETIME: Purpose = Purpose::named("connection-pool/lifetime");

const ADDER: u32 = 0;
const VALIDATION_TIMER: u32 = 1;
const BORROW_TIMER: u32 = 2;
const READ_TIMER: u32 = 3;

/// Tag arguments of `ADDER` timers.
const SLEPT: u64 = 0;
const CONNECT_TIMED_OUT: u64 = 1;
const LOGGED_IN: u64 = 2;

#[derive(Clone, Debug)]
pub struct PoolOptions {
    /// The servers in the JDBC URL, tried in order.
    pub servers: Vec<(ProcessId, Port)>,
    /// `maximumPoolSize`, which is also the minimum idle count.
    pub size: usize,
    /// `connectionTimeout`: how long a borrower waits.
    pub patience: SimDuration,
    /// CPU time of a connect attempt, spent before the connection is added or the backoff starts.
    pub attempt_work: SimDuration,
    /// `maxLifetime`, reduced at random by up to 2.5% per connection. Zero means unlimited.
    pub lifetime: SimDuration,
    /// The driver's timeouts.
    pub driver: Driver,
    /// The first of the `Pool::TIMER_KINDS` tag kinds reserved for the pool.
    pub base_kind: u32,
}

/// A borrower's id, chosen by the owning process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ticket(pub u64);

/// A notification from the pool to its owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PoolEvent {
    /// The borrower has this connection until it releases it.
    Connection(Ticket, Conn),
    /// The connection skipped validation but is broken, so its first statement fails.
    Broken(Ticket),
    /// A statement timed out. The database may still execute it.
    Silent(Ticket),
    /// No connection became available within `connectionTimeout`.
    Nothing(Ticket),
}

/// The one thread that adds connections.
#[derive(Clone, Copy, Debug)]
enum Adder {
    Idle,
    /// Connecting or logging in to the server at index `server`.
    Connecting {
        conn: Conn,
        server: usize,
        backoff: SimDuration,
        timeout: Timer,
    },
    Sleeping {
        backoff: SimDuration,
    },
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    number: u64,
    conn: Conn,
    /// When `maxLifetime` expires.
    until: Monotonic,
}

#[derive(Clone, Copy, Debug)]
struct Waiter {
    ticket: Ticket,
    /// The connection that this thread last released.
    last: Option<Conn>,
    timeout: Timer,
    /// The connection being validated for this borrower.
    validation: Option<(Entry, Timer)>,
}

#[derive(Clone, Copy, Debug)]
struct InUse {
    entry: Entry,
    by: Ticket,
    /// The `SO_TIMEOUT` timer of the statement in flight.
    read: Timer,
    /// The connection returns to the pool once its rollback completes.
    rolling_back: bool,
}

#[derive(Clone, Copy, Debug)]
struct Idle {
    entry: Entry,
    used: Monotonic,
    /// Detected only when the connection is next used.
    is_broken: bool,
}

/// A HikariCP connection pool.
#[derive(Clone, Debug)]
pub struct Pool {
    options: PoolOptions,
    idle: Vec<Idle>,
    lent: Vec<InUse>,
    waiting: VecDeque<Waiter>,
    adder: Adder,
    /// `GlobalHostStatusTracker`: the servers that failed the search for a primary, and when.
    skipped_servers: Vec<(usize, Monotonic)>,
    events: VecDeque<PoolEvent>,
    /// The number of connections created so far.
    created: u64,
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
            adder: Adder::Idle,
            skipped_servers: Vec::new(),
            events: VecDeque::new(),
            created: 0,
        }
    }

    /// Starts filling the pool.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.fill(ctx);
    }

    /// `checkFailFast`: whether the first connect attempt succeeded, or `None` while it is in
    /// progress.
    pub const fn has_started(&self) -> Option<bool> {
        match (self.created, self.adder) {
            (1.., _) => Some(true),
            (0, Adder::Sleeping { .. }) => Some(false),
            (0, Adder::Idle | Adder::Connecting { .. }) => None,
        }
    }

    /// Pops the next notification.
    pub fn next_event(&mut self) -> Option<PoolEvent> {
        self.events.pop_front()
    }

    fn tag(&self, kind: u32, arg: u64) -> Tag {
        Tag::with(self.options.base_kind + kind, arg)
    }

    /// `getConnection`. `last` is the thread's previous connection. The result arrives through
    /// `next_event`.
    pub fn borrow(&mut self, ticket: Ticket, last: Option<Conn>, ctx: &mut Ctx<'_>) {
        let timeout = ctx.arm(self.options.patience, self.tag(BORROW_TIMER, ticket.0));
        self.waiting.push_back(Waiter { ticket, last, timeout, validation: None });
        self.serve(ctx);
        self.fill(ctx);
    }

    /// Sends a statement that represents `count` of the application's.
    pub fn execute(&mut self, conn: Conn, (statement, count): (Statement, u16), ctx: &mut Ctx<'_>) {
        ctx.send::<MySql>(conn, Packet::Query(statement, count));
        let (timeout, kind) = (self.options.driver.read_max, self.options.base_kind + READ_TIMER);
        let lent = self.lent.iter_mut().find(|lent| lent.entry.conn == conn);
        if let Some(lent) =
            lent.filter(|_| mutation!("hms/no-socket-timeout", timeout != SimDuration::MAX, false))
        {
            lent.read = ctx.arm(timeout, Tag::with(kind, lent.entry.number));
        }
    }

    /// Returns a connection whose transaction has ended.
    pub fn release(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        if let Some(at) = self.lent.iter().position(|lent| lent.entry.conn == conn) {
            let entry = self.lent.remove(at).entry;
            self.idle.push(Idle { entry, used: ctx.now().monotonic, is_broken: false });
        }
        self.serve(ctx);
    }

    /// Rolls back after a rejected statement, then releases the connection. It stays in the pool
    /// even if its server rejects every statement.
    pub fn roll_back(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        if let Some(lent) = self.lent.iter_mut().find(|lent| lent.entry.conn == conn) {
            lent.rolling_back = true;
            self.execute(conn, (Statement::Rollback, 1), ctx);
        }
    }

    /// Closes a borrowed connection that is broken or in an unknown state. Data already sent still
    /// arrives if the server becomes reachable in time.
    pub fn evict(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.lent.retain(|lent| lent.entry.conn != conn);
        ctx.close(conn);
        self.fill(ctx);
    }

    /// `ConcurrentBag.borrow`: prefers the thread's previous connection, then the oldest.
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

    /// Gives idle connections to waiting borrowers, validating those not used recently.
    fn serve(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        while let Some(next) = self.waiting.iter().position(|waiting| waiting.validation.is_none())
            && let Some(Idle { entry, used, is_broken }) = self.take_idle(self.waiting[next].last)
        {
            let is_tested = ALIVE_BYPASS < now.since(used);
            if entry.until <= now || is_broken && is_tested {
                self.evict(entry.conn, ctx);
            } else if is_tested {
                ctx.send::<MySql>(entry.conn, Packet::Query(Statement::Ping, 1));
                let timeout =
                    ctx.arm(VALIDATION, self.tag(VALIDATION_TIMER, self.waiting[next].ticket.0));
                self.waiting[next].validation = Some((entry, timeout));
            } else {
                let waiting = self.waiting.remove(next).expect("the call is pending");
                if is_broken {
                    ctx.cancel(waiting.timeout);
                    self.events.push_back(PoolEvent::Broken(waiting.ticket));
                    self.evict(entry.conn, ctx);
                } else {
                    self.lend(waiting, entry, ctx);
                }
            }
        }
    }

    fn lend(&mut self, waiting: Waiter, entry: Entry, ctx: &mut Ctx<'_>) {
        ctx.cancel(waiting.timeout);
        let (by, read) = (waiting.ticket, Timer::NONE);
        self.lent.push(InUse { entry, by, read, rolling_back: false });
        self.events.push_back(PoolEvent::Connection(by, entry.conn));
    }

    /// `fillPool`, one connection after another.
    fn fill(&mut self, ctx: &mut Ctx<'_>) {
        let tested = self.waiting.iter().filter(|waiting| waiting.validation.is_some()).count();
        let is_full = self.options.size <= self.idle.len() + self.lent.len() + tested;
        if matches!(self.adder, Adder::Idle) && !is_full {
            self.attempt(BACKOFF, ctx);
        }
    }

    /// Starts a connect attempt, skipping recently failed servers unless all have failed.
    fn attempt(&mut self, backoff: SimDuration, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        self.skipped_servers.retain(|(_, at)| now.since(*at) < HOST_RECHECK);
        if self.skipped_servers.len() == self.options.servers.len() {
            self.skipped_servers.clear();
        }
        self.connect(0, backoff, ctx);
    }

    fn connect(&mut self, mut server: usize, backoff: SimDuration, ctx: &mut Ctx<'_>) {
        while self.skipped_servers.iter().any(|(other, _)| *other == server) {
            server += 1;
        }
        let Some((process, port)) = self.options.servers.get(server).copied() else {
            self.adder = Adder::Sleeping { backoff };
            let work = ctx.stretched(self.options.attempt_work);
            ctx.arm(work + backoff, self.tag(ADDER, SLEPT));
            return;
        };
        let conn = ctx.connect_by_name::<MySql>(process, port);
        let timeout = ctx.arm(self.options.driver.connect_max, self.tag(ADDER, CONNECT_TIMED_OUT));
        self.adder = Adder::Connecting { conn, server, backoff, timeout };
    }

    fn on_connect_failed(&mut self, ctx: &mut Ctx<'_>) {
        if let Adder::Connecting { server, backoff, timeout, .. } = self.adder {
            ctx.cancel(timeout);
            if self.options.driver.seeks_primary {
                self.skipped_servers.push((server, ctx.now().monotonic));
            }
            self.connect(server + 1, backoff, ctx);
        }
    }

    /// Adds a connection after a successful login.
    fn add(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.created += 1;
        let now = ctx.now().monotonic;
        let word = ctx.random(LIFETIME, self.created).first();
        let max_lifetime = self.options.lifetime;
        let until = match max_lifetime.is_zero() {
            true => now.after(SimDuration::MAX),
            false => now
                .after(max_lifetime - uniform(SimDuration::ZERO, max_lifetime.scaled(1, 40), word)),
        };
        let entry = Entry { number: self.created, conn, until };
        self.idle.push(Idle { entry, used: now, is_broken: false });
        self.adder = Adder::Idle;
        self.serve(ctx);
        self.fill(ctx);
    }

    /// Handles a connection event. Returns `false` if the connection is not the pool's or its
    /// borrower must handle the event.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let [greeting, login] = [CONNECT_TIMED_OUT, LOGGED_IN].map(|end| self.tag(ADDER, end));
        if let Adder::Connecting { conn: new, timeout, .. } = &mut self.adder
            && *new == conn
        {
            match event {
                ConnEvent::Connected => {
                    ctx.cancel(*timeout);
                    *timeout = ctx.arm(self.options.driver.greet_max, greeting);
                }
                ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
                ConnEvent::Message(slot) => {
                    let packet = ctx.take::<MySql>(slot);
                    ctx.cancel(*timeout);
                    if packet == Packet::Handshake && self.options.driver.seeks_primary {
                        ctx.send::<MySql>(conn, Packet::Query(Statement::Status, 1));
                        *timeout = ctx.arm(self.options.driver.read_max, greeting);
                    } else if matches!(packet,
                        Packet::Reply(Reply::Status(status)) if !status.writable)
                    {
                        ctx.close(conn);
                        self.on_connect_failed(ctx);
                    } else {
                        let work = ctx.stretched(self.options.attempt_work);
                        *timeout = ctx.arm(work, login);
                    }
                }
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => self.on_connect_failed(ctx),
            }
            return true;
        }
        let is_tested = |waiting: &Waiter| {
            waiting.validation.is_some_and(|(validation, _)| validation.conn == conn)
        };
        if let Some(at) = self.waiting.iter().position(is_tested) {
            match event {
                ConnEvent::Message(slot) => {
                    ctx.discard(slot);
                    let waiting = self.waiting.remove(at).expect("the call is pending");
                    if let Some((entry, timeout)) = waiting.validation {
                        ctx.cancel(timeout);
                        self.lend(waiting, entry, ctx);
                    }
                }
                ConnEvent::Drained | ConnEvent::Connected | ConnEvent::Accepted { .. } => {}
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => self.on_validation_failed(at, ctx),
            }
            return true;
        }
        let Some(idle) = self.idle.iter_mut().find(|idle| idle.entry.conn == conn) else {
            return self.on_borrowed_connection(conn, event, ctx);
        };
        idle.is_broken |= event != ConnEvent::Drained;
        true
    }

    /// Leaves events on a borrowed connection to the borrower, except during a rollback.
    fn on_borrowed_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let mut lent = self.lent.iter().filter(|_| event != ConnEvent::Drained);
        let Some(lent) = lent.find(|lent| lent.entry.conn == conn) else { return false };
        ctx.cancel(lent.read);
        if !lent.rolling_back {
            return false;
        }
        match event {
            ConnEvent::Message(slot) => {
                ctx.discard(slot);
                self.release(conn, ctx);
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

    fn on_read_timeout(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        match self.lent.iter().find(|lent| lent.entry.number == number).copied() {
            Some(lent) if lent.rolling_back => self.evict(lent.entry.conn, ctx),
            Some(lent) => self.events.push_back(PoolEvent::Silent(lent.by)),
            None => {}
        }
    }

    fn on_validation_failed(&mut self, at: usize, ctx: &mut Ctx<'_>) {
        if let Some((entry, timeout)) = self.waiting[at].validation.take() {
            ctx.cancel(timeout);
            ctx.abort(entry.conn);
        }
        self.serve(ctx);
        self.fill(ctx);
    }

    /// Handles a timer. Returns `false` if it is not the pool's.
    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let Some(kind) = tag.kind.checked_sub(self.options.base_kind) else { return false };
        let of_ticket = |waiting: &Waiter| waiting.ticket.0 == tag.arg;
        match kind {
            ADDER => match self.adder {
                Adder::Sleeping { backoff } => {
                    self.attempt(
                        mutation!(
                            "hms/no-pool-backoff",
                            backoff.scaled(3, 2).min(BACKOFF_MAX),
                            backoff
                        ),
                        ctx,
                    );
                }
                Adder::Connecting { conn, .. } if tag.arg == LOGGED_IN => self.add(conn, ctx),
                Adder::Connecting { conn, .. } if tag.arg == CONNECT_TIMED_OUT => {
                    ctx.abort(conn);
                    self.on_connect_failed(ctx);
                }
                // a previous pool's backoff timer
                Adder::Connecting { .. } | Adder::Idle => {}
            },
            VALIDATION_TIMER => {
                if let Some(at) = self.waiting.iter().position(of_ticket) {
                    self.on_validation_failed(at, ctx);
                }
            }
            BORROW_TIMER => {
                if let Some(at) = self.waiting.iter().position(of_ticket) {
                    let waiting = self.waiting.remove(at).expect("the call is pending");
                    if let Some((entry, timeout)) = waiting.validation {
                        ctx.cancel(timeout);
                        ctx.abort(entry.conn);
                    }
                    self.events.push_back(PoolEvent::Nothing(waiting.ticket));
                }
            }
            READ_TIMER => self.on_read_timeout(tag.arg, ctx),
            _ => return false,
        }
        true
    }

    /// The display name of a pool timer.
    pub const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.options.base_kind) {
            Some(ADDER) if tag.arg == LOGGED_IN => Some("database login"),
            Some(ADDER) => Some("connection pool back-off"),
            Some(VALIDATION_TIMER) => Some("connection test time-out"),
            Some(BORROW_TIMER) => Some("connection pool time-out"),
            Some(READ_TIMER) => Some("database read time-out"),
            Some(_) | None => None,
        }
    }
}
