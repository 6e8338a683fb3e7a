//! An ApplicationMaster that also drives its job, as Spark's does in cluster mode.
//!
//! It follows `AMRMClientImpl` towards the ResourceManager. Tasks go directly to the executors, so
//! they continue without a ResourceManager. A new attempt starts from the first task.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::digest::hash;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::history::ContentHash;
use hadr_core::rpc::hadoop_ipc::CallId;
use hadr_core::rpc::retry::Failure;
use hadr_hdfs::api::client_namenode::{ClientRequest, FilePath};

use super::{Libraries, MASTER_HEARTBEAT};
use crate::api::{
    Allocation, ApplicationMasterProtocol, MasterRequest, MasterResponse, NOT_REGISTERED,
    StartContainer, Task, TaskState,
};
use crate::events::{self, app_event};
use crate::exchanges::{self, Omission};
use crate::job_log::{self, Line};
use crate::proxy::Finished;
use crate::records::{ContainerId, FinalState, Job};

const HEARTBEAT_INTERVAL: SimDuration = SimDuration::from_secs(1);
/// `AMRMClientImpl.unregisterApplicationMaster` polls until the result is stored.
const UNREGISTER_INTERVAL: SimDuration = SimDuration::from_millis(100);
/// The default of `spark.task.maxFailures`.
const TASK_FAILURES_MAX: u32 = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
enum ExecutorState {
    Starting,
    Idle,
    Busy(u64),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Progress {
    Running,
    Committing(CallId),
    Committed,
}

#[derive(Clone)]
pub(super) struct Master {
    pid: u32,
    pub(super) container: ContainerId,
    pub(super) exit: Option<FinalState>,
    job: Job,
    /// `None` while it is not registered.
    response_id: Option<u64>,
    has_registered: bool,
    executors: OrdMap<ContainerId, (ProcessId, ExecutorState)>,
    /// Sent with every heartbeat, because a new ResourceManager has not seen earlier ones.
    released: Vec<ContainerId>,
    /// How many of `released` the last heartbeat carried.
    releases_sent: usize,
    pub(super) omission: Omission,
    /// Task indices continue from one stage to the next.
    pending: VecDeque<u64>,
    outputs: OrdMap<u64, Option<FilePath>>,
    failures: OrdMap<u64, u32>,
    launched_tasks: u64,
    progress: Progress,
}

impl Master {
    pub(super) fn new(pid: u32, container: ContainerId, job: Job) -> Master {
        Master {
            pid,
            container,
            exit: None,
            job,
            response_id: None,
            has_registered: false,
            executors: OrdMap::new(),
            released: Vec::new(),
            releases_sent: 0,
            omission: Omission::default(),
            pending: (0..job.tasks).collect(),
            outputs: OrdMap::new(),
            failures: OrdMap::new(),
            launched_tasks: 0,
            progress: Progress::Running,
        }
    }

    fn missing_executors(&self) -> u64 {
        self.job.executors.saturating_sub(self.executors.len() as u64)
    }

    /// Whether the next heartbeat would ask for anything, or end the job.
    pub(super) fn has_news(&self) -> bool {
        self.missing_executors() != 0
            || self.releases_sent != self.released.len()
            || self.progress == Progress::Committed
    }

    pub(super) fn heartbeat(&mut self, libraries: &mut Libraries, ctx: &mut Ctx<'_>) {
        self.releases_sent = self.released.len();
        let request = match self.response_id {
            None => MasterRequest::Register,
            Some(_) if self.progress == Progress::Committed => MasterRequest::Finish,
            Some(response_id) => MasterRequest::Allocate {
                response_id,
                ask: self.missing_executors(),
                release: self.released.clone(),
            },
        };
        libraries.scheduler.call(self.pid, (), (self.container.attempt, request), ctx);
    }

    pub(super) fn on_response(
        &mut self,
        call: Finished<ApplicationMasterProtocol, ()>,
        libraries: &mut Libraries,
        ctx: &mut Ctx<'_>,
    ) {
        let next = Tag::with(MASTER_HEARTBEAT, self.pid.into());
        match call.result {
            Ok(MasterResponse::Registered) => {
                if std::mem::replace(&mut self.has_registered, true) {
                    ctx.record(app_event(events::AM_RESYNCED, self.container.attempt.app, 0));
                }
                self.response_id = Some(0);
                self.heartbeat(libraries, ctx);
            }
            Err(Failure::Remote(NOT_REGISTERED)) => {
                self.response_id = None;
                self.heartbeat(libraries, ctx);
            }
            Ok(MasterResponse::Allocated(allocation)) => {
                self.on_allocation(allocation, libraries, ctx);
                let timer = ctx.arm(HEARTBEAT_INTERVAL, next);
                if !self.has_news() {
                    let app = self.container.attempt.app;
                    let heartbeats = exchanges::of_application(ctx.me(), call.target, app);
                    self.omission.begin(
                        heartbeats,
                        timer,
                        HEARTBEAT_INTERVAL + call.round_trip,
                        ctx,
                    );
                }
            }
            Ok(MasterResponse::Finished { is_unregistered: false }) => {
                ctx.arm(UNREGISTER_INTERVAL, next);
            }
            Ok(MasterResponse::Finished { is_unregistered: true }) => {
                self.exit = Some(FinalState::Finished)
            }
            Err(_) => self.exit = Some(FinalState::Failed),
        }
    }

