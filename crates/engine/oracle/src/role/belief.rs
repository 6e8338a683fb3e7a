//! Checks that at most one node is active and that each failover controller's view of its node is
//! correct.
//!
//! Stale views and dual actives are unavoidable during a fault, so this is required only after all
//! faults heal. In HADOOP-10251, the lock was held while both NameNodes were standby.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, ResourceName, Role, kind};

use crate::{Checker, Deadline, Findings, GRACE, Property};

pub const PROPERTY: Property = Property {
    name: "role/belief",
    meaning: "after all faults heal, at most one node is active and the failover controllers \
              agree on it",
    source: "HADOOP-10251, HADOOP-8217",
};

#[derive(Clone, Debug, Default)]
pub(crate) struct Belief {
    active: OrdSet<(ResourceName, ProcessId)>,
    controllers: OrdSet<ProcessId>,
    views: OrdMap<ProcessId, (ProcessId, Option<Role>)>,
    healed: Option<SimTime>,
    inconsistent_since: Option<(SimTime, EventId)>,
    /// The latest inconsistent state, for the violation message.
    mismatch: String,
}

impl Belief {
    fn is_consistent(&self) -> bool {
        let is_active = |process| self.active.iter().any(|(_, active)| *active == process);
        let views_match = self.views.values().all(|(process, role)| {
            role.is_none_or(|role| (role == Role::Active) == is_active(*process))
        });
        let mut held = self.controllers.iter().map(|holder| self.views.get(holder));
        let held = held.all(|view| view.is_some_and(|(_, role)| *role == Some(Role::Active)));
        let mut resources = self.active.iter().map(|(resource, _)| *resource);
        let first = resources.next();
        let alone =
            resources.try_fold(first, |last, next| (last != Some(next)).then_some(Some(next)));
        views_match && held && alone.is_some()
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
        for (controller, (node, role)) in &self.views {
            let state = role.map_or("unknown", |role| role.name());
            parts.push(format!("{} sees {} as {state}", name(controller), name(node)));
        }
        parts.join(", ")
    }

    const fn deadline(&self) -> Deadline {
        Deadline { healed: self.healed, since: self.inconsistent_since, grace: GRACE }
    }
}

impl Checker for Belief {
    const OBSERVED_KINDS: &[u16] =
        &[kind::ROLE_CLAIMED, kind::ROLE_LOST, kind::BELIEVED, kind::DIED, kind::HEALED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::RoleClaimed { resource, role, .. } = *decoded {
            match role {
                Role::Active => drop(self.active.insert((resource, entry.by))),
                Role::Controller => drop(self.controllers.insert(entry.by)),
                Role::Standby | Role::Leader | Role::Follower => {}
            }
        } else if let HistoryEvent::RoleLost { resource, role, .. } = *decoded {
            match role {
                Role::Active => drop(self.active.remove(&(resource, entry.by))),
                Role::Controller => drop(self.controllers.remove(&entry.by)),
                Role::Standby | Role::Leader | Role::Follower => {}
            }
        } else if let HistoryEvent::Believed { process, role } = *decoded {
            self.views.insert(entry.by, (process, role));
        } else if let HistoryEvent::Died { .. } = *decoded {
            self.views.remove(&entry.by);
        } else if *decoded == HistoryEvent::Healed {
            self.healed = Some(entry.at);
        }
        if self.is_consistent() {
            // Consistency may have been restored after the deadline.
            self.finish(entry.at, findings);
            self.inconsistent_since = None;
        } else {
            self.inconsistent_since.get_or_insert((entry.at, entry.event));
            self.mismatch = self.describe(findings);
        }
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        self.deadline().is_pending(now).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        if let Some((due, event)) = self.deadline().missed_by(end) {
            let claim = format!(
                "HA states were inconsistent {GRACE} s after all faults healed: {}",
                self.mismatch
            );
            findings.report_overdue(&PROPERTY, due, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::Term;

    use super::*;
    use crate::run_checker;

    const NN1: ProcessId = ProcessId(1);
    const NN2: ProcessId = ProcessId(2);
    const FC1: ProcessId = ProcessId(3);

    fn claims(by: ProcessId, role: Role) -> (ProcessId, HistoryEvent) {
        let resource = ResourceName(u32::from(role == Role::Controller));
        (by, HistoryEvent::RoleClaimed { resource, role, term: Term(1) })
    }

    fn sees_as(process: ProcessId, role: Role) -> (ProcessId, HistoryEvent) {
        (FC1, HistoryEvent::Believed { process, role: Some(role) })
    }

    fn violation_count(events: &[(ProcessId, HistoryEvent)]) -> usize {
        let mut events = events.to_vec();
        events.push((ProcessId::NONE, HistoryEvent::Healed));
        let seconds = usize::try_from(GRACE.as_millis() / 1_000).unwrap();
        events.extend(vec![(ProcessId(9), HistoryEvent::Started { intact: true }); seconds]);
        run_checker(Belief::default(), &events).0.len()
    }

    #[test]
    fn catches_lock_without_active_and_ignores_waiting_standby() {
        let holder = claims(FC1, Role::Controller);
        let promoted = [holder, sees_as(NN1, Role::Active), claims(NN1, Role::Active)];
        assert_eq!(violation_count(&promoted), 0);
        assert_eq!(violation_count(&[sees_as(NN1, Role::Standby)]), 0);
        assert_eq!(violation_count(&promoted[..2]), 1);
        assert_eq!(violation_count(&[holder, sees_as(NN1, Role::Standby)]), 1);
    }

    #[test]
    fn catches_dual_active_and_ignores_it_during_faults() {
        let two = [claims(NN1, Role::Active), claims(NN2, Role::Active)];
        assert_eq!(run_checker(Belief::default(), &two), (vec![], vec![]));
        assert_eq!(violation_count(&two), 1);
    }
}
