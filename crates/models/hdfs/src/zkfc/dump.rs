//! Fetches a thread dump from an unhealthy or unresponsive NameNode. The health monitor holds the
//! controller's lock meanwhile, which delays failover.
//!
//! Upstream: `DFSZKFailoverController.getLocalNNThreadDump`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::rpc::selector::with_timer_slack;

use super::{ZkfcState, tags};
use crate::api::nn_http::{NnHttp, NnHttpMessage};

#[derive(Clone, Copy, Debug)]
pub(super) struct Dump {
    conn: Conn,
    timeout: Timer,
}

impl ZkfcState {
    pub(super) fn begin_dump(&mut self, ctx: &mut Ctx<'_>) {
        let (server, port) = self.settings.local().http;
        let conn = ctx.connect::<NnHttp>(server, port);
        let timeout = ctx.arm(with_timer_slack(self.settings.http_timeout), Tag::new(tags::DUMP));
        self.dump = Some(Dump { conn, timeout });
    }

    /// Handles a connection event. Returns false if it is not the dump's.
    pub(super) fn on_dump_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(dump) = self.dump.filter(|dump| dump.conn == conn) else { return false };
        match event {
            ConnEvent::Connected => {
                ctx.cancel(dump.timeout);
                let timeout =
                    ctx.arm(with_timer_slack(self.settings.http_timeout), Tag::new(tags::DUMP));
                self.dump = Some(Dump { timeout, ..dump });
                ctx.send::<NnHttp>(conn, NnHttpMessage::GetStacks);
            }
            ConnEvent::Message(slot) => {
                ctx.discard(slot);
                ctx.close(conn);
                self.end_dump(dump, ctx);
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.end_dump(dump, ctx),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        true
    }

    pub(super) fn on_dump_timeout(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(dump) = self.dump {
            ctx.abort(dump.conn);
            self.end_dump(dump, ctx);
        }
    }

    fn end_dump(&mut self, dump: Dump, ctx: &mut Ctx<'_>) {
        ctx.cancel(dump.timeout);
        self.dump = None;
        self.on_health_set(ctx);
    }
}
