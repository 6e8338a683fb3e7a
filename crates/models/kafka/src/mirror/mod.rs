//! A MirrorMaker 2 worker in dedicated mode: `DistributedHerder` for one flow.
//!
//! The workers of a flow form a group in the target cluster. With the default `tasks.max` of 1,
//! each connector has one task. The oldest member runs both.

mod checkpoint_task;
mod clusters;
mod drain;
pub(crate) mod flow;
mod source_task;

use checkpoint_task::{CheckpointOptions, CheckpointTask};
use clusters::{Clusters, Step};
use drain::Drain;
use flow::Flow;
use hadr_core::engine::{Ctx, FileName, Input, Process, Record, SimDuration, Tag, Timer};
use hadr_core::model::copy_job::{CopyJob, JOB_PORT};
use hadr_core::model::{Build, Placed};
use source_task::{SourceOptions, SourceTask};

use crate::cluster::written_partitions;
use crate::commands::Command;
use crate::keys::s;
use crate::library::{Event, GroupOptions, Membership};
use crate::topics::consumer_groups;
use crate::{events, mirror_keys as keys, tags};

/// `consumer.poll.timeout.ms`, for which a task sleeps at least.
const INTERVAL_MIN: SimDuration = s(1);
/// Exists once an operator has enabled the flow in `mm2.properties`.
const ENABLED: FileName = FileName("mm2-enabled", 0);

#[derive(Clone)]
struct Enabled;

impl Record for Enabled {
    fn bytes(&self) -> u32 {
        32
    }
}

#[derive(Clone)]
struct Tasks {
    source: SourceTask,
    checkpoint: Option<CheckpointTask>,
}

#[derive(Clone)]
enum Duty {
    Unassigned,
    /// Another worker has the tasks.
    Standby,
    /// That worker has left, and gets until this timer to return.
    Waiting(Timer),
    Running(Box<Tasks>),
}

#[derive(Clone)]
pub(crate) struct MirrorMaker {
    start: SimDuration,
    takeover_delay: SimDuration,
    source_options: SourceOptions,
    checkpoint_options: Option<CheckpointOptions>,
    is_enabled: bool,
    is_started: bool,
    clusters: Clusters,
    duty: Duty,
    drain: Drain,
}

impl MirrorMaker {
    pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<MirrorMaker, String> {
        let (population, config) = (build.population, &placed.config);
        let flow = Flow::of(population, placed)?;
        let mut clusters = Clusters::new(flow, population, written_partitions(build)?, config);
        // The defaults of `DistributedConfig`.
        clusters.target.library.membership = Some(Membership::new(GroupOptions {
            id: flow.id,
            session_timeout: s(10),
            heartbeat_interval: s(3),
            rebalance_timeout: s(60),
        }));
        let groups = consumer_groups(population).into_iter().map(|(_, id)| id).collect();
        Ok(MirrorMaker {
            start: config.get(keys::HADR_START),
            takeover_delay: config.get(keys::SCHEDULED_REBALANCE_MAX_DELAY),
            source_options: SourceOptions::new(config),
            checkpoint_options: CheckpointOptions::new(groups, config),
            is_enabled: flow.is_enabled,
            is_started: false,
            clusters,
            duty: Duty::Unassigned,
            drain: Drain::new(),
        })
    }

    fn start_tasks(&mut self, ctx: &mut Ctx<'_>) {
        let clusters = &mut self.clusters;
        let source = SourceTask::start(self.source_options, clusters, ctx);
        let options = self.checkpoint_options.clone();
        let checkpoint = options.map(|options| CheckpointTask::start(options, clusters, ctx));
        self.set_duty(Duty::Running(Box::new(Tasks { source, checkpoint })), ctx);
    }

    fn set_duty(&mut self, duty: Duty, ctx: &mut Ctx<'_>) {
        self.drain.start_over();
        match std::mem::replace(&mut self.duty, duty) {
            Duty::Running(mut tasks) => {
                events::record(events::MIRROR_STOPPED, &[], ctx);
                tasks.source.stop(&mut self.clusters, ctx);
                if let Some(task) = &tasks.checkpoint {
                    task.stop(&mut self.clusters, ctx);
                }
            }
            Duty::Waiting(timer) => _ = ctx.cancel(timer),
            Duty::Unassigned | Duty::Standby => {}
        }
    }

    fn on_assigned(&mut self, rank: usize, ctx: &mut Ctx<'_>) {
        match (rank, &self.duty) {
            (1.., _) => self.set_duty(Duty::Standby, ctx),
            (0, Duty::Standby) => {
                let timer = ctx.arm(self.takeover_delay, Tag::new(tags::MIRROR_TAKEOVER));
                self.set_duty(Duty::Waiting(timer), ctx);
            }
            (0, Duty::Unassigned) => self.start_tasks(ctx),
            (0, Duty::Waiting(_) | Duty::Running(_)) => {}
        }
    }

