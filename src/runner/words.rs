//! Words: any fact of a history as a sentence about whoever noted it.
//!
//! Here: one sentence for each kind of fact, with names in the place of numbers.
//! Never here: which facts are worth telling (`story`).
//! Modelled on: a daemon's log.

use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::world::World;
use crate::history::{Action, Fact, NoteName, Outcome, ResourceName, ServiceName};
use crate::oracle::Notation;
use crate::systems::{Names, NoteSpec};

/// A larger term is no count but a session's id, which says nothing to people.
const TERM_TOLD_MAX: u64 = 0xffff_ffff;

/// The notation of each resource, by `ResourceName`.
pub(super) fn notations(names: &Names) -> impl Iterator<Item = Notation> {
    names.resources.iter().zip(&names.owners).map(|(resource, owner)| {
        match (*owner, resource.rsplit('/').next()) {
            ("zookeeper", _) => Notation::Zxid,
            // HDFS also registers resources that are not edit logs.
            ("hdfs", Some("lock" | "site" | "file-names")) => Notation::Generic,
            ("hdfs", _) => Notation::Txid,
            _ => Notation::Generic,
        }
    })
}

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
        if is_somebody { self.world.process_name(process) } else { "simulator" }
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
        let notation = |resource: ResourceName| {
            notations(self.names).nth(resource.0 as usize).unwrap_or_default()
        };
        let at = |resource, position| notation(resource).position(position);
        let epoch = |resource, term| notation(resource).term(term);
        let entry = |resource, position| format!("{} of {}", at(resource, position), of(resource));
        match *fact {
            Fact::Invoked { service, op, .. } => {
                format!("sent operation {:x} to {}", op.0, self.service(service))
            }
            Fact::Threaded { op, thread } => {
                format!("assigned operation {:x} to thread {thread}", op.0)
            }
            Fact::Ended { op, outcome, .. } => format!("operation {:x} {}", op.0, ending(outcome)),
            Fact::Touched { op, object, action, .. } => {
                format!("operation {:x} {} object {:x}", op.0, verb(action), object.0)
            }
            Fact::Answered { op, position, content, .. } => {
                let position = Notation::response_position(position);
                format!("operation {:x} returned {:x} at {position}", op.0, content.0)
            }
            Fact::Audited { op, present: true, .. } => format!("audit: write {:x} found", op.0),
            Fact::Audited { op, present: false, .. } => format!("audit: write {:x} missing", op.0),
            Fact::Repaired { after, .. } => format!("finished the data repair after {after} s"),
            Fact::Found { op, parts, of, .. } => {
                format!("audit: found {parts} of {of} parts of write {:x}", op.0)
            }
            Fact::RoleClaimed { resource, role, term } => {
                let counts = (1..=TERM_TOLD_MAX).contains(&term.0);
                let term = counts.then(|| format!(" ({})", epoch(resource, term)));
                format!("became {} for {}{}", role.name(), of(resource), term.unwrap_or_default())
            }
            Fact::RoleLost { resource, role, .. } => {
                format!("no longer {} for {}", role.name(), of(resource))
            }
            Fact::Believed { process, role } => {
                let role = role.map_or("unknown", |role| role.name());
                format!("recorded the state of {} as {role}", self.who(process))
            }
            Fact::RoleServed { resource, position, .. } => {
                format!("served a read at {}", entry(resource, position))
            }
            Fact::RoleWrote { resource, position, .. } => {
                format!("acknowledged a write at {}", entry(resource, position))
            }
            Fact::Led { resource, to } => {
                format!("routed clients of {} to {}", of(resource), self.who(to))
            }
            Fact::Reached { holder, .. } => format!("was served by {}", self.who(holder)),
            Fact::Collided { resource, position } => {
                format!("found conflicting writes at {}", entry(resource, position))
            }
            Fact::TermBegun { resource, term } => {
                format!("started {} of {}", epoch(resource, term), of(resource))
            }
            Fact::Promised { resource, term } => {
                format!("promised {} of {}", epoch(resource, term), of(resource))
            }
            Fact::Acknowledged { resource, position, content, .. } => {
                format!("acknowledged {} (hash {:x})", entry(resource, position), content.0)
            }
            Fact::Durable { resource, position, content, .. } => {
                format!("persisted {} (hash {:x})", entry(resource, position), content.0)
            }
            Fact::Applied { resource, position, content, .. } => {
                format!("applied {} (hash {:x})", entry(resource, position), content.0)
            }
            Fact::Confirmed { resource, term, position } => {
                format!("confirmed {} in {}", entry(resource, position), epoch(resource, term))
            }
            Fact::Restored { resource, position } => {
                format!("loaded the state at {}", entry(resource, position))
            }
            Fact::Executed { resource, position, client, request } => {
                let position = at(resource, position);
                format!("executed request {request} of client {client:#x} at {position}")
            }
            Fact::Recounted { holder, copies, counted, .. } => {
                format!("had counted {counted} of the {copies} replicas on {}", self.who(holder))
            }
            Fact::Issued { resource, number, .. } => {
                format!("issued ID {number:#x} of {}", of(resource))
            }
            Fact::State { resource, position, content, .. } => {
                format!("has state hash {:x} at {}", content.0, entry(resource, position))
            }
            Fact::Listening { .. } => "started monitoring heartbeats".to_string(),
            Fact::GaveUp { patience, .. } => format!("declared a peer dead (timeout {patience} s)"),
            Fact::Owned { object, session, .. } => {
                format!("has ephemeral node {:x} of session {:#x}", object.0, session.0)
            }
            Fact::Truncated { resource, position } => {
                format!("discarded any log entries after {}", entry(resource, position))
            }
            Fact::Formatted { resource } => format!("formatted all replicas of {}", of(resource)),
            Fact::CopyShipped { resource, position } => {
                format!("shipped a copy of {} up to {}", of(resource), at(resource, position))
            }
            Fact::CopyPromoted { resource, position } => {
                format!("promoted a copy of {} at {}", of(resource), at(resource, position))
            }
            Fact::Started { intact: true } => "started".to_string(),
            Fact::Started { intact: false } => "started with damaged storage".to_string(),
            Fact::Died { by_itself: true } => "exited".to_string(),
            Fact::Died { by_itself: false } => "killed".to_string(),
            Fact::Healed => "all faults have healed".to_string(),
            Fact::Noted { name, fields } => {
                let process = |id: u64| {
                    self.who(ProcessId(u32::try_from(id).unwrap_or(u32::MAX))).to_string()
                };
                let said = self.notes.get(&name).map(|spec| spec.say(fields, process));
                said.unwrap_or_else(|| format!("recorded an unnamed event {fields:?}"))
            }
        }
    }
}

const fn ending(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Served => "succeeded",
        Outcome::Refused => "was rejected",
        Outcome::Failed => "failed",
        Outcome::Unknown => "ended with an unknown outcome",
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
