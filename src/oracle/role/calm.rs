//! Calm: some time after the last heal, roles stay where they are.
//!
//! Here: how often the active or leading role of a resource was taken since.
//! Never here: the failovers that faults cause.
//! Modelled on: HDFS-3906, HADOOP-9220: clusters that fail over for ever.

use crate::collections::OrdMap;
use crate::engine::id::EventId;
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{Fact, ResourceName, Role, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "role/calm",
    meaning: "from five minutes after all faults heal, leadership changes at most twice",
    source: "HDFS-3906, HADOOP-9220",
};

/// What a heal sets off is over by then.
const SETTLING: SimDuration = SimDuration::from_secs(300);
const CHANGES_MAX: u32 = 2;

/// Changes since all has settled.
#[derive(Clone, Debug, Default)]
pub(crate) struct Calm {
    healed: Option<SimTime>,
    changes: OrdMap<ResourceName, (u32, EventId)>,
}

impl Checker for Calm {
    const HEARS: &[u16] = &[kind::HEALED, kind::ROLE_CLAIMED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if *fact == Fact::Healed {
            self.healed = Some(entry.at);
        }
        let Fact::RoleClaimed { resource, role: Role::Active | Role::Leader, .. } = *fact else {
            return;
        };
        if self.healed.is_none_or(|healed| entry.at <= healed + SETTLING) {
            return;
        }
        let (changes, first) = self.changes.entry(resource).or_insert((0, entry.event));
        *changes += 1;
        let (changes, first) = (*changes, *first);
        if CHANGES_MAX < changes {
            let what = findings.resource(resource);
            let claim = format!(
                "{what} changed its leader {changes} times more than {SETTLING} s after all \
                 faults healed"
            );
            findings.against(&PROPERTY, entry, first, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::history::Term;
    use crate::oracle::judge;

    #[test]
    fn catches_a_cluster_that_fails_over_for_ever_and_spares_the_failover_of_a_heal() {
        let (resource, role) = (ResourceName(0), Role::Active);
        let claim = |term| (ProcessId(1), Fact::RoleClaimed { resource, role, term: Term(term) });
        let run = |seconds: usize, claims: u64| {
            let mut facts = vec![(ProcessId::NOBODY, Fact::Healed)];
            facts.extend(vec![(ProcessId(9), Fact::Started { intact: true }); seconds]);
            facts.extend((0..claims).map(claim));
            judge(Calm::default(), &facts).0
        };
        assert_eq!(run(0, 9), []);
        assert_eq!(run(301, 2), []);
        assert_eq!(run(301, 3)[0].evidence, [EventId(303), EventId(305)]);
    }
}
