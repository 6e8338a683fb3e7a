//! The severity of a split brain. Output files give it as a number.

use hadr_runner::Record;
use serde::{Serialize, Serializer};

/// In ascending order of harm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grade {
    #[default]
    None,
    /// Two servers consider themselves active, but no client is affected.
    DualActive,
    StaleReads,
    /// Both sides acknowledge writes.
    Divergence,
}

impl Grade {
    /// In the order of their numbers.
    pub const ALL: [Grade; 4] =
        [Grade::None, Grade::DualActive, Grade::StaleReads, Grade::Divergence];

    pub fn of(number: u8) -> Grade {
        Grade::ALL.get(usize::from(number)).copied().unwrap_or(Grade::Divergence)
    }

    /// The worst grade of any resource in a run.
    pub fn of_run(record: &Record) -> Grade {
        let numbers = record.split_brain.iter().map(|resource| resource.found.grade());
        numbers.max().map_or(Grade::None, Grade::of)
    }

    pub const fn number(self) -> u8 {
        self as u8
    }

    /// Whether clients saw wrong data.
    pub const fn is_harmful(self) -> bool {
        matches!(self, Grade::StaleReads | Grade::Divergence)
    }

    pub const fn name(self) -> &'static str {
        match self {
            Grade::None => "none",
            Grade::DualActive => "dual active",
            Grade::StaleReads => "stale reads",
            Grade::Divergence => "divergence",
        }
    }
}

impl Serialize for Grade {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_u8(self.number())
    }
}
