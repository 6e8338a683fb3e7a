//! A server: serves while it holds the lease.

use std::collections::BTreeMap;

use hadr::engine::id::ProcessId;
use hadr::engine::{Conn, ConnEvent, Ctx, Input, Monotonic, Process, SimDuration, Tag, Timer};
use hadr::history::{Fact, OpId, Position, ResourceName, Role, Term};
use hadr::systems::piped::{Piped, Surroundings};
use hadr::systems::{Build, Placed};
use serde_json::json;

use super::words::{ACTIVE, PORT, Word, Words, content};
use super::{GRANTED, LEASE_SPAN};

const ASK: u32 = 0;
const EXPIRED: u32 = 1;

#[derive(Clone)]
struct Server {
    keeper: ProcessId,
    log: ResourceName,
    span: SimDuration,
    conn: Option<Conn>,
    token: Option<u64>,
    until: Monotonic,
    expiry: Timer,
    /// Whom to answer, and under which token it was asked for.
    callers: BTreeMap<OpId, (Conn, u64)>,
}

impl Server {
    fn ask(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.span.scaled(1, 3), Tag::new(ASK));
        match self.conn {
            None => self.conn = Some(ctx.connect::<Words>(self.keeper, PORT)),
            Some(conn) => {
                let asked = ctx.now().monotonic.as_nanos();
                ctx.send::<Words>(conn, Word::Lease { asked });
            }
        }
    }

    fn granted(&mut self, asked: Monotonic, (token, entries): (u64, u64), ctx: &mut Ctx<'_>) {
        // The lease counts from its own question: it ends no later than by the keeper's count.
        let until = asked + self.span;
        if until <= ctx.now().monotonic {
            return; // a cut held the answer back
        }
        self.until = until;
        ctx.cancel(self.expiry);
        self.expiry = ctx.arm(until.since(ctx.now().monotonic), Tag::new(EXPIRED));
        if self.token == Some(token) {
            return;
        }
        self.token = Some(token);
        let (resource, term) = (self.log, Term(token));
        ctx.mark(GRANTED.mark());
        ctx.open_gate(ACTIVE);
        if let Some(last) = entries.checked_sub(1) {
            // There is one log: who is told its end has all of it.
            ctx.note(Fact::Restored { resource, position: Position(last) });
        }
        ctx.note(Fact::RoleLost { resource, role: Role::Standby, term: Term(0) });
        ctx.note(Fact::RoleClaimed { resource, role: Role::Active, term });
        ctx.note(Fact::TermBegun { resource, term });
    }

    fn step_down(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(token) = self.token.take() {
            let (resource, term) = (self.log, Term(token));
            ctx.note(Fact::RoleLost { resource, role: Role::Active, term });
            self.stand_by(ctx);
        }
    }

    /// Who has held a role and holds none is taken to be stuck (`process/rejoins`).
    fn stand_by(&self, ctx: &mut Ctx<'_>) {
        ctx.note(Fact::RoleClaimed { resource: self.log, role: Role::Standby, term: Term(0) });
    }

    fn answer(&mut self, op: OpId, word: Word, ctx: &mut Ctx<'_>) {
        if let Some((caller, _)) = self.callers.remove(&op) {
            ctx.send_gated::<Words>(caller, word, ACTIVE);
        }
    }

    fn heard(&mut self, conn: Conn, word: Word, ctx: &mut Ctx<'_>) {
        match word {
            Word::Granted { asked, token, entries } => {
                self.granted(Monotonic::from_nanos(asked), (token, entries), ctx);
            }
            Word::Write { op } | Word::Read { op } => {
                let (Some(token), Some(keeper)) = (self.token, self.conn) else {
                    return ctx.send_gated::<Words>(conn, Word::NotMine { op }, ACTIVE);
                };
                self.callers.insert(op, (conn, token));
                let writes = matches!(word, Word::Write { .. });
                let asks = if writes { Word::Store { token, op } } else { word };
                ctx.send::<Words>(keeper, asks);
            }
            Word::Stored { op, at } => {
                let asked_under = self.callers.get(&op).map(|(_, token)| *token);
                // A process that was stopped hears this before its timer: the clock decides.
                let holds = ctx.now().monotonic < self.until;
                let Some(token) = asked_under.filter(|token| holds && self.token == Some(*token))
                else {
                    return self.answer(op, Word::NotMine { op }, ctx);
                };
                let (resource, position) = (self.log, Position(at));
                let (term, content) = (Term(token), content(op));
                ctx.note(Fact::Acknowledged { resource, term, position, content });
                self.answer(op, Word::Done { op, found: true }, ctx);
            }
            Word::Done { op, .. } => self.answer(op, word, ctx),
            Word::Fenced { op } => {
                self.step_down(ctx);
                self.answer(op, Word::NotMine { op }, ctx);
            }
            _ => {}
        }
    }
}

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<Words>(PORT);
                self.stand_by(ctx);
                self.ask(ctx);
            }
            Input::Timer(Tag { kind: ASK, .. }) => self.ask(ctx),
            Input::Timer(_) => self.step_down(ctx),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let word = ctx.take::<Words>(slot);
                self.heard(conn, word, ctx);
            }
            Input::Connection(_, ConnEvent::Accepted { .. } | ConnEvent::Connected) => {}
            Input::Connection(conn, _) if self.conn == Some(conn) => self.conn = None,
            _ => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == ASK { "pause between two requests for the lease" } else { "own lease" }
    }
}

/// As the scenario places it.
pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let keeper = build.population.of_role("lease-keeper").next().ok_or("there is no keeper")?;
    Ok(Box::new(Server {
        keeper: keeper.process,
        log: build.resource("lease"),
        span: placed.config.get(LEASE_SPAN),
        conn: None,
        token: None,
        until: Monotonic::from_nanos(0),
        expiry: Timer::NONE,
        callers: BTreeMap::new(),
    }))
}

/// The same as `server.py`.
pub(crate) fn build_python(
    build: &mut Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let keeper = build.population.of_role("lease-keeper").next().ok_or("there is no keeper")?;
    let span_ms = placed.config.get(LEASE_SPAN).as_millis();
    let program = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/server.py");
    Ok(Box::new(Piped::<Words>::new(Surroundings {
        command: vec!["python3".to_string(), program.to_string()],
        about: json!({ "keeper": keeper.name, "span_ms": span_ms }),
        peers: build.population.all().iter().map(|one| (one.name.clone(), one.process)).collect(),
        resources: [("lease".to_string(), build.resource("lease"))].into(),
    })))
}
