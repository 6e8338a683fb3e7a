//! Catalogd: knows for all coordinators what the Metastore has, and changes it for them.
//!
//! Here: which of two serves, what it does before, statements on their way to the Metastore.
//! Never here: who decides that (`protocols::statestore::catalogds`), what it knows (`metadata`).
//! Modelled on: Impala `catalog-server.cc`, `catalog-op-executor.cc`,
//! `CatalogServiceCatalog.reset`. A standby lists tables and follows events as the active one does.
//! Left out: locks of tables, which hold up the topic; a reset that serves what it has listed.

mod loading;
mod metadata;
mod threads;

use std::collections::VecDeque;

use super::api::{CATALOG_SERVICE_PORT, CatalogMessage, CatalogService, HAS_CATALOG};
use super::subscriber::Subscriber;
use super::system::{CATALOG_ACTIVE, CAUGHT_UP, RESET};
use super::topic::Topic;
use crate::clients::metastore::{Called, MetaStoreOptions};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::SimDuration;
use crate::history::{Fact, ResourceName, Role, Term};
use crate::mutation;
use crate::protocols::statestore::bugs::Rules;
use crate::systems::hms::api::{HmsRequest, HmsResponse, TableName};
use metadata::Metadata;
use threads::{LIBRARY, Threads, Work};

const READY: u32 = 1;
const LISTED: u32 = 2;
const POLL: u32 = 3;
const LOADED: u32 = 4;
const TOO_LATE: u32 = 5;

/// What a catalogd is made with.
#[derive(Clone, Debug)]
pub(super) struct Options {
    pub resource: ResourceName,
    pub start: SimDuration,
    /// There is no other one, and nobody has to make it active.
    pub is_alone: bool,
    /// How long it lists tables that were there before the run.
    pub reset: SimDuration,
    /// `hms_event_polling_interval_s`; zero: never.
    pub poll: SimDuration,
    /// `num_metadata_loading_threads`
    pub loaders: usize,
    /// How long the files of a table are listed.
    pub files: SimDuration,
    /// `catalog_max_parallel_partial_fetch_rpc`
    pub fetches: usize,
    /// `catalogd_ha_reset_metadata_on_failover`
    pub resets: bool,
    /// `catalogd_ha_failover_catchup_timeout_s`
    pub catch_up: SimDuration,
    /// `catalog_topic_mode` is full or mixed.
    pub is_full: bool,
    pub metastore: MetaStoreOptions,
    pub rules: Rules,
}

/// What it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Standing {
    /// Another one serves, or it has not been told.
    Standby,
    /// It lists what the Metastore has, or catches up with its events.
    Prepares(Term),
    /// It serves.
    Serves(Term),
}

/// Tables that a reset has listed, and the last event before it.
type Listing = (u64, Vec<TableName>);

/// A catalogd.
#[derive(Clone, Debug)]
pub(super) struct Catalogd {
    options: Options,
    subscriber: Subscriber,
    /// Whether its port is open; none: it has not begun to register.
    is_open: Option<bool>,
    standing: Standing,
    /// It has been told that another one is active.
    stands_by: Option<Term>,
    terms: u64,
    metadata: Metadata,
    /// A reset is under way.
    listing: Option<Listing>,
    /// Tables of statements that have ended during it: its list may lack them (IMPALA-9211).
    made_meanwhile: Vec<TableName>,
    /// The event that has to be applied before it serves.
    awaited: u64,
    threads: Threads,
    /// Statements that wait for a thread.
    waiting: VecDeque<(Conn, CatalogMessage)>,
    /// Who waits for the end of a reset.
    invalidates: Vec<Conn>,
    /// `SYNC_DDL`: what is done, and answered when all coordinators are as far.
    synced: Vec<(u64, Conn, HmsResponse)>,
    /// Fetches that wait for others to end.
    fetches: VecDeque<(Conn, CatalogMessage)>,
    /// Fetches that wait for a table.
    loading: OrdMap<TableName, Vec<Conn>>,
    /// Tables that wait for a thread.
    to_load: VecDeque<TableName>,
    /// By the number of its thread: a definition whose files are being listed.
    definitions: OrdMap<usize, u64>,
    coordinators: OrdSet<Conn>,
}

fn version(ctx: &Ctx<'_>) -> u64 {
    ctx.now().wall.as_nanos() / 1_000
}

