//! Peer: a stream's connection to a DataNode, and its patience with it.
//!
//! Here: connect, read and write time-outs as one limit of silence.
//! Never here: what is said.
//! Modelled on: Hadoop `DataStreamer.createSocketForPipeline`, `DFSClient.newConnectedPeer`
//! (3.4.1).

use super::SILENCE;
use crate::clients::selector::given_up_after;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Slot, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::systems::hdfs::api::data_transfer::{DATA_PORT, Data, DataTransfer};

/// What came of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Heard {
    Connected,
    Said(Slot),
    /// It cannot be reached, or is gone.
    Lost,
    Nothing,
}

/// The DataNode that a stream talks to.
#[derive(Clone, Debug)]
pub(super) struct Peer {
    /// The stream's number.
    number: u64,
    conn: Option<Conn>,
    silence: Timer,
    patience: SimDuration,
}

impl Peer {
    pub(super) const fn new(number: u64) -> Peer {
        Peer { number, conn: None, silence: Timer::NONE, patience: SimDuration::ZERO }
    }

    /// Waits `to_connect` for a connection, and `patience` for each answer from then on.
    pub(super) fn connect(
        &mut self,
        to: ProcessId,
        (to_connect, patience): (SimDuration, SimDuration),
        ctx: &mut Ctx<'_>,
    ) {
        self.close(ctx);
        self.conn = Some(ctx.connect::<DataTransfer>(to, DATA_PORT));
        self.patience = patience;
        self.silence = ctx.arm(given_up_after(to_connect), Tag::with(SILENCE, self.number));
    }

    /// Goes on over a connection of an earlier reader.
    pub(super) fn adopt(&mut self, conn: Conn, patience: SimDuration, ctx: &mut Ctx<'_>) {
        self.close(ctx);
        (self.conn, self.patience) = (Some(conn), patience);
        self.wait(ctx);
    }

    /// Leaves the connection to another reader.
    pub(super) fn release(&mut self, ctx: &mut Ctx<'_>) -> Option<Conn> {
        ctx.cancel(self.silence);
        self.conn.take()
    }

    fn wait(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(
            &mut self.silence,
            given_up_after(self.patience),
            Tag::with(SILENCE, self.number),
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

    /// An event of its connection.
    pub(super) fn hear(&mut self, event: ConnEvent, ctx: &mut Ctx<'_>) -> Heard {
        match event {
            ConnEvent::Connected => {
                self.wait(ctx);
                Heard::Connected
            }
            ConnEvent::Message(slot) => {
                self.wait(ctx);
                Heard::Said(slot)
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => Heard::Lost,
            ConnEvent::Accepted { .. } | ConnEvent::Drained => Heard::Nothing,
        }
    }

    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.silence);
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
    }
}
