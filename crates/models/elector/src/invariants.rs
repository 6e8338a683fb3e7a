//! The invariants that the model of Hadoop's elector checks.

use hadr_core::invariant_table;

invariant_table! {
    pub STATES: State {
        ELECTOR_JOINS_ONCE = "model/elector-joins-once" {
            meaning: "an active ZKFC does not request the lock again; not checked for unpatched \
                releases",
            violation: "requested the election lock again while active",
        }
        ELECTOR_OUTLIVES_ITS_SESSION = "model/elector-outlives-its-session" {
            meaning: "a ZKFC survives the expiry of its session",
            violation: "failed when its ZooKeeper session expired",
        }
    }
}
