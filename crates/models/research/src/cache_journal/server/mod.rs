//! The cache server process, which is either a master or a replica.

mod backlog;
mod master;
mod replica;
mod store;

use std::collections::VecDeque;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Ctx, FileName, Input, Process, Purpose, Record, SimDuration, Tag, below};
use hadr_core::model::{Build, Placed};
use hadr_core::protocol::with_injected_bugs;

use self::master::Master;
use self::replica::Replica;
use self::store::Store;
use super::bugs::{BUGS, Rules};
use super::keys;
use super::messages::{Info, Message, Outgoing, PORT, Redis};
use super::system::{PROMOTED, REDIS};
use crate::journal::links::{LinkEvent, Links};
use crate::journal::wal::SYNC;
use crate::journal::{RoleRecorder, members};

const CRON: u32 = 1;
const COMMAND: u32 = 2;
const CONFIG_SYNC: u32 = 3;

const CRON_PERIOD: SimDuration = SimDuration::from_secs(1);
const CONFIG_FILE: FileName = FileName("redis.conf", 0);
const REPLICATION_ID: Purpose = Purpose::named("redis replication id");
const CRON_PHASE: Purpose = Purpose::named("redis cron phase");

const OFFSET: Metric = Metric::gauge("", "redis_master_repl_offset", "Replication offset in bytes");
const REPLICAS: Metric =
    Metric::gauge("", "redis_connected_slaves", "Replicas of this server").plotted();

/// The `replicaof` line, which Sentinel updates with `CONFIG REWRITE`.
#[derive(Clone, Copy)]
struct ReplicaOf(Option<ProcessId>);

impl Record for ReplicaOf {
    fn bytes(&self) -> u32 {
        32
    }
}

#[derive(Clone, Copy)]
struct Options {
    min_replicas: u64,
    max_lag: SimDuration,
    wait_replicas: u64,
    sync_delay: SimDuration,
    ping_period: SimDuration,
    timeout: SimDuration,
    priority: u64,
    command_work: SimDuration,
    rules: Rules,
}

#[derive(Clone)]
enum Mode {
    Master(Master),
    Replica(Replica),
}

#[derive(Clone)]
struct Server {
    options: Options,
    initial: ReplicaOf,
    mode: Mode,
    store: Store,
    role: RoleRecorder,
    links: Links<Redis>,
    /// Journal requests that are using the CPU.
    commands: VecDeque<(ProcessId, Message)>,
    replication_ids: u64,
}

pub(super) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let config = &placed.config;
    let options = Options {
        min_replicas: config.get(keys::MIN_REPLICAS_TO_WRITE),
        max_lag: config.get(keys::MIN_REPLICAS_MAX_LAG),
        wait_replicas: config.get(keys::WAIT_REPLICAS),
        sync_delay: config.get(keys::REPL_DISKLESS_SYNC_DELAY),
        ping_period: config.get(keys::REPL_PING_REPLICA_PERIOD),
        timeout: config.get(keys::REPL_TIMEOUT),
        priority: config.get(keys::REPLICA_PRIORITY),
        command_work: config.get(keys::COMMAND_WORK),
        rules: with_injected_bugs(Rules::CORRECT, &BUGS, |name| build.is_injected(name)),
    };
    let servers = members(REDIS, placed, build.population);
    for key in [keys::MIN_REPLICAS_TO_WRITE, keys::WAIT_REPLICAS] {
        if servers.len() as u64 <= config.get(key) {
            return Err(format!(
                "{} exceeds the number of replicas; lower it or add some",
                key.name
            ));
        }
    }
    Ok(Box::new(Server {
        options,
        initial: ReplicaOf(Some(servers[0]).filter(|first| *first != placed.process)),
        mode: Mode::Master(Master::new(options)),
        store: Store::new(config),
        role: RoleRecorder::new(REDIS, placed, build),
        links: Links::new(PORT),
        commands: VecDeque::new(),
        replication_ids: 0,
    }))
}

impl Server {
    fn on_started(&mut self, ctx: &mut Ctx<'_>) {
        self.store.load(self.options.rules, ctx);
        // The id is not stored, so a restart leads to a full resynchronization.
        self.store.backlog.end.id = self.new_replication_id(ctx);
        let stored = ctx.records::<ReplicaOf>(CONFIG_FILE).and_then(|log| log.last().copied());
        self.set_master(stored.unwrap_or(self.initial).0, ctx);
        ctx.listen::<Redis>(PORT);
        let phase =
            below(ctx.random(CRON_PHASE, ctx.starts().into()).first(), CRON_PERIOD.as_nanos());
        ctx.arm(SimDuration::from_nanos(phase), Tag::new(CRON));
    }

