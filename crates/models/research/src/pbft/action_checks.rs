//! Checks that a replica's protocol votes consistently, and never in a view that it has left.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::action_check::{Checked, require};

use super::messages::Message;
use crate::pbft::invariants;

/// The number of recent sequence numbers that are compared.
const VOTES_MAX: usize = 64;

#[derive(Clone, Default)]
pub(super) struct ActionChecks {
    view: u64,
    digests: OrdMap<(u64, u64), u64>,
}

impl ActionChecks {
    pub(super) fn on_send(&mut self, message: &Message) -> Checked {
        if let Message::ViewChange(change) = message {
            self.view = change.view;
        }
        let (Message::Prepare(vote) | Message::Commit(vote)) = message else { return Ok(()) };
        let first = *self.digests.entry((vote.view, vote.sequence)).or_insert(vote.digest);
        if VOTES_MAX < self.digests.len() {
            self.digests.pop_first();
        }
        require(invariants::PBFT_VOTES_ONCE, first == vote.digest && self.view <= vote.view)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pbft::messages::Vote;

    #[test]
    fn rejects_second_digest_and_abandoned_view() {
        let mut checks = ActionChecks { view: 1, ..ActionChecks::default() };
        let results = [(1, 7), (1, 8), (0, 7), (2, 8)].map(|(view, digest)| {
            checks.on_send(&Message::Commit(Vote { view, sequence: 1, digest }))
        });
        assert_eq!(
            results,
            [Ok(()), Err(invariants::PBFT_VOTES_ONCE), Err(invariants::PBFT_VOTES_ONCE), Ok(())]
        );
    }
}
