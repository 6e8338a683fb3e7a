//! The ZKFC's health monitor and delayed recheck threads.
//!
//! Upstream: `HealthMonitor.MonitorDaemon`, `ZKFailoverController.recheckElectability`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::sparse::{DENSE_WINDOW, Exchange};
use hadr_core::engine::time::SimDuration;
use hadr_core::rpc::hadoop_ipc::{CallOutcome, Completion};
use hadr_elector::health::{Effect, Input};
use hadr_elector::{Failure, Health, Input as ElectorInput, Recheck, Verdict};

use super::tags::{self, Thread};
use super::{MonitorJob, ZkfcState, record};
use crate::api::ha_service::{HEALTH_CHECK_FAILED, HaRequest, HaResponse, HaService};
use crate::fencing::key;

impl ZkfcState {
    pub(super) fn begin_health_check(&mut self, ctx: &mut Ctx<'_>) {
        self.step_monitor(Input::Round, ctx);
    }

    fn step_monitor(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match self.monitor.step(input) {
            Effect::GetServiceStatus => self.check(HaRequest::GetServiceStatus, ctx),
            Effect::MonitorHealth => self.check(HaRequest::MonitorHealth, ctx),
            Effect::Report(status) => {
                self.monitor_job = Some(MonitorJob::Verify(status));
                self.acquire_elector_lock(Thread::Monitor, ctx);
            }
            Effect::Enter(health) => {
                self.monitor_job = Some(MonitorJob::SetHealth(health));
                self.acquire_controller_lock(Thread::Monitor, ctx);
            }
            Effect::Sleep(duration) => self.sleep(duration, ctx),
        }
    }

    /// Schedules the next health check, allowing fast-forwarding if this one changed nothing.
    fn sleep(&mut self, duration: SimDuration, ctx: &mut Ctx<'_>) {
        let state = Some((self.monitor, self.controller));
        let is_unchanged = std::mem::replace(&mut self.last_round_state, state) == state;
        if is_unchanged && ctx.is_sparse() {
            let timer = ctx.arm(duration, Tag::new(tags::HEALTH_CHECK));
            ctx.omit_heartbeats(self.health_checks(ctx), timer, duration);
        } else if is_unchanged {
            let node = self.settings.local().namenode.process;
            ctx.arm_periodic(duration, Tag::new(tags::HEALTH_CHECK), &[node]);
        } else {
            ctx.arm(duration, Tag::new(tags::HEALTH_CHECK));
        }
    }

    fn health_checks(&self, ctx: &Ctx<'_>) -> Exchange {
        Exchange::new(ctx.me(), self.settings.local().namenode.process)
    }

    /// Keeps sparse mode from omitting the next health checks.
    pub(super) fn require_health_checks(&self, ctx: &mut Ctx<'_>) {
        ctx.require_heartbeats(self.health_checks(ctx), DENSE_WINDOW);
    }

    fn check(&mut self, request: HaRequest, ctx: &mut Ctx<'_>) {
        let mut to = key(self.settings.local().namenode, self.settings.health);
        to.server.port = self.settings.lifeline.unwrap_or(to.server.port);
        self.monitor_call = Some((self.ha.call_periodic(to, request, ctx), request));
    }

    /// Handles a completed NameNode call that is not the fencer's.
    pub(super) fn on_ha_response(&mut self, done: &Completion<HaService>, ctx: &mut Ctx<'_>) {
        let monitor_call = self.monitor_call.filter(|(call, _)| *call == done.call);
        if let Some((_, request)) = monitor_call {
            self.monitor_call = None;
            let result = match done.outcome {
                CallOutcome::Reply(response) => Ok(response),
                CallOutcome::Remote(HEALTH_CHECK_FAILED) => Err(Failure::HealthCheck),
                CallOutcome::Remote(_) | CallOutcome::Failed(_) => Err(Failure::Transport),
            };
            if result.is_err() {
                self.require_health_checks(ctx);
            }
            let input = match (request, result) {
                (HaRequest::GetServiceStatus, Ok(HaResponse::Status(status))) => {
                    Input::Status(Ok(status.state))
                }
                (HaRequest::GetServiceStatus, Ok(HaResponse::Done)) => {
                    Input::Status(Err(Failure::Transport))
                }
                (HaRequest::GetServiceStatus, Err(failure)) => Input::Status(Err(failure)),
                (_, result) => Input::Checked(result.map(|_| ())),
            };
            self.step_monitor(input, ctx);
        } else if !self.on_callback_response(done, ctx) {
            self.on_cede_response(done, ctx);
        }
    }

