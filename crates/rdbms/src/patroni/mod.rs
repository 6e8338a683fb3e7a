//! The Patroni controller of a PostgreSQL server, with ZooKeeper as its DCS.
//!
//! Follows Patroni 4 `ha.py` (`run_cycle`, `_process_multisync_replication`) and
//! `dcs/zookeeper.py`, with `use_pg_rewind` and one synchronous node. `primary_start_timeout` and
//! the REST API are not modelled; servers are queried directly. The watchdog kills the server and
//! releases the lock, whereas upstream resets the host and lets the session expire.

mod options;

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_zookeeper::client_lib::wire::{
    WatchKind, ZkAnswer, ZkError, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent};

pub(super) use self::options::PatroniOptions;
use super::api::{MYSQL_PORT, MySql, Packet, Reply, Statement, SyncStandbys};
use super::system::{DEMOTES, LOCKED};
use crate::protocol::patroni::{Action, ClusterState, Server, SyncState, decide, pick_standby};
use crate::protocol::standbys::Standby;

const CYCLE: u32 = 1;
const RETRY: u32 = 2;
const DCS_TIMEOUT: u32 = 3;
const STATUS_EXPIRED: u32 = 4;
const SYNC_CHECK: u32 = 5;
const UNHEALTHY: u32 = 6;
const ZOOKEEPER: u32 = 0x10;

/// `KazooRetry`: from 0.1 to 1 s.
const RETRY_PAUSE: SimDuration = SimDuration::from_millis(500);
/// `fetch_node_status`
const STATUS_TIMEOUT: SimDuration = SimDuration::from_secs(2);
/// How long a standby gets to become synchronous before the key names it.
const SYNC_PAUSE: SimDuration = SimDuration::from_secs(2);

/// `scope`: the parent paths of the cluster's keys.
const PARENTS: [&str; 2] = ["/service", "/service/database"];
const LEADER: &str = "/service/database/leader";
const SYNC: &str = "/service/database/sync";
const STATUS: &str = "/service/database/status";

/// The request that the current cycle is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Pending {
    Nothing,
    Key(&'static str, RequestId),
    Servers,
    Lock(RequestId),
    /// Clearing the standby in the sync key, which must finish before the server stops waiting for
    /// that standby.
    ClearSync(RequestId, Option<Standby>),
}

#[derive(Clone)]
pub(super) struct Patroni {
    options: Arc<PatroniOptions>,
    zk: ZkClientLib,
    pending: Pending,
    cycle_started: Monotonic,
    next: Timer,
    timeout: Timer,
    /// Something changed during the cycle, so the next one starts early.
    woken: bool,
    /// When the local server last responded or was found not running.
    last_response: Monotonic,
    /// Server connections, and whether each has completed its handshake.
    links: OrdMap<ProcessId, (Conn, bool)>,
    awaited: OrdSet<ProcessId>,
    servers: OrdMap<ProcessId, Server>,
    /// The source from which the local server is streaming.
    source: Option<ProcessId>,
    streaming: Vec<Standby>,
    leader: Option<Standby>,
    /// The last known holder of the lock.
    former: Option<Standby>,
    sync: SyncState,
    last: u64,
    /// The synchronous standby configured on the local server.
    sync_standby: Option<Standby>,
    /// A status query is checking whether that standby has caught up.
    is_checking_sync: bool,
}

fn encode_sync(sync: SyncState) -> u64 {
    let part = |standby: Option<Standby>| match standby {
        Some(standby) => u64::from(standby) + 1,
        None => 0,
    };
    part(sync.leader) << 32 | part(sync.standby)
}

fn decode_sync(word: u64) -> SyncState {
    let part = |part: u64| u32::try_from(part & u64::from(u32::MAX)).ok()?.checked_sub(1);
    SyncState { leader: part(word >> 32), standby: part(word) }
}

const fn data(word: u64) -> ZnodeData {
    ZnodeData { word, bytes: 100 }
}

