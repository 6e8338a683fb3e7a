//! Checks that a replica has every acknowledged entry up to its current position.
//!
//! There are three kinds of violation: a replica skips or reorders entries, a new leader has not
//! applied all acknowledged entries, or an old leader acknowledges an entry that is missing from a
//! newer leader's log. A replica restored from a snapshot is not checked until it applies its next
//! entry.
//!
//! This is ZAB's primary integrity and Raft's leader completeness (Ongaro 2014, 3.6).

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, Position, ResourceName, Role, Term, kind};

use super::positions::{Evicted, Positions};
use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/complete",
    meaning: "a replica has all earlier acknowledged entries when it applies an entry or becomes \
              leader",
    source: "ZAB's primary integrity; Raft's leader completeness",
};

/// A leader and its log position when it took over.
#[derive(Clone, Copy, Debug)]
struct Leader {
    process: ProcessId,
    term: Term,
    from: Position,
    event: EventId,
    /// Whether it has reported how much of the earlier terms it keeps. Later truncations are made
    /// as a follower.
    has_truncated: bool,
}

#[derive(Clone, Copy, Debug)]
struct Progress {
    position: Position,
    event: EventId,
    /// The position was reached by writing or from a snapshot, so earlier entries may still be
    /// applied.
    may_replay: bool,
}

#[derive(Clone, Debug, Default)]
struct Resource {
    acked: Positions<EventId>,
    last: Option<(Position, EventId)>,
    replicas: OrdMap<ProcessId, Progress>,
    /// The leader of the highest term.
    leader: Option<Leader>,
}

/// Replicas by resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct Complete {
    resources: OrdMap<ResourceName, Resource>,
}

impl Checker for Complete {
    const OBSERVED_KINDS: &[u16] =
        &[kind::ACKNOWLEDGED, kind::APPLIED, kind::RESTORED, kind::ROLE_CLAIMED, kind::TRUNCATED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::Acknowledged { resource, term, position, .. } = *decoded {
            let state = self.resources.entry(resource).or_default();
            state.on_acknowledged(entry, resource, (term, position), findings);
        } else if let HistoryEvent::Applied { resource, position, .. } = *decoded {
            self.resources
                .entry(resource)
                .or_default()
                .on_applied(entry, resource, position, findings);
        } else if let HistoryEvent::Restored { resource, position } = *decoded {
            let reached = Progress { position, event: entry.event, may_replay: true };
            self.resources.entry(resource).or_default().replicas.insert(entry.by, reached);
        } else if let HistoryEvent::RoleClaimed { resource, role, term } = *decoded
            && matches!(role, Role::Active | Role::Leader)
        {
            self.resources
                .entry(resource)
                .or_default()
                .on_leader_claimed(entry, resource, term, findings);
        } else if let HistoryEvent::Truncated { resource, position } = *decoded
            && let Some(leader) = &mut self.resources.entry(resource).or_default().leader
            && leader.process == entry.by
            && !std::mem::replace(&mut leader.has_truncated, true)
        {
            // Its own positions may start much higher, as zxids do.
            leader.from = position;
        }
    }
}

impl Resource {
    fn on_acknowledged(
        &mut self,
        entry: &Stamped,
        resource: ResourceName,
        (term, position): (Term, Position),
        findings: &mut Findings,
    ) {
        if self.acked.get_or_insert(position, entry.event) == Err(Evicted) {
            return findings.report_inconclusive(PROPERTY.name);
        }
        self.last = self.last.max(Some((position, entry.event)));
        let reached = Progress { position, event: entry.event, may_replay: true };
        self.replicas.insert(entry.by, reached);
        if let Some(leader) = self.leader
            && leader.process != entry.by
            && term <= leader.term
            && leader.from < position
        {
            let (old, new) = (findings.process(entry.by), findings.process(leader.process));
            let from = findings.position(resource, leader.from);
            let claim = format!(
                "{old} acknowledged {}, but {new} had already taken over with a log that ends at \
                 {from}",
                findings.position(resource, position)
            );
            let cited = [position, leader.from];
            findings.report_conflict_citing(&PROPERTY, entry, leader.event, claim, &cited);
        }
    }

    fn on_applied(
        &mut self,
        entry: &Stamped,
        resource: ResourceName,
        position: Position,
        findings: &mut Findings,
    ) {
        let now = Progress { position, event: entry.event, may_replay: false };
        let Some(before) = self.replicas.insert(entry.by, now) else { return };
        if position <= before.position {
            if !before.may_replay {
                let process = findings.process(entry.by);
                let claim = format!(
                    "{process} applied {} out of order, after {}",
                    findings.position(resource, position),
                    findings.position(resource, before.position)
                );
                let cited = [position, before.position];
                findings.report_conflict_citing(&PROPERTY, entry, before.event, claim, &cited);
            }
        } else if let Some((missed, event)) = self.acked.first_between(before.position, position) {
            let process = findings.process(entry.by);
            let claim = format!(
                "{process} applied {} but skipped {}, which was acknowledged",
                findings.position(resource, position),
                findings.position(resource, missed)
            );
            let cited = [position, missed];
            findings.report_conflict_citing(&PROPERTY, entry, event, claim, &cited);
        }
    }

