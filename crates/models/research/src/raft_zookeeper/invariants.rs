//! The invariants that the model of ZooKeeper on Raft checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        ZK_RAFT_ELECTION_HAS_QUORUM = "model/zk-raft-election-has-quorum" {
            meaning: "a ZooKeeper server on Raft leads only with votes from a majority",
            violation: "became leader without votes from a majority",
        }
        ZK_RAFT_COMMIT_HAS_QUORUM = "model/zk-raft-commit-has-quorum" {
            meaning: "a ZooKeeper leader on Raft commits only what a majority has logged",
            violation: "committed an entry that no majority had logged",
        }
    }
}
