//! `CreateNamespaceProcedure`, which represents all schema changes: it is stored, writes a row of
//! a system table and a znode (`ZKNamespaceManager`), and is then removed from the store.

use hadr_core::collections::OrdMap;
use hadr_core::engine::Ctx;

use super::catalog::Catalog;
use super::store::Row;
use crate::daemon::Services;
use crate::events::MASTER_RUNNING;
use crate::rpc::Caller;
use crate::wire::{RowRequest, RowResponse};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Storing,
    Writing,
    Removing,
}

/// Each procedure's step and latest caller.
#[derive(Clone)]
pub(super) struct Namespaces(OrdMap<u64, (Step, Option<Caller>)>);

impl Namespaces {
    pub(super) fn load(io: &Services) -> Namespaces {
        Namespaces(
            Row::Namespace(0).scan(io).map(|(name, _)| (name, (Step::Storing, None))).collect(),
        )
    }

    pub(super) fn create(
        &mut self,
        name: u64,
        caller: Caller,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        if !self.0.contains_key(&name) {
            Row::Namespace(name).put(0, io, ctx);
        }
        self.0.entry(name).or_insert((Step::Storing, None)).1 = Some(caller);
    }

    pub(super) fn on_written(&mut self, name: u64, io: &mut Services, ctx: &mut Ctx<'_>) {
        self.0.entry(name).and_modify(|(step, _)| *step = Step::Removing);
        Row::Namespace(name).delete(io, ctx);
    }

    /// Returns whether a procedure advanced.
    pub(super) fn poll(&mut self, catalog: &mut Catalog, io: &Services, ctx: &mut Ctx<'_>) -> bool {
        let ready = self.0.iter_mut().find(|(name, (step, _))| {
            let row = Row::Namespace(**name).get(io);
            matches!((step, row), (Step::Storing, Some(_)) | (Step::Removing, None))
        });
        let Some((&name, (step, _))) = ready else { return false };
        if *step == Step::Storing {
            *step = Step::Writing;
            catalog.call(RowRequest::Put { row: name, value: 0 }, ctx);
        } else if let Some((_, Some(caller))) = self.0.remove(&name) {
            io.rpc.respond(caller, Ok(RowResponse::default()), Some(MASTER_RUNNING), ctx);
        }
        true
    }
}
