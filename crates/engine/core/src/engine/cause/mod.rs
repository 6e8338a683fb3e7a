//! Records causal links between events and finds the critical path of an outage.
//!
//! Based on critical-path analysis of program activity graphs (Yang and Miller 1988). Phase names
//! come from the tracepoints that systems register.

mod records;
mod rows;

use std::ops::{Range, RangeInclusive};

use self::records::CauseRecords;
use super::id::{EventId, HostId, InterfaceId, ProcessId, ResourceId};
use super::network::net::Between;
use super::process::{RpcRole, Tag, Tracepoint};
use super::time::{SimDuration, SimTime};
use crate::collections::OrdMap;

/// The kind of a recorded event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind {
    /// A process started.
    Started,
    /// A timer fired.
    Timer(Tag),
    /// A message arrived.
    Message {
        interface: InterfaceId,
        /// The message kind, as named by the interface.
        kind: &'static str,
        from: ProcessId,
        /// The slab slot that holds the message from sending to delivery.
        place: u32,
        /// Its connection's number, the same at both ends.
        conn: u32,
        /// Whether the message is a request or a response.
        turn: Option<RpcRole>,
    },
    /// A connection to this process was established. Its gate is the event that last healed the
    /// path or opened the port.
    Connected(ProcessId),
    /// Any other connection event.
    Connection(&'static str),
    /// A disk operation ended.
    Disk(Tag),
    /// A resource was granted.
    Granted {
        resource: ResourceId,
        tag: Tag,
        /// Time spent queueing.
        waited: SimDuration,
    },
    /// A killed process's memory was freed and its sockets were closed.
    Freed,
    /// CPU work completed and its deferred effects were applied.
    Worked,
    /// A bulk transfer made progress.
    Flow,
    /// An operator's command.
    Admin,
    /// A fault was injected or healed.
    Fault,
}

/// An event and its causal dependencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    pub at: SimTime,
    pub process: ProcessId,
    pub what: EventKind,
    /// The event that enabled this one.
    pub cause: EventId,
    /// The event that last opened the gate which the message names; 0 if it names none.
    pub gate: EventId,
}

impl Cause {
    /// Returns (client, server) for an established connection or a delivered request.
    const fn reached(&self) -> Option<(ProcessId, ProcessId)> {
        if let EventKind::Connected(peer) = self.what {
            return Some((self.process, peer));
        }
        let EventKind::Message { from, turn: Some(RpcRole::Asks(_)), .. } = self.what else {
            return None;
        };
        Some((from, self.process))
    }
}

/// Each process's final peers, collected during the backward walk.
#[derive(Default)]
struct FinalPeers {
    /// The sender and event of the last message that each process received.
    last_received: OrdMap<ProcessId, (ProcessId, EventId)>,
    /// The range of events during which each process's last request was pending.
    last_request: OrdMap<ProcessId, RangeInclusive<u64>>,
    /// The gate that let each process reach a recipient of its last request.
    awaited: OrdMap<ProcessId, EventId>,
}

impl FinalPeers {
    /// Returns the gate that applies at the end of a segment.
    ///
    /// Reconnecting to a peer is irrelevant if a different peer gave the final response. The
    /// exception is a peer that also received the final request, when the path was at the requester
    /// as the gate opened: a controller polling its server, or a writer its quorum.
    fn gate_of(&mut self, cause: &Cause, during: Range<EventId>, causes: &Causes) -> EventId {
        if let EventKind::Message { from, turn, .. } = cause.what {
            self.last_received.entry(cause.process).or_insert((from, during.end));
            if let Some(RpcRole::Asks(_)) = turn {
                let received =
                    self.last_received.get(&from).map_or(during.end, |(_, event)| *event);
                self.last_request.entry(from).or_insert(cause.cause.0..=received.0);
            }
        }
        let reached = cause.reached().filter(|_| cause.gate <= cause.cause);
        let detour = reached.filter(|(client, server)| {
            self.last_received.get(client).is_none_or(|last| last.0 != *server)
        });
        if let Some((client, _)) = detour
            && self.awaited.get(&client).copied().unwrap_or_default() < cause.gate
            && let Some(mut open) = self.last_request.get(&client).cloned()
            && open.any(|event| causes.get(EventId(event)).and_then(|it| it.reached()) == detour)
        {
            self.awaited.insert(client, cause.gate);
        }
        let awaited = self.awaited.get(&cause.process).filter(|gate| during.contains(gate));
        detour.is_none().then_some(cause.gate).max(awaited.copied()).unwrap_or_default()
    }
}

