//! Every value that HDFS reserves to express what its released types cannot.
//!
//! [`ClientRequest`], `Change` and `Inode` cannot gain variants or fields. A later call therefore
//! travels as a request with the same retry semantics and a value that no real request has. The
//! NameNode decodes each request once, into a [`Call`].
//!
//! Add no value here: a new call gets a second interface. Changing a value changes the digests.

use hadr_core::history::ContentHash;

use super::client_namenode::{ClientRequest, ClientResponse, FilePath};
use super::data_transfer::{Allocated, BlockId, Nodes};
use crate::protocol::namenode::namespace::{InodeId, Name};

// Content hashes. A client that stores data in a hash must avoid zero and the four largest values.

/// Reported for an open file, which does not have its final length yet.
pub(crate) const OPEN_CONTENT: u64 = 0;
/// A file closed by lease recovery, which does not hold what the writer intended.
pub(crate) const TRUNCATED_CONTENT: u64 = u64::MAX;
/// A streamed file, whose records only the DataNodes know.
pub(crate) const STREAMED_CONTENT: u64 = u64::MAX - 1;
/// Marks a `Change::Add` that reopens a streamed file (`OP_APPEND`).
pub(crate) const REOPENED_CONTENT: u64 = u64::MAX - 2;
/// Marks a `StartFile` of a streamed file as `createNonRecursive`.
const NON_RECURSIVE_CONTENT: u64 = u64::MAX - 3;

// Block ids, from the range that the NameNode never allocates.

const APPEND_BLOCK: BlockId = BlockId(1);
const FSYNC_BLOCK: BlockId = BlockId(2);
const RECOVER_LEASE_BLOCK: BlockId = BlockId(3);

// Path components.

/// As a file name: the directory itself.
const WHOLE_DIRECTORY: u64 = u64::MAX - 3;
/// `Mkdirs` in this directory is a token call.
const TOKEN_DIRECTORY: u64 = 0x7fff_ffff_ffff_7001;
/// Set in the name of a trash directory.
pub(crate) const TRASH_BIT: u64 = 1 << 63;

// Inode ids, from the range below the root's.

/// The parent of all delegation tokens. No path leads to it.
pub(crate) const TOKEN_PARENT: InodeId = InodeId(1);
/// The inode of every token. Its content is the latest possible expiry, in seconds.
pub(crate) const TOKEN_INODE: InodeId = InodeId(2);

/// A `ClientProtocol` call, as the NameNode executes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Call {
    /// A request that has no reserved value.
    Plain(ClientRequest),
    Lease(LeaseCall, FilePath),
    /// Creates a streamed file and any missing parent.
    CreateStream(FilePath),
    /// Creates a streamed file, but fails if its directory has been renamed or deleted.
    CreateStreamNonRecursive(FilePath),
    RenameDirectory {
        from: u64,
        to: u64,
    },
    /// `getDelegationToken` or `renewDelegationToken`.
    Token {
        token: u32,
        is_renewal: bool,
    },
}

/// The calls of a streaming writer that concern its lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LeaseCall {
    /// Reopens a closed file. Returns false while the previous writer's lease is being recovered.
    Append,
    /// Records in the edit log that the last block has data.
    Fsync,
    /// Revokes the lease. Returns whether the file is closed.
    RecoverLease,
}

impl Call {
    pub(crate) fn encode(self) -> ClientRequest {
        let reserved = |block| Allocated { block, generation: 0 };
        match self {
            Call::Plain(request) => request,
            Call::Lease(LeaseCall::Append, path) => {
                let block = reserved(APPEND_BLOCK);
                ClientRequest::UpdatePipeline { path, block, nodes: Nodes::default() }
            }
            Call::Lease(LeaseCall::Fsync, path) => {
                ClientRequest::Complete { path, last: reserved(FSYNC_BLOCK) }
            }
            Call::Lease(LeaseCall::RecoverLease, path) => {
                ClientRequest::Complete { path, last: reserved(RECOVER_LEASE_BLOCK) }
            }
            Call::CreateStream(path) => {
                ClientRequest::StartFile { path, content: ContentHash(STREAMED_CONTENT) }
            }
            Call::CreateStreamNonRecursive(path) => {
                ClientRequest::StartFile { path, content: ContentHash(NON_RECURSIVE_CONTENT) }
            }
            Call::RenameDirectory { from, to } => rename_directory(from, to),
            Call::Token { token, is_renewal } => ClientRequest::Mkdirs {
                path: FilePath { directory: TOKEN_DIRECTORY, name: token.into() },
                content: ContentHash(is_renewal.into()),
            },
        }
    }