    fn on_allocation(
        &mut self,
        allocation: Allocation,
        libraries: &mut Libraries,
        ctx: &mut Ctx<'_>,
    ) {
        self.response_id = Some(allocation.response_id);
        for container in allocation.allocated {
            if self.missing_executors() == 0 {
                self.released.push(container.id);
            } else if !self.executors.contains_key(&container.id) {
                let node = container.node.process;
                self.executors.insert(container.id, (node, ExecutorState::Starting));
                libraries.launcher.launch(
                    self.pid,
                    StartContainer { container, job_of: None },
                    ctx,
                );
            }
        }
        allocation.completed.into_iter().for_each(|id| self.remove_executor(id, ctx));
    }

    pub(super) fn on_launched(&mut self, id: ContainerId, succeeded: bool, ctx: &mut Ctx<'_>) {
        match self.executors.get_mut(&id) {
            Some((_, state)) if succeeded => *state = ExecutorState::Idle,
            Some(_) | None => self.remove_executor(id, ctx),
        }
    }

    fn remove_executor(&mut self, id: ContainerId, ctx: &mut Ctx<'_>) {
        let Some((_, state)) = self.executors.remove(&id) else { return };
        self.released.push(id);
        if let ExecutorState::Busy(index) = state {
            self.retry_task(index, ctx);
        }
    }

    fn retry_task(&mut self, index: u64, ctx: &mut Ctx<'_>) {
        ctx.record(app_event(events::TASK_FAILED, self.container.attempt.app, index));
        self.pending.push_front(index);
        let failures = self.failures.entry(index).or_default();
        *failures += 1;
        if TASK_FAILURES_MAX <= *failures {
            self.exit = Some(FinalState::Failed);
        }
    }

    /// `result` is `None` if the executor did not respond.
    pub(super) fn on_task(
        &mut self,
        task: Task,
        result: Option<TaskState>,
        libraries: &mut Libraries,
        ctx: &mut Ctx<'_>,
    ) {
        let Some((node, state)) = self.executors.get_mut(&task.executor) else { return };
        match result {
            None => self.remove_executor(task.executor, ctx),
            Some(TaskState::Running) => libraries.tasks.call_server(*node, self.pid, (), task, ctx),
            Some(TaskState::Failed) => {
                *state = ExecutorState::Idle;
                self.retry_task(task.index, ctx);
            }
            Some(TaskState::Finished) => {
                *state = ExecutorState::Idle;
                self.outputs.insert(task.index, task.output);
                if (self.outputs.len() as u64).is_multiple_of(self.job.tasks) {
                    self.on_stage_ended(libraries, ctx);
                }
            }
        }
    }

    /// Each attempt has its own directory. File 0 is the `_SUCCESS` marker.
    fn directory(&self) -> u64 {
        hash(&self.container.attempt.word().to_le_bytes()) >> 2
    }

    fn on_stage_ended(&mut self, libraries: &mut Libraries, ctx: &mut Ctx<'_>) {
        let Some(hdfs) = libraries.hdfs.as_mut().filter(|_| self.job.uses_hdfs) else {
            return self.on_committed(true, ctx);
        };
        if self.outputs.len() as u64 == self.job.tasks {
            return self.pending.extend(self.job.tasks..2 * self.job.tasks);
        }
        let path = FilePath { directory: self.directory(), name: 0 };
        let marker = ClientRequest::Create { path, content: ContentHash(path.directory) };
        self.progress = Progress::Committing(hdfs.call(marker, ctx));
    }

    pub(super) fn awaits(&self, call: CallId) -> bool {
        self.progress == Progress::Committing(call)
    }

    pub(super) fn on_committed(&mut self, succeeded: bool, ctx: &mut Ctx<'_>) {
        if succeeded {
            self.progress = Progress::Committed;
            job_log::write(Line::Committed(self.container.attempt.app), ctx);
            ctx.tracepoint(events::COMMITTED.tracepoint());
        } else {
            self.exit = Some(FinalState::Failed);
        }
    }

    /// Gives pending tasks to idle executors.
    pub(super) fn schedule(&mut self, libraries: &mut Libraries, ctx: &mut Ctx<'_>) {
        let directory = self.directory();
        for (&executor, (node, state)) in self.executors.iter_mut() {
            let Some(index) = self.pending.pop_front_if(|_| *state == ExecutorState::Idle) else {
                continue;
            };
            *state = ExecutorState::Busy(index);
            self.launched_tasks += 1;
            let input =
                index.checked_sub(self.job.tasks).and_then(|parent| *self.outputs.get(&parent)?);
            let output =
                self.job.uses_hdfs.then_some(FilePath { directory, name: self.launched_tasks });
            let task = Task { executor, index, time: self.job.task_time, input, output };
            libraries.tasks.call_server(*node, self.pid, (), task, ctx);
        }
    }
}
