//! Shared: a statestored's list outlives it in ZooKeeper, and a lease says who may use it.
//!
//! Here: the lease, what is written beside the list, what a new holder reads.
//! Never here: what the list is for.
//! Modelled on: no release of Impala does this. It is the active and standby with shared storage
//! that operators have drawn: one name, one state, one who may write.
//! Left out: a token by which subscribers could tell an old holder from the new one.

use std::collections::VecDeque;

use crate::clients::zookeeper::wire::{WatchKind, ZkAnswer, ZkError, ZkResult};
use crate::clients::zookeeper::wire::{ZnodeData, ZnodeMode, ZnodePath};
use crate::clients::zookeeper::{RequestId, ZkClientLib, ZkEvent, ZkOptions};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::mutation;

use super::super::api::ActiveCatalogd;

const ROOT: &str = "/impala-statestore";
const LOCK: &str = "/impala-statestore/lock";
const CATALOGD: &str = "/impala-statestore/catalogd";
const LIST: &str = "/impala-statestore/subscribers";

/// How many bytes a subscriber's address and topics take.
const BYTES: u32 = 200;

/// A subscriber, as it is written down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Kept {
    pub process: ProcessId,
    pub is_catalogd: bool,
    pub is_member: bool,
}

impl Kept {
    fn word(self) -> u64 {
        let flags = u64::from(self.is_catalogd) << 32 | u64::from(self.is_member) << 33;
        flags | u64::from(self.process.0)
    }

    #[expect(clippy::cast_possible_truncation, reason = "the lower half is the process")]
    const fn of(word: u64) -> Kept {
        let process = ProcessId(word as u32);
        Kept { process, is_catalogd: word >> 32 & 1 == 1, is_member: word >> 33 & 1 == 1 }
    }
}

/// What lies in ZooKeeper.
#[derive(Clone, Debug, Default)]
pub(super) struct State {
    /// By registration.
    pub subscribers: OrdMap<u64, Kept>,
    pub catalogd: Option<ActiveCatalogd>,
}

/// What a statestored is told.
#[derive(Clone, Debug)]
pub(super) enum Told {
    /// It has the lease, and this is the list.
    Serve(State),
    /// It still has the lease, after it could not be sure of it.
    Resume,
    /// It may have lost the lease, or another has it.
    StandBy,
}

#[derive(Clone, Debug)]
enum Stage {
    /// Somebody else has the lease, or ZooKeeper cannot be asked.
    Waits,
    Locks(RequestId),
    Looks(RequestId),
    Lists(RequestId),
    /// Some answers are missing; none: the catalogd's.
    Reads(OrdMap<RequestId, Option<u64>>),
    Holds,
}

/// The lease, and the way to the list.
#[derive(Clone, Debug)]
pub(super) struct Shared {
    options: ZkOptions,
    /// The name under which subscribers find whoever has the lease.
    pub address: ProcessId,
    zookeeper: ZkClientLib,
    stage: Stage,
    state: State,
    told: VecDeque<Told>,
}

fn path(registration: u64) -> ZnodePath {
    format!("{LIST}/{registration:010}").into()
}

impl Shared {
    pub(super) fn new(options: ZkOptions, address: ProcessId) -> Shared {
        let zookeeper = ZkClientLib::new(options.clone());
        let (stage, state, told) = (Stage::Waits, State::default(), VecDeque::new());
        Shared { options, address, zookeeper, stage, state, told }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.zookeeper.start(ctx);
    }

    /// A subscriber is registered, is a member from now on, or (none) is gone.
    pub(super) fn keep(&mut self, registration: u64, kept: Option<Kept>, ctx: &mut Ctx<'_>) {
        let path = path(registration);
        let data = |kept: Kept| ZnodeData { word: kept.word(), bytes: BYTES };
        let known = match kept {
            Some(kept) => self.state.subscribers.insert(registration, kept),
            None => self.state.subscribers.remove(&registration),
        };
        match (known, kept) {
            (None, Some(kept)) => {
                self.zookeeper.create(&path, data(kept), ZnodeMode::PERSISTENT, ctx);
            }
            (Some(known), Some(kept)) if known != kept => {
                self.zookeeper.set_data(&path, data(kept), None, ctx);
            }
            (Some(_), None) => {
                self.zookeeper.delete(&path, None, ctx);
            }
            (Some(_), Some(_)) | (None, None) => {}
        }
    }

