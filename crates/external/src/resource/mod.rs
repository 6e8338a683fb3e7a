//! The resource that only a leader may write to, such as a database or a shared disk.
//!
//! It records each accepted write under its writer's term, so that `log/fenced-copy` finds a write
//! from a deposed leader. It is also the client of the service `protected-write`: a request waits
//! for the next accepted write, so that the liveness checker finds a missing leader.

mod terms;

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{
    Conn, ConnEvent, DiskOutcome, Input, Interface, Port, Process, Tag,
};
use hadr_core::engine::storage::volume::FileName;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{ContentHash, HistoryEvent, Outcome, Position, ResourceName};
use hadr_core::model::{Operation, Operations};

use self::terms::Terms;
use crate::events::{AUDIT_ENDED, NEW_WRITER, REJECTED, note};

pub(crate) const PORT: Port = Port(7_000);
const FILE: FileName = FileName("terms", 0);
const SAVED: u32 = 1;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Write {
    pub(crate) number: u64,
    pub(crate) token: Option<u64>,
    /// Only the check reads this. A real resource would not know it.
    pub(crate) leader_since: SimTime,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Message {
    Write(Write),
    Written {
        number: u64,
        is_accepted: bool,
    },
    /// Stands for the work of a leader that writes only when it takes over.
    Present,
    /// From the runner.
    StopLoad,
    /// From the runner. Requests only wait for a write, so there is nothing to read back.
    Audit,
}

pub(crate) struct ProtectedResource;

impl Interface for ProtectedResource {
    const NAME: &'static str = "ProtectedResource";
    type Message = Message;

    fn kind(message: &Message) -> &'static str {
        match message {
            Message::Write(_) => "write",
            Message::Written { .. } => "written",
            Message::Present => "present",
            Message::StopLoad => "stop-load",
            Message::Audit => "audit",
        }
    }

    fn bytes(_message: &Message) -> u32 {
        64
    }
}

#[derive(Clone)]
pub(crate) struct Resource {
    name: ResourceName,
    terms: Terms,
    /// The first write waits for the disk while `saving` is set.
    queue: VecDeque<(Conn, ProcessId, Write)>,
    saving: Option<Terms>,
    writes: u64,
    operations: Operations,
    waiting: Vec<(usize, Operation)>,
}

impl Resource {
    pub(crate) fn new(name: ResourceName, operations: Operations) -> Resource {
        Resource {
            name,
            terms: Terms::default(),
            queue: VecDeque::new(),
            saving: None,
            writes: 0,
            operations,
            waiting: Vec::new(),
        }
    }

    fn process_queue(&mut self, ctx: &mut Ctx<'_>) {
        while self.saving.is_none()
            && let Some(&(conn, writer, write)) = self.queue.front()
        {
            let mut after = self.terms.clone();
            let admitted = after.admit(writer, write);
            // A token that is forgotten in a power loss would no longer fence older ones.
            if after.must_be_saved(&self.terms) {
                ctx.replace(FILE, after.clone(), Tag::new(SAVED));
                self.saving = Some(after);
                return;
            }
            self.terms = after;
            self.answer((conn, writer, write), admitted, ctx);
        }
    }

    fn on_saved(&mut self, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        let (conn, writer, write) = self.queue[0];
        self.saving = None;
        if outcome == DiskOutcome::Done {
            if self.terms.writer() != Some(writer) {
                note(NEW_WRITER, [writer.0.into(), 0, 0], ctx);
            }
            let admitted = self.terms.admit(writer, write);
            self.answer((conn, writer, write), admitted, ctx);
        } else {
            self.queue.pop_front();
        }
        self.process_queue(ctx);
    }

    fn answer(
        &mut self,
        (conn, writer, write): (Conn, ProcessId, Write),
        admitted: terms::Admitted,
        ctx: &mut Ctx<'_>,
    ) {
        self.queue.pop_front();
        match admitted {
            Ok(term) => {
                self.writes += 1;
                let position = Position(u64::from(ctx.starts() - 1) << 32 | self.writes);
                let content = ContentHash(writer.0.into());
                ctx.record(HistoryEvent::Durable { resource: self.name, term, position, content });
                self.serve_requests(ctx);
            }
            Err(highest) => {
                note(REJECTED, [writer.0.into(), write.token.unwrap_or_default(), highest], ctx);
            }
        }
        let (number, is_accepted) = (write.number, admitted.is_ok());
        ctx.send::<ProtectedResource>(conn, Message::Written { number, is_accepted });
    }

    fn serve_requests(&mut self, ctx: &mut Ctx<'_>) {
        for (thread, operation) in std::mem::take(&mut self.waiting) {
            let mut next = Some(operation);
            while let Some(operation) = next {
                next = self.operations.ended(thread, operation, Outcome::Served, ctx);
            }
        }
    }

    fn on_message(&mut self, conn: Conn, message: Message, ctx: &mut Ctx<'_>) {
        let sender = ctx.peer(conn);
        match message {
            Message::Write(write) => {
                self.queue.push_back((conn, sender, write));
                self.process_queue(ctx);
            }
            Message::Present if self.terms.writer() == Some(sender) => self.serve_requests(ctx),
            Message::Present | Message::Written { .. } | Message::StopLoad | Message::Audit => {}
        }
    }
}

impl Process for Resource {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let saved = ctx.records::<Terms>(FILE).and_then(|log| log.last().cloned());
                self.terms = saved.unwrap_or_default();
                ctx.listen::<ProtectedResource>(PORT);
                self.operations.start(ctx);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let message = ctx.take::<ProtectedResource>(slot);
                self.on_message(conn, message, ctx);
            }
            Input::Timer(tag) => {
                let thread = usize::try_from(tag.arg).expect("a thread index");
                self.waiting.extend(self.operations.next(thread, ctx));
            }
            Input::Disk(_, outcome) => self.on_saved(outcome, ctx),
            Input::Admin(slot) => {
                self.operations.stop();
                if let Message::Audit = ctx.take::<ProtectedResource>(slot) {
                    note(AUDIT_ENDED, [self.writes, 0, 0], ctx);
                }
            }
            Input::Connection(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == SAVED { "resource's disk" } else { Operations::THINK_TIME }
    }
}
