//! The ResourceManager process: connects the elector, the state store and the active services.

mod action_checks;
mod active;
mod transitions;

use std::collections::VecDeque;
use std::sync::Arc;

use action_checks::ActionChecks;
use active::ActiveServices;
use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{LabelValue, Metric, Scrape};
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Tag, Timer, Wall};
use hadr_core::history::{HistoryEvent, Position, ResourceName, Term};
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::ReplyTo;
use transitions::{Requester, State};

use crate::api::{
    ApplicationClientProtocol, ApplicationMasterProtocol, ClientRequest, ClientResponse, Command,
    ContainerManagementProtocol, HaState, RMAdminService, ResourceTracker,
};
use crate::bugs::Rules;
use crate::curator::Curator;
use crate::election::{Embedded, Latch};
use crate::events::{self, SERVING, app_event, event};
use crate::proxy::{Policy, Proxies};
use crate::records::FinalState;
use crate::server::{Server, discard};
use crate::store::{Backend, Completed, Entry, LocalStore, Store, StoreError, StoreOp};

const STARTED: u32 = 1;
const RECOVERED: u32 = 2;
const ACTIVATED: u32 = 3;
const DRAIN_TIMEOUT: u32 = 4;
const NEUTRAL_TIMEOUT: u32 = 5;
// The argument of these timers is the term in which they were armed.
const NODE_MONITOR: u32 = 6;
const MASTER_MONITOR: u32 = 7;
const VERIFY: u32 = 8;

const HA_STATE: Metric =
    Metric::gauge("ResourceManager/RMInfo", "State", "1 for the current HA state");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failover {
    None,
    Manual,
    Automatic,
}

pub(crate) struct Options {
    pub(crate) resource: ResourceName,
    pub(crate) rules: Rules,
    pub(crate) failover: Failover,
    /// With manual failover, an operator made the first ResourceManager active before the run.
    pub(crate) is_first: bool,
    pub(crate) fails_fast: bool,
    pub(crate) is_work_preserving: bool,
    pub(crate) backlog: u32,
    pub(crate) older_applications: u64,
    pub(crate) completed_max: u64,
    pub(crate) attempts_max: u64,
    pub(crate) zk_timeout: SimDuration,
    pub(crate) drain_timeout: SimDuration,
    pub(crate) scheduling_wait: SimDuration,
    pub(crate) node_heartbeat: SimDuration,
    pub(crate) node_expiry: SimDuration,
    pub(crate) master_expiry: SimDuration,
    pub(crate) container_expiry: SimDuration,
    pub(crate) start: SimDuration,
    pub(crate) activation: SimDuration,
    pub(crate) recover_work: SimDuration,
    pub(crate) launch_policy: Policy,
    /// The DNS names through which clients may call.
    pub(crate) names: Vec<ProcessId>,
    /// The number of clusters between which clients move, and this one's position among them.
    pub(crate) sites: u64,
    pub(crate) site_index: u64,
}

impl Options {
    /// When a container token that is issued now expires.
    fn token_expiry(&self, ctx: &Ctx<'_>) -> Wall {
        let now_ns = ctx.calendar_time().as_nanos();
        Wall::from_nanos(now_ns.saturating_add(self.container_expiry.as_nanos()))
    }
}

#[derive(Clone)]
pub(crate) struct ResourceManager {
    options: Arc<Options>,
    /// Shared by the ZooKeeper store and the latch.
    pub(crate) curator: Option<Curator>,
    pub(crate) embedded: Option<Embedded>,
    pub(crate) latch: Option<Latch>,
    store: Store,
    state: State,
    /// Distinguishes this process's periods as active in the history.
    term: Term,
    /// Transitions hold the ResourceManager's lock, so they run in order.
    transitions: VecDeque<(HaState, Requester)>,
    neutral_timer: Option<Timer>,
    has_handled_fatal_event: bool,
    /// Whether the active services failed to start and have not been created again.
    are_services_stopped: bool,
    fails_next_refresh: bool,
    /// Calls for delegation tokens that are being stored.
    token_calls: OrdMap<u64, ReplyTo>,
    checks: ActionChecks,
    admin: Server<RMAdminService>,
    clients: Server<ApplicationClientProtocol>,
    masters: Server<ApplicationMasterProtocol>,
    nodes: Server<ResourceTracker>,
    launcher: Proxies<ContainerManagementProtocol>,
}

