//! Archive: a host that keeps base backups of a database, and its log.
//!
//! Here: when it takes them and from whom, what it forgets, what a server gets back.
//! Never here: the server's side (`binlog`, `recovery`).
//! Modelled on: MariaDB 10.11 `mysqlbinlog.cc`, `dump_remote_log_entries`, `handle_event_raw_mode`;
//! `mariabackup --backup` under cron.
//! Left out: incremental backups, compression; the 4 KB that a killed `mariadb-binlog` has not
//! written yet.

use std::sync::Arc;

use super::api::{Backup, MYSQL_PORT, MySql, Packet, Statement, Transaction};
use super::backup_keys as keys;
use super::recovery::{BACKUP_PORT, Backups, Stored};
use super::system::{ARCHIVE_CUT, ARCHIVE_GAP, ARCHIVED, BACKED_UP, BACKUP_FAILED};
use crate::collections::OrdMap;
use crate::engine::KEEP_ALIVE;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::flow::FlowProgress;
use crate::engine::id::{FlowId, ProcessId};
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::mutation;
use crate::protocols::rdbms::archive::way_back;

/// The log, as far as it was received.
const LOG: FileName = FileName("archived-binlog", 0);
const BASE: &str = "base-backup";

const BACK_UP: u32 = 1;
const RECEIVE: u32 = 2;
const SILENCE: u32 = 3;

const FIRST_BACKUP: Purpose = Purpose::named("database-backup/first-backup");
const FIRST_LOG: Purpose = Purpose::named("database-backup/first-log");

/// `mariadb-binlog` ends with its connection; a script starts it again after so long; assumption.
const RESPAWN: SimDuration = SimDuration::from_secs(10);

/// A base backup: what the database had done until then.
#[derive(Clone, Debug)]
struct Base(Arc<[Transaction]>);

impl Record for Base {
    fn bytes(&self) -> u32 {
        1_000 // its files have flowed already
    }
}

/// What a backup host is made with.
#[derive(Clone, Debug)]
pub(super) struct ArchiveOptions {
    /// The database's address, or its servers.
    servers: Vec<ProcessId>,
    stop_never: bool,
    log_interval: SimDuration,
    interval: SimDuration,
    kept: usize,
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
            kept: usize::try_from(config.get(keys::HADR_BACKUPS_KEPT)).unwrap_or(usize::MAX),
            size: config.get(keys::HADR_DATABASE_SIZE),
            rate: config.get(keys::HADR_BACKUP_RATE),
        }
    }
}

/// The host's jobs.
#[derive(Clone)]
pub(super) struct Archive {
    options: Arc<ArchiveOptions>,
    /// Which server is asked.
    at: usize,
    /// `mariadb-binlog`
    receiver: Option<Conn>,
    silence: Timer,
    /// Place and reign of the last transaction that it has.
    last: (u64, u64),
    /// `mariabackup`
    copier: Option<Conn>,
    /// The next base backup belongs to another history: whatever is older is of no use to it.
    begins_anew: bool,
    /// What flows to servers.
    given: OrdMap<FlowId, (Conn, Stored)>,
}

impl Archive {
    pub(super) fn new(options: ArchiveOptions) -> Archive {
        Archive {
            options: Arc::new(options),
            at: 0,
            receiver: None,
            silence: Timer::NONE,
            last: (0, 0),
            copier: None,
            begins_anew: false,
            given: OrdMap::new(),
        }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        ctx.listen::<Backups>(BACKUP_PORT);
        let last = ctx.records::<Transaction>(LOG).and_then(|log| log.last());
        self.last = last.map_or((0, 0), |last| (last.position, last.term));
        if ctx.starts() == 1 {
            // Whoever set the database up began with it.
            ctx.replace(FileName(BASE, 0), Base(Arc::from([])), Tag::new(0));
        }
        let start = u64::from(ctx.starts());
        let ArchiveOptions { interval, log_interval, .. } = *self.options;
        let phase = |span, of| uniform(SimDuration::ZERO, span, ctx.dice(of, start).first());
        let has_none = 1 < start && ctx.files(BASE).is_empty();
        let first = if has_none { SimDuration::ZERO } else { phase(interval, FIRST_BACKUP) };
        let first_log =
            if self.options.stop_never { RESPAWN } else { phase(log_interval, FIRST_LOG) };
        ctx.arm(first, Tag::new(BACK_UP));
        ctx.arm(first_log, Tag::new(RECEIVE));
    }

