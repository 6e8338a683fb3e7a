//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_runner::record::Record;

use crate::compare::Plan;
use crate::fuzz::batch::BatchSummary;
use crate::fuzz::neighbours::NeighbourReport;
use crate::fuzz::{AbortedRun, Depth, FuzzReport, Search};
use crate::pool::Pool;
use crate::screen::{Effect, EffectDirection};
use crate::summary::{CellSummary, Summary};

#[doc(hidden)]
impl BatchSummary {
    #[deprecated(note = "use `has_new_finding`")]
    pub fn has_news(&self, before: &FuzzReport) -> bool {
        self.has_new_finding(before)
    }
}

#[doc(hidden)]
impl CellSummary {
    #[deprecated(note = "use `has_no_injection`")]
    pub const fn is_unstruck(&self) -> bool {
        self.has_no_injection()
    }
}

#[doc(hidden)]
impl Depth {
    #[deprecated(note = "use `batches`")]
    pub const fn legs(self) -> u64 {
        self.batches()
    }
}

#[doc(hidden)]
impl Effect {
    #[deprecated(note = "use `direction`")]
    pub fn way(&self) -> Option<EffectDirection> {
        self.direction()
    }
}

#[doc(hidden)]
impl Plan {
    #[deprecated(note = "use `check_prefix`")]
    pub fn has(&self, replications: &[Vec<Record>]) -> Result<(), String> {
        self.check_prefix(replications)
    }
}

#[doc(hidden)]
impl Search<'_> {
    #[deprecated(note = "use `neighbours`")]
    pub fn about(&self, property: &str, pool: &Pool<'_>) -> Result<NeighbourReport, AbortedRun> {
        self.neighbours(property, pool)
    }
}

#[doc(hidden)]
impl Summary {
    #[deprecated(note = "use `censored_recoveries`")]
    pub fn not_seen_to_end(&self) -> (u64, u64) {
        self.censored_recoveries()
    }
}
