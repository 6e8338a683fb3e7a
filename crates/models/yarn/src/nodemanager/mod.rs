//! The NodeManager: `NodeStatusUpdaterImpl` and `ContainerManagerImpl`.
//!
//! Its containers run inside the same simulated process, so they stop and die with it.

mod action_checks;
mod disk_health;
mod executor;
mod master;

use std::ops::RangeInclusive;
use std::sync::Arc;

use disk_health::DiskHealth;
use executor::Executor;
use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Tag};
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::{LocalFailure, RemoteException, listen_backlog};
use hadr_core::rpc::retry::Failure;
use hadr_hdfs::streams::{DfsClient, Ended, Found};
use master::Master;

use crate::api::{
    ApplicationMasterProtocol, ContainerManagementProtocol, ExecutorBackend, NodeRequest,
    NodeResponse, NodeStatus, Protocol, ResourceTracker, StartContainer, TOKEN_EXPIRED,
};
use crate::events::{self, event};
use crate::exchanges::{self, Omission};
use crate::proxy::{Finished, Policy, Proxies};
use crate::records::{ContainerId, FinalState, Job, NodeId};
use crate::server::{Server, discard};
use crate::{job_log, keys};

const STARTED: u32 = 1;
const HEARTBEAT: u32 = 2;
const DISK_CHECK: u32 = 3;
// The argument of these timers is a container's process number.
const MASTER_STARTED: u32 = 4;
const MASTER_HEARTBEAT: u32 = 5;
const TASK_COMPUTED: u32 = 6;
const EXECUTOR_HEARTBEAT: u32 = 7;

/// The assumed time until an ApplicationMaster's JVM makes its first call.
const MASTER_START: SimDuration = SimDuration::from_secs(1);
/// The default of `spark.network.timeout`.
const EXECUTOR_TIMEOUT: SimDuration = SimDuration::from_secs(120);
const NO_SPACE: RemoteException = RemoteException::Other("IOException: No space left on device");
/// Linux's `ip_local_port_range`.
const EPHEMERAL_PORTS: RangeInclusive<u16> = 32_768..=60_999;
const CONTAINERS_RUNNING: Metric =
    Metric::gauge("NodeManager/NodeManagerMetrics", "ContainersRunning", "Running containers");

/// The libraries that containers use. Each container is a separate user of the proxies.
#[derive(Clone)]
struct Libraries {
    scheduler: Proxies<ApplicationMasterProtocol>,
    launcher: Proxies<ContainerManagementProtocol>,
    tasks: Proxies<ExecutorBackend>,
    executor_port: Server<ExecutorBackend>,
    hdfs: Option<DfsClient>,
}

#[derive(Clone)]
pub(crate) struct NodeManager {
    capacity: u64,
    backlog: u32,
    start: SimDuration,
    interval: SimDuration,
    is_work_preserving: bool,
    jobs: Arc<OrdMap<ProcessId, Job>>,
    tracker: Proxies<ResourceTracker>,
    has_fixed_port: bool,
    port: Server<ContainerManagementProtocol>,
    disk: DiskHealth,
    /// Whether the last container's token had expired.
    rejects_tokens: bool,
    /// `None` while it is not registered.
    rm_identifier: Option<u64>,
    has_registered: bool,
    response_id: u64,
    /// Whether a container or the health has changed since the last report.
    has_news: bool,
    omission: Omission,
    /// The process number of each running container.
    running: OrdMap<ContainerId, u32>,
    last_pid: u32,
    completed: Vec<(ContainerId, FinalState)>,
    masters: OrdMap<u32, Master>,
    executors: OrdMap<u32, Executor>,
    libraries: Libraries,
}

