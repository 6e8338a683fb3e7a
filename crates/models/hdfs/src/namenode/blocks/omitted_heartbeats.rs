//! Accounts for the DataNode heartbeats that sparse mode omits.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::time::SimDuration;

use super::Blocks;
use crate::protocol::namenode::blocks::datanodes::DatanodeId;

impl Blocks {
    /// Updates the times of the last heartbeats, often enough that no live DataNode becomes stale.
    #[inline]
    pub(in super::super) fn apply_omitted_heartbeats(&mut self, ctx: &Ctx<'_>) {
        if !ctx.is_sparse() || ctx.now().monotonic < self.omitted_heartbeats_due {
            return;
        }
        let timeout = self.options.datanodes.stale.min(self.options.datanodes.expiry);
        self.omitted_heartbeats_due = ctx.now().monotonic + timeout.scaled(1, 4);
        for (id, (process, _)) in (0..).map(DatanodeId).zip(self.setup.datanodes.iter()) {
            let omitted = ctx.last_omitted(Exchange::new(*process, ctx.me())).unwrap_or_default();
            self.manager.datanodes.on_omitted_heartbeat(id, omitted);
        }
    }

    /// A lease recovery's command must go out with the next heartbeat. Waiting for the redundancy
    /// monitor to resume them would fence the writer one interval late.
    #[inline]
    pub(in super::super) fn require_heartbeats_for_recovery(&self, ctx: &mut Ctx<'_>) {
        if !self.recoveries.is_empty() {
            self.require_heartbeats(ctx);
        }
    }

    /// Resumes the heartbeats of DataNodes that have commands to collect.
    pub(super) fn require_heartbeats(&self, ctx: &mut Ctx<'_>) {
        if !ctx.is_sparse() {
            return;
        }
        for (id, (process, _)) in (0..).map(DatanodeId).zip(self.setup.datanodes.iter()) {
            if self.manager.has_orders(id) {
                ctx.require_heartbeats(Exchange::new(*process, ctx.me()), SimDuration::ZERO);
            }
        }
    }
}
