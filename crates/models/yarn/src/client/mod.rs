//! The workload client (`YarnClientImpl`): submits applications, and waits for those that are jobs.

mod audit;
mod outcomes;
mod scheduler;
mod sites;

use audit::Audit;
use hadr_core::collections::OrdMap;
use hadr_core::engine::random::rng::Ratio;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Tag, Timer};
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::restart::{RestartEvent, RestartListener};
use hadr_core::model::{Operation, Operations};
use hadr_core::rpc::retry::Failure;
use outcomes::Outcomes;
pub(crate) use sites::Sites;

use crate::api::{
    APP_NOT_FOUND, ApplicationClientProtocol, ClientRequest, ClientResponse, Command,
};
use crate::events::{self, app_event};
use crate::exchanges::{self, Omission};
use crate::job_log::{self, Line};
use crate::proxy::{Finished, Policy, Proxies};
use crate::records::{AppId, AppState, FinalState, STATE_KIB, Submission};
use crate::server::discard;

const POLL: u32 = 1;
const KILL_DUE: u32 = 2;
const SCHEDULER_PASS: u32 = 3;
/// The default of `yarn.client.application-client-protocol.poll-interval-ms`.
const SUBMIT_POLL: SimDuration = SimDuration::from_millis(200);
/// The default of `spark.yarn.report.interval`.
const JOB_POLL: SimDuration = SimDuration::from_secs(1);

/// The context of a call is its thread.
type Calls = Proxies<ApplicationClientProtocol, usize>;
type Call = Finished<ApplicationClientProtocol, usize>;

fn record_end(app: AppId, end: FinalState, ctx: &mut Ctx<'_>) {
    ctx.record(app_event(events::JOB_ENDED, app, (end == FinalState::Finished).into()));
    if end != FinalState::Finished {
        ctx.log_error("YarnException: the application failed");
        job_log::write(Line::Failed(app), ctx);
    }
}

#[derive(Clone, Copy)]
pub(crate) struct ClientOptions {
    /// The submission of a job is also an operation of this service, so that its loss is audited.
    pub(crate) submit_service: ServiceName,
    pub(crate) runs_jobs: bool,
    pub(crate) is_fresh: bool,
    pub(crate) uses_token: bool,
    /// The share of jobs whose client also asks about one that has ended.
    pub(crate) reports: Ratio,
}

#[derive(Clone, Copy)]
struct Thread {
    operation: Operation,
    user: u32,
    submission: Submission,
    app: Option<AppId>,
    is_accepted: bool,
    /// Whether the job log says that its application cannot be reached.
    is_missing: bool,
    poll: Timer,
    omission: Omission,
}

#[derive(Clone)]
pub(crate) struct Client {
    options: ClientOptions,
    operations: Operations,
    calls: Calls,
    threads: OrdMap<usize, Thread>,
    last_user: u32,
    token: Option<u64>,
    next_sizes_kib: Option<(u16, u16)>,
    audit: Audit,
    outcomes: Outcomes,
    sites: Option<Sites>,
}

impl Client {
    pub(crate) fn new(
        options: ClientOptions,
        operations: Operations,
        policy: Policy,
        sites: Option<Sites>,
    ) -> Client {
        Client {
            options,
            operations,
            calls: Proxies::new(policy),
            threads: OrdMap::new(),
            last_user: 0,
            token: None,
            next_sizes_kib: None,
            audit: Audit::new(options.submit_service),
            outcomes: Outcomes::new(options.reports),
            sites,
        }
    }

    fn submit_op(&self, operation: Operation) -> OpId {
        OpId(operation.op.0 | u64::from(self.options.runs_jobs) << 31)
    }

    fn begin(&mut self, index: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let (application_kib, attempt_kib) =
            self.next_sizes_kib.take().unwrap_or((STATE_KIB, STATE_KIB));
        let submission = Submission {
            job_of: self.options.runs_jobs.then(|| ctx.me()),
            application_kib,
            attempt_kib,
        };
        if self.options.runs_jobs {
            let (service, op) = (self.options.submit_service, self.submit_op(operation));
            Operations::record_thread(op, index, ctx);
            ctx.record(HistoryEvent::Invoked {
                service,
                op,
                write: true,
                bytes: 0,
                content: Operations::content_of(op),
            });
        }
        self.last_user += u32::from(self.options.is_fresh);
        self.threads.insert(
            index,
            Thread {
                operation,
                user: self.last_user,
                submission,
                app: None,
                is_accepted: false,
                is_missing: false,
                poll: Timer::NONE,
                omission: Omission::default(),
            },
        );
        let request = match self.token {
            None if self.options.uses_token => ClientRequest::GetToken,
            token => ClientRequest::NewApplication { token },
        };
        self.calls.call(self.last_user, index, request, ctx);
    }

