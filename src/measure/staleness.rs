//! Staleness: how long ago what a plain read showed had been replaced, at most.
//!
//! A read shows the content of some write. That was replaced, for everybody who asks the one who
//! wrote, when a write was acknowledged that began after it had ended. From there to the invocation
//! of the read its answer was old. What was there before all writes is replaced by the first.
//!
//! Here: writes to objects that clients share, reads of them, online.
//! Never here: whether a service may answer like that (`service/linearizable`, `session/monotone`).
//! Modelled on: t-visibility of Probabilistically Bounded Staleness (Bailis, VLDB 2012).

use std::collections::VecDeque;

use crate::collections::OrdMap;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{Action, ContentHash, ObjectName, OpId, ServiceName};

/// Writes that are remembered of each object; what shows an older one is not measured.
const WRITES_MAX: usize = 1_024;

#[derive(Clone, Copy, Debug)]
struct Write {
    content: ContentHash,
    invoked: SimTime,
    ended: SimTime,
}

#[derive(Clone, Copy, Debug)]
struct Open {
    object: ObjectName,
    action: Action,
    /// What it writes, or has read.
    content: Option<ContentHash>,
    invoked: SimTime,
}

/// All objects.
#[derive(Clone, Debug)]
pub(super) struct Tracker {
    /// Reads before are not measured.
    since: SimTime,
    open: OrdMap<OpId, Open>,
    /// In the order in which they ended.
    writes: OrdMap<ObjectName, VecDeque<Write>>,
    worst: OrdMap<ServiceName, SimDuration>,
}

impl Tracker {
    pub(super) const fn new(since: SimTime) -> Tracker {
        Tracker { since, open: OrdMap::new(), writes: OrdMap::new(), worst: OrdMap::new() }
    }

    pub(super) fn touched(
        &mut self,
        at: SimTime,
        op: OpId,
        (object, action): (ObjectName, Action),
        content: ContentHash,
    ) {
        let is_read = matches!(action, Action::Read | Action::ReadNewest);
        let content = Some(content).filter(|_| !is_read);
        self.open.insert(op, Open { object, action, content, invoked: at });
    }

    pub(super) fn answered(&mut self, op: OpId, content: ContentHash) {
        if let Some(open) = self.open.get_mut(&op) {
            open.content.get_or_insert(content);
        }
    }

    pub(super) fn ended(&mut self, at: SimTime, service: ServiceName, op: OpId, is_served: bool) {
        let Some(open) = self.open.remove(&op).filter(|_| is_served) else { return };
        let Some(content) = open.content else { return };
        match open.action {
            Action::Read if open.invoked < self.since => {}
            Action::Read => {
                if let Some(age) = self.age(open.object, content, open.invoked) {
                    let worst = self.worst.entry(service).or_default();
                    *worst = age.max(*worst);
                }
            }
            Action::ReadNewest => {}
            Action::Write | Action::Create | Action::Delete => {
                let writes = self.writes.entry(open.object).or_default();
                if writes.len() == WRITES_MAX {
                    writes.pop_front();
                }
                writes.push_back(Write { content, invoked: open.invoked, ended: at });
            }
        }
    }

    /// How old a content is that a read showed which began at `at`.
    fn age(&self, object: ObjectName, content: ContentHash, at: SimTime) -> Option<SimDuration> {
        let Some(writes) = self.writes.get(&object) else { return Some(SimDuration::ZERO) };
        let replaced = match writes.iter().rposition(|write| write.content == content) {
            Some(shown) => {
                let mut later = writes.range(shown + 1..);
                later.find(|write| writes[shown].ended <= write.invoked)
            }
            None if content == ContentHash::default() && writes.len() < WRITES_MAX => {
                writes.front()
            }
            // Of a write whose end nobody has heard yet, or long gone.
            None => return None,
        };
        Some(replaced.map_or(SimDuration::ZERO, |write| at.max(write.ended).since(write.ended)))
    }

    /// Of a service's reads; none: there were none.
    pub(super) fn worst(&self, service: ServiceName) -> Option<SimDuration> {
        self.worst.get(&service).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVICE: ServiceName = ServiceName(0);

    /// One after the other: when it began and ended, and what was written or read.
    fn worst(operations: &[(u64, u64, Action, u64)]) -> Option<SimDuration> {
        let mut tracker = Tracker::new(SimTime::START);
        let at = |second: u64| SimTime::from_nanos(second * 1_000_000_000);
        for (op, (from, to, action, content)) in (0..).map(OpId).zip(operations) {
            tracker.touched(at(*from), op, (ObjectName(1), *action), ContentHash(*content));
            tracker.answered(op, ContentHash(*content));
            tracker.ended(at(*to), SERVICE, op, true);
        }
        tracker.worst(SERVICE)
    }

    #[test]
    fn a_read_is_as_old_as_the_write_that_it_has_missed() {
        let writes = [(1, 2, Action::Write, 7), (3, 4, Action::Write, 8), (5, 6, Action::Write, 9)];
        let read =
            |at, action, content| worst(&[&writes[..], &[(at, at + 5, action, content)]].concat());
        assert_eq!(read(10, Action::Read, 9), Some(SimDuration::ZERO));
        assert_eq!(read(10, Action::Read, 7), Some(SimDuration::from_secs(6)));
        assert_eq!(read(10, Action::Read, 0), Some(SimDuration::from_secs(8)));
        assert_eq!(read(10, Action::ReadNewest, 7), None);
        // Which of two that overlap is the later one nobody can tell.
        let overlap = [(1, 4, Action::Write, 7), (3, 5, Action::Write, 8), (9, 9, Action::Read, 7)];
        assert_eq!(worst(&overlap), Some(SimDuration::ZERO));
    }
}