/// The causal links recorded since recording started.
#[derive(Clone, Default)]
pub(super) struct Causes {
    recording: bool,
    since: SimTime,
    first: u64,
    capacity: usize,
    /// In event order.
    records: CauseRecords,
    tracepoints: Vec<(EventId, Tracepoint)>,
    /// Tracepoints added afterwards by history analysis.
    milestones: Vec<(EventId, Tracepoint)>,
    /// Maps a timer armed for the remainder of a wait to the event that began the wait.
    deadlines: OrdMap<EventId, EventId>,
    overflowed: bool,
    /// The hosts that each heal reconnected.
    heals: Vec<(EventId, Healed)>,
}

/// The connectivity that a heal restored.
#[derive(Clone)]
pub(super) enum Healed {
    /// Between the two sides of a partition.
    Cut(Between<HostId>),
    /// Between this host and all others.
    Host(HostId),
}

/// A segment of the critical path, from one event to the event that it enabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stretch {
    pub from: SimTime,
    pub to: SimTime,
    /// The event that ends the segment.
    pub event: EventId,
    /// The process that handled the event.
    pub process: ProcessId,
    pub what: EventKind,
    /// The segment starts at a gate that opened after the onset, and covers the delay until the
    /// event found it open.
    pub after_gate: bool,
}

impl Stretch {
    pub fn span(&self) -> SimDuration {
        self.to.since(self.from)
    }
}

/// A tracepoint hit on or alongside the critical path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TracepointHit {
    pub at: SimTime,
    pub mark: Tracepoint,
    /// The hit was off the path, in a process that the path left and returned to. This happens when
    /// a slower response determined the path.
    pub beside: bool,
}

/// A part of the critical path that ends at a tracepoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Phase {
    pub name: &'static str,
    pub span: SimDuration,
    /// The phase's segments in time order.
    pub stretches: Vec<Stretch>,
}

/// The path from the onset to the event that ended an outage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CriticalPath {
    /// Contiguous segments in time order.
    pub stretches: Vec<Stretch>,
    /// Tracepoint hits in time order.
    pub marks: Vec<TracepointHit>,
    /// The part of the path that was not recorded, if any.
    pub gap: Option<RecordingGap>,
}

/// The part of a path for which no causes were recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordingGap {
    /// The path began before recording started.
    Onset,
    /// Recording reached its limit before the path ended.
    End,
}

impl Causes {
    /// Records up to `capacity` causes, starting at event `next`. Does nothing while recording or
    /// after an overflow.
    pub(super) fn start(&mut self, next: EventId, since: SimTime, capacity: usize) {
        if !self.recording && !self.overflowed {
            *self = Causes { recording: true, since, first: next.0, capacity, ..Causes::default() };
        }
    }

    /// Stops recording and keeps the recorded causes.
    pub(super) const fn end(&mut self) {
        self.recording = false;
    }

    pub(super) const fn recording(&self) -> bool {
        self.recording
    }

    #[inline(always)]
    pub(super) fn record(&mut self, cause: Cause) {
        if self.records.len() < self.capacity {
            self.records.push(cause);
        } else {
            (self.recording, self.overflowed) = (false, true);
        }
    }

    pub(super) fn tracepoint(&mut self, event: EventId, tracepoint: Tracepoint) {
        if self.recording {
            self.tracepoints.push((event, tracepoint));
        }
    }

