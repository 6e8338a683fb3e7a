//! Marks and notes of a NameNode: the steps that a trigger, a phase or a timeline may hang on.
//!
//! Here: their names; the phase that ends with a promotion; lines of the timeline.
//! Never here: when they are passed.
//! Modelled on: the log lines of `FSNamesystem`, `EditLogTailer`, `StandbyCheckpointer`.

use crate::systems::registry::{MarkSpec, NoteSpec};

const fn step(name: &'static str, meaning: &'static str) -> MarkSpec {
    MarkSpec { name, ends_phase: None, meaning }
}

/// The process is there again: what had to happen for that is no part of a promotion.
pub const STARTED: MarkSpec = MarkSpec {
    name: "nn/started",
    ends_phase: Some("repair"),
    meaning: "a NameNode process starts",
};
/// A transition to active begins.
pub const TRANSITION_STARTED: MarkSpec =
    step("nn/transition-started", "a NameNode begins its transition to active");
/// The edits of a catch-up are applied.
pub const CAUGHT_UP: MarkSpec =
    step("nn/caught-up", "a NameNode in transition has applied all edits of the shared log");
/// The active services are up.
pub const ACTIVE: MarkSpec = MarkSpec {
    name: "nn/active",
    ends_phase: Some("promotion"),
    meaning: "a NameNode has started its active services",
};
/// A transition to standby begins.
pub const DEMOTION_STARTED: MarkSpec =
    step("nn/demotion-started", "a NameNode begins its transition to standby");
/// The standby services are up.
pub const STANDBY: MarkSpec = step("nn/standby", "a NameNode has started its standby services");
/// A batch goes to the journals.
pub const FLUSHING: MarkSpec =
    step("nn/flushing", "a NameNode sends a batch of edits to its journals");
/// A batch is in every journal that counts.
pub const FLUSHED: MarkSpec = step(
    "nn/flushed",
    "a batch of edits is durable in all required journals; the NameNode replies to the clients",
);
/// A standby asks the active to roll.
pub const ROLL_TRIGGERED: MarkSpec =
    step("nn/roll-triggered", "a standby asks the active to roll its edit log");
/// The edit log is rolled.
pub const ROLLED: MarkSpec = step("nn/rolled", "the active NameNode has rolled its edit log");
/// A standby begins to save its namespace.
pub const CHECKPOINT_STARTED: MarkSpec =
    step("nn/checkpoint-started", "a standby NameNode starts a checkpoint");
/// An image is on the disk.
pub const CHECKPOINT_SAVED: MarkSpec =
    step("nn/checkpoint-saved", "a standby NameNode has saved an fsimage to disk");

/// Enough blocks were reported, for long enough.
pub const SAFE_MODE_LEFT: MarkSpec = MarkSpec {
    name: "nn/safe-mode-left",
    ends_phase: Some("safe mode"),
    meaning: "a NameNode leaves safe mode after waiting for block reports",
};

/// All marks of a NameNode.
pub const MARKS: [MarkSpec; 13] = [
    STARTED,
    TRANSITION_STARTED,
    CAUGHT_UP,
    ACTIVE,
    DEMOTION_STARTED,
    STANDBY,
    FLUSHING,
    FLUSHED,
    ROLL_TRIGGERED,
    ROLLED,
    CHECKPOINT_STARTED,
    CHECKPOINT_SAVED,
    SAFE_MODE_LEFT,
];

/// A transition to active begins.
pub const TRANSITION_NOTE: NoteSpec = NoteSpec {
    name: "nn/transition-to-active",
    phrase: "started transition to active at txid {0}",
    headline: true,
};
/// The catch-up is over.
pub const CAUGHT_UP_NOTE: NoteSpec =
    NoteSpec { name: "nn/caught-up", phrase: "caught up on {0} edits", headline: true };
/// A transition to standby begins.
pub const DEMOTION_NOTE: NoteSpec = NoteSpec {
    name: "nn/transition-to-standby",
    phrase: "started transition to standby at txid {0}",
    headline: true,
};
/// An image is on the disk.
pub const IMAGE_NOTE: NoteSpec =
    NoteSpec { name: "nn/image-saved", phrase: "saved an fsimage at txid {0}", headline: false };
/// The process ends itself; its sockets close when the JVM has ended.
pub const TERMINATING_NOTE: NoteSpec = NoteSpec {
    name: "nn/terminating",
    phrase: "started shutting down after a fatal error",
    headline: true,
};

/// Safe mode is over.
pub const SAFE_MODE_LEFT_NOTE: NoteSpec = NoteSpec {
    name: "nn/safe-mode-left",
    phrase: "left safe mode (block report threshold reached; {0} blocks in total)",
    headline: true,
};
/// A DataNode was silent for too long.
pub const DATANODE_DEAD: NoteSpec = NoteSpec {
    name: "nn/datanode-dead",
    phrase: "marked {0p} dead: {1} blocks lost a replica, {2} have no replica left",
    headline: true,
};
/// Copies have to be made.
pub const COPIES_LACKING: NoteSpec = NoteSpec {
    name: "nn/copies-lacking",
    phrase: "started re-replication: {0} blocks under-replicated, {1} missing",
    headline: false,
};
/// All are there.
pub const COPIES_THERE: NoteSpec = NoteSpec {
    name: "nn/copies-there",
    phrase: "finished re-replication; {1} blocks missing",
    headline: true,
};

/// A writer was silent for too long.
pub const LEASE_EXPIRED: NoteSpec = NoteSpec {
    name: "nn/lease-expired",
    phrase: "closed file {0} because its writer's lease expired",
    headline: true,
};

/// `-initializeSharedEdits` has ended well.
pub const SHARED_EDITS_NOTE: NoteSpec = NoteSpec {
    name: "nn/shared-edits-initialized",
    phrase: "initialized the shared edits up to txid {0}",
    headline: true,
};

/// All notes of a NameNode.
pub const NOTES: [NoteSpec; 11] = [
    TRANSITION_NOTE,
    CAUGHT_UP_NOTE,
    DEMOTION_NOTE,
    IMAGE_NOTE,
    TERMINATING_NOTE,
    SAFE_MODE_LEFT_NOTE,
    DATANODE_DEAD,
    COPIES_LACKING,
    COPIES_THERE,
    LEASE_EXPIRED,
    SHARED_EDITS_NOTE,
];
