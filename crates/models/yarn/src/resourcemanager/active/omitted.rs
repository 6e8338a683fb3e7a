//! Resumes the heartbeats and polls that sparse mode omits, when their response would change.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::sparse::DENSE_WINDOW;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};
use hadr_core::mutation;

use super::{ActiveServices, Application, Attempt, Phase};
use crate::exchanges;
use crate::records::{AppId, AppState, AttemptId};

/// An earlier response may be in flight for this long. Its sender must not take it as idle.
const IN_FLIGHT: SimDuration = SimDuration::from_millis(500);

/// The senders that may have stopped calling. Empty outside sparse mode.
#[derive(Clone, Default)]
pub(super) struct Callers {
    /// The node of each ApplicationMaster.
    masters: OrdMap<AttemptId, ProcessId>,
    /// The clients that wait for an application to end.
    clients: OrdSet<(AppId, ProcessId)>,
}

impl ActiveServices {
    pub(crate) fn add_master(&mut self, attempt: AttemptId, node: ProcessId, ctx: &Ctx<'_>) {
        if ctx.is_sparse() {
            self.callers.masters.insert(attempt, node);
        }
    }

    pub(crate) fn add_poller(&mut self, app: AppId, client: ProcessId, ctx: &Ctx<'_>) {
        let is_job = |found: &Application| found.submission.job_of.is_some();
        if ctx.is_sparse() && self.applications.get(&app).is_some_and(is_job) {
            self.callers.clients.insert((app, client));
        }
    }

    /// Includes the heartbeats that were omitted.
    pub(super) fn last_heartbeat_of(&self, attempt: &Attempt, ctx: &Ctx<'_>) -> Monotonic {
        let omitted = self.callers.masters.get(&attempt.id).and_then(|node| {
            ctx.last_omitted(exchanges::of_application(*node, ctx.me(), attempt.id.app))
        });
        omitted.map_or(attempt.last_heartbeat, |at| at.max(attempt.last_heartbeat))
    }

    /// Call this after every input.
    pub(crate) fn require_heartbeats(&mut self, ctx: &mut Ctx<'_>) {
        if !ctx.is_sparse() {
            return;
        }
        let me = ctx.me();

        // Containers are allocated only in the heartbeats of nodes.
        let is_waiting = |one: &Attempt| {
            one.asked != 0 || matches!(one.phase, Phase::Scheduled | Phase::Allocated(_))
        };
        let has_demand =
            mutation!("yarn/omit-despite-demand", self.attempts.values().any(is_waiting), false);
        for (id, _) in self.nodes.iter().filter(|(_, node)| has_demand || node.must_clean_up) {
            ctx.require_heartbeats(exchanges::of_node(*id, me), IN_FLIGHT);
        }

        self.callers.masters.retain(|id, node| {
            let attempt = self.attempts.get(&id.app).filter(|attempt| attempt.id == *id);
            let is_idle = attempt.is_some_and(|Attempt { phase, next_response: next, .. }| {
                matches!(phase, Phase::Running)
                    && next.allocated.is_empty()
                    && next.completed.is_empty()
            });
            if !is_idle {
                ctx.require_heartbeats(exchanges::of_application(*node, me, id.app), IN_FLIGHT);
            }
            attempt.is_some()
        });

        self.callers.clients.retain(|(app, client)| {
            let state = self.applications.get(app).map(|found| found.state);
            let has_ended = matches!(state, None | Some(AppState::Ended(_)));
            if has_ended {
                // The client's exchange has the address to which it connected.
                for to in self.options.names.iter().chain([&me]) {
                    let polls = exchanges::of_application(*client, *to, *app);
                    ctx.require_heartbeats(polls, DENSE_WINDOW);
                }
            }
            !has_ended
        });
    }
}
