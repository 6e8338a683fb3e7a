//! Applied survives: what one replica has applied is what every other one applies there.
//!
//! Here: the contents first applied or acknowledged at each position; bounded.
//! Never here: copies on disks, which may hold what nobody ever reads (`committed_survives`).
//! Modelled on: ZAB, total order; state machine safety of Raft (Ongaro 2014, 3.6.3).

use super::positions::{Forgotten, Positions};
use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{ContentHash, Fact, ResourceName, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "log/applied-survives",
    meaning: "all replicas apply the same entry at each log position",
    source: "Raft's state machine safety; ZAB's total order",
};

/// Contents by resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct AppliedSurvives {
    shown: OrdMap<ResourceName, Positions<(ContentHash, EventId, ProcessId)>>,
}

impl Checker for AppliedSurvives {
    const HEARS: &[u16] = &[kind::ACKNOWLEDGED, kind::APPLIED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let (Fact::Applied { resource, position, content, .. }
        | Fact::Acknowledged { resource, position, content, .. }) = *fact
        else {
            return;
        };
        let shown = self.shown.entry(resource).or_default();
        match shown.get_or_insert(position, (content, entry.event, entry.by)) {
            Ok((there, event, first)) if there != content => {
                let who = findings.process(entry.by);
                let claim = format!(
                    "{who} and {} applied different entries at {} of {} (hashes {:#x} and {:#x})",
                    findings.process(first),
                    findings.position(resource, position),
                    findings.resource(resource),
                    content.0,
                    there.0
                );
                findings.against(&PROPERTY, entry, event, claim);
            }
            Ok(_) => {}
            Err(Forgotten) => findings.gave_up(PROPERTY.name),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::history::{Position, Term};
    use crate::oracle::judge;

    fn applied(by: u32, term: u64, content: u64) -> (ProcessId, Fact) {
        let (resource, position) = (ResourceName(0), Position(7));
        let (term, content) = (Term(term), ContentHash(content));
        (ProcessId(by), Fact::Applied { resource, term, position, content })
    }

    #[test]
    fn catches_an_entry_that_was_applied_too_soon_and_spares_one_that_all_apply() {
        let spared = [applied(1, 1, 10), applied(2, 2, 10)];
        assert_eq!(judge(AppliedSurvives::default(), &spared), (vec![], vec![]));
        let (found, _) = judge(AppliedSurvives::default(), &[applied(1, 1, 10), applied(2, 2, 11)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