    fn on_event(&mut self, event: Event<Step>, ctx: &mut Ctx<'_>) {
        if let Event::Completed(step, response) = &event {
            self.drain.on_completed(*step, response, ctx);
        }
        let clusters = &mut self.clusters;
        match (event, &mut self.duty) {
            (Event::Assigned { rank, .. }, _) => self.on_assigned(rank, ctx),
            // Another worker may get the tasks, and both would copy every record.
            (
                Event::Revoked { is_lost: true } | Event::CoordinatorUnreachable,
                Duty::Running(_),
            ) => {
                clusters.target.library.forget_session(ctx);
                self.set_duty(Duty::Unassigned, ctx);
            }
            (Event::Fetched { partition, batch }, Duty::Running(tasks)) => {
                tasks.source.on_fetched(partition, batch, clusters, ctx)
            }
            (Event::OutOfRange { partition }, Duty::Running(tasks)) => {
                tasks.source.reset_offset(partition, clusters, ctx)
            }
            (Event::Completed(Step::Source(step), response), Duty::Running(tasks)) => {
                tasks.source.on_completed(step, &response, clusters, ctx)
            }
            (Event::Completed(Step::Checkpoint(step), response), Duty::Running(tasks)) => {
                if let Some(task) = &mut tasks.checkpoint {
                    task.on_completed(step, &response, clusters, ctx);
                }
            }
            // Tasks keep running during a cooperative rebalance.
            (_, _) => {}
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            tags::MIRROR_START => self.is_started = true,
            tags::MIRROR_TAKEOVER => self.start_tasks(ctx),
            _ => self.drain.on_timer(tag, ctx),
        }
        self.clusters.source.library.on_timer(tag, ctx);
        self.clusters.target.library.on_timer(tag, ctx);
        if let Duty::Running(tasks) = &mut self.duty {
            tasks.source.on_timer(tag, &mut self.clusters, ctx);
            if let Some(task) = &mut tasks.checkpoint {
                task.on_timer(tag, &mut self.clusters, ctx);
            }
        }
    }

    fn on_command(&mut self, command: Command, ctx: &mut Ctx<'_>) {
        let Duty::Running(tasks) = &mut self.duty else { return };
        match (command, tasks.source.has_failed) {
            (Command::FailTask, false) => {
                tasks.source.fail(
                    "Task threw an uncaught and unrecoverable exception",
                    &mut self.clusters,
                    ctx,
                );
            }
            (Command::RestartTask, true) => {
                tasks.source = SourceTask::start(self.source_options, &mut self.clusters, ctx);
            }
            (_, _) => {}
        }
    }

    fn await_start(&self, ctx: &mut Ctx<'_>) {
        let start = ctx.stretched(self.start);
        ctx.arm(start, Tag::new(tags::MIRROR_START));
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(event) = (self.clusters.source.library.events.pop_front())
            .or_else(|| self.clusters.target.library.events.pop_front())
        {
            self.on_event(event, ctx);
        }
        match &mut self.duty {
            Duty::Running(tasks) => {
                tasks.source.poll(&mut self.clusters, ctx);
                self.drain.poll(tasks, &mut self.clusters, ctx);
                if let Some(task) = &mut tasks.checkpoint {
                    task.poll(&self.clusters, ctx);
                }
            }
            // The runbook asks every worker, and so waits for the one with the tasks.
            Duty::Standby if self.drain.is_requested() => self.drain.end(true, ctx),
            Duty::Unassigned | Duty::Standby | Duty::Waiting(_) => {}
        }
        self.clusters.source.library.poll(ctx);
        self.clusters.target.library.poll(ctx);
    }
}

impl Process for MirrorMaker {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<CopyJob>(JOB_PORT);
                self.is_enabled |= ctx.records::<Enabled>(ENABLED).is_some();
                if self.is_enabled {
                    self.await_start(ctx);
                }
            }
            Input::Connection(conn, event) => {
                let sides = [&mut self.clusters.source, &mut self.clusters.target];
                match sides.into_iter().find(|side| side.library.has_opened(conn)) {
                    Some(side) => side.library.on_connection(conn, event, ctx),
                    None => self.drain.on_connection(conn, event, ctx),
                }
            }
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Admin(slot) => self.on_command(ctx.take::<Command>(slot), ctx),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        if self.drain.is_requested() && !std::mem::replace(&mut self.is_enabled, true) {
            ctx.replace(ENABLED, Enabled, Tag::new(tags::MIRROR_START));
            self.await_start(ctx);
        }
        if self.is_started {
            self.poll(ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        tags::name(tag)
    }
}