impl NodeManager {
    pub(crate) fn new(
        config: &Config,
        managers: Vec<ProcessId>,
        jobs: OrdMap<ProcessId, Job>,
        hdfs: Option<DfsClient>,
    ) -> NodeManager {
        NodeManager {
            capacity: config.get(keys::HADR_CONTAINERS),
            backlog: listen_backlog(config),
            start: config.get(keys::HADR_START),
            interval: SimDuration::from_secs(1),
            is_work_preserving: config.get(keys::WORK_PRESERVING),
            jobs: Arc::new(jobs),
            tracker: Proxies::new(Policy::resource_tracker(config, managers.clone())),
            has_fixed_port: config.get(keys::NM_ADDRESS) != 0,
            port: Server::new(),
            disk: DiskHealth::new(config),
            rejects_tokens: false,
            rm_identifier: None,
            has_registered: false,
            response_id: 0,
            has_news: false,
            omission: Omission::default(),
            running: OrdMap::new(),
            last_pid: 0,
            completed: Vec::new(),
            masters: OrdMap::new(),
            executors: OrdMap::new(),
            libraries: Libraries {
                scheduler: Proxies::new(Policy::resource_manager(config, managers)),
                launcher: Proxies::new(Policy::node_manager(config)),
                tasks: Proxies::new(Policy::once(config, EXECUTOR_TIMEOUT)),
                executor_port: Server::new(),
                hdfs,
            },
        }
    }

    /// The number of a fixed port makes no difference, so all use the same one.
    fn node_id(&self, ctx: &Ctx<'_>) -> NodeId {
        let mut ephemeral = EPHEMERAL_PORTS.cycle();
        let ephemeral = ephemeral.nth(ctx.starts() as usize).filter(|_| !self.has_fixed_port);
        NodeId { process: ctx.me(), port: ephemeral.unwrap_or(ContainerManagementProtocol::PORT) }
    }

    fn report_status(&mut self, ctx: &mut Ctx<'_>) {
        self.has_news = false;
        let status = NodeStatus {
            node: self.node_id(ctx),
            is_healthy: self.disk.is_healthy,
            running: self.running.keys().copied().collect(),
            completed: self.completed.clone(),
        };
        let request = match self.rm_identifier {
            None => NodeRequest::Register { capacity: self.capacity, status },
            Some(_) => NodeRequest::Heartbeat { response_id: self.response_id, status },
        };
        self.tracker.call(0, (), request, ctx);
    }

    fn on_status_changed(&mut self, ctx: &mut Ctx<'_>) {
        self.has_news = true;
        self.omission.end(ctx);
    }

    fn on_tracker_response(&mut self, call: Finished<ResourceTracker, ()>, ctx: &mut Ctx<'_>) {
        let succeeded = call.result.is_ok();
        match call.result {
            Ok(NodeResponse::Registered { rm_identifier }) => {
                (self.rm_identifier, self.response_id) = (Some(rm_identifier), 0);
                if std::mem::replace(&mut self.has_registered, true) {
                    ctx.record(event(events::RESYNCED, &[self.running.len() as u64]));
                }
                return self.report_status(ctx);
            }
            Ok(NodeResponse::Resync) => {
                self.rm_identifier = None;
                while !self.is_work_preserving
                    && let Some((&id, _)) = self.running.first_key_value()
                {
                    self.end_container(id, FinalState::Killed, ctx);
                }
                return self.report_status(ctx);
            }
            Ok(NodeResponse::Normal { response_id, next_interval, clean_up, forget }) => {
                (self.response_id, self.interval) = (response_id, next_interval);
                self.completed.retain(|(id, _)| !forget.contains(id));
                clean_up.into_iter().for_each(|id| self.end_container(id, FinalState::Killed, ctx));
            }
            Err(_) if self.rm_identifier.is_none() => {
                return ctx.exit("cannot register with a ResourceManager");
            }
            Err(Failure::Local(LocalFailure::ConnectRefused)) => {
                return ctx.exit("gave up connecting to a ResourceManager");
            }
            Err(_) => {}
        }
        let timer = ctx.arm(self.interval, Tag::new(HEARTBEAT));
        if succeeded && !self.has_news {
            let heartbeats = exchanges::of_node(self.node_id(ctx), call.target);
            self.omission.begin(heartbeats, timer, self.interval + call.round_trip, ctx);
        }
    }

