//! `ZKRMStateStore`.
//!
//! A new active gives only itself CREATE and DELETE on the root. Every write is a multi that also
//! creates and deletes a child of the root, so the writes of an older active fail. Reads do not.

use std::collections::VecDeque;

use hadr_core::engine::Ctx;
use hadr_core::mutation;
use hadr_zookeeper::acl::{Acl, Perms};
use hadr_zookeeper::api::{
    ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};

use super::entry::{EPOCH, FIRST_TOKEN, VERSION, keys_of};
use super::{Entry, Outcome, Records, StoreError, StoreOp};
use crate::curator::{Curator, CuratorEvent, create_empty, lineage};
use crate::events;

const APPLICATIONS: &str = "RMAppRoot";
const TOKENS: &str = "RMDelegationTokensRoot";
/// The application's data, its list of attempts and one attempt's data.
const READS_PER_APPLICATION: u64 = 3;

#[derive(Clone, Debug)]
enum Step {
    Ensure(ZnodePath),
    Claim,
    Read(u64),
    ReadOlder {
        remaining: u64,
    },
    List(ZnodePath),
    /// Checks whether the znode exists, to choose the write.
    Put {
        key: u64,
        data: ZnodeData,
        is_update: bool,
    },
    Remove(u64),
    Fenced(Option<ZkRequest>),
}

#[derive(Clone)]
pub(crate) struct ZkStore {
    root: String,
    application_bytes_max: u64,
    pub(crate) is_fenced: bool,
    steps: VecDeque<Step>,
    awaited: Option<u64>,
    records: Records,
    error: Option<StoreError>,
}

impl ZkStore {
    pub(crate) fn new(root: String, application_bytes_max: u64, is_fenced: bool) -> ZkStore {
        ZkStore {
            root,
            application_bytes_max,
            is_fenced,
            steps: VecDeque::new(),
            awaited: None,
            records: Records::default(),
            error: None,
        }
    }

    fn child(&self, name: &str) -> ZnodePath {
        format!("{}/{name}", self.root).into()
    }

    fn path(&self, key: u64) -> ZnodePath {
        self.child(&match key {
            EPOCH => "EpochNode".to_owned(),
            VERSION => "RMVersionNode".to_owned(),
            FIRST_TOKEN.. => format!("{TOKENS}/RMDelegationToken_{key}"),
            _ if key & 0xff == 0 => format!("{APPLICATIONS}/application_{key}"),
            _ => format!("{APPLICATIONS}/application_{}/appattempt_{key}", key & !0xff),
        })
    }

    pub(super) fn abort(&mut self, curator: &mut Curator) {
        curator.cancel(self.awaited.take());
    }

    fn begin(&mut self, op: StoreOp) {
        self.steps.clear();
        (self.records, self.error) = (Records::default(), None);
        match op {
            StoreOp::Load { older } => {
                let folders = [TOKENS, APPLICATIONS].map(|name| self.child(name));
                self.steps.extend(lineage(&self.root).map(|path| Step::Ensure(path.into())));
                // Before any read, or this active could miss a write of the previous one.
                self.steps.push_back(Step::Claim);
                self.steps.extend(folders.clone().map(Step::Ensure));
                self.steps.extend([Step::Ensure(self.path(VERSION)), Step::Read(EPOCH)]);
                self.steps.extend(folders.map(Step::List));
                let remaining = older * READS_PER_APPLICATION;
                self.steps.extend((older != 0).then_some(Step::ReadOlder { remaining }));
            }
            StoreOp::Put { entry, kib } => {
                let data = ZnodeData { word: entry.word(), bytes: u32::from(kib) << 10 };
                // Attempts and updates are not checked (YARN-11741).
                let is_checked = matches!(entry, Entry::Application { end: None, .. });
                if is_checked && self.application_bytes_max < data.bytes.into() {
                    self.error = Some(StoreError::TooLarge);
                }
                self.steps.push_back(Step::Put {
                    key: entry.key(),
                    data,
                    is_update: entry.is_update(),
                });
            }
            StoreOp::Remove(last) => self.steps.extend(keys_of(last).map(Step::Remove)),
            StoreOp::Verify => self.steps.push_back(Step::Fenced(None)),
        }
    }

