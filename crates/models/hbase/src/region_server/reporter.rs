//! A RegionServer's calls to the active Master.

use hadr_core::engine::config::Config;
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::{Ctx, SimDuration, Tag, Wall};

use crate::daemon::Abort;
use crate::keys::{self, s};
use crate::names::ServerName;
use crate::rpc::RpcClient;
use crate::tags;
use crate::wire::{CLOCK_OUT_OF_SYNC, Request, Status, YOU_ARE_DEAD};

const RETRY_PAUSE: SimDuration = s(1);

#[derive(Clone)]
pub(super) struct Reporter {
    pub(super) rpc: RpcClient<Status>,
    interval: SimDuration,
    /// The holder of the master znode, when it was last read.
    pub(super) master: Option<ServerName>,
    pub(super) queue: Vec<Status>,
    failed: Vec<Status>,
}

impl Reporter {
    pub(super) fn new(config: &Config) -> Reporter {
        Reporter {
            rpc: RpcClient::new(config, config.get(keys::SHORT_OPERATION_TIMEOUT), tags::RPC),
            interval: config.get(keys::MSG_INTERVAL),
            master: None,
            queue: vec![Status::Startup(Wall::default())],
            failed: Vec::new(),
        }
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            tags::REPORT => self.queue.push(Status::Report),
            tags::REPORT_RETRY => self.queue.append(&mut self.failed),
            _ => _ = self.rpc.on_timer(tag, ctx),
        }
    }

    /// Returns whether the Master has just accepted the report for duty.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Result<bool, Abort> {
        if let Some(master) = self.master {
            for mut status in self.queue.drain(..) {
                if let Status::Startup(sent) = &mut status {
                    *sent = ctx.calendar_time();
                }
                let request = Request::Status(ServerName::own(ctx), status);
                self.rpc.call(status, master.process(), request, ctx);
            }
        }
        while let Some((status, reply)) = self.rpc.replies.pop_front() {
            match (status, reply) {
                (_, Err(error @ (YOU_ARE_DEAD | CLOCK_OUT_OF_SYNC))) => return Err(error),
                (Status::Startup(_), Ok(_)) => return Ok(true),
                (Status::Report, reply) => {
                    let timer = ctx.arm(self.interval, Tag::new(tags::REPORT));
                    if let Some(master) = self.master.filter(|_| reply.is_ok()) {
                        let exchange = Exchange::new(ctx.me(), master.process());
                        ctx.omit_heartbeats(exchange, timer, self.interval);
                    }
                }
                (_, Ok(_)) => {}
                (_, Err(_)) => {
                    if self.failed.is_empty() {
                        ctx.arm(RETRY_PAUSE, Tag::new(tags::REPORT_RETRY));
                    }
                    self.failed.push(status);
                }
            }
        }
        Ok(false)
    }
}