    pub(super) fn deadline(&mut self, event: EventId, began: EventId) {
        if self.recording && began < event {
            self.deadlines.insert(event, began);
        }
    }

    pub(super) fn milestone(&mut self, event: EventId, mark: Tracepoint) {
        if self.get(event).is_some() {
            self.milestones.push((event, mark));
        }
    }

    pub(super) fn healed(&mut self, event: EventId, healed: Healed) {
        if self.recording {
            self.heals.push((event, healed));
        }
    }

    /// Returns the last event that reconnected two hosts, or event 0 if there is none.
    pub(super) fn healed_between(&self, [first, other]: [HostId; 2]) -> EventId {
        let last_heal = self.heals.iter().rfind(|(_, healed)| match healed {
            Healed::Cut(between) => between.covers(first, other) || between.covers(other, first),
            Healed::Host(host) => [first, other].contains(host),
        });
        last_heal.map_or(EventId(0), |(event, _)| *event)
    }

    pub(super) fn all(&self) -> impl Iterator<Item = (EventId, &Cause)> {
        (self.first..).map(EventId).zip(self.records.iter())
    }

    pub(super) fn tracepoints(&self) -> &[(EventId, Tracepoint)] {
        &self.tracepoints
    }

    pub(super) const fn events(&self) -> Range<u64> {
        self.first..self.first + self.records.len() as u64
    }

    /// Stops recording permanently.
    pub(super) const fn close(&mut self) {
        (self.recording, self.overflowed) = (false, true);
    }

    pub(super) fn get(&self, event: EventId) -> Option<Cause> {
        event.0.checked_sub(self.first).and_then(|at| self.records.get(usize::try_from(at).ok()?))
    }

    /// Walks back from `end` to `onset`.
    ///
    /// Each step goes to the latest of the event's cause, the gates seen so far and the requests
    /// whose responses are on the path. What a server did before a request arrived cannot explain
    /// the response time.
    pub(super) fn critical_path(&self, end: EventId, onset: SimTime) -> CriticalPath {
        let is_early = onset < self.since || self.capacity == 0;
        let is_late = self.first + self.records.len() as u64 <= end.0;
        let gap = is_early.then_some(RecordingGap::Onset).or(is_late.then_some(RecordingGap::End));
        let mut path = CriticalPath { gap, ..CriticalPath::default() };
        let mut at = end;
        let mut gate = EventId(0);
        let mut requests: Vec<EventId> = Vec::new(); // innermost last
        let mut peers = FinalPeers::default();
        while let Some(cause) = &self.get(at) {
            if cause.at <= onset {
                break;
            }
            if at <= gate {
                // The gate opened independently of any requests that arrived meanwhile.
                gate = EventId(0);
                requests.clear();
                peers = FinalPeers::default();
            }
            if let Some(reached) = requests.iter().position(|request| at <= *request) {
                requests.truncate(reached); // also drops nested requests
            }
            requests.extend(self.request_of(at, cause));
            let bound_by = self.deadlines.get(&at).copied().unwrap_or(cause.cause);
            let earlier = requests.iter().copied().fold(bound_by, EventId::max);
            gate = gate.max(peers.gate_of(cause, earlier..at, self));
            let next = if gate < at { earlier.max(gate) } else { earlier };
            // A replayed ping is numbered after events that happened later than it.
            let is_later = self.get(next).is_some_and(|other| cause.at < other.at);
            let next = if is_later { cause.cause } else { next };
            let from = self.get(next).map_or(onset, |earlier| earlier.at.max(onset));
            path.stretches.push(Stretch {
                from,
                to: cause.at,
                event: at,
                process: cause.process,
                what: cause.what,
                after_gate: earlier < next && onset < from,
            });
            at = next;
        }
        path.stretches.reverse();
        path.marks = self.tracepoint_hits(&path.stretches);
        path
    }

