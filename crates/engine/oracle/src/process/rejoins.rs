//! Checks that every live member rejoins its group after all faults heal.
//!
//! In ZOOKEEPER-1732 and ZOOKEEPER-2164, a server stayed outside a healthy ensemble. Groups without
//! a leader are covered by `role/led-again`.

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, ResourceName};

use crate::members::{EVENT_KINDS, GRACE, Member, Members};
use crate::{Checker, Deadline, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "process/rejoins",
    meaning: "every running member of a group that has a leader rejoins after all faults heal",
    source: "ZOOKEEPER-1732, ZOOKEEPER-2164",
};

#[derive(Clone, Debug, Default)]
pub(crate) struct Rejoins(Members);

impl Rejoins {
    /// Returns the rejoin deadline of each member of a group that has a leader.
    fn deadlines(&self) -> impl Iterator<Item = (ResourceName, ProcessId, Deadline)> {
        let led = self
            .0
            .by_resource
            .iter()
            .filter(|(_, members)| members.values().any(Member::is_leader));
        led.flat_map(|(resource, members)| {
            members.iter().map(|(process, member)| {
                let deadline =
                    Deadline { healed: self.0.healed, since: member.roleless_since, grace: GRACE };
                (*resource, *process, deadline)
            })
        })
    }
}

impl Checker for Rejoins {
    const OBSERVED_KINDS: &[u16] = EVENT_KINDS;

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, _findings: &mut Findings) {
        self.0.observe(entry, decoded);
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        self.deadlines().any(|(.., deadline)| deadline.is_pending(now)).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        let missed = self.deadlines().filter_map(|(resource, process, deadline)| {
            Some((resource, process, deadline.missed_by(end)?))
        });
        for (resource, process, (due, event)) in missed {
            let (name, group) = (findings.process(process), findings.resource(resource));
            let claim =
                format!("{name} had not rejoined {group} {GRACE} s after all faults healed");
            findings.report_overdue(&PROPERTY, due, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::EventId;
    use hadr_core::history::{Role, Term};

    use super::*;
    use crate::members::violations_after_grace;
    use crate::{Gap, Names, Oracle};

    const ZK1: ProcessId = ProcessId(1);
    const ZK2: ProcessId = ProcessId(2);

    fn violation_count(events: &[(ProcessId, HistoryEvent)]) -> usize {
        violations_after_grace(Rejoins::default(), events)
    }

    #[test]
    fn inconclusive_if_run_ends_within_grace_period() {
        let (resource, term) = (ResourceName(0), Term(1));
        let mut oracle = Oracle::new(Names::default());
        for (by, decoded) in [
            (ZK1, HistoryEvent::RoleClaimed { resource, role: Role::Leader, term }),
            (ZK2, HistoryEvent::RoleClaimed { resource, role: Role::Follower, term }),
            (ZK2, HistoryEvent::RoleLost { resource, role: Role::Follower, term }),
            (ProcessId::NONE, HistoryEvent::Healed),
        ] {
            let (at, event) = (SimTime::START + GRACE, EventId(1));
            oracle.observe(&Stamped { at, by, event, note: decoded.into() }, &decoded);
        }
        assert_eq!(
            oracle.clone().finish(SimTime::START),
            (vec![], vec![]),
            "happened during the audit"
        );
        let (found, gaps) = oracle.finish(SimTime::START + GRACE.scaled(3, 2));
        assert_eq!(found, []);
        assert!(
            matches!(&gaps[..], [Gap::Unseen { what: group }] if group.starts_with(PROPERTY.name))
        );
    }

    #[test]
    fn catches_excluded_member_and_ignores_dead_or_leaderless() {
        let resource = ResourceName(0);
        let claims = |by, role| (by, HistoryEvent::RoleClaimed { resource, role, term: Term(1) });
        let loses = |by, role| (by, HistoryEvent::RoleLost { resource, role, term: Term(1) });
        let both = [claims(ZK1, Role::Leader), claims(ZK2, Role::Follower)];
        let excluded = [&both[..], &[loses(ZK2, Role::Follower)]].concat();
        assert_eq!((violation_count(&both), violation_count(&excluded)), (0, 1));
        let dead = [&excluded[..], &[(ZK2, HistoryEvent::Died { by_itself: true })]].concat();
        let leaderless = [&excluded[..], &[loses(ZK1, Role::Leader)]].concat();
        assert_eq!((violation_count(&dead), violation_count(&leaderless)), (0, 0));
    }
}
