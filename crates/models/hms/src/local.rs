//! A Metastore embedded in its client's process.
//!
//! Follows Hive 4.0.1 `HiveMetaStoreClient` without `metastore.thrift.uris`. Without Thrift,
//! `RetryingMetaStoreClient` neither reconnects nor retries, but the handler still retries. Each
//! thread has its own pool here, whereas upstream threads share one.

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};

use super::api::{HmsRequest, HmsResponse, TableCalls};
use super::handler::{Handler, HmsOptions};
use super::row_store::{RowHandler, StoreClient};
use crate::client_lib::CallResult;

/// The embedded Metastore of one client thread.
#[derive(Clone)]
pub(super) struct LocalMetastore {
    handler: Handler<()>,
    is_started: bool,
}

impl LocalMetastore {
    pub(super) fn new(options: HmsOptions) -> LocalMetastore {
        LocalMetastore { handler: Handler::new(Arc::new(options)), is_started: false }
    }
}

impl TableCalls for LocalMetastore {
    const TIMER_KINDS: u32 = Handler::<()>::TIMER_KINDS;
    const TELLS_EVENTS: bool = true;

    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_started, true) {
            self.handler.start(ctx);
        }
        self.handler.call((), None, request, ctx);
        while self.handler.poll_pools(ctx) {}
    }

    fn end_session(&mut self, _: &mut Ctx<'_>) {
        self.handler.end_session(None);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_mine = self.handler.on_connection(conn, event, ctx);
        while self.handler.poll_pools(ctx) {}
        is_mine
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.handler.on_timer(tag, ctx);
        while self.handler.poll_pools(ctx) {}
    }

    fn ended(&mut self) -> Option<CallResult> {
        let ((), reply) = self.handler.poll_response()?;
        Some(CallResult { reply: Some(reply), maybe_executed: false })
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.handler.tag_name(tag)
    }
}

/// An embedded Metastore on Kudu or HBase.
impl TableCalls for RowHandler<()> {
    const TIMER_KINDS: u32 = 1 + StoreClient::TIMER_KINDS;
    const TELLS_EVENTS: bool = true;

    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) {
        self.call((), request, ctx);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_mine = self.store.on_connection(conn, event, ctx);
        while self.poll_store(ctx) {}
        is_mine
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        RowHandler::on_timer(self, tag, ctx);
        while self.poll_store(ctx) {}
    }

    fn ended(&mut self) -> Option<CallResult> {
        let ((), reply) = self.poll_response()?;
        Some(CallResult { maybe_executed: reply == HmsResponse::MetaException, reply: Some(reply) })
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        RowHandler::tag_name(self, tag)
    }
}
