//! Checks that all replicas apply the same entry at each position.
//!
//! This is ZAB's total order and Raft's state machine safety (Ongaro 2014, 3.6.3). Entries that are
//! only stored may never be read, and are left to `committed_survives`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{ContentHash, HistoryEvent, ResourceName, kind};

use super::positions::{Evicted, Positions};
use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/applied-survives",
    meaning: "all replicas apply the same entry at each log position",
    source: "Raft's state machine safety; ZAB's total order",
};

/// The first entry applied or acknowledged at each position, within a bounded window.
#[derive(Clone, Debug, Default)]
pub(crate) struct AppliedSurvives {
    first_seen: OrdMap<ResourceName, Positions<(ContentHash, EventId, ProcessId)>>,
}

impl Checker for AppliedSurvives {
    const OBSERVED_KINDS: &[u16] = &[kind::ACKNOWLEDGED, kind::APPLIED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let (HistoryEvent::Applied { resource, position, content, .. }
        | HistoryEvent::Acknowledged { resource, position, content, .. }) = *decoded
        else {
            return;
        };
        let first_seen = self.first_seen.entry(resource).or_default();
        match first_seen.get_or_insert(position, (content, entry.event, entry.by)) {
            Ok((existing, event, first)) if existing != content => {
                let process = findings.process(entry.by);
                let claim = format!(
                    "{process} and {} applied different entries at {} of {} \
                     (hashes {:#x} and {:#x})",
                    findings.process(first),
                    findings.position(resource, position),
                    findings.resource(resource),
                    content.0,
                    existing.0
                );
                findings.report_conflict_citing(&PROPERTY, entry, event, claim, &[position]);
            }
            Ok(_) => {}
            Err(Evicted) => findings.report_inconclusive(PROPERTY.name),
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;
    use hadr_core::history::{Position, Term};

    use super::*;
    use crate::run_checker;

    fn applied(by: u32, term: u64, content: u64) -> (ProcessId, HistoryEvent) {
        let (resource, position) = (ResourceName(0), Position(7));
        let (term, content) = (Term(term), ContentHash(content));
        (ProcessId(by), HistoryEvent::Applied { resource, term, position, content })
    }

    #[test]
    fn catches_divergent_apply_and_ignores_identical_apply() {
        let valid = [applied(1, 1, 10), applied(2, 2, 10)];
        assert_eq!(run_checker(AppliedSurvives::default(), &valid), (vec![], vec![]));
        let (found, _) =
            run_checker(AppliedSurvives::default(), &[applied(1, 1, 10), applied(2, 2, 11)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