    fn start_container(
        &mut self,
        request: StartContainer,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), RemoteException> {
        let StartContainer { container, job_of } = request;

        // The new ResourceManager learnt this node's containers when it registered. It does not
        // know of this one, and may have given its resources to another.
        let is_current = self.rm_identifier == Some(container.rm_identifier);
        if !mutation!("yarn/accept-old-container-token", is_current, true) {
            return Err(RemoteException::Other(
                "InvalidContainerException: from a previous ResourceManager",
            ));
        }

        if self.running.contains_key(&container.id)
            || self.completed.iter().any(|(id, _)| *id == container.id)
        {
            return Err(RemoteException::Other("YarnException: the container was already started"));
        }

        // The ResourceManager may take an unused container back after this time. The token comes
        // from another host's clock, so a node that is far ahead can start nothing.
        let is_expired = container.expires < ctx.calendar_time();
        if std::mem::replace(&mut self.rejects_tokens, is_expired) != is_expired {
            let change = if is_expired { events::TOKEN_EXPIRED } else { events::TOKEN_ACCEPTED };
            ctx.record(event(change, &[]));
        }
        if is_expired {
            return Err(TOKEN_EXPIRED);
        }

        ctx.check(action_checks::may_start(self.rm_identifier, container.rm_identifier));
        // The container cannot localize its files. A driver learns this at once, because it would
        // never send a task to an executor that has not started.
        if !ctx.has_room() {
            self.completed.push((container.id, FinalState::Failed));
            self.on_status_changed(ctx);
            return job_of.map(drop).ok_or(NO_SPACE);
        }

        self.last_pid += 1;
        let pid = self.last_pid;
        self.running.insert(container.id, pid);
        self.on_status_changed(ctx);
        if let Some(job) = job_of.and_then(|client| self.jobs.get(&client)) {
            self.masters.insert(pid, Master::new(pid, container.id, *job));
            let start = ctx.stretched(MASTER_START);
            ctx.arm(start, Tag::with(MASTER_STARTED, pid.into()));
        } else {
            self.executors.insert(pid, Executor::new(pid));
        }
        Ok(())
    }

    fn end_container(&mut self, id: ContainerId, end: FinalState, ctx: &mut Ctx<'_>) {
        let Some(pid) = self.running.remove(&id) else { return };
        self.completed.push((id, end));
        self.on_status_changed(ctx);
        if let Some(mut executor) = self.executors.remove(&pid) {
            executor.reply(Err(executor::LOST), &self.libraries, ctx);
        }
        if let Some(mut master) = self.masters.remove(&pid) {
            master.omission.end(ctx);
        }
        self.libraries.scheduler.close(pid, ctx);
        self.libraries.launcher.close(pid, ctx);
        self.libraries.tasks.close(pid, ctx);
    }

