//! State: replicas that have applied as much hold the same, and so does what they have stored.
//!
//! Here: the state first seen at each position.
//! Never here: what a state is made of; replicas that have not come as far.
//! Modelled on: state machine replication (Schneider 1990); ZooKeeper's digest of its tree.

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{ContentHash, Fact, Position, ResourceName, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "state/converges",
    meaning: "replicas at the same log position have the same state, in memory and on disk",
    source: "state machine replication; ZooKeeper's tree digest",
};

/// So many positions are remembered per resource, the newest.
const POSITIONS_MAX: usize = 4_096;

#[derive(Clone, Copy, Debug)]
struct Seen {
    content: ContentHash,
    stored: bool,
    by: ProcessId,
    at: SimTime,
    event: EventId,
}

impl Seen {
    /// How this contradicts what was seen earlier; a server may contradict itself.
    fn claim(&self, earlier: &Seen, findings: &Findings) -> String {
        let medium = |seen: &Seen| if seen.stored { "on-disk" } else { "in-memory" };
        let other = match (earlier.by == self.by, earlier.at == self.at) {
            (false, _) => format!("{}'s {} state", findings.process(earlier.by), medium(earlier)),
            (true, true) => format!("its {} state", medium(earlier)),
            (true, false) => format!("its {} state at {} s", medium(earlier), earlier.at),
        };
        format!("{}'s {} state differs from {other}", findings.process(self.by), medium(self))
    }
}

/// States by resource and position.
#[derive(Clone, Debug, Default)]
pub(crate) struct Converges {
    seen: OrdMap<ResourceName, OrdMap<Position, Seen>>,
}

impl Checker for Converges {
    const HEARS: &[u16] = &[kind::STATE, kind::COPY_PROMOTED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::CopyPromoted { resource, position } = *fact {
            // What came after it is gone, as `log/committed-survives` says.
            self.seen.entry(resource).or_default().split_off(&Position(position.0 + 1));
        }
        let Fact::State { resource, position, content, stored } = *fact else { return };
        let states = self.seen.entry(resource).or_default();
        let new = Seen { content, stored, by: entry.by, at: entry.at, event: entry.event };
        let there = *states.entry(position).or_insert(new);
        if there.content != content {
            let claim = format!(
                "at {}, {} (hashes {:#x} and {:#x})",
                findings.position(resource, position),
                new.claim(&there, findings),
                content.0,
                there.content.0
            );
            findings.against(&PROPERTY, entry, there.event, claim);
        }
        if POSITIONS_MAX < states.len() {
            states.pop_first();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::time::SimDuration;
    use crate::oracle::judge;

    fn state(by: u32, position: u64, content: u64, stored: bool) -> (ProcessId, Fact) {
        let (position, content) = (Position(position), ContentHash(content));
        (ProcessId(by), Fact::State { resource: ResourceName(0), position, content, stored })
    }

    #[test]
    fn catches_replicas_that_differ_and_spares_one_that_lags() {
        let spared = [state(1, 9, 7, false), state(2, 8, 6, false), state(2, 9, 7, true)];
        assert_eq!(judge(Converges::default(), &spared), (vec![], vec![]));
        let differ = [state(1, 9, 7, false), state(1, 9, 6, true)];
        let (found, _) = judge(Converges::default(), &differ);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }

    #[test]
    fn a_server_that_contradicts_itself_is_told_from_two_that_differ() {
        let mut findings = Findings::default();
        findings.names.processes = ["zk1", "zk3"].map(String::from).into();
        let seen = |by, second, stored| Seen {
            content: ContentHash(0),
            stored,
            by: ProcessId(by),
            at: SimTime::START + SimDuration::from_secs(second),
            event: EventId(1),
        };
        let claim = |new: Seen, earlier| new.claim(&earlier, &findings);
        let (holds, has_stored) = (seen(1, 9, false), seen(1, 9, true));
        assert_eq!(
            claim(holds, seen(0, 2, false)),
            "zk3's in-memory state differs from zk1's in-memory state"
        );
        assert_eq!(
            claim(holds, seen(1, 2, false)),
            "zk3's in-memory state differs from its in-memory state at 2 s"
        );
        assert_eq!(
            claim(holds, seen(1, 2, true)),
            "zk3's in-memory state differs from its on-disk state at 2 s"
        );
        assert_eq!(
            claim(has_stored, holds),
            "zk3's on-disk state differs from its in-memory state"
        );
    }
}
