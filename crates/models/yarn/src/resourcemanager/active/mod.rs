//! The state of an active ResourceManager (`RMActiveServices`). A standby has none of it.

mod applications;
mod masters;
mod metrics;
mod nodes;
mod omitted;

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::{Ctx, Monotonic};
use hadr_core::mutation;

use super::Options;
use crate::api::{Allocation, StartContainer};
use crate::records::{
    AppId, AppState, AttemptId, Container, ContainerId, FinalState, NodeId, Submission,
};
use crate::store::{Entry, Records, StoreOp};

#[derive(Clone, Copy, Debug)]
enum Phase {
    /// Waits for the ApplicationMaster's container.
    Scheduled,
    /// Has that container, but no token for it until the name of its node resolves.
    Allocated(Container),
    Saving(Option<Container>),
    Launched,
    /// Recovered without work preservation: its ApplicationMaster may not register.
    Abandoned,
    Running,
    FinalSaving,
}

#[derive(Clone)]
struct Attempt {
    id: AttemptId,
    phase: Phase,
    /// The number of the ApplicationMaster's container, or 0.
    master: u64,
    last_heartbeat: Monotonic,
    /// Not stored, so it restarts from 0 after a failover.
    container_count: u64,
    asked: u64,
    next_response: Allocation,
    last_response: Allocation,
}

impl Attempt {
    fn new(id: AttemptId, phase: Phase, ctx: &Ctx<'_>) -> Attempt {
        Attempt {
            id,
            phase,
            master: 0,
            last_heartbeat: ctx.now().monotonic,
            container_count: 0,
            asked: 0,
            next_response: Allocation::default(),
            last_response: Allocation::default(),
        }
    }
}

#[derive(Clone)]
struct Application {
    submission: Submission,
    /// What clients see. It changes only after the store has the change.
    state: AppState,
    attempt_count: u8,
    failures: u64,
    /// The result that is being stored.
    end: Option<FinalState>,
}

#[derive(Clone)]
struct Node {
    capacity: u64,
    /// An unhealthy node stays registered, but has no containers.
    is_healthy: bool,
    response_id: u64,
    last_heartbeat: Monotonic,
    containers: OrdSet<ContainerId>,
    /// Whether a container was taken from the node since its last heartbeat.
    must_clean_up: bool,
}

#[derive(Clone)]
pub(super) struct ActiveServices {
    options: Arc<Options>,
    cluster_timestamp_ms: u64,
    epoch: u64,
    last_sequence: u64,
    schedules_from: Monotonic,
    applications: OrdMap<AppId, Application>,
    /// The current attempt of each unfinished application.
    attempts: OrdMap<AppId, Attempt>,
    /// Oldest first.
    completed: VecDeque<AppId>,
    tokens: OrdSet<u64>,
    nodes: OrdMap<NodeId, Node>,
    lost_nodes: OrdSet<NodeId>,
    counters: metrics::Counters,
    callers: omitted::Callers,
    /// Work for the owner to pass on.
    pub(super) writes: Vec<StoreOp>,
    pub(super) launches: Vec<StartContainer>,
}

impl ActiveServices {
    /// `RMAppManager.recover`. Nodes and containers are learnt when the NodeManagers register.
    pub(super) fn recover(
        options: Arc<Options>,
        records: &Records,
        ctx: &mut Ctx<'_>,
    ) -> ActiveServices {
        let has_epoch = options.is_work_preserving && options.rules.ids_have_epoch;
        // Simulated sites start together. Real ones never share a timestamp, and so an ID.
        let now_ms =
            mutation!("yarn/constant-cluster-timestamp", ctx.now().wall.as_nanos() / 1_000_000, 0);
        let cluster_timestamp_ms = now_ms - now_ms % options.sites + options.site_index;
        let mut services = ActiveServices {
            options,
            cluster_timestamp_ms,
            epoch: if has_epoch { records.epoch() } else { 0 },
            last_sequence: 0,
            schedules_from: ctx.now().monotonic,
            applications: OrdMap::new(),
            attempts: OrdMap::new(),
            completed: VecDeque::new(),
            tokens: OrdSet::new(),
            nodes: OrdMap::new(),
            lost_nodes: OrdSet::new(),
            counters: metrics::Counters::default(),
            callers: omitted::Callers::default(),
            writes: Vec::new(),
            launches: Vec::new(),
        };
        records.entries().for_each(|entry| services.recover_entry(entry, ctx));
        for id in Vec::from_iter(services.applications.keys().copied()) {
            if !services.attempts.contains_key(&id) {
                services.retry_or_fail(id, ctx);
            }
        }
        let options = &services.options;
        // Nodes and ApplicationMasters need time to report the containers that already run.
        if options.is_work_preserving
            && (records.older(options.older_applications) != 0 || !services.applications.is_empty())
        {
            services.schedules_from = ctx.now().monotonic + options.scheduling_wait;
        }
        services
    }

    fn recover_entry(&mut self, entry: Entry, ctx: &Ctx<'_>) {
        let stored = |end| mutation!("yarn/forget-final-state", end, None);
        match entry {
            Entry::Token(token) => drop(self.tokens.insert(token)),
            Entry::Application { id, submission, end } => {
                let end = stored(end);
                let state = end.map_or(AppState::Accepted, AppState::Ended);
                self.applications.insert(
                    id,
                    Application { submission, state, attempt_count: 0, failures: 0, end },
                );
                self.completed.extend(end.map(|_| id));
                self.counters.submitted += u64::from(end.is_none());
            }
            Entry::Attempt { id, master, end } => {
                let end = stored(end);
                let Some(application) = self.applications.get_mut(&id.app) else { return };
                application.attempt_count = id.number;
                application.failures += u64::from(end == Some(FinalState::Failed));
                self.attempts.remove(&id.app);
                if end == Some(FinalState::Finished) {
                    self.end_application(id.app, FinalState::Finished);
                } else if end.is_none() && application.end.is_none() {
                    let keeps_attempt =
                        mutation!("yarn/abandon-attempts", self.options.is_work_preserving, false);
                    let phase = if keeps_attempt { Phase::Launched } else { Phase::Abandoned };
                    self.attempts
                        .insert(id.app, Attempt { master, ..Attempt::new(id, phase, ctx) });
                }
            }
        }
    }

    /// The attempt, if it is its application's current one. Container numbers repeat between
    /// attempts, so a late report about an earlier attempt could otherwise end this one.
    fn current(&mut self, id: AttemptId) -> Option<&mut Attempt> {
        self.attempts
            .get_mut(&id.app)
            .filter(|attempt| mutation!("yarn/apply-stale-report", attempt.id == id, true))
    }
}
