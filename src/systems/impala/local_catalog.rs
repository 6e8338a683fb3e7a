//! Local catalog: the metadata that a coordinator keeps.
//!
//! Here: names and tables that somebody has needed, what makes them void, statements that wait
//! until theirs are there.
//! Never here: how the catalogd is reached (`catalog_calls`).
//! Modelled on: Impala `CatalogdMetaProvider`, `LocalDb`, `Frontend.RetryTracker`: with
//! `use_local_catalog`, stock since 5.0.
//! Left out: the size of the cache; partitions, which are fetched one by one.

use std::collections::VecDeque;

use super::api::{CatalogMessage, Delta, Statement};
use super::catalog::{Catalogd, Needs, Planned};
use super::catalog_calls::For;
use super::files::Asked;
use super::table_names::TableNames;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;
use crate::systems::hms::api::{HmsResponse, TableName};

const REPLAN: u32 = 0x32;

/// `Frontend.RetryTracker`: a statement whose metadata changed under it waits so long for each
/// attempt that it has made, from the second on.
const REPLAN_AFTER: SimDuration = SimDuration::from_millis(200);

/// What the catalogd is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Piece {
    /// The names of a database's tables.
    Names(u32),
    Table(TableName),
}

#[derive(Clone, Debug)]
struct Fetch {
    piece: Piece,
    /// It was not made void since it was asked for.
    is_current: bool,
    statements: Vec<Plan>,
}

/// A statement that needs a table.
#[derive(Clone, Copy, Debug)]
struct Plan {
    asked: Asked,
    statement: Statement,
    table: TableName,
    attempts: u64,
}

impl Plan {
    /// Whether its table is one of a database's; none: these are not told.
    fn is_among(&self, names: Option<&TableNames>) -> bool {
        names.is_none_or(|names| names.contains(self.table.table))
    }
}

#[derive(Clone, Debug)]
struct Kept<T> {
    content: T,
    used: Monotonic,
}

/// The cache.
#[derive(Clone, Debug)]
pub(super) struct LocalCatalog {
    /// `local_catalog_cache_expiration_s`, since it was last used.
    expiration: SimDuration,
    /// `local_catalog_max_fetch_retries`
    attempts: u64,
    /// Since which reset the catalogd knows what is kept here.
    reset: u64,
    names: OrdMap<u32, Kept<Option<TableNames>>>,
    tables: OrdMap<TableName, Kept<u64>>,
    fetches: OrdMap<u64, Fetch>,
    paused: OrdMap<u64, Plan>,
    last: u64,
    planned: VecDeque<Planned>,
}

impl LocalCatalog {
    pub(super) const fn new(expiration: SimDuration, attempts: u64) -> LocalCatalog {
        LocalCatalog {
            expiration,
            attempts,
            reset: 0,
            names: OrdMap::new(),
            tables: OrdMap::new(),
            fetches: OrdMap::new(),
            paused: OrdMap::new(),
            last: 0,
            planned: VecDeque::new(),
        }
    }

    /// `isReady`: it has heard of a catalogd.
    pub(super) const fn is_ready(&self) -> bool {
        self.reset != 0
    }

    /// A statement needs a table: [`LocalCatalog::planned`] says when it is there.
    pub(super) fn plan(
        &mut self,
        (asked, statement, table): Needs,
        catalogd: &mut Catalogd<'_>,
        ctx: &mut Ctx<'_>,
    ) {
        self.look_up(Plan { asked, statement, table, attempts: 0 }, catalogd, ctx);
    }

    /// The next statement that has what it needs, or never will.
    pub(super) fn planned(&mut self) -> Option<Planned> {
        self.planned.pop_front()
    }

    fn look_up(&mut self, plan: Plan, catalogd: &mut Catalogd<'_>, ctx: &mut Ctx<'_>) {
        let (now, expiration) = (ctx.now().monotonic, self.expiration);
        let names = self.names.get_mut(&plan.table.database);
        let names = names.filter(|names| now.since(names.used) < expiration);
        let Some(names) = names else {
            return self.fetch(Piece::Names(plan.table.database), plan, catalogd, ctx);
        };
        names.used = now;
        let is_named = plan.is_among(names.content.as_ref());
        self.look_up_table(plan, is_named, catalogd, ctx);
    }

    fn look_up_table(
        &mut self,
        plan: Plan,
        is_named: bool,
        catalogd: &mut Catalogd<'_>,
        ctx: &mut Ctx<'_>,
    ) {
        let (now, expiration) = (ctx.now().monotonic, self.expiration);
        let Plan { asked, statement, table, .. } = plan;
        if !is_named {
            return self.planned.push_back((asked, statement, Ok(None)));
        }
        let kept = self.tables.get_mut(&table);
        let Some(kept) = kept.filter(|kept| now.since(kept.used) < expiration) else {
            return self.fetch(Piece::Table(table), plan, catalogd, ctx);
        };
        kept.used = now;
        self.planned.push_back((asked, statement, Ok(Some(kept.content))));
    }

