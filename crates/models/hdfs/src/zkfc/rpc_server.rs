//! The ZKFC's RPC handlers: `cedeActive` and `gracefulFailover`.
//!
//! Upstream: `ZKFCRpcServer`, `ZKFailoverController.doCedeActive`, `doGracefulFailover`,
//! `waitForActiveAttempt`. Access control (`checkRpcAdminAccess`) is not modelled.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Tag, Timer};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::rpc::hadoop_ipc::{CallId, CallOutcome, Completion, RemoteException, ReplyTo};
use hadr_elector::{Code, Contents, Health, Input, ServiceState};

use super::tags::{self, Thread};
use super::{ZkfcState, record};
use crate::api::ha_service::{HaRequest, HaService, RequestSource, SERVICE_FAILED};
use crate::api::zkfc_protocol::{ZkfcDone, ZkfcProtocol, ZkfcRequest};
use crate::fencing::key;

/// How long `doGracefulFailover` waits for an attempt, in addition to the cede duration.
const WAIT_FOR_ATTEMPT: SimDuration = SimDuration::from_secs(60);
/// The polling interval of `waitForActiveAttempt`.
const ATTEMPT_POLL_INTERVAL: SimDuration = SimDuration::from_millis(1_000);

const IO_EXCEPTION: RemoteException = RemoteException::Other("java.io.IOException");

/// `ActiveAttemptRecord`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Attempt {
    at: Monotonic,
    succeeded: bool,
}

/// An RPC in progress.
#[derive(Clone, Debug)]
pub(super) struct Handler {
    reply_to: ReplyTo,
    stage: Stage,
}

/// Progress in asking the other ZKFCs to cede.
#[derive(Clone, Debug)]
struct CedeRound {
    since: Monotonic,
    remaining: VecDeque<usize>,
    ceded: Vec<usize>,
}

#[derive(Clone, Debug)]
enum Stage {
    /// cedeActive: demotes the local NameNode, with both locks.
    Ceding { duration: SimDuration },
    /// cedeActive: quits, with both locks.
    Quitting,
    /// cedeActive: rechecks electability, with both locks; the last step.
    Rechecking,
    /// cedeActive with zero duration: clears the delay and rechecks.
    ClearingDelay,
    /// gracefulFailover: checks local health, with the controller's lock.
    CheckingSelf,
    /// gracefulFailover: reads the lock node, with both locks.
    FindingActive { found: Option<Result<Option<Contents>, Code>> },
    /// gracefulFailover: asks the others to cede, one after another.
    CedingPeers { round: CedeRound, call: Option<CallId> },
    /// gracefulFailover: waits for an attempt to become active.
    Waiting { since: Monotonic, ceded: Vec<usize>, timer: Timer },
    /// gracefulFailover: takes the controller's lock to recheck local health.
    Polling { since: Monotonic, ceded: Vec<usize> },
    /// gracefulFailover: lets the others rejoin.
    Releasing { succeeded: bool, remaining: VecDeque<usize>, call: Option<CallId> },
}

impl ZkfcState {
    pub(super) fn on_handler_free(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let server = self.server.as_mut().expect("handlers come with a server");
        let Some(incoming) = server.on_granted(tag, ctx) else { return };
        self.handlers_count += 1;
        let call = self.handlers_count;
        let stage = match incoming.request {
            ZkfcRequest::CedeActive { span: duration } if duration.is_zero() => {
                Stage::ClearingDelay
            }
            ZkfcRequest::CedeActive { span: duration } => Stage::Ceding { duration },
            ZkfcRequest::GracefulFailover => Stage::CheckingSelf,
        };
        match stage {
            Stage::CheckingSelf => self.acquire_controller_lock(Thread::Handler(call), ctx),
            Stage::Ceding { .. }
            | Stage::Quitting
            | Stage::Rechecking
            | Stage::ClearingDelay
            | Stage::FindingActive { .. }
            | Stage::CedingPeers { .. }
            | Stage::Waiting { .. }
            | Stage::Polling { .. }
            | Stage::Releasing { .. } => self.acquire_elector_lock(Thread::Handler(call), ctx),
        }
        self.handlers.insert(call, Handler { reply_to: incoming.reply_to, stage });
    }

