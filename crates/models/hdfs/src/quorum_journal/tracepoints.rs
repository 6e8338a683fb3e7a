//! Tracepoints and timeline events of the QJM writer, based on the log messages of
//! `QuorumJournalManager.java`.

use hadr_core::engine::process::Tracepoint;
use hadr_core::model::registry::{EventSpec, TracepointSpec};

use crate::protocol::qjm::writer::Step;

const fn step(name: &'static str, meaning: &'static str) -> TracepointSpec {
    TracepointSpec { name, ends_phase: None, meaning }
}

const STATE_REQUESTED: TracepointSpec =
    step("qjm/journal-state:sent", "a new writer requests the JournalNodes' promised epochs");
const NEW_EPOCH_SENT: TracepointSpec =
    step("qjm/new-epoch:sent", "a new writer proposes its epoch to the JournalNodes");
const EPOCH_ESTABLISHED: TracepointSpec =
    step("qjm/new-epoch:established", "a quorum of JournalNodes has promised a new writer's epoch");
const PREPARE_SENT: TracepointSpec =
    step("qjm/prepare-recovery:sent", "a new writer requests the state of the last segment");
const ACCEPT_SENT: TracepointSpec = step(
    "qjm/accept-recovery:sent",
    "a new writer sends its recovery decision for the last segment",
);
const RECOVERY_FINALIZE_SENT: TracepointSpec =
    step("qjm/recovery-finalize:sent", "a new writer finalizes the recovered segment");
const START_SENT: TracepointSpec = step("qjm/start-segment:sent", "the writer starts a segment");
const EDITS_SENT: TracepointSpec = step("qjm/edits:sent", "the writer sends a batch of edits");
const FINALIZE_SENT: TracepointSpec = step("qjm/finalize:sent", "the writer finalizes its segment");
pub const RECOVERED: TracepointSpec = TracepointSpec {
    name: "qjm/recovered",
    ends_phase: Some("journal recovery"),
    meaning: "a new writer has recovered the last segment and may write",
};

pub const TRACEPOINTS: &[TracepointSpec] = &[
    STATE_REQUESTED,
    NEW_EPOCH_SENT,
    EPOCH_ESTABLISHED,
    PREPARE_SENT,
    ACCEPT_SENT,
    RECOVERY_FINALIZE_SENT,
    RECOVERED,
    START_SENT,
    EDITS_SENT,
    FINALIZE_SENT,
];

pub(super) const fn for_step(step: Step) -> Tracepoint {
    match step {
        Step::StateAsked => const { STATE_REQUESTED.tracepoint() },
        Step::NewEpochSent => const { NEW_EPOCH_SENT.tracepoint() },
        Step::EpochEstablished(_) => const { EPOCH_ESTABLISHED.tracepoint() },
        Step::PrepareSent => const { PREPARE_SENT.tracepoint() },
        Step::AcceptSent => const { ACCEPT_SENT.tracepoint() },
        Step::RecoveryFinalizeSent => const { RECOVERY_FINALIZE_SENT.tracepoint() },
        Step::Recovered => const { RECOVERED.tracepoint() },
        Step::StartSent => const { START_SENT.tracepoint() },
        Step::EditsSent => const { EDITS_SENT.tracepoint() },
        Step::FinalizeSent => const { FINALIZE_SENT.tracepoint() },
    }
}

/// The txid range is 0 to 0 if there was no segment to recover.
pub const RECOVERED_EVENT: EventSpec = EventSpec {
    name: "qjm/recovered",
    phrase: "recovered the edit log in epoch {0} (last segment: txid {1} to {2})",
    headline: true,
};
pub const QUORUM_LOST: EventSpec = EventSpec {
    name: "qjm/quorum-lost",
    phrase: "lost the JournalNode quorum ({0:timeout|too many failures|inconsistent responses})",
    headline: true,
};

pub const EVENTS: &[EventSpec] = &[RECOVERED_EVENT, QUORUM_LOST];
