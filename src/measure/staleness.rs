//! Staleness: how long ago what a plain read showed had been replaced, at most.
//!
//! A read shows the content of some write. That was replaced, for everybody who asks the one who
//! wrote, when a write was acknowledged that began after it had ended. From there to the invocation
//! of the read its answer was old. What was there before all writes is replaced by the first.
//! That there is nothing may be the work of any removal: it is measured from the last, and not at
//! all once there is one whose end nobody has heard.
//!
//! Here: writes to objects that clients share, reads of them, online.
//! Never here: whether a service may answer like that (`service/linearizable`, `session/monotone`).
//! Modelled on: t-visibility of Probabilistically Bounded Staleness (Bailis, VLDB 2012).

use std::collections::VecDeque;

use crate::collections::{OrdMap, OrdSet};
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{Action, ContentHash, ObjectName, OpId, Outcome, ServiceName};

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
    /// By a call that was given up: that may take effect at any time.
    perhaps_removed: OrdSet<ObjectName>,
    worst: OrdMap<ServiceName, SimDuration>,
}

impl Tracker {
    pub(super) const fn new(since: SimTime) -> Tracker {
        Tracker {
            since,
            open: OrdMap::new(),
            writes: OrdMap::new(),
            perhaps_removed: OrdSet::new(),
            worst: OrdMap::new(),
        }
    }

    pub(super) fn touched(
        &mut self,
        at: SimTime,
        op: OpId,
        (object, action): (ObjectName, Action),
        content: ContentHash,
    ) {
        let content = match action {
            Action::Read | Action::ReadNewest => None,
            Action::Write | Action::Create => Some(content),
            Action::Delete => Some(ContentHash::default()),
        };
        self.open.insert(op, Open { object, action, content, invoked: at });
    }

    pub(super) fn answered(&mut self, op: OpId, content: ContentHash) {
        if let Some(open) = self.open.get_mut(&op) {
            open.content.get_or_insert(content);
        }
    }

    pub(super) fn ended(&mut self, at: SimTime, service: ServiceName, op: OpId, outcome: Outcome) {
        let Some(open) = self.open.remove(&op) else { return };
        if (open.action, outcome) == (Action::Delete, Outcome::Unknown) {
            self.perhaps_removed.insert(open.object);
        }
        let Some(content) = open.content.filter(|_| outcome == Outcome::Served) else { return };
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
        let removes = |open: &Open| (open.object, open.action) == (object, Action::Delete);
        if content == ContentHash::default()
            && (self.perhaps_removed.contains(&object) || self.open.values().any(removes))
        {
            return None;
        }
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
        worst_of(Tracker::new(SimTime::START), operations)
    }

    fn worst_of(
        mut tracker: Tracker,
        operations: &[(u64, u64, Action, u64)],
    ) -> Option<SimDuration> {
        let at = |second: u64| SimTime::from_nanos(second * 1_000_000_000);
        for (op, (from, to, action, content)) in (0..).map(OpId).zip(operations) {
            tracker.touched(at(*from), op, (ObjectName(1), *action), ContentHash(*content));
            tracker.answered(op, ContentHash(*content));
            tracker.ended(at(*to), SERVICE, op, Outcome::Served);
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

    #[test]
    fn nothing_is_what_a_removal_has_written() {
        let (made, read) = ((1, 2, Action::Create, 7), (9, 9, Action::Read, 0));
        let (removed, again) = ((3, 4, Action::Delete, 8), (5, 6, Action::Create, 9));
        assert_eq!(worst(&[made, removed, read]), Some(SimDuration::ZERO));
        assert_eq!(worst(&[made, removed, again, read]), Some(SimDuration::from_secs(3)));
        let all = Some(SimDuration::from_secs(7));
        for (end, age) in
            [(None, None), (Some(Outcome::Unknown), None), (Some(Outcome::Refused), all)]
        {
            let (mut tracker, at, op) = (Tracker::new(SimTime::START), SimTime::START, OpId(9));
            tracker.touched(at, op, (ObjectName(1), Action::Delete), ContentHash(8));
            end.into_iter().for_each(|outcome| tracker.ended(at, SERVICE, op, outcome));
            assert_eq!(worst_of(tracker, &[made, read]), age, "{end:?}");
        }
    }
}
