//! A backup host that takes base backups, archives the binlog and serves restores.
//!
//! Follows MariaDB 10.11 `mysqlbinlog.cc` (`dump_remote_log_entries`, `handle_event_raw_mode`) and
//! `mariabackup --backup` run by cron. Not modelled: incremental backups, compression, and the 4 KB
//! buffer lost when `mariadb-binlog` is killed.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::KEEP_ALIVE;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::{FlowId, ProcessId};
use hadr_core::engine::network::flow::FlowProgress;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_status::delivery::record_blocked;

use super::api::{Backup, MYSQL_PORT, MySql, Packet, Statement, Transaction};
use super::backup_keys as keys;
use super::recovery::{BACKUP_PORT, Backups, RestoreMessage};
use super::system::{ARCHIVE_CUT, ARCHIVE_GAP, ARCHIVED, BACKED_UP, BACKUP_FAILED};
use crate::copies;
use crate::protocol::archive::recovery_range;

pub(super) const LOG: FileName = FileName("archived-binlog", 0);
pub(super) const BASE: &str = "base-backup";

const BACK_UP: u32 = 1;
const RECEIVE: u32 = 2;
const KEEP_ALIVE_EXPIRED: u32 = 3;

const FIRST_BACKUP: Purpose = Purpose::named("database-backup/first-backup");
const FIRST_LOG: Purpose = Purpose::named("database-backup/first-log");

/// `mariadb-binlog` exits when its connection closes. A script is assumed to restart it after this
/// delay.
const RESPAWN_DELAY: SimDuration = SimDuration::from_secs(10);

/// A base backup, represented by the transactions that it contains.
#[derive(Clone, Debug)]
pub(super) struct BaseBackup(pub(super) Arc<[Transaction]>);

impl Record for BaseBackup {
    fn bytes(&self) -> u32 {
        1_000 // the flow has already accounted for the size
    }
}

#[derive(Clone, Debug)]
pub(super) struct ArchiveOptions {
    /// The database's address, or its servers.
    servers: Vec<ProcessId>,
    stop_never: bool,
    log_interval: SimDuration,
    interval: SimDuration,
    retention: usize,
    size: u64,
    rate: u64,
}

impl ArchiveOptions {
    pub(super) fn read(config: &Config, servers: Vec<ProcessId>) -> ArchiveOptions {
        ArchiveOptions {
            servers,
            stop_never: config.get(keys::STOP_NEVER),
            log_interval: config.get(keys::HADR_LOG_INTERVAL),
            interval: config.get(keys::HADR_BACKUP_INTERVAL),
            retention: usize::try_from(config.get(keys::HADR_BACKUPS_KEPT)).unwrap_or(usize::MAX),
            size: config.get(keys::HADR_DATABASE_SIZE),
            rate: config.get(keys::HADR_BACKUP_RATE),
        }
    }
}

#[derive(Clone)]
pub(super) struct Archive {
    options: Arc<ArchiveOptions>,
    /// Index of the server to connect to.
    server_index: usize,
    /// `mariadb-binlog`
    receiver: Option<Conn>,
    keep_alive: Timer,
    /// Position and term of the last archived transaction.
    last: (u64, u64),
    /// `mariabackup`
    copier: Option<Conn>,
    /// The database has diverged from the archive, so the next base backup replaces everything
    /// older.
    diverged: bool,
    /// Restore transfers in progress.
    restores: OrdMap<FlowId, (Conn, RestoreMessage)>,
}

impl Archive {
    pub(super) fn new(options: ArchiveOptions) -> Archive {
        Archive {
            options: Arc::new(options),
            server_index: 0,
            receiver: None,
            keep_alive: Timer::NONE,
            last: (0, 0),
            copier: None,
            diverged: false,
            restores: OrdMap::new(),
        }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        ctx.listen::<Backups>(BACKUP_PORT);
        let last = ctx.records::<Transaction>(LOG).and_then(|log| log.last());
        self.last = last.map_or((0, 0), |last| (last.position, last.term));
        if ctx.starts() == 1 {
            // An empty base backup is taken when the database is set up.
            ctx.replace(FileName(BASE, 0), BaseBackup(Arc::from([])), Tag::new(0));
        }
        let start = u64::from(ctx.starts());
        let ArchiveOptions { interval, log_interval, .. } = *self.options;
        let phase = |period, purpose| {
            uniform(SimDuration::ZERO, period, ctx.random(purpose, start).first())
        };
        let has_none = 1 < start && ctx.files(BASE).is_empty();
        let first = if has_none { SimDuration::ZERO } else { phase(interval, FIRST_BACKUP) };
        let first_log =
            if self.options.stop_never { RESPAWN_DELAY } else { phase(log_interval, FIRST_LOG) };
        ctx.arm(first, Tag::new(BACK_UP));
        ctx.arm(first_log, Tag::new(RECEIVE));
    }