    #[inline]
    pub(crate) fn decode(request: ClientRequest) -> Call {
        match request {
            ClientRequest::UpdatePipeline { path, block, .. }
            | ClientRequest::Complete { path, last: block } => match block.block {
                APPEND_BLOCK => Call::Lease(LeaseCall::Append, path),
                FSYNC_BLOCK => Call::Lease(LeaseCall::Fsync, path),
                RECOVER_LEASE_BLOCK => Call::Lease(LeaseCall::RecoverLease, path),
                _ => Call::Plain(request),
            },
            ClientRequest::StartFile { path, content } => match content.0 {
                STREAMED_CONTENT => Call::CreateStream(path),
                NON_RECURSIVE_CONTENT => Call::CreateStreamNonRecursive(path),
                _ => Call::Plain(request),
            },
            ClientRequest::Rename { from, to } if from.name == WHOLE_DIRECTORY => {
                Call::RenameDirectory { from: from.directory, to: to.directory }
            }
            ClientRequest::Mkdirs { path, content } if path.directory == TOKEN_DIRECTORY => {
                let is_renewal = content.0 != 0;
                let token = u32::try_from(path.name);
                token.map_or(Call::Plain(request), |token| Call::Token { token, is_renewal })
            }
            ClientRequest::Mkdirs { .. }
            | ClientRequest::Create { .. }
            | ClientRequest::Delete { .. }
            | ClientRequest::MoveToTrash { .. }
            | ClientRequest::ListTrash { .. }
            | ClientRequest::Rename { .. }
            | ClientRequest::GetFileInfo { .. }
            | ClientRequest::GetListing { .. }
            | ClientRequest::AddBlock { .. }
            | ClientRequest::GetAdditionalDatanode { .. }
            | ClientRequest::UpdateBlockForPipeline { .. }
            | ClientRequest::AbandonBlock { .. }
            | ClientRequest::GetBlockLocations { .. }
            | ClientRequest::SetReplication { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::GetSnapshotListing
            | ClientRequest::GetSnapshotDiffReport { .. }
            | ClientRequest::RenewLease
            | ClientRequest::Msync
            | ClientRequest::GetHaServiceState => Call::Plain(request),
        }
    }

    /// The request, if the call only reads the namespace. Every encoded call is a write.
    pub(crate) const fn as_read(&self) -> Option<ClientRequest> {
        if let Call::Plain(request) = *self
            && !request.is_write()
        {
            Some(request)
        } else {
            None
        }
    }

    pub(crate) const fn is_write(&self) -> bool {
        self.as_read().is_none()
    }
}

impl LeaseCall {
    pub(crate) const fn method(self) -> &'static str {
        match self {
            LeaseCall::Append => "append",
            LeaseCall::Fsync => "fsync",
            LeaseCall::RecoverLease => "recoverLease",
        }
    }
}

/// Renames a directory below the root, with any open files in it.
pub const fn rename_directory(from: u64, to: u64) -> ClientRequest {
    ClientRequest::Rename {
        from: FilePath { directory: from, name: WHOLE_DIRECTORY },
        to: FilePath { directory: to, name: WHOLE_DIRECTORY },
    }
}

/// The response to a token call.
pub(crate) const fn encode_expiry(expiry_s: u64) -> ClientResponse {
    ClientResponse::GenerationStamp(expiry_s)
}

pub(super) const fn decode_expiry(response: &ClientResponse) -> Option<u64> {
    if let ClientResponse::GenerationStamp(expiry_s) = *response { Some(expiry_s) } else { None }
}

/// A token in the namespace. Its name holds the token above its expiry, so names sort by token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TokenEntry {
    pub(crate) token: u32,
    /// At most [`Self::EXPIRY_MAX_S`].
    pub(crate) expiry_s: u64,
}

impl TokenEntry {
    pub(crate) const EXPIRY_MAX_S: u64 = u32::MAX as u64;

