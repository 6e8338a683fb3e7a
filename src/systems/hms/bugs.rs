//! Bugs: what Metastores once got wrong, each as the rules that bring it back.
//!
//! Here: the rules of calls and of house-keeping, names and values.
//! Never here: who plants one.
//! Modelled on: Hive's issues; reference/bugs.md, V01 to V03.

use crate::protocols::{Bug, Difficulty};

/// How a Metastore decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rules {
    /// The row with the last event's number is locked before it is read.
    pub locks_sequence: bool,
    /// Who cannot take part in the election of who keeps the house ends itself.
    pub aborts_without_election: bool,
    /// An initiator that starts leaves their jobs to the workers of its host, which may live.
    pub spares_local_workers: bool,
}

impl Rules {
    /// As it is meant.
    pub const HONEST: Rules =
        Rules { locks_sequence: true, aborts_without_election: true, spares_local_workers: true };
}

/// Those that are one changed rule.
pub const BUGS: [Bug<Rules>; 3] = [
    Bug {
        name: "HIVE-16886",
        entry: "V01",
        difficulty: Difficulty::F0,
        meaning: "the next event ID is read without a lock, so two Metastores issue the same ID",
        plant: |rules| rules.locks_sequence = false,
    },
    Bug {
        name: "HIVE-29186",
        entry: "V02",
        difficulty: Difficulty::F1,
        meaning: "a starting Metastore revokes compactions from all workers on its host, although \
                  they are still running",
        plant: |rules| rules.spares_local_workers = false,
    },
    Bug {
        name: "HIVE-29720",
        entry: "V03",
        difficulty: Difficulty::F2,
        meaning: "a Metastore that fails to join the housekeeping leader election never retries, \
                  but keeps serving",
        plant: |rules| rules.aborts_without_election = false,
    },
];
