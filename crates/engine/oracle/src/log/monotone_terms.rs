//! Checks that a process never begins or claims a term older than one it has held.
//!
//! See ZAB's accepted epoch, QJM's last writer epoch and Raft's current term.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term, kind};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/monotone-terms",
    meaning: "a process never starts or claims a term older than one it has already held",
    source: "ZAB's accepted epoch; QJM's last writer epoch; Raft's current term",
};

/// The highest term of each process, by resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct MonotoneTerms {
    newest: OrdMap<(ResourceName, ProcessId), (Term, EventId)>,
}

impl Checker for MonotoneTerms {
    const OBSERVED_KINDS: &[u16] = &[kind::TERM_BEGUN, kind::ROLE_CLAIMED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let (HistoryEvent::TermBegun { resource, term }
        | HistoryEvent::RoleClaimed { resource, role: Role::Active | Role::Leader, term }) =
            *decoded
        else {
            return;
        };
        let newest = self.newest.entry((resource, entry.by)).or_insert((term, entry.event));
        if newest.0 <= term {
            *newest = (term, entry.event);
            return;
        }
        let claim = format!(
            "{} went back from {} to {} of {}",
            findings.process(entry.by),
            findings.term(resource, newest.0),
            findings.term(resource, term),
            findings.resource(resource)
        );
        let events = vec![newest.1, entry.event];
        findings.report(entry.at, PROPERTY.name, Evidence { claim, events });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_checker;

    fn claims(by: u32, role: Role, term: u64) -> (ProcessId, HistoryEvent) {
        let (resource, term) = (ResourceName(0), Term(term));
        (ProcessId(by), HistoryEvent::RoleClaimed { resource, role, term })
    }

    #[test]
    fn catches_term_regression_and_ignores_lagging_peer_or_standby() {
        let valid = [
            claims(1, Role::Leader, 5),
            claims(2, Role::Leader, 4),
            claims(1, Role::Standby, 0),
            claims(1, Role::Leader, 5),
        ];
        assert_eq!(run_checker(MonotoneTerms::default(), &valid), (vec![], vec![]));
        let back = [claims(1, Role::Leader, 5), claims(1, Role::Leader, 4)];
        let (found, _) = run_checker(MonotoneTerms::default(), &back);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
