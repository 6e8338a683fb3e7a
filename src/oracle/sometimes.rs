//! Sometimes: what should happen in some run of a campaign, or its runs prove little.
//!
//! Here: goals over history, and which of them a run has reached. Every registered note is one.
//! Never here: a verdict on one run: nothing of this has to happen in each.
//! Modelled on: Antithesis's `sometimes` assertions; FoundationDB's test macros.

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::ProcessId;
use crate::history::{Fact, NoteName, Outcome, Position, ResourceName, Role};

/// Without this one nobody has asked whether anything comes back.
pub const HEALED: &str = "sometimes/healed";

/// What any system with a log and roles can come to: names, and what happens.
pub const GOALS: [(&str, &str); 6] = [
    ("sometimes/role-lost", "an active node or leader loses its role"),
    ("sometimes/log-truncated", "a replica truncates log entries that it had persisted"),
    ("sometimes/outcome-unknown", "a client operation ends with an unknown outcome"),
    ("sometimes/copy-promoted", "a backup or asynchronous replica is promoted"),
    ("sometimes/daemon-gave-up", "a daemon exits on its own"),
    (HEALED, "all faults heal, so the recovery properties are checked"),
];

/// The goal that a fact reaches.
const fn goal(fact: &Fact) -> Option<usize> {
    if let Fact::RoleLost { role: Role::Active | Role::Leader, .. } = fact {
        Some(0)
    } else if let Fact::Truncated { .. } = fact {
        Some(1)
    } else if let Fact::Ended { outcome: Outcome::Unknown, .. } = fact {
        Some(2)
    } else if let Fact::CopyPromoted { .. } = fact {
        Some(3)
    } else if let Fact::Died { by_itself: true } = fact {
        Some(4)
    } else if let Fact::Healed = fact {
        Some(5)
    } else {
        None
    }
}

/// Follows a run to the goals. Bounded by the copies of logs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sometimes {
    pub(crate) reached: Reached,
    /// The last entry that each copy has stored.
    stored: OrdMap<(ProcessId, ResourceName), Position>,
}

impl Sometimes {
    /// One more fact of the run.
    #[inline(always)]
    pub(crate) fn observe(&mut self, by: ProcessId, fact: &Fact) {
        if let Fact::Noted { name, .. } = *fact {
            self.reached.notes.insert(name);
        } else if let Fact::Durable { resource, position, .. } = *fact {
            self.stored.insert((by, resource), position);
        } else if let Fact::Truncated { resource, position } = *fact
            && self.stored.get(&(by, resource)).is_none_or(|last| *last <= position)
        {
            // Each leader of ZooKeeper says where its log ends, and drops nothing.
        } else if let Some(goal) = goal(fact) {
            self.reached.goals.insert(GOALS[goal].0);
        }
    }
}

/// What one run has reached, or several.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reached {
    goals: OrdSet<&'static str>,
    notes: OrdSet<NoteName>,
}

impl Reached {
    /// The names of the goals that it has reached.
    pub fn goals(&self) -> impl Iterator<Item = &'static str> {
        self.goals.iter().copied()
    }

    /// All that one of two has reached.
    pub fn add(&mut self, other: &Reached) {
        self.goals.extend(&other.goals);
        self.notes.extend(&other.notes);
    }

    /// Goals, and names out of `notes`, that no run came to.
    pub fn never<'a>(&self, notes: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
        let goals = GOALS.iter().map(|goal| goal.0).filter(|name| !self.goals.contains(name));
        let notes = notes.into_iter().filter(|name| !self.notes.contains(&NoteName::named(name)));
        goals.chain(notes).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{ContentHash, Term};

    fn reached(facts: &[(u32, Fact)]) -> Reached {
        let mut run = Sometimes::default();
        facts.iter().for_each(|(by, fact)| run.observe(ProcessId(*by), fact));
        run.reached
    }

    #[test]
    fn a_truncation_counts_if_that_copy_had_stored_more() {
        let (resource, term, content) = (ResourceName(0), Term(1), ContentHash(0));
        let stored = (1, Fact::Durable { resource, term, position: Position(7), content });
        let cut = |by, keep| (by, Fact::Truncated { resource, position: Position(keep) });
        assert_eq!(reached(&[cut(1, 0), stored, cut(1, 7), cut(2, 6)]), Reached::default());
        assert!(reached(&[stored, cut(1, 6)]).goals().eq(["sometimes/log-truncated"]));
    }

    #[test]
    fn what_no_run_of_several_came_to_is_told() {
        let mut all = reached(&[(1, Fact::Healed)]);
        all.add(&reached(&[(1, Fact::Noted { name: NoteName::named("x/seen"), fields: [0; 4] })]));
        let never = all.never(["x/seen", "x/unseen"]);
        assert_eq!((never.len(), never.last()), (GOALS.len(), Some(&"x/unseen")));
    }
}
