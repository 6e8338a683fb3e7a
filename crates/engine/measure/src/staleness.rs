//! Measures the maximum staleness of plain reads, like t-visibility in Probabilistically Bounded
//! Staleness (Bailis, VLDB 2012).
//!
//! A value is superseded when a write that began after the value's own write ended is acknowledged.
//! Staleness runs from then to the invocation of the read. The initial state is superseded by the
//! first write. A read that finds nothing is attributed to the last delete, and is not measured
//! while any delete has an unknown outcome.
//!
//! A plain HDFS read does not name its object. A value is unique and so identifies it. If the read
//! finds nothing, its staleness is the least that any object could give.

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{
    Action, ContentHash, ObjectName, OpId, Outcome, Position, ResourceName, Role, ServiceName, Term,
};

/// Number of writes kept per object. Reads of older values are not measured.
const WRITES_MAX: usize = 1_024;

#[derive(Clone, Copy, Debug)]
struct Write {
    content: ContentHash,
    invoked: SimTime,
    ended: SimTime,
    /// 0 if the response had none.
    position: Position,
}

#[derive(Clone, Copy, Debug)]
struct PendingOp {
    object: ObjectName,
    action: Action,
    /// The value written or read.
    content: Option<ContentHash>,
    invoked: SimTime,
    position: Position,
}

/// A request that has not named an object. It is a read if it gets a value.
#[derive(Clone, Copy, Debug)]
struct UnnamedRead {
    invoked: SimTime,
    content: Option<ContentHash>,
    position: Position,
}

#[derive(Clone, Debug)]
pub(super) struct Tracker {
    /// Reads invoked earlier are not measured.
    since: SimTime,
    open: OrdMap<OpId, PendingOp>,
    unnamed: OrdMap<OpId, UnnamedRead>,
    /// The newest term of each resource's active role, and when it began.
    terms: OrdMap<ResourceName, (Term, SimTime)>,
    /// If a deposed server answered the last read: when it did, and when it was deposed.
    deposed_read: Option<(SimTime, SimTime)>,
    /// In the order in which they ended.
    writes: OrdMap<ObjectName, VecDeque<Write>>,
    /// Objects with an indeterminate delete, which may take effect at any time.
    maybe_deleted: OrdSet<ObjectName>,
    worst: OrdMap<ServiceName, SimDuration>,
}

impl Tracker {
    pub(super) const fn new(since: SimTime) -> Tracker {
        Tracker {
            since,
            open: OrdMap::new(),
            unnamed: OrdMap::new(),
            terms: OrdMap::new(),
            deposed_read: None,
            writes: OrdMap::new(),
            maybe_deleted: OrdSet::new(),
            worst: OrdMap::new(),
        }
    }

    pub(super) fn on_invoked(&mut self, at: SimTime, op: OpId) {
        if !self.writes.is_empty() && self.since <= at {
            self.unnamed
                .insert(op, UnnamedRead { invoked: at, content: None, position: Position(0) });
        }
    }

    pub(super) fn on_role_claimed(
        &mut self,
        at: SimTime,
        resource: ResourceName,
        role: Role,
        term: Term,
    ) {
        if role == Role::Active && self.terms.get(&resource).is_none_or(|(last, _)| *last < term) {
            self.terms.insert(resource, (term, at));
        }
    }

    pub(super) fn on_served(&mut self, at: SimTime, resource: ResourceName, term: Term) {
        if !self.unnamed.is_empty()
            && let Some(&(newest, began)) = self.terms.get(&resource)
        {
            self.deposed_read = (term < newest).then_some((at, began));
        }
    }

    pub(super) fn on_touched(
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
        self.unnamed.remove(&op);
        self.open
            .insert(op, PendingOp { object, action, content, invoked: at, position: Position(0) });
    }

    pub(super) fn on_response(&mut self, op: OpId, content: ContentHash) {
        if let Some(open) = self.open.get_mut(&op) {
            open.content.get_or_insert(content);
        } else if let Some(read) = self.unnamed.get_mut(&op) {
            read.content = Some(content);
        }
    }

    pub(super) fn on_position(&mut self, op: OpId, position: Position) {
        if let Some(open) = self.open.get_mut(&op) {
            open.position = position;
        } else if let Some(read) = self.unnamed.get_mut(&op) {
            read.position = position;
        }
    }

    pub(super) fn on_ended(
        &mut self,
        at: SimTime,
        service: ServiceName,
        op: OpId,
        outcome: Outcome,
    ) {
        if let Some(read) = self.unnamed.remove(&op).filter(|_| outcome == Outcome::Served) {
            self.add(service, self.unnamed_age(read));
        }
        let Some(open) = self.open.remove(&op) else { return };
        if (open.action, outcome) == (Action::Delete, Outcome::Unknown) {
            self.maybe_deleted.insert(open.object);
        }
        let Some(content) = open.content.filter(|_| outcome == Outcome::Served) else { return };
        match open.action {
            Action::Read if open.invoked < self.since => {}
            Action::Read => self.add(service, self.age(open.object, content, open.invoked)),
            Action::ReadNewest => {}
            Action::Write | Action::Create | Action::Delete => {
                let writes = self.writes.entry(open.object).or_default();
                if writes.len() == WRITES_MAX {
                    writes.pop_front();
                }
                writes.push_back(Write {
                    content,
                    invoked: open.invoked,
                    ended: at,
                    position: open.position,
                });
            }
        }
    }

