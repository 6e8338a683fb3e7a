//! Formats history events as log messages, with names instead of IDs.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::world::World;
use hadr_core::history::{Action, EventName, HistoryEvent, Outcome, ResourceName, ServiceName};
use hadr_core::model::{EventSpec, Names};
use hadr_oracle::Notation;

/// Larger terms are session IDs rather than counters, and are not shown.
const TERM_SHOWN_MAX: u64 = 0xffff_ffff;

/// The notation of each resource, by `ResourceName`.
pub(super) fn notations(names: &Names) -> impl Iterator<Item = Notation> {
    names.resources.iter().zip(&names.owners).map(|(resource, owner)| {
        match (*owner, resource.rsplit('/').next()) {
            ("zookeeper" | "raft-zookeeper", _) => Notation::Zxid,
            // HDFS also registers resources that are not edit logs.
            ("hdfs", Some("lock" | "site" | "file-names")) => Notation::Generic,
            ("hdfs", _) => Notation::Txid,
            _ => Notation::Generic,
        }
    })
}

/// The name tables needed to format events.
pub(super) struct EventFormatter<'a> {
    pub(super) world: &'a World,
    pub(super) names: &'a Names,
    pub(super) specs: &'a OrdMap<EventName, EventSpec>,
}

impl EventFormatter<'_> {
    /// Returns the process's name, or `simulator` for events recorded by the runner.
    pub(super) fn process_name(&self, process: ProcessId) -> &str {
        let is_process = process.index() < self.world.process_count();
        if is_process { self.world.process_name(process) } else { "simulator" }
    }

    fn resource(&self, resource: ResourceName) -> &str {
        self.names.resources.get(resource.0 as usize).map_or("?", String::as_str)
    }

    fn service(&self, service: ServiceName) -> &str {
        self.names.services.get(service.0 as usize).map_or("?", String::as_str)
    }

    /// Describes an event. Operation, object and session IDs and content hashes are in hexadecimal.
    pub(super) fn describe(&self, event: &HistoryEvent) -> String {
        let of = |resource| self.resource(resource);
        let notation = |resource: ResourceName| {
            notations(self.names).nth(resource.0 as usize).unwrap_or_default()
        };
        let at = |resource, position| notation(resource).position(position);
        let epoch = |resource, term| notation(resource).term(term);
        let entry = |resource, position| format!("{} of {}", at(resource, position), of(resource));
        match *event {
            HistoryEvent::Invoked { service, op, .. } => {
                format!("sent operation {:x} to {}", op.0, self.service(service))
            }
            HistoryEvent::Threaded { op, thread } => {
                format!("assigned operation {:x} to thread {thread}", op.0)
            }
            HistoryEvent::Ended { op, outcome, .. } => {
                format!("operation {:x} {}", op.0, outcome_text(outcome))
            }
            HistoryEvent::Touched { op, object, action, .. } => {
                format!("operation {:x} {} object {:x}", op.0, verb(action), object.0)
            }
            HistoryEvent::Answered { op, position, content, .. } => {
                let position = Notation::response_position(position);
                format!("operation {:x} returned {:x} at {position}", op.0, content.0)
            }
            HistoryEvent::Audited { op, present: true, .. } => {
                format!("audit: write {:x} found", op.0)
            }
            HistoryEvent::Audited { op, present: false, .. } => {
                format!("audit: write {:x} missing", op.0)
            }
            HistoryEvent::Repaired { after, .. } => {
                format!("finished the data repair after {after} s")
            }
            HistoryEvent::Found { op, parts, of, .. } => {
                format!("audit: found {parts} of {of} parts of write {:x}", op.0)
            }
            HistoryEvent::RoleClaimed { resource, role, term } => {
                let counts = (1..=TERM_SHOWN_MAX).contains(&term.0);
                let term = counts.then(|| format!(" ({})", epoch(resource, term)));
                format!("became {} for {}{}", role.name(), of(resource), term.unwrap_or_default())
            }
            HistoryEvent::RoleLost { resource, role, .. } => {
                format!("no longer {} for {}", role.name(), of(resource))
            }
            HistoryEvent::Believed { process, role } => {
                let role = role.map_or("unknown", |role| role.name());
                format!("recorded the state of {} as {role}", self.process_name(process))
            }
            HistoryEvent::RoleServed { resource, position, .. } => {
                format!("served a read at {}", entry(resource, position))
            }
            HistoryEvent::RoleWrote { resource, position, .. } => {
                format!("acknowledged a write at {}", entry(resource, position))
            }
            HistoryEvent::Led { resource, to } => {
                format!("routed clients of {} to {}", of(resource), self.process_name(to))
            }
            HistoryEvent::Reached { holder, .. } => {
                format!("was served by {}", self.process_name(holder))
            }
            HistoryEvent::Collided { resource, position } => {
                format!("found conflicting writes at {}", entry(resource, position))
            }
            HistoryEvent::TermBegun { resource, term } => {
                format!("started {} of {}", epoch(resource, term), of(resource))
            }
            HistoryEvent::Promised { resource, term } => {
                format!("promised {} of {}", epoch(resource, term), of(resource))
            }
            HistoryEvent::Acknowledged { resource, position, content, .. } => {
                format!("acknowledged {} (hash {:x})", entry(resource, position), content.0)
            }
            HistoryEvent::Durable { resource, position, content, .. } => {
                format!("persisted {} (hash {:x})", entry(resource, position), content.0)
            }
            HistoryEvent::Applied { resource, position, content, .. } => {
                format!("applied {} (hash {:x})", entry(resource, position), content.0)
            }
            HistoryEvent::Confirmed { resource, term, position } => {
                format!("confirmed {} in {}", entry(resource, position), epoch(resource, term))
            }
            HistoryEvent::Restored { resource, position } => {
                format!("loaded the state at {}", entry(resource, position))
            }
            HistoryEvent::Executed { resource, position, client, request } => {
                let position = at(resource, position);
                format!("executed request {request} of client {client:#x} at {position}")
            }
            HistoryEvent::Recounted { holder, copies, counted, .. } => {
                format!(
                    "had counted {counted} of the {copies} replicas on {}",
                    self.process_name(holder)
                )
            }
            HistoryEvent::Issued { resource, number, .. } => {
                format!("issued ID {number:#x} of {}", of(resource))
            }
            HistoryEvent::State { resource, position, content, .. } => {
                format!("has state hash {:x} at {}", content.0, entry(resource, position))
            }
            HistoryEvent::Listening { .. } => "started monitoring heartbeats".to_string(),
            HistoryEvent::GaveUp { patience, .. } => {
                format!("declared a peer dead (timeout {patience} s)")
            }
            HistoryEvent::Owned { object, session, .. } => {
                format!("has ephemeral node {:x} of session {:#x}", object.0, session.0)
            }
            HistoryEvent::Truncated { resource, position } => {
                format!("discarded any log entries after {}", entry(resource, position))
            }
            HistoryEvent::Formatted { resource } => {
                format!("formatted all replicas of {}", of(resource))
            }
            HistoryEvent::CopyShipped { resource, position } => {
                format!("shipped a copy of {} up to {}", of(resource), at(resource, position))
            }
            HistoryEvent::CopyPromoted { resource, position } => {
                format!(
                    "promoted a replica of {} to primary at {}",
                    of(resource),
                    at(resource, position)
                )
            }
            HistoryEvent::Started { intact: true } => "started".to_string(),
            HistoryEvent::Started { intact: false } => "started with damaged storage".to_string(),
            HistoryEvent::Died { by_itself: true } => "exited".to_string(),
            HistoryEvent::Died { by_itself: false } => "killed".to_string(),
            HistoryEvent::Healed => "all temporary faults have ended".to_string(),
            HistoryEvent::Noted { name, fields } => {
                let process = |id: u64| {
                    self.process_name(ProcessId(u32::try_from(id).unwrap_or(u32::MAX))).to_string()
                };
                let text = self.specs.get(&name).map(|spec| spec.render(fields, process));
                text.unwrap_or_else(|| format!("recorded an unnamed event {fields:?}"))
            }
        }
    }
}

const fn outcome_text(outcome: Outcome) -> &'static str {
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
