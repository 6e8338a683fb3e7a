//! Gather: a trace out of a session that watched for one.
//!
//! Here: ids become places among lanes, notes become spells and requests.
//! Never here: a measure that the record does not hold.
//! Modelled on: -

use super::{Heard, Lane, Leg, Message, Request, Spell, State, Step, Trace};
use crate::collections::OrdMap;
use crate::engine::cause::{Cause, Stretch, What};
use crate::engine::core::Life;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::time::SimTime;
use crate::engine::trace::Letter;
use crate::faults::Fate;
use crate::history::{Fact, OpId, Outcome, ResourceName, Role, ServiceName};
use crate::runner::paths::Paths;
use crate::runner::record::{Record, ServiceMeasure};
use crate::runner::session::Session;
use crate::systems::Placed;

/// What a spell is told apart by: a process has one of each at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    Alive,
    Halted,
    Holder(ResourceName, Role),
}

/// Spells under way and over.
#[derive(Default)]
struct Spells {
    spells: Vec<Spell>,
    open: OrdMap<(usize, Part), usize>,
}

impl Spells {
    fn begin(&mut self, lane: usize, at: SimTime, what: (Part, State)) {
        let (part, state) = what;
        self.end(lane, at, part);
        self.open.insert((lane, part), self.spells.len());
        self.spells.push(Spell { lane, from: at, to: SimTime::NEVER, state });
    }

    fn end(&mut self, lane: usize, at: SimTime, part: Part) {
        if let Some(spell) = self.open.remove(&(lane, part)) {
            self.spells[spell].to = at;
        }
    }

    fn until(mut self, end: SimTime) -> Vec<Spell> {
        for spell in &mut self.spells {
            spell.to = spell.to.min(end);
        }
        self.spells.sort_by_key(|spell| spell.from);
        self.spells
    }
}

impl Session {
    /// What was watched so far, drawn out. The record is that of the same run.
    pub(in crate::runner) fn to_trace(&self, record: &Record) -> Trace {
        let paths = record.services.iter().map(|service| self.legs(&service.measure));
        Trace {
            lanes: self.lanes(),
            spells: self.spells(),
            struck: self.struck(),
            requests: self.requests(record),
            steps: self.steps(),
            messages: self.messages(),
            paths: paths.collect(),
        }
    }

    fn lanes(&self) -> Vec<Lane> {
        let lane = |placed: &Placed| Lane {
            name: placed.name.clone(),
            role: placed.role.clone(),
            host: self.world.host_name(placed.host).to_string(),
            client: placed.load.is_some(),
        };
        self.population.all().iter().map(lane).collect()
    }

    fn spells(&self) -> Vec<Spell> {
        let mut spells = Spells::default();
        for turn in &self.turns {
            let lane = turn.process.index();
            match turn.life {
                Life::Started => spells.begin(lane, turn.at, (Part::Alive, State::Up)),
                Life::Stopped => spells.begin(lane, turn.at, (Part::Halted, State::Stopped)),
                Life::Resumed => spells.end(lane, turn.at, Part::Halted),
                Life::Exited(_) | Life::Killed => {
                    spells.end(lane, turn.at, Part::Halted);
                    spells.end(lane, turn.at, Part::Alive);
                }
            }
        }
        for entry in &self.history {
            let lane = entry.by.index();
            match Fact::read(&entry.note) {
                Some(Fact::RoleClaimed { resource, role, .. }) => {
                    let name = self.names.resources[resource.0 as usize].clone();
                    let state = State::Holds { role: role.name(), resource: name };
                    spells.begin(lane, entry.at, (Part::Holder(resource, role), state));
                }
                Some(Fact::RoleLost { resource, role, .. }) => {
                    spells.end(lane, entry.at, Part::Holder(resource, role));
                }
                Some(_) | None => {}
            }
        }
        spells.until(self.now())
    }

    fn struck(&self) -> Vec<Vec<usize>> {
        let lanes = |fate: &Fate| match fate {
            Fate::Struck { processes, hosts, .. } => {
                let on_hosts = hosts.iter().flat_map(|host| self.world.processes_on(*host));
                processes.iter().copied().chain(on_hosts).map(ProcessId::index).collect()
            }
            Fate::NeverStruck(_) => Vec::new(),
        };
        self.injuries.fates().iter().map(|injury| lanes(&injury.fate)).collect()
    }

