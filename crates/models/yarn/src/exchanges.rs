//! The heartbeats and polls that sparse mode may omit. Sender and receiver both name them here.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::{Ctx, SimDuration, Timer};

use crate::records::{AppId, NodeId};

/// The engine keeps every exchange for the whole run, so applications share this many channels.
/// Of two that collide, one is simulated in full.
const CHANNELS: u32 = 64;

/// A NodeManager's heartbeats. Those from a new port must not keep its former node alive.
pub(crate) const fn of_node(node: NodeId, manager: ProcessId) -> Exchange {
    Exchange::new(node.process, manager).on_channel(1 + CHANNELS + node.port as u32)
}

/// An ApplicationMaster's heartbeats, or a client's polls.
pub(crate) fn of_application(from: ProcessId, manager: ProcessId, app: AppId) -> Exchange {
    let channel =
        u32::try_from(app.sequence() % u64::from(CHANNELS)).expect("there are few channels");
    Exchange::new(from, manager).on_channel(1 + channel)
}

/// The exchange that a sender has last offered to omit.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Omission(Option<Exchange>);

impl Omission {
    /// `period` must include the round trip. Without that drift, heartbeats would stay just ahead
    /// of tasks that take whole seconds, and every job would end one heartbeat later.
    pub(crate) fn begin(
        &mut self,
        exchange: Exchange,
        timer: Timer,
        period: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.0 = Some(exchange);
        ctx.omit_heartbeats(exchange, timer, period);
    }

    pub(crate) fn end(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(exchange) = self.0.take() {
            ctx.resume_heartbeats(exchange);
        }
    }
}
