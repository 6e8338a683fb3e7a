//! Known Metastore bugs from Hive's issue tracker, and the rules that reintroduce them.

use hadr_core::protocol::{Bug, Difficulty};

/// Metastore behaviour that injected bugs can change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rules {
    /// Whether the notification sequence row is locked before it is read.
    pub locks_sequence: bool,
    /// Whether a Metastore exits if it cannot join the housekeeping leader election.
    pub aborts_without_election: bool,
    /// Whether a starting initiator leaves jobs with the workers on its host, which may still be
    /// running.
    pub spares_local_workers: bool,
}

impl Rules {
    /// The rules without injected bugs.
    pub const CORRECT: Rules =
        Rules { locks_sequence: true, aborts_without_election: true, spares_local_workers: true };
}

/// The injectable bugs. Each changes one rule.
pub const BUGS: [Bug<Rules>; 3] = [
    Bug {
        name: "HIVE-16886",
        entry: "V01",
        difficulty: Difficulty::F0,
        meaning: "the next event ID is read without a lock, so two Metastores issue the same ID",
        inject: |rules| rules.locks_sequence = false,
    },
    Bug {
        name: "HIVE-29186",
        entry: "V02",
        difficulty: Difficulty::F1,
        meaning: "a starting Metastore revokes compactions from all workers on its host, although \
                  they are still running",
        inject: |rules| rules.spares_local_workers = false,
    },
    Bug {
        name: "HIVE-29720",
        entry: "V03",
        difficulty: Difficulty::F2,
        meaning: "a Metastore that fails to join the housekeeping leader election never retries, \
                  but keeps serving",
        inject: |rules| rules.aborts_without_election = false,
    },
];
