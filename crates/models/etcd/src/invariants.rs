//! The invariants that the model of etcd checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        ETCD_ELECTION_HAS_QUORUM = "model/etcd-election-has-quorum" {
            meaning: "an etcd member leads only with votes, not pre-votes, from a majority",
            violation: "became leader without votes from a majority",
        }
        ETCD_COMMIT_HAS_QUORUM = "model/etcd-commit-has-quorum" {
            meaning: "an etcd leader commits only what a majority has synced",
            violation: "committed an entry that no majority had logged",
        }
        ETCD_VOTE_IS_SAFE = "model/etcd-vote-is-safe" {
            meaning: "an etcd member votes for one candidate per term, and not for one with an \
                older log",
            violation: "voted twice in a term, or for an older log",
        }
        ETCD_FOLLOWS_NEWEST_TERM = "model/etcd-follows-newest-term" {
            meaning: "an etcd member accepts no entries from a term before one in which it has \
                voted or followed",
            violation: "accepted an update from a deposed leader",
        }
        ETCD_RESPONSE_IS_DURABLE = "model/etcd-response-is-durable" {
            meaning: "an etcd member sends a vote or acknowledges entries only after syncing them",
            violation: "responded before its vote or log was on disk",
        }
        ETCD_READ_WAITS_FOR_INDEX = "model/etcd-read-waits-for-index" {
            meaning: "an etcd member serves a read only after applying the index that the leader \
                confirmed for it",
            violation: "served a read without applying its read index",
        }
    }
}

invariant_table! {
    pub RESPONSES: Client {
        ETCD_WATCH_IS_ORDERED = "model/etcd-watch-is-ordered" {
            meaning: "a watch delivers events in order, and none twice",
            violation: "received a watch event twice or out of order",
        }
        ETCD_WATCH_IS_RELIABLE = "model/etcd-watch-is-reliable" {
            meaning: "a watch skips no change, even when it is resumed",
            violation: "received no watch event for one of its writes",
        }
    }
}
