//! Encoding: how the engine carries a fact.
//!
//! Here: each fact as a number of its kind and five integers, and back, without loss.
//! Never here: what a fact means.
//! Modelled on: event records of fixed size in trace rings.

use super::fact::{
    Action, ContentHash, Fact, NoteName, ObjectName, OpId, Outcome, Position, ResourceName, Role,
    ServiceName, SessionName, Term,
};
use crate::engine::id::ProcessId;
use crate::engine::note::Note;
use crate::engine::time::{Monotonic, SimDuration};

/// The number of each kind of fact.
pub mod kind {
    #![expect(missing_docs, reason = "each is called after its fact")]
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
    /// All numbers lie below.
    pub const END: u16 = 39;
}

impl From<Fact> for Note {
    #[inline(always)] // whoever notes a fact knows its kind
    fn from(fact: Fact) -> Note {
        let note = |kind: u16, fields: [u64; 5]| Note { kind, fields };
        match fact {
            Fact::Invoked { service, op, write, bytes, content } => {
                note(kind::INVOKED, [service.0.into(), op.0, write.into(), bytes, content.0])
            }
            Fact::Threaded { op, thread } => note(kind::THREADED, [op.0, thread.into(), 0, 0, 0]),
            Fact::Ended { service, op, outcome } => {
                note(kind::ENDED, [service.0.into(), op.0, outcome as u64, 0, 0])
            }
            Fact::Audited { service, op, present } => {
                note(kind::AUDITED, [service.0.into(), op.0, present.into(), 0, 0])
            }
            Fact::Repaired { service, after } => {
                note(kind::REPAIRED, [service.0.into(), after.as_nanos(), 0, 0, 0])
            }
            Fact::Found { service, op, parts, of } => {
                note(kind::FOUND, [service.0.into(), op.0, parts, of, 0])
            }
            Fact::RoleClaimed { resource, role, term } => {
                note(kind::ROLE_CLAIMED, [resource.0.into(), role as u64, term.0, 0, 0])
            }
            Fact::RoleLost { resource, role, term } => {
                note(kind::ROLE_LOST, [resource.0.into(), role as u64, term.0, 0, 0])
            }
            Fact::RoleServed { resource, term, position } => {
                note(kind::ROLE_SERVED, [resource.0.into(), term.0, position.0, 0, 0])
            }
            Fact::RoleWrote { resource, term, position } => {
                note(kind::ROLE_WROTE, [resource.0.into(), term.0, position.0, 0, 0])
            }
            Fact::Led { resource, to } => {
                note(kind::LED, [resource.0.into(), to.0.into(), 0, 0, 0])
            }
            Fact::Reached { resource, holder, write } => {
                let holder = holder.0.into();
                note(kind::REACHED, [resource.0.into(), holder, write.into(), 0, 0])
            }
            Fact::Collided { resource, position } => {
                note(kind::COLLIDED, [resource.0.into(), position.0, 0, 0, 0])
            }
            Fact::TermBegun { resource, term } => {
                note(kind::TERM_BEGUN, [resource.0.into(), term.0, 0, 0, 0])
            }
            Fact::Acknowledged { resource, term, position, content } => {
                note(kind::ACKNOWLEDGED, [resource.0.into(), term.0, position.0, content.0, 0])
            }
            Fact::Durable { resource, term, position, content } => {
                note(kind::DURABLE, [resource.0.into(), term.0, position.0, content.0, 0])
            }
            Fact::Applied { resource, term, position, content } => {
                note(kind::APPLIED, [resource.0.into(), term.0, position.0, content.0, 0])
            }
            Fact::Truncated { resource, position } => {
                note(kind::TRUNCATED, [resource.0.into(), position.0, 0, 0, 0])
            }
            Fact::Formatted { resource } => note(kind::FORMATTED, [resource.0.into(), 0, 0, 0, 0]),
            Fact::CopyShipped { resource, position } => {
                note(kind::COPY_SHIPPED, [resource.0.into(), position.0, 0, 0, 0])
            }
            Fact::CopyPromoted { resource, position } => {
                note(kind::COPY_PROMOTED, [resource.0.into(), position.0, 0, 0, 0])
            }
            Fact::Noted { name, fields: [a, b, c, d] } => {
                note(kind::NOTED, [name.0.into(), a, b, c, d])
            }
            Fact::Touched { op, object, action, content } => {
                note(kind::TOUCHED, [op.0, object.0, action as u64, content.0, 0])
            }
            Fact::Answered { op, session, position, content } => {
                note(kind::ANSWERED, [op.0, session.0, position.0, content.0, 0])
            }
            Fact::Believed { process, role } => {
                let role = role.map_or(0, |role| role as u64 + 1);
                note(kind::BELIEVED, [process.0.into(), role, 0, 0, 0])
            }
            Fact::Promised { resource, term } => {
                note(kind::PROMISED, [resource.0.into(), term.0, 0, 0, 0])
            }
            Fact::Confirmed { resource, term, position } => {
                note(kind::CONFIRMED, [resource.0.into(), term.0, position.0, 0, 0])
            }
            Fact::Restored { resource, position } => {
                note(kind::RESTORED, [resource.0.into(), position.0, 0, 0, 0])
            }
            Fact::Executed { resource, position, client, request } => {
                note(kind::EXECUTED, [resource.0.into(), position.0, client, request, 0])
            }
            Fact::Recounted { resource, holder, copies, counted } => {
                let holder = holder.0.into();
                note(kind::RECOUNTED, [resource.0.into(), holder, copies, counted, 0])
            }
            Fact::Listening { clock } => note(kind::LISTENING, [clock.as_nanos(), 0, 0, 0, 0]),
            Fact::GaveUp { clock, patience } => {
                note(kind::GAVE_UP, [clock.as_nanos(), patience.as_nanos(), 0, 0, 0])
            }
            Fact::Issued { resource, among, number } => {
                note(kind::ISSUED, [resource.0.into(), among, number, 0, 0])
            }
            Fact::State { resource, position, content, stored } => {
                note(kind::STATE, [resource.0.into(), position.0, content.0, stored.into(), 0])
            }
            Fact::Owned { resource, object, session, known } => {
                note(kind::OWNED, [resource.0.into(), object.0, session.0, known.into(), 0])
            }
            Fact::Started { intact } => note(kind::STARTED, [intact.into(), 0, 0, 0, 0]),
            Fact::Died { by_itself } => note(kind::DIED, [by_itself.into(), 0, 0, 0, 0]),
            Fact::Healed => note(kind::HEALED, [0; 5]),
        }
    }
}

