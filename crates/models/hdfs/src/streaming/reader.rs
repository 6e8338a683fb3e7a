//! Reads the records of a streamed file.
//!
//! Upstream: Hadoop `DFSInputStream` (3.4.1). Unlike it, this continues after a missing block.

use super::StreamOutcome;
use super::io::Io;
use crate::api::client_namenode::{ClientRequest, ClientResponse, FILE_NOT_FOUND, LocatedBlock};
use crate::api::data_transfer::PoolBlock;
use crate::api::stream_transfer::{StreamMessage, StreamRecord, record_stamp};

#[derive(Clone, Debug, Default)]
pub(super) struct Reader {
    /// `None` for the current file.
    snapshot: Option<u64>,
    blocks: Vec<LocatedBlock>,
    block_index: usize,
    node_index: usize,
    /// Records read from the current block.
    offset: usize,
    /// Passes over the current block's DataNodes that have failed.
    failures: u64,
    records: Vec<StreamRecord>,
    missing_blocks: usize,
    /// Records at the start of the file that the caller has read before.
    skipped: usize,
}

impl Reader {
    pub(super) fn open(snapshot: Option<u64>, io: &mut Io<'_, '_>) -> Reader {
        let reader = Reader { snapshot, ..Reader::default() };
        reader.locate(io);
        reader
    }

    pub(super) fn open_at(skipped: usize, io: &mut Io<'_, '_>) -> Reader {
        Reader { skipped, ..Reader::open(None, io) }
    }

    pub(super) fn locate(&self, io: &mut Io<'_, '_>) {
        io.call(ClientRequest::GetBlockLocations { path: io.path, snapshot: self.snapshot });
    }

    pub(super) fn on_namenode(
        &mut self,
        result: Result<ClientResponse, &'static str>,
        io: &mut Io<'_, '_>,
    ) {
        match result {
            Ok(ClientResponse::Locations(Some(blocks))) => {
                // Located blocks have no lengths, so only a file of one block allows a seek.
                if blocks.len() == 1 {
                    self.offset += std::mem::take(&mut self.skipped);
                }
                (self.blocks, self.node_index) = (blocks, 0);
                self.read(io);
            }
            Ok(_) => io.fail(FILE_NOT_FOUND),
            Err(error) => io.fail(error),
        }
    }

    fn read(&mut self, io: &mut Io<'_, '_>) {
        io.disconnect();
        while let Some(located) = self.blocks.get(self.block_index) {
            let LocatedBlock { pool, block, generation, nodes } = *located;
            if let Some(node) = nodes.iter().nth(self.node_index) {
                let (block, offset) = (PoolBlock { pool, block }, self.offset);
                return io.request(node, StreamMessage::Read { block, generation, offset }, 0);
            }
            if self.failures < io.options().acquire_failures_max {
                self.failures += 1;
                return io.sleep(io.options().retry_window.times(self.failures));
            }
            io.ctx.log_error("BlockMissingException: Could not obtain block");
            self.missing_blocks += 1;
            self.next_block();
        }
        let mut records = std::mem::take(&mut self.records);
        records.drain(..self.skipped.min(records.len()));
        io.finish(StreamOutcome::Read { records, missing_blocks: self.missing_blocks });
    }

    const fn next_block(&mut self) {
        self.block_index += 1;
        (self.node_index, self.offset, self.failures) = (0, 0, 0);
    }

    pub(super) fn on_datanode(&mut self, message: Option<&StreamMessage>, io: &mut Io<'_, '_>) {
        if let Some(StreamMessage::Records { records, has_more }) = message {
            // A snapshot ends at the length that the NameNode knows, even if a replica has more.
            let generation = self.snapshot.map(|_| self.blocks[self.block_index].generation);
            let stamp_max = generation.map_or(u32::MAX, record_stamp);
            let known = records.iter().take_while(|record| record.stamp <= stamp_max).count();
            let unstamped = |record: &StreamRecord| StreamRecord::new(record.words, record.bytes);
            self.records.extend(records[..known].iter().map(unstamped));
            self.offset += known;
            if !has_more || known < records.len() {
                self.next_block();
            }
        } else {
            self.node_index += 1;
        }
        self.read(io);
    }
}
