//! Passes a Metastore server's calls to the handler for its kind of store.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};

use crate::api::{HmsRequest, HmsResponse};
use crate::handler::{Handler, Session};
use crate::row_store::RowHandler;

/// `W` identifies a caller.
#[derive(Clone)]
pub(super) enum Backend<W> {
    Database(Box<Handler<W>>),
    Rows(Box<RowHandler<W>>),
}

impl<W> Backend<W> {
    pub(super) fn call(
        &mut self,
        caller: W,
        session: Session,
        request: HmsRequest,
        ctx: &mut Ctx<'_>,
    ) {
        match self {
            Backend::Database(handler) => handler.call(caller, session, request, ctx),
            Backend::Rows(handler) => handler.call(caller, request, ctx),
        }
    }

    pub(super) fn poll_response(&mut self) -> Option<(W, HmsResponse)> {
        match self {
            Backend::Database(handler) => handler.poll_response(),
            Backend::Rows(handler) => handler.poll_response(),
        }
    }

    /// Handles one event of the store. Returns `false` if there was none.
    pub(super) fn poll_store(&mut self, ctx: &mut Ctx<'_>) -> bool {
        match self {
            Backend::Database(handler) => handler.poll_pools(ctx),
            Backend::Rows(handler) => handler.poll_store(ctx),
        }
    }

    /// Returns `false` if `conn` does not lead to the store.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        match self {
            Backend::Database(handler) => handler.on_connection(conn, event, ctx),
            Backend::Rows(handler) => handler.store.on_connection(conn, event, ctx),
        }
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match self {
            Backend::Database(handler) => handler.on_timer(tag, ctx),
            Backend::Rows(handler) => handler.on_timer(tag, ctx),
        }
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match self {
            Backend::Database(handler) => handler.tag_name(tag),
            Backend::Rows(handler) => handler.tag_name(tag),
        }
    }
}
