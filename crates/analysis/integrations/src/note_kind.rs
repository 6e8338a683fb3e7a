//! Classifies the notes that qualify a result. `hadr-notes` collects them.

use serde::Serialize;

/// The most important kind comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum NoteKind {
    /// The command was stopped, and this is its answer so far.
    Interrupted,
    /// The design has a part that no released software has.
    Hypothetical,
    /// A value in the user's file has two readings.
    AmbiguousInput,
    /// Data that existed before the run was destroyed.
    DataLoss,
    /// A model ignores a fault or a feature, so the run did not test what the scenario asks for.
    NotModelled,
    NotTested,
    /// The targets are met, but would not be with `--full-recovery`.
    FullRecovery,
    /// The answer leaves data or a service exposed.
    Risk,
    /// Requests succeed, but are so slow until a repair that the service counts as down.
    Slow,
    /// Batch jobs were lost, run twice or moved.
    Jobs,
    Staleness,
    MirrorLag,
    /// Records were read twice or skipped.
    Consumers,
    /// A model is simpler than the real software, in a way that the scenario meets.
    Simplification,
    AdjustedSetting,
    IgnoredSetting,
    /// Something that the operators of the answer must know.
    Caution,
    Assumption,
    /// How to read a figure.
    Definition,
}

impl NoteKind {
    /// Whether the released field `warnings` lists it. The other kinds have fields of their own.
    pub const fn is_warning(self) -> bool {
        use NoteKind::{Assumption, Caution, DataLoss, Definition, Risk};
        !matches!(self, DataLoss | Risk | Caution | Assumption | Definition)
    }
}
