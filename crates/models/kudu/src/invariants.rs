//! The invariants that the model of Kudu checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        KUDU_ELECTION_HAS_QUORUM = "model/kudu-election-has-quorum" {
            meaning: "a Kudu replica leads only with votes from a majority of the voters",
            violation: "became leader without votes from a majority",
        }
        KUDU_COMMIT_HAS_QUORUM = "model/kudu-commit-has-quorum" {
            meaning: "a leader commits only what a majority of the voters has logged, up to an \
                entry of its own term",
            violation: "committed an entry that no majority had logged",
        }
        KUDU_VOTE_IS_SAFE = "model/kudu-vote-is-safe" {
            meaning: "a replica votes for one candidate per term, and not for one with an older \
                log",
            violation: "voted twice in a term, or for an older log",
        }
        KUDU_FOLLOWS_NEWEST_TERM = "model/kudu-follows-newest-term" {
            meaning: "a replica accepts no update from a term before one in which it has voted or \
                followed",
            violation: "accepted an update from a deposed leader",
        }
        KUDU_RESPONSE_IS_DURABLE = "model/kudu-response-is-durable" {
            meaning: "a replica sends a vote or accepts an update only after writing it, and after \
                the sync if one is configured",
            violation: "responded before its vote or log was on disk",
        }
    }
}
