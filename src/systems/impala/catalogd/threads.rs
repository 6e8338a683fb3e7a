//! Threads: a catalogd's clients of the Metastore, and what each is at.
//!
//! Here: who is free, how many do what side by side.
//! Never here: what an answer means.
//! Modelled on: Impala `MetaStoreClientPool`, `TableLoadingMgr`.

use crate::clients::metastore::{Called, MetaStoreClient, MetaStoreOptions};
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::systems::hms::api::{HmsRequest, TableName};

/// The first tag kind of their timers.
pub(super) const LIBRARY: u32 = 0x100;

/// Statements side by side.
const STATEMENTS: usize = 16;

/// What a thread is at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Work {
    /// Asks for the last event, before a reset.
    Reset,
    /// Asks for all tables.
    List,
    /// Asks for the last event, to see whether there are new ones.
    Poll,
    /// Asks for them.
    Events,
    /// Asks how far it has to come before it serves.
    CatchUp,
    /// Loads a table.
    Load(TableName),
    /// For a coordinator, and whether it wants to hear when all coordinators know it.
    Statement(Conn, HmsRequest, bool),
}

#[derive(Clone, Debug)]
struct Thread {
    metastore: MetaStoreClient,
    work: Option<Work>,
}

/// All of them.
#[derive(Clone, Debug)]
pub(super) struct Threads {
    /// Made as they are needed.
    all: Vec<Thread>,
    options: MetaStoreOptions,
    loaders: usize,
}

impl Threads {
    /// So many of them load tables; one follows events, one resets, one looks how far to come.
    pub(super) fn new(options: &MetaStoreOptions, loaders: usize) -> Threads {
        Threads { all: Vec::new(), options: options.clone(), loaders }
    }

    fn client(&self, nth: u32) -> MetaStoreClient {
        let base_kind = LIBRARY + nth * MetaStoreClient::TIMER_KINDS;
        MetaStoreClient::new(MetaStoreOptions { base_kind, ..self.options.clone() })
    }

    fn count(&self, is: fn(Work) -> bool) -> usize {
        self.all.iter().filter(|thread| thread.work.is_some_and(is)).count()
    }

    /// Whether another statement can begin.
    pub(super) fn takes_statement(&self) -> bool {
        self.count(|work| matches!(work, Work::Statement(..))) < STATEMENTS
    }

    /// Whether another table can be loaded.
    pub(super) fn takes_load(&self) -> bool {
        self.count(|work| matches!(work, Work::Load(_))) < self.loaders
    }

    pub(super) fn is_at(&self, work: Work) -> bool {
        self.all.iter().any(|thread| thread.work == Some(work))
    }

    /// Tables that are being loaded.
    pub(super) fn loads(&self) -> impl Iterator<Item = TableName> {
        self.all.iter().filter_map(|thread| match thread.work {
            Some(Work::Load(name)) => Some(name),
            _ => None,
        })
    }

    /// Whether events are being asked for.
    pub(super) fn follows_events(&self) -> bool {
        self.is_at(Work::Poll) || self.is_at(Work::Events)
    }

    pub(super) fn begin(&mut self, work: Work, request: HmsRequest, ctx: &mut Ctx<'_>) {
        let free = self.all.iter().position(|thread| thread.work.is_none());
        let at = free.unwrap_or(self.all.len());
        assert!(at < self.loaders + STATEMENTS + 3, "each kind of work has its threads");
        if free.is_none() {
            let metastore = self.client(u32::try_from(at).expect("threads are few"));
            self.all.push(Thread { metastore, work: None });
        }
        let thread = &mut self.all[at];
        thread.work = Some(work);
        thread.metastore.call(request, ctx);
    }

    /// The next call that has ended. Its thread is free, but for one that loads a table: that has
    /// to list its files yet.
    pub(super) fn ended(&mut self) -> Option<(usize, Work, Called)> {
        let ended = |(at, thread): (usize, &mut Thread)| {
            let called = thread.metastore.ended()?;
            Some((at, thread.work?, called))
        };
        let (at, work, called) = self.all.iter_mut().enumerate().find_map(ended)?;
        if !matches!(work, Work::Load(_)) {
            self.all[at].work = None;
        }
        Some((at, work, called))
    }

    /// A thread has its table.
    pub(super) fn free(&mut self, at: usize) -> Option<Work> {
        self.all[at].work.take()
    }

    /// `false`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.all.iter_mut().any(|thread| thread.metastore.on_connection(conn, event, ctx))
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let thread = (tag.kind - LIBRARY) / MetaStoreClient::TIMER_KINDS;
        self.all[thread as usize].metastore.on_timer(tag, ctx);
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.client(tag.kind.checked_sub(LIBRARY)? / MetaStoreClient::TIMER_KINDS).tag_name(tag)
    }
}
