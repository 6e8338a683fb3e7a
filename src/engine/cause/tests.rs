//! Tests: the walk, on causes that are written by hand.
//!
//! Here: gates, questions, marks, a ring that overflows.
//! Never here: a world.
//! Modelled on: DESIGN 3.6.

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

/// A server's port opens at 5. A wait ends at 6, the server is reached, a third one is heard,
/// and the server is asked.
#[test]
fn a_port_that_opens_explains_only_the_wait_of_who_then_reaches_and_asks_it() {
    let (interface, from) = (InterfaceId(0), ProcessId(2));
    let third = What::Message { interface, kind: "", from, place: 0, conn: 1, turn: None };
    let walked = |waits, asked| {
        walk(&[
            event(1, 0, 0, What::Fault),
            at_server(event(5, 0, 0, What::Started)),
            Cause { process: ProcessId(waits), ..event(6, 1, 0, What::Timer(Tag::new(1))) },
            event(7, 3, 2, What::Connected(ProcessId(1))),
            event(8, 4, 0, third),
            Cause { process: ProcessId(asked), ..event(9, 5, 0, message(0, Turn::Asks(7))) },
        ])
    };
    assert_eq!(walked(0, 1), [2, 3, 4, 5, 6]);
    assert_eq!(walked(2, 1), [3, 4, 5, 6]);
    assert_eq!(walked(0, 2), [3, 4, 5, 6]);
}

#[test]
fn a_path_that_is_cut_short_ends_in_the_phase_that_was_under_way() {
    let mut causes = Causes::default();
    causes.start(EventId(1), SimTime::START, 4);
    for (cause, at_s) in (0..).zip([2, 5, 6, 10]) {
        causes.record(event(at_s, cause, 0, What::Worked));
    }
    causes.mark(EventId(1), Mark::named("first"));
    causes.milestone(EventId(3), Mark::named("second"));
    let ends = |mark| ["first", "second"].into_iter().find(|name| Mark::named(name) == mark);
    let mut path = causes.critical_path(EventId(4), SimTime::START);
    let s = SimDuration::from_secs;
    assert_eq!(spans(&path, ends), [("first", s(2)), ("second", s(4)), ("rest", s(4))]);
    path.stretches.truncate(2);
    assert_eq!(spans(&path, ends), [("first", s(2)), ("second", s(3))]);
}

/// The port of one of a quorum opens at 5; to the last question another one's answer comes first.
#[test]
fn who_is_asked_beside_the_one_that_answers_was_waited_for() {
    let events = walk(&[
        event(1, 0, 0, What::Fault),
        Cause { process: ProcessId(2), ..event(5, 0, 0, What::Started) },
        event(6, 1, 0, What::Timer(Tag::new(1))),
        event(7, 3, 2, What::Connected(ProcessId(2))),
        event(8, 4, 0, What::Worked),
        at_server(event(9, 5, 0, message(0, Turn::Asks(7)))),
        Cause { process: ProcessId(2), ..event(10, 5, 0, message(1, Turn::Asks(7))) },
        event(11, 6, 0, message(0, Turn::Answers(7))),
    ]);
    assert_eq!(events, [2, 3, 4, 5, 6, 8]);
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
