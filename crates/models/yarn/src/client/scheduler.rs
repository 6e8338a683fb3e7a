//! A workflow scheduler, such as Oozie or Airflow with retries, for a client that can change sites.
//!
//! YARN's state is not replicated, so another site does not know the applications of the first.
//! The scheduler remembers each accepted application until it has ended. It asks for those that no
//! thread waits for, and submits one again if another site denies knowing it. It cannot tell
//! whether the first site has run it meanwhile.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::mutation;
use hadr_core::rpc::retry::Failure;

use super::audit::Audit;
use super::{Call, Calls, SCHEDULER_PASS, SUBMIT_POLL, record_end};
use crate::api::{APP_NOT_FOUND, ClientRequest, ClientResponse};
use crate::events::{self, app_event, event};
use crate::job_log::{self, Line};
use crate::records::{AppId, AppState, Submission};

/// The proxy user of these calls.
pub(super) const USER: u32 = u32::MAX - 1;
/// The assumed pause between two passes over the applications.
const PASS_INTERVAL: SimDuration = SimDuration::from_secs(10);

#[derive(Clone, Copy)]
struct Application {
    submission: Submission,
    /// The ResourceManager that received it.
    manager: ProcessId,
    /// `false` until a resubmission is known to be stored.
    is_accepted: bool,
}

#[derive(Clone)]
pub(super) struct Scheduler {
    resubmits: bool,
    /// Maps each ResourceManager to the first one of its cluster.
    clusters: Arc<OrdMap<ProcessId, ProcessId>>,
    applications: OrdMap<AppId, Application>,
    /// The call for the first is in progress.
    pass: VecDeque<AppId>,
    next_pass: Vec<AppId>,
    timer: Option<Timer>,
    /// The load has stopped, and the audit waits for this pass.
    is_final: bool,
}

impl Scheduler {
    pub(super) fn new(resubmits: bool, clusters: OrdMap<ProcessId, ProcessId>) -> Scheduler {
        Scheduler {
            resubmits,
            clusters: Arc::new(clusters),
            applications: OrdMap::new(),
            pass: VecDeque::new(),
            next_pass: Vec::new(),
            timer: None,
            is_final: false,
        }
    }

    pub(super) fn on_accepted(
        &mut self,
        app: AppId,
        submission: Submission,
        manager: ProcessId,
        ctx: &mut Ctx<'_>,
    ) {
        self.applications.insert(app, Application { submission, manager, is_accepted: true });
        self.log(app, Line::Accepted(app), ctx);
    }

    pub(super) fn forget(&mut self, app: AppId) {
        self.applications.remove(&app);
    }

    /// Takes over an application for which the client has stopped waiting.
    pub(super) fn adopt(&mut self, app: AppId, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        self.log(app, Line::Missing(app), ctx);
        if self.applications.contains_key(&app) {
            self.pass.push_back(app);
            if self.pass.len() == 1 {
                self.ask(calls, ctx);
            }
        }
    }

    /// Repeats the call that a restart has interrupted. The scheduler's database survives that.
    pub(super) fn on_restart(&self, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        self.ask(calls, ctx);
    }

    pub(super) fn on_timer(&mut self, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        self.timer = None;
        let was_idle = self.pass.is_empty();
        self.pass.extend(self.next_pass.drain(..));
        if was_idle {
            self.ask(calls, ctx);
        }
    }

    /// Asks for every application, so that the audit does not miss one that is yet to be moved.
    pub(super) fn start_final(&mut self, audit: &mut Audit, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        self.is_final = true;
        calls.restart(ctx);
        audit.stop();
        ctx.cancel(self.timer.take().unwrap_or(Timer::NONE));
        self.next_pass.clear();
        self.pass = self.applications.keys().copied().collect();
        self.proceed(audit, calls, ctx);
    }

    fn is_job(&self, app: AppId) -> bool {
        self.applications.get(&app).is_some_and(|found| found.submission.job_of.is_some())
    }

