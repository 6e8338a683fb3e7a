//! Tests of the critical-path walk on synthetic events.

use super::*;

fn event(at_s: u64, cause: u64, gate: u64, what: EventKind) -> Cause {
    Cause {
        at: SimTime::START + SimDuration::from_secs(at_s),
        process: ProcessId(0),
        what,
        cause: EventId(cause),
        gate: EventId(gate),
    }
}

/// Event 1 is a fault at 10 s. Event 2, an old timer, detects it at 12 s. Event 3 opens the gate at
/// 15 s. Event 4 ends a client backoff, begun before the fault, at 20 s. Event 5 is the response at
/// 21 s, which names the gate.
#[test]
fn path_leaves_backoff_at_opened_gate() {
    let (interface, from) = (InterfaceId(0), ProcessId(1));
    let message = EventKind::Message { interface, kind: "ok", from, place: 0, conn: 0, turn: None };
    let mut causes = Causes::default();
    causes.start(EventId(1), SimTime::START, 5);
    for cause in [
        event(10, 0, 0, EventKind::Fault),
        event(12, 0, 0, EventKind::Timer(Tag::new(1))),
        event(15, 2, 0, EventKind::Disk(Tag::new(2))),
        event(20, 0, 0, EventKind::Timer(Tag::new(3))),
        event(21, 4, 3, message),
    ] {
        causes.record(cause);
    }
    let tracepoint = Tracepoint::named("detected");
    causes.tracepoint(EventId(2), tracepoint);
    let onset = SimTime::START + SimDuration::from_secs(10);
    let path = causes.critical_path(EventId(5), onset);
    let events: Vec<u64> = path.stretches.iter().map(|stretch| stretch.event.0).collect();
    assert_eq!(events, [2, 3, 4, 5]);
    assert!(path.stretches[2].after_gate && path.gap.is_none());
    let ends = |found: Tracepoint| (found == tracepoint).then_some("detection");
    let s = SimDuration::from_secs;
    assert_eq!(spans(&path, ends), [("detection", s(2)), ("rest", s(9))]);
}

/// Event 2 sends two requests. The first response hits the tracepoint at 4 s, but the next request
/// queues behind the slower response, which determines the path at 6 s.
#[test]
fn off_path_tracepoint_ends_phase() {
    let mut causes = Causes::default();
    causes.start(EventId(1), SimTime::START, 5);
    for cause in [
        event(1, 0, 0, EventKind::Fault),
        event(2, 1, 0, EventKind::Worked),
        event(4, 2, 0, EventKind::Worked),
        at_server(event(5, 2, 0, EventKind::Worked)),
        event(6, 4, 0, EventKind::Worked),
    ] {
        causes.record(cause);
    }
    let tracepoint = Tracepoint::named("recovered");
    causes.tracepoint(EventId(3), tracepoint);
    let onset = SimTime::START + SimDuration::from_secs(1);
    let path = causes.critical_path(EventId(5), onset);
    let events: Vec<u64> = path.stretches.iter().map(|stretch| stretch.event.0).collect();
    assert_eq!(events, [2, 4, 5]);
    let ends = |found: Tracepoint| (found == tracepoint).then_some("recovery");
    let s = SimDuration::from_secs;
    assert_eq!(spans(&path, ends), [("recovery", s(3)), ("rest", s(2))]);
}

/// A request arrives at 6 s and waits for unrelated work that began at 2 s. The start of that work
/// is not on the path.
#[test]
fn path_ignores_work_before_request() {
    let events = walk(&[
        event(1, 0, 0, EventKind::Fault),
        at_server(event(2, 0, 0, EventKind::Started)),
        event(5, 1, 0, EventKind::Timer(Tag::new(1))),
        at_server(event(6, 3, 0, message(0, RpcRole::Asks(7)))),
        event(9, 2, 0, message(0, RpcRole::Answers(7))),
    ]);
    assert_eq!(events, [3, 4, 5]);
}

/// The server starts up from 2 s to 8 s and holds a request from 6 s until then.
#[test]
fn path_skips_request_waiting_at_gate() {
    let events = walk(&[
        event(1, 0, 0, EventKind::Fault),
        at_server(event(2, 0, 0, EventKind::Started)),
        event(5, 1, 0, EventKind::Timer(Tag::new(1))),
        at_server(event(6, 3, 0, message(0, RpcRole::Asks(7)))),
        at_server(event(8, 2, 0, EventKind::Timer(Tag::new(2)))),
        event(9, 5, 5, message(0, RpcRole::Answers(7))),
    ]);
    assert_eq!(events, [2, 5, 6]);
}

/// Two threads send requests at 2 s and 6 s, both numbered 7.
#[test]
fn matches_response_to_request_by_connection() {
    let answered = |response| {
        walk(&[
            event(1, 0, 0, EventKind::Fault),
            at_server(event(2, 1, 0, message(0, RpcRole::Asks(7)))),
            event(5, 1, 0, EventKind::Timer(Tag::new(1))),
            at_server(event(6, 3, 0, message(1, RpcRole::Asks(7)))),
            event(9, 2, 0, response),
        ])
    };
    assert_eq!(answered(message(0, RpcRole::Answers(7))), [2, 5]);
    assert_eq!(answered(message(1, RpcRole::Answers(7))), [3, 4, 5]);
    assert_eq!(answered(message(2, RpcRole::CallsBack(7))), [3, 4, 5]);
}