    /// Finds the arrival of the request that `response` belongs to. Searches backwards, because
    /// most responses follow quickly.
    fn request_of(&self, response: EventId, cause: &Cause) -> Option<EventId> {
        let EventKind::Message { interface, from, conn, turn: Some(turn), .. } = cause.what else {
            return None;
        };
        // Each pool thread has its own connection and its own request numbers.
        let (number, request_conn) = match turn {
            RpcRole::Asks(_) => return None,
            RpcRole::Answers(number) => (number, Some(conn)),
            RpcRole::CallsBack(number) => (number, None),
        };
        let is_request = |other: Cause| {
            let EventKind::Message {
                interface: request_interface, from: client, conn, turn, ..
            } = other.what
            else {
                return false;
            };
            turn == Some(RpcRole::Asks(number))
                && (request_interface, client) == (interface, cause.process)
                && request_conn.is_none_or(|over| over == conn)
        };
        let before = usize::try_from(response.0 - self.first).ok()?;
        let found = (0..before)
            .rev()
            .find(|at| self.records.get_if_of(from, *at).is_some_and(is_request))?;
        Some(EventId(self.first + found as u64))
    }

    /// Returns the tracepoints hit on the path, and by its processes while the path was elsewhere.
    fn tracepoint_hits(&self, stretches: &[Stretch]) -> Vec<TracepointHit> {
        let mut visits: OrdMap<ProcessId, (EventId, EventId)> = OrdMap::new();
        for stretch in stretches {
            let visit = visits.entry(stretch.process).or_insert((stretch.event, stretch.event));
            visit.1 = stretch.event;
        }
        let mut tracepoint_hits = Vec::new();
        for (event, mark) in self.milestones.iter().chain(&self.tracepoints) {
            let Some(cause) = self.get(*event) else { continue };
            let visit = visits.get(&cause.process);
            if visit.is_some_and(|(first, last)| first <= event && event <= last) {
                let beside =
                    stretches.binary_search_by_key(event, |stretch| stretch.event).is_err();
                tracepoint_hits.push(TracepointHit { at: cause.at, mark: *mark, beside });
            }
        }
        tracepoint_hits.sort_by_key(|hit| hit.at); // stable: milestones stay first
        tracepoint_hits
    }
}

impl CriticalPath {
    /// Splits the path at the tracepoints for which `ends` returns a phase name. `last` names the
    /// remainder.
    ///
    /// An off-path tracepoint counts only if none on the path ends the same phase. One after the
    /// end of the path names the phase then in progress. Adjacent phases with the same name are
    /// merged. The durations sum exactly to the length of the path.
    pub fn phases(
        &self,
        ends: impl Fn(Tracepoint) -> Option<&'static str>,
        last: &'static str,
    ) -> Vec<Phase> {
        let Some(end) = self.stretches.last().map(|stretch| stretch.to) else { return Vec::new() };
        let named = self.marks.iter().filter_map(|passed| Some((passed, ends(passed.mark)?)));
        let named: Vec<(&TracepointHit, &'static str)> = named.collect();
        let on_path = |name| named.iter().any(|(passed, other)| !passed.beside && other == name);
        let cuts = named.iter().filter(|(passed, name)| !passed.beside || !on_path(name));
        let cuts = cuts.map(|(passed, name)| (passed.at, *name));

        let mut phases: Vec<Phase> = Vec::new();
        let mut add = |name, stretch: Stretch| match phases.last_mut() {
            Some(phase) if phase.name == name => {
                phase.span += stretch.span();
                phase.stretches.push(stretch);
            }
            Some(_) | None => {
                phases.push(Phase { name, span: stretch.span(), stretches: vec![stretch] });
            }
        };
        let mut cuts = cuts.chain([(end, last)]).peekable();
        for stretch in self.stretches.iter().filter(|stretch| stretch.from < stretch.to) {
            let mut from = stretch.from;
            while let Some((at, name)) = cuts.peek().copied() {
                if from < at {
                    let to = stretch.to.min(at);
                    add(name, Stretch { from, to, ..*stretch });
                    from = to;
                }
                if from == stretch.to {
                    break;
                }
                cuts.next();
            }
        }
        phases
    }
}

#[cfg(test)]
mod tests;
