//! Checks what the ResourceManagers tell one client about its applications, across failovers.

use std::collections::VecDeque;

use hadr_core::collections::OrdSet;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::rng::Ratio;
use hadr_core::engine::{Ctx, Monotonic, Purpose, below};
use hadr_core::protocol::action_check::require;

use super::{Call, Calls};
use crate::api::{ClientRequest, ClientResponse};
use crate::invariants;
use crate::records::{AppId, AppState, FinalState};

/// The proxy user of the reports on ended jobs.
pub(super) const USER: u32 = u32::MAX - 2;
const REPORTS: Purpose = Purpose::named("yarn-client/reports");
const REPORTED_JOB: Purpose = Purpose::named("yarn-client/reported-job");
/// Enough to reach back before the last failover.
const ENDED_MAX: usize = 32;
/// A ResourceManager that reuses a cluster timestamp counts from 1 again, so only the IDs up to
/// this sequence number need to be remembered.
const SEQUENCE_MAX: u64 = 256;

#[derive(Clone)]
pub(super) struct Outcomes {
    /// The share of submissions after which the client asks about an ended job.
    reports: Ratio,
    first_ids: OrdSet<AppId>,
    ended: VecDeque<(AppId, FinalState, Monotonic)>,
    /// The report in progress: the known result, and the server whose answer can be trusted.
    awaited: Option<(FinalState, ProcessId)>,
}

impl Outcomes {
    pub(super) const fn new(reports: Ratio) -> Outcomes {
        Outcomes { reports, first_ids: OrdSet::new(), ended: VecDeque::new(), awaited: None }
    }

    pub(super) fn on_new_id(&mut self, id: AppId, ctx: &mut Ctx<'_>) {
        if id.sequence() <= SEQUENCE_MAX {
            ctx.check(require(invariants::YARN_APPLICATION_ID_IS_NEW, self.first_ids.insert(id)));
        }
    }

    pub(super) fn on_ended(&mut self, app: AppId, end: FinalState, now: Monotonic) {
        if !self.reports.is_zero() {
            self.ended.truncate(ENDED_MAX - 1);
            self.ended.push_front((app, end, now));
        }
    }

    /// A deposed ResourceManager may report an old state. `server` is not one, since it has just
    /// stored `app`.
    pub(super) fn on_accepted(
        &mut self,
        app: AppId,
        submitted_at: Monotonic,
        server: ProcessId,
        calls: &mut Calls,
        ctx: &mut Ctx<'_>,
    ) {
        // Another thread's job may have ended at a successor, after that write.
        let settled = self.ended.iter().filter(|(.., ended_at)| *ended_at <= submitted_at);
        let settled = Vec::from_iter(settled.copied());
        if settled.is_empty()
            || self.awaited.is_some()
            || !self.reports.hits(ctx.random(REPORTS, app.0).first())
        {
            return;
        }
        let index = below(ctx.random(REPORTED_JOB, app.0).first(), settled.len() as u64);
        let (job, end, _) = settled[usize::try_from(index).expect("it is an index")];
        self.awaited = Some((end, server));
        calls.call(USER, 0, ClientRequest::Report(job), ctx);
    }

    /// A job that is not found is no violation: old ones are evicted, and recovery may be off.
    pub(super) fn on_report(&mut self, call: &Call, ctx: &mut Ctx<'_>) {
        if let Some((end, server)) = self.awaited.take()
            && let Ok(ClientResponse::Report(state)) = call.result
            && call.server == server
        {
            ctx.check(require(invariants::YARN_KEEPS_FINAL_STATE, state == AppState::Ended(end)));
        }
    }

    /// A restart of the client library drops the call in progress.
    pub(super) const fn on_restart(&mut self) {
        self.awaited = None;
    }
}