    /// The monitor's thread has the controller's lock, and the elector's if its job needs it.
    pub(super) fn on_monitor_locked(&mut self, ctx: &mut Ctx<'_>) {
        match self.monitor_job {
            Some(MonitorJob::SetHealth(health)) => {
                let code = match health {
                    Health::Initializing => 0,
                    Health::NotResponding => 1,
                    Health::Healthy => 2,
                    Health::Unhealthy => 3,
                };
                self.record_event(record::HEALTH, [self.local_namenode_id(), code, 0, 0], ctx);
                if self.controller.set_last_health(health) && !self.settings.http_timeout.is_zero()
                {
                    self.begin_dump(ctx); // still with the lock
                } else {
                    self.on_health_set(ctx);
                }
            }
            Some(MonitorJob::Recheck) => self.recheck(ctx),
            Some(MonitorJob::Verify(status)) => {
                let verdict = self.controller.verify(status, ctx.now().monotonic);
                if verdict != Verdict::Nothing {
                    self.last_round_state = None;
                }
                match verdict {
                    Verdict::Nothing => self.on_elector_returned(ctx),
                    Verdict::Recheck => self.recheck(ctx),
                    Verdict::QuitAsObserver | Verdict::QuitAsChanged => {
                        self.record_event(
                            record::CHANGED,
                            [self.local_namenode_id(), 0, 0, 0],
                            ctx,
                        );
                        self.quit(true, ctx);
                    }
                }
            }
            None => unreachable!("the monitor takes a lock for a job"),
        }
    }

    /// After `setLastHealthState`, releases the controller's lock so that `recheckElectability` can
    /// take both in order.
    pub(super) fn on_health_set(&mut self, ctx: &mut Ctx<'_>) {
        ctx.release(self.controller_lock);
        self.monitor_job = Some(MonitorJob::Recheck);
        self.acquire_elector_lock(Thread::Monitor, ctx);
    }

    pub(super) fn on_monitor_job_done(&mut self, ctx: &mut Ctx<'_>) {
        match self.monitor_job.take() {
            Some(MonitorJob::Verify(_)) => self.step_monitor(Input::Reported, ctx),
            Some(MonitorJob::Recheck | MonitorJob::SetHealth(_)) => {
                self.step_monitor(Input::Entered, ctx);
            }
            None => unreachable!("the monitor releases its locks after a job"),
        }
    }

    /// `recheckElectability`, with both locks.
    pub(super) fn recheck(&mut self, ctx: &mut Ctx<'_>) {
        match self.controller.recheck(ctx.now().monotonic) {
            Recheck::Join => self.step_elector(ElectorInput::Join(self.own_contents()), ctx),
            Recheck::Quit { need_fence } => self.quit(need_fence, ctx),
            Recheck::Later(duration) => {
                ctx.arm(duration, Tag::new(tags::RECHECK));
                self.on_elector_returned(ctx);
            }
            Recheck::Nothing => self.on_elector_returned(ctx),
        }
    }

    /// `quitElection`, with both locks.
    pub(super) fn quit(&mut self, need_fence: bool, ctx: &mut Ctx<'_>) {
        if need_fence {
            ctx.tracepoint(record::NOT_RESPONDING_QUIT);
        }
        self.record_event(record::QUIT, [self.local_namenode_id(), need_fence.into(), 0, 0], ctx);
        self.step_elector(ElectorInput::Quit { need_fence }, ctx);
    }

    /// The delay before rejoining the election has elapsed.
    pub(super) fn on_recheck_due(&mut self, ctx: &mut Ctx<'_>) {
        self.rechecks_due += 1;
        if self.rechecks_due == 1 {
            self.acquire_elector_lock(Thread::Delay, ctx);
        }
    }

    pub(super) fn on_recheck_done(&mut self, ctx: &mut Ctx<'_>) {
        self.rechecks_due -= 1;
        if 0 < self.rechecks_due {
            self.acquire_elector_lock(Thread::Delay, ctx);
        }
    }
}
