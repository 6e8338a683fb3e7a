//! The invariants that the model of ZooKeeper checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        ZAB_ELECTION_HAS_QUORUM = "model/zab-election-has-quorum" {
            meaning: "a ZooKeeper server ends an election only with votes from a quorum",
            violation: "ended an election without votes from a quorum",
        }
        ZAB_EPOCH_HAS_QUORUM = "model/zab-epoch-has-quorum" {
            meaning: "a leader proposes, adopts and serves an epoch only with a quorum of \
                FOLLOWERINFO, ACKEPOCH and NEWLEADER acknowledgements; a more recent follower does \
                not count",
            violation: "advanced to a new epoch without the support of a quorum",
        }
        ZAB_COMMIT_HAS_QUORUM = "model/zab-commit-has-quorum" {
            meaning: "a leader commits only what a quorum has logged, in both configurations for a \
                `reconfig`",
            violation: "committed a proposal that no quorum had logged",
        }
        ZAB_EPOCH_IS_DURABLE = "model/zab-epoch-is-durable" {
            meaning: "a server proposes or acknowledges an epoch only after persisting it, and \
                never acknowledges an older one",
            violation: "used an epoch that was not persisted, or was superseded",
        }
        ZAB_FOLLOWER_WAITS_FOR_LEADER = "model/zab-follower-waits-for-leader" {
            meaning: "a follower serves only after UPTODATE, and then applies a proposal only \
                after COMMIT",
            violation: "served before UPTODATE or applied before COMMIT",
        }
        ZK_SESSION_GETS_FULL_TIMEOUT = "model/zk-session-gets-full-timeout" {
            meaning: "a session expires only a full timeout after its last contact or the last \
                election",
            violation: "expired a session before its timeout",
        }
    }
}

invariant_table! {
    pub STATES: State {
        ZAB_COMMIT_IN_ORDER = "model/zab-commit-in-order" {
            meaning: "a leader commits in proposal order, without gaps",
            violation: "committed a proposal out of order",
        }
        ZAB_LEADS_IN_ITS_ROUND = "model/zab-leads-in-its-round" {
            meaning: "a leader was elected in its current election round",
            violation: "became leader on votes from another election round",
        }
    }
}

invariant_table! {
    pub RESPONSES: Client {
        ZK_WATCH_PRECEDES_DATA = "model/zk-watch-precedes-data" {
            meaning: "a client receives a watch event before it sees the new data",
            violation: "read a change of a watched znode before its watch event",
        }
        ZK_UPDATE_MATCHES_VERSION = "model/zk-update-matches-version" {
            meaning: "an update fails if it names another version than the znode has",
            violation: "updated a znode that did not have the expected version",
        }
        ZK_SEQUENCE_INCREASES = "model/zk-sequence-increases" {
            meaning: "the numbers of sequential znodes increase",
            violation: "created a sequential znode whose number was not higher",
        }
    }
}
