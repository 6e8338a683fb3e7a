//! Repl: a job that repeats in one Metastore what has happened in another, now and then.
//!
//! Here: its rounds: everything at first, then events since the last one, as long as those last.
//! Never here: how a Metastore is called (`clients::metastore`); data of tables (`hdfs::distcp`).
//! Modelled on: Hive 4.0 `ReplDumpTask`, `ReplLoadTask` in a scheduled query; events are cleaned
//! after `metastore.repl.event.db.listener.timetolive`.
//! Left out: the staging directory, open transactions (a first dump waits an hour for them), tables
//! that are dropped, several databases at a time.

use std::collections::VecDeque;

use super::api::{HmsRequest, HmsResponse, TableName};
use super::keys;
use crate::clients::metastore::{Called, MetaStoreClient, MetaStoreOptions};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::process::{ConnEvent, Input, Interface, Process, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::mutation;
use crate::systems::{CommandSpec, NoteSpec};

pub(super) const ROLE: &str = "hive-repl";

/// A round has ended.
pub(super) const LOADED: NoteSpec = NoteSpec {
    name: "hive-repl/loaded",
    phrase: "replicated {0} changed tables; the target Metastore is {1s} s behind the source",
    headline: false,
};
/// Events that are needed were cleaned: `REPL_EVENTS_MISSING_IN_METASTORE` is not recoverable.
pub(super) const STUCK: NoteSpec = NoteSpec {
    name: "hive-repl/stuck",
    phrase: "stopped replicating: the required events have expired; a manual bootstrap is needed",
    headline: true,
};
/// A person has.
pub(super) const BOOTSTRAP: NoteSpec = NoteSpec {
    name: "hive-repl/bootstrap",
    phrase: "reset replication; the next run will copy all tables",
    headline: true,
};
/// A round has failed.
pub(super) const FAILED: NoteSpec = NoteSpec {
    name: "hive-repl/failed",
    phrase: "replication run failed; the next run will retry from the same point",
    headline: true,
};

/// What that person does.
pub(super) const BEGIN_ANEW: CommandSpec = CommandSpec {
    name: "hive-repl-bootstrap",
    meaning: "resets Hive replication so that its next run copies all tables",
    aimed: true,
    tried: (ROLE, &[]),
    give: |world, population, arguments| {
        CommandSpec::no_arguments(arguments)?;
        let given = population.of_role(ROLE).map(|job| world.command::<Admin>(job.process, ()));
        Ok(given.fold(false, |one, other| one | other))
    },
};

/// An operator and the job. There is one command.
struct Admin;

impl Interface for Admin {
    const NAME: &'static str = "HiveReplAdmin";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "bootstrap"
    }

    fn bytes((): &()) -> u32 {
        0
    }
}

const ROUND: u32 = 1;
const SAVED: u32 = 2;
/// Timers of the two clients.
const SOURCE: u32 = 0x100;
const TARGET: u32 = 0x110;

const FIRST_ROUND: Purpose = Purpose::named("hive-repl/first-round");

/// `repl.last.id`, a property of the database at the target.
const CURSOR: FileName = FileName("repl-last-id", 0);

#[derive(Clone, Copy, Debug)]
struct Cursor {
    event: u64,
    at: Monotonic,
}

impl Record for Cursor {
    fn bytes(&self) -> u32 {
        32
    }
}

/// What a round waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Doing {
    Nothing,
    /// The number of the last event, before everything is dumped.
    AsksLast,
    Lists,
    /// Events after the cursor.
    Follows,
    /// A table's definition.
    Reads(TableName),
    Makes(TableName, u64),
    Changes,
}

/// The job and its schedule.
#[derive(Clone)]
pub(super) struct HiveRepl {
    interval: SimDuration,
    events_live: SimDuration,
    source: MetaStoreClient,
    target: MetaStoreClient,
    cursor: Option<Cursor>,
    next: Cursor,
    doing: Doing,
    tables: VecDeque<(TableName, Option<u64>)>,
    count: u64,
}

impl HiveRepl {
    pub(super) fn new(config: &Config, [source, target]: [MetaStoreOptions; 2]) -> HiveRepl {
        let client = |options, base_kind| {
            MetaStoreClient::new(MetaStoreOptions { base_kind, name: None, ..options })
        };
        HiveRepl {
            interval: config.get(keys::HADR_HIVE_REPL_INTERVAL),
            events_live: config.get(keys::EVENT_DB_LISTENER_TTL),
            source: client(source, SOURCE),
            target: client(target, TARGET),
            cursor: None,
            next: Cursor { event: 0, at: Monotonic::from_nanos(0) },
            doing: Doing::Nothing,
            tables: VecDeque::new(),
            count: 0,
        }
    }

