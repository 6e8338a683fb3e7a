//! The life cycle of applications and attempts: `ClientRMService`, `RMAppImpl` and
//! `RMAppAttemptImpl`. Each step waits for the state store.

use hadr_core::engine::Ctx;
use hadr_core::rpc::hadoop_ipc::RemoteException;

use super::{ActiveServices, Application, Attempt, Phase};
use crate::api::{APP_NOT_FOUND, ClientRequest, ClientResponse, StartContainer};
use crate::events::{self, app_event};
use crate::records::{AppId, AppState, AttemptId, FinalState, Submission};
use crate::store::{Entry, StoreOp};

/// The default of `yarn.scheduler.capacity.maximum-applications`.
const UNFINISHED_MAX: usize = 10_000;

impl ActiveServices {
    pub(crate) fn on_client(
        &mut self,
        request: ClientRequest,
    ) -> Result<ClientResponse, RemoteException> {
        match request {
            ClientRequest::GetToken => {
                let token = self.next_id().0;
                self.writes.push(StoreOp::Put { entry: Entry::Token(token), kib: 1 });
                Ok(ClientResponse::Token(token))
            }
            ClientRequest::NewApplication { token: Some(token) }
                if !self.tokens.contains(&token) =>
            {
                Err(RemoteException::Other("InvalidToken: unknown delegation token"))
            }
            ClientRequest::NewApplication { .. } => {
                Ok(ClientResponse::NewApplication(self.next_id()))
            }
            ClientRequest::Submit(id, submission) => {
                self.submit(id, submission).map(|()| ClientResponse::Done)
            }
            ClientRequest::Report(id) => self.report(id),
            ClientRequest::Kill(id) => {
                self.end_application(id, FinalState::Killed);
                self.report(id)
            }
        }
    }

    const fn next_id(&mut self) -> AppId {
        self.last_sequence += 1;
        AppId::new(self.cluster_timestamp_ms, self.last_sequence)
    }

    fn report(&self, id: AppId) -> Result<ClientResponse, RemoteException> {
        Ok(ClientResponse::Report(self.applications.get(&id).ok_or(APP_NOT_FOUND)?.state))
    }

    fn submit(&mut self, id: AppId, submission: Submission) -> Result<(), RemoteException> {
        if self.applications.contains_key(&id) {
            return Ok(());
        }
        if UNFINISHED_MAX + self.completed.len() <= self.applications.len() {
            return Err(RemoteException::Other("YarnException: the queue is full"));
        }
        let state = AppState::NewSaving;
        self.applications.insert(
            id,
            Application { submission, state, attempt_count: 0, failures: 0, end: None },
        );
        let entry = Entry::Application { id, submission, end: None };
        self.writes.push(StoreOp::Put { entry, kib: submission.application_kib });
        Ok(())
    }

    pub(crate) fn on_stored(&mut self, entry: Entry, ctx: &mut Ctx<'_>) {
        match entry {
            Entry::Token(token) => drop(self.tokens.insert(token)),
            Entry::Application { id, end: None, .. } => {
                self.counters.submitted += 1;
                self.retry_or_fail(id, ctx);
            }
            Entry::Application { id, end: Some(end), .. } => self.complete(id, end),
            Entry::Attempt { id, end: None, .. } => self.launch(id, ctx),
            Entry::Attempt { id, end: Some(FinalState::Finished), .. } => {
                self.end_application(id.app, FinalState::Finished)
            }
            Entry::Attempt { id, end: Some(end), .. } => {
                self.drop_attempt(id.app);
                if let Some(application) = self.applications.get_mut(&id.app) {
                    application.failures += u64::from(end == FinalState::Failed);
                }
                self.retry_or_fail(id.app, ctx);
            }
        }
    }

