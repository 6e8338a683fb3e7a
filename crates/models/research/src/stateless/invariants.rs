//! The invariants that the model of the stateless NameNode checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        STATELESS_COMPARES_BEFORE_WRITE = "model/stateless-compares-before-write" {
            meaning: "a stateless NameNode compares the revision of each etcd key that it writes",
            violation: "wrote an etcd key without comparing its revision",
        }
        STATELESS_COMMITS_BEFORE_REPLY = "model/stateless-commits-before-reply" {
            meaning: "a stateless NameNode answers a write only after etcd has committed it",
            violation: "answered a write that etcd had not committed",
        }
    }
}
