//! The rules that an injected bug can break.

use hadr_core::protocol::{Bug, Difficulty};

#[derive(Clone, Copy, Debug)]
pub(super) struct Rules {
    /// A write stores its result in the same transaction, unless an earlier attempt has done so.
    pub(super) records_calls: bool,
}

impl Rules {
    pub(super) const CORRECT: Rules = Rules { records_calls: true };
}

pub(super) const BUGS: [Bug<Rules>; 1] = [Bug {
    name: "STATELESS-NO-CALL-RECORD",
    entry: "SL1",
    difficulty: Difficulty::F2,
    meaning: "a stateless NameNode does not record calls in etcd, so a retry is executed again",
    inject: |rules| rules.records_calls = false,
}];
