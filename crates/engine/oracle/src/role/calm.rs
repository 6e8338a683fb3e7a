//! Checks that leadership stops changing some time after all faults heal.
//!
//! In HDFS-3906 and HADOOP-9220, clusters failed over indefinitely.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::EventId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{HistoryEvent, ResourceName, Role, kind};

use crate::writers::events::WriterEvent;
use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "role/calm",
    meaning: "from five minutes after all faults heal, leadership changes at most twice",
    source: "HDFS-3906, HADOOP-9220",
};

/// Time allowed for failovers caused by the heal itself.
const SETTLING: SimDuration = SimDuration::from_secs(300);
const CHANGES_MAX: u32 = 2;

/// Counts leadership changes after the settling period.
#[derive(Clone, Debug, Default)]
pub(crate) struct NoFlapping {
    healed: Option<SimTime>,
    changes: OrdMap<ResourceName, (u32, EventId)>,
    /// The groups of external programs, and whether they are meant to take turns.
    rotates: OrdMap<ResourceName, bool>,
}

impl Checker for NoFlapping {
    const OBSERVED_KINDS: &[u16] = &[kind::HEALED, kind::ROLE_CLAIMED, kind::NOTED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if *decoded == HistoryEvent::Healed {
            self.healed = Some(entry.at);
        } else if let Some(WriterEvent::Policy(policy)) = WriterEvent::read(decoded) {
            self.rotates.insert(policy.group, policy.rotates);
        }
        let HistoryEvent::RoleClaimed { resource, role: Role::Active | Role::Leader, .. } =
            *decoded
        else {
            return;
        };
        if self.healed.is_none_or(|healed| entry.at <= healed + SETTLING) {
            return;
        }
        let advice = match self.rotates.get(&resource) {
            Some(true) => return,
            Some(false) => "; if the programs take turns, set hadr.external.rotation = true",
            None => "",
        };
        let (changes, first) = self.changes.entry(resource).or_insert((0, entry.event));
        *changes += 1;
        let (changes, first) = (*changes, *first);
        if CHANGES_MAX < changes {
            let group = findings.resource(resource);
            let claim = format!(
                "{group} changed its leader {changes} times more than {SETTLING} s after all \
                 faults healed{advice}"
            );
            findings.report_conflict(&PROPERTY, entry, first, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;
    use hadr_core::history::Term;

    use super::*;
    use crate::run_checker;

    #[test]
    fn catches_flapping_and_ignores_failovers_while_settling() {
        let (resource, role) = (ResourceName(0), Role::Active);
        let claim =
            |term| (ProcessId(1), HistoryEvent::RoleClaimed { resource, role, term: Term(term) });
        let run = |seconds: usize, claims: u64| {
            let mut events = vec![(ProcessId::NONE, HistoryEvent::Healed)];
            events.extend(vec![(ProcessId(9), HistoryEvent::Started { intact: true }); seconds]);
            events.extend((0..claims).map(claim));
            run_checker(NoFlapping::default(), &events).0
        };
        assert_eq!(run(0, 9), []);
        assert_eq!(run(301, 2), []);
        assert_eq!(run(301, 3)[0].evidence, [EventId(303), EventId(305)]);
    }
}
