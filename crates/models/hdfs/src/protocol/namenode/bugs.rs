//! Historic NameNode HA bugs, from Hadoop's HDFS-1623 branch (2011-2012) and later issues.

use hadr_core::protocol::{Bug, Difficulty};

use super::rules::{CatchUp, LongCall, Rules};
use super::transition::Step;

/// The bugs that can be injected. Each changes one rule, or two where either would mask the other.
pub const BUGS: [Bug<Rules>; 15] = [
    Bug {
        name: "HDFS-2634",
        entry: "H12",
        difficulty: Difficulty::F1,
        meaning: "a standby NameNode becomes active without reading the old active's last edits",
        inject: |rules| {
            rules.promotion = &WITHOUT_CATCH_UP;
            rules.is_fatal = is_fatal_except_reads;
        },
    },
    Bug {
        name: "HDFS-2693",
        entry: "H29",
        difficulty: Difficulty::F1,
        meaning: "a call that waited for the namesystem lock during a state transition is \
                  executed although the edit log is closed",
        inject: |rules| rules.checks_role_again = false,
    },
    Bug {
        name: "HDFS-2709",
        entry: "H11",
        difficulty: Difficulty::F2,
        meaning: "a standby NameNode that fails partway through a segment keeps replaying it from \
                  the start, including edits already applied",
        inject: |rules| {
            rules.counts_part_of_a_stream = false;
            rules.ends_at_unfit_edit = false;
        },
    },
    Bug {
        name: "HDFS-2772",
        entry: "H11",
        difficulty: Difficulty::F2,
        meaning: "a NameNode ignores a read error in its final catch-up and becomes active \
                  without the last edits",
        inject: |rules| rules.is_fatal = is_fatal_except_reads,
    },
    Bug {
        name: "HDFS-2794",
        entry: "H21",
        difficulty: Difficulty::F2,
        meaning: "edits are purged once the active NameNode's fsimages cover them, even if a \
                  standby has not read them",
        inject: |rules| rules.keeps_extra_edits = false,
    },
    Bug {
        name: "HDFS-2812",
        entry: "H30",
        difficulty: Difficulty::F1,
        meaning: "a new active NameNode dates leases from their edits and closes files whose \
                  writers kept renewing them",
        inject: |rules| rules.renews_leases = false,
    },
    Bug {
        name: "HDFS-2874",
        entry: "H20",
        difficulty: Difficulty::F2,
        meaning: "a NameNode writes local edits before shared edits, so the local log can be \
                  ahead after a crash",
        inject: |rules| rules.shared_first = false,
    },
    Bug {
        name: "HDFS-3891",
        entry: "H11",
        difficulty: Difficulty::F1,
        meaning: "a standby NameNode exits when it cannot read from a quorum of JournalNodes",
        inject: |rules| rules.outlives_lost_quorum = false,
    },
    Bug {
        name: "HDFS-4591",
        entry: "H34",
        difficulty: Difficulty::F1,
        meaning: "a call to a checkpointing standby NameNode blocks until the fsimage is saved, \
                  which delays client failover",
        inject: |rules| {
            rules.checks_role_first = false;
            rules.saves_beside_calls = false;
        },
    },
    Bug {
        name: "HDFS-4816",
        entry: "H34",
        difficulty: Difficulty::F1,
        meaning: "a transition to active waits until the standby has uploaded its fsimage to the \
                  old active",
        inject: |rules| rules.interrupts = |call| call != LongCall::ImageUpload,
    },
    Bug {
        name: "HDFS-6089",
        entry: "H35",
        difficulty: Difficulty::F1,
        meaning: "a transition to active waits for a pending log roll request, indefinitely if \
                  the old active is suspended",
        inject: |rules| rules.interrupts = |call| call != LongCall::Roll,
    },
    Bug {
        name: "HDFS-13977",
        entry: "H18",
        difficulty: Difficulty::F1,
        meaning: "a NameNode without local edits sends its whole backlog in one RPC, which \
                  JournalNodes reject as too large",
        inject: |rules| rules.quorum_forces_sync = false,
    },
    Bug {
        name: "HDFS-16322",
        entry: "H31",
        difficulty: Difficulty::F1,
        meaning: "a destructive operation is executed again when the client retries it (upstream: \
                  truncate; modelled as delete)",
        inject: |rules| rules.deletes_once = false,
    },
    Bug {
        name: "HDFS-16689",
        entry: "H14",
        difficulty: Difficulty::F2,
        meaning: "with in-progress tailing, a new active catches up only on edits cached by a \
                  majority of the responding JournalNodes, possibly none",
        inject: |rules| rules.catch_up.in_progress = true,
    },
    Bug {
        name: "HDFS-16689-reverted",
        entry: "H15",
        difficulty: Difficulty::F2,
        meaning: "the first fix for HDFS-16689: with in-progress tailing, a new active applies \
                  edits that only one JournalNode has and that recovery may have discarded",
        inject: |rules| {
            rules.catch_up = CatchUp { in_progress: true, only_durable: false };
        },
    },
];

/// Lets a promotion continue despite unreadable or unread edits.
fn is_fatal_except_reads(step: Step) -> bool {
    step != Step::CatchUp && step != Step::CheckStreams
}

/// The promotion before HDFS-2634, which recovered and opened the log without reading it.
const WITHOUT_CATCH_UP: [Step; 12] = [
    Step::CancelCheckpoint,
    Step::TakeLocks,
    Step::StopStandby,
    Step::InitJournals,
    Step::RecoverJournals,
    Step::ReprocessDatanodes,
    Step::CheckStreams,
    Step::StartSegment,
    Step::SyncHeader,
    Step::WalkQuota,
    Step::StartActive,
    Step::Unlock,
];
