//! Monotone terms: a process that began or held a term never begins or claims an older one.
//!
//! Here: terms per process and resource.
//! Never here: who else holds the term.
//! Modelled on: ZAB's accepted epoch, QJM's last writer epoch, Raft's current term.

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{Fact, ResourceName, Role, Term, kind};
use crate::oracle::{Checker, Evidence, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "log/monotone-terms",
    meaning: "a process never starts or claims a term older than one it has already held",
    source: "ZAB's accepted epoch; QJM's last writer epoch; Raft's current term",
};

/// Bounded by the processes.
#[derive(Clone, Debug, Default)]
pub(crate) struct MonotoneTerms {
    newest: OrdMap<(ResourceName, ProcessId), (Term, EventId)>,
}

impl Checker for MonotoneTerms {
    const HEARS: &[u16] = &[kind::TERM_BEGUN, kind::ROLE_CLAIMED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let (Fact::TermBegun { resource, term }
        | Fact::RoleClaimed { resource, role: Role::Active | Role::Leader, term }) = *fact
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
        findings.violated(entry.at, PROPERTY.name, Evidence { claim, events });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::judge;

    fn claims(by: u32, role: Role, term: u64) -> (ProcessId, Fact) {
        let (resource, term) = (ResourceName(0), Term(term));
        (ProcessId(by), Fact::RoleClaimed { resource, role, term })
    }

    #[test]
    fn catches_a_step_back_and_spares_a_slower_process_and_a_standby() {
        let spared = [
            claims(1, Role::Leader, 5),
            claims(2, Role::Leader, 4),
            claims(1, Role::Standby, 0),
            claims(1, Role::Leader, 5),
        ];
        assert_eq!(judge(MonotoneTerms::default(), &spared), (vec![], vec![]));
        let back = [claims(1, Role::Leader, 5), claims(1, Role::Leader, 4)];
        let (found, _) = judge(MonotoneTerms::default(), &back);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
