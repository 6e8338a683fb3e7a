//! Records a server's state, promises and acknowledgements in the history, for the checkers.
//!
//! Comparable to ZooKeeper 3.8.4 `DataTree#serialize` and the admin server's `dump`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::digest::name_hash;
use hadr_core::history::{ContentHash, HistoryEvent, ObjectName, Position, SessionName, Term};

use super::ZooKeeperServer;
use super::files::Files;
use super::roles::Serving;
use crate::protocol::state_machine::{DataTree, SessionId};
use crate::protocol::zab::database::Database;
use crate::protocol::zab::{Epoch, Peer, ToLeader, ToLearner, Zxid};

impl ZooKeeperServer {
    fn record_tree(&self, database: &Database<DataTree>, stored: bool, ctx: &mut Ctx<'_>) {
        let position = Position(database.last_processed().0);
        let content = ContentHash(database.tree().digest());
        ctx.record(HistoryEvent::State { resource: self.options.log, position, content, stored });
    }

    /// Records the in-memory tree. Replicas are compared with the leader's tree after each commit.
    pub(super) fn record_memory_state(&self, ctx: &mut Ctx<'_>) {
        self.database().into_iter().for_each(|database| self.record_tree(database, false, ctx));
        self.record_voters(ctx);
    }

    /// Records the voters known to a serving server. They may change at the start of an epoch.
    pub(super) fn record_voters(&self, ctx: &mut Ctx<'_>) {
        if let Some(resource) = self.options.voters
            && let Serving::AsLeader(epoch) | Serving::AsLearner(epoch) = self.serving
            && let Some(views) = self.peer.as_ref().and_then(|peer| peer.views())
        {
            let position = Position(self.last_processed().max(Zxid::of(epoch, 0)).0);
            let content = ContentHash(views.committed.voters.0);
            ctx.record(HistoryEvent::State { resource, position, content, stored: false });
        }
    }

    /// Records the in-memory tree and the tree that a restart would recover. This cannot wait for
    /// the end of the run, because a later snapshot would hide a discrepancy.
    pub(super) fn record_memory_and_disk_state(&self, ctx: &mut Ctx<'_>) {
        self.record_memory_state(ctx);
        if self.external.is_some() {
            return; // the files are not ZAB's
        }
        let files = Files { ctx, snapshot_size_factor: self.options.snapshot_size_factor };
        let restarted = Peer::recover(self.options.zab.clone(), self.options.rules, &files);
        self.record_tree(restarted.database(), true, ctx);
    }

    /// Records the full state, including ephemeral owners, at the end of a run.
    pub(super) fn record_final_state(&self, ctx: &mut Ctx<'_>) {
        let Some(database) = self.database() else { return };
        self.record_memory_and_disk_state(ctx);
        let resource = self.options.log;
        let tree = database.tree();
        for (path, owner) in tree.owned() {
            let object = ObjectName(name_hash(path.as_str()));
            let known = tree.session_timeout(owner).is_some();
            ctx.record(HistoryEvent::Owned {
                resource,
                object,
                session: SessionName(owner.0),
                known,
            });
        }
    }

    /// Records that the tree was restored as a whole. Later entries are applied one by one.
    pub(super) fn record_restored(&self, ctx: &mut Ctx<'_>) {
        let (resource, position) = (self.options.log, Position(self.last_processed().0));
        ctx.record(HistoryEvent::Restored { resource, position });
        self.record_memory_and_disk_state(ctx);
    }

    /// Records the leader's own promise of its epoch when it sends the first LEADERINFO.
    pub(super) fn record_proposed_epoch(
        &mut self,
        packet: &ToLearner<DataTree>,
        ctx: &mut Ctx<'_>,
    ) {
        if let ToLearner::LeaderInfo { epoch } = packet
            && !std::mem::replace(&mut self.proposed, true)
        {
            self.record_promise(*epoch, ctx);
        }
    }

    /// Records the promise or durability claim that a learner's packet makes.
    pub(super) fn record_ack(&self, packet: ToLeader, ctx: &mut Ctx<'_>) {
        match packet {
            ToLeader::AckEpoch { current_epoch: Some(_), .. } => {
                // The learner itself may have ended in the same step.
                let (accepted, _) = self.peer.as_ref().expect("the peer is running").epochs();
                self.record_promise(accepted, ctx);
            }
            // Without `forceSync`, an ACK does not claim durability.
            ToLeader::Ack { zxid } if 0 < zxid.counter() && self.options.force_sync => {
                let (resource, term) = (self.options.log, self.term());
                ctx.record(HistoryEvent::Confirmed { resource, term, position: Position(zxid.0) });
            }
            ToLeader::AckEpoch { .. }
            | ToLeader::Ack { .. }
            | ToLeader::FollowerInfo { .. }
            | ToLeader::Other => {}
        }
    }

    /// Records a new session id. Only the leader does, so that it appears once.
    pub(super) fn record_session_created(&self, session: SessionId, ctx: &mut Ctx<'_>) {
        if matches!(self.serving, Serving::AsLeader(_)) {
            let (resource, among) = (self.options.log, name_hash("session"));
            ctx.record(HistoryEvent::Issued { resource, among, number: session.0 });
        }
    }

    fn record_promise(&self, epoch: Epoch, ctx: &mut Ctx<'_>) {
        let (resource, term) = (self.options.log, Term(u64::from(epoch.0)));
        ctx.record(HistoryEvent::Promised { resource, term });
    }
}