impl Catalogd {
    pub(super) fn new(subscriber: Subscriber, options: Options) -> Catalogd {
        Catalogd {
            subscriber,
            is_open: None,
            standing: Standing::Standby,
            stands_by: None,
            terms: 0,
            metadata: Metadata::default(),
            listing: None,
            made_meanwhile: Vec::new(),
            awaited: 0,
            threads: Threads::new(
                &options.metastore,
                mutation!("impala/unlimited-loaders", options.loaders, 1_000),
            ),
            waiting: VecDeque::new(),
            invalidates: Vec::new(),
            synced: Vec::new(),
            fetches: VecDeque::new(),
            loading: OrdMap::new(),
            to_load: VecDeque::new(),
            definitions: OrdMap::new(),
            coordinators: OrdSet::new(),
            options,
        }
    }

    /// `UpdateActiveCatalogd`: the statestored has said who is active.
    fn look(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_open == Some(false) && self.subscriber.has_started() {
            self.is_open = Some(true);
            ctx.listen::<CatalogService>(CATALOG_SERVICE_PORT);
        }
        let is_active = self.subscriber.catalogd() == Some(ctx.me())
            || self.options.is_alone && self.is_open == Some(true);
        let (resource, role) = (self.options.resource, Role::Active);
        let term = Term(u64::from(ctx.starts()) << 32 | self.terms);
        match self.standing {
            Standing::Standby if is_active => {
                let stood_by = self.stands_by.take();
                if let Some(term) = stood_by {
                    ctx.note(Fact::RoleLost { resource, role: Role::Standby, term });
                }
                self.terms += 1;
                let term = Term(u64::from(ctx.starts()) << 32 | self.terms);
                self.standing = Standing::Prepares(term);
                ctx.note(Fact::RoleClaimed { resource, role, term });
                // Who keeps all tables would believe what a reset is about to replace.
                if self.options.is_full && !self.is_warm() {
                    self.subscriber.topic = Topic::default();
                } else {
                    self.begin_topic(ctx);
                }
                self.subscriber.publish_all();
                self.prepare(stood_by.is_some(), ctx);
            }
            Standing::Prepares(term) | Standing::Serves(term) if !is_active => {
                self.standing = Standing::Standby;
                ctx.note(Fact::RoleLost { resource, role, term });
                self.refuse_all(ctx);
            }
            Standing::Standby | Standing::Prepares(_) | Standing::Serves(_) => {}
        }
        let is_told = self.subscriber.catalogd().is_some();
        if self.standing == Standing::Standby && is_told && self.stands_by.is_none() {
            self.stands_by = Some(term);
            ctx.note(Fact::RoleClaimed { resource, role: Role::Standby, term });
        }
    }

    /// Whether it keeps what it knows when it becomes active.
    const fn is_warm(&self) -> bool {
        !self.options.resets && !self.options.poll.is_zero() && self.metadata.synced.is_some()
    }

    fn begin_topic(&mut self, ctx: &Ctx<'_>) {
        self.subscriber.topic.begin(version(ctx));
        if self.options.is_full {
            self.metadata.publish(&mut self.subscriber.topic);
        }
    }

    fn refuse_all(&mut self, ctx: &mut Ctx<'_>) {
        let waiting = self.waiting.drain(..).chain(self.fetches.drain(..)).map(|(conn, _)| conn);
        let mut refused: Vec<Conn> = waiting.chain(self.invalidates.drain(..)).collect();
        refused.extend(std::mem::take(&mut self.loading).into_values().flatten());
        if self.options.rules.ends_waiting {
            refused.extend(self.synced.drain(..).map(|(_, conn, _)| conn));
        }
        for conn in refused {
            ctx.send::<CatalogService>(conn, CatalogMessage::InStandbyMode);
        }
    }

    /// It has become active: what it knows is void, or `WaitUntilHmsEventsSynced`. Nobody has
    /// shown anything newer before the first one is.
    fn prepare(&mut self, is_failover: bool, ctx: &mut Ctx<'_>) {
        if mutation!("impala/no-catalog-reset", !self.is_warm(), false) {
            self.reset(ctx);
        } else if is_failover && self.options.rules.catches_up {
            self.awaited = u64::MAX;
            if !self.threads.is_at(Work::CatchUp) {
                self.threads.begin(Work::CatchUp, HmsRequest::GetEventId, ctx);
            }
            ctx.arm(self.options.catch_up, Tag::with(TOO_LATE, self.terms));
        }
    }

