//! The invariants that the model of predictive failover checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        PREDICTOR_CHOOSES_READY_STANDBY = "model/predictor-chooses-ready-standby" {
            meaning: "a predictor fails over only to a NameNode that answered its current poll as \
                a standby outside safe mode",
            violation: "failed over to a NameNode that was not ready",
        }
    }
}
