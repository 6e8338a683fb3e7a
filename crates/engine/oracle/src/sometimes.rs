//! Coverage goals: situations that at least one run of a campaign should reach.
//!
//! Every registered event is also a goal. Goals do not affect the verdict of a single run. Compare
//! Antithesis's `sometimes` assertions and FoundationDB's test macros.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::history::{EventName, HistoryEvent, Outcome, Position, ResourceName, Role};

/// Unless this goal is reached, no recovery property has been checked.
pub const HEALED: &str = "sometimes/healed";

/// Names and descriptions of the goals common to all systems with a log and roles.
pub const GOALS: [(&str, &str); 6] = [
    ("sometimes/role-lost", "an active node or leader loses its role"),
    ("sometimes/log-truncated", "a replica truncates log entries that it had persisted"),
    ("sometimes/outcome-unknown", "a client operation ends with an unknown outcome"),
    ("sometimes/copy-promoted", "a backup or asynchronous replica is promoted"),
    ("sometimes/daemon-gave-up", "a daemon exits on its own"),
    (HEALED, "all faults heal, so the recovery properties are checked"),
];

/// Returns the index in `GOALS` of the goal that the event reaches.
const fn goal(event: &HistoryEvent) -> Option<usize> {
    if let HistoryEvent::RoleLost { role: Role::Active | Role::Leader, .. } = event {
        Some(0)
    } else if let HistoryEvent::Truncated { .. } = event {
        Some(1)
    } else if let HistoryEvent::Ended { outcome: Outcome::Unknown, .. } = event {
        Some(2)
    } else if let HistoryEvent::CopyPromoted { .. } = event {
        Some(3)
    } else if let HistoryEvent::Died { by_itself: true } = event {
        Some(4)
    } else if let HistoryEvent::Healed = event {
        Some(5)
    } else {
        None
    }
}

/// Tracks the goals reached by one run.
#[derive(Clone, Debug, Default)]
pub struct Sometimes {
    pub reached: Reached,
    /// The last position stored by each replica.
    stored: OrdMap<(ProcessId, ResourceName), Position>,
}

impl Sometimes {
    #[inline(always)]
    pub fn observe(&mut self, by: ProcessId, event: &HistoryEvent) {
        if let HistoryEvent::Noted { name, .. } = *event {
            self.reached.events.insert(name);
        } else if let HistoryEvent::Durable { resource, position, .. } = *event {
            self.stored.insert((by, resource), position);
        } else if let HistoryEvent::Truncated { resource, position } = *event
            && self.stored.get(&(by, resource)).is_none_or(|last| *last <= position)
        {
            // Nothing was dropped. Every new ZooKeeper leader reports its log end this way.
        } else if let Some(goal) = goal(event) {
            self.reached.goals.insert(GOALS[goal].0);
        }
    }
}

/// The goals reached by one or more runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reached {
    goals: OrdSet<&'static str>,
    events: OrdSet<EventName>,
}

impl Reached {
    /// The names of the goals that it has reached.
    pub fn goals(&self) -> impl Iterator<Item = &'static str> {
        self.goals.iter().copied()
    }

    /// Merges `other` into this set.
    pub fn add(&mut self, other: &Reached) {
        self.goals.extend(&other.goals);
        self.events.extend(&other.events);
    }

    /// Returns the goals, and the names in `events`, that no run reached.
    pub fn unreached<'a>(&self, events: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
        let goals = GOALS.iter().map(|goal| goal.0).filter(|name| !self.goals.contains(name));
        let events =
            events.into_iter().filter(|name| !self.events.contains(&EventName::named(name)));
        goals.chain(events).collect()
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{ContentHash, Term};

    use super::*;

    fn reached(events: &[(u32, HistoryEvent)]) -> Reached {
        let mut run = Sometimes::default();
        events.iter().for_each(|(by, event)| run.observe(ProcessId(*by), event));
        run.reached
    }

    #[test]
    fn truncation_counts_only_if_entries_dropped() {
        let (resource, term, content) = (ResourceName(0), Term(1), ContentHash(0));
        let stored = (1, HistoryEvent::Durable { resource, term, position: Position(7), content });
        let truncate =
            |by, keep| (by, HistoryEvent::Truncated { resource, position: Position(keep) });
        assert_eq!(
            reached(&[truncate(1, 0), stored, truncate(1, 7), truncate(2, 6)]),
            Reached::default()
        );
        assert!(reached(&[stored, truncate(1, 6)]).goals().eq(["sometimes/log-truncated"]));
    }

    #[test]
    fn lists_goals_unreached_by_any_run() {
        let mut all = reached(&[(1, HistoryEvent::Healed)]);
        all.add(&reached(&[(
            1,
            HistoryEvent::Noted { name: EventName::named("x/seen"), fields: [0; 4] },
        )]));
        let unreached = all.unreached(["x/seen", "x/unseen"]);
        assert_eq!((unreached.len(), unreached.last()), (GOALS.len(), Some(&"x/unseen")));
    }
}
