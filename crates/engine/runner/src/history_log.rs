//! Keeps the history of a traced run in compact form.

use hadr_core::collections::OrdMap;
use hadr_core::collections::packed::{PackedLog, narrow};
use hadr_core::engine::encoded_event::{EncodedEvent, Stamped};
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;

#[derive(Clone, Default)]
pub(super) struct HistoryLog {
    /// The time, process, event and kind of each entry.
    stamps: PackedLog<[u64; 4]>,
    /// By kind, because only entries of one kind have similar fields.
    fields: OrdMap<u16, PackedLog<[u64; 5]>>,
}

impl HistoryLog {
    #[inline(never)]
    pub(super) fn push(&mut self, Stamped { at, by, event, note }: Stamped) {
        self.stamps.push([at.as_nanos(), by.0.into(), event.0, note.kind.into()]);
        self.fields.entry(note.kind).or_default().push(note.fields);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Stamped> {
        let mut fields = OrdMap::from_iter(self.fields.iter().map(|(kind, of)| (*kind, of.iter())));
        self.stamps.iter().filter_map(move |[at, by, event, kind]| {
            let kind = narrow(kind);
            let note = EncodedEvent { kind, fields: fields.get_mut(&kind)?.next()? };
            let (at, by) = (SimTime::from_nanos(at), ProcessId(narrow(by)));
            Some(Stamped { at, by, event: EventId(event), note })
        })
    }
}
