//! The invariants that the model of the PBFT journal checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        PBFT_VOTES_ONCE = "model/pbft-votes-once" {
            meaning: "a PBFT replica votes for one request per view and sequence number, and not \
                in a view that it has left",
            violation: "voted twice, or in a view that it had left",
        }
    }
}
