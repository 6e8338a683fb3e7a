//! Executes one HDFS call as a sequence of etcd requests, with optimistic concurrency control.
//!
//! Every request may be repeated or delayed. A write's transaction creates the call's record, so
//! only one of its attempts commits. Refusals are recorded too: otherwise a delayed `create` could
//! take effect after its retry was refused and the file was deleted.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::rpc::hadoop_ipc::RemoteException;
use hadr_etcd::api::{Key, KeyValue, Request, Response, Txn, Value};
use hadr_hdfs::api::client_namenode::{
    ClientRequest, ClientResponse, FilePath, FileStatus, LISTING_LIMIT,
};
use hadr_hdfs::api::ha_service::ServiceState;

use super::rules::Rules;
use super::schema::{CallResult, DirectoryId, Root, WriteResult, decode_inode, encode_inode};

pub(super) const UNSUPPORTED: RemoteException = RemoteException::Other(
    "UnsupportedOperationException: a stateless NameNode has no blocks, leases, snapshots or trash",
);

/// What a NameNode's operations share.
#[derive(Clone, Debug)]
pub(super) struct Namespace {
    root: Root,
    rules: Rules,
    /// A cache, which stays valid because no call deletes or renames a top-level directory.
    directories: OrdMap<u64, DirectoryId>,
}

