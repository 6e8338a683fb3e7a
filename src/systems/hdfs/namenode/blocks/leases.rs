//! Lease recovery: files that nobody writes any more are closed.
//!
//! Here: the monitor, what becomes of the last block, edits that no client waits for.
//! Never here: who holds a file (`protocols::namenode::leases`).
//! Modelled on: Hadoop `LeaseManager.Monitor`, `FSNamesystem.internalReleaseLease`,
//! `commitBlockSynchronization` (3.4.1).

use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::time::SimDuration;
use crate::history::Fact;
use crate::protocols::namenode::edit::{Edit, EditOp};
use crate::protocols::namenode::edit_log::QueueFull;
use crate::protocols::namenode::namespace::{Change, InodeId, Kind, Name};
use crate::protocols::namenode::transition::HaState;
use crate::systems::hdfs::api::data_transfer::Allocated;
use crate::systems::hdfs::api::datanode_protocol::Recovered;
use crate::systems::hdfs::namenode::shared_journal::SharedJournal;
use crate::systems::hdfs::namenode::{NameNode, marks, tags};

/// `dfs.namenode.lease-recheck-interval-ms`.
const RECHECK: SimDuration = SimDuration::from_secs(2);
/// Edits of one file whose lease has expired.
const EDITS: usize = 3;

impl super::Blocks {
    /// Files whose writer was silent for too long, and where each lies.
    fn expire_leases(&mut self, ctx: &mut Ctx<'_>) -> Vec<(InodeId, (InodeId, Name))> {
        let now = ctx.now().monotonic;
        let expired = self.leases.expire(now);
        if !expired.is_empty() {
            ctx.note(Fact::GaveUp { clock: now, patience: self.options.lease_hard_limit });
        }
        expired
    }
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// The lease monitor of an active NameNode begins; every lease gets a fresh start.
    pub(super) fn start_leases(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if let Some(blocks) = &mut self.blocks {
            ctx.note(Fact::Listening { clock: now });
            if self.options.rules.renews_leases {
                blocks.leases.renew_all(now);
            }
        }
        self.watch_leases(ctx);
    }

    fn watch_leases(&self, ctx: &mut Ctx<'_>) {
        if let Some(blocks) = &self.blocks {
            let patience = blocks.leases.patience(ctx.now().monotonic).saturating_add(RECHECK);
            ctx.arm_quietly(patience, Tag::with(tags::LEASE_CHECK, self.term.0));
        }
    }

    /// Whoever checks leases needs the namesystem lock.
    pub(in super::super) fn on_lease_check(&mut self, term: u64, ctx: &mut Ctx<'_>) {
        if self.state == HaState::Active && self.term.0 == term {
            ctx.acquire(self.threads().namesystem, Tag::with(tags::LEASE_LOCK, term));
        }
    }

    pub(in super::super) fn on_lease_lock(&mut self, term: u64, ctx: &mut Ctx<'_>) {
        let is_active = self.state == HaState::Active && self.term.0 == term;
        let blocks = self.blocks.as_mut().filter(|_| is_active && !self.safe_mode.is_on());
        let expired = blocks.map_or(Vec::new(), |blocks| blocks.expire_leases(ctx));
        for (file, place) in expired {
            self.release_lease(file, place, ctx);
        }
        ctx.release(self.threads().namesystem);
        if is_active {
            self.watch_leases(ctx);
        }
    }

    /// `internalReleaseLease`: closes the file at once, or has its last block recovered first.
    fn release_lease(&mut self, file: InodeId, (parent, name): (InodeId, Name), ctx: &mut Ctx<'_>) {
        let is_open = |kind| kind == Kind::File { complete: false };
        let inode = self.namespace.child(parent, name).filter(|inode| is_open(inode.kind));
        if inode.is_none_or(|inode| inode.id != file) || !self.has_room_for_own() {
            return;
        }
        self.say(marks::LEASE_EXPIRED, file.0, ctx);
        let stored = self.namespace.blocks();
        let blocks = self.blocks.as_mut().expect("it has leases");
        let is_open = |id: &_| {
            stored.get(*id).is_some_and(|block| !block.complete) || blocks.manager.is_committed(*id)
        };
        let Some(block) = stored.of(file).last().filter(is_open) else {
            return self.close_for_writer(file, (parent, name), ctx);
        };
        let (_, generation) = stored.next();
        if blocks.manager.recover(block, generation) {
            let stamp = Change::SetGenerationStamp(generation);
            self.log_own(&[stamp, Change::ReassignLease { file }], ctx);
        } else {
            // Nobody has anything of it.
            self.log_own(&[Change::AbandonBlock { file, block }], ctx);
            self.close_for_writer(file, (parent, name), ctx);
        }
    }

    /// `commitBlockSynchronization`: whoever has the block has the same of it now, or nobody has a
    /// byte of it. The NameNode acts on that at once, and leaves it to the close to tell the log.
    pub(super) fn end_recovery(&mut self, recovered: Recovered, ctx: &mut Ctx<'_>) {
        let Recovered { block: Allocated { block, generation }, is_empty } = recovered;
        let stored = self.namespace.blocks();
        let may_log = self.state == HaState::Active && self.has_room_for_own();
        let blocks = self.blocks.as_mut().filter(|_| may_log);
        let (Some(blocks), Some(file)) = (blocks, stored.get(block).map(|block| block.file)) else {
            return;
        };
        let Some((parent, name)) = blocks.leases.files().place_of(file) else { return };
        let change = match is_empty {
            true => Change::AbandonBlock { file, block },
            false => Change::UpdateBlock { file, block, generation },
        };
        if stored.last_of(file).block != block {
            return;
        }
        blocks.manager.complete_recovered(block);
        if is_empty && blocks.manager.rules.logs_removed_block {
            self.log_own(&[change], ctx);
        } else {
            self.namespace.apply(change);
            self.change_blocks(change, None, ctx.now().monotonic);
        }
        self.close_for_writer(file, (parent, name), ctx);
    }

    /// `finalizeINodeFileUnderConstruction`. Beside a block that is only committed it fails, and
    /// the file waits until its lease expires again.
    fn close_for_writer(&mut self, file: InodeId, place: (InodeId, Name), ctx: &mut Ctx<'_>) {
        let (stored, blocks) =
            (self.namespace.blocks(), self.blocks.as_ref().expect("it has leases"));
        if stored.of(file).any(|id| blocks.manager.is_committed(id)) {
            return;
        }
        let last = Some(stored.last_of(file));
        self.log_own(&[Change::Close { parent: place.0, name: place.1, last }], ctx);
    }

    fn has_room_for_own(&self) -> bool {
        self.edit_log.as_ref().is_some_and(|log| log.has_room(EDITS))
    }

    /// Changes that no client waits for, under the lock. A full queue leaves them for another time.
    pub(in super::super) fn log_own(&mut self, changes: &[Change], ctx: &mut Ctx<'_>) {
        if !self.has_room_for_own() {
            return;
        }
        for change in changes {
            self.namespace.apply(*change);
            self.change_blocks(*change, None, ctx.now().monotonic);
            let log = self.edit_log.as_mut().expect("there is room in it");
            let edit = Edit::new(log.last() + 1, EditOp::Change(*change), None);
            let queued = log.enqueue(edit.bytes(), None, |_| edit);
            assert_ne!(queued, Err(QueueFull), "room was asked for");
            self.last_applied = log.last();
        }
        self.wake_sync_thread(ctx);
    }
}