    /// `CatalogServiceCatalog.reset`: it forgets all, and lists what the Metastore has.
    fn reset(&mut self, ctx: &mut Ctx<'_>) {
        if self.listing.is_none() {
            self.listing = Some((0, Vec::new()));
            self.threads.begin(Work::Reset, HmsRequest::GetEventId, ctx);
        }
    }

    /// A page of tables, or the event before them; none: the reset begins anew.
    fn on_listed(&mut self, response: Option<HmsResponse>, ctx: &mut Ctx<'_>) {
        let Some((event, tables)) = &mut self.listing else { return };
        let next = match response {
            Some(HmsResponse::EventId(last)) => {
                *event = last;
                TableName { database: 0, table: 0 }
            }
            Some(HmsResponse::Tables(page, more)) => {
                tables.extend(page.iter().map(|(name, _)| *name));
                match tables.last() {
                    Some(last) if more => TableName { table: last.table + 1, ..*last },
                    Some(_) | None => {
                        ctx.arm(self.options.reset, Tag::new(LISTED));
                        return;
                    }
                }
            }
            _ => {
                self.listing = None;
                return self.reset(ctx);
            }
        };
        self.threads.begin(Work::List, HmsRequest::GetAllTables(next), ctx);
    }

    fn end_reset(&mut self, ctx: &mut Ctx<'_>) {
        let Some((event, tables)) = self.listing.take() else { return };
        self.metadata =
            Metadata::of(tables.into_iter().chain(self.made_meanwhile.drain(..)), event);
        self.awaited = 0;
        self.to_load.extend(self.threads.loads()); // they may be older than the list
        self.begin_topic(ctx);
        ctx.open_gate(HAS_CATALOG);
        for conn in std::mem::take(&mut self.invalidates) {
            let done = CatalogMessage::Done(self.subscriber.topic.reset(), HmsResponse::Done);
            ctx.send::<CatalogService>(conn, done);
        }
        if let Standing::Prepares(_) = self.standing {
            ctx.note(Fact::Noted { name: RESET.note(), fields: [0; 4] });
        }
    }

    /// Whether it takes what coordinators ask.
    fn serves(&mut self, ctx: &mut Ctx<'_>) -> bool {
        // An event is applied when the tables that it concerns are loaded again.
        let has_applied = || self.to_load.is_empty() && self.threads.loads().next().is_none();
        let is_ready = self.metadata.synced.is_some_and(|event| {
            mutation!("impala/no-event-catch-up", self.awaited <= event, true)
        }) && (self.awaited == 0 || has_applied());
        if let Standing::Prepares(term) = self.standing
            && self.listing.is_none()
            && is_ready
        {
            self.standing = Standing::Serves(term);
            ctx.mark(CATALOG_ACTIVE.mark());
            ctx.open_gate(HAS_CATALOG);
        }
        match self.standing {
            Standing::Serves(_) => self.listing.is_none(),
            Standing::Standby => !self.options.rules.standby_refuses,
            Standing::Prepares(_) => false,
        }
    }

    fn serve(&mut self, ctx: &mut Ctx<'_>) {
        if !self.serves(ctx) {
            return;
        }
        while let Some((conn, message)) =
            self.waiting.pop_front_if(|_| self.threads.takes_statement())
        {
            ctx.invariant("model/catalogd-serves-while-active", self.standing != Standing::Standby);
            if let CatalogMessage::ExecDdl(request, is_synced) = message {
                self.threads.begin(Work::Statement(conn, request, is_synced), request, ctx);
            } else {
                self.invalidates.push(conn);
                return self.reset(ctx);
            }
        }
        self.serve_fetches(ctx);
    }

    fn on_called(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((thread, work, Called { reply, .. })) = self.threads.ended() {
            match work {
                Work::Reset | Work::List => self.on_listed(reply, ctx),
                Work::Poll | Work::Events => self.on_events(reply, ctx),
                Work::CatchUp => match reply {
                    Some(HmsResponse::EventId(last)) => {
                        self.awaited = last;
                        ctx.note(Fact::Noted { name: CAUGHT_UP.note(), fields: [last, 0, 0, 0] });
                    }
                    _ => self.reset(ctx),
                },
                Work::Load(name) => self.on_table(thread, name, reply, ctx),
                Work::Statement(conn, request, is_synced) => {
                    self.on_statement(conn, (request, is_synced), reply, ctx);
                }
            }
        }
    }

