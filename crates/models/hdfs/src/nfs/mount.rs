//! The kernel's NFS client for a hard mount, which retransmits calls indefinitely.
//!
//! Upstream: Linux `net/sunrpc` over TCP, `hard,timeo=600` (nfs(5)).

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;

use crate::api::nfs::{NFS_PORT, Nfs, NfsMessage, NfsOp, NfsResult};

/// `timeo=600`: after this, a call is retransmitted on a new connection.
const CALL_TIMEOUT: SimDuration = SimDuration::from_secs(60);
/// `XS_TCP_INIT_REEST_TO`: the initial reconnect delay.
const RECONNECT_FIRST: SimDuration = SimDuration::from_secs(3);
/// Longest pause between attempts.
const RECONNECT_MAX: SimDuration = SimDuration::from_secs(60);

const RECONNECT: u32 = 0;
const CALL: u32 = 1;

#[derive(Clone, Copy, Debug)]
enum Link {
    Down,
    Connecting(Conn),
    Up(Conn),
    BackingOff,
}

/// A hard mount.
#[derive(Clone, Debug)]
pub(super) struct Mount {
    filer: ProcessId,
    tag_base: u32,
    link: Link,
    backoff: SimDuration,
    calls: OrdMap<u64, NfsOp>,
    xid_last: u64,
    timeout: Timer,
}

impl Mount {
    pub(super) const fn new(filer: ProcessId, tag_base: u32) -> Mount {
        Mount {
            filer,
            tag_base,
            link: Link::Down,
            backoff: RECONNECT_FIRST,
            calls: OrdMap::new(),
            xid_last: 0,
            timeout: Timer::NONE,
        }
    }

    /// Sends a call and returns its XID.
    pub(super) fn call(&mut self, op: NfsOp, ctx: &mut Ctx<'_>) -> u64 {
        if self.xid_last == 0 {
            // keep XIDs unique across restarts
            self.xid_last = u64::from(ctx.starts()) << 32;
        }
        self.xid_last += 1;
        let xid = self.xid_last;
        if let Link::Up(conn) = self.link {
            ctx.send::<Nfs>(conn, NfsMessage::Call { xid, op: op.clone() });
        }
        self.calls.insert(xid, op);
        self.reset_timeout(ctx);
        if matches!(self.link, Link::Down) {
            self.connect(ctx);
        }
        xid
    }

    /// Restarts the single timer that covers all outstanding calls.
    fn reset_timeout(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timeout);
        self.timeout = Timer::NONE;
        if !self.calls.is_empty() {
            self.timeout = ctx.arm(CALL_TIMEOUT, Tag::new(self.tag_base + CALL));
        }
    }

    fn connect(&mut self, ctx: &mut Ctx<'_>) {
        self.link = Link::Connecting(ctx.connect::<Nfs>(self.filer, Port(NFS_PORT)));
    }

    fn on_disconnected(&mut self, ctx: &mut Ctx<'_>) {
        self.link = Link::BackingOff;
        ctx.arm(self.backoff, Tag::new(self.tag_base + RECONNECT));
        self.backoff = self.backoff.times(2).min(RECONNECT_MAX);
    }

    /// Handles a connection event. Returns `None` for an unrelated connection, otherwise any
    /// completed call.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<Option<(u64, NfsResult)>> {
        let (Link::Connecting(current) | Link::Up(current)) = self.link else { return None };
        if current != conn {
            return None;
        }
        match event {
            ConnEvent::Connected => {
                self.link = Link::Up(conn);
                self.backoff = RECONNECT_FIRST;
                for (xid, op) in &self.calls {
                    if !mutation!("nfs/no-retransmission") {
                        ctx.send::<Nfs>(conn, NfsMessage::Call { xid: *xid, op: op.clone() });
                    }
                }
            }
            ConnEvent::Message(slot) => {
                if let NfsMessage::Reply { xid, result } = ctx.take::<Nfs>(slot)
                    && self.calls.remove(&xid).is_some()
                {
                    self.reset_timeout(ctx);
                    return Some(Some((xid, result)));
                }
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.on_disconnected(ctx),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        Some(None)
    }

    /// Handles a timer. Returns false if it is not the mount's.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        if tag.kind == self.tag_base + RECONNECT {
            self.connect(ctx);
            return true;
        }
        let is_call_timeout = tag.kind == self.tag_base + CALL;
        if is_call_timeout {
            // "server not responding, still trying"
            if let Link::Connecting(conn) | Link::Up(conn) = self.link {
                ctx.abort(conn);
                self.connect(ctx);
            }
            self.reset_timeout(ctx);
        }
        is_call_timeout
    }

    pub(super) const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        if tag.kind == self.tag_base + RECONNECT {
            Some("nfs reconnect")
        } else if tag.kind == self.tag_base + CALL {
            Some("nfs timeo")
        } else {
            None
        }
    }
}