    fn on_leader_claimed(
        &mut self,
        entry: &Stamped,
        resource: ResourceName,
        term: Term,
        findings: &mut Findings,
    ) {
        if self.leader.is_some_and(|leader| term < leader.term) {
            return; // A stale claim, whose writes will be rejected.
        }
        let Some(reached) = self.replicas.get(&entry.by) else { return };
        if let Some((last, event)) = self.last.filter(|(last, _)| reached.position < *last) {
            let process = findings.process(entry.by);
            let claim = format!(
                "{process} took over with entries applied up to {}, but writes up to {} were \
                 acknowledged",
                findings.position(resource, reached.position),
                findings.position(resource, last)
            );
            let cited = [reached.position, last];
            findings.report_conflict_citing(&PROPERTY, entry, event, claim, &cited);
        }
        let (from, event) = (reached.position, entry.event);
        self.leader = Some(Leader { process: entry.by, term, from, event, has_truncated: false });
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{ContentHash, Term};

    use super::*;
    use crate::run_checker;

    const LOG: ResourceName = ResourceName(0);
    const NN1: ProcessId = ProcessId(1);
    const NN2: ProcessId = ProcessId(2);

    fn acked(by: ProcessId, position: u64) -> (ProcessId, HistoryEvent) {
        let (term, position, content) = (Term(1), Position(position), ContentHash(1));
        (by, HistoryEvent::Acknowledged { resource: LOG, term, position, content })
    }

    fn applied(by: ProcessId, position: u64) -> (ProcessId, HistoryEvent) {
        let (term, position, content) = (Term(1), Position(position), ContentHash(1));
        (by, HistoryEvent::Applied { resource: LOG, term, position, content })
    }

    fn leads(by: ProcessId) -> (ProcessId, HistoryEvent) {
        (by, HistoryEvent::RoleClaimed { resource: LOG, role: Role::Active, term: Term(2) })
    }

    fn violations(events: &[(ProcessId, HistoryEvent)]) -> Vec<Vec<EventId>> {
        let (violations, gaps) = run_checker(Complete::default(), events);
        assert_eq!(gaps, []);
        violations.into_iter().map(|violation| violation.evidence).collect()
    }

    #[test]
    fn catches_skipped_entry_and_ignores_unacknowledged_gaps() {
        let log = [acked(NN1, 1), acked(NN1, 2), acked(NN1, 9)];
        let valid = [applied(NN2, 1), applied(NN2, 2), applied(NN2, 9)];
        assert_eq!(violations(&[&log[..], &valid[..]].concat()), [[]; 0]);
        let hole = [applied(NN2, 1), applied(NN2, 9)];
        assert_eq!(violations(&[&log[..], &hole[..]].concat()), [[EventId(2), EventId(5)]]);
        let back = [applied(NN2, 2), applied(NN2, 1)];
        assert_eq!(violations(&back), [[EventId(1), EventId(2)]]);
    }

    #[test]
    fn catches_leader_missing_tail_and_ignores_snapshot_restore() {
        let log = [acked(NN1, 1), acked(NN1, 2)];
        let image = (NN2, HistoryEvent::Restored { resource: LOG, position: Position(2) });
        assert_eq!(violations(&[&log[..], &[image, leads(NN2)]].concat()), [[]; 0]);
        let short = [applied(NN2, 1), leads(NN2)];
        assert_eq!(violations(&[&log[..], &short[..]].concat()), [[EventId(2), EventId(4)]]);
    }

    #[test]
    fn catches_deposed_leader_write_and_ignores_late_ack() {
        let log = [acked(NN1, 1), applied(NN2, 1), applied(NN2, 2), leads(NN2)];
        assert_eq!(violations(&[&log[..], &[acked(NN1, 2)]].concat()), [[]; 0]);
        assert_eq!(violations(&[&log[..], &[acked(NN1, 3)]].concat()), [[EventId(4), EventId(5)]]);
        // NN1's promotion was so slow that NN2 took over first. NN2 may continue.
        let late =
            (NN1, HistoryEvent::RoleClaimed { resource: LOG, role: Role::Active, term: Term(1) });
        let two = [applied(NN1, 1), applied(NN2, 1), leads(NN2), late, acked(NN2, 2)];
        assert_eq!(violations(&two), [[]; 0]);
    }

    #[test]
    fn catches_deposed_leader_when_positions_jump() {
        let jumps = (NN2, HistoryEvent::Restored { resource: LOG, position: Position(200) });
        let keeps = (NN2, HistoryEvent::Truncated { resource: LOG, position: Position(102) });
        let log = [acked(NN1, 101), jumps, leads(NN2), keeps];
        assert_eq!(violations(&[&log[..], &[acked(NN1, 102)]].concat()), [[]; 0]);
        assert_eq!(
            violations(&[&log[..], &[acked(NN1, 103)]].concat()),
            [[EventId(3), EventId(5)]]
        );
    }
}
