//! Checks that the Metastore still knows each acknowledged transaction as committed.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::history::{HistoryEvent, OpId, ServiceName};

use crate::api::{AUDIT_ENDED, HmsRequest, HmsResponse, TxnRequest};
use crate::client_lib::MetaStoreClient;

#[derive(Clone)]
pub(super) struct InsertAudit {
    service: ServiceName,
    /// A session of its own, since every thread may be stuck.
    pub(super) metastore: MetaStoreClient,
    /// With their transaction IDs. The first is being checked once the audit has begun.
    unchecked: VecDeque<(OpId, u64)>,
    /// Whether the first is known not to be open.
    has_ended: bool,
    checked: u64,
    missing: u64,
}

impl InsertAudit {
    pub(super) const fn new(service: ServiceName, metastore: MetaStoreClient) -> InsertAudit {
        let unchecked = VecDeque::new();
        InsertAudit { service, metastore, unchecked, has_ended: false, checked: 0, missing: 0 }
    }

    pub(super) fn on_committed(&mut self, op: OpId, txn: u64) {
        self.unchecked.push_back((op, txn));
    }

    /// A repeated commit succeeds for a committed transaction, but would also commit one whose
    /// first commit was lost. A heartbeat rules that out.
    pub(super) fn check_next(&mut self, ctx: &mut Ctx<'_>) {
        let Some(&(_, txn)) = self.unchecked.front() else { return self.end(ctx) };
        let request =
            if self.has_ended { TxnRequest::Commit(txn) } else { TxnRequest::Heartbeat(txn, 0) };
        self.metastore.call(HmsRequest::Txn(request), ctx);
    }

    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(result) = self.metastore.ended() {
            let present = match (result.reply, self.has_ended) {
                (Some(HmsResponse::NoSuchTxn), false) => {
                    self.has_ended = true;
                    self.check_next(ctx);
                    continue;
                }
                (Some(HmsResponse::Done), has_ended) => has_ended,
                (Some(HmsResponse::NoSuchTxn | HmsResponse::TxnAborted), _) => false,
                (_, _) => return self.end(ctx),
            };
            let Some((op, _)) = self.unchecked.pop_front() else { return };
            ctx.record(HistoryEvent::Audited { service: self.service, op, present });
            self.checked += 1;
            self.missing += u64::from(!present);
            self.has_ended = false;
            self.check_next(ctx);
        }
    }

    fn end(&self, ctx: &mut Ctx<'_>) {
        let fields = [self.checked, self.missing, self.unchecked.len() as u64, 0];
        ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields });
    }
}
