//! Builds a `Trace` from a traced session.

use hadr_core::collections::OrdMap;
use hadr_core::engine::cause::{EventKind, Stretch};
use hadr_core::engine::core::Lifecycle;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::engine::trace::TracedMessage;
use hadr_core::history::{HistoryEvent, OpId, Outcome, ResourceName, Role, ServiceName};
use hadr_core::model::Placed;
use hadr_faults::InjectionOutcome;

use super::{
    Lane, Message, PathSegment, Request, RequestResult, State, StateInterval, Step, Trace,
};
use crate::critical_path::PathAnalyser;
use crate::record::{Record, ServiceMeasure};
use crate::session::Session;

/// A process has at most one open interval of each kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum IntervalKind {
    Alive,
    Halted,
    Holder(ResourceName, Role),
}

/// Open and closed state intervals.
#[derive(Default)]
struct Intervals {
    intervals: Vec<StateInterval>,
    open: OrdMap<(usize, IntervalKind), usize>,
}

impl Intervals {
    fn begin(&mut self, lane: usize, at: SimTime, what: (IntervalKind, State)) {
        let (kind, state) = what;
        self.end(lane, at, kind);
        self.open.insert((lane, kind), self.intervals.len());
        self.intervals.push(StateInterval { lane, from: at, to: SimTime::NEVER, state });
    }

    fn end(&mut self, lane: usize, at: SimTime, kind: IntervalKind) {
        if let Some(interval) = self.open.remove(&(lane, kind)) {
            self.intervals[interval].to = at;
        }
    }

    fn until(mut self, end: SimTime) -> Vec<StateInterval> {
        for interval in &mut self.intervals {
            interval.to = interval.to.min(end);
        }
        self.intervals.sort_by_key(|interval| interval.from);
        self.intervals
    }
}

impl Session {
    /// Builds the trace so far. `record` must be from the same run.
    pub(crate) fn to_trace(&self, record: &Record, steps: Vec<Step>) -> Trace {
        let paths = record.services.iter().map(|service| self.path_segments(&service.measure));
        Trace {
            lanes: self.lanes(),
            spells: self.intervals(),
            struck: self.affected_lanes(),
            requests: self.requests(record),
            steps,
            messages: self.messages(),
            paths: paths.collect(),
            details: self.details(),
        }
    }

    pub(super) fn lanes(&self) -> Vec<Lane> {
        let lane = |placed: &Placed| Lane {
            name: placed.name.clone(),
            role: placed.role.clone(),
            host: self.world.host_name(placed.host).to_string(),
            client: placed.load.is_some(),
        };
        self.population.all().iter().map(lane).collect()
    }

    fn intervals(&self) -> Vec<StateInterval> {
        let mut intervals = Intervals::default();
        for transition in &self.transitions {
            let lane = transition.process.index();
            match transition.life {
                Lifecycle::Started => {
                    intervals.begin(lane, transition.at, (IntervalKind::Alive, State::Up))
                }
                Lifecycle::Stopped => {
                    intervals.begin(lane, transition.at, (IntervalKind::Halted, State::Stopped))
                }
                Lifecycle::Resumed => intervals.end(lane, transition.at, IntervalKind::Halted),
                Lifecycle::Exited(_) | Lifecycle::Killed => {
                    intervals.end(lane, transition.at, IntervalKind::Halted);
                    intervals.end(lane, transition.at, IntervalKind::Alive);
                }
            }
        }
        for entry in self.history.iter() {
            let lane = entry.by.index();
            match HistoryEvent::read(&entry.note) {
                Some(HistoryEvent::RoleClaimed { resource, role, .. }) => {
                    let name = self.names.resources[resource.0 as usize].clone();
                    let state = State::Holds { role: role.name(), resource: name };
                    intervals.begin(lane, entry.at, (IntervalKind::Holder(resource, role), state));
                }
                Some(HistoryEvent::RoleLost { resource, role, .. }) => {
                    intervals.end(lane, entry.at, IntervalKind::Holder(resource, role));
                }
                Some(_) | None => {}
            }
        }
        intervals.until(self.now())
    }

    pub(super) fn affected_lanes(&self) -> Vec<Vec<usize>> {
        let lanes = |outcome: &InjectionOutcome| match outcome {
            InjectionOutcome::Struck { processes, hosts, .. } => {
                let on_hosts = hosts.iter().flat_map(|host| self.world.processes_on(*host));
                processes.iter().copied().chain(on_hosts).map(ProcessId::index).collect()
            }
            InjectionOutcome::NeverStruck(_) => Vec::new(),
        };
        self.injector.outcomes().iter().map(|injection| lanes(&injection.fate)).collect()
    }