    /// A handler has the controller's lock, and the elector's if its stage needs it.
    pub(super) fn on_handler_locked(&mut self, call: u64, ctx: &mut Ctx<'_>) {
        match self.stage(call) {
            Stage::Ceding { .. } => {
                let request = HaRequest::TransitionToStandby { source: RequestSource::Zkfc };
                let to = key(self.settings.local().namenode, self.settings.demotion);
                self.cede_call = Some(self.ha.call(to, request, ctx));
            }
            Stage::Rechecking => self.recheck(ctx),
            Stage::ClearingDelay => {
                self.controller.end_cede();
                self.recheck(ctx);
            }
            Stage::CheckingSelf => {
                ctx.release(self.controller_lock);
                self.on_self_checked(call, ctx);
            }
            Stage::FindingActive { .. } => self.step_elector(Input::GetActive, ctx),
            Stage::Polling { since, ceded } => {
                ctx.release(self.controller_lock);
                self.on_attempt_polled(call, since, ceded, ctx);
            }
            Stage::Quitting
            | Stage::CedingPeers { .. }
            | Stage::Waiting { .. }
            | Stage::Releasing { .. } => unreachable!("this stage takes no lock"),
        }
    }

    /// Resumes a handler after its elector operation.
    pub(super) fn on_handler_returned(&mut self, call: u64, ctx: &mut Ctx<'_>) {
        self.release_both(ctx);
        match self.stage(call) {
            Stage::Quitting => {
                self.set_stage(call, Stage::Rechecking);
                self.acquire_elector_lock(Thread::Handler(call), ctx);
            }
            Stage::Rechecking | Stage::ClearingDelay => self.reply(call, Ok(ZkfcDone), ctx),
            Stage::FindingActive { found: Some(found) } => self.on_active_known(call, found, ctx),
            Stage::FindingActive { found: None }
            | Stage::Ceding { .. }
            | Stage::CheckingSelf
            | Stage::CedingPeers { .. }
            | Stage::Waiting { .. }
            | Stage::Polling { .. }
            | Stage::Releasing { .. } => unreachable!("this stage does not call the elector"),
        }
    }

    fn stage(&self, call: u64) -> Stage {
        self.handlers[&call].stage.clone()
    }

    fn set_stage(&mut self, call: u64, stage: Stage) {
        self.handlers.get_mut(&call).expect("the handler is running").stage = stage;
    }

    fn reply(&mut self, call: u64, result: Result<ZkfcDone, RemoteException>, ctx: &mut Ctx<'_>) {
        let handler = self.handlers.remove(&call).expect("the handler is running");
        let server = self.server.as_ref().expect("handlers come with a server");
        server.reply(handler.reply_to, result, ctx);
        server.free_handler(ctx);
    }
}

/// `doCedeActive`.
impl ZkfcState {
    /// Handles the result of demoting the local NameNode. Both locks are still held.
    pub(super) fn on_cede_response(&mut self, done: &Completion<HaService>, ctx: &mut Ctx<'_>) {
        let Some(Thread::Handler(call)) = self.elector_holder else { return };
        if self.cede_call != Some(done.call) {
            return;
        }
        self.cede_call = None;
        let Stage::Ceding { duration } = self.stage(call) else { return };
        if let CallOutcome::Reply(_) = done.outcome {
            self.checks.on_demoted();
        }
        let demoted = match done.outcome {
            CallOutcome::Reply(_) => true,
            CallOutcome::Remote(_) | CallOutcome::Failed(_) => false,
        };
        self.record_event(
            record::CEDED,
            [self.local_namenode_id(), demoted.into(), duration.as_nanos(), 0],
            ctx,
        );
        self.controller.cede(duration, ctx.now().monotonic);
        self.set_stage(call, Stage::Quitting);
        self.quit(!demoted, ctx);
    }
}

