//! A small text notation for test histories.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{
    ContentHash, HistoryEvent, ObjectName, OpId, Outcome, Position, ResourceName, Role,
    ServiceName, SessionName, Term,
};

use crate::{Names, Oracle};

const LOG: ResourceName = ResourceName(0);
const SERVICE: ServiceName = ServiceName(0);

/// Returns the properties that `history` violates.
///
/// Statements are separated by semicolons and occur one second apart. Each is a process, an action
/// and its arguments. Log positions are written `term.index`.
pub(super) fn violated(history: &str) -> OrdSet<&'static str> {
    let mut oracle = Oracle::new(Names::default());
    let (mut at, mut event) = (SimTime::START, 0);
    let mut terms = OrdMap::new();
    for statement in history.split(';') {
        at = at + SimDuration::from_secs(1);
        let tokens: Vec<&str> = statement.split_whitespace().collect();
        let [actor, rest @ ..] = &tokens[..] else { panic!("empty statement in {history}") };
        let by = actor
            .trim_start_matches(char::is_alphabetic)
            .parse()
            .map_or(ProcessId::NONE, ProcessId);
        for decoded in parse_events(rest, terms.entry(by).or_default()) {
            event += 1;
            oracle.observe(
                &Stamped { at, by, event: EventId(event), note: decoded.into() },
                &decoded,
            );
        }
    }
    let long_after = at + SimDuration::from_secs(3_600);
    oracle.finish(long_after).0.into_iter().map(|violation| violation.property).collect()
}

fn parse_position(text: &str) -> Position {
    let (term, number) = text.split_once('.').expect("a term and a number");
    let [term, number] = [term, number].map(|half| half.parse::<u64>().expect("a number"));
    Position(term << 32 | number)
}

/// Hashes a symbolic value.
fn content(symbol: &str) -> ContentHash {
    ContentHash(symbol.bytes().map(u64::from).sum())
}

fn parse_events(tokens: &[&str], term: &mut Term) -> Vec<HistoryEvent> {
    let resource = LOG;
    match *tokens {
        ["leads", new, "from", last] => {
            *term = Term(new.parse().expect("a term"));
            let (term, position) = (*term, parse_position(last));
            vec![
                HistoryEvent::TermBegun { resource, term },
                HistoryEvent::RoleClaimed { resource, role: Role::Leader, term },
                HistoryEvent::Truncated { resource, position },
            ]
        }
        ["follows", new, "from", last] => {
            *term = Term(new.parse().expect("a term"));
            let restored = HistoryEvent::Restored { resource, position: parse_position(last) };
            vec![
                restored,
                HistoryEvent::RoleClaimed { resource, role: Role::Follower, term: *term },
            ]
        }
        ["promises", new] => {
            vec![HistoryEvent::Promised { resource, term: Term(new.parse().expect("a term")) }]
        }
        ["looks"] => [Role::Leader, Role::Follower]
            .map(|role| HistoryEvent::RoleLost { resource, role, term: *term })
            .to_vec(),
        ["acknowledges", at, value] => {
            let (term, position, content) = (*term, parse_position(at), content(value));
            vec![HistoryEvent::Acknowledged { resource, term, position, content }]
        }
        ["applies", at, value] => {
            let (term, position, content) = (*term, parse_position(at), content(value));
            vec![HistoryEvent::Applied { resource, term, position, content }]
        }
        ["stores", at, value] => {
            let (term, position, content) = (*term, parse_position(at), content(value));
            vec![HistoryEvent::Durable { resource, term, position, content }]
        }
        ["confirms", at] => {
            vec![HistoryEvent::Confirmed { resource, term: *term, position: parse_position(at) }]
        }
        [verb @ ("holds" | "rebuilds"), value, "at", at] => {
            let (position, content) = (parse_position(at), content(value));
            vec![HistoryEvent::State { resource, position, content, stored: verb == "rebuilds" }]
        }
        ["owns", object, "of", session] => {
            let (object, session) =
                (ObjectName(content(object).0), SessionName(content(session).0));
            vec![HistoryEvent::Owned { resource, object, session, known: false }]
        }
        ["starts"] => vec![HistoryEvent::Started { intact: true }],
        ["dies"] => vec![HistoryEvent::Died { by_itself: false }],
        ["exits"] => vec![HistoryEvent::Died { by_itself: true }],
        ["heals"] => vec![HistoryEvent::Healed],
        ["asks", op] => {
            let (service, op) = (SERVICE, OpId(content(op).0));
            vec![HistoryEvent::Invoked {
                service,
                op,
                write: true,
                bytes: 1,
                content: ContentHash(1),
            }]
        }
        ["fails", op] => {
            let (service, op) = (SERVICE, OpId(content(op).0));
            vec![HistoryEvent::Ended { service, op, outcome: Outcome::Failed }]
        }
        _ => panic!("unknown action {tokens:?}"),
    }
}

/// Asserts that each history violates its property, and does not without its last statement.
pub(super) fn assert_detected(reports: &[(&str, &str, &str)]) {
    for (bug, property, history) in reports {
        let (before, _last) = history.rsplit_once(';').expect("several statements");
        assert!(!violated(before).contains(property), "{bug}: {property} fires too early");
        let violated = violated(history);
        assert!(violated.contains(property), "{bug}: {property} missed the bug; {violated:?}");
    }
}
