//! Receiving: blocks that are written to this DataNode and passed on to the next.
//!
//! Here: the way to the next one, packets and their acknowledgements, the end of a block.
//! Never here: who is in the pipeline, and what follows a failure: that is the writer's.
//! Modelled on: Hadoop `DataXceiver.writeBlock`, `BlockReceiver`, its `PacketResponder` (3.4.1).
//! Left out: what a full socket buffer holds back; a writer that falls silent (60 s).

use super::replicas::{Replica, Replicas};
use super::{Node, tags};
use crate::clients::selector::given_up_after;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, DiskOutcome, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::mutation;
use crate::systems::hdfs::api::data_transfer::{
    Allocated, DATA_PORT, Data, DataTransfer, PoolBlock, READ_TIMEOUT_EXTENSION_MS, Stage,
    WriteBlock,
};
use crate::systems::hdfs::api::datanode_protocol::{Event, ReplicaState, Reported};

/// The next DataNode.
#[derive(Clone, Copy, Debug)]
struct Mirror {
    process: ProcessId,
    /// None: it has failed.
    conn: Option<Conn>,
    /// For how long it may be silent.
    patience: SimDuration,
    silence: Timer,
}

/// A block on its way in.
#[derive(Clone, Debug)]
pub(super) struct Receiver {
    number: u64,
    write: WriteBlock,
    mirror: Option<Mirror>,
    /// The way behind it is there.
    ready: bool,
    /// The next packet that the mirror is to acknowledge.
    awaited: u32,
    last: Option<u32>,
}

impl Node {
    /// `OP_WRITE_BLOCK`.
    pub(super) fn receive(&mut self, conn: Conn, write: WriteBlock, ctx: &mut Ctx<'_>) {
        let WriteBlock { block, generation, content, bytes, blocks, stage, targets, .. } = write;
        if write.needs_data && self.replicas.has_nothing_of(block) {
            return ctx.send::<DataTransfer>(conn, Data::NO_CONTENT);
        }
        let goes_on = matches!(stage, Stage::Recover | Stage::Close);
        let lacks_it = goes_on && self.replicas.part_of(block).is_none();
        if !ctx.has_room() || lacks_it || generation < self.newest_generation(block) {
            let bad = Some(ctx.me());
            return ctx.send::<DataTransfer>(conn, Data::SetUp { bad });
        }
        self.stop_writers(block, generation, ctx);
        // A copy of a whole block is `TEMPORARY` until it is finished: nobody hears of it.
        if !matches!(stage, Stage::Close | Stage::Copy) {
            self.replicas.open(block, Replica { generation, content, bytes, blocks }, ctx);
            let copy = Allocated { block: block.block, generation };
            let event = Event::Has(Reported { copy, state: ReplicaState::BeingWritten });
            self.services[block.pool as usize].tell(event);
        }
        let number = self.next();
        let mirror = targets.split_first().map(|(next, _)| {
            let extension = READ_TIMEOUT_EXTENSION_MS * targets.len() as u64;
            // `DataXceiver.writeBlock` adds it even to the 0 that means no limit.
            let written =
                Some(self.options.socket_timeout).filter(|span| *span != SimDuration::MAX);
            let patience =
                written.unwrap_or_default().saturating_add(SimDuration::from_millis(extension));
            let to = Some(ctx.connect::<DataTransfer>(next, DATA_PORT));
            let silence = ctx.arm(given_up_after(patience), Tag::with(tags::MIRROR, number));
            Mirror { process: next, conn: to, patience, silence }
        });
        let (awaited, last) = (0, None);
        let receiver = Receiver { number, write, mirror, ready: mirror.is_none(), awaited, last };
        self.receivers.insert(conn, receiver);
        if mirror.is_none() {
            self.is_ready(conn, ctx);
        }
    }

    /// `recoverCheck`: no copy goes back behind the stamp that it has, or is being given.
    fn newest_generation(&self, block: PoolBlock) -> u64 {
        let writes = self.receivers.values().map(|receiver| receiver.write);
        let coming = writes.filter(|write| write.block == block).map(|write| write.generation);
        let there = self.replicas.state_of(block).map(|(generation, _)| generation);
        coming.chain(there).max().unwrap_or(0)
    }

    /// `ReplicaInPipeline.stopWriter`: what is on its way under an older stamp comes too late.
    fn stop_writers(&mut self, block: PoolBlock, generation: u64, ctx: &mut Ctx<'_>) {
        let is_older = |of: &Receiver| {
            of.write.block == block
                && mutation!(
                    "datanodes/recovery-keeps-writer",
                    of.write.generation < generation,
                    generation == 0
                )
        };
        while let Some((&conn, _)) = self.receivers.iter().find(|(_, of)| is_older(of)) {
            self.break_off(conn, ctx);
        }
    }

    /// All DataNodes behind are reached, too.
    fn is_ready(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let Some(receiver) = self.receivers.get_mut(&conn) else { return };
        receiver.ready = true;
        match receiver.write.stage {
            Stage::Create | Stage::Recover => {
                ctx.send::<DataTransfer>(conn, Data::SetUp { bad: None });
            }
            // `recoverClose`: nothing more comes.
            Stage::Close => self.finish(conn, ctx),
            Stage::Copy | Stage::CopyOpen => {}
        }
    }

    pub(super) fn on_packet(
        &mut self,
        conn: Conn,
        (number, bytes, last): (u32, u32, bool),
        ctx: &mut Ctx<'_>,
    ) {
        let Some(receiver) = self.receivers.get_mut(&conn) else { return };
        if last {
            receiver.last = Some(number);
        }
        let WriteBlock { block, stage, .. } = receiver.write;
        if stage == Stage::CopyOpen {
            self.replicas.fill(block, number, bytes.into());
        } else {
            self.replicas.add(block, (number, bytes));
        }
        match receiver.mirror {
            None => self.acknowledge(conn, number, ctx),
            Some(Mirror { conn: Some(next), .. }) => {
                ctx.send::<DataTransfer>(next, Data::Packet { number, bytes, last });
            }
            Some(Mirror { conn: None, .. }) => {} // its writer has been told
        }
    }

