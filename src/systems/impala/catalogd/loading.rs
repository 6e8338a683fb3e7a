//! Loading: tables that coordinators need, and the Metastore's events that make them old.
//!
//! Here: fetches that wait for a table, tables that wait for a thread, the event processor.
//! Never here: what is known (`metadata`).
//! Modelled on: Impala `TableLoadingMgr`, `CatalogServiceCatalog.getPartialCatalogObject`,
//! `MetastoreEventsProcessor`.
//! Left out: events that the Metastore has cleaned before anybody read them; the executors that
//! apply events side by side: a table that has to be loaded again waits like any other.

use super::super::api::{CatalogMessage, CatalogService, Known};
use super::threads::Work;
use super::{Catalogd, LOADED, POLL, Standing, version};
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::history::{Fact, Position};
use crate::systems::hms::api::{HmsRequest, HmsResponse, TableName};

impl Catalogd {
    /// `partialObjectFetchAccess_`: so many fetches at a time, those included that wait for tables.
    pub(super) fn serve_fetches(&mut self, ctx: &mut Ctx<'_>) {
        while !self.fetches.is_empty()
            && self.loading.values().map(Vec::len).sum::<usize>() < self.options.fetches
            && let Some((conn, message)) = self.fetches.pop_front()
        {
            let reset = self.subscriber.topic.reset();
            let answer = match message {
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
                        self.wants(name);
                        continue;
                    }
                },
                CatalogMessage::PrioritizeLoad(name) => {
                    if self.metadata.definition(name).is_none() && !self.is_loading(name) {
                        self.wants(name);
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
            if let Standing::Prepares(term) | Standing::Serves(term) = self.standing {
                let (resource, position) = (self.options.resource, self.subscriber.topic.last());
                ctx.note(Fact::RoleServed { resource, term, position: Position(position) });
            }
            ctx.send::<CatalogService>(conn, answer);
        }
    }

    fn wants(&mut self, name: TableName) {
        if !self.to_load.contains(&name) {
            self.to_load.push_back(name);
        }
    }

    /// Threads that are free take tables.
    pub(super) fn load(&mut self, ctx: &mut Ctx<'_>) {
        while !self.to_load.is_empty()
            && self.threads.takes_load()
            && let Some(next) = self.to_load.iter().position(|name| !self.is_loading(*name))
            && let Some(name) = self.to_load.remove(next)
        {
            self.threads.begin(Work::Load(name), HmsRequest::GetTable(name), ctx);
        }
    }

    fn is_loading(&self, name: TableName) -> bool {
        self.threads.is_at(Work::Load(name))
    }

    /// The Metastore has answered; the files come next.
    pub(super) fn on_table(
        &mut self,
        thread: usize,
        name: TableName,
        reply: Option<HmsResponse>,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(HmsResponse::Table(definition)) = reply {
            self.definitions.insert(thread, definition);
            let span = ctx.stretched(self.options.files);
            ctx.arm(span, Tag::with(LOADED, thread as u64));
            return;
        }
        self.threads.free(thread);
        // `invalidate_metadata_on_event_processing_failure`
        let was_loaded = self.metadata.invalidate(name);
        let answer = match reply {
            Some(HmsResponse::NoSuchObject) => {
                self.metadata.load(name, None);
                CatalogMessage::Done(self.subscriber.topic.reset(), HmsResponse::NoSuchObject)
            }
            _ => CatalogMessage::Failed,
        };
        if was_loaded || self.options.is_full {
            self.subscriber.topic.publish((name, Known::Failed), version(ctx));
        }
        self.answer(name, &answer, ctx);
    }

    /// A table is loaded: whoever has an older one is told to forget it.
    pub(super) fn on_files(&mut self, thread: usize, ctx: &mut Ctx<'_>) {
        let Some(Work::Load(name)) = self.threads.free(thread) else { return };
        let Some(definition) = self.definitions.remove(&thread) else { return };
        self.metadata.load(name, Some(definition));
        self.subscriber.topic.publish((name, Known::Loaded(definition)), version(ctx));
        let reset = self.subscriber.topic.reset();
        let answer = CatalogMessage::Done(reset, HmsResponse::Table(definition));
        self.answer(name, &answer, ctx);
    }

    fn answer(&mut self, name: TableName, answer: &CatalogMessage, ctx: &mut Ctx<'_>) {
        for conn in self.loading.remove(&name).unwrap_or_default() {
            ctx.send::<CatalogService>(conn, answer.clone());
        }
    }

    /// `MetastoreEventsProcessor.processEvents`, at a fixed rate.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        if self.options.poll.is_zero() {
            return;
        }
        ctx.arm(self.options.poll, Tag::new(POLL));
        let is_listed = self.listing.is_none() && self.metadata.synced.is_some();
        if is_listed && !self.threads.follows_events() {
            self.threads.begin(Work::Poll, HmsRequest::GetEventId, ctx);
        }
    }

    /// There are new events, or here they are. If the Metastore did not answer, the next poll will
    /// do.
    pub(super) fn on_events(&mut self, reply: Option<HmsResponse>, ctx: &mut Ctx<'_>) {
        let Some(synced) = self.metadata.synced.filter(|_| self.listing.is_none()) else { return };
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
                        self.wants(name);
                    }
                }
            }
            _ => {}
        }
    }
}
