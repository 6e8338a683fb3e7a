//! The kinds of timers and disk operations, and their names on a critical path.

use hadr_core::engine::Tag;
use hadr_core::model::Operations;

pub(crate) const START: u32 = 1;
pub(crate) const CONNECT_TIMEOUT: u32 = 2;
pub(crate) const REQUEST_TIMEOUT: u32 = 3;
pub(crate) const FIND_PEERS: u32 = 4;
pub(crate) const ELECTION: u32 = 5;
pub(crate) const CHECK: u32 = 6;
pub(crate) const PUBLISH_TIMEOUT: u32 = 7;
pub(crate) const LAG: u32 = 8;
pub(crate) const STATE_SYNC: u32 = 9;
pub(crate) const STATE_RETRY: u32 = 10;
pub(crate) const STATE_UPDATE: u32 = 11;
pub(crate) const ALLOCATION_DELAY: u32 = 12;
pub(crate) const STORE_REFRESH: u32 = 13;
pub(crate) const REROUTE_TIMEOUT: u32 = 14;
pub(crate) const SHARD_STATE_SYNC: u32 = 15;
pub(crate) const TRANSLOG_SYNC: u32 = 16;
pub(crate) const SYNC_INTERVAL: u32 = 17;
pub(crate) const REPLICATION_RETRY: u32 = 18;
pub(crate) const RECOVERY_RETRY: u32 = 19;
pub(crate) const AUDIT_RETRY: u32 = 20;
pub(crate) const DISK_CHECK: u32 = 21;

/// The name of `REQUEST_TIMEOUT` in a client.
pub(crate) const SOCKET_TIMEOUT: &str = "REST client socket timeout";

pub(crate) const fn name(kind: u32) -> &'static str {
    match kind {
        Operations::NEXT => Operations::THINK_TIME,
        START => "elasticsearch start",
        CONNECT_TIMEOUT => "elasticsearch connect timeout",
        REQUEST_TIMEOUT => "discovery or check timeout",
        FIND_PEERS => "discovery.find_peers_interval",
        ELECTION => "election delay",
        CHECK => "fault detection interval",
        PUBLISH_TIMEOUT => "cluster.publish.timeout",
        LAG => "cluster.follower_lag.timeout",
        STATE_SYNC => "cluster state fsync",
        STATE_RETRY => "cluster state write retry",
        STATE_UPDATE => "cluster state update",
        ALLOCATION_DELAY => "delayed allocation",
        STORE_REFRESH => "allocation retry",
        REROUTE_TIMEOUT => "wait for a master or primary",
        SHARD_STATE_SYNC => "shard state fsync",
        TRANSLOG_SYNC => "translog fsync",
        SYNC_INTERVAL => "index.translog.sync_interval",
        REPLICATION_RETRY => "replication backoff",
        RECOVERY_RETRY => "peer recovery retry",
        DISK_CHECK => "cluster.info.update.interval",
        AUDIT_RETRY => "audit retry",
        _ => "timer",
    }
}

/// The shard or thread that a tag refers to.
pub(crate) fn index(tag: Tag) -> usize {
    usize::try_from(tag.arg).expect("the tag holds an index")
}
