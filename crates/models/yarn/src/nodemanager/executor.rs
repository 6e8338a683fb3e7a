//! An executor container. It runs one task at a time: read, compute, write.
//!
//! The driver's call returns when the task ends or a heartbeat is due, and the driver repeats it.

use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::history::ContentHash;
use hadr_core::rpc::hadoop_ipc::{RemoteException, ReplyTo};
use hadr_hdfs::api::client_namenode::FilePath;

use super::{EXECUTOR_HEARTBEAT, Libraries, TASK_COMPUTED};
use crate::api::{Task, TaskState};
use crate::job_log::{self, Line};

pub(super) const LOST: RemoteException = RemoteException::Other("ExecutorLostFailure");
/// The default of `spark.executor.heartbeatInterval`.
const HEARTBEAT_INTERVAL: SimDuration = SimDuration::from_secs(10);

#[derive(Clone)]
pub(super) struct Executor {
    pid: u32,
    task: Option<Task>,
    state: TaskState,
    has_computed: bool,
    last_stream: u64,
    call: Option<(ReplyTo, Timer)>,
}

pub(super) const fn pid_of_stream(key: u64) -> u32 {
    (key >> 32) as u32
}

const fn file(path: FilePath) -> (FilePath, ContentHash) {
    (path, ContentHash(path.directory ^ path.name))
}

impl Executor {
    pub(super) fn new(pid: u32) -> Executor {
        Executor {
            pid,
            task: None,
            state: TaskState::Finished,
            has_computed: false,
            last_stream: u64::from(pid) << 32,
            call: None,
        }
    }

    pub(super) fn on_call(
        &mut self,
        task: Task,
        call: ReplyTo,
        libraries: &mut Libraries,
        ctx: &mut Ctx<'_>,
    ) {
        self.call = Some((
            call,
            ctx.arm(HEARTBEAT_INTERVAL, Tag::with(EXECUTOR_HEARTBEAT, self.pid.into())),
        ));
        if self.task.replace(task) == Some(task) {
            if self.state != TaskState::Running {
                self.reply(Ok(self.state), libraries, ctx);
            }
            return;
        }
        (self.state, self.has_computed) = (TaskState::Running, false);
        job_log::write(
            Line::TaskStarted {
                app: task.executor.attempt.app,
                index: task.index,
                time: task.time,
            },
            ctx,
        );
        self.last_stream += 1;
        match task.input.zip(libraries.hdfs.as_mut()) {
            Some((path, hdfs)) => hdfs.read((self.last_stream, false), file(path), ctx),
            None => self.on_stream_ended(true, libraries, ctx),
        }
    }

    pub(super) fn on_timer(&mut self, kind: u32, libraries: &mut Libraries, ctx: &mut Ctx<'_>) {
        if kind == EXECUTOR_HEARTBEAT {
            return self.reply(Ok(self.state), libraries, ctx);
        }
        self.has_computed = true;
        self.last_stream += 1;
        match self.task.and_then(|task| task.output).zip(libraries.hdfs.as_mut()) {
            Some((path, hdfs)) => hdfs.write(self.last_stream, file(path), ctx),
            None => self.on_stream_ended(true, libraries, ctx),
        }
    }

    pub(super) fn on_stream_ended(
        &mut self,
        succeeded: bool,
        libraries: &Libraries,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(task) = self.task.filter(|_| succeeded && !self.has_computed) {
            let time = ctx.stretched(task.time);
            ctx.arm(time, Tag::with(TASK_COMPUTED, self.pid.into()));
        } else {
            self.state = if succeeded { TaskState::Finished } else { TaskState::Failed };
            self.reply(Ok(self.state), libraries, ctx);
        }
    }

    pub(super) fn reply(
        &mut self,
        result: Result<TaskState, RemoteException>,
        libraries: &Libraries,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some((call, timer)) = self.call.take() {
            ctx.cancel(timer);
            libraries.executor_port.reply(call, result, ctx);
        }
    }
}
