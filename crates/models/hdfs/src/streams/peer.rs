//! A stream's connection to a DataNode. One idle timer models the connect, read and write timeouts.
//!
//! Upstream: Hadoop `DataStreamer.createSocketForPipeline`, `DFSClient.newConnectedPeer` (3.4.1).

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Slot, Tag, Timer};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::rpc::selector::with_timer_slack;

use super::SOCKET_TIMEOUT;
use crate::api::data_transfer::{DATA_PORT, Data, DataTransfer};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PeerEvent {
    Connected,
    Message(Slot),
    /// The connection failed or closed.
    Lost,
    Ignored,
}

/// The DataNode that a stream talks to.
#[derive(Clone, Debug)]
pub(super) struct Peer {
    stream_key: u64,
    conn: Option<Conn>,
    timer: Timer,
    read_timeout: SimDuration,
    /// When the stream turned to this DataNode.
    pub(super) since: Monotonic,
}

impl Peer {
    pub(super) const fn new(stream_key: u64) -> Peer {
        Peer {
            stream_key,
            conn: None,
            timer: Timer::NONE,
            read_timeout: SimDuration::ZERO,
            since: Monotonic::from_nanos(0),
        }
    }

    pub(super) fn connect(
        &mut self,
        to: ProcessId,
        (connect_timeout, read_timeout): (SimDuration, SimDuration),
        ctx: &mut Ctx<'_>,
    ) {
        self.close(ctx);
        self.conn = Some(ctx.connect::<DataTransfer>(to, DATA_PORT));
        self.read_timeout = read_timeout;
        self.since = ctx.now().monotonic;
        self.timer =
            ctx.arm(with_timer_slack(connect_timeout), Tag::with(SOCKET_TIMEOUT, self.stream_key));
    }

    /// Reuses a cached connection.
    pub(super) fn adopt(&mut self, conn: Conn, read_timeout: SimDuration, ctx: &mut Ctx<'_>) {
        self.close(ctx);
        (self.conn, self.read_timeout) = (Some(conn), read_timeout);
        self.since = ctx.now().monotonic;
        self.reset_timer(ctx);
    }

    /// Detaches the connection so that it can be cached.
    pub(super) fn release(&mut self, ctx: &mut Ctx<'_>) -> Option<Conn> {
        ctx.cancel(self.timer);
        self.conn.take()
    }

    fn reset_timer(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(
            &mut self.timer,
            with_timer_slack(self.read_timeout),
            Tag::with(SOCKET_TIMEOUT, self.stream_key),
        );
    }

    pub(super) fn send(&self, data: Data, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn {
            ctx.send::<DataTransfer>(conn, data);
        }
    }

    pub(super) const fn conn(&self) -> Option<Conn> {
        self.conn
    }

    pub(super) fn on_event(&mut self, event: ConnEvent, ctx: &mut Ctx<'_>) -> PeerEvent {
        match event {
            ConnEvent::Connected => {
                self.reset_timer(ctx);
                PeerEvent::Connected
            }
            ConnEvent::Message(slot) => {
                self.reset_timer(ctx);
                PeerEvent::Message(slot)
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => PeerEvent::Lost,
            ConnEvent::Accepted { .. } | ConnEvent::Drained => PeerEvent::Ignored,
        }
    }

    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
    }
}
