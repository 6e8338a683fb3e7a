//! Checks that a full block report reveals no valid replica that had not been counted.
//!
//! In HDFS-2742 and HDFS-17453, a new active NameNode marked valid replicas as corrupt.

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::history::{HistoryEvent, kind};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "state/copies-counted",
    meaning: "a full block report reveals no valid replica that the NameNode had not counted",
    source: "HDFS-2742, HDFS-17453: a new active NameNode marked valid replicas as corrupt",
};

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ReplicasCounted;

impl Checker for ReplicasCounted {
    const OBSERVED_KINDS: &[u16] = &[kind::RECOUNTED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let HistoryEvent::Recounted { holder, copies, counted, .. } = *decoded else { return };
        if counted < copies {
            let (process, holder) = (findings.process(entry.by), findings.process(holder));
            let claim = format!(
                "{process} had not counted {} of the {copies} valid replicas on {holder}",
                copies - counted
            );
            let events = vec![entry.event];
            findings.report(entry.at, PROPERTY.name, Evidence { claim, events });
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;
    use hadr_core::history::ResourceName;

    use super::*;
    use crate::run_checker;

    #[test]
    fn catches_uncounted_replica_and_ignores_empty_holder() {
        let recounted = |copies, counted| {
            let (resource, holder) = (ResourceName(0), ProcessId(2));
            (ProcessId(1), HistoryEvent::Recounted { resource, holder, copies, counted })
        };
        assert_eq!(
            run_checker(ReplicasCounted, &[recounted(0, 0), recounted(9, 9)]),
            (vec![], vec![])
        );
        assert_eq!(run_checker(ReplicasCounted, &[recounted(9, 8)]).0.len(), 1);
    }
}
