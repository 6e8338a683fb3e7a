//! A rule of the cache that can be broken deliberately, to test the fuzzer and the checkers.

use hadr_core::protocol::{Bug, Difficulty};

#[derive(Clone, Copy)]
pub(super) struct Rules {
    /// How many of the stored entries a starting server replays. The first is a snapshot.
    pub(super) entries_replayed: usize,
}

impl Rules {
    pub(super) const CORRECT: Rules = Rules { entries_replayed: usize::MAX };
}

pub(super) const BUGS: [Bug<Rules>; 1] = [Bug {
    name: "CACHE-SKIPS-AOF",
    entry: "CJ1",
    difficulty: Difficulty::F1,
    meaning: "a restarted cache server loads its snapshot, but not the writes logged after it",
    inject: |rules| rules.entries_replayed = 1,
}];
