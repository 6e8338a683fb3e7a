//! The Master's reads and writes of `hbase:meta`, which it repeats until they succeed.

use hadr_core::collections::OrdMap;
use hadr_core::engine::Ctx;

use crate::client::HBaseClient;
use crate::names::META;
use crate::wire::{Request, RowRequest, RowResponse};

#[derive(Clone)]
pub(super) struct Catalog {
    pub(super) client: HBaseClient,
    pending: OrdMap<u64, RowRequest>,
    last_ticket: u64,
}

impl Catalog {
    pub(super) fn new(client: HBaseClient) -> Catalog {
        Catalog { client: client.for_server(), pending: OrdMap::new(), last_ticket: 0 }
    }

    pub(super) fn call(&mut self, request: RowRequest, ctx: &mut Ctx<'_>) {
        self.last_ticket += 1;
        self.pending.insert(self.last_ticket, request);
        self.client.submit(self.last_ticket, Request::Row(META, request), ctx);
    }

    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<(RowRequest, RowResponse)> {
        loop {
            let (ticket, reply) = self.client.poll(ctx)?;
            let request = self.pending.remove(&ticket).expect("each call completes once");
            match reply {
                Ok(response) => return Some((request, response)),
                Err(_) => self.call(request, ctx),
            }
        }
    }
}
