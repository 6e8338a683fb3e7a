//! Cause: which event let which through, and the path that decided how long an outage lasted.
//!
//! Here: binding causes kept from onset on, and the walk back through it.
//! Never here: what a phase of a protocol is called (marks say so, systems register them).
//! Modelled on: critical-path analysis of program activity graphs (Yang and Miller 1988).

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
        let mut heard_last: OrdMap<ProcessId, ProcessId> = OrdMap::new();
        while let Some(cause) = self.get(at) {
            if cause.at <= onset {
                break;
            }
            if at <= gate {
                // Whoever opened it was not asked to, even if somebody has asked meanwhile.
                gate = EventId(0);
                questions.clear();
                heard_last.clear();
            }
            if let Some(reached) = questions.iter().position(|question| at <= *question) {
                questions.truncate(reached); // with whatever was asked for its sake
            }
            questions.extend(self.question_of(at, cause));
            let earlier = questions.iter().copied().fold(cause.cause, EventId::max);
            if let What::Message { from, .. } = cause.what {
                heard_last.entry(cause.process).or_insert(from);
            }
            // That somebody was reached again explains nothing, if nobody was waiting for it and
            // another one answered in the end.
            let reached = cause.reached().filter(|_| cause.gate <= cause.cause);
            let is_detour = reached.is_some_and(|(by, whom)| heard_last.get(&by) != Some(&whom));
            gate = if is_detour { gate } else { gate.max(cause.gate) };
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
        for (event, mark) in &self.marks {
            let Some(cause) = self.get(*event) else { continue };
            let visit = visits.get(&cause.process);
            if visit.is_some_and(|(first, last)| first <= event && event <= last) {
                let beside = stretches.binary_search_by_key(event, |one| one.event).is_err();
                passed.push(Passed { at: cause.at, mark: *mark, beside });
            }
        }
        passed
    }
}

