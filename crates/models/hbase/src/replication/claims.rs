//! Takes over the queues of a dead RegionServer: `ReplicationSourceManager.claimQueue`.
//!
//! One atomic update moves the znodes, so no file has two owners or none. Its result is read from
//! the next listing, because a repeated update fails even if the first one succeeded.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, Purpose, SimDuration, Tag, below};
use hadr_zookeeper::api::{ZkRequest, ZkResult, ZnodeMode};

use super::queues::Queue;
use crate::daemon::Services;
use crate::names::ServerName;
use crate::zk::{self, Query};
use crate::{keys, tags};

const DELAY: Purpose = Purpose::named("hbase/claim-delay");

#[derive(Clone, Default)]
struct Claim {
    /// The files whose positions are being read.
    unread: VecDeque<(Queue, u64)>,
    moves: Vec<ZkRequest>,
}

/// The claims in progress, by dead server.
#[derive(Clone, Default)]
pub(super) struct Claims(OrdMap<ServerName, Claim>);

impl Claims {
    /// Waits first, since the whole cluster may be shutting down.
    pub(super) fn start(&mut self, dead: ServerName, io: &Services, ctx: &mut Ctx<'_>) {
        if !self.0.contains_key(&dead) {
            self.0.insert(dead, Claim::default());
            let pause = io.cluster.config.get(keys::SLEEP_BEFORE_FAILOVER);
            let extra_ns = below(ctx.random(DELAY, dead.0).first(), pause.as_nanos().max(1));
            let delay = pause.saturating_add(SimDuration::from_nanos(extra_ns));
            ctx.arm(delay, Tag::with(tags::CLAIM, dead.0));
        }
    }

    /// Returns whether the dead server has no queue left.
    pub(super) fn on_listed(
        &mut self,
        dead: ServerName,
        files: &[(Queue, u64)],
        io: &mut Services,
    ) -> bool {
        let unread = VecDeque::from_iter(files.iter().copied().filter(|(it, _)| it.owner == dead));
        if unread.is_empty() {
            self.0.remove(&dead);
            return true;
        }
        for (queue, wal) in &unread {
            io.zk.get(Query::ClaimedPosition(dead), &queue.znode(*wal));
        }
        self.0.insert(dead, Claim { unread, moves: Vec::new() });
        false
    }

    pub(super) fn on_position(
        &mut self,
        dead: ServerName,
        result: &ZkResult,
        io: &mut Services,
        ctx: &Ctx<'_>,
    ) {
        let Some(Claim { unread, moves }) = self.0.get_mut(&dead) else { return };
        if let Some(((queue, wal), position)) = unread.pop_front().zip(zk::word(result)) {
            let path = io.zk.path(&Queue { owner: ServerName::own(ctx), ..queue }.znode(wal));
            let (data, mode) = (zk::data(position), ZnodeMode::PERSISTENT);
            moves.push(ZkRequest::Create { path, data, mode });
            moves.push(ZkRequest::Delete { path: io.zk.path(&queue.znode(wal)), version: None });
        }
        if unread.is_empty() {
            if !moves.is_empty() {
                io.zk.submit(Query::Unchecked, ZkRequest::Multi(std::mem::take(moves).into()));
            }
            io.zk.list_queues(Query::QueuesToClaim(dead));
        }
    }
}