/// `doGracefulFailover`.
impl ZkfcState {
    /// `checkEligibleForFailover`.
    fn on_self_checked(&mut self, call: u64, ctx: &mut Ctx<'_>) {
        let healthy = self.controller.last_health() == Health::Healthy;
        if !healthy || self.controller.service_state() == ServiceState::Observer {
            return self.reply(call, Err(SERVICE_FAILED), ctx);
        }
        self.set_stage(call, Stage::FindingActive { found: None });
        self.acquire_elector_lock(Thread::Handler(call), ctx);
    }

    pub(super) fn on_active_found(&mut self, result: Result<Option<Contents>, Code>) {
        let Some(Thread::Handler(call)) = self.elector_holder else {
            unreachable!("only a graceful failover looks for the active")
        };
        self.set_stage(call, Stage::FindingActive { found: Some(result) });
    }

    fn on_active_known(
        &mut self,
        call: u64,
        found: Result<Option<Contents>, Code>,
        ctx: &mut Ctx<'_>,
    ) {
        let active = match found {
            Err(_) => return self.reply(call, Err(IO_EXCEPTION), ctx),
            Ok(None) => return self.reply(call, Err(SERVICE_FAILED), ctx),
            Ok(Some(data)) => data,
        };
        if active == self.own_contents() {
            return self.reply(call, Ok(ZkfcDone), ctx); // active already
        }
        let nodes = self.settings.nodes.iter().enumerate();
        let others = nodes.filter(|(index, _)| *index != self.settings.me);
        let (actives, standbys): (VecDeque<_>, VecDeque<_>) =
            others.partition(|(_, node)| node.info.word == active.0);
        let remaining = standbys.into_iter().chain(actives).map(|(index, _)| index).collect();
        let since = ctx.now().monotonic;
        self.cede_next_peer(call, CedeRound { since, remaining, ceded: Vec::new() }, ctx);
    }

    /// `cedeRemoteActive`, for the standbys and then for the active.
    fn cede_next_peer(&mut self, call: u64, mut round: CedeRound, ctx: &mut Ctx<'_>) {
        let Some(peer) = round.remaining.pop_front() else {
            return self.poll_attempt(call, round.since, round.ceded, ctx);
        };
        round.ceded.push(peer);
        let call_id = self.call_peer(peer, self.settings.peers.rpc_timeout, ctx);
        self.set_stage(call, Stage::CedingPeers { round, call: call_id });
        if call_id.is_none() {
            self.reply(call, Err(IO_EXCEPTION), ctx); // a NameNode without a controller
        }
    }

    fn call_peer(
        &mut self,
        peer: usize,
        duration: SimDuration,
        ctx: &mut Ctx<'_>,
    ) -> Option<CallId> {
        let to = self.settings.nodes[peer].zkfc?;
        let request = ZkfcRequest::CedeActive { span: duration };
        Some(self.peers.call(key(to, self.settings.peers), request, ctx))
    }

