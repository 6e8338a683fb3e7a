//! ClientNamenode: what clients ask a NameNode.
//!
//! Here: the calls of clients, and which of them may be repeated.
//! Never here: who answers; the data (`data_transfer`).
//! Modelled on: Hadoop `hdfs/protocol/ClientProtocol.java` and its annotations.

use super::data_transfer::{Allocated, BlockId, Nodes};
pub use super::datanode_protocol::LocatedBlock;
use super::ha_service::ServiceState;
use crate::clients::hadoop_ipc::{RemoteException, RpcInterface};
use crate::clients::retry::{Failure, MethodClass, Observed};
use crate::history::ContentHash;

/// `ClientProtocol`, version 1.
#[derive(Clone, Copy, Debug)]
pub struct ClientNamenode;

/// A path of two levels, `/directory/name`. Numbers, so that no text travels.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct FilePath {
    /// Directory below the root.
    pub directory: u64,
    /// Name in that directory.
    pub name: u64,
}

/// What lies at a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileStatus {
    /// Whether it is a directory.
    pub directory: bool,
    /// What was written there, hashed.
    pub content: ContentHash,
}

/// Whether this end of a write shows that an active NameNode was reached: one in safe mode refuses
/// it, and is believed all the same. An observer answers reads whether or not anybody is active.
pub const fn is_from_an_active(result: &Result<ClientResponse, Failure>) -> bool {
    matches!(
        result,
        Ok(_) | Err(Failure::Remote(RemoteException::Retriable | RemoteException::Other(_)))
    )
}

/// Calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientRequest {
    /// Makes a directory, its parent too; success if it is there already.
    Mkdirs {
        /// Which.
        path: FilePath,
        /// Identity of the write, kept with the directory.
        content: ContentHash,
    },
    /// Makes an empty, closed file; fails if it is there already.
    Create {
        /// Which.
        path: FilePath,
        /// What it contains, hashed.
        content: ContentHash,
    },
    /// Removes a file or directory.
    Delete {
        /// Which.
        path: FilePath,
    },
    /// Puts a file into the trash: what a shell asks for with several calls.
    MoveToTrash {
        /// Which.
        path: FilePath,
    },
    /// Where may files of a directory be that were put there? The newest first.
    ListTrash {
        /// Of which directory.
        directory: u64,
    },
    /// Gives a file or directory another path; fails if that is taken.
    Rename {
        /// Which.
        from: FilePath,
        /// The new path.
        to: FilePath,
    },
    /// What lies at a path?
    GetFileInfo {
        /// Which.
        path: FilePath,
    },
    /// What lies in a directory? In order of names, at most [`LISTING_LIMIT`] at a time.
    GetListing {
        /// Which.
        directory: u64,
        /// Only names after this one.
        after: Option<u64>,
    },
    /// Makes an empty file that the caller holds open (`FSNamesystem.startFile`).
    StartFile {
        /// Which.
        path: FilePath,
        /// What it will contain, hashed.
        content: ContentHash,
    },
    /// Where do the next data go?
    AddBlock {
        /// Of which file.
        path: FilePath,
        /// The block before.
        previous: Option<BlockId>,
        /// How many copies it is to have; upstream keeps that with the file (`dfs.replication`).
        copies: u8,
        /// DataNodes that the caller does not reach.
        excluded: Nodes,
    },
    /// Another DataNode for a block that has lost some.
    GetAdditionalDatanode {
        /// Those that it has.
        existing: Nodes,
        /// Those that it must not get.
        excluded: Nodes,
    },
    /// A new generation stamp for a block that goes on without some of its DataNodes.
    UpdateBlockForPipeline {
        /// Of which file.
        path: FilePath,
    },
    /// The block goes on under that generation stamp.
    UpdatePipeline {
        /// Of which file.
        path: FilePath,
        /// The block, with the new stamp.
        block: Allocated,
        /// The DataNodes that still take it.
        nodes: Nodes,
    },
    /// None of its DataNodes takes the block.
    AbandonBlock {
        /// Of which file.
        path: FilePath,
        /// Which block.
        block: BlockId,
    },
    /// The caller is done: closes the file, once its last block has copies enough.
    Complete {
        /// Which.
        path: FilePath,
        /// Its last block, as the caller has written it.
        last: Allocated,
    },
    /// Where are the data of a file?
    GetBlockLocations {
        /// Which.
        path: FilePath,
        /// As it was in which snapshot; none: as it is.
        snapshot: Option<u64>,
    },
    /// From now on the blocks of a file are to have so many copies.
    SetReplication {
        /// Which.
        path: FilePath,
        /// How many.
        copies: u8,
    },
    /// Keeps the whole tree as it is now.
    CreateSnapshot {
        /// Under which name.
        snapshot: u64,
    },
    /// Forgets that.
    DeleteSnapshot {
        /// Which.
        snapshot: u64,
    },
    /// Which snapshots are there? The oldest first.
    GetSnapshotListing,
    /// What has changed?
    GetSnapshotDiffReport {
        /// Since which snapshot; none: since there was nothing.
        from: Option<u64>,
        /// Up to which; none: up to now.
        to: Option<u64>,
    },
    /// The caller is still there, and writes to the files that it holds open.
    RenewLease,
    /// How far has the active NameNode come? The header of its answer tells.
    Msync,
    /// Active, standby or observer?
    GetHaServiceState,
}

