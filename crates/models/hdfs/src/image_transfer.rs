//! HTTP transfer of images and edits, with idle timeouts and bandwidth limits.
//!
//! Upstream: Hadoop `TransferFsImage.getFileClient`, `ImageServlet.doGet` (3.4.1).

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::{FlowId, ProcessId};
use hadr_core::engine::network::flow::FlowProgress;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag, Timer};
use hadr_core::engine::time::SimDuration;

use crate::api::namenode_protocol::HTTP_PORT;
use crate::api::nn_http::{NnHttp, NnHttpMessage, PART_BYTES, Status};
use crate::namenode::storage;
use crate::protocol::namenode::image::Image;

/// The result of passing an input to an [`HttpGet`].
#[derive(Clone, Debug)]
pub(crate) enum GetStep {
    Unrelated,
    InProgress,
    /// Finished with the body, or `None` on failure.
    Ended(Option<NnHttpMessage>),
}

#[derive(Clone, Debug)]
pub(crate) struct HttpGet {
    conn: Conn,
    request: NnHttpMessage,
    idle_timeout: SimDuration,
    tag: Tag,
    timer: Timer,
}

impl HttpGet {
    /// Starts a request. The timer `tag` fires after `idle_timeout` without data.
    pub(crate) fn start(
        (process, port): (ProcessId, u16),
        request: NnHttpMessage,
        idle_timeout: SimDuration,
        tag: Tag,
        ctx: &mut Ctx<'_>,
    ) -> HttpGet {
        let conn = ctx.connect_by_name::<NnHttp>(process, Port(port));
        let timer = ctx.arm(idle_timeout, tag);
        HttpGet { conn, request, idle_timeout, tag, timer }
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> GetStep {
        if conn != self.conn {
            return GetStep::Unrelated;
        }
        match event {
            ConnEvent::Connected => {
                ctx.send::<NnHttp>(conn, self.request.clone());
                self.on_progress(ctx)
            }
            ConnEvent::Message(slot) => match ctx.take::<NnHttp>(slot) {
                NnHttpMessage::Answer(Status::Ok) | NnHttpMessage::Part => self.on_progress(ctx),
                body @ (NnHttpMessage::ImageBody(_) | NnHttpMessage::EditsBody(_)) => {
                    self.stop(ctx);
                    GetStep::Ended(Some(body))
                }
                NnHttpMessage::Answer(_)
                | NnHttpMessage::GetStacks
                | NnHttpMessage::GetIsActive
                | NnHttpMessage::GetImage { .. }
                | NnHttpMessage::GetEdits { .. }
                | NnHttpMessage::PutImage { .. }
                | NnHttpMessage::Stacks => {
                    self.stop(ctx);
                    GetStep::Ended(None)
                }
            },
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                ctx.cancel(self.timer);
                GetStep::Ended(None)
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => GetStep::InProgress,
        }
    }

    fn on_progress(&mut self, ctx: &mut Ctx<'_>) -> GetStep {
        ctx.rearm(&mut self.timer, self.idle_timeout, self.tag);
        GetStep::InProgress
    }

    /// Cancels the timer and closes the connection.
    pub(crate) fn stop(&self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        ctx.close(self.conn);
    }
}

/// The result of passing an input to an [`HttpPut`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PutStep {
    Unrelated,
    InProgress,
    Completed {
        accepted: bool,
    },
    /// The connection failed or timed out.
    Failed,
}

/// An image upload in progress.
#[derive(Clone, Debug)]
pub(crate) struct HttpPut {
    conn: Conn,
    peer: ProcessId,
    image: Arc<Image>,
    bytes: u64,
    rate: Option<u64>,
    flow: Option<FlowId>,
    idle_timeout: SimDuration,
    tag: Tag,
    timer: Timer,
}

impl HttpPut {
    /// Offers an image to a NameNode and, if accepted, uploads it at up to `rate` bytes/s. The
    /// timer `tag` fires after `idle_timeout` without progress.
    pub(crate) fn start(
        peer: ProcessId,
        (image, bytes): (Arc<Image>, u64),
        rate: Option<u64>,
        (idle_timeout, tag): (SimDuration, Tag),
        ctx: &mut Ctx<'_>,
    ) -> HttpPut {
        let conn = ctx.connect_by_name::<NnHttp>(peer, Port(HTTP_PORT));
        let timer = ctx.arm(idle_timeout, tag);
        HttpPut { conn, peer, image, bytes, rate, flow: None, idle_timeout, tag, timer }
    }

    pub(crate) fn txid(&self) -> u64 {
        self.image.txid
    }

