//! Rejoins: who took part in something and lives takes part again after the last heal.
//!
//! Here: which living members hold no role, and when that has lasted too long.
//! Never here: members that ended themselves; a resource that nobody leads, which has nothing to
//! rejoin (`role/led-again`).
//! Modelled on: ZOOKEEPER-1732, ZOOKEEPER-2164: a server outside a healthy ensemble.

use crate::engine::id::ProcessId;
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{Fact, ResourceName};
use crate::oracle::members::{GRACE, HEARD, Member, Members};
use crate::oracle::{Checker, Findings, Overdue, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "process/rejoins",
    meaning: "every running member of a group that has a leader rejoins after all faults heal",
    source: "ZOOKEEPER-1732, ZOOKEEPER-2164",
};

/// Who takes part in what.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rejoins(Members);

impl Rejoins {
    /// Living members without a role of what somebody leads.
    fn out(&self) -> impl Iterator<Item = (ResourceName, ProcessId, Overdue)> {
        let led = self.0.of.iter().filter(|(_, members)| members.values().any(Member::leads));
        led.flat_map(|(resource, members)| {
            members.iter().map(|(process, member)| {
                let overdue = Overdue { healed: self.0.healed, since: member.out, grace: GRACE };
                (*resource, *process, overdue)
            })
        })
    }
}

impl Checker for Rejoins {
    const HEARS: &[u16] = HEARD;

    fn observe(&mut self, entry: &Stamped, fact: &Fact, _findings: &mut Findings) {
        self.0.observe(entry, fact);
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        self.out().any(|(.., overdue)| overdue.is_awaited(now)).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        let out = self
            .out()
            .filter_map(|(resource, process, overdue)| Some((resource, process, overdue.at(end)?)));
        for (resource, process, (due, event)) in out {
            let (who, what) = (findings.process(process), findings.resource(resource));
            let claim = format!("{who} had not rejoined {what} {GRACE} s after all faults healed");
            findings.late(&PROPERTY, due, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::EventId;
    use crate::history::{Role, Term};
    use crate::oracle::members::after_the_grace;
    use crate::oracle::{Gap, Names, Oracle};

    const ZK1: ProcessId = ProcessId(1);
    const ZK2: ProcessId = ProcessId(2);

    fn after_a_while(facts: &[(ProcessId, Fact)]) -> usize {
        after_the_grace(Rejoins::default(), facts)
    }

    #[test]
    fn a_run_that_ends_within_the_grace_says_so() {
        let (resource, term) = (ResourceName(0), Term(1));
        let mut oracle = Oracle::new(Names::default());
        for (by, fact) in [
            (ZK1, Fact::RoleClaimed { resource, role: Role::Leader, term }),
            (ZK2, Fact::RoleClaimed { resource, role: Role::Follower, term }),
            (ZK2, Fact::RoleLost { resource, role: Role::Follower, term }),
            (ProcessId::NOBODY, Fact::Healed),
        ] {
            let (at, event) = (SimTime::START + GRACE, EventId(1));
            oracle.observe(&Stamped { at, by, event, note: fact.into() }, &fact);
        }
        assert_eq!(oracle.clone().finish(SimTime::START), (vec![], vec![]), "it was in the audit");
        let (found, gaps) = oracle.finish(SimTime::START + GRACE.scaled(3, 2));
        assert_eq!(found, []);
        assert!(matches!(&gaps[..], [Gap::Unseen { what }] if what.starts_with(PROPERTY.name)));
    }

    #[test]
    fn catches_a_member_that_stays_out_and_spares_the_dead_and_the_leaderless() {
        let resource = ResourceName(0);
        let claims = |by, role| (by, Fact::RoleClaimed { resource, role, term: Term(1) });
        let loses = |by, role| (by, Fact::RoleLost { resource, role, term: Term(1) });
        let both = [claims(ZK1, Role::Leader), claims(ZK2, Role::Follower)];
        let out = [&both[..], &[loses(ZK2, Role::Follower)]].concat();
        assert_eq!((after_a_while(&both), after_a_while(&out)), (0, 1));
        let dead = [&out[..], &[(ZK2, Fact::Died { by_itself: true })]].concat();
        let leaderless = [&out[..], &[loses(ZK1, Role::Leader)]].concat();
        assert_eq!((after_a_while(&dead), after_a_while(&leaderless)), (0, 0));
    }
}
