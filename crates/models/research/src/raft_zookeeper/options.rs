//! Derives Raft's timers from zoo.cfg, so that both protocols have equal timeouts.

use hadr_core::engine::SimDuration;
use hadr_core::model::{Build, Placed};
use hadr_raft::{Rules, ticked};
use hadr_zookeeper::keys;
use hadr_zookeeper::options::ServerOptions;

use super::system::{BUGS, ROLE};

#[derive(Clone, Copy, Debug)]
pub(super) struct Options {
    /// Half a tick, like ZAB's pings.
    pub(super) heartbeat: SimDuration,
    /// `syncLimit` ticks.
    pub(super) timeout: SimDuration,
    pub(super) jitter: SimDuration,
    pub(super) keep_clients: SimDuration,
    pub(super) detects_disconnect: bool,
    pub(super) raft: ticked::Options,
    pub(super) rules: Rules,
}

impl Options {
    pub(super) fn read(
        server: &ServerOptions,
        build: &Build<'_>,
        placed: &Placed,
    ) -> Result<Options, String> {
        check_supported(server, build, placed)?;
        let (config, mut rules) = (&placed.config, Rules::CORRECT);
        for bug in BUGS.iter().filter(|bug| build.is_injected(bug.name)) {
            (bug.inject)(&mut rules);
        }
        Ok(Options {
            heartbeat: server.zab.tick.scaled(1, 2),
            timeout: server.zab.sync_time(),
            jitter: config.get(keys::RAFT_ELECTION_JITTER),
            keep_clients: config.get(keys::RAFT_KEEP_CLIENTS),
            detects_disconnect: config.get(keys::RAFT_DETECT_DISCONNECT),
            raft: ticked::Options {
                election_ticks: server.zab.sync_limit.saturating_mul(2),
                pre_vote: config.get(keys::RAFT_PRE_VOTE),
            },
            rules,
        })
    }
}

/// Refuses the features whose absence would silently change a result.
fn check_supported(
    server: &ServerOptions,
    build: &Build<'_>,
    placed: &Placed,
) -> Result<(), String> {
    let config = &placed.config;
    let flags = [keys::RECONFIG_ENABLED, keys::QUORUM_AUTH_ENABLE_SASL, keys::SNAPSHOT_TRUST_EMPTY];
    let mut features = flags.into_iter().map(|key| (key.name, config.get(key))).chain([
        ("group.N", !server.zab.groups.0.is_empty()),
        (keys::ORACLE_PATH.name, server.zab.oracle.is_some()),
        ("hadr.server.impersonates", !config.get(keys::SERVER_POSES_AS).is_empty()),
        ("zk-tree-bytes", build.size("zk-tree-bytes") != 0),
    ]);
    features.find(|(_, is_used)| *is_used).map_or(Ok(()), |(name, _)| {
        Err(format!("{name} is modelled only for ZAB; remove it, or do not use {ROLE}"))
    })
}
