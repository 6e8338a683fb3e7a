//! The client. It sends the measured writes, and reads them back in the audit after the run.

use std::collections::BTreeMap;

use hadr::engine::distributions::exponential;
use hadr::engine::id::ProcessId;
use hadr::engine::{Conn, ConnEvent, Ctx, Input, Process, Purpose, SimDuration, Tag};
use hadr::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr::systems::{Arrival, Build, Placed};

use super::AUDIT_ENDED;
use super::messages::{LeaseRpc, Message, PORT, content};

const ARRIVAL: Purpose = Purpose::named("lease-client/arrival");
const NEXT: u32 = 0;
const RETRY: u32 = 1;
const TIMEOUT: u32 = 2;
const BACK_OFF: SimDuration = SimDuration::from_millis(200);
const CALL_TIMEOUT: SimDuration = SimDuration::from_secs(1);
const ATTEMPTS_MAX: u32 = 60;

#[derive(Clone)]
struct Client {
    servers: Vec<ProcessId>,
    service: ServiceName,
    mean_gap: SimDuration,
    conns: Vec<Option<Conn>>,
    /// Index of the server that receives the next request.
    current: usize,
    count: u64,
    stopped: bool,
    auditing: bool,
    /// For each operation in flight: the attempt count and the index of the last server tried.
    in_flight: BTreeMap<OpId, (u32, usize)>,
    acknowledged: Vec<OpId>,
}

impl Client {
    fn next(&mut self, ctx: &mut Ctx<'_>) {
        if self.stopped {
            return;
        }
        let gap = exponential(self.mean_gap, ctx.random(ARRIVAL, self.count).first());
        ctx.arm(gap, Tag::new(NEXT));
        self.count += 1;
        let (service, op) = (self.service, OpId((u64::from(ctx.me().0) << 32) | self.count));
        let (write, bytes) = (true, 64);
        ctx.record(HistoryEvent::Invoked { service, op, write, bytes, content: content(op) });
        self.in_flight.insert(op, (0, self.current));
        self.call(op, ctx);
    }

    fn call(&mut self, op: OpId, ctx: &mut Ctx<'_>) {
        let Some((attempts, last_server)) = self.in_flight.get_mut(&op) else { return };
        (*attempts, *last_server) = (*attempts + 1, self.current);
        if ATTEMPTS_MAX < *attempts && self.auditing {
            self.in_flight.remove(&op); // the run reports an incomplete audit
            return self.end_audit(ctx);
        }
        if ATTEMPTS_MAX < *attempts {
            return self.finish(op, Outcome::Unknown, ctx);
        }
        ctx.arm(CALL_TIMEOUT, Tag::with(TIMEOUT, op.0 | (u64::from(*attempts) << 48)));
        let server = self.servers[self.current];
        let conn =
            *self.conns[self.current].get_or_insert_with(|| ctx.connect::<LeaseRpc>(server, PORT));
        ctx.send::<LeaseRpc>(
            conn,
            if self.auditing { Message::Read { op } } else { Message::Write { op } },
        );
    }

    /// Retries on the next server after a back-off. Calls that fail together switch servers once.
    fn retry(&mut self, op: OpId, ctx: &mut Ctx<'_>) {
        if self.in_flight.get(&op).is_some_and(|(_, last_server)| *last_server == self.current) {
            self.current = (self.current + 1) % self.servers.len();
        }
        ctx.arm(BACK_OFF, Tag::with(RETRY, op.0));
    }

    fn finish(&mut self, op: OpId, outcome: Outcome, ctx: &mut Ctx<'_>) {
        self.in_flight.remove(&op);
        ctx.record(HistoryEvent::Ended { service: self.service, op, outcome });
        if outcome == Outcome::Served {
            self.acknowledged.push(op);
        }
    }

    fn on_message(&mut self, message: Message, ctx: &mut Ctx<'_>) {
        match message {
            Message::Done { op, .. } if !self.in_flight.contains_key(&op) => {} // duplicate
            Message::Done { op, found } if self.auditing => {
                self.in_flight.remove(&op);
                ctx.record(HistoryEvent::Audited { service: self.service, op, present: found });
                self.end_audit(ctx);
            }
            Message::Done { op, .. } => self.finish(op, Outcome::Served, ctx),
            Message::NotMine { op } => self.retry(op, ctx),
            Message::StopLoad => self.stopped = true,
            Message::Audit => {
                self.auditing = true;
                self.in_flight =
                    self.acknowledged.iter().map(|op| (*op, (0, self.current))).collect();
                for op in self.acknowledged.clone() {
                    self.call(op, ctx);
                }
                self.end_audit(ctx);
            }
            _ => {}
        }
    }

    fn end_audit(&self, ctx: &mut Ctx<'_>) {
        if self.in_flight.is_empty() {
            ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields: [self.count, 0, 0, 0] });
        }
    }
}

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started | Input::Timer(Tag { kind: NEXT, .. }) => self.next(ctx),
            Input::Timer(Tag { kind: RETRY, arg }) => self.call(OpId(arg), ctx),
            Input::Timer(Tag { arg, .. }) => {
                let (op, attempts) = (OpId(arg & ((1 << 48) - 1)), arg >> 48);
                if let Some(&(latest, server)) = self.in_flight.get(&op)
                    && u64::from(latest) == attempts
                {
                    // The server may have a new address, which only a new connection finds.
                    if let Some(conn) = self.conns[server].take() {
                        ctx.close(conn);
                    }
                    self.retry(op, ctx);
                }
            }
            Input::Connection(_, ConnEvent::Message(slot)) | Input::Admin(slot) => {
                let message = ctx.take::<LeaseRpc>(slot);
                self.on_message(message, ctx);
            }
            Input::Connection(_, ConnEvent::Connected) => {}
            Input::Connection(conn, _) => {
                let lost = self.conns.iter_mut().find(|known| **known == Some(conn));
                lost.into_iter().for_each(|known| *known = None);
            }
            _ => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            NEXT => "client think time",
            RETRY => "client back-off",
            _ => "call timeout",
        }
    }
}

/// Builds a client from its workload in the scenario.
pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let load = placed.load.as_ref().ok_or("a lease-client requires a [[workload]]")?;
    let Arrival::Open { mean_gap } = load.arrival else {
        return Err("a lease-client does not support `pace`; set `rate` instead".to_string());
    };
    let servers: Vec<_> =
        build.population.of_role("lease-server").map(|peer| peer.process).collect();
    Ok(Box::new(Client {
        conns: vec![None; servers.len()],
        servers,
        service: build.service(&load.service),
        mean_gap: mean_gap.times(load.clients.into()),
        current: 0,
        count: 0,
        stopped: false,
        auditing: false,
        in_flight: BTreeMap::new(),
        acknowledged: Vec::new(),
    }))
}