    fn requests(&self, record: &Record) -> Vec<Request> {
        let mut requests: Vec<Request> = Vec::new();
        let mut open: OrdMap<(ServiceName, OpId), usize> = OrdMap::new();
        let index_of = |service: ServiceName| {
            let name = &self.names.services[service.0 as usize];
            record.services.iter().position(|service| service.name == *name)
        };
        for entry in self.history.iter() {
            match HistoryEvent::read(&entry.note) {
                Some(HistoryEvent::Invoked { service, op, .. }) => {
                    let Some(index) = index_of(service) else { continue };
                    open.insert((service, op), requests.len());
                    let (lane, heard) = (entry.by.index(), RequestResult::Nothing);
                    let (invoked, ended) = (entry.at, self.now());
                    let is_refused = false;
                    requests.push(Request {
                        lane,
                        service: index,
                        invoked,
                        ended,
                        heard,
                        is_refused,
                    });
                }
                Some(HistoryEvent::Ended { service, op, outcome }) => {
                    let Some(request) = open.remove(&(service, op)) else { continue };
                    let request = &mut requests[request];
                    let threshold = record.services[request.service].measure.outage_threshold;
                    request.ended = entry.at;
                    request.is_refused = outcome == Outcome::Refused;
                    request.heard = match outcome {
                        Outcome::Served | Outcome::Refused
                            if threshold < entry.at.since(request.invoked) =>
                        {
                            RequestResult::Late
                        }
                        Outcome::Served | Outcome::Refused => RequestResult::InTime,
                        Outcome::Failed => RequestResult::Failed,
                        Outcome::Unknown => RequestResult::Nothing,
                    };
                }
                Some(_) | None => {}
            }
        }
        // Drop requests that were in flight at the end and still within the latency threshold.
        requests.retain(|request| {
            let threshold = record.services[request.service].measure.outage_threshold;
            let waited = request.ended.since(request.invoked);
            request.heard != RequestResult::Nothing
                || request.ended < self.now()
                || threshold < waited
        });
        requests
    }

    pub(crate) fn steps(&self) -> impl Iterator<Item = Step> {
        self.world.recorded_events().filter_map(|event| self.step(EventId(event)))
    }

    pub(super) fn step(&self, event: EventId) -> Option<Step> {
        let world = &self.world;
        world.cause_of(event).map(|cause| {
            let (kind, name) = match cause.what {
                EventKind::Started => ("start", ""),
                EventKind::Timer(tag) => ("timer", world.tag_name(cause.process, tag)),
                EventKind::Message { interface, .. } => {
                    ("message", world.interface_name(interface))
                }
                EventKind::Connected(_) => ("connection", "connected"),
                EventKind::Connection(label) => ("connection", label),
                EventKind::Disk(tag) => ("disk", world.tag_name(cause.process, tag)),
                EventKind::Granted { resource, .. } => {
                    ("granted", world.resource_name(cause.process, resource))
                }
                EventKind::Freed => ("freed", ""),
                EventKind::Worked => ("work", ""),
                EventKind::Flow => ("transfer", ""),
                EventKind::Admin => ("command", ""),
                EventKind::Fault => ("fault", ""),
            };
            let message = if let EventKind::Message { kind, from, .. } = cause.what {
                Some((kind, from.index()))
            } else {
                None
            };
            let (lane, at) = (cause.process.index(), cause.at);
            Step { event, at, lane, kind, name, message, cause: cause.cause, gate: cause.gate }
        })
    }

    fn messages(&self) -> Vec<Message> {
        let message = |(ordinal, traced): (usize, &TracedMessage)| Message {
            ordinal,
            from: traced.from.index(),
            to: traced.to.index(),
            interface: self.world.interface_name(traced.interface),
            kind: traced.kind,
            sent_in: traced.event,
            sent: traced.sent,
            read: traced.read,
        };
        self.world.traced_messages().iter().enumerate().map(message).collect()
    }

    fn path_segments(&self, measure: &ServiceMeasure) -> Vec<PathSegment> {
        let paths = PathAnalyser { world: &self.world, registry: &self.registry };
        let path = paths.worst_outage_path(measure).unwrap_or_default();
        let segment = |stretch: &Stretch| {
            let lane = stretch.process.index();
            let from_lane = if let EventKind::Message { from, .. } = stretch.what
                && !stretch.after_gate
            {
                from.index()
            } else {
                lane
            };
            let (from, to, event) = (stretch.from, stretch.to, stretch.event);
            PathSegment { from_lane, lane, from, to, event, label: paths.label(stretch) }
        };
        path.stretches.iter().map(segment).collect()
    }
}
