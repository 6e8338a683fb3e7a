//! Checks atomicity (as in ACID): the audit finds all parts of an operation or none. For example,
//! Hive writes a table and its notification in one transaction.

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::history::{HistoryEvent, kind};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "service/whole",
    meaning: "an operation is atomic: either all of its parts are present or none is",
    source: "ACID, atomicity",
};

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Atomicity;

impl Checker for Atomicity {
    const OBSERVED_KINDS: &[u16] = &[kind::FOUND];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let HistoryEvent::Found { service, op, parts, of } = *decoded else { return };
        if parts != 0 && parts < of {
            let service = findings.names.service(service);
            let claim = format!(
                "operation {:#x} on {service} is a partial write: {parts} of its {of} parts exist",
                op.0
            );
            let events = vec![entry.event];
            findings.report(entry.at, PROPERTY.name, Evidence { claim, events });
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::{EventId, ProcessId};
    use hadr_core::history::{OpId, ServiceName};

    use super::*;
    use crate::run_checker;

    #[test]
    fn catches_partial_write_and_ignores_complete_or_absent() {
        let found = |parts| {
            let (service, op) = (ServiceName(0), OpId(7));
            (ProcessId(1), HistoryEvent::Found { service, op, parts, of: 2 })
        };
        assert_eq!(run_checker(Atomicity, &[found(0), found(2)]), (vec![], vec![]));
        let (violations, _) = run_checker(Atomicity, &[found(2), found(1)]);
        assert_eq!(violations[0].evidence, [EventId(2)]);
    }
}