impl Patroni {
    pub(super) fn new(options: PatroniOptions) -> Patroni {
        Patroni {
            zk: ZkClientLib::new(options.zookeeper.clone()),
            options: Arc::new(options),
            pending: Pending::Nothing,
            cycle_started: Monotonic::default(),
            next: Timer::NONE,
            timeout: Timer::NONE,
            woken: false,
            last_response: Monotonic::default(),
            links: OrdMap::new(),
            awaited: OrdSet::new(),
            servers: OrdMap::new(),
            source: None,
            streaming: Vec::new(),
            leader: None,
            former: None,
            sync: SyncState::default(),
            last: 0,
            sync_standby: None,
            is_checking_sync: false,
        }
    }

    fn me(&self) -> Standby {
        self.options.own.0
    }

    fn run_cycle(&mut self, ctx: &mut Ctx<'_>) {
        if self.pending != Pending::Nothing {
            self.woken = true;
            return;
        }
        ctx.cancel(self.next);
        (self.cycle_started, self.woken) = (ctx.now().monotonic, false);
        for &(server, _) in &self.options.servers {
            let dial = || (ctx.connect::<MySql>(server, MYSQL_PORT), false);
            self.links.entry(server).or_insert_with(dial);
        }
        self.timeout = ctx.arm(self.options.retry_timeout, Tag::new(DCS_TIMEOUT));
        self.read(LEADER, ctx);
    }

    fn end_cycle(&mut self, ctx: &mut Ctx<'_>) {
        self.pending = Pending::Nothing;
        ctx.cancel(self.timeout);
        let took = ctx.now().monotonic.since(self.cycle_started);
        let left = self.options.loop_wait.saturating_sub(took);
        let pause = if self.woken { RETRY_PAUSE } else { left };
        self.next = ctx.arm(pause, Tag::new(CYCLE));
    }

    fn read(&mut self, key: &'static str, ctx: &mut Ctx<'_>) {
        let id = self.zk.get_data(&ZnodePath::from(key), key == LEADER, ctx);
        self.pending = Pending::Key(key, id);
    }

    /// Creates the keys of a new cluster.
    fn create_keys(&mut self, ctx: &mut Ctx<'_>) {
        for key in PARENTS.iter().chain(&[SYNC, STATUS]) {
            self.zk.create(&ZnodePath::from(*key), data(0), ZnodeMode::PERSISTENT, ctx);
        }
    }

    fn write(&mut self, key: &str, word: u64, ctx: &mut Ctx<'_>) -> RequestId {
        self.zk.set_data(&ZnodePath::from(key), data(word), None, ctx)
    }

    /// Handles a key's value, then reads the next key or queries the servers.
    fn on_key(&mut self, key: &'static str, result: ZkResult, ctx: &mut Ctx<'_>) {
        let found = match result {
            Ok(ZkAnswer::Data(data, stat)) => Some((data.word, stat.ephemeral_owner)),
            Err(ZkError::NoNode) => None,
            Ok(_) | Err(_) => {
                ctx.arm(RETRY_PAUSE, Tag::new(RETRY));
                return;
            }
        };
        let word = found.map_or(0, |(word, _)| word);
        if key == LEADER {
            self.leader = found.and_then(|(word, _)| u32::try_from(word).ok());
            self.former = self.leader.or(self.former);
            let is_mine = self.leader == Some(self.me());
            if is_mine && found.is_some_and(|(_, owner)| owner != self.zk.session()) {
                // The lock belongs to an earlier session of this controller.
                self.zk.delete(&ZnodePath::from(LEADER), None, ctx);
                self.leader = None;
            }
            if self.options.sync.is_some() || self.leader.is_none() {
                return self.read(SYNC, ctx);
            }
        } else if key == SYNC {
            self.sync = decode_sync(word);
            if self.leader.is_none() {
                return self.read(STATUS, ctx);
            }
        } else {
            self.last = word;
        }
        self.query_servers(ctx);
    }