    fn server(&self) -> ProcessId {
        self.options.servers[self.at % self.options.servers.len()]
    }

    /// `mariadb-binlog` is started, unless the last one still runs.
    fn receive(&mut self, ctx: &mut Ctx<'_>) {
        if !self.options.stop_never {
            ctx.arm(self.options.log_interval, Tag::new(RECEIVE));
        }
        if self.receiver.is_none() {
            self.receiver = Some(ctx.connect::<MySql>(self.server(), MYSQL_PORT));
            self.hears(ctx);
        }
    }

    fn hears(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.silence);
        // Nothing else tells a client that only reads of a dead server.
        self.silence = ctx.arm(KEEP_ALIVE, Tag::new(SILENCE));
    }

    /// `mariadb-binlog` has ended.
    fn ends(&mut self, ctx: &mut Ctx<'_>) {
        self.receiver = None;
        ctx.cancel(self.silence);
        if self.options.stop_never {
            ctx.arm(RESPAWN, Tag::new(RECEIVE));
        }
    }

    fn ask(&self, conn: Conn, ctx: &mut Ctx<'_>) {
        let ((after, term), stays) = (self.last, self.options.stop_never);
        ctx.send::<MySql>(conn, Packet::Backup(Backup::Archive { after, term, stays }));
    }

    fn on_log(&mut self, conn: Conn, packet: Packet, ctx: &mut Ctx<'_>) {
        self.hears(ctx);
        match packet {
            Packet::Handshake => {
                if !self.options.stop_never {
                    ctx.send::<MySql>(conn, Packet::Query(Statement::FlushLogs, 1));
                }
                self.ask(conn, ctx);
            }
            Packet::Event(event) if mutation!("rdbms/no-log-archive", event.position == self.last.0 + 1, false) => {
                self.last = (event.position, event.term);
                ctx.append(LOG, event);
            }
            Packet::Backup(Backup::Purged(purged, term)) => {
                let fields = [self.last.0 + 1, purged, 0, 0];
                ctx.note(Fact::Noted { name: ARCHIVE_GAP.note(), fields });
                self.last = (purged, term);
            }
            Packet::Diverged(common) => {
                ctx.close(conn);
                self.ends(ctx);
                self.begin_anew(common, ctx);
            }
            Packet::Backup(Backup::End) => {
                let fields = [self.last.0, 0, 0, 0];
                ctx.note(Fact::Noted { name: ARCHIVED.note(), fields });
                ctx.close(conn);
                self.ends(ctx);
            }
            Packet::Event(_) // sent twice: by the dump and as it was written
            | Packet::Reply(_)
            | Packet::Query(..)
            | Packet::Dump { .. }
            | Packet::Standing(..)
            | Packet::Ack(_)
            | Packet::Backup(_) => {}
        }
    }

    /// The database has another history behind this transaction: it has been restored, or a copy
    /// was promoted that lacked something. The log cannot go on before the next base backup.
    fn begin_anew(&mut self, common: u64, ctx: &mut Ctx<'_>) {
        if self.copier.is_none() {
            let fields = [common, self.last.0, 0, 0];
            ctx.note(Fact::Noted { name: ARCHIVE_CUT.note(), fields });
            self.copy(ctx);
        }
        self.begins_anew = true;
    }

    fn back_up(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.options.interval, Tag::new(BACK_UP));
        if self.copier.is_none() {
            self.copy(ctx);
        }
    }

    fn copy(&mut self, ctx: &mut Ctx<'_>) {
        self.copier = Some(ctx.connect::<MySql>(self.server(), MYSQL_PORT));
    }

    /// A base backup is whole: the oldest makes room.
    fn on_base(&mut self, log: Arc<[Transaction]>, ctx: &mut Ctx<'_>) {
        let fields = [log.len() as u64, 0, 0, 0];
        ctx.note(Fact::Noted { name: BACKED_UP.note(), fields });
        let mut files = ctx.files(BASE);
        let next = files.last().map_or(0, |last| last.1 + 1);
        if std::mem::take(&mut self.begins_anew) {
            self.last = log.last().map_or((0, 0), |last| (last.position, last.term));
            ctx.truncate(LOG, 0);
        } else {
            files.truncate((files.len() + 1).saturating_sub(self.options.kept.max(1)));
        }
        files.into_iter().for_each(|old| ctx.remove(old));
        ctx.replace(FileName(BASE, next), Base(log), Tag::new(0));
    }

    /// A server wants everything back.
    fn give(&mut self, conn: Conn, mistake: Option<u64>, ctx: &mut Ctx<'_>) {
        let bases: Vec<_> =
            ctx.files(BASE).into_iter().filter_map(|file| base(file, ctx)).collect();
        let log = ctx.records::<Transaction>(LOG).cloned().unwrap_or_default();
        let positions = log.iter().map(|event| event.position);
        let Some((from, to)) =
            way_back(bases.iter().map(|base| base.len() as u64), positions, mistake)
        else {
            return ctx.send::<Backups>(conn, Stored::Nothing);
        };
        let base = bases.iter().find(|base| base.len() as u64 == from).expect("it was chosen");
        let replayed = log.iter().filter(|event| from < event.position && event.position <= to);
        let log = base.iter().chain(replayed).cloned().collect();
        let flow = ctx.start_flow(ctx.peer(conn), self.options.size, Some(self.options.rate));
        self.given.insert(flow, (conn, Stored::Files { log, replayed: to - from }));
    }

    fn on_given(&mut self, flow: FlowId, progress: FlowProgress, ctx: &mut Ctx<'_>) {
        match progress {
            FlowProgress::Stalled | FlowProgress::Resumed => {}
            FlowProgress::Failed | FlowProgress::Done => {
                let Some((conn, files)) = self.given.remove(&flow) else { return };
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
                if let Stored::Restore { mistake } = ctx.take::<Backups>(slot) {
                    self.give(conn, mistake, ctx);
                }
            }
            ConnEvent::Message(slot) => ctx.discard(slot), // it comes after the end
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.at += usize::from(receives);
                if receives {
                    self.ends(ctx);
                } else if copies {
                    self.copier = None;
                    ctx.note(Fact::Noted { name: BACKUP_FAILED.note(), fields: [0; 4] });
                }
            }
            ConnEvent::Accepted { .. } | ConnEvent::Connected | ConnEvent::Drained => {}
        }
    }
}

fn base(file: FileName, ctx: &Ctx<'_>) -> Option<Arc<[Transaction]>> {
    let base = ctx.records::<Base>(file).and_then(|file| file.last());
    base.map(|Base(log)| Arc::clone(log))
}

impl Process for Archive {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.start(ctx),
            Input::Timer(Tag { kind: BACK_UP, .. }) => self.back_up(ctx),
            Input::Timer(Tag { kind: RECEIVE, .. }) => self.receive(ctx),
            Input::Timer(_) => {
                if let Some(conn) = self.receiver {
                    ctx.abort(conn);
                }
                self.ends(ctx);
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Flow(flow, progress) => self.on_given(flow, progress, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            BACK_UP => "interval of base backups",
            RECEIVE => "interval of log backups",
            SILENCE => "keep-alive",
            _ => "timer",
        }
    }
}
