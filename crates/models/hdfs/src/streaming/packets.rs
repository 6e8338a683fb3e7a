//! A writer's buffer, data queue and acknowledgement queue. Each flush becomes one packet.
//!
//! Upstream: Hadoop `DFSOutputStream.flushOrSync`, `DataStreamer.dataQueue/ackQueue` (3.4.1).

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::stream_transfer::{Packet, StreamRecord, record_stamp, total_bytes};

/// `dfs.client.write.max-packets-in-flight`
const IN_FLIGHT_MAX: usize = 80;

#[derive(Clone, Debug, Default)]
struct Flush {
    records: Arc<[StreamRecord]>,
    is_sync: bool,
    /// The number of records written up to this flush. `None` for the writer's own packets.
    covers: Option<u64>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct PacketQueue {
    buffer: Vec<StreamRecord>,
    written: u64,
    unsent: VecDeque<Flush>,
    in_flight: VecDeque<(Packet, Option<u64>)>,
    /// Flushes that the pipeline has acknowledged, but that have not been reported.
    pub(super) acknowledged: Vec<u64>,
    pub(super) is_closing: bool,
    seqno: u32,
    /// The size of the current block, including packets in flight.
    block_length: usize,
    block_bytes: u64,
}

impl PacketQueue {
    pub(super) fn write(&mut self, record: StreamRecord) {
        if !self.is_closing {
            self.buffer.push(record);
            self.written += 1;
        }
    }

    pub(super) fn flush(&mut self, is_sync: bool) {
        if !self.is_closing {
            let records = self.buffer.drain(..).collect();
            self.unsent.push_back(Flush { records, is_sync, covers: Some(self.written) });
        }
    }

    pub(super) fn close(&mut self) {
        if !self.buffer.is_empty() {
            self.flush(false);
        }
        self.is_closing = true;
    }

    /// Between blocks, a flush without records needs no pipeline.
    pub(super) fn skip_empty_flushes(&mut self) {
        while let Some(flush) = self.unsent.pop_front_if(|flush| flush.records.is_empty()) {
            self.acknowledged.extend(flush.covers);
        }
    }

    pub(super) fn add_heartbeat(&mut self) {
        self.unsent.push_back(Flush::default());
    }

    pub(super) fn has_unsent(&self) -> bool {
        !self.unsent.is_empty()
    }

    pub(super) fn in_flight(&self) -> impl ExactSizeIterator<Item = &Packet> {
        self.in_flight.iter().map(|(packet, _)| packet)
    }

    pub(super) fn is_ending_block(&self) -> bool {
        self.in_flight.back().is_some_and(|(packet, _)| packet.is_last)
    }

    pub(super) const fn start_block(&mut self, length: usize, bytes: u64) {
        (self.block_length, self.block_bytes) = (length, bytes);
    }

    /// The next packet to send. A block's last packet waits until all others are acknowledged.
    pub(super) fn next_packet(&mut self, block_size: u64, generation: u64) -> Option<Packet> {
        let is_last = block_size <= self.block_bytes || self.is_closing && self.unsent.is_empty();
        if self.in_flight.len() >= if is_last { 1 } else { IN_FLIGHT_MAX } {
            return None;
        }
        let flush = if is_last { Flush::default() } else { self.unsent.pop_front()? };
        let Flush { mut records, is_sync: sync_block, covers } = flush;
        let (seqno, offset) = (self.seqno, self.block_length);
        // `fsync` tells the NameNode of a block's first flush, as if an earlier stamp had ended.
        let stamp = record_stamp(generation.saturating_sub((offset == 0).into()));
        Arc::make_mut(&mut records).iter_mut().for_each(|record| record.stamp = stamp);
        self.seqno += 1;
        self.block_length += records.len();
        self.block_bytes += total_bytes(&records);
        let packet = Packet { seqno, offset, records, sync_block, is_last };
        self.in_flight.push_back((packet.clone(), covers));
        Some(packet)
    }

    /// Returns whether the acknowledgement ends the block.
    pub(super) fn on_ack(&mut self, seqno: u32) -> bool {
        let was_ending = self.is_ending_block();
        while let Some((_, covers)) = self.in_flight.pop_front_if(|(sent, _)| sent.seqno <= seqno) {
            self.acknowledged.extend(covers);
        }
        was_ending && self.in_flight.is_empty()
    }
}
