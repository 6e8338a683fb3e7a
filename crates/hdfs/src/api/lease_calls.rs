//! The `ClientProtocol` methods of streaming writers.
//!
//! [`ClientRequest`] is a released enum and cannot gain variants. Each method therefore travels as
//! a request with the same retry semantics, and names a block id that is never allocated.

use super::client_namenode::{ClientRequest, FilePath};
use super::data_transfer::{Allocated, BlockId, Nodes};

const APPEND: BlockId = BlockId(1);
const FSYNC: BlockId = BlockId(2);
const RECOVER_LEASE: BlockId = BlockId(3);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LeaseCall {
    /// Reopens a closed file. Returns false while the previous writer's lease is being recovered.
    Append,
    /// Records in the edit log that the last block has data.
    Fsync,
    /// Revokes the lease. Returns whether the file is closed.
    RecoverLease,
}

impl LeaseCall {
    pub(crate) fn request(self, path: FilePath) -> ClientRequest {
        let id = |block| Allocated { block, generation: 0 };
        match self {
            LeaseCall::Append => {
                ClientRequest::UpdatePipeline { path, block: id(APPEND), nodes: Nodes::default() }
            }
            LeaseCall::Fsync => ClientRequest::Complete { path, last: id(FSYNC) },
            LeaseCall::RecoverLease => ClientRequest::Complete { path, last: id(RECOVER_LEASE) },
        }
    }

    /// The inverse of [`LeaseCall::request`].
    pub(crate) const fn of(request: &ClientRequest) -> Option<(LeaseCall, FilePath)> {
        let (ClientRequest::UpdatePipeline { path, block, .. }
        | ClientRequest::Complete { path, last: block }) = *request
        else {
            return None;
        };
        match block.block {
            APPEND => Some((LeaseCall::Append, path)),
            FSYNC => Some((LeaseCall::Fsync, path)),
            RECOVER_LEASE => Some((LeaseCall::RecoverLease, path)),
            _ => None,
        }
    }

    pub(crate) const fn method(self) -> &'static str {
        match self {
            LeaseCall::Append => "append",
            LeaseCall::Fsync => "fsync",
            LeaseCall::RecoverLease => "recoverLease",
        }
    }
}
