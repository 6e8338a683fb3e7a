//! Configuration keys of the PBFT journal and of Byzantine nodes. All defaults are assumptions.

use hadr_core::engine::SimDuration;
use hadr_core::key_table;
use hadr_core::rpc::hadoop_ipc_keys::HADOOP_3_4;

key_table! {
    /// Time that a PBFT replica waits for a request to execute before it starts a view change
    /// (milliseconds). Doubles with each consecutive view change.
    VIEW_CHANGE_TIMEOUT: SimDuration {
        name: "hadr.pbft.view-change-timeout",
        unit: Millis,
        zero: Refused,
        default: &[(HADOOP_3_4, SimDuration::from_secs(2))],
        sweep: (SimDuration::from_millis(500), SimDuration::from_secs(20)),
        mechanism: "pbft/replica",
    }
    /// Requests between PBFT checkpoints. The log holds twice as many.
    CHECKPOINT_INTERVAL: u64 {
        name: "hadr.pbft.checkpoint-interval",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 128)],
        sweep: (8, 512),
        mechanism: "pbft/replica",
    }
    /// CPU time to sign a PBFT message (milliseconds).
    SIGN_WORK: SimDuration {
        name: "hadr.pbft.sign-work",
        unit: Millis,
        default: &[(HADOOP_3_4, SimDuration::from_micros(25))],
        sweep: (SimDuration::from_micros(1), SimDuration::from_millis(2)),
        mechanism: "pbft/authentication",
    }
    /// CPU time to verify one signature in a PBFT message (milliseconds).
    VERIFY_WORK: SimDuration {
        name: "hadr.pbft.verify-work",
        unit: Millis,
        default: &[(HADOOP_3_4, SimDuration::from_micros(75))],
        sweep: (SimDuration::from_micros(1), SimDuration::from_millis(1)),
        mechanism: "pbft/authentication",
    }
    /// Number of JournalNodes or PBFT replicas that the fuzzer may make Byzantine. Also the default
    /// count of the command `journal-byzantine`.
    BYZANTINE_NODES: u64 {
        name: "hadr.journal.byzantine-nodes",
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (0, 2),
        mechanism: "pbft/byzantine",
    }
}
