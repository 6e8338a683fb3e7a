//! Finding: one thing that is wrong, in an operator's words.
//!
//! Here: rules, their severities, and what a rule leaves behind when it applies.
//! Never here: how it is printed; a rule's condition.
//! Modelled on: SARIF's rules and results.

use super::drill::{Drill, Proof};
use crate::scenario::{Said, Spot};

/// How bad it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// As upstream ships it, and not what most people think.
    Note,
    /// A failure costs more than it must, or the next one finds no spare.
    Warning,
    /// It cannot work as written, or one ordinary failure ends the service until a person acts, or
    /// loses what was acknowledged.
    Lethal,
}

/// A rule.
#[derive(Debug, PartialEq, Eq)]
pub struct Rule {
    /// `fencing/ssh-alone` say.
    pub id: &'static str,
    /// How bad what it finds is.
    pub severity: Severity,
    /// What is wrong, in a line.
    pub title: &'static str,
    /// Why that is so: upstream's mechanism.
    pub because: &'static str,
}

/// A rule that applies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Which.
    pub rule: &'static Rule,
    /// Where it was written, or where what is missing belongs.
    pub at: Option<Spot>,
    /// What was written there: `key = value`; `None` if something is missing.
    pub wrote: Option<String>,
    /// What will happen, and when.
    pub consequence: String,
    /// The smallest change that removes it, ready to be written.
    pub instead: String,
    /// The scenario that shows it.
    pub drill: Option<Drill>,
    /// What that scenario showed, if somebody asked.
    pub proof: Option<Proof>,
}

impl Finding {
    /// About something that was written.
    pub(super) fn about(rule: &'static Rule, said: Option<&Said>) -> Finding {
        let wrote = said.map(|said| match (said.family, said.value.as_str()) {
            (None, "") => said.name.clone(), // a role that is a list
            (_, value) => format!("{} = {value}", said.name),
        });
        Finding { wrote, ..Finding::missing(rule, said) }
    }

    /// About something that is missing, beside what was written.
    pub(super) fn missing(rule: &'static Rule, beside: Option<&Said>) -> Finding {
        Finding {
            rule,
            at: beside.map(|said| said.at.clone()),
            wrote: None,
            consequence: String::new(),
            instead: String::new(),
            drill: None,
            proof: None,
        }
    }

    /// What will happen, and what to write instead.
    pub(super) fn says(
        self,
        consequence: impl Into<String>,
        instead: impl Into<String>,
    ) -> Finding {
        Finding { consequence: consequence.into(), instead: instead.into(), ..self }
    }

    /// With the scenario that shows it.
    pub(super) fn shown_by(self, drill: Drill) -> Finding {
        Finding { drill: Some(drill), ..self }
    }
}
