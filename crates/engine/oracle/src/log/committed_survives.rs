//! Checks that an acknowledged entry stays in the log in its own term and all later terms.
//!
//! No replica may store or apply different content at its position in the same or a later term, no
//! writer may acknowledge different content there, and the leader may not truncate it. A replica
//! may still store an unacknowledged entry that an *older* writer sent before it was deposed.
//!
//! This is Raft's leader completeness (Ongaro 2014, 3.6) and ZAB's agreement. The result is
//! inconclusive if a position has left the checker's bounded window.

use hadr_core::collections::OrdMap;
use hadr_core::collections::packed::Row;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{ContentHash, HistoryEvent, Position, ResourceName, Role, Term, kind};

use super::positions::{Evicted, Positions};
use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/committed-survives",
    meaning: "an acknowledged entry stays in the log in its own term and in every later term",
    source: "Raft's leader completeness; ZAB's agreement",
};

/// An acknowledged entry.
#[derive(Clone, Copy, Debug)]
struct Acked {
    term: Term,
    content: ContentHash,
    event: EventId,
}

impl Row for Acked {
    type Fields = [u64; 3];

    fn to_fields(self) -> [u64; 3] {
        [self.term.0, self.content.0, self.event.0]
    }

    fn from_fields([term, content, event]: [u64; 3]) -> Acked {
        Acked { term: Term(term), content: ContentHash(content), event: EventId(event) }
    }
}

#[derive(Clone, Debug, Default)]
struct Resource {
    acked: Positions<Acked>,
    last: Option<(Position, EventId)>,
    holder: Option<ProcessId>,
    /// The highest term claimed. Claims with an older term are stale.
    newest: Term,
}

/// Acknowledged contents by resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct CommittedSurvives {
    resources: OrdMap<ResourceName, Resource>,
}

impl Checker for CommittedSurvives {
    const OBSERVED_KINDS: &[u16] = &[
        kind::ACKNOWLEDGED,
        kind::DURABLE,
        kind::APPLIED,
        kind::TRUNCATED,
        kind::ROLE_CLAIMED,
        kind::ROLE_LOST,
    ];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::Acknowledged { resource, term, position, content } = *decoded {
            let state = self.resources.entry(resource).or_default();
            let acked = Acked { term, content, event: entry.event };
            match state.acked.get_or_insert(position, acked) {
                Ok(existing) if existing.content != content => {
                    self.report_conflict(entry, (resource, position, existing), findings);
                }
                Ok(_) => {
                    let last = Some((position, entry.event));
                    state.last = state.last.max(last);
                }
                Err(Evicted) => findings.report_inconclusive(PROPERTY.name),
            }
        } else if let HistoryEvent::Durable { resource, term, position, content }
        | HistoryEvent::Applied { resource, term, position, content } = *decoded
        {
            let Some(state) = self.resources.get(&resource) else { return };
            match state.acked.get(position) {
                Ok(Some(existing)) if existing.content != content && existing.term <= term => {
                    self.report_conflict(entry, (resource, position, existing), findings);
                }
                Ok(_) => {}
                Err(Evicted) => findings.report_inconclusive(PROPERTY.name),
            }
        } else if let HistoryEvent::Truncated { resource, position } = *decoded {
            self.on_truncated(entry, resource, position, findings);
        } else if let HistoryEvent::RoleClaimed { resource, role, term } = *decoded
            && matches!(role, Role::Active | Role::Leader)
        {
            let state = self.resources.entry(resource).or_default();
            if state.newest <= term {
                (state.holder, state.newest) = (Some(entry.by), term);
            }
        } else if let HistoryEvent::RoleLost {
            resource, role: Role::Active | Role::Leader, ..
        } = *decoded
        {
            let state = self.resources.entry(resource).or_default();
            state.holder = state.holder.filter(|holder| *holder != entry.by);
        }
    }
}

