//! The invariants that the model of Kafka checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        KAFKA_FOLLOWER_MATCHES_LEADER = "model/kafka-follower-matches-leader" {
            meaning: "a Kafka follower extends its log only if its last record is also the \
                leader's",
            violation: "followed a leader whose log differs from its own",
        }
        KRAFT_LEADER_HAS_QUORUM = "model/kraft-leader-has-quorum" {
            meaning: "a KRaft leader serves metadata only if it has recently heard from a majority",
            violation: "served metadata long after losing contact with its quorum",
        }
        KAFKA_WRITE_REACHES_ISR = "model/kafka-write-reaches-isr" {
            meaning: "a leader acknowledges an `acks=all` write only after an ISR of at least \
                `min.insync.replicas` has fetched it",
            violation: "acknowledged a record that too few replicas had",
        }
        KAFKA_ISR_MEMBER_IS_CAUGHT_UP = "model/kafka-isr-member-is-caught-up" {
            meaning: "a follower is proposed for the ISR only with the committed records and those \
                of earlier leaders",
            violation: "proposed a lagging follower for the ISR",
        }
        KAFKA_LEADER_SERVES_ITS_EPOCH = "model/kafka-leader-serves-its-epoch" {
            meaning: "a leader counts a fetch only if it has the same leader epoch",
            violation: "counted a fetch from another leader epoch",
        }
        KAFKA_READS_ARE_COMMITTED = "model/kafka-reads-are-committed" {
            meaning: "a leader returns to consumers only records that a sufficient ISR has fetched",
            violation: "returned an uncommitted record to a consumer",
        }
        KAFKA_OFFSETS_DO_NOT_GO_BACK = "model/kafka-offsets-do-not-go-back" {
            meaning: "a coordinator returns the offsets of a member's last acknowledged commit, or \
                of a later one",
            violation: "returned offsets from before an acknowledged commit",
        }
        KAFKA_WRITES_ONCE = "model/kafka-writes-once" {
            meaning: "the audit finds each acknowledged record of an idempotent producer at most \
                once",
            violation: "found a record twice in its partition, despite idempotence",
        }
        KAFKA_KEEPS_ORDER = "model/kafka-keeps-order" {
            meaning: "the audit finds an idempotent producer's records in the order in which they \
                were sent",
            violation: "found its records in another order than it sent them",
        }
        KAFKA_CONSUMER_SKIPS_NOTHING = "model/kafka-consumer-skips-nothing" {
            meaning: "the only member of a group has read every record behind its position",
            violation: "passed over a record without reading it",
        }
        KRAFT_VOTE_IS_SAFE = "model/kraft-vote-is-safe" {
            meaning: "a KRaft voter supports one candidate per epoch, and none with an older log",
            violation: "voted twice in an epoch, or for an older log",
        }
        KRAFT_COMMIT_HAS_QUORUM = "model/kraft-commit-has-quorum" {
            meaning: "a KRaft leader commits only what a majority has fetched, up to a record of \
                its own epoch",
            violation: "committed a record that no majority had fetched",
        }
    }
}
