//! `append`, `fsync` and `recoverLease`.
//!
//! Upstream: Hadoop `FSDirAppendOp`, `FSNamesystem.recoverLeaseInternal/internalReleaseLease`,
//! `PendingRecoveryBlocks` (3.4.1).

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::rpc::hadoop_ipc::RemoteException;

use super::Blocks;
use crate::api::client_namenode::FilePath;
use crate::api::data_transfer::Allocated;
use crate::namenode::client_calls::{exception, path};
use crate::protocol::namenode::leases::Holder;
use crate::protocol::namenode::namespace::{
    Change, Inode, InodeId, Kind, Name, Namespace, Refusal,
};

/// `HdfsConstants.LEASE_SOFTLIMIT_PERIOD`: after this, another writer may take over a file.
const SOFT_LIMIT: SimDuration = SimDuration::from_secs(60);

/// The calls of a streaming writer that concern its lease.
#[derive(Clone, Copy, Debug)]
pub(in crate::namenode) enum LeaseCall {
    Append,
    Fsync,
    RecoverLease,
}

/// The latest recovery of a streamed block.
#[derive(Clone, Copy, Debug)]
pub(super) struct RecoveryAttempt {
    id: u64,
    started_at: Monotonic,
}

impl Blocks {
    /// Returns the call's result and the changes to apply and log.
    pub(in crate::namenode) fn lease_call(
        &mut self,
        call: LeaseCall,
        file: FilePath,
        holder: Holder,
        tree: &Namespace,
        now: Monotonic,
    ) -> Result<(bool, Vec<Change>), RemoteException> {
        let [directory, name] = path(file);
        let inode = tree.lookup(&[directory, name]).filter(|inode| inode.kind != Kind::Directory);
        let found = inode.zip(tree.lookup(&[directory]));
        let (inode, Inode { id: parent, .. }) = found.ok_or(exception(Refusal::NotFound))?;
        let is_closed = inode.kind == (Kind::File { complete: true });
        let Allocated { block, generation } = tree.blocks().last_of(inode.id);
        let has_block = tree.blocks().get(block).is_some();
        match call {
            LeaseCall::Fsync => {
                self.check_lease(&path(file), holder, tree)?;
                let change = Change::UpdateBlock { file: inode.id, block, generation };
                Ok((true, Vec::from_iter(has_block.then_some(change))))
            }
            LeaseCall::RecoverLease if is_closed => Ok((true, Vec::new())),
            LeaseCall::RecoverLease => {
                let changes = self.release(inode, (parent, name), tree, now);
                Ok((matches!(changes.last(), Some(Change::Close { .. })), changes))
            }
            LeaseCall::Append if is_closed => {
                if has_block && self.manager.live(block).count() < self.options.replication_min {
                    return Err(RemoteException::Retriable);
                }
                Ok((true, vec![Change::Append { parent, name, inode: inode.id }]))
            }
            LeaseCall::Append if SOFT_LIMIT < self.leases.since_renewal(inode.id, now) => {
                Ok((false, self.release(inode, (parent, name), tree, now)))
            }
            LeaseCall::Append => Err(RemoteException::Other("AlreadyBeingCreatedException")),
        }
    }

    /// Takes an open file from its writer. The changes close it or start a block recovery.
    pub(super) fn release(
        &mut self,
        inode: Inode,
        (parent, name): (InodeId, Name),
        tree: &Namespace,
        now: Monotonic,
    ) -> Vec<Change> {
        let (stored, file) = (tree.blocks(), inode.id);
        let (last, reassign) = (stored.last_of(file), Change::ReassignLease { file });
        let close_at = |last| match stored.of(file).any(|id| self.manager.is_committed(id)) {
            true => reassign,
            false => Change::Close { parent, name, last: Some(last) },
        };
        if stored.get(last.block).is_none_or(|block| block.complete) {
            return vec![close_at(last)];
        }
        // After a failover, the holders of a flushed block may not have reported it yet.
        if self.manager.expected_locations(last.block).is_empty()
            && !self.leases.files().is_last_block_flushed(file)
        {
            let previous = stored.of(file).take_while(|id| *id != last.block).last();
            let previous = previous.and_then(|block| {
                Some(Allocated { block, generation: stored.get(block)?.generation })
            });
            let abandon = Change::AbandonBlock { file, block: last.block };
            return vec![abandon, close_at(previous.unwrap_or_default())];
        }
        let timeout = self.options.recovery_timeout;
        let attempt = self.recoveries.get(&last.block);
        if attempt.is_some_and(|attempt| now.since(attempt.started_at) < timeout) {
            return Vec::new();
        }
        let (_, id) = stored.next();
        if !inode.is_streamed() {
            self.manager.recover(last.block, id);
        } else if self.manager.recover_stream(last, id, now) {
            self.recoveries.insert(last.block, RecoveryAttempt { id, started_at: now });
        }
        vec![Change::SetGenerationStamp(id), reassign]
    }

    /// Ends the recovery of a streamed block. Returns false unless this is its latest attempt.
    pub(super) fn end_recovery(&mut self, Allocated { block, generation }: Allocated) -> bool {
        self.recoveries.get(&block).is_some_and(|attempt| attempt.id == generation)
            && self.recoveries.remove(&block).is_some()
    }
}
