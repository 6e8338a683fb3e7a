//! Reads a block from disk and streams it to a client, sharing bandwidth with the DataNode's other
//! traffic.
//!
//! Upstream: Hadoop `DataXceiver.readBlock`, `BlockSender` (3.4.1).

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::FlowId;
use hadr_core::engine::network::flow::FlowProgress;
use hadr_core::engine::process::{Conn, DiskOutcome, Tag, Timer};
use hadr_core::engine::time::SimDuration;

use super::{Node, tags};
use crate::api::data_transfer::{Data, DataTransfer, PACKET_BYTES, PoolBlock};

/// Maximum bytes in flight to a reader (`tcp_wmem`).
const WINDOW_BYTES: u64 = 4 << 20;
/// Progress messages keep the reader's idle timeout from firing during a slow window.
const PROGRESS_INTERVAL: SimDuration = SimDuration::from_secs(1);

/// A window that exceeds one packet, or competes with one that does. It is sent as a flow because a
/// single message would delay heartbeats.
#[derive(Clone)]
pub(super) struct BlockSender {
    conn: Conn,
    flow: FlowId,
    timer: Timer,
    /// The message to send when the flow completes.
    end: Data,
}

impl Node {
    /// `OP_READ_BLOCK`. A replica with an older generation stamp is neither served nor deleted.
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
        let number = self.next_id();
        self.readers.insert(number, (conn, ctx.peer(conn), block, offset));
        ctx.read(bytes, Tag::with(tags::READ, number));
    }

    /// Sends the data read. An unreadable replica is deleted and reported to the NameNodes.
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
        let bytes = u32::try_from(left.min(WINDOW_BYTES)).expect("the value fits in u32");
        let content = replica.map(|replica| replica.content);
        let has_flowed = PACKET_BYTES < bytes || (0 < bytes && !self.senders.is_empty());
        let end = Data::Content { content, bytes, more: WINDOW_BYTES < left, has_flowed };
        if !has_flowed {
            return ctx.send::<DataTransfer>(conn, end);
        }
        let flow = ctx.start_flow(reader, bytes.into(), None);
        let timer = ctx.arm(PROGRESS_INTERVAL, Tag::with(tags::SENDING, number));
        self.senders.insert(number, BlockSender { conn, flow, timer, end });
    }

    pub(super) fn send_progress(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        let Some(sender) = self.senders.get_mut(&tag.arg) else { return };
        ctx.send::<DataTransfer>(
            sender.conn,
            Data::Content { content: None, bytes: 0, more: true, has_flowed: true },
        );
        sender.timer = ctx.arm(PROGRESS_INTERVAL, tag);
    }

    /// Handles progress of a flow, if it belongs to a read.
    pub(super) fn on_read_flow(&mut self, flow: FlowId, progress: FlowProgress, ctx: &mut Ctx<'_>) {
        let mut all = self.senders.iter_mut();
        let Some((&number, sender)) = all.find(|(_, sender)| sender.flow == flow) else { return };
        ctx.cancel(sender.timer);
        match progress {
            FlowProgress::Stalled => return,
            FlowProgress::Resumed => {
                return self.send_progress(Tag::with(tags::SENDING, number), ctx);
            }
            FlowProgress::Done => ctx.send::<DataTransfer>(sender.conn, sender.end),
            FlowProgress::Failed => {}
        }
        self.senders.remove(&number);
    }

    /// Cancels the flows of a closed connection.
    pub(super) fn stop_sending(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        for (_, sender) in self.senders.extract(|_, sender| sender.conn == conn) {
            ctx.cancel(sender.timer);
            ctx.stop_flow(sender.flow);
        }
    }
}
