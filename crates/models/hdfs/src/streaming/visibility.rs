//! Checks that a new reader sees a record as soon as its flush has returned (`Syncable.hflush`).

use hadr_core::engine::ctx::Ctx;
use hadr_core::history::{ContentHash, OpId};
use hadr_core::protocol::action_check::require;
use hadr_core::rpc::hadoop_ipc::CallId;

use super::audit::own_path;
use super::{StreamClient, StreamOutcome};
use crate::api::client_namenode::{ClientRequest, FilePath};
use crate::invariants;

/// The key of the reads. Lease recoveries have lower ones, and the audit has higher ones.
pub(super) const KEY: u64 = u32::MAX as u64;

/// The reading of one flushed record.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReadBack {
    path: FilePath,
    op: OpId,
    /// A write before the second read. A deposed NameNode can return an old list of blocks, but
    /// cannot complete a write.
    barrier: Option<CallId>,
}

impl ReadBack {
    pub(super) fn start(
        path: FilePath,
        op: OpId,
        hdfs: &mut StreamClient,
        ctx: &mut Ctx<'_>,
    ) -> ReadBack {
        hdfs.read(KEY, path, ctx);
        ReadBack { path, op, barrier: None }
    }

    pub(super) fn awaits(&self, call: CallId) -> bool {
        self.barrier == Some(call)
    }

    /// Returns the check if it continues. A read that fails shows nothing.
    pub(super) fn on_read(
        self,
        outcome: &StreamOutcome,
        hdfs: &mut StreamClient,
        ctx: &mut Ctx<'_>,
    ) -> Option<ReadBack> {
        let StreamOutcome::Read { records, missing_blocks: 0 } = outcome else { return None };
        let is_visible = records.iter().any(|record| record.words[0] == self.op.0);
        if is_visible || self.barrier.is_some() {
            ctx.check(require(invariants::HDFS_FLUSH_IS_VISIBLE, is_visible));
            return None;
        }
        let (path, content) = (own_path(0, ctx), ContentHash::default());
        let barrier = Some(hdfs.hdfs().call(ClientRequest::Mkdirs { path, content }, ctx));
        Some(ReadBack { barrier, ..self })
    }

    pub(super) fn read_again(&self, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        hdfs.read(KEY, self.path, ctx);
    }
}
