//! Applies the edits from another cluster as a client of this one: `ReplicationSink`.
//!
//! The source is answered only once every region has synced its edits.

use hadr_core::collections::OrdMap;
use hadr_core::engine::Ctx;

use crate::client::HBaseClient;
use crate::daemon::Services;
use crate::names::RegionId;
use crate::rpc::Caller;
use crate::storage::Edit;
use crate::wire::{Request, RowResponse};

#[derive(Clone)]
struct Pending {
    caller: Caller,
    calls: usize,
    has_failed: bool,
}

#[derive(Clone)]
pub(crate) struct Sink {
    pub(crate) client: HBaseClient,
    pending: OrdMap<u64, Pending>,
    last_ticket: u64,
}

impl Sink {
    pub(crate) fn new(client: HBaseClient) -> Sink {
        Sink { client: client.for_sink(), pending: OrdMap::new(), last_ticket: 0 }
    }

    /// The two clusters need not have the same regions.
    pub(crate) fn replicate(&mut self, caller: Caller, edits: &[Edit], ctx: &mut Ctx<'_>) {
        let mut by_region: OrdMap<RegionId, Vec<Edit>> = OrdMap::new();
        for edit in edits {
            let region = self.client.region_of(edit.mutation.row());
            by_region.entry(region).or_default().push(*edit);
        }

        self.last_ticket += 1;
        let pending = Pending { caller, calls: by_region.len(), has_failed: false };
        self.pending.insert(self.last_ticket, pending);
        for (region, edits) in by_region {
            self.client.submit(self.last_ticket, Request::Multi(region, edits.into()), ctx);
        }
    }

    pub(crate) fn poll(&mut self, io: &Services, ctx: &mut Ctx<'_>) {
        while let Some((ticket, reply)) = self.client.poll(ctx) {
            let pending = self.pending.get_mut(&ticket).expect("each call completes once");
            pending.calls -= 1;
            pending.has_failed |=
                hadr_core::mutation!("hbase/sink-hides-error", reply.is_err(), false);
            if pending.calls == 0 {
                let reply = match pending.has_failed {
                    true => Err("RetriesExhaustedWithDetailsException"),
                    false => Ok(RowResponse::default()),
                };
                io.rpc.respond(pending.caller, reply, None, ctx);
                self.pending.remove(&ticket);
            }
        }
    }
}
