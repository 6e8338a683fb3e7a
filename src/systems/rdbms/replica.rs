//! Replica: a server that copies another one, and what it takes to be promoted.
//!
//! Here: the stream of transactions, both ends; applying one after another.
//! Never here: who promotes (an operator, a manager).
//! Modelled on: MariaDB 10.11 `handle_slave_io`, `handle_slave_sql`, `mysql_binlog_send`; GTID
//! positions. What a replica has received and not applied is fetched again after a restart
//! (`relay_log_recovery`).
//! Left out: parallel apply; a chain of replicas.

use std::collections::VecDeque;

use super::api::{MYSQL_PORT, MySql, Packet, Transaction};
use super::commit::write;
use super::postgres::{Postgres, STATUS_INTERVAL};
use super::server::{APPLIED, APPLY, BINLOG, HEARTBEAT, Node, SOURCE};
use super::system;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::{exponential, uniform};
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::history::{Fact, Position};
use crate::mutation;

const FIRST_COPY: Purpose = Purpose::named("database/first-copy");
const APPLY_WORK: Purpose = Purpose::named("mysqld/apply-work");

const SET_UP_RETRY: SimDuration = SimDuration::from_secs(1);
/// `Repl_semi_sync_slave::kill_connection`: so long STOP SLAVE waits for a silent source. Measured
/// with 10.11.19.
const LEAVE_MAX: SimDuration = SimDuration::from_secs(2);

/// The copying side.
#[derive(Clone, Debug)]
pub(super) struct Replica {
    source: Option<Conn>,
    /// It has greeted.
    connected: bool,
    was_connected: bool,
    /// Connects that have failed since.
    failures: u64,
    /// It has been copied once.
    rested: bool,
    silence: Timer,
    /// The relay log beyond what is applied.
    relay: VecDeque<Transaction>,
    applying: bool,
    /// It copies nobody any more, and accepts writes once all is applied.
    promoted: bool,
    /// Its log was cut back: what it shows is not what it has.
    cut_back: bool,
}

impl Replica {
    pub(super) const fn new() -> Replica {
        Replica {
            source: None,
            connected: false,
            was_connected: false,
            failures: 0,
            rested: false,
            silence: Timer::NONE,
            relay: VecDeque::new(),
            applying: false,
            promoted: false,
            cut_back: false,
        }
    }
}

impl Node {
    pub(super) fn is_source(&self, conn: Conn) -> bool {
        self.replica.source == Some(conn)
    }

    /// Connects to its source.
    pub(super) fn follow(&mut self, ctx: &mut Ctx<'_>) {
        let Some(source) = self.standing.source.filter(|_| !self.replica.promoted) else { return };
        self.replica.source = Some(ctx.connect::<MySql>(source, MYSQL_PORT));
        self.hears(ctx);
    }

    /// A manager says whom it copies from now on.
    pub(super) fn follow_another(&mut self, source: ProcessId, ctx: &mut Ctx<'_>) {
        if !self.writable {
            (self.standing.source, self.standing.stands_down) = (Some(source), false);
            self.keep_standing(ctx);
            self.drop_source(ctx);
            self.replica.failures = 0;
            self.follow(ctx);
            self.apply_next(ctx);
        }
    }

