//! For the other crates of this workspace. `hadr` does not export it.

use hadr_measure::evidence::Evidence;

use crate::record::Record;

/// The results of a run for which the released types have no field.
pub const fn evidence(record: &Record) -> &Evidence {
    record.evidence()
}

pub const fn evidence_mut(record: &mut Record) -> &mut Evidence {
    record.evidence_mut()
}