    fn with_master(
        &mut self,
        pid: u32,
        ctx: &mut Ctx<'_>,
        action: impl FnOnce(&mut Master, &mut Libraries, &mut Ctx<'_>),
    ) {
        let Some(master) = self.masters.get_mut(&pid) else { return };
        action(master, &mut self.libraries, ctx);
        if master.has_news() {
            master.omission.end(ctx);
        }
        match (master.container, master.exit) {
            (id, Some(end)) => self.end_container(id, end, ctx),
            (_, None) => master.schedule(&mut self.libraries, ctx),
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let Libraries { scheduler, launcher, tasks, executor_port, hdfs } = &mut self.libraries;
        self.tracker.on_connection(conn, event, ctx)
            || scheduler.on_connection(conn, event, ctx)
            || launcher.on_connection(conn, event, ctx)
            || tasks.on_connection(conn, event, ctx)
            || self.port.on_connection(conn, event, ctx)
            || executor_port.on_connection(conn, event, ctx)
            || hdfs.as_mut().is_some_and(|hdfs| hdfs.on_connection(conn, event, ctx))
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let (pid, libraries) = (u32::try_from(tag.arg).unwrap_or(0), &mut self.libraries);
        match tag.kind {
            STARTED => {
                self.port.open(self.backlog, ctx);
                libraries.executor_port.open(self.backlog, ctx);
                libraries.hdfs.iter_mut().for_each(|hdfs| hdfs.start(ctx));
                self.disk.check(ctx);
                self.report_status(ctx);
            }
            DISK_CHECK => {
                if self.disk.check(ctx) {
                    self.on_status_changed(ctx);
                }
            }
            HEARTBEAT => self.report_status(ctx),
            MASTER_STARTED | MASTER_HEARTBEAT => self.with_master(pid, ctx, Master::heartbeat),
            TASK_COMPUTED | EXECUTOR_HEARTBEAT => {
                if let Some(executor) = self.executors.get_mut(&pid) {
                    executor.on_timer(tag.kind, libraries, ctx);
                }
            }
            _ => {
                self.tracker.on_timer(tag, ctx);
                libraries.scheduler.on_timer(tag, ctx);
                libraries.launcher.on_timer(tag, ctx);
                libraries.tasks.on_timer(tag, ctx);
                if let Some(hdfs) = &mut libraries.hdfs {
                    hdfs.on_timer(tag, ctx);
                }
            }
        }
    }

    fn on_granted(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if let Some(call) = self.port.on_granted(tag, ctx) {
            let result = self.start_container(call.request, ctx);
            self.port.reply(call.reply_to, result, ctx);
        } else if let Some(call) = self.libraries.executor_port.on_granted(tag, ctx) {
            match self
                .running
                .get(&call.request.executor)
                .and_then(|pid| self.executors.get_mut(pid))
            {
                Some(executor) => {
                    executor.on_call(call.request, call.reply_to, &mut self.libraries, ctx)
                }
                None => self.libraries.executor_port.reply(call.reply_to, Err(executor::LOST), ctx),
            }
        }
    }

    /// Delivers the result of one call or stream, if any has ended.
    fn deliver(&mut self, ctx: &mut Ctx<'_>) -> Option<()> {
        if let Some(call) = self.tracker.finished(ctx) {
            self.on_tracker_response(call, ctx);
        } else if let Some(call) = self.libraries.scheduler.finished(ctx) {
            self.with_master(call.user, ctx, |master, libraries, ctx| {
                master.on_response(call, libraries, ctx)
            });
        } else if let Some(call) = self.libraries.launcher.finished(ctx) {
            self.with_master(call.user, ctx, |master, _, ctx| {
                master.on_launched(call.request.container.id, call.result.is_ok(), ctx)
            });
        } else if let Some(call) = self.libraries.tasks.finished(ctx) {
            self.with_master(call.user, ctx, |master, libraries, ctx| {
                master.on_task(call.request, call.result.ok(), libraries, ctx)
            });
        } else {
            match self.libraries.hdfs.as_mut()?.ended(ctx)? {
                Ended::Stream(key, found) => {
                    if let Some(executor) = self.executors.get_mut(&executor::pid_of_stream(key)) {
                        executor.on_stream_ended(found == Found::Content, &self.libraries, ctx);
                    }
                }
                Ended::Call(call, result) => {
                    if let Some((&pid, _)) =
                        self.masters.iter().find(|(_, master)| master.awaits(call))
                    {
                        self.with_master(pid, ctx, |master, _, ctx| {
                            master.on_committed(result.is_ok(), ctx)
                        });
                    }
                }
            }
        }
        Some(())
    }
}

impl Process for NodeManager {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.port = Server::on_port(self.node_id(ctx).port);
                self.tracker.on_process_started(ctx);
                let start = ctx.stretched(self.start);
                ctx.arm(start, Tag::new(STARTED));
            }
            Input::Connection(conn, event) => {
                if !self.on_connection(conn, event, ctx) {
                    discard(event, ctx);
                }
            }
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Granted(tag) => self.on_granted(tag, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Flow(..) => {}
        }
        while self.deliver(ctx).is_some() {}
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            STARTED => "NodeManager start",
            HEARTBEAT => "NodeManager heartbeat interval",
            DISK_CHECK => "disk health check interval",
            MASTER_STARTED => "ApplicationMaster launch",
            MASTER_HEARTBEAT => "ApplicationMaster heartbeat interval",
            TASK_COMPUTED => "task computation",
            EXECUTOR_HEARTBEAT => "executor heartbeat interval",
            job_log::SYNC => "job log sync",
            _ => self
                .tracker
                .tag_name(tag)
                .or_else(|| self.libraries.scheduler.tag_name(tag))
                .or_else(|| self.libraries.launcher.tag_name(tag))
                .or_else(|| self.libraries.tasks.tag_name(tag))
                .or_else(|| self.libraries.hdfs.as_ref()?.tag_name(tag))
                .unwrap_or("rpc handler"),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        scrape.add(CONTAINERS_RUNNING, self.running.len());
    }
}
