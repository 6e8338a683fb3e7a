//! Story: the run as lines for people.
//!
//! Here: which facts make a line.
//! Never here: colours, widths (that is `report`).
//! Modelled on: a tired operator's incident log.

use std::sync::Arc;

use super::record::{TimelineLine, Weight};
use super::words::Words;
use crate::collections::OrdMap;
use crate::engine::core::Life;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::engine::world::World;
use crate::history::{Fact, NoteName, Role};
use crate::systems::{Names, NoteSpec, Registry};

/// A run that tells more has said enough.
const LINES_MAX: usize = 20_000;

/// The lines so far.
#[derive(Clone)]
pub(super) struct Story {
    told: bool,
    specs: Arc<OrdMap<NoteName, NoteSpec>>,
    lines: Vec<TimelineLine>,
}

impl Story {
    pub(super) fn new(told: bool, registry: &Registry) -> Story {
        let specs = registry.notes().map(|spec| (spec.note(), *spec)).collect();
        Story { told, specs: Arc::new(specs), lines: Vec::new() }
    }

    fn line(&mut self, at: (SimTime, EventId), who: &str, what: String, weight: Weight) {
        if self.told && self.lines.len() < LINES_MAX {
            let (at, event) = at;
            self.lines.push(TimelineLine { at, event, who: who.to_string(), what, weight });
        }
    }

    pub(super) fn fault(
        &mut self,
        at: SimTime,
        event: EventId,
        (who, what): (String, String),
        weight: Weight,
    ) {
        self.line((at, event), &who, what, weight);
    }

    pub(super) fn turn(&mut self, at: SimTime, event: EventId, who: &str, life: Life) {
        let (what, weight) = match life {
            Life::Started => ("started".to_string(), Weight::Detail),
            Life::Exited(reason) => (format!("exited: {reason}"), Weight::Alarm),
            // The fault's own line says so.
            Life::Killed | Life::Stopped | Life::Resumed => return,
        };
        self.line((at, event), who, what, weight);
    }

    pub(super) fn errand_lost(&mut self, at: (SimTime, EventId), who: &str) {
        self.line(at, who, "died while running an operator command".to_string(), Weight::Alarm);
    }

    /// Who noted a fact, and what it says.
    pub(super) fn say(
        &self,
        by: ProcessId,
        fact: &Fact,
        (world, names): (&World, &Names),
    ) -> (String, String) {
        let words = Words { world, names, notes: &self.specs };
        (words.who(by).to_string(), words.say(fact))
    }

    pub(super) fn fact(&mut self, entry: &Stamped, fact: &Fact, known: (&World, &Names)) {
        let weight = match *fact {
            Fact::RoleClaimed { role, .. } | Fact::RoleLost { role, .. } => match role {
                Role::Active | Role::Leader => Weight::Step,
                Role::Standby | Role::Follower | Role::Controller => Weight::Detail,
            },
            Fact::Noted { name, .. } => {
                let Some(spec) = self.specs.get(&name) else { return };
                if spec.headline { Weight::Step } else { Weight::Detail }
            }
            Fact::CopyPromoted { .. } | Fact::Formatted { .. } => Weight::Step,
            Fact::Truncated { .. } => Weight::Detail,
            Fact::Invoked { .. }
            | Fact::Threaded { .. }
            | Fact::Touched { .. }
            | Fact::Ended { .. }
            | Fact::Answered { .. }
            | Fact::Audited { .. }
            | Fact::Believed { .. }
            | Fact::RoleServed { .. }
            | Fact::RoleWrote { .. }
            | Fact::Led { .. }
            | Fact::Reached { .. }
            | Fact::Collided { .. }
            | Fact::TermBegun { .. }
            | Fact::Promised { .. }
            | Fact::Acknowledged { .. }
            | Fact::Durable { .. }
            | Fact::Confirmed { .. }
            | Fact::Restored { .. }
            | Fact::Applied { .. }
            | Fact::Executed { .. }
            | Fact::Recounted { .. }
            | Fact::Issued { .. }
            | Fact::State { .. }
            | Fact::Found { .. }
            | Fact::Repaired { .. }
            | Fact::Owned { .. }
            | Fact::Listening { .. }
            | Fact::GaveUp { .. }
            | Fact::CopyShipped { .. }
            | Fact::Started { .. }
            | Fact::Died { .. }
            | Fact::Healed => return,
        };
        let (who, what) = self.say(entry.by, fact, known);
        self.line((entry.at, entry.event), &who, what, weight);
    }

    pub(super) fn into_lines(self) -> Vec<TimelineLine> {
        self.lines
    }
}
