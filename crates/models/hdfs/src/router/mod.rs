//! The router of router-based federation: monitors NameNodes, caches their states and proxies
//! client calls.
//!
//! Upstream: Hadoop `Router`, `NamenodeHeartbeatService`, `StateStoreCacheUpdateService`,
//! `RouterSafemodeService` (3.4.1). See docs/systems/hdfs-router.md.

pub mod keys;
mod membership;
mod metrics;
pub mod options;
mod proxy;
pub(crate) mod roles;
mod state_store;

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_core::rpc::hadoop_ipc::{CallOutcome, ConnectionKey, IpcClient, ServerAddress};

use self::membership::{Registration, State};
use self::options::Options;
use self::proxy::{Proxy, SERVING};
use self::roles::{RouterAdmin, SAFE_MODE_ENTERED, SAFE_MODE_LEFT, STARTS_SERVING};
use self::state_store::{StateStore, StoreEvent};
use crate::api::ha_service::{HaRequest, HaResponse, HaService, ServiceState};
use crate::api::namenode_protocol::HA_PORT;

const START: u32 = 1;
/// The argument is the NameNode.
const HEARTBEAT: u32 = 2;
const RELOAD: u32 = 3;
const SAFE_MODE_CHECK: u32 = 4;
const HANDLER: u32 = 5;
const PERMIT: u32 = 6;
const PERMIT_TIMEOUT: u32 = 7;
const NAMENODE_CALLS: u32 = 0x10;
const MONITOR_CALLS: u32 = 0x20;
const ZOOKEEPER: u32 = 0x30;

/// An assumption.
const JVM_START: SimDuration = SimDuration::from_secs(2);
/// `dfs.federation.router.safemode.checkperiod`
const SAFE_MODE_PERIOD: SimDuration = SimDuration::from_secs(5);
/// A scenario describes a cluster that is already running. For this long after its first start, a
/// router therefore polls every second and skips the safe mode extension.
const SETTLING: SimDuration = SimDuration::from_secs(15);
const SETTLING_PERIOD: SimDuration = SimDuration::from_secs(1);
const PHASE: Purpose = Purpose::named("router/phase");

#[derive(Clone)]
struct Router {
    options: Arc<Options>,
    store: StateStore,
    monitor: IpcClient<HaService>,
    /// `None` until the port is open.
    proxy: Option<Proxy>,
    started_at: Monotonic,
    loaded_at: Option<Monotonic>,
    in_safe_mode: bool,
    is_safe_mode_manual: bool,
}

fn wall_ms(ctx: &Ctx<'_>) -> u64 {
    ctx.now().wall.as_nanos() / 1_000_000
}

impl Router {
    fn new(options: Options, store: StateStore) -> Router {
        Router {
            in_safe_mode: true,
            options: Arc::new(options),
            store,
            monitor: IpcClient::new(MONITOR_CALLS),
            proxy: None,
            started_at: Monotonic::default(),
            loaded_at: None,
            is_safe_mode_manual: false,
        }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(error) = self.options.startup_error {
            return ctx.exit(error);
        }
        self.started_at = ctx.now().monotonic;
        self.proxy = Some(Proxy::listen(&self.options, ctx));
        self.store.zookeeper.iter_mut().for_each(|zookeeper| zookeeper.start(ctx));
        self.store.load();
        for namenode in &self.options.monitored {
            ctx.arm(SimDuration::ZERO, Tag::with(HEARTBEAT, namenode.0.into()));
        }
        self.check_safe_mode(ctx);
    }

    /// Arms the timer of a periodic service. Each leaves the settling time at a random phase.
    fn schedule(&self, period: SimDuration, tag: Tag, ctx: &mut Ctx<'_>) {
        let age = ctx.now().monotonic.since(self.started_at);
        let delay = if 1 < ctx.starts() || SETTLING + SETTLING_PERIOD <= age {
            period
        } else if age < SETTLING {
            period.min(SETTLING_PERIOD)
        } else {
            let random = ctx.random(PHASE, tag.arg << 8 | u64::from(tag.kind)).first();
            uniform(period.min(SETTLING_PERIOD), period, random)
        };
        ctx.arm(delay, tag);
    }

    fn check_safe_mode(&mut self, ctx: &mut Ctx<'_>) {
        let Options { has_safe_mode, safe_mode_extension, safe_mode_expiration, .. } =
            *self.options;
        if !has_safe_mode {
            return self.set_safe_mode(false, ctx);
        }
        let now = ctx.now().monotonic;
        if ctx.starts() == 1 || safe_mode_extension <= now.since(self.started_at) {
            let is_stale = self.loaded_at.is_none_or(|at| safe_mode_expiration < now.since(at));
            self.set_safe_mode(is_stale || self.is_safe_mode_manual, ctx);
        }
        self.schedule(SAFE_MODE_PERIOD, Tag::new(SAFE_MODE_CHECK), ctx);
    }

