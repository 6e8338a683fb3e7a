//! Decides whether a write comes from a deposed leader.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;

/// When a program learnt that it leads, at the latest.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TermStart {
    pub(super) at: SimTime,
    /// The state of ZooKeeper from which it learnt this, if that was its only source.
    pub(super) zxid: Option<u64>,
}

impl TermStart {
    /// A reply that was held up can tell a program of its election after its successor's. Only
    /// the zxids then give the true order.
    fn precedes(self, other: TermStart) -> bool {
        match self.zxid.zip(other.zxid) {
            Some((own, others)) if own != others => own < others,
            Some(_) | None => self.at < other.at,
        }
    }
}

/// The first write of a new leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct Takeover {
    pub(super) by: ProcessId,
    pub(super) at: SimTime,
    pub(super) event: EventId,
}

/// The terms of one group of programs.
#[derive(Clone, Debug, Default)]
pub(super) struct Terms {
    latest: Option<Takeover>,
    /// The term of each program's last write as the leader.
    starts: OrdMap<ProcessId, TermStart>,
    /// The takeover that ended that term.
    ends: OrdMap<ProcessId, Takeover>,
}

impl Terms {
    /// Notes a write. If its writer is deposed, returns the takeover that replaced the writer.
    pub(super) fn on_write(
        &mut self,
        write: Takeover,
        term: TermStart,
        raises_token: bool,
    ) -> Option<Takeover> {
        let writer = write.by;
        let current = self.latest.filter(|latest| latest.by != writer);
        if let Some(current) = current {
            // A deposed leader may still write with its old token until the new one has written,
            // and may get news until then. A higher token therefore outranks later news, unless it
            // was made up within a term that had already written.
            let is_deposed = match raises_token {
                true => self.starts.get(&writer).is_some_and(|known| term.at <= known.at),
                false => term.precedes(self.starts[&current.by]),
            };
            if is_deposed {
                // A term whose first write is late has no recorded end yet.
                let end = self.ends.get(&writer).copied().filter(|end| term.at <= end.at);
                let end = end.unwrap_or(current);
                self.ends.insert(writer, end);
                return Some(end);
            }
            self.ends.insert(current.by, write);
        }
        if current.is_some() || self.latest.is_none() {
            self.latest = Some(write);
        }
        let known = self.starts.entry(writer).or_insert(term);
        if known.at < term.at {
            *known = term;
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each write has its writer, the start and zxid of its term, and whether it raises the token.
    /// Returns whether the last one is from a deposed leader.
    fn is_stale(writes: &[(u32, u64, Option<u64>, bool)]) -> bool {
        let mut terms = Terms::default();
        let judge = |&(writer, start, zxid, raises_token): &_| {
            let at = SimTime::from_nanos(100);
            let write = Takeover { by: ProcessId(writer), at, event: EventId(0) };
            let term = TermStart { at: SimTime::from_nanos(start), zxid };
            terms.on_write(write, term, raises_token).is_some()
        };
        Vec::from_iter(writes.iter().map(judge)).pop().unwrap()
    }

    #[test]
    fn former_leader_is_deposed_until_it_is_elected_again() {
        assert!(is_stale(&[(1, 1, None, false), (2, 5, None, false), (1, 1, None, false)]));
        assert!(!is_stale(&[(1, 1, None, false), (2, 5, None, false), (1, 9, None, false)]));
    }

    #[test]
    fn late_first_write_is_stale() {
        assert!(is_stale(&[(2, 5, None, false), (1, 1, None, false)]));
    }

    #[test]
    fn late_news_of_an_election_does_not_depose_the_successor() {
        let writes = [(2, 5, Some(20), false), (1, 9, Some(10), false), (2, 5, Some(20), false)];
        assert_eq!([is_stale(&writes[..2]), is_stale(&writes)], [true, false]);
    }

    #[test]
    fn higher_token_outranks_later_news_unless_it_is_made_up() {
        assert!(!is_stale(&[(1, 6, None, false), (2, 5, None, true)]));
        assert!(is_stale(&[(1, 1, None, false), (2, 5, None, true), (1, 1, None, true)]));
    }
}
