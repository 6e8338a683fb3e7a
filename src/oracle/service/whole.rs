//! Whole: what an operation makes together is there together, or not at all.
//!
//! Here: parts that an audit has found without the others.
//! Never here: whether the operation was acknowledged (`acked_writes`).
//! Modelled on: atomicity, the A of ACID; Hive's table and its notification in one transaction.

use crate::engine::note::Stamped;
use crate::history::{Fact, kind};
use crate::oracle::{Checker, Evidence, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "service/whole",
    meaning: "an operation is atomic: either all of its parts are present or none is",
    source: "ACID, atomicity",
};

/// Nothing to remember: an audit looks when all is over.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Whole;

impl Checker for Whole {
    const HEARS: &[u16] = &[kind::FOUND];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let Fact::Found { service, op, parts, of } = *fact else { return };
        if parts != 0 && parts < of {
            let service = findings.names.service(service);
            let claim = format!(
                "operation {:#x} on {service} is a partial write: {parts} of its {of} parts exist",
                op.0
            );
            let events = vec![entry.event];
            findings.violated(entry.at, PROPERTY.name, Evidence { claim, events });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::{EventId, ProcessId};
    use crate::history::{OpId, ServiceName};
    use crate::oracle::judge;

    #[test]
    fn catches_a_half_and_spares_what_is_whole_or_absent() {
        let found = |parts| {
            let (service, op) = (ServiceName(0), OpId(7));
            (ProcessId(1), Fact::Found { service, op, parts, of: 2 })
        };
        assert_eq!(judge(Whole, &[found(0), found(2)]), (vec![], vec![]));
        let (violations, _) = judge(Whole, &[found(2), found(1)]);
        assert_eq!(violations[0].evidence, [EventId(2)]);
    }
}
