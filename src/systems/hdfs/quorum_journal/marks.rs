//! Marks: those of the quorum writer and its notes, passed by the NameNode around it.
//!
//! Here: names of protocol steps; the phase that ends with recovery; lines of the timeline.
//! Never here: when they are passed.
//! Modelled on: the log lines of `QuorumJournalManager.java`.

use crate::engine::process::Mark;
use crate::protocols::qjm::writer::Step;
use crate::systems::registry::{MarkSpec, NoteSpec};

const fn step(name: &'static str, meaning: &'static str) -> MarkSpec {
    MarkSpec { name, ends_phase: None, meaning }
}

const STATE_ASKED: MarkSpec =
    step("qjm/journal-state:sent", "a new writer requests the JournalNodes' promised epochs");
const NEW_EPOCH_SENT: MarkSpec =
    step("qjm/new-epoch:sent", "a new writer proposes its epoch to the JournalNodes");
const EPOCH_ESTABLISHED: MarkSpec =
    step("qjm/new-epoch:established", "a quorum of JournalNodes has promised a new writer's epoch");
const PREPARE_SENT: MarkSpec =
    step("qjm/prepare-recovery:sent", "a new writer requests the state of the last segment");
const ACCEPT_SENT: MarkSpec = step(
    "qjm/accept-recovery:sent",
    "a new writer sends its recovery decision for the last segment",
);
const RECOVERY_FINALIZE_SENT: MarkSpec =
    step("qjm/recovery-finalize:sent", "a new writer finalizes the recovered segment");
const START_SENT: MarkSpec = step("qjm/start-segment:sent", "the writer starts a segment");
const EDITS_SENT: MarkSpec = step("qjm/edits:sent", "the writer sends a batch of edits");
const FINALIZE_SENT: MarkSpec = step("qjm/finalize:sent", "the writer finalizes its segment");
/// The shared log has a new writer: the end of the phase "journal recovery".
pub const RECOVERED: MarkSpec = MarkSpec {
    name: "qjm/recovered",
    ends_phase: Some("journal recovery"),
    meaning: "a new writer has recovered the last segment and may write",
};

/// All marks of a quorum writer.
pub const MARKS: &[MarkSpec] = &[
    STATE_ASKED,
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

/// The mark of a step.
pub(super) const fn of(step: Step) -> Mark {
    match step {
        Step::StateAsked => const { STATE_ASKED.mark() },
        Step::NewEpochSent => const { NEW_EPOCH_SENT.mark() },
        Step::EpochEstablished(_) => const { EPOCH_ESTABLISHED.mark() },
        Step::PrepareSent => const { PREPARE_SENT.mark() },
        Step::AcceptSent => const { ACCEPT_SENT.mark() },
        Step::RecoveryFinalizeSent => const { RECOVERY_FINALIZE_SENT.mark() },
        Step::Recovered => const { RECOVERED.mark() },
        Step::StartSent => const { START_SENT.mark() },
        Step::EditsSent => const { EDITS_SENT.mark() },
        Step::FinalizeSent => const { FINALIZE_SENT.mark() },
    }
}

/// A writer has its epoch, and found this last segment (0 to 0: none).
pub const RECOVERED_NOTE: NoteSpec = NoteSpec {
    name: "qjm/recovered",
    phrase: "recovered the edit log in epoch {0} (last segment: txid {1} to {2})",
    headline: true,
};
/// Too few journals answered, or none in time.
pub const QUORUM_LOST: NoteSpec = NoteSpec {
    name: "qjm/quorum-lost",
    phrase: "lost the JournalNode quorum ({0:timeout|too many failures|inconsistent responses})",
    headline: true,
};

/// All notes of a quorum writer.
pub const NOTES: &[NoteSpec] = &[RECOVERED_NOTE, QUORUM_LOST];
