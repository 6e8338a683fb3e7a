//! Copies a streamed block to another DataNode, for re-replication or pipeline recovery.
//!
//! Upstream: Hadoop `DataNode.DataTransfer`, `transferReplicaForPipelineRecovery` (3.4.1).

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::{FlowId, ProcessId};
use hadr_core::engine::network::flow::FlowProgress;
use hadr_core::engine::process::{Conn, Tag, Timer};

use super::refuse;
use super::store::StreamStore;
use crate::api::data_transfer::PoolBlock;
use crate::api::datanode_protocol::ReplicaState;
use crate::api::stream_transfer::{
    ReplicaCopy, STREAM_PORT, StreamMessage, StreamTransfer, total_bytes,
};
use crate::datanode::{Node, tags};

#[derive(Clone, Debug)]
pub(super) struct Transfer {
    copy: ReplicaCopy,
    to: ProcessId,
    conn: Conn,
    flow: Option<FlowId>,
    timer: Timer,
    /// The writer that waits for the result, in pipeline recovery.
    requester: Option<Conn>,
}

impl Node {
    pub(in super::super) fn start_copy(
        &mut self,
        block: PoolBlock,
        to: ProcessId,
        requester: Option<Conn>,
        ctx: &mut Ctx<'_>,
    ) {
        let store = &self.replicas.streams;
        let replica = store.get(block).filter(|replica| {
            let is_open = requester.is_some() && replica.state == ReplicaState::BeingWritten;
            (is_open || replica.state == ReplicaState::Finalized)
                && replica.visible <= store.length(block, ctx)
        });
        let Some(replica) = replica else {
            return requester.into_iter().for_each(|writer| refuse(writer, ctx));
        };
        let copy = ReplicaCopy {
            block,
            generation: replica.generation,
            records: store.records(block, 0, ctx).collect(),
            is_finalized: requester.is_none(),
        };
        let (id, conn) = (self.next_id(), ctx.connect::<StreamTransfer>(to, STREAM_PORT));
        let timer = ctx.arm(self.options.socket_timeout, Tag::with(tags::STREAM_COPY, id));
        let transfer = Transfer { copy, to, conn, flow: None, timer, requester };
        self.streaming.transfers.insert(id, transfer);
        self.streaming.is_used = true;
    }

    pub(super) fn on_copy_connected(&mut self, conn: Conn, ctx: &mut Ctx<'_>) -> bool {
        let mut all = self.streaming.transfers.iter_mut();
        let Some((id, transfer)) = all.find(|(_, one)| one.conn == conn) else { return false };
        let tag = Tag::with(tags::STREAM_COPY, *id);
        ctx.rearm(&mut transfer.timer, self.options.write_timeout, tag);
        let bytes = total_bytes(&transfer.copy.records).max(1);
        transfer.flow = Some(ctx.start_flow(transfer.to, bytes, None));
        true
    }

    pub(super) fn on_copy_flow(
        &mut self,
        flow: FlowId,
        progress: FlowProgress,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let mut all = self.streaming.transfers.iter_mut();
        let Some((&id, transfer)) = all.find(|(_, one)| one.flow == Some(flow)) else {
            return false;
        };
        match progress {
            FlowProgress::Done => {
                transfer.flow = None;
                let copy = StreamMessage::Copy(transfer.copy.clone());
                ctx.send::<StreamTransfer>(transfer.conn, copy);
            }
            FlowProgress::Failed => self.end_copy(id, None, ctx),
            FlowProgress::Stalled | FlowProgress::Resumed => {}
        }
        true
    }

    /// `response` is `None` if the connection failed. Returns false if it belongs to no transfer.
    pub(super) fn on_copy_response(
        &mut self,
        conn: Conn,
        response: Option<&StreamMessage>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let found = self.streaming.transfers.iter().find(|(_, one)| one.conn == conn);
        let Some((&id, _)) = found else { return false };
        self.end_copy(id, response.cloned(), ctx);
        true
    }

    pub(super) fn end_copy(&mut self, id: u64, response: Option<StreamMessage>, ctx: &mut Ctx<'_>) {
        let Some(transfer) = self.streaming.transfers.remove(&id) else { return };
        ctx.cancel(transfer.timer);
        ctx.close(transfer.conn);
        transfer.flow.into_iter().for_each(|flow| ctx.stop_flow(flow));
        if let Some(writer) = transfer.requester {
            let response = response.unwrap_or(StreamMessage::Error { bad: transfer.to });
            ctx.send::<StreamTransfer>(writer, response);
        }
    }

    /// `createTemporary`: replaces a stale or corrupt replica, but not a current one.
    pub(super) fn store_copy(&mut self, conn: Conn, copy: &ReplicaCopy, ctx: &mut Ctx<'_>) {
        let ReplicaCopy { block, generation, .. } = *copy;
        let already_exists = self.replicas.streams.get(block).is_some_and(|replica| {
            let is_corrupt = copy.is_finalized && replica.state == ReplicaState::LeftOpen;
            generation < replica.generation.max(replica.recovery_id)
                || generation == replica.generation && !is_corrupt
        });
        if already_exists || !ctx.has_room() {
            return refuse(conn, ctx);
        }
        self.stop_stream_writer(block, ctx);
        let store = &mut self.replicas.streams;
        store.remove(block, ctx);
        store.open(block, generation, ctx);
        if !store.write(block, 0, &copy.records, ctx) {
            store.remove(block, ctx);
            return refuse(conn, ctx);
        }
        if copy.is_finalized {
            store.finalize(block, copy.records.len(), ctx);
            self.notify_received_block(block, generation, ctx);
        } else if let Some(replica) = store.replicas.get_mut(&block) {
            replica.visible = copy.records.len();
        }
        let response = self.ready_message(block, ctx);
        if self.options.syncs_on_close {
            // `BlockReceiver` syncs a copy before it moves it out of `tmp`. After a power loss,
            // lease recovery would otherwise truncate the other replicas to this one's remains.
            let tag = self.respond_after_disk(conn, response);
            StreamStore::set_temporary(block, true, ctx);
            self.streaming.unsynced_copies.insert(tag.arg, block);
            self.replicas.streams.sync(block, tag, ctx);
        } else {
            ctx.send::<StreamTransfer>(conn, response);
        }
    }
}
