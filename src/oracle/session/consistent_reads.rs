//! Consistent reads: an answer shows its object as it was at the position that the answer tells.
//!
//! Writes tell their positions, too; so the history of an object is known but for writes whose
//! outcome nobody heard. What such a write may explain is let pass.
//!
//! Here: writes and reads of each object, compared when the run is over.
//! Never here: whether the position is a new one (`session/monotone`, `service/linearizable`).
//! Modelled on: ZooKeeper, sequential consistency: a read sees a prefix of the log.

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{
    Action, ContentHash, Fact, ObjectName, OpId, Outcome, Position, SharedLog, kind,
};
use crate::oracle::{Checker, Evidence, Findings, Notation, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "session/consistent-reads",
    meaning: "a read returns the value that the object had at the log position in the response",
    source: "ZooKeeper's sequential consistency",
};

/// An operation that was served.
#[derive(Clone, Copy, Debug)]
struct Answer {
    object: ObjectName,
    position: Position,
    action: Action,
    content: ContentHash,
    event: EventId,
    at: SimTime,
    by: ProcessId,
}

/// Answers, and what nobody heard of.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConsistentReads {
    open: OrdMap<OpId, (ObjectName, Action, ContentHash)>,
    answers: SharedLog<Answer>,
    unheard: OrdSet<(ObjectName, ContentHash)>,
}

/// Content of a deletion: nothing is there.
const NOTHING: ContentHash = ContentHash(0);

fn describe(content: ContentHash) -> String {
    if content == NOTHING { "no value".to_owned() } else { format!("value {:#x}", content.0) }
}

impl Checker for ConsistentReads {
    const HEARS: &[u16] = &[kind::TOUCHED, kind::ANSWERED, kind::ENDED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, _findings: &mut Findings) {
        if let Fact::Touched { op, object, action, content } = *fact {
            let content = if action == Action::Delete { NOTHING } else { content };
            self.open.insert(op, (object, action, content));
        } else if let Fact::Answered { op, position, content, .. } = *fact
            && position != Position::default()
        {
            let Some((object, action, written)) = self.open.remove(&op) else { return };
            let reads = matches!(action, Action::Read | Action::ReadNewest);
            let content = if reads { content } else { written };
            let (event, at, by) = (entry.event, entry.at, entry.by);
            self.answers.push(Answer { object, position, action, content, event, at, by });
        } else if let Fact::Ended { op, outcome, .. } = *fact
            && let Some((object, _, content)) = self.open.remove(&op)
            && outcome == Outcome::Unknown
        {
            self.unheard.insert((object, content));
        }
    }

    fn finish(&mut self, _end: SimTime, findings: &mut Findings) {
        let left = std::mem::take(&mut self.open).into_values();
        self.unheard.extend(left.map(|(object, _, content)| (object, content)));
        let mut answers: Vec<Answer> = self.answers.iter().copied().collect();
        let reads = |answer: &Answer| matches!(answer.action, Action::Read | Action::ReadNewest);
        answers.sort_by_key(|answer| (answer.object, answer.position, reads(answer)));
        // The last writes of one object: those that tell one position came in an order that is not
        // known.
        let mut last: Vec<Answer> = Vec::new();
        for answer in answers {
            last.retain(|last| last.object == answer.object);
            if !reads(&answer) {
                last.retain(|last| last.position == answer.position);
                last.push(answer);
                continue;
            }
            let is_held = match &last[..] {
                [] => answer.content == NOTHING,
                last => last.iter().any(|last| last.content == answer.content),
            };
            if is_held || self.unheard.contains(&(answer.object, answer.content)) {
                continue;
            }
            let claim = format!(
                "{} read object {:#x} at {} and got {}; expected {}",
                findings.process(answer.by),
                answer.object.0,
                Notation::response_position(answer.position),
                describe(answer.content),
                describe(last.last().map_or(NOTHING, |write| write.content))
            );
            let written = last.last().map_or(answer.event, |last| last.event);
            let events = vec![written.min(answer.event), written.max(answer.event)];
            findings.violated(answer.at, PROPERTY.name, Evidence { claim, events });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::history::{ServiceName, SessionName};
    use crate::oracle::judge;

    fn call(op: u64, action: Action, answer: Option<(u64, u64)>) -> Vec<(ProcessId, Fact)> {
        let (op, object, content) = (OpId(op), ObjectName(1), ContentHash(op));
        let touched = Fact::Touched { op, object, action, content };
        let answered = answer.map(|(position, content)| {
            let (session, position) = (SessionName(1), Position(position));
            Fact::Answered { op, session, position, content: ContentHash(content) }
        });
        let outcome = if answer.is_some() { Outcome::Served } else { Outcome::Unknown };
        let ended = Fact::Ended { service: ServiceName(0), op, outcome };
        let facts = [Some(touched), answered, Some(ended)];
        facts.into_iter().flatten().map(|fact| (ProcessId(1), fact)).collect()
    }

    fn found(calls: &[Vec<(ProcessId, Fact)>]) -> usize {
        judge(ConsistentReads::default(), &calls.concat()).0.len()
    }

    #[test]
    fn catches_a_read_of_a_lost_write_and_spares_an_old_one_that_says_so() {
        let writes = [call(1, Action::Create, Some((5, 0))), call(2, Action::Write, Some((7, 0)))];
        let read = |position, content| call(3, Action::Read, Some((position, content)));
        let run = |read| found(&[&writes[..], &[read]].concat());
        assert_eq!((run(read(6, 1)), run(read(7, 2)), run(read(4, 0))), (0, 0, 0));
        assert_eq!((run(read(7, 1)), run(read(6, 2)), run(read(9, 0))), (1, 1, 1));
    }

    #[test]
    fn what_nobody_heard_of_may_have_happened() {
        let made = call(1, Action::Create, Some((5, 0)));
        let gone = call(2, Action::Delete, None);
        assert_eq!(found(&[made.clone(), gone, call(3, Action::Read, Some((6, 0)))]), 0);
        assert_eq!(found(&[made, call(3, Action::Read, Some((6, 0)))]), 1);
    }
}