    fn query_servers(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(&mut self.timeout, STATUS_TIMEOUT, Tag::new(STATUS_EXPIRED));
        self.pending = Pending::Servers;
        self.servers.clear();
        let is_queried =
            |server: &&ProcessId| self.leader.is_none() || **server == self.options.own;
        let links = self.links.iter().filter(|(server, _)| is_queried(server));
        self.awaited = links.clone().map(|(server, _)| *server).collect();
        for (_, (conn, _)) in links.filter(|(_, (_, ready))| *ready) {
            ctx.send::<MySql>(*conn, Packet::Query(Statement::Status, 3));
        }
        if let Some(health_max) = self.options.rules.health_max {
            ctx.arm(health_max, Tag::new(UNHEALTHY));
        }
        self.act_if_answered(ctx);
    }

    fn act_if_answered(&mut self, ctx: &mut Ctx<'_>) {
        if self.pending == Pending::Servers && self.awaited.is_empty() {
            self.act(ctx);
        }
    }

    fn act(&mut self, ctx: &mut Ctx<'_>) {
        let (own, rules) = (self.options.own, self.options.rules);
        let others = self.servers.iter().filter(|(server, _)| **server != own);
        let sync = self.options.sync.filter(|_| rules.asks_who_has_all).map(|_| self.sync);
        let cluster = ClusterState {
            me: self.me(),
            leader: self.leader,
            own: self.servers.get(&own).copied(),
            others: others.map(|(process, server)| (process.0, *server)).collect(),
            former: self.former,
            last: self.last,
            sync,
        };
        let now = ctx.now().monotonic;
        if cluster.own.is_some() || !self.links.contains_key(&own) {
            self.last_response = now;
        }
        let hangs = |max| max <= now.since(self.last_response);
        if self.leader == Some(self.me()) && self.options.watchdog_timeout.is_some_and(hangs) {
            self.release_lock(ctx);
            self.demote(ctx);
            return self.end_cycle(ctx);
        }
        let has_no_data = cluster.own.is_some_and(|own| own.received == 0);
        match decide(&cluster, self.options.lag_max) {
            Action::Start => {
                // `recover`: the lock holder starts its server as primary without waiting for
                // `loop_wait`.
                self.woken |= self.leader == Some(self.me()) && !self.links.contains_key(&own);
                ctx.start_process(own);
            }
            Action::Demote => self.demote(ctx),
            Action::Follow(leader) if self.source != Some(ProcessId(leader)) => {
                self.send(Statement::Follow(ProcessId(leader)), ctx);
            }
            Action::Promote => return self.promote(ctx),
            Action::Release => self.release_lock(ctx),
            // A member without data needs a leader to clone from.
            Action::Race if has_no_data && !self.options.bootstraps() => {}
            Action::Race => {
                let (path, mode) = (ZnodePath::from(LEADER), ZnodeMode::EPHEMERAL);
                let id = self.zk.create(&path, data(self.me().into()), mode, ctx);
                ctx.rearm(&mut self.timeout, self.options.retry_timeout, Tag::new(DCS_TIMEOUT));
                self.pending = Pending::Lock(id);
                return;
            }
            Action::Rest if self.leader == Some(self.me()) => {
                self.write(STATUS, cluster.own.map_or(0, |own| own.received), ctx);
                if self.options.sync.is_some() {
                    return self.update_sync_standby(ctx);
                }
            }
            Action::Follow(_) | Action::Rest => {}
        }
        self.end_cycle(ctx);
    }

    fn send(&self, statement: Statement, ctx: &mut Ctx<'_>) {
        if let Some((conn, true)) = self.links.get(&self.options.own) {
            ctx.send::<MySql>(*conn, Packet::Query(statement, 1));
        }
    }

    fn release_lock(&mut self, ctx: &mut Ctx<'_>) {
        self.leader = None;
        self.zk.delete(&ZnodePath::from(LEADER), None, ctx);
    }