    fn drop_source(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.replica.silence);
        self.replica.connected = false;
        if let Some(source) = self.replica.source.take() {
            ctx.abort(source);
        }
    }

    /// `connect_to_master` has failed, or its stream.
    fn try_later(&mut self, ctx: &mut Ctx<'_>) {
        // Who sets replication up waits until both servers run.
        let is_new = ctx.starts() == 1 && !self.replica.was_connected;
        let counts = !is_new && !self.replica.connected && self.options.copied_each.is_zero();
        self.replica.failures += u64::from(counts);
        self.drop_source(ctx);
        if counts && self.replica.failures == self.options.retry_count {
            let fields = [self.replica.failures, 0, 0, 0];
            return ctx.note(Fact::Noted { name: system::GIVES_UP.note(), fields });
        }
        let pause = if is_new { SET_UP_RETRY } else { self.options.connect_retry };
        self.replica.silence = ctx.arm(pause, Tag::new(SOURCE));
    }

    /// The source of one that is promoted has answered, or will not.
    fn has_left(&mut self, ctx: &mut Ctx<'_>) {
        self.drop_source(ctx);
        self.apply_next(ctx);
    }

    pub(super) const fn applies(&self) -> bool {
        self.replica.applying
    }

    pub(super) const fn forget_promotion(&mut self) {
        self.replica.promoted = false;
    }

    pub(super) fn forget_relay(&mut self) {
        self.replica.relay.clear();
    }

    /// All but the transaction that is being applied.
    pub(super) fn purge_relay(&mut self) {
        self.replica.relay.truncate(usize::from(self.replica.applying));
    }

    pub(super) const fn source(&self) -> Option<Conn> {
        if self.replica.connected { self.replica.source } else { None }
    }

    pub(super) const fn is_cut_back(&self) -> bool {
        self.replica.cut_back
    }

    /// Forgets what it received behind a position, and asks again after a while.
    pub(super) fn keep_up_to(&mut self, position: u64, ctx: &mut Ctx<'_>) {
        self.replica.relay.retain(|event| event.position <= position);
        self.drop_source(ctx);
        self.replica.silence = ctx.arm(self.options.connect_retry, Tag::new(SOURCE));
    }

    fn hears(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(&mut self.replica.silence, self.options.silence_max, Tag::new(SOURCE));
    }

    /// The copy is made; the next one comes in a while, the second at a random phase.
    fn rest(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(source) = self.replica.source.take() {
            ctx.close(source);
        }
        self.replica.connected = false;
        let each = self.options.copied_each;
        let is_first = !std::mem::replace(&mut self.replica.rested, true);
        let word = ctx.dice(FIRST_COPY, u64::from(ctx.starts())).first();
        let pause = if is_first {
            mutation!(
                "sites/single-database-copy",
                uniform(SimDuration::ZERO, each, word),
                each.times(1_000)
            )
        } else {
            each
        };
        ctx.rearm(&mut self.replica.silence, pause, Tag::new(SOURCE));
    }

    /// Its source was silent for too long, or is to be asked again.
    pub(super) fn on_source_timer(&mut self, ctx: &mut Ctx<'_>) {
        if self.replica.promoted {
            self.has_left(ctx);
        } else if self.replica.source.is_some() && !self.replica.connected {
            self.try_later(ctx);
        } else {
            self.drop_source(ctx);
            self.follow(ctx);
        }
    }

    pub(super) fn on_source(&mut self, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Message(slot) => match ctx.take::<MySql>(slot) {
                Packet::Handshake if self.replica.promoted => self.has_left(ctx),
                Packet::Handshake => {
                    self.hears(ctx);
                    self.replica.failures = 0;
                    (self.replica.connected, self.replica.was_connected) = (true, true);
                    let source = self.replica.source.expect("it greets");
                    let after = self.received();
                    let term = self.term_received(ctx);
                    ctx.send::<MySql>(source, Packet::Dump { after, term });
                    self.report(after, ctx);
                }
                Packet::Event(event) => self.on_event(event, ctx),
                // A heartbeat: whoever only copies now and then has all.
                Packet::Ack(_) if !self.options.copied_each.is_zero() => self.rest(ctx),
                Packet::Ack(_) => self.hears(ctx),
                Packet::Diverged(common) => {
                    let (last, name) = (self.received(), system::DIVERGED.note());
                    ctx.note(Fact::Noted { name, fields: [last, 0, 0, 0] });
                    ctx.cancel(self.replica.silence);
                    (self.replica.source, self.replica.connected) = (None, false);
                    if self.postgres.is_some() {
                        // `pg_rewind`; its controller starts it anew.
                        ctx.truncate(BINLOG, usize::try_from(common).expect("a log fits"));
                        self.replica.cut_back = true;
                    }
                }
                Packet::Standing(..)
                | Packet::Query(..)
                | Packet::Reply(_)
                | Packet::Dump { .. }
                | Packet::Backup(_) => {}
            },
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.replica.source = None;
                if self.replica.promoted { self.has_left(ctx) } else { self.try_later(ctx) }
            }
            ConnEvent::Connected | ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
    }

    pub(super) const fn hears_source(&self) -> bool {
        self.replica.connected
    }

    pub(super) fn received(&self) -> u64 {
        self.replica.relay.back().map_or(self.last, |event| event.position)
    }

    /// Of its last transaction: a reign in which it wrote nothing is no part of its history.
    pub(super) fn term_received(&self, ctx: &Ctx<'_>) -> u64 {
        let logged = || ctx.records::<Transaction>(BINLOG)?.last();
        self.replica.relay.back().or_else(logged).map_or(0, |last| last.term)
    }

    fn on_event(&mut self, event: Transaction, ctx: &mut Ctx<'_>) {
        self.hears(ctx);
        if event.position != self.received() + 1 {
            return; // sent twice: by the dump and as it was written
        }
        if self.postgres.is_some() {
            self.keep_received(&event, ctx);
        } else if let Some(source) = self.replica.source
            && self.options.copied_each.is_zero()
        {
            // No commit waits for one who only copies now and then.
            ctx.send::<MySql>(source, Packet::Ack(event.position));
        }
        self.receive(event, ctx);
    }

    /// `apply_diff_relay_logs`: a manager has what its source did not send.
    pub(super) fn on_fed(&mut self, event: Transaction, ctx: &mut Ctx<'_>) {
        if !self.writable && event.position == self.received() + 1 {
            self.receive(event, ctx);
        }
    }

    /// The relay log has one more.
    pub(super) fn receive(&mut self, event: Transaction, ctx: &mut Ctx<'_>) {
        self.replica.relay.push_back(event);
        self.apply_next(ctx);
    }

    pub(super) fn apply_next(&mut self, ctx: &mut Ctx<'_>) {
        let next = self.replica.relay.front();
        let is_flushed = |next: &Transaction| {
            self.postgres.as_ref().is_none_or(|postgres| next.position <= postgres.flushed)
        };
        if self.replica.applying || !next.is_none_or(is_flushed) {
            return;
        }
        if let Some(next) = next {
            let mut work = self.options.apply_work;
            if self.options.apply_work_varies {
                work = exponential(work, ctx.dice(APPLY_WORK, next.position).first());
            }
            self.replica.applying = true;
            let span = ctx.stretched(work);
            ctx.arm(span, Tag::new(APPLY));
        } else if self.replica.source.is_none() && std::mem::take(&mut self.replica.promoted) {
            self.take_over(ctx);
        }
    }

    pub(super) fn apply(&mut self, ctx: &mut Ctx<'_>) {
        if self.postgres.is_some() {
            return self.on_applied(ctx); // the log has it already
        }
        let next = self.replica.relay.front().expect("one is applied at a time");
        write(std::slice::from_ref(next), APPLIED, ctx);
    }

    pub(super) fn on_applied(&mut self, ctx: &mut Ctx<'_>) {
        let event = self.replica.relay.pop_front().expect("it was applied");
        if !mutation!("rdbms/replica-never-applies") {
            self.store.apply(&event.changes);
        }
        (self.last, self.term) = (event.position, event.term);
        self.logged(std::slice::from_ref(&event), ctx);
        self.replica.applying = false;
        self.tell_applied(ctx);
        self.apply_next(ctx);
    }

    /// STOP SLAVE IO_THREAD; the rest follows when all is applied, RESET SLAVE ALL included.
    pub(super) fn promote(&mut self, ctx: &mut Ctx<'_>) {
        if self.writable || self.replica.promoted {
            return;
        }
        (self.replica.promoted, self.replica.connected) = (true, false);
        self.standing.stands_down = false;
        ctx.cancel(self.replica.silence);
        if let Some(source) = self.replica.source.take() {
            ctx.close(source);
        }
        if let Some(source) = self.standing.source.take() {
            if self.options.takes_leave {
                self.replica.source = Some(ctx.connect::<MySql>(source, MYSQL_PORT));
                self.replica.silence = ctx.arm(LEAVE_MAX, Tag::new(SOURCE));
            }
            let (resource, position) = (self.options.resource, Position(self.received()));
            ctx.note(Fact::CopyPromoted { resource, position });
            self.wait_for_nobody_yet(ctx);
        }
        self.apply_next(ctx);
    }

    /// A replica asks for what it lacks; it must have the same history up to there.
    pub(super) fn on_dump(&mut self, conn: Conn, (after, term): (u64, u64), ctx: &mut Ctx<'_>) {
        self.sessions.remove(&conn);
        // It may have lost all that its copies have, or not have applied it yet.
        if !self.writable && (self.postgres.is_some() || self.last < after) {
            return ctx.close(conn);
        }
        let (log, common) = Node::log_after((after, term), ctx);
        let compares = self.postgres.as_ref().is_none_or(Postgres::compares_histories);
        if let Some(common) = common.filter(|_| compares) {
            return ctx.send::<MySql>(conn, Packet::Diverged(common));
        }
        self.dumps.push(conn);
        for event in log {
            ctx.send::<MySql>(conn, Packet::Event(event));
        }
        self.on_ack(after, ctx);
    }

    /// `master_heartbeat_period`: half of what a replica waits.
    pub(super) fn beat(&mut self, ctx: &mut Ctx<'_>) {
        self.watch_copies(ctx);
        for dump in &self.dumps {
            ctx.send::<MySql>(*dump, Packet::Ack(0));
        }
        ctx.arm(self.heartbeat(), Tag::new(HEARTBEAT));
    }

    pub(super) fn heartbeat(&self) -> SimDuration {
        let half = self.options.silence_max.scaled(1, 2);
        if self.postgres.is_some() { STATUS_INTERVAL } else { half }
    }
}
