//! Options: what one server is made with.
//!
//! Here: the configuration as numbers, the ensemble.
//! Never here: how a configuration file is read.
//! Modelled on: ZooKeeper 3.8.4 `QuorumPeerConfig`.

use crate::engine::config::{Config, Millionths};
use crate::engine::distributions::Latency;
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::history::ResourceName;
use crate::mutation;
use crate::protocols::zab::auth::{Principal, QuorumAuth};
use crate::protocols::zab::{Groups, Oracle, Rules, Settings, Sid};
use crate::protocols::zookeeper::SessionRules;

use super::keys;

/// One server.
#[derive(Clone, Debug)]
pub struct ServerOptions {
    /// `server.N` lines: who is who, ascending.
    pub ensemble: Vec<(Sid, ProcessId)>,
    /// What the protocol reads.
    pub zab: Settings,
    /// The protocol's decisions.
    pub rules: Rules,
    /// As whom it calls other servers, and which it lets in.
    pub auth: QuorumAuth,
    /// What sessions go by.
    pub sessions: SessionRules,
    /// Shortest session granted.
    pub session_timeout_min: SimDuration,
    /// Longest session granted.
    pub session_timeout_max: SimDuration,
    /// Most connections of one client process; 0: no limit.
    pub client_cnxns_max: u64,
    /// Whether the leader serves clients.
    pub leader_serves: bool,
    /// Whether an acknowledgement waits for the fsync.
    pub force_sync: bool,
    /// `snapshotSizeFactor`.
    pub snapshot_size_factor: Millionths,
    /// How long its work takes.
    pub spans: Spans,
    /// The ensemble's log, in the history.
    pub log: ResourceName,
    /// With `reconfigEnabled`: who votes, in the history.
    pub voters: Option<ResourceName>,
}

/// Time that the JVM takes, each by the key `hadr.server.` of its name.
#[derive(Clone, Copy, Debug)]
pub struct Spans {
    /// From the process's start to its open ports.
    pub start: Latency,
    /// Of a role's shutdown.
    pub shutdown: Latency,
    /// Of a learner's shutdown whose server never ran.
    pub shutdown_unserved: Latency,
    /// From the end of an election to the bound quorum port.
    pub bind: Latency,
    /// From the end of an election to a follower's first connect.
    pub connect: Latency,
    /// From the quorum to the first client.
    pub startup: Latency,
    /// Of a notification through the receiver's threads.
    pub hop: Latency,
}

/// Bytes per second at which a new leader writes its snapshot (reference 7: 34-43 s for 15 million
/// nodes).
pub const SNAPSHOT_BYTES_S: u64 = 80_000_000;

impl Spans {
    fn read(config: &Config) -> Spans {
        Spans {
            start: config.get(keys::SERVER_START),
            shutdown: config.get(keys::SERVER_SHUTDOWN),
            shutdown_unserved: config.get(keys::SERVER_SHUTDOWN_UNSERVED),
            bind: config.get(keys::SERVER_BIND),
            connect: config.get(keys::SERVER_CONNECT),
            startup: config.get(keys::SERVER_STARTUP),
            hop: config.get(keys::SERVER_HOP),
        }
    }
}

/// What the protocol reads of a configuration.
pub fn settings(config: &Config, me: Sid, voters: Vec<Sid>) -> Settings {
    let count = |text: u64| usize::try_from(text).expect("counts fit");
    let oracle = Oracle::new(config.get(keys::SERVER_ORACLE_SAYS_YES), voters.len());
    Settings {
        me,
        voters,
        first_voters: None,
        listed_again: config.get(keys::SERVER_LISTED_AGAIN),
        oracle: (!config.get(keys::ORACLE_PATH).is_empty()).then_some(oracle),
        groups: Groups::default(),
        tick: config.get(keys::TICK_TIME),
        init_limit: config.get(keys::INIT_LIMIT),
        sync_limit: config.get(keys::SYNC_LIMIT),
        connect_limit: config.get(keys::CONNECT_TO_LEARNER_MASTER_LIMIT),
        commit_log_count: count(config.get(keys::COMMIT_LOG_COUNT).max(500)),
        snap_count: config.get(keys::SNAP_COUNT),
        batch_max: count(config.get(keys::MAX_BATCH_SIZE)),
        flush_delay: config.get(keys::FLUSH_DELAY),
        autocreate: config.get(keys::DB_AUTOCREATE),
        epoch_wait_max: Some(config.get(keys::LEADER_MAX_TIME_TO_WAIT_FOR_EPOCH))
            .filter(|limit| !limit.is_zero()),
        cnx_timeout: config.get(keys::CNX_TIMEOUT),
        notification_min: config.get(keys::FASTLEADER_MIN_NOTIFICATION_INTERVAL),
        notification_max: config.get(keys::FASTLEADER_MAX_NOTIFICATION_INTERVAL),
        connect_retry: config.get(keys::LEADER_CONNECT_DELAY_DURING_RETRY_MS),
    }
}

/// The `group.N` and `weight.N` lines; `sid_of` finds a server by the number that it has there.
pub fn groups(config: &Config, sid_of: impl Fn(&str) -> Option<Sid>) -> Groups {
    let weight = |id: &str| config.clone().scoped(Some(id), None).get(keys::WEIGHT);
    let members = |list: &str| -> Vec<(Sid, u64)> {
        list.split(':').map(str::trim).filter_map(|id| Some((sid_of(id)?, weight(id)))).collect()
    };
    let lists = (0..=u8::MAX).filter_map(|n| config.written(&format!("{}.{n}", keys::GROUP.name)));
    Groups(lists.map(members).filter(|group| !group.is_empty()).collect())
}

impl ServerOptions {
    /// The `me`-th server of `ensemble` under `config`.
    pub fn read(
        config: &Config,
        me: Sid,
        ensemble: Vec<(Sid, ProcessId)>,
        log: ResourceName,
    ) -> ServerOptions {
        let zab = settings(config, me, ensemble.iter().map(|(sid, _)| *sid).collect());
        let or_ticks = |key, ticks| {
            let written: SimDuration = config.get(key);
            if written.is_zero() { zab.tick.times(ticks) } else { written }
        };
        let mut rules =
            if config.profile() == keys::ZOOKEEPER_3_9 { Rules::V3_9 } else { Rules::V3_8_4 };
        rules.disk.trusts_log_alone =
            mutation!("zab/ignore-trust-empty", config.get(keys::SNAPSHOT_TRUST_EMPTY), false);
        ServerOptions {
            session_timeout_min: or_ticks(keys::MIN_SESSION_TIMEOUT, 2),
            session_timeout_max: or_ticks(keys::MAX_SESSION_TIMEOUT, 20),
            client_cnxns_max: config.get(keys::MAX_CLIENT_CNXNS),
            leader_serves: config.get(keys::LEADER_SERVES) != "no",
            force_sync: config.get(keys::FORCE_SYNC) != "no",
            snapshot_size_factor: config.get(keys::SNAPSHOT_SIZE_FACTOR),
            ensemble,
            rules,
            auth: QuorumAuth::default(),
            sessions: SessionRules::UPSTREAM,
            spans: Spans::read(config),
            log,
            voters: None,
            zab,
        }
    }

    /// `authServer.authenticate`, of a server that calls and shows this.
    pub fn admits(&self, shown: Option<Principal>) -> bool {
        self.auth.admits(shown, &self.rules)
    }

    /// The process of a server.
    pub fn process(&self, sid: Sid) -> Option<ProcessId> {
        self.ensemble.iter().find(|(known, _)| *known == sid).map(|(_, process)| *process)
    }
}