    fn set_safe_mode(&mut self, is_on: bool, ctx: &mut Ctx<'_>) {
        if std::mem::replace(&mut self.in_safe_mode, is_on) == is_on {
            return;
        }
        let name = if is_on { SAFE_MODE_ENTERED } else { SAFE_MODE_LEFT }.event_name();
        ctx.record(HistoryEvent::Noted {
            name,
            fields: [self.is_safe_mode_manual.into(), 0, 0, 0],
        });
        if !is_on {
            ctx.tracepoint(STARTS_SERVING.tracepoint());
            ctx.open_gate(SERVING);
        }
    }

    fn poll_namenode(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let process = ProcessId(u32::try_from(tag.arg).expect("the tag holds a process"));
        let server = ServerAddress { process, port: HA_PORT };
        let key = ConnectionKey { server, user: 0, policy: self.options.monitor_policy };
        self.monitor.call(key, HaRequest::GetServiceStatus, ctx);
    }

    fn on_loaded(&mut self, records: Option<Vec<Registration>>, ctx: &mut Ctx<'_>) {
        if let (Some(mut records), Some(proxy)) = (records, &mut self.proxy) {
            let oldest =
                wall_ms(ctx).saturating_sub(self.options.membership_expiration.as_millis());
            records.retain(|record| oldest <= record.modified_ms);
            proxy.reload(&records, ctx);
            self.loaded_at = Some(ctx.now().monotonic);
        }
        self.schedule(self.options.cache_ttl, Tag::new(RELOAD), ctx);
    }

    fn drain(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(proxy) = &mut self.proxy
            && let Some(done) = proxy.namenodes.completed()
        {
            proxy.on_completion(done, ctx);
        }
        while let Some(done) = self.monitor.completed() {
            let state = match done.outcome {
                CallOutcome::Reply(HaResponse::Status(status)) => match status.state {
                    ServiceState::Active => State::Active,
                    ServiceState::Observer => State::Observer,
                    ServiceState::Standby => State::Standby,
                    ServiceState::Initializing => State::Unavailable,
                },
                CallOutcome::Reply(_) | CallOutcome::Remote(_) | CallOutcome::Failed(_) => {
                    State::Unavailable
                }
            };
            let (namenode, modified_ms) = (done.server, wall_ms(ctx));
            self.store.register(Registration { namenode, state, modified_ms });
        }
        while let Some(event) = self.store.poll(ctx) {
            match event {
                StoreEvent::Registered(namenode) => {
                    let tag = Tag::with(HEARTBEAT, namenode.0.into());
                    self.schedule(self.options.heartbeat_interval, tag, ctx);
                }
                StoreEvent::Loaded(records) => self.on_loaded(records, ctx),
            }
        }
    }
}

impl Process for Router {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let zookeeper = self.store.zookeeper.as_mut();
        match (input, &mut self.proxy) {
            (Input::Started, _) => _ = ctx.arm(JVM_START, Tag::new(START)),
            (Input::Timer(_), None) => self.start(ctx),
            (Input::Admin(slot), _) => {
                self.is_safe_mode_manual = ctx.take::<RouterAdmin>(slot);
                self.set_safe_mode(self.is_safe_mode_manual && self.options.has_safe_mode, ctx);
            }
            (Input::Timer(tag), Some(proxy)) => match tag.kind {
                HEARTBEAT => self.poll_namenode(tag, ctx),
                RELOAD => self.store.load(),
                SAFE_MODE_CHECK => self.check_safe_mode(ctx),
                PERMIT_TIMEOUT => proxy.on_permit_timeout(tag.arg, ctx),
                _ => {
                    _ = proxy.namenodes.on_timer(tag, ctx)
                        || self.monitor.on_timer(tag, ctx)
                        || zookeeper.is_some_and(|client| client.on_timer(tag, ctx));
                }
            },
            (Input::Connection(conn, event), Some(proxy)) => {
                let is_handled = proxy.server.on_connection(conn, event, ctx)
                    || proxy.namenodes.on_connection(conn, event, ctx)
                    || self.monitor.on_connection(conn, event, ctx)
                    || zookeeper.is_some_and(|client| client.on_connection(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (is_handled, event) {
                    ctx.discard(slot);
                }
            }
            (Input::Granted(Tag { kind: PERMIT, arg }), Some(proxy)) => proxy.on_permit(arg, ctx),
            (Input::Granted(tag), Some(proxy)) => proxy.on_handler(tag, self.in_safe_mode, ctx),
            (Input::Disk(..) | Input::Flow(..), _) | (_, None) => {}
        }
        self.drain(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "jvm start",
            HEARTBEAT => "router heartbeat interval",
            RELOAD => "router cache refresh",
            SAFE_MODE_CHECK => "router safe mode check",
            HANDLER => "router rpc handler",
            PERMIT | PERMIT_TIMEOUT => "router fairness permit",
            _ => (self.monitor.tag_name(tag))
                .or_else(|| self.proxy.as_ref()?.namenodes.tag_name(tag))
                .or_else(|| self.store.zookeeper.as_ref()?.tag_name(tag))
                .unwrap_or("router timer"),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.proxy.iter().for_each(|proxy| proxy.counters.export(scrape));
    }
}
