//! Stores the causes of consecutive events.
//!
//! Most outages are short, and their causes are stored as they are. Later ones are packed to about
//! a third of their size.

use std::sync::OnceLock;

use super::{Cause, EventKind};
use crate::collections::OrdMap;
use crate::collections::packed::{PackedLog, narrow};
use crate::engine::id::{EventId, InterfaceId, ProcessId, ResourceId};
use crate::engine::process::{RpcRole, Tag};
use crate::engine::storage::log::Log;
use crate::engine::time::{SimDuration, SimTime};

/// About 19 MB.
const PLAIN_MAX: usize = 1 << 18;

#[derive(Clone, Default)]
pub(super) struct CauseRecords {
    plain: Log<Cause>,
    /// The process, time, cause and gate, followed by the encoded kind.
    packed: PackedLog<[u64; 9]>,
    labels: Vec<&'static str>,
    /// Indices into `labels`, by address and length. No decoded value depends on an address.
    label_indices: OrdMap<(usize, usize), u64>,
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
        let unpack = || self.packed.iter().map(|row| self.unpack(row)).collect();
        self.plain.iter().chain(self.unpacked.get_or_init(unpack))
    }

    fn label_index(&mut self, label: &'static str) -> u64 {
        *self.label_indices.entry((label.as_ptr().addr(), label.len())).or_insert_with(|| {
            self.labels.push(label);
            self.labels.len() as u64 - 1
        })
    }

    /// Values of similar size share a field, because the largest in a block determines its width.
    #[inline(never)]
    fn pack(&mut self, Cause { at, process, what, cause, gate }: Cause) {
        let [code, id, small, medium, large]: [u64; 5] = match what {
            EventKind::Started => [0, 0, 0, 0, 0],
            EventKind::Freed => [1, 0, 0, 0, 0],
            EventKind::Worked => [2, 0, 0, 0, 0],
            EventKind::Flow => [3, 0, 0, 0, 0],
            EventKind::Admin => [4, 0, 0, 0, 0],
            EventKind::Fault => [5, 0, 0, 0, 0],
            EventKind::Connected(peer) => [6, peer.0.into(), 0, 0, 0],
            EventKind::Connection(label) => [7 | self.label_index(label) << 4, 0, 0, 0, 0],
            EventKind::Timer(tag) => [8, 0, tag.kind.into(), 0, tag.arg],
            EventKind::Disk(tag) => [9, 0, tag.kind.into(), 0, tag.arg],
            EventKind::Granted { resource, tag, waited } => {
                [10, resource.0.into(), tag.kind.into(), waited.as_nanos(), tag.arg]
            }
            EventKind::Message { interface, kind, from, place, conn, turn } => {
                let (variant, number) = match turn {
                    None => (11, 0),
                    Some(RpcRole::Asks(number)) => (12, number),
                    Some(RpcRole::Answers(number)) => (13, number),
                    Some(RpcRole::CallsBack(number)) => (14, number),
                };
                let code = variant | self.label_index(kind) << 4;
                let call = u64::from(number) << 16 | u64::from(interface.0);
                [code, from.0.into(), place.into(), conn.into(), call]
            }
        };
        let (process, at) = (process.0.into(), at.as_nanos());
        self.packed.push([process, at, cause.0, gate.0, code, id, small, medium, large]);
        self.unpacked.take();
    }

    fn unpack(&self, row: [u64; 9]) -> Cause {
        let [process, at, cause, gate, code, id, small, medium, large] = row;
        let tag = Tag { kind: narrow(small), arg: large };
        let label = || self.labels[narrow::<usize>(code >> 4)];
        let message = |role: Option<fn(u32) -> RpcRole>| EventKind::Message {
            interface: InterfaceId(narrow(large & 0xffff)),
            kind: label(),
            from: ProcessId(narrow(id)),
            place: narrow(small),
            conn: narrow(medium),
            turn: role.map(|role| role(narrow(large >> 16))),
        };
        let what = match code & 0xf {
            0 => EventKind::Started,
            1 => EventKind::Freed,
            2 => EventKind::Worked,
            3 => EventKind::Flow,
            4 => EventKind::Admin,
            5 => EventKind::Fault,
            6 => EventKind::Connected(ProcessId(narrow(id))),
            7 => EventKind::Connection(label()),
            8 => EventKind::Timer(tag),
            9 => EventKind::Disk(tag),
            10 => {
                let waited = SimDuration::from_nanos(medium);
                EventKind::Granted { resource: ResourceId(narrow(id)), tag, waited }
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
            at: SimTime::from_nanos(n * 1_000_003),
            process: ProcessId(narrow(n % 7)),
            what: *what,
            cause: EventId(n / 2),
            gate: EventId(n % 2 * n),
        });
        let mut records = CauseRecords::default();
        all.clone().for_each(|cause| records.push(cause));
        assert!(records.iter().copied().eq(all.clone()));
        let own = (0..=records.len()).filter_map(|index| records.get_if_of(from, index));
        assert!(own.eq(all.filter(|cause| cause.process == from)));
    }
}
