//! Recovery: a server that gets everything back from a backup host.
//!
//! Here: what an operator does on its host before it starts, and what that host and this one say.
//! Never here: which backup, how much of the log (`archive`); a restore that takes what a scenario
//! says (`backup`).
//! Modelled on: `mariabackup --copy-back` and `mariadb-binlog | mariadb`.

use std::sync::Arc;

use super::api::{DatabaseCommand, Transaction};
use super::backup;
use super::server::{BINLOG, Options, RESTORED};
use super::standing::Standing;
use super::system;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, DiskOutcome, Input, Interface, Port, Tag, Turn};
use crate::engine::time::SimDuration;
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;

/// `sshd`
pub(super) const BACKUP_PORT: Port = Port(22);

const REPLAYED: u32 = 1;
const AGAIN: u32 = 2;

/// An operator tries again after so long; assumption.
const PAUSE: SimDuration = SimDuration::from_secs(10);

/// A server that is restored, and the host that has its backups.
pub(super) struct Backups;

/// What they say.
#[derive(Clone, Debug)]
pub(super) enum Stored {
    /// The newest base backup, and the log behind it; both from before the mistake if there is one.
    Restore { mistake: Option<u64> },
    /// All of it, and how many transactions are to be replayed.
    Files { log: Arc<[Transaction]>, replayed: u64 },
    /// No backup is old enough.
    Nothing,
}

impl Stored {
    pub(super) const KINDS: &'static [&'static str] = &["restore", "files", "nothing"];
}

impl Interface for Backups {
    const NAME: &'static str = "Backups";
    type Message = Stored;

    fn kind(stored: &Stored) -> &'static str {
        match stored {
            Stored::Restore { .. } => "restore",
            Stored::Files { .. } => "files",
            Stored::Nothing => "nothing",
        }
    }

    fn bytes(_stored: &Stored) -> u32 {
        100 // files flow beside it
    }

    fn turn(stored: &Stored) -> Option<Turn> {
        match stored {
            Stored::Restore { .. } => Some(Turn::Asks(0)),
            Stored::Files { .. } | Stored::Nothing => Some(Turn::Answers(0)),
        }
    }
}

/// What an operator has prepared for the next start.
const PREPARED: FileName = FileName("recovery", 0);

#[derive(Clone, Copy, Debug)]
enum Prepared {
    /// Everything comes back from this backup host.
    From(ProcessId),
    /// It copies this server from the first transaction on.
    Copies(ProcessId),
}

impl Record for Prepared {
    fn bytes(&self) -> u32 {
        64
    }
}

/// An operator stops the server, and starts it with a restore.
pub(super) fn prepare(command: DatabaseCommand, ctx: &mut Ctx<'_>) {
    let prepared = match command {
        DatabaseCommand::Recover(from) => Prepared::From(from),
        DatabaseCommand::Reseed(source) => Prepared::Copies(source),
        DatabaseCommand::Promote
        | DatabaseCommand::Demote(_)
        | DatabaseCommand::ForceMembers
        | DatabaseCommand::Damage
        | DatabaseCommand::Restore(_) => return,
    };
    ctx.append(PREPARED, prepared);
    ctx.exit("an operator restores it");
}

/// One restore.
#[derive(Clone, Debug)]
pub(super) struct Recovery {
    from: ProcessId,
    conn: Option<Conn>,
    /// What the mistake's place in the log is, if the server has it.
    mistake: Option<u64>,
    /// What is being replayed.
    log: Arc<[Transaction]>,
}

impl Recovery {
    /// Asks a backup host, if somebody wants that; a restore that was interrupted begins anew.
    pub(super) fn begin(ctx: &mut Ctx<'_>) -> Option<Recovery> {
        let prepared = *ctx.records::<Prepared>(PREPARED)?.last()?;
        let from = match prepared {
            Prepared::From(host) => host,
            Prepared::Copies(source) => {
                ctx.remove(PREPARED);
                Standing::emptied(source, ctx);
                return None;
            }
        };
        let mistake = backup::mistake(ctx.records::<Transaction>(BINLOG));
        let conn = Some(ctx.connect::<Backups>(from, BACKUP_PORT));
        Some(Recovery { from, conn, mistake, log: Arc::from([]) })
    }

    /// Whether it is over: the server may start.
    pub(super) fn step(&mut self, input: Input, options: &Options, ctx: &mut Ctx<'_>) -> bool {
        match input {
            Input::Connection(conn, event) if self.conn == Some(conn) => match event {
                ConnEvent::Connected => {
                    ctx.send::<Backups>(conn, Stored::Restore { mistake: self.mistake });
                }
                ConnEvent::Message(slot) => {
                    self.conn = None;
                    ctx.close(conn);
                    match ctx.take::<Backups>(slot) {
                        Stored::Files { log, replayed } => {
                            self.log = log;
                            let span = options.apply_work.times(replayed);
                            ctx.arm(span, Tag::with(RESTORED, REPLAYED.into()));
                        }
                        Stored::Restore { .. } | Stored::Nothing => {
                            let name = system::NO_BACKUP.note();
                            ctx.note(Fact::Noted { name, fields: [0; 4] });
                            ctx.remove(PREPARED);
                            return true;
                        }
                    }
                }
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => {
                    self.conn = None;
                    ctx.arm(PAUSE, Tag::with(RESTORED, AGAIN.into()));
                }
                ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
            },
            Input::Timer(Tag { kind: RESTORED, arg }) if arg == u64::from(AGAIN) => {
                self.conn = Some(ctx.connect::<Backups>(self.from, BACKUP_PORT));
            }
            Input::Timer(Tag { kind: RESTORED, .. }) => self.write(options, ctx),
            Input::Disk(Tag { kind: RESTORED, .. }, DiskOutcome::Failed) => {
                ctx.arm(PAUSE, Tag::with(RESTORED, REPLAYED.into()));
            }
            Input::Disk(Tag { kind: RESTORED, .. }, DiskOutcome::Done) => {
                let reached = self.log.len() as u64;
                let name = system::RESTORED.note();
                ctx.note(Fact::Noted { name, fields: [reached, 0, 0, 0] });
                ctx.remove(PREPARED);
                return true;
            }
            Input::Connection(_, ConnEvent::Message(slot)) | Input::Admin(slot) => {
                ctx.discard(slot);
            }
            Input::Started
            | Input::Connection(..)
            | Input::Timer(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..) => {}
        }
        false
    }

    /// All that is there is the backup's, and whoever has another history has an older one.
    fn write(&self, options: &Options, ctx: &mut Ctx<'_>) {
        ctx.truncate(BINLOG, 0);
        ctx.append_all::<Transaction>(BINLOG, &self.log);
        Standing::restored(self.log.last().map_or(0, |last| last.term), ctx);
        if let Some(address) = options.address.filter(|_| options.address_follows) {
            ctx.take_address(address);
        }
        ctx.sync(BINLOG, Tag::new(RESTORED));
    }
}
