//! Rewrites the outgoing messages of a Byzantine replica.
//!
//! Colluding replicas can sign for each other, but not for a NameNode or a correct replica. The
//! only request that they can invent is therefore the null request.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;

use super::messages::{Certificate, Message, NULL_DIGEST};
use crate::byzantine::{Adversary, Behaviour};
use crate::journal::edit_log::Reply;

/// What `to` receives in place of `message`.
pub(super) fn corrupt(
    mut message: Message,
    to: ProcessId,
    adversary: &Adversary,
    members: &[ProcessId],
) -> Option<Message> {
    match adversary.behaviour {
        Behaviour::Correct => return Some(message),
        Behaviour::Silent => return None,
        Behaviour::Lie | Behaviour::Equivocate => {}
    }
    let colludes = |member: &ProcessId| adversary.nodes.contains(member);
    if colludes(&to) {
        return Some(message);
    }
    // Every second correct replica is shown a history of null requests.
    let sees_null = adversary.behaviour == Behaviour::Equivocate
        && members.iter().filter(|member| !colludes(member)).step_by(2).any(|it| *it == to);
    let forge_proof = |proof: &mut Certificate| {
        proof.proposal.request = None;
        proof.signers = (0..members.len()).filter(|at| colludes(&members[*at])).collect();
    };
    match &mut message {
        Message::PrePrepare(proposal) if sees_null => proposal.request = None,
        Message::Prepare(vote) | Message::Commit(vote) if sees_null => vote.digest = NULL_DIGEST,
        Message::Reply(_, Reply::Edits(edits)) => {
            *edits = edits.iter().map(|edit| adversary.forge(edit, to)).collect();
        }
        Message::Checkpoint { digest, .. } if sees_null => *digest = !*digest,
        Message::ViewChange(change) if sees_null => {
            Arc::make_mut(change).prepared.iter_mut().for_each(forge_proof);
        }
        Message::ViewChange(change) => Arc::make_mut(change).prepared.clear(),
        Message::Committed(proof) => forge_proof(proof),
        Message::State { state, .. } => {
            *state = Arc::new(state.altered(|edit| adversary.forge(edit, to)));
        }
        Message::Request(_)
        | Message::PrePrepare(_)
        | Message::Prepare(_)
        | Message::Commit(_)
        | Message::Reply(..)
        | Message::Checkpoint { .. }
        | Message::NewView(_)
        | Message::Status(_) => {}
    }
    Some(message)
}
