//! The catalogd, which caches Metastore metadata and executes DDL for all coordinators. A standby
//! lists tables and follows events like the active one.
//!
//! Follows Impala `catalog-server.cc`, `catalog-op-executor.cc` and `CatalogServiceCatalog.reset`.
//! Table locks that delay topic updates, and serving during a reset, are not modelled.

mod loading;
mod metadata;
mod threads;

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term};
use hadr_core::mutation;
use hadr_hms::api::{HmsRequest, HmsResponse, TableName};
use hadr_hms::client_lib::{CallResult, MetaStoreOptions};
use metadata::Metadata;
use threads::{CLIENT_TIMER_BASE, Threads, Work};

use super::api::{CATALOG_SERVICE_PORT, CatalogMessage, CatalogService, HAS_CATALOG};
use super::subscriber::Subscriber;
use super::system::{CATALOG_ACTIVE, CAUGHT_UP, RESET, SYNC_DDL_ON_STANDBY};
use super::topic::Topic;
use crate::invariants;
use crate::protocol::statestore::bugs::Rules;

const READY: u32 = 1;
const LISTED: u32 = 2;
const POLL: u32 = 3;
const LOADED: u32 = 4;
const CATCH_UP_TIMEOUT: u32 = 5;

#[derive(Clone, Debug)]
pub(super) struct Options {
    pub resource: ResourceName,
    pub start: SimDuration,
    /// Without a peer, the catalogd is active without an election.
    pub is_alone: bool,
    /// Time to list the pre-existing tables.
    pub reset: SimDuration,
    /// `hms_event_polling_interval_s`. Zero disables polling.
    pub poll: SimDuration,
    /// `num_metadata_loading_threads`
    pub loaders: usize,
    /// Time to list a table's files.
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

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// Another catalogd is active, or no role has been assigned yet.
    Standby,
    /// Active, but still resetting or catching up with events.
    Preparing(Term),
    Serving(Term),
}

/// The last event ID before a reset, and the tables listed so far.
type Listing = (u64, Vec<TableName>);

