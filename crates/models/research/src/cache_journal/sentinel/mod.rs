//! The Sentinel process: monitors the servers and agrees with its peers that the master is down.
//!
//! The periods are those of `sentinel.c` in Redis 7.

mod action_checks;
mod failover;
mod instance;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Ctx, Input, Monotonic, Process, Purpose, Record, SimDuration, Tag, below};
use hadr_core::model::{Build, Placed};

use self::action_checks::ActionChecks;
use self::failover::Failover;
use self::instance::{Instance, Periodic};
use super::keys;
use super::messages::{MasterConfig, Message, Outgoing, PORT, Redis, Vote};
use super::system::{ODOWN, REDIS, SDOWN, SENTINEL, SWITCHED, TILT};
use crate::journal::links::{LinkEvent, Links};
use crate::journal::wal::Wal;
use crate::journal::{members, record};

const TICK: u32 = 1;

/// The timer runs at a random 10 to 20 Hz, which makes split votes rare.
const TICK_MIN: SimDuration = SimDuration::from_millis(50);
const PING_PERIOD: SimDuration = SimDuration::from_secs(1);
const HELLO_PERIOD: SimDuration = SimDuration::from_secs(2);
const INFO_PERIOD: SimDuration = SimDuration::from_secs(10);
/// How long a reply counts during a failover.
const VALIDITY: SimDuration = SimDuration::from_secs(5);
const TILT_TRIGGER: SimDuration = SimDuration::from_secs(2);
const TILT_PERIOD: SimDuration = SimDuration::from_secs(30);
const JITTER: Purpose = Purpose::named("sentinel jitter");

const STATUS: Metric =
    Metric::gauge("", "redis_sentinel_master_status", "1 unless the master is considered down");

/// What `sentinel.conf` stores.
#[derive(Clone, Copy)]
struct State {
    current_epoch: u64,
    vote: Option<Vote>,
    config: MasterConfig,
}

impl Record for State {
    fn bytes(&self) -> u32 {
        512
    }
}

/// Another Sentinel's last reply.
#[derive(Clone, Default)]
struct Peer {
    reported_down_at: Option<Monotonic>,
    vote: Option<Vote>,
}

#[derive(Clone)]
struct Sentinel {
    quorum: u64,
    down_after: SimDuration,
    failover_timeout: SimDuration,
    parallel_syncs: usize,
    state: State,
    servers: OrdMap<ProcessId, Instance>,
    peers: OrdMap<ProcessId, Peer>,
    subscribers: OrdSet<ProcessId>,
    sdown_since: Option<Monotonic>,
    is_odown: bool,
    failover: Option<Failover>,
    no_failover_until: Option<Monotonic>,
    ticked_at: Option<Monotonic>,
    tilt_until: Option<Monotonic>,
    asks: Periodic,
    hellos: Periodic,
    samples: u64,
    checks: ActionChecks,
    links: Links<Redis>,
    wal: Wal<Outgoing>,
}

pub(super) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let servers = members(REDIS, placed, build.population);
    let master =
        *servers.first().ok_or("a Sentinel needs servers to monitor; add the role redis")?;
    let peers = members(SENTINEL, placed, build.population).into_iter();
    let config = &placed.config;
    Ok(Box::new(Sentinel {
        quorum: config.get(keys::QUORUM),
        down_after: config.get(keys::DOWN_AFTER_MILLISECONDS),
        failover_timeout: config.get(keys::FAILOVER_TIMEOUT),
        parallel_syncs: usize::try_from(config.get(keys::PARALLEL_SYNCS)).unwrap_or(usize::MAX),
        state: State { current_epoch: 0, vote: None, config: MasterConfig { epoch: 0, master } },
        servers: servers.into_iter().map(|server| (server, Instance::default())).collect(),
        peers: peers.filter(|it| *it != placed.process).map(|it| (it, Peer::default())).collect(),
        subscribers: OrdSet::new(),
        sdown_since: None,
        is_odown: false,
        failover: None,
        no_failover_until: None,
        ticked_at: None,
        tilt_until: None,
        asks: Periodic::default(),
        hellos: Periodic::default(),
        samples: 0,
        checks: ActionChecks::default(),
        links: Links::new(PORT),
        wal: Wal::new("sentinel.conf"),
    }))
}