    pub(super) fn poll(
        &mut self,
        new: Option<StoreOp>,
        curator: &mut Curator,
        ctx: &mut Ctx<'_>,
    ) -> Option<Outcome> {
        if let Some(op) = new {
            self.begin(op);
        }

        if self.awaited.is_some() || self.error.is_some() {
            return self.error.map(Err);
        }
        let Some(step) = self.steps.front() else {
            return Some(Ok(std::mem::take(&mut self.records)));
        };

        let request = match step {
            Step::Ensure(path) => create_empty(path),
            Step::Claim if !self.is_fenced => {
                ZkRequest::SetAcl { path: self.root.as_str().into(), acl: Acl::OPEN }
            }
            Step::Claim => {
                // ADMIN stays shared, so that the next active can take over in turn.
                let shared = Perms::READ.union(Perms::WRITE).union(Perms::ADMIN);
                let exclusive = Perms::CREATE.union(Perms::DELETE);
                let acl = Acl::new(curator.identity, exclusive, shared);
                ZkRequest::SetAcl { path: self.root.as_str().into(), acl }
            }
            Step::Read(key) => ZkRequest::GetData { path: self.path(*key), watch: false },
            Step::ReadOlder { .. } => ZkRequest::GetData { path: self.path(VERSION), watch: false },
            Step::List(path) => ZkRequest::GetChildren { path: path.clone(), watch: false },
            Step::Put { key, .. } | Step::Remove(key) => {
                ZkRequest::Exists { path: self.path(*key), watch: false }
            }
            Step::Fenced(Some(write)) if mutation!("yarn/no-fencing-lock") => write.clone(),
            Step::Fenced(write) => {
                // The ACL of the root does not cover deeper znodes. The lock is a child of the
                // root, and a multi fails as a whole.
                let path = self.child("RM_ZK_FENCING_LOCK");
                let (lock, unlock) =
                    (create_empty(&path), ZkRequest::Delete { path, version: None });
                ZkRequest::Multi([lock].into_iter().chain(write.clone()).chain([unlock]).collect())
            }
        };
        self.awaited = Some(curator.request(request, ctx));
        None
    }

    pub(crate) fn on_event(&mut self, event: CuratorEvent, ctx: &mut Ctx<'_>) {
        if let CuratorEvent::Reply(id, result) = event
            && self.awaited.take_if(|awaited| *awaited == id).is_some()
            && let Some(step) = self.steps.pop_front()
        {
            self.on_reply(step, result, ctx);
        }
    }

    fn on_reply(&mut self, step: Step, result: ZkResult, ctx: &mut Ctx<'_>) {
        match (step, result) {
            (Step::Claim, Ok(_)) => ctx.tracepoint(events::STORE_CLAIMED.tracepoint()),
            (Step::Read(key), Ok(ZkAnswer::Data(data, _))) => self.on_read(key, data.word),
            (Step::Read(EPOCH), Err(ZkError::NoNode)) => self.on_read(EPOCH, 0),
            (Step::ReadOlder { remaining: remaining @ 2.. }, Ok(_))
                if self.records.older(remaining) != 0 =>
            {
                self.steps.push_front(Step::ReadOlder { remaining: remaining - 1 })
            }
            (Step::List(_), Ok(ZkAnswer::Children(names, _))) => {
                let keys = names.iter().filter_map(|name| name.rsplit_once('_')?.1.parse().ok());
                self.steps.extend(keys.map(Step::Read));
            }
            (Step::Put { key, data, .. }, Err(ZkError::NoNode)) => self.write(ZkRequest::Create {
                path: self.path(key),
                data,
                mode: ZnodeMode::PERSISTENT,
            }),
            (Step::Put { key, data, is_update: true }, Ok(_)) => {
                self.write(ZkRequest::SetData { path: self.path(key), data, version: None })
            }
            (Step::Remove(key), Ok(_)) => {
                self.write(ZkRequest::Delete { path: self.path(key), version: None })
            }
            (Step::Ensure(_), Err(ZkError::NodeExists))
            | (Step::Remove(_), Err(ZkError::NoNode))
            | (_, Ok(_)) => {}
            (_, Err(ZkError::NoAuth)) => {
                ctx.log_error("KeeperException: NoAuth");
                self.error = Some(StoreError::Fenced);
            }
            // As upstream, this includes a retried write whose first attempt had succeeded.
            (_, Err(error)) => {
                ctx.log_error(format_args!("KeeperException: {error:?}"));
                self.error = Some(StoreError::Io);
            }
        }
    }

    fn write(&mut self, request: ZkRequest) {
        self.steps.push_front(Step::Fenced(Some(request)));
    }

    fn on_read(&mut self, key: u64, word: u64) {
        self.records.0.insert(key, word);
        if key == EPOCH {
            // `getAndIncrementEpoch`: stored before use, so no two actives get the same epoch.
            let data =
                ZnodeData { word: mutation!("yarn/no-epoch-increment", word + 1, word), bytes: 8 };
            self.steps.push_front(Step::Put { key, data, is_update: true });
        } else if key < FIRST_TOKEN && key & 0xff == 0 {
            self.steps.push_front(Step::List(self.path(key)));
        }
    }
}
