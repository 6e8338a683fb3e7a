//! Node, index and client settings, with the defaults of Elasticsearch 8.15.3.

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::Profile;
use hadr_core::key_table;

use crate::disk_watermarks::Watermark;

pub(crate) const ES_8: Profile = Profile("elasticsearch-8");

pub(crate) const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

pub(crate) const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Comma-separated roles. Empty means a coordinating-only node.
    NODE_ROLES: &'static str {
        name: "node.roles",
        unit: Plain,
        default: &[(ES_8, "master,data")],
        sweep: ("master,data", "master"),
        mechanism: "elasticsearch/node",
    }
    /// Comma-separated process names that discovery starts from. Empty means all master-eligible
    /// nodes.
    SEED_HOSTS: &'static str {
        name: "discovery.seed_hosts",
        unit: Plain,
        default: &[(ES_8, "")],
        sweep: ("", ""),
        mechanism: "elasticsearch/discovery",
    }
    /// Comma-separated process names. A node with an empty disk bootstraps a new cluster when it
    /// finds a majority of them.
    INITIAL_MASTER_NODES: &'static str {
        name: "cluster.initial_master_nodes",
        unit: Plain,
        default: &[(ES_8, "")],
        sweep: ("", ""),
        mechanism: "elasticsearch/discovery",
    }
    /// Interval between discovery rounds of a node without a master (seconds).
    FIND_PEERS_INTERVAL: SimDuration {
        name: "discovery.find_peers_interval",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(1))],
        sweep: (ms(200), s(5)),
        mechanism: "elasticsearch/discovery",
    }
    /// Timeout of a discovery request (seconds).
    REQUEST_PEERS_TIMEOUT: SimDuration {
        name: "discovery.request_peers_timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(3))],
        sweep: (s(1), s(10)),
        mechanism: "elasticsearch/discovery",
    }
    /// Timeout for connecting to another node (seconds).
    CONNECT_TIMEOUT: SimDuration {
        name: "transport.connect_timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(30))],
        sweep: (s(1), s(60)),
        mechanism: "elasticsearch/transport",
    }
    /// Maximum random delay before the first election attempt (milliseconds).
    ELECTION_INITIAL: SimDuration {
        name: "cluster.election.initial_timeout",
        unit: Millis,
        zero: Refused,
        default: &[(ES_8, ms(100))],
        sweep: (ms(20), s(2)),
        mechanism: "elasticsearch/election",
    }
    /// Increase of the maximum random delay after each election attempt (milliseconds).
    ELECTION_BACK_OFF: SimDuration {
        name: "cluster.election.back_off_time",
        unit: Millis,
        zero: Refused,
        default: &[(ES_8, ms(100))],
        sweep: (ms(20), s(2)),
        mechanism: "elasticsearch/election",
    }
    /// Limit of the random delay before an election attempt (seconds).
    ELECTION_MAX: SimDuration {
        name: "cluster.election.max_timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(10))],
        sweep: (ms(200), s(30)),
        mechanism: "elasticsearch/election",
    }
    /// Time allowed for an election attempt before the next is scheduled (milliseconds).
    ELECTION_DURATION: SimDuration {
        name: "cluster.election.duration",
        unit: Millis,
        zero: Refused,
        default: &[(ES_8, ms(500))],
        sweep: (ms(100), s(5)),
        mechanism: "elasticsearch/election",
    }
    /// Delay between checks of the elected master (seconds).
    LEADER_INTERVAL: SimDuration {
        name: "cluster.fault_detection.leader_check.interval",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(1))],
        sweep: (ms(100), s(5)),
        mechanism: "elasticsearch/checks",
    }
    /// Timeout of one check of the elected master (seconds).
    LEADER_TIMEOUT: SimDuration {
        name: "cluster.fault_detection.leader_check.timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(10))],
        sweep: (s(1), s(30)),
        mechanism: "elasticsearch/checks",
    }
    /// Consecutive failed checks after which the elected master counts as failed.
    LEADER_RETRIES: u64 {
        name: "cluster.fault_detection.leader_check.retry_count",
        unit: Plain,
        zero: Refused,
        default: &[(ES_8, 3)],
        sweep: (1, 6),
        mechanism: "elasticsearch/checks",
    }
    /// Delay between checks of a follower (seconds).
    FOLLOWER_INTERVAL: SimDuration {
        name: "cluster.fault_detection.follower_check.interval",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(1))],
        sweep: (ms(100), s(5)),
        mechanism: "elasticsearch/checks",
    }
    /// Timeout of one check of a follower (seconds).
    FOLLOWER_TIMEOUT: SimDuration {
        name: "cluster.fault_detection.follower_check.timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(10))],
        sweep: (s(1), s(30)),
        mechanism: "elasticsearch/checks",
    }
    /// Consecutive failed checks after which a follower counts as failed.
    FOLLOWER_RETRIES: u64 {
        name: "cluster.fault_detection.follower_check.retry_count",
        unit: Plain,
        zero: Refused,
        default: &[(ES_8, 3)],
        sweep: (1, 6),
        mechanism: "elasticsearch/checks",
    }
    /// How long the master waits for all nodes to apply a cluster state (seconds).
    PUBLISH_TIMEOUT: SimDuration {
        name: "cluster.publish.timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(30))],
        sweep: (s(2), s(60)),
        mechanism: "elasticsearch/publication",
    }
    /// Further time after which the master removes a node that has not applied a cluster state
    /// (seconds).
    LAG_TIMEOUT: SimDuration {
        name: "cluster.follower_lag.timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(90))],
        sweep: (s(5), s(180)),
        mechanism: "elasticsearch/publication",
    }
    /// Whether departed nodes leave the voting configuration, as long as three remain.
    AUTO_SHRINK: bool {
        name: "cluster.auto_shrink_voting_configuration",
        unit: Plain,
        default: &[(ES_8, true)],
        sweep: (false, true),
        mechanism: "elasticsearch/election",
    }
    /// What a node without a master rejects: all, write or metadata_write.
    NO_MASTER_BLOCK: &'static str {
        name: "cluster.no_master_block",
        unit: Plain,
        default: &[(ES_8, "write")],
        sweep: ("metadata_write", "all"),
        mechanism: "elasticsearch/routing",
    }
    /// Set to zone to spread the copies of each shard over the values of node.attr.zone.
    AWARENESS: &'static str {
        name: "cluster.routing.allocation.awareness.attributes",
        unit: Plain,
        default: &[(ES_8, "")],
        sweep: ("", "zone"),
        mechanism: "elasticsearch/allocation",
    }
    /// Comma-separated zones. The copies of a lost zone are not rebuilt in the others.
    FORCED_ZONES: &'static str {
        name: "cluster.routing.allocation.awareness.force.zone.values",
        unit: Plain,
        default: &[(ES_8, "")],
        sweep: ("", "zone-1,zone-2"),
        mechanism: "elasticsearch/allocation",
    }
    /// The node's zone, for allocation awareness.
    ZONE: &'static str {
        name: "node.attr.zone",
        unit: Plain,
        default: &[(ES_8, "")],
        sweep: ("zone-1", "zone-2"),
        mechanism: "elasticsearch/allocation",
    }
    /// Number of shards of the index that clients use.
    SHARDS: u64 {
        name: "index.number_of_shards",
        unit: Plain,
        zero: Refused,
        default: &[(ES_8, 1)],
        sweep: (1, 12),
        mechanism: "elasticsearch/allocation",
    }
    /// Copies of each shard besides the primary.
    REPLICAS: u64 {
        name: "index.number_of_replicas",
        unit: Plain,
        default: &[(ES_8, 1)],
        sweep: (0, 2),
        mechanism: "elasticsearch/allocation",
    }
    /// How long the master waits for a departed node before it rebuilds that node's copies
    /// (seconds).
    DELAYED_TIMEOUT: SimDuration {
        name: "index.unassigned.node_left.delayed_timeout",
        unit: Secs,
        default: &[(ES_8, s(60))],
        sweep: (s(0), s(600)),
        mechanism: "elasticsearch/allocation",
    }
    /// When a copy syncs its translog: before it acknowledges (request) or periodically (async).
    DURABILITY: &'static str {
        name: "index.translog.durability",
        unit: Plain,
        default: &[(ES_8, "request")],
        sweep: ("request", "async"),
        mechanism: "elasticsearch/translog",
    }
    /// Interval between translog syncs with async durability (seconds).
    SYNC_INTERVAL: SimDuration {
        name: "index.translog.sync_interval",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(5))],
        sweep: (ms(100), s(60)),
        mechanism: "elasticsearch/translog",
    }
    /// How long a primary retries a disconnected replica before it reports the copy as failed
    /// (seconds).
    REPLICATION_RETRY: SimDuration {
        name: "indices.replication.retry_timeout",
        unit: Secs,
        default: &[(ES_8, s(60))],
        sweep: (s(0), s(120)),
        mechanism: "elasticsearch/replication",
    }
    /// Rate at which one recovery copies shard files (bytes per second). 0 means no limit.
    RECOVERY_RATE: u64 {
        name: "indices.recovery.max_bytes_per_sec",
        unit: Bytes,
        default: &[(ES_8, 40 << 20)],
        sweep: (10 << 20, 500 << 20),
        mechanism: "elasticsearch/recovery",
    }
    /// Whether the disk watermarks apply.
    DISK_THRESHOLDS: bool {
        name: "cluster.routing.allocation.disk.threshold_enabled",
        unit: Plain,
        default: &[(ES_8, true)],
        sweep: (false, true),
        mechanism: "elasticsearch/watermarks",
    }
    /// Used share of a disk, or its free space, beyond which a node is given no replicas.
    LOW_WATERMARK: Watermark {
        name: "cluster.routing.allocation.disk.watermark.low",
        unit: Plain,
        default: &[(ES_8, Watermark::percent(85))],
        sweep: (Watermark::percent(50), Watermark::percent(100)),
        mechanism: "elasticsearch/watermarks",
    }
    /// Used share of a disk, or its free space, beyond which a read-only index is not released.
    HIGH_WATERMARK: Watermark {
        name: "cluster.routing.allocation.disk.watermark.high",
        unit: Plain,
        default: &[(ES_8, Watermark::percent(90))],
        sweep: (Watermark::percent(50), Watermark::percent(100)),
        mechanism: "elasticsearch/watermarks",
    }
    /// Used share of a disk, or its free space, beyond which the index becomes read-only.
    FLOOD_STAGE: Watermark {
        name: "cluster.routing.allocation.disk.watermark.flood_stage",
        unit: Plain,
        default: &[(ES_8, Watermark::percent(95))],
        sweep: (Watermark::percent(50), Watermark::percent(100)),
        mechanism: "elasticsearch/watermarks",
    }
    /// Time for a node to restart (seconds).
    HADR_START: SimDuration {
        name: "hadr.elasticsearch.start",
        unit: Secs,
        default: &[(ES_8, s(15))],
        sweep: (s(1), s(60)),
        mechanism: "elasticsearch/node",
    }
    /// CPU time for the master to compute and serialize a cluster state (milliseconds).
    HADR_STATE_UPDATE: SimDuration {
        name: "hadr.elasticsearch.state-update",
        unit: Millis,
        zero: Refused,
        default: &[(ES_8, ms(20))],
        sweep: (ms(1), ms(500)),
        mechanism: "elasticsearch/publication",
    }
    /// Comma-separated process names that a client uses. Empty means all but dedicated masters.
    CLIENT_HOSTS: &'static str {
        name: "hadr.elasticsearch.client.hosts",
        unit: Plain,
        default: &[(ES_8, "")],
        sweep: ("", ""),
        mechanism: "elasticsearch/client",
    }
    /// The REST client's connect timeout (seconds).
    CLIENT_CONNECT_TIMEOUT: SimDuration {
        name: "hadr.elasticsearch.client.connect-timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(1))],
        sweep: (ms(200), s(10)),
        mechanism: "elasticsearch/client",
    }
    /// How long the REST client waits for a response before it tries the next node (seconds).
    CLIENT_SOCKET_TIMEOUT: SimDuration {
        name: "hadr.elasticsearch.client.socket-timeout",
        unit: Secs,
        zero: Refused,
        default: &[(ES_8, s(30))],
        sweep: (s(1), s(90)),
        mechanism: "elasticsearch/client",
    }
}
