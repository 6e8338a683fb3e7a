//! Known HA bugs of Impala's statestoreds, catalogds and subscribers, and the rules that
//! reintroduce them.

use hadr_core::protocol::{Bug, Difficulty};

use super::pair::PairRules;

/// Membership and catalog behaviour that injected bugs can change.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// Rules of the statestored HA pair.
    pub pair: PairRules,
    /// A failed notification of the active catalogd is retried.
    pub tells_again: bool,
    /// A catalogd detects that a statestored has lost its topic, even after a full update.
    pub notices_restart: bool,
    /// `SYNC_DDL` does not wait for the standby catalogd, which receives no topic updates.
    pub spares_standby: bool,
    /// Pending `SYNC_DDL` statements fail when their catalogd stops being active.
    pub ends_waiting: bool,
    /// A standby catalogd rejects coordinators' requests.
    pub standby_refuses: bool,
    /// No daemon is treated as failed during a grace period after statestore recovery.
    pub has_grace: bool,
    /// A catalogd that becomes active without resetting its metadata first applies pending
    /// Metastore events.
    pub catches_up: bool,
}

impl Rules {
    /// The rules without injected bugs.
    pub const CORRECT: Rules = Rules {
        pair: PairRules::CORRECT,
        tells_again: true,
        notices_restart: true,
        spares_standby: true,
        ends_waiting: true,
        standby_refuses: true,
        has_grace: true,
        catches_up: true,
    };
}

/// The injectable bugs. Each changes one rule.
pub const BUGS: [Bug<Rules>; 8] = [
    Bug {
        name: "IMPALA-6793",
        entry: "I07",
        difficulty: Difficulty::F1,
        meaning: "a catalogd whose last update was a full update misses a statestored restart and \
                  publishes nothing until metadata changes",
        inject: |rules| rules.notices_restart = false,
    },
    Bug {
        name: "IMPALA-12286",
        entry: "I01",
        difficulty: Difficulty::F2,
        meaning: "a failed notification of a new active catalogd is not retried, so the \
                  coordinator keeps calling the dead one",
        inject: |rules| rules.tells_again = false,
    },
    Bug {
        name: "IMPALA-12323",
        entry: "I02",
        difficulty: Difficulty::F0,
        meaning: "a SYNC_DDL statement also waits for the standby catalogd, which receives no \
                  topic updates",
        inject: |rules| rules.spares_standby = false,
    },
    Bug {
        name: "IMPALA-12556",
        entry: "I08",
        difficulty: Difficulty::F1,
        meaning: "two statestoreds started with statestore_force_active yield to each other, and \
                  each sees its peer as inactive",
        inject: |rules| rules.pair.forced_compare = false,
    },
    Bug {
        name: "IMPALA-12849",
        entry: "I04",
        difficulty: Difficulty::F1,
        meaning: "a standby catalogd executes requests from a coordinator that still treats it as \
                  active",
        inject: |rules| rules.standby_refuses = false,
    },
    Bug {
        name: "IMPALA-13134",
        entry: "I03",
        difficulty: Difficulty::F1,
        meaning: "a SYNC_DDL statement hangs when its catalogd becomes standby",
        inject: |rules| rules.ends_waiting = false,
    },
    Bug {
        name: "IMPALA-13159",
        entry: "I06",
        difficulty: Difficulty::F1,
        meaning: "coordinators trust a new statestored's first membership list and cancel queries \
                  on daemons that have not registered yet",
        inject: |rules| rules.has_grace = false,
    },
    Bug {
        name: "IMPALA-14227",
        entry: "I05",
        difficulty: Difficulty::F1,
        meaning: "a catalogd that keeps its metadata at failover serves requests before applying \
                  the latest Metastore events",
        inject: |rules| rules.catches_up = false,
    },
];
