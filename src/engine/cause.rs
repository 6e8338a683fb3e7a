//! Cause: which event let which through, and the path that decided how long an outage lasted.
//!
//! Here: binding causes kept from onset on, and the walk back through it.
//! Never here: what a phase of a protocol is called (marks say so, systems register them).
//! Modelled on: critical-path analysis of program activity graphs (Yang and Miller 1988).

use std::ops::{Range, RangeInclusive};

use super::id::{EventId, HostId, InterfaceId, ProcessId, ResourceId};
use super::log::Log;
use super::net::Between;
use super::process::{Mark, Tag, Turn};
use super::time::{SimDuration, SimTime};
use crate::collections::OrdMap;

/// What an event was.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    /// A process started.
    Started,
    /// A timer went off.
    Timer(Tag),
    /// A message arrived.
    Message {
        /// Which interface.
        interface: InterfaceId,
        /// Which kind, as the interface calls it.
        kind: &'static str,
        /// Who sent it.
        from: ProcessId,
        /// Its place at rest, the same from sending to arrival.
        place: u32,
        /// Its connection's number, the same at both ends.
        conn: u32,
        /// Whether it asked or answered.
        turn: Option<Turn>,
    },
    /// A connection to this one was made. Its gate is what last opened the way there, or the port.
    Connected(ProcessId),
    /// Another outcome of a connection.
    Connection(&'static str),
    /// A disk operation ended.
    Disk(Tag),
    /// A resource was granted.
    Granted {
        /// Which one of the process.
        resource: ResourceId,
        /// What the process calls it.
        tag: Tag,
        /// How long it had waited.
        waited: SimDuration,
    },
    /// The memory of a killed process was freed, and its sockets ended.
    Freed,
    /// Work was done, and the effects behind it happened.
    Worked,
    /// A flow got somewhere.
    Flow,
    /// An operator's command.
    Admin,
    /// A fault struck or was healed.
    Fault,
}

/// One event with what bound it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    /// When.
    pub at: SimTime,
    /// Where.
    pub process: ProcessId,
    /// What.
    pub what: What,
    /// The event that let it through.
    pub cause: EventId,
    /// The event that last opened the gate which the message names; 0 if it names none.
    pub gate: EventId,
}

impl Cause {
    /// Who reached whom, if it is a connection that was made or a question that came over one.
    const fn reached(&self) -> Option<(ProcessId, ProcessId)> {
        if let What::Connected(peer) = self.what {
            return Some((self.process, peer));
        }
        let What::Message { from, turn: Some(Turn::Asks(_)), .. } = self.what else { return None };
        Some((from, self.process))
    }
}

/// With whom each process deals in the end, as far as a walk has come back.
#[derive(Default)]
struct Partners {
    /// Whom, and in which event.
    heard_last: OrdMap<ProcessId, (ProcessId, EventId)>,
    /// The events while its last question was open.
    asked_last: OrdMap<ProcessId, RangeInclusive<u64>>,
    /// What let it reach one of those that it asked then.
    awaited: OrdMap<ProcessId, EventId>,
}

impl Partners {
    /// The gate that counts at the end of a stretch. That somebody was reached again explains
    /// nothing if another one answered in the end, unless it was asked then too, and the path was
    /// with the asker when the way opened: a controller polls its server, a writer its quorum.
    fn gate_of(&mut self, cause: &Cause, during: Range<EventId>, causes: &Causes) -> EventId {
        if let What::Message { from, turn, .. } = cause.what {
            self.heard_last.entry(cause.process).or_insert((from, during.end));
            if let Some(Turn::Asks(_)) = turn {
                let heard = self.heard_last.get(&from).map_or(during.end, |(_, event)| *event);
                self.asked_last.entry(from).or_insert(cause.cause.0..=heard.0);
            }
        }
        let reached = cause.reached().filter(|_| cause.gate <= cause.cause);
        let detour =
            reached.filter(|(by, whom)| self.heard_last.get(by).is_none_or(|last| last.0 != *whom));
        if let Some((by, _)) = detour
            && self.awaited.get(&by).copied().unwrap_or_default() < cause.gate
            && let Some(mut open) = self.asked_last.get(&by).cloned()
            && open.any(|event| causes.get(EventId(event)).and_then(Cause::reached) == detour)
        {
            self.awaited.insert(by, cause.gate);
        }
        let awaited = self.awaited.get(&cause.process).filter(|gate| during.contains(gate));
        detour.is_none().then_some(cause.gate).max(awaited.copied()).unwrap_or_default()
    }
}

