//! Scheduled Hive replication between Metastores: a bootstrap of all tables, then incremental runs
//! from events.
//!
//! Follows Hive 4.0 `ReplDumpTask` and `ReplLoadTask` in a scheduled query. Events expire after
//! `metastore.repl.event.db.listener.timetolive`. Not modelled: the staging directory, open
//! transactions (a bootstrap dump waits an hour for them), dropped tables, and several databases at
//! once.

use std::collections::VecDeque;

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Interface, Process, Tag};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_core::model::{CommandSpec, EventSpec};
use hadr_core::mutation;
use hadr_status::delivery::record_blocked;

use super::api::{HmsRequest, HmsResponse, TableName};
use super::keys;
use crate::client_lib::{CallResult, MetaStoreClient, MetaStoreOptions};

pub(super) const ROLE: &str = "hive-repl";

pub(super) const LOADED: EventSpec = EventSpec {
    name: "hive-repl/loaded",
    phrase: "replicated {0} changed tables; the target Metastore is {1s} s behind the source",
    headline: false,
};
/// Required events have expired. `REPL_EVENTS_MISSING_IN_METASTORE` is not recoverable.
pub(super) const STUCK: EventSpec = EventSpec {
    name: "hive-repl/stuck",
    phrase: "stopped replicating: the required events have expired; a manual bootstrap is needed",
    headline: true,
};
/// An operator requested a new bootstrap.
pub(super) const BOOTSTRAP: EventSpec = EventSpec {
    name: "hive-repl/bootstrap",
    phrase: "reset replication; the next run will copy all tables",
    headline: true,
};
pub(super) const FAILED: EventSpec = EventSpec {
    name: "hive-repl/failed",
    phrase: "failed a replication run; the next one will retry from the same point",
    headline: true,
};

pub(super) const BOOTSTRAP_COMMAND: CommandSpec = CommandSpec {
    name: "hive-repl-bootstrap",
    meaning: "resets Hive replication so that its next run copies all tables",
    aimed: true,
    tried: (ROLE, &[]),
    give: |world, population, arguments| {
        CommandSpec::no_arguments(arguments)?;
        let sent = population.of_role(ROLE).map(|job| world.command::<Admin>(job.process, ()));
        Ok(sent.fold(false, |any, other| any | other))
    },
};

/// The operator interface, whose only command is bootstrap.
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

const RUN: u32 = 1;
const SAVED: u32 = 2;
/// Timers of the two clients.
const SOURCE: u32 = 0x100;
const TARGET: u32 = 0x110;

const FIRST_RUN: Purpose = Purpose::named("hive-repl/first-round");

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

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Idle,
    /// Fetching the latest event ID before a bootstrap.
    FetchingEventId,
    ListingTables,
    /// Fetching the events after the cursor.
    FetchingEvents,
    ReadingTable(TableName),
    CreatingTable(TableName, u64),
    AlteringTable,
}

