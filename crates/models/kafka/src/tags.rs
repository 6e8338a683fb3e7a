//! The kinds of timers and disk operations, and their names on a critical path.

use hadr_core::engine::Tag;
use hadr_core::model::Operations;

pub(crate) const START: u32 = 1;
pub(crate) const CONNECT_TIMEOUT: u32 = 2;
pub(crate) const REQUEST_TIMEOUT: u32 = 3;
pub(crate) const LINK_BACKOFF: u32 = 4;
pub(crate) const LOG_SYNC: u32 = 5;
pub(crate) const FETCH_WAIT: u32 = 6;
pub(crate) const FETCH_BACKOFF: u32 = 7;
pub(crate) const ISR_CHECK: u32 = 8;
pub(crate) const CHECKPOINT: u32 = 9;
pub(crate) const REPLICA_WORK: u32 = 10;
pub(crate) const CONTROLLER_WORK: u32 = 11;
pub(crate) const REBALANCE: u32 = 12;
pub(crate) const START_TIMEOUT: u32 = 13;
pub(crate) const HEARTBEAT: u32 = 14;
pub(crate) const SESSION: u32 = 15;
pub(crate) const QUORUM_FETCH: u32 = 16;
pub(crate) const QUORUM_ELECTION: u32 = 17;
pub(crate) const QUORUM_BACKOFF: u32 = 18;
pub(crate) const QUORUM_CHECK: u32 = 19;
pub(crate) const QUORUM_SYNC: u32 = 20;
pub(crate) const QUORUM_FETCH_WAIT: u32 = 21;
pub(crate) const LINGER: u32 = 22;
pub(crate) const NO_OP: u32 = 23;
pub(crate) const DEADLINE: u32 = 24;
pub(crate) const RETRY: u32 = 25;
pub(crate) const METADATA_BACKOFF: u32 = 26;
pub(crate) const METADATA_AGE: u32 = 27;
pub(crate) const PRODUCE_TIMEOUT: u32 = 28;
pub(crate) const RETENTION: u32 = 29;
pub(crate) const READ_WAIT: u32 = 30;
pub(crate) const GROUP_SESSION: u32 = 31;
pub(crate) const GROUP_DELAY: u32 = 32;
pub(crate) const GROUP_HEARTBEAT: u32 = 33;
pub(crate) const CALL_DEADLINE: u32 = 34;
pub(crate) const AUTO_COMMIT: u32 = 35;
pub(crate) const MIRROR_START: u32 = 36;
pub(crate) const MIRROR_TAKEOVER: u32 = 37;
pub(crate) const OFFSET_FLUSH: u32 = 38;
pub(crate) const EMIT_CHECKPOINTS: u32 = 39;
pub(crate) const SYNC_GROUP_OFFSETS: u32 = 40;
pub(crate) const JOB_STALLED: u32 = 41;
pub(crate) const JOB_RETRY: u32 = 42;
pub(crate) const PRODUCE_EXPIRED: u32 = 43;
pub(crate) const POLL_ENDED: u32 = 44;
pub(crate) const LATE_REQUEST_TIMEOUT: u32 = 45;
pub(crate) const META_SYNC: u32 = 46;
pub(crate) const UNCLEAN_CHECK: u32 = 47;
/// The first kind of the ZooKeeper client library.
pub(crate) const ZOOKEEPER: u32 = 0x100;

pub(crate) const fn name(tag: Tag) -> &'static str {
    match tag.kind {
        Operations::NEXT => Operations::THINK_TIME,
        START => "kafka start",
        CONNECT_TIMEOUT | POLL_ENDED => "kafka connect timeout",
        REQUEST_TIMEOUT | LATE_REQUEST_TIMEOUT => "kafka request timeout",
        LINK_BACKOFF => "kafka connection backoff",
        LOG_SYNC => "kafka log fsync",
        FETCH_WAIT => "replica.fetch.wait.max.ms",
        FETCH_BACKOFF => "replica.fetch.backoff.ms",
        ISR_CHECK => "replica.lag.time.max.ms",
        CHECKPOINT => "high watermark checkpoint",
        REPLICA_WORK => "replica state changes",
        CONTROLLER_WORK => "controller processing",
        REBALANCE => "leader imbalance check",
        UNCLEAN_CHECK => "unclean.leader.election.interval.ms",
        META_SYNC => "meta.properties fsync",
        START_TIMEOUT => "broker registration timeout",
        HEARTBEAT => "broker.heartbeat.interval.ms",
        SESSION => "broker.session.timeout.ms",
        QUORUM_FETCH => "controller.quorum.fetch.timeout.ms",
        QUORUM_ELECTION => "quorum election timeout",
        QUORUM_BACKOFF => "quorum backoff",
        QUORUM_CHECK => "check-quorum timeout",
        QUORUM_SYNC => "metadata fsync",
        QUORUM_FETCH_WAIT => "metadata fetch wait",
        LINGER => "controller.quorum.append.linger.ms",
        NO_OP => "metadata.max.idle.interval.ms",
        DEADLINE | CALL_DEADLINE => "kafka client deadline",
        RETRY => "retry.backoff.ms",
        METADATA_BACKOFF => "metadata refresh backoff",
        METADATA_AGE => "metadata.max.age.ms",
        PRODUCE_TIMEOUT | PRODUCE_EXPIRED => "produce request timeout",
        RETENTION => "log.retention.check.interval.ms",
        READ_WAIT => "fetch.max.wait.ms",
        GROUP_SESSION => "session.timeout.ms",
        GROUP_DELAY => "group.initial.rebalance.delay.ms",
        GROUP_HEARTBEAT => "heartbeat.interval.ms",
        AUTO_COMMIT => "auto.commit.interval.ms",
        MIRROR_START => "mirrormaker start",
        MIRROR_TAKEOVER => "scheduled.rebalance.max.delay.ms",
        OFFSET_FLUSH => "offset.flush.interval.ms",
        EMIT_CHECKPOINTS => "emit.checkpoints.interval.seconds",
        SYNC_GROUP_OFFSETS => "sync.group.offsets.interval.seconds",
        JOB_STALLED => "mirror progress timeout",
        JOB_RETRY => "wait for an inactive group",
        _ => "timer",
    }
}

/// The argument of a tag that holds an index.
pub(crate) fn index(tag: Tag) -> usize {
    usize::try_from(tag.arg).expect("the tag holds an index")
}
