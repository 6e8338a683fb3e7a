//! Checks that a non-idempotent request is executed at only one log position. See Hadoop's
//! `@AtMostOnce` and its retry cache.

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, Position, ResourceName, SharedLog, kind};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "service/once",
    meaning: "a non-idempotent request is executed at most once",
    source: "Hadoop's @AtMostOnce",
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Executed {
    resource: ResourceName,
    client: u64,
    request: u64,
    position: Position,
    event: EventId,
    at: SimTime,
    by: ProcessId,
}

/// Collects all executions and compares them at the end of the run.
#[derive(Clone, Debug, Default)]
pub(crate) struct AtMostOnce {
    executed: SharedLog<Executed>,
}

impl Checker for AtMostOnce {
    const OBSERVED_KINDS: &[u16] = &[kind::EXECUTED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, _findings: &mut Findings) {
        let HistoryEvent::Executed { resource, position, client, request } = *decoded else {
            return;
        };
        let (event, at, by) = (entry.event, entry.at, entry.by);
        self.executed.push(Executed { resource, client, request, position, event, at, by });
    }

    fn finish(&mut self, _end: SimTime, findings: &mut Findings) {
        let mut all: Vec<Executed> = self.executed.iter().copied().collect();
        all.sort_unstable(); // Makes executions of the same request adjacent.
        for pair in all.windows(2) {
            let [first, second] = [pair[0], pair[1]];
            let key = (first.resource, first.client, first.request);
            if key == (second.resource, second.client, second.request)
                && first.position != second.position
            {
                let client = match first.client {
                    0 => String::new(),
                    id => format!(" of client {id:#x}"),
                };
                let claim = format!(
                    "request {}{client} was executed twice in {}: by {} at {} and by {} at {}",
                    first.request,
                    findings.resource(first.resource),
                    findings.process(first.by),
                    findings.position(first.resource, first.position),
                    findings.process(second.by),
                    findings.position(first.resource, second.position)
                );
                let events = vec![first.event, second.event];
                let cited = [first.position, second.position];
                findings.report_citing(
                    second.at,
                    PROPERTY.name,
                    Evidence { claim, events },
                    &cited,
                );
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;

    use super::*;
    use crate::run_checker;

    fn executed(by: u32, position: u64, request: u64) -> (ProcessId, HistoryEvent) {
        let (resource, position) = (ResourceName(0), Position(position));
        (ProcessId(by), HistoryEvent::Executed { resource, position, client: 5, request })
    }

    #[test]
    fn catches_duplicate_execution_and_ignores_replay() {
        let valid = [executed(1, 7, 1), executed(1, 8, 2), executed(2, 7, 1)];
        assert_eq!(run_checker(AtMostOnce::default(), &valid), (vec![], vec![]));
        let (found, _) =
            run_checker(AtMostOnce::default(), &[executed(1, 7, 1), executed(2, 9, 1)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