    fn on_statement(
        &mut self,
        conn: Conn,
        (request, is_synced): (HmsRequest, bool),
        reply: Option<HmsResponse>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(response) = reply else {
            return ctx.send::<CatalogService>(conn, CatalogMessage::Failed);
        };
        let topic = &mut self.subscriber.topic;
        if let (Some(name), HmsResponse::Done) = (request.makes(), &response) {
            self.metadata.make(name, topic, version(ctx));
            self.made_meanwhile.extend(self.listing.is_some().then_some(name));
        }
        if is_synced {
            self.synced.push((topic.last(), conn, response));
        } else {
            ctx.send::<CatalogService>(conn, CatalogMessage::Done(topic.reset(), response));
        }
    }

    /// `waitForSyncDdlVersion`
    fn end_synced(&mut self, ctx: &mut Ctx<'_>) {
        let (everywhere, reset) = (self.subscriber.everywhere, self.subscriber.topic.reset());
        for (_, conn, response) in self
            .synced
            .extract_if(.., |one| mutation!("impala/no-sync-ddl", one.0 <= everywhere, true))
        {
            ctx.send::<CatalogService>(conn, CatalogMessage::Done(reset, response));
        }
    }

    fn on_request(&mut self, conn: Conn, message: CatalogMessage, ctx: &mut Ctx<'_>) {
        if self.standing == Standing::Standby && self.options.rules.standby_refuses {
            return ctx.send::<CatalogService>(conn, CatalogMessage::InStandbyMode);
        }
        match message {
            CatalogMessage::ExecDdl(..) | CatalogMessage::ResetMetadata => {
                self.waiting.push_back((conn, message));
            }
            CatalogMessage::GetTables(_)
            | CatalogMessage::GetTable(_)
            | CatalogMessage::PrioritizeLoad(_) => {
                self.fetches.push_back((conn, message));
            }
            CatalogMessage::Done(..)
            | CatalogMessage::Tables(..)
            | CatalogMessage::InStandbyMode
            | CatalogMessage::Failed => {}
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if self.subscriber.on_connection(conn, event, ctx).is_ok()
            || self.threads.on_connection(conn, event, ctx)
        {
            return;
        }
        match event {
            ConnEvent::Accepted { .. } => {
                self.coordinators.insert(conn);
            }
            ConnEvent::Message(slot) if self.coordinators.contains(&conn) => {
                let message = ctx.take::<CatalogService>(slot);
                self.on_request(conn, message, ctx);
            }
            ConnEvent::Message(slot) => ctx.discard(slot),
            ConnEvent::Connected | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.coordinators.remove(&conn);
                self.waiting.retain(|(waiting, _)| *waiting != conn);
                self.fetches.retain(|(waiting, _)| *waiting != conn);
                self.invalidates.retain(|waiting| *waiting != conn);
                self.synced.retain(|(_, waiting, _)| *waiting != conn);
                self.loading.values_mut().for_each(|all| all.retain(|waiting| *waiting != conn));
            }
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            READY => {
                self.is_open = Some(false);
                self.subscriber.start(ctx);
                self.reset(ctx);
                self.poll(ctx);
            }
            LISTED => self.end_reset(ctx),
            POLL => self.poll(ctx),
            LOADED => self.on_files(usize::try_from(tag.arg).expect("a thread"), ctx),
            TOO_LATE => {
                if tag.arg == self.terms && matches!(self.standing, Standing::Prepares(_)) {
                    self.reset(ctx);
                }
            }
            LIBRARY.. => self.threads.on_timer(tag, ctx),
            _ => {
                self.subscriber.on_timer(tag, ctx);
            }
        }
    }
}

impl Process for Catalogd {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(self.options.start, Tag::new(READY));
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.on_called(ctx);
        self.end_synced(ctx);
        self.look(ctx);
        self.serve(ctx);
        self.load(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            READY => "catalogd start",
            LISTED => "metadata reset",
            POLL => "notification poll",
            LOADED => "file listing",
            TOO_LATE => "catch-up time-out",
            _ => {
                Subscriber::tag_name(tag).or_else(|| self.threads.tag_name(tag)).unwrap_or("timer")
            }
        }
    }
}
