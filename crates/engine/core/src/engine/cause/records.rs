//! Stores the causes of consecutive events.
//!
//! Most outages are short, and their causes are stored as they are. Later ones are packed to about
//! a fifth of their size.

use std::sync::OnceLock;

use super::rows::{FIELDS, Rows};
use super::{Cause, EventKind};
use crate::collections::OrdMap;
use crate::collections::packed::narrow;
use crate::engine::id::{EventId, InterfaceId, ProcessId, ResourceId};
use crate::engine::process::{RpcRole, Tag};
use crate::engine::storage::log::Log;
use crate::engine::time::{SimDuration, SimTime};

/// About 9 MB.
const PLAIN_MAX: usize = 1 << 17;

#[derive(Clone, Default)]
pub(super) struct CauseRecords {
    plain: Log<Cause>,
    /// The process, time, cause, encoded kind and gate.
    packed: Rows,
    labels: Vec<(&'static str, InterfaceId)>,
    /// Indices into `labels`, by address and length. No decoded value depends on an address.
    label_indices: OrdMap<(usize, usize, InterfaceId), u64>,
    /// A copy of `packed` for [`Self::iter`], which must return references.
    unpacked: OnceLock<Vec<Cause>>,
}

impl CauseRecords {
    pub(super) const fn len(&self) -> usize {
        self.plain.len() + self.packed.len()
    }

    #[inline(always)]
    pub(super) fn push(&mut self, cause: Cause) {
        if self.plain.len() < PLAIN_MAX { self.plain.push(cause) } else { self.pack(cause) }
    }

    #[inline]
    pub(super) fn get(&self, index: usize) -> Option<Cause> {
        match index.checked_sub(PLAIN_MAX) {
            None => self.plain.get(index).copied(),
            Some(index) => self.packed.get(index).map(|row| self.unpack(row)),
        }
    }

    /// Like [`Self::get`], but quickly skips the event of another process.
    #[inline]
    pub(super) fn get_if_of(&self, process: ProcessId, index: usize) -> Option<Cause> {
        let found = match index.checked_sub(PLAIN_MAX) {
            None => self.plain.get(index)?.process.0.into(),
            Some(index) => self.packed.first_field(index)?,
        };
        if found == u64::from(process.0) { self.get(index) } else { None }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Cause> {
        let unpack = || (PLAIN_MAX..self.len()).filter_map(|index| self.get(index)).collect();
        self.plain.iter().chain(self.unpacked.get_or_init(unpack))
    }

    fn label_index(&mut self, label: &'static str, interface: InterfaceId) -> u64 {
        *self.label_indices.entry((label.as_ptr().addr(), label.len(), interface)).or_insert_with(
            || {
                self.labels.push((label, interface));
                self.labels.len() as u64 - 1
            },
        )
    }

    #[inline(never)]
    fn pack(&mut self, Cause { at, process, what, cause, gate }: Cause) {
        let [code, a, b, c, d]: [u64; 5] = match what {
            EventKind::Started => [0, 0, 0, 0, 0],
            EventKind::Freed => [1, 0, 0, 0, 0],
            EventKind::Worked => [2, 0, 0, 0, 0],
            EventKind::Flow => [3, 0, 0, 0, 0],
            EventKind::Admin => [4, 0, 0, 0, 0],
            EventKind::Fault => [5, 0, 0, 0, 0],
            EventKind::Connected(peer) => [6, peer.0.into(), 0, 0, 0],
            EventKind::Connection(label) => {
                [7 | self.label_index(label, InterfaceId(0)) << 4, 0, 0, 0, 0]
            }
            EventKind::Timer(tag) => [8, tag.kind.into(), tag.arg, 0, 0],
            EventKind::Disk(tag) => [9, tag.kind.into(), tag.arg, 0, 0],
            EventKind::Granted { resource, tag, waited } => {
                [10, tag.kind.into(), tag.arg, resource.0.into(), waited.as_nanos()]
            }
            EventKind::Message { interface, kind, from, place, conn, turn } => {
                let (variant, number) = match turn {
                    None => (11, 0),
                    Some(RpcRole::Asks(number)) => (12, number),
                    Some(RpcRole::Answers(number)) => (13, number),
                    Some(RpcRole::CallsBack(number)) => (14, number),
                };
                let code = variant | self.label_index(kind, interface) << 4;
                [code, from.0.into(), place.into(), conn.into(), number.into()]
            }
        };
        let (process, at) = (process.0.into(), at.as_nanos());
        self.packed.push([process, at, cause.0, code, a, b, c, d, gate.0]);
        self.unpacked.take();
    }

    fn unpack(&self, row: [u64; FIELDS]) -> Cause {
        let [process, at, cause, code, a, b, c, d, gate] = row;
        let tag = Tag { kind: narrow(a), arg: b };
        let label = || self.labels[narrow::<usize>(code >> 4)];
        let message = |role: Option<fn(u32) -> RpcRole>| EventKind::Message {
            interface: label().1,
            kind: label().0,
            from: ProcessId(narrow(a)),
            place: narrow(b),
            conn: narrow(c),
            turn: role.map(|role| role(narrow(d))),
        };
        let what = match code & 0xf {
            0 => EventKind::Started,
            1 => EventKind::Freed,
            2 => EventKind::Worked,
            3 => EventKind::Flow,
            4 => EventKind::Admin,
            5 => EventKind::Fault,
            6 => EventKind::Connected(ProcessId(narrow(a))),
            7 => EventKind::Connection(label().0),
            8 => EventKind::Timer(tag),
            9 => EventKind::Disk(tag),
            10 => {
                let waited = SimDuration::from_nanos(d);
                EventKind::Granted { resource: ResourceId(narrow(c)), tag, waited }
            }
            11 => message(None),
            12 => message(Some(RpcRole::Asks)),
            13 => message(Some(RpcRole::Answers)),
            14 => message(Some(RpcRole::CallsBack)),
            _ => unreachable!("`pack` writes no other code"),
        };
        let (at, process) = (SimTime::from_nanos(at), ProcessId(narrow(process)));
        Cause { at, process, what, cause: EventId(cause), gate: EventId(gate) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packing_preserves_every_kind_of_event() {
        use EventKind::*;
        let (tag, from) = (Tag { kind: u32::MAX, arg: u64::MAX }, ProcessId(3));
        let interface = InterfaceId(u16::MAX);
        let message = |kind, turn| Message { interface, kind, from, place: 5, conn: 6, turn };
        let mut kinds = vec![Started, Freed, Worked, Flow, Admin, Fault, Timer(tag), Disk(tag)];
        kinds.extend([
            Connected(from),
            Connection("reset"),
            Granted { resource: ResourceId(2), tag, waited: SimDuration::from_secs(9) },
            message("ping", None),
            message("journal", Some(RpcRole::Asks(u32::MAX))),
            message("response", Some(RpcRole::Answers(1))),
            message("response", Some(RpcRole::CallsBack(2))),
        ]);
        let all = (0..PLAIN_MAX as u64 + 600).zip(kinds.iter().cycle()).map(|(n, what)| Cause {
            at: SimTime::from_nanos((n ^ 5) * 1_000_003),
            process: ProcessId(narrow(n % 7)),
            what: *what,
            cause: EventId(n % 3 * n),
            gate: EventId(n % 2 * n),
        });
        let mut records = CauseRecords::default();
        all.clone().for_each(|cause| records.push(cause));
        assert!(records.iter().copied().eq(all.clone()));
        let own = (0..=records.len()).filter_map(|index| records.get_if_of(from, index));
        assert!(own.eq(all.filter(|cause| cause.process == from)));
    }
}
