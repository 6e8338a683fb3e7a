//! Patroni's configuration, following Patroni 4 `config.py` and `tags.py`.
//!
//! Member keys in the DCS have no content: each controller knows the addresses and tags with which
//! the others were set up.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Port;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Placed;
use hadr_zookeeper::client_lib::ZkOptions;

use super::ZOOKEEPER;
use crate::api::Status;
use crate::postgres_keys::patroni as keys;
use crate::protocol::patroni::{Server, Tags};
use crate::protocol::rules::Rules;

/// `_kazoo_connect`: the ZooKeeper read timeout is `loop_wait` minus this margin.
const READ_TIMEOUT_MARGIN: SimDuration = SimDuration::from_secs(2);
/// `watchdog.safety_margin`
const SAFETY_MARGIN: SimDuration = SimDuration::from_secs(5);
/// WAL size of a transaction, used to convert a lag in bytes.
const TRANSACTION_BYTES: u64 = 1_000;

/// A server and its Patroni process.
#[derive(Clone, Debug)]
pub(super) struct Member {
    pub(super) server: ProcessId,
    pub(super) controller: ProcessId,
    /// Identifies the member in the failsafe key.
    pub(super) bit: u64,
    tags: Tags,
}

#[derive(Clone, Debug)]
pub(crate) struct PatroniOptions {
    pub(super) own: ProcessId,
    members: Vec<Member>,
    pub(super) ttl: SimDuration,
    pub(super) failsafe: bool,
    pub(super) start_timeout: SimDuration,
    pub(super) zookeeper: ZkOptions,
    pub(super) loop_wait: SimDuration,
    pub(super) retry_timeout: SimDuration,
    pub(super) lag_max: u64,
    /// `synchronous_mode`, and whether it is strict.
    pub(super) sync: Option<bool>,
    /// How long the leader's server or controller may hang. `None` means no limit.
    pub(super) watchdog_timeout: Option<SimDuration>,
    pub(super) rules: Rules,
}

impl PatroniOptions {
    /// `servers` pairs each server with its controller.
    pub(crate) fn read(
        config: &Config,
        own: ProcessId,
        servers: &[(&Placed, ProcessId)],
        zookeeper: Vec<(ProcessId, Port)>,
        rules: Rules,
    ) -> Result<PatroniOptions, String> {
        let failsafe = config.get(keys::FAILSAFE_MODE);
        if failsafe && 64 < servers.len() {
            return Err("failsafe_mode is modelled for at most 64 members; use fewer".to_owned());
        }
        let [ttl, loop_wait, retry_timeout] =
            adjusted([keys::TTL, keys::LOOP_WAIT, keys::RETRY_TIMEOUT].map(|key| config.get(key)));
        let strict = config.get(keys::SYNCHRONOUS_MODE_STRICT);
        let tagged =
            |member: &Placed| tags(if member.process == own { config } else { &member.config });
        let members = (0..).zip(servers).map(|(index, &(server, controller))| Member {
            server: server.process,
            controller,
            bit: 1_u64.rotate_left(index),
            tags: tagged(server),
        });
        Ok(PatroniOptions {
            own,
            members: members.collect(),
            ttl,
            failsafe,
            start_timeout: config.get(keys::PRIMARY_START_TIMEOUT),
            zookeeper: ZkOptions {
                servers: zookeeper,
                session_timeout: ttl,
                silence_max: Some(
                    loop_wait.saturating_sub(READ_TIMEOUT_MARGIN).max(READ_TIMEOUT_MARGIN),
                ),
                base_kind: ZOOKEEPER,
            },
            loop_wait,
            retry_timeout,
            lag_max: config.get(keys::MAXIMUM_LAG_ON_FAILOVER) / TRANSACTION_BYTES,
            sync: config.get(keys::SYNCHRONOUS_MODE).then_some(strict),
            watchdog_timeout: (config.get(keys::WATCHDOG_MODE) == "required")
                .then(|| ttl.saturating_sub(SAFETY_MARGIN)),
            rules,
        })
    }

    pub(super) fn me(&self) -> &Member {
        self.members.iter().find(|member| member.server == self.own).expect("it is a member")
    }

    pub(super) fn others(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| member.server != self.own)
    }

    pub(super) fn tags_of(&self, server: ProcessId) -> Tags {
        let member = self.members.iter().find(|member| member.server == server);
        member.map_or(Tags::NONE, |member| member.tags)
    }

    /// Combines the local server's status with its tags.
    pub(super) fn own_server(&self, status: &Status) -> Server {
        let Status { writable, received, diverged, .. } = *status;
        Server { writable, received, diverged, tags: self.me().tags }
    }

    /// Whether the local server initialises the cluster. If all members are `nofailover`, the tags
    /// are assumed to have been set after bootstrap.
    pub(super) fn bootstraps(&self) -> bool {
        let first = self.members.iter().min_by_key(|member| member.tags.nofailover);
        first.is_some_and(|member| member.server == self.own)
    }
}

fn tags(config: &Config) -> Tags {
    let failover_priority = config.get(keys::TAGS_FAILOVER_PRIORITY);
    let is_unset = config.written(keys::TAGS_NOFAILOVER.name).is_none();
    Tags {
        nofailover: config.get(keys::TAGS_NOFAILOVER) || is_unset && failover_priority == 0,
        failover_priority,
        nosync: config.get(keys::TAGS_NOSYNC),
    }
}

/// `Config._validate_and_adjust_timeouts`: enforces `loop_wait + 2 * retry_timeout <= ttl`.
fn adjusted([ttl, loop_wait, retry]: [SimDuration; 3]) -> [SimDuration; 3] {
    let [second, retry_min, ttl_min] = [1, 3, 20].map(SimDuration::from_secs);
    let (ttl, retry) = (ttl.max(ttl_min), retry.max(retry_min));
    if ttl < second + retry.times(2) {
        return [ttl, second, SimDuration::from_secs((ttl.as_millis() / 1_000 - 1) / 2)];
    }
    [ttl, loop_wait.clamp(second, ttl.saturating_sub(retry.times(2))), retry]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortens_timeouts_to_fit_ttl() {
        let durations = |secs: [u64; 3]| secs.map(SimDuration::from_secs);
        for (configured, effective) in
            [([30, 10, 10], [30, 10, 10]), ([25, 10, 10], [25, 5, 10]), ([10, 10, 10], [20, 1, 9])]
        {
            assert_eq!(adjusted(durations(configured)), durations(effective));
        }
    }
}
