//! Membership changes. Changing one server at a time keeps the old and new majorities overlapping.
//!
//! Follows Kudu `RaftConsensus::BulkChangeConfig` and `PeerMessageQueue::PromoteIfNeeded`. Unsafe
//! changes forced without a majority are not modelled.

use hadr_core::engine::time::Monotonic;

use super::messages::UpdateResponse;
use super::replica::{Effects, Replica};
use super::types::{Change, Config, Content, Member, OpId, Server};

impl<C: Clone> Replica<C> {
    /// `ChangeConfig`, conditional on the committed configuration having `expected_index`.
    ///
    /// # Errors
    /// Fails if this replica is not the leader, has committed nothing in its term or has a change
    /// pending, or if the change is stale or invalid.
    pub fn change(
        &mut self,
        (change, expected_index): (Change, u64),
        now: Monotonic,
        out: &mut Effects<C>,
    ) -> Result<(), &'static str> {
        let Some(leader_state) = &self.leader_state else { return Err("it does not lead") };
        // Configurations that are two changes apart can have disjoint majorities.
        if self.settings.rules.changes_one_by_one && self.pending_config().is_some() {
            return Err("a change is under way");
        }
        // This change and an uncommitted one of an earlier leader can also have them. Once an entry
        // of this term is committed, no replica with that other change can be elected.
        if self.committed < leader_state.first {
            return Err("nothing of its own term is safe yet");
        }
        if self.persistent.config.index != expected_index {
            return Err("the group has changed since");
        }
        let mut members = self.config().members.clone();
        match change {
            Change::Add(server) if !self.config().has(server) => {
                members.push(Member { server, is_voter: false });
            }
            Change::Promote(server) => {
                let promoted = members.iter_mut().find(|member| member.server == server);
                promoted.ok_or("it does not belong")?.is_voter = true;
            }
            Change::Remove(server) if server != self.me => {
                members.retain(|member| member.server != server);
            }
            Change::Add(_) | Change::Remove(_) => return Err("it changes nothing that it may"),
        }
        let index = self.last().index + 1;
        self.append_own(Content::Config(Config { index, members }), out);
        self.refresh_peers(now, out);
        self.signal(now, out);
        Ok(())
    }

    /// `PromoteIfNeeded`: promotes a non-voter that is within one batch of the commit index.
    pub(super) fn promote_if_needed(
        &mut self,
        peer: Server,
        (before, response): (OpId, UpdateResponse),
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        let config = self.config();
        if !config.has(peer) || config.is_voter(peer) || before == OpId::NONE {
            return;
        }
        let batch = response.last.index.saturating_sub(before.index);
        let reached = response.last_from_leader;
        if reached != OpId::NONE && self.committed <= reached.index + batch {
            let expected_index = self.persistent.config.index;
            let _refused = self.change((Change::Promote(peer), expected_index), now, out);
        }
    }
}
