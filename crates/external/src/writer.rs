//! Sends a program's writes to the protected resource.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::time::{SimDuration, SimTime};
use serde_json::{Value, json};

use crate::events::DECIDED;
use crate::resource::{Message, PORT, ProtectedResource, Write};

const SEND: u32 = 0x20;
const TIMEOUT: u32 = 0x21;
const PRESENCE: u32 = 0x22;

/// From the decision to the system call. A pause can begin in between, as on a real host.
const SEND_DELAY: SimDuration = SimDuration::from_millis(1);
const PRESENCE_INTERVAL: SimDuration = SimDuration::from_secs(1);
/// Replaces a connection that only presence messages use.
const PRESENCE_TIMEOUT: SimDuration = SimDuration::from_secs(5);

#[derive(Clone)]
struct Pending {
    /// The program's ID.
    id: u64,
    write: Write,
    timeout: SimDuration,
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
            inputs: VecDeque::new(),
        }
    }

    pub(crate) fn write(
        &mut self,
        id: u64,
        (token, leader_since): (Option<u64>, SimTime),
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.writes += 1;
        let write = Write { number: self.writes, token, leader_since };
        self.pending.insert(self.writes, Pending { id, write, timeout, deadline: None });
        ctx.arm(SEND_DELAY, Tag::with(SEND, self.writes));
        ctx.tracepoint(DECIDED.tracepoint());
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
        let Some(Pending { id, deadline, .. }) = self.pending.remove(&number) else { return };
        ctx.cancel(deadline.unwrap_or(Timer::NONE));
        self.inputs.push_back(json!({ "input": "written", "id": id, "outcome": outcome }));
    }

    /// `may_lead` is false once the program's term is known to have ended.
    pub(crate) fn on_timer(&mut self, tag: Tag, may_lead: bool, ctx: &mut Ctx<'_>) -> bool {
        match tag.kind {
            SEND => {
                let pending = self.pending.get_mut(&tag.arg).expect("it has not been sent");
                pending.deadline = Some(ctx.arm(pending.timeout, Tag::with(TIMEOUT, tag.arg)));
                let write = pending.write;
                self.send(Message::Write(write), ctx);
                if !self.is_periodic && !std::mem::replace(&mut self.has_led, true) {
                    ctx.arm(PRESENCE_INTERVAL, Tag::new(PRESENCE));
                }
            }
            TIMEOUT => self.disconnect(ctx),
            PRESENCE => {
                let stalled = self.conn.and_then(|conn| ctx.unacknowledged_for(conn));
                if self.pending.is_empty() && Some(PRESENCE_TIMEOUT) < stalled {
                    self.disconnect(ctx);
                }
                if may_lead {
                    self.send(Message::Present, ctx);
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