    /// A call to another controller ended.
    pub(super) fn on_peer_response(&mut self, done: &Completion<ZkfcProtocol>, ctx: &mut Ctx<'_>) {
        let is_waiting = |handler: &Handler| match &handler.stage {
            Stage::CedingPeers { call, .. } | Stage::Releasing { call, .. } => {
                *call == Some(done.call)
            }
            Stage::Ceding { .. }
            | Stage::Quitting
            | Stage::Rechecking
            | Stage::ClearingDelay
            | Stage::CheckingSelf
            | Stage::FindingActive { .. }
            | Stage::Waiting { .. }
            | Stage::Polling { .. } => false,
        };
        let waiting = self.handlers.iter().find(|(_, handler)| is_waiting(handler));
        let Some(call) = waiting.map(|(call, _)| *call) else { return };
        match done.outcome {
            CallOutcome::Reply(_) => {}
            CallOutcome::Remote(exception) => return self.reply(call, Err(exception), ctx),
            CallOutcome::Failed(_) => return self.reply(call, Err(IO_EXCEPTION), ctx),
        }
        match self.stage(call) {
            Stage::CedingPeers { round, .. } => self.cede_next_peer(call, round, ctx),
            Stage::Releasing { succeeded, remaining, .. } => {
                self.release_next_peer(call, succeeded, remaining, ctx);
            }
            Stage::Ceding { .. }
            | Stage::Quitting
            | Stage::Rechecking
            | Stage::ClearingDelay
            | Stage::CheckingSelf
            | Stage::FindingActive { .. }
            | Stage::Waiting { .. }
            | Stage::Polling { .. } => unreachable!("this stage waits for a peer"),
        }
    }

    /// One iteration of `waitForActiveAttempt`.
    fn poll_attempt(&mut self, call: u64, since: Monotonic, ceded: Vec<usize>, ctx: &mut Ctx<'_>) {
        self.set_stage(call, Stage::Polling { since, ceded });
        self.acquire_controller_lock(Thread::Handler(call), ctx);
    }

    fn on_attempt_polled(
        &mut self,
        call: u64,
        since: Monotonic,
        ceded: Vec<usize>,
        ctx: &mut Ctx<'_>,
    ) {
        if self.controller.last_health() != Health::Healthy {
            return self.reply(call, Err(SERVICE_FAILED), ctx);
        }
        let attempt = self.last_attempt.filter(|attempt| since <= attempt.at);
        if let Some(Attempt { succeeded, .. }) = attempt {
            return self.release_next_peer(call, succeeded, ceded.into(), ctx);
        }
        let timer = ctx.arm(ATTEMPT_POLL_INTERVAL, Tag::with(tags::ATTEMPT, call));
        self.set_stage(call, Stage::Waiting { since, ceded, timer });
    }

    /// Wakes a waiting handler, which fails if its deadline has passed.
    pub(super) fn wake_attempt_waiter(&mut self, call: u64, ctx: &mut Ctx<'_>) {
        let Stage::Waiting { since, ceded, .. } = self.stage(call) else { return };
        let until = since + (self.settings.peers.rpc_timeout + WAIT_FOR_ATTEMPT);
        if until <= ctx.now().monotonic {
            return self.reply(call, Err(SERVICE_FAILED), ctx);
        }
        self.poll_attempt(call, since, ceded, ctx);
    }

    /// `recordActiveAttempt`, which wakes all waiting handlers.
    pub(super) fn record_attempt(&mut self, succeeded: bool, ctx: &mut Ctx<'_>) {
        self.last_attempt = Some(Attempt { at: ctx.now().monotonic, succeeded });
        let calls: Vec<u64> = self.handlers.keys().copied().collect();
        for call in calls {
            if let Stage::Waiting { timer, .. } = self.stage(call) {
                ctx.cancel(timer);
                self.wake_attempt_waiter(call, ctx);
            }
        }
    }

    fn release_next_peer(
        &mut self,
        call: u64,
        succeeded: bool,
        mut remaining: VecDeque<usize>,
        ctx: &mut Ctx<'_>,
    ) {
        let next = remaining.pop_front();
        match next.and_then(|peer| self.call_peer(peer, SimDuration::ZERO, ctx)) {
            Some(call_id) => {
                self.set_stage(
                    call,
                    Stage::Releasing { succeeded, remaining, call: Some(call_id) },
                );
            }
            None if succeeded => self.reply(call, Ok(ZkfcDone), ctx),
            None => self.reply(call, Err(SERVICE_FAILED), ctx),
        }
    }
}
