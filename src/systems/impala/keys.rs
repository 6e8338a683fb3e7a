//! Keys of Impala: flags that an operator may give its daemons.
//!
//! Here: one row per flag that is read, by statestoreds and impalads.
//! Never here: hosts (topology), how a key is read.
//! Modelled on: Impala at `b21595276c`: `statestore.cc`, `statestore-subscriber.cc`,
//! `executor-blacklist.cc`, `Query.thrift`.

use crate::engine::config::{Profile, key_table};
use crate::engine::time::SimDuration;

/// Stock values of Impala 5.0.
pub const IMPALA_5_0: Profile = Profile("impala-5.0");

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// From the end of a heartbeat to a subscriber to the next; milliseconds.
    HEARTBEAT_FREQUENCY: SimDuration {
        name: "statestore_heartbeat_frequency_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(1))],
        sweep: (ms(50), s(10)),
        mechanism: "impala/statestore",
    }
    /// Heartbeats in a row that a subscriber may miss before it is taken off the list.
    MAX_MISSED_HEARTBEATS: u64 {
        name: "statestore_max_missed_heartbeats",
        unit: Plain,
        stock: &[(IMPALA_5_0, 10)],
        sweep: (1, 60),
        mechanism: "impala/statestore",
    }
    /// How long a heartbeat may take; seconds.
    HEARTBEAT_TCP_TIMEOUT: SimDuration {
        name: "statestore_heartbeat_tcp_timeout_seconds",
        unit: Secs,
        zero: Unlimited,
        stock: &[(IMPALA_5_0, s(3))],
        sweep: (s(1), s(30)),
        mechanism: "impala/statestore",
    }
    /// Threads that send heartbeats: a silent subscriber holds one of them.
    NUM_HEARTBEAT_THREADS: u64 {
        name: "statestore_num_heartbeat_threads",
        unit: Plain,
        zero: Refused,
        stock: &[(IMPALA_5_0, 10)],
        sweep: (1, 100),
        mechanism: "impala/statestore",
    }
    /// How soon a subscriber hears of a change in the list of members; milliseconds.
    PRIORITY_UPDATE_FREQUENCY: SimDuration {
        name: "statestore_priority_update_frequency_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(IMPALA_5_0, ms(100))],
        sweep: (ms(10), s(2)),
        mechanism: "impala/statestore",
    }
    /// How often a coordinator can hear of tables that were changed; milliseconds.
    UPDATE_FREQUENCY: SimDuration {
        name: "statestore_update_frequency_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(2))],
        sweep: (ms(100), s(10)),
        mechanism: "impala/statestore",
    }
    /// Threads that tell it.
    NUM_PRIORITY_UPDATE_THREADS: u64 {
        name: "statestore_num_priority_update_threads",
        unit: Plain,
        zero: Refused,
        stock: &[(IMPALA_5_0, 10)],
        sweep: (1, 100),
        mechanism: "impala/statestore",
    }
    /// How long a topic update may take; seconds.
    UPDATE_TCP_TIMEOUT: SimDuration {
        name: "statestore_update_tcp_timeout_seconds",
        unit: Secs,
        zero: Unlimited,
        stock: &[(IMPALA_5_0, s(300))],
        sweep: (s(3), s(600)),
        mechanism: "impala/statestore",
    }
    /// Silence of the active statestored after which the standby asks the subscribers; seconds.
    PEER_TIMEOUT: SimDuration {
        name: "statestore_peer_timeout_seconds",
        unit: Secs,
        stock: &[(IMPALA_5_0, s(30))],
        sweep: (s(2), s(120)),
        mechanism: "impala/statestore-ha",
    }
    /// Whether a statestored takes the active role whoever has it, unless its peer does too.
    FORCE_ACTIVE: bool {
        name: "statestore_force_active",
        unit: Plain,
        stock: &[(IMPALA_5_0, false)],
        sweep: (false, true),
        mechanism: "impala/statestore-ha",
    }
    /// How long a catalogd that has come alone waits for another one; milliseconds.
    CATALOGD_HA_PREEMPTION_WAIT: SimDuration {
        name: "catalogd_ha_preemption_wait_period_ms",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(10))],
        sweep: (s(0), s(60)),
        mechanism: "impala/catalogd",
    }
    /// How long a catalogd that becomes active takes to list a thousand tables.
    HADR_RESET_PER_THOUSAND: SimDuration {
        name: "hadr.catalogd.reset-per-thousand-tables",
        unit: Millis,
        stock: &[(IMPALA_5_0, ms(100))],
        sweep: (ms(1), s(10)),
        mechanism: "impala/catalogd",
    }
    /// How often a catalogd asks the Metastore for events; seconds, 0: never.
    HMS_EVENT_POLLING_INTERVAL: SimDuration {
        name: "hms_event_polling_interval_s",
        unit: Secs,
        stock: &[(IMPALA_5_0, ms(500))],
        sweep: (s(1), s(60)),
        mechanism: "impala/events",
    }
    /// Whether a catalogd that becomes active forgets all that it knows.
    CATALOGD_HA_RESET_METADATA: bool {
        name: "catalogd_ha_reset_metadata_on_failover",
        unit: Plain,
        stock: &[(IMPALA_5_0, true)],
        sweep: (false, true),
        mechanism: "impala/catalogd",
    }
    /// How long it waits otherwise until it has applied the Metastore's events; seconds.
    CATALOGD_HA_CATCHUP_TIMEOUT: SimDuration {
        name: "catalogd_ha_failover_catchup_timeout_s",
        unit: Secs,
        stock: &[(IMPALA_5_0, s(300))],
        sweep: (s(1), s(3_600)),
        mechanism: "impala/catalogd",
    }
    /// Tables that a catalogd loads side by side.
    NUM_METADATA_LOADING_THREADS: u64 {
        name: "num_metadata_loading_threads",
        unit: Plain,
        stock: &[(IMPALA_5_0, 16)],
        sweep: (1, 64),
        mechanism: "impala/loading",
    }
    /// Coordinators' fetches of metadata that a catalogd serves side by side.
    CATALOG_MAX_PARALLEL_PARTIAL_FETCH: u64 {
        name: "catalog_max_parallel_partial_fetch_rpc",
        unit: Plain,
        stock: &[(IMPALA_5_0, 32)],
        sweep: (1, 256),
        mechanism: "impala/loading",
    }
    /// How long a catalogd lists the files of a table that it loads.
    HADR_TABLE_FILES: SimDuration {
        name: "hadr.catalogd.table-files",
        unit: Millis,
        stock: &[(IMPALA_5_0, ms(100))],
        sweep: (ms(1), s(60)),
        mechanism: "impala/loading",
    }
    /// How long a coordinator keeps metadata that nobody uses; seconds.
    LOCAL_CATALOG_CACHE_EXPIRATION: SimDuration {
        name: "local_catalog_cache_expiration_s",
        unit: Secs,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(3_600))],
        sweep: (s(1), s(7_200)),
        mechanism: "impala/local-catalog",
    }
    /// How often a statement is planned anew whose metadata changed meanwhile.
    LOCAL_CATALOG_MAX_FETCH_RETRIES: u64 {
        name: "local_catalog_max_fetch_retries",
        unit: Plain,
        stock: &[(IMPALA_5_0, 40)],
        sweep: (0, 100),
        mechanism: "impala/local-catalog",
    }
    /// Attempts of a coordinator to have a catalogd do something, always the same one.
    CATALOG_CLIENT_RETRIES: u64 {
        name: "catalog_client_connection_num_retries",
        unit: Plain,
        stock: &[(IMPALA_5_0, 10)],
        sweep: (1, 60),
        mechanism: "impala/coordinator",
    }
    /// How long one may take; milliseconds. 0 is no limit.
    CATALOG_CLIENT_TIMEOUT: SimDuration {
        name: "catalog_client_rpc_timeout_ms",
        unit: Millis,
        zero: Unlimited,
        stock: &[(IMPALA_5_0, s(36_000))],
        sweep: (s(5), s(36_000)),
        mechanism: "impala/coordinator",
    }
    /// Pause between two of them; milliseconds.
    CATALOG_CLIENT_RETRY_INTERVAL: SimDuration {
        name: "catalog_client_rpc_retry_interval_ms",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(3))],
        sweep: (ms(100), s(30)),
        mechanism: "impala/coordinator",
    }
    /// Silence of a statestored after which a subscriber registers anew; seconds.
    SUBSCRIBER_TIMEOUT: SimDuration {
        name: "statestore_subscriber_timeout_seconds",
        unit: Secs,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(30))],
        sweep: (s(2), s(120)),
        mechanism: "impala/subscriber",
    }
    /// Whether a coordinator fetches what it needs; else it is told all, as was stock up to 4.5.
    USE_LOCAL_CATALOG: bool {
        name: "use_local_catalog",
        unit: Plain,
        stock: &[(IMPALA_5_0, true)],
        sweep: (false, true),
        mechanism: "impala/catalogd",
    }
    /// For whom a catalogd publishes: `minimal` for local catalogs, `full` for others, or `mixed`.
    CATALOG_TOPIC_MODE: &'static str {
        name: "catalog_topic_mode",
        unit: Plain,
        stock: &[(IMPALA_5_0, "minimal")],
        sweep: ("minimal", "mixed"),
        mechanism: "impala/catalogd",
    }
    /// Attempts of one registration.
    SUBSCRIBER_CNXN_ATTEMPTS: u64 {
        name: "statestore_subscriber_cnxn_attempts",
        unit: Plain,
        stock: &[(IMPALA_5_0, 10)],
        sweep: (1, 60),
        mechanism: "impala/subscriber",
    }
    /// Pause between two of them; milliseconds.
    SUBSCRIBER_CNXN_RETRY_INTERVAL: SimDuration {
        name: "statestore_subscriber_cnxn_retry_interval_ms",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(3))],
        sweep: (ms(100), s(30)),
        mechanism: "impala/subscriber",
    }
    /// How long after a return of the statestore nobody is taken for gone; milliseconds.
    RECOVERY_GRACE_PERIOD: SimDuration {
        name: "statestore_subscriber_recovery_grace_period_ms",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(30))],
        sweep: (s(0), s(120)),
        mechanism: "impala/subscriber",
    }
    /// Who keeps the list of members: `statestore`, or the daemons among themselves by `swim` or
    /// `phi`, which no release of Impala can.
    HADR_MEMBERSHIP: &'static str {
        name: "hadr.membership",
        unit: Plain,
        stock: &[(IMPALA_5_0, "statestore")],
        sweep: ("statestore", "swim"),
        mechanism: "impala/gossip",
    }
    /// How often each daemon asks another one whether it lives.
    HADR_SWIM_PROBE_INTERVAL: SimDuration {
        name: "hadr.swim.probe-interval",
        unit: Millis,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(1))],
        sweep: (ms(600), s(5)),
        mechanism: "impala/gossip",
    }
    /// For how many such periods a suspected daemon may say that it lives.
    HADR_SWIM_SUSPICION_MULT: u64 {
        name: "hadr.swim.suspicion-mult",
        unit: Plain,
        stock: &[(IMPALA_5_0, 4)],
        sweep: (2, 10),
        mechanism: "impala/gossip",
    }
    /// How many nines it takes to believe that a silent daemon is dead.
    HADR_PHI_CONVICT_THRESHOLD: u64 {
        name: "hadr.phi.convict-threshold",
        unit: Plain,
        stock: &[(IMPALA_5_0, 8)],
        sweep: (5, 16),
        mechanism: "impala/gossip",
    }
    /// Whether a coordinator gives no work to executors that it could not reach.
    BLACKLISTING_ENABLED: bool {
        name: "blacklisting_enabled",
        unit: Plain,
        stock: &[(IMPALA_5_0, true)],
        sweep: (false, true),
        mechanism: "impala/blacklist",
    }
    /// Queries that may run at a time, of all coordinators together; negative: any number.
    DEFAULT_POOL_MAX_REQUESTS: &'static str {
        name: "default_pool_max_requests",
        unit: Plain,
        stock: &[(IMPALA_5_0, "-1")],
        sweep: ("1", "100"),
        mechanism: "impala/admission",
    }
    /// How many may wait until they are fewer; whoever comes then is sent away.
    DEFAULT_POOL_MAX_QUEUED: u64 {
        name: "default_pool_max_queued",
        unit: Plain,
        stock: &[(IMPALA_5_0, 200)],
        sweep: (1, 1_000),
        mechanism: "impala/admission",
    }
    /// How long one waits before it fails; milliseconds.
    QUEUE_WAIT_TIMEOUT: SimDuration {
        name: "queue_wait_timeout_ms",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(60))],
        sweep: (s(1), s(600)),
        mechanism: "impala/admission",
    }
    /// Whether a statement that changes a table ends when all coordinators know it. A query option.
    SYNC_DDL: bool {
        name: "sync_ddl",
        unit: Plain,
        stock: &[(IMPALA_5_0, false)],
        sweep: (false, true),
        mechanism: "impala/catalogd",
    }
    /// Whether a query that failed with an executor is tried once more. A query option.
    RETRY_FAILED_QUERIES: bool {
        name: "retry_failed_queries",
        unit: Plain,
        stock: &[(IMPALA_5_0, false)],
        sweep: (false, true),
        mechanism: "impala/coordinator",
    }
    /// How long an executor goes on to report; a coordinator waits for a fifth longer; seconds.
    STATUS_REPORT_MAX_RETRY: SimDuration {
        name: "status_report_max_retry_s",
        unit: Secs,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(600))],
        sweep: (s(10), s(3_600)),
        mechanism: "impala/coordinator",
    }
    /// How long a coordinator waits until an executor has taken its fragment; milliseconds.
    BACKEND_CLIENT_TIMEOUT: SimDuration {
        name: "backend_client_rpc_timeout_ms",
        unit: Millis,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(300))],
        sweep: (s(10), s(600)),
        mechanism: "impala/coordinator",
    }
    /// The lease of a statestored whose list is in ZooKeeper, which no release of Impala can.
    HADR_STATESTORED_LEASE: SimDuration {
        name: "hadr.statestored.lease",
        unit: Millis,
        zero: Refused,
        stock: &[(IMPALA_5_0, s(10))],
        sweep: (s(4), s(40)),
        mechanism: "impala/statestore-shared",
    }
    /// From the start of a statestored to its open port.
    HADR_STATESTORED_START: SimDuration {
        name: "hadr.statestored.start",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(1))],
        sweep: (s(0), s(60)),
        mechanism: "impala/start",
    }
    /// From the start of a catalogd to its open port.
    HADR_CATALOGD_START: SimDuration {
        name: "hadr.catalogd.start",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(5))],
        sweep: (s(0), s(120)),
        mechanism: "impala/start",
    }
    /// From the start of an impalad to its open ports.
    HADR_IMPALAD_START: SimDuration {
        name: "hadr.impalad.start",
        unit: Millis,
        stock: &[(IMPALA_5_0, s(5))],
        sweep: (s(0), s(120)),
        mechanism: "impala/start",
    }
    /// Work of a fragment on its executor.
    HADR_FRAGMENT_WORK: SimDuration {
        name: "hadr.impalad.fragment-work",
        unit: Millis,
        stock: &[(IMPALA_5_0, ms(100))],
        sweep: (ms(1), s(60)),
        mechanism: "impala/executor",
    }
}
