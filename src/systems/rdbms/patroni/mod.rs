//! Patroni: the controller beside each PostgreSQL server, with its lock in ZooKeeper.
//!
//! Here: a round: what is read, who is asked, what is done; the key of the synchronous standby.
//! Never here: the decision (`protocols::rdbms::patroni`).
//! Modelled on: Patroni 4 `ha.py` (`run_cycle`, `_process_multisync_replication`),
//! `dcs/zookeeper.py`, with `use_pg_rewind` and one synchronous node.
//! Left out: its REST interface (servers are asked themselves), `primary_start_timeout`. A watchdog
//! kills the server and gives the lock up; upstream it resets the host, whose session expires.

mod options;

use std::sync::Arc;

pub(super) use self::options::PatroniOptions;
use super::api::{MYSQL_PORT, MySql, Names, Packet, Reply, Statement};
use super::system::{DEMOTES, LOCKED};
use crate::clients::zookeeper::wire::{
    WatchKind, ZkAnswer, ZkError, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};
use crate::clients::zookeeper::{RequestId, ZkClientLib, ZkEvent};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::protocols::rdbms::patroni::{Act, Seen, Server, SyncState, decide, pick_standby};
use crate::protocols::rdbms::standbys::Standby;

const ROUND: u32 = 1;
const AGAIN: u32 = 2;
const STORE_OVER: u32 = 3;
const SERVERS_OVER: u32 = 4;
const NAMED: u32 = 5;
const UNHEALTHY: u32 = 6;
const ZOOKEEPER: u32 = 0x10;

/// `KazooRetry`: from 0.1 to 1 s.
const RETRY_PAUSE: SimDuration = SimDuration::from_millis(500);
/// `fetch_node_status`
const STATUS_MAX: SimDuration = SimDuration::from_secs(2);
/// How long a standby gets to become synchronous before the key names it.
const SYNC_PAUSE: SimDuration = SimDuration::from_secs(2);

/// `scope`: where a cluster's keys are.
const PARENTS: [&str; 2] = ["/service", "/service/database"];
const LEADER: &str = "/service/database/leader";
const SYNC: &str = "/service/database/sync";
const STATUS: &str = "/service/database/status";

/// What it waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Asks {
    Nothing,
    /// The content of a key.
    Key(&'static str, RequestId),
    Servers,
    Lock(RequestId),
    /// The key says that nobody is synchronous any more; then it may be so.
    Release(RequestId, Option<Standby>),
}

/// A controller.
#[derive(Clone)]
pub(super) struct Patroni {
    options: Arc<PatroniOptions>,
    zk: ZkClientLib,
    asks: Asks,
    began: Monotonic,
    next: Timer,
    limit: Timer,
    /// Something changed while a round was under way.
    woken: bool,
    /// When its server last answered, or did not run.
    answered: Monotonic,
    /// Connections to servers, and whether those have greeted.
    links: OrdMap<ProcessId, (Conn, bool)>,
    awaited: OrdSet<ProcessId>,
    servers: OrdMap<ProcessId, Server>,
    /// Whom its server hears and copies, and who copies it.
    copies: Option<ProcessId>,
    streaming: Vec<Standby>,
    leader: Option<Standby>,
    /// Whom it last saw with the lock.
    former: Option<Standby>,
    sync: SyncState,
    last: u64,
    /// Whom it has told its server to wait for.
    wanted: Option<Standby>,
    /// It has asked its server whether that one has caught up.
    is_naming: bool,
}

fn word_of(sync: SyncState) -> u64 {
    let part = |standby: Option<Standby>| match standby {
        Some(standby) => u64::from(standby) + 1,
        None => 0,
    };
    part(sync.leader) << 32 | part(sync.standby)
}