impl ResourceManager {
    pub(crate) fn new(options: Options, backend: Backend) -> ResourceManager {
        ResourceManager {
            launcher: Proxies::new(options.launch_policy.clone()),
            options: Arc::new(options),
            curator: None,
            embedded: None,
            latch: None,
            store: Store::new(backend),
            state: State::Standby,
            term: Term(0),
            transitions: VecDeque::new(),
            neutral_timer: None,
            has_handled_fatal_event: false,
            are_services_stopped: false,
            fails_next_refresh: false,
            token_calls: OrdMap::new(),
            checks: ActionChecks::default(),
            admin: Server::new(),
            clients: Server::new(),
            masters: Server::new(),
            nodes: Server::new(),
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        self.curator.as_mut().is_some_and(|curator| curator.on_connection(conn, event, ctx))
            || self.embedded.as_mut().is_some_and(|elector| elector.on_connection(conn, event, ctx))
            || self.nodes.on_connection(conn, event, ctx)
            || self.clients.on_connection(conn, event, ctx)
            || self.masters.on_connection(conn, event, ctx)
            || self.admin.on_connection(conn, event, ctx)
            || self.launcher.on_connection(conn, event, ctx)
            || if let Backend::Hdfs(store) = &mut self.store.backend {
                store.client.on_connection(conn, event, ctx)
            } else {
                false
            }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            STARTED => self.start(ctx),
            RECOVERED => self.on_recovered(ctx),
            ACTIVATED => self.on_activated(ctx),
            DRAIN_TIMEOUT => self.store.abort(self.curator.as_mut()),
            NEUTRAL_TIMEOUT => {
                self.neutral_timer = None;
                self.transitions.push_back((HaState::Standby, Requester::Internal));
            }
            ActionChecks::NEUTRAL_TOO_LONG => {
                ctx.check(self.checks.on_neutral_too_long(self.is_active()))
            }
            NODE_MONITOR | MASTER_MONITOR | VERIFY if tag.arg == self.term.0 => {
                self.monitor(tag.kind, ctx)
            }
            Latch::REJOIN => {
                if let Some((latch, curator)) = self.latch.as_mut().zip(self.curator.as_mut()) {
                    latch.reset(curator, ctx);
                }
            }
            _ => {
                self.curator.iter_mut().for_each(|curator| curator.on_timer(tag, ctx));
                self.embedded.iter_mut().for_each(|elector| elector.on_timer(tag, ctx));
                self.launcher.on_timer(tag, ctx);
                if let Backend::Hdfs(store) = &mut self.store.backend {
                    store.on_timer(tag, ctx);
                }
            }
        }
    }

    /// Runs one of the active's periodic checks. Liveness is checked three times per expiry.
    fn monitor(&mut self, kind: u32, ctx: &mut Ctx<'_>) {
        let State::Active(active) = &mut self.state else { return };
        let expiry = match kind {
            NODE_MONITOR => {
                active.expire_nodes(ctx);
                self.options.node_expiry
            }
            MASTER_MONITOR => {
                active.expire_masters(ctx);
                self.options.master_expiry
            }
            _ => return self.store.queue.push_back(StoreOp::Verify),
        };
        ctx.arm(expiry.scaled(1, 3).max(SimDuration::from_millis(1)), Tag::with(kind, self.term.0));
    }

    fn on_granted(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if let Some(call) = self.admin.on_granted(tag, ctx) {
            return self.on_admin(call.request, call.reply_to, ctx);
        }
        let (client, master, node) = (
            self.clients.on_granted(tag, ctx),
            self.masters.on_granted(tag, ctx),
            self.nodes.on_granted(tag, ctx),
        );
        let State::Active(active) = &mut self.state else { return };
        if let Some(call) = client {
            let (resource, term) = (self.options.resource, self.term);
            ctx.record(HistoryEvent::RoleServed {
                resource,
                term,
                position: position(ctx.now().wall),
            });
            if let ClientRequest::Report(app) = call.request {
                active.add_poller(app, call.from, ctx);
            }
            match active.on_client(call.request) {
                Ok(ClientResponse::Token(token)) => {
                    self.token_calls.insert(token, call.reply_to);
                }
                result => self.clients.reply_gated(call.reply_to, result, SERVING, ctx),
            }
        } else if let Some(call) = master {
            let (attempt, request) = call.request;
            active.add_master(attempt, call.from, ctx);
            self.masters.reply_gated(
                call.reply_to,
                active.on_master(attempt, request, ctx),
                SERVING,
                ctx,
            );
        } else if let Some(call) = node {
            self.nodes.reply_gated(
                call.reply_to,
                Ok(active.on_node(call.request, ctx)),
                SERVING,
                ctx,
            );
        }
    }

    /// Passes one piece of work between the components. Returns `false` if there was none.
    fn advance(&mut self, ctx: &mut Ctx<'_>) -> bool {
        if let State::Active(active) = &mut self.state {
            for start in active.launches.drain(..) {
                self.launcher.launch(0, start, ctx);
            }
            while let Some(launch) = self.launcher.finished(ctx) {
                if launch.result.is_err() {
                    active.on_launch_failed(launch.request.container.id.attempt);
                }
            }
            self.store.queue.extend(active.writes.drain(..));
        }
        if self.start_transition(ctx) {
            return true;
        }
        if let Some(completed) = self.store.poll(self.curator.as_mut(), ctx) {
            self.on_store_completed(completed, ctx);
        } else if let Some(curator) = &mut self.curator
            && let Some(event) = curator.poll(ctx)
        {
            self.latch.iter_mut().for_each(|latch| latch.on_event(&event, curator, ctx));
            if let Backend::ZooKeeper(store) = &mut self.store.backend {
                store.on_event(event, ctx);
            }
        } else {
            let embedded = self.embedded.as_mut().and_then(|elector| elector.poll(ctx));
            let Some(callback) = embedded.or_else(|| self.latch.as_mut()?.callbacks.pop_front())
            else {
                return false;
            };
            self.on_callback(callback, ctx);
        }
        true
    }