impl CriticalPath {
    /// Cuts the path into phases at the marks that end one; `last` names the rest. A mark beside
    /// the path counts where none on it ends the same phase. Adjacent parts of one name are
    /// joined; together they are the time from onset to end exactly.
    pub fn phases(
        &self,
        ends: impl Fn(Mark) -> Option<&'static str>,
        last: &'static str,
    ) -> Vec<Phase> {
        let Some(end) = self.stretches.last().map(|stretch| stretch.to) else { return Vec::new() };
        let named = self.marks.iter().filter(|passed| passed.at <= end);
        let named = named.filter_map(|passed| Some((passed, ends(passed.mark)?)));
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
mod tests {
    use super::*;

    fn event(at_s: u64, cause: u64, gate: u64, what: What) -> Cause {
        Cause {
            at: SimTime::START + SimDuration::from_secs(at_s),
            process: ProcessId(0),
            what,
            cause: EventId(cause),
            gate: EventId(gate),
        }
    }

    /// 1 fault at 10; 2 a timer armed long ago detects at 12; 3 opens the gate at 15; 4 a client's
    /// back-off, armed before the fault, ends at 20; 5 its answer at 21 names the gate.
    #[test]
    fn the_path_leaves_a_blind_wait_at_the_gate_that_had_opened() {
        let (interface, from) = (InterfaceId(0), ProcessId(1));
        let message = What::Message { interface, kind: "ok", from, place: 0, conn: 0, turn: None };
        let mut causes = Causes::default();
        causes.start(EventId(1), SimTime::START, 5);
        for cause in [
            event(10, 0, 0, What::Fault),
            event(12, 0, 0, What::Timer(Tag::new(1))),
            event(15, 2, 0, What::Disk(Tag::new(2))),
            event(20, 0, 0, What::Timer(Tag::new(3))),
            event(21, 4, 3, message),
        ] {
            causes.record(cause);
        }
        let mark = Mark::named("detected");
        causes.mark(EventId(2), mark);
        let onset = SimTime::START + SimDuration::from_secs(10);
        let path = causes.critical_path(EventId(5), onset);
        let events: Vec<u64> = path.stretches.iter().map(|stretch| stretch.event.0).collect();
        assert_eq!(events, [2, 3, 4, 5]);
        assert!(path.stretches[2].after_gate && path.gap.is_none());
        let ends = |found: Mark| (found == mark).then_some("detection");
        let s = SimDuration::from_secs;
        assert_eq!(spans(&path, ends), [("detection", s(2)), ("rest", s(9))]);
    }

    /// 2 asks two others and goes on at 4 with the first answer, where the mark is; but its next
    /// question waits behind the slower one, whose answer at 6 decides.
    #[test]
    fn a_phase_ends_beside_the_path_where_a_slower_answer_decides() {
        let mut causes = Causes::default();
        causes.start(EventId(1), SimTime::START, 5);
        for cause in [
            event(1, 0, 0, What::Fault),
            event(2, 1, 0, What::Worked),
            event(4, 2, 0, What::Worked),
            at_server(event(5, 2, 0, What::Worked)),
            event(6, 4, 0, What::Worked),
        ] {
            causes.record(cause);
        }
        let mark = Mark::named("recovered");
        causes.mark(EventId(3), mark);
        let onset = SimTime::START + SimDuration::from_secs(1);
        let path = causes.critical_path(EventId(5), onset);
        let events: Vec<u64> = path.stretches.iter().map(|stretch| stretch.event.0).collect();
        assert_eq!(events, [2, 4, 5]);
        let ends = |found: Mark| (found == mark).then_some("recovery");
        let s = SimDuration::from_secs;
        assert_eq!(spans(&path, ends), [("recovery", s(3)), ("rest", s(2))]);
    }

    /// 2 is asked at 6, while it is at work on something that it began at 2 for somebody else; the
    /// answer waits for the end of that, but not even its beginning would have helped.
    #[test]
    fn before_its_question_nothing_explains_an_answer() {
        let events = walk(&[
            event(1, 0, 0, What::Fault),
            at_server(event(2, 0, 0, What::Started)),
            event(5, 1, 0, What::Timer(Tag::new(1))),
            at_server(event(6, 3, 0, message(0, Turn::Asks(7)))),
            event(9, 2, 0, message(0, Turn::Answers(7))),
        ]);
        assert_eq!(events, [3, 4, 5]);
    }

    /// The server gets ready from 2 to 8, and holds a question of 6 so long.
    #[test]
    fn a_question_that_waits_at_a_gate_does_not_explain_its_opening() {
        let events = walk(&[
            event(1, 0, 0, What::Fault),
            at_server(event(2, 0, 0, What::Started)),
            event(5, 1, 0, What::Timer(Tag::new(1))),
            at_server(event(6, 3, 0, message(0, Turn::Asks(7)))),
            at_server(event(8, 2, 0, What::Timer(Tag::new(2)))),
            event(9, 5, 5, message(0, Turn::Answers(7))),
        ]);
        assert_eq!(events, [2, 5, 6]);
    }

    /// Two threads ask, at 2 and at 6, and each calls its question 7.
    #[test]
    fn an_answer_is_to_the_question_of_its_own_connection() {
        let answered = |answer| {
            walk(&[
                event(1, 0, 0, What::Fault),
                at_server(event(2, 1, 0, message(0, Turn::Asks(7)))),
                event(5, 1, 0, What::Timer(Tag::new(1))),
                at_server(event(6, 3, 0, message(1, Turn::Asks(7)))),
                event(9, 2, 0, answer),
            ])
        };
        assert_eq!(answered(message(0, Turn::Answers(7))), [2, 5]);
        assert_eq!(answered(message(1, Turn::Answers(7))), [3, 4, 5]);
        assert_eq!(answered(message(2, Turn::CallsBack(7))), [3, 4, 5]);
    }

    fn at_server(event: Cause) -> Cause {
        Cause { process: ProcessId(1), ..event }
    }

    fn message(conn: u32, turn: Turn) -> What {
        let from = ProcessId(u32::from(!matches!(turn, Turn::Asks(_))));
        let (interface, turn) = (InterfaceId(0), Some(turn));
        What::Message { interface, kind: "", from, place: 0, conn, turn }
    }

    /// The path from the first of these to the last.
    fn walk(events: &[Cause]) -> Vec<u64> {
        let mut causes = Causes::default();
        causes.start(EventId(1), SimTime::START, events.len());
        events.iter().for_each(|cause| causes.record(*cause));
        let path = causes.critical_path(EventId(events.len() as u64), events[0].at);
        path.stretches.iter().map(|stretch| stretch.event.0).collect()
    }

    #[test]
    fn a_ring_that_overflows_still_has_the_paths_that_ended_before() {
        let mut causes = Causes::default();
        causes.start(EventId(1), SimTime::START, 2);
        for second in 1..=3 {
            causes.record(event(second, second - 1, 0, What::Worked));
        }
        let [kept, lost] = [2, 3].map(|end| causes.critical_path(EventId(end), SimTime::START));
        assert_eq!((kept.gap, kept.stretches.len()), (None, 2));
        assert_eq!((lost.gap, lost.stretches.len()), (Some(Unkept::End), 0));
    }

    fn spans(
        path: &CriticalPath,
        ends: impl Fn(Mark) -> Option<&'static str>,
    ) -> Vec<(&'static str, SimDuration)> {
        path.phases(ends, "rest").iter().map(|phase| (phase.name, phase.span)).collect()
    }
}
