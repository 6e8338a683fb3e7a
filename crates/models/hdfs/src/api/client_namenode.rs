//! Client-to-NameNode RPCs and their retry semantics.
//!
//! Upstream: Hadoop `hdfs/protocol/ClientProtocol.java` and its annotations.

use hadr_core::engine::time::Wall;
use hadr_core::history::ContentHash;
use hadr_core::rpc::hadoop_ipc::{RemoteException, RpcInterface};
use hadr_core::rpc::retry::{Failure, MethodClass, Observed};

use super::data_transfer::{Allocated, BlockId, Nodes};
pub use super::datanode_protocol::LocatedBlock;
use super::ha_service::ServiceState;
pub use crate::protocol::namenode::namespace::Content;

/// `ClientProtocol`, version 1.
#[derive(Clone, Copy, Debug)]
pub struct ClientNamenode;

/// A two-level path, `/directory/name`. Components are numeric to keep strings out of messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct FilePath {
    /// Directory below the root.
    pub directory: u64,
    /// Name in that directory.
    pub name: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileStatus {
    pub directory: bool,
    /// Whether the file is under construction.
    pub is_open: bool,
    pub content: Content,
}

impl FileStatus {
    /// The status of a directory, or of a file that its writer has closed.
    pub const fn closed(directory: bool, content: ContentHash) -> FileStatus {
        FileStatus { directory, is_open: false, content: Content::Hash(content.0) }
    }

    /// The hash of the content. An open, streamed or truncated file has none.
    pub const fn hash(&self) -> Option<ContentHash> {
        match self.content {
            Content::Hash(hash) if !self.is_open => Some(ContentHash(hash)),
            Content::Hash(_) | Content::Streamed | Content::Truncated => None,
        }
    }
}