impl CommittedSurvives {
    fn report_conflict(
        &self,
        entry: &Stamped,
        (resource, position, existing): (ResourceName, Position, Acked),
        findings: &mut Findings,
    ) {
        let claim = format!(
            "{} has an entry at {} of {} that differs from the one acknowledged in {}",
            findings.process(entry.by),
            findings.position(resource, position),
            findings.resource(resource),
            findings.term(resource, existing.term)
        );
        let events = vec![existing.event, entry.event];
        findings.report_citing(entry.at, PROPERTY.name, Evidence { claim, events }, &[position]);
    }

    fn on_truncated(
        &self,
        entry: &Stamped,
        resource: ResourceName,
        keep: Position,
        findings: &mut Findings,
    ) {
        let Some(state) = self.resources.get(&resource) else { return };
        let Some((last, event)) = state.last.filter(|(last, _)| keep < *last) else { return };
        if state.holder != Some(entry.by) {
            return; // A follower can fetch the truncated entries again.
        }
        let claim = format!(
            "{}, the leader of {}, truncated its log after {}, but writes up to {} were \
             acknowledged",
            findings.process(entry.by),
            findings.resource(resource),
            findings.position(resource, keep),
            findings.position(resource, last)
        );
        let events = vec![event, entry.event];
        let cited = [keep, last];
        findings.report_citing(entry.at, PROPERTY.name, Evidence { claim, events }, &cited);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_checker;

    const LOG: ResourceName = ResourceName(0);

    fn acked(by: u32, term: u64, content: u64) -> (ProcessId, HistoryEvent) {
        let (term, position, content) = (Term(term), Position(7), ContentHash(content));
        (ProcessId(by), HistoryEvent::Acknowledged { resource: LOG, term, position, content })
    }

    fn stored(by: u32, term: u64, content: u64) -> (ProcessId, HistoryEvent) {
        let (term, position, content) = (Term(term), Position(7), ContentHash(content));
        (ProcessId(by), HistoryEvent::Durable { resource: LOG, term, position, content })
    }

    fn leads(by: u32) -> (ProcessId, HistoryEvent) {
        leads_in_term(by, 1)
    }

    fn leads_in_term(by: u32, term: u64) -> (ProcessId, HistoryEvent) {
        let decoded =
            HistoryEvent::RoleClaimed { resource: LOG, role: Role::Leader, term: Term(term) };
        (ProcessId(by), decoded)
    }

    fn truncates(by: u32, keep: u64) -> (ProcessId, HistoryEvent) {
        (ProcessId(by), HistoryEvent::Truncated { resource: LOG, position: Position(keep) })
    }

    #[test]
    fn catches_overwrite_in_later_term_and_ignores_stale_write() {
        let valid = [stored(1, 1, 9), acked(8, 2, 10), stored(2, 2, 10), stored(3, 1, 9)];
        assert_eq!(run_checker(CommittedSurvives::default(), &valid), (vec![], vec![]));
        let (found, _) =
            run_checker(CommittedSurvives::default(), &[acked(8, 1, 10), stored(3, 2, 11)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }

    #[test]
    fn catches_conflicting_acks_and_ignores_repeated_ack() {
        let valid = [acked(8, 1, 10), acked(9, 2, 10)];
        assert_eq!(run_checker(CommittedSurvives::default(), &valid), (vec![], vec![]));
        let (found, _) =
            run_checker(CommittedSurvives::default(), &[acked(9, 2, 10), acked(8, 1, 11)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }

    #[test]
    fn catches_leader_truncation_and_ignores_follower_resync() {
        let valid = [leads(8), acked(8, 1, 10), truncates(3, 6), truncates(8, 7)];
        assert_eq!(run_checker(CommittedSurvives::default(), &valid), (vec![], vec![]));
        let late = [leads_in_term(8, 2), acked(8, 2, 10), leads_in_term(3, 1), truncates(3, 6)];
        assert_eq!(run_checker(CommittedSurvives::default(), &late), (vec![], vec![]));
        let dropped = [leads(8), acked(8, 1, 10), truncates(8, 6)];
        let (found, _) = run_checker(CommittedSurvives::default(), &dropped);
        assert_eq!(found[0].evidence, [EventId(2), EventId(3)]);
    }
}
