//! Outlives: a standby does not end itself.
//!
//! An active process that can no longer write has to; a standby that cannot read waits. If it ends
//! as well, nobody is left to take over once all is well again.
//!
//! Here: who holds a standby role.
//! Never here: why it ended; ends by a fault.
//! Modelled on: HDFS-3891: a standby that found no quorum of journals ended itself.

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{Fact, Role, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "role/standby-outlives",
    meaning: "a standby keeps running when other processes are unreachable",
    source: "HDFS-3891",
};

/// Since when each is a standby.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outlives {
    standbys: OrdMap<ProcessId, EventId>,
}

impl Checker for Outlives {
    const HEARS: &[u16] = &[kind::ROLE_CLAIMED, kind::ROLE_LOST, kind::DIED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::RoleClaimed { role: Role::Standby, .. } = *fact {
            self.standbys.insert(entry.by, entry.event);
        } else if let Fact::RoleLost { role: Role::Standby, .. } = *fact {
            self.standbys.remove(&entry.by);
        } else if let Fact::Died { by_itself } = *fact
            && let Some(since) = self.standbys.remove(&entry.by)
            && by_itself
        {
            let who = findings.process(entry.by);
            findings.against(&PROPERTY, entry, since, format!("{who} exited while in standby"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{ResourceName, Term};
    use crate::oracle::judge;

    #[test]
    fn catches_a_standby_that_ends_and_spares_an_active_and_one_that_was_killed() {
        let nn1 = ProcessId(1);
        let (resource, term) = (ResourceName(0), Term(0));
        let claims = |role| (nn1, Fact::RoleClaimed { resource, role, term });
        let died = |by_itself| (nn1, Fact::Died { by_itself });
        let promoted =
            [claims(Role::Standby), (nn1, Fact::RoleLost { resource, role: Role::Standby, term })];
        let found = |facts: &[(ProcessId, Fact)]| judge(Outlives::default(), facts).0.len();
        assert_eq!(found(&[claims(Role::Standby), died(true)]), 1);
        assert_eq!(found(&[claims(Role::Standby), died(false)]), 0);
        assert_eq!(found(&[&promoted[..], &[claims(Role::Active), died(true)]].concat()), 0);
    }
}
