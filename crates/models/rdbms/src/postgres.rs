//! PostgreSQL-specific server behaviour: asynchronous commit, synchronous standbys, and flushing
//! WAL before replay.
//!
//! Follows PostgreSQL 17 `walwriter.c`, `walreceiver.c`, `walsender.c`, `syncrep.c` and
//! `pg_rewind`. WAL archives are not modelled. `wal_retention` has checkpoints and slots.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::digest::hash;
use hadr_core::engine::process::{Conn, Tag};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::{ContentHash, HistoryEvent, Position};

use super::api::{MySql, Packet, Row, SyncStandbys, Transaction};
use super::postgres_keys as keys;
use super::server::{BINLOG, Node, RECEIVED, STANDBY_TIMEOUT, WRITER};
use crate::action_checks::server::StandbyCheck;
use crate::protocol::rules::Rules;
use crate::protocol::standbys::{Level, Standby, StandbyNames, StandbyProgress, Standbys};

/// Slowdown of a statement whose pages must be read from disk.
const COLD_CACHE_FACTOR: u64 = 10;

/// `wal_receiver_status_interval`
pub(super) const STATUS_INTERVAL: SimDuration = SimDuration::from_secs(10);

#[derive(Clone, Debug)]
pub(super) struct PostgresSettings {
    level: Level,
    standby_names: StandbyNames,
    writer_delay: SimDuration,
    sender_timeout: SimDuration,
    cold_cache: SimDuration,
    /// Whether a primary can commit after its promoted standby has left.
    pub(super) commits_alone: bool,
    pub(super) crash_recovery: SimDuration,
    pub(super) rules: Rules,
}

impl PostgresSettings {
    pub(super) fn read(
        config: &Config,
        find: impl Fn(&str) -> Option<Standby>,
        rules: Rules,
    ) -> Result<PostgresSettings, String> {
        let level = Level::read(&config.get(keys::SYNCHRONOUS_COMMIT))?;
        let has_sync_standby = config.get(keys::patroni::SYNCHRONOUS_MODE)
            || !config.get(keys::SYNCHRONOUS_STANDBY_NAMES).is_empty();
        Ok(PostgresSettings {
            level,
            commits_alone: !has_sync_standby || matches!(level, Level::Off | Level::Local),
            standby_names: StandbyNames::read(&config.get(keys::SYNCHRONOUS_STANDBY_NAMES), find)?,
            writer_delay: config.get(keys::WAL_WRITER_DELAY),
            sender_timeout: config.get(keys::WAL_SENDER_TIMEOUT),
            cold_cache: config.get(keys::HADR_COLD_CACHE),
            crash_recovery: config.get(keys::HADR_CRASH_RECOVERY),
            rules,
        })
    }
}

/// PostgreSQL-specific server state.
#[derive(Clone, Debug)]
pub(super) struct Postgres {
    settings: PostgresSettings,
    pub(super) standbys: Standbys,
    /// The standby on each replication connection, and the time of its last reply.
    senders: OrdMap<Conn, (Standby, Monotonic)>,
    /// The flushed log position while running as a standby.
    pub(super) flushed: u64,
    /// When the cache will be warm.
    cold_until: Monotonic,
    pub(super) check: StandbyCheck,
}

impl Postgres {
    pub(super) fn new(settings: PostgresSettings, last: u64) -> Postgres {
        let standbys = Standbys::new(settings.level, settings.standby_names.clone());
        let cold_until = Monotonic::default();
        let check = StandbyCheck::new(settings.level, settings.standby_names.count());
        Postgres { settings, standbys, senders: OrdMap::new(), flushed: last, cold_until, check }
    }

    /// Whether the server checks its replicas for divergence.
    pub(super) const fn compares_histories(&self) -> bool {
        self.settings.rules.compares_histories
    }

    /// Whether commits are acknowledged before they are flushed.
    pub(super) const fn is_async_commit(&self) -> bool {
        matches!(self.settings.level, Level::Off)
    }
}

impl Node {
    /// A promoted standby has served no reads, so its cache is cold.
    pub(super) fn mark_cache_cold(&mut self, ctx: &Ctx<'_>) {
        if let Some(postgres) = self.postgres.as_mut().filter(|_| 0 < self.last) {
            postgres.cold_until = ctx.now().monotonic.after(postgres.settings.cold_cache);
        }
    }

    /// How many times longer a statement takes.
    pub(super) fn slowdown(&self, ctx: &Ctx<'_>) -> u64 {
        let now = ctx.now().monotonic;
        let is_cold = self.postgres.as_ref().is_some_and(|postgres| now < postgres.cold_until);
        if is_cold { COLD_CACHE_FACTOR } else { 1 }
    }

    /// Arms a timeout on the wait for a standby. Only injected bugs set one.
    pub(super) fn arm_standby_timeout(&self, position: u64, ctx: &mut Ctx<'_>) {
        if let Some(timeout) =
            self.postgres.as_ref().and_then(|postgres| postgres.settings.rules.patience)
        {
            ctx.arm(timeout, Tag::with(STANDBY_TIMEOUT, position));
        }
    }

