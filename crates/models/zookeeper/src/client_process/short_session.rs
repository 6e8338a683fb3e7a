//! Short sessions that create an ephemeral node and close immediately. Each counts as one
//! operation.
//!
//! Models `zkCli.sh create -e`, lookups by `hbase` and `yarn` commands, and a `zookeeper.c` handle
//! that one thread closes while another uses it.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::time::Monotonic;
use hadr_core::history::{HistoryEvent, OpId, Outcome};

use super::{RequestPurpose, Session, WRITE_BYTES, ZkWorkloadClient};
use crate::api::{ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode, ZnodePath};

/// A short session in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ShortSession {
    op: OpId,
    started_at: Monotonic,
    outcome: Outcome,
}

impl ZkWorkloadClient {
    /// Queues a short session. They run one at a time, even under open-loop load.
    pub(super) fn queue_short_session(&mut self, n: usize, op: OpId, ctx: &mut Ctx<'_>) {
        self.sessions[n].waiting.push_back((op, ctx.now().monotonic));
        self.start_short_session(n, ctx);
    }

    /// Sends a create and closes the session without waiting, while another thread sends a second
    /// create.
    fn start_short_session(&mut self, n: usize, ctx: &mut Ctx<'_>) {
        let session = &mut self.sessions[n];
        if session.short_session.is_some() {
            return;
        }
        let Some((op, started_at)) = session.waiting.pop_front() else { return };
        session.short_session = Some(ShortSession { op, started_at, outcome: Outcome::Failed });
        session.zk.start(ctx);
        let create = |name: &str| ZkRequest::Create {
            path: ZnodePath::from(format!("/{name}-{}", op.0)),
            data: ZnodeData { word: op.0, bytes: WRITE_BYTES },
            mode: ZnodeMode::EPHEMERAL,
        };
        session.send(create("brief"), RequestPurpose::ShortSession, ctx);
        let late = session.zk.close_with_pending_request(create("late"), ctx);
        session.in_flight.push((late, RequestPurpose::RacesClose));
    }

    /// `close()` has returned.
    pub(super) fn on_short_session_closed(&mut self, n: usize, ctx: &mut Ctx<'_>) {
        let session = &mut self.sessions[n];
        let Some(ShortSession { op, started_at, outcome }) = session.short_session.take() else {
            return;
        };
        ctx.record(HistoryEvent::Ended { service: self.session, op, outcome });
        session.think(n, started_at, ctx);
        self.start_short_session(n, ctx);
    }
}

impl Session {
    pub(super) fn on_short_session_reply(&mut self, result: &ZkResult) {
        if let Some(short_session) = &mut self.short_session {
            short_session.outcome = match result {
                Ok(_) => Outcome::Served,
                Err(ZkError::ConnectionLoss) => Outcome::Unknown,
                Err(_) => Outcome::Failed,
            };
        }
    }
}
