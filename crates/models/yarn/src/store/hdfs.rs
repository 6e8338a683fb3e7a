//! `FileSystemRMStateStore` on HDFS. Nothing stops a deposed ResourceManager from writing.
//!
//! A record is written to `NAME.tmp` and renamed. An update passes through `NAME.new`, so that the
//! next load can complete it. Unlike upstream, all files are in one directory.

use std::collections::VecDeque;

use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::history::ContentHash;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::{CallId, RemoteException};
use hadr_core::rpc::retry::Failure;
use hadr_hdfs::api::client_namenode::{
    ClientRequest, ClientResponse, FILE_ALREADY_EXISTS, FILE_NOT_FOUND, FilePath,
};
use hadr_hdfs::streams::{DfsClient, Ended, Found};

use super::entry::{EPOCH, VERSION, keys_of};
use super::{Outcome, Records, StoreError, StoreOp};

const RETRY: u32 = 0x360;
/// The low two bits of a file name are its suffix.
const TMP: u64 = 1;
const NEW: u64 = 2;

#[derive(Clone, Copy, Debug)]
enum Step {
    Delete(u64),
    Write {
        name: u64,
        word: u64,
    },
    Rename {
        from: u64,
        to: u64,
    },
    List {
        after: Option<u64>,
    },
    Read {
        key: u64,
        word: u64,
        times: u64,
    },
    /// A read did not find the listed contents. Checks whether another writer replaced the file.
    Reopen {
        key: u64,
        word: u64,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Awaited {
    Call(CallId),
    Stream(u64),
    Retry(u64),
}

#[derive(Clone)]
pub(crate) struct HdfsStore {
    pub(crate) client: DfsClient,
    /// Without DataNodes, files have no blocks.
    has_datanodes: bool,
    directory: u64,
    retries_max: u64,
    retry_interval: SimDuration,
    retries: u64,
    steps: VecDeque<Step>,
    awaited: Option<Awaited>,
    serial: u64,
    older: u64,
    records: Records,
}

impl HdfsStore {
    pub(crate) fn new(
        (client, has_datanodes): (DfsClient, bool),
        directory: u64,
        retries_max: u64,
        retry_interval: SimDuration,
    ) -> HdfsStore {
        HdfsStore {
            client,
            has_datanodes,
            directory,
            retries_max,
            retry_interval,
            retries: 0,
            steps: VecDeque::new(),
            awaited: None,
            serial: 0,
            older: 0,
            records: Records::default(),
        }
    }

    pub(super) const fn abort(&mut self) {
        self.awaited = None;
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if tag.kind == RETRY {
            self.awaited.take_if(|awaited| *awaited == Awaited::Retry(tag.arg));
        } else {
            self.client.on_timer(tag, ctx);
        }
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        if tag.kind == RETRY { Some("state store retry delay") } else { self.client.tag_name(tag) }
    }

    fn begin(&mut self, op: StoreOp) {
        self.steps.clear();
        (self.records, self.retries) = (Records::default(), 0);
        match op {
            StoreOp::Load { older } => {
                self.older = older;
                self.steps.push_back(Step::List { after: None });
            }
            StoreOp::Put { entry, .. } => self.put(entry.key(), entry.word(), entry.is_update()),
            StoreOp::Remove(last) => {
                self.steps.extend(keys_of(last).map(|key| Step::Delete(key << 2)))
            }
            StoreOp::Verify => {}
        }
    }

    fn put(&mut self, key: u64, word: u64, is_update: bool) {
        let (name, to) = (key << 2 | TMP, key << 2 | if is_update { NEW } else { 0 });
        self.steps.extend([
            Step::Delete(name),
            Step::Write { name, word },
            Step::Rename { from: name, to },
        ]);
        if is_update {
            self.replace(key);
        }
    }

    fn replace(&mut self, key: u64) {
        self.steps
            .extend([Step::Delete(key << 2), Step::Rename { from: key << 2 | NEW, to: key << 2 }]);
    }

    pub(super) fn poll(&mut self, new: Option<StoreOp>, ctx: &mut Ctx<'_>) -> Option<Outcome> {
        if let Some(op) = new {
            self.begin(op);
        }
        loop {
            if self.awaited.is_none() {
                let Some(step) = self.steps.front().copied() else {
                    return Some(Ok(std::mem::take(&mut self.records)));
                };
                self.awaited = Some(self.start(step, ctx));
            }
            let is_rename = matches!(self.steps.front(), Some(Step::Rename { .. }));
            let (ended, response) = match self.client.ended(ctx)? {
                Ended::Stream(key, found) => (
                    Awaited::Stream(key),
                    (found == Found::Content).then_some(ClientResponse::Done(true)),
                ),
                // `FileSystem.rename` returns false in these cases, which the store ignores.
                Ended::Call(
                    call,
                    Err(Failure::Remote(RemoteException::Other(
                        FILE_ALREADY_EXISTS | FILE_NOT_FOUND,
                    ))),
                ) if is_rename => (Awaited::Call(call), Some(ClientResponse::Done(false))),
                Ended::Call(call, result) => (Awaited::Call(call), result.ok()),
            };
            if self.awaited.take_if(|awaited| *awaited == ended).is_none() {
                continue;
            }
            let response = match (self.steps.front().copied(), response) {
                (Some(Step::Read { key, word, times: 1 }), None) if self.has_datanodes => {
                    self.steps[0] = Step::Reopen { key, word };
                    continue;
                }
                (Some(Step::Reopen { key, word }), response) => {
                    let current = if let Some(ClientResponse::FileInfo(Some(file))) = response {
                        file.hash().unwrap_or_default().0
                    } else {
                        word
                    };
                    self.records.0.insert(key, current);
                    self.steps[0] = Step::Read { key, word: current, times: 1 };
                    if current != word {
                        continue;
                    }
                    None
                }
                (_, response) => response,
            };
            match response {
                Some(response) => self.on_response(response),
                None if self.retries < self.retries_max => self.retry(ctx),
                None => return Some(Err(StoreError::Io)),
            }
        }
    }

    fn retry(&mut self, ctx: &mut Ctx<'_>) {
        self.retries += 1;
        if let Some(&Step::Write { name, .. }) = self.steps.front() {
            self.steps.push_front(Step::Delete(name));
        }
        self.awaited = Some(Awaited::Retry(self.serial));
        ctx.arm(self.retry_interval, Tag::with(RETRY, self.serial));
    }

    fn start(&mut self, step: Step, ctx: &mut Ctx<'_>) -> Awaited {
        self.serial += 1;
        let directory = self.directory;
        let path = |name| FilePath { directory, name };
        let request = match step {
            Step::Write { name, word } if self.has_datanodes => {
                self.client.write(self.serial, (path(name), ContentHash(word)), ctx);
                return Awaited::Stream(self.serial);
            }
            Step::Read { key, word, .. } if self.has_datanodes => {
                self.client.read((self.serial, false), (path(key << 2), ContentHash(word)), ctx);
                return Awaited::Stream(self.serial);
            }
            Step::Write { name, word } => {
                ClientRequest::Create { path: path(name), content: ContentHash(word) }
            }
            Step::Read { key, .. } | Step::Reopen { key, .. } => {
                ClientRequest::GetFileInfo { path: path(key << 2) }
            }
            Step::Delete(name) => ClientRequest::Delete { path: path(name) },
            Step::Rename { from, to } => ClientRequest::Rename { from: path(from), to: path(to) },
            Step::List { after } => ClientRequest::GetListing { directory, after },
        };
        Awaited::Call(self.client.call(request, ctx))
    }

    fn on_response(&mut self, response: ClientResponse) {
        if let Some(Step::Read { key, word, times: times @ 2.. }) = self.steps.pop_front() {
            self.steps.push_front(Step::Read { key, word, times: times - 1 });
        }
        let ClientResponse::Listing { entries, more } = response else { return };

        // A `.tmp` file may be incomplete. A `.new` file is complete, and is the only copy if its
        // writer failed between the deletion and the rename.
        let is_complete =
            |name: u64| mutation!("yarn/ignore-interrupted-update", name & 3 != TMP, name & 3 == 0);
        for (name, status) in entries.iter().filter(|(name, _)| is_complete(*name)) {
            self.records.0.insert(name >> 2, status.hash().unwrap_or_default().0);
            if name & 3 == NEW {
                self.replace(name >> 2);
            }
        }
        if more {
            return self
                .steps
                .push_front(Step::List { after: entries.last().map(|entry| entry.0) });
        }

        self.steps.extend(self.records.0.iter().map(|(&key, &word)| Step::Read {
            key,
            word,
            times: 1,
        }));
        if !self.records.0.contains_key(&VERSION) {
            self.put(VERSION, 0, false);
        }
        self.put(EPOCH, self.records.epoch() + 1, true);
        let times = 2 * self.records.older(self.older); // One file each, and one per attempt.
        self.steps.extend((times != 0).then_some(Step::Read { key: VERSION, word: 0, times }));
    }
}
