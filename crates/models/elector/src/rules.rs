//! The failover decisions that an injected bug can replace.
//!
//! Follows Hadoop 3.4.1 `ActiveStandbyElector`, `ZKFailoverController`, `FailoverController` and
//! `HAAdmin`.

/// The switchable decisions of the elector and its callers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rules {
    /// Whether `joinElection` does nothing if the elector has already joined.
    pub joins_once: bool,
    /// Whether a second lock create is suppressed while one is in flight. No release does this yet
    /// (docs/upstream-bugs/README.md).
    pub asks_once: bool,
    /// Whether a controller whose node was never healthy stays out of the election.
    pub joins_with_data: bool,
    /// Whether callbacks from a stale ZooKeeper client are dropped.
    pub knows_clients_apart: bool,
    /// Whether a SESSIONEXPIRED result is left to the expiry handler instead of being fatal.
    pub outlives_sessions: bool,
    /// Whether the controller compares its node's reported state with the expected one.
    pub verifies_role: bool,
    /// Whether graceful fencing makes only a few connection attempts.
    pub asks_briefly: bool,
    /// Whether haadmin checks that no other node is active before promoting one.
    pub asks_others: bool,
}

impl Rules {
    /// As upstream.
    pub const CORRECT: Rules = Rules {
        joins_once: true,
        asks_once: false,
        joins_with_data: true,
        knows_clients_apart: true,
        outlives_sessions: true,
        verifies_role: true,
        asks_briefly: true,
        asks_others: true,
    };

    /// These rules with the known upstream bugs fixed.
    #[must_use]
    pub const fn patched(self) -> Rules {
        Rules { asks_once: true, ..self }
    }
}
