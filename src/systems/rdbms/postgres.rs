//! PostgreSQL: what a server does that is no MySQL.
//!
//! Here: commits that are told before they are on a disk, or wait for standbys; a standby that
//! writes first and shows later.
//! Never here: who is promoted (`patroni`), whom a commit waits for (`protocols::rdbms::standbys`).
//! Modelled on: PostgreSQL 17 `walwriter.c`, `walreceiver.c`, `walsender.c`, `syncrep.c`;
//! `pg_rewind`.
//! Left out: checkpoints, slots, WAL archives; a log never loses its beginning.

use super::api::{MySql, Names, Packet, Row, Transaction};
use super::postgres_keys as keys;
use super::server::{BINLOG, Node, PATIENCE, RECEIVED, WRITER};
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::digest::hash;
use crate::engine::process::{Conn, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{ContentHash, Fact, Position};
use crate::protocols::rdbms::rules::Rules;
use crate::protocols::rdbms::standbys::{Level, Reached, Standby, Standbys, Wanted};

/// A statement whose pages are on the disk.
const COLD_TIMES: u64 = 10;

/// `wal_receiver_status_interval`
pub(super) const STATUS_INTERVAL: SimDuration = SimDuration::from_secs(10);

/// What a server is made with.
#[derive(Clone, Debug)]
pub(super) struct PostgresSettings {
    level: Level,
    wanted: Wanted,
    writer_delay: SimDuration,
    sender_timeout: SimDuration,
    cold_cache: SimDuration,
    pub(super) rules: Rules,
}

impl PostgresSettings {
    /// Reads a configuration.
    pub(super) fn read(
        config: &Config,
        find: impl Fn(&str) -> Option<Standby>,
        rules: Rules,
    ) -> Result<PostgresSettings, String> {
        Ok(PostgresSettings {
            level: Level::read(&config.get(keys::SYNCHRONOUS_COMMIT))?,
            wanted: Wanted::read(&config.get(keys::SYNCHRONOUS_STANDBY_NAMES), find)?,
            writer_delay: config.get(keys::WAL_WRITER_DELAY),
            sender_timeout: config.get(keys::WAL_SENDER_TIMEOUT),
            cold_cache: config.get(keys::HADR_COLD_CACHE),
            rules,
        })
    }
}

/// What a server remembers beside its rows.
#[derive(Clone, Debug)]
pub(super) struct Postgres {
    settings: PostgresSettings,
    pub(super) standbys: Standbys,
    /// Who copies it on which connection, and when it last said something.
    copies: OrdMap<Conn, (Standby, Monotonic)>,
    /// As a standby: up to where its own disk has the log.
    pub(super) flushed: u64,
    /// Until when it reads from its disk what others have in memory.
    cold_until: Monotonic,
}

impl Postgres {
    pub(super) fn new(settings: PostgresSettings, last: u64) -> Postgres {
        let standbys = Standbys::new(settings.level, settings.wanted.clone());
        let cold_until = Monotonic::default();
        Postgres { settings, standbys, copies: OrdMap::new(), flushed: last, cold_until }
    }

    /// Whether it looks if a copy has its own history.
    pub(super) const fn compares_histories(&self) -> bool {
        self.settings.rules.compares_histories
    }

    /// Whether clients hear of their commits before a disk does.
    pub(super) const fn is_lazy(&self) -> bool {
        matches!(self.settings.level, Level::Off)
    }
}

impl Node {
    /// A copy that becomes the primary has served no reads yet.
    pub(super) fn finds_cache_cold(&mut self, ctx: &Ctx<'_>) {
        if let Some(postgres) = self.postgres.as_mut().filter(|_| 0 < self.last) {
            postgres.cold_until = ctx.now().monotonic.after(postgres.settings.cold_cache);
        }
    }

    /// How many times longer a statement takes.
    pub(super) fn slowness(&self, ctx: &Ctx<'_>) -> u64 {
        let now = ctx.now().monotonic;
        let is_cold = self.postgres.as_ref().is_some_and(|postgres| now < postgres.cold_until);
        if is_cold { COLD_TIMES } else { 1 }
    }

    /// A commit waits for a standby, by the honest rule for as long as it takes.
    pub(super) fn limit_wait(&self, position: u64, ctx: &mut Ctx<'_>) {
        if let Some(patience) = self.postgres.as_ref().and_then(|it| it.settings.rules.patience) {
            ctx.arm(patience, Tag::with(PATIENCE, position));
        }
    }

    pub(super) fn on_wait_over(&mut self, position: u64, ctx: &mut Ctx<'_>) {
        let standbys = self.postgres.as_mut().map(|postgres| &mut postgres.standbys);
        if standbys.is_some_and(|standbys| standbys.gives_up(position)) {
            self.answer(vec![position], ctx);
        }
    }

    /// What it holds, once a run is over.
    pub(super) fn tell_state(&self, ctx: &mut Ctx<'_>) {
        let mut content = 0;
        for (Row { table, id }, value) in self.store.scan(Row { table: 0, id: 0 }) {
            let words = [content, u64::from(table), id, value].map(u64::to_le_bytes);
            content = hash(words.as_flattened());
        }
        let (resource, position) = (self.options.resource, Position(self.last));
        let content = ContentHash(content);
        ctx.note(Fact::State { resource, position, content, stored: false });
    }

    /// The writer comes by in a while.
    pub(super) fn await_writer(&self, ctx: &mut Ctx<'_>) {
        if let Some(postgres) = &self.postgres {
            ctx.arm(postgres.settings.writer_delay, Tag::new(WRITER));
        }
    }

    /// `XLogWalRcvWrite`, `XLogWalRcvFlush`: the log first.
    pub(super) fn keep_received(&self, event: &Transaction, ctx: &mut Ctx<'_>) {
        ctx.append(BINLOG, event.clone());
        ctx.sync(BINLOG, Tag::with(RECEIVED, event.position));
        self.report(event.position, ctx);
    }

    /// There was no room: what its disk has not is asked for again.
    pub(super) fn drop_received(&mut self, ctx: &mut Ctx<'_>) {
        let flushed = self.postgres.as_ref().map_or(0, |postgres| postgres.flushed);
        self.keep_up_to(flushed, ctx);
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
        let reached = [received, postgres.flushed, self.last];
        ctx.send::<MySql>(source, Packet::Standing(ctx.me(), reached));
    }

    /// A standby says how far it is.
    pub(super) fn on_standing(
        &mut self,
        conn: Conn,
        standby: Standby,
        reached: Reached,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(postgres) = &mut self.postgres else { return };
        if !self.dumps.contains(&conn) {
            return;
        }
        postgres.copies.insert(conn, (standby, ctx.now().monotonic));
        let released = postgres.standbys.heard(standby, reached);
        self.answer(released, ctx);
    }

    /// A connection is gone, perhaps a standby's.
    pub(super) fn on_copy_gone(&mut self, conn: Conn) {
        let Some(postgres) = &mut self.postgres else { return };
        if let Some((standby, _)) = postgres.copies.remove(&conn)
            && postgres.copies.values().all(|(other, _)| *other != standby)
        {
            postgres.standbys.gone(standby);
        }
    }

    /// `WalSndCheckTimeOut`; a standby says where it is.
    pub(super) fn watch_copies(&mut self, ctx: &mut Ctx<'_>) {
        self.report(self.received(), ctx);
        let Some(postgres) = &self.postgres else { return };
        let now = ctx.now().monotonic;
        let limit = postgres.settings.sender_timeout; // zero: none
        let is_silent = |heard: Monotonic| !limit.is_zero() && limit <= now.since(heard);
        let copies = postgres.copies.iter().filter(|(_, (_, heard))| is_silent(*heard));
        for conn in copies.map(|(conn, _)| *conn).collect::<Vec<_>>() {
            ctx.abort(conn);
            self.ends_session(conn, ctx);
        }
    }

    /// `apply_feedback`: others hear of it only if somebody waits for it.
    pub(super) fn tell_applied(&self, ctx: &mut Ctx<'_>) {
        let level = self.postgres.as_ref().map(|postgres| postgres.settings.level);
        if level == Some(Level::RemoteApply) {
            self.report(self.received(), ctx);
        }
    }

    /// Patroni names the standby whom commits wait for.
    pub(super) fn wait_for(&mut self, names: Names, ctx: &mut Ctx<'_>) {
        let Some(postgres) = &mut self.postgres else { return };
        let wanted = match names {
            Names::Nobody => Wanted::NOBODY,
            Names::Anybody => Wanted::ANYBODY,
            Names::One(standby) => Wanted::first_of(vec![standby]),
        };
        let released = postgres.standbys.want(wanted, self.last);
        self.answer(released, ctx);
    }
}