impl Sentinel {
    const fn master(&self) -> ProcessId {
        self.state.config.master
    }

    fn is_silent(&self, server: ProcessId, now: Monotonic) -> bool {
        self.down_after < self.servers[&server].silent_for(now)
    }

    fn send(&mut self, to: ProcessId, message: Message) {
        self.wal.hold(Outgoing::Send(to, message));
    }

    fn send_to_peers(&mut self, message: &Message) {
        self.peers.keys().for_each(|peer| self.wal.hold(Outgoing::Send(*peer, message.clone())));
    }

    fn persist(&mut self, ctx: &mut Ctx<'_>) {
        self.wal.rewrite(&[self.state], ctx);
        self.wal.barrier();
    }

    fn jitter(&mut self, limit: SimDuration, ctx: &Ctx<'_>) -> SimDuration {
        self.samples += 1;
        let word = ctx.random(JITTER, u64::from(ctx.starts()) << 40 | self.samples).first();
        SimDuration::from_nanos(below(word, limit.as_nanos()))
    }

    fn on_tick(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if self.ticked_at.replace(now).is_some_and(|last| TILT_TRIGGER < now.since(last)) {
            self.tilt_until = Some(now.after(TILT_PERIOD));
            record(TILT, [], ctx);
        }
        self.tilt_until.take_if(|until| *until <= now);
        if self.tilt_until.is_none() {
            self.check_master(ctx);
            self.advance_failover(ctx);
        }
        // Ticks between pings have no effect while the master responds, so they are skipped.
        let is_idle =
            self.failover.is_none() && self.servers[&self.master()].silent_since.is_none();
        let has_pinged = self.send_periodic_commands(now);
        let pause = if is_idle && has_pinged { self.down_after.min(PING_PERIOD) } else { TICK_MIN };
        let pause = pause + self.jitter(TICK_MIN, ctx);
        ctx.arm(pause, Tag::new(TICK));
    }

    fn check_master(&mut self, ctx: &mut Ctx<'_>) {
        let (now, master) = (ctx.now().monotonic, self.master());
        let instance = &self.servers[&master];
        let limit = self.down_after.saturating_add(INFO_PERIOD.times(2));
        let is_demoted = limit < instance.unchanged_for(now)
            && instance.info_within(limit, now).is_some_and(|info| info.master.is_some());
        if !is_demoted && !self.is_silent(master, now) {
            (self.sdown_since, self.is_odown) = (None, false);
            return;
        }
        if self.sdown_since.is_none() {
            self.sdown_since = Some(now);
            record(SDOWN, [master.0.into()], ctx);
        }
        let reports = self.peers.values().filter_map(|peer| peer.reported_down_at);
        let reports = 1 + reports.filter(|at| now.since(*at) <= VALIDITY).count() as u64;
        if !std::mem::replace(&mut self.is_odown, self.quorum <= reports) && self.is_odown {
            record(ODOWN, [master.0.into(), reports], ctx);
        }
    }

    /// Returns whether the servers were pinged.
    fn send_periodic_commands(&mut self, now: Monotonic) -> bool {
        let is_urgent = self.is_odown || self.failover.is_some();
        let mut has_pinged = false;
        for (&server, instance) in &mut self.servers {
            if self.down_after < instance.silent_for(now) {
                instance.unchanged_since = None;
            }
            if instance.pings.poll(self.down_after.min(PING_PERIOD), now) {
                instance.silent_since.get_or_insert(now);
                self.wal.hold(Outgoing::Send(server, Message::Ping));
                has_pinged = true;
            }
            let is_healthy =
                instance.info_within(INFO_PERIOD, now).is_some_and(|it| it.link_down_for.is_none());
            let period = if is_healthy && !is_urgent { INFO_PERIOD } else { PING_PERIOD };
            if instance.infos.poll(period, now) {
                self.wal.hold(Outgoing::Send(server, Message::GetInfo));
            }
        }
        if self.sdown_since.is_some() && self.asks.poll(PING_PERIOD, now) {
            let candidate_in = self.failover.as_ref().map(|failover| failover.epoch);
            self.send_to_peers(&Message::IsMasterDown { master: self.master(), candidate_in });
        }
        if self.hellos.poll(HELLO_PERIOD, now) {
            let State { current_epoch, config, .. } = self.state;
            self.send_to_peers(&Message::Hello { current_epoch, config });
        }
        has_pinged
    }

