//! Verdict: what a run proved, and what it left open.
//!
//! Here: violations, gaps, their weight, the exit status.
//! Never here: how a property is checked.
//! Modelled on: porcupine's three results; openraft's Jepsen suite.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, PoisonError};

use crate::engine::id::EventId;
use crate::engine::time::SimTime;

/// Of a registered property.
pub type PropertyName = &'static str;

/// A property that does not hold, with proof.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Violation {
    /// Its registered name, `log/fenced-copy` say.
    #[serde(deserialize_with = "name")]
    pub property: PropertyName,
    /// When it was seen.
    pub at: SimTime,
    /// What happened, in a sentence.
    pub claim: String,
    /// The events that show it, oldest first.
    pub evidence: Vec<EventId>,
}

/// A reason for not believing a pass.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum Gap {
    /// A fault of the plan found no one to strike.
    FaultNeverStruck {
        /// Its place in the plan, from 0.
        index: usize,
        /// Why.
        why: String,
    },
    /// A checker met its limit and stopped looking.
    CheckerGaveUp {
        /// Of which property.
        #[serde(deserialize_with = "name")]
        property: PropertyName,
    },
    /// Acknowledged writes were not read back.
    AuditIncomplete {
        /// Of which service.
        service: String,
        /// How many.
        unaudited: u64,
    },
    /// Anything else that was not looked at: a ring that overflowed, a limit of the engine.
    Unseen {
        /// What.
        what: String,
    },
}

impl Gap {
    /// Whether the property of this name may have broken unseen behind it.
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

/// Names live as long as the program: each that is read is kept once.
pub fn interned(name: &str) -> &'static str {
    static KNOWN: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let name = known.get(name).copied().unwrap_or_else(|| name.to_string().leak());
    known.insert(name);
    name
}

/// What a run or a campaign says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Every property was looked at and held.
    Passed,
    /// At least one does not hold.
    Violated(Vec<Violation>),
    /// Nothing bad was seen, but too little was looked at.
    Inconclusive(Vec<Gap>),
}

impl Verdict {
    /// A violation is proof and outweighs any gap; a gap outweighs silence.
    pub fn of(found: Vec<Violation>, gaps: Vec<Gap>) -> Verdict {
        match (found.is_empty(), gaps.is_empty()) {
            (false, _) => Verdict::Violated(found),
            (true, false) => Verdict::Inconclusive(gaps),
            (true, true) => Verdict::Passed,
        }
    }

    /// 2 is left to usage errors, 101 to our own panics.
    pub const fn exit_status(&self) -> u8 {
        match self {
            Verdict::Passed => 0,
            Verdict::Violated(_) => 1,
            Verdict::Inconclusive(_) => 3,
        }
    }

    /// Its name and the first of its reasons, in a line.
    pub fn brief(&self) -> String {
        let reasons: Vec<String> = match self {
            Verdict::Passed => Vec::new(),
            Verdict::Violated(found) => {
                found.iter().map(|one| format!("{}: {}", one.property, one.claim)).collect()
            }
            Verdict::Inconclusive(gaps) => gaps.iter().map(Gap::to_string).collect(),
        };
        match &reasons[..] {
            [] => self.name().to_string(),
            [only] => format!("{}: {only}", self.name()),
            [first, more @ ..] => format!("{}: {first} ({} more)", self.name(), more.len()),
        }
    }

    /// As printed.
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
    fn proof_outweighs_gaps_and_gaps_outweigh_silence() {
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
