//! `ApplicationMasterService` and `AMLivelinessMonitor`.

use hadr_core::engine::Ctx;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::RemoteException;

use super::{ActiveServices, Attempt, Phase};
use crate::api::{ATTEMPT_NOT_FOUND, Allocation, MasterRequest, MasterResponse, NOT_REGISTERED};
use crate::events::{self, app_event};
use crate::records::{AppState, AttemptId, ContainerId, FinalState};
use crate::resourcemanager::action_checks::may_serve_attempt;

impl ActiveServices {
    pub(crate) fn on_master(
        &mut self,
        id: AttemptId,
        request: MasterRequest,
        ctx: &mut Ctx<'_>,
    ) -> Result<MasterResponse, RemoteException> {
        let application = self.applications.get_mut(&id.app).ok_or(ATTEMPT_NOT_FOUND)?;
        if matches!(request, MasterRequest::Finish) && application.end.is_some() {
            let is_unregistered = matches!(application.state, AppState::Ended(_));
            return Ok(MasterResponse::Finished { is_unregistered });
        }

        // An ApplicationMaster that was given up may still run. This error is what stops it.
        let attempt = self
            .attempts
            .get_mut(&id.app)
            .filter(|attempt| mutation!("yarn/accept-stale-attempt", attempt.id == id, true))
            .ok_or(ATTEMPT_NOT_FOUND)?;
        ctx.check(may_serve_attempt(id.number, application.attempt_count));
        attempt.last_heartbeat = ctx.now().monotonic;

        match (attempt.phase, request) {
            (Phase::Launched | Phase::Running, MasterRequest::Register) => {
                (attempt.phase, application.state) = (Phase::Running, AppState::Running);
                attempt.last_response = Allocation::default();
                Ok(MasterResponse::Registered)
            }
            // The last response was lost. A new one would leak the containers that it carried.
            (Phase::Running, MasterRequest::Allocate { response_id, .. })
                if response_id + 1 == attempt.last_response.response_id =>
            {
                Ok(MasterResponse::Allocated(attempt.last_response.clone()))
            }
            (Phase::Running, MasterRequest::Allocate { response_id, ask, release })
                if response_id == attempt.last_response.response_id =>
            {
                let mut response = Allocation {
                    response_id: response_id + 1,
                    ..std::mem::take(&mut attempt.next_response)
                };
                attempt.asked = ask.saturating_sub(response.allocated.len() as u64);
                // A token names its node's IP address. A container whose node does not resolve
                // is held back, and no other replaces it (`updateContainerAndNMToken`).
                let unresolved = response
                    .allocated
                    .extract_if(.., |container| !ctx.resolve_host(container.node.process));
                attempt.next_response.allocated.extend(unresolved);
                for container in &mut response.allocated {
                    container.expires = self.options.token_expiry(ctx);
                }
                attempt.last_response = response.clone();
                for container in release {
                    for node in self.nodes.values_mut() {
                        node.must_clean_up |= node.containers.remove(&container);
                    }
                }
                response
                    .allocated
                    .iter()
                    .for_each(|container| self.record_issued(container.id, ctx));
                Ok(MasterResponse::Allocated(response))
            }
            (Phase::Running | Phase::FinalSaving, MasterRequest::Finish) => {
                self.end_attempt(id, FinalState::Finished);
                Ok(MasterResponse::Finished { is_unregistered: false })
            }
            (Phase::Running, _) => {
                Err(RemoteException::Other("InvalidApplicationMasterRequestException"))
            }
            (Phase::Launched, _) => Err(NOT_REGISTERED),
            (
                Phase::Scheduled
                | Phase::Allocated(_)
                | Phase::Saving(_)
                | Phase::Abandoned
                | Phase::FinalSaving,
                _,
            ) => Err(ATTEMPT_NOT_FOUND),
        }
    }

    pub(super) fn record_issued(&self, id: ContainerId, ctx: &mut Ctx<'_>) {
        let (resource, among) = (self.options.resource, id.attempt.word());
        ctx.record(HistoryEvent::Issued { resource, among, number: id.number });
    }

    pub(crate) fn expire_masters(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let is_overdue = |attempt: &&Attempt| {
            matches!(attempt.phase, Phase::Launched | Phase::Abandoned | Phase::Running)
                && self.options.master_expiry < now.since(self.last_heartbeat_of(attempt, ctx))
        };
        let overdue = self.attempts.values().filter(is_overdue);
        for (id, master) in Vec::from_iter(overdue.map(|attempt| (attempt.id, attempt.master))) {
            if master != 0 {
                ctx.record(app_event(events::ATTEMPT_EXPIRED, id.app, id.number.into()));
            }
            self.end_attempt(id, FinalState::Failed);
        }
    }
}