impl Namespace {
    pub(super) fn new(root: Root, rules: Rules) -> Namespace {
        Namespace { root, rules, directories: OrdMap::new() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    /// Repeat this request until etcd responds.
    Send(Request),
    /// A write also has the revision at which it was executed.
    Reply(CallResult, Option<u64>),
}

#[derive(Clone, Copy, Debug)]
enum Kind {
    Stat,
    /// Starts at the name in the path.
    List,
    Write(Write),
}

#[derive(Clone, Copy, Debug)]
enum Write {
    Add(FileStatus),
    Delete,
    Rename,
}

#[derive(Clone, Debug)]
pub(super) struct Operation {
    kind: Kind,
    /// The source, and then the destination of a rename.
    paths: Vec<FilePath>,
    record: Key,
    /// The parents of the paths that have been resolved so far.
    parents: Vec<DirectoryId>,
    /// The result if the transaction in flight commits.
    planned: WriteResult,
}

fn find(items: &[KeyValue], key: Key) -> Option<&KeyValue> {
    items.iter().find(|item| item.key == key)
}

fn revision_of(items: &[KeyValue], key: Key) -> u64 {
    find(items, key).map_or(0, |item| item.mod_revision)
}

impl Operation {
    /// Returns the response instead if the call needs no store.
    pub(super) fn new(request: ClientRequest, record: Key) -> Result<Operation, CallResult> {
        let add =
            |directory, content| Kind::Write(Write::Add(FileStatus::closed(directory, content)));
        let (kind, paths) = match request {
            ClientRequest::Mkdirs { path, content } => (add(true, content), vec![path]),
            ClientRequest::Create { path, content } => (add(false, content), vec![path]),
            ClientRequest::Delete { path } => (Kind::Write(Write::Delete), vec![path]),
            ClientRequest::Rename { from, to } => (Kind::Write(Write::Rename), vec![from, to]),
            ClientRequest::GetFileInfo { path } => (Kind::Stat, vec![path]),
            ClientRequest::GetListing { directory, after } => {
                let Some(name) = after.map_or(Some(0), |name| name.checked_add(1)) else {
                    return Err(Ok(ClientResponse::Listing { entries: Vec::new(), more: false }));
                };
                (Kind::List, vec![FilePath { directory, name }])
            }
            // Every read is linearizable already.
            ClientRequest::Msync => return Err(Ok(ClientResponse::Done(true))),
            ClientRequest::GetHaServiceState => {
                return Err(Ok(ClientResponse::State(ServiceState::Active)));
            }
            ClientRequest::MoveToTrash { .. }
            | ClientRequest::ListTrash { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::AddBlock { .. }
            | ClientRequest::GetAdditionalDatanode { .. }
            | ClientRequest::UpdateBlockForPipeline { .. }
            | ClientRequest::UpdatePipeline { .. }
            | ClientRequest::AbandonBlock { .. }
            | ClientRequest::Complete { .. }
            | ClientRequest::GetBlockLocations { .. }
            | ClientRequest::SetReplication { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::GetSnapshotListing
            | ClientRequest::GetSnapshotDiffReport { .. }
            | ClientRequest::CreateStream { .. }
            | ClientRequest::Append { .. }
            | ClientRequest::Fsync { .. }
            | ClientRequest::RecoverLease { .. }
            | ClientRequest::RenameDirectory { .. }
            | ClientRequest::GetDelegationToken { .. }
            | ClientRequest::RenewDelegationToken { .. }
            | ClientRequest::RenewLease => return Err(Err(UNSUPPORTED)),
        };
        Ok(Operation { kind, paths, record, parents: Vec::new(), planned: WriteResult::Done })
    }

    /// Resolves the next parent directory or, when all are known, accesses the inodes.
    pub(super) fn begin(&mut self, namespace: &Namespace) -> Step {
        while let Some(path) = self.paths.get(self.parents.len()) {
            let key = namespace.root.entry(path.directory);
            match (namespace.directories.get(&path.directory), self.kind) {
                (Some(id), _) => self.parents.push(*id),
                (None, Kind::Write(Write::Add(status))) => {
                    let parent = encode_inode(FileStatus { directory: true, ..status });
                    return Step::Send(Request::compare_and_swap(key, 0, Some(parent)));
                }
                (None, _) => return Step::Send(Request::get(key)),
            }
        }
        match self.kind {
            _ if self.parents[0] == DirectoryId::MISSING => self.on_inodes(&[], namespace),
            // Assume that the name is free. Otherwise the failed comparison returns its inode.
            Kind::Write(Write::Add(_)) => self.on_inodes(&[], namespace),
            Kind::Stat | Kind::Write(_) => Step::Send(Request::get(self.key(0))),
            Kind::List => {
                let range = self.key(0)..=self.parents[0].entry(u64::MAX);
                Step::Send(Request::Page(range, LISTING_LIMIT + 1))
            }
        }
    }

    pub(super) fn on_response(&mut self, response: &Response, namespace: &mut Namespace) -> Step {
        let unresolved = self.paths.get(self.parents.len()).map(|path| path.directory);
        match (unresolved, response) {
            (Some(name), Response::Written(revision)) => self.on_parent(name, *revision, namespace),
            (Some(name), Response::Range { items, .. } | Response::Conflict(items)) => {
                self.on_parent(name, revision_of(items, namespace.root.entry(name)), namespace)
            }
            (None, Response::Range { items, .. }) => self.on_inodes(items, namespace),
            (None, Response::Written(revision)) => {
                Step::Reply(self.planned.response(), Some(*revision))
            }
            (None, Response::Conflict(items)) => self.on_conflict(items, namespace),
            (_, Response::Events(_) | Response::Healthy) => {
                unreachable!("operations send only reads and transactions")
            }
        }
    }

    fn key(&self, path: usize) -> Key {
        self.parents[path].entry(self.paths[path].name)
    }

    fn parent_revisions(&self, root: Root) -> impl Iterator<Item = (Key, u64)> {
        let parents = self.paths.iter().zip(&self.parents);
        parents.map(move |(path, id)| (root.entry(path.directory), id.0))
    }

    fn on_parent(&mut self, name: u64, revision: u64, namespace: &mut Namespace) -> Step {
        let id = DirectoryId(revision);
        if id != DirectoryId::MISSING {
            namespace.directories.insert(name, id);
        }
        self.parents.push(id);
        self.begin(namespace)
    }

    fn on_conflict(&mut self, items: &[KeyValue], namespace: &mut Namespace) -> Step {
        if let Some(KeyValue { value: Some(value), mod_revision, .. }) = find(items, self.record) {
            return Step::Reply(WriteResult::decode(value).response(), Some(*mod_revision));
        }
        if self.parent_revisions(namespace.root).all(|(key, id)| revision_of(items, key) == id) {
            return self.on_inodes(items, namespace);
        }
        // A missing parent was created meanwhile, or etcd was restored from a backup.
        namespace.directories.clear();
        self.parents.clear();
        self.begin(namespace)
    }

    fn on_inodes(&mut self, items: &[KeyValue], namespace: &Namespace) -> Step {
        let mut inodes =
            items.iter().filter_map(|item| Some((item.key.id, decode_inode(item.value.as_ref()?))));
        let response = match self.kind {
            Kind::Stat => ClientResponse::FileInfo(inodes.next().map(|(_, status)| status)),
            Kind::List => ClientResponse::Listing {
                entries: inodes.take(LISTING_LIMIT).collect(),
                more: LISTING_LIMIT < items.len(),
            },
            Kind::Write(write) => return self.commit(write, items, namespace),
        };
        Step::Reply(Ok(response), None)
    }

    /// Builds a transaction that succeeds only if the inodes are still as in `items`.
    fn commit(&mut self, write: Write, items: &[KeyValue], namespace: &Namespace) -> Step {
        let keys = (0..self.paths.len()).map(|path| self.key(path));
        let inodes = keys.map(|key| (key, revision_of(items, key)));
        let mut compare = Vec::from_iter(inodes.chain(self.parent_revisions(namespace.root)));
        let (result, mut writes) = match self.changes(write, items) {
            Ok(writes) => (WriteResult::Done, writes),
            Err(refusal) => (refusal, Vec::new()),
        };
        if namespace.rules.records_calls {
            compare.push((self.record, 0));
            writes.push((self.record, Some(result.encode())));
        }
        self.planned = result;
        Step::Send(Request::Txn(Arc::new(Txn { compare, writes })))
    }

    fn changes(
        &self,
        write: Write,
        items: &[KeyValue],
    ) -> Result<Vec<(Key, Option<Value>)>, WriteResult> {
        let inode = |path| find(items, self.key(path)).and_then(|item| item.value.clone());
        match (write, inode(0)) {
            (Write::Add(new), None) => Ok(vec![(self.key(0), Some(encode_inode(new)))]),
            (Write::Add(new), Some(old)) if new.directory && decode_inode(&old).directory => {
                Ok(Vec::new())
            }
            (Write::Add(_), Some(_)) => Err(WriteResult::AlreadyExists),
            (Write::Delete, None) => Err(WriteResult::NothingToDelete),
            (Write::Delete, Some(_)) => Ok(vec![(self.key(0), None)]),
            (Write::Rename, None) => Err(WriteResult::NotFound),
            (Write::Rename, _) if self.parents[1] == DirectoryId::MISSING => {
                Err(WriteResult::NotFound)
            }
            (Write::Rename, _) if inode(1).is_some() => Err(WriteResult::AlreadyExists),
            (Write::Rename, moved) => Ok(vec![(self.key(0), None), (self.key(1), moved)]),
        }
    }
}