/// Causes from the moment of recording on.
#[derive(Clone, Default)]
pub(super) struct Causes {
    recording: bool,
    since: SimTime,
    first: u64,
    most: usize,
    /// In the order of their events.
    kept: Log<Cause>,
    marks: Vec<(EventId, Mark)>,
    /// Marks that a reader of the history has laid afterwards.
    milestones: Vec<(EventId, Mark)>,
    /// Timers that were armed for the rest of a wait, and where that began.
    deadlines: OrdMap<EventId, EventId>,
    overflowed: bool,
    /// Whom each heal let meet again.
    heals: Vec<(EventId, Healed)>,
}

/// Who can meet again.
#[derive(Clone)]
pub(super) enum Healed {
    /// Those whom a cut had parted.
    Cut(Between<HostId>),
    /// This one and everybody.
    Host(HostId),
}

/// A stretch of the critical path: from one event to the event that it let through.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stretch {
    /// When it began.
    pub from: SimTime,
    /// When it ended.
    pub to: SimTime,
    /// The event at its end.
    pub event: EventId,
    /// Where that happened.
    pub process: ProcessId,
    /// What happened.
    pub what: What,
    /// The event only found a gate that had opened after the onset; this is the time since.
    pub after_gate: bool,
}

impl Stretch {
    /// How long it took.
    pub fn span(&self) -> SimDuration {
        self.to.since(self.from)
    }
}

/// A mark that was passed while the path led by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passed {
    /// When.
    pub at: SimTime,
    /// Which.
    pub mark: Mark,
    /// By a process that the path had left and came back to, not by an event on it: a slower
    /// answer decided.
    pub beside: bool,
}

/// A part of the path that ends at a mark.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Phase {
    /// What the mark ends.
    pub name: &'static str,
    /// How long it took.
    pub span: SimDuration,
    /// What it was spent on, in order of time.
    pub stretches: Vec<Stretch>,
}

/// The path from the onset to the event that ended an outage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CriticalPath {
    /// In order of time; each begins where the one before ended.
    pub stretches: Vec<Stretch>,
    /// In order of time.
    pub marks: Vec<Passed>,
    /// What of it lies outside what was kept.
    pub gap: Option<Unkept>,
}

/// The part of a path whose causes were not kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unkept {
    /// It began before they were.
    Onset,
    /// They had overflowed.
    End,
}

impl Causes {
    /// Keeps causes from the event `next` on, `most` at most, unless it does or has had too many.
    pub(super) fn start(&mut self, next: EventId, since: SimTime, most: usize) {
        if !self.recording && !self.overflowed {
            *self = Causes { recording: true, since, first: next.0, most, ..Causes::default() };
        }
    }

    /// Keeps no more; what is kept stays.
    pub(super) const fn end(&mut self) {
        self.recording = false;
    }

    pub(super) const fn recording(&self) -> bool {
        self.recording
    }

    #[inline(always)]
    pub(super) fn record(&mut self, cause: Cause) {
        if self.kept.len() < self.most {
            self.kept.push(cause);
        } else {
            (self.recording, self.overflowed) = (false, true);
        }
    }

    pub(super) fn mark(&mut self, event: EventId, mark: Mark) {
        if self.recording {
            self.marks.push((event, mark));
        }
    }

    pub(super) fn deadline(&mut self, event: EventId, began: EventId) {
        if self.recording && began < event {
            self.deadlines.insert(event, began);
        }
    }

    pub(super) fn milestone(&mut self, event: EventId, mark: Mark) {
        if self.get(event).is_some() {
            self.milestones.push((event, mark));
        }
    }

    pub(super) fn healed(&mut self, event: EventId, healed: Healed) {
        if self.recording {
            self.heals.push((event, healed));
        }
    }

    /// What last let two hosts meet again; 0: nothing had parted them.
    pub(super) fn healed_between(&self, [one, other]: [HostId; 2]) -> EventId {
        let parted = self.heals.iter().rfind(|(_, healed)| match healed {
            Healed::Cut(between) => between.covers(one, other) || between.covers(other, one),
            Healed::Host(host) => [one, other].contains(host),
        });
        parted.map_or(EventId(0), |(event, _)| *event)
    }

    /// Every event so far, in order.
    pub(super) fn all(&self) -> impl Iterator<Item = (EventId, &Cause)> {
        (self.first..).map(EventId).zip(self.kept.iter())
    }

    /// Every mark so far, in order.
    pub(super) fn marks(&self) -> &[(EventId, Mark)] {
        &self.marks
    }

