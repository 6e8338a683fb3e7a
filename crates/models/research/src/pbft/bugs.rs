//! Rules of PBFT that can be broken deliberately, to test the fuzzer and the checkers.

use hadr_core::model::Build;
use hadr_core::protocol::{Bug, Difficulty, with_injected_bugs};

use super::messages::{Certificate, ViewChange};

#[derive(Clone, Copy)]
pub(super) struct Rules {
    /// The number of matching replies that a client needs, given f.
    pub(super) replies_needed: fn(usize) -> usize,
    /// The certificates that a new view must preserve.
    pub(super) carried_over: fn(&ViewChange) -> &[Certificate],
}

impl Rules {
    pub(super) const CORRECT: Rules =
        Rules { replies_needed: |f| f + 1, carried_over: |change| &change.prepared };

    pub(super) fn of(build: &Build<'_>) -> Rules {
        with_injected_bugs(Rules::CORRECT, &BUGS, |name| build.is_injected(name))
    }
}

pub(super) const BUGS: [Bug<Rules>; 2] = [
    Bug {
        name: "PBFT-ONE-REPLY",
        entry: "PB1",
        difficulty: Difficulty::F1,
        meaning: "a NameNode accepts the first reply instead of f+1 matching replies",
        inject: |rules| rules.replies_needed = |_| 1,
    },
    Bug {
        name: "PBFT-DROPS-PREPARED",
        entry: "PB2",
        difficulty: Difficulty::F2,
        meaning: "a new view omits the requests that were prepared in earlier views",
        inject: |rules| rules.carried_over = |_| &[],
    },
];
