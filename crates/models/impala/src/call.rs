//! A Thrift client for one address, with one call at a time and a timeout.
//!
//! As in `DoRpc` (Impala `be/src/runtime/client-cache.h`), a call whose connection is reset is
//! retried once on a new one. A timeout is not retried.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Interface, Port, Tag, Timer};
use hadr_core::engine::time::SimDuration;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum CallResult<M> {
    Response(M),
    Failed {
        /// Whether the request was written to an open connection.
        was_sent: bool,
    },
}

#[derive(Clone, Debug)]
pub(super) struct RpcClient<I: Interface> {
    to: ProcessId,
    port: Port,
    /// The tag of the timeout timer.
    tag: Tag,
    conn: Option<Conn>,
    is_open: bool,
    call: Option<I::Message>,
    was_sent: bool,
    retried: bool,
    timer: Timer,
}

impl<I: Interface> RpcClient<I> {
    pub(super) const fn new(to: ProcessId, port: Port, tag: Tag) -> RpcClient<I> {
        RpcClient {
            to,
            port,
            tag,
            conn: None,
            is_open: false,
            call: None,
            was_sent: false,
            retried: false,
            timer: Timer::NONE,
        }
    }

    /// Reuses an open connection for the next call.
    pub(super) const fn adopt(&mut self, conn: Conn) {
        (self.conn, self.is_open) = (Some(conn), true);
    }

    /// Returns the peer and the connection for reuse.
    pub(super) fn release(self) -> Option<(ProcessId, Conn)> {
        Some((self.to, self.conn?))
    }

    pub(super) const fn callee(&self) -> ProcessId {
        self.to
    }

    pub(super) const fn is_busy(&self) -> bool {
        self.call.is_some()
    }

    pub(super) fn call(&mut self, message: I::Message, timeout: SimDuration, ctx: &mut Ctx<'_>) {
        (self.was_sent, self.retried) = (false, false);
        self.timer = ctx.arm(timeout, self.tag);
        self.call = Some(message);
        self.send(ctx);
    }

    fn send(&mut self, ctx: &mut Ctx<'_>) {
        let Some(message) = &self.call else { return };
        match self.conn {
            Some(conn) if self.is_open => {
                self.was_sent = true;
                ctx.send::<I>(conn, message.clone());
            }
            Some(_) => {}
            None => self.conn = Some(ctx.connect::<I>(self.to, self.port)),
        }
    }

    /// Returns the result if the event ends a call.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<CallResult<I::Message>> {
        debug_assert!(self.owns(conn));
        match event {
            ConnEvent::Connected => {
                self.is_open = true;
                self.send(ctx);
            }
            ConnEvent::Message(slot) => {
                let response = ctx.take::<I>(slot);
                ctx.cancel(self.timer);
                return self.call.take().map(|_| CallResult::Response(response));
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.conn = None;
                let was_open = std::mem::replace(&mut self.is_open, false);
                let is_reset = was_open && !matches!(event, ConnEvent::TimedOut);
                if is_reset && !std::mem::replace(&mut self.retried, true) {
                    self.send(ctx);
                    return None;
                }
                ctx.cancel(self.timer);
                return self.call.take().map(|_| CallResult::Failed { was_sent: self.was_sent });
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        None
    }

    pub(super) fn owns(&self, conn: Conn) -> bool {
        self.conn == Some(conn)
    }

    pub(super) fn on_timeout(&mut self, ctx: &mut Ctx<'_>) -> CallResult<I::Message> {
        self.close(ctx);
        CallResult::Failed { was_sent: self.was_sent }
    }

    /// Abandons the call and closes the connection.
    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        (self.call, self.is_open) = (None, false);
        if let Some(conn) = self.conn.take() {
            ctx.abort(conn);
        }
    }
}
