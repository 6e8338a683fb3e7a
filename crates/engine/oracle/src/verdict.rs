//! The result of checking a run: passed, violated or inconclusive, as in porcupine and openraft's
//! Jepsen suite.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, PoisonError};

use hadr_core::engine::id::EventId;
use hadr_core::engine::time::SimTime;

pub type PropertyName = &'static str;

/// A property violation and its evidence.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Violation {
    /// The property's name, for example `log/fenced-copy`.
    #[serde(deserialize_with = "name")]
    pub property: PropertyName,
    /// When it was seen.
    pub at: SimTime,
    /// The message shown to users.
    pub claim: String,
    /// The events that show it, oldest first.
    pub evidence: Vec<EventId>,
}

/// A reason why a result is inconclusive.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum Gap {
    /// A planned fault was not injected.
    FaultNeverStruck {
        /// Zero-based index in the fault plan.
        index: usize,
        /// The reason it was skipped.
        why: String,
    },
    /// A checker reached its resource limit.
    CheckerGaveUp {
        /// The property that was not fully checked.
        #[serde(deserialize_with = "name")]
        property: PropertyName,
    },
    /// Acknowledged writes were not read back.
    AuditIncomplete {
        service: String,
        /// Number of writes.
        unaudited: u64,
    },
    /// Any other incomplete check, such as a ring buffer overflow or an engine limit.
    Unseen {
        /// The message shown to users.
        what: String,
    },
}

impl Gap {
    /// Whether a violation of property `name` could have gone undetected for this reason.
    pub fn hides(&self, name: &str) -> bool {
        match self {
            Gap::FaultNeverStruck { .. } => false,
            Gap::CheckerGaveUp { property } => *property == name,
            Gap::AuditIncomplete { .. } => name.starts_with("audit/"),
            Gap::Unseen { .. } => true,
        }
    }
}

fn name<'de, D: serde::Deserializer<'de>>(from: D) -> Result<&'static str, D::Error> {
    serde::Deserialize::deserialize(from).map(|name: String| interned(&name))
}

/// Interns `name`. Each distinct string is leaked once.
pub fn interned(name: &str) -> &'static str {
    static KNOWN: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let name = known.get(name).copied().unwrap_or_else(|| name.to_string().leak());
    known.insert(name);
    name
}

/// The result of a run or campaign.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Every property was checked and held.
    Passed,
    /// At least one property was violated.
    Violated(Vec<Violation>),
    /// No violation was found, but some checks were incomplete.
    Inconclusive(Vec<Gap>),
}

impl Verdict {
    /// Builds the verdict. Violations take precedence over incomplete checks.
    pub fn of(found: Vec<Violation>, gaps: Vec<Gap>) -> Verdict {
        match (found.is_empty(), gaps.is_empty()) {
            (false, _) => Verdict::Violated(found),
            (true, false) => Verdict::Inconclusive(gaps),
            (true, true) => Verdict::Passed,
        }
    }

    /// Returns the process exit status. 2 is reserved for usage errors and 101 for panics.
    pub const fn exit_status(&self) -> u8 {
        match self {
            Verdict::Passed => 0,
            Verdict::Violated(_) => 1,
            Verdict::Inconclusive(_) => 3,
        }
    }

    /// Returns a one-line summary with the first reason.
    pub fn brief(&self) -> String {
        let reasons: Vec<String> = match self {
            Verdict::Passed => Vec::new(),
            Verdict::Violated(found) => found
                .iter()
                .map(|violation| format!("{}: {}", violation.property, violation.claim))
                .collect(),
            Verdict::Inconclusive(gaps) => gaps.iter().map(Gap::to_string).collect(),
        };
        match &reasons[..] {
            [] => self.name().to_string(),
            [only] => format!("{}: {only}", self.name()),
            [first, more @ ..] => format!("{}: {first} ({} more)", self.name(), more.len()),
        }
    }

    /// Returns the name used in output.
    pub const fn name(&self) -> &'static str {
        match self {
            Verdict::Passed => "passed",
            Verdict::Violated(_) => "violated",
            Verdict::Inconclusive(_) => "inconclusive",
        }
    }
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Gap::FaultNeverStruck { index, why } => {
                write!(f, "fault {} was not injected: {why}", index + 1)
            }
            Gap::CheckerGaveUp { property } => {
                write!(f, "{property}: not fully checked (the checker reached its limit)")
            }
            Gap::AuditIncomplete { service, unaudited } => {
                write!(f, "{service}: {unaudited} acknowledged writes could not be read back")
            }
            Gap::Unseen { what } => f.write_str(what),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn violated_outranks_inconclusive_outranks_passed() {
        let found = Violation {
            property: "log/fenced-copy",
            at: SimTime::START,
            claim: "stored".into(),
            evidence: vec![EventId(1)],
        };
        let gap = Gap::CheckerGaveUp { property: "log/fenced-copy" };
        assert_eq!(Verdict::of(vec![found], vec![gap.clone()]).exit_status(), 1);
        assert_eq!(Verdict::of(vec![], vec![gap]).exit_status(), 3);
        assert_eq!(Verdict::of(vec![], vec![]).exit_status(), 0);
    }
}
