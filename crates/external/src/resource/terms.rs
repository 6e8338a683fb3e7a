//! Decides whether the resource accepts a write, and to which term it belongs.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::storage::volume::Record;
use hadr_core::engine::time::SimTime;
use hadr_core::history::Term;

use super::Write;

/// The term of an accepted write, or the token that fences a rejected one.
pub(super) type Admitted = Result<Term, u64>;

#[derive(Clone, Debug, Default)]
pub(super) struct Terms {
    /// Counts the changes of writer.
    term: u64,
    writer: Option<ProcessId>,
    highest_token: Option<u64>,
    /// The latest `leader_since` of each program's accepted writes.
    leaders: OrdMap<ProcessId, SimTime>,
}

impl Record for Terms {
    fn bytes(&self) -> u32 {
        64
    }
}

impl Terms {
    pub(super) const fn writer(&self) -> Option<ProcessId> {
        self.writer
    }

    pub(super) fn must_be_saved(&self, before: &Terms) -> bool {
        (self.term, self.highest_token) != (before.term, before.highest_token)
    }

    pub(super) fn admit(&mut self, writer: ProcessId, write: Write) -> Admitted {
        if let (Some(token), Some(highest)) = (write.token, self.highest_token)
            && token < highest
        {
            return Err(highest);
        }
        let is_deposed = self.is_deposed(writer, write);
        self.highest_token = self.highest_token.max(write.token);
        if is_deposed {
            return Ok(Term(self.term - 1));
        }

        self.term += u64::from(self.writer.replace(writer) != Some(writer));
        let since = self.leaders.entry(writer).or_insert(write.leader_since);
        *since = write.leader_since.max(*since);
        Ok(Term(self.term))
    }

    /// Whether another program has written, and this one has not become the leader since.
    fn is_deposed(&self, writer: ProcessId, write: Write) -> bool {
        let Some(current) = self.writer.filter(|current| *current != writer) else { return false };
        let since = |process| self.leaders.get(&process).copied();
        // A deposed leader may still write with its old token until the new one has written, and
        // may get news until then. A higher token therefore outranks later news, unless it was
        // made up within a term that had already written.
        if self.highest_token.is_some() && self.highest_token < write.token {
            return Some(write.leader_since) <= since(writer);
        }
        Some(write.leader_since) < since(current)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each write has its writer, the start of its term and its token.
    fn terms(writes: &[(u32, u64, Option<u64>)]) -> Vec<Result<u64, u64>> {
        let mut terms = Terms::default();
        let admit = |&(writer, since, token): &_| {
            let write = Write { number: 0, token, leader_since: SimTime::from_nanos(since) };
            terms.admit(ProcessId(writer), write).map(|term| term.0)
        };
        writes.iter().map(admit).collect()
    }

    #[test]
    fn deposed_leader_gets_an_older_term_and_reelected_one_a_newer() {
        assert_eq!(terms(&[(1, 1, None), (2, 5, None), (1, 1, None)]), [Ok(1), Ok(2), Ok(1)]);
        assert_eq!(terms(&[(1, 1, None), (2, 5, None), (1, 9, None)]), [Ok(1), Ok(2), Ok(3)]);
    }

    #[test]
    fn late_first_write_gets_an_older_term() {
        assert_eq!(terms(&[(2, 5, None), (1, 1, None)]), [Ok(1), Ok(0)]);
    }

    #[test]
    fn lower_token_is_rejected() {
        let writes = [(1, 1, Some(7)), (2, 5, Some(8)), (1, 1, Some(7))];
        assert_eq!(terms(&writes), [Ok(1), Ok(2), Err(8)]);
    }

    #[test]
    fn old_token_before_the_new_one_is_no_violation() {
        assert_eq!(terms(&[(1, 6, Some(7)), (2, 5, Some(8))]), [Ok(1), Ok(2)]);
    }

    #[test]
    fn constant_or_made_up_tokens_do_not_excuse_a_deposed_leader() {
        for [first, second, third] in [[7, 7, 7], [7, 8, 9]] {
            let writes = [(1, 1, Some(first)), (2, 5, Some(second)), (1, 1, Some(third))];
            assert_eq!(terms(&writes), [Ok(1), Ok(2), Ok(1)]);
        }
    }
}