    /// `pg_ctl stop -m immediate`, then a restart as a replica.
    fn demote(&self, ctx: &mut Ctx<'_>) {
        ctx.record(HistoryEvent::Noted {
            name: DEMOTES.event_name(),
            fields: [self.me().into(), 0, 0, 0],
        });
        ctx.kill_listener(MYSQL_PORT);
        ctx.start_process(self.options.own);
    }

    /// In synchronous mode, first resets the sync key so that only the new leader counts as up to
    /// date.
    fn promote(&mut self, ctx: &mut Ctx<'_>) {
        if self.options.sync.is_some() {
            return self.clear_sync_key(None, ctx);
        }
        self.promote_server(ctx);
        self.end_cycle(ctx);
    }

    /// Marks the server writable at once, so that a DCS timeout from now on demotes it.
    fn promote_server(&mut self, ctx: &mut Ctx<'_>) {
        self.send(Statement::Promote, ctx);
        self.servers.entry(self.options.own).and_modify(|own| own.writable = true);
    }

    fn clear_sync_key(&mut self, next: Option<Standby>, ctx: &mut Ctx<'_>) {
        let state = SyncState { leader: Some(self.me()), standby: None };
        let id = self.write(SYNC, encode_sync(state), ctx);
        self.pending = Pending::ClearSync(id, next);
    }

    /// Replaces or clears the synchronous standby if it has stopped streaming.
    fn update_sync_standby(&mut self, ctx: &mut Ctx<'_>) {
        let tagged = |replica: &Standby| (*replica, self.options.tags_of(ProcessId(*replica)));
        let picked = pick_standby(self.streaming.iter().map(tagged), self.sync_standby);
        if picked != self.sync_standby || picked != self.sync.standby {
            return self.clear_sync_key(picked, ctx);
        }
        self.end_cycle(ctx);
    }

    fn on_sync_key_cleared(&mut self, next: Option<Standby>, ctx: &mut Ctx<'_>) {
        let names = match next {
            Some(standby) => SyncStandbys::One(standby),
            None if self.options.sync == Some(true) => SyncStandbys::Anybody,
            None => SyncStandbys::Nobody,
        };
        (self.sync_standby, self.is_checking_sync) = (next, false);
        self.send(Statement::WaitFor(names), ctx);
        self.promote_server(ctx); // no-op on a primary
        if next.is_some() {
            ctx.arm(SYNC_PAUSE, Tag::new(SYNC_CHECK));
        }
        self.end_cycle(ctx);
    }

    /// Writes the standby to the sync key if it has caught up. Otherwise the next cycle retries.
    fn publish_sync_standby(&mut self, ready: &[Standby], ctx: &mut Ctx<'_>) {
        let standby = self.sync_standby.filter(|sync_standby| ready.contains(sync_standby));
        let is_leader = self.leader == Some(self.me());
        if std::mem::take(&mut self.is_checking_sync) && is_leader && standby.is_some() {
            self.write(SYNC, encode_sync(SyncState { leader: self.leader, standby }), ctx);
        }
    }

    fn on_zookeeper(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        match event {
            ZkEvent::Reply { id, result } => match self.pending {
                Pending::Key(key, expected) if expected == id => self.on_key(key, result, ctx),
                Pending::Lock(expected) if expected == id => {
                    if result.is_ok() {
                        ctx.record(HistoryEvent::Noted {
                            name: LOCKED.event_name(),
                            fields: [0; 4],
                        });
                        self.leader = Some(self.me());
                        return self.promote(ctx);
                    }
                    if result == Err(ZkError::NoNode) {
                        self.create_keys(ctx);
                    }
                    self.woken = true;
                    self.end_cycle(ctx);
                }
                Pending::ClearSync(expected, next) if expected == id => match result {
                    Ok(_) => self.on_sync_key_cleared(next, ctx),
                    Err(_) => self.end_cycle(ctx),
                },
                Pending::Nothing
                | Pending::Key(..)
                | Pending::Servers
                | Pending::Lock(_)
                | Pending::ClearSync(..) => {}
            },
            ZkEvent::Watch { kind: WatchKind::Deleted, .. } => self.run_cycle(ctx),
            ZkEvent::Expired => self.zk.start(ctx),
            ZkEvent::SyncConnected
            | ZkEvent::Watch { .. }
            | ZkEvent::Disconnected
            | ZkEvent::Closed => {}
        }
    }