    fn on_response(&mut self, call: &Call, ctx: &mut Ctx<'_>) {
        let index = call.context;
        let Some(thread) = self.threads.get_mut(&index) else { return };
        let request = match (call.result, thread.app) {
            (Ok(ClientResponse::Token(token)), _) => {
                self.token = Some(token);
                ClientRequest::NewApplication { token: self.token }
            }
            (Ok(ClientResponse::NewApplication(app)), _) => {
                self.outcomes.on_new_id(app, ctx);
                thread.app = Some(app);
                ClientRequest::Submit(app, thread.submission)
            }
            (Ok(ClientResponse::Done), Some(app)) => ClientRequest::Report(app),
            (Ok(ClientResponse::Report(state)), Some(app)) => {
                return self.on_report(call, app, state, ctx);
            }
            // The previous ResourceManager had not stored it yet.
            (Err(Failure::Remote(APP_NOT_FOUND)), Some(app)) if !thread.is_accepted => {
                ClientRequest::Submit(app, thread.submission)
            }
            // The scheduler decides whether it is lost.
            (Err(Failure::Remote(APP_NOT_FOUND)), Some(app)) if self.sites.is_none() => {
                ctx.record(app_event(events::LOST, app, 0));
                job_log::write(Line::Lost(app), ctx);
                return self.end(index, Outcome::Failed, ctx);
            }
            (Err(Failure::Local(_)), Some(_)) => return self.end(index, Outcome::Unknown, ctx),
            (Err(Failure::Remote(_)), _) | (_, None) => {
                return self.end(index, Outcome::Failed, ctx);
            }
        };
        self.calls.call(call.user, index, request, ctx);
    }

    fn on_report(&mut self, call: &Call, app: AppId, state: AppState, ctx: &mut Ctx<'_>) {
        let index = call.context;
        let Some(thread) = self.threads.get_mut(&index) else { return };
        if std::mem::take(&mut thread.is_missing) {
            job_log::write(Line::Found(app), ctx);
        }
        let poll = Tag::with(POLL, index as u64);
        if state == AppState::NewSaving {
            thread.poll = ctx.arm(SUBMIT_POLL, poll);
            return;
        }
        let has_failed = matches!(state, AppState::Ended(FinalState::Failed | FinalState::Killed));
        if !has_failed && !std::mem::replace(&mut thread.is_accepted, true) {
            if let Some(sites) = &mut self.sites {
                sites.scheduler.on_accepted(app, thread.submission, call.server, ctx);
                sites.serving.record_served(call.server, true, ctx);
            }
            let operation = thread.operation;
            let (service, op) = (self.options.submit_service, self.submit_op(operation));
            self.audit.on_accepted(app, op, self.options.runs_jobs, ctx);
            self.outcomes.on_accepted(app, operation.began, call.server, &mut self.calls, ctx);
            if !self.options.runs_jobs {
                return self.end(index, Outcome::Served, ctx);
            }
            ctx.record(HistoryEvent::Ended { service, op, outcome: Outcome::Served });
        }
        let AppState::Ended(end) = state else {
            let Some(thread) = self.threads.get_mut(&index) else { return };
            thread.poll = ctx.arm(JOB_POLL, poll);
            let polls = exchanges::of_application(ctx.me(), call.target, app);
            return thread.omission.begin(polls, thread.poll, JOB_POLL + call.round_trip, ctx);
        };
        self.audit.confirm(app, ctx);
        if let Some(sites) = &mut self.sites {
            sites.scheduler.forget(app);
        }
        self.outcomes.on_ended(app, end, ctx.now().monotonic);
        record_end(app, end, ctx);
        self.end(index, if has_failed { Outcome::Failed } else { Outcome::Served }, ctx);
    }

    fn end(&mut self, index: usize, outcome: Outcome, ctx: &mut Ctx<'_>) {
        let Some(thread) = self.threads.remove(&index) else { return };
        if self.options.runs_jobs && !thread.is_accepted {
            let (service, op) = (self.options.submit_service, self.submit_op(thread.operation));
            ctx.record(HistoryEvent::Ended { service, op, outcome });
        }
        if self.options.is_fresh {
            self.calls.close(thread.user, ctx);
        }
        if let (true, Some(app), Some(sites)) =
            (self.options.runs_jobs, thread.app, &mut self.sites)
        {
            sites.scheduler.adopt(app, &mut self.calls, ctx);
        }
        if let Some(next) = self.operations.ended(index, thread.operation, outcome, ctx) {
            self.begin(index, next, ctx);
        }
    }

