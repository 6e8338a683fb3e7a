//! Loads tables for coordinators and reloads them on Metastore events.
//!
//! Follows Impala `TableLoadingMgr`, `CatalogServiceCatalog.getPartialCatalogObject` and
//! `MetastoreEventsProcessor`. Events cleaned before they are read and parallel event executors are
//! not modelled: a reload queues like any other load.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Tag, Timer};
use hadr_core::engine::sparse::Exchange;
use hadr_core::history::{HistoryEvent, Position};
use hadr_hms::api::{HmsRequest, HmsResponse, TableName};

use super::super::api::{CatalogMessage, CatalogService, TableState};
use super::threads::Work;
use super::{Catalogd, LOADED, POLL, State, version};

/// Sparse mode omits no poll until this many have succeeded, because after a failure they clear
/// dead connections out of the Metastore's pool.
const POLL_SUCCESSES_MIN: u64 = 30;

impl Catalogd {
    /// Serves fetches up to the `partialObjectFetchAccess_` limit, which includes those waiting for
    /// a table.
    pub(super) fn serve_fetches(&mut self, ctx: &mut Ctx<'_>) {
        while !self.fetches.is_empty()
            && self.loading.values().map(Vec::len).sum::<usize>() < self.options.fetches
            && let Some((conn, message)) = self.fetches.pop_front()
        {
            self.check_serving(ctx);
            let reset = self.subscriber.topic.reset();
            let response = match message {
                CatalogMessage::GetTables(database) => {
                    CatalogMessage::Tables(reset, self.metadata.names(database))
                }
                CatalogMessage::GetTable(name) if !self.metadata.has(name) => {
                    CatalogMessage::Done(reset, HmsResponse::NoSuchObject)
                }
                CatalogMessage::GetTable(name) => match self.metadata.definition(name) {
                    Some(definition) => CatalogMessage::Done(reset, HmsResponse::Table(definition)),
                    None => {
                        self.loading.entry(name).or_default().push(conn);
                        self.queue_load(name);
                        continue;
                    }
                },
                CatalogMessage::PrioritizeLoad(name) => {
                    if self.metadata.definition(name).is_none() && !self.is_loading(name) {
                        self.queue_load(name);
                    }
                    CatalogMessage::Done(reset, HmsResponse::Done)
                }
                CatalogMessage::ExecDdl(..)
                | CatalogMessage::ResetMetadata
                | CatalogMessage::Done(..)
                | CatalogMessage::Tables(..)
                | CatalogMessage::InStandbyMode
                | CatalogMessage::Failed => continue,
            };
            if let State::Preparing(term) | State::Serving(term) = self.state {
                let (resource, position) = (self.options.resource, self.subscriber.topic.last());
                ctx.record(HistoryEvent::RoleServed {
                    resource,
                    term,
                    position: Position(position),
                });
            }
            ctx.send::<CatalogService>(conn, response);
        }
    }

    fn queue_load(&mut self, name: TableName) {
        if !self.to_load.contains(&name) {
            self.to_load.push_back(name);
        }
    }

    /// Assigns queued tables to free loader threads.
    pub(super) fn load(&mut self, ctx: &mut Ctx<'_>) {
        while !self.to_load.is_empty()
            && self.threads.can_start_load()
            && let Some(next) = self.to_load.iter().position(|name| !self.is_loading(*name))
            && let Some(name) = self.to_load.remove(next)
        {
            self.threads.begin(Work::Load(name), HmsRequest::GetTable(name), ctx);
        }
    }

    fn is_loading(&self, name: TableName) -> bool {
        self.threads.is_running(Work::Load(name))
    }

