//! A part of a measured recovery.

use hadr_core::engine::time::SimDuration;
use serde::{Deserialize, Serialize, Serializer};

/// A recovery phase on the critical path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Phase {
    /// For example `detection`.
    pub name: String,
    /// The phase's duration.
    pub span: SimDuration,
    /// Time by cause (a timer, lock or link), largest first.
    pub parts: Vec<(String, SimDuration)>,
}

/// Writes each phase as an array of its fields, which is its stored form in a service level. The
/// derived reader accepts that form too.
pub(crate) fn as_arrays<S: Serializer>(phases: &[Phase], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(phases.iter().map(|phase| (&phase.name, phase.span, &phase.parts)))
}
