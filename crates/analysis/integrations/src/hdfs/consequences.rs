//! The delayed consequences of faults in HDFS.

use hadr_core::engine::time::SimDuration;
use hadr_core::model::Placed;
use hadr_core::rpc::hadoop_ipc_keys::IPC_CLIENT_RPC_TIMEOUT_MS;
use hadr_faults::Kind;
use hadr_hdfs::keys;
use hadr_hdfs::keys::DFS_NAMENODE_RESOURCE_DU_RESERVED;
use hadr_hdfs::router::keys as router_keys;
use hadr_hdfs::router::options::{has_local_store, monitors};
use hadr_runner::pending::{Consequence, Situation};
use hadr_status::Report;

use crate::consequences::{TREND_MAX, config, lacks_ensemble, latest, servers, setting};

const NAMENODE: &str = "namenode";
const DATANODE: &str = "datanode";
/// A connection timeout and the longest sleep between two failover attempts, rounded up.
const ATTEMPT_OVERHEAD: SimDuration = SimDuration::from_secs(45);

/// The active NameNode of each nameservice.
pub(crate) fn actives<'a>(now: &Situation<'a>) -> impl Iterator<Item = &'a Placed> {
    now.population.of_role(NAMENODE).filter(|namenode| {
        let active = now.active(NAMENODE, namenode.group.as_deref());
        now.is_up(namenode) && active.is_some_and(|active| active.process == namenode.process)
    })
}

fn can_log_edits(now: &Situation<'_>, namenode: &Placed) -> bool {
    let has_quorum = |role: &str| {
        let members = now.population.serving(role, namenode.group.as_deref());
        let usable = members.iter().filter(|one| now.reaches(namenode, one) && now.can_write(one));
        let too_few = match role {
            // Any member may be the master, which exits at its next write.
            "redis" if !members.iter().all(|one| now.can_write(one)) => return false,
            "redis" => 0,
            "pbft-replica" => members.len() * 2 / 3,
            _ => members.len() / 2,
        };
        members.is_empty() || too_few < usable.count()
    };
    now.can_write(namenode)
        && ["journalnode", "filer", "redis", "pbft-replica"].into_iter().all(has_quorum)
}

/// An active that logs no edits finds its journal gone only when a standby asks it to roll.
pub(crate) fn edit_log_roll(now: &Situation<'_>) -> Option<Consequence> {
    let delays = actives(now)
        .filter(|one| now.is_exposed(one) && !can_log_edits(now, one))
        .map(config)
        .map(|config| {
            config.get(keys::DFS_HA_LOG_ROLL_PERIOD)
                + config.get(keys::DFS_HA_TAIL_EDITS_PERIOD)
                + config.get(keys::DFS_QJOURNAL_START_SEGMENT_TIMEOUT_MS)
        });
    latest(delays, "the next log roll of a NameNode that cannot write its edit log")
}

/// The longest time until an unreachable DataNode is declared dead. It expires after two recheck
/// intervals and ten heartbeats, which is checked once per interval.
pub(super) fn datanode_expiry(recheck: SimDuration, heartbeat: SimDuration) -> SimDuration {
    recheck.times(3) + heartbeat.times(11)
}

/// Clients use a DataNode that sends no heartbeats until the NameNode declares it dead. That loses
/// a block only if all its replicas are on such nodes.
pub(crate) fn dead_datanodes(now: &Situation<'_>) -> Option<Consequence> {
    let delays = actives(now).filter_map(|namenode| {
        let (all, config) = (servers(now, DATANODE, namenode), config(namenode));
        let silent = Vec::from_iter(all.iter().filter(|one| !now.reaches(one, namenode)));
        let replicas = config.get(keys::DFS_REPLICATION).min(all.len() as u64);
        let hides_loss =
            replicas <= silent.len() as u64 && silent.iter().any(|one| now.is_exposed(one));

        hides_loss.then(|| {
            let recheck = config.get(keys::DFS_NAMENODE_HEARTBEAT_RECHECK_INTERVAL);
            datanode_expiry(recheck, config.get(keys::DFS_HEARTBEAT_INTERVAL))
        })
    });
    latest(delays, "the expiry of DataNodes that cannot reach their NameNode")
}