#[derive(Clone, Debug)]
pub(super) struct Catalogd {
    options: Options,
    subscriber: Subscriber,
    /// Whether the port is open. `None` before registration starts.
    is_open: Option<bool>,
    state: State,
    /// Set once another catalogd is known to be active.
    standby_term: Option<Term>,
    terms: u64,
    metadata: Metadata,
    /// `Some` during a reset.
    listing: Option<Listing>,
    /// Tables created during the reset, which its listing may lack (IMPALA-9211).
    created_during_reset: Vec<TableName>,
    /// The event that must be applied before serving.
    catch_up_event: u64,
    /// Starts the next poll for events, unless that was due before the last one ended.
    poll_timer: Timer,
    /// Responses to polls since the last failure.
    poll_successes: u64,
    threads: Threads,
    /// Statements that wait for a thread.
    waiting: VecDeque<(Conn, CatalogMessage)>,
    /// Connections waiting for the reset to finish.
    reset_waiters: Vec<Conn>,
    /// Executed `SYNC_DDL` statements, waiting for all coordinators to reach their version.
    sync_ddl_waiters: Vec<(u64, Conn, HmsResponse)>,
    /// Fetches waiting for a free slot.
    fetches: VecDeque<(Conn, CatalogMessage)>,
    /// Fetches that wait for a table.
    loading: OrdMap<TableName, Vec<Conn>>,
    /// Tables that wait for a thread.
    to_load: VecDeque<TableName>,
    /// Definitions whose files are being listed, by thread.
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
            state: State::Standby,
            standby_term: None,
            terms: 0,
            metadata: Metadata::default(),
            listing: None,
            created_during_reset: Vec::new(),
            catch_up_event: 0,
            poll_timer: Timer::NONE,
            poll_successes: 0,
            threads: Threads::new(
                &options.metastore,
                mutation!("impala/unlimited-loaders", options.loaders, 1_000),
            ),
            waiting: VecDeque::new(),
            reset_waiters: Vec::new(),
            sync_ddl_waiters: Vec::new(),
            fetches: VecDeque::new(),
            loading: OrdMap::new(),
            to_load: VecDeque::new(),
            definitions: OrdMap::new(),
            coordinators: OrdSet::new(),
            options,
        }
    }

    /// `UpdateActiveCatalogd`: applies the role that the statestored has assigned.
    fn update_role(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_open == Some(false) && self.subscriber.has_started() {
            self.is_open = Some(true);
            ctx.listen::<CatalogService>(CATALOG_SERVICE_PORT);
        }
        let is_active = self.subscriber.catalogd() == Some(ctx.me())
            || self.options.is_alone && self.is_open == Some(true);
        let (resource, role) = (self.options.resource, Role::Active);
        let term = Term(u64::from(ctx.starts()) << 32 | self.terms);
        match self.state {
            State::Standby if is_active => {
                let standby_term = self.standby_term.take();
                if let Some(term) = standby_term {
                    ctx.record(HistoryEvent::RoleLost { resource, role: Role::Standby, term });
                }
                self.terms += 1;
                let term = Term(u64::from(ctx.starts()) << 32 | self.terms);
                self.state = State::Preparing(term);
                // Their versions belong to the old topic, so the new one cannot confirm them.
                self.fail_sync_ddl(ctx);
                ctx.record(HistoryEvent::RoleClaimed { resource, role, term });
                // Full-catalog coordinators would trust metadata that the reset is about to
                // replace.
                if self.options.is_full && !self.is_warm() {
                    self.subscriber.topic = Topic::default();
                } else {
                    self.begin_topic(ctx);
                }
                self.subscriber.publish_all();
                self.prepare(standby_term.is_some(), ctx);
            }
            State::Preparing(term) | State::Serving(term) if !is_active => {
                self.state = State::Standby;
                ctx.record(HistoryEvent::RoleLost { resource, role, term });
                self.refuse_all(ctx);
            }
            State::Standby | State::Preparing(_) | State::Serving(_) => {}
        }
        let knows_active = self.subscriber.catalogd().is_some();
        if self.state == State::Standby && knows_active && self.standby_term.is_none() {
            self.standby_term = Some(term);
            ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Standby, term });
        }
    }

    /// Whether the cache is kept on becoming active.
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
        let mut refused: Vec<Conn> = waiting.chain(self.reset_waiters.drain(..)).collect();
        refused.extend(std::mem::take(&mut self.loading).into_values().flatten());
        for conn in refused {
            ctx.send::<CatalogService>(conn, CatalogMessage::InStandbyMode);
        }
        self.fail_sync_ddl(ctx);
    }

    /// `waitForSyncDdlVersion` fails when the service ID changes, as it does with each role.
    fn fail_sync_ddl(&mut self, ctx: &mut Ctx<'_>) {
        if self.options.rules.ends_waiting {
            for (_, conn, _) in self.sync_ddl_waiters.drain(..) {
                ctx.send::<CatalogService>(conn, CatalogMessage::InStandbyMode);
            }
        }
    }

    /// On becoming active, resets the cache or runs `WaitUntilHmsEventsSynced`. The first active
    /// catalogd need not catch up, because no newer metadata has been served.
    fn prepare(&mut self, is_failover: bool, ctx: &mut Ctx<'_>) {
        if mutation!("impala/no-catalog-reset", !self.is_warm(), false) {
            self.reset(ctx);
        } else if is_failover && self.options.rules.catches_up {
            self.catch_up_event = u64::MAX;
            if !self.threads.is_running(Work::CatchUp) {
                self.threads.begin(Work::CatchUp, HmsRequest::GetEventId, ctx);
            }
            ctx.arm(self.options.catch_up, Tag::with(CATCH_UP_TIMEOUT, self.terms));
        }
    }

    /// `CatalogServiceCatalog.reset`: rebuilds the cache from the Metastore's table list.
    fn reset(&mut self, ctx: &mut Ctx<'_>) {
        if self.listing.is_none() {
            self.listing = Some((0, Vec::new()));
            self.threads.begin(Work::Reset, HmsRequest::GetEventId, ctx);
        }
    }

    /// Handles the initial event ID or a page of tables. A failure restarts the reset.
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
        self.metadata = Metadata::from_listing(
            tables.into_iter().chain(self.created_during_reset.drain(..)),
            event,
        );
        self.catch_up_event = 0;
        ctx.require_polls();
        // in-flight loads may predate the listing
        self.to_load.extend(self.threads.loads());
        self.begin_topic(ctx);
        ctx.open_gate(HAS_CATALOG);
        for conn in std::mem::take(&mut self.reset_waiters) {
            let done = CatalogMessage::Done(self.subscriber.topic.reset(), HmsResponse::Done);
            ctx.send::<CatalogService>(conn, done);
        }
        if let State::Preparing(_) = self.state {
            ctx.record(HistoryEvent::Noted { name: RESET.event_name(), fields: [0; 4] });
        }
    }

    /// Starts serving if preparation has finished. Returns whether requests can be processed.
    fn update_readiness(&mut self, ctx: &mut Ctx<'_>) -> bool {
        // An event counts as applied once its tables have been reloaded.
        let has_applied = || self.to_load.is_empty() && self.threads.loads().next().is_none();
        let is_ready = self.metadata.synced.is_some_and(|event| {
            mutation!("impala/no-event-catch-up", self.catch_up_event <= event, true)
        }) && (self.catch_up_event == 0 || has_applied());
        if let State::Preparing(term) = self.state
            && self.listing.is_none()
            && is_ready
        {
            self.state = State::Serving(term);
            ctx.tracepoint(CATALOG_ACTIVE.tracepoint());
            ctx.open_gate(HAS_CATALOG);
        }
        match self.state {
            State::Serving(_) => self.listing.is_none(),
            State::Standby => !self.options.rules.standby_refuses,
            State::Preparing(_) => false,
        }
    }

    /// Checks that the statestored has chosen this catalogd, and that its catalog is ready.
    fn check_serving(&self, ctx: &mut Ctx<'_>) {
        let is_chosen = self.options.is_alone || self.subscriber.catalogd() == Some(ctx.me());
        let is_ready = matches!(self.state, State::Serving(_)) && self.metadata.synced.is_some();
        ctx.invariant(invariants::CATALOGD_SERVES_WHILE_ACTIVE, is_chosen && is_ready);
    }

    fn serve(&mut self, ctx: &mut Ctx<'_>) {
        if !self.update_readiness(ctx) {
            return;
        }
        while let Some((conn, message)) =
            self.waiting.pop_front_if(|_| self.threads.can_start_statement())
        {
            self.check_serving(ctx);
            if let CatalogMessage::ExecDdl(request, sync_ddl) = message {
                self.threads.begin(Work::Statement(conn, request, sync_ddl), request, ctx);
            } else {
                self.reset_waiters.push(conn);
                return self.reset(ctx);
            }
        }
        self.serve_fetches(ctx);
    }

    fn poll_threads(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((thread, work, CallResult { reply, .. })) = self.threads.poll() {
            match work {
                Work::Reset | Work::List => self.on_listed(reply, ctx),
                Work::Poll | Work::Events => self.on_events(reply, ctx),
                Work::CatchUp => match reply {
                    Some(HmsResponse::EventId(last)) => {
                        self.catch_up_event = last;
                        ctx.record(HistoryEvent::Noted {
                            name: CAUGHT_UP.event_name(),
                            fields: [last, 0, 0, 0],
                        });
                    }
                    _ => self.reset(ctx),
                },
                Work::Load(name) => self.on_table(thread, name, reply, ctx),
                Work::Statement(conn, request, sync_ddl) => {
                    self.on_statement(conn, (request, sync_ddl), reply, ctx);
                }
            }
        }
    }

    fn on_statement(
        &mut self,
        conn: Conn,
        (request, sync_ddl): (HmsRequest, bool),
        reply: Option<HmsResponse>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(response) = reply else {
            return ctx.send::<CatalogService>(conn, CatalogMessage::Failed);
        };
        let topic = &mut self.subscriber.topic;
        if let (Some(name), HmsResponse::Done) = (request.created_table(), &response) {
            self.metadata.add_created(name, topic, version(ctx));
            self.created_during_reset.extend(self.listing.is_some().then_some(name));
        }
        if sync_ddl {
            // `waitForSyncDdlVersion` notices only role changes after it has started to wait. See
            // docs/upstream-bugs/impala.md.
            if self.state == State::Standby {
                let name = SYNC_DDL_ON_STANDBY.event_name();
                ctx.record(HistoryEvent::Noted { name, fields: [0; 4] });
            }
            self.sync_ddl_waiters.push((topic.last(), conn, response));
        } else {
            ctx.send::<CatalogService>(conn, CatalogMessage::Done(topic.reset(), response));
        }
    }

    /// `waitForSyncDdlVersion`
    fn complete_sync_ddl(&mut self, ctx: &mut Ctx<'_>) {
        let (min_version, reset) = (self.subscriber.everywhere, self.subscriber.topic.reset());
        for (_, conn, response) in self
            .sync_ddl_waiters
            .extract_if(.., |waiter| mutation!("impala/no-sync-ddl", waiter.0 <= min_version, true))
        {
            ctx.send::<CatalogService>(conn, CatalogMessage::Done(reset, response));
        }
    }

    fn on_request(&mut self, conn: Conn, message: CatalogMessage, ctx: &mut Ctx<'_>) {
        if self.state == State::Standby && self.options.rules.standby_refuses {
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
                self.reset_waiters.retain(|waiting| *waiting != conn);
                self.sync_ddl_waiters.retain(|(_, waiting, _)| *waiting != conn);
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
            LOADED => {
                self.on_files(usize::try_from(tag.arg).expect("the tag holds a thread index"), ctx)
            }
            CATCH_UP_TIMEOUT => {
                if tag.arg == self.terms && matches!(self.state, State::Preparing(_)) {
                    self.reset(ctx);
                }
            }
            CLIENT_TIMER_BASE.. => self.threads.on_timer(tag, ctx),
            _ => {
                self.subscriber.on_timer(tag, ctx);
            }
        }
    }
}

impl Process for Catalogd {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if ctx.is_sparse() {
            self.subscriber.apply_omitted_heartbeats(ctx);
        }
        match input {
            Input::Started => {
                ctx.arm(self.options.start, Tag::new(READY));
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.poll_threads(ctx);
        self.complete_sync_ddl(ctx);
        self.update_role(ctx);
        self.serve(ctx);
        self.load(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            READY => "catalogd start",
            LISTED => "metadata reset",
            POLL => "notification poll",
            LOADED => "file listing",
            CATCH_UP_TIMEOUT => "catch-up time-out",
            _ => {
                Subscriber::tag_name(tag).or_else(|| self.threads.tag_name(tag)).unwrap_or("timer")
            }
        }
    }
}
