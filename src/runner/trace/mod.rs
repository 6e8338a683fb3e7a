//! Trace: a run as it can be drawn: who was what when, every request, event and message.
//!
//! Here: plain data with names.
//! Never here: formats, drawings.
//! Modelled on: space-time diagrams (Lamport 1978); DESIGN 3.6, whole-run causality.

mod gather;
mod led_to;
mod wait_labels;
mod wanted;

use crate::collections::OrdSet;
use crate::engine::id::EventId;
use crate::engine::time::SimTime;

pub(crate) use wait_labels::wait_label;
pub use wanted::Wanted;

/// Everything that a viewer needs. A lane is known by its place in `lanes`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trace {
    /// One for each process.
    pub lanes: Vec<Lane>,
    /// Who was what, in order of beginning.
    pub spells: Vec<Spell>,
    /// Lanes that each fault struck, in the record's order of faults.
    pub struck: Vec<Vec<usize>>,
    /// Every request, in order of invocation.
    pub requests: Vec<Request>,
    /// Every event, in order.
    pub steps: Vec<Step>,
    /// Every message, in order of sending.
    pub messages: Vec<Message>,
    /// The critical path of each service's worst outage, in the record's order of services; empty
    /// where there is none.
    pub paths: Vec<Vec<Leg>>,
}

/// A process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    /// `nn1` say.
    pub name: String,
    /// `namenode` say.
    pub role: String,
    /// Where it runs.
    pub host: String,
    /// It calls services.
    pub client: bool,
}

/// What a process was for a while.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spell {
    /// Whose.
    pub lane: usize,
    /// From when.
    pub from: SimTime,
    /// Until when, or the end of the run.
    pub to: SimTime,
    /// What.
    pub state: State,
}

/// What a process can be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    /// It lives.
    Up,
    /// It lives and does not run: stopped, or its host is frozen.
    Stopped,
    /// It holds itself for something.
    Holds {
        /// `active` say.
        role: &'static str,
        /// Of what: `ns1` say.
        resource: String,
    },
}

/// A call of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The client.
    pub lane: usize,
    /// Its place among the record's services.
    pub service: usize,
    /// When it was made.
    pub invoked: SimTime,
    /// When its client heard the end, or the end of the run.
    pub ended: SimTime,
    /// What its client heard.
    pub heard: Heard,
    /// The answer was that it cannot be done as things stand: the service is well.
    pub is_refused: bool,
}

/// How a request went.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Heard {
    /// Served before anybody noticed a delay.
    InTime,
    /// Served after a noticeable delay.
    Late,
    /// Failed.
    Failed,
    /// Nobody knows.
    Nothing,
}

/// An event: something reached a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// Its number.
    pub event: EventId,
    /// When.
    pub at: SimTime,
    /// Whom.
    pub lane: usize,
    /// `timer`, `message`, `disk` …
    pub kind: &'static str,
    /// What the process calls it; of a message, its interface.
    pub name: &'static str,
    /// Of a message, its kind and its sender.
    pub message: Option<(&'static str, usize)>,
    /// What let it through.
    pub cause: EventId,
    /// What opened the gate that a message names; 0: it names none.
    pub gate: EventId,
}

/// A message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Message {
    /// Sender.
    pub from: usize,
    /// Receiver.
    pub to: usize,
    /// `QJournalProtocol` say.
    pub interface: &'static str,
    /// `journal` say.
    pub kind: &'static str,
    /// The event that sent it.
    pub sent_in: EventId,
    /// When.
    pub sent: SimTime,
    /// The event in which it was read and when; `None`: never in this run.
    pub read: Option<(EventId, SimTime)>,
}

/// A stretch of a critical path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leg {
    /// Where it began: of a message, its sender.
    pub from_lane: usize,
    /// Where it ended.
    pub lane: usize,
    /// When it began.
    pub from: SimTime,
    /// When it ended.
    pub to: SimTime,
    /// The event at its end.
    pub event: EventId,
    /// What it was spent on.
    pub label: String,
}

impl Trace {
    /// An event by its number.
    pub fn step(&self, event: EventId) -> Option<&Step> {
        let at = |at: usize| self.steps.get(at).filter(|step| step.event == event);
        // A whole trace has every number.
        let guess = usize::try_from(event.0.checked_sub(self.steps.first()?.event.0)?).ok()?;
        at(guess).or_else(|| at(self.steps.partition_point(|step| step.event < event)))
    }

    /// Busy lanes as they are drawn: who calls services, then whom they talk to, then whom those
    /// talk to.
    pub fn lanes_from_above(&self) -> Vec<usize> {
        let role = |lane: usize| self.lanes[lane].role.as_str();
        let ends = self.messages.iter().map(|message| (role(message.from), role(message.to)));
        let talks: OrdSet<(&str, &str)> = ends.flat_map(|(a, b)| [(a, b), (b, a)]).collect();
        let mut rows: Vec<usize> = self.busy_lanes().into_iter().collect();
        let mut roles: Vec<&str> = Vec::new();
        let callers = rows.iter().filter(|row| self.lanes[**row].client).map(|row| role(*row));
        for caller in callers {
            if !roles.contains(&caller) {
                roles.push(caller);
            }
        }
        let mut next = 0;
        while let Some(from) = roles.get(next).copied() {
            for (_, to) in talks.iter().filter(|(one, _)| *one == from) {
                if !roles.contains(to) {
                    roles.push(to);
                }
            }
            next += 1;
        }
        let depth = |row: usize| roles.iter().position(|one| *one == role(row));
        rows.sort_by_key(|row| (depth(*row).unwrap_or(usize::MAX), *row));
        rows
    }

    /// Lanes to which more happened than their start, or that sent something, in order.
    pub fn busy_lanes(&self) -> OrdSet<usize> {
        let ends = self.messages.iter().flat_map(|message| [message.from, message.to]);
        let steps = self.steps.iter().filter(|step| step.kind != "start");
        steps.map(|step| step.lane).chain(ends).collect()
    }
}

impl Step {
    /// `timer health-check interval`, `message QJournalProtocol.journal`.
    pub fn label(&self) -> String {
        let kind = self.message.map_or(String::new(), |(kind, _)| format!(".{kind}"));
        format!("{} {}{kind}", self.kind, self.name).trim_end().to_string()
    }

    /// Like [`Step::label`], with a readable label in place of a timer's or lock's identifier.
    pub(crate) fn readable_label(&self) -> String {
        match (self.kind, self.message) {
            ("freed", _) => "process teardown".to_owned(),
            ("work", _) => "processing".to_owned(),
            (_, Some(_)) => self.label(),
            (kind, None) => format!("{kind} {}", wait_label(self.name)).trim_end().to_owned(),
        }
    }
}

impl Message {
    /// `QJournalProtocol.journal`.
    pub fn label(&self) -> String {
        format!("{}.{}", self.interface, self.kind)
    }
}
