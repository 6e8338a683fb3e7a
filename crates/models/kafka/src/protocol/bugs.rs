//! Known Kafka bugs, as changes to the protocol's rules.

use hadr_core::protocol::{Bug, Difficulty};

/// How a follower finds the records that its leader does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Truncation {
    /// Every fetch names the last epoch, and the leader returns the epoch and offset that diverge.
    CommonEpoch,
    /// The follower asks once, and gets only an offset.
    EndOffset,
    /// The follower drops everything above its own high watermark.
    HighWatermark,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Rules {
    pub(crate) truncation: Truncation,
    /// ZooKeeper writes are conditional, and a controller resigns before it opens a new session.
    pub(crate) fences_controller: bool,
    /// A KRaft leader resigns when no majority fetches from it.
    pub(crate) checks_quorum: bool,
    /// `min.insync.replicas` and `unclean.leader.election.enable` are obeyed.
    pub(crate) protects_isr: bool,
}

impl Rules {
    pub(crate) const CORRECT: Rules = Rules {
        truncation: Truncation::CommonEpoch,
        fences_controller: true,
        checks_quorum: true,
        protects_isr: true,
    };
}

pub(crate) const BUGS: [Bug<Rules>; 5] = [
    Bug {
        name: "KAFKA-1211",
        entry: "K01",
        difficulty: Difficulty::F2,
        meaning: "a follower truncates its log to its own high watermark",
        inject: |rules| rules.truncation = Truncation::HighWatermark,
    },
    Bug {
        name: "KAFKA-6361",
        entry: "K02",
        difficulty: Difficulty::F3,
        meaning: "a follower keeps records of an epoch that its leader never saw",
        inject: |rules| rules.truncation = Truncation::EndOffset,
    },
    Bug {
        name: "KAFKA-6082",
        entry: "K03",
        difficulty: Difficulty::F2,
        meaning: "a deposed controller still writes to ZooKeeper",
        inject: |rules| rules.fences_controller = false,
    },
    Bug {
        name: "KAFKA-15489",
        entry: "K08",
        difficulty: Difficulty::F1,
        meaning: "a KRaft leader that has lost its quorum never resigns",
        inject: |rules| rules.checks_quorum = false,
    },
    Bug {
        name: "KAFKA-1028",
        entry: "K09",
        difficulty: Difficulty::F2,
        meaning: "a leader acknowledges writes alone, and any replica may succeed it (Kafka 0.8)",
        inject: |rules| rules.protects_isr = false,
    },
];
