//! Sends a program's writes to the protected resource, or applies them on its own host.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::time::{SimDuration, SimTime};
use serde_json::{Value, json};

use crate::events::{DECIDED, WRITE_DECIDED, note};
use crate::leadership::Term;
use crate::resource::{Message, PORT, ProtectedResource, Write};

const SEND: u32 = 0x20;
const TIMEOUT: u32 = 0x21;
const PRESENCE: u32 = 0x22;

/// From the decision to the system call. A pause can begin in between, as on a real host.
const SEND_DELAY: SimDuration = SimDuration::from_millis(1);
/// A write that takes longer to be sent was held by a pause.
const HELD_MIN: SimDuration = SimDuration::from_millis(100);
const PRESENCE_INTERVAL: SimDuration = SimDuration::from_secs(1);
/// Replaces a connection that only messages without a response use.
const PRESENCE_TIMEOUT: SimDuration = SimDuration::from_secs(5);

/// A program's effect `write`.
#[derive(Clone, Copy)]
pub(crate) struct WriteCall {
    /// The program's ID.
    pub(crate) id: u64,
    pub(crate) token: Option<u64>,
    pub(crate) timeout: SimDuration,
    pub(crate) is_local: bool,
}

#[derive(Clone)]
struct Pending {
    call: WriteCall,
    decided: SimTime,
    /// `None` until the write is sent.
    deadline: Option<Timer>,
}

#[derive(Clone)]
pub(crate) struct Writer {
    resource: ProcessId,
    is_periodic: bool,
    conn: Option<Conn>,
    pending: OrdMap<u64, Pending>,
    writes: u64,
    has_led: bool,
    /// Whether the last write was local.
    is_local: bool,
    inputs: VecDeque<Value>,
}

impl Writer {
    pub(crate) const fn new(resource: ProcessId, is_periodic: bool) -> Writer {
        Writer {
            resource,
            is_periodic,
            conn: None,
            pending: OrdMap::new(),
            writes: 0,
            has_led: false,
            is_local: false,
            inputs: VecDeque::new(),
        }
    }

    pub(crate) fn write(&mut self, call: WriteCall, term: Term, ctx: &mut Ctx<'_>) {
        self.writes += 1;
        // A write may arrive after a restart, and must not be taken for one of the new process.
        let number = u64::from(ctx.starts()) << 32 | self.writes;
        self.pending.insert(number, Pending { call, decided: ctx.true_time(), deadline: None });
        let Term { since, zxid, keeps_node } = term;
        note(WRITE_DECIDED, [number, since.as_nanos(), zxid.unwrap_or(0), keeps_node.into()], ctx);
        ctx.arm(SEND_DELAY, Tag::with(SEND, number));
        ctx.tracepoint(DECIDED.tracepoint());
    }

    fn execute(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let pending = self.pending.get_mut(&number).expect("it has not been sent");
        let was_held = HELD_MIN < ctx.true_time().since(pending.decided);
        let write = Write { number, token: pending.call.token, was_held };
        if pending.call.is_local {
            write.record_applied(ctx.me(), false, ctx);
            self.complete(number, "accepted", ctx);
            self.drop_stalled_connection(ctx);
            self.send(Message::Committed, ctx);
        } else {
            pending.deadline = Some(ctx.arm(pending.call.timeout, Tag::with(TIMEOUT, number)));
            self.send(Message::Write(write), ctx);
        }
    }

    fn drop_stalled_connection(&mut self, ctx: &mut Ctx<'_>) {
        let stalled = self.conn.and_then(|conn| ctx.unacknowledged_for(conn));
        if self.pending.is_empty() && Some(PRESENCE_TIMEOUT) < stalled {
            self.disconnect(ctx);
        }
    }

    fn send(&mut self, message: Message, ctx: &mut Ctx<'_>) {
        let connect = || ctx.connect_by_name::<ProtectedResource>(self.resource, PORT);
        let conn = *self.conn.get_or_insert_with(connect);
        ctx.send::<ProtectedResource>(conn, message);
    }

    /// Closing does not recall what was sent: the kernel may still deliver it much later.
    fn disconnect(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
        let sent = self.pending.iter().filter(|(_, pending)| pending.deadline.is_some());
        for number in Vec::from_iter(sent.map(|(number, _)| *number)) {
            self.complete(number, "unknown", ctx);
        }
    }

    fn complete(&mut self, number: u64, outcome: &str, ctx: &mut Ctx<'_>) {
        let Some(Pending { call, deadline, .. }) = self.pending.remove(&number) else { return };
        ctx.cancel(deadline.unwrap_or(Timer::NONE));
        self.inputs.push_back(json!({ "input": "written", "id": call.id, "outcome": outcome }));
    }

    /// `may_lead` is false once the program's term is known to have ended.
    pub(crate) fn on_timer(&mut self, tag: Tag, may_lead: bool, ctx: &mut Ctx<'_>) -> bool {
        match tag.kind {
            SEND => {
                self.is_local = self.pending[&tag.arg].call.is_local;
                self.execute(tag.arg, ctx);
                if !self.is_periodic && !std::mem::replace(&mut self.has_led, true) {
                    ctx.arm(PRESENCE_INTERVAL, Tag::new(PRESENCE));
                }
            }
            TIMEOUT => self.disconnect(ctx),
            PRESENCE => {
                self.drop_stalled_connection(ctx);
                if may_lead {
                    // The resource does not know who made the last local write.
                    let message = if self.is_local { Message::Committed } else { Message::Present };
                    self.send(message, ctx);
                }
                ctx.arm(PRESENCE_INTERVAL, Tag::new(PRESENCE));
            }
            _ => return false,
        }
        true
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.conn != Some(conn) {
            return false;
        }
        match event {
            ConnEvent::Message(slot) => {
                if let Message::Written { number, is_accepted } =
                    ctx.take::<ProtectedResource>(slot)
                {
                    self.complete(number, if is_accepted { "accepted" } else { "rejected" }, ctx);
                }
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.conn = None;
                self.disconnect(ctx);
            }
            ConnEvent::Accepted { .. } | ConnEvent::Connected | ConnEvent::Drained => {}
        }
        true
    }

    /// The next input for the program.
    pub(crate) fn poll(&mut self) -> Option<Value> {
        self.inputs.pop_front()
    }
}