    pub(crate) fn encode(self) -> Name {
        Name(u64::from(self.token) << 32 | self.expiry_s)
    }

    pub(crate) fn decode(Name(name): Name) -> TokenEntry {
        let token = u32::try_from(name >> 32).expect("32 bits remain");
        TokenEntry { token, expiry_s: name & Self::EXPIRY_MAX_S }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::OpId;
    use hadr_core::rpc::retry::MethodClass;
    use proptest::prelude::*;

    use super::*;
    use crate::client_load::path_of;
    use crate::protocol::namenode::namespace::{Namespace, ROOT};
    use crate::protocol::namenode::trash::is_trash;

    /// Each encoded call, with upstream's annotation of its method.
    fn encoded_calls(path: FilePath, token: u32) -> [(Call, MethodClass); 8] {
        use MethodClass::{AtMostOnce, Idempotent};
        [
            (Call::Lease(LeaseCall::Append, path), AtMostOnce),
            (Call::Lease(LeaseCall::Fsync, path), Idempotent),
            (Call::Lease(LeaseCall::RecoverLease, path), Idempotent),
            (Call::CreateStream(path), AtMostOnce),
            (Call::CreateStreamNonRecursive(path), AtMostOnce),
            (Call::RenameDirectory { from: path.directory, to: path.name }, AtMostOnce),
            (Call::Token { token, is_renewal: false }, Idempotent),
            (Call::Token { token, is_renewal: true }, Idempotent),
        ]
    }

    /// Favours the reserved values, which uniform sampling would never hit.
    fn word() -> impl Strategy<Value = u64> {
        prop_oneof![any::<u64>(), 0..5_u64, u64::MAX - 4.., Just(TOKEN_DIRECTORY)]
    }

    proptest! {
        #[test]
        fn calls_round_trip(directory in word(), name in word(), token: u32) {
            for (call, class) in encoded_calls(FilePath { directory, name }, token) {
                let request = call.encode();
                prop_assert_eq!(Call::decode(request), call);
                // Clients and routers retry and route by the undecoded request.
                prop_assert_eq!(request.class(), class);
                prop_assert!(request.is_write() && call.is_write());
            }
        }

        #[test]
        fn tokens_round_trip(token: u32, expiry_s in 0..=TokenEntry::EXPIRY_MAX_S) {
            let entry = TokenEntry { token, expiry_s };
            prop_assert_eq!(TokenEntry::decode(entry.encode()), entry);
            prop_assert_eq!(decode_expiry(&encode_expiry(expiry_s)), Some(expiry_s));
        }

        #[test]
        fn workload_requests_are_plain(op in word(), content in ..NON_RECURSIVE_CONTENT) {
            let (path, content) = (path_of(OpId(op)), ContentHash(content));
            let (block, generation) = Namespace::formatted(0).blocks().next();
            let block = Allocated { block, generation };
            for request in [
                ClientRequest::Mkdirs { path, content },
                ClientRequest::StartFile { path, content },
                ClientRequest::Rename { from: path, to: path },
                ClientRequest::UpdatePipeline { path, block, nodes: Nodes::default() },
                ClientRequest::Complete { path, last: block },
                // A file without blocks.
                ClientRequest::Complete { path, last: Allocated::default() },
            ] {
                prop_assert_eq!(Call::decode(request), Call::Plain(request));
            }
            prop_assert!(!is_trash(Name(path.directory)));
        }
    }

    #[test]
    fn reserved_values_do_not_collide() {
        let contents = [
            OPEN_CONTENT,
            NON_RECURSIVE_CONTENT,
            REOPENED_CONTENT,
            STREAMED_CONTENT,
            TRUNCATED_CONTENT,
        ];
        assert!(contents.is_sorted_by(|one, next| one < next));

        let no_block = Allocated::default().block;
        let (first_allocated, _) = Namespace::formatted(0).blocks().next();
        let blocks = [no_block, APPEND_BLOCK, FSYNC_BLOCK, RECOVER_LEASE_BLOCK, first_allocated];
        assert!(blocks.is_sorted_by(|one, next| one < next));

        assert!([TOKEN_PARENT, TOKEN_INODE, ROOT].is_sorted_by(|one, next| one < next));
        assert!(!is_trash(Name(TOKEN_DIRECTORY)));
    }
}
