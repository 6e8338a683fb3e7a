//! Sentences: histories written as people tell them, on which a property must fire.
//!
//! Here: the words in which such a history is written, and the judge.
//! Never here: a model; each history was there before the bug was planted in one.
//! Modelled on: reference/bugs.md, "Seen" and "Check".

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{
    ContentHash, Fact, ObjectName, OpId, Outcome, Position, ResourceName, Role, ServiceName,
    SessionName, Term,
};
use crate::oracle::{Names, Oracle};

const LOG: ResourceName = ResourceName(0);
const SERVICE: ServiceName = ServiceName(0);

/// Which properties a history violates. Its sentences are parted by semicolons, a second apart:
/// who, what, and at which place in the log, written as term and number.
pub(super) fn violated(history: &str) -> OrdSet<&'static str> {
    let mut oracle = Oracle::new(Names::default());
    let (mut at, mut event) = (SimTime::START, 0);
    let mut terms = OrdMap::new();
    for sentence in history.split(';') {
        at = at + SimDuration::from_secs(1);
        let words: Vec<&str> = sentence.split_whitespace().collect();
        let [who, rest @ ..] = &words[..] else { panic!("nobody does anything: {history}") };
        let by = who
            .trim_start_matches(char::is_alphabetic)
            .parse()
            .map_or(ProcessId::NOBODY, ProcessId);
        for fact in facts(rest, terms.entry(by).or_default()) {
            event += 1;
            oracle.observe(&Stamped { at, by, event: EventId(event), note: fact.into() }, &fact);
        }
    }
    let long_after = at + SimDuration::from_secs(3_600);
    oracle.finish(long_after).0.into_iter().map(|violation| violation.property).collect()
}

fn place(written: &str) -> Position {
    let (term, number) = written.split_once('.').expect("a term and a number");
    let [term, number] = [term, number].map(|half| half.parse::<u64>().expect("a number"));
    Position(term << 32 | number)
}

/// What a letter stands for.
fn content(letter: &str) -> ContentHash {
    ContentHash(letter.bytes().map(u64::from).sum())
}

fn facts(words: &[&str], term: &mut Term) -> Vec<Fact> {
    let resource = LOG;
    match *words {
        ["leads", new, "from", last] => {
            *term = Term(new.parse().expect("a term"));
            let (term, position) = (*term, place(last));
            vec![
                Fact::TermBegun { resource, term },
                Fact::RoleClaimed { resource, role: Role::Leader, term },
                Fact::Truncated { resource, position },
            ]
        }
        ["follows", new, "from", last] => {
            *term = Term(new.parse().expect("a term"));
            let restored = Fact::Restored { resource, position: place(last) };
            vec![restored, Fact::RoleClaimed { resource, role: Role::Follower, term: *term }]
        }
        ["promises", new] => {
            vec![Fact::Promised { resource, term: Term(new.parse().expect("a term")) }]
        }
        ["looks"] => [Role::Leader, Role::Follower]
            .map(|role| Fact::RoleLost { resource, role, term: *term })
            .to_vec(),
        ["acknowledges", at, what] => {
            let (term, position, content) = (*term, place(at), content(what));
            vec![Fact::Acknowledged { resource, term, position, content }]
        }
        ["applies", at, what] => {
            let (term, position, content) = (*term, place(at), content(what));
            vec![Fact::Applied { resource, term, position, content }]
        }
        ["stores", at, what] => {
            let (term, position, content) = (*term, place(at), content(what));
            vec![Fact::Durable { resource, term, position, content }]
        }
        ["confirms", at] => {
            vec![Fact::Confirmed { resource, term: *term, position: place(at) }]
        }
        [how @ ("holds" | "rebuilds"), what, "at", at] => {
            let (position, content) = (place(at), content(what));
            vec![Fact::State { resource, position, content, stored: how == "rebuilds" }]
        }
        ["owns", object, "of", session] => {
            let (object, session) =
                (ObjectName(content(object).0), SessionName(content(session).0));
            vec![Fact::Owned { resource, object, session, known: false }]
        }
        ["starts"] => vec![Fact::Started { intact: true }],
        ["dies"] => vec![Fact::Died { by_itself: false }],
        ["exits"] => vec![Fact::Died { by_itself: true }],
        ["heals"] => vec![Fact::Healed],
        ["asks", op] => {
            let (service, op) = (SERVICE, OpId(content(op).0));
            vec![Fact::Invoked { service, op, write: true, bytes: 1, content: ContentHash(1) }]
        }
        ["fails", op] => {
            let (service, op) = (SERVICE, OpId(content(op).0));
            vec![Fact::Ended { service, op, outcome: Outcome::Failed }]
        }
        _ => panic!("what is it to {words:?}?"),
    }
}

/// Each of these must be found by the property beside it, and by no accident: the same without its
/// last sentence is lawful.
pub(super) fn must_find(reports: &[(&str, &str, &str)]) {
    for (bug, property, history) in reports {
        let (before, _last) = history.rsplit_once(';').expect("several sentences");
        assert!(!violated(before).contains(property), "{bug}: {property} fires too early");
        let violated = violated(history);
        assert!(violated.contains(property), "{bug}: {property} is blind; {violated:?}");
    }
}
