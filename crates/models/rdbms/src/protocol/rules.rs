//! Replication and failover rules that injected bugs can change. The correct values follow
//! PostgreSQL 17 and Patroni 4.

use hadr_core::engine::time::SimDuration;

/// Switchable behaviour of a primary, its replicas and their controllers.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// How long a commit waits for a standby before replication becomes asynchronous. `None` waits
    /// indefinitely.
    pub patience: Option<SimDuration>,
    /// Whether a leader stops its server when it cannot reach the lock store.
    pub fences_itself: bool,
    /// Whether only the standby that has every commit may be promoted.
    pub asks_who_has_all: bool,
    /// Whether a source checks that its replica has not diverged.
    pub compares_histories: bool,
    /// How long the leader's controller waits for its own server before releasing the lock. `None`
    /// keeps the lock.
    pub health_max: Option<SimDuration>,
}

impl Rules {
    /// The rules without injected bugs.
    pub const CORRECT: Rules = Rules {
        patience: None,
        fences_itself: true,
        asks_who_has_all: true,
        compares_histories: true,
        health_max: None,
    };
}
