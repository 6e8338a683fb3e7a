//! Checks that a read returns the object's value at the log position in the response.
//!
//! This is ZooKeeper's sequential consistency: a read sees a prefix of the log. Writes also report
//! their positions, so an object's history is known except for writes with an unknown outcome. A
//! read that such a write could explain is accepted.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, OpId, Outcome, Position, SharedLog, kind,
};

use crate::{Checker, Evidence, Findings, Notation, Property};

pub const PROPERTY: Property = Property {
    name: "session/consistent-reads",
    meaning: "a read returns the value that the object had at the log position in the response",
    source: "ZooKeeper's sequential consistency",
};

/// An operation that was served.
#[derive(Clone, Copy, Debug)]
struct Response {
    object: ObjectName,
    position: Position,
    action: Action,
    content: ContentHash,
    event: EventId,
    at: SimTime,
    by: ProcessId,
}

/// Collects responses and indeterminate writes, and compares them at the end of the run.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConsistentReads {
    open: OrdMap<OpId, (ObjectName, Action, ContentHash)>,
    responses: SharedLog<Response>,
    indeterminate: OrdSet<(ObjectName, ContentHash)>,
}

/// The content of an object that does not exist.
const ABSENT: ContentHash = ContentHash(0);

fn describe(content: ContentHash) -> String {
    if content == ABSENT { "no value".to_owned() } else { format!("value {:#x}", content.0) }
}

impl Checker for ConsistentReads {
    const OBSERVED_KINDS: &[u16] = &[kind::TOUCHED, kind::ANSWERED, kind::ENDED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, _findings: &mut Findings) {
        if let HistoryEvent::Touched { op, object, action, content } = *decoded {
            let content = if action == Action::Delete { ABSENT } else { content };
            self.open.insert(op, (object, action, content));
        } else if let HistoryEvent::Answered { op, position, content, .. } = *decoded
            && position != Position::default()
        {
            let Some((object, action, written)) = self.open.remove(&op) else { return };
            let reads = matches!(action, Action::Read | Action::ReadNewest);
            let content = if reads { content } else { written };
            let (event, at, by) = (entry.event, entry.at, entry.by);
            self.responses.push(Response { object, position, action, content, event, at, by });
        } else if let HistoryEvent::Ended { op, outcome, .. } = *decoded
            && let Some((object, _, content)) = self.open.remove(&op)
            && outcome == Outcome::Unknown
        {
            self.indeterminate.insert((object, content));
        }
    }

    fn finish(&mut self, _end: SimTime, findings: &mut Findings) {
        let left = std::mem::take(&mut self.open).into_values();
        self.indeterminate.extend(left.map(|(object, _, content)| (object, content)));
        let mut responses: Vec<Response> = self.responses.iter().copied().collect();
        let reads =
            |response: &Response| matches!(response.action, Action::Read | Action::ReadNewest);
        responses.sort_by_key(|response| (response.object, response.position, reads(response)));
        // The object's latest writes. The order of writes that report the same position is unknown.
        let mut last: Vec<Response> = Vec::new();
        for response in responses {
            last.retain(|last| last.object == response.object);
            if !reads(&response) {
                last.retain(|last| last.position == response.position);
                last.push(response);
                continue;
            }
            let is_expected = match &last[..] {
                [] => response.content == ABSENT,
                last => last.iter().any(|last| last.content == response.content),
            };
            if is_expected || self.indeterminate.contains(&(response.object, response.content)) {
                continue;
            }
            let claim = format!(
                "{} read object {:#x} at {} and got {}; expected {}",
                findings.process(response.by),
                response.object.0,
                Notation::response_position(response.position),
                describe(response.content),
                describe(last.last().map_or(ABSENT, |write| write.content))
            );
            let written = last.last().map_or(response.event, |last| last.event);
            let events = vec![written.min(response.event), written.max(response.event)];
            findings.report_citing(
                response.at,
                PROPERTY.name,
                Evidence { claim, events },
                &[response.position],
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;
    use hadr_core::history::{ServiceName, SessionName};

    use super::*;
    use crate::run_checker;

    fn call(
        op: u64,
        action: Action,
        response: Option<(u64, u64)>,
    ) -> Vec<(ProcessId, HistoryEvent)> {
        let (op, object, content) = (OpId(op), ObjectName(1), ContentHash(op));
        let touched = HistoryEvent::Touched { op, object, action, content };
        let answered = response.map(|(position, content)| {
            let (session, position) = (SessionName(1), Position(position));
            HistoryEvent::Answered { op, session, position, content: ContentHash(content) }
        });
        let outcome = if response.is_some() { Outcome::Served } else { Outcome::Unknown };
        let ended = HistoryEvent::Ended { service: ServiceName(0), op, outcome };
        let events = [Some(touched), answered, Some(ended)];
        events.into_iter().flatten().map(|decoded| (ProcessId(1), decoded)).collect()
    }

    fn found(calls: &[Vec<(ProcessId, HistoryEvent)>]) -> usize {
        run_checker(ConsistentReads::default(), &calls.concat()).0.len()
    }

    #[test]
    fn catches_wrong_value_and_ignores_consistent_stale_read() {
        let writes = [call(1, Action::Create, Some((5, 0))), call(2, Action::Write, Some((7, 0)))];
        let read = |position, content| call(3, Action::Read, Some((position, content)));
        let run = |read| found(&[&writes[..], &[read]].concat());
        assert_eq!((run(read(6, 1)), run(read(7, 2)), run(read(4, 0))), (0, 0, 0));
        assert_eq!((run(read(7, 1)), run(read(6, 2)), run(read(9, 0))), (1, 1, 1));
    }

    #[test]
    fn indeterminate_write_can_explain_read() {
        let created = call(1, Action::Create, Some((5, 0)));
        let deleted = call(2, Action::Delete, None);
        assert_eq!(found(&[created.clone(), deleted, call(3, Action::Read, Some((6, 0)))]), 0);
        assert_eq!(found(&[created, call(3, Action::Read, Some((6, 0)))]), 1);
    }
}
