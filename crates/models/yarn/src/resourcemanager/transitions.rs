//! Transitions between active and standby: `ResourceManager` and `AdminService`.

use hadr_core::engine::{Ctx, Tag, Timer};
use hadr_core::history::{HistoryEvent, Role, Term};
use hadr_core::mutation;
use hadr_core::rpc::hadoop_ipc::{RemoteException, ReplyTo};
use hadr_elector::Input;

use super::{
    ACTIVATED, ActiveServices, DRAIN_TIMEOUT, Failover, MASTER_MONITOR, NEUTRAL_TIMEOUT,
    NODE_MONITOR, RECOVERED, ResourceManager, VERIFY,
};
use crate::api::{AdminRequest, HaState};
use crate::election::Callback;
use crate::events::{self, event};
use crate::store::{Backend, Entry, Records, StoreOp};

#[derive(Clone)]
pub(super) enum State {
    Standby,
    /// Loads the records, then starts the services.
    Starting(Records),
    Active(Box<ActiveServices>),
    /// The ports are closed, and the store finishes its queue until the timer fires.
    Draining(Timer),
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Requester {
    Elector,
    Operator(ReplyTo),
    FatalEvent,
    Internal,
}

/// In the order of [`events::PROMOTION_FAILED`].
#[derive(Clone, Copy)]
enum PromotionError {
    Store,
    Configuration,
    ServicesStopped,
}

impl ResourceManager {
    pub(super) const fn is_active(&self) -> bool {
        matches!(self.state, State::Active(_))
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.term = Term(u64::from(ctx.starts()) << 40);
        self.admin.open(self.options.backlog, ctx);
        self.curator.iter_mut().for_each(|curator| curator.start(ctx));
        self.embedded.iter_mut().for_each(|elector| elector.step(Input::Start, ctx));
        if let Backend::Hdfs(store) = &mut self.store.backend {
            store.client.start(ctx);
        }
        ctx.record(HistoryEvent::RoleClaimed {
            resource: self.options.resource,
            role: Role::Standby,
            term: Term(0),
        });
        let starts_active = match self.options.failover {
            Failover::None => true,
            Failover::Manual => self.options.is_first && ctx.starts() == 1,
            Failover::Automatic => false,
        };
        self.transitions.extend(starts_active.then_some((HaState::Active, Requester::Internal)));
    }

    pub(super) fn on_admin(&mut self, request: AdminRequest, call: ReplyTo, ctx: &mut Ctx<'_>) {
        let result = match (request, self.options.failover) {
            (_, Failover::None) => Err(RemoteException::Other("ResourceManager HA is not enabled")),
            (AdminRequest::Status, _) => {
                Ok(if self.is_active() { HaState::Active } else { HaState::Standby })
            }
            (AdminRequest::Transition { is_forced: false, .. }, Failover::Automatic) => {
                Err(RemoteException::AccessControl)
            }
            (AdminRequest::Transition { to, .. }, _) => {
                return self.transitions.push_back((to, Requester::Operator(call)));
            }
        };
        self.admin.reply(call, result, ctx);
    }

    pub(super) fn on_callback(&mut self, callback: Callback, ctx: &mut Ctx<'_>) {
        let to = match callback {
            Callback::BecomeActive => {
                ctx.tracepoint(events::ELECTED.tracepoint());
                ctx.record(event(events::WON, &[]));
                HaState::Active
            }
            Callback::BecomeStandby => HaState::Standby,
            Callback::EnterNeutral => return self.enter_neutral(ctx),
            Callback::Fatal => return self.on_fatal_event(),
            Callback::CannotStart => {
                // Upstream fails in `serviceInit`, so this is a failed start and no lost standby.
                let (resource, role) = (self.options.resource, Role::Standby);
                ctx.record(HistoryEvent::RoleLost { resource, role, term: Term(0) });
                return ctx.exit("cannot connect to ZooKeeper at start-up");
            }
        };
        if let Some(timer) = self.neutral_timer.take() {
            ctx.cancel(timer);
        }
        self.transitions.push_back((to, Requester::Elector));
    }

    fn enter_neutral(&mut self, ctx: &mut Ctx<'_>) {
        let timeout = self.options.zk_timeout;
        if self.is_active() {
            ctx.record(event(events::NEUTRAL, &[]));
            self.checks.on_neutral(timeout, ctx);
        }

        // A disconnected client is not told that its session has expired, and by then another
        // ResourceManager can have the lock (YARN-5677).
        if mutation!("yarn/unlimited-neutral-mode", self.options.rules.limits_neutral_mode, false) {
            self.neutral_timer.get_or_insert_with(|| ctx.arm(timeout, Tag::new(NEUTRAL_TIMEOUT)));
        }
    }

    /// `RMFatalEvent` with HA: become standby and rejoin the election.
    pub(super) fn on_fatal_event(&mut self) {
        if !std::mem::replace(&mut self.has_handled_fatal_event, true)
            || self.options.rules.always_rejoins
        {
            self.transitions.push_back((HaState::Standby, Requester::FatalEvent));
        }
    }

    /// Advances the oldest transition. Returns `false` if there is none, or it has to wait.
    pub(super) fn start_transition(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let Some(&(to, _)) = self.transitions.front() else { return false };
        match (&self.state, to) {
            (State::Standby, HaState::Standby) => self.end_transition(true, ctx),
            (State::Standby | State::Active(_), HaState::Active) => self.promote(ctx),
            (State::Active(_), HaState::Standby) => self.demote(ctx),
            (State::Draining(timer), _) if self.store.is_idle() => {
                ctx.cancel(*timer);
                (self.state, self.has_handled_fatal_event) = (State::Standby, false);
            }
            (State::Starting(_) | State::Draining(_), _) => return false,
        }
        true
    }