/// Whether a write's result proves that an active NameNode was reached. A safe mode rejection
/// counts. Reads prove nothing, since an observer serves them without an active.
pub const fn is_from_an_active(result: &Result<ClientResponse, Failure>) -> bool {
    matches!(
        result,
        Ok(_) | Err(Failure::Remote(RemoteException::Retriable | RemoteException::Other(_)))
    )
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientRequest {
    /// Creates a directory and its parent. Succeeds if it exists.
    Mkdirs {
        path: FilePath,
        /// Identity of the write, kept with the directory.
        content: ContentHash,
    },
    /// Creates an empty, closed file. Fails if it exists.
    Create {
        path: FilePath,
        content: ContentHash,
    },
    /// Removes a file or directory.
    Delete {
        path: FilePath,
    },
    /// Moves a file to the trash. Represents the several RPCs that the shell makes.
    MoveToTrash {
        path: FilePath,
    },
    /// Lists a directory's trash checkpoints, newest first.
    ListTrash {
        directory: u64,
    },
    /// Renames a file or directory. Fails if the destination exists.
    Rename {
        from: FilePath,
        to: FilePath,
    },
    /// Renames a directory below the root, with any open files in it.
    RenameDirectory {
        from: u64,
        to: u64,
    },
    GetFileInfo {
        path: FilePath,
    },
    /// Lists up to [`LISTING_LIMIT`] entries of a directory in name order.
    GetListing {
        directory: u64,
        /// Only names after this one.
        after: Option<u64>,
    },
    /// Creates a file and opens it for writing (`FSNamesystem.startFile`).
    StartFile {
        path: FilePath,
        /// Hash of the content to be written.
        content: ContentHash,
    },
    /// Creates a file and opens it for a streaming writer.
    CreateStream {
        path: FilePath,
        /// False for `createNonRecursive`, which fails if the directory was renamed or deleted.
        create_parent: bool,
    },
    /// Reopens a closed file. Returns false while the previous writer's lease is being recovered.
    Append {
        path: FilePath,
    },
    /// Records in the edit log that the last block has data.
    Fsync {
        path: FilePath,
    },
    /// Revokes the lease. Returns whether the file is closed.
    RecoverLease {
        path: FilePath,
    },
    /// Allocates the next block and its pipeline.
    AddBlock {
        path: FilePath,
        previous: Option<BlockId>,
        /// The replication factor (`dfs.replication`). Upstream stores it with the file.
        copies: u8,
        /// DataNodes that the client cannot reach.
        excluded: Nodes,
    },
    /// Requests a replacement for a failed DataNode in a pipeline.
    GetAdditionalDatanode {
        existing: Nodes,
        excluded: Nodes,
    },
    /// Requests a new generation stamp for pipeline recovery.
    UpdateBlockForPipeline {
        path: FilePath,
    },
    /// Commits a recovered pipeline and its generation stamp.
    UpdatePipeline {
        path: FilePath,
        /// The block, with the new stamp.
        block: Allocated,
        nodes: Nodes,
    },
    /// Abandons a block whose pipeline could not be set up.
    AbandonBlock {
        path: FilePath,
        block: BlockId,
    },
    /// Closes the file once its last block reaches minimum replication.
    Complete {
        path: FilePath,
        /// The last block that the client wrote.
        last: Allocated,
    },
    GetBlockLocations {
        path: FilePath,
        /// The snapshot to read, or `None` for the current file.
        snapshot: Option<u64>,
    },
    SetReplication {
        path: FilePath,
        /// The replication factor.
        copies: u8,
    },
    /// Takes a snapshot of the whole tree.
    CreateSnapshot {
        snapshot: u64,
    },
    DeleteSnapshot {
        snapshot: u64,
    },
    /// Lists snapshots, oldest first.
    GetSnapshotListing,
    GetSnapshotDiffReport {
        /// The earlier snapshot, or `None` for the empty tree.
        from: Option<u64>,
        /// The later snapshot, or `None` for the current tree.
        to: Option<u64>,
    },
    RenewLease,
    GetDelegationToken {
        /// Chosen by the client. It stands for the token's identifier and password.
        token: u32,
    },
    RenewDelegationToken {
        token: u32,
    },
    /// Fetches the active NameNode's state id, which is returned in the response header.
    Msync,
    GetHaServiceState,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientResponse {
    /// The result of a write. False if, for example, the path to delete did not exist.
    Done(bool),
    /// Response to `GetFileInfo`. `None` if the path does not exist.
    FileInfo(Option<FileStatus>),
    /// Response to `GetListing`, `ListTrash` and `GetSnapshotListing`.
    Listing {
        /// Names and statuses. Directory entries are sorted by name.
        entries: Vec<(u64, FileStatus)>,
        /// Whether the directory has more.
        more: bool,
    },
    /// Response to `AddBlock`, or to `GetAdditionalDatanode` (with only the new DataNodes).
    Located(LocatedBlock),
    /// Response to `UpdateBlockForPipeline`.
    GenerationStamp(u64),
    /// The file's blocks in order, or `None` if it does not exist.
    Locations(Option<Vec<LocatedBlock>>),
    /// Changed paths with their new status (`None` if deleted). The outer `None` means that a
    /// snapshot is missing.
    Difference(Option<Vec<(FilePath, Option<FileStatus>)>>),
    State(ServiceState),
    /// The calendar time at which an issued or renewed delegation token expires.
    TokenExpiry(Wall),
}

/// Maximum entries per listing (`dfs.ls.limit`).
pub const LISTING_LIMIT: usize = 1_000;

pub const FILE_ALREADY_EXISTS: &str = "FileAlreadyExistsException";
pub const FILE_NOT_FOUND: &str = "FileNotFoundException";
/// Thrown for a write in safe mode, other than startup safe mode.
pub const SAFE_MODE: &str = "SafeModeException";
/// Thrown by `addBlock` while the previous block is below minimum replication.
pub const NOT_REPLICATED_YET: &str = "NotReplicatedYetException";
/// The error from `addBlock` when no DataNode is available.
pub const NO_DATANODE: &str = "could only be written to 0 of the 1 minReplication nodes";

impl ClientRequest {
    /// Upstream's annotation of the method.
    pub const fn class(&self) -> MethodClass {
        match self {
            ClientRequest::Mkdirs { .. }
            | ClientRequest::GetFileInfo { .. }
            | ClientRequest::GetListing { .. }
            | ClientRequest::AddBlock { .. }
            | ClientRequest::GetAdditionalDatanode { .. }
            | ClientRequest::UpdateBlockForPipeline { .. }
            | ClientRequest::AbandonBlock { .. }
            | ClientRequest::Complete { .. }
            | ClientRequest::GetBlockLocations { .. }
            | ClientRequest::ListTrash { .. }
            | ClientRequest::GetSnapshotListing
            | ClientRequest::GetSnapshotDiffReport { .. }
            | ClientRequest::SetReplication { .. }
            | ClientRequest::Msync
            | ClientRequest::GetHaServiceState
            | ClientRequest::Fsync { .. }
            | ClientRequest::RecoverLease { .. }
            | ClientRequest::GetDelegationToken { .. }
            | ClientRequest::RenewDelegationToken { .. }
            | ClientRequest::RenewLease => MethodClass::Idempotent,
            ClientRequest::Create { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::UpdatePipeline { .. }
            | ClientRequest::Delete { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::MoveToTrash { .. }
            | ClientRequest::CreateStream { .. }
            | ClientRequest::Append { .. }
            | ClientRequest::RenameDirectory { .. }
            | ClientRequest::Rename { .. } => MethodClass::AtMostOnce,
        }
    }

    /// Whether it changes the namespace (`OperationCategory.WRITE`).
    pub const fn is_write(&self) -> bool {
        match self {
            ClientRequest::Mkdirs { .. }
            | ClientRequest::Create { .. }
            | ClientRequest::Delete { .. }
            | ClientRequest::MoveToTrash { .. }
            | ClientRequest::Rename { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::AddBlock { .. }
            | ClientRequest::UpdateBlockForPipeline { .. }
            | ClientRequest::UpdatePipeline { .. }
            | ClientRequest::AbandonBlock { .. }
            | ClientRequest::Complete { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::SetReplication { .. }
            | ClientRequest::CreateStream { .. }
            | ClientRequest::Append { .. }
            | ClientRequest::Fsync { .. }
            | ClientRequest::RecoverLease { .. }
            | ClientRequest::RenameDirectory { .. }
            | ClientRequest::GetDelegationToken { .. }
            | ClientRequest::RenewDelegationToken { .. }
            | ClientRequest::RenewLease => true,
            ClientRequest::GetFileInfo { .. }
            | ClientRequest::GetListing { .. }
            | ClientRequest::ListTrash { .. }
            | ClientRequest::GetAdditionalDatanode { .. }
            | ClientRequest::GetSnapshotListing
            | ClientRequest::GetSnapshotDiffReport { .. }
            | ClientRequest::GetBlockLocations { .. }
            | ClientRequest::Msync
            | ClientRequest::GetHaServiceState => false,
        }
    }

    /// Whether an observer may serve it after reaching the client's state id
    /// (`@ReadOnly(isCoordinated = true)`).
    pub const fn is_coordinated(&self) -> bool {
        matches!(
            self,
            ClientRequest::GetFileInfo { .. }
                | ClientRequest::GetListing { .. }
                | ClientRequest::ListTrash { .. }
                | ClientRequest::GetSnapshotListing
                | ClientRequest::GetSnapshotDiffReport { .. }
                | ClientRequest::GetBlockLocations { .. }
        )
    }
}

impl Observed for ClientNamenode {
    const MSYNC: ClientRequest = ClientRequest::Msync;
    const GET_HA_SERVICE_STATE: ClientRequest = ClientRequest::GetHaServiceState;

    fn is_read(request: &ClientRequest) -> bool {
        request.is_coordinated()
    }

    fn is_observer(response: &ClientResponse) -> bool {
        *response == ClientResponse::State(ServiceState::Observer)
    }
}

/// Headers plus one or two paths of about 40 characters.
const REQUEST_BYTES: u32 = 200;
/// Headers plus a flag.
const RESPONSE_BYTES: u32 = 60;
/// Bytes of a `HdfsFileStatusProto`.
const STATUS_BYTES: u32 = 120;
/// Bytes of a `LocatedBlockProto` with three DataNodes.
const LOCATED_BYTES: u32 = 700;

impl RpcInterface for ClientNamenode {
    const PROTOCOL: &'static str = "ClientProtocol";
    type Request = ClientRequest;
    type Response = ClientResponse;
    type StateId = Option<u64>;

    fn method(request: &ClientRequest) -> &'static str {
        match request {
            ClientRequest::Mkdirs { .. } => "mkdirs",
            ClientRequest::Create { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::CreateStream { .. } => "create",
            ClientRequest::Append { .. } => "append",
            ClientRequest::Fsync { .. } => "fsync",
            ClientRequest::RecoverLease { .. } => "recoverLease",
            ClientRequest::Delete { .. } => "delete",
            ClientRequest::MoveToTrash { .. }
            | ClientRequest::Rename { .. }
            | ClientRequest::RenameDirectory { .. } => "rename2",
            ClientRequest::GetFileInfo { .. } => "getFileInfo",
            ClientRequest::GetListing { .. } | ClientRequest::ListTrash { .. } => "getListing",
            ClientRequest::AddBlock { .. } => "addBlock",
            ClientRequest::GetAdditionalDatanode { .. } => "getAdditionalDatanode",
            ClientRequest::UpdateBlockForPipeline { .. } => "updateBlockForPipeline",
            ClientRequest::UpdatePipeline { .. } => "updatePipeline",
            ClientRequest::AbandonBlock { .. } => "abandonBlock",
            ClientRequest::Complete { .. } => "complete",
            ClientRequest::GetBlockLocations { .. } => "getBlockLocations",
            ClientRequest::SetReplication { .. } => "setReplication",
            ClientRequest::CreateSnapshot { .. } => "createSnapshot",
            ClientRequest::DeleteSnapshot { .. } => "deleteSnapshot",
            ClientRequest::GetSnapshotListing => "getSnapshotListing",
            ClientRequest::GetSnapshotDiffReport { .. } => "getSnapshotDiffReport",
            ClientRequest::RenewLease => "renewLease",
            ClientRequest::GetDelegationToken { .. } => "getDelegationToken",
            ClientRequest::RenewDelegationToken { .. } => "renewDelegationToken",
            ClientRequest::Msync => "msync",
            ClientRequest::GetHaServiceState => "getHAServiceState",
        }
    }

    fn request_bytes(_request: &ClientRequest) -> u32 {
        REQUEST_BYTES
    }

    fn response_bytes(response: &ClientResponse) -> u32 {
        match response {
            ClientResponse::Done(_) | ClientResponse::State(_) => RESPONSE_BYTES,
            ClientResponse::FileInfo(status) => {
                RESPONSE_BYTES + if status.is_some() { STATUS_BYTES } else { 0 }
            }
            ClientResponse::Listing { entries, .. } => {
                let count = u32::try_from(entries.len()).unwrap_or(u32::MAX);
                RESPONSE_BYTES.saturating_add(STATUS_BYTES.saturating_mul(count))
            }
            ClientResponse::Difference(changed) => {
                let count = u32::try_from(changed.as_ref().map_or(0, Vec::len)).unwrap_or(u32::MAX);
                RESPONSE_BYTES.saturating_add(STATUS_BYTES.saturating_mul(count))
            }
            ClientResponse::GenerationStamp(_) | ClientResponse::TokenExpiry(_) => RESPONSE_BYTES,
            ClientResponse::Located(_) => RESPONSE_BYTES + LOCATED_BYTES,
            ClientResponse::Locations(blocks) => {
                let count = u32::try_from(blocks.as_ref().map_or(0, Vec::len)).unwrap_or(u32::MAX);
                RESPONSE_BYTES.saturating_add(LOCATED_BYTES.saturating_mul(count))
            }
        }
    }
}
