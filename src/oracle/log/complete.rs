//! Complete: who stands beyond an acknowledged entry has it.
//!
//! Three ways to be without one: a replica applies entries out of order or leaves one out; who
//! begins to lead has not applied all of them; an older leader has one acknowledged that the log
//! of a newer one does not hold.
//!
//! Here: how far each replica has applied, and which positions were acknowledged.
//! Never here: what an entry says; a replica whose state came whole, until it applies the next.
//! Modelled on: ZAB, primary integrity; Raft, leader completeness (Ongaro 2014, 3.6).

use super::positions::{Forgotten, Positions};
use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{Fact, Position, ResourceName, Role, Term, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "log/complete",
    meaning: "a replica has all earlier acknowledged entries when it applies an entry or becomes \
              leader",
    source: "ZAB's primary integrity; Raft's leader completeness",
};

/// Who leads, and where the log stood when it began to.
#[derive(Clone, Copy, Debug)]
struct Leader {
    process: ProcessId,
    term: Term,
    from: Position,
    event: EventId,
    /// It has said what it keeps of earlier terms; later cuts are those of a follower.
    has_cut: bool,
}

/// How far a replica has come.
#[derive(Clone, Copy, Debug)]
struct Reached {
    position: Position,
    event: EventId,
    /// It holds that as a writer, or its state came whole: it may apply what it has.
    whole: bool,
}

#[derive(Clone, Debug, Default)]
struct Resource {
    acked: Positions<EventId>,
    last: Option<(Position, EventId)>,
    replicas: OrdMap<ProcessId, Reached>,
    /// That of the newest term.
    leader: Option<Leader>,
}

/// Replicas by resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct Complete {
    resources: OrdMap<ResourceName, Resource>,
}

impl Checker for Complete {
    const HEARS: &[u16] =
        &[kind::ACKNOWLEDGED, kind::APPLIED, kind::RESTORED, kind::ROLE_CLAIMED, kind::TRUNCATED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::Acknowledged { resource, term, position, .. } = *fact {
            let at = self.resources.entry(resource).or_default();
            at.acknowledged(entry, resource, (term, position), findings);
        } else if let Fact::Applied { resource, position, .. } = *fact {
            self.resources
                .entry(resource)
                .or_default()
                .applied(entry, resource, position, findings);
        } else if let Fact::Restored { resource, position } = *fact {
            let reached = Reached { position, event: entry.event, whole: true };
            self.resources.entry(resource).or_default().replicas.insert(entry.by, reached);
        } else if let Fact::RoleClaimed { resource, role, term } = *fact
            && matches!(role, Role::Active | Role::Leader)
        {
            self.resources.entry(resource).or_default().led(entry, resource, term, findings);
        } else if let Fact::Truncated { resource, position } = *fact
            && let Some(leader) = &mut self.resources.entry(resource).or_default().leader
            && leader.process == entry.by
            && !std::mem::replace(&mut leader.has_cut, true)
        {
            leader.from = position; // its own positions may begin far beyond, as zxids do
        }
    }
}

