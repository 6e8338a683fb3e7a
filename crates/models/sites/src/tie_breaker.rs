//! Resolves a cut between the halves of a stretched cluster in favour of the first half.
//!
//! Both halves still reach the witness during such a cut, so no quorum notices it, and writes that
//! need both halves stall. A script in the first half therefore powers off the second half's
//! servers through their management controllers, like Pacemaker's STONITH with a preferred site.
//! It acts within five seconds. After nine, Kafka could drop the first half's replicas from the
//! ISR, and the second half would then hold the only copy of acknowledged records.

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::model::{Build, EventSpec, Placed};
use hadr_core::mutation;
use hadr_core::rpc::port_check::PortCheck;

pub(super) const ROLE: &str = "tie-breaker";
pub(super) const POWERED_OFF: EventSpec = EventSpec {
    name: "sites/half-powered-off",
    phrase: "powered off the second half, which it cannot reach although the witness answers",
    headline: true,
};

const PORT: Port = Port(9929);
/// Nothing listens here, so a reachable host refuses the connection without involving a daemon.
const CLOSED_PORT: Port = Port(9);
const INTERVAL: SimDuration = SimDuration::from_secs(1);
/// The rounds in a row in which the witness must answer and the second half must not.
const THRESHOLD: u32 = 3;

struct Ping;

impl Interface for Ping {
    const NAME: &'static str = "TieBreaker";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "ping"
    }

    fn bytes((): &()) -> u32 {
        100
    }

    fn is_quiet((): &()) -> bool {
        true
    }
}

/// The process in the second half or at the witness, which only answers.
#[derive(Clone)]
struct Responder;

impl Process for Responder {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<Ping>(PORT),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                ctx.take::<Ping>(slot);
                ctx.send::<Ping>(conn, ());
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Connection(..)
            | Input::Timer(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..) => {}
        }
    }
}

/// The process in the first half.
#[derive(Clone)]
struct TieBreaker {
    peer: ProcessId,
    witness: ProcessId,
    /// The daemons in the peer's rack.
    second_half: Arc<[ProcessId]>,
    /// The connection to the peer, once it is established.
    pings: Option<Conn>,
    /// The connections that the current round has opened.
    attempts: Vec<Conn>,
    has_half_answered: bool,
    has_witness_answered: bool,
    /// Whether the witness has answered in every round since the second half last did. Otherwise
    /// this half may have been the isolated one, and the second half has newer data.
    may_act: bool,
    lonely_rounds: u32,
}

impl TieBreaker {
    fn on_round(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm_quietly(INTERVAL, Tag::new(0));
        let has_asked_witness = !self.attempts.is_empty();
        self.attempts.drain(..).for_each(|conn| ctx.abort(conn));
        let has_half_answered = std::mem::take(&mut self.has_half_answered);
        let has_witness_answered = std::mem::take(&mut self.has_witness_answered);

        if has_half_answered {
            (self.may_act, self.lonely_rounds) = (true, 0);
        } else if has_witness_answered {
            self.lonely_rounds += 1;
        } else if has_asked_witness {
            self.may_act = false;
        }
        if self.may_act && THRESHOLD <= self.lonely_rounds {
            self.power_off(ctx);
        }

        match self.pings.filter(|_| has_half_answered) {
            Some(conn) => ctx.send::<Ping>(conn, ()),
            None => self.check_hosts(ctx),
        }
    }

    /// The peer alone may have failed, so any other host of its half also proves that the link
    /// works.
    fn check_hosts(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.pings.take() {
            ctx.abort(conn);
        }
        self.attempts.push(ctx.connect::<Ping>(self.peer, PORT));
        if self.may_act {
            let hosts = self.second_half.iter().chain([&self.witness]);
            self.attempts.extend(hosts.map(|to| ctx.connect::<PortCheck>(*to, CLOSED_PORT)));
        }
    }

    fn power_off(&mut self, ctx: &mut Ctx<'_>) {
        self.may_act = false;
        ctx.end_steady_period();
        ctx.record(HistoryEvent::Noted { name: POWERED_OFF.event_name(), fields: [0; 4] });
        if !mutation!("sites/no-tie-break") {
            self.second_half.iter().for_each(|server| ctx.cut_power(*server));
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let attempt = self.attempts.iter().position(|known| *known == conn);
        match (event, attempt) {
            (ConnEvent::Message(slot), _) => {
                ctx.discard(slot);
                self.has_half_answered = true;
            }
            (ConnEvent::Connected, Some(0)) => {
                self.pings = Some(self.attempts.remove(0));
                self.has_half_answered = true;
            }
            // The attempts are those to the peer, to the second half and to the witness.
            (ConnEvent::Refused, Some(at)) if 0 < at && at + 1 == self.attempts.len() => {
                self.has_witness_answered = true;
            }
            (ConnEvent::Refused, Some(_)) => self.has_half_answered = true,
            _ => self.pings = self.pings.filter(|pings| *pings != conn),
        }
    }
}

impl Process for TieBreaker {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started | Input::Timer(_) => self.on_round(ctx),
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, _tag: Tag) -> &'static str {
        "check interval"
    }
}

pub(super) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let all = Vec::from_iter(build.population.of_role(ROLE));
    let expected = "it requires three processes in three racks: the first half of the stretched \
                    cluster, the second half and the witness";
    let [first, peer, witness] = all[..] else { return Err(expected.to_owned()) };
    if first.rack == peer.rack || [first.rack, peer.rack].contains(&witness.rack) {
        return Err(expected.to_owned());
    }
    if placed.process != first.process {
        return Ok(Box::new(Responder));
    }

    let in_half = build.population.all().iter().filter(|other| other.rack == peer.rack);
    let daemons = in_half.filter(|other| other.load.is_none());
    Ok(Box::new(TieBreaker {
        peer: peer.process,
        witness: witness.process,
        second_half: daemons.map(|daemon| daemon.process).collect(),
        pings: None,
        attempts: Vec::new(),
        has_half_answered: false,
        has_witness_answered: false,
        may_act: false,
        lonely_rounds: 0,
    }))
}