    /// Starts the next attempt of an unfinished application, if it has any left.
    pub(super) fn retry_or_fail(&mut self, app: AppId, ctx: &mut Ctx<'_>) {
        let Some(application) = self.applications.get_mut(&app).filter(|found| found.end.is_none())
        else {
            return;
        };
        let is_managed = application.submission.job_of.is_some();
        let failures_max = if is_managed { self.options.attempts_max } else { 1 };
        if failures_max <= application.failures || application.attempt_count == u8::MAX {
            return self.end_application(app, FinalState::Failed);
        }
        application.attempt_count += 1;
        application.state = AppState::Accepted;
        let id = AttemptId { app, number: application.attempt_count };
        if 1 < id.number {
            ctx.record(app_event(events::NEW_ATTEMPT, app, id.number.into()));
        }
        let phase = if is_managed { Phase::Scheduled } else { Phase::Saving(None) };
        self.attempts.insert(app, Attempt::new(id, phase, ctx));
        if !is_managed {
            self.store_attempt(id, 0, None);
        }
    }

    pub(super) fn store_attempt(&mut self, id: AttemptId, master: u64, end: Option<FinalState>) {
        let kib = self.applications.get(&id.app).map_or(0, |found| found.submission.attempt_kib);
        self.writes.push(StoreOp::Put { entry: Entry::Attempt { id, master, end }, kib });
    }

    fn launch(&mut self, id: AttemptId, ctx: &mut Ctx<'_>) {
        let Some(attempt) = self.current(id) else { return };
        let Phase::Saving(container) = attempt.phase else { return };
        (attempt.phase, attempt.last_heartbeat) = (Phase::Launched, ctx.now().monotonic);
        let Some(container) = container else { return };
        ctx.tracepoint(events::ATTEMPT_STORED.tracepoint());
        self.record_issued(container.id, ctx);
        let job_of = self.applications.get(&id.app).and_then(|found| found.submission.job_of);
        self.launches.push(StartContainer { container, job_of });
    }

    pub(crate) fn on_launch_failed(&mut self, id: AttemptId) {
        if self.current(id).is_some_and(|attempt| matches!(attempt.phase, Phase::Launched)) {
            self.end_attempt(id, FinalState::Failed);
        }
    }

    pub(super) fn end_attempt(&mut self, id: AttemptId, end: FinalState) {
        let Some(attempt) = self.current(id) else { return };
        if !matches!(std::mem::replace(&mut attempt.phase, Phase::FinalSaving), Phase::FinalSaving)
        {
            let master = attempt.master;
            self.store_attempt(id, master, Some(end));
        }
    }

    /// Frees the containers. Their NodeManagers are told to kill them at the next heartbeat.
    fn drop_attempt(&mut self, app: AppId) {
        if self.attempts.remove(&app).is_some_and(|attempt| attempt.master != 0) {
            for node in self.nodes.values_mut() {
                let before = node.containers.len();
                node.containers.retain(|container| container.attempt.app != app);
                node.must_clean_up |= node.containers.len() != before;
            }
        }
    }

    pub(super) fn end_application(&mut self, id: AppId, end: FinalState) {
        let Some(application) = self.applications.get_mut(&id).filter(|found| found.end.is_none())
        else {
            return;
        };
        application.end = Some(end);
        let submission = application.submission;
        let entry = Entry::Application { id, submission, end: Some(end) };
        self.writes.push(StoreOp::Put { entry, kib: submission.application_kib });
    }

    pub(crate) fn complete(&mut self, id: AppId, end: FinalState) {
        let Some(application) = self.applications.get_mut(&id) else { return };
        (application.state, application.end) = (AppState::Ended(end), Some(end));
        self.drop_attempt(id);
        self.counters.ended[end as usize] += 1;
        self.completed.push_back(id);
        while self.options.completed_max < self.completed.len() as u64
            && let Some(app) = self.completed.pop_front()
            && let Some(oldest) = self.applications.remove(&app)
        {
            self.writes.push(StoreOp::Remove(AttemptId { app, number: oldest.attempt_count }));
        }
    }
}
