//! Stores a statestored's state in ZooKeeper, with a lease that selects the active instance.
//!
//! This active/standby design with shared storage is an alternative that no Impala release has.
//! There is no fencing token by which subscribers could reject a former holder.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::mutation;
use hadr_zookeeper::client_lib::wire::{
    WatchKind, ZkAnswer, ZkError, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

use super::super::api::ActiveCatalogd;

const ROOT: &str = "/impala-statestore";
const LOCK: &str = "/impala-statestore/lock";
const CATALOGD: &str = "/impala-statestore/catalogd";
const LIST: &str = "/impala-statestore/subscribers";

/// The size of a subscriber's address and topics.
const BYTES: u32 = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct StoredSubscriber {
    pub process: ProcessId,
    pub is_catalogd: bool,
    pub is_member: bool,
}

impl StoredSubscriber {
    fn encode(self) -> u64 {
        let flags = u64::from(self.is_catalogd) << 32 | u64::from(self.is_member) << 33;
        flags | u64::from(self.process.0)
    }

    #[expect(clippy::cast_possible_truncation, reason = "the lower half is the process")]
    const fn decode(word: u64) -> StoredSubscriber {
        let process = ProcessId(word as u32);
        StoredSubscriber {
            process,
            is_catalogd: word >> 32 & 1 == 1,
            is_member: word >> 33 & 1 == 1,
        }
    }
}

/// The state stored in ZooKeeper.
#[derive(Clone, Debug, Default)]
pub(super) struct State {
    /// By registration.
    pub subscribers: OrdMap<u64, StoredSubscriber>,
    pub catalogd: Option<ActiveCatalogd>,
}

#[derive(Clone, Debug)]
pub(super) enum LeaseEvent {
    /// The lease was acquired and this state loaded.
    Serve(State),
    /// The session reconnected and still holds the lease.
    Resume,
    /// The lease may be lost, or another statestored holds it.
    StandBy,
}

#[derive(Clone, Debug)]
enum Stage {
    /// Another statestored holds the lease, or ZooKeeper is unreachable.
    Waiting,
    Locking(RequestId),
    CheckingOwner(RequestId),
    Listing(RequestId),
    /// Outstanding reads and their registrations. `None` is the catalogd's znode.
    Reading(OrdMap<RequestId, Option<u64>>),
    Holding,
}

/// The client for the lease and the shared state.
#[derive(Clone, Debug)]
pub(super) struct Shared {
    options: ZkOptions,
    /// The address at which subscribers reach the lease holder.
    pub address: ProcessId,
    zookeeper: ZkClientLib,
    stage: Stage,
    state: State,
    events: VecDeque<LeaseEvent>,
}

fn path(registration: u64) -> ZnodePath {
    format!("{LIST}/{registration:010}").into()
}

impl Shared {
    pub(super) fn new(options: ZkOptions, address: ProcessId) -> Shared {
        let zookeeper = ZkClientLib::new(options.clone());
        let (stage, state, events) = (Stage::Waiting, State::default(), VecDeque::new());
        Shared { options, address, zookeeper, stage, state, events }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.zookeeper.start(ctx);
    }

    /// Creates or updates a subscriber's znode, or deletes it for `None`.
    pub(super) fn store_subscriber(
        &mut self,
        registration: u64,
        stored: Option<StoredSubscriber>,
        ctx: &mut Ctx<'_>,
    ) {
        let path = path(registration);
        let data = |stored: StoredSubscriber| ZnodeData { word: stored.encode(), bytes: BYTES };
        let known = match stored {
            Some(stored) => self.state.subscribers.insert(registration, stored),
            None => self.state.subscribers.remove(&registration),
        };
        match (known, stored) {
            (None, Some(stored)) => {
                self.zookeeper.create(&path, data(stored), ZnodeMode::PERSISTENT, ctx);
            }
            (Some(known), Some(stored)) if known != stored => {
                self.zookeeper.set_data(&path, data(stored), None, ctx);
            }
            (Some(_), None) => {
                self.zookeeper.delete(&path, None, ctx);
            }
            (Some(_), Some(_)) | (None, None) => {}
        }
    }

    /// Stores the active catalogd if it has changed.
    pub(super) fn store_catalogd(&mut self, catalogd: Option<ActiveCatalogd>, ctx: &mut Ctx<'_>) {
        if let Some((process, version)) = catalogd.filter(|_| catalogd != self.state.catalogd) {
            self.state.catalogd = catalogd;
            let data = ZnodeData { word: version << 32 | u64::from(process.0), bytes: BYTES };
            self.zookeeper.set_data(&CATALOGD.into(), data, None, ctx);
        }
    }

    fn lock(&mut self, ctx: &mut Ctx<'_>) {
        let data = ZnodeData { word: u64::from(ctx.me().0), bytes: BYTES };
        let id = self.zookeeper.create(&LOCK.into(), data, ZnodeMode::EPHEMERAL, ctx);
        self.stage = Stage::Locking(id);
    }

    /// Takes the next lease event.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<LeaseEvent> {
        while let Some(event) = self.zookeeper.poll() {
            self.on_event(event, ctx);
        }
        self.events.pop_front()
    }

    fn on_event(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        match event {
            ZkEvent::SyncConnected if matches!(self.stage, Stage::Holding) => {
                self.events.push_back(LeaseEvent::Resume);
            }
            ZkEvent::SyncConnected => {
                for parent in [ROOT, LIST, CATALOGD] {
                    let data = ZnodeData::default();
                    self.zookeeper.create(&parent.into(), data, ZnodeMode::PERSISTENT, ctx);
                }
                self.lock(ctx);
            }
            ZkEvent::Disconnected => {
                if matches!(self.stage, Stage::Holding) {
                    self.events.push_back(LeaseEvent::StandBy);
                }
            }
            ZkEvent::Expired | ZkEvent::Closed => {
                self.stage = Stage::Waiting;
                self.zookeeper = ZkClientLib::new(self.options.clone());
                self.zookeeper.start(ctx);
            }
            ZkEvent::Reply { id, result } => self.on_reply(id, result, ctx),
            ZkEvent::Watch { kind, .. } => {
                if mutation!("impala/no-lease-takeover", kind == WatchKind::Deleted, false) {
                    self.lock(ctx);
                }
            }
        }
    }

    fn on_reply(&mut self, id: RequestId, result: ZkResult, ctx: &mut Ctx<'_>) {
        match (&mut self.stage, result) {
            (Stage::Locking(expected), Ok(_)) if *expected == id => self.list(ctx),
            (Stage::Locking(expected), Err(ZkError::NodeExists)) if *expected == id => {
                self.stage = Stage::CheckingOwner(self.zookeeper.exists(&LOCK.into(), true, ctx));
            }
            // This session owns the lock: the reply to an earlier attempt was lost.
            (Stage::CheckingOwner(expected), Ok(ZkAnswer::Stat(stat)))
                if *expected == id && stat.ephemeral_owner == self.zookeeper.session() =>
            {
                self.list(ctx);
            }
            (Stage::CheckingOwner(expected), Ok(_)) if *expected == id => {
                self.events.push_back(LeaseEvent::StandBy)
            }
            (Stage::CheckingOwner(expected), Err(ZkError::NoNode)) if *expected == id => {
                self.lock(ctx)
            }
            (Stage::Listing(expected), Ok(ZkAnswer::Children(names, _))) if *expected == id => {
                let mut pending = OrdMap::new();
                pending.insert(self.zookeeper.get_data(&CATALOGD.into(), false, ctx), None);
                for registration in names.iter().filter_map(|name| name.parse().ok()) {
                    let id = self.zookeeper.get_data(&path(registration), false, ctx);
                    pending.insert(id, Some(registration));
                }
                (self.stage, self.state) = (Stage::Reading(pending), State::default());
            }
            (Stage::Reading(pending), Ok(ZkAnswer::Data(data, _))) => {
                match pending.remove(&id) {
                    Some(Some(registration)) => {
                        self.state
                            .subscribers
                            .insert(registration, StoredSubscriber::decode(data.word));
                    }
                    Some(None) if data.word != 0 => {
                        let process = StoredSubscriber::decode(data.word).process;
                        self.state.catalogd = Some((process, data.word >> 32));
                    }
                    Some(None) | None => {}
                }
                if pending.is_empty() {
                    self.stage = Stage::Holding;
                    self.events.push_back(LeaseEvent::Serve(self.state.clone()));
                }
            }
            // Ignore replies to writes and connection losses. Reconnecting restarts the sequence.
            _ => {}
        }
    }

    fn list(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Listing(self.zookeeper.get_children(&LIST.into(), false, ctx));
    }

    /// Returns `false` for an unrelated connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.zookeeper.on_connection(conn, event, ctx)
    }

    /// Returns `false` for an unrelated timer.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        self.zookeeper.on_timer(tag, ctx)
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.zookeeper.tag_name(tag)
    }
}
