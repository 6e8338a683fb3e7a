//! Catalog: a coordinator's metadata, of one kind or the other.
//!
//! Here: which kind it is, and what both are asked.
//! Never here: what either does (`local_catalog`, `impalad_catalog`).
//! Modelled on: Impala `FeCatalogManager`.

use super::api::{CatalogMessage, Delta, Statement};
use super::catalog_calls::CatalogCalls;
use super::files::Asked;
use super::impalad_catalog::ImpaladCatalog;
use super::keys;
use super::local_catalog::LocalCatalog;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::Tag;
use crate::systems::hms::api::TableName;

/// A statement and its table.
pub(super) type Needs = (Asked, Statement, TableName);

/// A statement and the definition of its table; none: it is not there. `Err`: nobody could say.
pub(super) type Planned = (Asked, Statement, Result<Option<u64>, ()>);

/// The way to the active catalogd, if one is known.
pub(super) struct Catalogd<'a> {
    pub calls: &'a mut CatalogCalls,
    pub process: Option<ProcessId>,
}

/// By `use_local_catalog`.
#[derive(Clone, Debug)]
pub(super) enum Catalog {
    Local(LocalCatalog),
    Full(ImpaladCatalog),
}

impl Catalog {
    pub(super) fn read(config: &Config) -> Catalog {
        if !config.get(keys::USE_LOCAL_CATALOG) {
            return Catalog::Full(ImpaladCatalog::default());
        }
        Catalog::Local(LocalCatalog::new(
            config.get(keys::LOCAL_CATALOG_CACHE_EXPIRATION),
            config.get(keys::LOCAL_CATALOG_MAX_FETCH_RETRIES),
        ))
    }

    /// `isReady`: it has heard of a catalogd.
    pub(super) const fn is_ready(&self) -> bool {
        match self {
            Catalog::Local(catalog) => catalog.is_ready(),
            Catalog::Full(catalog) => catalog.is_ready(),
        }
    }

    /// A statement needs a table: [`Catalog::planned`] says when it is there.
    pub(super) fn plan(&mut self, needs: Needs, catalogd: &mut Catalogd<'_>, ctx: &mut Ctx<'_>) {
        match self {
            Catalog::Local(catalog) => catalog.plan(needs, catalogd, ctx),
            Catalog::Full(catalog) => catalog.plan(needs, catalogd, ctx),
        }
    }

    /// The next statement that has what it needs, or never will.
    pub(super) fn planned(&mut self) -> Option<Planned> {
        match self {
            Catalog::Local(catalog) => catalog.planned(),
            Catalog::Full(catalog) => catalog.planned(),
        }
    }

    /// A call of its own has ended; no answer: the catalogd could not be asked.
    pub(super) fn on_answer(
        &mut self,
        number: u64,
        answer: Option<CatalogMessage>,
        catalogd: &mut Catalogd<'_>,
        ctx: &mut Ctx<'_>,
    ) {
        match self {
            Catalog::Local(catalog) => catalog.on_fetched(number, answer, catalogd, ctx),
            Catalog::Full(catalog) => {
                catalog.on_asked(number, matches!(answer, Some(CatalogMessage::Done(..))), ctx);
            }
        }
    }

    /// The catalogd has carried out a statement under this reset, which may have made a table.
    pub(super) fn on_carried_out(&mut self, reset: u64, made: Option<TableName>) {
        match self {
            Catalog::Local(catalog) => {
                catalog.witness(reset);
                made.into_iter().for_each(|table| catalog.forget(table));
            }
            Catalog::Full(catalog) => made.into_iter().for_each(|table| catalog.made(reset, table)),
        }
    }

    /// The statestored tells what the catalogd has published.
    pub(super) fn update(&mut self, delta: &Delta, catalogd: &mut Catalogd<'_>, ctx: &mut Ctx<'_>) {
        match self {
            Catalog::Local(catalog) => catalog.update(delta),
            Catalog::Full(catalog) => catalog.update(delta, catalogd, ctx),
        }
    }

    /// `false`: the timer is not one of its own.
    pub(super) fn on_timer(
        &mut self,
        tag: Tag,
        catalogd: &mut Catalogd<'_>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        match self {
            Catalog::Local(catalog) => catalog.on_timer(tag, catalogd, ctx),
            Catalog::Full(catalog) => catalog.on_timer(tag, catalogd, ctx),
        }
    }

    pub(super) fn tag_name(tag: Tag) -> Option<&'static str> {
        LocalCatalog::tag_name(tag).or(ImpaladCatalog::tag_name(tag))
    }
}
