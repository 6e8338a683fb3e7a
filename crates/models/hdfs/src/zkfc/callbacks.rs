//! Elector callbacks that fence the old active and promote or demote the local NameNode, holding
//! both locks.
//!
//! Upstream: `ZKFailoverController.ElectorCallbacks`, `becomeActive`, `becomeStandby`, `doFence`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::SimDuration;
use hadr_core::rpc::hadoop_ipc::{CallOutcome, Completion};
use hadr_elector::{Contents, Fenced, Input, ServiceState};

use super::tags::{self, Thread};
use super::{ZkfcState, record};
use crate::api::ha_service::{HaRequest, HaService, RequestSource};
use crate::fencing::{Manual, key};

/// A callback that waits for the controller's lock or holds it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Callback {
    /// `fenceOldActive`.
    Fence(Contents),
    /// `becomeActive`.
    BecomeActive,
    /// `becomeStandby`.
    BecomeStandby,
}

impl ZkfcState {
    /// Acquires the controller's lock for a callback. Only the event thread runs callbacks.
    pub(super) fn schedule_callback(&mut self, callback: Callback, ctx: &mut Ctx<'_>) {
        assert_eq!(self.elector_holder, Some(Thread::Events));
        self.callback = Some(callback);
        self.acquire_controller_lock(Thread::Events, ctx);
    }

    /// Both locks are held.
    pub(super) fn prepare_callback(&mut self, ctx: &mut Ctx<'_>) {
        if self.settings.callback_work.is_zero() {
            return self.begin_callback(ctx);
        }
        ctx.work(self.settings.callback_work);
        ctx.arm(SimDuration::ZERO, Tag::new(tags::CALLBACK));
    }

    pub(super) fn begin_callback(&mut self, ctx: &mut Ctx<'_>) {
        let callback = self.callback.expect("the lock was taken for a callback");
        let source = RequestSource::Zkfc;
        let local = self.settings.local().namenode;
        match callback {
            Callback::Fence(data) => self.fence(data, ctx),
            Callback::BecomeActive => {
                ctx.check(self.checks.on_promotion());
                ctx.tracepoint(record::PROMOTING);
                let request = HaRequest::TransitionToActive { source };
                let call = self.ha.call(key(local, self.settings.promotion), request, ctx);
                self.callback_call = Some(call);
            }
            Callback::BecomeStandby => {
                let request = HaRequest::TransitionToStandby { source };
                let call = self.ha.call(key(local, self.settings.demotion), request, ctx);
                self.callback_call = Some(call);
            }
        }
    }

    fn fence(&mut self, data: Contents, ctx: &mut Ctx<'_>) {
        let Some(target) = self.settings.target(data) else {
            // The breadcrumb names a node that the configuration does not know.
            return self.end_callback(Input::Fenced(false), ctx);
        };
        let target_id = target.namenode.process.0.into();
        self.record_event(record::SHOULD_FENCE, [target_id, 0, 0, 0], ctx);
        ctx.tracepoint(record::FENCING);
        self.fencer.start(target, Manual::default(), &mut self.ha, ctx);
    }

    pub(super) fn on_fenced(&mut self, fenced: Fenced, ctx: &mut Ctx<'_>) {
        let old_active = self.checks.unfenced().and_then(|node| self.settings.target(node));
        if old_active.is_some_and(|node| self.fencer.has_fenced(node)) {
            self.checks.on_fenced();
        }
        let method_code = match fenced {
            Fenced::Gracefully => 0,
            Fenced::ByMethod(method) => (method as u64 + 1).min(3),
            Fenced::NotConfigured | Fenced::Failed => {
                self.record_event(record::FENCE_FAILED, [self.local_namenode_id(), 0, 0, 0], ctx);
                self.record_attempt(false, ctx);
                return self.end_callback(Input::Fenced(false), ctx);
            }
        };
        let Some(Callback::Fence(data)) = self.callback else {
            unreachable!("a fencing runs for the elector")
        };
        let target_id = self.settings.target(data).map_or(0, |node| node.namenode.process.0.into());
        self.record_event(record::FENCED, [target_id, method_code, 0, 0], ctx);
        ctx.tracepoint(record::FENCED_TRACEPOINT);
        self.end_callback(Input::Fenced(true), ctx);
    }

    /// Handles a completed call. Returns false if it is not a callback's.
    pub(super) fn on_callback_response(
        &mut self,
        done: &Completion<HaService>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.callback_call != Some(done.call) {
            return false;
        }
        self.callback_call = None;
        let succeeded = match done.outcome {
            CallOutcome::Reply(_) => true,
            CallOutcome::Remote(_) | CallOutcome::Failed(_) => false,
        };
        match self.callback {
            Some(Callback::BecomeActive) => {
                if succeeded {
                    self.controller.set_service_state(ServiceState::Active);
                    self.record_event(record::PROMOTED, [self.local_namenode_id(), 0, 0, 0], ctx);
                } else {
                    self.record_event(
                        record::NOT_PROMOTED,
                        [self.local_namenode_id(), 0, 0, 0],
                        ctx,
                    );
                }
                self.record_attempt(succeeded, ctx);
                self.end_callback(Input::BecameActive(succeeded), ctx);
            }
            Some(Callback::BecomeStandby) => {
                // The state becomes standby even if the call failed.
                self.controller.set_service_state(ServiceState::Standby);
                self.record_event(
                    record::DEMOTED,
                    [self.local_namenode_id(), succeeded.into(), 0, 0],
                    ctx,
                );
                self.end_callback(Input::BecameStandby, ctx);
            }
            Some(Callback::Fence(_)) | None => unreachable!("fencing makes its own calls"),
        }
        true
    }

    fn end_callback(&mut self, result: Input, ctx: &mut Ctx<'_>) {
        self.callback = None;
        ctx.release(self.controller_lock);
        self.step_elector(result, ctx);
    }
}
