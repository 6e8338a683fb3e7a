//! Shared nodes: what sessions do to nodes that all of them use.
//!
//! Here: the draw of an operation, its requests, what the history hears of it.
//! Never here: whether an answer was right.
//! Modelled on: Jepsen's tests of registers on ZooKeeper.

use super::{Outcome, Pace, Session, WRITE_BYTES, Why, ZkWorkloadClient, content_of};
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, below};
use crate::engine::digest::name_hash;
use crate::engine::process::Tag;
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{Action, ContentHash, Fact, ObjectName, OpId, Position, SessionName};
use crate::systems::zookeeper::api::{
    ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};

const OPERATION: Purpose = Purpose::named("zk-client/shared-operation");
/// So many nodes; few, so that sessions meet.
const NODES: u64 = 3;
/// What is drawn from.
const ACTIONS: [Action; 8] = [
    Action::Write,
    Action::Write,
    Action::Create,
    Action::Create,
    Action::Delete,
    Action::Read,
    Action::ReadNewest,
    Action::ReadNewest,
];

/// An operation under way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SharedCall {
    op: OpId,
    began: Monotonic,
    action: Action,
    path: ZnodePath,
}

impl SharedCall {
    fn request(&self) -> ZkRequest {
        let (path, data) = (self.path.clone(), ZnodeData { word: self.op.0, bytes: WRITE_BYTES });
        match self.action {
            Action::Read | Action::ReadNewest => ZkRequest::GetData { path, watch: false },
            Action::Write => ZkRequest::SetData { path, data, version: None },
            Action::Create => ZkRequest::Create { path, data, mode: ZnodeMode::PERSISTENT },
            Action::Delete => ZkRequest::Delete { path, version: None },
        }
    }

    /// How it ended, and what was read.
    fn heard(&self, result: &ZkResult) -> (Outcome, ContentHash) {
        let nothing = ContentHash::default();
        let reads = matches!(self.action, Action::Read | Action::ReadNewest);
        match result {
            Ok(ZkAnswer::Data(data, _)) => (Outcome::Served, content_of(OpId(data.word))),
            Ok(_) => (Outcome::Served, nothing),
            Err(ZkError::NoNode) if reads => (Outcome::Served, nothing),
            Err(ZkError::NoNode | ZkError::NodeExists) => (Outcome::Refused, nothing),
            Err(ZkError::ConnectionLoss) if !reads => (Outcome::Unknown, nothing),
            Err(_) => (Outcome::Failed, nothing),
        }
    }
}

impl ZkWorkloadClient {
    pub(super) fn operate_on_shared(&mut self, n: usize, op: OpId, ctx: &mut Ctx<'_>) {
        let drawn = below(ctx.dice(OPERATION, op.0).first(), NODES * ACTIONS.len() as u64);
        let (node, action) = (drawn % NODES, ACTIONS[usize::try_from(drawn / NODES).unwrap_or(0)]);
        let path = ZnodePath::from(format!("{}-{node}", self.shared_prefix));
        let (object, content) = (ObjectName(name_hash(&path)), content_of(op));
        ctx.note(Fact::Touched { op, object, action, content });
        let call = SharedCall { op, began: ctx.now().monotonic, action, path };
        let session = &mut self.sessions[n];
        if action == Action::ReadNewest {
            session.ask(ZkRequest::Sync, Why::SharedSync(call), ctx);
        } else {
            session.ask(call.request(), Why::Shared(call), ctx);
        }
    }

    /// Only behind a `sync()` that was answered does a read see all that was acknowledged before.
    pub(super) fn on_shared_synced(
        &mut self,
        n: usize,
        call: SharedCall,
        result: ZkResult,
        ctx: &mut Ctx<'_>,
    ) {
        match result {
            Ok(_) => self.sessions[n].ask(call.request(), Why::Shared(call), ctx),
            Err(error) => self.on_shared_ended(n, &call, &Err(error), ctx),
        }
    }

    pub(super) fn on_shared_ended(
        &mut self,
        n: usize,
        call: &SharedCall,
        result: &ZkResult,
        ctx: &mut Ctx<'_>,
    ) {
        let (op, (outcome, content)) = (call.op, call.heard(result));
        let session = &self.sessions[n];
        if outcome == Outcome::Served {
            session.tell_answered(op, content, ctx);
        }
        ctx.note(Fact::Ended { service: self.shared, op, outcome });
        session.think(n, call.began, ctx);
    }
}

impl Session {
    /// Out of which state the last answer came.
    pub(super) fn tell_answered(&self, op: OpId, content: ContentHash, ctx: &mut Ctx<'_>) {
        let session = SessionName(self.zk.session());
        let position = Position(self.zk.last_zxid());
        ctx.note(Fact::Answered { op, session, position, content });
    }

    /// The rest of a closed loop's period, in whole milliseconds, as `Thread.sleep` of the
    /// calibration's clients.
    pub(super) fn think(&self, n: usize, began: Monotonic, ctx: &mut Ctx<'_>) {
        if let Some(Pace::Closed(period)) = self.pace() {
            let took = SimDuration::from_millis(ctx.now().monotonic.since(began).as_millis());
            ctx.arm(ctx.think_time(period).saturating_sub(took), Tag::with(super::NEXT, n as u64));
        }
    }
}