    /// Another catalogd is active.
    pub(super) fn keep_catalogd(&mut self, catalogd: Option<ActiveCatalogd>, ctx: &mut Ctx<'_>) {
        if let Some((process, version)) = catalogd.filter(|_| catalogd != self.state.catalogd) {
            self.state.catalogd = catalogd;
            let data = ZnodeData { word: version << 32 | u64::from(process.0), bytes: BYTES };
            self.zookeeper.set_data(&CATALOGD.into(), data, None, ctx);
        }
    }

    fn lock(&mut self, ctx: &mut Ctx<'_>) {
        let data = ZnodeData { word: u64::from(ctx.me().0), bytes: BYTES };
        let id = self.zookeeper.create(&LOCK.into(), data, ZnodeMode::EPHEMERAL, ctx);
        self.stage = Stage::Locks(id);
    }

    /// What the statestored has to hear, one after the other.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<Told> {
        while let Some(event) = self.zookeeper.poll() {
            self.on_event(event, ctx);
        }
        self.told.pop_front()
    }

    fn on_event(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        match event {
            ZkEvent::SyncConnected if matches!(self.stage, Stage::Holds) => {
                self.told.push_back(Told::Resume);
            }
            ZkEvent::SyncConnected => {
                for parent in [ROOT, LIST, CATALOGD] {
                    let data = ZnodeData::default();
                    self.zookeeper.create(&parent.into(), data, ZnodeMode::PERSISTENT, ctx);
                }
                self.lock(ctx);
            }
            ZkEvent::Disconnected => {
                if matches!(self.stage, Stage::Holds) {
                    self.told.push_back(Told::StandBy);
                }
            }
            ZkEvent::Expired | ZkEvent::Closed => {
                self.stage = Stage::Waits;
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
            (Stage::Locks(asked), Ok(_)) if *asked == id => self.list(ctx),
            (Stage::Locks(asked), Err(ZkError::NodeExists)) if *asked == id => {
                self.stage = Stage::Looks(self.zookeeper.exists(&LOCK.into(), true, ctx));
            }
            // Its own: the answer to an earlier attempt was lost.
            (Stage::Looks(asked), Ok(ZkAnswer::Stat(stat)))
                if *asked == id && stat.ephemeral_owner == self.zookeeper.session() =>
            {
                self.list(ctx);
            }
            (Stage::Looks(asked), Ok(_)) if *asked == id => self.told.push_back(Told::StandBy),
            (Stage::Looks(asked), Err(ZkError::NoNode)) if *asked == id => self.lock(ctx),
            (Stage::Lists(asked), Ok(ZkAnswer::Children(names, _))) if *asked == id => {
                let mut open = OrdMap::new();
                open.insert(self.zookeeper.get_data(&CATALOGD.into(), false, ctx), None);
                for registration in names.iter().filter_map(|name| name.parse().ok()) {
                    let id = self.zookeeper.get_data(&path(registration), false, ctx);
                    open.insert(id, Some(registration));
                }
                (self.stage, self.state) = (Stage::Reads(open), State::default());
            }
            (Stage::Reads(open), Ok(ZkAnswer::Data(data, _))) => {
                match open.remove(&id) {
                    Some(Some(registration)) => {
                        self.state.subscribers.insert(registration, Kept::of(data.word));
                    }
                    Some(None) if data.word != 0 => {
                        let process = Kept::of(data.word).process;
                        self.state.catalogd = Some((process, data.word >> 32));
                    }
                    Some(None) | None => {}
                }
                if open.is_empty() {
                    self.stage = Stage::Holds;
                    self.told.push_back(Told::Serve(self.state.clone()));
                }
            }
            // Of a write, or lost with the connection: all begins anew with the next one.
            _ => {}
        }
    }

    fn list(&mut self, ctx: &mut Ctx<'_>) {
        self.stage = Stage::Lists(self.zookeeper.get_children(&LIST.into(), false, ctx));
    }

    /// `false`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.zookeeper.on_connection(conn, event, ctx)
    }

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        self.zookeeper.on_timer(tag, ctx)
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.zookeeper.tag_name(tag)
    }
}