    fn fetch(&mut self, piece: Piece, plan: Plan, catalogd: &mut Catalogd<'_>, ctx: &mut Ctx<'_>) {
        let mut fetches = self.fetches.values_mut();
        if let Some(fetch) = fetches.find(|fetch| fetch.is_current && fetch.piece == piece) {
            return fetch.statements.push(plan);
        }
        self.last += 1;
        self.fetches.insert(self.last, Fetch { piece, is_current: true, statements: vec![plan] });
        let message = match piece {
            Piece::Names(database) => CatalogMessage::GetTables(database),
            Piece::Table(table) => CatalogMessage::GetTable(table),
        };
        catalogd.calls.call(For::Fetch(self.last), message, catalogd.process, ctx);
    }

    /// A piece has come, or the catalogd could not be asked.
    pub(super) fn on_fetched(
        &mut self,
        number: u64,
        answer: Option<CatalogMessage>,
        catalogd: &mut Catalogd<'_>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(fetch) = self.fetches.remove(&number) else { return };
        let used = ctx.now().monotonic;
        let is_consistent = match (answer.clone(), fetch.piece) {
            (Some(CatalogMessage::Tables(reset, names)), Piece::Names(database)) => {
                let is_new = self.witness(reset);
                if fetch.is_current && !is_new {
                    self.names.insert(database, Kept { content: names, used });
                }
                !is_new
            }
            (
                Some(CatalogMessage::Done(reset, HmsResponse::Table(content))),
                Piece::Table(name),
            ) => {
                let is_new = self.witness(reset);
                if fetch.is_current && !is_new {
                    self.tables.insert(name, Kept { content, used });
                }
                !is_new
            }
            (Some(CatalogMessage::Done(reset, _)), Piece::Table(name)) => {
                self.witness(reset);
                self.forget(name);
                false
            }
            (Some(CatalogMessage::InStandbyMode), _) => false,
            (_, _) => {
                let failed = |plan: Plan| (plan.asked, plan.statement, Err(()));
                return self.planned.extend(fetch.statements.into_iter().map(failed));
            }
        };
        // `loadWithCaching`: what was made void meanwhile is not kept, and serves who has waited.
        for plan in fetch.statements {
            match answer.as_ref().filter(|_| is_consistent) {
                Some(CatalogMessage::Tables(_, names)) => {
                    self.look_up_table(plan, plan.is_among(names.as_ref()), catalogd, ctx);
                }
                Some(CatalogMessage::Done(_, HmsResponse::Table(content))) => {
                    self.planned.push_back((plan.asked, plan.statement, Ok(Some(*content))));
                }
                _ => self.plan_again(plan, ctx),
            }
        }
    }

    /// `InconsistentMetadataFetchException`
    fn plan_again(&mut self, mut plan: Plan, ctx: &mut Ctx<'_>) {
        plan.attempts += 1;
        if self.attempts < plan.attempts {
            return self.planned.push_back((plan.asked, plan.statement, Err(())));
        }
        let pause = if plan.attempts < 2 { 0 } else { plan.attempts };
        self.last += 1;
        self.paused.insert(self.last, plan);
        ctx.arm(REPLAN_AFTER.times(pause), Tag::with(REPLAN, self.last));
    }

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(
        &mut self,
        Tag { kind, arg }: Tag,
        catalogd: &mut Catalogd<'_>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if kind != REPLAN {
            return false;
        }
        if let Some(plan) = self.paused.remove(&arg) {
            self.look_up(plan, catalogd, ctx);
        }
        true
    }

    /// `witnessCatalogServiceId`: whether all is void that was heard before.
    pub(super) fn witness(&mut self, reset: u64) -> bool {
        if reset == self.reset || reset == 0 {
            return false; // zero: a statestored that has not heard of any catalogd
        }
        let is_first = std::mem::replace(&mut self.reset, reset) == 0;
        if !is_first {
            self.names.clear();
            self.tables.clear();
            self.fetches.values_mut().for_each(|fetch| fetch.is_current = false);
        }
        !is_first
    }

    /// `invalidateCacheForObject`: a table has changed. Its database may have another list of them.
    pub(super) fn forget(&mut self, name: TableName) {
        self.tables.remove(&name);
        self.names.remove(&name.database);
        for fetch in self.fetches.values_mut() {
            let is_void = match fetch.piece {
                Piece::Names(database) => database == name.database,
                Piece::Table(table) => table == name,
            };
            fetch.is_current &= !is_void;
        }
    }

    /// `updateCatalogCache`
    pub(super) fn update(&mut self, delta: &Delta) {
        self.witness(delta.reset);
        if !mutation!("impala/ignore-topic-invalidation") {
            delta.tables.iter().for_each(|(_, (name, _))| self.forget(*name));
        }
    }

    pub(super) const fn tag_name(tag: Tag) -> Option<&'static str> {
        match tag.kind {
            REPLAN => Some("metadata retry"),
            _ => None,
        }
    }
}
