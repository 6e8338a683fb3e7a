//! Replication ids, offsets and the backlog, which decide how a replica is resynchronized.

use std::collections::VecDeque;

use crate::cache_journal::messages::Offset;
use crate::journal::edit_log::Request;

#[derive(Clone)]
pub(super) struct Backlog {
    capacity_bytes: u64,
    pub(super) end: Offset,
    /// `master_replid2` and `second_repl_offset`: where this history left the previous one.
    fork: Option<Offset>,
    /// Each write with the offset at which it begins.
    writes: VecDeque<(u64, Request)>,
}

impl Backlog {
    pub(super) fn new(capacity_bytes: u64) -> Backlog {
        Backlog { capacity_bytes, end: Offset::default(), fork: None, writes: VecDeque::new() }
    }

    pub(super) fn reset(&mut self, end: Offset) {
        *self = Backlog { end, ..Backlog::new(self.capacity_bytes) };
    }

    pub(super) const fn switch_id(&mut self, id: u64) {
        if id != self.end.id {
            self.fork = Some(self.end);
            self.end.id = id;
        }
    }

    fn start(&self) -> u64 {
        self.writes.front().map_or(self.end.bytes, |(start, _)| *start)
    }

    pub(super) fn push(&mut self, write: &Request) {
        self.writes.push_back((self.end.bytes, write.clone()));
        self.end.bytes += write.bytes();
        while self.capacity_bytes < self.end.bytes - self.start() {
            self.writes.pop_front();
        }
    }

    /// The writes that a replica lacks, or `None` if it needs a full resynchronization.
    pub(super) fn after(&self, replica: Offset) -> Option<Vec<Request>> {
        let is_prefix = |end: Offset| end.id == replica.id && replica.bytes <= end.bytes;
        let is_related = is_prefix(self.end) || self.fork.is_some_and(is_prefix);
        let missing = self.writes.iter().filter(|(start, _)| replica.bytes <= *start);
        (is_related && self.start() <= replica.bytes)
            .then(|| missing.map(|(_, write)| write.clone()).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::journal::edit_log::Op;
    use crate::journal::edit_log::tests::request;

    #[test]
    fn partial_resynchronization_needs_shared_history_within_backlog() {
        let write = request(1, 1, Op::NewEpoch);
        let mut backlog = Backlog::new(3 * write.bytes());
        for id in [1, 1, 2, 2] {
            backlog.switch_id(id);
            backlog.push(&write);
        }
        let missing = [(1, 0), (1, 1), (1, 2), (1, 3), (2, 3), (3, 3)].map(|(id, writes)| {
            backlog.after(Offset { id, bytes: writes * write.bytes() }).map(|writes| writes.len())
        });
        assert_eq!(missing, [None, Some(3), Some(2), None, Some(1), None]);
    }
}
