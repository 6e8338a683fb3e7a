//! Copies: whoever keeps count of copies has counted every good one that is there.
//!
//! Here: what each holder's full report brought to light.
//! Never here: which copies are good; how many there should be.
//! Modelled on: HDFS-2742, HDFS-17453: good copies that a new active held to be corrupt.

use crate::engine::note::Stamped;
use crate::history::{Fact, kind};
use crate::oracle::{Checker, Evidence, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "state/copies-counted",
    meaning: "a full block report reveals no valid replica that the NameNode had not counted",
    source: "HDFS-2742, HDFS-17453: a new active NameNode marked valid replicas as corrupt",
};

/// Nothing has to be remembered.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CopiesCounted;

impl Checker for CopiesCounted {
    const HEARS: &[u16] = &[kind::RECOUNTED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let Fact::Recounted { holder, copies, counted, .. } = *fact else { return };
        if counted < copies {
            let (who, holder) = (findings.process(entry.by), findings.process(holder));
            let claim = format!(
                "{who} had not counted {} of the {copies} valid replicas on {holder}",
                copies - counted
            );
            let events = vec![entry.event];
            findings.violated(entry.at, PROPERTY.name, Evidence { claim, events });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::history::ResourceName;
    use crate::oracle::judge;

    #[test]
    fn catches_a_forgotten_copy_and_spares_a_holder_without_any() {
        let recounted = |copies, counted| {
            let (resource, holder) = (ResourceName(0), ProcessId(2));
            (ProcessId(1), Fact::Recounted { resource, holder, copies, counted })
        };
        assert_eq!(judge(CopiesCounted, &[recounted(0, 0), recounted(9, 9)]), (vec![], vec![]));
        assert_eq!(judge(CopiesCounted, &[recounted(9, 8)]).0.len(), 1);
    }
}