    fn switch_master(&mut self, config: MasterConfig, ctx: &mut Ctx<'_>) {
        if config.master != self.master() {
            record(SWITCHED, [self.master().0.into(), config.master.0.into()], ctx);
        }
        self.state.config = config;
        self.persist(ctx);
        (self.sdown_since, self.is_odown) = (None, false);
        (self.failover, self.no_failover_until) = (None, None);
        self.hellos = Periodic::default();
        self.peers.values_mut().for_each(|peer| *peer = Peer::default());
        self.servers.values_mut().for_each(|instance| *instance = Instance::default());
        for client in &self.subscribers {
            self.wal.hold(Outgoing::Reply(*client, Message::Master(config)));
        }
    }

    fn on_message(&mut self, from: ProcessId, message: Message, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        match (message, self.servers.get_mut(&from)) {
            (Message::Pong, Some(instance)) => instance.silent_since = None,
            (Message::Info(info), Some(instance)) => {
                instance.on_info(info, now);
                if self.tilt_until.is_none() {
                    self.on_info(from, info, ctx);
                }
            }
            (Message::IsMasterDown { master, candidate_in }, _)
                if master == self.state.config.master =>
            {
                if let Some(epoch) = candidate_in {
                    self.vote(Vote { epoch, leader: from }, ctx);
                }
                let down = self.sdown_since.filter(|_| self.tilt_until.is_none()).map(|_| master);
                let reply = Message::MasterDown { down, vote: self.state.vote };
                self.wal.hold(Outgoing::Reply(from, reply));
            }
            (Message::MasterDown { down, vote }, _) => {
                if let Some(vote) = vote.filter(|vote| vote.leader == ctx.me()) {
                    self.checks.on_vote(from, vote.epoch);
                }
                let reported_down_at = (down == Some(self.master())).then_some(now);
                self.peers.insert(from, Peer { reported_down_at, vote });
            }
            (Message::Hello { current_epoch, config }, _) => {
                self.state.current_epoch = self.state.current_epoch.max(current_epoch);
                if self.state.config.epoch < config.epoch {
                    self.switch_master(config, ctx);
                }
            }
            (Message::GetMaster, _) => {
                self.subscribers.insert(from);
                self.wal.hold(Outgoing::Reply(from, Message::Master(self.state.config)));
            }
            _ => {}
        }
    }
}

impl Process for Sentinel {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.state = self.wal.load(ctx).pop().unwrap_or(self.state);
                self.persist(ctx);
                ctx.listen::<Redis>(PORT);
                let phase = self.jitter(PING_PERIOD, ctx);
                ctx.arm(phase, Tag::new(TICK));
            }
            Input::Timer(_) => self.on_tick(ctx),
            Input::Connection(conn, event) => match self.links.on_connection(conn, event, ctx) {
                LinkEvent::Message(from, message) => self.on_message(from, message, ctx),
                LinkEvent::Closed(peer) => {
                    if let Some(instance) = self.servers.get_mut(&peer) {
                        instance.silent_since.get_or_insert(ctx.now().monotonic);
                    }
                }
                LinkEvent::Handled | LinkEvent::Unrelated => {}
            },
            Input::Disk(tag, outcome) => self.wal.on_synced(tag, outcome, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(message) = self.wal.release(ctx) {
            message.send(&mut self.links, ctx);
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        scrape.add(STATUS, self.sdown_since.is_none());
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == TICK { "sentinel timer" } else { "sentinel.conf sync" }
    }
}