    /// A leader that cannot reach the DCS may have lost the lock, so it demotes its server.
    fn on_dcs_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let own = self.servers.get(&self.options.own);
        if self.options.rules.fences_itself && own.is_some_and(|own| own.writable) {
            self.servers.clear();
            self.demote(ctx);
        }
        self.end_cycle(ctx);
    }

    fn on_server(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let known = self.links.iter().find(|(_, (link, _))| *link == conn);
        let Some(server) = known.map(|(server, _)| *server) else {
            if let ConnEvent::Message(slot) = event {
                ctx.discard(slot);
            }
            return;
        };
        match event {
            ConnEvent::Message(slot) => match ctx.take::<MySql>(slot) {
                Packet::Handshake => {
                    self.links.insert(server, (conn, true));
                    if self.awaited.contains(&server) {
                        ctx.send::<MySql>(conn, Packet::Query(Statement::Status, 3));
                    }
                }
                Packet::Reply(Reply::Status(status)) => {
                    if server == self.options.own {
                        self.source = status.source.filter(|_| status.hears_source);
                        self.streaming = status.standbys;
                        self.publish_sync_standby(&status.ready, ctx);
                    }
                    let (writable, received) = (status.writable, status.received);
                    let (diverged, tags) = (status.diverged, self.options.tags_of(server));
                    self.servers.insert(server, Server { writable, received, diverged, tags });
                    self.awaited.remove(&server);
                    self.act_if_answered(ctx);
                }
                Packet::Reply(_)
                | Packet::Query(..)
                | Packet::Dump { .. }
                | Packet::Event(_)
                | Packet::Diverged(_)
                | Packet::Standing(..)
                | Packet::Ack(_)
                | Packet::Backup(_) => {}
            },
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.links.remove(&server);
                self.awaited.remove(&server);
                self.act_if_answered(ctx);
            }
            ConnEvent::Connected | ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match (tag.kind, self.pending) {
            (CYCLE, _) => self.run_cycle(ctx),
            (RETRY, Pending::Key(key, _)) => self.read(key, ctx),
            (DCS_TIMEOUT, _) => self.on_dcs_timeout(ctx),
            (STATUS_EXPIRED, Pending::Servers) => self.act(ctx),
            (UNHEALTHY, Pending::Servers) if self.leader == Some(self.me()) => {
                self.release_lock(ctx);
                self.demote(ctx);
                self.end_cycle(ctx);
            }
            (SYNC_CHECK, _) => {
                self.is_checking_sync = true;
                self.send(Statement::Status, ctx);
            }
            _ => {}
        }
    }
}

impl Process for Patroni {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.zk.start(ctx);
                self.run_cycle(ctx);
            }
            Input::Connection(conn, event) => {
                if !self.zk.on_connection(conn, event, ctx) {
                    self.on_server(conn, event, ctx);
                }
            }
            Input::Timer(tag) => {
                if !self.zk.on_timer(tag, ctx) {
                    self.on_timer(tag, ctx);
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(event) = self.zk.poll() {
            self.on_zookeeper(event, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CYCLE => "patroni loop_wait",
            RETRY => "patroni retry",
            DCS_TIMEOUT => "patroni retry_timeout",
            STATUS_EXPIRED => "patroni status time-out",
            SYNC_CHECK => "patroni synchronous standby",
            _ => self.zk.tag_name(tag).unwrap_or("timer"),
        }
    }
}