    fn on_store_completed(&mut self, completed: Completed, ctx: &mut Ctx<'_>) {
        let Completed { op, started, outcome } = completed;
        match (op, outcome, &mut self.state) {
            (StoreOp::Load { .. }, outcome, _) => self.on_loaded(outcome.ok(), ctx),
            (StoreOp::Put { entry, .. }, Ok(_), State::Active(active)) => {
                active.on_stored(entry, ctx);
                self.record_write(started, ctx);
                if let Entry::Token(token) = entry
                    && let Some(call) = self.token_calls.remove(&token)
                {
                    self.clients.reply(call, Ok(ClientResponse::Token(token)), ctx);
                }
            }
            (StoreOp::Verify, Ok(_), _) => {
                ctx.arm(self.options.zk_timeout, Tag::with(VERIFY, self.term.0));
            }
            (
                StoreOp::Put { entry: Entry::Application { id, .. }, .. },
                Err(StoreError::TooLarge),
                State::Active(active),
            ) => {
                ctx.record(app_event(events::REJECTED, id, 0));
                active.complete(id, FinalState::Failed);
            }
            (_, Ok(_) | Err(StoreError::TooLarge), _) => {}
            (_, Err(error), _) => {
                ctx.record(event(events::STORE_FAILED, &[(error == StoreError::Fenced).into()]));
                // With HA, another ResourceManager may own the store. `RMStateStore` becomes FENCED
                // and drops its queue, because this one's state is no longer the stored one.
                let has_ha = self.options.failover != Failover::None;
                if mutation!("yarn/stay-active-when-fenced", has_ha, false) {
                    self.store.queue.clear();
                    self.on_fatal_event();
                } else if self.options.fails_fast {
                    return ctx.exit("a state store operation failed");
                }
                ctx.check(ActionChecks::on_store_failed(has_ha, self.has_handled_fatal_event));
            }
        }
    }

    /// Records a write that nothing ordered against those of other ResourceManagers.
    fn record_write(&self, started: Wall, ctx: &mut Ctx<'_>) {
        if !matches!(&self.store.backend, Backend::ZooKeeper(store) if store.is_fenced) {
            let (resource, term) = (self.options.resource, self.term);
            ctx.record(HistoryEvent::RoleWrote { resource, term, position: position(started) });
        }
    }
}

/// The state is not a log, so the time in milliseconds orders its changes.
const fn position(time: Wall) -> Position {
    Position(time.as_nanos() / 1_000_000)
}

impl Process for ResourceManager {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let start = ctx.stretched(self.options.start);
                ctx.arm(start, Tag::new(STARTED));
            }
            Input::Connection(conn, event) => {
                if !self.on_connection(conn, event, ctx) {
                    discard(event, ctx);
                }
            }
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Granted(tag) => self.on_granted(tag, ctx),
            Input::Disk(tag, outcome) => {
                if let Backend::Local(store) = &mut self.store.backend {
                    store.on_disk(tag, outcome);
                }
            }
            Input::Admin(slot) => {
                self.fails_next_refresh |= matches!(ctx.take::<Command>(slot), Command::FailRefresh)
            }
            Input::Flow(..) => {}
        }
        while self.advance(ctx) {}
        if let State::Active(active) = &mut self.state {
            active.require_heartbeats(ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            STARTED => "ResourceManager start",
            RECOVERED => "application recovery",
            ACTIVATED => "transition to active",
            DRAIN_TIMEOUT => "state store drain timeout",
            NEUTRAL_TIMEOUT | ActionChecks::NEUTRAL_TOO_LONG => "ZooKeeper disconnect timer",
            NODE_MONITOR => "NodeManager liveness check",
            MASTER_MONITOR => "ApplicationMaster liveness check",
            VERIFY => "active status check",
            Latch::REJOIN => "election rejoin delay",
            LocalStore::SYNC => "state store sync",
            _ => self
                .launcher
                .tag_name(tag)
                .or_else(|| self.curator.as_ref()?.tag_name(tag))
                .or_else(|| self.embedded.as_ref()?.tag_name(tag))
                .or_else(|| {
                    let Backend::Hdfs(store) = &self.store.backend else { return None };
                    store.tag_name(tag)
                })
                .unwrap_or("rpc handler"),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        for (state, holds) in [("active", self.is_active()), ("standby", !self.is_active())] {
            scrape.add_labelled(HA_STATE, ("state", LabelValue::Text(state.to_owned())), holds);
        }
        let active = if let State::Active(active) = &self.state { Some(&**active) } else { None };
        ActiveServices::export_metrics(active, scrape);
    }
}
