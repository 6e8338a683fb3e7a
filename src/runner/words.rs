//! Words: any fact of a history as a sentence about whoever noted it.
//!
//! Here: one sentence for each kind of fact, with names in the place of numbers.
//! Never here: which facts are worth telling (`story`).
//! Modelled on: a daemon's log.

use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::world::World;
use crate::history::{Action, Fact, NoteName, Outcome, ResourceName, ServiceName};
use crate::systems::{Names, NoteSpec};

/// A larger term is no count but a session's id, which says nothing to people.
const TERM_TOLD_MAX: u64 = 0xffff_ffff;

/// What the numbers in facts stand for.
pub(super) struct Words<'a> {
    pub(super) world: &'a World,
    pub(super) names: &'a Names,
    pub(super) notes: &'a OrdMap<NoteName, NoteSpec>,
}

impl Words<'_> {
    /// Who noted something; the run itself says that all has healed.
    pub(super) fn who(&self, process: ProcessId) -> &str {
        let is_somebody = process.index() < self.world.process_count();
        if is_somebody { self.world.process_name(process) } else { "the run" }
    }

    fn resource(&self, resource: ResourceName) -> &str {
        self.names.resources.get(resource.0 as usize).map_or("?", String::as_str)
    }

    fn service(&self, service: ServiceName) -> &str {
        self.names.services.get(service.0 as usize).map_or("?", String::as_str)
    }

    /// Operations, objects, sessions and contents are numbers without a name: they are in hex.
    pub(super) fn say(&self, fact: &Fact) -> String {
        let of = |resource| self.resource(resource);
        match *fact {
            Fact::Invoked { service, op, .. } => {
                format!("calls {}: operation {:x}", self.service(service), op.0)
            }
            Fact::Threaded { op, thread } => {
                format!("gives operation {:x} to thread {thread}", op.0)
            }
            Fact::Ended { op, outcome, .. } => format!("operation {:x} {}", op.0, ending(outcome)),
            Fact::Touched { op, object, action, .. } => {
                format!("operation {:x} {} object {:x}", op.0, verb(action), object.0)
            }
            Fact::Answered { op, position, content, .. } => {
                format!("operation {:x} finds {:x} at {}", op.0, content.0, position.0)
            }
            Fact::Audited { op, present: true, .. } => format!("finds what {:x} wrote", op.0),
            Fact::Audited { op, present: false, .. } => format!("misses what {:x} wrote", op.0),
            Fact::Repaired { after, .. } => format!("has repaired what it could, after {after} s"),
            Fact::Found { op, parts, of, .. } => {
                format!("finds {parts} of {of} parts of {:x}", op.0)
            }
            Fact::RoleClaimed { resource, role, term } => {
                let counts = (1..=TERM_TOLD_MAX).contains(&term.0);
                let term = if counts { format!(" (term {})", term.0) } else { String::new() };
                format!("{} of {}{term}", role.name(), of(resource))
            }
            Fact::RoleLost { resource, role, .. } => {
                format!("no longer {} of {}", role.name(), of(resource))
            }
            Fact::Believed { process, role } => {
                let role = role.map_or("nothing", |role| role.name());
                format!("takes {} for {role}", self.who(process))
            }
            Fact::RoleServed { resource, position, .. } => {
                format!("answers a read of {} at {}", of(resource), position.0)
            }
            Fact::RoleWrote { resource, position, .. } => {
                format!("confirms a write to {} at {}", of(resource), position.0)
            }
            Fact::Led { resource, to } => {
                format!("leads users of {} to {}", of(resource), self.who(to))
            }
            Fact::Reached { holder, .. } => format!("is served by {}", self.who(holder)),
            Fact::Collided { resource, position } => {
                format!("finds two writes to {} at {}", of(resource), position.0)
            }
            Fact::TermBegun { resource, term } => {
                format!("begins term {} of {}", term.0, of(resource))
            }
            Fact::Promised { resource, term } => {
                format!("promises term {} of {}", term.0, of(resource))
            }
            Fact::Acknowledged { resource, position, content, .. } => {
                format!("acknowledges entry {} of {}: {:x}", position.0, of(resource), content.0)
            }
            Fact::Durable { resource, position, content, .. } => {
                format!("has stored entry {} of {}: {:x}", position.0, of(resource), content.0)
            }
            Fact::Applied { resource, position, content, .. } => {
                format!("applies entry {} of {}: {:x}", position.0, of(resource), content.0)
            }
            Fact::Confirmed { resource, term, position } => {
                format!("confirms {} up to {} in term {}", of(resource), position.0, term.0)
            }
            Fact::Restored { resource, position } => {
                format!("takes the state of {} at {}", of(resource), position.0)
            }
            Fact::Executed { position, client, request, .. } => {
                format!("carries out request {request} of client {client:x} at {}", position.0)
            }
            Fact::Recounted { holder, copies, counted, .. } => {
                format!("counts {counted} of the {copies} copies of {}", self.who(holder))
            }
            Fact::Issued { resource, number, .. } => {
                format!("gives out {number} of {}", of(resource))
            }
            Fact::State { resource, position, content, .. } => {
                format!("holds {:x} of {} at {}", content.0, of(resource), position.0)
            }
            Fact::Listening { .. } => "begins to hear who lives".to_string(),
            Fact::GaveUp { patience, .. } => {
                format!("gives up somebody who may be silent for {patience} s")
            }
            Fact::Owned { object, session, .. } => {
                format!("holds object {:x} for session {:x}", object.0, session.0)
            }
            Fact::Truncated { resource, position } => {
                format!("drops {} after {}", of(resource), position.0)
            }
            Fact::Formatted { resource } => format!("has erased every copy of {}", of(resource)),
            Fact::CopyShipped { resource, position } => {
                format!("ships a copy of {} up to {}", of(resource), position.0)
            }
            Fact::CopyPromoted { resource, position } => {
                format!("serves a copy of {} up to {}", of(resource), position.0)
            }
            Fact::Started { intact: true } => "started".to_string(),
            Fact::Started { intact: false } => "started, with files that were spoilt".to_string(),
            Fact::Died { by_itself: true } => "ends itself".to_string(),
            Fact::Died { by_itself: false } => "is killed".to_string(),
            Fact::Healed => "all faults have healed".to_string(),
            Fact::Noted { name, fields } => {
                let process = |id: u64| {
                    self.who(ProcessId(u32::try_from(id).unwrap_or(u32::MAX))).to_string()
                };
                let said = self.notes.get(&name).map(|spec| spec.say(fields, process));
                said.unwrap_or_else(|| format!("notes {fields:?}"))
            }
        }
    }
}

const fn ending(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Served => "is served",
        Outcome::Refused => "is refused",
        Outcome::Failed => "fails",
        Outcome::Unknown => "ends, nobody knows how",
    }
}

const fn verb(action: Action) -> &'static str {
    match action {
        Action::Read | Action::ReadNewest => "reads",
        Action::Write => "writes",
        Action::Create => "creates",
        Action::Delete => "deletes",
    }
}
