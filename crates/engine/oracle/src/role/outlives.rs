//! Checks that a standby never exits on its own.
//!
//! An active that cannot write must exit, but a standby that cannot read must wait, or no node is
//! left to take over. In HDFS-3891, a standby exited when it found no JournalNode quorum.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, Role, kind};

use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "role/standby-outlives",
    meaning: "a standby keeps running when other processes are unreachable",
    source: "HDFS-3891",
};

/// The event at which each process became standby.
#[derive(Clone, Debug, Default)]
pub(crate) struct StandbySurvives {
    standbys: OrdMap<ProcessId, EventId>,
}

impl Checker for StandbySurvives {
    const OBSERVED_KINDS: &[u16] = &[kind::ROLE_CLAIMED, kind::ROLE_LOST, kind::DIED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::RoleClaimed { role: Role::Standby, .. } = *decoded {
            self.standbys.insert(entry.by, entry.event);
        } else if let HistoryEvent::RoleLost { role: Role::Standby, .. } = *decoded {
            self.standbys.remove(&entry.by);
        } else if let HistoryEvent::Died { by_itself } = *decoded
            && let Some(since) = self.standbys.remove(&entry.by)
            && by_itself
        {
            let process = findings.process(entry.by);
            findings.report_conflict(
                &PROPERTY,
                entry,
                since,
                format!("{process} exited while in standby"),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{ResourceName, Term};

    use super::*;
    use crate::run_checker;

    #[test]
    fn catches_standby_exit_and_ignores_kill_or_active_exit() {
        let nn1 = ProcessId(1);
        let (resource, term) = (ResourceName(0), Term(0));
        let claims = |role| (nn1, HistoryEvent::RoleClaimed { resource, role, term });
        let died = |by_itself| (nn1, HistoryEvent::Died { by_itself });
        let promoted = [
            claims(Role::Standby),
            (nn1, HistoryEvent::RoleLost { resource, role: Role::Standby, term }),
        ];
        let found = |events: &[(ProcessId, HistoryEvent)]| {
            run_checker(StandbySurvives::default(), events).0.len()
        };
        assert_eq!(found(&[claims(Role::Standby), died(true)]), 1);
        assert_eq!(found(&[claims(Role::Standby), died(false)]), 0);
        assert_eq!(found(&[&promoted[..], &[claims(Role::Active), died(true)]].concat()), 0);
    }
}
