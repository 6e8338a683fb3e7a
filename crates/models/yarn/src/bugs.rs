//! Known ResourceManager bugs, and the rules that they change.

use hadr_core::protocol::{Bug, Difficulty};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Rules {
    /// Whether only the newest active may create the fencing znode of the ZooKeeper store.
    pub(crate) fences_store: bool,
    /// Whether `VerifyActiveStatusThread` runs.
    pub(crate) verifies_active_status: bool,
    /// Whether the active services are created again after they fail to start.
    pub(crate) resets_after_failure: bool,
    /// Whether the configuration is refreshed before the active services start.
    pub(crate) refreshes_first: bool,
    /// Whether neutral mode ends in a transition to standby after the session timeout.
    pub(crate) limits_neutral_mode: bool,
    /// Whether container IDs include the epoch.
    pub(crate) ids_have_epoch: bool,
    /// Whether a standby rejoins the election after every fatal event. Upstream does so once for
    /// each set of active services (`StandByTransitionRunnable.hasAlreadyRun`).
    pub(crate) always_rejoins: bool,
}

impl Rules {
    pub(crate) const UPSTREAM: Rules = Rules {
        fences_store: true,
        verifies_active_status: true,
        resets_after_failure: true,
        refreshes_first: true,
        limits_neutral_mode: true,
        ids_have_epoch: true,
        always_rejoins: false,
    };
}

pub(crate) const BUGS: [Bug<Rules>; 6] = [
    Bug {
        name: "YARN-1222",
        entry: "Y01",
        difficulty: Difficulty::F1,
        meaning: "the ZooKeeper store is not fenced, so a deposed ResourceManager still writes",
        inject: |rules| rules.fences_store = false,
    },
    Bug {
        name: "YARN-1641",
        entry: "Y02",
        difficulty: Difficulty::F1,
        meaning: "with manual failover, an idle ResourceManager never notices that it is fenced",
        inject: |rules| rules.verifies_active_status = false,
    },
    Bug {
        name: "YARN-2588",
        entry: "Y03",
        difficulty: Difficulty::F2,
        meaning: "after one failed transition to active, all later ones fail too",
        inject: |rules| rules.resets_after_failure = false,
    },
    Bug {
        name: "YARN-3893",
        entry: "Y04",
        difficulty: Difficulty::F2,
        meaning: "a ResourceManager stays active after its configuration refresh has failed",
        inject: |rules| rules.refreshes_first = false,
    },
    Bug {
        name: "YARN-5677",
        entry: "Y05",
        difficulty: Difficulty::F1,
        meaning: "a ResourceManager stays active while it is disconnected from ZooKeeper",
        inject: |rules| rules.limits_neutral_mode = false,
    },
    Bug {
        name: "YARN-2052",
        entry: "Y06",
        difficulty: Difficulty::F1,
        meaning: "container IDs repeat after a failover",
        inject: |rules| rules.ids_have_epoch = false,
    },
];