    pub(super) fn on_standby_timeout(&mut self, position: u64, ctx: &mut Ctx<'_>) {
        let standbys = self.postgres.as_mut().map(|postgres| &mut postgres.standbys);
        if standbys.is_some_and(|standbys| standbys.cancel_wait(position)) {
            self.complete_commits(vec![position], ctx);
        }
    }

    /// Records a hash of the rows for the final consistency check.
    pub(super) fn record_state(&self, ctx: &mut Ctx<'_>) {
        let mut content = 0;
        for (Row { table, id }, value) in self.store.scan(Row { table: 0, id: 0 }) {
            let words = [content, u64::from(table), id, value].map(u64::to_le_bytes);
            content = hash(words.as_flattened());
        }
        let (resource, position) = (self.options.resource, Position(self.last));
        let content = ContentHash(content);
        ctx.record(HistoryEvent::State { resource, position, content, stored: false });
    }

    pub(super) fn schedule_wal_writer(&self, ctx: &mut Ctx<'_>) {
        if let Some(postgres) = &self.postgres {
            ctx.arm(postgres.settings.writer_delay, Tag::new(WRITER));
        }
    }

    /// `XLogWalRcvWrite`, `XLogWalRcvFlush`: persists WAL before it is replayed.
    pub(super) fn persist_received(&self, event: &Transaction, ctx: &mut Ctx<'_>) {
        ctx.append(BINLOG, event.clone());
        ctx.sync(BINLOG, Tag::with(RECEIVED, event.position));
        self.report(event.position, ctx);
    }

    pub(super) fn on_received(&mut self, position: u64, ctx: &mut Ctx<'_>) {
        if self.received() < position {
            return; // dropped meanwhile
        }
        if let Some(postgres) = &mut self.postgres {
            postgres.flushed = postgres.flushed.max(position);
        }
        self.report(self.received(), ctx);
        self.apply_next(ctx);
    }

    /// `XLogWalRcvSendReply`
    pub(super) fn report(&self, received: u64, ctx: &mut Ctx<'_>) {
        let (Some(postgres), Some(source)) = (&self.postgres, self.source()) else { return };
        let progress = [received, postgres.flushed, self.last];
        ctx.send::<MySql>(source, Packet::Standing(ctx.me(), progress));
    }

    pub(super) fn on_standby_status(
        &mut self,
        conn: Conn,
        standby: Standby,
        progress: StandbyProgress,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(postgres) = &mut self.postgres else { return };
        if !self.dumps.contains(&conn) {
            return;
        }
        postgres.senders.insert(conn, (standby, ctx.now().monotonic));
        postgres.check.on_progress(standby, progress);
        let released = postgres.standbys.on_progress(standby, progress);
        self.complete_commits(released, ctx);
    }

    /// Removes the standby, if any, whose last connection this was.
    pub(super) fn on_standby_disconnect(&mut self, conn: Conn) {
        let Some(postgres) = &mut self.postgres else { return };
        if let Some((standby, _)) = postgres.senders.remove(&conn)
            && postgres.senders.values().all(|(other, _)| *other != standby)
        {
            postgres.standbys.on_disconnect(standby);
        }
    }

    /// `WalSndCheckTimeOut`. On a standby, also sends the periodic status update.
    pub(super) fn check_sender_timeouts(&mut self, ctx: &mut Ctx<'_>) {
        self.report(self.received(), ctx);
        let Some(postgres) = &self.postgres else { return };
        let now = ctx.now().monotonic;
        let limit = postgres.settings.sender_timeout; // zero disables it
        let is_timed_out =
            |last_reply: Monotonic| !limit.is_zero() && limit <= now.since(last_reply);
        let senders =
            postgres.senders.iter().filter(|(_, (_, last_reply))| is_timed_out(*last_reply));
        for conn in senders.map(|(conn, _)| *conn).collect::<Vec<_>>() {
            ctx.abort(conn);
            self.end_session(conn, ctx);
        }
    }

    /// `apply_feedback`: reports replay immediately only under `remote_apply`.
    pub(super) fn report_applied(&self, ctx: &mut Ctx<'_>) {
        let level = self.postgres.as_ref().map(|postgres| postgres.settings.level);
        if level == Some(Level::RemoteApply) {
            self.report(self.received(), ctx);
        }
    }

    /// Sets `synchronous_standby_names` on behalf of Patroni.
    pub(super) fn set_standby_names(&mut self, names: SyncStandbys, ctx: &mut Ctx<'_>) {
        let Some(postgres) = &mut self.postgres else { return };
        postgres.check.on_names(names);
        let standby_names = match names {
            SyncStandbys::Nobody => StandbyNames::NONE,
            SyncStandbys::Anybody => StandbyNames::ANY_ONE,
            SyncStandbys::One(standby) => StandbyNames::first_of(vec![standby]),
        };
        let released = postgres.standbys.set_standby_names(standby_names, self.last);
        self.complete_commits(released, ctx);
    }
}