    fn server(&self) -> ProcessId {
        self.options.servers[self.server_index % self.options.servers.len()]
    }

    /// Starts `mariadb-binlog` unless it is still running.
    fn start_receiver(&mut self, ctx: &mut Ctx<'_>) {
        if !self.options.stop_never {
            ctx.arm(self.options.log_interval, Tag::new(RECEIVE));
        }
        if self.receiver.is_none() {
            self.receiver = Some(ctx.connect_by_name::<MySql>(self.server(), MYSQL_PORT));
            self.reset_keep_alive(ctx);
        }
    }

    fn reset_keep_alive(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.keep_alive);
        // A client that only reads detects a dead server only through TCP keep-alive.
        self.keep_alive = ctx.arm(KEEP_ALIVE, Tag::new(KEEP_ALIVE_EXPIRED));
    }

    fn on_receiver_exit(&mut self, ctx: &mut Ctx<'_>) {
        self.receiver = None;
        ctx.cancel(self.keep_alive);
        if self.options.stop_never {
            ctx.arm(RESPAWN_DELAY, Tag::new(RECEIVE));
        }
    }

    fn request_log(&self, conn: Conn, ctx: &mut Ctx<'_>) {
        let ((after, term), stays) = (self.last, self.options.stop_never);
        ctx.send::<MySql>(conn, Packet::Backup(Backup::Archive { after, term, stays }));
    }

    fn on_log(&mut self, conn: Conn, packet: Packet, ctx: &mut Ctx<'_>) {
        self.reset_keep_alive(ctx);
        match packet {
            Packet::Handshake => {
                if !self.options.stop_never {
                    ctx.send::<MySql>(conn, Packet::Query(Statement::FlushLogs, 1));
                }
                self.request_log(conn, ctx);
            }
            Packet::Event(event)
                if mutation!("rdbms/no-log-archive", event.position == self.last.0 + 1, false) =>
            {
                self.last = (event.position, event.term);
                if !(mutation!("rdbms/archive-drops-transactions") && event.position % 8 == 0) {
                    copies::record_held(event.position, ctx);
                    ctx.append(LOG, event);
                }
            }
            Packet::Backup(Backup::Purged(purged, term)) => {
                let fields = [self.last.0 + 1, purged, 0, 0];
                ctx.record(HistoryEvent::Noted { name: ARCHIVE_GAP.event_name(), fields });
                record_blocked(ctx.me(), ARCHIVE_GAP, [fields[0], purged], ctx);
                self.last = (purged, term);
            }
            Packet::Diverged(common) => {
                ctx.close(conn);
                self.on_receiver_exit(ctx);
                self.on_diverged(common, ctx);
            }
            Packet::Backup(Backup::End) => {
                let fields = [self.last.0, 0, 0, 0];
                ctx.record(HistoryEvent::Noted { name: ARCHIVED.event_name(), fields });
                ctx.close(conn);
                self.on_receiver_exit(ctx);
            }
            Packet::Event(_) // duplicate: sent by the dump and again when written
            | Packet::Reply(_)
            | Packet::Query(..)
            | Packet::Dump { .. }
            | Packet::Standing(..)
            | Packet::Ack(_)
            | Packet::Backup(_) => {}
        }
    }

    /// Handles divergence after transaction `common`, caused by a restore or by promoting a lagging
    /// replica. Archiving cannot continue until the next base backup.
    fn on_diverged(&mut self, common: u64, ctx: &mut Ctx<'_>) {
        if self.copier.is_none() {
            let fields = [common, self.last.0, 0, 0];
            ctx.record(HistoryEvent::Noted { name: ARCHIVE_CUT.event_name(), fields });
            record_blocked(ctx.me(), ARCHIVE_CUT, [common, 0], ctx);
            self.start_base_backup(ctx);
        }
        self.diverged = true;
    }

    fn back_up(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.options.interval, Tag::new(BACK_UP));
        if self.copier.is_none() {
            self.start_base_backup(ctx);
        }
    }

    fn start_base_backup(&mut self, ctx: &mut Ctx<'_>) {
        self.copier = Some(ctx.connect_by_name::<MySql>(self.server(), MYSQL_PORT));
    }

    /// Stores a completed base backup and removes those beyond the retention count.
    fn on_base(&mut self, log: Arc<[Transaction]>, ctx: &mut Ctx<'_>) {
        let fields = [log.len() as u64, 0, 0, 0];
        ctx.record(HistoryEvent::Noted { name: BACKED_UP.event_name(), fields });
        copies::record_held_up_to(log.len() as u64, ctx);
        let mut files = ctx.files(BASE);
        let next = files.last().map_or(0, |last| last.1 + 1);
        if std::mem::take(&mut self.diverged) {
            self.last = log.last().map_or((0, 0), |last| (last.position, last.term));
            ctx.truncate(LOG, 0);
        } else {
            files.truncate((files.len() + 1).saturating_sub(self.options.retention.max(1)));
        }
        files.into_iter().for_each(|old| ctx.remove(old));
        ctx.replace(FileName(BASE, next), BaseBackup(log), Tag::new(0));
    }

    fn on_restore_request(&mut self, conn: Conn, stop_before: Option<u64>, ctx: &mut Ctx<'_>) {
        let bases: Vec<_> =
            ctx.files(BASE).into_iter().filter_map(|file| base(file, ctx)).collect();
        let log = ctx.records::<Transaction>(LOG).cloned().unwrap_or_default();
        let positions = log.iter().map(|event| event.position);
        let Some((from, to)) =
            recovery_range(bases.iter().map(|base| base.len() as u64), positions, stop_before)
        else {
            return ctx.send::<Backups>(conn, RestoreMessage::NoBackup);
        };
        let base =
            bases.iter().find(|base| base.len() as u64 == from).expect("the base backup exists");
        let replayed = log.iter().filter(|event| from < event.position && event.position <= to);
        let log = base.iter().chain(replayed).cloned().collect();
        let flow = ctx.start_flow(ctx.peer(conn), self.options.size, Some(self.options.rate));
        self.restores.insert(flow, (conn, RestoreMessage::Files { log, replayed: to - from }));
    }

    fn on_restore_progress(&mut self, flow: FlowId, progress: FlowProgress, ctx: &mut Ctx<'_>) {
        match progress {
            FlowProgress::Stalled | FlowProgress::Resumed => {}
            FlowProgress::Failed | FlowProgress::Done => {
                let Some((conn, files)) = self.restores.remove(&flow) else { return };
                if progress == FlowProgress::Done {
                    ctx.send::<Backups>(conn, files);
                }
            }
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let (receives, copies) = (self.receiver == Some(conn), self.copier == Some(conn));
        match event {
            ConnEvent::Message(slot) if receives => {
                let packet = ctx.take::<MySql>(slot);
                self.on_log(conn, packet, ctx);
            }
            ConnEvent::Message(slot) if copies => {
                let packet = ctx.take::<MySql>(slot);
                if packet == Packet::Handshake {
                    ctx.send::<MySql>(conn, Packet::Backup(Backup::Copy));
                } else if let Packet::Backup(Backup::Files(log)) = packet {
                    self.copier = None;
                    ctx.close(conn);
                    self.on_base(log, ctx);
                }
            }
            ConnEvent::Message(slot) if ctx.is::<Backups>(slot) => {
                if let RestoreMessage::Restore { stop_before } = ctx.take::<Backups>(slot) {
                    self.on_restore_request(conn, stop_before, ctx);
                }
            }
            // arrived after the connection was closed
            ConnEvent::Message(slot) => ctx.discard(slot),
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.server_index += usize::from(receives);
                if receives {
                    self.on_receiver_exit(ctx);
                } else if copies {
                    self.copier = None;
                    ctx.record(HistoryEvent::Noted {
                        name: BACKUP_FAILED.event_name(),
                        fields: [0; 4],
                    });
                }
            }
            ConnEvent::Accepted { .. } | ConnEvent::Connected | ConnEvent::Drained => {}
        }
    }
}

fn base(file: FileName, ctx: &Ctx<'_>) -> Option<Arc<[Transaction]>> {
    let base = ctx.records::<BaseBackup>(file).and_then(|file| file.last());
    base.map(|BaseBackup(log)| Arc::clone(log))
}

impl Process for Archive {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.start(ctx),
            Input::Timer(Tag { kind: BACK_UP, .. }) => self.back_up(ctx),
            Input::Timer(Tag { kind: RECEIVE, .. }) => self.start_receiver(ctx),
            Input::Timer(_) => {
                if let Some(conn) = self.receiver {
                    ctx.abort(conn);
                }
                self.on_receiver_exit(ctx);
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Flow(flow, progress) => self.on_restore_progress(flow, progress, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            BACK_UP => "interval of base backups",
            RECEIVE => "interval of log backups",
            KEEP_ALIVE_EXPIRED => "keep-alive",
            _ => "timer",
        }
    }
}