    fn promote(&mut self, ctx: &mut Ctx<'_>) {
        self.checks.on_promotion(ctx);
        if self.is_active() {
            self.end_transition(true, ctx);
        } else if self.options.rules.refreshes_first && !self.refresh() {
            self.on_fatal_event();
            self.fail_promotion(PromotionError::Configuration, ctx);
        } else if self.are_services_stopped {
            self.fail_promotion(PromotionError::ServicesStopped, ctx);
        } else {
            self.state = State::Starting(Records::default());
            self.store.queue.push_back(StoreOp::Load { older: self.options.older_applications });
        }
    }

    /// `refreshAll`. Returns whether the configuration is valid.
    fn refresh(&mut self) -> bool {
        let fails = std::mem::take(&mut self.fails_next_refresh);
        if fails {
            self.checks.on_error();
        }
        !fails
    }

    pub(super) fn on_loaded(&mut self, records: Option<Records>, ctx: &mut Ctx<'_>) {
        let Some(records) = records else {
            self.checks.on_error();
            (self.state, self.has_handled_fatal_event) = (State::Standby, false);
            self.are_services_stopped = !self.options.rules.resets_after_failure;
            return self.fail_promotion(PromotionError::Store, ctx);
        };
        let (mut total, mut unfinished) = (records.older(self.options.older_applications), 0);
        for entry in records.entries() {
            if let Entry::Application { end, .. } = entry {
                total += 1;
                unfinished += u64::from(end.is_none());
            }
        }
        if !matches!(self.store.backend, Backend::Null) {
            ctx.record(event(events::RECOVERED, &[total, unfinished]));
        }
        self.state = State::Starting(records);
        let work = ctx.stretched(self.options.recover_work.times(total));
        ctx.arm(work, Tag::new(RECOVERED));
    }

    pub(super) fn on_recovered(&self, ctx: &mut Ctx<'_>) {
        ctx.tracepoint(events::LOADED.tracepoint());
        let work = ctx.stretched(self.options.activation);
        ctx.arm(work, Tag::new(ACTIVATED));
    }

    pub(super) fn on_activated(&mut self, ctx: &mut Ctx<'_>) {
        let State::Starting(records) = &self.state else { return };
        self.state =
            State::Active(Box::new(ActiveServices::recover(self.options.clone(), records, ctx)));
        self.term.0 += 1;
        let resource = self.options.resource;
        ctx.record(HistoryEvent::RoleLost { resource, role: Role::Standby, term: Term(0) });
        ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Active, term: self.term });
        self.record_write(ctx.now().wall, ctx);
        ctx.record(event(events::ACTIVE, &[]));
        ctx.tracepoint(events::PROMOTED.tracepoint());
        ctx.open_gate(events::SERVING);
        self.clients.open(self.options.backlog, ctx);
        self.masters.open(self.options.backlog, ctx);
        self.nodes.open(self.options.backlog, ctx);
        self.monitor(NODE_MONITOR, ctx);
        self.monitor(MASTER_MONITOR, ctx);

        // Without an elector, only a failed write tells an active that it has been replaced
        // (`VerifyActiveStatusThread`).
        let has_zookeeper_store = matches!(self.store.backend, Backend::ZooKeeper(_));
        if has_zookeeper_store
            && self.options.failover == Failover::Manual
            && self.options.rules.verifies_active_status
        {
            self.monitor(VERIFY, ctx);
        }

        if self.options.rules.refreshes_first || self.refresh() {
            self.end_transition(true, ctx);
        } else {
            self.fail_promotion(PromotionError::Configuration, ctx);
        }
    }

    fn fail_promotion(&mut self, error: PromotionError, ctx: &mut Ctx<'_>) {
        ctx.record(event(events::PROMOTION_FAILED, &[error as u64]));
        ctx.check(self.checks.on_promotion_failed(self.is_active()));
        if self.options.failover == Failover::None {
            ctx.exit("cannot start its active services");
        }
        self.end_transition(false, ctx);
    }

    fn demote(&mut self, ctx: &mut Ctx<'_>) {
        let resource = self.options.resource;
        ctx.record(event(events::STANDBY, &[]));
        ctx.record(HistoryEvent::RoleLost { resource, role: Role::Active, term: self.term });
        ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Standby, term: Term(0) });
        self.clients.close(ctx);
        self.masters.close(ctx);
        self.nodes.close(ctx);
        self.launcher.close(0, ctx);
        self.token_calls.clear();
        self.state = State::Draining(ctx.arm(self.options.drain_timeout, Tag::new(DRAIN_TIMEOUT)));
    }

    fn end_transition(&mut self, succeeded: bool, ctx: &mut Ctx<'_>) {
        let Some((to, requester)) = self.transitions.pop_front() else { return };
        match (requester, &mut self.embedded) {
            (Requester::Operator(call), _) => {
                let failure = RemoteException::Other("ServiceFailedException");
                self.admin.reply(call, succeeded.then_some(to).ok_or(failure), ctx);
            }
            (Requester::Elector, Some(elector)) => elector.step(
                match to {
                    HaState::Active => Input::BecameActive(succeeded),
                    HaState::Standby => Input::BecameStandby,
                },
                ctx,
            ),
            (Requester::FatalEvent, Some(elector)) => elector.rejoin(ctx),
            (Requester::Elector, None) if succeeded => {}
            (Requester::Elector | Requester::FatalEvent, None) => {
                if let Some((latch, curator)) = self.latch.as_mut().zip(self.curator.as_mut()) {
                    latch.rejoin(curator, ctx);
                }
            }
            (Requester::Internal, _) => {}
        }
    }
}
