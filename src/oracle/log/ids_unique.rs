//! Unique ids: a number that was given to one thing is not given to another.
//!
//! Here: all numbers given out; compared when the run is over.
//! Never here: terms, which have their own properties.
//! Modelled on: ZooKeeper's session ids and sequential nodes.

use crate::engine::id::EventId;
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{Fact, ResourceName, SharedLog, kind};
use crate::oracle::{Checker, Evidence, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "log/ids-unique",
    meaning: "an ID is never issued twice",
    source: "ZooKeeper's session ids and sequential nodes",
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Issued {
    resource: ResourceName,
    among: u64,
    number: u64,
    event: EventId,
    at: SimTime,
}

/// All that were given out.
#[derive(Clone, Debug, Default)]
pub(crate) struct IdsUnique {
    issued: SharedLog<Issued>,
}

impl Checker for IdsUnique {
    const HEARS: &[u16] = &[kind::ISSUED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, _findings: &mut Findings) {
        let Fact::Issued { resource, among, number } = *fact else { return };
        let (event, at) = (entry.event, entry.at);
        self.issued.push(Issued { resource, among, number, event, at });
    }

    fn finish(&mut self, _end: SimTime, findings: &mut Findings) {
        let mut all: Vec<Issued> = self.issued.iter().copied().collect();
        all.sort_unstable();
        for pair in all.windows(2) {
            let [one, other] = [pair[0], pair[1]];
            let same = (one.resource, one.among, one.number);
            if same == (other.resource, other.among, other.number) {
                let what = findings.resource(one.resource);
                let claim = format!("{what} issued the ID {:#x} twice", one.number);
                let events = vec![one.event, other.event];
                findings.violated(other.at, PROPERTY.name, Evidence { claim, events });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::oracle::judge;

    #[test]
    fn catches_a_number_given_out_twice_and_spares_one_among_others() {
        let issued = |among, number| {
            (ProcessId(1), Fact::Issued { resource: ResourceName(0), among, number })
        };
        let spared = [issued(1, 7), issued(2, 7), issued(1, 8)];
        assert_eq!(judge(IdsUnique::default(), &spared), (vec![], vec![]));
        let twice = [issued(1, 7), issued(1, 8), issued(1, 7)];
        let (found, _) = judge(IdsUnique::default(), &twice);
        assert_eq!(found[0].evidence, [EventId(1), EventId(3)]);
    }
}
