//! The cost of znodes that exist before the run (`zk-tree-bytes`): a leader streams them to each
//! learner that needs a snapshot.
//!
//! Follows ZooKeeper 3.8.4 `LearnerHandler#run`. The tree grew after the ensemble had formed, so
//! its first election and synchronization do not pay for it.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::FlowProgress;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::{FlowId, ProcessId};
use hadr_core::engine::process::Conn;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;

use super::ZooKeeperServer;
use crate::protocol::zab::{Link, Timer, ToLearner};
use crate::quorum_api::{QuorumMessage, QuorumPort};
use crate::{keys, tracepoints};

/// Each part of a transfer restarts the read timeouts.
const PART_BYTES: u64 = 1 << 20;

#[derive(Clone)]
pub(super) struct LargeTree {
    pub(super) bytes: u64,
    write_bytes_s: u64,
    transfer_bytes_s: u64,
    /// Whether this process has given up a role in which it served clients.
    has_stepped_down: bool,
    /// The learners that this process has synchronized.
    synchronized: OrdSet<ProcessId>,
    transfers: OrdMap<Link, Transfer>,
}

#[derive(Clone)]
struct Transfer {
    conn: Conn,
    flow: FlowId,
    /// Includes the part in flight.
    bytes_left: u64,
    /// SNAP and the packets behind it.
    queued: Vec<QuorumMessage>,
}

impl LargeTree {
    pub(super) fn new(config: &Config, bytes: u64) -> LargeTree {
        LargeTree {
            bytes,
            write_bytes_s: config.get(keys::SERVER_SNAPSHOT_RATE),
            transfer_bytes_s: config.get(keys::SERVER_SNAPSHOT_TRANSFER_RATE),
            has_stepped_down: false,
            synchronized: OrdSet::new(),
            transfers: OrdMap::new(),
        }
    }

    /// Whether this server's elections and synchronizations involve the existing znodes.
    pub(super) fn has_grown(&self, ctx: &Ctx<'_>) -> bool {
        self.bytes != 0 && (self.has_stepped_down || 1 < ctx.starts())
    }

    pub(super) const fn on_step_down(&mut self, has_served: bool) {
        self.has_stepped_down |= has_served;
    }

    /// Starts a snapshot that blocks the server, and returns the time that it takes.
    pub(super) fn begin_snapshot(&self, simulated_bytes: u64, ctx: &mut Ctx<'_>) -> SimDuration {
        let time = |bytes| SimDuration::from_secs(1).scaled(bytes, self.write_bytes_s);
        if !self.has_grown(ctx) {
            return time(simulated_bytes);
        }
        let bytes = simulated_bytes.saturating_add(self.bytes);
        let name = tracepoints::WRITING_SNAPSHOT.event_name();
        ctx.record(HistoryEvent::Noted { name, fields: [bytes, time(bytes).as_nanos(), 0, 0] });
        time(bytes)
    }

    /// Sends a packet to a learner, behind any snapshot.
    #[cold]
    pub(super) fn send(
        &mut self,
        link: Link,
        conn: Conn,
        message: QuorumMessage,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(transfer) = self.transfers.get_mut(&link) {
            return transfer.queued.push(message);
        }
        let learner = ctx.peer(conn);
        if matches!(message, QuorumMessage::Down(ToLearner::Snap { .. }))
            && (self.has_grown(ctx) || self.synchronized.contains(&learner))
        {
            let name = tracepoints::SENDING_SNAPSHOT.event_name();
            ctx.record(HistoryEvent::Noted { name, fields: [self.bytes, learner.0.into(), 0, 0] });
            let flow =
                ctx.start_flow(learner, self.bytes.min(PART_BYTES), Some(self.transfer_bytes_s));
            let transfer = Transfer { conn, flow, bytes_left: self.bytes, queued: vec![message] };
            self.transfers.insert(link, transfer);
            return;
        }
        if matches!(message, QuorumMessage::Down(ToLearner::UpToDate)) {
            self.synchronized.insert(learner);
        }
        ctx.send::<QuorumPort>(conn, message);
    }

    /// Abandons any transfer on a connection that has ended.
    pub(super) fn on_closed(&mut self, link: Link, ctx: &mut Ctx<'_>) {
        if let Some(transfer) = self.transfers.remove(&link) {
            ctx.stop_flow(transfer.flow);
        }
    }

    /// Continues the transfer whose part has arrived, and returns its link.
    fn on_part_sent(&mut self, flow: FlowId, ctx: &mut Ctx<'_>) -> Option<Link> {
        let link = *self.transfers.iter().find(|(_, transfer)| transfer.flow == flow)?.0;
        let transfer = self.transfers.get_mut(&link)?;
        let conn = transfer.conn;
        transfer.bytes_left = transfer.bytes_left.saturating_sub(PART_BYTES);
        if transfer.bytes_left == 0 {
            for message in self.transfers.remove(&link)?.queued {
                ctx.send::<QuorumPort>(conn, message);
            }
        } else {
            ctx.send::<QuorumPort>(conn, QuorumMessage::Down(ToLearner::Other));
            let bytes = transfer.bytes_left.min(PART_BYTES);
            transfer.flow = ctx.start_flow(ctx.peer(conn), bytes, Some(self.transfer_bytes_s));
        }
        Some(link)
    }
}

impl ZooKeeperServer {
    /// The handler's wait for an acknowledgement starts only when it has written the snapshot. A
    /// new leader's wait for its quorum continues meanwhile.
    pub(super) fn on_flow(&mut self, flow: FlowId, progress: FlowProgress, ctx: &mut Ctx<'_>) {
        if progress == FlowProgress::Done
            && let Some(link) = self.large_tree.on_part_sent(flow, ctx)
        {
            self.arm(Timer::Handler(link), self.options.zab.init_time(), ctx);
        }
    }

    /// A learner has read another part of a snapshot.
    pub(super) fn on_snapshot_part(&mut self, ctx: &mut Ctx<'_>) {
        self.arm(Timer::Learner, self.options.zab.init_time(), ctx);
    }
}