impl Fact {
    /// Reads a note back. `None`: no system writes this.
    #[expect(clippy::cast_possible_truncation, reason = "fields hold what `from` put there")]
    #[inline(always)]
    pub fn read(note: &Note) -> Option<Fact> {
        let [a, b, c, d, e] = note.fields;
        let resource = ResourceName(a as u32);
        let service = ServiceName(a as u32);
        let role = || Role::ALL.get(b as usize).copied();
        Some(match note.kind {
            kind::INVOKED => Fact::Invoked {
                service,
                op: OpId(b),
                write: c != 0,
                bytes: d,
                content: ContentHash(e),
            },
            kind::THREADED => Fact::Threaded { op: OpId(a), thread: b as u32 },
            kind::ENDED => {
                let outcome = *Outcome::ALL.get(c as usize)?;
                Fact::Ended { service, op: OpId(b), outcome }
            }
            kind::AUDITED => Fact::Audited { service, op: OpId(b), present: c != 0 },
            kind::ROLE_CLAIMED => Fact::RoleClaimed { resource, role: role()?, term: Term(c) },
            kind::ROLE_LOST => Fact::RoleLost { resource, role: role()?, term: Term(c) },
            kind::ROLE_SERVED => {
                Fact::RoleServed { resource, term: Term(b), position: Position(c) }
            }
            kind::ROLE_WROTE => Fact::RoleWrote { resource, term: Term(b), position: Position(c) },
            kind::TERM_BEGUN => Fact::TermBegun { resource, term: Term(b) },
            kind::ACKNOWLEDGED => Fact::Acknowledged {
                resource,
                term: Term(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::DURABLE => Fact::Durable {
                resource,
                term: Term(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::APPLIED => Fact::Applied {
                resource,
                term: Term(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::LED => Fact::Led { resource, to: ProcessId(b as u32) },
            kind::REACHED => Fact::Reached { resource, holder: ProcessId(b as u32), write: c != 0 },
            kind::COLLIDED => Fact::Collided { resource, position: Position(b) },
            kind::TRUNCATED => Fact::Truncated { resource, position: Position(b) },
            kind::FORMATTED => Fact::Formatted { resource },
            kind::COPY_SHIPPED => Fact::CopyShipped { resource, position: Position(b) },
            kind::COPY_PROMOTED => Fact::CopyPromoted { resource, position: Position(b) },
            kind::NOTED => Fact::Noted { name: NoteName(a as u32), fields: [b, c, d, e] },
            kind::TOUCHED => Fact::Touched {
                op: OpId(a),
                object: ObjectName(b),
                action: *Action::ALL.get(c as usize)?,
                content: ContentHash(d),
            },
            kind::ANSWERED => Fact::Answered {
                op: OpId(a),
                session: SessionName(b),
                position: Position(c),
                content: ContentHash(d),
            },
            kind::BELIEVED => Fact::Believed {
                process: ProcessId(a as u32),
                role: match b {
                    0 => None,
                    known => Some(*Role::ALL.get(known as usize - 1)?),
                },
            },
            kind::PROMISED => Fact::Promised { resource, term: Term(b) },
            kind::CONFIRMED => Fact::Confirmed { resource, term: Term(b), position: Position(c) },
            kind::RESTORED => Fact::Restored { resource, position: Position(b) },
            kind::EXECUTED => {
                Fact::Executed { resource, position: Position(b), client: c, request: d }
            }
            kind::RECOUNTED => {
                let holder = ProcessId(b as u32);
                Fact::Recounted { resource, holder, copies: c, counted: d }
            }
            kind::LISTENING => Fact::Listening { clock: Monotonic::from_nanos(a) },
            kind::GAVE_UP => Fact::GaveUp {
                clock: Monotonic::from_nanos(a),
                patience: SimDuration::from_nanos(b),
            },
            kind::ISSUED => Fact::Issued { resource, among: b, number: c },
            kind::STATE => Fact::State {
                resource,
                position: Position(b),
                content: ContentHash(c),
                stored: d != 0,
            },
            kind::FOUND => Fact::Found { service, op: OpId(b), parts: c, of: d },
            kind::REPAIRED => Fact::Repaired { service, after: SimDuration::from_nanos(b) },
            kind::OWNED => Fact::Owned {
                resource,
                object: ObjectName(b),
                session: SessionName(c),
                known: d != 0,
            },
            kind::STARTED => Fact::Started { intact: a != 0 },
            kind::DIED => Fact::Died { by_itself: a != 0 },
            kind::HEALED => Fact::Healed,
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fact_survives_the_engine() {
        let (resource, term, position) = (ResourceName(3), Term(4), Position(5));
        let (service, op, content) = (ServiceName(1), OpId(2), ContentHash(6));
        let (object, session, process) = (ObjectName(7), SessionName(8), ProcessId(9));
        let facts = [
            Fact::Invoked { service, op, write: true, bytes: 9, content },
            Fact::Threaded { op, thread: 3 },
            Fact::Ended { service, op, outcome: Outcome::Unknown },
            Fact::Audited { service, op, present: true },
            Fact::RoleClaimed { resource, role: Role::Controller, term },
            Fact::RoleLost { resource, role: Role::Active, term },
            Fact::RoleServed { resource, term, position },
            Fact::RoleWrote { resource, term, position },
            Fact::Led { resource, to: process },
            Fact::Reached { resource, holder: process, write: true },
            Fact::Collided { resource, position },
            Fact::TermBegun { resource, term },
            Fact::Acknowledged { resource, term, position, content },
            Fact::Durable { resource, term, position, content },
            Fact::Applied { resource, term, position, content },
            Fact::Truncated { resource, position },
            Fact::Formatted { resource },
            Fact::CopyShipped { resource, position },
            Fact::CopyPromoted { resource, position },
            Fact::Noted { name: NoteName::named("zkfc/fenced"), fields: [1, 2, 3, 4] },
            Fact::Touched { op, object, action: Action::Delete, content },
            Fact::Answered { op, session, position, content },
            Fact::Believed { process, role: Some(Role::Controller) },
            Fact::Believed { process, role: None },
            Fact::Promised { resource, term },
            Fact::Confirmed { resource, term, position },
            Fact::Restored { resource, position },
            Fact::Executed { resource, position, client: 7, request: 8 },
            Fact::Recounted { resource, holder: process, copies: 7, counted: 8 },
            Fact::Issued { resource, among: 7, number: 8 },
            Fact::State { resource, position, content, stored: true },
            Fact::Owned { resource, object, session, known: true },
            Fact::Listening { clock: Monotonic::from_nanos(7 << 40) },
            Fact::GaveUp {
                clock: Monotonic::from_nanos(7 << 40),
                patience: SimDuration::from_secs(8),
            },
            Fact::Started { intact: true },
            Fact::Died { by_itself: true },
            Fact::Healed,
        ];
        for fact in facts {
            assert_eq!(Fact::read(&fact.into()), Some(fact));
        }
    }
}