impl Resource {
    fn acknowledged(
        &mut self,
        entry: &Stamped,
        resource: ResourceName,
        (term, position): (Term, Position),
        findings: &mut Findings,
    ) {
        if self.acked.get_or_insert(position, entry.event) == Err(Forgotten) {
            return findings.gave_up(PROPERTY.name);
        }
        self.last = self.last.max(Some((position, entry.event)));
        let reached = Reached { position, event: entry.event, whole: true };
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
            findings.against(&PROPERTY, entry, leader.event, claim);
        }
    }

    fn applied(
        &mut self,
        entry: &Stamped,
        resource: ResourceName,
        position: Position,
        findings: &mut Findings,
    ) {
        let now = Reached { position, event: entry.event, whole: false };
        let Some(before) = self.replicas.insert(entry.by, now) else { return };
        if position <= before.position {
            if !before.whole {
                let who = findings.process(entry.by);
                let claim = format!(
                    "{who} applied {} out of order, after {}",
                    findings.position(resource, position),
                    findings.position(resource, before.position)
                );
                findings.against(&PROPERTY, entry, before.event, claim);
            }
        } else if let Some((missed, event)) = self.acked.first_between(before.position, position) {
            let who = findings.process(entry.by);
            let claim = format!(
                "{who} applied {} but skipped {}, which was acknowledged",
                findings.position(resource, position),
                findings.position(resource, missed)
            );
            findings.against(&PROPERTY, entry, event, claim);
        }
    }

    fn led(
        &mut self,
        entry: &Stamped,
        resource: ResourceName,
        term: Term,
        findings: &mut Findings,
    ) {
        if self.leader.is_some_and(|leader| term < leader.term) {
            return; // it comes too late, and will be refused
        }
        let Some(reached) = self.replicas.get(&entry.by) else { return };
        if let Some((last, event)) = self.last.filter(|(last, _)| reached.position < *last) {
            let who = findings.process(entry.by);
            let claim = format!(
                "{who} took over with entries applied up to {}, but writes up to {} were \
                 acknowledged",
                findings.position(resource, reached.position),
                findings.position(resource, last)
            );
            findings.against(&PROPERTY, entry, event, claim);
        }
        let (from, event) = (reached.position, entry.event);
        self.leader = Some(Leader { process: entry.by, term, from, event, has_cut: false });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{ContentHash, Term};
    use crate::oracle::judge;

    const LOG: ResourceName = ResourceName(0);
    const NN1: ProcessId = ProcessId(1);
    const NN2: ProcessId = ProcessId(2);

    fn acked(by: ProcessId, position: u64) -> (ProcessId, Fact) {
        let (term, position, content) = (Term(1), Position(position), ContentHash(1));
        (by, Fact::Acknowledged { resource: LOG, term, position, content })
    }

    fn applied(by: ProcessId, position: u64) -> (ProcessId, Fact) {
        let (term, position, content) = (Term(1), Position(position), ContentHash(1));
        (by, Fact::Applied { resource: LOG, term, position, content })
    }

    fn leads(by: ProcessId) -> (ProcessId, Fact) {
        (by, Fact::RoleClaimed { resource: LOG, role: Role::Active, term: Term(2) })
    }

    fn found(facts: &[(ProcessId, Fact)]) -> Vec<Vec<EventId>> {
        let (found, gaps) = judge(Complete::default(), facts);
        assert_eq!(gaps, []);
        found.into_iter().map(|violation| violation.evidence).collect()
    }

    #[test]
    fn catches_an_entry_left_out_and_spares_places_that_nobody_acknowledged() {
        let log = [acked(NN1, 1), acked(NN1, 2), acked(NN1, 9)];
        let spared = [applied(NN2, 1), applied(NN2, 2), applied(NN2, 9)];
        assert_eq!(found(&[&log[..], &spared[..]].concat()), [[]; 0]);
        let hole = [applied(NN2, 1), applied(NN2, 9)];
        assert_eq!(found(&[&log[..], &hole[..]].concat()), [[EventId(2), EventId(5)]]);
        let back = [applied(NN2, 2), applied(NN2, 1)];
        assert_eq!(found(&back), [[EventId(1), EventId(2)]]);
    }

    #[test]
    fn catches_a_leader_without_the_tail_and_spares_one_that_has_it_from_an_image() {
        let log = [acked(NN1, 1), acked(NN1, 2)];
        let image = (NN2, Fact::Restored { resource: LOG, position: Position(2) });
        assert_eq!(found(&[&log[..], &[image, leads(NN2)]].concat()), [[]; 0]);
        let short = [applied(NN2, 1), leads(NN2)];
        assert_eq!(found(&[&log[..], &short[..]].concat()), [[EventId(2), EventId(4)]]);
    }

    #[test]
    fn catches_a_deposed_leader_that_goes_on_and_spares_answers_that_come_late() {
        let log = [acked(NN1, 1), applied(NN2, 1), applied(NN2, 2), leads(NN2)];
        assert_eq!(found(&[&log[..], &[acked(NN1, 2)]].concat()), [[]; 0]);
        assert_eq!(found(&[&log[..], &[acked(NN1, 3)]].concat()), [[EventId(4), EventId(5)]]);
        // Its promotion took so long that another leads meanwhile: that one may go on.
        let late = (NN1, Fact::RoleClaimed { resource: LOG, role: Role::Active, term: Term(1) });
        let two = [applied(NN1, 1), applied(NN2, 1), leads(NN2), late, acked(NN2, 2)];
        assert_eq!(found(&two), [[]; 0]);
    }

    #[test]
    fn catches_a_deposed_leader_where_positions_leap_with_the_term() {
        let leaps = (NN2, Fact::Restored { resource: LOG, position: Position(200) });
        let keeps = (NN2, Fact::Truncated { resource: LOG, position: Position(102) });
        let log = [acked(NN1, 101), leaps, leads(NN2), keeps];
        assert_eq!(found(&[&log[..], &[acked(NN1, 102)]].concat()), [[]; 0]);
        assert_eq!(found(&[&log[..], &[acked(NN1, 103)]].concat()), [[EventId(3), EventId(5)]]);
    }
}