/// Answers of a NameNode that executed the call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientResponse {
    /// To all writes: whether anything is now as asked (`delete` of nothing: false).
    Done(bool),
    /// To `GetFileInfo`; none: nothing lies there.
    FileInfo(Option<FileStatus>),
    /// To `GetListing`, `ListTrash` and `GetSnapshotListing`.
    Listing {
        /// Name and status; those of a directory in order of names.
        entries: Vec<(u64, FileStatus)>,
        /// Whether the directory has more.
        more: bool,
    },
    /// To `AddBlock`; to `GetAdditionalDatanode` with no more than the new DataNodes.
    Located(LocatedBlock),
    /// To `UpdateBlockForPipeline`.
    GenerationStamp(u64),
    /// To `GetBlockLocations`, in order; none: nothing lies there.
    Locations(Option<Vec<LocatedBlock>>),
    /// To `GetSnapshotDiffReport`: what lies where now, or nothing; none: a snapshot is missing.
    Difference(Option<Vec<(FilePath, Option<FileStatus>)>>),
    /// To `GetHaServiceState`.
    State(ServiceState),
}

/// Entries of one listing (`dfs.ls.limit`).
pub const LISTING_LIMIT: usize = 1_000;

/// Class name of the exception of a `Create` or `Rename` whose target is taken.
pub const FILE_ALREADY_EXISTS: &str = "FileAlreadyExistsException";
/// Class name of the exception of a call on a path that is not there.
pub const FILE_NOT_FOUND: &str = "FileNotFoundException";
/// Class name of the exception of a write outside startup safe mode that safe mode refuses.
pub const SAFE_MODE: &str = "SafeModeException";
/// Class name of the exception of a block that is asked for too early: the one before lacks copies.
pub const NOT_REPLICATED_YET: &str = "NotReplicatedYetException";
/// The exception of a block for which there is no DataNode.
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
            | ClientRequest::RenewLease => MethodClass::Idempotent,
            ClientRequest::Create { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::UpdatePipeline { .. }
            | ClientRequest::Delete { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::MoveToTrash { .. }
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

    /// Whether an observer answers it, in step with its caller (`@ReadOnly(isCoordinated = true)`).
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

/// Bytes of a request: headers, and a path of some 40 letters or two.
const REQUEST_BYTES: u32 = 200;
/// Bytes of an answer: headers and a flag.
const ANSWER_BYTES: u32 = 60;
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
            ClientRequest::Create { .. } | ClientRequest::StartFile { .. } => "create",
            ClientRequest::Delete { .. } => "delete",
            ClientRequest::MoveToTrash { .. } | ClientRequest::Rename { .. } => "rename2",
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
            ClientRequest::Msync => "msync",
            ClientRequest::GetHaServiceState => "getHAServiceState",
        }
    }

    fn request_bytes(_request: &ClientRequest) -> u32 {
        REQUEST_BYTES
    }

    fn response_bytes(response: &ClientResponse) -> u32 {
        match response {
            ClientResponse::Done(_) | ClientResponse::State(_) => ANSWER_BYTES,
            ClientResponse::FileInfo(status) => {
                ANSWER_BYTES + if status.is_some() { STATUS_BYTES } else { 0 }
            }
            ClientResponse::Listing { entries, .. } => {
                let count = u32::try_from(entries.len()).unwrap_or(u32::MAX);
                ANSWER_BYTES.saturating_add(STATUS_BYTES.saturating_mul(count))
            }
            ClientResponse::Difference(changed) => {
                let count = u32::try_from(changed.as_ref().map_or(0, Vec::len)).unwrap_or(u32::MAX);
                ANSWER_BYTES.saturating_add(STATUS_BYTES.saturating_mul(count))
            }
            ClientResponse::GenerationStamp(_) => ANSWER_BYTES,
            ClientResponse::Located(_) => ANSWER_BYTES + LOCATED_BYTES,
            ClientResponse::Locations(blocks) => {
                let count = u32::try_from(blocks.as_ref().map_or(0, Vec::len)).unwrap_or(u32::MAX);
                ANSWER_BYTES.saturating_add(LOCATED_BYTES.saturating_mul(count))
            }
        }
    }
}
