//! A statestored's configuration, from the flags in Impala's `statestore.cc`.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::ResourceName;
use hadr_zookeeper::client_lib::ZkOptions;

use super::super::keys;
use super::super::threads::Threads;
use super::{HEARTBEAT_TIMEOUT, TOPIC_TIMEOUT, UPDATE_TIMEOUT};
use crate::protocol::statestore::bugs::Rules;
use crate::protocol::statestore::catalogds::Catalogds;
use crate::protocol::statestore::pair::Settings;

/// The first timer kind of the ZooKeeper client.
pub(crate) const ZOOKEEPER_TIMER_BASE: u32 = 0x100;

/// `statestore_num_update_threads`
const UPDATE_THREADS: usize = 10;

#[derive(Clone, Debug)]
pub(crate) struct Options {
    pub(super) resource: ResourceName,
    pub(super) ha_mode: HaMode,
    pub(super) start: SimDuration,
    pub(super) heartbeat: SimDuration,
    pub(super) missed_max: u64,
    pub(super) update: SimDuration,
    /// `statestore_update_frequency_ms`
    pub(super) topic: SimDuration,
    pub(super) rules: Rules,
    pub(super) pair: Settings,
    pub(super) catalogds: Catalogds,
    pub(super) catalogd_wait: SimDuration,
    pub(super) heartbeats: Threads,
    pub(super) updates: Threads,
    pub(super) topics: Threads,
}

/// How another statestored takes over.
#[derive(Clone, Debug)]
pub(crate) enum HaMode {
    None,
    /// `enable_statestored_ha`, with this peer.
    Peer(ProcessId),
    /// The holder of a ZooKeeper lease serves at this address.
    Lease(ZkOptions, ProcessId),
}

impl Options {
    pub(crate) fn read(
        config: &Config,
        resource: ResourceName,
        ha_mode: HaMode,
        catalogds: usize,
        rules: Rules,
    ) -> Options {
        let catalogd_wait = config.get(keys::CATALOGD_HA_PREEMPTION_WAIT);
        let count = |key| usize::try_from(config.get(key)).unwrap_or(usize::MAX);
        Options {
            resource,
            ha_mode,
            start: config.get(keys::HADR_STATESTORED_START),
            heartbeat: config.get(keys::HEARTBEAT_FREQUENCY),
            missed_max: config.get(keys::MAX_MISSED_HEARTBEATS),
            update: config.get(keys::PRIORITY_UPDATE_FREQUENCY),
            topic: config.get(keys::UPDATE_FREQUENCY),
            rules,
            pair: Settings {
                silence_max: config.get(keys::PEER_TIMEOUT),
                is_forced: config.get(keys::FORCE_ACTIVE),
                rules: rules.pair,
            },
            catalogds: Catalogds::new(1 < catalogds, catalogd_wait),
            catalogd_wait,
            heartbeats: Threads::new(
                count(keys::NUM_HEARTBEAT_THREADS),
                config.get(keys::HEARTBEAT_TCP_TIMEOUT),
                HEARTBEAT_TIMEOUT,
            ),
            updates: Threads::new(
                count(keys::NUM_PRIORITY_UPDATE_THREADS),
                config.get(keys::UPDATE_TCP_TIMEOUT),
                UPDATE_TIMEOUT,
            ),
            topics: Threads::new(
                UPDATE_THREADS,
                config.get(keys::UPDATE_TCP_TIMEOUT),
                TOPIC_TIMEOUT,
            ),
        }
    }
}
