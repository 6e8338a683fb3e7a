//! The server. It handles client requests only while it holds the lease.

use std::collections::BTreeMap;

use hadr::engine::id::ProcessId;
use hadr::engine::{Conn, ConnEvent, Ctx, Input, Monotonic, Process, SimDuration, Tag, Timer};
use hadr::history::{HistoryEvent, OpId, Position, ResourceName, Role, Term};
use hadr::systems::piped::{Piped, PipedOptions};
use hadr::systems::{Build, Placed};
use serde_json::json;

use super::messages::{ACTIVE, LeaseRpc, Message, PORT, content};
use super::{GRANTED, LEASE_DURATION};

const REQUEST_LEASE: u32 = 0;
const EXPIRED: u32 = 1;

#[derive(Clone)]
struct Server {
    keeper: ProcessId,
    log: ResourceName,
    lease_duration: SimDuration,
    conn: Option<Conn>,
    token: Option<u64>,
    until: Monotonic,
    expiry: Timer,
    /// For each pending operation: the client's connection and the token held when it arrived.
    callers: BTreeMap<OpId, (Conn, u64)>,
}

impl Server {
    fn request_lease(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.lease_duration.scaled(1, 3), Tag::new(REQUEST_LEASE));
        match self.conn {
            None => self.conn = Some(ctx.connect::<LeaseRpc>(self.keeper, PORT)),
            Some(conn) => {
                let asked = ctx.now().monotonic.as_nanos();
                ctx.send::<LeaseRpc>(conn, Message::Lease { asked });
            }
        }
    }

    fn on_granted(&mut self, asked: Monotonic, (token, entries): (u64, u64), ctx: &mut Ctx<'_>) {
        // Count from the time of the request, so the lease expires here no later than at the
        // keeper.
        let until = asked + self.lease_duration;
        if until <= ctx.now().monotonic {
            return; // the lease expired before the response arrived
        }
        self.until = until;
        ctx.cancel(self.expiry);
        self.expiry = ctx.arm(until.since(ctx.now().monotonic), Tag::new(EXPIRED));
        if self.token == Some(token) {
            return;
        }
        self.token = Some(token);
        let (resource, term) = (self.log, Term(token));
        ctx.tracepoint(GRANTED.tracepoint());
        ctx.open_gate(ACTIVE);
        if let Some(last) = entries.checked_sub(1) {
            // The keeper has the only log, so knowing its last position is enough to catch up.
            ctx.record(HistoryEvent::Restored { resource, position: Position(last) });
        }
        ctx.record(HistoryEvent::RoleLost { resource, role: Role::Standby, term: Term(0) });
        ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Active, term });
        ctx.record(HistoryEvent::TermBegun { resource, term });
    }

    fn step_down(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(token) = self.token.take() {
            let (resource, term) = (self.log, Term(token));
            ctx.record(HistoryEvent::RoleLost { resource, role: Role::Active, term });
            self.stand_by(ctx);
        }
    }

    /// Claims the standby role. The `process/rejoins` property treats a process as stuck if it
    /// loses one role and does not claim another.
    fn stand_by(&self, ctx: &mut Ctx<'_>) {
        ctx.record(HistoryEvent::RoleClaimed {
            resource: self.log,
            role: Role::Standby,
            term: Term(0),
        });
    }

    fn respond(&mut self, op: OpId, message: Message, ctx: &mut Ctx<'_>) {
        if let Some((caller, _)) = self.callers.remove(&op) {
            ctx.send_gated::<LeaseRpc>(caller, message, ACTIVE);
        }
    }

    fn on_message(&mut self, conn: Conn, message: Message, ctx: &mut Ctx<'_>) {
        match message {
            Message::Granted { asked, token, entries } => {
                self.on_granted(Monotonic::from_nanos(asked), (token, entries), ctx);
            }
            Message::Write { op } | Message::Read { op } => {
                let (Some(token), Some(keeper)) = (self.token, self.conn) else {
                    return ctx.send_gated::<LeaseRpc>(conn, Message::NotMine { op }, ACTIVE);
                };
                self.callers.insert(op, (conn, token));
                let writes = matches!(message, Message::Write { .. });
                let request = if writes { Message::Store { token, op } } else { message };
                ctx.send::<LeaseRpc>(keeper, request);
            }
            Message::Stored { op, at } => {
                let request_token = self.callers.get(&op).map(|(_, token)| *token);
                // After a pause, this message can arrive before the expiry timer. Check the clock.
                let holds = ctx.now().monotonic < self.until;
                let Some(token) = request_token.filter(|token| holds && self.token == Some(*token))
                else {
                    return self.respond(op, Message::NotMine { op }, ctx);
                };
                let (resource, position) = (self.log, Position(at));
                let (term, content) = (Term(token), content(op));
                ctx.record(HistoryEvent::Acknowledged { resource, term, position, content });
                self.respond(op, Message::Done { op, found: true }, ctx);
            }
            Message::Done { op, .. } => self.respond(op, message, ctx),
            Message::Fenced { op } => {
                self.step_down(ctx);
                self.respond(op, Message::NotMine { op }, ctx);
            }
            _ => {}
        }
    }
}

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<LeaseRpc>(PORT);
                self.stand_by(ctx);
                self.request_lease(ctx);
            }
            Input::Timer(Tag { kind: REQUEST_LEASE, .. }) => self.request_lease(ctx),
            Input::Timer(_) => self.step_down(ctx),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let message = ctx.take::<LeaseRpc>(slot);
                self.on_message(conn, message, ctx);
            }
            Input::Connection(_, ConnEvent::Accepted { .. } | ConnEvent::Connected) => {}
            Input::Connection(conn, _) if self.conn == Some(conn) => self.conn = None,
            _ => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == REQUEST_LEASE { "lease request interval" } else { "own lease" }
    }
}

/// Builds a server from its configuration in the scenario.
pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let keeper = build.population.of_role("lease-keeper").next().ok_or("add a lease-keeper")?;
    Ok(Box::new(Server {
        keeper: keeper.process,
        log: build.resource("lease"),
        lease_duration: placed.config.get(LEASE_DURATION),
        conn: None,
        token: None,
        until: Monotonic::from_nanos(0),
        expiry: Timer::NONE,
        callers: BTreeMap::new(),
    }))
}

/// Builds a server that runs `server.py` over a pipe.
pub(crate) fn build_python(
    build: &mut Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let keeper = build.population.of_role("lease-keeper").next().ok_or("add a lease-keeper")?;
    let span_ms = placed.config.get(LEASE_DURATION).as_millis();
    let program = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/server.py");
    Ok(Box::new(Piped::<LeaseRpc>::new(PipedOptions {
        command: vec!["python3".to_string(), program.to_string()],
        about: json!({ "keeper": keeper.name, "span_ms": span_ms }),
        peers: build
            .population
            .all()
            .iter()
            .map(|peer| (peer.name.clone(), peer.process))
            .collect(),
        resources: [("lease".to_string(), build.resource("lease"))].into(),
    })))
}
