//! Belief: what a controller holds its process for is what that is, and one alone is active.
//!
//! While something is broken nobody can know: a controller is wrong for as long as it takes to
//! notice, and two may hold themselves active. After the last heal that must end.
//!
//! Here: claims to the active role, controllers with their ideas, and since when they do not fit.
//! Never here: whether the service works meanwhile.
//! Modelled on: HADOOP-10251: a healthy lock, and both NameNodes standby.

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{Fact, ResourceName, Role, kind};
use crate::oracle::{Checker, Findings, GRACE, Overdue, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "role/belief",
    meaning: "after all faults heal, at most one node is active and the failover controllers \
              agree on it",
    source: "HADOOP-10251, HADOOP-8217",
};

/// Claims, ideas, and since when they do not fit.
#[derive(Clone, Debug, Default)]
pub(crate) struct Belief {
    active: OrdSet<(ResourceName, ProcessId)>,
    controllers: OrdSet<ProcessId>,
    ideas: OrdMap<ProcessId, (ProcessId, Option<Role>)>,
    healed: Option<SimTime>,
    wrong: Option<(SimTime, EventId)>,
    /// The latest inconsistent state, for the violation message.
    mismatch: String,
}

impl Belief {
    fn fits(&self) -> bool {
        let is_active = |process| self.active.iter().any(|(_, active)| *active == process);
        let known = self.ideas.values().all(|(process, role)| {
            role.is_none_or(|role| (role == Role::Active) == is_active(*process))
        });
        let mut held = self.controllers.iter().map(|holder| self.ideas.get(holder));
        let held = held.all(|idea| idea.is_some_and(|(_, role)| *role == Some(Role::Active)));
        let mut resources = self.active.iter().map(|(resource, _)| *resource);
        let first = resources.next();
        let alone =
            resources.try_fold(first, |last, next| (last != Some(next)).then_some(Some(next)));
        known && held && alone.is_some()
    }

    /// Lists the active nodes, the lock holders and each controller's view of its node.
    fn describe(&self, findings: &Findings) -> String {
        let name = |process: &ProcessId| findings.process(*process);
        let mut parts: Vec<_> =
            self.active.iter().map(|(_, node)| format!("{} is active", name(node))).collect();
        if parts.is_empty() {
            parts.push("no node is active".to_owned());
        }
        parts.extend(
            self.controllers.iter().map(|holder| format!("{} holds the lock", name(holder))),
        );
        for (controller, (node, role)) in &self.ideas {
            let state = role.map_or("unknown", |role| role.name());
            parts.push(format!("{} sees {} as {state}", name(controller), name(node)));
        }
        parts.join(", ")
    }

    const fn overdue(&self) -> Overdue {
        Overdue { healed: self.healed, since: self.wrong, grace: GRACE }
    }
}

impl Checker for Belief {
    const HEARS: &[u16] =
        &[kind::ROLE_CLAIMED, kind::ROLE_LOST, kind::BELIEVED, kind::DIED, kind::HEALED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::RoleClaimed { resource, role, .. } = *fact {
            match role {
                Role::Active => drop(self.active.insert((resource, entry.by))),
                Role::Controller => drop(self.controllers.insert(entry.by)),
                Role::Standby | Role::Leader | Role::Follower => {}
            }
        } else if let Fact::RoleLost { resource, role, .. } = *fact {
            match role {
                Role::Active => drop(self.active.remove(&(resource, entry.by))),
                Role::Controller => drop(self.controllers.remove(&entry.by)),
                Role::Standby | Role::Leader | Role::Follower => {}
            }
        } else if let Fact::Believed { process, role } = *fact {
            self.ideas.insert(entry.by, (process, role));
        } else if let Fact::Died { .. } = *fact {
            self.ideas.remove(&entry.by);
        } else if *fact == Fact::Healed {
            self.healed = Some(entry.at);
        }
        if self.fits() {
            self.finish(entry.at, findings); // it may have come too late
            self.wrong = None;
        } else {
            self.wrong.get_or_insert((entry.at, entry.event));
            self.mismatch = self.describe(findings);
        }
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        self.overdue().is_awaited(now).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        if let Some((due, event)) = self.overdue().at(end) {
            let claim = format!(
                "HA states were inconsistent {GRACE} s after all faults healed: {}",
                self.mismatch
            );
            findings.late(&PROPERTY, due, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Term;
    use crate::oracle::judge;

    const NN1: ProcessId = ProcessId(1);
    const NN2: ProcessId = ProcessId(2);
    const FC1: ProcessId = ProcessId(3);

    fn claims(by: ProcessId, role: Role) -> (ProcessId, Fact) {
        let resource = ResourceName(u32::from(role == Role::Controller));
        (by, Fact::RoleClaimed { resource, role, term: Term(1) })
    }

    fn holds_for(process: ProcessId, role: Role) -> (ProcessId, Fact) {
        (FC1, Fact::Believed { process, role: Some(role) })
    }

    fn after_a_while(facts: &[(ProcessId, Fact)]) -> usize {
        let mut facts = facts.to_vec();
        facts.push((ProcessId::NOBODY, Fact::Healed));
        let seconds = usize::try_from(GRACE.as_millis() / 1_000).unwrap();
        facts.extend(vec![(ProcessId(9), Fact::Started { intact: true }); seconds]);
        judge(Belief::default(), &facts).0.len()
    }

    #[test]
    fn catches_a_lock_without_an_active_and_spares_a_standby_of_a_controller_that_waits() {
        let holder = claims(FC1, Role::Controller);
        let promoted = [holder, holds_for(NN1, Role::Active), claims(NN1, Role::Active)];
        assert_eq!(after_a_while(&promoted), 0);
        assert_eq!(after_a_while(&[holds_for(NN1, Role::Standby)]), 0);
        assert_eq!(after_a_while(&promoted[..2]), 1);
        assert_eq!(after_a_while(&[holder, holds_for(NN1, Role::Standby)]), 1);
    }

    #[test]
    fn catches_two_active_processes_and_spares_them_while_something_is_broken() {
        let two = [claims(NN1, Role::Active), claims(NN2, Role::Active)];
        assert_eq!(judge(Belief::default(), &two), (vec![], vec![]));
        assert_eq!(after_a_while(&two), 1);
    }
}