    fn requests(&self, record: &Record) -> Vec<Request> {
        let mut requests: Vec<Request> = Vec::new();
        let mut open: OrdMap<(ServiceName, OpId), usize> = OrdMap::new();
        let place = |service: ServiceName| {
            let name = &self.names.services[service.0 as usize];
            record.services.iter().position(|one| one.name == *name)
        };
        for entry in &self.history {
            match Fact::read(&entry.note) {
                Some(Fact::Invoked { service, op, .. }) => {
                    let Some(of) = place(service) else { continue };
                    open.insert((service, op), requests.len());
                    let (lane, heard) = (entry.by.index(), Heard::Nothing);
                    let (invoked, ended) = (entry.at, self.now());
                    let is_refused = false;
                    requests.push(Request { lane, service: of, invoked, ended, heard, is_refused });
                }
                Some(Fact::Ended { service, op, outcome }) => {
                    let Some(request) = open.remove(&(service, op)) else { continue };
                    let request = &mut requests[request];
                    let noticeable = record.services[request.service].measure.noticeable;
                    request.ended = entry.at;
                    request.is_refused = outcome == Outcome::Refused;
                    request.heard = match outcome {
                        Outcome::Served | Outcome::Refused
                            if noticeable < entry.at.since(request.invoked) =>
                        {
                            Heard::Late
                        }
                        Outcome::Served | Outcome::Refused => Heard::InTime,
                        Outcome::Failed => Heard::Failed,
                        Outcome::Unknown => Heard::Nothing,
                    };
                }
                Some(_) | None => {}
            }
        }
        // What was just asked when the run ended is no failure: nobody had time to notice.
        requests.retain(|request| {
            let noticeable = record.services[request.service].measure.noticeable;
            let waited = request.ended.since(request.invoked);
            request.heard != Heard::Nothing || request.ended < self.now() || noticeable < waited
        });
        requests
    }

    fn steps(&self) -> Vec<Step> {
        let world = &self.world;
        let step = |(event, cause): (EventId, &Cause)| {
            let (kind, name) = match cause.what {
                What::Started => ("start", ""),
                What::Timer(tag) => ("timer", world.tag_name(cause.process, tag)),
                What::Message { interface, .. } => ("message", world.interface_name(interface)),
                What::Connected(_) => ("connection", "connected"),
                What::Connection(word) => ("connection", word),
                What::Disk(tag) => ("disk", world.tag_name(cause.process, tag)),
                What::Granted { resource, .. } => {
                    ("granted", world.resource_name(cause.process, resource))
                }
                What::Freed => ("freed", ""),
                What::Worked => ("work", ""),
                What::Flow => ("transfer", ""),
                What::Admin => ("command", ""),
                What::Fault => ("fault", ""),
            };
            let message = if let What::Message { kind, from, .. } = cause.what {
                Some((kind, from.index()))
            } else {
                None
            };
            let (lane, at) = (cause.process.index(), cause.at);
            Step { event, at, lane, kind, name, message, cause: cause.cause, gate: cause.gate }
        };
        world.causes().map(step).collect()
    }

    fn messages(&self) -> Vec<Message> {
        let message = |letter: &Letter| Message {
            from: letter.from.index(),
            to: letter.to.index(),
            interface: self.world.interface_name(letter.interface),
            kind: letter.kind,
            sent_in: letter.event,
            sent: letter.sent,
            read: letter.read,
        };
        self.world.letters().iter().map(message).collect()
    }

    fn legs(&self, measure: &ServiceMeasure) -> Vec<Leg> {
        let paths = Paths { world: &self.world, registry: &self.registry };
        let path = paths.of(measure).unwrap_or_default();
        let leg = |stretch: &Stretch| {
            let lane = stretch.process.index();
            let from_lane = if let What::Message { from, .. } = stretch.what
                && !stretch.after_gate
            {
                from.index()
            } else {
                lane
            };
            let (from, to, event) = (stretch.from, stretch.to, stretch.event);
            Leg { from_lane, lane, from, to, event, label: paths.label(stretch) }
        };
        path.stretches.iter().map(leg).collect()
    }
}
