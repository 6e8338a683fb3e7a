//! Led again: what somebody has led, somebody leads after the last heal.
//!
//! Users miss most leaders at once. Who keeps the house, nobody misses.
//!
//! Here: since when a resource has had no leader though all its members live.
//! Never here: a resource with a dead member, which may be the one that it needs.
//! Modelled on: HIVE-29720; the eventual leader of Chandra, Hadzilacos and Toueg.

use crate::collections::OrdMap;
use crate::engine::id::EventId;
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{Fact, ResourceName};
use crate::oracle::members::{GRACE, HEARD, Member, Members};
use crate::oracle::{Checker, Findings, Overdue, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "role/led-again",
    meaning: "a group has a leader again after all faults heal, if all its members are running",
    source: "HIVE-29720",
};

/// Who leads what.
#[derive(Clone, Debug, Default)]
pub(crate) struct LedAgain {
    members: Members,
    /// Of all that was ever led: since when it could be, and is not.
    vacant: OrdMap<ResourceName, Option<(SimTime, EventId)>>,
}

impl LedAgain {
    fn overdue(&self) -> impl Iterator<Item = (ResourceName, Overdue)> {
        self.vacant.iter().map(|(resource, since)| {
            (*resource, Overdue { healed: self.members.healed, since: *since, grace: GRACE })
        })
    }
}

impl Checker for LedAgain {
    const HEARS: &[u16] = HEARD;

    fn observe(&mut self, entry: &Stamped, fact: &Fact, _findings: &mut Findings) {
        self.members.observe(entry, fact);
        for (resource, members) in &self.members.of {
            if members.values().any(Member::leads) {
                self.vacant.insert(*resource, None);
            } else if let Some(since) = self.vacant.get_mut(resource) {
                let all_live = members.values().all(|member| !member.dead);
                *since = all_live.then(|| since.unwrap_or((entry.at, entry.event)));
            }
        }
    }

    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        self.overdue().any(|(_, overdue)| overdue.is_awaited(now)).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        for (resource, overdue) in self.overdue() {
            let Some((due, event)) = overdue.at(end) else { continue };
            let what = findings.resource(resource);
            let claim =
                format!("{what} had no leader or active node {GRACE} s after all faults healed");
            findings.late(&PROPERTY, due, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::history::{Role, Term};
    use crate::oracle::members::after_the_grace;

    #[test]
    fn catches_a_vacancy_among_the_living_and_spares_the_bereft_and_the_never_led() {
        let (resource, term) = (ResourceName(0), Term(1));
        let claims = |by, role| (ProcessId(by), Fact::RoleClaimed { resource, role, term });
        let steps_down = (ProcessId(1), Fact::RoleLost { resource, role: Role::Active, term });
        let dies = (ProcessId(2), Fact::Died { by_itself: false });
        let starts = (ProcessId(2), Fact::Started { intact: true });
        let vacant = [claims(1, Role::Active), claims(2, Role::Standby), steps_down];
        let found = |more: &[_]| after_the_grace(LedAgain::default(), &[&vacant, more].concat());
        assert_eq!([found(&[]), found(&[dies, starts])], [1, 1]);
        assert_eq!([found(&[dies]), found(&[claims(2, Role::Active)])], [0, 0]);
        assert_eq!(after_the_grace(LedAgain::default(), &[claims(2, Role::Standby)]), 0);
    }
}
