//! Finds the replication between database servers, and to their backups.

use hadr_core::engine::config::Unit;
use hadr_recovery::layout::links::{Links, Mode, group};
use hadr_scenario::model::ProcessSpec;

const LABEL: &str = "Database";

/// The interval at which a server is restored from a dump, if it does not replicate.
fn dump_interval_s(links: &Links<'_>, server: &ProcessSpec) -> Option<u64> {
    links.seconds(server, "hadr.database.copy-interval", Unit::Secs).filter(|it| *it != 0)
}

/// Whether the commits of `primary` wait for `replica`, which is one of `replicas`.
fn waits_for(
    links: &Links<'_>,
    primary: &ProcessSpec,
    replica: &ProcessSpec,
    replicas: &[&ProcessSpec],
) -> bool {
    let is_on = |process, key| {
        ["on", "1", "true"].contains(&links.setting(process, key).to_lowercase().as_str())
    };
    let standbys = links.setting(primary, "synchronous_standby_names");
    let mut standbys = standbys.split(['(', ')', ',', ' ', '"']);
    let waits_for_any = is_on(primary, "rpl_semi_sync_master_enabled")
        // Patroni is a companion of each server, and so is rarely in the topology itself.
        || is_on(primary, "synchronous_mode")
        || links.of_role("patroni").any(|patroni| is_on(patroni, "synchronous_mode"))
        || standbys.clone().any(|name| name == "*");
    // `None`, for the primary's own site, is the least.
    let latency = |server: &ProcessSpec| {
        let (one, two) = (links.site(primary), links.site(server));
        let link = links.scenario.topology.network.between((one.min(two), one.max(two)));
        (one != two).then(|| link.latency.of(0))
    };
    let mut streaming = replicas.iter().filter(|other| dump_interval_s(links, other).is_none());
    !links.setting(primary, "group_replication_group_name").is_empty()
        || standbys.any(|name| name == replica.name)
        || waits_for_any && streaming.all(|other| latency(replica) <= latency(other))
}

pub(crate) fn add_replicas(links: &mut Links<'_>) {
    for servers in [links.clusters("database"), links.clusters("postgresql")].concat() {
        let (primary, replicas) = (servers[0], &servers[1..]);
        let waits = |replica: &&ProcessSpec| waits_for(links, primary, replica, replicas);
        if !replicas.is_empty() && !replicas.iter().any(waits) {
            links.add_asynchronous_primary(primary);
        }

        for replica in replicas {
            let mode = match dump_interval_s(links, replica) {
                Some(interval_s) => Mode::Periodic(interval_s),
                None if waits_for(links, primary, replica, replicas) => Mode::Synchronous,
                None => Mode::Continuous,
            };
            links.add(LABEL, [Some(primary), Some(replica)], mode);
        }
    }
}

pub(crate) fn add_backups(links: &mut Links<'_>) {
    for archive in links.of_role("database-backup") {
        let interval_s = links.seconds(archive, "hadr.database-backup.log-interval", Unit::Secs);
        let mode = match links.setting(archive, "stop-never").eq_ignore_ascii_case("true") {
            true => Mode::Continuous,
            false => Mode::Periodic(interval_s.unwrap_or(300)),
        };
        links.add(LABEL, [links.first("database", group(archive)), Some(archive)], mode);
    }
}
