//! Rows that clients claim with `checkAndPut` and read with `get`, for `service/linearizable`.
//!
//! A row is written once. The client library repeats a put after a timeout, so a row that could be
//! overwritten would not be linearizable in real HBase either.

use hadr_core::collections::OrdMap;
use hadr_core::engine::Ctx;
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, OpId, Outcome, Position, SessionName,
};
use hadr_core::model::Operations;

use crate::wire::{Reply, RowRequest};

/// Above the rows of all other workloads.
const FIRST_ROW: u64 = 1 << 62;

#[derive(Clone)]
pub(super) struct Claims {
    /// Tells the rows of different clusters apart in the history.
    cluster: u64,
    /// The row of the last claim, which the reads return to.
    row: u64,
    /// Whether that claim has no definite result. The next one then repeats its row.
    is_in_doubt: bool,
    in_flight: OrdMap<OpId, Action>,
}

impl Claims {
    pub(super) const fn new(cluster: u64) -> Claims {
        Claims { cluster, row: FIRST_ROW, is_in_doubt: false, in_flight: OrdMap::new() }
    }

    pub(super) fn claim(&mut self, op: OpId, ctx: &mut Ctx<'_>) -> RowRequest {
        // Each second has a row, so that clients contend without any coordination.
        if !std::mem::replace(&mut self.is_in_doubt, true) {
            self.row = FIRST_ROW + ctx.now().wall.as_nanos() / 1_000_000_000;
        }
        self.record(op, Action::Create, ctx);
        RowRequest::CheckAndPut { row: self.row, expected: None, value: value_of(op) }
    }

    pub(super) fn read(&mut self, op: OpId, ctx: &mut Ctx<'_>) -> RowRequest {
        self.record(op, Action::ReadNewest, ctx);
        RowRequest::Get { row: self.row }
    }

    fn record(&mut self, op: OpId, action: Action, ctx: &mut Ctx<'_>) {
        self.in_flight.insert(op, action);
        let (object, content) = (ObjectName(self.cluster ^ self.row), ContentHash(value_of(op)));
        ctx.record(HistoryEvent::Touched { op, object, action, content });
    }

    /// Returns `None` unless the operation is a claim or a read.
    pub(super) fn on_reply(
        &mut self,
        op: OpId,
        reply: &Reply,
        ctx: &mut Ctx<'_>,
    ) -> Option<Outcome> {
        let is_claim = self.in_flight.remove(&op)? == Action::Create;
        let Ok(response) = reply else {
            return Some(if is_claim { Outcome::Unknown } else { Outcome::Failed });
        };
        if is_claim {
            self.is_in_doubt = false;
            // A retry finds the value that its first attempt wrote.
            let has_won = response.is_applied || response.value == Some(value_of(op));
            return Some(if has_won { Outcome::Served } else { Outcome::Refused });
        }
        let (session, position) = (SessionName::default(), Position::default());
        let content = ContentHash(response.value.unwrap_or(0));
        ctx.record(HistoryEvent::Answered { op, session, position, content });
        Some(Outcome::Served)
    }
}

fn value_of(op: OpId) -> u64 {
    Operations::content_of(op).0
}