    /// Handles the Metastore's response to a load, then lists the table's files.
    pub(super) fn on_table(
        &mut self,
        thread: usize,
        name: TableName,
        reply: Option<HmsResponse>,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(HmsResponse::Table(definition)) = reply {
            self.definitions.insert(thread, definition);
            let duration = ctx.stretched(self.options.files);
            ctx.arm(duration, Tag::with(LOADED, thread as u64));
            return;
        }
        self.threads.free(thread);
        // `invalidate_metadata_on_event_processing_failure`
        let was_loaded = self.metadata.invalidate(name);
        let response = match reply {
            Some(HmsResponse::NoSuchObject) => {
                self.metadata.load(name, None);
                CatalogMessage::Done(self.subscriber.topic.reset(), HmsResponse::NoSuchObject)
            }
            _ => CatalogMessage::Failed,
        };
        if was_loaded || self.options.is_full {
            self.subscriber.topic.publish((name, TableState::Failed), version(ctx));
        }
        self.reply(name, &response, ctx);
    }

    /// Completes a load and publishes it, which invalidates older cached versions.
    pub(super) fn on_files(&mut self, thread: usize, ctx: &mut Ctx<'_>) {
        let Some(Work::Load(name)) = self.threads.free(thread) else { return };
        let Some(definition) = self.definitions.remove(&thread) else { return };
        self.metadata.load(name, Some(definition));
        self.subscriber.topic.publish((name, TableState::Loaded(definition)), version(ctx));
        let reset = self.subscriber.topic.reset();
        let response = CatalogMessage::Done(reset, HmsResponse::Table(definition));
        self.reply(name, &response, ctx);
    }

    fn reply(&mut self, name: TableName, reply: &CatalogMessage, ctx: &mut Ctx<'_>) {
        for conn in self.loading.remove(&name).unwrap_or_default() {
            ctx.send::<CatalogService>(conn, reply.clone());
        }
    }

    /// `MetastoreEventsProcessor.processEvents`, at a fixed rate.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        if self.options.poll.is_zero() {
            return;
        }
        let timer = ctx.arm(self.options.poll, Tag::new(POLL));
        self.poll_timer = Timer::NONE;
        let is_listed = self.listing.is_none() && self.metadata.synced.is_some();
        if is_listed && !self.threads.is_polling_events() {
            self.poll_timer = timer;
            self.threads.begin(Work::Poll, HmsRequest::GetEventId, ctx);
        }
    }

    /// Lets sparse mode omit polls until a Metastore writes the next event.
    fn omit_idle_polls(&mut self, reply: Option<&HmsResponse>, synced: u64, ctx: &mut Ctx<'_>) {
        let is_current = match reply {
            Some(HmsResponse::EventId(last)) => *last <= synced,
            Some(HmsResponse::Events(_, more)) => !more,
            _ => return self.poll_successes = 0,
        };
        self.poll_successes += 1;
        if is_current && POLL_SUCCESSES_MIN <= self.poll_successes {
            let polls = Exchange::new(ctx.me(), ProcessId::NONE);
            ctx.omit_heartbeats(polls, self.poll_timer, self.options.poll);
        }
    }

    /// Handles the latest event ID or a batch of events. Failures are left to the next poll.
    pub(super) fn on_events(&mut self, reply: Option<HmsResponse>, ctx: &mut Ctx<'_>) {
        let Some(synced) = self.metadata.synced.filter(|_| self.listing.is_none()) else { return };
        self.omit_idle_polls(reply.as_ref(), synced, ctx);
        match reply {
            Some(HmsResponse::EventId(last)) if synced < last => {
                self.threads.begin(Work::Events, HmsRequest::GetEvents(synced), ctx);
            }
            Some(HmsResponse::Events(events, _)) => {
                for (number, name) in events.into_iter().filter(|event| synced < event.0) {
                    let is_loading = self.is_loading(name);
                    let topic = &mut self.subscriber.topic;
                    let event = (number, name);
                    if self.metadata.apply(event, is_loading, topic, version(ctx)) {
                        self.queue_load(name);
                    }
                }
            }
            _ => {}
        }
    }
}
