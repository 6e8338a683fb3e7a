//! Checks that the ResourceManager knows each accepted application until it ends.
//!
//! Completed applications are evicted, so the end of the run is too late for most. A separate
//! connection kills each unmanaged application after a fixed time, which also confirms it. The
//! final audit asks for the rest.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::history::{HistoryEvent, OpId, ServiceName};
use hadr_core::rpc::retry::Failure;

use super::{Calls, KILL_DUE};
use crate::api::{APP_NOT_FOUND, ClientRequest, ClientResponse};
use crate::events::{self, event};
use crate::records::AppId;

/// The proxy user of these calls.
pub(super) const USER: u32 = u32::MAX;
const LIFETIME: SimDuration = SimDuration::from_secs(30);

const RECEIPTS: FileName = FileName("receipts", 0);

/// Kept on the client's disk if the runner asks for it, so that the audit survives a restart.
#[derive(Clone, Copy, Debug)]
enum Receipt {
    Accepted(AppId, OpId),
    Confirmed(AppId),
    Replaced { old: AppId, new: AppId },
}

impl Record for Receipt {
    fn bytes(&self) -> u32 {
        16
    }
}

#[derive(Clone, Default)]
pub(super) struct Audit {
    service: ServiceName,
    unconfirmed: OrdMap<AppId, OpId>,
    confirmed: Vec<OpId>,
    /// The call for the first is in progress.
    queue: VecDeque<AppId>,
    is_final: bool,
    keeps_receipts: bool,
    missing: u64,
}

impl Audit {
    pub(super) fn new(service: ServiceName) -> Audit {
        Audit { service, ..Audit::default() }
    }

    pub(super) fn on_started(&mut self, ctx: &Ctx<'_>) {
        self.keeps_receipts = !ctx.files("keep-receipts").is_empty();
        for receipt in ctx.records::<Receipt>(RECEIPTS).iter().flat_map(|file| file.iter()) {
            self.apply(*receipt);
        }
    }

    fn apply(&mut self, receipt: Receipt) {
        match receipt {
            Receipt::Accepted(app, op) => _ = self.unconfirmed.insert(app, op),
            Receipt::Confirmed(app) => self.confirmed.extend(self.unconfirmed.remove(&app)),
            Receipt::Replaced { old, new } => {
                if let Some(op) = self.unconfirmed.remove(&old) {
                    self.unconfirmed.insert(new, op);
                }
            }
        }
    }

    fn record(&mut self, receipt: Receipt, ctx: &mut Ctx<'_>) {
        self.apply(receipt);
        if self.keeps_receipts {
            ctx.append(RECEIPTS, receipt);
        }
    }

    pub(super) fn on_accepted(
        &mut self,
        app: AppId,
        op: OpId,
        is_managed: bool,
        ctx: &mut Ctx<'_>,
    ) {
        self.record(Receipt::Accepted(app, op), ctx);
        if !is_managed {
            ctx.arm(LIFETIME, Tag::with(KILL_DUE, app.0));
        }
    }

    pub(super) fn confirm(&mut self, app: AppId, ctx: &mut Ctx<'_>) {
        self.record(Receipt::Confirmed(app), ctx);
    }

    /// The submission now stands or falls with the application that was submitted in its place.
    pub(super) fn on_replaced(&mut self, old: AppId, new: AppId, ctx: &mut Ctx<'_>) {
        self.record(Receipt::Replaced { old, new }, ctx);
    }

    /// The application of the call in progress.
    pub(super) fn current(&self) -> Option<AppId> {
        self.queue.front().copied()
    }

    /// Repeats the call that a restart has interrupted.
    pub(super) fn on_restart(&self, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        if !self.queue.is_empty() {
            self.next(calls, ctx);
        }
    }

    /// Kills no more applications.
    pub(super) fn stop(&mut self) {
        self.is_final = true;
        self.queue.clear();
    }

    /// Reports the result. The applications that are still unconfirmed count as unreadable.
    pub(super) fn finish(&self, ctx: &mut Ctx<'_>) {
        for &op in &self.confirmed {
            ctx.record(HistoryEvent::Audited { service: self.service, op, present: true });
        }
        let checked = self.confirmed.len() as u64 + self.missing;
        let counts = [checked, self.missing, self.unconfirmed.len() as u64];
        ctx.record(event(events::AUDIT_ENDED, &counts));
    }

    pub(super) fn on_kill_due(&mut self, app: AppId, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        if !self.is_final {
            self.queue.push_back(app);
            if self.queue.len() == 1 {
                self.next(calls, ctx);
            }
        }
    }

    pub(super) fn start_final(&mut self, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        self.is_final = true;
        calls.close(USER, ctx);
        self.queue = self.unconfirmed.keys().copied().collect();
        self.next(calls, ctx);
    }

    fn next(&self, calls: &mut Calls, ctx: &mut Ctx<'_>) {
        match (self.queue.front(), self.is_final) {
            (Some(app), false) => calls.call(USER, 0, ClientRequest::Kill(*app), ctx),
            (Some(app), true) => calls.call(USER, 0, ClientRequest::Report(*app), ctx),
            (None, false) => {}
            (None, true) => self.finish(ctx),
        }
    }

    pub(super) fn on_response(
        &mut self,
        result: Result<ClientResponse, Failure>,
        calls: &mut Calls,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(app) = self.queue.pop_front() else { return };
        match result {
            Ok(_) => self.confirm(app, ctx),
            // A deposed ResourceManager may have answered, so the final audit asks again.
            Err(_) if !self.is_final => {}
            Err(Failure::Remote(APP_NOT_FOUND)) => {
                if let Some(op) = self.unconfirmed.remove(&app) {
                    self.missing += 1;
                    ctx.record(HistoryEvent::Audited { service: self.service, op, present: false });
                }
            }
            Err(_) => self.queue.clear(),
        }
        self.next(calls, ctx);
    }
}
