//! Checks a member's responses to its peers and its clients. `hadr_raft` counts the quorums.

use hadr_core::protocol::action_check::{Checked, require};
use hadr_raft::ticked::{Message, Output};
use hadr_raft::{DurabilityCheck, OpId, Replica, Response, Server, VoterChecks};

use super::wal::Proposal;
use crate::invariants;

#[derive(Clone)]
pub(super) struct PeerChecks {
    me: Server,
    voter: VoterChecks,
    pub(super) durability: DurabilityCheck,
    /// The last entry of the latest candidate that asked for a vote.
    candidate_last: OpId,
}

impl PeerChecks {
    pub(super) fn new(me: Server, replica: &Replica<Proposal>) -> PeerChecks {
        PeerChecks {
            me,
            voter: VoterChecks::new(
                invariants::ETCD_VOTE_IS_SAFE,
                invariants::ETCD_FOLLOWS_NEWEST_TERM,
                replica,
            ),
            durability: DurabilityCheck::new(invariants::ETCD_RESPONSE_IS_DURABLE, replica),
            candidate_last: OpId::NONE,
        }
    }

    pub(super) const fn on_message(&mut self, message: &Message<Proposal>) {
        if let Message::Vote(_, last) = message {
            self.candidate_last = *last;
        }
    }

    /// Checks the outputs of one step, before they wait for the disk.
    pub(super) fn on_outputs(&mut self, outputs: &[Output<Proposal>], own_last: OpId) -> Checked {
        for output in outputs {
            let Output::Send(to, message) = output else { continue };
            if let Message::AppendResponse(response) = message {
                self.voter.may_respond(response)?;
            } else if let Message::Vote(ballot, _) = message {
                self.voter.on_campaign(*ballot, self.me);
            } else if let Message::VoteResponse(vote) = message
                && vote.is_granted
            {
                self.voter.may_vote(vote.ballot, *to, self.candidate_last, own_last)?;
            }
        }
        Ok(())
    }

    pub(super) fn may_send(&self, message: &Message<Proposal>) -> Checked {
        if let Message::AppendResponse(response) = message {
            self.durability.may_send(&Response::Updated(*response))
        } else if let Message::VoteResponse(vote) = message {
            self.durability.may_send(&Response::Vote(*vote))
        } else {
            Ok(())
        }
    }
}

/// A linearizable read must reflect the index that the leader has confirmed for it.
pub(super) fn may_serve_read(read_index: Option<u64>, applied: u64) -> Checked {
    require(invariants::ETCD_READ_WAITS_FOR_INDEX, read_index.is_some_and(|index| index <= applied))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn read_needs_a_confirmed_and_applied_index() {
        let allowed = [None, Some(8), Some(7)].map(|index| may_serve_read(index, 7).is_ok());
        assert_eq!(allowed, [false, false, true]);
    }
}
