//! Checks that a group that once had a leader has one again after all faults heal.
//!
//! This covers leaders whose absence clients do not notice, such as the housekeeping leader in
//! HIVE-29720. A group with a dead member is exempt, since it may need that member. Compare the
//! eventual leader of Chandra, Hadzilacos and Toueg.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::EventId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, ResourceName};

use crate::members::{EVENT_KINDS, GRACE, Member, Members};
use crate::{Checker, Deadline, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "role/led-again",
    meaning: "a group has a leader again after all faults heal, if all its members are running",
    source: "HIVE-29720",
};

#[derive(Clone, Debug, Default)]
pub(crate) struct EventualLeader {
    members: Members,
    /// For each resource that has had a leader: since when it has had none although all members are
    /// up.
    leaderless: OrdMap<ResourceName, Option<(SimTime, EventId)>>,
}

impl EventualLeader {
    fn deadlines(&self) -> impl Iterator<Item = (ResourceName, Deadline)> {
        self.leaderless.iter().map(|(resource, since)| {
            (*resource, Deadline { healed: self.members.healed, since: *since, grace: GRACE })
        })
    }
}

impl Checker for EventualLeader {
    const OBSERVED_KINDS: &[u16] = EVENT_KINDS;

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, _findings: &mut Findings) {
        self.members.observe(entry, decoded);
        for (resource, members) in &self.members.by_resource {
            if members.values().any(Member::is_leader) {
                self.leaderless.insert(*resource, None);
            } else if let Some(since) = self.leaderless.get_mut(resource) {
                let all_live = members.values().all(|member| !member.dead);
                *since = all_live.then(|| since.unwrap_or((entry.at, entry.event)));
            }
        }
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        self.deadlines().any(|(_, deadline)| deadline.is_pending(now)).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        for (resource, deadline) in self.deadlines() {
            let Some((due, event)) = deadline.missed_by(end) else { continue };
            let group = findings.resource(resource);
            let claim =
                format!("{group} had no leader or active node {GRACE} s after all faults healed");
            findings.report_overdue(&PROPERTY, due, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;
    use hadr_core::history::{Role, Term};

    use super::*;
    use crate::members::violations_after_grace;

    #[test]
    fn catches_missing_leader_and_ignores_degraded_or_never_led_group() {
        let (resource, term) = (ResourceName(0), Term(1));
        let claims = |by, role| (ProcessId(by), HistoryEvent::RoleClaimed { resource, role, term });
        let steps_down =
            (ProcessId(1), HistoryEvent::RoleLost { resource, role: Role::Active, term });
        let dies = (ProcessId(2), HistoryEvent::Died { by_itself: false });
        let starts = (ProcessId(2), HistoryEvent::Started { intact: true });
        let leaderless = [claims(1, Role::Active), claims(2, Role::Standby), steps_down];
        let found = |more: &[_]| {
            violations_after_grace(EventualLeader::default(), &[&leaderless, more].concat())
        };
        assert_eq!([found(&[]), found(&[dies, starts])], [1, 1]);
        assert_eq!([found(&[dies]), found(&[claims(2, Role::Active)])], [0, 0]);
        assert_eq!(
            violations_after_grace(EventualLeader::default(), &[claims(2, Role::Standby)]),
            0
        );
    }
}