    fn begin(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.interval, Tag::new(ROUND));
        if self.doing != Doing::Nothing {
            return; // a scheduled query does not run beside itself
        }
        let at = ctx.now().monotonic;
        self.tables.clear();
        match self.cursor {
            Some(cursor)
                if mutation!(
                    "hms/ignore-expired-events",
                    self.events_live < at.since(cursor.at),
                    false
                ) =>
            {
                ctx.note(Fact::Noted { name: STUCK.note(), fields: [0; 4] });
            }
            Some(Cursor { event, .. }) => {
                self.next = Cursor { event, at };
                self.doing = Doing::Follows;
                self.source.call(HmsRequest::GetEvents(event), ctx);
            }
            None => {
                self.next = Cursor { event: 0, at };
                self.doing = Doing::AsksLast;
                self.source.call(HmsRequest::GetEventId, ctx);
            }
        }
    }

    /// The next table, or the end of the round.
    fn go_on(&mut self, ctx: &mut Ctx<'_>) {
        match self.tables.pop_front() {
            Some((name, Some(definition))) => {
                self.doing = Doing::Makes(name, definition);
                self.target.call(HmsRequest::CreateTable(name, definition), ctx);
            }
            Some((name, None)) => {
                self.doing = Doing::Reads(name);
                self.source.call(HmsRequest::GetTable(name), ctx);
            }
            None => {
                self.doing = Doing::Nothing;
                self.cursor = Some(self.next);
                ctx.replace(CURSOR, self.next, Tag::new(SAVED));
                let age = ctx.now().monotonic.since(self.next.at);
                let fields = [self.count, age.as_nanos(), 0, 0];
                ctx.note(Fact::Noted { name: LOADED.note(), fields });
            }
        }
    }

    fn on_called(&mut self, called: Called, ctx: &mut Ctx<'_>) {
        match (self.doing, called.reply) {
            (_, None | Some(HmsResponse::MetaException | HmsResponse::InvalidObject)) => {
                self.doing = Doing::Nothing;
                ctx.note(Fact::Noted { name: FAILED.note(), fields: [0; 4] });
            }
            (Doing::AsksLast, Some(HmsResponse::EventId(event))) => {
                self.next.event = event;
                self.doing = Doing::Lists;
                let first = TableName { database: 0, table: 0 };
                self.source.call(HmsRequest::GetAllTables(first), ctx);
            }
            (Doing::Lists, Some(HmsResponse::Tables(rows, more))) => {
                let last = rows.last().map(|(name, _)| *name).filter(|_| more);
                self.tables.extend(rows.into_iter().map(|(name, of)| (name, Some(of))));
                if let Some(TableName { database, table }) = last {
                    let next = TableName { database, table: table + 1 };
                    return self.source.call(HmsRequest::GetAllTables(next), ctx);
                }
                self.count = self.tables.len() as u64;
                self.go_on(ctx);
            }
            (Doing::Follows, Some(HmsResponse::Events(events, more))) => {
                if let Some((last, _)) = events.last() {
                    self.next.event = *last;
                }
                self.tables.extend(events.into_iter().map(|(_, name)| (name, None)));
                if more {
                    return self.source.call(HmsRequest::GetEvents(self.next.event), ctx);
                }
                self.count = self.tables.len() as u64;
                self.go_on(ctx);
            }
            (Doing::Reads(name), Some(HmsResponse::Table(definition))) => {
                self.doing = Doing::Makes(name, definition);
                self.target.call(HmsRequest::CreateTable(name, definition), ctx);
            }
            (Doing::Makes(name, definition), Some(HmsResponse::AlreadyExists)) => {
                self.doing = Doing::Changes;
                self.target.call(HmsRequest::AlterTable(name, definition), ctx);
            }
            (Doing::Reads(_) | Doing::Makes(..) | Doing::Changes, Some(_)) => self.go_on(ctx),
            (_, Some(_)) => self.doing = Doing::Nothing, // of a round that was given up
        }
    }
}

impl Process for HiveRepl {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.cursor = ctx.records::<Cursor>(CURSOR).and_then(|file| file.last()).copied();
                let word = ctx.dice(FIRST_ROUND, u64::from(ctx.starts())).first();
                ctx.arm(uniform(SimDuration::ZERO, self.interval, word), Tag::new(ROUND));
            }
            Input::Timer(Tag { kind: ROUND, .. }) => self.begin(ctx),
            Input::Timer(tag) => {
                let _taken = self.source.on_timer(tag, ctx) || self.target.on_timer(tag, ctx);
            }
            Input::Connection(conn, event) => {
                let taken = self.source.on_connection(conn, event, ctx)
                    || self.target.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // it comes after its connection was given up
                }
            }
            Input::Admin(slot) => {
                ctx.take::<Admin>(slot);
                self.cursor = None;
                ctx.note(Fact::Noted { name: BOOTSTRAP.note(), fields: [0; 4] });
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(called) = self.source.ended().or_else(|| self.target.ended()) {
            self.on_called(called, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let client = || self.source.tag_name(tag).or_else(|| self.target.tag_name(tag));
        if tag.kind == ROUND { "scheduled query" } else { client().unwrap_or("timer") }
    }
}
