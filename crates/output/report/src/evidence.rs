//! The words for the strength of evidence. They mean the same in every command.

use hadr_campaign::assessment::TargetVerdict;
use serde::Serialize;

/// How well the runs support an answer about targets. The weakest comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Evidence {
    /// The runs show it at the required confidence.
    Confirmed,
    /// The runs agree with it, but more runs could still change it.
    Provisional,
    /// The runs cannot tell.
    Undecided,
}

impl Evidence {
    /// Of the answer to which these verdicts add up. `None` without any.
    pub fn of(verdicts: impl IntoIterator<Item = TargetVerdict>) -> Option<Evidence> {
        let worst = verdicts.into_iter().max()?;
        Some(Evidence::of_answer(worst.is_met().is_some(), !worst.is_provisional()))
    }

    pub const fn of_answer(is_known: bool, is_certain: bool) -> Evidence {
        match (is_known, is_certain) {
            (false, _) => Evidence::Undecided,
            (true, false) => Evidence::Provisional,
            (true, true) => Evidence::Confirmed,
        }
    }

    pub const fn word(self) -> &'static str {
        match self {
            Evidence::Confirmed => "confirmed",
            Evidence::Provisional => "provisional",
            Evidence::Undecided => "undecided",
        }
    }
}
