//! Marks: the named steps of an ensemble, for triggers, crash points, phases and timelines.
//!
//! Here: one row per mark and per note, the gate that clients wait for.
//! Never here: who passes them.
//! Modelled on: the log lines of ZooKeeper 3.8.4 that operators look for.

use crate::engine::process::Gate;
use crate::history::NoteName;
use crate::systems::registry::{MarkSpec, NoteSpec};

/// Opens when a server begins to serve clients.
pub const SERVING: Gate = Gate::named("zk/serving");

const fn step(name: &'static str, meaning: &'static str) -> MarkSpec {
    MarkSpec { name, ends_phase: None, meaning }
}

/// LOOKING.
pub const ELECTION_STARTED: MarkSpec =
    step("zk/election-started", "a server enters LOOKING and sends its first votes");
/// `lookForLeader` returned.
pub const ELECTED: MarkSpec = step("zk/elected", "a server finishes leader election");
/// LEADING.
pub const LEADING: MarkSpec = step("zk/leading", "the elected leader starts the discovery phase");
/// BROADCAST.
pub const BROADCAST: MarkSpec = step("zk/broadcast", "the leader has a quorum and starts serving");
/// The learner's `acceptedEpoch`.
pub const PROMISING: MarkSpec = step("zk/promising", "a server writes acceptedEpoch");
/// DIFF, TRUNC or SNAP.
pub const SYNCHRONIZING: MarkSpec = step(
    "zk/synchronizing",
    "a learner receives the sync mode (DIFF, TRUNC or SNAP) from its leader",
);
/// TRUNC.
pub const TRUNCATING: MarkSpec =
    step("zk/truncating", "a learner receives a request to truncate its log");
/// `currentEpoch`.
pub const ADOPTING: MarkSpec = step("zk/adopting", "a server writes currentEpoch");
/// NEWLEADER.
pub const SYNCHRONIZED: MarkSpec =
    step("zk/synchronized", "a learner has received the leader's history and starts persisting it");
/// `snapshot.*`
pub const SNAPSHOT: MarkSpec = step("zk/snapshot", "a server starts writing a snapshot");
/// FOLLOWING and serving.
pub const FOLLOWING: MarkSpec = step("zk/following", "a follower is up to date and starts serving");
/// The dynamic file, or its `.next`.
pub const RECONFIGURING: MarkSpec =
    step("zk/reconfiguring", "a server writes a proposed or committed voter configuration");
/// The tracker's sweep.
pub const SESSION_EXPIRED: MarkSpec = MarkSpec {
    name: "zk/session-expired",
    ends_phase: Some("detection"),
    meaning: "the leader detects a session timeout and proposes closing the session",
};
/// closeSession applied at the leader.
pub const CLOSE_SESSION_APPLIED: MarkSpec =
    step("zk/close-session-applied", "the leader has deleted a closed session's ephemeral znodes");

/// Every mark of a server.
pub const MARKS: &[MarkSpec] = &[
    ELECTION_STARTED,
    ELECTED,
    LEADING,
    BROADCAST,
    PROMISING,
    SYNCHRONIZING,
    TRUNCATING,
    SYNCHRONIZED,
    ADOPTING,
    SNAPSHOT,
    FOLLOWING,
    RECONFIGURING,
    SESSION_EXPIRED,
    CLOSE_SESSION_APPLIED,
];

/// Into an election.
pub const LOOKING: NoteSpec =
    NoteSpec { name: "zk/looking", phrase: "started leader election (LOOKING)", headline: false };
/// Out of it.
pub const CHOSEN: NoteSpec = NoteSpec {
    name: "zk/chosen",
    phrase: "finished leader election: server {0} won",
    headline: false,
};
/// BROADCAST: the leader has its quorum.
pub const SERVES: NoteSpec = NoteSpec {
    name: "zk/serves",
    phrase: "established a quorum as leader in epoch {0}",
    headline: false,
};
/// A session is over: its server, that server's start, its number since.
pub const EXPIRED: NoteSpec =
    NoteSpec { name: "zk/expired", phrase: "expired session {0}.{1}.{2}", headline: true };

/// Every note of a server.
pub const NOTES: &[NoteSpec] = &[LOOKING, CHOSEN, SERVES, EXPIRED];

/// The phases of a change of leader.
pub const MILESTONES: &[(NoteName, &str)] = &[
    (LOOKING.note(), "detection"),
    (CHOSEN.note(), "leader election"),
    (SERVES.note(), "synchronization"),
];
