//! Writes `history.csv`, with one row per history event and names instead of IDs.

use std::collections::BTreeMap;

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::history::{
    HistoryEvent, OpId, Outcome, Position, ResourceName, Role, ServiceName, Term,
};
use hadr_runner::Session;

use super::outcome_name;
use super::requests_csv::Requests;
use crate::format::csv_table::{self, as_text, optional};

const HEADER: [&str; 12] = [
    "at_s", "event", "process", "name", "service", "request", "outcome", "resource", "role",
    "term", "position", "message",
];

/// Larger terms are session IDs rather than counters.
const TERM_MAX: u64 = 0xffff_ffff;

pub(super) fn table(history: &[Stamped], requests: &Requests, session: &Session) -> String {
    let names = session.names();
    let noted = session.registry().events().map(|spec| (spec.event_name(), spec.name));
    let noted = BTreeMap::from_iter(noted);
    let name_in = |all: &[String], id: u32| all.get(id as usize).map(|name| as_text(name));

    let rows = history.iter().filter_map(|entry| {
        let event = HistoryEvent::read(&entry.note)?;
        let (process, message) = session.describe(entry)?;
        let (mut name, fields) = Fields::of(event);
        if let HistoryEvent::Noted { name: id, .. } = event {
            name = noted.get(&id).copied().unwrap_or(name);
        }
        Some([
            entry.at.since_start().to_string(),
            entry.event.0.to_string(),
            as_text(&process),
            as_text(name),
            optional(fields.service.and_then(|id| name_in(&names.services, id.0))),
            optional(fields.op.and_then(|op| requests.number(op, fields.service))),
            optional(fields.outcome.map(outcome_name)),
            optional(fields.resource.and_then(|id| name_in(&names.resources, id.0))),
            optional(fields.role.map(Role::name)),
            optional(fields.term.map(|term| term.0).filter(|term| *term <= TERM_MAX)),
            optional(fields.position.map(|position| position.0)),
            as_text(&message),
        ])
    });
    csv_table::render(HEADER, rows)
}

/// The fields that several kinds of event share. The message has the others.
#[derive(Default)]
struct Fields {
    service: Option<ServiceName>,
    op: Option<OpId>,
    outcome: Option<Outcome>,
    resource: Option<ResourceName>,
    role: Option<Role>,
    term: Option<Term>,
    position: Option<Position>,
}

impl Fields {
    /// Returns the name of the event's variant, and its fields.
    fn of(event: HistoryEvent) -> (&'static str, Fields) {
        macro_rules! columns {
            ($($variant:ident { $($field:ident),* })*) => {
                match event {
                    $(HistoryEvent::$variant { $($field,)* .. } => (
                        stringify!($variant),
                        Fields { $($field: $field.into(),)* ..Fields::default() },
                    ),)*
                }
            };
        }
        columns! {
            Invoked { service, op }
            Threaded { op }
            Ended { service, op, outcome }
            Touched { op }
            Answered { op }
            Audited { service, op }
            Found { service, op }
            Repaired { service }
            RoleClaimed { resource, role, term }
            RoleLost { resource, role, term }
            Believed { role }
            RoleServed { resource, term, position }
            RoleWrote { resource, term, position }
            Led { resource }
            Reached { resource }
            Collided { resource, position }
            TermBegun { resource, term }
            Promised { resource, term }
            Acknowledged { resource, term, position }
            Durable { resource, term, position }
            Confirmed { resource, term, position }
            Restored { resource, position }
            Applied { resource, term, position }
            Executed { resource, position }
            Recounted { resource }
            Issued { resource }
            State { resource, position }
            Owned { resource }
            Listening {}
            GaveUp {}
            Truncated { resource, position }
            Formatted { resource }
            CopyShipped { resource, position }
            CopyPromoted { resource, position }
            Started {}
            Died {}
            Healed {}
            Noted {}
        }
    }
}