    /// Fails the operations in progress, and forgets all that the client library has learnt.
    fn restart(&mut self, ctx: &mut Ctx<'_>) {
        self.calls.restart(ctx);
        self.token = None;
        self.outcomes.on_restart();
        self.audit.on_restart(&mut self.calls, ctx);
        if let Some(sites) = &self.sites {
            sites.scheduler.on_restart(&mut self.calls, ctx);
        }
        for (index, mut thread) in self.threads.clone().iter().map(|(index, one)| (*index, *one)) {
            thread.omission.end(ctx);
            ctx.cancel(thread.poll);
            let outcome = if thread.app.is_some() { Outcome::Unknown } else { Outcome::Failed };
            self.end(index, outcome, ctx);
        }
    }

    /// A poll is retried for longer than many runs last. If the run ends first, a job that went
    /// down with its site must still count as lost.
    fn log_missing_jobs(&mut self, ctx: &mut Ctx<'_>) {
        for (user, index) in self.calls.retrying() {
            if let Some(thread) = self.threads.get_mut(index).filter(|one| one.user == user)
                && let (true, Some(app)) = (thread.is_accepted, thread.app)
                && !std::mem::replace(&mut thread.is_missing, true)
            {
                job_log::write(Line::Missing(app), ctx);
            }
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match self.sites.as_mut().map(|sites| sites.listener.on_connection(conn, event, ctx)) {
            Some(RestartEvent::Handled) => {}
            Some(RestartEvent::Restart) => self.restart(ctx),
            Some(RestartEvent::Unrelated) | None => {
                if !self.calls.on_connection(conn, event, ctx) {
                    discard(event, ctx);
                }
            }
        }
    }

    fn on_finished(&mut self, call: &Call, ctx: &mut Ctx<'_>) {
        match (call.user, &mut self.sites) {
            (audit::USER, None) => self.audit.on_response(call.result, &mut self.calls, ctx),
            (audit::USER, Some(Sites { scheduler, .. })) => {
                // Each kill is a command of its own, which resolves the names again.
                if self.options.is_fresh {
                    self.calls.close(audit::USER, ctx);
                }
                match (self.audit.current(), call.result) {
                    (Some(app), Ok(_)) => scheduler.forget(app),
                    (Some(app), Err(_)) => scheduler.adopt(app, &mut self.calls, ctx),
                    (None, _) => {}
                }
                self.audit.on_response(call.result, &mut self.calls, ctx);
            }
            (scheduler::USER, Some(Sites { scheduler, .. })) => {
                scheduler.on_response(call, &mut self.audit, &mut self.calls, ctx);
            }
            (outcomes::USER, _) => self.outcomes.on_report(call, ctx),
            _ => self.on_response(call, ctx),
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let index = usize::try_from(tag.arg).unwrap_or(usize::MAX);
        match tag.kind {
            Operations::NEXT => {
                if let Some((index, operation)) = self.operations.next(index, ctx) {
                    self.begin(index, operation, ctx);
                }
            }
            POLL => {
                if let Some(&Thread { user, app: Some(app), .. }) = self.threads.get(&index) {
                    self.calls.call(user, index, ClientRequest::Report(app), ctx);
                }
            }
            KILL_DUE => self.audit.on_kill_due(AppId(tag.arg), &mut self.calls, ctx),
            SCHEDULER_PASS => {
                if let Some(sites) = &mut self.sites {
                    sites.scheduler.on_timer(&mut self.calls, ctx);
                }
            }
            _ => self.calls.on_timer(tag, ctx),
        }
    }

    fn on_command(&mut self, command: Command, ctx: &mut Ctx<'_>) {
        match command {
            Command::StopLoad => self.operations.stop(),
            Command::Audit => {
                self.threads.clear();
                match &mut self.sites {
                    Some(sites) => {
                        sites.scheduler.start_final(&mut self.audit, &mut self.calls, ctx)
                    }
                    None => self.audit.start_final(&mut self.calls, ctx),
                }
            }
            Command::SubmitLarge { application_kib, attempt_kib } => {
                self.next_sizes_kib = Some((application_kib, attempt_kib))
            }
            Command::FailRefresh | Command::RmAdmin(_) => {}
        }
    }
}

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.audit.on_started(ctx);
                self.calls.on_process_started(ctx);
                self.operations.start(ctx);
                if self.sites.is_some() {
                    RestartListener::listen(ctx);
                }
                if self.options.runs_jobs {
                    job_log::write(Line::ClientStarted, ctx);
                }
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Admin(slot) => self.on_command(ctx.take::<Command>(slot), ctx),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(call) = self.calls.finished(ctx) {
            self.on_finished(&call, ctx);
        }
        if self.sites.is_some() {
            self.log_missing_jobs(ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            POLL => "application status poll",
            KILL_DUE => "application lifetime",
            SCHEDULER_PASS => "workflow scheduler poll",
            _ => self.calls.tag_name(tag).unwrap_or("job log sync"),
        }
    }
}
