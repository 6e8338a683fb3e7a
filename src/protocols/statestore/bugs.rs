//! Bugs: what Impala's statestoreds, catalogds and their subscribers once got wrong, each as the
//! rules that bring it back.
//!
//! Here: names and rules.
//! Never here: who plants one, what it costs.
//! Modelled on: issues of Impala's high availability since 2023 (reference/bugs.md, section 8).

use super::pair::PairRules;
use crate::protocols::{Bug, Difficulty};

/// All rules of membership and of the catalog.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// Of two statestoreds.
    pub pair: PairRules,
    /// Who did not hear which catalogd is active is told again.
    pub tells_again: bool,
    /// A catalogd notices that a statestored has lost its topic, whatever it has sent last.
    pub notices_restart: bool,
    /// A catalogd that is a standby gets no topic updates, and nobody waits until it has them.
    pub spares_standby: bool,
    /// Statements that wait for all coordinators fail when their catalogd is active no more.
    pub ends_waiting: bool,
    /// A standby takes no requests of coordinators.
    pub standby_refuses: bool,
    /// Soon after a return of the statestore nobody is taken for gone.
    pub has_grace: bool,
    /// A catalogd that becomes active and forgets nothing first applies what the Metastore says.
    pub catches_up: bool,
}

impl Rules {
    /// As upstream.
    pub const HONEST: Rules = Rules {
        pair: PairRules::HONEST,
        tells_again: true,
        notices_restart: true,
        spares_standby: true,
        ends_waiting: true,
        standby_refuses: true,
        has_grace: true,
        catches_up: true,
    };
}

/// Those that are one changed rule.
pub const BUGS: [Bug<Rules>; 8] = [
    Bug {
        name: "IMPALA-6793",
        entry: "I07",
        difficulty: Difficulty::F1,
        meaning: "a catalogd whose last update was a full update misses a statestored restart and \
                  publishes nothing until metadata changes",
        plant: |rules| rules.notices_restart = false,
    },
    Bug {
        name: "IMPALA-12286",
        entry: "I01",
        difficulty: Difficulty::F2,
        meaning: "a failed notification of a new active catalogd is not retried, so the \
                  coordinator keeps calling the dead one",
        plant: |rules| rules.tells_again = false,
    },
    Bug {
        name: "IMPALA-12323",
        entry: "I02",
        difficulty: Difficulty::F0,
        meaning: "a SYNC_DDL statement also waits for the standby catalogd, which receives no \
                  topic updates",
        plant: |rules| rules.spares_standby = false,
    },
    Bug {
        name: "IMPALA-12556",
        entry: "I08",
        difficulty: Difficulty::F1,
        meaning: "two statestoreds started with statestore_force_active yield to each other, and \
                  each sees its peer as inactive",
        plant: |rules| rules.pair.forced_compare = false,
    },
    Bug {
        name: "IMPALA-12849",
        entry: "I04",
        difficulty: Difficulty::F1,
        meaning: "a standby catalogd executes requests from a coordinator that still treats it as \
                  active",
        plant: |rules| rules.standby_refuses = false,
    },
    Bug {
        name: "IMPALA-13134",
        entry: "I03",
        difficulty: Difficulty::F1,
        meaning: "a SYNC_DDL statement hangs when its catalogd becomes standby",
        plant: |rules| rules.ends_waiting = false,
    },
    Bug {
        name: "IMPALA-13159",
        entry: "I06",
        difficulty: Difficulty::F1,
        meaning: "coordinators trust a new statestored's first membership list and cancel queries \
                  on daemons that have not registered yet",
        plant: |rules| rules.has_grace = false,
    },
    Bug {
        name: "IMPALA-14227",
        entry: "I05",
        difficulty: Difficulty::F1,
        meaning: "a catalogd that keeps its metadata at failover serves requests before applying \
                  the latest Metastore events",
        plant: |rules| rules.catches_up = false,
    },
];