    fn new_replication_id(&mut self, ctx: &Ctx<'_>) -> u64 {
        self.replication_ids += 1;
        ctx.random(REPLICATION_ID, u64::from(ctx.starts()) << 32 | self.replication_ids).first()
    }

    fn set_master(&mut self, master: Option<ProcessId>, ctx: &mut Ctx<'_>) {
        let (options, now) = (self.options, ctx.now().monotonic);
        self.mode = match master {
            Some(master) => Mode::Replica(Replica::connect(master, options, &mut self.store, now)),
            None => Mode::Master(Master::new(options)),
        };
        self.role.set(master.is_none(), 0, ctx);
    }

    fn on_replica_of(&mut self, master: Option<ProcessId>, ctx: &mut Ctx<'_>) {
        if master == self.info(ctx).master {
            return;
        }
        ctx.overwrite(CONFIG_FILE, ReplicaOf(master));
        ctx.sync(CONFIG_FILE, Tag::new(CONFIG_SYNC));
        self.set_master(master, ctx);
        if master.is_none() {
            let id = self.new_replication_id(ctx);
            self.store.backlog.switch_id(id);
            ctx.tracepoint(PROMOTED.tracepoint());
        }
    }

    fn info(&self, ctx: &Ctx<'_>) -> Info {
        let (master, down_since) = match &self.mode {
            Mode::Master(_) => (None, None),
            Mode::Replica(replica) => (Some(replica.master), replica.link_down_since),
        };
        Info {
            master,
            link_down_for: down_since.map(|since| ctx.now().monotonic.since(since)),
            offset: self.store.backlog.end.bytes,
            priority: self.options.priority,
        }
    }

    fn on_message(&mut self, from: ProcessId, message: Message, ctx: &mut Ctx<'_>) {
        let store = &mut self.store;
        let reply = match (message, &mut self.mode) {
            (Message::Ping, _) => Message::Pong,
            (Message::GetInfo, _) => Message::Info(self.info(ctx)),
            (Message::ReplicaOf(master), _) => {
                self.on_replica_of(master, ctx);
                Message::Info(self.info(ctx))
            }
            (other, Mode::Master(master)) => return master.on_message(from, other, store, ctx),
            (other, Mode::Replica(replica)) => return replica.on_message(from, other, store, ctx),
        };
        self.store.wal.hold(Outgoing::Reply(from, reply));
    }
}

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        match input {
            Input::Started => self.on_started(ctx),
            Input::Connection(conn, event) => match self.links.on_connection(conn, event, ctx) {
                LinkEvent::Message(from, request @ Message::Eval(_)) => {
                    self.commands.push_back((from, request));
                    ctx.work(self.options.command_work);
                    ctx.arm(SimDuration::ZERO, Tag::new(COMMAND));
                }
                LinkEvent::Message(from, message) => self.on_message(from, message, ctx),
                LinkEvent::Closed(peer) => match &mut self.mode {
                    Mode::Master(master) => master.on_closed(peer),
                    Mode::Replica(replica) => replica.on_closed(peer, now),
                },
                LinkEvent::Handled | LinkEvent::Unrelated => {}
            },
            Input::Timer(Tag { kind: COMMAND, .. }) => {
                let (from, request) = self.commands.pop_front().expect("each has a timer");
                self.on_message(from, request, ctx);
            }
            Input::Timer(cron) => {
                self.store.on_cron(ctx);
                match &mut self.mode {
                    Mode::Master(master) => master.on_cron(&mut self.store, now),
                    Mode::Replica(replica) => replica.on_cron(&mut self.store, now),
                }
                ctx.arm(CRON_PERIOD, cron);
            }
            Input::Disk(tag, outcome) if tag.kind == SYNC => {
                self.store.wal.on_synced(tag, outcome, ctx)
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(message) = self.store.wal.release(ctx) {
            message.send(&mut self.links, ctx);
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        scrape.add(OFFSET, self.store.backlog.end.bytes);
        let replicas = if let Mode::Master(it) = &self.mode { it.connected_replicas() } else { 0 };
        scrape.add(REPLICAS, replicas);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CRON => "redis cron",
            COMMAND => "redis command",
            _ => "redis fsync",
        }
    }
}