fn sync_of(word: u64) -> SyncState {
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
            asks: Asks::Nothing,
            began: Monotonic::default(),
            next: Timer::NONE,
            limit: Timer::NONE,
            woken: false,
            answered: Monotonic::default(),
            links: OrdMap::new(),
            awaited: OrdSet::new(),
            servers: OrdMap::new(),
            copies: None,
            streaming: Vec::new(),
            leader: None,
            former: None,
            sync: SyncState::default(),
            last: 0,
            wanted: None,
            is_naming: false,
        }
    }

    fn me(&self) -> Standby {
        self.options.own.0
    }

    fn round(&mut self, ctx: &mut Ctx<'_>) {
        if self.asks != Asks::Nothing {
            self.woken = true;
            return;
        }
        ctx.cancel(self.next);
        (self.began, self.woken) = (ctx.now().monotonic, false);
        for &(server, _) in &self.options.servers {
            let dial = || (ctx.connect::<MySql>(server, MYSQL_PORT), false);
            self.links.entry(server).or_insert_with(dial);
        }
        self.limit = ctx.arm(self.options.retry_timeout, Tag::new(STORE_OVER));
        self.read(LEADER, ctx);
    }

    fn ends_round(&mut self, ctx: &mut Ctx<'_>) {
        self.asks = Asks::Nothing;
        ctx.cancel(self.limit);
        let took = ctx.now().monotonic.since(self.began);
        let left = self.options.loop_wait.saturating_sub(took);
        let pause = if self.woken { RETRY_PAUSE } else { left };
        self.next = ctx.arm(pause, Tag::new(ROUND));
    }

    fn read(&mut self, key: &'static str, ctx: &mut Ctx<'_>) {
        let id = self.zk.get_data(&ZnodePath::from(key), key == LEADER, ctx);
        self.asks = Asks::Key(key, id);
    }

    /// The first of a cluster makes its keys.
    fn make_path(&mut self, ctx: &mut Ctx<'_>) {
        for key in PARENTS.iter().chain(&[SYNC, STATUS]) {
            self.zk.create(&ZnodePath::from(*key), data(0), ZnodeMode::PERSISTENT, ctx);
        }
    }

    fn write(&mut self, key: &str, word: u64, ctx: &mut Ctx<'_>) -> RequestId {
        self.zk.set_data(&ZnodePath::from(key), data(word), None, ctx)
    }

    /// A key was read: the next one, or the servers.
    fn on_key(&mut self, key: &'static str, result: ZkResult, ctx: &mut Ctx<'_>) {
        let found = match result {
            Ok(ZkAnswer::Data(data, stat)) => Some((data.word, stat.ephemeral_owner)),
            Err(ZkError::NoNode) => None,
            Ok(_) | Err(_) => {
                ctx.arm(RETRY_PAUSE, Tag::new(AGAIN));
                return;
            }
        };
        let word = found.map_or(0, |(word, _)| word);
        if key == LEADER {
            self.leader = found.and_then(|(word, _)| u32::try_from(word).ok());
            self.former = self.leader.or(self.former);
            let is_mine = self.leader == Some(self.me());
            if is_mine && found.is_some_and(|(_, owner)| owner != self.zk.session()) {
                // The lock of an earlier session of its own.
                self.zk.delete(&ZnodePath::from(LEADER), None, ctx);
                self.leader = None;
            }
            if self.options.sync.is_some() || self.leader.is_none() {
                return self.read(SYNC, ctx);
            }
        } else if key == SYNC {
            self.sync = sync_of(word);
            if self.leader.is_none() {
                return self.read(STATUS, ctx);
            }
        } else {
            self.last = word;
        }
        self.ask_servers(ctx);
    }

    fn ask_servers(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(&mut self.limit, STATUS_MAX, Tag::new(SERVERS_OVER));
        self.asks = Asks::Servers;
        self.servers.clear();
        let is_asked = |server: &&ProcessId| self.leader.is_none() || **server == self.options.own;
        let links = self.links.iter().filter(|(server, _)| is_asked(server));
        self.awaited = links.clone().map(|(server, _)| *server).collect();
        for (_, (conn, _)) in links.filter(|(_, (_, greeted))| *greeted) {
            ctx.send::<MySql>(*conn, Packet::Query(Statement::Status, 3));
        }
        if let Some(health_max) = self.options.rules.health_max {
            ctx.arm(health_max, Tag::new(UNHEALTHY));
        }
        self.act_if_answered(ctx);
    }

    fn act_if_answered(&mut self, ctx: &mut Ctx<'_>) {
        if self.asks == Asks::Servers && self.awaited.is_empty() {
            self.act(ctx);
        }
    }

    fn act(&mut self, ctx: &mut Ctx<'_>) {
        let (own, rules) = (self.options.own, self.options.rules);
        let others = self.servers.iter().filter(|(server, _)| **server != own);
        let sync = self.options.sync.filter(|_| rules.asks_who_has_all).map(|_| self.sync);
        let seen = Seen {
            me: self.me(),
            leader: self.leader,
            own: self.servers.get(&own).copied(),
            others: others.map(|(process, server)| (process.0, *server)).collect(),
            former: self.former,
            last: self.last,
            sync,
        };
        let now = ctx.now().monotonic;
        if seen.own.is_some() || !self.links.contains_key(&own) {
            self.answered = now;
        }
        let hangs = |max| max <= now.since(self.answered);
        if self.leader == Some(self.me()) && self.options.hang_max.is_some_and(hangs) {
            self.give_lock_up(ctx);
            self.demote(ctx);
            return self.ends_round(ctx);
        }
        let has_nothing = seen.own.is_some_and(|own| own.received == 0);
        match decide(&seen, self.options.lag_max) {
            Act::Start => {
                // `recover`: who has the lock starts it as the primary, without another round.
                self.woken |= self.leader == Some(self.me()) && !self.links.contains_key(&own);
                ctx.start_process(own);
            }
            Act::Demote => self.demote(ctx),
            Act::Follow(leader) if self.copies != Some(ProcessId(leader)) => {
                self.tell(Statement::Follow(ProcessId(leader)), ctx);
            }
            Act::Promote => return self.promote(ctx),
            Act::Release => self.give_lock_up(ctx),
            // Who has no data yet needs a leader to copy it from.
            Act::Race if has_nothing && !self.options.bootstraps() => {}
            Act::Race => {
                let (path, mode) = (ZnodePath::from(LEADER), ZnodeMode::EPHEMERAL);
                let id = self.zk.create(&path, data(self.me().into()), mode, ctx);
                ctx.rearm(&mut self.limit, self.options.retry_timeout, Tag::new(STORE_OVER));
                self.asks = Asks::Lock(id);
                return;
            }
            Act::Rest if self.leader == Some(self.me()) => {
                self.write(STATUS, seen.own.map_or(0, |own| own.received), ctx);
                if self.options.sync.is_some() {
                    return self.look_after_standby(ctx);
                }
            }
            Act::Follow(_) | Act::Rest => {}
        }
        self.ends_round(ctx);
    }

    fn tell(&self, statement: Statement, ctx: &mut Ctx<'_>) {
        if let Some((conn, true)) = self.links.get(&self.options.own) {
            ctx.send::<MySql>(*conn, Packet::Query(statement, 1));
        }
    }

    fn give_lock_up(&mut self, ctx: &mut Ctx<'_>) {
        self.leader = None;
        self.zk.delete(&ZnodePath::from(LEADER), None, ctx);
    }

    /// `pg_ctl stop -m immediate`, and a start as a copy.
    fn demote(&self, ctx: &mut Ctx<'_>) {
        ctx.note(Fact::Noted { name: DEMOTES.note(), fields: [self.me().into(), 0, 0, 0] });
        ctx.kill_listener(MYSQL_PORT);
        ctx.start_process(self.options.own);
    }

    /// First the key says that nobody but the new leader has everything.
    fn promote(&mut self, ctx: &mut Ctx<'_>) {
        if self.options.sync.is_some() {
            return self.release(None, ctx);
        }
        self.promote_server(ctx);
        self.ends_round(ctx);
    }

    /// From here on it has a primary to stop if the store falls silent.
    fn promote_server(&mut self, ctx: &mut Ctx<'_>) {
        self.tell(Statement::Promote, ctx);
        self.servers.entry(self.options.own).and_modify(|own| own.writable = true);
    }

    fn release(&mut self, next: Option<Standby>, ctx: &mut Ctx<'_>) {
        let state = SyncState { leader: Some(self.me()), standby: None };
        let id = self.write(SYNC, word_of(state), ctx);
        self.asks = Asks::Release(id, next);
    }

    /// One standby is waited for; if it is gone, another one, or nobody.
    fn look_after_standby(&mut self, ctx: &mut Ctx<'_>) {
        let tagged = |copy: &Standby| (*copy, self.options.tags_of(ProcessId(*copy)));
        let picked = pick_standby(self.streaming.iter().map(tagged), self.wanted);
        if picked != self.wanted || picked != self.sync.standby {
            return self.release(picked, ctx);
        }
        self.ends_round(ctx);
    }

    fn on_released(&mut self, next: Option<Standby>, ctx: &mut Ctx<'_>) {
        let names = match next {
            Some(standby) => Names::One(standby),
            None if self.options.sync == Some(true) => Names::Anybody,
            None => Names::Nobody,
        };
        (self.wanted, self.is_naming) = (next, false);
        self.tell(Statement::WaitFor(names), ctx);
        self.promote_server(ctx); // nothing, if it is the primary
        if next.is_some() {
            ctx.arm(SYNC_PAUSE, Tag::new(NAMED));
        }
        self.ends_round(ctx);
    }

    /// The key names a standby once that has all; if it has not, the next round tries again.
    fn name_standby(&mut self, ready: &[Standby], ctx: &mut Ctx<'_>) {
        let standby = self.wanted.filter(|wanted| ready.contains(wanted));
        let leads = self.leader == Some(self.me());
        if std::mem::take(&mut self.is_naming) && leads && standby.is_some() {
            self.write(SYNC, word_of(SyncState { leader: self.leader, standby }), ctx);
        }
    }

    fn on_zookeeper(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        match event {
            ZkEvent::Reply { id, result } => match self.asks {
                Asks::Key(key, asked) if asked == id => self.on_key(key, result, ctx),
                Asks::Lock(asked) if asked == id => {
                    if result.is_ok() {
                        ctx.note(Fact::Noted { name: LOCKED.note(), fields: [0; 4] });
                        self.leader = Some(self.me());
                        return self.promote(ctx);
                    }
                    if result == Err(ZkError::NoNode) {
                        self.make_path(ctx);
                    }
                    self.woken = true;
                    self.ends_round(ctx);
                }
                Asks::Release(asked, next) if asked == id => match result {
                    Ok(_) => self.on_released(next, ctx),
                    Err(_) => self.ends_round(ctx),
                },
                Asks::Nothing
                | Asks::Key(..)
                | Asks::Servers
                | Asks::Lock(_)
                | Asks::Release(..) => {}
            },
            ZkEvent::Watch { kind: WatchKind::Deleted, .. } => self.round(ctx),
            ZkEvent::Expired => self.zk.start(ctx),
            ZkEvent::SyncConnected
            | ZkEvent::Watch { .. }
            | ZkEvent::Disconnected
            | ZkEvent::Closed => {}
        }
    }

    /// Nobody in the store has answered: a leader cannot know whether it is one still.
    fn on_store_silent(&mut self, ctx: &mut Ctx<'_>) {
        let own = self.servers.get(&self.options.own);
        if self.options.rules.fences_itself && own.is_some_and(|own| own.writable) {
            self.servers.clear();
            self.demote(ctx);
        }
        self.ends_round(ctx);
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
                        self.copies = status.source.filter(|_| status.hears_source);
                        self.streaming = status.standbys;
                        self.name_standby(&status.ready, ctx);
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
        match (tag.kind, self.asks) {
            (ROUND, _) => self.round(ctx),
            (AGAIN, Asks::Key(key, _)) => self.read(key, ctx),
            (STORE_OVER, _) => self.on_store_silent(ctx),
            (SERVERS_OVER, Asks::Servers) => self.act(ctx),
            (UNHEALTHY, Asks::Servers) if self.leader == Some(self.me()) => {
                self.give_lock_up(ctx);
                self.demote(ctx);
                self.ends_round(ctx);
            }
            (NAMED, _) => {
                self.is_naming = true;
                self.tell(Statement::Status, ctx);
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
                self.round(ctx);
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
            ROUND => "patroni loop_wait",
            AGAIN => "patroni retry",
            STORE_OVER => "patroni retry_timeout",
            SERVERS_OVER => "patroni status time-out",
            NAMED => "patroni synchronous standby",
            _ => self.zk.tag_name(tag).unwrap_or("timer"),
        }
    }
}