    fn add(&mut self, service: ServiceName, age: Option<SimDuration>) {
        if let Some(age) = age {
            let worst = self.worst.entry(service).or_default();
            *worst = age.max(*worst);
        }
    }

    fn unnamed_age(&self, read: UnnamedRead) -> Option<SimDuration> {
        let (content, absent) = (read.content?, ContentHash::default());
        if content != absent {
            let has_it = |writes: &VecDeque<Write>| {
                writes.iter().rev().any(|write| write.content == content)
            };
            let (object, _) = self.writes.iter().find(|(_, writes)| has_it(writes))?;
            return self.age(*object, content, read.invoked);
        }

        // A server has none of the writes beyond its position, or after it was deposed.
        let deposed = self.deposed_read.filter(|(served, _)| read.invoked <= *served);
        if deposed.is_none() && read.position == Position(0) {
            return None;
        }
        let is_missed = |write: &&Write| {
            write.content != absent
                && deposed.map_or(read.position < write.position, |(_, at)| at <= write.invoked)
        };
        let age = |write: &Write| read.invoked.max(write.ended).since(write.ended);
        self.writes
            .values()
            .map(|all| all.iter().find(is_missed).map_or(SimDuration::ZERO, age))
            .min()
    }

    /// Returns the staleness of `content` for a read invoked at `at`.
    fn age(&self, object: ObjectName, content: ContentHash, at: SimTime) -> Option<SimDuration> {
        let Some(writes) = self.writes.get(&object) else { return Some(SimDuration::ZERO) };
        let removes = |open: &PendingOp| (open.object, open.action) == (object, Action::Delete);
        if content == ContentHash::default()
            && (self.maybe_deleted.contains(&object) || self.open.values().any(removes))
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
            // The write is unacknowledged or has been evicted.
            None => return None,
        };
        Some(replaced.map_or(SimDuration::ZERO, |write| at.max(write.ended).since(write.ended)))
    }

    /// Returns the service's maximum staleness, or `None` if no read was measured.
    pub(super) fn worst(&self, service: ServiceName) -> Option<SimDuration> {
        self.worst.get(&service).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVICE: ServiceName = ServiceName(0);

    /// Each operation is (start, end, action, value).
    fn worst(operations: &[(u64, u64, Action, u64)]) -> Option<SimDuration> {
        worst_of(Tracker::new(SimTime::START), operations)
    }

    fn worst_of(
        mut tracker: Tracker,
        operations: &[(u64, u64, Action, u64)],
    ) -> Option<SimDuration> {
        let at = |second: u64| SimTime::from_nanos(second * 1_000_000_000);
        for (op, (from, to, action, content)) in (0..).map(OpId).zip(operations) {
            tracker.on_touched(at(*from), op, (ObjectName(1), *action), ContentHash(*content));
            tracker.on_response(op, ContentHash(*content));
            tracker.on_ended(at(*to), SERVICE, op, Outcome::Served);
        }
        tracker.worst(SERVICE)
    }

    #[test]
    fn staleness_starts_at_first_missed_write() {
        let writes = [(1, 2, Action::Write, 7), (3, 4, Action::Write, 8), (5, 6, Action::Write, 9)];
        let read =
            |at, action, content| worst(&[&writes[..], &[(at, at + 5, action, content)]].concat());
        assert_eq!(read(10, Action::Read, 9), Some(SimDuration::ZERO));
        assert_eq!(read(10, Action::Read, 7), Some(SimDuration::from_secs(6)));
        assert_eq!(read(10, Action::Read, 0), Some(SimDuration::from_secs(8)));
        assert_eq!(read(10, Action::ReadNewest, 7), None);
        // The order of overlapping writes is unknown.
        let overlap = [(1, 4, Action::Write, 7), (3, 5, Action::Write, 8), (9, 9, Action::Read, 7)];
        assert_eq!(worst(&overlap), Some(SimDuration::ZERO));
    }

    #[test]
    fn absent_read_is_attributed_to_delete() {
        let (created, read) = ((1, 2, Action::Create, 7), (9, 9, Action::Read, 0));
        let (removed, again) = ((3, 4, Action::Delete, 8), (5, 6, Action::Create, 9));
        assert_eq!(worst(&[created, removed, read]), Some(SimDuration::ZERO));
        assert_eq!(worst(&[created, removed, again, read]), Some(SimDuration::from_secs(3)));
        let all = Some(SimDuration::from_secs(7));
        for (end, age) in
            [(None, None), (Some(Outcome::Unknown), None), (Some(Outcome::Refused), all)]
        {
            let (mut tracker, at, op) = (Tracker::new(SimTime::START), SimTime::START, OpId(9));
            tracker.on_touched(at, op, (ObjectName(1), Action::Delete), ContentHash(8));
            end.into_iter().for_each(|outcome| tracker.on_ended(at, SERVICE, op, outcome));
            assert_eq!(worst_of(tracker, &[created, read]), age, "{end:?}");
        }
    }
}
