//! Known Elasticsearch bugs, as changes to the protocol's rules.

use hadr_core::protocol::{Bug, Difficulty};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Rules {
    /// A node supports no candidate while it has a master, and no earlier master once it has voted.
    pub(crate) votes_are_exclusive: bool,
}

impl Rules {
    pub(crate) const CORRECT: Rules = Rules { votes_are_exclusive: true };
}

pub(crate) const BUGS: [Bug<Rules>; 1] = [Bug {
    name: "ELASTICSEARCH-2488",
    entry: "A04",
    difficulty: Difficulty::F1,
    meaning: "a node supports two masters at once, so overlapping majorities elect both",
    inject: |rules| rules.votes_are_exclusive = false,
}];
