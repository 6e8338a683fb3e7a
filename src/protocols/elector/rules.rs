//! Rules: the decisions about who is active that a planted bug replaces.
//!
//! Here: their names and upstream's values.
//! Never here: what a plant makes of them (`bugs`).
//! Modelled on: Hadoop `ActiveStandbyElector`, `ZKFailoverController`, `FailoverController`,
//! `HAAdmin` (3.4.1).

/// The decisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rules {
    /// Whether whoever is in the election stays as he is when told to join.
    pub joins_once: bool,
    /// Whether nobody asks for the lock a second time before he has heard of the first. No release
    /// does so yet (docs/upstream-bugs/README.md).
    pub asks_once: bool,
    /// Whether a controller whose node was never healthy stays out of the election.
    pub joins_with_data: bool,
    /// Whether what an older ZooKeeper client says is dropped.
    pub knows_clients_apart: bool,
    /// Whether a request that fails with its session is left to the session's end.
    pub outlives_sessions: bool,
    /// Whether a controller compares what its node is with what it made of it.
    pub verifies_role: bool,
    /// Whether the graceful attempt of a fencing soon gives up to connect.
    pub asks_briefly: bool,
    /// Whether the operator's tool asks the other nodes before it makes one active.
    pub asks_others: bool,
}

impl Rules {
    /// As upstream.
    pub const HONEST: Rules = Rules {
        joins_once: true,
        asks_once: false,
        joins_with_data: true,
        knows_clients_apart: true,
        outlives_sessions: true,
        verifies_role: true,
        asks_briefly: true,
        asks_others: true,
    };

    /// Without what releases get wrong by themselves.
    #[must_use]
    pub const fn mended(self) -> Rules {
        Rules { asks_once: true, ..self }
    }
}
