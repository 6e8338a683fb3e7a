//! Checks that a process acknowledges no write after stepping down.
//!
//! Two partitioned nodes may both consider themselves active, which this property allows. See
//! HDFS-2693 and fencing tokens.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, ResourceName, Role, kind};

use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "role/one-effect",
    meaning: "only the active node or leader acknowledges writes to clients",
    source: "HDFS-2693; fencing tokens",
};

/// The event at which each former leader stepped down.
#[derive(Clone, Debug, Default)]
pub(crate) struct OneEffect {
    lost: OrdMap<(ResourceName, ProcessId), EventId>,
}

impl Checker for OneEffect {
    const OBSERVED_KINDS: &[u16] = &[kind::ACKNOWLEDGED, kind::ROLE_CLAIMED, kind::ROLE_LOST];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::RoleClaimed { resource, role: Role::Active | Role::Leader, .. } =
            *decoded
        {
            self.lost.remove(&(resource, entry.by));
        } else if let HistoryEvent::RoleLost {
            resource, role: Role::Active | Role::Leader, ..
        } = *decoded
        {
            self.lost.insert((resource, entry.by), entry.event);
        } else if let HistoryEvent::Acknowledged { resource, position, .. } = *decoded
            && let Some(event) = self.lost.get(&(resource, entry.by)).copied()
        {
            let process = findings.process(entry.by);
            let claim = format!(
                "{process} acknowledged {} of {} after stepping down",
                findings.position(resource, position),
                findings.resource(resource)
            );
            findings.report_conflict_citing(&PROPERTY, entry, event, claim, &[position]);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{ContentHash, Position, Term};

    use super::*;
    use crate::run_checker;

    const NS: ResourceName = ResourceName(0);
    const NN1: ProcessId = ProcessId(1);

    #[test]
    fn catches_ack_after_step_down_and_ignores_ack_while_active() {
        let (role, term) = (Role::Active, Term(1));
        let claimed = (NN1, HistoryEvent::RoleClaimed { resource: NS, role, term });
        let lost = (NN1, HistoryEvent::RoleLost { resource: NS, role, term });
        let (position, content) = (Position(7), ContentHash(1));
        let acked = (NN1, HistoryEvent::Acknowledged { resource: NS, term, position, content });
        let valid = [claimed, acked, lost, claimed, acked];
        assert_eq!(run_checker(OneEffect::default(), &valid), (vec![], vec![]));
        let (found, _) = run_checker(OneEffect::default(), &[claimed, lost, acked]);
        assert_eq!(found[0].evidence, [EventId(2), EventId(3)]);
    }
}