/// A server's port opens at 5 s and a wait ends at 6 s. The client then connects, receives a
/// message from a third process and sends its request.
#[test]
fn opened_port_gates_only_its_clients() {
    let (interface, from) = (InterfaceId(0), ProcessId(2));
    let third = EventKind::Message { interface, kind: "", from, place: 0, conn: 1, turn: None };
    let walked = |waiter, recipient| {
        walk(&[
            event(1, 0, 0, EventKind::Fault),
            at_server(event(5, 0, 0, EventKind::Started)),
            Cause { process: ProcessId(waiter), ..event(6, 1, 0, EventKind::Timer(Tag::new(1))) },
            event(7, 3, 2, EventKind::Connected(ProcessId(1))),
            event(8, 4, 0, third),
            Cause { process: ProcessId(recipient), ..event(9, 5, 0, message(0, RpcRole::Asks(7))) },
        ])
    };
    assert_eq!(walked(0, 1), [2, 3, 4, 5, 6]);
    assert_eq!(walked(2, 1), [3, 4, 5, 6]);
    assert_eq!(walked(0, 2), [3, 4, 5, 6]);
}

#[test]
fn truncated_path_ends_in_current_phase() {
    let mut causes = Causes::default();
    causes.start(EventId(1), SimTime::START, 4);
    for (cause, at_s) in (0..).zip([2, 5, 6, 10]) {
        causes.record(event(at_s, cause, 0, EventKind::Worked));
    }
    causes.tracepoint(EventId(1), Tracepoint::named("first"));
    causes.milestone(EventId(3), Tracepoint::named("second"));
    let ends = |tracepoint| {
        ["first", "second"].into_iter().find(|name| Tracepoint::named(name) == tracepoint)
    };
    let mut path = causes.critical_path(EventId(4), SimTime::START);
    let s = SimDuration::from_secs;
    assert_eq!(spans(&path, ends), [("first", s(2)), ("second", s(4)), ("rest", s(4))]);
    path.stretches.truncate(2);
    assert_eq!(spans(&path, ends), [("first", s(2)), ("second", s(3))]);
}

/// One quorum member's port opens at 5 s, but another responds first to the last request.
#[test]
fn path_includes_slower_quorum_member() {
    let events = walk(&[
        event(1, 0, 0, EventKind::Fault),
        Cause { process: ProcessId(2), ..event(5, 0, 0, EventKind::Started) },
        event(6, 1, 0, EventKind::Timer(Tag::new(1))),
        event(7, 3, 2, EventKind::Connected(ProcessId(2))),
        event(8, 4, 0, EventKind::Worked),
        at_server(event(9, 5, 0, message(0, RpcRole::Asks(7)))),
        Cause { process: ProcessId(2), ..event(10, 5, 0, message(1, RpcRole::Asks(7))) },
        event(11, 6, 0, message(0, RpcRole::Answers(7))),
    ]);
    assert_eq!(events, [2, 3, 4, 5, 6, 8]);
}

fn at_server(event: Cause) -> Cause {
    Cause { process: ProcessId(1), ..event }
}

fn message(conn: u32, turn: RpcRole) -> EventKind {
    let from = ProcessId(u32::from(!matches!(turn, RpcRole::Asks(_))));
    let (interface, turn) = (InterfaceId(0), Some(turn));
    EventKind::Message { interface, kind: "", from, place: 0, conn, turn }
}

/// Returns the critical path from the first event to the last.
fn walk(events: &[Cause]) -> Vec<u64> {
    let mut causes = Causes::default();
    causes.start(EventId(1), SimTime::START, events.len());
    events.iter().for_each(|cause| causes.record(*cause));
    let path = causes.critical_path(EventId(events.len() as u64), events[0].at);
    path.stretches.iter().map(|stretch| stretch.event.0).collect()
}

#[test]
fn overflow_keeps_earlier_paths() {
    let mut causes = Causes::default();
    causes.start(EventId(1), SimTime::START, 2);
    for second in 1..=3 {
        causes.record(event(second, second - 1, 0, EventKind::Worked));
    }
    let [kept, lost] = [2, 3].map(|end| causes.critical_path(EventId(end), SimTime::START));
    assert_eq!((kept.gap, kept.stretches.len()), (None, 2));
    assert_eq!((lost.gap, lost.stretches.len()), (Some(RecordingGap::End), 0));
}

fn spans(
    path: &CriticalPath,
    ends: impl Fn(Tracepoint) -> Option<&'static str>,
) -> Vec<(&'static str, SimDuration)> {
    path.phases(ends, "rest").iter().map(|phase| (phase.name, phase.span)).collect()
}