    fn log(&self, app: AppId, line: Line, ctx: &mut Ctx<'_>) {
        if self.is_job(app) {
            job_log::write(line, ctx);
        }
    }

    fn ask(&self, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        let Some(&app) = self.pass.front() else { return };
        // An unmanaged application ends only when it is killed, which also reports its state.
        let is_job = self.is_job(app);
        let request = if is_job { ClientRequest::Report(app) } else { ClientRequest::Kill(app) };
        calls.call(USER, 0, request, ctx);
    }

    fn proceed(&mut self, audit: &mut Audit, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        self.ask(calls, ctx);
        if !self.next_pass.is_empty() && self.timer.is_none() {
            let pause = if self.is_final { SUBMIT_POLL } else { PASS_INTERVAL };
            self.timer = Some(ctx.arm(pause, Tag::new(SCHEDULER_PASS)));
        }
        if self.is_final && self.pass.is_empty() && self.next_pass.is_empty() {
            audit.start_final(calls, ctx);
        }
    }

    pub(super) fn on_response(
        &mut self,
        call: &Call,
        audit: &mut Audit,
        calls: &mut Calls,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(&app) = self.pass.front() else { return };
        let Some(&application) = self.applications.get(&app) else { return };
        let is_elsewhere =
            self.clusters.get(&call.server) != self.clusters.get(&application.manager);
        let resubmits = mutation!("yarn/no-resubmission", self.resubmits, false);

        match call.result {
            Ok(ClientResponse::NewApplication(new)) => {
                self.replace(app, new, call.server, ctx);
                audit.on_replaced(app, new, ctx);
                return calls.call(
                    USER,
                    0,
                    ClientRequest::Submit(new, application.submission),
                    ctx,
                );
            }
            // Reusing the ID keeps a submission whose response was lost from running twice.
            Err(Failure::Remote(APP_NOT_FOUND)) if !application.is_accepted && !is_elsewhere => {
                return calls.call(
                    USER,
                    0,
                    ClientRequest::Submit(app, application.submission),
                    ctx,
                );
            }
            // A cluster that has forgotten its own application has lost it, as without sites.
            Err(Failure::Remote(APP_NOT_FOUND)) if is_elsewhere && resubmits => {
                return calls.call(USER, 0, ClientRequest::NewApplication { token: None }, ctx);
            }
            Err(Failure::Remote(APP_NOT_FOUND)) => {
                ctx.record(app_event(events::LOST, app, 0));
                self.log(app, if is_elsewhere { Line::Missing(app) } else { Line::Lost(app) }, ctx);
                self.forget(app);
            }
            Ok(ClientResponse::Report(state)) if state != AppState::NewSaving => {
                self.on_report(app, state, audit, ctx);
            }
            Err(_) if self.is_final => {
                self.pass.clear();
                self.next_pass.clear();
                return audit.finish(ctx);
            }
            Ok(_) | Err(_) => self.next_pass.push(app),
        }
        self.pass.pop_front();
        self.proceed(audit, calls, ctx);
    }

    fn replace(&mut self, old: AppId, new: AppId, manager: ProcessId, ctx: &mut Ctx<'_>) {
        let ids = [old.cluster_timestamp(), old.sequence(), manager.0.into()];
        ctx.record(event(events::RESUBMITTED, &ids));
        self.log(old, Line::Resubmitted { old, new }, ctx);
        if let Some(application) = self.applications.remove(&old) {
            self.applications
                .insert(new, Application { manager, is_accepted: false, ..application });
        }
        self.pass[0] = new;
    }

    fn on_report(&mut self, app: AppId, state: AppState, audit: &mut Audit, ctx: &mut Ctx<'_>) {
        self.log(app, Line::Found(app), ctx);
        let Some(application) = self.applications.get_mut(&app) else { return };
        application.is_accepted = true;
        match (state, application.submission.job_of) {
            (AppState::Ended(end), Some(_)) => record_end(app, end, ctx),
            (_, Some(_)) if !self.is_final => return self.next_pass.push(app),
            _ => {}
        }
        audit.confirm(app, ctx);
        self.forget(app);
    }
}
