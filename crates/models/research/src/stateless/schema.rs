//! The layout of a namespace in etcd.
//!
//! An inode's key is its parent's ID and its name. The ID of a top-level directory is the revision
//! that created it, so NameNodes need no shared counter.

use hadr_core::history::ContentHash;
use hadr_core::rpc::hadoop_ipc::{CallId, ClientId, RemoteException};
use hadr_etcd::api::{Key, Value};
use hadr_hdfs::api::client_namenode::{
    ClientResponse, FILE_ALREADY_EXISTS, FILE_NOT_FOUND, FileStatus,
};

const CALLS: u32 = 16;
const FIRST_ROOT: u32 = 17;
const FIRST_DIRECTORY: u32 = 1 << 24;

pub(super) type CallResult = Result<ClientResponse, RemoteException>;

/// The root directory of one of the nameservices that share a store.
#[derive(Clone, Copy, Debug)]
pub(super) struct Root(pub(super) u32);

impl Root {
    pub(super) const fn entry(self, name: u64) -> Key {
        Key { prefix: FIRST_ROOT + self.0, id: name }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct DirectoryId(pub(super) u64);

impl DirectoryId {
    /// Stands for a directory that does not exist. It never has entries.
    pub(super) const MISSING: DirectoryId = DirectoryId(0);

    pub(super) fn entry(self, name: u64) -> Key {
        let revision = u32::try_from(self.0).expect("a run has fewer than 2^32 revisions");
        Key { prefix: FIRST_DIRECTORY + revision, id: name }
    }
}

/// The key of a call's [`WriteResult`]. Client IDs are 64 random bits, so the sums are distinct.
pub(super) const fn call_record(client: ClientId, call: CallId) -> Key {
    Key { prefix: CALLS, id: client.0.wrapping_add(call.0 as u64) }
}

pub(super) fn encode_inode(status: FileStatus) -> Value {
    [status.directory.into(), status.hash().unwrap_or_default().0].into()
}

pub(super) fn decode_inode(value: &Value) -> FileStatus {
    FileStatus::closed(value[0] != 0, ContentHash(value[1]))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WriteResult {
    Done,
    NothingToDelete,
    AlreadyExists,
    NotFound,
}

impl WriteResult {
    pub(super) fn encode(self) -> Value {
        [self as u64].into()
    }

    pub(super) fn decode(value: &Value) -> WriteResult {
        [Self::Done, Self::NothingToDelete, Self::AlreadyExists, Self::NotFound]
            .into_iter()
            .find(|result| *result as u64 == value[0])
            .expect("only NameNodes write call records")
    }

    pub(super) const fn response(self) -> CallResult {
        match self {
            Self::Done => Ok(ClientResponse::Done(true)),
            Self::NothingToDelete => Ok(ClientResponse::Done(false)),
            Self::AlreadyExists => Err(RemoteException::Other(FILE_ALREADY_EXISTS)),
            Self::NotFound => Err(RemoteException::Other(FILE_NOT_FOUND)),
        }
    }
}
