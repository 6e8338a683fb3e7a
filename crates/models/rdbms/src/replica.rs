//! Both ends of the replication stream, serial apply, and promotion.
//!
//! Follows MariaDB 10.11 `handle_slave_io`, `handle_slave_sql` and `mysql_binlog_send`, with GTID
//! positions. Unapplied transactions are fetched again after a restart (`relay_log_recovery`).
//! Parallel apply and chained replication are not modelled.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::random::distributions::{exponential, uniform};
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, Position};
use hadr_core::mutation;
use hadr_status::delivery::{record_blocked, record_started, record_stopped};

use super::api::{MYSQL_PORT, MySql, Packet, Transaction};
use super::commit::write;
use super::postgres::{Postgres, STATUS_INTERVAL};
use super::server::{APPLIED, APPLY, BINLOG, HEARTBEAT, Node, SOURCE};
use super::system;
use crate::action_checks::server::may_stream;
use crate::invariants;

const FIRST_COPY: Purpose = Purpose::named("database/first-copy");
const APPLY_WORK: Purpose = Purpose::named("mysqld/apply-work");

const SET_UP_RETRY: SimDuration = SimDuration::from_secs(1);
/// `Repl_semi_sync_slave::kill_connection`: how long `STOP SLAVE` waits for an unresponsive source.
/// Measured with 10.11.19.
const KILL_CONNECTION_TIMEOUT: SimDuration = SimDuration::from_secs(2);

#[derive(Clone, Debug)]
pub(super) struct Replica {
    source: Option<Conn>,
    /// The source has completed the handshake.
    connected: bool,
    was_connected: bool,
    /// The last connection on which a source sent transactions.
    streamed_on: Option<Conn>,
    /// Failed connection attempts since the last success.
    failures: u64,
    /// The first periodic copy has completed.
    copied_once: bool,
    source_timer: Timer,
    /// The unapplied part of the relay log.
    relay: VecDeque<Transaction>,
    applying: bool,
    /// Replication has stopped, and the server accepts writes once the relay log is applied.
    promoted: bool,
    /// The log was truncated, so the rows in memory no longer match it.
    rewound: bool,
}

impl Replica {
    pub(super) const fn new() -> Replica {
        Replica {
            source: None,
            connected: false,
            was_connected: false,
            streamed_on: None,
            failures: 0,
            copied_once: false,
            source_timer: Timer::NONE,
            relay: VecDeque::new(),
            applying: false,
            promoted: false,
            rewound: false,
        }
    }
}

impl Node {
    pub(super) fn is_source(&self, conn: Conn) -> bool {
        self.replica.source == Some(conn)
    }

    pub(super) fn connect_to_source(&mut self, ctx: &mut Ctx<'_>) {
        let Some(source) = self.role_state.source.filter(|_| !self.replica.promoted) else {
            return;
        };
        if self.is_copy(ctx) {
            record_started(ctx.me(), Some(source), ctx);
        }
        self.replica.source = Some(ctx.connect_by_name::<MySql>(source, MYSQL_PORT));
        self.reset_net_timeout(ctx);
    }

    pub(super) fn change_source(&mut self, source: ProcessId, ctx: &mut Ctx<'_>) {
        if !self.writable {
            (self.role_state.source, self.role_state.is_demoted) = (Some(source), false);
            self.save_role_state(ctx);
            self.drop_source(ctx);
            self.replica.failures = 0;
            self.connect_to_source(ctx);
            self.apply_next(ctx);
        }
    }