    fn get(&self, event: EventId) -> Option<&Cause> {
        event.0.checked_sub(self.first).and_then(|at| self.kept.get(usize::try_from(at).ok()?))
    }

    /// Walks back from `end`, at each event to the latest of its cause, of the gates named so far
    /// and of the questions whose answers are on the path: what somebody did before it was asked
    /// explains nothing. Stops at `onset`.
    pub(super) fn critical_path(&self, end: EventId, onset: SimTime) -> CriticalPath {
        let is_early = onset < self.since || self.most == 0;
        let is_late = self.first + self.kept.len() as u64 <= end.0;
        let gap = is_early.then_some(Unkept::Onset).or(is_late.then_some(Unkept::End));
        let mut path = CriticalPath { gap, ..CriticalPath::default() };
        let mut at = end;
        let mut gate = EventId(0);
        let mut questions: Vec<EventId> = Vec::new(); // of answers passed, the innermost last
        let mut partners = Partners::default();
        while let Some(cause) = self.get(at) {
            if cause.at <= onset {
                break;
            }
            if at <= gate {
                // Whoever opened it was not asked to, even if somebody has asked meanwhile.
                gate = EventId(0);
                questions.clear();
                partners = Partners::default();
            }
            if let Some(reached) = questions.iter().position(|question| at <= *question) {
                questions.truncate(reached); // with whatever was asked for its sake
            }
            questions.extend(self.question_of(at, cause));
            let bound_by = self.deadlines.get(&at).copied().unwrap_or(cause.cause);
            let earlier = questions.iter().copied().fold(bound_by, EventId::max);
            gate = gate.max(partners.gate_of(cause, earlier..at, self));
            let next = if gate < at { earlier.max(gate) } else { earlier };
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
        path.marks = self.passed(&path.stretches);
        path
    }

    /// Where the question arrived that an event brought the answer to. Most answers come soon.
    fn question_of(&self, answer: EventId, cause: &Cause) -> Option<EventId> {
        let What::Message { interface, from, conn, turn: Some(turn), .. } = cause.what else {
            return None;
        };
        // Each thread of a pool has a connection, and counts its questions by itself.
        let (number, asked_over) = match turn {
            Turn::Asks(_) => return None,
            Turn::Answers(number) => (number, Some(conn)),
            Turn::CallsBack(number) => (number, None),
        };
        let is_question = |other: &Cause| {
            let What::Message { interface: spoken, from: by, conn, turn, .. } = other.what else {
                return false;
            };
            other.process == from
                && turn == Some(Turn::Asks(number))
                && (spoken, by) == (interface, cause.process)
                && asked_over.is_none_or(|over| over == conn)
        };
        let before = usize::try_from(answer.0 - self.first).ok()?;
        let found = (0..before).rev().find(|at| self.kept.get(*at).is_some_and(is_question))?;
        Some(EventId(self.first + found as u64))
    }

    /// The marks of the events on a path, and those of its processes while it was elsewhere.
    fn passed(&self, stretches: &[Stretch]) -> Vec<Passed> {
        let mut visits: OrdMap<ProcessId, (EventId, EventId)> = OrdMap::new();
        for stretch in stretches {
            let visit = visits.entry(stretch.process).or_insert((stretch.event, stretch.event));
            visit.1 = stretch.event;
        }
        let mut passed = Vec::new();
        for (event, mark) in self.milestones.iter().chain(&self.marks) {
            let Some(cause) = self.get(*event) else { continue };
            let visit = visits.get(&cause.process);
            if visit.is_some_and(|(first, last)| first <= event && event <= last) {
                let beside = stretches.binary_search_by_key(event, |one| one.event).is_err();
                passed.push(Passed { at: cause.at, mark: *mark, beside });
            }
        }
        passed.sort_by_key(|passed| passed.at); // stable: a milestone before a mark
        passed
    }
}

impl CriticalPath {
    /// Cuts the path into phases at the marks that end one; `last` names the rest. A mark beside
    /// the path counts where none on it ends the same phase; one behind its end names the phase
    /// that was under way. Adjacent parts of one name are joined; together they are the time from
    /// onset to end exactly.
    pub fn phases(
        &self,
        ends: impl Fn(Mark) -> Option<&'static str>,
        last: &'static str,
    ) -> Vec<Phase> {
        let Some(end) = self.stretches.last().map(|stretch| stretch.to) else { return Vec::new() };
        let named = self.marks.iter().filter_map(|passed| Some((passed, ends(passed.mark)?)));
        let named: Vec<(&Passed, &'static str)> = named.collect();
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
