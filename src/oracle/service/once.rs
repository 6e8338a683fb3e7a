//! Once: a request that must not be repeated stands at one place of the log.
//!
//! Here: which requests were carried out where; compared when the run is over.
//! Never here: requests that may be repeated.
//! Modelled on: Hadoop's `@AtMostOnce` and its retry cache.

use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{Fact, Position, ResourceName, SharedLog, kind};
use crate::oracle::{Checker, Evidence, Findings, Property};

/// See the file's first line.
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

/// All that were executed.
#[derive(Clone, Debug, Default)]
pub(crate) struct Once {
    executed: SharedLog<Executed>,
}

impl Checker for Once {
    const HEARS: &[u16] = &[kind::EXECUTED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, _findings: &mut Findings) {
        let Fact::Executed { resource, position, client, request } = *fact else { return };
        let (event, at, by) = (entry.event, entry.at, entry.by);
        self.executed.push(Executed { resource, client, request, position, event, at, by });
    }

    fn finish(&mut self, _end: SimTime, findings: &mut Findings) {
        let mut all: Vec<Executed> = self.executed.iter().copied().collect();
        all.sort_unstable(); // a replica's replay lies beside the original
        for pair in all.windows(2) {
            let [one, other] = [pair[0], pair[1]];
            let same = (one.resource, one.client, one.request);
            if same == (other.resource, other.client, other.request)
                && one.position != other.position
            {
                let client = match one.client {
                    0 => String::new(),
                    id => format!(" of client {id:#x}"),
                };
                let claim = format!(
                    "request {}{client} was executed twice in {}: by {} at {} and by {} at {}",
                    one.request,
                    findings.resource(one.resource),
                    findings.process(one.by),
                    findings.position(one.resource, one.position),
                    findings.process(other.by),
                    findings.position(one.resource, other.position)
                );
                let events = vec![one.event, other.event];
                findings.violated(other.at, PROPERTY.name, Evidence { claim, events });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::oracle::judge;

    fn executed(by: u32, position: u64, request: u64) -> (ProcessId, Fact) {
        let (resource, position) = (ResourceName(0), Position(position));
        (ProcessId(by), Fact::Executed { resource, position, client: 5, request })
    }

    #[test]
    fn catches_a_repeated_request_and_spares_its_replay() {
        let spared = [executed(1, 7, 1), executed(1, 8, 2), executed(2, 7, 1)];
        assert_eq!(judge(Once::default(), &spared), (vec![], vec![]));
        let (found, _) = judge(Once::default(), &[executed(1, 7, 1), executed(2, 9, 1)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
