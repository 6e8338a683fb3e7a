//! One effect: who tells a client that a write is safe holds the role that lets it.
//!
//! Two may hold themselves active while they cannot hear of each other; but what a process does
//! after it gave the role up must not take effect any more.
//!
//! Here: the holders of active and leading roles.
//! Never here: what is acknowledged (`log/complete` compares that); stale reads.
//! Modelled on: HDFS-2693; fencing tokens.

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{Fact, ResourceName, Role, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "role/one-effect",
    meaning: "only the active node or leader acknowledges writes to clients",
    source: "HDFS-2693; fencing tokens",
};

/// Who gave a role up, and when.
#[derive(Clone, Debug, Default)]
pub(crate) struct OneEffect {
    lost: OrdMap<(ResourceName, ProcessId), EventId>,
}

impl Checker for OneEffect {
    const HEARS: &[u16] = &[kind::ACKNOWLEDGED, kind::ROLE_CLAIMED, kind::ROLE_LOST];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::RoleClaimed { resource, role: Role::Active | Role::Leader, .. } = *fact {
            self.lost.remove(&(resource, entry.by));
        } else if let Fact::RoleLost { resource, role: Role::Active | Role::Leader, .. } = *fact {
            self.lost.insert((resource, entry.by), entry.event);
        } else if let Fact::Acknowledged { resource, position, .. } = *fact
            && let Some(event) = self.lost.get(&(resource, entry.by)).copied()
        {
            let who = findings.process(entry.by);
            let claim = format!(
                "{who} acknowledged {} of {} after stepping down",
                findings.position(resource, position),
                findings.resource(resource)
            );
            findings.against(&PROPERTY, entry, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{ContentHash, Position, Term};
    use crate::oracle::judge;

    const NS: ResourceName = ResourceName(0);
    const NN1: ProcessId = ProcessId(1);

    #[test]
    fn catches_an_answer_after_the_role_and_spares_one_in_it() {
        let (role, term) = (Role::Active, Term(1));
        let claimed = (NN1, Fact::RoleClaimed { resource: NS, role, term });
        let lost = (NN1, Fact::RoleLost { resource: NS, role, term });
        let (position, content) = (Position(7), ContentHash(1));
        let acked = (NN1, Fact::Acknowledged { resource: NS, term, position, content });
        let spared = [claimed, acked, lost, claimed, acked];
        assert_eq!(judge(OneEffect::default(), &spared), (vec![], vec![]));
        let (found, _) = judge(OneEffect::default(), &[claimed, lost, acked]);
        assert_eq!(found[0].evidence, [EventId(2), EventId(3)]);
    }
}
