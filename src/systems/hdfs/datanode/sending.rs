//! Sending: a block on its way to a reader.
//!
//! Here: what is read from the disk, and how it shares the wire with all else that a DataNode says.
//! Never here: whom a reader asks (`streams::input`).
//! Modelled on: Hadoop `DataXceiver.readBlock`, `BlockSender` (3.4.1).

use super::{Node, tags};
use crate::engine::ctx::Ctx;
use crate::engine::flow::FlowProgress;
use crate::engine::id::FlowId;
use crate::engine::process::{Conn, DiskOutcome, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::systems::hdfs::api::data_transfer::{Data, DataTransfer, PACKET_BYTES, PoolBlock};

/// So much of a block is on its way to a reader at a time (`tcp_wmem`).
const WINDOW_BYTES: u64 = 4 << 20;
/// A reader's time-out is for silence: so often it hears that a window is still coming.
const STILL_COMING: SimDuration = SimDuration::from_secs(1);

/// A window of more than a packet, or one beside such. It flows: as one message it would hold
/// heartbeats up.
#[derive(Clone)]
pub(super) struct Sending {
    conn: Conn,
    flow: FlowId,
    timer: Timer,
    /// What tells the reader that it is there.
    end: Data,
}

impl Node {
    /// `OP_READ_BLOCK`. A copy that is older than what is asked for stays where it is.
    pub(super) fn read(
        &mut self,
        conn: Conn,
        (block, generation): (PoolBlock, u64),
        offset: u64,
        ctx: &mut Ctx<'_>,
    ) {
        let known = self.replicas.get(block);
        if known.is_some_and(|replica| replica.generation < generation) {
            return ctx.send::<DataTransfer>(conn, Data::NO_CONTENT);
        }
        let bytes =
            known.map_or(0, |replica| replica.bytes.saturating_sub(offset).min(WINDOW_BYTES));
        let number = self.next();
        self.readers.insert(number, (conn, ctx.peer(conn), block, offset));
        ctx.read(bytes, Tag::with(tags::READ, number));
    }

    /// A copy that cannot be read is one less; the NameNode hears of it.
    pub(super) fn on_read(&mut self, number: u64, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        let Some((conn, reader, block, offset)) = self.readers.remove(&number) else { return };
        let known = self.replicas.get(block);
        let replica = known.filter(|replica| {
            outcome == DiskOutcome::Done && self.replicas.is_readable(block, *replica, ctx)
        });
        if known.is_some() && replica.is_none() {
            self.remove(block, ctx);
        }
        let left = replica.map_or(0, |replica| replica.bytes.saturating_sub(offset));
        let bytes = u32::try_from(left.min(WINDOW_BYTES)).expect("a window is small");
        let content = replica.map(|replica| replica.content);
        let has_flowed = PACKET_BYTES < bytes || (0 < bytes && !self.sending.is_empty());
        let end = Data::Content { content, bytes, more: WINDOW_BYTES < left, has_flowed };
        if !has_flowed {
            return ctx.send::<DataTransfer>(conn, end);
        }
        let flow = ctx.start_flow(reader, bytes.into(), None);
        let timer = ctx.arm(STILL_COMING, Tag::with(tags::SENDING, number));
        self.sending.insert(number, Sending { conn, flow, timer, end });
    }

    /// The reader of a window that takes long hears of it.
    pub(super) fn on_still_sending(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let Some(sending) = self.sending.get_mut(&tag.arg) else { return };
        ctx.send::<DataTransfer>(
            sending.conn,
            Data::Content { content: None, bytes: 0, more: true, has_flowed: true },
        );
        sending.timer = ctx.arm(STILL_COMING, tag);
    }

    /// An input of a flow, if it is a window's.
    pub(super) fn on_sent(&mut self, flow: FlowId, progress: FlowProgress, ctx: &mut Ctx<'_>) {
        let mut all = self.sending.iter_mut();
        let Some((&number, sending)) = all.find(|(_, one)| one.flow == flow) else { return };
        ctx.cancel(sending.timer);
        match progress {
            FlowProgress::Stalled => return,
            FlowProgress::Resumed => {
                return self.on_still_sending(Tag::with(tags::SENDING, number), ctx);
            }
            FlowProgress::Done => ctx.send::<DataTransfer>(sending.conn, sending.end),
            FlowProgress::Failed => {}
        }
        self.sending.remove(&number);
    }

    /// A reader's connection is gone, and what flowed to it.
    pub(super) fn stop_sending(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        for (_, sending) in self.sending.extract(|_, one| one.conn == conn) {
            ctx.cancel(sending.timer);
            ctx.stop_flow(sending.flow);
        }
    }
}
