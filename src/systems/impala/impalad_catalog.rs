//! Impalad catalog: a coordinator's copy of all that the catalogd knows.
//!
//! It asks for no table, only for one to be loaded: tables come by way of the statestored. So it
//! does better than a local catalog without the catalogd, and worse without the statestored.
//!
//! Here: the copy, statements that wait for a table to be in it.
//! Never here: how the catalogd is reached (`catalog_calls`).
//! Modelled on: Impala `ImpaladCatalog`, `StmtMetadataLoader.loadTables`: without
//! `use_local_catalog`, stock up to 4.5.
//! Left out: the time that large topics take; a statement's wait for the topic of a new catalogd.

use std::collections::VecDeque;

use super::api::{CatalogMessage, Delta, HAS_CATALOG, Known};
use super::catalog::{Catalogd, Needs, Planned};
use super::catalog_calls::For;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Tag, Timer};
use crate::engine::time::SimDuration;
use crate::mutation;
use crate::systems::hms::api::TableName;

const ASK_AGAIN: u32 = 0x33;

/// `RETRY_LOAD_NUM_CATALOG_UPDATES` waits of `MAX_CATALOG_UPDATE_WAIT_TIME_MS` each.
const ASK_AGAIN_AFTER: SimDuration = SimDuration::from_secs(20 * 2);

#[derive(Clone, Copy, Debug)]
struct Waiting {
    needs: Needs,
    /// Under which reset it has asked.
    reset: u64,
    /// None: its call is under way, and it looks at nothing.
    timer: Option<Timer>,
}

/// The copy.
#[derive(Clone, Debug, Default)]
pub(super) struct ImpaladCatalog {
    reset: u64,
    /// Stock tables are known by name without being here.
    tables: OrdMap<TableName, Known>,
    /// Own tables, made under a reset whose topic is still to come.
    early: Vec<(u64, TableName)>,
    waiting: OrdMap<u64, Waiting>,
    last: u64,
    planned: VecDeque<Planned>,
}

impl ImpaladCatalog {
    pub(super) const fn is_ready(&self) -> bool {
        self.reset != 0
    }

    pub(super) fn planned(&mut self) -> Option<Planned> {
        self.planned.pop_front()
    }

    pub(super) fn plan(&mut self, needs: Needs, catalogd: &mut Catalogd<'_>, ctx: &mut Ctx<'_>) {
        // What failed for an earlier statement is tried again.
        if let Some(known @ Known::Failed) = self.tables.get_mut(&needs.2) {
            *known = Known::Name;
        }
        if !self.ends(needs) {
            self.last += 1;
            self.waiting.insert(self.last, Waiting { needs, reset: self.reset, timer: None });
            let message = CatalogMessage::PrioritizeLoad(needs.2);
            catalogd.calls.call(For::Fetch(self.last), message, catalogd.process, ctx);
        }
    }

    /// `getMissingTables`: whether a statement has nothing to wait for.
    fn ends(&mut self, (asked, statement, table): Needs) -> bool {
        let found = match self.tables.get(&table) {
            Some(Known::Loaded(definition)) => Ok(Some(*definition)),
            Some(Known::Failed) => Err(()),
            None if table.database < TableName::STOCK => Ok(None),
            Some(Known::Name) | None => {
                mutation!("impala/no-wait-for-table", return false, Ok(Some(0)))
            }
        };
        self.planned.push_back((asked, statement, found));
        true
    }

    /// The catalogd will load the table, or could not be asked.
    pub(super) fn on_asked(&mut self, number: u64, is_heard: bool, ctx: &mut Ctx<'_>) {
        let Some(waiting) = self.waiting.remove(&number) else { return };
        let (asked, statement, _) = waiting.needs;
        if !is_heard {
            self.planned.push_back((asked, statement, Err(())));
        } else if !self.ends(waiting.needs) {
            let timer = Some(ctx.arm(ASK_AGAIN_AFTER, Tag::with(ASK_AGAIN, number)));
            self.waiting.insert(number, Waiting { timer, ..waiting });
        }
    }

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(
        &mut self,
        tag: Tag,
        catalogd: &mut Catalogd<'_>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if tag.kind == ASK_AGAIN
            && let Some(waiting) = self.waiting.remove(&tag.arg)
        {
            self.plan(waiting.needs, catalogd, ctx);
        }
        tag.kind == ASK_AGAIN
    }

    /// `ProcessCatalogUpdateResult`: a statement of this coordinator has made a table.
    pub(super) fn made(&mut self, reset: u64, table: TableName) {
        self.tables.entry(table).or_insert(Known::Name);
        self.early.extend((reset != self.reset).then_some((reset, table)));
    }

    /// `updateCatalog`
    pub(super) fn update(&mut self, delta: &Delta, catalogd: &mut Catalogd<'_>, ctx: &mut Ctx<'_>) {
        if delta.reset != self.reset && delta.reset != 0 {
            self.reset = delta.reset;
            ctx.open_gate(HAS_CATALOG);
            self.early.retain(|(reset, _)| delta.reset == *reset);
            self.tables = self.early.iter().map(|(_, table)| (*table, Known::Name)).collect();
        }
        self.tables.extend(delta.tables.iter().map(|(_, table)| *table));
        for (number, Waiting { needs, reset, timer }) in self.waiting.clone() {
            let Some(timer) = timer else { continue };
            if reset != self.reset {
                self.plan(needs, catalogd, ctx); // what was being loaded is forgotten
            } else if !self.ends(needs) {
                continue;
            }
            ctx.cancel(timer);
            self.waiting.remove(&number);
        }
    }

    pub(super) fn tag_name(tag: Tag) -> Option<&'static str> {
        (tag.kind == ASK_AGAIN).then_some("wait for a table in the topic")
    }
}
