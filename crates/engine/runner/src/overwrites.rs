//! Completes the audit of writes that overwrite each other.
//!
//! A client can read only the last value, and cannot know whether another client was given its
//! transaction's number after a restore. Models record both while the run proceeds.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::history::{EventName, HistoryEvent, OpId, ServiceName};

use crate::session::Session;

/// A server is about to replace a value. The fields are the object, the write and the old value.
/// A value is the ID of the write that stored it.
const REPLACED: EventName = EventName::named("overwrite/replaced");
/// The fields are the object and the write.
const ACKNOWLEDGED: EventName = EventName::named("overwrite/acknowledged");
/// The audit read an object. The fields are the object, its value and the service.
const FINAL_VALUE: EventName = EventName::named("overwrite/final-value");
/// The fields are a transaction's number, its write and the service.
const NUMBERED: EventName = EventName::named("overwrite/numbered");

/// These events are measurements, so timelines and the fuzzer's coverage leave them out.
pub(crate) fn is_overwrite_event(name: EventName) -> bool {
    [REPLACED, ACKNOWLEDGED, FINAL_VALUE, NUMBERED].contains(&name)
}

#[derive(Clone, Default)]
struct Object {
    /// The new and the old value of each replacement, in order of time.
    replacements: Vec<(u64, u64)>,
    acknowledged: OrdSet<u64>,
}

impl Object {
    /// The acknowledged writes that did not lead to the final value.
    fn lost(&self, final_value: u64) -> OrdSet<u64> {
        let mut lost = self.acknowledged.clone();
        let mut value = final_value;
        for &(new, old) in self.replacements.iter().rev() {
            if new == value {
                lost.remove(&new);
                value = old;
            }
        }
        lost
    }
}

#[derive(Clone, Default)]
pub(crate) struct Overwrites {
    objects: OrdMap<u64, Object>,
    /// The last write that got each number, by the group of its client.
    numbers: OrdMap<(Option<String>, u64), OpId>,
    /// What the audit must add: the client, its service, a write and whether that is present.
    results: Vec<(ProcessId, ServiceName, OpId, bool)>,
}

impl Session {
    pub(crate) fn on_overwrite_event(&mut self, by: ProcessId, name: EventName, fields: [u64; 4]) {
        let [subject, write, detail, _] = fields;
        let service = || ServiceName(u32::try_from(detail).expect("service IDs are u32"));
        let Overwrites { objects, numbers, results } = &mut self.overwrites;
        if name == NUMBERED {
            // Each cluster numbers its own transactions.
            let group = self.population.of_process(by).and_then(|client| client.group.clone());
            let displaced = numbers.insert((group, subject), OpId(write));
            results.extend(displaced.map(|op| (by, service(), op, false)));
            return;
        }

        let object = objects.entry(subject).or_default();
        if name == ACKNOWLEDGED {
            object.acknowledged.insert(write);
        } else if name == FINAL_VALUE {
            let lost = object.lost(write);
            let result = |op: &u64| (by, service(), OpId(*op), !lost.contains(op));
            results.extend(object.acknowledged.iter().map(result));
        } else if !object.acknowledged.contains(&write) {
            // A later replacement is a copy at another site, which may skip values.
            object.replacements.push((write, detail));
        }
    }

    /// Call after the clients' audit, whose results these replace.
    pub(crate) fn audit_overwrites(&mut self) {
        for (client, service, op, present) in std::mem::take(&mut self.overwrites.results) {
            self.world.record(client, HistoryEvent::Audited { service, op, present });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_writes_that_a_restore_removed() {
        // Writes 2 and 3 are rolled back, and the first attempt of 5 is applied again after 6.
        let replacements = vec![(1, 0), (2, 1), (3, 2), (4, 1), (5, 4), (6, 5), (5, 6), (7, 5)];
        let object = Object { replacements, acknowledged: (1..=7).collect() };
        let lost = |value| Vec::from_iter(object.lost(value));
        assert_eq!(lost(7), [2, 3]);
        assert_eq!(lost(4), [2, 3, 5, 6, 7]);
    }
}