    pub(crate) const fn tag(&self) -> Tag {
        self.tag
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> PutStep {
        if conn != self.conn {
            return PutStep::Unrelated;
        }
        match event {
            ConnEvent::Connected => {
                let (txid, bytes) = (self.image.txid, self.bytes);
                ctx.send::<NnHttp>(conn, NnHttpMessage::PutImage { txid, bytes });
                PutStep::InProgress
            }
            ConnEvent::Message(slot) => {
                let wanted = matches!(ctx.take::<NnHttp>(slot), NnHttpMessage::Answer(Status::Ok));
                if wanted && self.flow.is_none() {
                    ctx.cancel(self.timer);
                    self.flow = Some(ctx.start_flow(self.peer, self.bytes, self.rate));
                    return PutStep::InProgress;
                }
                self.stop(ctx);
                PutStep::Completed { accepted: wanted }
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.stop(ctx);
                PutStep::Failed
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => PutStep::InProgress,
        }
    }

    pub(crate) fn on_flow(
        &mut self,
        flow: FlowId,
        progress: FlowProgress,
        ctx: &mut Ctx<'_>,
    ) -> PutStep {
        if self.flow != Some(flow) {
            return PutStep::Unrelated;
        }
        match progress {
            FlowProgress::Done => {
                ctx.send::<NnHttp>(self.conn, NnHttpMessage::ImageBody(Arc::clone(&self.image)));
                self.timer = ctx.arm(self.idle_timeout, self.tag);
            }
            FlowProgress::Stalled => self.timer = ctx.arm(self.idle_timeout, self.tag),
            FlowProgress::Resumed => {
                ctx.cancel(self.timer);
            }
            FlowProgress::Failed => {
                self.stop(ctx);
                return PutStep::Failed;
            }
        }
        PutStep::InProgress
    }

    /// Cancels the upload and closes the connection.
    pub(crate) fn stop(&self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        if let Some(flow) = self.flow {
            ctx.stop_flow(flow);
        }
        ctx.close(self.conn);
    }
}

#[derive(Clone, Debug)]
struct Body {
    conn: Conn,
    to: ProcessId,
    bytes_left: u64,
    rate: Option<u64>,
    message: NnHttpMessage,
}

/// Response bodies being sent.
#[derive(Clone, Debug, Default)]
pub(crate) struct Bodies {
    in_flight: OrdMap<FlowId, Body>,
}

impl Bodies {
    /// Transfers `bytes` at up to `rate` bytes/s, then sends `message` with the content.
    pub(crate) fn send(
        &mut self,
        (conn, to): (Conn, ProcessId),
        (bytes, rate): (u64, Option<u64>),
        message: NnHttpMessage,
        ctx: &mut Ctx<'_>,
    ) {
        self.next_part(Body { conn, to, bytes_left: bytes, rate, message }, ctx);
    }

    fn next_part(&mut self, mut body: Body, ctx: &mut Ctx<'_>) {
        // Upstream's throttler sends twice a second, so a low rate must not trigger the receiver's
        // idle timeout.
        let throttled = body.rate.filter(|rate| *rate != 0).unwrap_or(PART_BYTES);
        let part = body.bytes_left.min(throttled.min(PART_BYTES));
        body.bytes_left -= part;
        let flow = ctx.start_flow(body.to, part, body.rate);
        self.in_flight.insert(flow, body);
    }

    /// Handles flow progress. Returns false for an unrelated flow.
    pub(crate) fn on_flow(
        &mut self,
        flow: FlowId,
        progress: FlowProgress,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if !self.in_flight.contains_key(&flow) {
            return false;
        }
        match progress {
            FlowProgress::Done => {
                let body = self.in_flight.remove(&flow).expect("the transfer is in flight");
                if body.bytes_left == 0 {
                    ctx.send::<NnHttp>(body.conn, body.message);
                } else {
                    ctx.send::<NnHttp>(body.conn, NnHttpMessage::Part);
                    self.next_part(body, ctx);
                }
            }
            FlowProgress::Failed => {
                self.in_flight.remove(&flow);
            }
            FlowProgress::Stalled | FlowProgress::Resumed => {}
        }
        true
    }

    /// Cancels the flows of a closed connection.
    pub(crate) fn on_closed(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.in_flight.retain(|flow, body| {
            let is_closed = body.conn == conn;
            if is_closed {
                ctx.stop_flow(*flow);
            }
            !is_closed
        });
    }
}

/// Serves the latest image of a Secondary NameNode or backup.
#[derive(Clone, Debug, Default)]
pub(crate) struct ImageServer {
    connections: OrdMap<Conn, ProcessId>,
    pub(crate) bodies: Bodies,
}

impl ImageServer {
    /// Handles a connection event. Returns false for an unrelated connection.
    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        (inode_bytes, rate): (u64, Option<u64>),
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if let ConnEvent::Accepted { from, .. } = event {
            self.connections.insert(conn, from);
            return true;
        }
        let Some(from) = self.connections.get(&conn).copied() else { return false };
        match event {
            ConnEvent::Message(slot) => {
                let is_image_request =
                    matches!(ctx.take::<NnHttp>(slot), NnHttpMessage::GetImage { .. });
                match storage::newest(ctx).filter(|_| is_image_request) {
                    Some(image) => {
                        let bytes = image.bytes(inode_bytes);
                        ctx.send::<NnHttp>(conn, NnHttpMessage::Answer(Status::Ok));
                        let body = NnHttpMessage::ImageBody(image);
                        self.bodies.send((conn, from), (bytes, rate), body, ctx);
                    }
                    None => ctx.send::<NnHttp>(conn, NnHttpMessage::Answer(Status::NotFound)),
                }
            }
            ConnEvent::Closed | ConnEvent::Reset | ConnEvent::TimedOut | ConnEvent::Unreachable => {
                self.connections.remove(&conn);
                self.bodies.on_closed(conn, ctx);
            }
            ConnEvent::Accepted { .. }
            | ConnEvent::Connected
            | ConnEvent::Refused
            | ConnEvent::Drained => {}
        }
        true
    }
}
