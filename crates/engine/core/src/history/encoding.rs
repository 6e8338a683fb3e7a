//! Lossless conversion between `HistoryEvent` and the engine's fixed-size `EncodedEvent`.

use super::event::{
    Action, ContentHash, EventName, HistoryEvent, ObjectName, OpId, Outcome, Position,
    ResourceName, Role, ServiceName, SessionName, Term,
};
use crate::engine::encoded_event::EncodedEvent;
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};

/// The type code of each `HistoryEvent` variant.
pub mod kind {
    #![expect(missing_docs, reason = "each constant is named after its event")]
    pub const INVOKED: u16 = 1;
    pub const ENDED: u16 = 2;
    pub const AUDITED: u16 = 3;
    pub const ROLE_CLAIMED: u16 = 4;
    pub const ROLE_LOST: u16 = 5;
    pub const ROLE_SERVED: u16 = 6;
    pub const TERM_BEGUN: u16 = 7;
    pub const ACKNOWLEDGED: u16 = 8;
    pub const DURABLE: u16 = 9;
    pub const APPLIED: u16 = 10;
    pub const TRUNCATED: u16 = 11;
    pub const COPY_SHIPPED: u16 = 12;
    pub const COPY_PROMOTED: u16 = 13;
    pub const NOTED: u16 = 14;
    pub const TOUCHED: u16 = 15;
    pub const ANSWERED: u16 = 16;
    pub const BELIEVED: u16 = 17;
    pub const PROMISED: u16 = 18;
    pub const CONFIRMED: u16 = 19;
    pub const RESTORED: u16 = 20;
    pub const EXECUTED: u16 = 21;
    pub const ISSUED: u16 = 22;
    pub const STATE: u16 = 23;
    pub const OWNED: u16 = 24;
    pub const STARTED: u16 = 25;
    pub const DIED: u16 = 26;
    pub const HEALED: u16 = 27;
    pub const FOUND: u16 = 28;
    pub const ROLE_WROTE: u16 = 29;
    pub const RECOUNTED: u16 = 30;
    pub const COLLIDED: u16 = 31;
    pub const LED: u16 = 32;
    pub const REACHED: u16 = 33;
    pub const FORMATTED: u16 = 34;
    pub const REPAIRED: u16 = 35;
    pub const THREADED: u16 = 36;
    pub const LISTENING: u16 = 37;
    pub const GAVE_UP: u16 = 38;
    /// One more than the highest code.
    pub const END: u16 = 39;
}