/// The job and its schedule.
#[derive(Clone)]
pub(super) struct HiveRepl {
    interval: SimDuration,
    event_ttl: SimDuration,
    source: MetaStoreClient,
    target: MetaStoreClient,
    cursor: Option<Cursor>,
    next: Cursor,
    state: State,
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
            event_ttl: config.get(keys::EVENT_DB_LISTENER_TTL),
            source: client(source, SOURCE),
            target: client(target, TARGET),
            cursor: None,
            next: Cursor { event: 0, at: Monotonic::from_nanos(0) },
            state: State::Idle,
            tables: VecDeque::new(),
            count: 0,
        }
    }

    fn begin(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.interval, Tag::new(RUN));
        if self.state != State::Idle {
            return; // runs of a scheduled query do not overlap
        }
        let at = ctx.now().monotonic;
        self.tables.clear();
        match self.cursor {
            Some(cursor)
                if mutation!(
                    "hms/ignore-expired-events",
                    self.event_ttl < at.since(cursor.at),
                    false
                ) =>
            {
                ctx.record(HistoryEvent::Noted { name: STUCK.event_name(), fields: [0; 4] });
                record_blocked(ctx.me(), STUCK, [0; 2], ctx);
            }
            Some(Cursor { event, .. }) => {
                self.next = Cursor { event, at };
                self.state = State::FetchingEvents;
                self.source.call(HmsRequest::GetEvents(event), ctx);
            }
            None => {
                self.next = Cursor { event: 0, at };
                self.state = State::FetchingEventId;
                self.source.call(HmsRequest::GetEventId, ctx);
            }
        }
    }

    /// Replicates the next table, or finishes the run.
    fn next_table(&mut self, ctx: &mut Ctx<'_>) {
        match self.tables.pop_front() {
            Some((name, Some(definition))) => {
                self.state = State::CreatingTable(name, definition);
                self.target.call(HmsRequest::CreateTable(name, definition), ctx);
            }
            Some((name, None)) => {
                self.state = State::ReadingTable(name);
                self.source.call(HmsRequest::GetTable(name), ctx);
            }
            None => {
                self.state = State::Idle;
                self.cursor = Some(self.next);
                ctx.replace(CURSOR, self.next, Tag::new(SAVED));
                let age = ctx.now().monotonic.since(self.next.at);
                let fields = [self.count, age.as_nanos(), 0, 0];
                ctx.record(HistoryEvent::Noted { name: LOADED.event_name(), fields });
            }
        }
    }

    fn on_call_result(&mut self, result: CallResult, ctx: &mut Ctx<'_>) {
        match (self.state, result.reply) {
            (_, None | Some(HmsResponse::MetaException | HmsResponse::InvalidObject)) => {
                self.state = State::Idle;
                ctx.record(HistoryEvent::Noted { name: FAILED.event_name(), fields: [0; 4] });
                record_blocked(ctx.me(), FAILED, [0; 2], ctx);
            }
            (State::FetchingEventId, Some(HmsResponse::EventId(event))) => {
                self.next.event = event;
                self.state = State::ListingTables;
                let first = TableName { database: 0, table: 0 };
                self.source.call(HmsRequest::GetAllTables(first), ctx);
            }
            (State::ListingTables, Some(HmsResponse::Tables(rows, more))) => {
                let last = rows.last().map(|(name, _)| *name).filter(|_| more);
                self.tables
                    .extend(rows.into_iter().map(|(name, definition)| (name, Some(definition))));
                if let Some(TableName { database, table }) = last {
                    let next = TableName { database, table: table + 1 };
                    return self.source.call(HmsRequest::GetAllTables(next), ctx);
                }
                self.count = self.tables.len() as u64;
                self.next_table(ctx);
            }
            (State::FetchingEvents, Some(HmsResponse::Events(events, more))) => {
                if let Some((last, _)) = events.last() {
                    self.next.event = *last;
                }
                let events = events.into_iter().skip(mutation!("hms/repl-skips-event", 0, 1));
                self.tables.extend(events.map(|(_, name)| (name, None)));
                if more {
                    return self.source.call(HmsRequest::GetEvents(self.next.event), ctx);
                }
                self.count = self.tables.len() as u64;
                self.next_table(ctx);
            }
            (State::ReadingTable(name), Some(HmsResponse::Table(definition))) => {
                self.state = State::CreatingTable(name, definition);
                self.target.call(HmsRequest::CreateTable(name, definition), ctx);
            }
            (State::CreatingTable(name, definition), Some(HmsResponse::AlreadyExists)) => {
                self.state = State::AlteringTable;
                self.target.call(HmsRequest::AlterTable(name, definition), ctx);
            }
            (State::ReadingTable(_) | State::CreatingTable(..) | State::AlteringTable, Some(_)) => {
                self.next_table(ctx)
            }
            (_, Some(_)) => self.state = State::Idle, // reply from an abandoned run
        }
    }
}

impl Process for HiveRepl {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.cursor = ctx.records::<Cursor>(CURSOR).and_then(|file| file.last()).copied();
                let random = ctx.random(FIRST_RUN, u64::from(ctx.starts())).first();
                ctx.arm(uniform(SimDuration::ZERO, self.interval, random), Tag::new(RUN));
            }
            Input::Timer(Tag { kind: RUN, .. }) => self.begin(ctx),
            Input::Timer(tag) => {
                let _taken = self.source.on_timer(tag, ctx) || self.target.on_timer(tag, ctx);
            }
            Input::Connection(conn, event) => {
                let taken = self.source.on_connection(conn, event, ctx)
                    || self.target.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // arrived on an abandoned connection
                }
            }
            Input::Admin(slot) => {
                ctx.take::<Admin>(slot);
                self.cursor = None;
                ctx.record(HistoryEvent::Noted { name: BOOTSTRAP.event_name(), fields: [0; 4] });
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(result) = self.source.ended().or_else(|| self.target.ended()) {
            self.on_call_result(result, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let client = || self.source.tag_name(tag).or_else(|| self.target.tag_name(tag));
        if tag.kind == RUN { "scheduled query" } else { client().unwrap_or("timer") }
    }
}