    fn drop_source(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.replica.source_timer);
        self.replica.connected = false;
        if let Some(source) = self.replica.source.take() {
            ctx.abort(source);
        }
    }

    /// Retries after `connect_to_master` or the stream has failed.
    fn schedule_reconnect(&mut self, ctx: &mut Ctx<'_>) {
        // During initial set-up, the operator retries until both servers are up.
        let is_new = ctx.starts() == 1 && !self.replica.was_connected;
        let counts = !is_new && !self.replica.connected && self.options.copy_interval.is_zero();
        self.replica.failures += u64::from(counts);
        self.drop_source(ctx);
        if counts && self.replica.failures == self.options.retry_count {
            let fields = [self.replica.failures, 0, 0, 0];
            record_blocked(ctx.me(), system::GIVES_UP, [self.replica.failures, 0], ctx);
            return ctx.record(HistoryEvent::Noted { name: system::GIVES_UP.event_name(), fields });
        }
        if let Some(source) = self.role_state.source.filter(|_| !is_new) {
            record_blocked(ctx.me(), system::CANNOT_CONNECT, [source.0.into(), 0], ctx);
        }
        if mutation!("rdbms/replica-never-reconnects") && !is_new {
            return;
        }
        let pause = if is_new { SET_UP_RETRY } else { self.options.connect_retry };
        self.replica.source_timer = ctx.arm(pause, Tag::new(SOURCE));
    }

    /// Continues a promotion once the old source has responded or the attempt has failed.
    fn on_source_detached(&mut self, ctx: &mut Ctx<'_>) {
        self.drop_source(ctx);
        self.apply_next(ctx);
    }

    pub(super) const fn is_applying(&self) -> bool {
        self.replica.applying
    }

    pub(super) const fn cancel_promotion(&mut self) {
        self.replica.promoted = false;
    }

    pub(super) fn clear_relay(&mut self) {
        self.replica.relay.clear();
    }

    /// Discards the relay log except for the transaction being applied.
    pub(super) fn purge_relay(&mut self) {
        self.replica.relay.truncate(usize::from(self.replica.applying));
    }

    pub(super) const fn source(&self) -> Option<Conn> {
        if self.replica.connected { self.replica.source } else { None }
    }

    pub(super) const fn is_rewound(&self) -> bool {
        self.replica.rewound
    }

    fn reset_net_timeout(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(&mut self.replica.source_timer, self.options.net_timeout, Tag::new(SOURCE));
    }

    /// Ends a periodic copy and schedules the next. The first interval is random, to vary the
    /// phase.
    fn finish_periodic_copy(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(source) = self.replica.source.take() {
            ctx.close(source);
        }
        self.replica.connected = false;
        let interval = self.options.copy_interval;
        let is_first = !std::mem::replace(&mut self.replica.copied_once, true);
        let random = ctx.random(FIRST_COPY, u64::from(ctx.starts())).first();
        let pause = if is_first {
            mutation!(
                "sites/single-database-copy",
                uniform(SimDuration::ZERO, interval, random),
                interval.times(1_000)
            )
        } else {
            interval
        };
        ctx.rearm(&mut self.replica.source_timer, pause, Tag::new(SOURCE));
    }

    /// Handles the network timeout or the end of the reconnect delay.
    pub(super) fn on_source_timer(&mut self, ctx: &mut Ctx<'_>) {
        if self.replica.promoted {
            self.on_source_detached(ctx);
        } else if self.replica.source.is_some() && !self.replica.connected {
            self.schedule_reconnect(ctx);
        } else {
            self.drop_source(ctx);
            self.connect_to_source(ctx);
        }
    }

    pub(super) fn on_source(&mut self, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Message(slot) => match ctx.take::<MySql>(slot) {
                Packet::Handshake if self.replica.promoted => self.on_source_detached(ctx),
                Packet::Handshake => {
                    self.reset_net_timeout(ctx);
                    self.replica.failures = 0;
                    (self.replica.connected, self.replica.was_connected) = (true, true);
                    let source = self.replica.source.expect("the replica has a source");
                    let after = self.received();
                    let term = self.term_received(ctx);
                    ctx.send::<MySql>(source, Packet::Dump { after, term });
                    self.report(after, ctx);
                }
                Packet::Event(event) => self.on_event(event, ctx),
                // A heartbeat means that a periodic copy has caught up.
                Packet::Ack(_) if !self.options.copy_interval.is_zero() => {
                    self.finish_periodic_copy(ctx)
                }
                Packet::Ack(_) => self.reset_net_timeout(ctx),
                Packet::Diverged(common) => {
                    let (last, name) = (self.received(), system::DIVERGED.event_name());
                    ctx.record(HistoryEvent::Noted { name, fields: [last, 0, 0, 0] });
                    // Only a promotion or a restore of the source can have caused this.
                    record_stopped(ctx.me(), system::DIVERGED, [last, 0], ctx);
                    ctx.cancel(self.replica.source_timer);
                    (self.replica.source, self.replica.connected) = (None, false);
                    if self.postgres.is_some() {
                        // `pg_rewind`. The controller then restarts the server.
                        ctx.truncate(
                            BINLOG,
                            usize::try_from(common).expect("the index fits in usize"),
                        );
                        self.replica.rewound = true;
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
                if self.replica.promoted {
                    self.on_source_detached(ctx)
                } else {
                    self.schedule_reconnect(ctx)
                }
            }
            ConnEvent::Connected | ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
    }

    pub(super) const fn is_source_connected(&self) -> bool {
        self.replica.connected
    }

    pub(super) fn received(&self) -> u64 {
        self.replica.relay.back().map_or(self.last, |event| event.position)
    }

    /// The term of the last received transaction. A term without writes is not part of the history.
    pub(super) fn term_received(&self, ctx: &Ctx<'_>) -> u64 {
        let logged = || ctx.records::<Transaction>(BINLOG)?.last();
        self.replica.relay.back().or_else(logged).map_or(0, |last| last.term)
    }

    fn on_event(&mut self, event: Transaction, ctx: &mut Ctx<'_>) {
        self.reset_net_timeout(ctx);
        self.replica.streamed_on = self.replica.source;
        if event.position != self.received() + 1 {
            return; // duplicate: sent by the dump and again when written
        }
        if self.postgres.is_some() {
            self.persist_received(&event, ctx);
        } else if let Some(source) = self.replica.source
            && self.options.copy_interval.is_zero()
        {
            // Periodic copies send no acknowledgements, so they never satisfy semi-sync.
            ctx.send::<MySql>(source, Packet::Ack(event.position));
        }
        self.receive(event, ctx);
    }

    /// `apply_diff_relay_logs`: accepts from a manager a transaction that the source never sent.
    pub(super) fn on_manager_event(&mut self, event: Transaction, ctx: &mut Ctx<'_>) {
        if !self.writable && event.position == self.received() + 1 {
            self.receive(event, ctx);
        }
    }

    /// Appends a transaction to the relay log.
    pub(super) fn receive(&mut self, event: Transaction, ctx: &mut Ctx<'_>) {
        self.replica.relay.push_back(event);
        self.record_received(ctx);
        self.apply_next(ctx);
    }

    pub(super) fn apply_next(&mut self, ctx: &mut Ctx<'_>) {
        // A promotion waits for the relay log, which may hold acknowledged transactions.
        if mutation!("rdbms/promote-before-apply") && std::mem::take(&mut self.replica.promoted) {
            self.take_over(ctx);
        }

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
                work = exponential(work, ctx.random(APPLY_WORK, next.position).first());
            }
            self.replica.applying = true;
            let duration = ctx.stretched(work);
            ctx.arm(duration, Tag::new(APPLY));
        } else if self.replica.source.is_none() && std::mem::take(&mut self.replica.promoted) {
            self.take_over(ctx);
        }
    }

    pub(super) fn apply(&mut self, ctx: &mut Ctx<'_>) {
        if self.postgres.is_some() {
            return self.on_applied(ctx); // already logged
        }
        let next = self.replica.relay.front().expect("the relay log is not empty");
        write(std::slice::from_ref(next), APPLIED, ctx);
    }

    pub(super) fn on_applied(&mut self, ctx: &mut Ctx<'_>) {
        let event = self.replica.relay.pop_front().expect("the relay log is not empty");
        if !mutation!("rdbms/replica-never-applies") {
            self.store.apply(&event.changes);
        }
        (self.last, self.term) = (event.position, event.term);
        self.on_logged(std::slice::from_ref(&event), ctx);
        self.replica.applying = false;
        self.report_applied(ctx);
        self.apply_next(ctx);
    }

    /// `STOP SLAVE IO_THREAD`. The remaining steps, including `RESET SLAVE ALL`, run once the relay
    /// log is applied.
    pub(super) fn promote(&mut self, ctx: &mut Ctx<'_>) {
        if self.writable || self.replica.promoted {
            return;
        }
        if self.options.postgres.as_ref().is_some_and(|postgres| postgres.commits_alone) {
            // Only a primary streams, and it stays one until its process ends.
            let has_primary =
                self.replica.streamed_on.is_some_and(|conn| ctx.is_peer_running(conn));
            ctx.invariant(invariants::PATRONI_ONE_PRIMARY, !has_primary);
        }
        (self.replica.promoted, self.replica.connected) = (true, false);
        self.role_state.is_demoted = false;
        ctx.cancel(self.replica.source_timer);
        if let Some(source) = self.replica.source.take() {
            ctx.close(source);
        }
        if let Some(source) = self.role_state.source.take() {
            if self.options.kills_source_connection {
                self.replica.source = Some(ctx.connect_by_name::<MySql>(source, MYSQL_PORT));
                self.replica.source_timer = ctx.arm(KILL_CONNECTION_TIMEOUT, Tag::new(SOURCE));
            }
            let (resource, position) = (self.options.resource, Position(self.received()));
            ctx.record(HistoryEvent::CopyPromoted { resource, position });
            self.suspend_semi_sync(ctx);
        }
        self.apply_next(ctx);
    }

    /// Streams the log to a replica, provided that their histories match up to its position.
    pub(super) fn on_dump(&mut self, conn: Conn, (after, term): (u64, u64), ctx: &mut Ctx<'_>) {
        self.sessions.remove(&conn);
        // This server may have lost, or not yet applied, transactions that the replica has.
        if !self.writable && (self.postgres.is_some() || self.last < after) {
            return ctx.close(conn);
        }
        let (log, common) = Node::log_after((after, term), ctx);
        let compares = self.postgres.as_ref().is_none_or(Postgres::compares_histories);
        // A replica that kept transactions of a lost primary would differ from this server forever.
        if let Some(common) =
            common.filter(|_| mutation!("rdbms/stream-to-diverged-replica", compares, false))
        {
            return ctx.send::<MySql>(conn, Packet::Diverged(common));
        }
        let own = ctx.records::<Transaction>(BINLOG);
        let own = own.and_then(|own| own.iter().rev().find(|event| event.position == after));
        ctx.check(may_stream(after, term, own));

        self.dumps.push(conn);
        for event in log {
            ctx.send::<MySql>(conn, Packet::Event(event));
        }
        self.on_ack(after, ctx);
    }

    /// Sends heartbeats. `master_heartbeat_period` is half the replica's network timeout.
    pub(super) fn send_heartbeats(&mut self, ctx: &mut Ctx<'_>) {
        self.check_sender_timeouts(ctx);
        for dump in &self.dumps {
            ctx.send::<MySql>(*dump, Packet::Ack(0));
        }
        ctx.arm(self.heartbeat_period(), Tag::new(HEARTBEAT));
    }

    pub(super) fn heartbeat_period(&self) -> SimDuration {
        let half = self.options.net_timeout.scaled(1, 2);
        if self.postgres.is_some() { STATUS_INTERVAL } else { half }
    }
}