impl From<HistoryEvent> for EncodedEvent {
    #[inline(always)] // the variant is known at the call site
    fn from(event: HistoryEvent) -> EncodedEvent {
        let encode = |kind: u16, fields: [u64; 5]| EncodedEvent { kind, fields };
        match event {
            HistoryEvent::Invoked { service, op, write, bytes, content } => {
                encode(kind::INVOKED, [service.0.into(), op.0, write.into(), bytes, content.0])
            }
            HistoryEvent::Threaded { op, thread } => {
                encode(kind::THREADED, [op.0, thread.into(), 0, 0, 0])
            }
            HistoryEvent::Ended { service, op, outcome } => {
                encode(kind::ENDED, [service.0.into(), op.0, outcome as u64, 0, 0])
            }
            HistoryEvent::Audited { service, op, present } => {
                encode(kind::AUDITED, [service.0.into(), op.0, present.into(), 0, 0])
            }
            HistoryEvent::Repaired { service, after } => {
                encode(kind::REPAIRED, [service.0.into(), after.as_nanos(), 0, 0, 0])
            }
            HistoryEvent::Found { service, op, parts, of } => {
                encode(kind::FOUND, [service.0.into(), op.0, parts, of, 0])
            }
            HistoryEvent::RoleClaimed { resource, role, term } => {
                encode(kind::ROLE_CLAIMED, [resource.0.into(), role as u64, term.0, 0, 0])
            }
            HistoryEvent::RoleLost { resource, role, term } => {
                encode(kind::ROLE_LOST, [resource.0.into(), role as u64, term.0, 0, 0])
            }
            HistoryEvent::RoleServed { resource, term, position } => {
                encode(kind::ROLE_SERVED, [resource.0.into(), term.0, position.0, 0, 0])
            }
            HistoryEvent::RoleWrote { resource, term, position } => {
                encode(kind::ROLE_WROTE, [resource.0.into(), term.0, position.0, 0, 0])
            }
            HistoryEvent::Led { resource, to } => {
                encode(kind::LED, [resource.0.into(), to.0.into(), 0, 0, 0])
            }
            HistoryEvent::Reached { resource, holder, write } => {
                let holder = holder.0.into();
                encode(kind::REACHED, [resource.0.into(), holder, write.into(), 0, 0])
            }
            HistoryEvent::Collided { resource, position } => {
                encode(kind::COLLIDED, [resource.0.into(), position.0, 0, 0, 0])
            }
            HistoryEvent::TermBegun { resource, term } => {
                encode(kind::TERM_BEGUN, [resource.0.into(), term.0, 0, 0, 0])
            }
            HistoryEvent::Acknowledged { resource, term, position, content } => {
                encode(kind::ACKNOWLEDGED, [resource.0.into(), term.0, position.0, content.0, 0])
            }
            HistoryEvent::Durable { resource, term, position, content } => {
                encode(kind::DURABLE, [resource.0.into(), term.0, position.0, content.0, 0])
            }
            HistoryEvent::Applied { resource, term, position, content } => {
                encode(kind::APPLIED, [resource.0.into(), term.0, position.0, content.0, 0])
            }
            HistoryEvent::Truncated { resource, position } => {
                encode(kind::TRUNCATED, [resource.0.into(), position.0, 0, 0, 0])
            }
            HistoryEvent::Formatted { resource } => {
                encode(kind::FORMATTED, [resource.0.into(), 0, 0, 0, 0])
            }
            HistoryEvent::CopyShipped { resource, position } => {
                encode(kind::COPY_SHIPPED, [resource.0.into(), position.0, 0, 0, 0])
            }
            HistoryEvent::CopyPromoted { resource, position } => {
                encode(kind::COPY_PROMOTED, [resource.0.into(), position.0, 0, 0, 0])
            }
            HistoryEvent::Noted { name, fields: [a, b, c, d] } => {
                encode(kind::NOTED, [name.0.into(), a, b, c, d])
            }
            HistoryEvent::Touched { op, object, action, content } => {
                encode(kind::TOUCHED, [op.0, object.0, action as u64, content.0, 0])
            }
            HistoryEvent::Answered { op, session, position, content } => {
                encode(kind::ANSWERED, [op.0, session.0, position.0, content.0, 0])
            }
            HistoryEvent::Believed { process, role } => {
                let role = role.map_or(0, |role| role as u64 + 1);
                encode(kind::BELIEVED, [process.0.into(), role, 0, 0, 0])
            }
            HistoryEvent::Promised { resource, term } => {
                encode(kind::PROMISED, [resource.0.into(), term.0, 0, 0, 0])
            }
            HistoryEvent::Confirmed { resource, term, position } => {
                encode(kind::CONFIRMED, [resource.0.into(), term.0, position.0, 0, 0])
            }
            HistoryEvent::Restored { resource, position } => {
                encode(kind::RESTORED, [resource.0.into(), position.0, 0, 0, 0])
            }
            HistoryEvent::Executed { resource, position, client, request } => {
                encode(kind::EXECUTED, [resource.0.into(), position.0, client, request, 0])
            }
            HistoryEvent::Recounted { resource, holder, copies, counted } => {
                let holder = holder.0.into();
                encode(kind::RECOUNTED, [resource.0.into(), holder, copies, counted, 0])
            }
            HistoryEvent::Listening { clock } => {
                encode(kind::LISTENING, [clock.as_nanos(), 0, 0, 0, 0])
            }
            HistoryEvent::GaveUp { clock, patience } => {
                encode(kind::GAVE_UP, [clock.as_nanos(), patience.as_nanos(), 0, 0, 0])
            }
            HistoryEvent::Issued { resource, among, number } => {
                encode(kind::ISSUED, [resource.0.into(), among, number, 0, 0])
            }
            HistoryEvent::State { resource, position, content, stored } => {
                encode(kind::STATE, [resource.0.into(), position.0, content.0, stored.into(), 0])
            }
            HistoryEvent::Owned { resource, object, session, known } => {
                encode(kind::OWNED, [resource.0.into(), object.0, session.0, known.into(), 0])
            }
            HistoryEvent::Started { intact } => encode(kind::STARTED, [intact.into(), 0, 0, 0, 0]),
            HistoryEvent::Died { by_itself } => encode(kind::DIED, [by_itself.into(), 0, 0, 0, 0]),
            HistoryEvent::Healed => encode(kind::HEALED, [0; 5]),
        }
    }
}