/// A router serves from its cache until that is stale, or until a refresh drops an expired record.
pub(crate) fn router_expiry(now: &Situation<'_>) -> Option<Consequence> {
    let is_faulty = |router: &Placed| {
        // Records expire by the wall clocks of two routers.
        let is_skewed = |kind: &Kind| matches!(kind, Kind::ClockJump { .. } | Kind::Typo { .. });
        now.faults_on(router).any(is_skewed)
            || !has_local_store(&router.config) && lacks_ensemble(now, "zookeeper", router)
    };
    let is_registered = |namenode: &Placed| {
        now.population.of_role("router").any(|router| {
            let is_local = router.host == namenode.host;
            monitors(&router.config, namenode.group.as_deref(), &namenode.name, is_local)
                && now.reaches(router, namenode)
                && !is_faulty(router)
        })
    };

    let routers = now.exposed("router");
    let stale = routers.filter(|router| is_faulty(router) || !actives(now).all(is_registered));
    let delays = stale.map(|Placed { config, .. }| {
        let expirations = [router_keys::MEMBERSHIP_EXPIRATION, router_keys::SAFEMODE_EXPIRATION];
        let [membership, cache] = expirations.map(|key| config.get(key));
        membership.max(cache) + config.get(router_keys::CACHE_TTL)
    });
    latest(delays, "the expiry of the routers' records of the NameNodes")
}

/// If the writer cannot create a file, returns how long it retries.
pub(crate) fn failing_create(now: &Situation<'_>, writer: &Placed) -> Option<SimDuration> {
    let own = *servers(now, NAMENODE, writer).first()?;
    let follows_name = now.population.of_role("namenode-name").next().is_some();
    let can_create = |namenode: &Placed| {
        let stores = |datanode: &Placed| {
            now.reaches(datanode, namenode)
                && now.reaches(writer, datanode)
                && now.can_write(datanode)
        };
        (follows_name || namenode.group == own.group)
            && now.reaches(writer, namenode)
            && can_log_edits(now, namenode)
            && servers(now, DATANODE, namenode).into_iter().any(stores)
    };

    let config = config(own);
    // A call without a timeout never fails.
    let timeout = Some(config.get(IPC_CLIENT_RPC_TIMEOUT_MS)).filter(|it| *it != SimDuration::MAX);
    let attempt = timeout.unwrap_or_default() + ATTEMPT_OVERHEAD;
    (!actives(now).any(can_create))
        .then(|| attempt.times(config.get(keys::DFS_CLIENT_FAILOVER_MAX_ATTEMPTS)))
}

pub(crate) fn stream_roll(now: &Situation<'_>) -> Option<Consequence> {
    let writers = now.exposed("hdfs-stream-client");
    let blocked = writers.filter(|writer| failing_create(now, writer).is_some());
    let delays = blocked.filter_map(|writer| setting(now, writer, "hadr.stream.roll-interval"));
    latest(delays, "a streaming writer's next file roll, which fails without HDFS")
}

fn peers<'a>(
    now: &Situation<'a>,
    server: &'a Placed,
    role: &'a str,
) -> impl Iterator<Item = &'a Placed> {
    let all = now.population.of_group(role, server.group.as_deref());
    all.filter(|peer| peer.process != server.process)
}

fn can_help(now: &Situation<'_>, peer: &Placed, server: &Placed) -> bool {
    now.reaches(peer, server) && now.can_write(peer)
}

/// Whether the design has checkpoints, but none can reach the active NameNode any more.
fn has_lost_checkpoints<'a>(now: &Situation<'a>, active: &'a Placed) -> bool {
    let stores_images = |server: &Placed| !now.reports(server).contains(&Report::NoImageDirectory);
    let helpers = peers(now, active, NAMENODE).chain(peers(now, active, "secondary-namenode"));
    let helpers = Vec::from_iter(helpers);
    let has_helper = helpers.iter().any(|peer| can_help(now, peer, active) && stores_images(peer));
    let gets_images = has_helper && stores_images(active);
    !helpers.is_empty() && !gets_images
}

/// Edits are purged only after a checkpoint, and PostgreSQL keeps its WAL for an absent standby.
pub(crate) fn unpurged_logs(now: &Situation<'_>) -> Option<Consequence> {
    let mut delays = Vec::new();
    for active in actives(now) {
        let reserved = config(active).get(DFS_NAMENODE_RESOURCE_DU_RESERVED);
        let journal = servers(now, "journalnode", active);
        let mut fills = Vec::from_iter(now.time_to_fill(active, reserved));
        fills.extend(journal.into_iter().filter_map(|node| now.time_to_fill(node, 0)));
        // Asking a NameNode walks its blocks, so that is left out if no disk is filling.
        if !fills.is_empty() && has_lost_checkpoints(now, active) {
            delays.extend(fills);
        }
    }
    for server in now.exposed("database").filter(|server| server.built_by == "postgresql") {
        if peers(now, server, "database").any(|peer| !can_help(now, peer, server)) {
            delays.extend(now.time_to_fill(server, 0));
        }
    }

    // The first full disk changes the rates of the others. A tenth is added for varying load.
    let first = delays.into_iter().filter(|delay| *delay <= TREND_MAX).min();
    let delay = first.map(|delay| delay.scaled(11, 10));
    latest(delay.into_iter(), "a disk could fill with logs that are no longer purged")
}
