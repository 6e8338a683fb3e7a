//! The NameNode call, DataNode connection and timer of one operation on a streamed file.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, Tag, Timer};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;
use hadr_core::rpc::hadoop_ipc::{CallId, RemoteException};
use hadr_core::rpc::retry::Failure;
use hadr_core::rpc::selector::with_timer_slack;

use super::idle_pipeline::IdlePipeline;
use super::{StreamEvent, StreamOutcome};
use crate::api::client_namenode::{ClientRequest, FilePath};
use crate::api::stream_transfer::{STREAM_PORT, StreamMessage, StreamTransfer};
use crate::streams::{DfsClient, StreamOptions};

pub(super) const SOCKET_TIMEOUT: u32 = 0x120;
pub(super) const SLEEP: u32 = 0x121;

/// What an operation waits for.
#[derive(Clone, Debug)]
pub(super) struct Pending {
    /// Whether calls go to the client's second file system.
    pub(super) is_on_source: bool,
    pub(super) call: Option<CallId>,
    pub(super) conn: Option<Conn>,
    /// The request to send once connected, and the pipeline length that sets its timeout.
    request: Option<(StreamMessage, usize)>,
    pub(super) timer: Timer,
    /// Set while sparse mode may have suspended `timer`.
    pub(super) idle: Option<IdlePipeline>,
    /// When the wait for a DataNode began, if there is one.
    pub(super) waiting_since: Option<Monotonic>,
    pub(super) is_finished: bool,
}

impl Pending {
    pub(super) const NONE: Pending = Pending {
        is_on_source: false,
        call: None,
        conn: None,
        request: None,
        timer: Timer::NONE,
        idle: None,
        waiting_since: None,
        is_finished: false,
    };
}

pub(super) struct Io<'a, 'b> {
    pub(super) key: u64,
    pub(super) path: FilePath,
    pub(super) pending: &'a mut Pending,
    pub(super) hdfs: &'a mut DfsClient,
    pub(super) events: &'a mut VecDeque<StreamEvent>,
    pub(super) ctx: &'a mut Ctx<'b>,
}

impl Io<'_, '_> {
    pub(super) fn options(&self) -> &StreamOptions {
        self.hdfs.stream_options()
    }

    pub(super) fn call(&mut self, request: ClientRequest) {
        self.pending.call = Some(match self.pending.is_on_source {
            true => self.hdfs.call_source(request, self.ctx),
            false => self.hdfs.call(request, self.ctx),
        });
    }

    /// Sends a request on a new connection. The timeout is that of a pipeline of `nodes` DataNodes.
    pub(super) fn request(&mut self, to: ProcessId, request: StreamMessage, nodes: usize) {
        self.disconnect();
        self.pending.conn = Some(self.ctx.connect::<StreamTransfer>(to, STREAM_PORT));
        self.pending.request = Some((request, nodes));
        self.await_response(0);
    }

    pub(super) fn on_connected(&mut self) {
        if let Some((request, nodes)) = self.pending.request.take() {
            self.send(request);
            self.await_response(nodes);
        }
    }

    pub(super) fn send(&mut self, message: StreamMessage) {
        if let Some(conn) = self.pending.conn {
            self.ctx.send::<StreamTransfer>(conn, message);
        }
    }

    pub(super) fn await_response(&mut self, nodes: usize) {
        self.set_timer(with_timer_slack(self.options().timeouts(nodes).1), SOCKET_TIMEOUT);
        self.pending.waiting_since = Some(self.ctx.now().monotonic);
    }

    pub(super) fn sleep(&mut self, duration: SimDuration) {
        self.set_timer(duration, SLEEP);
    }

    fn set_timer(&mut self, duration: SimDuration, kind: u32) {
        self.cancel_timer();
        self.pending.timer = self.ctx.arm(duration, Tag::with(kind, self.key));
    }

    pub(super) fn cancel_timer(&mut self) {
        if let Some(idle) = self.pending.idle.take() {
            idle.resume(self.ctx);
        }
        self.ctx.cancel(self.pending.timer);
        self.pending.waiting_since = None;
    }

    pub(super) fn disconnect(&mut self) {
        self.cancel_timer();
        if let Some(conn) = self.pending.conn.take() {
            self.ctx.close(conn);
        }
    }

    pub(super) fn record(&mut self, event: EventSpec, field: u64) {
        self.ctx.record(HistoryEvent::Noted { name: event.event_name(), fields: [field, 0, 0, 0] });
    }

    pub(super) fn report(&mut self, outcome: StreamOutcome) {
        self.events.push_back(StreamEvent::File(self.key, outcome));
    }

    pub(super) fn finish(&mut self, outcome: StreamOutcome) {
        self.disconnect();
        self.pending.is_finished = true;
        self.report(outcome);
    }

    pub(super) fn fail(&mut self, error: &'static str) {
        self.ctx.log_error(error);
        self.finish(StreamOutcome::Failed(error));
    }
}

/// The exception of a failed NameNode call.
pub(super) const fn exception(failure: Failure) -> &'static str {
    if let Failure::Remote(RemoteException::Other(name)) = failure {
        name
    } else {
        "IOException: no NameNode accepted the call"
    }
}
