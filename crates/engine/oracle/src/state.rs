//! Checks that replicas at the same log position have the same state, in memory and on disk.
//!
//! See state machine replication (Schneider 1990) and ZooKeeper's tree digest.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::history::{ContentHash, HistoryEvent, Position, ResourceName, kind};

use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "state/converges",
    meaning: "replicas at the same log position have the same state, in memory and on disk",
    source: "state machine replication; ZooKeeper's tree digest",
};

/// Number of recent positions kept per resource.
const POSITIONS_MAX: usize = 4_096;

#[derive(Clone, Copy, Debug)]
struct Observation {
    content: ContentHash,
    stored: bool,
    by: ProcessId,
    at: SimTime,
    event: EventId,
}

impl Observation {
    /// Describes the conflict with an earlier observation, which may be of the same server.
    fn describe_conflict(&self, earlier: &Observation, findings: &Findings) -> String {
        let medium = |seen: &Observation| if seen.stored { "on-disk" } else { "in-memory" };
        let other = match (earlier.by == self.by, earlier.at == self.at) {
            (false, _) => format!("{}'s {} state", findings.process(earlier.by), medium(earlier)),
            (true, true) => format!("its {} state", medium(earlier)),
            (true, false) => {
                format!("its {} state at {} s", medium(earlier), crate::to_milliseconds(earlier.at))
            }
        };
        format!("{}'s {} state differs from {other}", findings.process(self.by), medium(self))
    }
}

/// States by resource and position.
#[derive(Clone, Debug, Default)]
pub(crate) struct Converges {
    seen: OrdMap<ResourceName, OrdMap<Position, Observation>>,
}

impl Checker for Converges {
    const OBSERVED_KINDS: &[u16] = &[kind::STATE, kind::COPY_PROMOTED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::CopyPromoted { resource, position } = *decoded {
            // Later entries are lost, which `log/committed-survives` reports.
            self.seen.entry(resource).or_default().split_off(&Position(position.0 + 1));
        }
        let HistoryEvent::State { resource, position, content, stored } = *decoded else { return };
        let states = self.seen.entry(resource).or_default();
        let new = Observation { content, stored, by: entry.by, at: entry.at, event: entry.event };
        let existing = *states.entry(position).or_insert(new);
        if existing.content != content {
            let claim = format!(
                "at {}, {} (hashes {:#x} and {:#x})",
                findings.position(resource, position),
                new.describe_conflict(&existing, findings),
                content.0,
                existing.content.0
            );
            findings.report_conflict_citing(&PROPERTY, entry, existing.event, claim, &[position]);
        }
        if POSITIONS_MAX < states.len() {
            states.pop_first();
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::time::SimDuration;

    use super::*;
    use crate::run_checker;

    fn state(by: u32, position: u64, content: u64, stored: bool) -> (ProcessId, HistoryEvent) {
        let (position, content) = (Position(position), ContentHash(content));
        (
            ProcessId(by),
            HistoryEvent::State { resource: ResourceName(0), position, content, stored },
        )
    }

    #[test]
    fn catches_divergence_and_ignores_lagging_replica() {
        let valid = [state(1, 9, 7, false), state(2, 8, 6, false), state(2, 9, 7, true)];
        assert_eq!(run_checker(Converges::default(), &valid), (vec![], vec![]));
        let differ = [state(1, 9, 7, false), state(1, 9, 6, true)];
        let (found, _) = run_checker(Converges::default(), &differ);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }

    #[test]
    fn message_distinguishes_self_conflict_from_peer_conflict() {
        let mut findings = Findings::default();
        findings.names.processes = ["zk1", "zk3"].map(String::from).into();
        let seen = |by, second, stored| Observation {
            content: ContentHash(0),
            stored,
            by: ProcessId(by),
            at: SimTime::START + SimDuration::from_secs(second),
            event: EventId(1),
        };
        let claim = |new: Observation, earlier| new.describe_conflict(&earlier, &findings);
        let (in_memory, on_disk) = (seen(1, 9, false), seen(1, 9, true));
        assert_eq!(
            claim(in_memory, seen(0, 2, false)),
            "zk3's in-memory state differs from zk1's in-memory state"
        );
        assert_eq!(
            claim(in_memory, seen(1, 2, false)),
            "zk3's in-memory state differs from its in-memory state at 2 s"
        );
        assert_eq!(
            claim(in_memory, seen(1, 2, true)),
            "zk3's in-memory state differs from its on-disk state at 2 s"
        );
        assert_eq!(
            claim(on_disk, in_memory),
            "zk3's on-disk state differs from its in-memory state"
        );
    }
}
