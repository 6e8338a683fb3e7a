//! Sends procedures to RegionServers: `RSProcedureDispatcher`.
//!
//! A failed call may have been executed, so it is repeated until the server expires.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, SimDuration, Tag};

use crate::keys::{self, ms, s};
use crate::names::ServerName;
use crate::rpc::RpcClient;
use crate::tags;
use crate::wire::{Procedure, Request};

/// `hbase.procedure.remote.dispatcher.delay.msec`
const DELAY: SimDuration = ms(150);
/// `hbase.regionserver.rpc.retry.interval`, which grows with the square of the failures.
const RETRY_INTERVAL: SimDuration = ms(100);
const RETRY_INTERVAL_MAX: SimDuration = s(10);

#[derive(Clone)]
struct Dispatch {
    server: ServerName,
    procedure: Procedure,
    failures: u64,
}

#[derive(Clone)]
pub(super) struct Dispatcher {
    pub(super) rpc: RpcClient<u64>,
    pending: OrdMap<u64, Dispatch>,
    last_id: u64,
}

impl Dispatcher {
    pub(super) fn new(config: &Config) -> Dispatcher {
        let rpc = RpcClient::new(config, config.get(keys::RPC_TIMEOUT), tags::RPC);
        Dispatcher { rpc, pending: OrdMap::new(), last_id: 0 }
    }

    pub(super) fn dispatch(&mut self, server: ServerName, procedure: Procedure, ctx: &mut Ctx<'_>) {
        self.last_id += 1;
        self.pending.insert(self.last_id, Dispatch { server, procedure, failures: 0 });
        ctx.arm(DELAY, Tag::with(tags::DISPATCH, self.last_id));
    }

    pub(super) fn on_expired(&mut self, server: ServerName) {
        self.pending.retain(|_, dispatch| dispatch.server != server);
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if tag.kind != tags::DISPATCH {
            self.rpc.on_timer(tag, ctx);
        } else if let Some(&Dispatch { server, procedure, .. }) = self.pending.get(&tag.arg) {
            self.rpc.call(tag.arg, server.process(), Request::Execute(server, procedure), ctx);
        }
    }

    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((id, reply)) = self.rpc.replies.pop_front() {
            if reply.is_ok() {
                self.pending.remove(&id);
            } else if let Some(dispatch) = self.pending.get_mut(&id) {
                dispatch.failures += 1;
                let pause = RETRY_INTERVAL.times(dispatch.failures.pow(2)).min(RETRY_INTERVAL_MAX);
                ctx.arm(pause, Tag::with(tags::DISPATCH, id));
            }
        }
    }
}
