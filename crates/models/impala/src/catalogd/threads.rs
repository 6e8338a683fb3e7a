//! A catalogd's pool of Metastore client threads, after Impala `MetaStoreClientPool` and
//! `TableLoadingMgr`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_hms::api::{HmsRequest, TableName};
use hadr_hms::client_lib::{CallResult, MetaStoreClient, MetaStoreOptions};

pub(super) const CLIENT_TIMER_BASE: u32 = 0x100;

/// Maximum concurrent DDL statements.
const STATEMENTS_MAX: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Work {
    /// Fetches the latest event ID before a reset.
    Reset,
    /// Lists all tables.
    List,
    /// Fetches the latest event ID to check for new events.
    Poll,
    /// Fetches new events.
    Events,
    /// Fetches the event ID that must be reached before serving.
    CatchUp,
    Load(TableName),
    /// Executes a coordinator's DDL. The flag is `SYNC_DDL`.
    Statement(Conn, HmsRequest, bool),
}

#[derive(Clone, Debug)]
struct Thread {
    metastore: MetaStoreClient,
    work: Option<Work>,
}

#[derive(Clone, Debug)]
pub(super) struct Threads {
    /// Created on demand.
    all: Vec<Thread>,
    options: MetaStoreOptions,
    loaders: usize,
}

impl Threads {
    /// Allows `loaders` loading threads, plus one each for events, resets and catch-up.
    pub(super) fn new(options: &MetaStoreOptions, loaders: usize) -> Threads {
        Threads { all: Vec::new(), options: options.clone(), loaders }
    }

    fn client(&self, nth: u32) -> MetaStoreClient {
        let base_kind = CLIENT_TIMER_BASE + nth * MetaStoreClient::TIMER_KINDS;
        MetaStoreClient::new(MetaStoreOptions { base_kind, ..self.options.clone() })
    }

    fn count(&self, predicate: fn(Work) -> bool) -> usize {
        self.all.iter().filter(|thread| thread.work.is_some_and(predicate)).count()
    }

    pub(super) fn can_start_statement(&self) -> bool {
        self.count(|work| matches!(work, Work::Statement(..))) < STATEMENTS_MAX
    }

    pub(super) fn can_start_load(&self) -> bool {
        self.count(|work| matches!(work, Work::Load(_))) < self.loaders
    }

    pub(super) fn is_running(&self, work: Work) -> bool {
        self.all.iter().any(|thread| thread.work == Some(work))
    }

    /// Tables that are being loaded.
    pub(super) fn loads(&self) -> impl Iterator<Item = TableName> {
        self.all.iter().filter_map(|thread| match thread.work {
            Some(Work::Load(name)) => Some(name),
            _ => None,
        })
    }

    pub(super) fn is_polling_events(&self) -> bool {
        self.is_running(Work::Poll) || self.is_running(Work::Events)
    }

    pub(super) fn begin(&mut self, work: Work, request: HmsRequest, ctx: &mut Ctx<'_>) {
        let free = self.all.iter().position(|thread| thread.work.is_none());
        let index = free.unwrap_or(self.all.len());
        assert!(index < self.loaders + STATEMENTS_MAX + 3, "each kind of work has its threads");
        if free.is_none() {
            let metastore = self.client(u32::try_from(index).expect("the index fits in u32"));
            self.all.push(Thread { metastore, work: None });
        }
        let thread = &mut self.all[index];
        thread.work = Some(work);
        thread.metastore.call(request, ctx);
    }

    /// Takes the next finished call and frees its thread, unless it is a load that still has to
    /// list files.
    pub(super) fn poll(&mut self) -> Option<(usize, Work, CallResult)> {
        let poll = |(index, thread): (usize, &mut Thread)| {
            let result = thread.metastore.ended()?;
            Some((index, thread.work?, result))
        };
        let (index, work, result) = self.all.iter_mut().enumerate().find_map(poll)?;
        if !matches!(work, Work::Load(_)) {
            self.all[index].work = None;
        }
        Some((index, work, result))
    }

    /// Frees a loader thread.
    pub(super) fn free(&mut self, index: usize) -> Option<Work> {
        self.all[index].work.take()
    }

    /// Returns `false` for an unrelated connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.all.iter_mut().any(|thread| thread.metastore.on_connection(conn, event, ctx))
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let thread = (tag.kind - CLIENT_TIMER_BASE) / MetaStoreClient::TIMER_KINDS;
        self.all[thread as usize].metastore.on_timer(tag, ctx);
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.client(tag.kind.checked_sub(CLIENT_TIMER_BASE)? / MetaStoreClient::TIMER_KINDS)
            .tag_name(tag)
    }
}
