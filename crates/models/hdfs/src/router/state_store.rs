//! The state store through which routers share NameNode states: one znode per NameNode and router.
//!
//! Upstream: Hadoop `StateStoreZooKeeperImpl`, `ZKCuratorManager` (3.4.1). Like Curator, this waits
//! for a connection and repeats interrupted operations.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_zookeeper::api::{ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent};

use super::membership::{Registration, State};

const ROOT: &str = "/hdfs-federation";
const PARENT: &str = "/hdfs-federation/MembershipState";
const RECORD_BYTES: u32 = 600;
/// Indexed by discriminant.
const STATES: [State; 4] = [State::Active, State::Observer, State::Standby, State::Unavailable];

#[derive(Clone, Debug)]
enum Operation {
    CreateParent(&'static str),
    Create(Registration),
    Update(Registration),
    List,
    Get(ProcessId, String),
}

pub(super) enum StoreEvent {
    /// A registration of this NameNode has finished.
    Registered(ProcessId),
    /// All records, or `None` if the store refused to list them.
    Loaded(Option<Vec<Registration>>),
}

#[derive(Clone, Debug)]
pub(super) struct StateStore {
    /// `None` for a store in local files.
    pub(super) zookeeper: Option<ZkClientLib>,
    queued: Vec<Operation>,
    sent: OrdMap<RequestId, Operation>,
    /// The records loaded so far, or all those of a local store.
    records: Vec<Registration>,
    unread: usize,
}

impl Operation {
    fn request(&self, router: ProcessId) -> ZkRequest {
        let path = |record: &Registration| format!("{PARENT}/{}-{}", record.namenode.0, router.0);
        let data = |record: &Registration| ZnodeData {
            word: record.modified_ms << 2 | record.state as u64,
            bytes: RECORD_BYTES,
        };
        let mode = ZnodeMode::PERSISTENT;
        match self {
            Operation::CreateParent(path) => {
                ZkRequest::Create { path: (*path).into(), data: ZnodeData::default(), mode }
            }
            Operation::Create(record) => {
                ZkRequest::Create { path: path(record).into(), data: data(record), mode }
            }
            Operation::Update(record) => {
                ZkRequest::SetData { path: path(record).into(), data: data(record), version: None }
            }
            Operation::List => ZkRequest::GetChildren { path: PARENT.into(), watch: false },
            Operation::Get(_, path) => ZkRequest::GetData { path: (**path).into(), watch: false },
        }
    }
}

impl StateStore {
    pub(super) fn new(zookeeper: Option<ZkClientLib>) -> StateStore {
        let (queued, sent, records, unread) = Default::default();
        StateStore { zookeeper, queued, sent, records, unread }
    }

    pub(super) fn register(&mut self, record: Registration) {
        self.queued.push(Operation::Update(record));
    }

    pub(super) fn load(&mut self) {
        self.queued.push(Operation::List);
    }

    /// Sends the queued operations, and takes the next result.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<StoreEvent> {
        while let Some(zookeeper) = &mut self.zookeeper {
            if zookeeper.is_connected() {
                for operation in self.queued.drain(..) {
                    self.sent
                        .insert(zookeeper.request(operation.request(ctx.me()), ctx), operation);
                }
            }
            let event = zookeeper.poll()?;
            if event == ZkEvent::Expired {
                zookeeper.start(ctx);
            } else if let ZkEvent::Reply { id, result } = event
                && let Some(operation) = self.sent.remove(&id)
                && let Some(event) = self.on_reply(operation, result)
            {
                return Some(event);
            }
        }
        let Operation::Update(record) = self.queued.pop()? else {
            return Some(StoreEvent::Loaded(Some(self.records.clone())));
        };
        self.records.retain(|known| known.namenode != record.namenode);
        self.records.push(record);
        Some(StoreEvent::Registered(record.namenode))
    }

    fn on_reply(&mut self, operation: Operation, result: ZkResult) -> Option<StoreEvent> {
        match (operation, result) {
            (operation, Err(ZkError::ConnectionLoss | ZkError::SessionExpired)) => {
                self.queued.push(operation);
                return None;
            }
            (Operation::Update(record), Err(ZkError::NoNode)) => {
                self.queued.extend([ROOT, PARENT].map(Operation::CreateParent));
                self.queued.push(Operation::Create(record));
                return None;
            }
            (Operation::CreateParent(_), _) => return None,
            (Operation::Create(record) | Operation::Update(record), _) => {
                return Some(StoreEvent::Registered(record.namenode));
            }
            (Operation::List, Ok(ZkAnswer::Children(names, _))) => {
                for name in names {
                    let Some(Ok(id)) = name.split('-').next().map(str::parse) else { continue };
                    self.queued.push(Operation::Get(ProcessId(id), format!("{PARENT}/{name}")));
                    self.unread += 1;
                }
            }
            (Operation::List, Err(ZkError::NoNode)) => {}
            (Operation::List, _) => return Some(StoreEvent::Loaded(None)),
            (Operation::Get(namenode, _), result) => {
                self.unread -= 1;
                if let Ok(ZkAnswer::Data(ZnodeData { word, .. }, _)) = result {
                    let state = STATES[(word & 3) as usize];
                    self.records.push(Registration { namenode, state, modified_ms: word >> 2 });
                }
            }
        }
        (self.unread == 0).then(|| StoreEvent::Loaded(Some(std::mem::take(&mut self.records))))
    }
}
