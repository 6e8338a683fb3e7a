//! Ships one queue to its peer, a batch at a time: `ReplicationSource`, its shipper and the retry
//! loop of `HBaseInterClusterReplicationEndpoint`.

use std::collections::VecDeque;

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_hdfs::api::StreamOutcome;
use hadr_status::delivery::record_blocked;
use hadr_zookeeper::api::ZkRequest;

use super::endpoint::Endpoint;
use super::peers::Peer;
use super::queues::Queue;
use super::reader::{Batch, END_OF_FILE, Reader};
use crate::client::RETRY_BACKOFF;
use crate::daemon::Services;
use crate::keys::{self, ms, s};
use crate::rpc::TIMED_OUT;
use crate::wire::Reply;
use crate::zk::Query;
use crate::{events, tags};

/// One being shipped, one in the queue (`replication.source.nb.batches`) and one with the reader.
const BATCHES_MAX: usize = 3;
/// A batch is reported in the timeline if an edit has waited this long.
const BACKLOG_AGE: SimDuration = s(60);

/// A pause that grows by one unit at a time.
#[derive(Clone, Copy)]
pub(super) struct Backoff {
    unit: SimDuration,
    multiplier: u64,
    multiplier_max: u64,
}

impl Backoff {
    fn new(config: &Config) -> Backoff {
        let multiplier_max = config.get(keys::MAX_RETRIES_MULTIPLIER).max(1);
        Backoff { unit: config.get(keys::SLEEP_FOR_RETRIES), multiplier: 1, multiplier_max }
    }

    pub(super) const fn pause(self) -> SimDuration {
        self.unit.times(self.multiplier)
    }

    pub(super) fn grow(&mut self) {
        self.multiplier = self.multiplier_max.min(self.multiplier + 1);
    }

    pub(super) const fn reset(&mut self) {
        self.multiplier = 1;
    }
}

#[derive(Clone)]
pub(super) struct Source {
    id: u64,
    pub(super) queue: Queue,
    /// The files that still have a znode, oldest first.
    pub(super) wals: VecDeque<u64>,
    pub(super) reader: Reader,
    batches: VecDeque<Batch>,
    /// A call or a pause is in progress.
    is_busy: bool,
    backoff: Backoff,
    has_failed: bool,
    timeout_factor: u64,
    /// The file and position up to which the peer has acknowledged everything.
    pub(super) shipped: (u64, usize),
}

impl Source {
    /// A server's own queue starts at the beginning of its oldest file.
    pub(super) fn start(id: u64, queue: Queue, wals: VecDeque<u64>, io: &mut Services) -> Source {
        if let Some(oldest) = wals.front().filter(|_| queue.is_recovered()) {
            io.zk.get(Query::Position(id), &queue.znode(*oldest));
        }
        let backoff = Backoff::new(&io.cluster.config);
        Source {
            id,
            queue,
            wals,
            reader: Reader::new(id, queue, backoff),
            batches: VecDeque::new(),
            is_busy: false,
            backoff,
            has_failed: false,
            timeout_factor: 1,
            shipped: (0, 0),
        }
    }

    pub(super) fn on_read(
        &mut self,
        outcome: &StreamOutcome,
        peer: Peer,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        self.batches.extend(self.reader.on_outcome(outcome, peer, io, ctx));
    }

    pub(super) const fn on_pause_ended(&mut self) {
        self.is_busy = false;
    }

    pub(super) fn on_reply(&mut self, reply: &Reply, io: &mut Services, ctx: &mut Ctx<'_>) {
        let peer = u64::from(self.queue.peer.0);
        if let Err(error) = *reply {
            if !std::mem::replace(&mut self.has_failed, true) {
                events::record(events::STALLED, &[peer], ctx);
            }
            record_blocked(self.queue.peer, events::STALLED, [peer, 0], ctx);
            // `getAdaptiveTimeout`, in case the batch is too large for the peer to apply in time.
            if error == TIMED_OUT {
                let index = usize::try_from(self.backoff.multiplier).unwrap_or(usize::MAX);
                self.timeout_factor = RETRY_BACKOFF[index.min(RETRY_BACKOFF.len() - 1)];
            }
            ctx.arm(self.backoff.pause(), Tag::with(tags::SHIPPER_SLEEP, self.id));
            return self.backoff.grow();
        }

        if std::mem::take(&mut self.has_failed) {
            events::record(events::RESUMED, &[peer], ctx);
        }
        (self.is_busy, self.timeout_factor) = (false, 1);
        self.backoff.reset();

        let batch = self.batches.pop_front().expect("the reply is for the first batch");
        let oldest = ms(batch.edits.iter().map(|edit| edit.stamp.timestamp_ms).min().unwrap_or(0));
        let age_ns = ctx.now().wall.as_nanos().saturating_sub(oldest.as_nanos());
        if BACKLOG_AGE.as_nanos() <= age_ns {
            events::record(events::BACKLOG_SHIPPED, &[peer, batch.edits.len() as u64, age_ns], ctx);
        }
        self.log_position(&batch, io);
    }

    /// `logPositionAndCleanOldLogs`. It follows the peer's response, so a crash repeats edits but
    /// skips none.
    fn log_position(&mut self, batch: &Batch, io: &mut Services) {
        self.shipped = (batch.wal, batch.end);
        let znode = self.queue.znode(batch.wal);
        if batch.end == END_OF_FILE {
            self.wals.pop_front();
            let path = io.zk.path(&znode);
            io.zk.submit(Query::Unchecked, ZkRequest::Delete { path, version: None });
        } else {
            io.zk.set(Query::Unchecked, &znode, batch.end as u64);
        }
    }

    pub(super) fn poll(&mut self, endpoint: &mut Endpoint, io: &mut Services, ctx: &mut Ctx<'_>) {
        while let Some(batch) = self.batches.pop_front_if(|batch| batch.edits.is_empty()) {
            self.log_position(&batch, io);
        }
        if let Some(batch) = self.batches.front().filter(|_| !self.is_busy) {
            self.is_busy = true;
            endpoint.replicate(self.id, batch.edits.clone(), self.timeout_factor, ctx);
        }

        let unread = self.wals.iter().copied().find(|wal| self.reader.finished < *wal);
        if let Some(wal) = unread.filter(|_| self.batches.len() < BATCHES_MAX) {
            self.reader.poll(wal, io, ctx);
        }
    }
}
