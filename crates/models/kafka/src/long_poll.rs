//! Lets sparse mode omit the empty responses of a long poll.
//!
//! The server's wait and the client's request timeout are suspended together. The request stays at
//! the server, so new records are returned as promptly as in an exact run.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

use crate::network::Channel;

pub(crate) const fn exchange(client: ProcessId, server: ProcessId, channel: Channel) -> Exchange {
    Exchange::new(client, server).on_channel(channel as u32)
}

/// A timer of one process that changes nothing while the cluster is steady.
pub(crate) const fn housekeeping(kind: u32, ctx: &Ctx<'_>) -> Exchange {
    Exchange::new(ctx.me(), ctx.me()).on_channel(kind)
}

/// The server's wait for records.
#[derive(Clone, Copy)]
pub(crate) struct Wait {
    pub(crate) exchange: Exchange,
    /// `None` once the wait is over.
    pub(crate) timer: Option<Timer>,
}

impl Wait {
    pub(crate) fn begin(exchange: Exchange, max: SimDuration, tag: Tag, ctx: &mut Ctx<'_>) -> Wait {
        let timer = ctx.arm(max, tag);
        ctx.omit_heartbeats(exchange, timer, max);
        Wait { exchange, timer: Some(timer) }
    }

    pub(crate) const fn is_over(self) -> bool {
        self.timer.is_none()
    }

    pub(crate) fn end(self, ctx: &mut Ctx<'_>) {
        if let Some(timer) = self.timer {
            ctx.resume_heartbeats(self.exchange);
            ctx.cancel(timer);
        }
    }
}
