//! A Jepsen-style register workload on a few files shared by all clients.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::digest::hash;
use hadr_core::engine::random::rng;
use hadr_core::engine::random::rng::below;
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, OpId, Outcome, Position, SessionName,
};
use hadr_core::model::Arrival;
use hadr_core::rpc::retry::Finished;

use super::{HdfsClient, Purpose, SHARED};
use crate::api::client_namenode::{ClientRequest, ClientResponse, FilePath};
use crate::client_load::{Operation, content_of, first_count};

const SHARED_OPERATION: rng::Purpose = rng::Purpose::named("hdfs-client/shared-operation");
/// Kept small so that clients contend.
const FILES: u64 = 3;
/// Outside the range of per-client directories.
const DIRECTORY: u64 = 1 << 32;

impl HdfsClient {
    /// The path and history object name of a shared file.
    fn file(&self, number: u64) -> (FilePath, ObjectName) {
        let path = FilePath { directory: DIRECTORY, name: number };
        (path, ObjectName(hash(&number.to_le_bytes()) ^ self.load.namespace))
    }

    /// Picks a read, create or delete. A read must see the latest state if the client is new or
    /// calls `msync` before every read.
    pub(super) fn request_on_shared(
        &self,
        op: OpId,
        operation: Operation,
        ctx: &mut Ctx<'_>,
    ) -> (Action, ClientRequest) {
        let sample = below(ctx.random(SHARED_OPERATION, op.0).first(), 2 * FILES);
        let ((path, object), content) = (self.file(sample / 2), content_of(op));
        let (action, request) = if operation == Operation::GetFileInfo {
            let is_newest = self.load.fresh || self.options.syncs_always();
            let action = if is_newest { Action::ReadNewest } else { Action::Read };
            (action, ClientRequest::GetFileInfo { path })
        } else if sample.is_multiple_of(2) {
            (Action::Create, ClientRequest::Create { path, content })
        } else {
            (Action::Delete, ClientRequest::Delete { path })
        };
        // A write does not learn its own log position, so plain reads cannot be checked against it.
        if action != Action::Read {
            ctx.record(HistoryEvent::Touched { op, object, action, content });
        }
        (action, request)
    }

    /// Records the value read and the session's state id. A session is a closed-loop thread on the
    /// shared proxy.
    pub(super) fn record_response(
        &self,
        (op, action): (OpId, Action),
        thread: u32,
        finished: &Finished<ClientResponse>,
        ctx: &mut Ctx<'_>,
    ) {
        let is_session = !self.load.fresh && matches!(self.load.arrival, Arrival::Closed { .. });
        let has_position = is_session && action != Action::ReadNewest;
        let position = Position(if has_position { finished.state_id } else { 0 });
        let content = match finished.result {
            Ok(ClientResponse::FileInfo(found)) => found.and_then(|status| status.hash()),
            Ok(ClientResponse::Done(true)) if position != Position::default() => None,
            Ok(_) | Err(_) => return,
        };
        let session = SessionName(first_count(ctx.starts()) + u64::from(thread) + 1);
        ctx.record(HistoryEvent::Answered {
            op,
            session,
            position,
            content: content.unwrap_or_default(),
        });
    }

    /// Reads each file once after the load has stopped and acknowledged writes are durable.
    pub(super) fn read_shared_files(&mut self, ctx: &mut Ctx<'_>) {
        for number in 0..FILES {
            let (op, (path, object)) = (self.next_op(ctx), self.file(number));
            let (action, content) = (Action::ReadNewest, ContentHash::default());
            ctx.record(HistoryEvent::Touched { op, object, action, content });
            let request = ClientRequest::GetFileInfo { path };
            let call = self.calls.invoke(SHARED, request.class(), request, ctx);
            self.in_flight.insert(call, Purpose::FinalRead(op));
        }
    }

    pub(super) fn on_final_read(
        &self,
        op: OpId,
        response: Option<ClientResponse>,
        ctx: &mut Ctx<'_>,
    ) {
        let outcome = if let Some(ClientResponse::FileInfo(found)) = response {
            let content = found.and_then(|status| status.hash()).unwrap_or_default();
            let (session, position) = (SessionName::default(), Position::default());
            ctx.record(HistoryEvent::Answered { op, session, position, content });
            Outcome::Served
        } else {
            Outcome::Failed
        };
        ctx.record(HistoryEvent::Ended { service: self.load.service, op, outcome });
        let is_final_read = |purpose: &Purpose| matches!(purpose, Purpose::FinalRead(_));
        if !self.in_flight.values().any(is_final_read) {
            self.end_audit(&super::Audit::default(), ctx);
        }
    }
}
