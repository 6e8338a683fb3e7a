//! Recovering: a block whose writer is gone, brought to one state on all DataNodes that have it.
//!
//! Here: the primary's part: the others and itself finish what they have, then the NameNode hears.
//! Never here: when a writer counts as gone.
//! Modelled on: Hadoop `BlockRecoveryWorker` (3.4.1).
//! Left out: `InterDatanodeProtocol`: the block is finished through a pipeline, as a writer would
//! after a failure in its close; lengths that differ.

use super::Node;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent};
use crate::history::ContentHash;
use crate::mutation;
use crate::systems::hdfs::api::data_transfer::{
    Allocated, DATA_PORT, Data, DataTransfer, Nodes, PoolBlock, Stage, WriteBlock,
};
use crate::systems::hdfs::api::datanode_protocol::Recovered;

/// A recovery under way.
#[derive(Clone, Copy, Debug)]
pub(super) struct Recovering {
    block: PoolBlock,
    generation: u64,
    nodes: Nodes,
    conn: Conn,
    /// One has answered that it has nothing of the block.
    seems_empty: bool,
}

impl Node {
    /// `DNA_RECOVERBLOCK`.
    pub(super) fn recover(
        &mut self,
        (block, generation): (PoolBlock, u64),
        nodes: Nodes,
        seems_empty: bool,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(first) = nodes.iter().next() {
            let conn = ctx.connect::<DataTransfer>(first, DATA_PORT);
            self.recovering.push(Recovering { block, generation, nodes, conn, seems_empty });
        } else if mutation!("datanodes/empty-block-unreported", seems_empty, false) {
            self.tell_recovered((block, generation), true);
        }
    }

    fn tell_recovered(&mut self, (of, generation): (PoolBlock, u64), is_empty: bool) {
        let block = Allocated { block: of.block, generation };
        self.services[of.pool as usize].recovered(Recovered { block, is_empty });
    }

    /// An event of a connection to the first of them. `false`: it is none.
    pub(super) fn on_recovering(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(at) = self.recovering.iter().position(|recovering| recovering.conn == conn) else {
            return false;
        };
        let Recovering { block, generation, nodes, .. } = self.recovering[at];
        let first = nodes.iter().next().unwrap_or_default();
        match event {
            ConnEvent::Connected => {
                let (_, targets) = nodes.split_first().expect("it is connected to one");
                let (content, bytes, blocks) = (ContentHash::default(), 0, 1);
                let (stage, needs_data) = (Stage::Close, true);
                let write = WriteBlock {
                    block,
                    generation,
                    content,
                    bytes,
                    blocks,
                    stage,
                    targets,
                    needs_data,
                };
                ctx.send::<DataTransfer>(conn, Data::Write(write));
            }
            ConnEvent::Message(slot) => match ctx.take::<DataTransfer>(slot) {
                Data::SetUp { bad: None } => {
                    self.recovering.swap_remove(at);
                    ctx.close(conn);
                    self.tell_recovered((block, generation), false);
                }
                Data::SetUp { bad } => self.recover_without((at, bad.unwrap_or(first)), ctx),
                Data::Content { .. } => {
                    self.recovering[at].seems_empty = true;
                    self.recover_without((at, first), ctx);
                }
                Data::Write(_)
                | Data::Transfer { .. }
                | Data::Packet { .. }
                | Data::Ack { .. }
                | Data::Read { .. } => {}
            },
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.recover_without((at, first), ctx),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        true
    }

    /// One of them does not answer: what the others have counts.
    fn recover_without(
        &mut self,
        (at, bad): (usize, crate::engine::id::ProcessId),
        ctx: &mut Ctx<'_>,
    ) {
        let Recovering { block, generation, nodes, conn, seems_empty } =
            self.recovering.swap_remove(at);
        ctx.close(conn);
        self.recover((block, generation), nodes.without(bad), seems_empty, ctx);
    }
}