    /// All behind have a packet, and so has this one.
    fn acknowledge(&mut self, conn: Conn, number: u32, ctx: &mut Ctx<'_>) {
        let Some(receiver) = self.receivers.get_mut(&conn) else { return };
        receiver.awaited = number + 1;
        if receiver.last == Some(number) {
            self.finish(conn, ctx);
        } else {
            ctx.send::<DataTransfer>(conn, Data::Ack { number, bad: None });
        }
    }

    /// `finalizeBlock`, and every NameNode hears of it.
    fn finish(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let receiver = &self.receivers[&conn];
        let WriteBlock { block, generation, content, bytes, blocks, stage, .. } = receiver.write;
        let number = receiver.number;
        if !ctx.has_room() {
            return self.break_off(conn, ctx);
        }
        // A copy of what is still being written waits for the rest of it.
        if stage != Stage::CopyOpen {
            let whole = Replica { generation, content, bytes, blocks };
            // Who only closes a block takes what is there.
            let there = self.replicas.part_of(block).filter(|_| stage == Stage::Close);
            let replica = there.map_or(whole, |there| Replica { generation, ..there });
            self.replicas.finish(block, replica, ctx);
            if mutation!("datanodes/no-sync-on-close", self.options.syncs_on_close, false) {
                return Replicas::sync(number, ctx);
            }
            self.has_received(block, generation, ctx);
        }
        self.answer_end(conn, ctx);
    }

    /// `dfs.datanode.synconclose`: only now it is told.
    pub(super) fn on_synced(&mut self, number: u64, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        let Some(conn) = self.receiver(number) else { return };
        if outcome == DiskOutcome::Failed {
            return self.break_off(conn, ctx);
        }
        let WriteBlock { block, generation, .. } = self.receivers[&conn].write;
        self.has_received(block, generation, ctx);
        self.answer_end(conn, ctx);
    }

    /// An `IOException`, as of its disk: whoever sends hears the connection end.
    fn break_off(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.stop_receiving(conn, ctx);
        ctx.close(conn);
    }

    fn answer_end(&self, conn: Conn, ctx: &mut Ctx<'_>) {
        let receiver = &self.receivers[&conn];
        let answer = match receiver.last {
            Some(number) => Data::Ack { number, bad: None },
            None => Data::SetUp { bad: None },
        };
        ctx.send::<DataTransfer>(conn, answer);
    }

    fn receiver(&self, number: u64) -> Option<Conn> {
        let mut receivers = self.receivers.iter();
        receivers.find(|(_, receiver)| receiver.number == number).map(|(conn, _)| *conn)
    }

    /// An event of a connection to a next DataNode. `false`: it is none.
    pub(super) fn on_mirror(&mut self, next: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_it = |mirror: Mirror| mirror.conn == Some(next);
        let mut receivers = self.receivers.iter_mut();
        let Some((conn, receiver)) = receivers.find(|(_, of)| of.mirror.is_some_and(is_it)) else {
            return false;
        };
        let conn = *conn;
        match event {
            ConnEvent::Connected => {
                let (_, targets) = receiver.write.targets.split_first().expect("there is a next");
                let write = WriteBlock { targets, ..receiver.write };
                ctx.send::<DataTransfer>(next, Data::Write(write));
            }
            ConnEvent::Message(slot) => {
                receiver.hears(ctx);
                match ctx.take::<DataTransfer>(slot) {
                    Data::SetUp { bad: None } => self.is_ready(conn, ctx),
                    Data::Ack { number, bad: None } => self.acknowledge(conn, number, ctx),
                    answer @ (Data::SetUp { .. } | Data::Ack { .. }) => {
                        ctx.send::<DataTransfer>(conn, answer);
                    }
                    Data::Content { .. } => self.lose_mirror(conn, ctx),
                    Data::Write(_)
                    | Data::Transfer { .. }
                    | Data::Packet { .. }
                    | Data::Read { .. } => {}
                }
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.lose_mirror(conn, ctx),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        true
    }

    pub(super) fn on_mirror_silent(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.receiver(number) {
            self.lose_mirror(conn, ctx);
        }
    }

    /// The writer is told who failed, and closes the pipeline.
    fn lose_mirror(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let receiver = self.receivers.get_mut(&conn).expect("it has one");
        let Some(mirror) = &mut receiver.mirror else { return };
        ctx.cancel(mirror.silence);
        if let Some(next) = mirror.conn.take() {
            ctx.abort(next);
        }
        let bad = Some(mirror.process);
        let answer = match receiver.ready {
            true => Data::Ack { number: receiver.awaited, bad },
            false => Data::SetUp { bad },
        };
        ctx.send::<DataTransfer>(conn, answer);
    }

    /// The writer has gone on, or away. What has been written stays.
    pub(super) fn stop_receiving(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let Some(receiver) = self.receivers.remove(&conn) else { return };
        if let Some(Mirror { conn, silence, .. }) = receiver.mirror {
            ctx.cancel(silence);
            if let Some(next) = conn {
                ctx.close(next);
            }
        }
    }
}

impl Receiver {
    /// The mirror is alive: it may be silent for as long again.
    fn hears(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(mirror) = &mut self.mirror {
            ctx.rearm(
                &mut mirror.silence,
                given_up_after(mirror.patience),
                Tag::with(tags::MIRROR, self.number),
            );
        }
    }
}
