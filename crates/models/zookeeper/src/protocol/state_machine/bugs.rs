//! Historic ZooKeeper session bugs, as switchable rules. The correct values are those of 3.6 and
//! later.

use hadr_core::protocol::{Bug, Difficulty};

/// The switchable decisions of session handling.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionRules {
    /// Whether requests from a closing session are refused.
    pub closing_is_marked: bool,
    /// Whether a session enters the replicated table only when its createSession commits.
    pub enters_at_commit: bool,
}

impl SessionRules {
    /// As upstream.
    pub const UPSTREAM: SessionRules =
        SessionRules { closing_is_marked: true, enters_at_commit: true };
}

/// The session bugs that can be injected. Each changes one rule.
pub const BUGS: [Bug<SessionRules>; 2] = [
    Bug {
        name: "ZOOKEEPER-1208",
        entry: "Z24",
        difficulty: Difficulty::F1,
        meaning: "a closing session can create an ephemeral znode, which then outlives the session",
        inject: |rules| rules.closing_is_marked = false,
    },
    Bug {
        name: "ZOOKEEPER-2926",
        entry: "Z26",
        difficulty: Difficulty::F2,
        meaning: "a leader adds a session to its data tree before the session is committed",
        inject: |rules| rules.enters_at_commit = false,
    },
];