impl HistoryEvent {
    /// Decodes an event. Returns `None` for an unknown code or invalid field.
    #[expect(clippy::cast_possible_truncation, reason = "decodes values that `from` encoded")]
    #[inline(always)]
    pub fn read(encoded: &EncodedEvent) -> Option<HistoryEvent> {
        let [a, b, c, d, e] = encoded.fields;
        let resource = ResourceName(a as u32);
        let service = ServiceName(a as u32);
        let role = || Role::ALL.get(b as usize).copied();
        Some(match encoded.kind {
            kind::INVOKED => HistoryEvent::Invoked {
                service,
                op: OpId(b),
                write: c != 0,
                bytes: d,
                content: ContentHash(e),
            },
            kind::THREADED => HistoryEvent::Threaded { op: OpId(a), thread: b as u32 },
            kind::ENDED => {
                let outcome = *Outcome::ALL.get(c as usize)?;
                HistoryEvent::Ended { service, op: OpId(b), outcome }
            }
            kind::AUDITED => HistoryEvent::Audited { service, op: OpId(b), present: c != 0 },
            kind::ROLE_CLAIMED => {
                HistoryEvent::RoleClaimed { resource, role: role()?, term: Term(c) }
            }
            kind::ROLE_LOST => HistoryEvent::RoleLost { resource, role: role()?, term: Term(c) },
            kind::ROLE_SERVED => {
                HistoryEvent::RoleServed { resource, term: Term(b), position: Position(c) }
            }
            kind::ROLE_WROTE => {
                HistoryEvent::RoleWrote { resource, term: Term(b), position: Position(c) }
            }
            kind::TERM_BEGUN => HistoryEvent::TermBegun { resource, term: Term(b) },
            kind::ACKNOWLEDGED => HistoryEvent::Acknowledged {
                resource,
                term: Term(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::DURABLE => HistoryEvent::Durable {
                resource,
                term: Term(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::APPLIED => HistoryEvent::Applied {
                resource,
                term: Term(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::LED => HistoryEvent::Led { resource, to: ProcessId(b as u32) },
            kind::REACHED => {
                HistoryEvent::Reached { resource, holder: ProcessId(b as u32), write: c != 0 }
            }
            kind::COLLIDED => HistoryEvent::Collided { resource, position: Position(b) },
            kind::TRUNCATED => HistoryEvent::Truncated { resource, position: Position(b) },
            kind::FORMATTED => HistoryEvent::Formatted { resource },
            kind::COPY_SHIPPED => HistoryEvent::CopyShipped { resource, position: Position(b) },
            kind::COPY_PROMOTED => HistoryEvent::CopyPromoted { resource, position: Position(b) },
            kind::NOTED => HistoryEvent::Noted { name: EventName(a as u32), fields: [b, c, d, e] },
            kind::TOUCHED => HistoryEvent::Touched {
                op: OpId(a),
                object: ObjectName(b),
                action: *Action::ALL.get(c as usize)?,
                content: ContentHash(d),
            },
            kind::ANSWERED => HistoryEvent::Answered {
                op: OpId(a),
                session: SessionName(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::BELIEVED => HistoryEvent::Believed {
                process: ProcessId(a as u32),
                role: match b {
                    0 => None,
                    known => Some(*Role::ALL.get(known as usize - 1)?),
                },
            },
            kind::PROMISED => HistoryEvent::Promised { resource, term: Term(b) },
            kind::CONFIRMED => {
                HistoryEvent::Confirmed { resource, term: Term(b), position: Position(c) }
            }
            kind::RESTORED => HistoryEvent::Restored { resource, position: Position(b) },
            kind::EXECUTED => {
                HistoryEvent::Executed { resource, position: Position(b), client: c, request: d }
            }
            kind::RECOUNTED => {
                let holder = ProcessId(b as u32);
                HistoryEvent::Recounted { resource, holder, copies: c, counted: d }
            }
            kind::LISTENING => HistoryEvent::Listening { clock: Monotonic::from_nanos(a) },
            kind::GAVE_UP => HistoryEvent::GaveUp {
                clock: Monotonic::from_nanos(a),
                patience: SimDuration::from_nanos(b),
            },
            kind::ISSUED => HistoryEvent::Issued { resource, among: b, number: c },
            kind::STATE => HistoryEvent::State {
                resource,
                position: Position(b),
                content: ContentHash(c),
                stored: d != 0,
            },
            kind::FOUND => HistoryEvent::Found { service, op: OpId(b), parts: c, of: d },
            kind::REPAIRED => HistoryEvent::Repaired { service, after: SimDuration::from_nanos(b) },
            kind::OWNED => HistoryEvent::Owned {
                resource,
                object: ObjectName(b),
                session: SessionName(c),
                known: d != 0,
            },
            kind::STARTED => HistoryEvent::Started { intact: a != 0 },
            kind::DIED => HistoryEvent::Died { by_itself: a != 0 },
            kind::HEALED => HistoryEvent::Healed,
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn history_events_round_trip() {
        let (resource, term, position) = (ResourceName(3), Term(4), Position(5));
        let (service, op, content) = (ServiceName(1), OpId(2), ContentHash(6));
        let (object, session, process) = (ObjectName(7), SessionName(8), ProcessId(9));
        let events = [
            HistoryEvent::Invoked { service, op, write: true, bytes: 9, content },
            HistoryEvent::Threaded { op, thread: 3 },
            HistoryEvent::Ended { service, op, outcome: Outcome::Unknown },
            HistoryEvent::Audited { service, op, present: true },
            HistoryEvent::RoleClaimed { resource, role: Role::Controller, term },
            HistoryEvent::RoleLost { resource, role: Role::Active, term },
            HistoryEvent::RoleServed { resource, term, position },
            HistoryEvent::RoleWrote { resource, term, position },
            HistoryEvent::Led { resource, to: process },
            HistoryEvent::Reached { resource, holder: process, write: true },
            HistoryEvent::Collided { resource, position },
            HistoryEvent::TermBegun { resource, term },
            HistoryEvent::Acknowledged { resource, term, position, content },
            HistoryEvent::Durable { resource, term, position, content },
            HistoryEvent::Applied { resource, term, position, content },
            HistoryEvent::Truncated { resource, position },
            HistoryEvent::Formatted { resource },
            HistoryEvent::CopyShipped { resource, position },
            HistoryEvent::CopyPromoted { resource, position },
            HistoryEvent::Noted { name: EventName::named("zkfc/fenced"), fields: [1, 2, 3, 4] },
            HistoryEvent::Touched { op, object, action: Action::Delete, content },
            HistoryEvent::Answered { op, session, position, content },
            HistoryEvent::Believed { process, role: Some(Role::Controller) },
            HistoryEvent::Believed { process, role: None },
            HistoryEvent::Promised { resource, term },
            HistoryEvent::Confirmed { resource, term, position },
            HistoryEvent::Restored { resource, position },
            HistoryEvent::Executed { resource, position, client: 7, request: 8 },
            HistoryEvent::Recounted { resource, holder: process, copies: 7, counted: 8 },
            HistoryEvent::Issued { resource, among: 7, number: 8 },
            HistoryEvent::State { resource, position, content, stored: true },
            HistoryEvent::Owned { resource, object, session, known: true },
            HistoryEvent::Listening { clock: Monotonic::from_nanos(7 << 40) },
            HistoryEvent::GaveUp {
                clock: Monotonic::from_nanos(7 << 40),
                patience: SimDuration::from_secs(8),
            },
            HistoryEvent::Started { intact: true },
            HistoryEvent::Died { by_itself: true },
            HistoryEvent::Healed,
        ];
        for event in events {
            assert_eq!(HistoryEvent::read(&event.into()), Some(event));
        }
    }
}
