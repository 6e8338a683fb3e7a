//! The invariants that the model of Elasticsearch checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        ES_COMMIT_HAS_QUORUM = "model/es-commit-has-quorum" {
            meaning: "an Elasticsearch master commits a state only when majorities of both voting \
                configurations have accepted it",
            violation: "committed a cluster state that no quorum had accepted",
        }
        ES_WRITE_REACHES_IN_SYNC_COPIES = "model/es-write-reaches-in-sync-copies" {
            meaning: "a primary acknowledges a write only when each in-sync copy has confirmed it \
                or has been marked as stale",
            violation: "acknowledged a write that an in-sync copy lacks",
        }
        ES_ELECTION_HAS_QUORUM = "model/es-election-has-quorum" {
            meaning: "an Elasticsearch node becomes master only with majorities of both \
                configurations, not counting voters with a fresher state",
            violation: "became master without valid votes from a quorum",
        }
        ES_OBEYS_NEWEST_TERM = "model/es-obeys-newest-term" {
            meaning: "a node votes once per term, and accepts no state from a term before its last \
                vote",
            violation: "voted twice, or accepted a state of an earlier term",
        }
        ES_PRIMARY_IS_IN_SYNC = "model/es-primary-is-in-sync" {
            meaning: "the master allocates a primary from the in-sync copies, unless an operator \
                accepts data loss",
            violation: "allocated a stale copy as the primary",
        }
    }
}
