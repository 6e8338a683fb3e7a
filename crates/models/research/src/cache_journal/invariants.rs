//! The invariants that the model of the cache journal checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        SENTINEL_PROMOTES_WITH_MAJORITY = "model/sentinel-promotes-with-majority" {
            meaning: "a Sentinel promotes a replica only with the votes of a majority",
            violation: "promoted a replica without votes from a majority",
        }
    }
}
