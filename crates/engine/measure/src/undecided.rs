//! Why a verdict is left open.
//!
//! Whatever keeps hadr from deciding a question becomes an [`Undecided`]: a limit of a model, a
//! figure that a run could not measure, or a guess about the user's files. Each result holds a list
//! of them, from which its verdict and the reason in every report are derived.
//!
//! An entry never changes a figure. Unless it affects [`Affects::Misses`], it never changes a miss
//! either, and only prevents a pass that the real cluster might not earn.

use std::fmt;

use hadr_core::engine::time::SimDuration;
use hadr_text::Phrase;
use serde::{Serialize, Serializer};

/// What may be different in the real cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Affects {
    /// The RTO at both levels.
    Rto,
    /// Only the RTO that counts every slow request.
    FullRecovery,
    /// Whether writes are lost, and their age.
    Rpo,
    /// Only the age of the writes that a copy would lack under a real load.
    RpoUnderLoad,
    SplitBrain,
    CopyLag,
    /// Any figure may be worse.
    AllFigures,
    /// The figures may be better, so that a miss is no result either.
    Misses,
}

/// By how much the real figure can exceed the simulated one. A greater value says less about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Excess {
    /// A target with this much room to spare is still met.
    AtMost(SimDuration),
    Unbounded,
    /// There is no simulated figure.
    Unmeasured,
}

impl Excess {
    pub const fn bound(self) -> Option<SimDuration> {
        match self {
            Excess::AtMost(bound) => Some(bound),
            Excess::Unbounded | Excess::Unmeasured => None,
        }
    }
}

/// One reason why a question may have no answer. The screen and JSON show its English reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Undecided {
    pub affects: Affects,
    pub excess: Excess,
    /// A clause that says what is missing and, if that is known, what would settle the question.
    pub reason: Phrase,
}

impl Undecided {
    /// A figure that does not exist.
    pub fn unmeasured(affects: Affects, reason: impl Into<Phrase>) -> Undecided {
        Undecided { affects, excess: Excess::Unmeasured, reason: reason.into() }
    }

    /// A figure that may be wrong by any amount.
    pub fn unbounded(affects: Affects, reason: impl Into<Phrase>) -> Undecided {
        Undecided { affects, excess: Excess::Unbounded, reason: reason.into() }
    }

    pub fn is_unmeasured(&self) -> bool {
        self.excess == Excess::Unmeasured
    }
}

impl fmt::Display for Undecided {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.reason.fmt(out)
    }
}

impl Serialize for Undecided {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.reason.serialize(serializer)
    }
}
